/*
 * query_checks.c - what is checked of each read's request.
 */
#include <string.h>

#include "base/limits.h"
#include "page_token.h"
#include "query_parts.h"
#include "requests/proto_time.h"

static bool check_id(const char *field, const char *id, struct error *error)
{
    size_t len = strlen(id);
    if (len == 0 || len > LIMIT_ID_BYTES) {
        return error_set(error, "%s has %zu bytes: 1 to %d are allowed", field, len,
                         LIMIT_ID_BYTES);
    }
    return true;
}

static bool check_page(int32_t size, const char *token, struct error *error)
{
    if (size < 0 || size > LIMIT_PAGE_ROWS) {
        return error_set(error, "page_size is %d: 0 to %d are allowed", (int)size, LIMIT_PAGE_ROWS);
    }
    return page_token_check(token, error);
}

bool query_check_check_stock(const void *decoded, struct error *error)
{
    const Holdfast__V1__CheckStockRequest *request = decoded;
    if (request->n_lines == 0 || request->n_lines > LIMIT_QUERY_ITEMS) {
        return error_set(error, "%zu lines: 1 to %d are allowed", request->n_lines,
                         LIMIT_QUERY_ITEMS);
    }
    for (size_t i = 0; i < request->n_lines; i++) {
        if (!check_id("sku", request->lines[i]->sku, error)) {
            return error_wrap(error, "lines[%zu]", i);
        }
        if (request->lines[i]->quantity < 1 || request->lines[i]->quantity > LIMIT_QUANTITY) {
            return error_set(error, "lines[%zu].quantity must be from 1 to 2^53-1", i);
        }
    }
    return request->replaces[0] == '\0' || check_id("replaces", request->replaces, error);
}

bool query_check_batch_get_stock(const void *decoded, struct error *error)
{
    const Holdfast__V1__BatchGetStockRequest *request = decoded;
    if (request->n_keys == 0 || request->n_keys > LIMIT_QUERY_ITEMS) {
        return error_set(error, "%zu keys: 1 to %d are allowed", request->n_keys,
                         LIMIT_QUERY_ITEMS);
    }
    for (size_t i = 0; i < request->n_keys; i++) {
        if (!check_id("sku", request->keys[i]->sku, error)) {
            return error_wrap(error, "keys[%zu]", i);
        }
    }
    return true;
}

bool query_check_sum_stock(const void *decoded, struct error *error)
{
    const Holdfast__V1__SumStockRequest *request = decoded;
    const Google__Protobuf__Timestamp *by = request->promise_by;
    int64_t by_ms;
    if (request->n_skus == 0 || request->n_skus > LIMIT_SUMMED_SKUS) {
        return error_set(error, "%zu skus: 1 to %d are allowed", request->n_skus,
                         LIMIT_SUMMED_SKUS);
    }
    for (size_t i = 0; i < request->n_skus; i++) {
        if (!check_id("sku", request->skus[i], error)) {
            return error_wrap(error, "skus[%zu]", i);
        }
    }
    return by == NULL || proto_time_from(by->seconds, by->nanos, "promise_by", &by_ms, error);
}

bool query_check_get_stock(const void *decoded, struct error *error)
{
    const Holdfast__V1__GetStockRequest *request = decoded;
    return check_id("sku", request->sku, error);
}

bool query_check_list_stock(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListStockRequest *request = decoded;
    return (request->sku_prefix[0] == '\0' || check_id("sku_prefix", request->sku_prefix, error)) &&
           check_page(request->page_size, request->page_token, error);
}

bool query_check_list_orders(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListOrdersRequest *request = decoded;
    const Google__Protobuf__Timestamp *before = request->expires_before;
    int64_t before_ms;
    if (before != NULL && request->state != HOLDFAST__V1__ORDER__STATE__ACTIVE) {
        return error_set(error, "expires_before requires state to be ACTIVE");
    }
    if (request->warehouse != 0 && request->sku[0] == '\0') {
        return error_set(error, "warehouse requires sku");
    }
    return (request->sku[0] == '\0' || check_id("sku", request->sku, error)) &&
           (before == NULL ||
            proto_time_from(before->seconds, before->nanos, "expires_before", &before_ms, error)) &&
           check_page(request->page_size, request->page_token, error);
}

