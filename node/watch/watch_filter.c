/*
 * watch_filter.c - matches events against a WatchRequest. The request's lists are short
 * (LIMIT_WATCHED), so they are searched linearly.
 */
#include "watch_filter.h"

#include "base/limits.h"
#include "requests/proto_time.h"

static bool equals_string(struct bytes bytes, const char *text)
{
    return bytes_equal(bytes, bytes_of_string(text));
}

/* An empty `ops` list matches every operation. */
static bool wants_op(const Holdfast__V1__WatchRequest *request, Holdfast__V1__HistoryRow__Op op)
{
    for (size_t i = 0; i < request->n_ops; i++) {
        if (request->ops[i] == op) {
            return true;
        }
    }
    return request->n_ops == 0;
}

static bool check_count(const char *field, size_t count, struct error *error)
{
    return count <= LIMIT_WATCHED || error_set(error, "%s has %zu entries: at most %d are allowed",
                                               field, count, LIMIT_WATCHED);
}

static bool check_id(const char *field, const char *id, size_t min_len, struct error *error)
{
    size_t len = strlen(id);
    return (len >= min_len && len <= LIMIT_ID_BYTES) ||
           error_set(error, "%s has %zu bytes: %zu to %d are allowed", field, len, min_len,
                     LIMIT_ID_BYTES);
}

/* Validates expiring_ahead, the time between a hold's EXPIRING event and the hold's expiry. The
 * field is required if `ops` lists EXPIRING, and forbidden if `ops` lists only other operations. If
 * `ops` is empty, the field is optional. */
static bool check_expiring_ahead(const Holdfast__V1__WatchRequest *request,
                                 int64_t *expiring_lead_ms, struct error *error)
{
    const Google__Protobuf__Duration *ahead = request->expiring_ahead;
    const int64_t day_ms = INT64_C(24) * 60 * 60 * 1000;
    const int64_t max_ms = day_ms * LIMIT_TTL_DAYS;
    *expiring_lead_ms = 0;
    if (ahead != NULL && !proto_duration_from(ahead->seconds, ahead->nanos, "expiring_ahead",
                                              expiring_lead_ms, error)) {
        return false;
    }
    if (ahead != NULL && (*expiring_lead_ms < 1 || *expiring_lead_ms > max_ms)) {
        return error_set(error, "expiring_ahead must be from 1 ms to %d days", LIMIT_TTL_DAYS);
    }
    if (!wants_op(request, HOLDFAST__V1__HISTORY_ROW__OP__EXPIRING)) {
        return ahead == NULL || error_set(error, "expiring_ahead requires EXPIRING in ops");
    }
    return ahead != NULL || request->n_ops == 0 ||
           error_set(error, "EXPIRING requires expiring_ahead, the time before expiry at which to "
                            "send the event");
}

bool watch_filter_check(const Holdfast__V1__WatchRequest *request, int64_t *expiring_lead_ms,
                        struct error *error)
{
    if (!check_count("skus", request->n_skus, error) ||
        !check_count("warehouses", request->n_warehouses, error) ||
        !check_count("ops", request->n_ops, error) ||
        !check_id("sku_prefix", request->sku_prefix, 0, error) ||
        !check_id("order_id", request->order_id, 0, error) ||
        !check_expiring_ahead(request, expiring_lead_ms, error)) {
        return false;
    }
    for (size_t i = 0; i < request->n_skus; i++) {
        if (!check_id("sku", request->skus[i], 1, error)) {
            return error_wrap(error, "skus[%zu]", i);
        }
    }
    return !request->from_oldest || request->position[0] == '\0' ||
           error_set(error, "position and from_oldest cannot both be set");
}

/* A SKU matches if it has the prefix or is listed. If the request has neither filter, every SKU
 * matches. */
static bool wants_sku(const Holdfast__V1__WatchRequest *request, struct bytes sku)
{
    struct bytes prefix = bytes_of_string(request->sku_prefix);
    if (prefix.len > 0 && bytes_begin_with(sku, prefix)) {
        return true;
    }
    for (size_t i = 0; i < request->n_skus; i++) {
        if (equals_string(sku, request->skus[i])) {
            return true;
        }
    }
    return prefix.len == 0 && request->n_skus == 0;
}

bool watch_wants_stock(const Holdfast__V1__WatchRequest *request, struct bytes sku,
                       uint32_t warehouse)
{
    bool wanted = request->n_warehouses == 0;
    for (size_t i = 0; i < request->n_warehouses && !wanted; i++) {
        wanted = warehouse == ledger_warehouse(request->warehouses[i]);
    }
    /* Changes to a warehouse itself are stored under WAREHOUSE_SKU, and pass every SKU filter. */
    return wanted && (wants_sku(request, sku) || bytes_equal(sku, WAREHOUSE_SKU));
}

bool watch_wants_change(const Holdfast__V1__WatchRequest *request, enum history_op op,
                        struct bytes order_id)
{
    return wants_op(request, (Holdfast__V1__HistoryRow__Op)op) &&
           (request->order_id[0] == '\0' ||
            (history_op_is_of_order(op) && equals_string(order_id, request->order_id)));
}

bool watch_wants_hold(const Holdfast__V1__WatchRequest *request, struct bytes order_id,
                      const struct order_record *order)
{
    bool wanted = false;
    for (uint32_t i = 0; i < order->line_count && !wanted; i++) {
        wanted = order_line_open(&order->lines[i]) > 0 &&
                 watch_wants_stock(request, order->lines[i].sku, order->lines[i].warehouse);
    }
    return wanted && (request->order_id[0] == '\0' || equals_string(order_id, request->order_id));
}
