/*
 * arrival.c - records units that enter a stock level, and accounts for any stock that moving them
 * created or destroyed.
 *
 * Terms used here:
 * - Arrival: units enter a stock level, because an order is returned or a transfer is received.
 * - Departure: the earlier sale or shipment in which the same units left their source.
 * - Observation: a report of the units on hand at a given time, such as a stocktake. It sets the
 *   recorded quantity.
 * - Offset: a departure or arrival is offset if an observation already includes it. Recording it
 *   then leaves the quantity unchanged.
 * - Unmatched: units are unmatched if their departure or their arrival changed the recorded
 *   quantity, but not both. Each stock level has a limited allowance of such units (limits.h).
 * - Shortfall: the amount by which the recorded quantity is below zero.
 * - Debt (`owed`): the shortfall that one departure caused. A later observation sets a new
 *   quantity, and so cancels the debt.
 * - Marked: recorded as damaged or in inspection, and therefore not sellable.
 *
 * For example, a count at 10:00 finds no difference. At 11:00, a client reports a sale of 2 units
 * at 9:00, which is therefore offset. If the 2 units are returned at 12:00, they raise the recorded
 * quantity, and are unmatched. Had the count found the 2 units missing, the sale would explain that
 * difference, and they would be matched.
 *
 * departure.unmatched counts the units that are still away and did not lower on_hand when they
 * left. They were either offset or became a debt.
 */
#include "commands/stock/arrival.h"

#include <assert.h>

#include "commands/command_lines.h"
#include "commands/guard.h"
#include "commands/lots/lot_movements.h"
#include "commands/stock/departure.h"
#include "commands/stock/limits.h"

static void remove_unmatched(struct departure *departure, int64_t units)
{
    assert(units >= 0 && units <= departure->unmatched);
    departure->unmatched -= units;
    departure_cap_debt(departure, departure->unmatched);
}

/* Returns the units that have left without lowering the source's recorded quantity. A debt did
 * lower that quantity (below zero), so it is excluded unless an observation has cancelled it. */
static int64_t units_off_the_books(const struct departure *departure,
                                   const struct stock_record *source)
{
    return departure->unmatched - departure_maximum_debt(departure, source);
}

void ledger_count_destroyed(struct ledger *ledger, const struct ledger_command *command,
                            struct departure *departure, struct stock_key source, int64_t units)
{
    int64_t exempt =
        smaller(units, units_off_the_books(departure, &ledger_load_stock(ledger, source)->record));
    remove_unmatched(departure, smaller(units, departure->unmatched));
    limits_count_adjustment(ledger, command, source, exempt - units);
}

int64_t ledger_destroyed_ms(const struct ledger *ledger, const struct ledger_command *command,
                            int64_t left_ms)
{
    int64_t stated_ms =
        command->occurred_at_ms != 0 ? command->occurred_at_ms : command->pending_since_ms;
    if (stated_ms == 0 || !ledger_has(ledger, FEATURE_REPORT_TIMES)) {
        return 0;
    }
    int64_t time_ms = larger(stated_ms, left_ms);
    return time_ms < ledger_now_ms(ledger) ? time_ms : 0;
}

static bool is_at_source(const struct arrival *arrival)
{
    return arrival->source.warehouse == arrival->posting.stock->key.warehouse;
}

/* Posts discarded units as two rows: an arrival of damaged units, and their write-off. The rows
 * cancel each other, so they repay no shortfall, and their time matters only to reports. */
static void post_discarded(struct ledger *ledger, const struct arrival *arrival,
                           struct posting posting, int64_t units)
{
    bool has_left_here = arrival->departure != nullptr && is_at_source(arrival);
    int64_t left_ms = has_left_here ? arrival->departure->first_ms : 0;
    posting.occurred_ms = 0;
    posting.report_ms = ledger_destroyed_ms(ledger, posting.command, left_ms);
    posting.change = (struct stock_quantities){.on_hand = units, .damaged = units};
    ledger_apply_posting(ledger, &posting);
    posting.op = HISTORY_WRITE_OFF;
    posting.lots = lot_list_negate(ledger, posting.lots);
    posting.change = (struct stock_quantities){.on_hand = -units, .damaged = -units};
    ledger_apply_posting(ledger, &posting);
}

