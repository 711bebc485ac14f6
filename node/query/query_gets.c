/* query_gets.c - reads that look up records by key, and CheckStock. */
#include <stdio.h>
#include <stdlib.h>

#include "ledger/hints.h"
#include "query_parts.h"
#include "requests/reply.h"
#include "requests/result_reply.h"

enum { CHECK_ENDED_LIMITS_FIELD = 5, CHECK_SHORTAGES_FIELD = 6 };
enum { PREFETCH_DISTANCE = 4 }; /* in keys */

/* Looks up one stock level and fills in *response. Returns false on a storage error. */
static bool fill_stock(struct query_run *run, const char *sku, uint32_t warehouse,
                       Holdfast__V1__GetStockResponse *response)
{
    struct stock_record stock;
    bool found;
    struct bytes key = bytes_of_string(sku);
    if (!ledger_get_stock(run->ledger, key, warehouse, &stock, &found, run->error)) {
        return false;
    }
    response->verdict = found ? HOLDFAST__V1__VERDICT__OK : HOLDFAST__V1__VERDICT__SKU_NOT_FOUND;
    response->log_index = run->applied_index;
    if (found) {
        response->stock = reply_stock(run->arena, key, ledger_warehouse(warehouse), &stock);
        query_count_read(run, sku);
    }
    return true;
}

bool query_run_get_stock(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__GetStockRequest *request = decoded;
    Holdfast__V1__GetStockResponse response = HOLDFAST__V1__GET_STOCK_RESPONSE__INIT;
    if (!fill_stock(run, request->sku, request->warehouse, &response)) {
        return false;
    }
    response.age = run->age;
    reply_pack(run->response, &response.base);
    return true;
}

bool query_run_batch_get_stock(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__BatchGetStockRequest *request = decoded;
    Holdfast__V1__BatchGetStockResponse response = HOLDFAST__V1__BATCH_GET_STOCK_RESPONSE__INIT;
    response.log_index = run->applied_index;
    response.age = run->age;
    /* The results are encoded one at a time, which avoids an array of up to 10,000 pointers. The
     * other fields are appended afterwards, which is valid because protobuf allows fields in any
     * order. */
    size_t hinted = 0;
    for (size_t i = 0; i < request->n_keys; i++) {
        for (; hinted < request->n_keys && hinted <= i + PREFETCH_DISTANCE; hinted++) {
            ledger_prefetch_stock(run->ledger, bytes_of_string(request->keys[hinted]->sku),
                                  request->keys[hinted]->warehouse);
        }
        Holdfast__V1__GetStockResponse one = HOLDFAST__V1__GET_STOCK_RESPONSE__INIT;
        if (!fill_stock(run, request->keys[i]->sku, request->keys[i]->warehouse, &one)) {
            return false;
        }
        reply_pack_field(run->response, ROWS_FIELD, &one.base);
    }
    reply_pack(run->response, &response.base);
    return true;
}

/* Encodes a shortage directly into the response. */
static void add_shortage(void *user, struct bytes sku, int64_t requested, int64_t available)
{
    struct query_run *run = user;
    char text[LIMIT_ID_BYTES + 1];
    Holdfast__V1__Shortage shortage = HOLDFAST__V1__SHORTAGE__INIT;
    snprintf(text, sizeof text, "%.*s", (int)sku.len, (const char *)sku.data);
    shortage.sku = text;
    shortage.requested = requested;
    shortage.available = available;
    reply_pack_field(run->response, CHECK_SHORTAGES_FIELD, &shortage.base);
}

