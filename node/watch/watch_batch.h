/*
 * watch_batch.h - some changes that follow one another, as they were read from the state last. Most
 * readers stand at the same place, the end: what the first of them has read and packed the others
 * are given, too.
 *
 * A change never changes again, so a batch is right for as long as the node runs. What nobody wants
 * is not looked up: of each change the stock is known, and its row is read when it is asked for.
 *
 * Threads: the loop's. Bounds: LIMIT_CHANGES_PER_RECORD changes.
 */
#ifndef NODE_WATCH_BATCH_H
#define NODE_WATCH_BATCH_H

#include "base/limits.h"
#include "ledger/ledger.h"
#include "requests/decode_arena.h"

struct watch_change {
    struct ledger_position at;
    size_t sku_at; /* in `texts` */
    size_t sku_len;
    uint32_t warehouse;
    bool is_loaded; /* then: */
    enum history_op op;
    size_t order_at; /* in `texts` */
    size_t order_len;
    size_t event_at; /* in `events` */
    size_t event_len;
    enum history_op crossing; /* SOLD_OUT or BACK_IN_STOCK, whose event follows in `events`; or 0 */
    size_t crossing_len;
};

/* Zero-initialise: empty. */
struct watch_batch {
    struct ledger_position from; /* it has all changes from here on, */
    struct ledger_position to;   /* and up to here */
    struct watch_change changes[LIMIT_CHANGES_PER_RECORD];
    size_t count;
    struct buffer texts;
    struct buffer events;
};

void watch_batch_free(struct watch_batch *batch);

/* Has, afterwards, what stands at this place, up to the end of what is applied or some changes
 * further on; the place must not lie after that end. False: the state can't be read. *is_kept
 * false: something that stood after the place is gone. */
bool watch_batch_reach(struct watch_batch *batch, struct ledger *ledger, uint64_t applied_index,
                       struct ledger_position at, bool *is_kept, struct error *error);
static inline struct bytes watch_batch_text(const struct watch_batch *batch, size_t at, size_t len)
{
    return bytes_of(batch->texts.data + at, len);
}
/* Reads the change's row, unless it has been read, and packs its event: a WatchEvent but for the
 * position. False: the state can't be read. *is_kept false: the row is gone by now. */
bool watch_batch_load(struct watch_batch *batch, struct ledger *ledger, struct watch_change *change,
                      struct arena *arena, bool *is_kept, struct error *error);

#endif
