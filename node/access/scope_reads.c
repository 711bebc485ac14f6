/*
 * scope_reads.c - checks a read against the caller's scope. A read that exceeds the scope is
 * refused, never filtered silently.
 *
 * For each read, `scope` in proto/methods.toml names the function in this file that checks it. See
 * the table `reads`.
 */
#include "scope.h"

#include <assert.h>

#include "holdfast/v1/ledger.pb-c.h"
#include "method_list.h"

struct asked {
    const struct caller *caller;
    struct ledger *ledger;
    const void *request;
    struct error *error;
};

/* Finds a field of the request by name, so that several methods can share a rule. */
static const void *field_of(const struct asked *asked, const char *name, ProtobufCType type)
{
    const ProtobufCMessage *request = asked->request;
    const ProtobufCFieldDescriptor *field =
        protobuf_c_message_descriptor_get_field_by_name(request->descriptor, name);
    assert(field != NULL && field->type == type);
    return (const char *)request + field->offset;
}

static const char *text_of(const struct asked *asked, const char *name)
{
    return *(const char *const *)field_of(asked, name, PROTOBUF_C_TYPE_STRING);
}

static uint32_t warehouse_of(const struct asked *asked)
{
    return *(const uint32_t *)field_of(asked, "warehouse", PROTOBUF_C_TYPE_UINT32);
}

static enum scope_answer see(const struct asked *asked, const char *sku, uint32_t warehouse)
{
    return scope_stock(asked->caller, NEED_READ, bytes_of_string(sku), warehouse, asked->error);
}

static enum scope_answer see_order_id(const struct asked *asked, const char *order_id)
{
    return order_id[0] == '\0' ? SCOPE_WITHIN
                               : scope_order(asked->caller, NEED_READ, asked->ledger,
                                             bytes_of_string(order_id), false, asked->error);
}

static enum scope_answer see_each_key(const struct asked *asked, Holdfast__V1__StockKey **keys,
                                      size_t count)
{
    enum scope_answer answer = SCOPE_WITHIN;
    for (size_t i = 0; i < count && answer == SCOPE_WITHIN; i++) {
        answer = see(asked, keys[i]->sku, ledger_warehouse(keys[i]->warehouse));
    }
    return answer;
}

/* ---- the rules ---- */

/* The rule for reads that reveal nothing about stock levels. */
static enum scope_answer see_none(const struct asked *asked)
{
    (void)asked;
    return SCOPE_WITHIN;
}

static enum scope_answer see_all(const struct asked *asked)
{
    return see(asked, "", 0);
}

static enum scope_answer see_stock(const struct asked *asked)
{
    return see(asked, text_of(asked, "sku"), ledger_warehouse(warehouse_of(asked)));
}

static enum scope_answer see_prefix(const struct asked *asked)
{
    return see(asked, text_of(asked, "sku_prefix"), warehouse_of(asked));
}

static enum scope_answer see_order(const struct asked *asked)
{
    return see_order_id(asked, text_of(asked, "order_id"));
}

static enum scope_answer see_transfer(const struct asked *asked)
{
    const Holdfast__V1__GetTransferRequest *request = (const void *)asked->request;
    return scope_transfer(asked->caller, NEED_READ, asked->ledger,
                          bytes_of_string(request->transfer_id), request->closed, NULL,
                          asked->error);
}

static enum scope_answer see_count(const struct asked *asked)
{
    return scope_count(asked->caller, NEED_READ, asked->ledger,
                       bytes_of_string(text_of(asked, "count_id")), bytes_of(NULL, 0), false,
                       asked->error);
}

/* Checks a SKU in any warehouse. An item contains no quantities, so a grant for one warehouse is
 * enough. */
static enum scope_answer see_anywhere(const struct asked *asked, const char *sku)
{
    const struct caller *caller = asked->caller;
    for (size_t i = 0; i < caller->grant_count; i++) {
        if (caller_may_touch(caller, NEED_READ, bytes_of_string(sku),
                             caller->grants[i].warehouse)) {
            return SCOPE_WITHIN;
        }
    }
    return see(asked, sku, 0);
}

static enum scope_answer see_item(const struct asked *asked)
{
    return see_anywhere(asked, text_of(asked, "sku"));
}

static enum scope_answer see_each_item(const struct asked *asked)
{
    const Holdfast__V1__BatchGetItemsRequest *request = asked->request;
    enum scope_answer answer = SCOPE_WITHIN;
    for (size_t i = 0; i < request->n_skus && answer == SCOPE_WITHIN; i++) {
        answer = see_anywhere(asked, request->skus[i]);
    }
    return answer;
}

/* A search that uses the index requires access to all SKUs, because its page token contains an
 * index key that may belong to any SKU. */
