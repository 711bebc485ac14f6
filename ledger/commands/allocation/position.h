/*
 * position.h - parses geographic coordinates, and compares the distances between them.
 *
 * Replicas must agree on every comparison, and the floating-point sine of two C libraries can
 * differ. A position is therefore a point on the unit sphere in fixed-point integers. The length of
 * the straight line between two points serves as their distance. Sorting by that distance gives the
 * same order as sorting by great-circle distance, even across the poles and the date line. The
 * error is less than a metre.
 */
#ifndef LEDGER_COMMANDS_ALLOCATION_POSITION_H
#define LEDGER_COMMANDS_ALLOCATION_POSITION_H

#include "base/bytes.h"

struct position {
    int64_t x;
    int64_t y;
    int64_t z;
};

/* Parses "LATITUDE,LONGITUDE" in decimal degrees. Returns false if the text is not a valid
 * position. */
bool position_parse(struct bytes text, struct position *position);
/* Returns a number that grows with the distance, and is less than INT64_MAX. */
int64_t position_distance(struct position a, struct position b);

#endif
