/*
 * lot_booking.c - applies a stock movement to the balances of its lots. See lot_movements.h.
 *
 * An "observation" is a SetStock or a physical count. A lot's quantity is the one from its newest
 * observation, plus the movements that occurred later. An observation "includes" a movement that
 * occurred earlier but is reported late. For example, a count at 10:00 includes a sale from 9:00
 * that is reported at 11:00. That sale must not reduce the stock again.
 *
 * Other terms:
 * - Arrival, departure: a movement that adds units to the stock level, or removes units from it.
 * - Marks, or marked units: units that are damaged or in inspection.
 * - Blocked lot: a lot that is recalled, expired or past its minimum shelf life.
 * - Net figure: a SetStock whose quantity excludes marked and blocked units. The ledger adds those.
 * - Unassigned units: on_hand minus the units in lots. This can be negative.
 * - Deficit, shortfall: the units by which a lot (deficit) or the whole stock level (shortfall)
 *   would be below zero.
 * - Allowance: how many units may still change without an explanation (stock/limits.h).
 * - Basis (stock_basis_ms): the observation that on_hand is based on.
 */
#include <stdlib.h>

#include "base/planted.h"
#include "commands/guard.h"
#include "commands/lots/lot_guesses.h"
#include "commands/lots/lot_movements.h"
#include "commands/lots/lot_past.h"
#include "commands/lots/lot_spelling.h"
#include "commands/stock/limits.h"
#include "numbers.h"

enum lot_inclusion lot_inclusion_of(const struct level_lots *lots, const struct level_lot *lot,
                                    const struct movement_plan *plan)
{
    const struct stock_record *stock = &lots->level->record;
    if (!plan->effect.is_included) {
        return LOT_NOT_INCLUDED;
    }
    if (plan->movement.time_ms <= lot->balance.stated_ms) {
        return LOT_INCLUDED;
    }
    bool was_left_out = (stock->observed.net_of & NET_OF_OMITTED_LOTS) != 0 ||
                        ((stock->observed.net_of & NET_OF_UNSELLABLE) != 0 &&
                         lot_was_blocked_at(lots, lot, stock_basis_ms(stock)));
    return was_left_out ? LOT_NOT_INCLUDED : LOT_INCLUDED_IN_TOTAL;
}

/* Returns whether an observation after the movement has set or reduced the number of marked units.
 * If so, it is unknown which lots the remaining marked units belong to. */
static bool were_marks_observed_later(const struct stock_record *stock,
                                      const struct movement_plan *plan)
{
    struct stock_quantities change = plan->movement.change;
    int64_t observed_ms = 0;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        const struct mark_state *state = &stock->observed.marks[i];
        observed_ms = larger(observed_ms, *quantities_mark(&change, i) != 0 ? state->stated_ms : 0);
        observed_ms = larger(observed_ms, state->assumed < 0 ? stock->observed.assumed_ms : 0);
    }
    return plan->effect.is_included && plan->movement.time_ms <= observed_ms &&
           plan->effect.marked != STOCK_UNSELLABLE(&change);
}

/* Returns the lot's balance after its part of the movement. */
static struct lot_balance balance_after(struct ledger *ledger, const struct posting *posting,
                                        const struct level_lot *lot, const struct lot_units *change,
                                        const struct movement_plan *plan)
{
    const struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    const struct stock_record *stock = &posting->stock->record;
    const struct movement *movement = &plan->movement;
    struct lot_balance balance = lot->balance;
    int64_t units = lot_inclusion_of(lots, lot, plan) != LOT_INCLUDED ? change->quantity : 0;
    if (units > 0) {
        /* Arriving units may repay the lot's deficit before they add to its quantity. If the
         * arrival occurred before the deficit was booked, all of its units can do so. Otherwise at
         * most `owed` units can. `owed` is the stock level's shortfall. For units that return to
         * their source, it also includes the amount by which the lots exceed on_hand. */
        int64_t owed =
            stock->observed.shortfall +
            (posting->returns_to_source ? larger(stock->in_lots - stock->on_hand, 0) : 0);
        bool precedes_deficit = movement->is_late && movement->time_ms <= balance.deficit_ms;
        int64_t repaid = smaller(units, balance.deficit);
        repaid = precedes_deficit ? repaid : smaller(repaid, owed);
        balance.deficit -= repaid;
        units -= repaid;
        if (balance.quantity == 0 || movement->time_ms < balance.arrived_ms) {
            balance.arrived_ms = movement->time_ms;
        }
    }
    if (balance.marked == 0 && !lot_has_unsettled_marks(&balance)) {
        balance.has_guessed_marks = 0;
    }
    int64_t marks = were_marks_observed_later(&lots->level->record, plan)
                        ? smaller(change->marked, 0)
                        : change->marked;
    if (movement->is_late && movement->time_ms <= balance.unsettled_ms) {
        int64_t cancelled = clamp(marks, 0, balance.owed_marks);
        marks -= cancelled;
        balance.owed_marks -= cancelled;
        lot_balance_settle_marks(&balance);
    }
    balance.marked += marks;
    lot_balance_add(&balance, units, ledger_now_ms(ledger));
    if (balance.unsettled_marks < 0 && ledger_has(ledger, FEATURE_OWED_MARKS)) {
        balance.owed_marks = smaller(balance.owed_marks - balance.unsettled_marks, LIMIT_QUANTITY);
        balance.unsettled_marks = 0;
    }
    return balance;
}