static void set_units(struct arrival *arrival, int64_t units)
{
    arrival->posting.change = (struct stock_quantities){.on_hand = units};
    condition_add_units(&arrival->posting.change, arrival->condition, units);
}

/* ---- matching an arrival with its departure ---- */

/* The result of comparing an arrival with its departure. The members from `created` to `unmarked`
 * are charged to the allowance for unmatched units. */
struct match {
    struct departure departure; /* the departure record, updated for this arrival */
    /* Units that an observation found as a surplus, and that this arrival now explains. */
    int64_t explained;
    /* Units whose arrival raises the recorded quantity, although their departure did not lower
     * it. */
    int64_t created;
    /* Units whose departure lowered the recorded quantity, although their arrival does not raise
     * it. */
    int64_t destroyed;
    /* Units that were offset on both departure and arrival, but arrive with a mark. They reduce the
     * sellable units. */
    int64_t marked;
    /* Units whose return is dated before the order's last departure. They are at risk, because an
     * observation made between those two times may still be reported. That observation would offset
     * the return but not the sale, and the units would vanish from the recorded quantity. */
    int64_t early;
    /* Marked units whose return only repays a shortfall, and adds nothing to on_hand. More units
     * are then marked than are on hand, so part of the next delivery would become unsellable. */
    int64_t hidden;
    /* Units that were marked at the source, but were forced to leave as sellable and arrive
     * elsewhere as sellable. */
    int64_t unmarked;
};

/* Updates departure->marked, the number of marked units that were forced to leave as sellable.
 * Returns how many of those units become sellable stock through this arrival. `restocked` is the
 * number of arriving units that changed the recorded quantity on both departure and arrival. */
static int64_t match_marked_units(const struct arrival *arrival, struct departure *departure,
                                  int64_t restocked)
{
    int64_t still_away = arrival->away - arrival->posting.change.on_hand - departure->unmatched;
    int64_t marked = smaller(departure->marked, still_away + restocked);
    if (is_at_source(arrival) || quantities_have_marks(arrival->posting.change)) {
        departure->marked = larger(marked - restocked, 0);
        return 0;
    }
    departure->marked = smaller(marked, still_away);
    return marked - departure->marked;
}

static struct match match_with_departure(struct ledger *ledger, const struct arrival *arrival,
                                         const struct movement_plan *plan)
{
    const struct stock_record *stock = &arrival->posting.stock->record;
    const struct stock_record *source = &ledger_load_stock(ledger, arrival->source)->record;
    struct match match = {.departure = *arrival->departure};
    bool is_observed_since_departure = stock_shortfall_basis_ms(source) >= match.departure.first_ms;
    if (!is_observed_since_departure && arrival->posting.op == HISTORY_RETURN &&
        match.departure.unmatched != 0) {
        /* Treat all unmatched units as debt. Only an observation after the sale could offset them,
         * and the source has none. If it once had one, that observation was undone, and the sale
         * has lowered the recorded quantity after all. */
        match.departure.owed = match.departure.unmatched;
        match.departure.owed_ms = match.departure.first_ms;
    }
    /* The arriving units consist of `added` units, which raise the recorded quantity, and `offset`
     * units, which do not. `left_the_books` is the number of units that lowered the source's
     * quantity when they left, and had not arrived before this command. */
    int64_t units = arrival->posting.change.on_hand;
    int64_t added = clamp(plan->effect.quantity, 0, units);
    int64_t offset = units - added;
    int64_t left_the_books = arrival->away - match.departure.unmatched;

    /* Units whose departure and arrival were both offset are matched. */
    int64_t both_offset = smaller(offset, units_off_the_books(&match.departure, source));
    remove_unmatched(&match.departure, both_offset);
    int64_t only_arrival_offset = offset - both_offset;
    remove_unmatched(&match.departure, larger(only_arrival_offset - left_the_books, 0));
    left_the_books = larger(left_the_books - only_arrival_offset, 0);
    /* Units cannot return to their source before they left it. A return can therefore explain a
     * surplus only if the surplus was observed after the departure. */
    int64_t arrived_ms = plan->movement.time_ms;
    if (is_at_source(arrival)) {
        arrived_ms = larger(arrived_ms, match.departure.last_ms);
    }
    match.explained = limits_explained_units(stock, only_arrival_offset, arrived_ms);
    match.destroyed = only_arrival_offset - match.explained;
    match.marked = larger(smaller(plan->effect.marked, offset) - only_arrival_offset, 0);

    /* Units are also matched if they repay the debt of their own departure. That debt is read from
     * the departure record, because other orders may have changed the stock level's shortfall
     * since. */
    int64_t repayable =
        is_at_source(arrival) ? departure_minimum_debt(&match.departure, source) : 0;
    int64_t repaid = smaller(added, repayable);
    match.departure.owed_last = larger(match.departure.owed_last - repaid, 0);
    match.departure.owed -= repaid;
    remove_unmatched(&match.departure, repaid);

    match.created = larger(added - repaid - left_the_books, 0);
    remove_unmatched(&match.departure, match.created);
    match.unmarked = match_marked_units(arrival, &match.departure, added - repaid - match.created);
    if (arrival->posting.op == HISTORY_RETURN && plan->movement.is_late &&
        plan->movement.time_ms < match.departure.last_ms) {
        match.early = added - match.created;
    }
    if (arrival->posting.op == HISTORY_RETURN) {
        match.hidden =
            clamp(observed_hidden_marks(&plan->observed) - observed_hidden_marks(&stock->observed),
                  0, repaid);
    }
    assert(match.departure.unmatched <= arrival->away - units);
    return match;
}

