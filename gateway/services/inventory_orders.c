/*
 * inventory_orders.c - the order methods of inventory.InventoryService. An order first locks
 * (holds) its goods. They are then either sold on payment or released.
 *
 * A refused lock is reported in a normal reply, with `success` set to false. These cases are RPC
 * errors instead:
 * - Selling an order whose lock is gone. The error makes the shop refund the order. Such a call
 *   must never turn into a new sale.
 * - Releasing an order that was never locked, or that is already sold.
 */
#include <stdlib.h>

#include "base/hash.h"
#include "failure_log.h"
#include "inventory_service.h"
#include "shop_orders.h"
#include "shop_reback.h"
#include "shop_values.h"

/* Hashes of recent Lock requests. A Sell that repeats one lists its whole order, which saves the
 * usual checkout a read. */
#define RECENT_LOCKS 65536
static _Atomic uint64_t recent_locks[RECENT_LOCKS];

static uint64_t hash_goods(const Inventory__SellInfo *in)
{
    struct hash128 hash = hash128_of(bytes_of_string(in->ordersn));
    for (size_t i = 0; i < in->n_goodsinfo; i++) {
        const int32_t line[] = {in->goodsinfo[i]->goodsid, in->goodsinfo[i]->num};
        hash = hash128_add(hash, hash128_of(bytes_of(line, sizeof line)));
    }
    return hash.low;
}

/* ---- lock ---- */

/* Converts the failed lines of a result. The array has result->failed_line_count elements. */
static Inventory__LockFailItem **failed_items(struct job *job, const hf_result *result)
{
    size_t count = result->failed_line_count;
    Inventory__LockFailItem *items = job_alloc(job, count * sizeof *items);
    Inventory__LockFailItem **list = job_alloc(job, count * sizeof *list);
    for (size_t i = 0; i < count; i++) {
        const hf_failed_line *line = &result->failed_lines[i];
        inventory__lock_fail_item__init(&items[i]);
        items[i].product_id = shop_id(line->sku);
        items[i].quantity = shop_int32(line->requested);
        items[i].available = shop_int32(line->available);
        items[i].reason = job_text(job, "%s", hf_verdict_text(line->reason));
        list[i] = &items[i];
    }
    return list;
}

/* Returns the message for the reply to a lock request, and sets *verdict and the HTTP status. If
 * the ledger gave no verdict, fails the job and returns NULL. */
static char *lock_message(struct job *job, const hf_result *result, hf_verdict *verdict)
{
    *verdict = shop_order_verdict(result, HF_STATE_ACTIVE);
    /* Negative values are errors of the client library, such as HF_UNREACHABLE. */
    if (*verdict < 0) {
        job_refuse_result(job, result);
        return NULL;
    }
    job_set_http_status(job, *verdict == HF_OK ? 200 : 409);
    /* shop_order_verdict turns a success into a refusal if the order is no longer active. The
     * ledger's message does not apply in that case. */
    return job_text(job, "%s",
                    *verdict == result->verdict ? result->message : hf_verdict_text(*verdict));
}

static void on_inventory_locked(struct job *job, const hf_results *results)
{
    const hf_result *result = &results->items[0];
    Inventory__LockInventoryResponse out = INVENTORY__LOCK_INVENTORY_RESPONSE__INIT;
    hf_verdict verdict;
    out.message = lock_message(job, result, &verdict);
    if (out.message != NULL) {
        out.success = verdict == HF_OK;
        out.n_fail_items = result->failed_line_count;
        out.fail_items = failed_items(job, result);
        job_reply(job, &out);
    }
}

static void on_locked(struct job *job, const hf_results *results)
{
    const hf_result *result = &results->items[0];
    Inventory__LockResponse out = INVENTORY__LOCK_RESPONSE__INIT;
    if (result->verdict == HF_OK) {
        const uint64_t hash = hash_goods(job_input(job));
        recent_locks[hash % RECENT_LOCKS] = hash;
    }
    hf_verdict verdict;
    out.message = lock_message(job, result, &verdict);
    if (out.message != NULL) {
        out.success = verdict == HF_OK;
        out.n_fail_items = result->failed_line_count;
        out.fail_items = failed_items(job, result);
        job_reply(job, &out);
    }
}

static void on_stock_locked(struct job *job, const hf_results *results)
{
    Inventory__LockStockResponse out = INVENTORY__LOCK_STOCK_RESPONSE__INIT;
    hf_verdict verdict;
    out.message = lock_message(job, &results->items[0], &verdict);
    if (out.message != NULL) {
        out.success = verdict == HF_OK;
        job_reply(job, &out);
    }
}

static void send_lock(struct job *job, hf_request *request, job_answer answer)
{
    job_set_request_id(job, &request->command, NULL);
    job_send(job, request, answer);
}

