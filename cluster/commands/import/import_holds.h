/*
 * import_holds.h - the state and functions that the steps of importing open holds share.
 *
 * known_holds.c first handles the orders that already exist in the ledger. import_holds.c then
 * reserves the other orders. With --dry-run, predict_holds.c predicts their outcome instead.
 */
#ifndef CLUSTER_IMPORT_HOLDS_H
#define CLUSTER_IMPORT_HOLDS_H

#include "hold_list.h"

/* A number of orders and their units. The units only appear in the summary, and a double cannot
 * overflow. */
struct order_tally {
    uint64_t orders;
    double units;
};

struct holds_import {
    const struct import *import;
    struct hold_list list;
    /* The indexes in list.orders of the orders that have not expired. handle_existing_holds removes
     * those that need no command. An `item` parameter is an index into this array. */
    uint32_t *live;
    size_t live_count;
    struct order_tally expired;
    /* The maximum duration of a hold without backorders (ledger setting longest_ttl). */
    int64_t longest_ttl_ms;
    /* The maximum duration of a hold with backorders (ledger setting longest_hold). */
    int64_t longest_hold_ms;
    /* For the summary: the orders that this run confirmed, those that it only reserved or extended
     * (`held`), and those that needed no change. */
    struct order_tally confirmed;
    struct order_tally held;
    struct order_tally unchanged;
    uint64_t not_yet_paid; /* among `confirmed` */
    struct line_errors refused;
    double refused_units;
    /* The orders in `held` that will expire, and the range of their expiry times. */
    struct {
        uint64_t count;
        int64_t first_ms;
        int64_t last_ms;
    } expiring;
};

static inline const struct held_order *live_order(const struct holds_import *run, size_t item)
{
    return &run->list.orders[run->live[item]];
}
static inline const char *live_order_id(const struct holds_import *run, size_t item)
{
    return id_table_text(&run->list.ids, run->live[item]);
}

/* Records that an order was reserved or extended, or would be in a dry run. `expires_at_ms` is the
 * ledger's expiry time, or 0 to use that of the file. */
void count_hold(struct holds_import *run, size_t item, int64_t expires_at_ms);

void count_unchanged(struct holds_import *run, size_t item);

/* Records that an order was refused. The message gets the prefix "FILE: line 5: order X: ". */
void refuse_hold(struct holds_import *run, size_t item, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Records that an order was refused because of `line`. If `has_stock` is true, only `available`
 * units were left. Otherwise the stock level is missing or retired. */
void refuse_hold_line(struct holds_import *run, size_t item, const hf_line *line, bool has_stock,
                      int64_t available);

/* Returns a Reserve request for all of an order's lines, without a request id. */
hf_request hold_request(const struct holds_import *run, size_t item, bool allows_backorder);

/* Reserves the orders for which held_order.needs_restoring is set. Only a Holdfast export has such
 * orders. Returns false after reporting an error. */
bool restore_holds(struct holds_import *run);

/* Looks up each order in `live`, at `log_index` or later, and removes those that need no command
 * from `live`. Does not change the ledger. Returns false after reporting a failed call. */
bool handle_existing_holds(struct holds_import *run, uint64_t log_index);

/* Predicts which of the orders in `live` have enough stock. Does not change the ledger. Returns
 * false after reporting a failed call. */
bool predict_holds(struct holds_import *run);

#endif
