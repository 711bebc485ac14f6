/*
 * stock_commands.c - SetStock, an observation, and AdjustStock, a movement (observation.h).
 *
 * A stock level that does not exist has version 0. A change above the setting largest_adjustment is
 * refused early, but becomes a pending adjustment (adjustments.c) only if nothing else refuses it.
 * The result shows the stock level after a refusal too, so that a client sees what it conflicted
 * with.
 */
#include <inttypes.h>
#include <stdio.h>

#include "commands/admin/settings.h"
#include "commands/command.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/imports.h"

struct stock_command {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    uint32_t warehouse;
    struct stock_slot stock;
    int64_t change;                      /* of on_hand */
    struct observation observation;      /* of a SetStock */
    struct imported_level_slot imported; /* of a SetStock that belongs to an import */
};

static void begin(struct stock_command *context, struct ledger *ledger,
                  const struct ledger_command *command, struct ledger_result *result)
{
    *context = (struct stock_command){.ledger = ledger,
                                      .command = command,
                                      .result = result,
                                      .warehouse = ledger_warehouse(command->warehouse)};
    ledger_load_stock(ledger, command->sku, context->warehouse, &context->stock);
}

static struct level level_of(struct stock_command *context)
{
    return (struct level){context->command->sku, context->warehouse, &context->stock};
}

static bool has_other_version(const struct stock_command *context)
{
    return context->command->has_expected_version &&
           context->command->expected_version != context->stock.record.version;
}

static bool is_large(const struct stock_command *context)
{
    return context->command->approved_by.len == 0 &&
           ledger_is_large_change(context->ledger, context->change);
}

/* Combines the size limit with the verdict on the quantities. */
static enum ledger_verdict check_size(struct stock_command *context, enum ledger_verdict quantities)
{
    struct ledger *ledger = context->ledger;
    if (!is_large(context)) {
        return quantities;
    }
    if (ledger->settings.larger_adjustments_wait == 0) {
        return ledger_exceeds_setting(ledger, context->result, LEDGER_SETTING_largest_adjustment);
    }
    return quantities != LEDGER_OK
               ? quantities
               : ledger_check_pending(ledger, context->command, context->result);
}

static void finish(struct stock_command *context)
{
    if (context->result->verdict == LEDGER_AWAITS_APPROVAL) {
        ledger_add_pending(context->ledger, context->command, &context->stock.record,
                           context->command->kind == LEDGER_SET_STOCK
                               ? context->observation.difference
                               : context->change,
                           context->result);
    }
    ledger_result_stock(context->result, context->command, &context->stock);
}

/* ---- SetStock ---- */

/* Whether the observation would leave fewer sellable units than orders hold. One that gives its
 * time is recorded anyway, as a count is. */
static bool is_below_reserved(const struct stock_command *set)
{
    const struct stock_record *stock = &set->stock.record;
    int64_t sellable = stock_sellable(stock) + set->change;
    return set->change != 0 && (sellable > 0 ? sellable : 0) < stock->reserved &&
           !set->command->force && set->command->as_of_ms == 0;
}

static bool is_known_feed_row(const struct stock_command *set)
{
    return set->imported.record.as_of_ms == ledger_as_sent(set->ledger, set->command)->as_of_ms &&
           set->imported.record.quantity == set->command->quantity;
}

