/*
 * order_table.h - a summary of each order in a history, for checkers that do not replay commands.
 *
 * The summary lists the first acknowledged command of each kind, and flags the orders whose state
 * is uncertain.
 */
#ifndef JEPSEN_ORDER_TABLE_H
#define JEPSEN_ORDER_TABLE_H

#include "check.h"

struct order_facts {
    /* The next five members are operation indexes, or NAME_NONE. "Reserve" includes DeductNow,
     * which creates an order and sells it immediately. */
    uint32_t reserve;   /* first Reserve that was invoked, whatever its outcome */
    uint32_t granted;   /* first Reserve to return successfully, excluding replays */
    uint32_t deducted;  /* first full Deduct to return successfully, including replays */
    uint32_t released;  /* first full Release of an existing order to return successfully */
    uint32_t cancelled; /* first Cancel to return successfully */
    uint32_t last;      /* event after which no command can change the order, or HISTORY_NEVER */
    /* A command has an unknown outcome or was retried, or the hold may have expired. */
    bool uncertain;
    /* The order's quantities may differ from those of its first Reserve. Causes include commands on
     * some of its lines, edits, returns, late payments and backorders. */
    bool partial;
    /* The order's lines may have been replaced, so it may have reserved units of the same stock
     * level twice. */
    bool edited;
    bool paid_late;     /* a Deduct with `reacquire` may have sold it after it was closed */
    bool may_backorder; /* it may have backordered units */
    bool returns;       /* units may have been returned, which reduces the units sold */
    bool possible;      /* at least one Reserve may have been executed */
};

/* Returns an array that is indexed like history.texts. For a string that is not an order id,
 * `reserve` is NAME_NONE. For the id of a transfer or a physical count, only `uncertain` is set.
 * The caller frees the array. */
struct order_facts *order_table(const struct history *history, const struct check_options *options);

/* Returns the units of this stock level that the Reserve requested. */
int64_t units_requested_by(const struct history *history, uint32_t reserve, uint32_t stock);

#endif
