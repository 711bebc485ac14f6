/*
 * demand.c - computes a stock level's weekly demand from its history. demand.h has the rules.
 *
 * A history row does not say whether a sale had been backordered, or when returned units were sold.
 * Only the order's other rows show that. Each relevant row is therefore saved as a "step" (a
 * backorder, sale, release or return), and the steps are then grouped by order.
 *
 * If there are too many steps to keep in memory, the history is read in several passes. Each pass
 * handles the orders whose id hashes are in [first_order, end_order).
 */
#include "reports/demand.h"

#include <assert.h>
#include <stdlib.h>

#include "commands/lines.h"
#include "commands/stock/signed_stock.h"
#include "reports/occurrence.h"
#include "reports/scan.h"

enum { WEEK_DAYS = 7 };

/* The hashes of order ids are below this value. */
#define ORDER_HASH_END UINT64_MAX

struct demand_day {
    int64_t units;
    bool had_stock;
};

enum step_kind { STEP_NONE, STEP_BACKORDER, STEP_SALE, STEP_RELEASE, STEP_RETURN };

struct order_step {
    /* A hash of the order's id. */
    uint64_t order_hash;
    int64_t units;
    /* The step's position in the history. It keeps an order's steps in sequence when sorting. */
    uint32_t position;
    uint16_t day; /* see day_of */
    uint8_t kind;
};

static_assert(LIMIT_REPORT_DAYS < UINT16_MAX, "a day must fit in order_step.day");

/*
 * Returns the index of the day that contains time_ms. Days are numbered backwards: day 0 is the
 * last day of the period. Returns day_count for a time before the period.
 */
static uint32_t day_of(const struct demand *demand, int64_t time_ms)
{
    assert(time_ms < demand->until_ms);
    return time_ms < demand->since_ms
               ? demand->day_count
               : (uint32_t)((demand->until_ms - 1 - time_ms) / SETTING_DAY_MS);
}

void demand_init(struct demand *demand, int64_t since_ms, int64_t until_ms)
{
    uint32_t days = (uint32_t)((until_ms - since_ms + SETTING_DAY_MS - 1) / SETTING_DAY_MS);
    /*
     * Each array has one extra element. In `weeks`, it holds a partial week. In `days`, it collects
     * the demand from before the period.
     */
    *demand = (struct demand){
        .weeks = memory_zalloc((days / WEEK_DAYS + 1) * sizeof *demand->weeks),
        .since_ms = since_ms,
        .until_ms = until_ms,
        .days = memory_zalloc((days + 1) * sizeof *demand->days),
        .day_count = days,
    };
}

void demand_begin(struct demand *demand, uint32_t max_steps)
{
    /* If the previous stock level had no steps, `days` is still all zero. */
    if (demand->has_steps) {
        memset(demand->days, 0, (demand->day_count + 1) * sizeof *demand->days);
    }
    demand->week_count = 0;
    demand->first_ms = demand->until_ms;
    demand->step_count = 0;
    demand->max_steps = max_steps;
    demand->position = 0;
    demand->first_order = 0;
    demand->end_order = ORDER_HASH_END;
    demand->has_steps = false;
    demand->has_backorders = false;
    demand->has_returns = false;
}

/* ---- collecting ---- */

static struct order_step step_of(const struct demand *demand, const struct history_record *row)
{
    const struct stock_quantities change = history_change(row);
    if (change.backordered > 0) {
        return (struct order_step){.kind = STEP_BACKORDER, .units = change.backordered};
    }
    if (row->op == HISTORY_DEDUCT) {
        return (struct order_step){.kind = STEP_SALE, .units = history_units(row)};
    }
    if (row->op == HISTORY_RETURN && STOCK_SELLABLE(&change) > 0) {
        return (struct order_step){.kind = STEP_RETURN, .units = STOCK_SELLABLE(&change)};
    }
    if ((row->op == HISTORY_RELEASE || row->op == HISTORY_EXPIRE) && demand->has_backorders) {
        return (struct order_step){.kind = STEP_RELEASE, .units = history_units(row)};
    }
    return (struct order_step){.kind = STEP_NONE};
}

static int compare_steps(const void *a, const void *b)
{
    const struct order_step *first = a;
    const struct order_step *second = b;
    if (first->order_hash != second->order_hash) {
        return first->order_hash < second->order_hash ? -1 : 1;
    }
    return (first->position > second->position) - (first->position < second->position);
}

/* Frees at least a quarter of demand->steps by dropping the orders with the highest hashes. A later
 * pass over the history collects those orders again. */
static void shorten_pass(struct demand *demand)
{
    const struct order_step *steps = demand->steps;
    uint32_t kept = demand->step_count * 3 / 4;
    qsort(demand->steps, demand->step_count, sizeof *steps, compare_steps);
    while (kept > 0 && steps[kept - 1].order_hash == steps[kept].order_hash) {
        kept--;
    }
    if (kept == 0) { /* one order has most of the steps, and cannot be divided */
        demand->max_steps *= 2;
    } else {
        demand->end_order = steps[kept].order_hash;
        demand->step_count = kept;
    }
}

static void keep_step(struct demand *demand, struct order_step step)
{
    if (step.order_hash < demand->first_order || step.order_hash >= demand->end_order) {
        return;
    }
    demand->steps = array_grow(demand->steps, &demand->step_capacity, demand->step_count + 1,
                               sizeof *demand->steps);
    demand->steps[demand->step_count++] = step;
    if (demand->step_count == demand->max_steps) {
        shorten_pass(demand);
    }
}

