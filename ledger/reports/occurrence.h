/*
 * occurrence.h - replays the history of one stock level in the order in which its changes occurred.
 *
 * A movement or an observation takes effect at its own time. A CORRECTION row that offsets a late
 * movement takes effect at the next observation: that observation's correction would have been
 * smaller by as much, had the movement been booked on time. Other CORRECTION rows take effect when
 * they were booked.
 *
 * If movements are dated before the SetStock that created the stock level, the level starts with
 * the quantity that leads to the one that was set.
 */
#ifndef LEDGER_REPORTS_OCCURRENCE_H
#define LEDGER_REPORTS_OCCURRENCE_H

#include "base/planted.h"
#include "ledger/record.h"

/* The quantities of a stock level that reports follow over time. */
struct level_state {
    int64_t on_hand;
    int64_t sellable;
    int64_t available;
};

/* A change of the numbers that determine a struct level_state, or a sum of such changes. */
struct level_change {
    int64_t time_ms;
    int64_t on_hand;
    int64_t unsellable;
    int64_t withheld; /* reserved and backordered units, and the safety stock */
    int64_t retired;
};

/* Initialize it to zero. It can be reused for many stock levels. */
struct occurrence {
    int64_t first_ms; /* the creation of the stock level, or the earliest time of its rows */
    /* private */
    const struct stock_record *stock;
    struct level_change sum; /* of all rows so far */
    struct level_change *changes;
    uint32_t count;
    uint32_t capacity;
    int64_t *observations; /* their times, ascending */
    uint32_t observation_count;
    uint32_t observation_capacity;
    bool has_rows;
    bool has_opening; /* observations[0] created the stock level */
};

static inline int64_t history_occurred_ms(const struct history_record *row)
{
    return row->occurred_ms != 0 && !PLANTED(REPORT_BY_BOOKING) ? row->occurred_ms : row->time_ms;
}

/* `stock` must stay valid until the replay. */
void occurrence_begin(struct occurrence *occurrence, const struct stock_record *stock);
/* Pass each row from some position to the end of the history to one of these two, in order. The
 * replay leaves out the skipped rows. occurrence_add returns false if there are too many rows. */
bool occurrence_add(struct occurrence *occurrence, const struct history_record *row);
void occurrence_skip(struct occurrence *occurrence, const struct history_record *row);

/* Receives the state that the stock level had until end_ms. */
typedef void interval_visit(void *context, int64_t end_ms, struct level_state state);
/* Visits the state before each change that occurred before until_ms, and returns the last state. */
struct level_state occurrence_replay(struct occurrence *occurrence, int64_t until_ms,
                                     interval_visit *visit, void *context);
void occurrence_free(struct occurrence *occurrence);

#endif