/* If a movement changes a lot although an observation has stated the lot since, that observation is
 * overruled. The lot then counts as stated at the stock level's basis, unless the lots differ from
 * the total: the basis may then include movements that the lot still lacks. */
static void withdraw_statement(const struct ledger *ledger, const struct posting *posting,
                               const struct movement_plan *plan, struct lot_balance *balance)
{
    struct stock_record stock = posting->stock->record;
    if (!plan->effect.is_included && plan->movement.is_late &&
        plan->movement.time_ms <= balance->stated_ms && stock.in_lots == stock.on_hand &&
        ledger_has(ledger, FEATURE_OVERRULED_LOTS)) {
        stock.observed = plan->observed;
        balance->stated_ms = smaller(balance->stated_ms, stock_basis_ms(&stock));
        balance->overruled_ms = ledger_now_ms(ledger);
    }
}

/* Returns whether the observation that includes the movement has left out the lot's units. */
static bool is_left_out(const struct level_lots *lots, const struct level_lot *lot,
                        const struct movement_plan *plan)
{
    const struct stock_record *stock = &lots->level->record;
    return (stock->observed.net_of & NET_OF_UNSELLABLE) != 0
               ? lot_was_blocked_at(lots, lot, stock_basis_ms(stock))
               : lot_inclusion_of(lots, lot, plan) == LOT_NOT_INCLUDED;
}

/* Returns how the movement changes the units of the lots that the observation left out. */
static int64_t change_of_left_out_units(struct ledger *ledger, const struct posting *posting,
                                        const struct movement_plan *plan,
                                        struct later_movements *later)
{
    const struct stock_record *stock = &posting->stock->record;
    struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    struct lot_units change;
    bool is_net = (stock->observed.net_of & NET_OF_UNSELLABLE) != 0;
    int64_t units = 0;
    for (struct reader in = reader_of(posting->lots); lot_units_next(&in, &change);) {
        const struct level_lot *lot = level_lots_get(ledger, lots, change.lot);
        const struct lot_balance after = balance_after(ledger, posting, lot, &change, plan);
        if (is_left_out(lots, lot, plan)) {
            /* For a net figure, signed_stock_move counts the marked units. */
            units +=
                is_net
                    ? lot_unmarked_before(later, &after) - lot_unmarked_before(later, &lot->balance)
                    : lot_units_before(later, &after) - lot_units_before(later, &lot->balance);
        }
    }
    return units;
}

/* Adds `change` to the units of the blocked lots that a SetStock omitted, and returns the change of
 * the stock level's quantity. The units that the SetStock reported without a lot may be the same
 * units, so the quantity includes only the larger of the two numbers. */
static int64_t change_omitted_units(struct stock_observed *observed, int64_t change)
{
    if (observed->unnamed_units == 0) {
        return change;
    }
    int64_t before = larger(observed->unnamed_units, observed->omitted_units);
    observed->omitted_units = clamp(observed->omitted_units + change, 0, LIMIT_QUANTITY);
    return larger(observed->unnamed_units, observed->omitted_units) - before;
}

/* Returns how overlap_units would differ if the movement had been reported before the net figure.
 * overlap_units counts the units that may be both marked and blocked, which the ledger added to the
 * figure only once.
 *
 * The caller adjusts the stored value by this difference. The value cannot be recomputed from
 * scratch, because the lots' expiry dates may have changed and the history may be unavailable. */
