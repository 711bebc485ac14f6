/*
 * scope_reads.c - checks a read against the caller's scope, which is the set of SKUs and warehouses
 * that the caller has been granted.
 *
 * A list is refused if its filter lies entirely outside the scope. Otherwise the query later omits
 * the rows that the caller may not read. Totals, streams and lists by ids must lie entirely within
 * the scope, because a partial result would look complete.
 *
 * proto/methods.toml assigns a rule to each read: `scope = "x"` selects authorize_x in this file.
 * See the table `reads`. The rules named *_rows are for lists.
 */
#include "scope.h"

#include <assert.h>

#include "holdfast/v1/ledger.pb-c.h"
#include "method_list.h"

struct scope_check {
    struct scope_call *call;
    const void *request;
    struct error *error;
};

/* Finds a field of the request by name, so that several methods can share a rule. */
static const void *field_of(const struct scope_check *scope_check, const char *name,
                            ProtobufCType type)
{
    const ProtobufCMessage *request = scope_check->request;
    const ProtobufCFieldDescriptor *field =
        protobuf_c_message_descriptor_get_field_by_name(request->descriptor, name);
    assert(field != NULL && field->type == type);
    return (const char *)request + field->offset;
}

static const char *text_of(const struct scope_check *scope_check, const char *name)
{
    return *(const char *const *)field_of(scope_check, name, PROTOBUF_C_TYPE_STRING);
}

static uint32_t warehouse_of(const struct scope_check *scope_check)
{
    return *(const uint32_t *)field_of(scope_check, "warehouse", PROTOBUF_C_TYPE_UINT32);
}

/* Requires access to a SKU or a SKU prefix. An empty `sku` means all SKUs, and warehouse 0 means
 * all warehouses. In many requests, 0 means warehouse 1 instead; ledger_warehouse converts such a
 * value. */
static enum scope_answer authorize_sku(const struct scope_check *scope_check, const char *sku,
                                       uint32_t warehouse)
{
    return scope_stock(scope_check->call->caller, NEED_READ, bytes_of_string(sku), warehouse,
                       scope_check->error);
}

static enum scope_answer authorize_order_id(const struct scope_check *scope_check,
                                            const char *order_id)
{
    return order_id[0] == '\0' ? SCOPE_WITHIN
                               : scope_order(scope_check->call, NEED_READ,
                                             bytes_of_string(order_id), false, scope_check->error);
}

static enum scope_answer authorize_each_key(const struct scope_check *scope_check,
                                            Holdfast__V1__StockKey **keys, size_t count)
{
    enum scope_answer answer = SCOPE_WITHIN;
    for (size_t i = 0; i < count && answer == SCOPE_WITHIN; i++) {
        answer = authorize_sku(scope_check, keys[i]->sku, ledger_warehouse(keys[i]->warehouse));
    }
    return answer;
}

/* ---- the rules ---- */

/* The rule for reads that reveal nothing about stock levels. */
static enum scope_answer authorize_none(const struct scope_check *)
{
    return SCOPE_WITHIN;
}

/* Requires access to all SKUs in all warehouses. */
static enum scope_answer authorize_all(const struct scope_check *scope_check)
{
    return authorize_sku(scope_check, "", 0);
}

static enum scope_answer authorize_stock(const struct scope_check *scope_check)
{
    return authorize_sku(scope_check, text_of(scope_check, "sku"),
                         ledger_warehouse(warehouse_of(scope_check)));
}

static enum scope_answer authorize_prefix(const struct scope_check *scope_check)
{
    return authorize_sku(scope_check, text_of(scope_check, "sku_prefix"),
                         warehouse_of(scope_check));
}

/* Accepts a list's filter if the caller may read any part of it. If not, authorize_sku is certain
 * to refuse, and is called only to build the error message. */
