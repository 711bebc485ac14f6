/*
 * query_checks.c - validates read requests. The first part checks the fields of any request by
 * their types, and the second has the checks for individual methods.
 */
#include <assert.h>
#include <string.h>

#include "base/limits.h"
#include "ledger/allocation.h"
#include "page_token.h"
#include "query_parts.h"
#include "requests/proto_time.h"
#include "sealed_token.h"

static bool check_id(const char *field, const char *id, struct error *error)
{
    size_t len = strlen(id);
    if (len == 0 || len > LIMIT_ID_BYTES) {
        return error_set(error, "%s has %zu bytes: 1 to %d are allowed", field, len,
                         LIMIT_ID_BYTES);
    }
    return true;
}

/* Validates one non-repeated field. Every string other than page_token is checked as an id. */
static bool check_field(const ProtobufCFieldDescriptor *field, const void *value,
                        struct error *error)
{
    if (field->type == PROTOBUF_C_TYPE_STRING) {
        const char *text = *(const char *const *)value;
        if (text[0] == '\0') {
            return true;
        }
        if (strcmp(field->name, "page_token") == 0) {
            return sealed_token_has_format(text) || page_token_check(text, error);
        }
        return check_id(field->name, text, error);
    }
    if (field->descriptor == &google__protobuf__timestamp__descriptor) {
        const Google__Protobuf__Timestamp *time = *(Google__Protobuf__Timestamp *const *)value;
        int64_t ms;
        return time == NULL || proto_time_from(time->seconds, time->nanos, field->name, &ms, error);
    }
    if (field->type == PROTOBUF_C_TYPE_INT32 && strcmp(field->name, "page_size") == 0) {
        int32_t size = *(const int32_t *)value;
        return (size >= 0 && size <= LIMIT_PAGE_ROWS) ||
               error_set(error, "page_size is %d: 0 to %d are allowed", (int)size, LIMIT_PAGE_ROWS);
    }
    return true;
}

static const ProtobufCFieldDescriptor *field_of(const ProtobufCMessage *request,
                                                const struct query_field *rule)
{
    return protobuf_c_message_descriptor_get_field_by_name(request->descriptor, rule->name);
}

/* Returns true if the field differs from its default: zero, empty or absent. */
static bool is_set(const ProtobufCMessage *request, const ProtobufCFieldDescriptor *field)
{
    const void *value = (const char *)request + field->offset;
    if (field->label == PROTOBUF_C_LABEL_REPEATED) {
        const void *count = (const char *)request + field->quantifier_offset;
        return *(const size_t *)count > 0;
    }
    switch (field->type) {
    case PROTOBUF_C_TYPE_STRING:
        return **(const char *const *)value != '\0';
    case PROTOBUF_C_TYPE_MESSAGE:
        return *(const ProtobufCMessage *const *)value != NULL;
    case PROTOBUF_C_TYPE_INT64:
    case PROTOBUF_C_TYPE_UINT64:
        return *(const uint64_t *)value != 0;
    default: /* bool, enum and the 32-bit numbers */
        return *(const uint32_t *)value != 0;
    }
}

bool query_check_fields(const ProtobufCMessage *request, const struct query_field *rules,
                        struct error *error)
{
    for (; rules->name != NULL; rules++) {
        const ProtobufCFieldDescriptor *field = field_of(request, rules);
        if (rules->required && !is_set(request, field)) {
            return field->label == PROTOBUF_C_LABEL_REPEATED
                       ? error_set(error, "0 %s: at least 1 is required", field->name)
                       : error_set(error, "%s is required", field->name);
        }
    }
    for (unsigned i = 0; i < request->descriptor->n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &request->descriptor->fields[i];
        if (field->label != PROTOBUF_C_LABEL_REPEATED &&
            !check_field(field, (const char *)request + field->offset, error)) {
            return false;
        }
    }
    return true;
}

unsigned query_fields_since(const ProtobufCMessage *request, const struct query_field *rules)
{
    unsigned since = 0;
    for (; rules->name != NULL; rules++) {
        if (rules->since > since && is_set(request, field_of(request, rules))) {
            since = rules->since;
        }
    }
    return since;
}

