/*
 * observation_plan.c - computes what an observation will change, without writing anything. An
 * observation is a report of the units on hand at a given time (observation.h).
 *
 * A "mark" is a counter of unsellable units, such as `damaged`. The units that it counts are
 * "marked". An observation "states" a mark if it gives a value for that counter. A mark that is not
 * stated stays unchanged, unless the observation found fewer units than were marked at its time.
 *
 * The ledger sometimes changes a mark by inference, to keep the numbers consistent.
 * mark_state.assumed is the sum of those changes.
 */
#include <assert.h>

#include "commands/lots/lot_observations.h"
#include "commands/stock/limits.h"
#include "commands/stock/net_orders.h"
#include "commands/stock/observation.h"

struct stated_marks {
    bool is_stated[STOCK_MARK_COUNT];
    int64_t units[STOCK_MARK_COUNT];
    bool has_any;
};

static struct stated_marks stated_marks_of(const struct ledger_command *command)
{
    struct stated_marks stated = {0};
#define X(name, unused)                                                                            \
    stated.is_stated[STOCK_MARK_##name] = command->has_##name;                                     \
    stated.units[STOCK_MARK_##name] = command->name;                                               \
    stated.has_any = stated.has_any || command->has_##name;
    STOCK_MARKS(X, )
#undef X
    return stated;
}

/* ---- the difference ---- */

const char *ledger_measure_observation(struct ledger *ledger, struct stock_slot *level,
                                       const struct ledger_command *command,
                                       struct observation *observation)
{
    if (!ledger_has(ledger, FEATURE_SIGNED_STOCK)) {
        int64_t expected = 0;
        const char *refusal =
            ledger_expected_at(ledger, level, observation->time_ms, observation->net_of, &expected);
        observation->difference = command->quantity - expected;
        return refusal;
    }
    struct stock_quantities then;
    int64_t left_out = 0; /* units that the sender subtracted from the reported quantity */
    const char *refusal =
        ledger_quantities_at(ledger, level, observation->time_ms, observation->from, &then);
    if (refusal == NULL && (observation->net_of & NET_OF_CONFIRMED) != 0) {
        refusal = ledger_net_order_units(ledger, level, observation, &left_out);
    }
    if (refusal != NULL) {
        return refusal;
    }
    /* The sender may have reported 0 in place of a negative figure (see is_inconclusive). */
    bool may_be_clamped =
        command->quantity == 0 && left_out != 0 && (observation->net_of & NET_OF_BACKORDERED) == 0;
    if ((observation->net_of & NET_OF_UNSELLABLE) != 0) {
        const struct stated_marks stated = stated_marks_of(command);
        const struct signed_stock past = signed_stock_from(then, &level->record.observed, 0);
        const struct signed_stock now = signed_stock_of(&level->record);
        for (int i = 0; i < STOCK_MARK_COUNT; i++) {
            int64_t units = stated.is_stated[i] ? stated.units[i] : past.marks[i];
            int64_t reported = stated.is_stated[i] ? units : signed_stock_reported_mark(&past, i);
            left_out += units;
            /* If more marks have been removed since than were stated, the rest will be assumed. */
            observation->overlapping_marks += ledger_has(ledger, FEATURE_ASSUMED_OVERLAP)
                                                  ? larger(units, past.marks[i] - now.marks[i])
                                                  : reported;
            observation->cleared_marks += past.marks[i] - units;
        }
    }
    observation->found = command->quantity + left_out;
    observation->difference = observation->found - then.on_hand;
    refusal = ledger_measure_lots(ledger, level, command, observation);
    observation->is_inconclusive = refusal == NULL && may_be_clamped &&
                                   observation->difference + level->record.observed.shortfall > 0;
    return refusal;
}

/* ---- marks ---- */

struct mark_plan {
    const struct observation *observation;
    struct stated_marks stated;
    struct signed_stock *stock;     /* the stock level now, which the steps below change */
    int64_t then[STOCK_MARK_COUNT]; /* its marks at the time of the observation */
    int64_t found;                  /* its units at that time */
};

/* Sets plan->then and plan->found. If the history no longer shows the marks at the time of the
 * observation, uses the current marks and quantity. */
static void find_past_marks(struct ledger *ledger, const struct stock_slot *level,
                            struct mark_plan *plan)
{
    const struct observation *observation = plan->observation;
    struct stock_quantities quantities;
    bool is_known = ledger_quantities_at(ledger, level, observation->time_ms, observation->from,
                                         &quantities) == NULL;
    if (!is_known) {
        quantities = stock_quantities_of(&level->record);
    }
    const struct signed_stock past = signed_stock_from(quantities, &level->record.observed, 0);
    plan->found = larger(is_known ? observation->found : plan->stock->quantity, 0);
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        plan->then[i] = past.marks[i];
    }
}

/* Applies each mark that the observation states, unless a newer observation has stated it. */
static void apply_stated_marks(struct mark_plan *plan)
{
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        struct mark_state *state = &plan->stock->observed.marks[i];
        if (plan->stated.is_stated[i] && plan->observation->time_ms >= state->stated_ms) {
            plan->stock->marks[i] += plan->stated.units[i] - plan->then[i];
            plan->then[i] = plan->stated.units[i];
            state->assumed = 0;
            state->stated_ms = plan->observation->time_ms;
        }
    }
}

