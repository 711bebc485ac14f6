/*
 * stock_rules.h - a simple model of one stock level, and of the stock and warehouse commands.
 *
 * The model is written from the specification. order_rules.h covers the effects of orders.
 */
#ifndef JEPSEN_STOCK_RULES_H
#define JEPSEN_STOCK_RULES_H

#include "order_rules.h"

struct stock_state {
    bool found;
    int64_t on_hand;
    int64_t reserved;
    uint64_t version;
    int64_t incoming;
    int64_t safety_stock;
    bool retired;
    bool disabled; /* its warehouse accepts no new holds */
};

/* Returns the units on hand that are not reserved. */
static inline int64_t stock_unreserved(const struct stock_state *stock)
{
    return stock->on_hand - stock->reserved;
}
/* Returns the units available for sale: unreserved units minus the safety stock, but at least 0. */
static inline int64_t stock_available(const struct stock_state *stock)
{
    int64_t available = stock_unreserved(stock) - stock->safety_stock;
    return available > 0 ? available : 0;
}
/* Returns whether the stock level is for sale, which means that it exists and is not retired. */
static inline bool stock_is_for_sale(const struct stock_state *stock)
{
    return stock->found && !stock->retired;
}

/* Returns whether the stock level satisfies the ledger's invariants. */
bool stock_is_sound(const struct stock_state *stock);
/* Returns whether the state matches the stock level that a response reported. */
bool stock_matches_response(const struct stock_state *stock, const struct history_stock *seen);
bool stock_states_equal(const struct stock_state *a, const struct stock_state *b);
/* Applies a stock or warehouse command, and returns its verdict. A refused command changes
 * nothing. */
int stock_run(struct stock_state *stock, const struct history *history,
              const struct operation *command);

#endif
