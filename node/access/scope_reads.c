/*
 * scope_reads.c - what a read shows: a row for each. One that shows what the caller may not see is
 * refused, and the words say how it is narrowed; nothing is left out of an answer in silence. A
 * read without a row is for callers with a role for all stocks.
 */
#include "scope.h"

#include "holdfast/v1/ledger.pb-c.h"

struct asked {
    const struct caller *caller;
    struct ledger *ledger;
    const void *request;
    struct error *error;
};

static enum scope_answer see(const struct asked *asked, const char *sku, uint32_t warehouse)
{
    return scope_stock(asked->caller, NEED_READ, bytes_of_string(sku), warehouse, asked->error);
}

static enum scope_answer see_order(const struct asked *asked, const char *order_id)
{
    return order_id[0] == '\0' ? SCOPE_WITHIN
                               : scope_order(asked->caller, NEED_READ, asked->ledger,
                                             bytes_of_string(order_id), false, asked->error);
}

static enum scope_answer see_keys(const struct asked *asked, Holdfast__V1__StockKey **keys,
                                  size_t count)
{
    enum scope_answer answer = SCOPE_WITHIN;
    for (size_t i = 0; i < count && answer == SCOPE_WITHIN; i++) {
        answer = see(asked, keys[i]->sku, ledger_warehouse(keys[i]->warehouse));
    }
    return answer;
}

/* ---- a rule for each ---- */

/* It tells of no stock. */
static enum scope_answer see_anyway(const struct asked *asked)
{
    (void)asked;
    return SCOPE_WITHIN;
}

static enum scope_answer see_all(const struct asked *asked)
{
    return see(asked, "", 0);
}

static enum scope_answer see_get_stock(const struct asked *asked)
{
    const Holdfast__V1__GetStockRequest *request = asked->request;
    return see(asked, request->sku, ledger_warehouse(request->warehouse));
}

static enum scope_answer see_batch(const struct asked *asked)
{
    const Holdfast__V1__BatchGetStockRequest *request = asked->request;
    return see_keys(asked, request->keys, request->n_keys);
}

static enum scope_answer see_sum(const struct asked *asked)
{
    const Holdfast__V1__SumStockRequest *request = asked->request;
    enum scope_answer answer = SCOPE_WITHIN;
    for (size_t i = 0; i < request->n_skus && answer == SCOPE_WITHIN; i++) {
        answer = see(asked, request->skus[i], 0);
    }
    return answer;
}

static enum scope_answer see_check(const struct asked *asked)
{
    const Holdfast__V1__CheckStockRequest *request = asked->request;
    enum scope_answer answer = see_order(asked, request->replaces);
    for (size_t i = 0; i < request->n_lines && answer == SCOPE_WITHIN; i++) {
        answer = see(asked, request->lines[i]->sku, ledger_warehouse(request->lines[i]->warehouse));
    }
    return answer;
}

static enum scope_answer narrow(const struct asked *asked, enum scope_answer answer,
                                const char *how)
{
    if (answer == SCOPE_OUTSIDE) {
        struct error why = *asked->error;
        error_set(asked->error, "%.400s. Narrow the request: %s", why.text, how);
    }
    return answer;
}

static enum scope_answer see_list_stock(const struct asked *asked)
{
    const Holdfast__V1__ListStockRequest *request = asked->request;
    return narrow(asked, see(asked, request->sku_prefix, request->warehouse),
                  "specify sku_prefix and warehouse");
}

static enum scope_answer see_get_order(const struct asked *asked)
{
    const Holdfast__V1__GetOrderRequest *request = asked->request;
    return see_order(asked, request->order_id);
}

/* An order may have lines of others, whatever the list is narrowed to. */
static enum scope_answer see_list_orders(const struct asked *asked)
{
    return narrow(asked, see_all(asked), "get each order by its id");
}

static enum scope_answer see_list_transfers(const struct asked *asked)
{
    return narrow(asked, see_all(asked), "get each transfer by its id");
}

