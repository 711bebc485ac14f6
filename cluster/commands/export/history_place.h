/*
 * history_place.h - how far the changes go that an exported history has, so that the next file can
 * go on from there.
 */
#ifndef CLUSTER_HISTORY_PLACE_H
#define CLUSTER_HISTORY_PLACE_H

#include <stdint.h>

#include "base/error.h"
#include "base/limits.h"

/* The latest change in the file; all zero: it has none. An export has all changes up to it. */
struct history_place {
    uint64_t log_index;
    int64_t time_ms;
    char sku[LIMIT_ID_BYTES + 1]; /* "": the file has no such column */
    uint32_t warehouse;
};

/* False: the file can't be read, or is no exported history. */
bool history_place_read(const char *path, struct history_place *place, struct error *error);

#endif
