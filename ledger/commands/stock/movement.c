/*
 * movement.c - plans and writes the stock movements that may need a correction (see movement.h).
 *
 * Terms:
 * - A movement adds units to a stock level (an arrival), removes units (a departure), or changes
 *   their condition. It is late if it is booked after it occurred.
 * - An observation is a report of the units on hand, such as a stocktake or a row of a stock feed.
 * - A correction is an extra history row. For example, if a sale is booked after a stocktake that
 *   already reflects the sale, a correction adds the sold units back.
 * - A mark is a quantity of unsellable units: `damaged` or `inspection`.
 * - The shortfall is the amount by which the stock is below zero while on_hand shows 0.
 */
#include "commands/stock/movement.h"

#include <assert.h>

#include "commands/lots/lot_movements.h"
#include "commands/lots/lot_reporting.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/cutoffs.h"
#include "commands/stock/limits.h"

/* ---- checks ---- */

bool ledger_movement_is_included(const struct ledger *ledger, const struct ledger_command *command,
                                 const struct stock_record *stock)
{
    int64_t occurred_ms = command->occurred_at_ms;
    /* An observation includes the movements that occurred up to its time. Normally, compare with
     * the observation that on_hand is based on (stock_basis_ms). For an approved adjustment, use
     * stock_observed_ms, which ignores feed rows that merely agreed with the ledger. Such a row
     * must not cancel the adjustment. */
    int64_t basis_ms =
        command->approved_by.len != 0 ? stock_observed_ms(stock) : stock_basis_ms(stock);
    return occurred_ms != 0 && occurred_ms < ledger_now_ms(ledger) && occurred_ms <= basis_ms;
}

bool ledger_observation_omits_order(const struct ledger *ledger, const struct stock_record *stock,
                                    int64_t confirmed_ms)
{
    if (!ledger_has(ledger, FEATURE_SIGNED_STOCK)) {
        return confirmed_ms != 0 && (stock->observed.net_of & NET_OF_CONFIRMED) != 0;
    }
    return stock_observation_added_order(stock, confirmed_ms);
}

bool ledger_departure_is_observed(const struct ledger *ledger, const struct ledger_command *command,
                                  const struct stock_slot *stock, int64_t units)
{
    return ledger_movement_is_included(ledger, command, &stock->record) &&
           units <= LIMIT_QUANTITY - stock->record.on_hand;
}

void ledger_allow_observed_departure(const struct ledger *ledger,
                                     const struct ledger_command *command, struct summed_line *line)
{
    if (line->reason == LEDGER_INSUFFICIENT_STOCK && !line->is_over_cap &&
        ledger_departure_is_observed(ledger, command, line->stock, line->quantity)) {
        line->reason = LEDGER_VERDICT_UNSPECIFIED;
    }
}

/* ---- planning ---- */

struct movement_plan ledger_plan_movement(struct ledger *ledger, const struct posting *posting)
{
    const struct stock_record *stock = &posting->stock->record;
    int64_t now_ms = ledger_now_ms(ledger);
    int64_t time_ms = posting->occurred_ms != 0
                          ? posting->occurred_ms
                          : ledger_movement_ms(ledger, posting->command, stock);
    assert(ledger_has(ledger, FEATURE_SIGNED_STOCK) && posting->command != NULL);
    if (time_ms < now_ms) {
        ledger_observe_cutoff(ledger, posting->stock, time_ms);
    }
    struct movement_plan plan = {
        .movement = {.change = posting->change,
                     .time_ms = smaller(time_ms, now_ms),
                     .is_late = time_ms < now_ms,
                     .is_approved = posting->command->approved_by.len != 0,
                     .confirmed_ms = posting->confirmed_ms},
        .after = quantities_add(stock_quantities_of(stock), posting->change),
    };
    struct signed_stock level = signed_stock_of(stock);
    plan.effect = signed_stock_move(&level, &plan.movement);
    if (posting_has_lots(posting)) {
        signed_stock_restore_marks(&level, ledger_overlooked_units(ledger, posting, &plan),
                                   &plan.effect);
        /* Adjust the quantity for any blocked lots that the observation left out. */
        int64_t left_out = ledger_plan_lots(ledger, posting, &plan, &level);
        level.quantity += left_out;
        plan.effect.quantity += left_out;
    }
    /* Ledger version 4 could leave a stock level with both units on hand and a shortfall.
     * Subtracting that shortfall from on_hand now would make a departure remove more than its own
     * units. The shortfall is therefore kept until arrivals repay it. */
    int64_t remaining_shortfall =
        larger(stock->observed.shortfall - larger(plan.effect.quantity, 0), 0);
    signed_stock_cap(&level, remaining_shortfall, now_ms, &plan.after);
    plan.observed = level.observed;
    return plan;
}

