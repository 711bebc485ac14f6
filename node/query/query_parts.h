/*
 * query_parts.h - every read of ledger.proto, and what its parts in query_checks.c, query_gets.c,
 * query_sums.c, query_lists.c, query_history.c, query_settings.c and query_users.c are given.
 * Private to query.c.
 */
#ifndef NODE_QUERY_PARTS_H
#define NODE_QUERY_PARTS_H

#include "holdfast/v1/ledger.pb-c.h"
#include "query.h"

#define QUERIES(X)                                                                                 \
    X(GetStock, get_stock)                                                                         \
    X(BatchGetStock, batch_get_stock)                                                              \
    X(SumStock, sum_stock)                                                                         \
    X(CheckStock, check_stock)                                                                     \
    X(ListStock, list_stock)                                                                       \
    X(GetOrder, get_order)                                                                         \
    X(ListHistory, list_history)                                                                   \
    X(ListWaitingAdjustments, list_waiting_adjustments)                                            \
    X(GetWarehouse, get_warehouse)                                                                 \
    X(ListWarehouses, list_warehouses)                                                             \
    X(GetTransfer, get_transfer)                                                                   \
    X(ListTransfers, list_transfers)                                                               \
    X(GetCount, get_count)                                                                         \
    X(ListCounts, list_counts)                                                                     \
    X(ListCountLines, list_count_lines)                                                            \
    X(ListOrders, list_orders)                                                                     \
    X(GetSettings, get_settings)                                                                   \
    X(ListUsers, list_users)

/* Those that may take long: on a frozen view, in the pool. */
#define VIEW_QUERIES(X)                                                                            \
    X(SumHistory, sum_history)                                                                     \
    X(ListPastStock, list_past_stock)

struct query_run {
    struct arena *arena; /* for the answer */
    struct ledger *ledger;
    uint64_t applied_index;
    int64_t now_ms;                     /* ledger time */
    Google__Protobuf__Duration *age;    /* to be told; NULL: nobody asks */
    const struct ledger_breaks *breaks; /* of a VIEW_QUERY; else NULL */
    struct buffer *response;
    struct error *error;
};

/* What is wrong with a request, beyond what message_check.h sees; and its answer, once it is good.
 * An ERROR_ARGUMENT refuses the request even then, any other error is the store's. */
#define X(Name, name)                                                                              \
    bool query_check_##name(const void *decoded, struct error *error);                             \
    bool query_run_##name(struct query_run *run, const void *decoded);
QUERIES(X)
VIEW_QUERIES(X)
#undef X

#endif
