/*
 * time_record.h - the META record "time", which lists the forward jumps and the rewinds of ledger
 * time. The record exists from ledger version 5 on, and changes only at such a discontinuity.
 *
 * Setting ledger time back (a rewind) rewrites no record. Instead, records hold "stored time",
 * which never decreases, and the list of rewinds maps stored time to ledger time. The two are equal
 * until the first rewind. The mapping preserves the order of the entries' times, so the history
 * stays sorted.
 *
 * The time at which a record is purged (its purge_ms) is in "retention time". This is stored time
 * minus the jumps that no operator confirmed, and minus any purge delays. A purge delay sets
 * retention time back, which postpones the purge of all existing records. Records created later are
 * not affected.
 */
#ifndef LEDGER_RECORDS_TIME_RECORD_H
#define LEDGER_RECORDS_TIME_RECORD_H

#include "base/bytes.h"
#include "base/error.h"

#define LIMIT_TIME_JUMPS   32 /* older jumps are merged */
#define LIMIT_TIME_REWINDS 64 /* over the lifetime of a ledger */

/* A forward jump. Its times are ledger times, corrected by any later rewinds. */
struct time_jump {
    int64_t from_ms;
    int64_t to_ms;
    bool is_confirmed;
};

/*
 * A rewind, which set ledger time back to to_ms. by_ms is the size of the step. Times recorded at
 * or after pivot_ms were wrong. They are corrected by subtracting by_ms, but the result is never
 * less than pivot_ms. For example, with pivot_ms = 100 and by_ms = 50, the time 170 becomes 120,
 * and 130 becomes 100.
 *
 * The exception is the gap [pivot_ms, gap_end_ms), which ledger time had jumped over. A time in the
 * gap stays unchanged, because it can only have come from a client whose clock was right.
 */
struct time_rewind {
    int64_t pivot_ms;
    int64_t gap_end_ms;
    int64_t by_ms;
    int64_t to_ms;
};

/* All 0 if the record does not exist. */
struct time_record {
    int64_t uncounted_ms;  /* the sum of the unconfirmed jumps */
    int64_t delayed_ms;    /* the sum of the purge delays */
    int64_t delayed_at_ms; /* the ledger time of the last purge delay */
    /* The highest value from which a purge delay has set retention time back. */
    int64_t delayed_from_ms;
    /* The time at which the ledger reached version 5, if it had no stock levels then, and otherwise
     * 0. It gives the age of a new ledger. The value is stored time minus the unconfirmed jumps. */
    int64_t born_ms;
    int64_t oldest_request_ms; /* a request from before this time may have been purged */
    /* How far ledger time may be ahead of a client whose clock is right. */
    int64_t accepted_lead_ms;
    int64_t rewound_ms; /* the sum of all by_ms; not stored */
    uint32_t jump_count;
    uint32_t rewind_count;
    struct time_jump jumps[LIMIT_TIME_JUMPS]; /* oldest first, as is `rewinds` */
    struct time_rewind rewinds[LIMIT_TIME_REWINDS];
};

void time_record_encode(struct buffer *out, const struct time_record *record);
[[nodiscard]] bool time_record_decode(struct bytes value, struct time_record *record,
                                      struct error *error);

/* Returns the corrected value of a ledger time that was recorded before the rewind. */
int64_t time_after_rewind(const struct time_rewind *rewind, int64_t time_ms);
/* These functions convert stored time to ledger time, and back. Both leave 0 and NEVER_OBSERVED_MS
 * unchanged. */
int64_t time_from_stored(const struct time_record *record, int64_t stored_ms);
int64_t time_to_stored(const struct time_record *record, int64_t time_ms);

#endif
