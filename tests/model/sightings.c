/*
 * sightings.c - observations from ledger version 5 on: SetStock, count lines and their approvals.
 * The new quantity is what was found, plus the movements that occurred afterwards.
 */
#include "base/limits.h"
#include "lots.h"
#include "state.h"

/* What an observation will do to its stock level. */
struct plan {
    struct balance balance; /* afterwards */
    struct moved change;
    int64_t signed_change;
    int64_t removed_marks;
    int64_t fewer_marks; /* including hidden ones */
    bool changes;        /* anything, even what readers do not see */
};

/* Sums the movements after the observation. Returns false if the history no longer tells them. */
static bool moved_since(struct model *model, const struct stock *stock,
                        const struct sighting *sighting, struct moved *sum)
{
    uint32_t first;
    *sum = (struct moved){0};
    if (!observations_first_after(model, stock, sighting->time_ms, sighting->from, &first)) {
        return false;
    }
    const struct row_link from = observations_position(model, stock, first);
    if (!observations_look_back(stock, from, &model->worked_lines)) {
        return false;
    }
    *sum = observations_moved_since(stock, sighting->time_ms, from);
    return true;
}

static bool measure(struct model *model, const struct ledger_command *command,
                    const struct stock *stock, struct sighting *sighting)
{
    const struct stock_record now =
        state_record(model, command->sku, ledger_warehouse(command->warehouse));
    const struct balance balance = balance_of(&now);
    struct moved since;
    int64_t of_orders = 0;
    if (!moved_since(model, stock, sighting, &since) ||
        ((sighting->net_of & NET_OF_CONFIRMED) != 0 &&
         !net_figures_orders(model, stock, sighting, &of_orders))) {
        return false;
    }
    sighting->found = command->quantity + of_orders;
    if (command->net_of_unsellable) {
        sighting->found +=
            command->has_damaged ? command->damaged : balance.marks[DAMAGED] - since.damaged;
        sighting->found += command->has_inspection ? command->inspection
                                                   : balance.marks[INSPECTION] - since.inspection;
        int64_t marks = sighting->found - command->quantity - of_orders;
        sighting->cleared_marks = balance.marks[DAMAGED] + balance.marks[INSPECTION] -
                                  since.damaged - since.inspection - marks;
        marks -= command->has_damaged ? 0 : greater(now.observed.marks[DAMAGED].assumed, 0);
        marks -= command->has_inspection ? 0 : greater(now.observed.marks[INSPECTION].assumed, 0);
        if (model_version(model) >= 8) {
            int64_t damaged =
                command->has_damaged ? command->damaged + since.damaged : balance.marks[DAMAGED];
            int64_t inspection = command->has_inspection ? command->inspection + since.inspection
                                                         : balance.marks[INSPECTION];
            marks = greater(damaged, 0) + greater(inspection, 0) - since.damaged - since.inspection;
        }
        sighting->reported_marks = marks;
    }
    sighting->difference = sighting->found + since.on_hand - now.on_hand;
    if (!lots_measure(model, command, level_of_command(command), sighting)) {
        return false;
    }
    sighting->is_inconclusive = command->quantity == 0 && !command->net_of_backordered &&
                                of_orders != 0 &&
                                sighting->found + since.on_hand > balance.quantity;
    return true;
}

/* ---- marks ---- */

static void state_marks(const struct ledger_command *command, int64_t time_ms,
                        struct balance *balance, int64_t then[MARKS])
{
    const bool is_stated[MARKS] = {command->has_damaged, command->has_inspection};
    const int64_t stated[MARKS] = {command->damaged, command->inspection};
    for (int i = 0; i < MARKS; i++) {
        struct mark_state *state = &balance->observed.marks[i];
        if (is_stated[i] && state->stated_ms <= time_ms) {
            int64_t marked_since = balance->marks[i] - then[i];
            balance->marks[i] = stated[i] + marked_since;
            then[i] = stated[i];
            *state = (struct mark_state){.stated_ms = time_ms};
        }
    }
}