static enum scope_answer see_items(const struct asked *asked)
{
    const Holdfast__V1__SearchItemsRequest *request = asked->request;
    bool uses_index = request->query[0] != '\0' || request->barcode[0] != '\0';
    return see_anywhere(asked, uses_index ? "" : request->sku_prefix);
}

static enum scope_answer see_keys(const struct asked *asked)
{
    const Holdfast__V1__BatchGetStockRequest *request = asked->request;
    return see_each_key(asked, request->keys, request->n_keys);
}

static enum scope_answer see_skus(const struct asked *asked)
{
    const Holdfast__V1__SumStockRequest *request = asked->request;
    enum scope_answer answer = SCOPE_WITHIN;
    for (size_t i = 0; i < request->n_skus && answer == SCOPE_WITHIN; i++) {
        answer = see(asked, request->skus[i], 0);
    }
    return answer;
}

static enum scope_answer see_lines(const struct asked *asked)
{
    const Holdfast__V1__CheckStockRequest *request = asked->request;
    enum scope_answer answer = see_order_id(asked, request->replaces);
    for (size_t i = 0; i < request->n_lines && answer == SCOPE_WITHIN; i++) {
        const Holdfast__V1__Line *line = request->lines[i];
        bool uses_sources = line->warehouse == 0 && request->n_sources > 0;
        for (size_t k = 0; k < (uses_sources ? request->n_sources : 1) && answer == SCOPE_WITHIN;
             k++) {
            answer = see(asked, line->sku,
                         ledger_warehouse(uses_sources ? request->sources[k] : line->warehouse));
        }
    }
    return answer;
}

static enum scope_answer narrow(const struct asked *asked, enum scope_answer answer,
                                const char *how)
{
    if (answer == SCOPE_OUTSIDE && how[0] != '\0') {
        struct error why = *asked->error;
        error_set(asked->error, "%.400s. Narrow the request: %s", why.text, how);
    }
    return answer;
}

/* Checks a history filter. Warehouse 0 means warehouse 1 if the request has a SKU, and all
 * warehouses otherwise. */
static enum scope_answer see_changes(const struct asked *asked)
{
    bool has_sku = text_of(asked, "sku")[0] != '\0';
    return narrow(asked, has_sku ? see_stock(asked) : see(asked, "", warehouse_of(asked)),
                  "specify sku and warehouse");
}

/* The history of an order requires access to the order's lines. */
static enum scope_answer see_history(const struct asked *asked)
{
    const Holdfast__V1__ListHistoryRequest *request = asked->request;
    return request->order_id[0] != '\0' && request->sku[0] == '\0'
               ? see_order_id(asked, request->order_id)
               : see_changes(asked);
}

static enum scope_answer see_past_stock(const struct asked *asked)
{
    const Holdfast__V1__ListPastStockRequest *request = asked->request;
    return request->n_keys > 0 ? see_each_key(asked, request->keys, request->n_keys)
                               : narrow(asked, see_all(asked), "list the stock levels in keys");
}

/* Checks a SKU or a prefix in each warehouse that the request lists, or in all warehouses if it
 * lists none. */
static enum scope_answer see_watched(const struct asked *asked, const char *sku)
{
    const Holdfast__V1__WatchRequest *request = asked->request;
    enum scope_answer answer = request->n_warehouses == 0 ? see(asked, sku, 0) : SCOPE_WITHIN;
    for (size_t i = 0; i < request->n_warehouses && answer == SCOPE_WITHIN; i++) {
        answer = see(asked, sku, ledger_warehouse(request->warehouses[i]));
    }
    return answer;
}

static enum scope_answer see_watch(const struct asked *asked)
{
    const Holdfast__V1__WatchRequest *request = asked->request;
    enum scope_answer answer = request->sku_prefix[0] != '\0' || request->n_skus == 0
                                   ? see_watched(asked, request->sku_prefix)
                                   : SCOPE_WITHIN;
    for (size_t i = 0; i < request->n_skus && answer == SCOPE_WITHIN; i++) {
        answer = see_watched(asked, request->skus[i]);
    }
    return answer;
}

static const struct {
    const ProtobufCMessageDescriptor *type;
    enum scope_answer (*rule)(const struct asked *asked);
    const char *narrow;
} reads[] = {
#define X(name, scope, narrow) {&holdfast__v1__##name##_request__descriptor, see_##scope, narrow},
    READ_SCOPES(X)
#undef X
};

enum scope_answer scope_read(const struct caller *caller, struct ledger *ledger,
                             const ProtobufCMessageDescriptor *type, const void *request,
                             struct error *error)
{
    const struct asked asked = {caller, ledger, request, error};
    for (size_t i = 0; i < sizeof reads / sizeof reads[0]; i++) {
        if (reads[i].type == type) {
            return narrow(&asked, reads[i].rule(&asked), reads[i].narrow);
        }
    }
    return see_all(&asked);
}
