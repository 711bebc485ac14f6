/*
 * command_count.h - counts the client commands in a range of the log. The cluster's own entries,
 * such as barriers, expiries and registrations, have none. A batch counts as one command, and so
 * does a command that the ledger refuses.
 *
 * Threads: event loop only. The log is read synchronously, so a long range takes several steps.
 */
#ifndef NODE_CORE_COMMAND_COUNT_H
#define NODE_CORE_COMMAND_COUNT_H

#include "storage/log_store.h"

struct command_count {
    uint64_t first_index;
    uint64_t last_index;
    uint64_t next_index; /* the first entry that is not counted yet */
    uint64_t commands;
    bool has_failed; /* the entry at next_index is trimmed or unreadable */
};

struct command_count command_count_of(uint64_t first_index, uint64_t last_index);
/* Counts the next few megabytes of the range, unless the count is complete or has failed. Returns
 * false, and sets `error`, if the disk has failed. A trimmed or damaged entry only fails the count.
 */
[[nodiscard]] bool command_count_step(struct command_count *count, struct log_store *log,
                                      struct error *error);
bool command_count_is_complete(const struct command_count *count);

#endif
