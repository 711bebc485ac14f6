/*
 * observation.c - see observation.h.
 */
#include "commands/stock/observation.h"

#include <assert.h>

#include "commands/stock/adjustments.h"

static int64_t smaller(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static int64_t larger(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

bool ledger_has_future_time(const struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result)
{
    int64_t latest_ms = ledger_now_ms(ledger) + LIMIT_TIME_AHEAD_MS;
    if (command->as_of_ms > latest_ms) {
        result->words = "as_of is in the future; check the time zone and the sender's clock";
    } else if (command->occurred_at_ms > latest_ms) {
        result->words = "occurred_at is in the future; check the time zone and the sender's clock";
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

void correction_fit_marks(struct stock_change *correction, const struct stock_record *stock)
{
    int64_t on_hand = stock->on_hand + correction->on_hand;
    int64_t inspection = smaller(stock->inspection + correction->inspection, on_hand);
    int64_t damaged = smaller(stock->damaged + correction->damaged, on_hand - inspection);
    correction->inspection = inspection - stock->inspection;
    correction->damaged = damaged - stock->damaged;
}

/* What the stock level remembers after the observation. */
static struct stock_observed remember(const struct ledger *ledger, const struct stock_record *stock,
                                      const struct observation *observation, bool is_weak)
{
    int64_t time_ms = observation->time_ms;
    int64_t correction = observation_correction(observation, stock);
    struct stock_observed observed = stock->observed;
    /* A count that agrees with a later feed leaves that feed as the basis. */
    if (correction != 0 || time_ms >= observed.basis_ms) {
        observed.basis_ms = time_ms;
        observed.net_of = observation->net_of;
        observed.shortfall = correction - observation->difference;
        observed.shortfall_ms = observed.shortfall != 0 ? ledger_now_ms(ledger) : 0;
    }
    observed.time_ms = is_weak ? stock_observed_ms(stock) : time_ms;
    observed.newest_ms = larger(observed.newest_ms, time_ms);
    observed.newest_ms = observed.newest_ms > observed.time_ms ? observed.newest_ms : 0;
    observed.basis_ms = observed.basis_ms > observed.time_ms ? observed.basis_ms : 0;
    observed.import = observation->import;
    return observed;
}

void ledger_observe(struct ledger *ledger, struct level level,
                    const struct observation *observation, struct stock_change row)
{
    struct stock_slot *slot = level.slot;
    struct stock_record *stock = &slot->record;
    assert(!observation_overflows(observation, stock) && history_op_is_correction(row.op));
    row.on_hand = observation_correction(observation, stock);
    correction_fit_marks(&row, stock);
    bool has_row = row.on_hand != 0 || !slot->found;
    bool is_weak = observation->is_feed && !has_row;
    if (ledger_has(ledger, FEATURE_OBSERVATIONS)) {
        stock->observed = remember(ledger, stock, observation, is_weak);
        row.occurred_ms = observation->time_ms;
    }
    /* Nothing can come before a plain observation of the present, and counted_ms or created_ms has
     * its time. So a stock level that gets no others keeps the shorter record. */
    const struct stock_observed *observed = &stock->observed;
    if (has_row && observation->time_ms == ledger_now_ms(ledger) &&
        row.command->approved_by.len == 0 &&
        (observed->import | observed->net_of | observed->shortfall) == 0) {
        stock->observed = (struct stock_observed){0};
        stock->last_dated = (struct row_link){0};
        row.occurred_ms = 0;
    }
    if (slot->found && (has_row || row.op == HISTORY_COUNT)) {
        ledger_note_counted(ledger, slot, has_row);
    }
    if (has_row) {
        ledger_change_stock(ledger, level.sku, level.warehouse, slot, &row);
    } else if (row.op == HISTORY_COUNT) {
        ledger_save_stock(ledger, level.sku, level.warehouse, slot);
    } else if (ledger_has(ledger, FEATURE_OBSERVATIONS)) {
        ledger_store_stock(ledger, level.sku, level.warehouse, slot);
    }
    if (ledger_has(ledger, FEATURE_OBSERVATIONS)) {
        ledger_supersede_pending(ledger, level, observation->time_ms, is_weak, row.command);
    }
}

/* ---- movements ---- */

/* Whether the observation that on_hand is based on includes the command's movement. */
static bool is_included(const struct ledger *ledger, const struct ledger_command *command,
                        const struct stock_record *stock)
{
    int64_t occurred_ms = command->occurred_at_ms;
    /* An unchanged feed row does not supersede an approval. */
    int64_t basis_ms =
        command->approved_by.len != 0 ? stock_observed_ms(stock) : stock_basis_ms(stock);
    return occurred_ms != 0 && occurred_ms < ledger_now_ms(ledger) && occurred_ms <= basis_ms;
}

bool ledger_departure_is_observed(const struct ledger *ledger, const struct ledger_command *command,
                                  const struct stock_slot *stock, int64_t units)
{
    return is_included(ledger, command, &stock->record) &&
           units <= LIMIT_QUANTITY - stock->record.on_hand;
}

void ledger_excuse_observed(const struct ledger *ledger, const struct ledger_command *command,
                            struct summed_line *line, const struct stock_slot *stock)
{
    if (line->reason == LEDGER_INSUFFICIENT_STOCK &&
        ledger_departure_is_observed(ledger, command, stock, line->quantity)) {
        line->reason = LEDGER_VERDICT_UNSPECIFIED;
    }
}

static void book_offset(struct ledger *ledger, struct level level,
                        const struct stock_change *movement, int64_t offset, bool more_comes)
{
    const struct stock_record *stock = &level.slot->record;
    struct stock_change correction = {
        .op = HISTORY_CORRECTION,
        .on_hand = larger(smaller(offset, LIMIT_QUANTITY - stock->on_hand), -stock->on_hand),
        .order_id = movement->order_id,
        .command = movement->command,
        .occurred_ms = movement->occurred_ms,
        .more_comes = more_comes,
    };
    correction_fit_marks(&correction, stock);
    ledger_change_stock(ledger, level.sku, level.warehouse, level.slot, &correction);
}

void ledger_book_late_movement(struct ledger *ledger, struct level level,
                               const struct stock_change *movement)
{
    const struct ledger_command *command = movement->command;
    struct stock_record *stock = &level.slot->record;
    struct stock_observed *observed = &stock->observed;
    struct stock_change dated = *movement;
    dated.occurred_ms =
        command->pending_since_ms != 0 ? command->pending_since_ms : command->occurred_at_ms;
    int64_t net = net_quantity(observed->net_of, dated.on_hand, dated.confirmed,
                               dated.damaged + dated.inspection);
    int64_t offset = 0;
    if (is_included(ledger, command, stock)) {
        offset = -net;
    } else if (net > 0 && dated.occurred_ms <= observed->shortfall_ms) {
        /* These are units whose absence made the last observation's result negative. */
        offset = -smaller(net, observed->shortfall);
        observed->shortfall += offset;
        observed->shortfall_ms = observed->shortfall != 0 ? observed->shortfall_ms : 0;
    }
    /* The movement shows that an unchanged feed row did differ from the ledger. Either the row
     * offsets it, and has made a correction after all, or an approval overrules the row. */
    bool contradicts_feed = net != 0 && dated.occurred_ms > observed->time_ms &&
                            dated.occurred_ms <= observed->basis_ms;
    bool promotes_feed = contradicts_feed && command->approved_by.len == 0;
    if (contradicts_feed) {
        observed->time_ms = promotes_feed ? observed->basis_ms : observed->time_ms;
        observed->newest_ms = observed->newest_ms > observed->time_ms ? observed->newest_ms : 0;
        observed->basis_ms = 0;
    }
    /* The row that adds units comes first, so that on_hand is never negative in between. */
    bool offset_first = offset > 0 && offset <= LIMIT_QUANTITY - stock->on_hand;
    bool offset_last = offset != 0 && !offset_first &&
                       (offset < 0 || stock->on_hand + dated.on_hand < LIMIT_QUANTITY);
    if (offset_first) {
        book_offset(ledger, level, &dated, offset, true);
    }
    dated.more_comes = movement->more_comes || offset_last;
    ledger_change_stock(ledger, level.sku, level.warehouse, level.slot, &dated);
    if (offset_last) {
        book_offset(ledger, level, &dated, offset, movement->more_comes);
    }
    if (promotes_feed) {
        ledger_supersede_pending(ledger, level, observed->time_ms, false, command);
    }
}
