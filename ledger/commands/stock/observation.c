/*
 * observation.c - books an observation, which is a report of the units on hand at a given time (see
 * observation.h). A "feed row" is an observation from a stock feed of another system. The
 * "correction" is the change of on_hand that an observation causes. A "shortfall" is the amount by
 * which the computed quantity is below zero. on_hand itself is never negative.
 */
#include "commands/stock/observation.h"

#include <assert.h>

#include "base/planted.h"
#include "commands/lots/lot_observations.h"
#include "commands/lots/lot_reporting.h"
#include "commands/lots/lot_sweep.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/departure.h"
#include "commands/stock/feed_times.h"
#include "commands/stock/limits.h"
#include "ledger/lot.h"
#include "records/stock_parts.h"

bool ledger_has_future_time(const struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result)
{
    int64_t latest_ms = ledger_now_ms(ledger) + LIMIT_TIME_AHEAD_MS;
    if (command->as_of_ms > latest_ms) {
        result->message = "as_of is in the future; check the time zone and the sender's clock";
    } else if (command->occurred_at_ms > latest_ms) {
        result->message =
            "occurred_at is in the future; check the time zone and the sender's clock";
    } else {
        return false;
    }
    return true;
}

/* ---- observations ---- */

bool observation_is_stale(const struct observation *observation, const struct stock_record *stock)
{
    return observation->time_ms <
           (observation->is_feed ? stock_newest_observed_ms(stock) : stock_observed_ms(stock));
}

int64_t observation_correction(const struct observation *observation,
                               const struct stock_record *stock)
{
    return larger(observation->difference, -stock->on_hand);
}

bool observation_overflows(const struct observation *observation, const struct stock_record *stock)
{
    return observation->difference > LIMIT_QUANTITY - stock->on_hand ||
           observation->difference < -LIMIT_QUANTITY;
}

/* Returns the shortfall_offset_ms to store when on_hand becomes based on this observation.
 *
 * Shortfalls that are dated up to a threshold count as replaced by an observation. The threshold is
 * the observation's time plus shortfall_offset_ms (stock_shortfall_basis_ms in departure.h). It
 * must advance whenever an observation replaces a shortfall, even if that observation is dated no
 * later than the previous one. For example, if the threshold is 1000 and such an observation is
 * dated 1000 too, the offset is 1. */
static int64_t next_shortfall_offset_ms(const struct ledger *ledger,
                                        const struct stock_record *stock,
                                        const struct observation *observation)
{
    bool replaces_shortfall = ledger_has(ledger, FEATURE_SIGNED_STOCK) &&
                              observation->signed_change > larger(observation->found, 0);
    if (!replaces_shortfall && stock->observed.shortfall_offset_ms == 0) {
        return 0;
    }
    return clamp(stock_shortfall_basis_ms(stock) + replaces_shortfall - observation->time_ms, 0,
                 LIMIT_TIME_MS);
}

/* Returns the stock level's new `observed` state. is_unchanged_feed_row is true if the observation
 * is a feed row that made no correction. */
static struct stock_observed next_observed_state(const struct ledger *ledger,
                                                 const struct stock_record *stock,
                                                 const struct observation *observation,
                                                 bool is_unchanged_feed_row)
{
    int64_t time_ms = observation->time_ms;
    int64_t correction = observation->change.on_hand;
    struct stock_observed observed = observation->observed;
    bool overrules_lots = observation->lot_changes.len != 0 && time_ms < observed.lots_ms;
    /* Make this the observation that on_hand is based on (basis_ms). Skip this step if the
     * observation changes nothing and on_hand is already based on a newer one. An example is a
     * stock count that agrees with a later feed row. */
    if (correction != 0 || observation->signed_change != 0 || overrules_lots ||
        time_ms >= observed.basis_ms) {
        observed.basis_ms = time_ms;
        observed.shortfall_offset_ms = next_shortfall_offset_ms(ledger, stock, observation);
        observed.net_of = observation->net_of;
        observed.unnamed_units = observation->unnamed_units;
        observed.omitted_units = observation->omitted_units;
        observed.overlap_units = observation->overlap_units;
        observed.min_shelf_life_ms = (observation->net_of & NET_OF_UNSELLABLE) != 0
                                         ? stock_past_shelf_life_ms(stock, time_ms)
                                         : 0;
        observed.orders_until_ms = observation->orders_until_ms;
        observed.shortfall = correction - observation->difference;
        bool stores_shortfall_time =
            observed.shortfall != 0 && !ledger_has(ledger, FEATURE_SIGNED_STOCK);
        observed.shortfall_ms = stores_shortfall_time ? ledger_now_ms(ledger) : 0;
    }
    observed.time_ms = is_unchanged_feed_row ? stock_observed_ms(stock) : time_ms;
    observed.newest_ms = larger(observed.newest_ms, time_ms);
    /* newest_ms and basis_ms are stored only if they are later than time_ms. */
    observed.newest_ms = observed.newest_ms > observed.time_ms ? observed.newest_ms : 0;
    observed.basis_ms = observed.basis_ms > observed.time_ms ? observed.basis_ms : 0;
    assert(observed.shortfall >= 0);
    observed.import = observation->import;
    if (observation->import == 0) {
        /* This observation is not from an import, so undoing an import never goes back past it.
         * stale_ms and skipped_ms only tell such an undo which observations it cannot restore, so
         * both can be reset.
         *
         * There is one exception. A feed row dated after this observation may already have been
         * booked. That row keeps some effects and can no longer be undone, so stale_ms is set to
         * the row's time. That time is in newest_ms, which is 0 if there is no such row. */
        observed.stale_ms = ledger_has(ledger, FEATURE_COMPLETE_UNDO) ? observed.newest_ms : 0;
        observed.skipped_ms = 0;
    }
    return observed;
}

