/*
 * product_service.c - InventoryService, served over gRPC and HTTP. In this API, each product of an
 * order is reserved in a separate call.
 */
#include <string.h>
#include <strings.h>

#include "proto/product_service.pb-c.h"
#include "services.h"
#include "shop_history.h"
#include "shop_lines.h"
#include "shop_orders.h"
#include "shop_stocks.h"
#include "shop_values.h"

#define DEFAULT_TIMEOUT_SECONDS 300

/* ---- stock levels ---- */

static void get_stock(struct job *job, const char *product_id, job_stocks answer)
{
    const hf_stock_key key = {product_id, 0};
    job_read(job, &key, 1, answer);
}

/* Returns the quantity to check for. A request without a quantity checks for one unit. */
static int32_t requested_quantity(const struct job *job)
{
    const CheckInventoryRequest *in = job_input(job);
    return in->required_quantity > 0 ? in->required_quantity : 1;
}

static bool has_enough(const struct job *job, const hf_stock *stock)
{
    return stock->available >= requested_quantity(job);
}

static char *message_of(struct job *job, const hf_stock *stock)
{
    return has_enough(job, stock) ? job_text(job, "%lld available", (long long)stock->available)
                                  : job_text(job, "%d wanted, %lld available",
                                             requested_quantity(job), (long long)stock->available);
}

static void on_checked(struct job *job, const hf_stock_list *stocks)
{
    const hf_stock *stock = &stocks->items[0].stock;
    CheckInventoryResponse out = CHECK_INVENTORY_RESPONSE__INIT;
    if (shop_check_stocks(job, stocks)) {
        out.available = has_enough(job, stock);
        out.current_quantity = shop_int32(stock->on_hand);
        out.reserved_quantity = shop_int32(stock->reserved);
        out.message = message_of(job, stock);
        job_reply(job, &out);
    }
}

static void check_inventory(struct job *job, const void *input)
{
    const CheckInventoryRequest *in = input;
    get_stock(job, in->product_id, on_checked);
}

static void on_inventory(struct job *job, const hf_stock_list *stocks)
{
    const hf_stock *stock = &stocks->items[0].stock;
    Google__Protobuf__Timestamp created_at;
    Google__Protobuf__Timestamp updated_at;
    GetInventoryResponse out = GET_INVENTORY_RESPONSE__INIT;
    if (shop_check_stocks(job, stocks)) {
        out.available = has_enough(job, stock);
        out.current_quantity = shop_int32(stock->on_hand);
        out.reserved_quantity = shop_int32(stock->reserved);
        out.message = message_of(job, stock);
        out.product_id = job_text(job, "%s", stock->sku);
        out.total_quantity = out.current_quantity;
        out.available_quantity = shop_int32(stock->available);
        out.created_at = shop_time(&created_at, stock->created_at_ms);
        out.updated_at = shop_time(&updated_at, stock->updated_at_ms);
        job_reply(job, &out);
    }
}

static void get_inventory(struct job *job, const void *input)
{
    const CheckInventoryRequest *in = input;
    get_stock(job, in->product_id, on_inventory);
}

static void on_updated(struct job *job, const hf_results *results)
{
    const hf_result *result = &results->items[0];
    UpdateInventoryResponse out = UPDATE_INVENTORY_RESPONSE__INIT;
    if (result->verdict != HF_OK) {
        job_refuse_result(job, result);
        return;
    }
    out.success = true;
    out.message = job_text(job, "%s", result->message);
    out.current_quantity = shop_int32(result->stock->on_hand);
    out.reserved_quantity = shop_int32(result->stock->reserved);
    job_reply(job, &out);
}

static void update_inventory(struct job *job, const void *input)
{
    const UpdateInventoryRequest *in = input;
    bool sets = strcasecmp(in->operation, "set") == 0;
    bool adds = strcasecmp(in->operation, "add") == 0;
    if (!sets && !adds && strcasecmp(in->operation, "subtract") != 0) {
        job_fail(job, RPC_INVALID_ARGUMENT, "invalid operation '%.100s'. Use set, add or subtract",
                 in->operation);
        return;
    }
    if (!sets && in->quantity <= 0) {
        job_fail(job, RPC_INVALID_ARGUMENT, "quantity is %d; it must be at least 1", in->quantity);
        return;
    }
    hf_request request = HF_REQUEST(sets ? HF_SET_STOCK : HF_ADJUST_STOCK);
    request.command.sku = in->product_id;
    if (sets) {
        request.command.quantity = in->quantity;
    } else if (adds) {
        request.command.quantity = in->quantity;
        request.command.reason = "RECEIVE";
    } else {
        request.command.quantity = -(int64_t)in->quantity;
        request.command.reason = "ADJUST";
    }
    request.command.actor = shop_actor(NULL);
    job_set_request_id(job, &request.command, NULL);
    job_send(job, &request, on_updated);
}

/* ---- orders ---- */

static void on_reserved(struct job *job, const hf_results *results)
{
    const hf_result *result = &results->items[0];
    Google__Protobuf__Timestamp expires_at;
    ReserveInventoryResponse out = RESERVE_INVENTORY_RESPONSE__INIT;
    if (shop_line_is_reserved(job, result)) {
        out.success = true;
        out.message = job_text(job, "reserved");
        out.expires_at = shop_time(&expires_at, result->expires_at_ms);
        job_reply(job, &out);
    }
}