static enum scope_answer authorize_overlap(const struct scope_check *scope_check,
                                           const char *prefix, uint32_t warehouse)
{
    return caller_may_touch_some(scope_check->call->caller, NEED_READ, bytes_of_string(prefix),
                                 warehouse)
               ? SCOPE_WITHIN
               : authorize_sku(scope_check, prefix, warehouse);
}

/* The rule for lists that have no filter to check. */
static enum scope_answer authorize_rows(const struct scope_check *scope_check)
{
    return authorize_overlap(scope_check, "", 0);
}

static enum scope_answer authorize_stock_rows(const struct scope_check *scope_check)
{
    return authorize_overlap(scope_check, text_of(scope_check, "sku_prefix"),
                             warehouse_of(scope_check));
}

/* A listed id is refused as in GetOrder. If it were omitted, it would seem to be unused. */
static enum scope_answer authorize_order_rows(const struct scope_check *scope_check)
{
    const Holdfast__V1__ListOrdersRequest *request = scope_check->request;
    enum scope_answer answer = authorize_overlap(scope_check, request->sku, request->warehouse);
    for (size_t i = 0; i < request->n_order_ids && answer == SCOPE_WITHIN; i++) {
        answer = authorize_order_id(scope_check, request->order_ids[i]);
    }
    return answer;
}

static enum scope_answer authorize_transfer_rows(const struct scope_check *scope_check)
{
    const Holdfast__V1__ListTransfersRequest *request = scope_check->request;
    enum scope_answer answer = authorize_rows(scope_check);
    for (size_t i = 0; i < request->n_transfer_ids && answer == SCOPE_WITHIN; i++) {
        const struct bytes id = bytes_of_string(request->transfer_ids[i]);
        answer = scope_transfer(scope_check->call, NEED_READ, id, request->closed, nullptr,
                                scope_check->error);
    }
    return answer;
}

static enum scope_answer authorize_order(const struct scope_check *scope_check)
{
    return authorize_order_id(scope_check, text_of(scope_check, "order_id"));
}

static enum scope_answer authorize_transfer(const struct scope_check *scope_check)
{
    const Holdfast__V1__GetTransferRequest *request = (const void *)scope_check->request;
    return scope_transfer(scope_check->call, NEED_READ, bytes_of_string(request->transfer_id),
                          request->closed, NULL, scope_check->error);
}

static enum scope_answer authorize_count(const struct scope_check *scope_check)
{
    return scope_count(scope_check->call, NEED_READ,
                       bytes_of_string(text_of(scope_check, "count_id")), bytes_of(NULL, 0), false,
                       scope_check->error);
}

/* Requires access to the SKU in at least one warehouse. That is enough for reading an item (the
 * SKU's name and barcode), which contains no quantities. */
static enum scope_answer authorize_in_any_warehouse(const struct scope_check *scope_check,
                                                    const char *sku)
{
    return caller_may_touch_anywhere(scope_check->call->caller, NEED_READ, bytes_of_string(sku))
               ? SCOPE_WITHIN
               : authorize_sku(scope_check, sku, 0);
}

static enum scope_answer authorize_item(const struct scope_check *scope_check)
{
    return authorize_in_any_warehouse(scope_check, text_of(scope_check, "sku"));
}

static enum scope_answer authorize_each_item(const struct scope_check *scope_check)
{
    const Holdfast__V1__BatchGetItemsRequest *request = scope_check->request;
    enum scope_answer answer = SCOPE_WITHIN;
    for (size_t i = 0; i < request->n_skus && answer == SCOPE_WITHIN; i++) {
        answer = authorize_in_any_warehouse(scope_check, request->skus[i]);
    }
    return answer;
}

static enum scope_answer authorize_item_rows(const struct scope_check *scope_check)
{
    return authorize_overlap(scope_check, text_of(scope_check, "sku_prefix"), 0);
}

static enum scope_answer authorize_lot_rows(const struct scope_check *scope_check)
{
    return text_of(scope_check, "sku")[0] != '\0' ? authorize_item(scope_check)
                                                  : authorize_item_rows(scope_check);
}