/* Returns true if the stock record need not store its `observed` state, and can therefore keep the
 * shorter record format. All of these must hold:
 * - The observation is dated now. The record's counted_ms or created_ms then holds its time, and
 *   all older observations are stale.
 * - The observation needed no approval.
 * - `observed` has no import, net_of or shortfall, and uses no member from ledger version 5 on. */
static bool can_omit_observed_state(const struct ledger *ledger,
                                    const struct observation *observation,
                                    const struct posting *correction)
{
    const struct stock_observed *observed = &correction->stock->record.observed;
    return observation->time_ms == ledger_now_ms(ledger) &&
           correction->command->approved_by.len == 0 &&
           (observed->import | observed->net_of | observed->shortfall) == 0 &&
           !observed_has_extension(observed);
}

/* `observed` has the marks after the observation, which need not have become its basis. */
static struct net_terms net_terms_of(const struct observation *observation,
                                     struct stock_observed observed)
{
    observed.net_of = observation->net_of;
    observed.orders_until_ms = observation->orders_until_ms;
    observed.overlap_units = observation->overlap_units;
    observed.unnamed_units = observation->unnamed_units;
    observed.omitted_units = observation->omitted_units;
    return observed_net_terms(&observed);
}

void ledger_observe(struct ledger *ledger, const struct observation *observation,
                    struct posting correction)
{
    struct stock_slot *slot = correction.stock;
    struct stock_record *stock = &slot->record;
    bool keeps_observation_times = ledger_has(ledger, FEATURE_OBSERVATIONS);
    bool is_count = correction.op == HISTORY_COUNT;
    assert(is_count || correction.op == HISTORY_SET);
    assert(observation->change.on_hand == observation_correction(observation, stock));
    correction.change = observation->change;
    correction.lots = observation->lot_changes;
    int64_t shortfall = stock->observed.shortfall;
    int64_t basis_ms = slot->found ? stock_basis_ms(stock) : 0;
    const struct net_terms basis_terms = observed_net_terms(&stock->observed);
    bool is_unchanged_feed_row =
        observation->is_feed && slot->found && !observation_changes(observation);
    ledger_note_next_observation(ledger, slot, observation);
    if (ledger_has(ledger, FEATURE_LIMITS_BY_EFFECT)) {
        limits_renew_allowance(slot, observation);
    }
    if (keeps_observation_times) {
        stock->observed = next_observed_state(ledger, stock, observation, is_unchanged_feed_row);
        correction.occurred_ms = observation->time_ms;
    }
    struct signed_details details = ledger_signed_details(ledger, stock, shortfall, basis_ms);
    if (ledger_has(ledger, FEATURE_REPORT_TIMES)) {
        details.basis_terms = basis_terms;
        details.terms = net_terms_of(observation, stock->observed);
    }
    correction.details = &details;
    bool needs_history_row = !quantities_are_zero(correction.change) || correction.lots.len != 0 ||
                             !slot->found || details_change_shortfall(&details);
    if ((is_count || needs_history_row) && ledger_has(ledger, FEATURE_REPORT_TIMES)) {
        stock->observed.last_count_ms = is_count ? observation->time_ms : 0;
    }
    if (stock->has_lots != 0 || observation->is_by_lot) {
        ledger_observe_lots(ledger, slot, observation);
        details.lot_facts = ledger_list_observed_lot_facts(ledger, slot, observation);
    }
    if (needs_history_row && can_omit_observed_state(ledger, observation, &correction)) {
        stock->observed = (struct stock_observed){0};
        stock->last_dated = (struct row_link){0};
        correction.occurred_ms = 0;
    }
    if (slot->found && (needs_history_row || is_count)) {
        ledger_note_counted(ledger, slot, correction.change.on_hand != 0);
    }
    if (needs_history_row) {
        ledger_post(ledger, &correction);
    } else if (is_count) {
        ledger_save_stock(ledger, slot);
    } else if (keeps_observation_times) {
        ledger_save_stock_bookkeeping(ledger, slot);
    }
    if (!needs_history_row && observation->marks_change < 0 && stock->has_lots != 0) {
        /* The number of damaged or in-inspection units fell, but only in the part that exceeded
         * on_hand. Such a change does not go through ledger_post, which normally updates the
         * lots. */
        ledger_refresh_lots(ledger, slot, correction.command);
    }
    if (keeps_observation_times) {
        ledger_supersede_pending(ledger, slot, observation->time_ms, is_unchanged_feed_row,
                                 correction.command);
    }
}

void ledger_note_stale_report(struct ledger *ledger, struct stock_slot *level, int64_t time_ms)
{
    struct stock_observed *observed = &level->record.observed;
    if (ledger_has(ledger, FEATURE_COMPLETE_UNDO) && level->found && time_ms > observed->stale_ms &&
        !PLANTED(UNDO_HIDES_STALE)) {
        observed->stale_ms = time_ms;
        ledger_save_stock_bookkeeping(ledger, level);
    }
}
