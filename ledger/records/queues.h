/*
 * queues.h - starts each scan of a queue at its first live key.
 *
 * A queue is a key range whose records are deleted roughly in key order, such as the holds by their
 * expiry. A store steps over deleted records until it has compacted them, so a scan from the
 * beginning of the range would get slower with every deletion. The ledger therefore keeps a head
 * for each queue.
 *
 * Invariant: no record of a queue sorts before its head. A scan thus visits the same records with
 * or without the heads, and nodes need not agree on them. After a rollback of the store, restore
 * the heads from before the discarded changes.
 */
#ifndef LEDGER_RECORDS_QUEUES_H
#define LEDGER_RECORDS_QUEUES_H

#include "records/key.h"

/* The queues of one kind of record are adjacent, in key order. */
enum queue {
    QUEUE_HOLDS,
    QUEUE_CONFIRMED_ORDERS,
    QUEUE_PURGES,
    QUEUE_NEXT_QUOTA_CHANGES,
    QUEUE_PAST_QUOTA_CHANGES,
    QUEUE_LOT_RANGES,
    QUEUE_LOT_DATES,
    QUEUE_ADJUSTMENTS,
    QUEUE_COUNT,
    QUEUE_NONE = QUEUE_COUNT,
};

struct queue_head {
    bool is_empty;         /* the queue has no record, and `key` is unused */
    struct ledger_key key; /* its length is 0 until the queue has been scanned */
};

/* Zero-initialize. It owns no memory, and may be copied. */
struct queues {
    struct queue_head heads[QUEUE_COUNT];
};

static inline enum queue first_queue_of(enum ledger_kind kind)
{
    switch (kind) {
    case LEDGER_KIND_EXPIRY:
        return QUEUE_HOLDS;
    case LEDGER_KIND_PURGE:
        return QUEUE_PURGES;
    case LEDGER_KIND_QUOTA_DUE:
        return QUEUE_NEXT_QUOTA_CHANGES;
    case LEDGER_KIND_LOT_DUE:
        return QUEUE_LOT_RANGES;
    case LEDGER_KIND_ADJUSTMENT:
        return QUEUE_ADJUSTMENTS;
    default:
        return QUEUE_NONE;
    }
}

/* The functions below are only for kinds that have a queue. */

/* Must be called for every record that is written. */
void queues_note_put(struct queues *queues, enum ledger_kind kind, struct bytes key);
/* Advances the head of the key's queue. The caller knows that it has no record before `key`. */
void queues_skip_to(struct queues *queues, const struct ledger_key *key);

/* The arguments of a forward scan, as in ledger/store.h. */
struct queue_scan {
    enum ledger_kind kind;
    struct bytes from;
    struct bytes to;
    store_visit visit;
    void *context;
};
/* Scans the store. If the range includes a head, advances it to the first record that is found. */
[[nodiscard]] bool queues_scan(struct queues *queues, struct ledger_store store,
                               const struct queue_scan *scan, struct error *error);

#endif
