/*
 * entry_times.h - computes the ledger time after each log entry, and detects steps. A step is an
 * entry at which an operator set ledger time back. Ledger time is the ledger's own clock, which
 * the timestamps of log entries advance.
 *
 * Ledger time is not always the entry's timestamp. A new leader may write lower timestamps than the
 * previous leader, and ledger time then stays unchanged. A lower timestamp is a step only if the
 * timestamps drop within one term, or if the ledger time that the node reports has dropped too.
 */
#ifndef CLUSTER_ENTRY_TIMES_H
#define CLUSTER_ENTRY_TIMES_H

#include "archive/catalog.h"
#include "holdfast/holdfast.h"

struct entry_times {
    int64_t last_ms;     /* ledger time after the last entry, or 0 if unknown */
    int64_t stamp_ms;    /* the last timestamp that was read, or 0 */
    uint64_t stamp_term; /* the Raft term of the entry that had stamp_ms */
    struct buffer steps; /* array of struct archive_step; the caller stores and clears it */
};

/* Returns true if entry_times_next would record a step for these arguments. Changes nothing. */
bool entry_times_is_step(const struct entry_times *times, const hf_log *log,
                         const hf_log_entry *entry, uint64_t index, bool has_previous);
/* Advances to `entry`, which is part of the reply `log`, and returns the ledger time after it.
 * `has_previous` is true if the preceding entry was read too. */
int64_t entry_times_next(struct entry_times *times, const hf_log *log, const hf_log_entry *entry,
                         uint64_t index, bool has_previous);

#endif
