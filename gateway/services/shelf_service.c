/*
 * shelf_service.c - shelf.Inventory, an HTTP API under /inventory. This file has the methods that
 * check and change stock levels, and the service's method and route tables.
 */
#include <stdlib.h>
#include <string.h>

#include "shelf_service.h"

#include "batch_failure.h"
#include "services.h"
#include "shop_stocks.h"

/* ---- stock levels ---- */

void shelf_fill_stock(struct job *job, const hf_stock *from, struct shelf_stock *out)
{
    Shelf__Stock *stock = &out->stock;
    shelf__stock__init(stock);
    stock->product_id = job_text(job, "%s", from->sku);
    stock->available_stock = from->available;
    stock->reserved_stock = from->reserved;
    stock->total_stock = from->on_hand;
    stock->low_stock_threshold = from->low_stock_threshold;
    stock->version = (int64_t)from->version;
    stock->created_at = shop_time(&out->created_at, from->created_at_ms);
    stock->updated_at = shop_time(&out->updated_at, from->updated_at_ms);
}

void shelf_reply_stock(struct job *job, const hf_stock *stock)
{
    struct shelf_stock out;
    shelf_fill_stock(job, stock, &out);
    job_reply(job, &out.stock);
}

static void on_stock(struct job *job, const hf_stock_list *stocks)
{
    if (shop_check_stocks(job, stocks)) {
        shelf_reply_stock(job, &stocks->items[0].stock);
    }
}

static void get(struct job *job, const void *input)
{
    const Shelf__GetRequest *in = input;
    const hf_stock_key key = {in->product_id, 0};
    job_read(job, &key, 1, on_stock);
}

/* ---- availability checks ---- */

/* A quantity of 0 or less checks for one unit. */
static void fill_check(struct job *job, const hf_stock *stock, int64_t quantity,
                       Shelf__CheckResponse *out)
{
    shelf__check_response__init(out);
    out->product_id = job_text(job, "%s", stock->sku);
    out->available_stock = stock->available;
    int64_t wanted = quantity > 0 ? quantity : 1;
    out->available = stock->available >= wanted;
}

static void on_checked(struct job *job, const hf_stock_list *stocks)
{
    const Shelf__CheckRequest *in = job_input(job);
    Shelf__CheckResponse out;
    if (shop_check_stocks(job, stocks)) {
        fill_check(job, &stocks->items[0].stock, in->quantity, &out);
        job_reply(job, &out);
    }
}

static void check(struct job *job, const void *input)
{
    const Shelf__CheckRequest *in = input;
    const hf_stock_key key = {in->product_id, 0};
    shop_read_available(job, &key, 1, on_checked);
}

struct demand {
    const char *product;
    int64_t quantity;
    size_t item; /* index in the request's items */
};

static int compare_demands(const void *a, const void *b)
{
    return strcmp(((const struct demand *)a)->product, ((const struct demand *)b)->product);
}

/* Returns an array that has, for each item, the total quantity of all items with the same
 * product. */
static int64_t *sum_by_product(struct job *job, const Shelf__CheckBatchRequest *in)
{
    struct demand *demands = job_alloc(job, in->n_items * sizeof *demands);
    int64_t *sums = job_alloc(job, in->n_items * sizeof *sums);
    for (size_t i = 0; i < in->n_items; i++) {
        const Shelf__CheckRequest *item = in->items[i];
        demands[i] = (struct demand){item->product_id, item->quantity > 0 ? item->quantity : 1, i};
    }
    qsort(demands, in->n_items, sizeof *demands, compare_demands);
    /* Each run of equal products is demands[first] to demands[end - 1]. Sum the run, saturating at
     * INT64_MAX, and then give the sum to each of its items. */
    for (size_t first = 0, end = 0; first < in->n_items;) {
        int64_t sum = 0;
        for (; end < in->n_items && compare_demands(&demands[first], &demands[end]) == 0; end++) {
            sum = demands[end].quantity < INT64_MAX - sum ? sum + demands[end].quantity : INT64_MAX;
        }
        for (; first < end; first++) {
            sums[demands[first].item] = sum;
        }
    }
    return sums;
}