void inventory_lock_inventory(struct job *job, const void *input)
{
    const Inventory__LockInventoryRequest *in = input;
    hf_request request = HF_REQUEST(HF_RESERVE);
    hf_line *lines = job_alloc(job, in->n_items * sizeof *lines);
    for (size_t i = 0; i < in->n_items; i++) {
        lines[i].sku = shop_sku(job, in->items[i]->product_id);
        lines[i].quantity = in->items[i]->quantity;
    }
    request.command.order_id = in->lock_key;
    request.command.lines = lines;
    request.command.line_count = in->n_items;
    request.command.ttl_ms = (int64_t)in->timeout_seconds * 1000;
    send_lock(job, &request, on_inventory_locked);
}

void inventory_lock(struct job *job, const void *input)
{
    const Inventory__SellInfo *in = input;
    hf_request request = HF_REQUEST(HF_RESERVE);
    hf_line *lines = job_alloc(job, in->n_goodsinfo * sizeof *lines);
    for (size_t i = 0; i < in->n_goodsinfo; i++) {
        const Inventory__GoodsInvInfo *goods = in->goodsinfo[i];
        hf_stock_key key;
        if (!inventory_make_stock_key(job, goods->goodsid, goods->warehouseid, &key)) {
            return;
        }
        lines[i] = (hf_line){key.sku, key.warehouse, goods->num};
    }
    request.command.order_id = in->ordersn;
    request.command.lines = lines;
    request.command.line_count = in->n_goodsinfo;
    send_lock(job, &request, on_locked);
}

/* Locks one product. Each call adds a line to the order's hold. */
void inventory_lock_stock(struct job *job, const void *input)
{
    const Inventory__LockStockRequest *in = input;
    hf_request request = HF_REQUEST(HF_RESERVE);
    const hf_line line = {shop_sku(job, in->product_id), 0, in->count};
    request.command.order_id = in->order_id;
    request.command.lines = &line;
    request.command.line_count = 1;
    request.command.add_lines = true;
    send_lock(job, &request, on_stock_locked);
}

static void on_order_locked(struct job *job, const hf_results *results)
{
    const Inventory__LockOrderRequest *in = job_input(job);
    const hf_result *result = &results->items[0];
    Inventory__LockOrderResponse out = INVENTORY__LOCK_ORDER_RESPONSE__INIT;
    hf_verdict verdict;
    out.message = lock_message(job, result, &verdict);
    if (out.message != NULL) {
        out.success = verdict == HF_OK;
        out.code = out.success ? 200 : 409;
        out.order_sn = in->order_sn;
        out.n_fail_items = result->failed_line_count;
        out.fail_items = failed_items(job, result);
        job_reply(job, &out);
    }
}

void inventory_lock_order(struct job *job, const void *input)
{
    const Inventory__LockOrderRequest *in = input;
    hf_request request = HF_REQUEST(HF_RESERVE);
    hf_line *lines = job_alloc(job, in->n_items * sizeof *lines);
    for (size_t i = 0; i < in->n_items; i++) {
        const Inventory__LockOrderItem *item = in->items[i];
        lines[i] = (hf_line){shop_sku(job, item->product_id), item->warehouse_id, item->quantity};
    }
    request.command.order_id = in->order_sn;
    request.command.lines = lines;
    request.command.line_count = in->n_items;
    send_lock(job, &request, on_order_locked);
}

/* ---- sell ---- */

static void on_sold(struct job *job, const hf_results *results)
{
    shop_reply_order(job, &results->items[0], HF_STATE_DEDUCTED);
}

static void sell(struct job *job, const char *order_id, job_answer answer)
{
    hf_request request = HF_REQUEST(HF_DEDUCT);
    request.command.order_id = order_id;
    job_set_request_id(job, &request.command, NULL);
    job_send(job, &request, answer);
}

void inventory_confirm_inventory_reduce(struct job *job, const void *input)
{
    const Inventory__ConfirmReduceRequest *in = input;
    sell(job, in->lock_key, on_sold);
}

static struct listed_lines goods_of(struct job *job)
{
    const Inventory__SellInfo *in = job_input(job);
    struct listed_lines goods = {.items = job_alloc(job, in->n_goodsinfo * sizeof(hf_line))};
    for (size_t i = 0; i < in->n_goodsinfo; i++) {
        const Inventory__GoodsInvInfo *each = in->goodsinfo[i];
        shop_goods_add(job, &goods, each->goodsid, each->num, each->warehouseid);
    }
    return goods;
}

static void report_unlisted_goods(struct job *job, const hf_order *order)
{
    struct listed_lines goods = goods_of(job);
    if (order != NULL && goods.count > 0) {
        listed_lines_merge(&goods);
        struct line_differences omitted = listed_lines_omitted(goods, order, units_held_or_sold);
        if (omitted.count > 0) {
            listed_lines_report(job_method_name(job), order->order_id, omitted.lines,
                                "the call lists only a part of the order, but all of it was sold. "
                                "Before Sell, call Reback for the goods that were not paid");
        }
        free(omitted.lines);
    }
    job_reply_empty(job);
}

