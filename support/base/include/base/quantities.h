/*
 * quantities.h - the table of the quantities of a stock level.
 *
 * The ledger's records, its postings and the API's messages use these names for their members. Code
 * that treats all quantities alike expands the table, so a new quantity needs only its row here,
 * its place in the stored formats and the API, and the rules that change it.
 *
 * Each table calls X(name, argument).
 */
#ifndef BASE_QUANTITIES_H
#define BASE_QUANTITIES_H

/* The parts of on_hand that cannot be sold. If an observation finds fewer units than are marked,
 * the marks shrink in this order. */
#define STOCK_MARKS(X, argument) X(damaged, argument) X(inspection, argument)

/* The quantities that postings change, and that a history row has before and after the change.
 * `confirmed` is a part of `reserved`. `backordered` is not: those units are promised but absent.
 */
#define STOCK_QUANTITIES(X, argument)                                                              \
    X(on_hand, argument)                                                                           \
    X(reserved, argument)                                                                          \
    X(backordered, argument)                                                                       \
    X(confirmed, argument)                                                                         \
    STOCK_MARKS(X, argument)

/* These two take a pointer to any struct that has the quantities as members. */
#define STOCK_UNSELLABLE(stock) (0 STOCK_MARKS(STOCK_PLUS_MEMBER, stock))
#define STOCK_SELLABLE(stock)   ((stock)->on_hand - STOCK_UNSELLABLE(stock))

/* NOLINTNEXTLINE(bugprone-macro-parentheses): one term of a sum */
#define STOCK_PLUS_MEMBER(name, stock) +(stock)->name

#endif