/* `unmarked` is negative if the observation found fewer units than were marked at its time. */
static void fit_marks(const struct sighting *sighting, const int64_t then[MARKS], int64_t unmarked,
                      struct plan *plan)
{
    struct balance *balance = &plan->balance;
    struct stock_observed *observed = &balance->observed;
    int64_t doubtful = 0; /* assumed for a later movement, which has removed them again */
    for (int i = 0; i < MARKS && sighting->time_ms < observed->assumed_ms; i++) {
        doubtful += greater(lesser(then[i] - balance->marks[i], observed->marks[i].assumed), 0);
    }
    for (int i = 0; i < MARKS; i++) {
        int64_t missing = greater(-unmarked - doubtful, lesser(lots_quantity(sighting->lost_marks),
                                                               -plan->signed_change)) -
                          plan->removed_marks;
        int64_t removed = lesser(missing, lesser(then[i], balance->marks[i]));
        if (removed > 0 && observed->marks[i].stated_ms < sighting->time_ms) {
            balance->marks[i] -= removed;
            observed->marks[i].assumed -= removed;
            observed->assumed_ms = greater(observed->assumed_ms, sighting->time_ms);
            plan->removed_marks += removed;
        }
    }
    int64_t found_again =
        (sighting->net_of & NET_OF_UNSELLABLE) == 0 ? lesser(unmarked, plan->signed_change) : 0;
    for (int i = MARKS - 1; i >= 0; i--) {
        int64_t restored =
            lesser(lesser(found_again, observed->restorable_marks), -observed->marks[i].assumed);
        if (restored > 0) {
            balance->marks[i] += restored;
            observed->marks[i].assumed += restored;
            observed->restorable_marks -= restored;
            found_again -= restored;
        }
    }
}

static void plan_marks(struct model *model, const struct ledger_command *command,
                       const struct stock *stock, const struct sighting *sighting,
                       struct plan *plan)
{
    struct balance *balance = &plan->balance;
    bool states_marks = command->has_damaged || command->has_inspection;
    bool keeps_marks =
        model->settings.keep_missing_marks != 0 && sighting->is_feed && !states_marks;
    balance->observed.restorable_marks *= keeps_marks;
    if (!states_marks && balance->observed.restorable_marks == 0 && balance->marks[DAMAGED] == 0 &&
        balance->marks[INSPECTION] == 0) {
        return;
    }
    struct moved since;
    int64_t found =
        moved_since(model, stock, sighting, &since) ? sighting->found : balance->quantity;
    int64_t then[MARKS] = {balance->marks[DAMAGED] - since.damaged,
                           balance->marks[INSPECTION] - since.inspection};
    state_marks(command, sighting->time_ms, balance, then);
    fit_marks(sighting, then,
              greater(found, 0) - greater(then[DAMAGED], 0) - greater(then[INSPECTION], 0), plan);
    balance->observed.restorable_marks += keeps_marks ? plan->removed_marks : 0;
}

static struct plan make_plan(struct model *model, const struct ledger_command *command,
                             struct bytes sku, uint32_t warehouse, const struct sighting *sighting)
{
    const struct stock_record now = state_record(model, sku, warehouse);
    const struct balance before = balance_of(&now);
    struct plan plan = {.balance = before};
    plan.balance.quantity = now.on_hand + sighting->difference;
    plan.signed_change = plan.balance.quantity - before.quantity;
    plan_marks(model, command, state_stock(model, sku, warehouse), sighting, &plan);
    plan.signed_change += balance_assume_marks(&plan.balance, sighting->net_of);
    plan.change =
        balance_add(balance_show(&plan.balance, 0, model->time_ms), -1, balance_visible(&now));
    plan.fewer_marks = before.marks[DAMAGED] + before.marks[INSPECTION] -
                       plan.balance.marks[DAMAGED] - plan.balance.marks[INSPECTION];
    plan.change.lots = sighting->lot_changes;
    plan.changes = balance_has_row(plan.change) || plan.signed_change != 0 ||
                   plan.balance.marks[DAMAGED] != before.marks[DAMAGED] ||
                   plan.balance.marks[INSPECTION] != before.marks[INSPECTION];
    return plan;
}

