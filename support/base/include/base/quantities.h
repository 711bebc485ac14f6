/*
 * quantities.h - the table of the quantities of a stock level.
 *
 * The ledger's records, its postings and the API's messages use the quantities' names for their
 * members. Code that treats all quantities alike is generated from the table (an X macro). To add a
 * quantity, add its row here, give it a place in the stored formats and the API, and write the
 * rules that change it.
 *
 * Each table calls X(name, argument).
 */
#ifndef BASE_QUANTITIES_H
#define BASE_QUANTITIES_H

/* The parts of on_hand that are marked as unsellable. If a stock count finds fewer units than the
 * sum of these parts, the parts are reduced in the order listed here. */
#define STOCK_MARKS(X, argument) X(damaged, argument) X(inspection, argument)

/* The quantities that postings change. A history row records each of them before and after the
 * change. `confirmed` is a part of `reserved`. `backordered` is separate from `reserved`, because
 * backordered units are promised but not in stock. */
#define STOCK_QUANTITIES(X, argument)                                                              \
    X(on_hand, argument)                                                                           \
    X(reserved, argument)                                                                          \
    X(backordered, argument)                                                                       \
    X(confirmed, argument)                                                                         \
    STOCK_MARKS(X, argument)

/* These two take a pointer to any struct that has the quantities as members. STOCK_UNSELLABLE(s)
 * expands to (0 + s->damaged + s->inspection). */
#define STOCK_UNSELLABLE(stock) (0 STOCK_MARKS(STOCK_PLUS_MEMBER, stock))
#define STOCK_SELLABLE(stock)   ((stock)->on_hand - STOCK_UNSELLABLE(stock))

/* NOLINTNEXTLINE(bugprone-macro-parentheses): one term of a sum */
#define STOCK_PLUS_MEMBER(name, stock) +(stock)->name

#endif
