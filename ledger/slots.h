/*
 * slots.h - records that were loaded for modification. They live in the record cache
 * (records/record_cache.h), which also owns the memory that they point to.
 *
 * In every slot, `found` says whether the store has the record. If so, `hash` is the record's
 * contribution to the state digest, and is subtracted from the digest when the record is replaced
 * or removed.
 *
 * A posting is one change to a stock level, together with its history row.
 */
#ifndef LEDGER_SLOTS_H
#define LEDGER_SLOTS_H

#include "ledger/record.h"
#include "ledger/user.h"
#include "records/key.h"

struct stock_slot {
    struct stock_key key;
    const struct ledger_key *record_key; /* in the cache */
    bool found;
    /* The next three flags are the stock level's status after the last posting. The next posting
     * compares them with the new status to detect alerts, such as low stock. If a command changes
     * the stock level in several postings (posting.more_follows), the flags are updated only after
     * the last one. */
    bool is_low;
    bool is_overcommitted;
    bool in_stock;
    /* True if the stock level was created as retired, and its RETIRE row is still to be written.
     * The command's last posting writes it. */
    bool needs_retire_row;
    /* True if a TO_COVER row lists the stock level as having backorders to fill (cover.c). */
    bool to_cover;
    /* True if record.waits_index is the exact log index of the first line in the backorder queue.
     * Otherwise it is only a lower bound. */
    bool is_queue_head_exact;
    /* A pending change of record.quota_remaining, which is applied when the next history row is
     * written. The `available` values in that row reflect both the row's own change and the
     * quota change. */
    int64_t quota_change;
    /* An unusually large change that has not been reported yet, or 0. The command's last
     * posting reports it in a HISTORY_UNUSUAL row. */
    int64_t unusual_change;
    /* The sum of the rows that the current movement has written so far (unusual.c). */
    struct unjudged_change {
        int64_t sellable;
        int64_t on_hand;
    } unjudged;
    struct hash128 hash;
    struct stock_record record;
};

struct order_slot {
    struct bytes id;
    const struct ledger_key *record_key; /* in the cache */
    bool found;
    /* The number of history rows that the current entry had written when the order was loaded
     * (ledger->state.sub). If ledger->state.sub is larger now, rows have been written since
     * then. */
    uint32_t sub;
    struct hash128 hash;
    struct order_record record;
    struct order_line *lines; /* record.lines, writable for order_line.c */
};

/* A transfer in transit. */
struct transfer_slot {
    bool found;
    struct hash128 hash;
    struct transfer_record record;
    struct transfer_line *lines; /* record.lines, writable */
};

struct count_slot {
    bool found;
    struct hash128 hash;
    struct count_record record;
};

struct count_line_slot {
    bool found;
    struct hash128 hash;
    struct count_line record;
};

struct user_slot {
    bool found;
    struct hash128 hash;
    struct user_record record;
    struct ledger_key key;
};

struct adjustment_slot {
    bool found;
    uint64_t number;
    size_t stored_bytes; /* size of the encoded record in the store */
    struct hash128 hash;
    struct adjustment_record record;
};

#endif
