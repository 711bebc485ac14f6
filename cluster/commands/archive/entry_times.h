/*
 * entry_times.h - follows ledger time along the log, and notices where an operator has set it back.
 *
 * An entry's stamp is not always its time. A new leader may stamp entries below those of the
 * previous term, and the ledger then keeps its time. Only a step lowers the stamps within a term,
 * or lowers the ledger time that a node reports.
 */
#ifndef CLUSTER_ENTRY_TIMES_H
#define CLUSTER_ENTRY_TIMES_H

#include "archive/catalog.h"
#include "holdfast/holdfast.h"

struct entry_times {
    int64_t last_ms;  /* ledger time after the last entry; 0: not known */
    int64_t stamp_ms; /* the last stamp that was read; 0: none */
    uint64_t stamp_term;
    struct buffer steps; /* of struct archive_step; the owner stores and clears them */
};

/* Would entry_times_next, with the same arguments, find a step? */
bool entry_times_is_step(const struct entry_times *times, const hf_log *log,
                         const hf_log_entry *entry, uint64_t index, bool follows);
/* Advances to an entry of the reply, and returns the ledger time after it. `follows` is false if
 * the entry before it was not read. */
int64_t entry_times_next(struct entry_times *times, const hf_log *log, const hf_log_entry *entry,
                         uint64_t index, bool follows);

#endif
