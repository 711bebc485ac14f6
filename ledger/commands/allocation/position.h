/*
 * position.h - places on the earth, and which of two is nearer to a third.
 *
 * Replicas must agree on every comparison, and the floating-point sine of two C libraries can
 * differ. A position is therefore a point on the unit sphere in fixed-point integers. The straight
 * distance between two such points ranks them as the great-circle distance does, also across the
 * poles and the date line. It is exact to less than a metre.
 */
#ifndef LEDGER_COMMANDS_ALLOCATION_POSITION_H
#define LEDGER_COMMANDS_ALLOCATION_POSITION_H

#include "base/bytes.h"

struct position {
    int64_t x;
    int64_t y;
    int64_t z;
};

/* Parses "LATITUDE,LONGITUDE" in decimal degrees. Returns false if the text is no such position. */
bool position_parse(struct bytes text, struct position *position);
/* Returns a number that grows with the distance, and is less than INT64_MAX. */
int64_t position_distance(struct position a, struct position b);

#endif