/* Warehouse 0 means all warehouses in which the caller may read the SKU. */
static enum scope_answer authorize_lot_history_rows(const struct scope_check *scope_check)
{
    return warehouse_of(scope_check) != 0 ? authorize_stock(scope_check)
                                          : authorize_item(scope_check);
}

static enum scope_answer authorize_lot_stock_rows(const struct scope_check *scope_check)
{
    return text_of(scope_check, "sku")[0] != '\0' ? authorize_lot_history_rows(scope_check)
                                                  : authorize_stock_rows(scope_check);
}

static enum scope_answer authorize_keys(const struct scope_check *scope_check)
{
    const Holdfast__V1__BatchGetStockRequest *request = scope_check->request;
    return authorize_each_key(scope_check, request->keys, request->n_keys);
}

static enum scope_answer authorize_skus(const struct scope_check *scope_check)
{
    const Holdfast__V1__SumStockRequest *request = scope_check->request;
    enum scope_answer answer = SCOPE_WITHIN;
    for (size_t i = 0; i < request->n_skus && answer == SCOPE_WITHIN; i++) {
        answer = authorize_sku(scope_check, request->skus[i], 0);
    }
    return answer;
}

static enum scope_answer authorize_available_sku(const struct scope_check *scope_check,
                                                 const struct caller *caller, struct bytes sku)
{
    const Holdfast__V1__GetAvailabilityRequest *request = scope_check->request;
    if (request->n_warehouses == 0) { /* a pool can have any warehouse */
        uint32_t warehouse = request->pool[0] != '\0' ? 0 : ledger_warehouse(0);
        return scope_stock(caller, NEED_AVAILABILITY, sku, warehouse, scope_check->error);
    }
    enum scope_answer answer = SCOPE_WITHIN;
    for (size_t i = 0; i < request->n_warehouses && answer == SCOPE_WITHIN; i++) {
        answer = scope_stock(caller, NEED_AVAILABILITY, sku,
                             ledger_warehouse(request->warehouses[i]), scope_check->error);
    }
    return answer;
}

static enum scope_answer authorize_availability(const struct scope_check *scope_check)
{
    const Holdfast__V1__GetAvailabilityRequest *request = scope_check->request;
    const struct caller *caller = scope_check->call->caller;
    struct caller *in_channel =
        caller_in_channel(caller, NEED_AVAILABILITY, bytes_of_string(request->channel), false);
    enum scope_answer answer = SCOPE_WITHIN;
    for (size_t i = 0; i < request->n_skus && answer == SCOPE_WITHIN; i++) {
        answer = authorize_available_sku(scope_check, in_channel != NULL ? in_channel : caller,
                                         bytes_of_string(request->skus[i]));
    }
    if (answer == SCOPE_OUTSIDE && in_channel == NULL &&
        caller_first_channel(caller, NEED_AVAILABILITY).len != 0) {
        const struct error why = *scope_check->error;
        error_set(scope_check->error, "%.400s. Name your role's channel in the request", why.text);
    }
    caller_release(in_channel);
    return answer;
}

static enum scope_answer authorize_lines(const struct scope_check *scope_check)
{
    const Holdfast__V1__CheckStockRequest *request = scope_check->request;
    enum scope_answer answer = authorize_order_id(scope_check, request->replaces);
    for (size_t i = 0; i < request->n_lines && answer == SCOPE_WITHIN; i++) {
        const Holdfast__V1__Line *line = request->lines[i];
        if (line->warehouse == 0 && request->pool[0] != '\0') {
            answer = authorize_sku(scope_check, line->sku, 0); /* a pool can have any warehouse */
            continue;
        }
        if (line->warehouse != 0 || request->n_sources == 0) {
            answer = authorize_sku(scope_check, line->sku, ledger_warehouse(line->warehouse));
            continue;
        }
        /* The ledger may choose any of the source warehouses, so all of them are checked. */
        for (size_t k = 0; k < request->n_sources && answer == SCOPE_WITHIN; k++) {
            answer = authorize_sku(scope_check, line->sku, ledger_warehouse(request->sources[k]));
        }
    }
    return answer;
}