static int64_t change_of_overlap(struct ledger *ledger, const struct posting *posting,
                                 const struct movement_plan *plan, const struct signed_stock *moved,
                                 struct later_movements *later)
{
    const struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    const struct signed_stock unmoved = signed_stock_of(&posting->stock->record);
    struct unsellable_units without = {.unknown_marks = -later->marked};
    struct unsellable_units reported = without; /* likewise, but without the assumed marks */
    struct unsellable_units with = without;
    struct lot_list changes;
    bool counts_assumed = ledger_has(ledger, FEATURE_ASSUMED_OVERLAP);
    if (plan->effect.is_included) {
        lot_list_decode(&changes, posting->lots);
    } else { /* only the marks that it made the ledger assume precede the figure */
        lot_list_clear(&changes);
        with.unknown_marks -= STOCK_UNSELLABLE(&posting->change);
    }
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        reported.unknown_marks += signed_stock_reported_mark(&unmoved, i);
        without.unknown_marks +=
            counts_assumed ? unmoved.marks[i] : signed_stock_reported_mark(&unmoved, i);
        with.unknown_marks +=
            counts_assumed ? moved->marks[i] : signed_stock_reported_mark(moved, i);
    }
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        const struct lot_units *change = lot_list_find(&changes, lot->balance.lot);
        const struct lot_balance after =
            change != NULL ? balance_after(ledger, posting, lot, change, plan) : lot->balance;
        unsellable_add_lot(&without, later, &lot->balance, is_left_out(lots, lot, plan));
        unsellable_add_lot(&reported, later, &lot->balance, is_left_out(lots, lot, plan));
        unsellable_add_lot(&with, later, &after, is_left_out(lots, lot, plan));
    }
    /* The stored value lacks the marks that an undo or an earlier ledger version has assumed. */
    return unsellable_overlap(with) - clamp(unmoved.observed.overlap_units,
                                            unsellable_overlap(reported),
                                            unsellable_overlap(without));
}

/* Returns the movement's effect on the units that the observation left out and the ledger added.
 * Also updates omitted_units or overlap_units in `moved`, the stock level after the movement. */
static int64_t revise_added_units(struct ledger *ledger, const struct posting *posting,
                                  struct movement_plan *plan, struct signed_stock *moved)
{
    struct stock_observed *observed = &moved->observed;
    struct later_movements later;
    /* Unavailable history must not cause a refusal. In that case `later` is empty, so the current
     * balances are used. */
    plan->lacks_history =
        ledger_load_later_movements(ledger, ledger_load_lots(ledger, posting->stock),
                                    stock_basis_ms(&posting->stock->record), (struct row_link){0},
                                    &later) != NULL;
    int64_t change =
        plan->effect.is_included ? change_of_left_out_units(ledger, posting, plan, &later) : 0;
    if ((observed->net_of & NET_OF_UNSELLABLE) == 0) {
        return change_omitted_units(observed, change);
    }
    change += observed->overlap_units;
    int64_t overlap =
        observed->overlap_units + change_of_overlap(ledger, posting, plan, moved, &later);
    /* The overlap can have grown unnoticed, when the ledger forgot the lots of some marks. */
    plan->guesses_total = overlap < 0;
    observed->overlap_units = clamp(overlap, 0, LIMIT_QUANTITY);
    return change - observed->overlap_units;
}

int64_t ledger_overlooked_units(struct ledger *ledger, const struct posting *posting,
                                const struct movement_plan *plan)
{
    const struct stock_observed *observed = &posting->stock->record.observed;
    int64_t time_ms = plan->movement.time_ms;
    if (!plan->effect.is_included || posting->change.on_hand <= 0 ||
        time_ms > smaller(observed->assumed_ms, observed->lots_ms)) {
        return 0;
    }
    struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    struct lot_units change;
    int64_t units = 0;
    for (struct reader in = reader_of(posting->lots); lot_units_next(&in, &change);) {
        if (lot_was_blocked_since(ledger, lots, level_lots_get(ledger, lots, change.lot),
                                  time_ms)) {
            units += change.quantity - change.marked;
        }
    }
    return units;
}