/* Charges the unmatched units to the allowance of the stock level that they affect. Destroyed units
 * are charged to the source, and all others to the target. */
static void charge_unmatched(struct ledger *ledger, const struct arrival *arrival,
                             const struct match *match)
{
    const struct ledger_command *command = arrival->posting.command;
    struct stock_slot *target = arrival->posting.stock;
    *arrival->departure = match->departure;
    limits_use_explanation(&target->record, match->explained);
    limits_count_unmatched(ledger, command, target, match->created + match->unmarked);
    limits_count_unmatched(ledger, command, target, -match->marked - match->early - match->hidden);
    if (match->destroyed != 0) {
        struct stock_slot *source = ledger_load_stock(ledger, arrival->source);
        limits_count_unmatched(ledger, command, source, -match->destroyed);
        ledger_save_stock_bookkeeping(ledger, source);
    }
}

/* ---- arrivals ---- */

/* Moves the arrival to the time of the departure, if the units would otherwise come back to their
 * stock level before they left it. */
static void keep_after_departure(struct ledger *ledger, struct arrival *arrival)
{
    struct posting *posting = &arrival->posting;
    if (is_at_source(arrival) && ledger_is_backdated(ledger, posting->command) &&
        posting->command->occurred_at_ms != 0 &&
        posting->command->occurred_at_ms < arrival->departure->first_ms) {
        posting->occurred_ms = arrival->departure->first_ms;
        if (ledger->result->message == NULL) {
            ledger->result->message =
                "occurred_at is before the units left, so the time of their departure was used";
        }
    }
}

/* Discards the unmatched units of a return that exceed the allowance, and returns their number.
 * This lets the ledger record a return that would otherwise create or mark too many units. */
static int64_t discard_excess(struct ledger *ledger, struct arrival *arrival,
                              const struct match *match)
{
    const struct posting *posting = &arrival->posting;
    const struct stock_key level = posting->stock->key;
    int64_t units = posting->change.on_hand;
    int64_t left = limits_allowance_left(ledger, posting->command, &posting->stock->record);
    int64_t excess = clamp(match->created + match->marked - left, 0, arrival->departure->unmatched);
    if (excess == 0) {
        return 0;
    }
    struct posting discarded = *posting;
    discarded.lots = lot_list_split(ledger, &arrival->posting.lots, units - excess);
    discarded.more_follows = posting->more_follows || excess < units;
    post_discarded(ledger, arrival, discarded, excess);
    remove_unmatched(arrival->departure, excess);
    arrival->away -= excess;
    set_units(arrival, units - excess);
    ledger_add_failed_line(ledger, ledger->result,
                           (struct ledger_failed_line){level.sku, level.warehouse, units,
                                                       units - excess, LEDGER_LIMIT_EXCEEDED});
    ledger->result->message =
        "the return was recorded, but some units were not restocked, because their sale had not "
        "lowered on_hand; if they are on the shelf, count the stock level";
    return excess;
}

/* Refuses a receipt that precedes both its shipment and an observation of its destination. One of
 * the two times is wrong. If it is the receipt's, the units would vanish from both warehouses. */
