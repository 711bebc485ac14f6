/*
 * observation.c - see observation.h.
 */
#include "commands/stock/observation.h"

#include <assert.h>

#include "commands/stock/adjustments.h"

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

void correction_fit_marks(struct posting *correction)
{
    const struct stock_quantities after =
        quantities_add(stock_quantities_of(&correction->stock->record), correction->change);
    int64_t missing = larger(-STOCK_SELLABLE(&after), 0);
    assert(posting_kind(correction) == POSTING_CORRECTION && after.on_hand >= 0);
#define X(name, unused)                                                                            \
    correction->change.name -= smaller(missing, after.name);                                       \
    missing -= smaller(missing, after.name);
    STOCK_MARKS(X, )
#undef X
    assert(missing == 0);
}

/* Returns the stock level's new `observed` state. is_unchanged_feed_row is true if the observation
 * is a feed row that made no correction. */
static struct stock_observed next_observed_state(const struct ledger *ledger,
                                                 const struct stock_record *stock,
                                                 const struct observation *observation,
                                                 bool is_unchanged_feed_row)
{
    int64_t time_ms = observation->time_ms;
    int64_t correction = observation_correction(observation, stock);
    struct stock_observed observed = stock->observed;
    /* If a count agrees with a later feed row, that row remains the basis of on_hand. */
    if (correction != 0 || time_ms >= observed.basis_ms) {
        observed.basis_ms = time_ms;
        observed.net_of = observation->net_of;
        observed.shortfall = correction - observation->difference;
        observed.shortfall_ms = observed.shortfall != 0 ? ledger_now_ms(ledger) : 0;
    }
    observed.time_ms = is_unchanged_feed_row ? stock_observed_ms(stock) : time_ms;
    observed.newest_ms = larger(observed.newest_ms, time_ms);
    observed.newest_ms = observed.newest_ms > observed.time_ms ? observed.newest_ms : 0;
    observed.basis_ms = observed.basis_ms > observed.time_ms ? observed.basis_ms : 0;
    assert(observed.shortfall >= 0);
    observed.import = observation->import;
    return observed;
}

/* Returns whether the observation is timestamped now and has no import, net_of, shortfall or
 * approval. Such an observation needs no `observed` state, because counted_ms or created_ms holds
 * its time and all older observations are stale. A stock level with only plain observations
 * therefore keeps the shorter record format. */
static bool is_plain(const struct ledger *ledger, const struct observation *observation,
                     const struct posting *correction)
{
    const struct stock_observed *observed = &correction->stock->record.observed;
    return observation->time_ms == ledger_now_ms(ledger) &&
           correction->command->approved_by.len == 0 &&
           (observed->import | observed->net_of | observed->shortfall) == 0;
}

void ledger_observe(struct ledger *ledger, const struct observation *observation,
                    struct posting correction)
{
    struct stock_slot *slot = correction.stock;
    struct stock_record *stock = &slot->record;
    bool is_dated = ledger_has(ledger, FEATURE_OBSERVATIONS);
    bool is_count = correction.op == HISTORY_COUNT;
    assert(is_count || correction.op == HISTORY_SET);
    assert(!observation_overflows(observation, stock));
    correction.change.on_hand = observation_correction(observation, stock);
    correction_fit_marks(&correction);
    bool has_row = correction.change.on_hand != 0 || !slot->found;
    bool is_unchanged_feed_row = observation->is_feed && !has_row;
    if (is_dated) {
        stock->observed = next_observed_state(ledger, stock, observation, is_unchanged_feed_row);
        correction.occurred_ms = observation->time_ms;
    }
    if (has_row && is_plain(ledger, observation, &correction)) {
        stock->observed = (struct stock_observed){0};
        stock->last_dated = (struct row_link){0};
        correction.occurred_ms = 0;
    }
    if (slot->found && (has_row || is_count)) {
        ledger_note_counted(ledger, slot, has_row);
    }
    if (has_row) {
        ledger_post(ledger, &correction);
    } else if (is_count) {
        ledger_save_stock(ledger, slot);
    } else if (is_dated) {
        ledger_save_stock_bookkeeping(ledger, slot);
    }
    if (is_dated) {
        ledger_supersede_pending(ledger, slot, observation->time_ms, is_unchanged_feed_row,
                                 correction.command);
    }
}
