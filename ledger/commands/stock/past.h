/*
 * past.h - what a stock level was at a past time, by when movements occurred.
 *
 * The history has what was booked by then. It differs from the truth only by dated rows
 * (history_record.occurred_ms) that were booked later: movements that had already occurred, and
 * corrections. Dated rows form a chain, so the cost does not grow with ordinary movements.
 */
#ifndef LEDGER_COMMANDS_STOCK_PAST_H
#define LEDGER_COMMANDS_STOCK_PAST_H

#include "state.h"

/* on_hand, or a change of it, as an observation with these NET_OF flags sees it. */
static inline int64_t net_quantity(int64_t net_of, struct stock_quantities quantities)
{
    return quantities.on_hand - ((net_of & NET_OF_CONFIRMED) != 0 ? quantities.confirmed : 0) -
           ((net_of & NET_OF_UNSELLABLE) != 0 ? STOCK_UNSELLABLE(&quantities) : 0);
}

/* The position of the next history row. */
static inline struct row_link ledger_next_row(const struct ledger *ledger)
{
    return (struct row_link){(int64_t)ledger->index, ledger->state.sub};
}

static inline bool row_is_before(struct row_link a, struct row_link b)
{
    return a.index < b.index || (a.index == b.index && a.sub < b.sub);
}

/* Which dated rows to sum. */
struct dated_range {
    struct row_link from;
    int64_t time_ms;     /* movements that occurred by this time; all corrections */
    int64_t approved_ms; /* the same for approved adjustments; 0: time_ms */
    int64_t until_ms;    /* for has_between */
    int64_t net_of;
};

struct dated_sums {
    int64_t net;       /* of the movements and corrections, as net_quantity */
    int64_t movements; /* as net_quantity */
    struct stock_quantities corrections;
    bool has_between; /* a movement occurred after time_ms, and by until_ms */
};

/* The functions below return NULL, or a message that says why the ledger cannot know. */

const char *ledger_sum_dated(struct ledger *ledger, const struct stock_slot *level,
                             struct dated_range range, struct dated_sums *sums);
/* What an observation at that time should have found. It may be negative. */
const char *ledger_expected_at(struct ledger *ledger, const struct stock_slot *level,
                               int64_t time_ms, int64_t net_of, int64_t *expected);
/* Whether a movement occurred after time_ms and by until_ms. Rows that were booked in the very
 * millisecond time_ms count from `from` on. */
const char *ledger_moved_between(struct ledger *ledger, const struct stock_slot *level,
                                 int64_t time_ms, struct row_link from, int64_t until_ms,
                                 bool *moved);

#endif