/* ---- writing ---- */

/* Returns `current` with the on_hand and marks of `physical`. */
static struct stock_quantities with_physical(struct stock_quantities current,
                                             struct stock_quantities physical)
{
    current.on_hand = physical.on_hand;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        *quantities_mark(&current, i) = *quantities_mark(&physical, i);
    }
    return current;
}

/* Raises the marks and on_hand of `base` just enough that `change` makes no mark and no sellable
 * quantity negative. Returns the raised quantities. */
static struct stock_quantities raised_for(struct stock_quantities base,
                                          struct stock_quantities change)
{
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        int64_t *mark = quantities_mark(&base, i);
        *mark = larger(*mark, -*quantities_mark(&change, i));
    }
    const struct stock_quantities after = quantities_add(base, change);
    base.on_hand += larger(-smaller(STOCK_SELLABLE(&base), STOCK_SELLABLE(&after)), 0);
    return base;
}

/* A movement is written as up to three history rows: a correction, the movement itself, and another
 * correction. Together they lead from `before` to `after`, and each row must begin and end with
 * valid quantities.
 *
 * Returns the quantities with which the movement's row begins. They are chosen so that only one
 * correction is needed, if possible. A correction that adds units goes before the movement. */
static struct stock_quantities start_of_row(struct stock_quantities before,
                                            struct stock_quantities change,
                                            struct stock_quantities after)
{
    const struct stock_quantities ending_at_result = quantities_subtract(after, change);
    bool is_valid_from_before = quantities_are_valid(quantities_add(before, change));
    if (quantities_are_valid(ending_at_result) &&
        (ending_at_result.on_hand > before.on_hand || !is_valid_from_before)) {
        return ending_at_result;
    }
    const struct stock_quantities raised = raised_for(before, change);
    if (quantities_are_valid(raised) && quantities_are_valid(quantities_add(raised, change))) {
        return raised;
    }
    /* The stock level is so close to LIMIT_QUANTITY that the row would overflow. Begin the row with
     * the smallest possible quantities instead. */
    return raised_for(with_physical(before, (struct stock_quantities){0}), change);
}

/* Returns the signed_details.previous_basis_ms of a movement. `stock` is the level before it. */
static int64_t including_observation_ms(const struct ledger *ledger,
                                        const struct stock_record *stock,
                                        const struct movement_plan *plan)
{
    int64_t time_ms = plan->movement.time_ms;
    if (!plan->movement.is_late || !ledger_has(ledger, FEATURE_REPORT_TIMES)) {
        return 0;
    }
    return !plan->effect.is_included                  ? NEVER_OBSERVED_MS
           : time_ms <= stock->observed.last_count_ms ? stock->observed.last_count_ms
           : time_ms <= stock_observed_ms(stock)      ? stock_observed_ms(stock)
                                                      : stock_basis_ms(stock);
}

/* Gives the stock level the plan's observed state, and returns the details of the movement's row.
 * observed_ms is the result of including_observation_ms. */
static struct signed_details update_observed(const struct ledger *ledger,
                                             struct stock_record *stock,
                                             const struct movement_plan *plan, int64_t observed_ms)
{
    bool is_included = observed_ms > NEVER_OBSERVED_MS;
    bool names_basis =
        is_included ||
        (observed_assumptions_differ(&stock->observed, &plan->observed) &&
         stock_basis_ms(stock) > NEVER_OBSERVED_MS && ledger_has(ledger, FEATURE_REPORT_TIMES));
    int64_t shortfall = stock->observed.shortfall;
    int64_t earlier_guesses = names_basis ? observed_net_terms(&stock->observed).guesses : 0;
    stock->observed = plan->observed;
    struct signed_details details = ledger_signed_details(ledger, stock, shortfall, observed_ms);
    if (names_basis) {
        details.basis_ms = stock_basis_ms(stock);
        details.basis_terms = observed_net_terms(&stock->observed);
        details.basis_terms.guesses |= earlier_guesses;
        details.revision =
            plan->effect.quantity - (is_included ? 0 : plan->movement.change.on_hand);
    }
    return details;
}

