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
    int64_t returned; /* these units arrive in the command's destination and condition */
    int64_t backordered;
    /* An extra delta for the stock level's `confirmed`. Changes to the held units of a confirmed
     * order are counted automatically. */
    int64_t confirmed;
    /* If the units in `confirmed` belong to another order (the replaced one), the time at which
     * that order was confirmed. Otherwise 0. */
    int64_t confirmed_ms;
    /* For a backdated hold, the time at which it began. Otherwise 0. */
    int64_t occurred_ms;
    /* The command will change this stock level again, so stock alerts wait until then. */
    bool more_follows;
};

/* Changes a line of the order, and posts the effect on stock. A line that no longer has backordered
 * units leaves the backorder queue. The caller saves the order. */
void ledger_change_line(struct ledger *ledger, const struct order_slot *order,
                        struct order_line *line, const struct line_change *change);

#endif