/* ---- booking ---- */

static struct stock_observed observed_after(const struct sighting *sighting,
                                            const struct plan *plan, bool is_unchanged_feed_row,
                                            const struct stock_record *before)
{
    struct stock_observed observed = plan->balance.observed;
    bool overrules_lots = sighting->lot_changes.len != 0 && sighting->time_ms < observed.lots_ms;
    if (plan->change.on_hand != 0 || plan->signed_change != 0 || overrules_lots ||
        sighting->time_ms >= observed.basis_ms) {
        observed.shortfall_offset_ms += plan->signed_change > greater(sighting->found, 0);
        if (observed.shortfall_offset_ms != 0) {
            observed.shortfall_offset_ms = greater(
                observed.shortfall_offset_ms + stock_basis_ms(before) - sighting->time_ms, 0);
        }
        observed.basis_ms = sighting->time_ms;
        observed.net_of = sighting->net_of;
        observed.unnamed_units = sighting->unnamed_units;
        observed.omitted_units = sighting->omitted_units;
        observed.overlap_units = sighting->overlap_units;
        observed.min_shelf_life_ms = (sighting->net_of & NET_OF_UNSELLABLE) != 0
                                         ? stock_past_shelf_life_ms(before, sighting->time_ms)
                                         : 0;
        observed.orders_until_ms = sighting->orders_until_ms;
    }
    observed.time_ms = is_unchanged_feed_row ? observed.time_ms : sighting->time_ms;
    observed.newest_ms = greater(observed.newest_ms, sighting->time_ms);
    observed.basis_ms *= observed.basis_ms > observed.time_ms;
    observed.import = sighting->import;
    if (sighting->import == 0) {
        observed.stale_ms = observed.newest_ms > sighting->time_ms ? observed.newest_ms : 0;
    }
    observed.skipped_ms *= sighting->import != 0;
    return observed;
}

/* Returns whether the stock level has nothing to remember but the time of its observation. */
static bool is_plain(const struct stock_observed *observed)
{
    const struct stock_observed plain = {.time_ms = observed->time_ms,
                                         .newest_ms = observed->newest_ms,
                                         .basis_ms = observed->basis_ms};
    return memcmp(observed, &plain, sizeof plain) == 0;
}

struct net_terms sightings_terms(const struct model *model, const struct stock_observed *observed)
{
    if (model_version(model) < 8) {
        return (struct net_terms){};
    }
    const struct mark_state *marks = observed->marks;
    bool adds_marks = (observed->net_of & NET_OF_UNSELLABLE) != 0;
    bool has_unnamed = !adds_marks && observed->unnamed_units != 0;
    int64_t assumed = marks[DAMAGED].assumed + marks[INSPECTION].assumed - observed->overlap_units;
    return (struct net_terms){
        .net_of = observed->net_of,
        .orders_until_ms =
            (observed->net_of & NET_OF_CONFIRMED) != 0 ? observed->orders_until_ms : 0,
        .stated_ms = {adds_marks * marks[DAMAGED].stated_ms,
                      adds_marks * marks[INSPECTION].stated_ms},
        .assumed_units = adds_marks * assumed +
                         has_unnamed * (observed->unnamed_units - observed->omitted_units),
        .assumed_ms = adds_marks * observed->assumed_ms,
        .guesses = (has_unnamed ? NET_UNNAMED_UNITS : 0) |
                   (adds_marks && observed->overlap_units != 0 ? NET_GUESSED_OVERLAP : 0)};
}

