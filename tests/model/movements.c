/*
 * movements.c - booking a movement from ledger version 5 on. The ledger takes a shortcut for
 * movements that are on time and fit; the model sends every one through the signed quantity.
 */
#include <stdlib.h>

#include "base/limits.h"
#include "lots.h"
#include "state.h"

/* ---- times ---- */

bool movements_is_backdated(const struct model *model, const struct ledger_command *command)
{
    if (command == NULL || (command->discard && command->kind != LEDGER_MARK_STOCK)) {
        return false;
    }
    return command->pending_since_ms != 0 ||
           (command->occurred_at_ms != 0 && command->occurred_at_ms < model->time_ms);
}

int64_t movements_destroyed_ms(const struct model *model, const struct ledger_command *command,
                               int64_t left_ms)
{
    int64_t time_ms = command->occurred_at_ms;
    if (time_ms == 0) {
        time_ms = command->pending_since_ms;
    }
    return time_ms != 0 && time_ms < model->time_ms && left_ms < model->time_ms
               ? greater(time_ms, left_ms)
               : 0;
}

int64_t movements_after_observation(const struct stock_record *now, int64_t booked_ms)
{
    return booked_ms + (booked_ms == stock_basis_ms(now));
}

int64_t movements_time(const struct model *model, const struct ledger_command *command,
                       struct bytes sku, uint32_t warehouse)
{
    const struct stock_record now = state_record(model, sku, warehouse);
    if (!movements_is_backdated(model, command)) {
        return movements_after_observation(&now, model->time_ms);
    }
    return command->occurred_at_ms != 0
               ? command->occurred_at_ms
               : movements_after_observation(&now, command->pending_since_ms);
}

/* ---- the outcome ---- */

struct outcome movements_foresee(struct model *model, const struct booking *booking)
{
    struct moved by = booking->by;
    int64_t time_ms = by.occurred_ms != 0 ? by.occurred_ms
                                          : movements_time(model, booking->command, booking->sku,
                                                           booking->warehouse);
    by.occurred_ms = time_ms < model->time_ms ? time_ms : 0;
    if (by.occurred_ms != 0) {
        cutoffs_apply(model, booking->sku, booking->warehouse, time_ms);
    }
    const struct stock_record now = state_record(model, booking->sku, booking->warehouse);
    struct balance balance = balance_of(&now);
    struct outcome outcome = {.time_ms = lesser(time_ms, model->time_ms),

                              .allowance =
                                  now.version != 0 ? now.allowance : model->first_allowance};
    outcome.effect = balance_move(&balance, &by, booking->command->approved_by.len != 0);
    lots_restore_marks(model, booking, &balance, &outcome);
    int64_t unseen = lots_foresee(model, booking, &balance, &outcome);
    balance.quantity += unseen;
    outcome.effect.quantity += unseen;
    /* Version 4 could leave units on hand beside a shortfall. Only an arrival repays it. */
    int64_t repaid = lesser(greater(outcome.effect.quantity, 0), now.observed.shortfall);
    outcome.shown = balance_show(&balance, now.observed.shortfall - repaid, model->time_ms);
    outcome.observed = balance.observed;
    if (now.version == 0) {
        outcome.observed.time_ms = NEVER_OBSERVED_MS;
    }
    return outcome;
}

/* ---- the rows ---- */

static bool is_possible(struct moved units)
{
    return units.damaged >= 0 && units.inspection >= 0 && balance_sellable(units) >= 0 &&
           units.on_hand <= LIMIT_QUANTITY;
}

static bool can_start_at(struct moved start, struct moved by)
{
    return is_possible(start) && is_possible(balance_add(start, 1, by));
}

/* Adds to `start` what the movement takes and does not find there. */
static struct moved topped_up(struct moved start, struct moved by)
{
    start.damaged = greater(start.damaged, -by.damaged);
    start.inspection = greater(start.inspection, -by.inspection);
    int64_t sellable_needed = greater(-balance_sellable(by), 0);
    start.on_hand = greater(start.on_hand, start.damaged + start.inspection + sellable_needed);
    return start;
}

/* The movement's own row shows the whole movement. Returns the quantities at which it begins. */
static struct moved start_of_row(struct moved before, struct moved by, struct moved after)
{
    const struct moved backwards = balance_add(after, -1, by);
    if (is_possible(backwards) &&
        (backwards.on_hand > before.on_hand || !can_start_at(before, by))) {
        return backwards;
    }
    return can_start_at(topped_up(before, by), by) ? topped_up(before, by)
                                                   : topped_up((struct moved){0}, by);
}