static void on_goods_sold(struct job *job, const hf_results *results)
{
    const Inventory__SellInfo *in = job_input(job);
    const hf_result *result = &results->items[0];
    if (shop_order_verdict(result, HF_STATE_DEDUCTED) == HF_OK && !result->replayed) {
        job_peek_order(job, in->ordersn, report_unlisted_goods);
    } else {
        on_sold(job, results);
    }
}

void inventory_sell(struct job *job, const void *input)
{
    const Inventory__SellInfo *in = input;
    const uint64_t hash = hash_goods(in);
    const bool is_whole = in->n_goodsinfo == 0 || recent_locks[hash % RECENT_LOCKS] == hash;
    sell(job, in->ordersn, is_whole ? on_sold : on_goods_sold);
}

void inventory_mark_paid(struct job *job, const void *input)
{
    const Inventory__MarkPaidRequest *in = input;
    shop_mark_paid(job, in->order_id);
}

/* ---- release ---- */

static void on_released(struct job *job, const hf_results *results)
{
    const hf_result *result = &results->items[0];
    if (result->verdict != HF_OK) {
        job_refuse_result(job, result);
    } else if (!result->existed) {
        job_fail(job, RPC_NOT_FOUND,
                 "nothing was ever locked for this order. Later requests to lock stock for it will "
                 "be refused");
    } else {
        job_reply_empty(job);
    }
}

static hf_request release_request(struct job *job, const char *order_id)
{
    hf_request request = HF_REQUEST(HF_RELEASE);
    request.command.order_id = order_id;
    job_set_request_id(job, &request.command, NULL);
    return request;
}

static void release_order(struct job *job, const char *order_id)
{
    const hf_request request = release_request(job, order_id);
    job_send(job, &request, on_released);
}

void inventory_unlock_inventory(struct job *job, const void *input)
{
    const Inventory__UnlockInventoryRequest *in = input;
    release_order(job, in->lock_key);
}

static void release_all_goods(struct job *job)
{
    const Inventory__SellInfo *in = job_input(job);
    hf_request request = release_request(job, in->ordersn);
    const hf_results *results = job_execute(job, &request);
    if (results != NULL) {
        failure_log(job_method_name(job), &request.command, &results->items[0]);
        on_released(job, results);
    }
}

static void reback_goods(struct job *job, const hf_results *)
{
    const Inventory__SellInfo *in = job_input(job);
    const struct reback reback = {
        .order_id = in->ordersn, .goods = goods_of(job), .undo_order = release_all_goods};
    shop_reback(job, &reback);
}

void inventory_reback(struct job *job, const void *input)
{
    const Inventory__SellInfo *in = input;
    if (in->n_goodsinfo > 0) {
        job_continue(job, reback_goods);
    } else {
        release_order(job, in->ordersn);
    }
}

/* ---- order status ---- */

static void reply_status(struct job *job, const hf_order *order)
{
    enum { LOCKED = 1, SOLD = 2, RELEASED = 3 };
    Inventory__ReservationStatus out = INVENTORY__RESERVATION_STATUS__INIT;
    Google__Protobuf__Timestamp locked_at;
    Google__Protobuf__Timestamp sold_at;
    Google__Protobuf__Timestamp expires_at;
    Inventory__GoodsInvInfo *goods = job_alloc(job, order->line_count * sizeof *goods);
    out.ordersn = job_text(job, "%s", order->order_id);
    if (order->state == HF_STATE_ACTIVE) {
        out.status = LOCKED;
    } else if (order->state == HF_STATE_DEDUCTED) {
        out.status = SOLD;
    } else {
        out.status = RELEASED;
    }
    out.locktime = shop_time(&locked_at, order->created_at_ms);
    out.confirmtime = shop_time(&sold_at, out.status == SOLD ? order->closed_at_ms : 0);
    out.expiretime = shop_time(&expires_at, out.status == LOCKED ? order->expires_at_ms : 0);
    out.n_goodsinfo = order->line_count;
    out.goodsinfo = job_alloc(job, order->line_count * sizeof(Inventory__GoodsInvInfo *));
    for (size_t i = 0; i < order->line_count; i++) {
        const hf_order_line *line = &order->lines[i];
        inventory__goods_inv_info__init(&goods[i]);
        goods[i].goodsid = shop_int32(shop_id(line->sku));
        goods[i].num = shop_int32(line->reserved);
        goods[i].warehouseid = shop_int32(line->warehouse);
        out.goodsinfo[i] = &goods[i];
    }
    job_reply(job, &out);
}

void inventory_get_reservation_status(struct job *job, const void *input)
{
    const Inventory__OrderSn *in = input;
    hf_order *order;
    hf_verdict verdict = hf_get_order(job_client(job), in->ordersn, job_options(job), &order);
    if (verdict == HF_OK) {
        reply_status(job, order);
    } else {
        job_refuse(job, verdict, order->message);
    }
    hf_free(order);
}
