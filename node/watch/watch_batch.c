/* watch_batch.c - reads changes from the state and encodes their events. */
#include "watch_batch.h"

#include <assert.h>

#include "requests/reply.h"

void watch_batch_free(struct watch_batch *batch)
{
    buffer_free(&batch->texts);
    buffer_free(&batch->events);
}

static size_t store_text(struct watch_batch *batch, struct bytes text)
{
    size_t at = batch->texts.len;
    buffer_append_bytes(&batch->texts, text);
    return at;
}

static bool add_change(void *context, struct ledger_position at, struct bytes sku,
                       uint32_t warehouse)
{
    struct watch_batch *batch = context;
    assert(batch->count < LIMIT_CHANGES_PER_RECORD);
    batch->changes[batch->count++] = (struct watch_change){
        .at = at, .sku_at = store_text(batch, sku), .sku_len = sku.len, .warehouse = warehouse};
    return true;
}

bool watch_batch_seek(struct watch_batch *batch, struct ledger *ledger, uint64_t applied_index,
                      struct ledger_position at, bool *is_retained, struct error *error)
{
    *is_retained = true;
    /* Nothing needs to be read if from <= at < to. */
    if (!ledger_position_is_before(at, batch->from) && ledger_position_is_before(at, batch->to)) {
        return true;
    }
    batch->from = at;
    batch->to = at;
    batch->count = 0;
    buffer_clear(&batch->texts);
    buffer_clear(&batch->events);
    *is_retained = !ledger_position_is_before(at, ledger_oldest_change(ledger));
    if (!*is_retained) {
        return true;
    }
    /* This call reads the changes from batch->to on, and advances batch->to past them. */
    if (!ledger_list_change_refs(ledger, &batch->to, add_change, batch, error)) {
        return false;
    }
    if (batch->count == 0) { /* no changes remain, so the batch covers all applied entries */
        batch->to = (struct ledger_position){applied_index + 1, 0};
    }
    return true;
}

bool watch_batch_load(struct watch_batch *batch, struct ledger *ledger, struct watch_change *change,
                      struct arena *arena, bool *is_retained, struct error *error)
{
    struct history_record row;
    struct bytes sku = watch_batch_text(batch, change->sku_at, change->sku_len);
    *is_retained = true;
    if (change->is_loaded) {
        return true;
    }
    if (!ledger_get_change(ledger, change->at, sku, change->warehouse, &row, is_retained, error)) {
        return false;
    }
    if (!*is_retained) {
        return true;
    }
    arena_reset(arena);
    Holdfast__V1__WatchEvent *event = reply_event(arena, sku, change->warehouse, &row);
    /* A change that sells out the stock level, or brings it back in stock, has a second event:
     * SOLD_OUT or BACK_IN_STOCK. That event is called a "crossing", because the available
     * quantity crosses zero. */
    Holdfast__V1__WatchEvent *crossing =
        row.crossed_zero ? reply_crossing(arena, sku, change->warehouse, &row) : NULL;
    change->op = row.op;
    change->order_at = store_text(batch, row.order_id);
    change->order_len = row.order_id.len;
    if (event->change != NULL && !reply_add_other_end(ledger, bytes_of_string(event->sku),
                                                      change->warehouse, event->change, error)) {
        return false;
    }
    change->event_at = batch->events.len;
    reply_pack(&batch->events, &event->base);
    change->event_len = batch->events.len - change->event_at;
    if (crossing != NULL) {
        change->crossing = (enum history_op)crossing->change->op;
        reply_pack(&batch->events, &crossing->base);
        change->crossing_len = batch->events.len - change->event_at - change->event_len;
    }
    change->is_loaded = true;
    return true;
}