/* The first observation that the stock level remembers and that saw a late movement. */
static int64_t first_to_see(const struct stock_record *now, const struct outcome *outcome)
{
    const int64_t known[] = {now->observed.last_count_ms, stock_observed_ms(now),
                             stock_basis_ms(now)};
    int64_t first_ms = 0;
    for (int i = 0; i < 3 && outcome->effect.was_seen; i++) {
        if (known[i] >= outcome->time_ms && (first_ms == 0 || known[i] < first_ms)) {
            first_ms = known[i];
        }
    }
    return first_ms > NEVER_OBSERVED_MS ? first_ms : 0;
}

void movements_write(struct model *model, const struct booking *booking, struct outcome *outcome)
{
    const struct stock_record now = state_record(model, booking->sku, booking->warehouse);
    const struct moved start = start_of_row(balance_visible(&now), booking->by, outcome->shown);
    struct moved rows[] = {
        balance_add(start, -1, balance_visible(&now)),
        booking->by,
        balance_add(outcome->shown, -1, balance_add(start, 1, booking->by)),
    };
    const struct mark_state *marks = outcome->observed.marks;
    bool assumes = marks[DAMAGED].assumed != now.observed.marks[DAMAGED].assumed ||
                   marks[INSPECTION].assumed != now.observed.marks[INSPECTION].assumed;
    bool was_seen = first_to_see(&now, outcome) != 0;
    bool names_basis = model_version(model) >= 8 &&
                       (was_seen || (assumes && stock_basis_ms(&now) > NEVER_OBSERVED_MS));
    rows[booking->by.on_hand < 0 ? 0 : 2].lots = lots_move(model, booking, outcome);
    if (names_basis || rows[0].on_hand + rows[2].on_hand != 0 ||
        now.observed.shortfall != outcome->observed.shortfall) {
        bool names_observation = model_version(model) >= 8 && outcome->time_ms < model->time_ms;
        rows[1].details = (struct signed_details){
            .is_stored = true,
            .shortfall_before = now.observed.shortfall,
            .shortfall_after = outcome->observed.shortfall,
            .previous_basis_ms =
                names_observation ? greater(first_to_see(&now, outcome), NEVER_OBSERVED_MS) : 0,
            .last_count_ms = now.observed.last_count_ms};
    }
    if (names_basis) {
        struct stock_record after = now;
        after.observed = outcome->observed;
        rows[1].details.basis_ms = stock_basis_ms(&after);
        rows[1].details.basis_terms = sightings_terms(model, &after.observed);
        rows[1].details.basis_terms.guesses |= sightings_terms(model, &now.observed).guesses;
        rows[1].details.revision = outcome->effect.quantity - !was_seen * booking->by.on_hand;
    }
    rows[0].report_ms = rows[2].report_ms = was_seen || rows[1].details.revision == 0
                                                ? first_to_see(&now, outcome)
                                                : rows[1].details.basis_ms;
    int last = balance_has_row(rows[2]) ? 2 : 1;
    for (int i = balance_has_row(rows[0]) ? 0 : 1; i <= last; i++) {
        bool is_correction = i != 1;
        rows[i].occurred_ms =
            is_correction || booking->op == HISTORY_RESERVE || outcome->time_ms < model->time_ms
                ? outcome->time_ms
                : 0;
        rows[i].more_follows = i < last || booking->by.more_follows;
        rows[i].observed = &outcome->observed;
        rows[i].allowance = &outcome->allowance;
        state_write_row(model, booking->sku, booking->warehouse,
                        is_correction ? HISTORY_CORRECTION : booking->op, rows[i], booking->id,
                        booking->command);
    }
    if (outcome->effect.feed_corrects) {
        adjustments_supersede(model, booking->sku, booking->warehouse, outcome->observed.time_ms,
                              false, booking->command);
    }
}

/* ---- all movements but arrivals from a source ---- */

/* The units by which a movement raises or lowers the stock level without moving them. */
static int64_t side_effect(const struct moved *by, struct effect effect)
{
    int64_t sellable = effect.quantity - effect.marked;
    if (by->on_hand != 0) {
        return effect.was_seen && effect.quantity != by->on_hand ? -effect.marked : 0;
    }
    return effect.was_seen && llabs(sellable) >= llabs(effect.quantity) ? sellable
                                                                        : effect.quantity;
}