int64_t query_time_ms(const Google__Protobuf__Timestamp *time)
{
    struct error error;
    int64_t ms = 0;
    bool is_valid = time == NULL || proto_time_from(time->seconds, time->nanos, "", &ms, &error);
    assert(is_valid);
    return ms;
}

/* ---- individual methods ---- */

static bool check_keys(Holdfast__V1__StockKey *const *keys, size_t count, struct error *error)
{
    for (size_t i = 0; i < count; i++) {
        if (!check_id("sku", keys[i]->sku, error)) {
            return error_wrap(error, "keys[%zu]", i);
        }
    }
    return true;
}

static bool check_page_of_keys(Holdfast__V1__StockKey *const *keys, size_t count,
                               struct error *error)
{
    if (count > LIMIT_PAGE_ROWS) {
        return error_set(error, "%zu keys: at most %d are allowed", count, LIMIT_PAGE_ROWS);
    }
    return check_keys(keys, count, error);
}

bool query_encode_limits(const Holdfast__V1__CheckStockRequest *request, struct buffer *out,
                         struct error *error)
{
    for (size_t i = 0; i < request->n_purchase_limits; i++) {
        const Holdfast__V1__PurchaseLimit *given = request->purchase_limits[i];
        const Google__Protobuf__Timestamp *until = given->until;
        struct purchase_limit limit = {.key = bytes_of_string(given->key),
                                       .sku = bytes_of_string(given->sku),
                                       .maximum = given->maximum};
        if ((until != NULL &&
             !proto_time_from(until->seconds, until->nanos, "until", &limit.until_ms, error)) ||
            !purchase_limit_check(&limit, error)) {
            return error_wrap(error, "purchase_limits[%zu]", i);
        }
        purchase_limit_write(out, &limit);
    }
    return purchase_limits_check(buffer_bytes(out), error);
}

static bool check_limits(const Holdfast__V1__CheckStockRequest *request, struct error *error)
{
    struct buffer limits = {0};
    bool is_valid = query_encode_limits(request, &limits, error);
    buffer_free(&limits);
    return is_valid;
}

bool query_check_check_stock(const void *decoded, struct error *error)
{
    const Holdfast__V1__CheckStockRequest *request = decoded;
    if (request->n_lines > LIMIT_QUERY_ITEMS) {
        return error_set(error, "%zu lines: 1 to %d are allowed", request->n_lines,
                         LIMIT_QUERY_ITEMS);
    }
    if (request->n_sources > LIMIT_SOURCES || request->n_sources * request->n_lines > LIMIT_LINES) {
        return error_set(
            error, "too many sources: at most %d are allowed, and at most %d lines times sources",
            LIMIT_SOURCES, LIMIT_LINES);
    }
    const struct ledger_command reserve = {.sources.count = (uint32_t)request->n_sources,
                                           .channel = bytes_of_string(request->channel),
                                           .pool = bytes_of_string(request->pool),
                                           .near = bytes_of_string(request->near)};
    if ((request->split || request->split_lines) && !ledger_command_has_sources(&reserve)) {
        return error_set(error, "%s requires sources or pool",
                         request->split ? "split" : "split_lines");
    }
    if (!ledger_allocation_check(&reserve, error) || !check_limits(request, error)) {
        return false;
    }
    for (size_t i = 0; i < request->n_lines; i++) {
        if (!check_id("sku", request->lines[i]->sku, error)) {
            return error_wrap(error, "lines[%zu]", i);
        }
        if (request->lines[i]->quantity < 1 || request->lines[i]->quantity > LIMIT_QUANTITY) {
            return error_set(error, "lines[%zu].quantity must be from 1 to 2^53-1", i);
        }
    }
    return true;
}