/* Returns the units found minus the marked units, both at the time of the observation. The result
 * may be negative. */
static int64_t unmarked_units(const struct mark_plan *plan)
{
    int64_t units = plan->found;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        units -= larger(plan->then[i], 0);
    }
    return units;
}

/* Returns how many of the marked units in plan->then the observation is not expected to find. If a
 * movement removes 5 damaged units while only 3 are recorded, the ledger assumes that 2 more were
 * damaged at some time before the movement. That time may be after this observation. */
static int64_t unproven_marks(const struct mark_plan *plan)
{
    const struct stock_observed *observed = &plan->stock->observed;
    int64_t units = 0;
    for (int i = 0; i < STOCK_MARK_COUNT && plan->observation->time_ms < observed->assumed_ms;
         i++) {
        units +=
            larger(smaller(observed->marks[i].assumed, plan->then[i] - plan->stock->marks[i]), 0);
    }
    return units;
}

/* Lowers the marks if fewer units were found than were marked. Returns the total reduction. */
static int64_t remove_missing_marks(struct mark_plan *plan)
{
    struct stock_observed *observed = &plan->stock->observed;
    int64_t time_ms = plan->observation->time_ms;
    /* Marked units that are missing from their lots may have been counted under another lot. Treat
     * them as gone only up to the amount by which the total quantity fell. */
    int64_t from_lots =
        clamp(-plan->observation->signed_change, 0, plan->observation->missing_lot_marks);
    int64_t missing = larger(-unmarked_units(plan) - unproven_marks(plan), from_lots);
    int64_t removed = 0;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        int64_t present = smaller(plan->then[i], plan->stock->marks[i]);
        int64_t units = clamp(present, 0, missing - removed);
        if (time_ms > observed->marks[i].stated_ms) {
            plan->stock->marks[i] -= units;
            observed->marks[i].assumed -= units;
            removed += units;
        }
    }
    if (removed != 0) {
        observed->assumed_ms = larger(observed->assumed_ms, time_ms);
    }
    return removed;
}

/* Marks units again when they reappear. An earlier stock feed from another system may have lowered
 * the marks because it reported too few units. `units` is the increase that the current feed
 * reports, and limits how many units are marked again. */
static void restore_marks(struct mark_plan *plan, int64_t units)
{
    struct stock_observed *observed = &plan->stock->observed;
    units = clamp(smaller(units, unmarked_units(plan)), 0, observed->restorable_marks);
    for (int i = STOCK_MARK_COUNT - 1; i >= 0; i--) {
        int64_t restored = clamp(-observed->marks[i].assumed, 0, units);
        plan->stock->marks[i] += restored;
        observed->marks[i].assumed += restored;
        observed->restorable_marks -= restored;
        units -= restored;
    }
}

static bool has_marks(const struct signed_stock *stock)
{
    bool has_any = stock->observed.restorable_marks != 0;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        has_any = has_any || stock->marks[i] != 0;
    }
    return has_any;
}