static void book(struct model *model, const struct ledger_command *command, struct bytes sku,
                 uint32_t warehouse, const struct sighting *sighting, const struct plan *plan)
{
    struct stock *stock = state_stock(model, sku, warehouse);
    struct stock_record now = state_record(model, sku, warehouse);
    bool is_count = command->kind == LEDGER_POST_COUNT;
    struct stock_observed own = plan->balance.observed;
    own.net_of = sighting->net_of;
    own.orders_until_ms = sighting->orders_until_ms;
    own.overlap_units = sighting->overlap_units;
    own.unnamed_units = sighting->unnamed_units;
    own.omitted_units = sighting->omitted_units;
    const struct signed_details details = {.is_stored = true,
                                           .shortfall_before = now.observed.shortfall,
                                           .shortfall_after = plan->balance.observed.shortfall,
                                           .previous_basis_ms =
                                               stock != NULL ? stock_basis_ms(&now) : 0,
                                           .last_count_ms = now.observed.last_count_ms,
                                           .basis_terms = sightings_terms(model, &now.observed),
                                           .terms = sightings_terms(model, &own)};
    bool has_row = stock == NULL || balance_has_row(plan->change) ||
                   (model_version(model) >= 7 && details_change_shortfall(&details));
    bool is_unchanged_feed_row = sighting->is_feed && stock != NULL && !plan->changes;
    int64_t previous_ms = stock != NULL ? stock_observed_ms(&now) : 0;
    imports_note_next(model, sku, warehouse, &now, sighting, plan->changes);
    now.observed = observed_after(sighting, plan, is_unchanged_feed_row, &now);
    if (model_version(model) >= 8 && is_count) {
        now.observed.last_count_ms = sighting->time_ms;
    } else if (has_row) {
        now.observed.last_count_ms = 0;
    }
    now.allowance.observed = within_limit(greater(sighting->found, 0));
    if (stock != NULL && plan->signed_change != 0) {
        now.allowance.unexplained = within_limit(
            plan->signed_change > 0 ? greater(plan->signed_change - now.allowance.used, 0)
                                    : lesser(plan->signed_change + now.allowance.used, 0));
        now.allowance.unexplained_ms = now.allowance.unexplained != 0 ? sighting->time_ms : 0;
        now.allowance.unexplained_since_ms = now.allowance.unexplained != 0 ? previous_ms : 0;
    }
    now.allowance.used = 0;
    const struct level level = {sku, warehouse};
    now.observed.lossy_lot_observations +=
        lots_forget_marks(model, level, sighting->involved_lots,
                          plan->fewer_marks - lots_quantity(sighting->lost_marks));
    if (sighting->is_by_lot) {
        lots_observe(model, command, level, sighting, plan->changes, &now);
    } else if (sighting->lot_changes.len != 0) {
        lots_take_back(model, level, sighting->lot_changes, &now);
    }
    if (stock != NULL && (has_row || is_count)) {
        now.counted_ms = model->time_ms;
        now.counted_version = now.version + (plan->change.on_hand != 0);
        state_note_stock(model, stock, &now);
    } else if (stock != NULL) {
        state_note_quietly(model, stock, &now);
    }
    if (has_row) {
        struct moved by = plan->change;
        bool needs_time = sighting->time_ms != model->time_ms || command->approved_by.len != 0 ||
                          !is_plain(&now.observed);
        by.occurred_ms = needs_time ? sighting->time_ms : 0;
        by.details = details;
        by.observed = &now.observed;
        by.allowance = &now.allowance;
        state_write_row(model, sku, warehouse, is_count ? HISTORY_COUNT : HISTORY_SET, by,
                        command->count_id, command);
    } else if (plan->fewer_marks > 0) {
        lots_refresh(model, level, command);
    }
    adjustments_supersede(model, sku, warehouse, sighting->time_ms, is_unchanged_feed_row, command);
}