int64_t ledger_plan_lots(struct ledger *ledger, const struct posting *posting,
                         struct movement_plan *plan, struct signed_stock *moved)
{
    const struct stock_record *stock = &posting->stock->record;
    struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    struct lot_units change;
    if (!plan->effect.is_included) {
        bool changes_overlap = (stock->observed.net_of & NET_OF_UNSELLABLE) != 0 &&
                               observed_assumptions_differ(&stock->observed, &moved->observed) &&
                               ledger_has(ledger, FEATURE_ASSUMED_OVERLAP);
        return changes_overlap ? revise_added_units(ledger, posting, plan, moved) : 0;
    }
    /* plan->reassignable is the number of units that may enter or leave lots without using the
     * allowance. It starts as the larger of two numbers: the units that explain a difference found
     * by the observation, and the units that bring `unassigned` closer to 0. */
    int64_t explained =
        limits_explained_units(stock, posting->change.on_hand, plan->movement.time_ms);
    int64_t unassigned = stock->on_hand - stock->in_lots;
    plan->reassignable = larger(explained, posting->change.on_hand > 0 ? unassigned : -unassigned);
    bool has_left_out_lot = false;
    for (struct reader in = reader_of(posting->lots); lot_units_next(&in, &change);) {
        const struct level_lot *lot = level_lots_get(ledger, lots, change.lot);
        has_left_out_lot = has_left_out_lot || is_left_out(lots, lot, plan);
        /* For a blocked lot, do not let `unassigned` raise plan->reassignable. This prevents two
         * abuses:
         * - Any client can make `unassigned` negative by naming an empty lot. The client could then
         *   take that many units out of a recalled lot.
         * - A false return could move all unassigned units into the blocked lot. */
        if ((posting->change.on_hand < 0 || posting->op == HISTORY_RETURN) &&
            lot_is_blocked(ledger, lots, lot)) {
            plan->reassignable = explained;
        }
    }
    bool may_change_overlap =
        (stock->observed.net_of & NET_OF_UNSELLABLE) != 0 &&
        (stock->observed.overlap_units != 0 || quantities_have_marks(posting->change));
    int64_t left_out = has_left_out_lot || may_change_overlap
                           ? revise_added_units(ledger, posting, plan, moved)
                           : 0;
    /* Units that change the stock level's quantity may also change their lot without using the
     * allowance. */
    if (stock->observed.unnamed_units != 0) {
        plan->reassignable += larger(left_out, 0);
    }
    plan->reassignable += larger(
        posting->change.on_hand > 0 ? plan->effect.quantity : -plan->effect.quantity - left_out, 0);
    return left_out;
}

/*
 * Limits the units that enter or leave a lot without changing on_hand. Such a change can take units
 * out of a recall, or make good stock count as blocked. The first *exempt units are free, and are
 * subtracted from *exempt. The others use the allowance.
 *
 * Returns the part of `change` that the caller must not book to the lot. For an order's movement,
 * this is the part beyond the allowance. Leaving it out keeps the order from being refused. For
 * other movements, or if `must_book` is set, returns 0 even if the allowance is exceeded.
 */
static int64_t limit_reassignment(struct ledger *ledger, const struct posting *posting,
                                  int64_t change, bool must_book, int64_t *exempt)
{
    int64_t unmatched = larger(llabs(change) - *exempt, 0);
    int64_t excess = 0;
    *exempt = larger(*exempt - llabs(change), 0);
    if (history_op_is_of_order(posting->op) && !must_book) {
        excess = larger(
            unmatched - limits_allowance_left(ledger, posting->command, &posting->stock->record),
            0);
    }
    if (excess != 0) {
        ledger_note_lots(ledger, LOT_NOTE_UNCHANGED);
    }
    int64_t sign = change < 0 ? -1 : 1;
    limits_count_unmatched(ledger, posting->command, posting->stock, sign * (unmatched - excess));
    return sign * excess;
}

/* Sets has_guessed_marks in each lot whose number of marked units is uncertain:
 * - If the ledger had to guess the lot of marked units, that lot is uncertain.
 * - If the movement removes marks without naming their lot, every lot with marks is uncertain. The
 *   same holds if the movement adds marks late, and such a removal was booked in the meantime. */
static void flag_guessed_marks(struct ledger *ledger, const struct posting *posting,
                               const struct movement *movement)
{
    struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    struct lot_units change;
    bool is_unnamed =
        removes_unnamed_marks(posting->change, posting->lots) ||
        (movement->is_late && STOCK_UNSELLABLE(&posting->change) > 0 && posting->lots.len != 0 &&
         posting->stock->found &&
         ledger_removed_unnamed_marks_since(ledger, posting->stock, movement->time_ms));
    for (struct reader in = reader_of(posting->lots); lot_units_next(&in, &change);) {
        if (change.is_assumed != 0 && change.marked != 0) {
            level_lots_get(ledger, lots, change.lot)->balance.has_guessed_marks = 1;
        }
    }
    for (struct level_lot *lot = lots->first; lot != NULL && is_unnamed; lot = lot->next) {
        if (lot->balance.marked != 0) {
            lot->balance.has_guessed_marks = 1;
            lot->is_balance_changed = true;
        }
    }
}