bool query_run_check_stock(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__CheckStockRequest *request = decoded;
    struct ledger_line *lines = memory_alloc(request->n_lines * sizeof *lines);
    for (size_t i = 0; i < request->n_lines; i++) {
        lines[i] = (struct ledger_line){
            .sku = bytes_of_string(request->lines[i]->sku),
            .warehouse = request->lines[i]->warehouse,
            .quantity = request->lines[i]->quantity,
        };
    }
    /* CheckStock is a dry run of a reservation, so describe the request as a Reserve command. */
    struct ledger_command reserve = {.lines = lines,
                                     .line_count = (uint32_t)request->n_lines,
                                     .replaces = bytes_of_string(request->replaces),
                                     .sources.count = (uint32_t)request->n_sources,
                                     .channel = bytes_of_string(request->channel),
                                     .pool = bytes_of_string(request->pool),
                                     .near = bytes_of_string(request->near),
                                     .split = request->split,
                                     .split_lines = request->split_lines,
                                     .allow_backorder = request->allow_backorder};
    for (size_t i = 0; i < request->n_sources; i++) {
        reserve.sources.warehouses[i] = request->sources[i];
    }
    struct ledger_result result;
    struct buffer limits = {0};
    bool ok = query_encode_limits(request, &limits, run->error);
    reserve.purchase_limits = buffer_bytes(&limits);
    ok = ok && ledger_check_stock_shortages(run->ledger, &reserve, &result, add_shortage, run,
                                            run->error);
    if (ok) {
        Holdfast__V1__CheckStockResponse response = HOLDFAST__V1__CHECK_STOCK_RESPONSE__INIT;
        response.available = result.failed_line_count == 0;
        response.n_failed_lines = result.failed_line_count;
        response.failed_lines =
            reply_failed_lines(run->arena, result.failed_lines, result.failed_line_count);
        response.n_placed_lines = result.placed_line_count;
        response.placed_lines =
            reply_lines(run->arena, result.placed_lines, result.placed_line_count);
        response.log_index = run->applied_index;
        response.age = run->age;
        reply_pack(run->response, &response.base);
        result_reply_pack_limit_keys(run->response, CHECK_ENDED_LIMITS_FIELD, result.ended_limits);
    }
    buffer_free(&limits);
    free(lines);
    return ok;
}

bool query_run_get_warehouse(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__GetWarehouseRequest *request = decoded;
    Holdfast__V1__GetWarehouseResponse response = HOLDFAST__V1__GET_WAREHOUSE_RESPONSE__INIT;
    struct warehouse_record warehouse;
    bool found;
    if (!ledger_get_warehouse(run->ledger, request->warehouse, &warehouse, &found, run->error)) {
        return false;
    }
    response.verdict =
        found ? HOLDFAST__V1__VERDICT__OK : HOLDFAST__V1__VERDICT__WAREHOUSE_NOT_FOUND;
    response.log_index = run->applied_index;
    response.age = run->age;
    if (found) {
        response.warehouse =
            reply_warehouse(run->arena, ledger_warehouse(request->warehouse), &warehouse);
    }
    reply_pack(run->response, &response.base);
    return true;
}

bool query_run_get_transfer(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__GetTransferRequest *request = decoded;
    Holdfast__V1__GetTransferResponse response = HOLDFAST__V1__GET_TRANSFER_RESPONSE__INIT;
    struct transfer_record transfer;
    bool found;
    struct bytes id = bytes_of_string(request->transfer_id);
    if (!ledger_get_transfer(run->ledger, id, request->closed, &transfer, &found, run->error)) {
        return false;
    }
    response.verdict = found ? HOLDFAST__V1__VERDICT__OK : HOLDFAST__V1__VERDICT__TRANSFER_STATE;
    response.log_index = run->applied_index;
    response.age = run->age;
    if (found) {
        response.transfer = reply_transfer(run->arena, id, &transfer, true);
    }
    reply_pack(run->response, &response.base);
    return true;
}

bool query_run_get_count(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__GetCountRequest *request = decoded;
    Holdfast__V1__GetCountResponse response = HOLDFAST__V1__GET_COUNT_RESPONSE__INIT;
    struct count_record count;
    bool found;
    struct bytes id = bytes_of_string(request->count_id);
    if (!ledger_get_count(run->ledger, id, &count, &found, run->error)) {
        return false;
    }
    response.verdict = found ? HOLDFAST__V1__VERDICT__OK : HOLDFAST__V1__VERDICT__COUNT_CLOSED;
    response.log_index = run->applied_index;
    response.age = run->age;
    if (found) {
        response.count = reply_count(run->arena, id, &count);
    }
    reply_pack(run->response, &response.base);
    return true;
}

bool query_run_get_order(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__GetOrderRequest *request = decoded;
    Holdfast__V1__GetOrderResponse response = HOLDFAST__V1__GET_ORDER_RESPONSE__INIT;
    struct order_record order;
    bool found;
    struct bytes id = bytes_of_string(request->order_id);
    if (!ledger_get_order(run->ledger, id, &order, &found, run->error)) {
        return false;
    }
    response.verdict = found ? HOLDFAST__V1__VERDICT__OK : HOLDFAST__V1__VERDICT__ORDER_NOT_FOUND;
    response.log_index = run->applied_index;
    response.age = run->age;
    if (found) {
        response.order = reply_order(run->arena, id, &order);
    }
    reply_pack(run->response, &response.base);
    return true;
}