bool query_check_batch_get_stock(const void *decoded, struct error *error)
{
    const Holdfast__V1__BatchGetStockRequest *request = decoded;
    if (request->n_keys > LIMIT_QUERY_ITEMS) {
        return error_set(error, "%zu keys: 1 to %d are allowed", request->n_keys,
                         LIMIT_QUERY_ITEMS);
    }
    return check_keys(request->keys, request->n_keys, error);
}

static bool check_skus(char *const *skus, size_t count, int maximum, struct error *error)
{
    if (count > (size_t)maximum) {
        return error_set(error, "%zu skus: 1 to %d are allowed", count, maximum);
    }
    for (size_t i = 0; i < count; i++) {
        if (!check_id("sku", skus[i], error)) {
            return error_wrap(error, "skus[%zu]", i);
        }
    }
    return true;
}

bool query_check_sum_stock(const void *decoded, struct error *error)
{
    const Holdfast__V1__SumStockRequest *request = decoded;
    return check_skus(request->skus, request->n_skus, LIMIT_SUMMED_SKUS, error);
}

bool query_check_lookups(size_t skus, size_t warehouses, struct error *error)
{
    return skus * warehouses <= LIMIT_AVAILABILITY_LOOKUPS ||
           error_refuse(error, ERROR_ARGUMENT,
                        "%zu SKUs in %zu warehouses need more than %d lookups; request at most %zu "
                        "SKUs at a time",
                        skus, warehouses, LIMIT_AVAILABILITY_LOOKUPS,
                        LIMIT_AVAILABILITY_LOOKUPS / warehouses);
}

bool query_check_get_availability(const void *decoded, struct error *error)
{
    const Holdfast__V1__GetAvailabilityRequest *request = decoded;
    if (request->n_warehouses != 0 && request->pool[0] != '\0') {
        return error_set(error, "pool and warehouses cannot both be set");
    }
    if (request->n_warehouses > LIMIT_POOL_WAREHOUSES) {
        return error_set(error, "%zu warehouses: at most %d are allowed", request->n_warehouses,
                         LIMIT_POOL_WAREHOUSES);
    }
    if (strlen(request->channel) > LIMIT_CHANNEL_BYTES) {
        return error_set(error, "channel is longer than %d bytes", LIMIT_CHANNEL_BYTES);
    }
    return check_skus(request->skus, request->n_skus, LIMIT_AVAILABILITY_SKUS, error) &&
           query_check_lookups(request->n_skus, request->n_warehouses, error);
}

bool query_check_batch_get_items(const void *decoded, struct error *error)
{
    const Holdfast__V1__BatchGetItemsRequest *request = decoded;
    return check_skus(request->skus, request->n_skus, LIMIT_PAGE_ROWS, error);
}

bool query_check_search_skus(const void *decoded, struct error *error)
{
    const Holdfast__V1__SearchSkusRequest *request = decoded;
    if (request->n_terms > LIMIT_PAGE_ROWS) {
        return error_set(error, "%zu terms: 1 to %d are allowed", request->n_terms,
                         LIMIT_PAGE_ROWS);
    }
    for (size_t i = 0; i < request->n_terms; i++) {
        if (!check_id("the term", request->terms[i], error)) {
            return error_wrap(error, "terms[%zu]", i);
        }
    }
    return true;
}

static bool check_page_of_ids(const char *field, char *const *ids, size_t count,
                              struct error *error)
{
    if (count > LIMIT_PAGE_ROWS) {
        return error_set(error, "%zu %s: at most %d are allowed", count, field, LIMIT_PAGE_ROWS);
    }
    for (size_t i = 0; i < count; i++) {
        if (!check_id("the id", ids[i], error)) {
            return error_wrap(error, "%s[%zu]", field, i);
        }
    }
    return true;
}

bool query_check_list_transfers(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListTransfersRequest *request = decoded;
    return check_page_of_ids("transfer_ids", request->transfer_ids, request->n_transfer_ids, error);
}

