/*
 * query_sums.c - SumStock, which sums the stock levels of each requested SKU over all warehouses,
 * or over those of a pool.
 */
#include "base/limits.h"
#include "ledger/allocation.h"
#include "query_parts.h"
#include "requests/reply.h"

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
