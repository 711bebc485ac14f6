/*
 * past.h - computes the quantity of a stock level at a past time, according to when movements
 * occurred rather than when they were booked (written to the ledger).
 *
 * A movement is units arriving or leaving. An observation, such as a count, reports the quantity at
 * a given time. A correction is the change that makes on_hand agree with an observation.
 *
 * The computation starts from the quantity that had been booked by the past time. It then adds two
 * kinds of rows that were booked later: movements that had already occurred by that time, and
 * corrections. Both are "dated rows", which have history_record.occurred_ms set. Each dated row
 * links to the previous one, so summing them does not read the ordinary movements.
 */
#ifndef LEDGER_COMMANDS_STOCK_PAST_H
#define LEDGER_COMMANDS_STOCK_PAST_H

#include "state.h"

/* Returns on_hand, or a change of it, less the units that the NET_OF flags exclude. */
static inline int64_t net_quantity(int64_t net_of, struct stock_quantities quantities)
{
    return quantities.on_hand - ((net_of & NET_OF_CONFIRMED) != 0 ? quantities.confirmed : 0) -
           ((net_of & NET_OF_UNSELLABLE) != 0 ? STOCK_UNSELLABLE(&quantities) : 0);
}

/* Returns the position of the next history row to be written. */
static inline struct row_link ledger_next_row(const struct ledger *ledger)
{
    return (struct row_link){(int64_t)ledger->index, ledger->state.sub};
}

static inline bool row_is_before(struct row_link a, struct row_link b)
{
    return a.index < b.index || (a.index == b.index && a.sub < b.sub);
}

/* Returns whether a running sum is small enough that adding to it cannot overflow. LIMIT_EXPECTED
 * bounds the quantities that this file computes. */
static inline bool is_within_expected(int64_t sum)
{
    return sum > -LIMIT_EXPECTED / 2 && sum < LIMIT_EXPECTED / 2;
}

static inline bool quantities_are_within_expected(struct stock_quantities sums)
{
#define X(name, unused) &&is_within_expected(sums.name)
    return true STOCK_QUANTITIES(X, );
#undef X
}

/* All functions below return NULL on success, or a message that explains why the answer cannot be
 * determined. */

/* Receives a history row, and returns false if a sum has become too large. It must not read the
 * store. */
typedef bool row_visit(void *context, const struct history_record *row);
/* Visits the dated rows at or after `from`, the newest first. */
const char *ledger_visit_dated(struct ledger *ledger, const struct stock_slot *level,
                               struct row_link from, row_visit *visit, void *context);
/* Visits all rows at or after `from` that were booked by last_ms, the oldest first. */
const char *ledger_visit_rows(struct ledger *ledger, const struct stock_slot *level,
                              struct row_link from, int64_t last_ms, row_visit *visit,
                              void *context);

/* A stock level as it was booked at a past time. */
struct booked_stock {
    struct stock_quantities quantities;
    struct row_link next_row; /* the first row after that time; its index is 0 if there is none */
};
/* Finds the stock level as it was booked at time_ms. If `from` is set, the rows from that position
 * on count as later than time_ms, even if they were booked in the same millisecond. */
const char *ledger_booked_at(struct ledger *ledger, const struct stock_slot *level, int64_t time_ms,
                             struct row_link from, struct booked_stock *booked);
/* Computes the current quantities minus the movements that occurred after time_ms. The results may
 * be negative. `from` has the same meaning as in ledger_booked_at. */
const char *ledger_quantities_at(struct ledger *ledger, const struct stock_slot *level,
                                 int64_t time_ms, struct row_link from,
                                 struct stock_quantities *quantities);

/* Selects the dated rows to sum. All corrections at or after `from` are included. */
struct dated_range {
    struct row_link from;
    int64_t time_ms;     /* movements are included if they occurred by this time */
    int64_t approved_ms; /* replaces time_ms for approved adjustments, unless 0 */
    int64_t until_ms;    /* end of the interval for dated_sums.has_between */
    int64_t net_of;
};

struct dated_sums {
    int64_t net;       /* net_quantity of the movements and corrections */
    int64_t movements; /* net_quantity of the movements alone */
    struct stock_quantities corrections;
    bool has_between; /* a movement occurred after time_ms, and by until_ms */
};

/* Sums the dated rows in `range`. */
const char *ledger_sum_dated(struct ledger *ledger, const struct stock_slot *level,
                             struct dated_range range, struct dated_sums *sums);
/* Computes the quantity that an observation at time_ms should have found. It may be negative. */
const char *ledger_expected_at(struct ledger *ledger, const struct stock_slot *level,
                               int64_t time_ms, int64_t net_of, int64_t *expected);
/* Sets *moved to whether a movement occurred after time_ms and by until_ms. Rows that were booked
 * exactly at time_ms are included if they are at or after `from`. */
const char *ledger_moved_between(struct ledger *ledger, const struct stock_slot *level,
                                 int64_t time_ms, struct row_link from, int64_t until_ms,
                                 bool *moved);

#endif
