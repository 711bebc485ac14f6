/*
 * log_holds.h - keeps snapshots from trimming log entries that an archiver has not stored yet.
 *
 * A "hold" is an archiver's request to keep the entries from a given index on. A hold is best
 * effort. It exists only in memory, and is dropped if it would endanger the node: when it retains
 * more than core_config.held_log_bytes or LIMIT_HELD_LOG_ENTRIES, when the disk is low, or when a
 * damaged segment must be removed. All functions run on the event loop.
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
        uint64_t first_index; /* 0 if the slot is free */
        uint64_t renewed_ms;
    } holds[LIMIT_LOG_HOLDS];
};

/* Retains the entries from `first_index` on, in place of this holder's earlier hold. If all slots
 * are taken, the new hold replaces the one that was renewed least recently. */
void log_holds_set(struct core *core, uint64_t holder, uint64_t first_index);
/* Returns the last log index that a snapshot may trim, which is at most `up_to`. Drops holds that
 * would endanger the node. */
uint64_t log_holds_limit_trim(struct core *core, uint64_t up_to);

#endif
