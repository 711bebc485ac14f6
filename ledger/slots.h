/*
 * slots.h - records that were loaded for modification. They live in the record cache
 * (records/record_cache.h), which also owns the memory that they point to.
 *
 * In every slot, `found` says whether the store has the record. If so, `hash` is the record's
 * contribution to the digest, and is subtracted when the record is replaced or removed.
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
    /* The status as of the last posting, which is compared with the new status to detect alerts
     * such as low stock. If a command changes the stock level in several postings (`more_follows`),
     * these three flags are updated only after the last one. */
    bool is_low;
    bool is_overcommitted;
    bool in_stock;
    /* True if a TO_COVER row lists the stock level as having backorders to fill (cover.c). */
    bool to_cover;
    bool is_queue_head_exact; /* record.waits_index is exact, not only a lower bound */
    /* A pending change of record.quota_remaining, which is applied when the next history row is
     * written. The `available` values in that row reflect both the row's own change and the
     * quota change. */
    int64_t quota_change;
    int64_t unusual_change; /* a change that the command's last posting reports as UNUSUAL */
    struct hash128 hash;
    struct stock_record record;
};

struct order_slot {
    struct bytes id;
    const struct ledger_key *record_key; /* in the cache */
    bool found;
    /* The number of history rows that the current entry had written when the order was loaded
     * (ledger->state.sub). It shows whether any were written since. */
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
    size_t stored_bytes;
    struct hash128 hash;
    struct adjustment_record record;
};

#endif