static enum scope_answer see_get_transfer(const struct asked *asked)
{
    const Holdfast__V1__GetTransferRequest *request = asked->request;
    return scope_transfer(asked->caller, NEED_READ, asked->ledger,
                          bytes_of_string(request->transfer_id), false, asked->error);
}

static enum scope_answer see_list_counts(const struct asked *asked)
{
    return narrow(asked, see_all(asked), "get each count by its id");
}

static enum scope_answer see_count(const struct asked *asked, const char *count_id)
{
    return scope_count(asked->caller, NEED_READ, asked->ledger, bytes_of_string(count_id),
                       bytes_of(NULL, 0), false, asked->error);
}

static enum scope_answer see_get_count(const struct asked *asked)
{
    const Holdfast__V1__GetCountRequest *request = asked->request;
    return see_count(asked, request->count_id);
}

static enum scope_answer see_count_lines(const struct asked *asked)
{
    const Holdfast__V1__ListCountLinesRequest *request = asked->request;
    return see_count(asked, request->count_id);
}

/* With a SKU the warehouse 0 is the first one, without it any. */
static enum scope_answer see_changes(const struct asked *asked, const char *sku, uint32_t warehouse)
{
    return narrow(asked, see(asked, sku, sku[0] != '\0' ? ledger_warehouse(warehouse) : warehouse),
                  "specify sku and warehouse");
}

/* An order's changes are those of its lines. */
static enum scope_answer see_list_history(const struct asked *asked)
{
    const Holdfast__V1__ListHistoryRequest *request = asked->request;
    return request->order_id[0] != '\0' && request->sku[0] == '\0'
               ? see_order(asked, request->order_id)
               : see_changes(asked, request->sku, request->warehouse);
}

static enum scope_answer see_sum_history(const struct asked *asked)
{
    const Holdfast__V1__SumHistoryRequest *request = asked->request;
    return see_changes(asked, request->sku, request->warehouse);
}

static enum scope_answer see_past_stock(const struct asked *asked)
{
    const Holdfast__V1__ListPastStockRequest *request = asked->request;
    return request->n_keys > 0 ? see_keys(asked, request->keys, request->n_keys)
                               : narrow(asked, see_all(asked), "list the stock levels in keys");
}

/* Each SKU and prefix in each warehouse that it names; none is all. */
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
    return narrow(asked, answer, "specify skus or sku_prefix, and warehouses");
}

#define READ(name, rule) {&holdfast__v1__##name##_request__descriptor, (rule)}

static const struct {
    const ProtobufCMessageDescriptor *type;
    enum scope_answer (*rule)(const struct asked *asked);
} reads[] = {
    READ(get_stock, see_get_stock),
    READ(batch_get_stock, see_batch),
    READ(sum_stock, see_sum),
    READ(check_stock, see_check),
    READ(list_stock, see_list_stock),
    READ(get_order, see_get_order),
    READ(list_orders, see_list_orders),
    READ(list_history, see_list_history),
    READ(sum_history, see_sum_history),
    READ(list_past_stock, see_past_stock),
    READ(get_transfer, see_get_transfer),
    READ(list_transfers, see_list_transfers),
    READ(get_count, see_get_count),
    READ(list_counts, see_list_counts),
    READ(list_count_lines, see_count_lines),
    READ(get_warehouse, see_anyway),
    READ(list_warehouses, see_anyway),
    READ(get_settings, see_anyway),
    READ(list_users, see_anyway), /* for admins alone, who see everything */
    READ(watch, see_watch),
};

enum scope_answer scope_read(const struct caller *caller, struct ledger *ledger,
                             const ProtobufCMessageDescriptor *type, const void *request,
                             struct error *error)
{
    const struct asked asked = {caller, ledger, request, error};
    for (size_t i = 0; i < sizeof reads / sizeof reads[0]; i++) {
        if (reads[i].type == type) {
            return reads[i].rule(&asked);
        }
    }
    return see_all(&asked);
}