static void plan_marks(struct ledger *ledger, const struct stock_slot *level,
                       const struct ledger_command *command, struct observation *observation,
                       struct signed_stock *stock)
{
    struct mark_plan plan = {
        .observation = observation, .stated = stated_marks_of(command), .stock = stock};
    bool keeps_marks_restorable = observation->is_feed && !plan.stated.has_any &&
                                  ledger->state.settings.keep_missing_marks != 0;
    if (!keeps_marks_restorable) {
        stock->observed.restorable_marks = 0;
    }
    if (!plan.stated.has_any && !has_marks(stock)) {
        return;
    }
    find_past_marks(ledger, level, &plan);
    apply_stated_marks(&plan);
    observation->removed_marks = remove_missing_marks(&plan);
    if ((observation->net_of & NET_OF_UNSELLABLE) == 0) {
        restore_marks(&plan, observation->signed_change);
    }
    if (keeps_marks_restorable) {
        stock->observed.restorable_marks += observation->removed_marks;
    }
}

/* ---- the plan ---- */

void ledger_plan_observation(struct ledger *ledger, const struct stock_slot *level,
                             const struct ledger_command *command, struct observation *observation)
{
    const struct stock_record *record = &level->record;
    assert(!observation_overflows(observation, record));
    if (!ledger_has(ledger, FEATURE_SIGNED_STOCK)) {
        observation->signed_change = observation_correction(observation, record);
        observation->change = (struct stock_quantities){.on_hand = observation->signed_change};
        observation->observed = record->observed;
        legacy_fit_marks(record, &observation->change);
        return;
    }
    const struct signed_stock before = signed_stock_of(record);
    struct signed_stock stock = before;
    struct stock_quantities after = stock_quantities_of(record);
    stock.quantity = record->on_hand + observation->difference;
    observation->signed_change = stock.quantity - before.quantity;
    plan_marks(ledger, level, command, observation, &stock);
    int64_t added = signed_stock_assume_marks(&stock, observation->net_of);
    observation->difference += added;
    observation->signed_change += added;
    signed_stock_cap(&stock, 0, ledger_now_ms(ledger), &after);
    observation->change = quantities_subtract(after, stock_quantities_of(record));
    observation->observed = stock.observed;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        observation->marks_change += stock.marks[i] - before.marks[i];
        observation->changes_marks =
            observation->changes_marks || stock.marks[i] != before.marks[i];
    }
}

/* ---- sales that were dated before the observation, and returned after it ---- */

struct later_returns {
    int64_t time_ms;
    int64_t units;
};

static bool add_return(void *context, const struct history_record *row)
{
    struct later_returns *returns = context;
    bool is_discarded_arrival = row->op == HISTORY_WRITE_OFF && row->order_id.len != 0;
    bool is_later = row->occurred_ms == 0 || row->occurred_ms > returns->time_ms;
    if ((row->op == HISTORY_RETURN || is_discarded_arrival) && is_later) {
        returns->units += history_change(row).on_hand;
    }
    return is_within_expected(returns->units);
}

const char *ledger_check_later_returns(struct ledger *ledger, const struct stock_slot *level,
                                       const struct observation *observation)
{
    int64_t allowance = larger(observation->found, LIMIT_SMALLEST_ALLOWANCE);
    int64_t expected = observation->found - observation->signed_change;
    /* Read the history only if returned sales may have created too many units. There are two such
     * cases. In the first, the expected quantity is far below 0. */
    bool is_suspect = expected < -allowance;
    /* In the second case, sales that were booked while the observation awaited approval have made
     * its correction much larger than the approved one. */
    int64_t limit = ledger->state.settings.largest_adjustment;
    if (observation->is_approved && ledger_limits_effects(ledger) &&
        observation->signed_change - larger(observation->approved_change, 0) > limit) {
        is_suspect = true;
        allowance = smaller(allowance, limit);
    }
    if (!is_suspect || !ledger_has(ledger, FEATURE_LIMITS_BY_EFFECT)) {
        return NULL;
    }
    struct later_returns returns = {.time_ms = observation->time_ms};
    struct booked_stock booked;
    const char *refusal =
        ledger_booked_at(ledger, level, observation->time_ms, observation->from, &booked);
    if (refusal == NULL && booked.next_row.index != 0) {
        refusal =
            ledger_visit_rows(ledger, level, booked.next_row, INT64_MAX, add_return, &returns);
    }
    if (refusal == NULL && returns.units > allowance) {
        return "sales that are dated before the observation were returned after it, so it would "
               "create their units; check those orders, and observe the stock level again";
    }
    return refusal;
}
