/*
 * inventory_changes.c - the methods of inventory.InventoryService that set or adjust a stock level
 * outside of an order. A change fails if the product does not exist, or if it would leave fewer
 * units than orders hold.
 */
#include "inventory_service.h"
#include "shop_stocks.h"
#include "shop_values.h"

/* ---- setting stock ---- */

static void on_changed_reply_stock(struct job *job, const hf_results *results)
{
    const hf_result *result = &results->items[0];
    if (result->verdict == HF_OK) {
        inventory_reply_stock(job, result->stock);
    } else {
        job_refuse_result(job, result);
    }
}

static void on_changed_reply_count(struct job *job, const hf_results *results)
{
    const hf_result *result = &results->items[0];
    if (result->verdict == HF_OK) {
        inventory_reply_count(job, result->stock);
    } else {
        job_refuse_result(job, result);
    }
}

void inventory_set_inventory(struct job *job, const void *input)
{
    const Inventory__SetInventoryRequest *in = input;
    const hf_stock_key key = {shop_sku(job, in->product_id), 0};
    shop_set_stock(job, key, in->stock, in->operator_, on_changed_reply_stock);
}

void inventory_set_inv(struct job *job, const void *input)
{
    const Inventory__GoodsInvInfo *in = input;
    hf_stock_key key;
    if (inventory_make_stock_key(job, in->goodsid, in->warehouseid, &key)) {
        shop_set_stock(job, key, in->num, NULL, shop_reply_done);
    }
}

void inventory_set_stock(struct job *job, const void *input)
{
    const Inventory__SetStockRequest *in = input;
    const hf_stock_key key = {shop_sku(job, in->product_id), 0};
    shop_set_stock(job, key, in->count, NULL, on_changed_reply_count);
}

/* ---- adjusting stock ---- */

struct change {
    hf_stock_key key;
    int64_t units;
    const char *reason;
    const char *actor;
    const char *remark;
};

static void send_change(struct job *job, const struct change *change, job_answer answer)
{
    hf_request request = HF_REQUEST(HF_ADJUST_STOCK);
    request.command.sku = change->key.sku;
    request.command.warehouse = change->key.warehouse;
    request.command.quantity = change->units;
    request.command.reason = change->reason;
    request.command.actor = shop_actor(change->actor);
    request.command.remark = change->remark;
    job_set_request_id(job, &request.command, NULL);
    job_send(job, &request, 1, answer);
}

/* Fails the job and returns false unless `units` is positive. Methods such as AddStock need this
 * check, because a negative quantity would make them do the opposite of what their name says. */
static bool check_units(struct job *job, const char *field, int32_t units)
{
    if (units > 0) {
        return true;
    }
    job_fail(job, RPC_INVALID_ARGUMENT, "%s is %d; it must be at least 1", field, units);
    return false;
}

static void change_inventory(struct job *job, const Inventory__InventoryOperationRequest *in,
                             int sign, const char *reason)
{
    if (check_units(job, "quantity", in->quantity)) {
        const struct change change = {
            .key = {shop_sku(job, in->product_id), 0},
            .units = sign * (int64_t)in->quantity,
            .reason = reason,
            .actor = in->operator_,
            .remark = in->remark,
        };
        send_change(job, &change, on_changed_reply_stock);
    }
}

void inventory_add_inventory(struct job *job, const void *input)
{
    change_inventory(job, input, 1, "RECEIVE");
}

void inventory_reduce_inventory(struct job *job, const void *input)
{
    change_inventory(job, input, -1, "ADJUST");
}

void inventory_add_stock(struct job *job, const void *input)
{
    const Inventory__AddStockInfo *in = input;
    struct change change = {
        .units = in->num, .reason = "RECEIVE", .actor = in->operator_, .remark = in->remark};
    if (check_units(job, "num", in->num) &&
        inventory_make_stock_key(job, in->goodsid, in->warehouseid, &change.key)) {
        send_change(job, &change, shop_reply_done);
    }
}

void inventory_adjust_stock(struct job *job, const void *input)
{
    const Inventory__AdjustStockInfo *in = input;
    struct change change = {.units = in->num,
                            .reason = *in->reason != '\0' ? in->reason : "ADJUST",
                            .actor = in->operator_,
                            .remark = in->remark};
    if (inventory_make_stock_key(job, in->goodsid, in->warehouseid, &change.key)) {
        send_change(job, &change, shop_reply_done);
    }
}

void inventory_decrement_stock(struct job *job, const void *input)
{
    const Inventory__DecrementStockRequest *in = input;
    const struct change change = {
        .key = {shop_sku(job, in->product_id), 0},
        .units = -(int64_t)in->count,
        .reason = "ADJUST",
    };
    if (check_units(job, "count", in->count)) {
        send_change(job, &change, on_changed_reply_count);
    }
}
