/*
 * inventory_changes.c - the methods of inventory.InventoryService that set or adjust a stock level
 * outside of an order. A change fails if the product does not exist, or if it would leave fewer
 * units than orders hold.
 */
#include "inventory_service.h"
#include "shop_stocks.h"
#include "shop_values.h"

#define ORIGINAL_THRESHOLD 10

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

static void reply_set(struct job *job, const hf_results *results)
{
    const ProtobufCMessage *input = job_input(job);
    if (input->descriptor == &inventory__set_inventory_request__descriptor) {
        on_changed_reply_stock(job, results);
    } else if (input->descriptor == &inventory__set_stock_request__descriptor) {
        on_changed_reply_count(job, results);
    } else {
        shop_reply_done(job, results);
    }
}

static void set_original_threshold(struct job *job, const hf_results *results)
{
    const hf_stock *stock = results->items[0].stock;
    hf_request request = HF_REQUEST(HF_SET_POLICY);
    request.command.sku = stock->sku;
    request.command.warehouse = stock->warehouse;
    request.command.actor = shop_actor(NULL);
    /* A late retry of the call must not overwrite a threshold that was set since. */
    request.command.request_id = job_text(job, "threshold-%s-%u", stock->sku, stock->warehouse);
    request.command.requested_at_ms = HF_UNDATED;
    request.has_low_stock_threshold = true;
    request.low_stock_threshold = ORIGINAL_THRESHOLD;
    hf_result *result;
    if (hf_call_request(job_client(job), &request, job_options(job), &result) == HF_OK) {
        reply_set(job, results);
    } else {
        job_fail(job, RPC_UNKNOWN,
                 "the stock was set, but not its low-stock threshold: %s. Retry the call",
                 result->message);
    }
    hf_free(result);
}

static void on_set(struct job *job, const hf_results *results)
{
    const hf_stock *stock = results->items[0].stock;
    /* This also holds for the retry of a call that failed between its two commands. */
    bool is_new = results->verdict == HF_OK && stock->version == 1 &&
                  stock->updated_at_ms == stock->created_at_ms && stock->low_stock_threshold == 0;
    if (is_new && job_service_options(job)->original_defaults) {
        job_continue(job, set_original_threshold);
    } else {
        reply_set(job, results);
    }
}

void inventory_set_inventory(struct job *job, const void *input)
{
    const Inventory__SetInventoryRequest *in = input;
    const hf_stock_key key = {shop_sku(job, in->product_id), 0};
    shop_set_stock(job, key, in->stock, in->operator_, on_set);
}

void inventory_set_inv(struct job *job, const void *input)
{
    const Inventory__GoodsInvInfo *in = input;
    hf_stock_key key;
    if (inventory_make_stock_key(job, in->goodsid, in->warehouseid, &key)) {
        shop_set_stock(job, key, in->num, NULL, on_set);
    }
}

void inventory_set_stock(struct job *job, const void *input)
{
    const Inventory__SetStockRequest *in = input;
    const hf_stock_key key = {shop_sku(job, in->product_id), 0};
    shop_set_stock(job, key, in->count, NULL, on_set);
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
    job_send(job, &request, answer);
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