/* Records the units that a departure did not find, and the marked ones that it took as sellable. */
static void count_debt(const struct model *model, const struct booking *booking,
                       const struct outcome *outcome)
{
    const struct stock_record before = state_record(model, booking->sku, booking->warehouse);
    struct departure *departure = booking->by.departure;
    int64_t hidden = 0;
    for (int i = 0; i < MARKS; i++) {
        hidden += outcome->observed.marks[i].hidden - before.observed.marks[i].hidden;
    }
    departure->marked += greater(hidden, 0);
    int64_t owed = greater(outcome->observed.shortfall - before.observed.shortfall, 0);
    int64_t since_ms = greater(outcome->time_ms, stock_basis_ms(&before) + 1);
    if (owed != 0 && (departure->owed == 0 || since_ms < departure->owed_ms)) {
        departure->owed_ms = since_ms;
    }
    departure->owed_last += since_ms < departure->last_ms ? 0 : owed;
    departure->owed += owed;
    departure->unmatched += owed;
}

static void count_unmatched(struct model *model, const struct booking *booking,
                            struct outcome *outcome)
{
    const struct moved *by = &booking->by;
    int64_t not_booked = by->on_hand - outcome->effect.quantity;
    int64_t seen_ms = greater(outcome->time_ms, by->on_hand == 0 ? by->confirmed_ms : 0);
    int64_t explained = limits_explain(&outcome->allowance, not_booked, seen_ms);
    if (by->departure != NULL) {
        count_debt(model, booking, outcome);
        by->departure->unmatched += greater(-not_booked - explained, 0);
    }
    if (by->departure == NULL || by->damaged != 0 || by->inspection != 0) {
        int64_t change = side_effect(by, outcome->effect);
        change = change > 0 ? greater(change - explained, 0) : lesser(change + explained, 0);
        limits_spend(model, booking->command, booking->sku, booking->warehouse, &outcome->allowance,
                     change);
    }
}

static void book(struct model *model, const struct booking *booking)
{
    struct outcome outcome = movements_foresee(model, booking);
    count_unmatched(model, booking, &outcome);
    movements_write(model, booking, &outcome);
}

static void book_with_lots(struct model *model, const struct booking *booking)
{
    struct booking chosen = *booking;
    chosen.by.lots = booking->by.on_hand > 0 ? lots_choose_arriving(model, booking, NULL)
                                             : lots_choose_leaving(model, booking);
    const struct stock_record before = state_record(model, booking->sku, booking->warehouse);
    book(model, &chosen);
    if (booking->by.on_hand < 0) {
        lots_check_departure(model, &chosen, &before);
    }
}

bool movements_book(struct model *model, const struct booking *booking)
{
    const struct moved *by = &booking->by;
    bool is_correction = booking->op == HISTORY_SET || booking->op == HISTORY_COUNT ||
                         booking->op == HISTORY_CORRECTION;
    bool is_late_release =
        booking->op == HISTORY_RELEASE && movements_is_backdated(model, booking->command);
    bool is_late_hold = by->confirmed_ms != 0 && (by->occurred_ms != 0 || is_late_release);
    if (is_correction || !(balance_has_units(*by) || is_late_hold)) {
        return false;
    }
    bool has_lots = state_record(model, booking->sku, booking->warehouse).has_lots != 0 ||
                    lots_named_for(model, LEVEL_OF(booking)).len != 0;
    (has_lots && balance_has_units(*by) ? book_with_lots : book)(model, booking);
    return true;
}

/* ---- force ---- */

enum ledger_verdict movements_force(const struct model *model, const struct want *want,
                                    bool is_hold, enum ledger_verdict reason, int64_t *available)
{
    if (!model->is_forced ||
        (reason != LEDGER_INSUFFICIENT_STOCK && reason != LEDGER_SKU_NOT_FOUND &&
         reason != LEDGER_WAREHOUSE_DISABLED)) {
        return reason;
    }
    const struct stock_record now = state_record(model, want->sku, want->warehouse);
    *available = LIMIT_QUANTITY - (is_hold ? now.reserved : now.observed.shortfall);
    return want->quantity > *available ? LEDGER_OVERFLOW : LEDGER_OK;
}
