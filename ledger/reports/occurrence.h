/*
 * occurrence.h - replays the history of one stock level in the order in which its changes occurred.
 *
 * A movement (such as a sale) or an observation (a count or SetStock) takes effect at its own time.
 *
 * A movement may be reported late. For example, a sale at 9:00 is reported after a count at 10:00
 * has already found the units missing. The ledger then cancels the movement out with a CORRECTION
 * row. In the replay, that row takes effect at the first observation after the movement, here at
 * 10:00. The row thus reduces the difference that the observation found. Other CORRECTION rows take
 * effect when they were booked.
 *
 * From ledger version 8 on, an undo takes effect at the observations that it withdraws. If a later
 * observation had superseded them, their corrections pass to that one.
 *
 * Movements may be dated before the SetStock that created the stock level. The opening quantity is
 * then chosen so that those movements lead to the quantity that was set.
 *
 * If the changes do not fit in memory, the caller passes the same rows several times. Each pass
 * replays the earliest changes that remain.
 */
#ifndef LEDGER_REPORTS_OCCURRENCE_H
#define LEDGER_REPORTS_OCCURRENCE_H

#include "base/planted.h"
#include "ledger/record.h"
#include "reports/observation_times.h"

/* The quantities of a stock level that reports follow over time. */
struct level_state {
    int64_t on_hand;
    int64_t sellable;
    bool is_in_stock; /* some units are available, if only to the channels of quotas */
};

/* A change of the numbers that determine a struct level_state, or a sum of such changes. */
struct level_change {
    int64_t time_ms;
    int64_t on_hand;
    int64_t unsellable;
    /* reserved, backordered and short-dated (soon to expire) units, and the safety stock */
    int64_t withheld;
    /* 1 if the stock level was retired, and -1 if its retirement was reversed. */
    int64_t retired;
};

/* The state of a replay. To initialize it, set until_ms and max_changes, and zero the rest. It can
 * be reused for many stock levels. */
struct occurrence {
    int64_t until_ms;     /* the replay ends here */
    uint32_t max_changes; /* the maximum number of changes in memory; at least 2 */
    /* Output: when the stock level was created, or when its earliest change occurred if that is
     * earlier. */
    int64_t first_ms;
    /* private */
    const struct stock_record *stock;
    struct level_change sum; /* of all rows so far */
    /* This pass keeps the changes in [pass_since_ms, pass_until_ms), and sums the earlier ones. */
    int64_t pass_since_ms;
    int64_t pass_until_ms;
    struct level_change earlier;
    struct level_change *changes;
    uint32_t count;
    uint32_t capacity;
    struct observation_times observations;
    bool has_rows;
};

/* Returns the time at which the row's change occurred, which defaults to the time of booking. */
static inline int64_t history_occurred_ms(const struct history_record *row)
{
    return row->occurred_ms != 0 && !PLANTED(REPORT_BY_BOOKING) ? row->occurred_ms : row->time_ms;
}

/* Like history_occurred_ms, but also dates the units that were discarded on arrival or lost. */
static inline int64_t history_movement_ms(const struct history_record *row)
{
    int64_t stated_ms = history_stated_ms(row);
    return stated_ms != row->occurred_ms ? stated_ms : history_occurred_ms(row);
}

/* Returns whether the row is an undo that stores the time of what it withdraws. Of all CORRECTION
 * rows, only undos have details. */
static inline bool history_is_dated_undo(const struct history_record *row)
{
    return row->op == HISTORY_CORRECTION && row->details.is_stored && row->report_ms != 0;
}

/* Returns whether the row is an undo of observations that a later one had superseded. */
static inline bool history_is_superseded_undo(const struct history_record *row)
{
    return row->op == HISTORY_CORRECTION && row->details.basis_ms != 0;
}

/* The offset of a movement belongs to the first observation at or after the returned time. That is
 * before the movement if the ledger added assumed units to an earlier figure. */
static inline int64_t history_offset_ms(const struct history_record *row)
{
    int64_t observed_ms = row->op == HISTORY_CORRECTION ? row->report_ms : row->details.basis_ms;
    int64_t occurred_ms = history_occurred_ms(row);
    return observed_ms != 0 && observed_ms < occurred_ms ? observed_ms : occurred_ms;
}

/* `stock` must stay valid until the replay. */
void occurrence_begin(struct occurrence *occurrence, const struct stock_record *stock);
/* occurrence_add includes a row in the replay, and occurrence_skip leaves it out. After the first
 * row, every later row of the stock level must be passed to one of them, in log order. The replay
 * needs every row, because it finds the initial quantities by subtracting the rows' changes from
 * the current quantities. */
void occurrence_add(struct occurrence *occurrence, const struct history_record *row);
void occurrence_skip(struct occurrence *occurrence, const struct history_record *row);

/* Receives the state that the stock level had until end_ms. */
typedef void interval_visit(void *context, int64_t end_ms, struct level_state state);
/* Visits the state before each change of this pass, and returns the last state. */
struct level_state occurrence_replay(struct occurrence *occurrence, interval_visit *visit,
                                     void *context);
/* Call this after the replay. Returns true if changes remain for another pass. */
bool occurrence_next_pass(struct occurrence *occurrence);
void occurrence_free(struct occurrence *occurrence);

#endif