static void reserve_inventory(struct job *job, const void *input)
{
    const ReserveInventoryRequest *in = input;
    const struct shop_line line = {
        .order_id = in->order_id, .sku = in->product_id, .quantity = in->quantity};
    int64_t seconds =
        in->reservation_timeout != 0 ? in->reservation_timeout : DEFAULT_TIMEOUT_SECONDS;
    shop_line_reserve(job, &line, seconds * 1000, on_reserved);
}

/* Requires a product id, because a release without one would apply to the whole order. */
static void release_inventory(struct job *job, const void *input)
{
    const ReleaseInventoryRequest *in = input;
    const struct shop_line line = {
        .order_id = in->order_id, .sku = in->product_id, .quantity = in->quantity};
    ReleaseInventoryResponse out = RELEASE_INVENTORY_RESPONSE__INIT;
    if (in->product_id[0] == '\0') {
        job_fail(job, RPC_INVALID_ARGUMENT, "product_id is missing");
    } else if (shop_line_close(job, HF_RELEASE, &line)) {
        out.success = true;
        out.message = job_text(job, "released");
        job_reply(job, &out);
    }
}

static void confirm_inventory(struct job *job, const void *input)
{
    const ConfirmInventoryRequest *in = input;
    const struct shop_line line = {
        .order_id = in->order_id, .sku = in->product_id, .quantity = in->quantity};
    ConfirmInventoryResponse out = CONFIRM_INVENTORY_RESPONSE__INIT;
    if (shop_line_check(job, &line) && shop_line_close(job, HF_DEDUCT, &line)) {
        out.success = true;
        out.message = job_text(job, "sold");
        job_reply(job, &out);
    }
}

static void mark_paid(struct job *job, const void *input)
{
    const MarkPaidRequest *in = input;
    shop_mark_paid(job, in->order_id);
}

/* ---- history ---- */

static void fill_entry(struct job *job, const hf_history_row *from, InventoryHistoryEntry *entry,
                       Google__Protobuf__Timestamp *created_at)
{
    static char types[][8] = {[SHOP_ADD] = "update",
                              [SHOP_REDUCE] = "update",
                              [SHOP_LOCK] = "reserve",
                              [SHOP_UNLOCK] = "release"};
    const GetInventoryHistoryRequest *in = job_input(job);
    int64_t units;
    inventory_history_entry__init(entry);
    entry->operation_type = types[shop_change_of(from, &units)];
    entry->quantity_change = shop_int32(units);
    entry->id = job_text(job, "%lld", (long long)shop_change_id(from));
    entry->product_id = in->product_id;
    entry->order_id = job_text(job, "%s", from->order_id);
    entry->created_at = shop_time(created_at, from->time_ms);
}

static void get_inventory_history(struct job *job, const void *input)
{
    const GetInventoryHistoryRequest *in = input;
    const struct shop_history_query query = {
        .sku = in->product_id, .page = in->page, .page_size = in->page_size};
    struct shop_history history;
    if (!shop_history_read(job, &query, &history)) {
        return;
    }
    GetInventoryHistoryResponse out = GET_INVENTORY_HISTORY_RESPONSE__INIT;
    struct {
        InventoryHistoryEntry entry;
        Google__Protobuf__Timestamp created_at;
    } *rows = job_alloc(job, history.count * sizeof *rows);
    out.total = shop_int32(history.total);
    out.n_history = history.count;
    out.history = job_alloc(job, history.count * sizeof(InventoryHistoryEntry *));
    for (size_t i = 0; i < history.count; i++) {
        fill_entry(job, history.rows[i], &rows[i].entry, &rows[i].created_at);
        rows[i].entry.metadata = job_text(job, "%s", history.messages[i]->metadata);
        out.history[i] = &rows[i].entry;
    }
    job_reply(job, &out);
    shop_history_free(&history);
}

static const struct service_method methods[] = {
    {.name = "CheckInventory", .handler = check_inventory, .reads = true, .may_be_stale = true},
    {.name = "ReserveInventory", .handler = reserve_inventory},
    {.name = "ReleaseInventory", .handler = release_inventory, .is_blocking = true},
    {.name = "UpdateInventory", .handler = update_inventory},
    {.name = "GetInventoryHistory",
     .handler = get_inventory_history,
     .is_blocking = true,
     .reads = true},
    {.name = "GetInventory", .handler = get_inventory, .reads = true, .may_be_stale = true},
    {.name = "ConfirmInventory", .handler = confirm_inventory, .is_blocking = true},
    {.name = "MarkPaid", .handler = mark_paid},
};

static const struct rpc_route routes[] = {
    {"GET", "/api/v1/inventory/{product_id}", "/InventoryService/GetInventory"},
    {"PUT", "/api/v1/inventory/{product_id}", "/InventoryService/UpdateInventory"},
    {"GET", "/api/v1/inventory/{product_id}/history", "/InventoryService/GetInventoryHistory"},
    {"POST", "/api/v1/inventory/reserve", "/InventoryService/ReserveInventory"},
    {"POST", "/api/v1/inventory/release", "/InventoryService/ReleaseInventory"},
    {"POST", "/api/v1/inventory/confirm", "/InventoryService/ConfirmInventory"},
    {"POST", "/api/v1/inventory/paid", "/InventoryService/MarkPaid"},
};

const struct service product_service = {
    .descriptor = &inventory_service__descriptor,
    .methods = methods,
    .method_count = sizeof methods / sizeof *methods,
    .routes = routes,
    .route_count = sizeof routes / sizeof *routes,
    .advice = "an unconfirmed reservation expires, and its units go back on sale. Confirm paid "
              "orders with POST /api/v1/inventory/confirm or with an event",
};
