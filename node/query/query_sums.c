/*
 * query_sums.c - SumStock and GetAvailability, which sum each requested SKU over warehouses.
 */
#include "base/limits.h"
#include "ledger/allocation.h"
#include "query_parts.h"
#include "requests/reply.h"

enum { PREFETCH_DISTANCE = 4 }; /* in SKUs */

/* Encodes one SKU's sum directly into the response, which avoids an array of all sums. */
static bool add_sum(struct query_run *run, const char *sku, const struct pool_record *pool,
                    const struct ledger_promise_time *promise_time, uint32_t *record_budget)
{
    struct ledger_stock_sum sum;
    if (!ledger_sum_pool_stock(run->ledger, bytes_of_string(sku), pool, promise_time, record_budget,
                               &sum, run->error)) {
        return false;
    }
    reply_pack_field(run->response, ROWS_FIELD,
                     &reply_stock_sum(run->arena, bytes_of_string(sku), &sum)->base);
    return true;
}

static bool load_pool(struct query_run *run, const char *name, struct pool_record *pool)
{
    bool found;
    return ledger_get_pool(run->ledger, bytes_of_string(name), pool, &found, run->error) &&
           (found ||
            error_refuse(run->error, ERROR_ARGUMENT,
                         "pool '%s' does not exist; `holdfast pool list` shows the pools", name));
}

bool query_run_sum_stock(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__SumStockRequest *request = decoded;
    const Google__Protobuf__Timestamp *promise_by = request->promise_by;
    struct ledger_promise_time promise_time = {.now_ms = run->now_ms,
                                               .by_ms = query_time_ms(promise_by)};
    struct pool_record pool;
    bool has_pool = request->pool[0] != '\0';
    if (has_pool && !load_pool(run, request->pool, &pool)) {
        return false;
    }
    /* All SKUs share one limit on the records read. The request fails if it needs more. */
    uint32_t record_budget = LIMIT_PAGE_RECORDS;
    for (size_t i = 0; i < request->n_skus; i++) {
        if (!add_sum(run, request->skus[i], has_pool ? &pool : NULL,
                     promise_by != NULL ? &promise_time : NULL, &record_budget)) {
            return false;
        }
    }
    Holdfast__V1__SumStockResponse response = HOLDFAST__V1__SUM_STOCK_RESPONSE__INIT;
    response.log_index = run->applied_index;
    response.age = run->age;
    reply_pack(run->response, &response.base);
    return true;
}

/* Adds a warehouse, unless the list has it already. */
static void add_warehouse(struct pool_record *list, uint32_t warehouse)
{
    for (uint32_t i = 0; i < list->count; i++) {
        if (list->warehouses[i] == warehouse) {
            return;
        }
    }
    list->warehouses[list->count++] = warehouse;
}

static bool find_warehouses(struct query_run *run,
                            const Holdfast__V1__GetAvailabilityRequest *request,
                            struct pool_record *list)
{
    if (request->pool[0] != '\0') {
        return load_pool(run, request->pool, list) &&
               query_check_lookups(request->n_skus, list->count, run->error);
    }
    list->count = 0;
    for (size_t i = 0; i < request->n_warehouses; i++) {
        add_warehouse(list, ledger_warehouse(request->warehouses[i]));
    }
    if (list->count == 0) {
        add_warehouse(list, ledger_warehouse(0));
    }
    return true;
}

bool query_run_get_availability(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__GetAvailabilityRequest *request = decoded;
    struct pool_record warehouses;
    if (!find_warehouses(run, request, &warehouses)) {
        return false;
    }
    if (run->lookups != NULL) {
        *run->lookups = (uint32_t)request->n_skus * warehouses.count;
    }
    struct availability_query query = {.warehouses = &warehouses,
                                       .channel = bytes_of_string(request->channel)};
    int64_t available[LIMIT_AVAILABILITY_SKUS];
    int64_t backorderable[LIMIT_AVAILABILITY_SKUS];
    char *unknown[LIMIT_AVAILABILITY_SKUS];
    Holdfast__V1__GetAvailabilityResponse response = HOLDFAST__V1__GET_AVAILABILITY_RESPONSE__INIT;
    for (size_t i = 0; i < request->n_skus; i++) {
        bool is_known;
        size_t upcoming = i + PREFETCH_DISTANCE;
        query.upcoming_sku =
            bytes_of_string(upcoming < request->n_skus ? request->skus[upcoming] : "");
        query.backorderable = request->allow_backorder ? &backorderable[i] : NULL;
        if (!ledger_get_availability(run->ledger, &query, bytes_of_string(request->skus[i]),
                                     &available[i], &is_known, run->error)) {
            return false;
        }
        if (!is_known) {
            unknown[response.n_unknown_skus++] = request->skus[i];
        } else {
            query_count_read(run, request->skus[i]);
        }
    }
    response.n_available = request->n_skus;
    response.available = available;
    response.n_backorderable = request->allow_backorder ? request->n_skus : 0;
    response.backorderable = backorderable;
    response.unknown_skus = unknown;
    response.log_index = run->applied_index;
    response.age = run->age;
    reply_pack(run->response, &response.base);
    return true;
}