static void write_correction(struct ledger *ledger, struct posting correction,
                             struct stock_quantities change, struct bytes lots, int64_t time_ms,
                             int64_t observed_ms)
{
    correction.op = HISTORY_CORRECTION;
    correction.report_ms = observed_ms > NEVER_OBSERVED_MS ? observed_ms : 0;
    correction.lots = lots;
    correction.change = change;
    /* The history rows that have occurred_ms are linked in a chain. past.c searches that chain for
     * corrections, so every correction needs occurred_ms. */
    correction.occurred_ms = time_ms;
    correction.confirmed_ms = 0;
    if (!quantities_are_zero(change) || lots.len != 0) {
        ledger_apply_posting(ledger, &correction);
    }
}

void ledger_write_movement(struct ledger *ledger, const struct posting *posting,
                           const struct movement_plan *plan)
{
    struct stock_record *stock = &posting->stock->record;
    const struct stock_quantities before = stock_quantities_of(stock);
    const struct stock_quantities start = start_of_row(before, posting->change, plan->after);
    const struct stock_quantities final_correction =
        quantities_subtract(plan->after, quantities_add(start, posting->change));
    int64_t time_ms = plan->movement.time_ms;
    struct posting row = *posting;
    int64_t observed_ms = including_observation_ms(ledger, stock, plan);
    /* Corrections of lots go before a departure, and after an arrival. */
    struct bytes lots_before = {NULL, 0};
    struct bytes lots_after = {NULL, 0};
    struct bytes lot_facts = {};
    if (posting_has_lots(posting)) {
        *(posting->change.on_hand < 0 ? &lots_before : &lots_after) =
            ledger_book_lots(ledger, posting, plan);
        lot_facts = ledger_list_moved_lot_facts(ledger, posting, plan);
    }
    struct signed_details details = update_observed(ledger, stock, plan, observed_ms);
    if (details.revision != 0 && !details_show_inclusion(&details)) {
        observed_ms = details.basis_ms;
    }
    bool is_corrected = plan->after.on_hand != before.on_hand + posting->change.on_hand;

    row.more_follows = true;
    write_correction(ledger, row, quantities_subtract(start, before), lots_before, time_ms,
                     observed_ms);
    row.more_follows =
        posting->more_follows || !quantities_are_zero(final_correction) || lots_after.len != 0;
    /* A RESERVE row gets here only if it restores a hold that was released by mistake. Such a hold
     * may exceed the stock. The audit accepts the excess only in a row that has occurred_ms, so a
     * RESERVE row always gets that field. */
    bool restores_hold = posting->op == HISTORY_RESERVE;
    row.occurred_ms = plan->movement.is_late || restores_hold ? time_ms : 0;
    bool has_details = is_corrected || details_change_shortfall(&details) || details.basis_ms != 0;
    details = has_details ? details : (struct signed_details){};
    details.lot_facts = lot_facts;
    row.details = &details;
    ledger_apply_posting(ledger, &row);
    write_correction(ledger, *posting, final_correction, lots_after, time_ms, observed_ms);

    /* A late movement can reveal that a feed row, which seemed to agree with the ledger, in fact
     * differs. That row then supersedes pending adjustments, like any observation that corrects the
     * stock level. */
    if (plan->effect.promotes_feed) {
        ledger_supersede_pending(ledger, posting->stock, stock->observed.time_ms, false,
                                 posting->command);
    }
}

void ledger_post_movement(struct ledger *ledger, const struct posting *posting)
{
    const struct movement_plan plan = ledger_plan_movement(ledger, posting);
    limits_count_movement(ledger, posting, &plan);
    ledger_write_movement(ledger, posting, &plan);
}