void demand_add_row(struct demand *demand, const struct history_record *row)
{
    struct order_step step = step_of(demand, row);
    int64_t time_ms = history_occurred_ms(row);
    if (step.kind == STEP_NONE || time_ms >= demand->until_ms) {
        return;
    }
    step.order_hash = hash128_of(row->order_id).low % ORDER_HASH_END;
    step.position = demand->position++;
    step.day = (uint16_t)day_of(demand, time_ms);
    keep_step(demand, step);
    demand->has_steps = true;
    demand->has_backorders = demand->has_backorders || step.kind == STEP_BACKORDER;
    demand->has_returns = demand->has_returns || step.kind == STEP_RETURN;
    if ((step.kind == STEP_BACKORDER || step.kind == STEP_SALE) && time_ms >= demand->since_ms) {
        demand->first_ms = smaller(demand->first_ms, time_ms);
    }
}

void demand_add_availability(struct demand *demand, int64_t since_ms, int64_t until_ms)
{
    assert(demand->since_ms <= since_ms && since_ms < until_ms);
    if (!demand->has_steps) {
        return;
    }
    demand->first_ms = smaller(demand->first_ms, since_ms);
    for (uint32_t day = day_of(demand, until_ms - 1); day <= day_of(demand, since_ms); day++) {
        demand->days[day].had_stock = true;
    }
}

/* ---- orders ---- */

/* Subtracts up to `units` from *balance, and returns how many it subtracted. */
static int64_t take(int64_t *balance, int64_t units)
{
    int64_t taken = smaller(*balance, units);
    *balance -= taken;
    return taken;
}

/* Adds the demand of one order to demand->days. steps[0] to steps[kept - 1] are reused as a
 * stack of the steps that added demand. A return or a release subtracts from the top of the
 * stack, which is the newest demand. */
static void add_order(struct demand *demand, struct order_step *steps, uint32_t count)
{
    int64_t backordered = 0; /* units counted as demand, but not yet sold, released or expired */
    int64_t sold = 0;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct order_step step = steps[i];
        if (step.kind == STEP_BACKORDER) {
            report_add(&backordered, step.units);
            steps[kept++] = step;
        } else if (step.kind == STEP_SALE) {
            report_add(&sold, step.units);
            /* Units that were backordered have already been counted. */
            step.units -= take(&backordered, step.units);
            steps[kept++] = step;
        } else {
            /* A return takes back sold units, and a release takes back backordered ones. Subtract
             * them from the newest steps, and pop each step that becomes empty. */
            int64_t units = take(step.kind == STEP_RETURN ? &sold : &backordered, step.units);
            while (units > 0 && kept > 0) {
                units -= take(&steps[kept - 1].units, units);
                kept -= steps[kept - 1].units == 0;
            }
        }
    }
    for (uint32_t i = 0; i < kept; i++) {
        report_add(&demand->days[steps[i].day].units, steps[i].units);
    }
}

static void add_orders(struct demand *demand)
{
    struct order_step *steps = demand->steps;
    /* Group the steps by order. If all steps are sales, they do not affect each other and need
     * no sorting. */
    if (demand->has_backorders || demand->has_returns) {
        qsort(steps, demand->step_count, sizeof *steps, compare_steps);
    }
    for (uint32_t first = 0, end = 0; first < demand->step_count; first = end) {
        while (end < demand->step_count && steps[end].order_hash == steps[first].order_hash) {
            end++;
        }
        add_order(demand, steps + first, end - first);
    }
}

bool demand_next_pass(struct demand *demand)
{
    add_orders(demand);
    demand->step_count = 0;
    demand->position = 0;
    demand->first_order = demand->end_order;
    demand->end_order = ORDER_HASH_END;
    return demand->first_order < ORDER_HASH_END;
}

/* ---- weeks ---- */

void demand_finish(struct demand *demand, int64_t since_ms)
{
    uint32_t selling_days = 0;
    /*
     * Only "selling days" count towards a week (demand.h). A day with stock is a selling day. If a
     * day had demand but no stock, that day and the six days before it are selling days too. The
     * loop goes from the newest day to the oldest, and implied_end is the index just past the
     * current run of seven such days.
     */
    uint32_t implied_end = 0;
    bool has_demand = false;
    if (!demand->has_steps || since_ms >= demand->until_ms) {
        return;
    }
    memset(demand->weeks, 0, (demand->day_count / WEEK_DAYS + 1) * sizeof *demand->weeks);
    for (uint32_t i = 0, oldest = day_of(demand, since_ms); i <= oldest; i++) {
        const struct demand_day *day = &demand->days[i];
        if (day->units > 0 && !day->had_stock) {
            implied_end = i + WEEK_DAYS;
        }
        if (day->had_stock || i < implied_end) {
            /* This is a selling day. Every seven of them fill one week. */
            report_add(&demand->weeks[selling_days++ / WEEK_DAYS], day->units);
            has_demand = has_demand || day->units > 0;
        }
    }
    if (has_demand) {
        demand->week_count = selling_days < WEEK_DAYS ? 1 : selling_days / WEEK_DAYS;
        demand->history_ms = demand->until_ms - demand->first_ms;
    }
}

void demand_free(struct demand *demand)
{
    free(demand->weeks);
    free(demand->days);
    free(demand->steps);
}
