/*
 * time_record.h - the META record "time", which lists the discontinuities of ledger time. It exists
 * from ledger version 5 on, and changes only when there is one.
 *
 * Stored time. Setting ledger time back rewrites no record. Instead, records hold "stored time",
 * which never decreases, and the rewinds define its mapping to ledger time. Until the first rewind
 * both are equal. The mapping keeps the order of the entries' times, so the history stays sorted.
 *
 * Retention time is stored time without the jumps that no operator confirmed, and without delays.
 * Every purge_ms is in retention time, so a delay postpones the purge of all existing records and
 * of no later one.
 */
#ifndef LEDGER_RECORDS_TIME_RECORD_H
#define LEDGER_RECORDS_TIME_RECORD_H

#include "base/bytes.h"
#include "base/error.h"

#define LIMIT_TIME_JUMPS   32 /* older ones are merged */
#define LIMIT_TIME_REWINDS 64 /* in the life of a ledger */

/* In ledger time, as corrected by later rewinds. */
struct time_jump {
    int64_t from_ms;
    int64_t to_ms;
    bool is_confirmed;
};

/* Ledger time was set back by by_ms, to to_ms. Times from pivot_ms on were wrong: they moved back
 * by as much, but not before pivot_ms.
 *
 * The exception is the gap [pivot_ms, gap_end_ms), which ledger time skipped. A time in it can only
 * have been stated by a client whose clock was right, so it stays. */
struct time_rewind {
    int64_t pivot_ms;
    int64_t gap_end_ms;
    int64_t by_ms;
    int64_t to_ms;
};

/* All 0 if the record does not exist. */
struct time_record {
    int64_t uncounted_ms;    /* the sum of the unconfirmed jumps */
    int64_t delayed_ms;      /* the sum of the delays */
    int64_t delayed_at_ms;   /* the ledger time of the last delay */
    int64_t delayed_from_ms; /* the highest retention time before any delay */
    /* When an empty ledger got version 5, in retention time without delays; otherwise 0. */
    int64_t born_ms;
    int64_t oldest_request_ms; /* a request from before this time may have been purged */
    int64_t accepted_lead_ms;  /* how far ledger time may be ahead of clients whose time is right */
    int64_t rewound_ms;        /* the sum of all by_ms; not stored */
    uint32_t jump_count;
    uint32_t rewind_count;
    struct time_jump jumps[LIMIT_TIME_JUMPS]; /* both lists: oldest first */
    struct time_rewind rewinds[LIMIT_TIME_REWINDS];
};

void time_record_encode(struct buffer *out, const struct time_record *record);
bool time_record_decode(struct bytes value, struct time_record *record, struct error *error);

/* What a ledger time from before the rewind is afterwards. */
int64_t time_after_rewind(const struct time_rewind *rewind, int64_t time_ms);
/* From stored time to ledger time, and back. Both keep 0 and NEVER_OBSERVED_MS. */
int64_t time_from_stored(const struct time_record *record, int64_t stored_ms);
int64_t time_to_stored(const struct time_record *record, int64_t time_ms);

#endif
