/*
 * order_line.h - the only way to change the quantities of an order line.
 *
 * Holds, edits, sales, releases, expiry, returns and backorders all go through ledger_change_line.
 * That function derives the change of the stock level from the change of the line, so an order and
 * its stock levels cannot disagree. It also maintains the used units of quotas and the counters of
 * purchase limits.
 */
#ifndef LEDGER_COMMANDS_ORDERS_ORDER_LINE_H
#define LEDGER_COMMANDS_ORDERS_ORDER_LINE_H

#include "state.h"

struct line_change {
    enum history_op op;
    const struct ledger_command *command; /* NULL if no command causes the change */
    struct stock_slot *stock;             /* optional; avoids a second lookup */
    /* Deltas for the members of the order line. `ordered` is added to order_line.reserved, which
     * despite its name is the total ordered quantity. */
    int64_t ordered;
    int64_t deducted;
    int64_t released;
    int64_t expired;
    /* The command specifies the warehouse and the condition in which returned units arrive. */
    int64_t returned;
    int64_t backordered;
    /* An extra delta for the stock level's `confirmed`. Changes to the held units of a confirmed
     * order are counted automatically. */
    int64_t confirmed;
    /* Normally 0. If the units in `confirmed` belong to an order that this order replaces, this is
     * the time at which the replaced order was confirmed. */
    int64_t confirmed_ms;
    /* For a backdated hold, the time at which it began. Otherwise 0. */
    int64_t occurred_ms;
    /* The command will change this stock level again, so stock alerts wait until then. */
    bool more_follows;
};

/* Changes a line of the order, and updates the line's stock level to match. A line that no longer
 * has backordered units leaves the backorder queue. The caller saves the order. */
void ledger_change_line(struct ledger *ledger, const struct order_slot *order,
                        struct order_line *line, const struct line_change *change);

#endif
