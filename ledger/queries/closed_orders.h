/*
 * closed_orders.h - finds the closed orders, latest first, by reading the purge queue backwards.
 *
 * An order is purged one retention period after it closes, so the queue has the orders in the
 * sequence in which they closed. A walk begins at its "pivot", the purge time of an order that
 * closes at that moment. It reads the rows above the pivot last: they were scheduled with a longer
 * retention, or before a correction of the clock, and would otherwise hide the newest orders.
 *
 * A position is the pivot (u64), followed by the key below which the walk continues.
 */
#ifndef LEDGER_QUERIES_CLOSED_ORDERS_H
#define LEDGER_QUERIES_CLOSED_ORDERS_H

#include "records/key.h"
#include "state.h"

struct closed_walk {
    int64_t pivot_ms;
    struct ledger_key below;
    uint32_t records; /* the work so far, in the units of LIMIT_PAGE_RECORDS */
    bool is_done;
};

/* Starts at `position`, or at the latest order if it is empty. Returns false if it is invalid. */
bool closed_walk_start(struct closed_walk *walk, const struct ledger *ledger,
                       struct bytes position);
/* Reads a bounded number of rows. For each order among them, appends its id and the position after
 * it to `orders`, both with write_bytes16. There may be none, even if the walk is not done. */
[[nodiscard]] bool closed_walk_advance(struct closed_walk *walk, struct ledger *ledger,
                                       struct buffer *orders, struct error *error);
/* Appends the position after the rows that were read. */
void closed_walk_position(const struct closed_walk *walk, struct buffer *out);

#endif