static void check_receipt_time(struct ledger *ledger, const struct arrival *arrival,
                               const struct movement_plan *plan)
{
    const struct ledger_command *command = arrival->posting.command;
    if (command->kind == LEDGER_RECEIVE_TRANSFER && command->occurred_at_ms != 0 &&
        plan->effect.is_included && plan->movement.time_ms < arrival->departure->first_ms &&
        ledger_has(ledger, FEATURE_RECEIPT_FOLLOWS_SHIPMENT)) {
        ledger_refuse(ledger, refusal_of(arrival->source, LEDGER_TIME_OUT_OF_RANGE),
                      "occurred_at is before the shipment, and " STOCK_KEY_FORMAT
                      " has been set or counted since, so the units would vanish. If they arrived "
                      "later, send that time or none. If the shipment's time is the wrong one, "
                      "omit occurred_at, and then count the stock level",
                      STOCK_KEY_ARGUMENTS(arrival->posting.stock->key));
    }
}

static void post_from_source(struct ledger *ledger, struct arrival *arrival)
{
    keep_after_departure(ledger, arrival);
    struct movement_plan plan = ledger_plan_movement(ledger, &arrival->posting);
    check_receipt_time(ledger, arrival, &plan);
    struct match match = match_with_departure(ledger, arrival, &plan);
    if (arrival->posting.op == HISTORY_RETURN && discard_excess(ledger, arrival, &match) != 0) {
        if (arrival->posting.change.on_hand == 0) {
            return;
        }
        plan = ledger_plan_movement(ledger, &arrival->posting);
        match = match_with_departure(ledger, arrival, &plan);
    }
    charge_unmatched(ledger, arrival, &match);
    ledger_write_movement(ledger, &arrival->posting, &plan);
}

/* Posts a supplier's delivery, which has no departure. If large deliveries need approval, the units
 * are charged to the adjustment limit. */
static void post_from_outside(struct ledger *ledger, const struct posting *posting)
{
    if (ledger->state.settings.larger_deliveries_wait != 0) {
        limits_count_adjustment(ledger, posting->command, posting->stock->key,
                                posting->change.on_hand);
    }
    ledger_post(ledger, posting);
}

/* Describes the units that have left and not yet arrived, for choosing the arrival's lots. */
static struct units_away units_away_of(struct ledger *ledger, const struct arrival *arrival)
{
    if (arrival->departure == NULL) {
        return (struct units_away){.source = arrival->posting.stock->key};
    }
    struct units_away away = {.source = arrival->source,
                              .units = arrival->away,
                              .since_ms = arrival->departure->first_ms,
                              .has_unlisted_lots = arrival->departure->has_unlisted_lots != 0};
    if (!is_at_source(arrival)) {
        /* The departure may have left the source with a shortfall, or with marked or blocked units
         * that are no longer there. An arrival in another warehouse corrects none of this, so all
         * such units count as off the books. */
        away.off_the_books = arrival->departure->unmatched + arrival->departure->marked;
    } else if (arrival->departure->unmatched != 0) {
        away.off_the_books = units_off_the_books(arrival->departure,
                                                 &ledger_load_stock(ledger, away.source)->record);
    }
    return away;
}

void ledger_post_arrival(struct ledger *ledger, struct arrival arrival)
{
    const struct ledger_command *command = arrival.posting.command;
    int64_t units = arrival.posting.change.on_hand;
    assert(units > 0 && !quantities_have_marks(arrival.posting.change));
    set_units(&arrival, units);
    arrival.posting.returns_to_source = arrival.departure != NULL && is_at_source(&arrival);
    /* For a delivery from outside that is not discarded, ledger_post chooses the lots. */
    if (command->discard || arrival.departure != NULL) {
        ledger_choose_arriving_lots(ledger, &arrival.posting, units_away_of(ledger, &arrival));
    }
    if (command->discard) {
        if (arrival.departure != NULL) {
            ledger_count_destroyed(ledger, command, arrival.departure, arrival.source, units);
        }
        post_discarded(ledger, &arrival, arrival.posting, units);
    } else if (arrival.departure == NULL) {
        post_from_outside(ledger, &arrival.posting);
    } else if (ledger_has(ledger, FEATURE_SIGNED_STOCK)) {
        post_from_source(ledger, &arrival);
    } else {
        ledger_post(ledger, &arrival.posting);
    }
}
