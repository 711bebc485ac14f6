/*
 * order_line.h - the only way to change the quantities of an order line.
 *
 * Holds, edits, sales, releases, expiry, returns and backorders all go through ledger_change_line.
 * It derives the posting from the change of the line, so an order and its stock levels cannot
 * disagree. Anything else that counts the units of orders belongs there too.
 */
#ifndef LEDGER_COMMANDS_ORDERS_ORDER_LINE_H
#define LEDGER_COMMANDS_ORDERS_ORDER_LINE_H

#include "state.h"

struct line_change {
    enum history_op op;
    const struct ledger_command *command; /* NULL: the ledger itself */
    struct stock_slot *stock;             /* optional: saves looking it up again */
    /* By how much the members of the line change; `ordered` is its `reserved`. */
    int64_t ordered;
    int64_t deducted;
    int64_t released;
    int64_t expired;
    int64_t returned; /* these units arrive in the command's destination and condition */
    int64_t backordered;
    /* The stock level's `confirmed` follows the units that a confirmed order holds. This is added
     * to that change. */
    int64_t confirmed;
    bool more_comes; /* as in struct posting */
};

/* Changes a line of the order, and posts the effect on stock. A line that no longer has
 * backordered units leaves the queue. The caller saves the order. */
void ledger_change_line(struct ledger *ledger, const struct order_slot *order,
                        struct order_line *line, const struct line_change *change);

#endif