bool query_check_list_orders(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListOrdersRequest *request = decoded;
    if (request->n_order_ids != 0 &&
        (request->state != 0 || request->sku[0] != '\0' || request->warehouse != 0 ||
         request->expires_before != nullptr || request->confirmed_only ||
         request->recently_closed)) {
        return error_set(error, "order_ids cannot be combined with state, sku, warehouse, "
                                "expires_before, confirmed_only or recently_closed");
    }
    if (request->recently_closed &&
        (request->confirmed_only || request->state == HOLDFAST__V1__ORDER__STATE__ACTIVE)) {
        return error_set(error, "recently_closed lists only closed orders; omit confirmed_only, "
                                "and use a state other than ACTIVE");
    }
    /* With confirmed_only, `state` must be ACTIVE or unset (0). All other states have higher
     * values. */
    if (request->confirmed_only &&
        (request->expires_before != NULL || request->state > HOLDFAST__V1__ORDER__STATE__ACTIVE)) {
        return error_set(error, "confirmed_only lists ACTIVE orders, which do not expire; omit "
                                "state and expires_before");
    }
    if (request->expires_before != NULL && request->state != HOLDFAST__V1__ORDER__STATE__ACTIVE) {
        return error_set(error, "expires_before requires state to be ACTIVE");
    }
    return check_page_of_ids("order_ids", request->order_ids, request->n_order_ids, error);
}

static bool check_range(const Google__Protobuf__Timestamp *since,
                        const Google__Protobuf__Timestamp *until, struct error *error)
{
    return until == NULL || query_time_ms(until) > query_time_ms(since) ||
           error_set(error, "until must be later than since");
}

bool query_check_list_history(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListHistoryRequest *request = decoded;
    if (request->sku[0] != '\0' && request->all_skus) {
        return error_set(error, "sku and all_skus cannot both be set");
    }
    if (request->by_stock_level &&
        (!request->all_skus || request->order_id[0] != '\0' || request->newest_first)) {
        return error_set(error, "by_stock_level requires all_skus, and cannot be combined with "
                                "order_id or newest_first");
    }
    if (!request->by_stock_level &&
        (request->sku_prefix[0] != '\0' || request->after_log_index != 0)) {
        return error_set(error, "sku_prefix and after_log_index require by_stock_level");
    }
    if (!request->by_stock_level && request->n_keys != 0) {
        return error_set(error, "keys requires all_skus and by_stock_level");
    }
    /* Listing all SKUs must be explicit, so that a client cannot request it by omitting the SKU
     * accidentally. */
    bool may_lack_sku = request->all_skus || request->order_id[0] != '\0';
    return (may_lack_sku || check_id("sku", request->sku, error)) &&
           check_page_of_keys(request->keys, request->n_keys, error) &&
           check_range(request->since, request->until, error);
}

bool query_check_sum_history(const void *decoded, struct error *error)
{
    const Holdfast__V1__SumHistoryRequest *request = decoded;
    return check_range(request->since, request->until, error);
}

bool query_check_list_past_stock(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListPastStockRequest *request = decoded;
    return check_page_of_keys(request->keys, request->n_keys, error);
}

bool query_check_list_lots(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListLotsRequest *request = decoded;
    if (request->n_keys > LIMIT_PAGE_ROWS) {
        return error_set(error, "%zu keys: at most %d are allowed", request->n_keys,
                         LIMIT_PAGE_ROWS);
    }
    if (request->n_keys != 0 && (request->page_token[0] != '\0' || request->sku[0] != '\0' ||
                                 request->sku_prefix[0] != '\0' || request->lot[0] != '\0')) {
        return error_set(error, "keys cannot be combined with page_token, sku, sku_prefix or lot");
    }
    for (size_t i = 0; i < request->n_keys; i++) {
        if (!check_id("sku", request->keys[i]->sku, error) ||
            !check_id("lot", request->keys[i]->lot, error)) {
            return error_wrap(error, "keys[%zu]", i);
        }
    }
    return true;
}

bool query_check_list_lot_stock(const void *decoded, struct error *error)
{
    const Holdfast__V1__ListLotStockRequest *request = decoded;
    return check_page_of_keys(request->keys, request->n_keys, error);
}