static void on_batch_checked(struct job *job, const hf_stock_list *stocks)
{
    const Shelf__CheckBatchRequest *in = job_input(job);
    Shelf__CheckBatchResponse out = SHELF__CHECK_BATCH_RESPONSE__INIT;
    Shelf__CheckResponse *items = job_alloc(job, stocks->count * sizeof *items);
    const int64_t *quantities = sum_by_product(job, in);
    out.all_available = true;
    out.n_items = stocks->count;
    out.items = job_alloc(job, stocks->count * sizeof(Shelf__CheckResponse *));
    /* `stocks` has the products of `items` first, then those of `product_ids`, which have no
     * quantity. An unknown product is not an error: it has zero stock. */
    for (size_t i = 0; i < stocks->count; i++) {
        int64_t quantity = i < in->n_items ? quantities[i] : 0;
        fill_check(job, &stocks->items[i].stock, quantity, &items[i]);
        out.all_available = out.all_available && items[i].available;
        out.items[i] = &items[i];
    }
    job_reply(job, &out);
}

/* Reads the products of `items`, followed by those of `product_ids`, which have no quantity. */
static void check_batch(struct job *job, const void *input)
{
    const Shelf__CheckBatchRequest *in = input;
    size_t count = in->n_items + in->n_product_ids;
    hf_stock_key *keys = job_alloc(job, count * sizeof *keys);
    for (size_t i = 0; i < count; i++) {
        keys[i].sku = i < in->n_items ? in->items[i]->product_id : in->product_ids[i - in->n_items];
    }
    shop_read_available(job, keys, count, on_batch_checked);
}

/* ---- changes ---- */

/* Replies to Create. `stock` is NULL for a retry, because a replayed result does not include the
 * stock level. In that case the stock level is read from the ledger. */
static void reply_created(struct job *job, const hf_stock *stock)
{
    const Shelf__CreateRequest *in = job_input(job);
    hf_stock_list *current = NULL;
    if (stock == NULL) {
        hf_verdict verdict =
            hf_get_stock(job_client(job), in->product_id, 0, job_options(job), &current);
        if (verdict != HF_OK) {
            job_refuse(job, verdict, current->message);
            hf_free(current);
            return;
        }
        stock = &current->items[0].stock;
    }
    job_set_http_status(job, 201);
    shelf_reply_stock(job, stock);
    hf_free(current);
}

/* Creates the stock level and sets its low-stock threshold in one atomic batch. */
static void create(struct job *job, const void *input)
{
    const Shelf__CreateRequest *in = input;
    const char *key = job_key(job);
    hf_request requests[] = {HF_REQUEST(HF_SET_STOCK), HF_REQUEST(HF_SET_POLICY)};
    hf_results *results;
    requests[0].command.sku = in->product_id;
    /* The API accepts the initial quantity under either of two names. */
    requests[0].command.quantity = in->initial_stock != 0 ? in->initial_stock : in->available_stock;
    /* The expected version is 0, so the stock level must not exist yet. */
    requests[0].command.has_expected_version = true;
    requests[1].command.sku = in->product_id;
    requests[1].has_low_stock_threshold = true;
    requests[1].low_stock_threshold = in->low_stock_threshold;
    if (!job_apply_occurred_at(job, &requests[0])) {
        return;
    }
    int64_t requested_at_ms = key != NULL ? HF_UNDATED : 0;
    hf_verdict verdict = hf_execute_atomic(job_client(job), requests, 2, key, requested_at_ms,
                                           job_options(job), &results);
    if (results->count == 0) {
        job_refuse(job, verdict, batch_failure_message(results));
        hf_free(results);
        return;
    }
    /* If the batch failed, report the command that caused the failure. The other command has the
     * verdict HF_BATCH_REFUSED. */
    const hf_result *refused = &results->items[0];
    if (refused->verdict == HF_OK || refused->verdict == HF_BATCH_REFUSED) {
        refused = &results->items[1];
    }
    if (verdict == HF_OK) {
        reply_created(job, results->items[1].stock);
    } else {
        job_refuse_result(job, refused);
    }
    hf_free(results);
}

static void on_changed(struct job *job, const hf_results *results)
{
    const hf_result *result = &results->items[0];
    if (result->verdict == HF_OK) {
        shelf_reply_stock(job, result->stock);
    } else {
        job_refuse_result(job, result);
    }
}

static void restock(struct job *job, const void *input)
{
    const Shelf__RestockRequest *in = input;
    hf_request request = HF_REQUEST(HF_ADJUST_STOCK);
    if (in->quantity <= 0) {
        job_fail(job, RPC_INVALID_ARGUMENT, "quantity is %lld; it must be at least 1",
                 (long long)in->quantity);
        return;
    }
    request.command.sku = in->product_id;
    request.command.quantity = in->quantity;
    request.command.reason = "RECEIVE";
    request.command.remark = in->reason;
    request.command.actor = shop_actor(in->operator_);
    job_set_request_id(job, &request.command, NULL);
    job_send(job, &request, on_changed);
}