int64_t sightings_post_count(struct model *model, const struct ledger_command *command,
                             const struct want *want, const struct sighting *sighting)
{
    const struct plan plan = make_plan(model, command, want->sku, want->warehouse, sighting);
    book(model, command, want->sku, want->warehouse, sighting, &plan);
    return plan.removed_marks;
}

void sightings_note_stale(struct model *model, struct bytes sku, uint32_t warehouse,
                          int64_t time_ms)
{
    struct stock *stock = state_stock(model, sku, warehouse);
    if (stock != NULL && model_version(model) >= 5) {
        struct stock_record now = *state_stock_now(stock);
        now.observed.stale_ms = greater(now.observed.stale_ms, time_ms);
        state_note_quietly(model, stock, &now);
    }
}

/* ---- checks ---- */

bool sightings_splits_returns(struct model *model, const struct stock *stock,
                              const struct sighting *sighting)
{
    if (stock == NULL || model_version(model) < 5) {
        return false;
    }
    const struct stock_record *now = state_stock_now(stock);
    int64_t allowance = greater(sighting->found, 100);
    int64_t arrived_since = now->on_hand + sighting->difference - sighting->found;
    int64_t quantity_then = now->on_hand - now->observed.shortfall - arrived_since;
    int64_t beyond_approval =
        sighting->found - quantity_then - greater(sighting->approved_change, 0);
    if (sighting->is_approved && limits_need_approval(model) &&
        beyond_approval > model->settings.largest_adjustment) {
        allowance = lesser(allowance, model->settings.largest_adjustment);
    } else if (quantity_then >= -allowance) {
        return false;
    }
    uint32_t first;
    int64_t returned = 0;
    if (!observations_first_after(model, stock, sighting->time_ms, sighting->from, &first)) {
        return true;
    }
    for (uint32_t i = first; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        model->worked_lines += row->op != 0;
        bool is_discarded = row->op == HISTORY_WRITE_OFF && row->order_id.len != 0;
        if ((row->op == HISTORY_RETURN || is_discarded) &&
            (row->occurred_ms == 0 || row->occurred_ms > sighting->time_ms)) {
            returned += observations_change(row).on_hand;
        }
    }
    return returned > allowance;
}

/* Returns OK if the planned SetStock is to be booked now. */
static enum ledger_verdict judge_plan(struct model *model, const struct ledger_command *command,
                                      const struct sighting *sighting, const struct plan *plan)
{
    uint32_t warehouse = ledger_warehouse(command->warehouse);
    const struct stock_record now = state_record(model, command->sku, warehouse);
    bool is_approved = command->approved_by.len != 0;
    int64_t size = limits_need_approval(model)
                       ? farther_from_zero(plan->signed_change, sighting->largest_lot_change)
                       : plan->change.on_hand;
    bool is_too_large = !is_approved && adjustments_is_too_large(model, size);
    int64_t more_sellable = balance_sellable(plan->change) - sighting->more_blocked;
    if (sightings_splits_returns(model, state_stock(model, command->sku, warehouse), sighting) ||
        (is_too_large && !limits_need_approval(model))) {
        return LEDGER_LIMIT_EXCEEDED;
    }
    if ((plan->change.on_hand != 0 || more_sellable < 0) && !command->force &&
        command->as_of_ms == 0 &&
        greater(conditions_unmarked(&now) - now.blocked + more_sellable, 0) < now.reserved) {
        return LEDGER_BELOW_RESERVED;
    }
    return is_too_large ? adjustments_wait(model, command, command->sku, warehouse, size)
                        : LEDGER_OK;
}