/* Adds a note to the command's result for each effect on the lot that the client may not expect. */
static void note_surprises(struct ledger *ledger, const struct posting *posting,
                           const struct level_lot *lot, const struct lot_balance *after)
{
    if (after->quantity < lot->balance.quantity &&
        after->unsettled_marks > larger(lot->balance.unsettled_marks, 0)) {
        ledger_note_lots(ledger, LOT_NOTE_MARKS_REMAIN);
    }
    if (after->deficit > lot->balance.deficit) {
        ledger_note_lots(ledger, LOT_NOTE_DEFICIT);
    }
    if (after->quantity > lot->balance.quantity && posting->op != HISTORY_RETURN &&
        lot_is_blocked(ledger, ledger_load_lots(ledger, posting->stock), lot)) {
        ledger_note_lots(ledger, LOT_NOTE_BLOCKED_RECEIPT);
    }
    if (after->quantity > lot->balance.quantity) {
        ledger_note_lot_gain(ledger, ledger_load_lots(ledger, posting->stock), lot,
                             posting->command->approved_by.len != 0);
    }
}

struct bytes ledger_book_lots(struct ledger *ledger, const struct posting *posting,
                              const struct movement_plan *plan)
{
    struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    /* For each lot, the correction that cancels the part of the movement that is not applied. */
    struct lot_list corrections;
    struct lot_units change;
    /* A return can add units to a lot without raising on_hand, because it first repays any
     * shortfall. Only the units that do raise on_hand are exempt from the allowance. */
    bool is_plain_return = posting->op == HISTORY_RETURN && !plan->effect.is_included;
    int64_t exempt =
        is_plain_return ? plan->after.on_hand - posting->stock->record.on_hand : plan->reassignable;
    bool is_late_departure = plan->effect.is_included && posting->change.on_hand < 0;
    /* The observation reported some units without a lot (unnamed_units). The movement may assign
     * those units to a lot that the observation omitted. */
    bool may_be_unnamed = plan->effect.is_included && plan->observed.unnamed_units != 0;
    /* True if a departure lowers the quantity by less than its full amount. The ledger has then
     * assumed that a net figure had already left out the departing marked units. */
    bool is_assumed_left_out =
        !plan->effect.is_included && posting->change.on_hand < smaller(plan->effect.quantity, 0);
    if (is_assumed_left_out) {
        exempt = larger(-plan->effect.quantity, 0);
    }
    lot_list_clear(&corrections);
    for (struct reader in = reader_of(posting->lots); lot_units_next(&in, &change);) {
        struct level_lot *lot = level_lots_get(ledger, lots, change.lot);
        struct lot_balance after = balance_after(ledger, posting, lot, &change, plan);
        enum lot_inclusion inclusion = lot_inclusion_of(lots, lot, plan);
        int64_t unapplied = inclusion == LOT_INCLUDED ? change.quantity : 0;
        if (inclusion == LOT_INCLUDED_IN_TOTAL || is_plain_return || is_assumed_left_out ||
            is_late_departure || may_be_unnamed) {
            /* A return must be booked to its blocked lot, because otherwise the units would become
             * sellable once the shortfall ends. */
            bool must_book = is_plain_return && lot_is_blocked(ledger, lots, lot);
            int64_t excess = limit_reassignment(
                ledger, posting, after.quantity - lot->balance.quantity, must_book, &exempt);
            lot_balance_add(&after, -excess, ledger_now_ms(ledger));
            unapplied += excess;
        }
        if (is_late_departure && lot_is_blocked(ledger, lots, lot)) {
            /* Limit the growth of the deficit too. A deficit absorbs later arrivals, so it also
             * keeps units out of the blocked lot. */
            int64_t excess = limit_reassignment(
                ledger, posting, lot->balance.deficit - after.deficit, false, &exempt);
            after.deficit += excess;
            unapplied += excess;
        }
        lot_list_item(&corrections, change.lot)->quantity -= unapplied;
        note_surprises(ledger, posting, lot, &after);
        if (change.quantity != 0) {
            withdraw_statement(ledger, posting, plan, &after);
        }
        lot->balance = after;
        lot->is_balance_changed = true;
    }
    ledger_assign_sales_to_receipt(ledger, posting, plan, &corrections);
    if (plan->lacks_history) {
        ledger_note_lots(ledger, LOT_NOTE_NO_HISTORY);
    }
    flag_guessed_marks(ledger, posting, &plan->movement);
    if (were_marks_observed_later(&posting->stock->record, plan)) {
        level_lots_forget_marks(lots, -plan->effect.marked);
    }
    ledger_report_lots(ledger, posting->stock->key, posting->lots);
    return lot_list_encode(ledger, &corrections);
}

