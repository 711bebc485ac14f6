/*
 * watch_batch.h - a cache of the consecutive changes that were most recently read from the state. A
 * watch is a client's subscription to the change feed. Most watches are caught up and need the same
 * changes, so the cache lets each change be read and encoded only once.
 *
 * Changes are immutable, so a batch never needs to be invalidated. At first, the batch holds only
 * the SKU and the warehouse of each change. The history row is read when a watch wants that stock
 * level.
 *
 * Threads: event loop only. Bounds: up to LIMIT_CHANGES_PER_RECORD changes.
 */
#ifndef NODE_WATCH_BATCH_H
#define NODE_WATCH_BATCH_H

#include "base/limits.h"
#include "ledger/ledger.h"
#include "requests/decode_arena.h"

struct watch_change {
    struct ledger_position at;
    size_t sku_at; /* offset in watch_batch.texts */
    size_t sku_len;
    uint32_t warehouse;
    bool is_loaded; /* the following members are valid */
    enum history_op op;
    size_t order_at; /* offset of the order id in watch_batch.texts */
    size_t order_len;
    size_t event_at; /* offset in watch_batch.events */
    size_t event_len;
    /* SOLD_OUT or BACK_IN_STOCK if the change caused such an extra event, or else 0. The extra
     * event has crossing_len bytes, and directly follows the change's own event in
     * watch_batch.events. */
    enum history_op crossing;
    size_t crossing_len;
};

/* A zero-initialized batch is empty. */
struct watch_batch {
    struct ledger_position from; /* start of the range that the batch covers, inclusive */
    struct ledger_position to;   /* end of the range, exclusive */
    struct watch_change changes[LIMIT_CHANGES_PER_RECORD];
    size_t count;
    struct buffer texts;
    struct buffer events;
};

void watch_batch_free(struct watch_batch *batch);

/* Makes the batch cover the position `at`, and reads the next changes from the state if necessary.
 * `at` must not be beyond the end of the applied entries. Sets *is_retained to false if changes
 * after `at` have been purged. Returns false if the state cannot be read. */
[[nodiscard]] bool watch_batch_seek(struct watch_batch *batch, struct ledger *ledger,
                                    uint64_t applied_index, struct ledger_position at,
                                    bool *is_retained, struct error *error);
static inline struct bytes watch_batch_text(const struct watch_batch *batch, size_t at, size_t len)
{
    return bytes_of(batch->texts.data + at, len);
}
/* Reads the change's history row and encodes it as a WatchEvent without a position. Does nothing if
 * the change is already loaded. Sets *is_retained to false if the row has been purged. Returns
 * false if the state cannot be read. */
[[nodiscard]] bool watch_batch_load(struct watch_batch *batch, struct ledger *ledger,
                                    struct watch_change *change, struct arena *arena,
                                    bool *is_retained, struct error *error);

#endif