static enum ledger_verdict judge_and_book(struct model *model, const struct ledger_command *command,
                                          struct sighting *sighting, struct ledger_result *result)
{
    uint32_t warehouse = ledger_warehouse(command->warehouse);
    struct stock *stock = state_stock(model, command->sku, warehouse);
    struct stock_record now = state_record(model, command->sku, warehouse);
    if (sighting->has_difference) {
        sighting->found = now.on_hand + sighting->difference;
    } else if (!measure(model, command, stock, sighting)) {
        return LEDGER_TIME_OUT_OF_RANGE;
    }
    if (sighting->is_inconclusive) {
        if (sighting->import != 0) { /* so that an undo can stop its retries */
            imports_begin(model, sighting->import);
        }
        return LEDGER_OK;
    }
    if (now.on_hand + sighting->difference > LIMIT_QUANTITY ||
        sighting->difference < -LIMIT_QUANTITY) {
        return LEDGER_OVERFLOW;
    }
    const struct plan plan = make_plan(model, command, command->sku, warehouse, sighting);
    if (plan.balance.quantity > LIMIT_QUANTITY) { /* with the marks that the plan assumes */
        return LEDGER_OVERFLOW;
    }
    sighting->difference = plan.balance.quantity - now.on_hand;
    enum ledger_verdict verdict = judge_plan(model, command, sighting, &plan);
    if (verdict == LEDGER_COUNT_STALE) { /* a newer observation is pending */
        sightings_note_stale(model, command->sku, warehouse, sighting->time_ms);
    }
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    bool wants_sale = model_version(model) >= 8 ? command->reactivate : !sighting->is_feed;
    bool revives = stock != nullptr
                       ? wants_sale && now.retired
                       : command->reactivate && state_is_retired_everywhere(model, command->sku);
    if (sighting->import != 0) {
        imports_note_stock(model, command, sighting, plan.changes, revives);
        if (plan.signed_change != 0) {
            imports_note_correction(model, command);
        }
        imports_note_size(model, command,
                          farther_from_zero(plan.signed_change, sighting->largest_lot_change));
    }
    if (now.retired && revives) {
        now.retired = false;
        result->revived = true;
        state_edit_stock(model, stock, &now, command, balance_has_row(plan.change));
        if (!balance_has_row(plan.change)) {
            state_tell_alarm(model, stock, command->order_id, command);
        }
    }
    book(model, command, command->sku, warehouse, sighting, &plan);
    result->correction = plan.change.on_hand;
    result->removed_marks = plan.removed_marks;
    return LEDGER_OK;
}

enum ledger_verdict sightings_set_stock(struct model *model, const struct ledger_command *command,
                                        struct sighting sighting, struct ledger_result *result)
{
    uint32_t warehouse = ledger_warehouse(command->warehouse);
    sighting.orders_until_ms =
        command->orders_until_ms < sighting.time_ms ? command->orders_until_ms : 0;
    if (sighting.time_ms < model->time_ms) {
        cutoffs_apply(model, command->sku, warehouse, sighting.time_ms + 1);
    }
    const struct stock_record now = state_record(model, command->sku, warehouse);
    sighting.lots = command->lots;
    sighting.is_by_lot = command->lots.len != 0 || (command->by_lot && now.has_lots != 0);
    sighting.net_of = sighting.is_by_lot ? NET_OF_OMITTED_LOTS : sighting.net_of;
    if (sighting.is_feed && command->approved_by.len == 0 && imports_has_row(model, command)) {
        result->replayed = true;
        return LEDGER_OK;
    }
    if (command->has_expected_version && command->expected_version != now.version) {
        return command->expected_version == 0 ? LEDGER_ALREADY_EXISTS : LEDGER_VERSION_MISMATCH;
    }
    if (command->has_expected_last_index && command->expected_last_index != now.last_index) {
        return LEDGER_VERSION_MISMATCH;
    }
    if (sighting.time_ms <
        (sighting.is_feed ? stock_newest_observed_ms(&now) : stock_observed_ms(&now))) {
        if (now.observed.import != 0) {
            sightings_note_stale(model, command->sku, warehouse, sighting.time_ms);
        }
        return LEDGER_COUNT_STALE;
    }
    return judge_and_book(model, command, &sighting, result);
}