static void adjust(struct job *job, const void *input)
{
    const Shelf__AdjustRequest *in = input;
    bool sets = in->change_case == SHELF__ADJUST_REQUEST__CHANGE_NEW_STOCK;
    hf_request request = HF_REQUEST(sets ? HF_SET_STOCK : HF_ADJUST_STOCK);
    if (in->change_case == SHELF__ADJUST_REQUEST__CHANGE__NOT_SET) {
        job_fail(job, RPC_INVALID_ARGUMENT,
                 "quantity is missing. Specify quantity (a positive or negative change) or "
                 "new_stock (the new quantity on hand)");
        return;
    }
    request.command.sku = in->product_id;
    request.command.quantity = sets ? in->new_stock : in->quantity;
    request.command.reason = "ADJUST";
    request.command.remark = in->reason;
    request.command.actor = shop_actor(in->operator_);
    job_set_request_id(job, &request.command, NULL);
    job_send(job, &request, on_changed);
}

static void set_threshold(struct job *job, const void *input)
{
    const Shelf__SetThresholdRequest *in = input;
    hf_request request = HF_REQUEST(HF_SET_POLICY);
    if (in->value_case == SHELF__SET_THRESHOLD_REQUEST__VALUE__NOT_SET) {
        job_fail(job, RPC_INVALID_ARGUMENT, "threshold is missing");
        return;
    }
    request.command.sku = in->product_id;
    request.has_low_stock_threshold = true;
    /* The request gives the threshold in either of two fields of a oneof. Both fields share the
     * same storage, so in->threshold reads whichever one was set. */
    request.low_stock_threshold = in->threshold;
    job_set_request_id(job, &request.command, NULL);
    job_send(job, &request, on_changed);
}

static const struct service_method methods[] = {
    {.name = "Check",
     .handler = check,
     .reads = true,
     .may_be_stale = true,
     .checks_availability = true},
    {.name = "CheckBatch",
     .handler = check_batch,
     .reads = true,
     .may_be_stale = true,
     .checks_availability = true},
    {.name = "Create", .handler = create, .is_blocking = true},
    {.name = "List",
     .handler = shelf_list,
     .is_blocking = true,
     .reads = true,
     .may_be_stale = true},
    {.name = "Get", .handler = get, .reads = true, .may_be_stale = true},
    {.name = "ListLow",
     .handler = shelf_list_low,
     .is_blocking = true,
     .reads = true,
     .may_be_stale = true},
    {.name = "Restock", .handler = restock},
    {.name = "Adjust", .handler = adjust},
    {.name = "SetThreshold", .handler = set_threshold},
    {.name = "ListLogs", .handler = shelf_list_logs, .is_blocking = true, .reads = true},
    {.name = "Reserve", .handler = shelf_reserve},
    {.name = "Release", .handler = shelf_release, .is_blocking = true},
    {.name = "Deduct", .handler = shelf_deduct, .is_blocking = true},
    {.name = "MarkPaid", .handler = shelf_mark_paid},
    {.name = "CleanupExpired",
     .handler = shelf_cleanup_expired,
     .is_blocking = true,
     .reads = true},
};

static const struct rpc_route routes[] = {
    {"GET", "/inventory/check/{product_id}", "/shelf.Inventory/Check"},
    {"POST", "/inventory/check/batch", "/shelf.Inventory/CheckBatch"},
    {"POST", "/inventory", "/shelf.Inventory/Create"},
    {"GET", "/inventory", "/shelf.Inventory/List"},
    {"GET", "/inventory/product/{product_id}", "/shelf.Inventory/Get"},
    {"GET", "/inventory/low-stock", "/shelf.Inventory/ListLow"},
    {"POST", "/inventory/restock", "/shelf.Inventory/Restock"},
    {"POST", "/inventory/adjust", "/shelf.Inventory/Adjust"},
    {"PUT", "/inventory/{product_id}/threshold", "/shelf.Inventory/SetThreshold"},
    {"GET", "/inventory/logs/{product_id}", "/shelf.Inventory/ListLogs"},
    {"POST", "/inventory/reserve", "/shelf.Inventory/Reserve"},
    {"POST", "/inventory/release", "/shelf.Inventory/Release"},
    {"POST", "/inventory/deduct", "/shelf.Inventory/Deduct"},
    {"POST", "/inventory/paid", "/shelf.Inventory/MarkPaid"},
    {"POST", "/inventory/cleanup-expired", "/shelf.Inventory/CleanupExpired"},
};

const struct service shelf_service = {
    .descriptor = &shelf__inventory__descriptor,
    .methods = methods,
    .method_count = sizeof methods / sizeof *methods,
    .routes = routes,
    .route_count = sizeof routes / sizeof *routes,
};