/* `approved` is the observation of a pending adjustment, or NULL. */
static enum ledger_verdict check_set(struct stock_command *set, const struct observation *approved)
{
    struct ledger *ledger = set->ledger;
    const struct ledger_command *command = set->command;
    const struct stock_record *stock = &set->stock.record;
    struct observation *observation = &set->observation;
    *observation =
        approved != NULL
            ? *approved
            : (struct observation){.time_ms = ledger_time_or_now(ledger, command->as_of_ms)};
    observation->net_of = command_net_of(command);
    observation->is_feed = ledger_is_feed_row(command);
    observation->import = import_tag(command->import_id);
    if (ledger_import_of(ledger, command).is_undone) {
        return LEDGER_IMPORT_UNDONE;
    }
    if (observation->import != 0) {
        set->imported = ledger_load_imported(ledger, observation->import, level_of(set));
    }
    if (observation->is_feed && approved == NULL && is_known_feed_row(set)) {
        set->result->replayed = true;
        return LEDGER_OK;
    }
    if (has_other_version(set)) {
        return command->expected_version == 0 ? LEDGER_ALREADY_EXISTS : LEDGER_VERSION_MISMATCH;
    }
    if (observation_is_stale(observation, stock)) {
        set->result->words = "the stock level has a newer observation, so this one changes nothing";
        return LEDGER_COUNT_STALE;
    }
    if (approved == NULL) {
        int64_t expected;
        set->result->words = ledger_expected_at(ledger, level_of(set), observation->time_ms,
                                                observation->net_of, &expected);
        if (set->result->words != NULL) {
            return LEDGER_TIME_OUT_OF_RANGE;
        }
        observation->difference = command->quantity - expected;
    }
    if (observation_overflows(observation, stock)) {
        return LEDGER_OVERFLOW;
    }
    set->change = observation_correction(observation, stock);
    return check_size(set, is_below_reserved(set) ? LEDGER_BELOW_RESERVED : LEDGER_OK);
}

static void apply_set(struct stock_command *set)
{
    struct ledger *ledger = set->ledger;
    struct stock_slot *stock = &set->stock;
    if (set->observation.import != 0) {
        ledger_note_imported_stock(ledger, set->command, level_of(set), &set->observation,
                                   set->imported);
    }
    if (stock->record.retired && !set->observation.is_feed) {
        const struct stock_record before = stock->record;
        const struct stock_change revival = {.command = set->command,
                                             .more_comes = set->change != 0};
        stock->record.retired = false;
        ledger_record_edit(ledger, set->command->sku, set->warehouse, stock, &before, &revival);
    }
    ledger_observe(ledger, level_of(set), &set->observation,
                   (struct stock_change){.op = HISTORY_SET, .command = set->command});
    set->result->correction = ledger_has(ledger, FEATURE_OBSERVATIONS) ? set->change : 0;
    if (set->change != set->observation.difference) {
        snprintf(ledger->words, sizeof ledger->words,
                 "more units have left since the observation than it found, so on_hand is 0 "
                 "instead of %" PRId64,
                 set->observation.difference - set->change);
        set->result->words = ledger->words;
    }
}

void ledger_set_stock(struct ledger *ledger, const struct ledger_command *command,
                      const struct observation *approved, struct ledger_result *result)
{
    struct stock_command set;
    begin(&set, ledger, command, result);
    result->existed = command->import_id.len != 0 && set.stock.found;
    result->verdict = check_set(&set, approved);
    if (ledger_should_apply(ledger, result)) {
        apply_set(&set);
    }
    finish(&set);
}

void ledger_execute_set_stock(struct ledger *ledger, const struct ledger_command *command,
                              struct ledger_result *result)
{
    ledger_set_stock(ledger, command, NULL, result);
}

/* ---- AdjustStock ---- */

static enum ledger_verdict check_adjust(struct stock_command *adjust)
{
    const struct stock_record *stock = &adjust->stock.record;
    int64_t change = adjust->command->quantity;
    if (!adjust->stock.found) {
        return LEDGER_SKU_NOT_FOUND;
    }
    if (has_other_version(adjust)) {
        return LEDGER_VERSION_MISMATCH;
    }
    adjust->change = change;
    if (change < 0 && -change > stock_sellable(stock) - stock->reserved &&
        !ledger_departure_is_observed(adjust->ledger, adjust->command, &adjust->stock, -change)) {
        return check_size(adjust, LEDGER_INSUFFICIENT_STOCK);
    }
    return check_size(adjust,
                      change > LIMIT_QUANTITY - stock->on_hand ? LEDGER_OVERFLOW : LEDGER_OK);
}

void ledger_execute_adjust_stock(struct ledger *ledger, const struct ledger_command *command,
                                 struct ledger_result *result)
{
    struct stock_command adjust;
    begin(&adjust, ledger, command, result);
    result->verdict = check_adjust(&adjust);
    if (ledger_should_apply(ledger, result)) {
        const struct stock_change change = {
            .op = HISTORY_ADJUST, .on_hand = adjust.change, .command = command};
        ledger_change_stock(ledger, command->sku, adjust.warehouse, &adjust.stock, &change);
    }
    finish(&adjust);
}
