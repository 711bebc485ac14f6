/*
 * demand.h - the weekly demand for one stock level, as the reorder report defines it.
 *
 * Each ordered unit counts once: on the day of its backorder, or else on the day of its sale. It is
 * subtracted from that same day if the backorder is cancelled, or if the unit is returned to this
 * stock level in sellable condition.
 *
 * Days on which nothing could be sold would understate the demand, so a week consists of seven
 * "selling days". A selling day is one on which units were available at some time. If a day without
 * stock has demand, orders were evidently being taken anyway. That day and the six days before it
 * then count as selling days too.
 *
 * The input is the stock level's history rows. A row that affects demand is called a step. If the
 * steps do not fit in memory, the caller supplies all rows several times, and each of these passes
 * handles a subset of the orders.
 */
#ifndef LEDGER_REPORTS_DEMAND_H
#define LEDGER_REPORTS_DEMAND_H

#include "ledger/record.h"

/* The struct can be reused: call demand_init once, and demand_begin for each stock level. */
struct demand {
    /* The results, set by demand_finish. week_count is 0 if there was no demand. */
    /* The demand of each week, newest first. Only whole weeks count. With fewer than seven
     * selling days, there is one partial week. */
    int64_t *weeks;
    uint32_t week_count;
    /* The length of the usable history. It begins at the first moment in the report's period with
     * available units or demand, and ends with the period. */
    int64_t history_ms;
    /* private */
    int64_t since_ms;
    int64_t until_ms;
    int64_t first_ms;
    struct demand_day *days; /* days[0] ends at until_ms */
    uint32_t day_count;
    struct order_step *steps;
    uint32_t step_count;
    uint32_t step_capacity;
    uint32_t max_steps;
    uint32_t position; /* the number of steps that this pass has seen */
    /* This pass keeps the steps of the orders whose hashes are in [first_order, end_order). */
    uint64_t first_order;
    uint64_t end_order;
    bool has_steps;
    bool has_backorders;
    bool has_returns;
};

void demand_init(struct demand *demand, int64_t since_ms, int64_t until_ms);
/* Starts a new stock level. A pass keeps at most max_steps steps in memory, unless a single order
 * has more. */
void demand_begin(struct demand *demand, uint32_t max_steps);
/* Adds a history row. Rows must be added in log order. */
void demand_add_row(struct demand *demand, const struct history_record *row);
/* Records that units were available from since_ms to until_ms. Call it after the last row. */
void demand_add_availability(struct demand *demand, int64_t since_ms, int64_t until_ms);
/* Call this after the last row. Returns true if orders remain for another pass. */
bool demand_next_pass(struct demand *demand);
/* Computes the results for the current stock level. since_ms is when the stock level began to
 * exist, or the start of the period if that is later. */
void demand_finish(struct demand *demand, int64_t since_ms);
void demand_free(struct demand *demand);

#endif