/* Refuses a sale of blocked lots, or reports it with an event if it is forced. Also refuses to let
 * blocked units in transit be promised to customers. */
static void check_blocked_lots(struct ledger *ledger, const struct posting *posting)
{
    const struct stock_key level = posting->stock->key;
    struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    struct lot_list blocked;
    struct lot_units change;
    lot_list_clear(&blocked);
    for (struct reader in = reader_of(posting->lots); lot_units_next(&in, &change);) {
        if (lot_is_blocked(ledger, lots, level_lots_get(ledger, lots, change.lot))) {
            *lot_list_item(&blocked, change.lot) = change;
        }
    }
    if (blocked.count == 0 || PLANTED(BLOCKED_LOT_SHIPS)) {
        return;
    }
    bool is_sale = posting->op == HISTORY_DEDUCT;
    if (is_sale && posting->command->force) {
        ledger_note_lots(ledger, LOT_NOTE_BLOCKED_SALE);
        ledger_record_blocked_sale(ledger, posting, lot_list_encode(ledger, &blocked));
        return;
    }
    const struct level_lot *lot = level_lots_get(ledger, lots, blocked.items[0].lot);
    ledger_refuse(ledger,
                  (struct ledger_failed_line){level.sku, level.warehouse,
                                              -blocked.items[0].quantity, 0, LEDGER_LOT_BLOCKED},
                  LOT_FORMAT " is %s; %s", LOT_ARGUMENTS(level.sku, lot->balance.lot),
                  lot_is_recalled(&lot->record) ? "recalled"
                                                : "expired or past its minimum shelf life",
                  is_sale ? "name another lot, or set force if the units have already left"
                          : "omit expected_at, which would promise its units to customers");
}

/* Returns by how many units `blocked` exceeds the unmarked units on hand, or 0. */
static int64_t missing_blocked_units(const struct stock_record *stock)
{
    return larger(stock->blocked - STOCK_SELLABLE(stock), 0);
}

void ledger_post_with_lots(struct ledger *ledger, const struct posting *posting)
{
    const struct stock_record *stock = &posting->stock->record;
    const struct stock_key level = posting->stock->key;
    struct posting chosen = *posting;
    if (posting->change.on_hand > 0) {
        ledger_choose_arriving_lots(ledger, &chosen, (struct units_away){.source = level});
        ledger_post_movement(ledger, &chosen);
        return;
    }
    ledger_choose_departing_lots(ledger, &chosen);
    /* The command may have skipped its stock check because an observation includes the movement.
     * But if the observation left the lot out, the movement does reduce the stock. It is then
     * refused below if it takes units that orders hold. */
    bool is_unchecked = posting->change.on_hand < 0 && !posting->command->force &&
                        ledger_movement_is_included(ledger, posting->command, stock);
    int64_t missing = missing_blocked_units(stock);
    int64_t overcommitted = stock_overcommitted(stock);
    ledger_post_movement(ledger, &chosen);
    if (posting->departure != NULL) {
        /* If blocked units left but their lot was not reduced, they could arrive elsewhere as
         * sellable. Count them like marked units, so that such an arrival uses the allowance. */
        posting->departure->marked += larger(missing_blocked_units(stock) - missing, 0);
    }
    if (posting->op == HISTORY_DEDUCT || posting->command->expected_at_ms != 0) {
        check_blocked_lots(ledger, &chosen);
    }
    if (is_unchecked && stock_overcommitted(stock) > overcommitted) {
        ledger_refuse(
            ledger,
            (struct ledger_failed_line){level.sku, level.warehouse, -posting->change.on_hand, 0,
                                        LEDGER_INSUFFICIENT_STOCK},
            "orders hold the units of " STOCK_KEY_FORMAT "; set force if they have already left",
            STOCK_KEY_ARGUMENTS(level));
    }
}
