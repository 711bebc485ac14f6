/*
 * inventory_history.c - GetInventoryHistory of inventory.InventoryService, which lists the changes
 * to a product's stock.
 */
#include "inventory_service.h"
#include "shop_history.h"
#include "shop_values.h"

static void reply_history(struct job *job, int64_t product_id, const struct shop_history *history)
{
    static char types[][8] = {[SHOP_ADD] = "ADD",
                              [SHOP_REDUCE] = "REDUCE",
                              [SHOP_LOCK] = "LOCK",
                              [SHOP_UNLOCK] = "UNLOCK"};
    Inventory__InventoryHistoryListResponse out = INVENTORY__INVENTORY_HISTORY_LIST_RESPONSE__INIT;
    struct {
        Inventory__InventoryHistoryResponse row;
        Google__Protobuf__Timestamp created_at;
    } *rows = job_alloc(job, history->count * sizeof *rows);
    out.total = shop_int32(history->total);
    out.n_history = history->count;
    out.history = job_alloc(job, history->count * sizeof(Inventory__InventoryHistoryResponse *));
    for (size_t i = 0; i < history->count; i++) {
        const hf_history_row *from = history->rows[i];
        Inventory__InventoryHistoryResponse *row = &rows[i].row;
        int64_t units;
        inventory__inventory_history_response__init(row);
        row->operation_type = types[shop_change_of(from, &units)];
        row->id = shop_change_id(from);
        row->product_id = product_id;
        row->quantity = shop_int32(units);
        row->stock_before = shop_int32(from->on_hand_before);
        row->stock_after = shop_int32(from->on_hand_after);
        row->operator_ = job_text(job, "%s", from->actor);
        row->remark = job_text(job, "%s", shop_change_remark(from));
        row->created_at = shop_time(&rows[i].created_at, from->time_ms);
        out.history[i] = row;
    }
    job_reply(job, &out);
}

void inventory_get_inventory_history(struct job *job, const void *input)
{
    const Inventory__GetInventoryHistoryRequest *in = input;
    struct shop_history history;
    bool includes_end =
        job_service_options(job)->original_defaults && shop_time_ms(in->end_time) > 0;
    const struct shop_history_query query = {
        .sku = shop_sku(job, in->product_id),
        .page = in->page,
        .page_size = in->page_size,
        .since_ms = shop_time_ms(in->start_time),
        .until_ms = shop_time_ms(in->end_time) + includes_end,
    };
    if (shop_history_read(job, &query, &history)) {
        reply_history(job, in->product_id, &history);
        shop_history_free(&history);
    }
}
