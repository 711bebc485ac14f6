/*
 * history_position.h - finds the last change in an exported history, so that the next export can
 * continue after it.
 */
#ifndef CLUSTER_HISTORY_POSITION_H
#define CLUSTER_HISTORY_POSITION_H

#include <stdint.h>

#include "base/error.h"
#include "base/limits.h"

/* The newest change in a file, or all zero if the file has none. An export contains all changes up
 * to this one. */
struct history_position {
    uint64_t log_index;
    int64_t time_ms;
    char sku[LIMIT_ID_BYTES + 1]; /* "" if the file lacks the sku or warehouse column */
    uint32_t warehouse;
};

/* Finds the newest change in the file at `path`. Returns false if the file cannot be read or is not
 * a history export. */
[[nodiscard]] bool history_position_read(const char *path, struct history_position *position,
                                         struct error *error);

#endif