bool query_check_list_waiting_adjustments(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListWaitingAdjustmentsRequest *request = decoded;
    return check_page(request->page_size, request->page_token, error);
}

bool query_check_get_warehouse(const void *decoded, struct error *error)
{
    (void)decoded;
    (void)error;
    return true;
}

bool query_check_list_warehouses(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListWarehousesRequest *request = decoded;
    return check_page(request->page_size, request->page_token, error);
}

bool query_check_list_users(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListUsersRequest *request = decoded;
    return check_page(request->page_size, request->page_token, error);
}

bool query_check_get_transfer(const void *decoded, struct error *error)
{
    const Holdfast__V1__GetTransferRequest *request = decoded;
    return check_id("transfer_id", request->transfer_id, error);
}

bool query_check_list_transfers(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListTransfersRequest *request = decoded;
    return check_page(request->page_size, request->page_token, error);
}

bool query_check_get_count(const void *decoded, struct error *error)
{
    const Holdfast__V1__GetCountRequest *request = decoded;
    return check_id("count_id", request->count_id, error);
}

bool query_check_list_counts(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListCountsRequest *request = decoded;
    return check_page(request->page_size, request->page_token, error);
}

bool query_check_list_count_lines(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListCountLinesRequest *request = decoded;
    return check_id("count_id", request->count_id, error) &&
           check_page(request->page_size, request->page_token, error);
}

bool query_check_get_order(const void *decoded, struct error *error)
{
    const Holdfast__V1__GetOrderRequest *request = decoded;
    return check_id("order_id", request->order_id, error);
}

/* ---- the past ---- */

static bool check_time(const char *field, const Google__Protobuf__Timestamp *time, int64_t *ms,
                       struct error *error)
{
    *ms = 0;
    return time == NULL || proto_time_from(time->seconds, time->nanos, field, ms, error);
}

static bool check_range(const Google__Protobuf__Timestamp *since,
                        const Google__Protobuf__Timestamp *until, struct error *error)
{
    int64_t since_ms;
    int64_t until_ms;
    return check_time("since", since, &since_ms, error) &&
           check_time("until", until, &until_ms, error) &&
           (until == NULL || until_ms > since_ms ||
            error_set(error, "until must be later than since"));
}

static bool check_actor(const char *actor, struct error *error)
{
    size_t len = strlen(actor);
    return len <= LIMIT_TEXT_BYTES ||
           error_set(error, "actor has %zu bytes: at most %d are allowed", len, LIMIT_TEXT_BYTES);
}

bool query_check_list_history(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListHistoryRequest *request = decoded;
    bool has_sku = request->sku[0] != '\0';
    if (has_sku && request->all_skus) {
        return error_set(error, "sku and all_skus cannot both be set");
    }
    /* One that was forgotten must not be taken for all of them. */
    bool may_lack_sku = request->all_skus || request->order_id[0] != '\0';
    return ((!has_sku && may_lack_sku) || check_id("sku", request->sku, error)) &&
           (request->order_id[0] == '\0' || check_id("order_id", request->order_id, error)) &&
           check_range(request->since, request->until, error) &&
           check_actor(request->actor, error) &&
           check_page(request->page_size, request->page_token, error);
}

bool query_check_sum_history(const void *decoded, struct error *error)
{
    const Holdfast__V1__SumHistoryRequest *request = decoded;
    return (request->sku[0] == '\0' || check_id("sku", request->sku, error)) &&
           check_range(request->since, request->until, error) &&
           check_actor(request->actor, error) &&
           check_page(request->page_size, request->page_token, error);
}

bool query_check_list_past_stock(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListPastStockRequest *request = decoded;
    int64_t at_ms;
    if (request->at == NULL) {
        return error_set(error, "at is required: set it to the time to query");
    }
    if (request->n_keys > LIMIT_PAGE_ROWS) {
        return error_set(error, "%zu keys: at most %d are allowed", request->n_keys,
                         LIMIT_PAGE_ROWS);
    }
    for (size_t i = 0; i < request->n_keys; i++) {
        if (!check_id("sku", request->keys[i]->sku, error)) {
            return error_wrap(error, "keys[%zu]", i);
        }
    }
    return check_time("at", request->at, &at_ms, error) &&
           check_page(request->page_size, request->page_token, error);
}