/* Returns `answer`. If it is a refusal, extends the error message with `hint`, which says how to
 * narrow the request. */
static enum scope_answer add_narrowing_hint(const struct scope_check *scope_check,
                                            enum scope_answer answer, const char *hint)
{
    if (answer == SCOPE_OUTSIDE && hint[0] != '\0') {
        struct error why = *scope_check->error;
        error_set(scope_check->error, "%.400s. Narrow the request: %s", why.text, hint);
    }
    return answer;
}

/* Checks a history filter. Warehouse 0 means warehouse 1 if the request has a SKU, and all
 * warehouses otherwise. */
static enum scope_answer authorize_history_rows(const struct scope_check *scope_check)
{
    return text_of(scope_check, "sku")[0] != '\0'
               ? authorize_stock(scope_check)
               : authorize_overlap(scope_check, "", warehouse_of(scope_check));
}

static enum scope_answer authorize_change_rows(const struct scope_check *scope_check)
{
    return text_of(scope_check, "sku")[0] != '\0' ? authorize_stock(scope_check)
                                                  : authorize_stock_rows(scope_check);
}

static enum scope_answer authorize_past_stock(const struct scope_check *scope_check)
{
    const Holdfast__V1__ListPastStockRequest *request = scope_check->request;
    return authorize_each_key(scope_check, request->keys, request->n_keys);
}

/* Checks a SKU or a prefix in each warehouse that the request lists, or in all warehouses if it
 * lists none. */
static enum scope_answer authorize_watched(const struct scope_check *scope_check, const char *sku)
{
    const Holdfast__V1__WatchRequest *request = scope_check->request;
    enum scope_answer answer =
        request->n_warehouses == 0 ? authorize_sku(scope_check, sku, 0) : SCOPE_WITHIN;
    for (size_t i = 0; i < request->n_warehouses && answer == SCOPE_WITHIN; i++) {
        answer = authorize_sku(scope_check, sku, ledger_warehouse(request->warehouses[i]));
    }
    return answer;
}

static enum scope_answer authorize_watch(const struct scope_check *scope_check)
{
    const Holdfast__V1__WatchRequest *request = scope_check->request;
    /* Check the prefix if there is one. With neither a prefix nor SKUs, the empty prefix stands for
     * all SKUs. */
    enum scope_answer answer = request->sku_prefix[0] != '\0' || request->n_skus == 0
                                   ? authorize_watched(scope_check, request->sku_prefix)
                                   : SCOPE_WITHIN;
    for (size_t i = 0; i < request->n_skus && answer == SCOPE_WITHIN; i++) {
        answer = authorize_watched(scope_check, request->skus[i]);
    }
    return answer;
}

static const struct {
    const ProtobufCMessageDescriptor *type;
    enum scope_answer (*rule)(const struct scope_check *scope_check);
    const char *narrow;
} reads[] = {
#define X(name, scope, narrow)                                                                     \
    {&holdfast__v1__##name##_request__descriptor, authorize_##scope, narrow},
    READ_SCOPES(X)
#undef X
};

enum scope_answer scope_read(const struct caller *caller, struct ledger *ledger,
                             const ProtobufCMessageDescriptor *type, const void *request,
                             struct error *error)
{
    struct scope_call call = {.caller = caller, .ledger = ledger};
    const struct scope_check scope_check = {&call, request, error};
    for (size_t i = 0; i < sizeof reads / sizeof reads[0]; i++) {
        if (reads[i].type == type) {
            return add_narrowing_hint(&scope_check, reads[i].rule(&scope_check), reads[i].narrow);
        }
    }
    return authorize_all(&scope_check);
}
