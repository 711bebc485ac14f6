/*
 * log_holds.h - log entries that archivers have not stored yet, and which snapshots therefore do
 * not trim.
 *
 * A hold is best effort: it is kept in memory, and is dropped rather than endanger the node. That
 * happens when it retains more than core_config.held_log_bytes or LIMIT_HELD_LOG_ENTRIES, when the
 * disk is low, and when a damaged segment must be removed. Threads: the loop's.
 */
#ifndef NODE_CORE_LOG_HOLDS_H
#define NODE_CORE_LOG_HOLDS_H

#include <stdint.h>

#include "base/limits.h"

struct core;

/* Part of struct core; zero-initialized. */
struct log_holds {
    struct log_hold {
        uint64_t holder;
        uint64_t first_index; /* 0: the slot is free */
        uint64_t renewed_ms;
    } holds[LIMIT_LOG_HOLDS];
};

/* Retains the entries from `first_index` on, in place of this holder's earlier hold. If all slots
 * are taken, it replaces the hold that was renewed least recently. */
void log_holds_set(struct core *core, uint64_t holder, uint64_t first_index);
/* A snapshot is about to trim the log up to `up_to`. Returns how far it may. */
uint64_t log_holds_limit_trim(struct core *core, uint64_t up_to);

#endif
