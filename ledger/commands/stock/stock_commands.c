/*
 * stock_commands.c - SetStock, which is an observation, and AdjustStock, which is a movement
 * (observation.h).
 *
 * A stock level that does not exist has version 0. A change above the setting largest_adjustment is
 * refused with LIMIT_EXCEEDED, even if stock is also insufficient. If approvals are enabled, the
 * change instead becomes a pending adjustment (adjustments.c), provided that no other check refuses
 * it. The result includes the stock level even after a refusal, so that the client can see the
 * cause of the conflict.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "commands/admin/settings.h"
#include "commands/command.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/imports.h"
#include "commands/stock/late_movement.h"

struct stock_command {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    struct posting posting;              /* for a SetStock, check_set fills in the amount */
    struct observation observation;      /* used only for a SetStock */
    struct imported_level_slot imported; /* used only for a SetStock with an import_id */
};

static struct stock_command begin(struct ledger *ledger, const struct ledger_command *command,
                                  enum history_op op, struct ledger_result *result)
{
    return (struct stock_command){
        .ledger = ledger,
        .command = command,
        .result = result,
        .posting = {.stock = ledger_load_stock(ledger, command_stock_key(command)),
                    .op = op,
                    .command = command}};
}

static bool has_version_mismatch(const struct stock_command *context)
{
    return context->command->has_expected_version &&
           context->command->expected_version != context->posting.stock->record.version;
}

static bool exceeds_adjustment_limit(const struct stock_command *context)
{
    return context->command->approved_by.len == 0 &&
           ledger_exceeds_adjustment_limit(context->ledger, &context->posting);
}

/* Applies the setting largest_adjustment, and returns the final verdict. `quantity_verdict` is the
 * verdict of the checks on the stock level's quantities. */
static enum ledger_verdict check_size(struct stock_command *context,
                                      enum ledger_verdict quantity_verdict)
{
    struct ledger *ledger = context->ledger;
    if (!exceeds_adjustment_limit(context)) {
        return quantity_verdict;
    }
    if (ledger->state.settings.larger_adjustments_wait == 0) {
        return ledger_exceeds_setting(ledger, context->result, LEDGER_SETTING_largest_adjustment);
    }
    return quantity_verdict != LEDGER_OK
               ? quantity_verdict
               : ledger_check_pending(ledger, context->command, context->result);
}

static void finish(struct stock_command *context)
{
    if (context->result->verdict == LEDGER_AWAITS_APPROVAL) {
        ledger_add_pending(context->ledger, context->command, &context->posting.stock->record,
                           context->command->kind == LEDGER_SET_STOCK
                               ? context->observation.difference
                               : context->posting.change.on_hand,
                           context->result);
    }
    ledger_result_stock(context->result, context->command, context->posting.stock);
}

/* ---- SetStock ---- */

/* Returns whether the SetStock must be refused because it would leave fewer sellable units than
 * orders hold. A SetStock with `force` or as_of is recorded anyway, like a count. */
static bool is_below_reserved(const struct stock_command *set)
{
    const struct stock_record *stock = &set->posting.stock->record;
    int64_t change = set->posting.change.on_hand;
    int64_t sellable = stock_sellable(stock) + change;
    return change != 0 && (sellable > 0 ? sellable : 0) < stock->reserved && !set->command->force &&
           set->command->as_of_ms == 0;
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
    const struct stock_record *stock = &set->posting.stock->record;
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
        set->imported = ledger_load_imported(ledger, observation->import, set->posting.stock);
    }
    if (observation->is_feed && approved == NULL && is_known_feed_row(set)) {
        set->result->replayed = true;
        return LEDGER_OK;
    }
    if (has_version_mismatch(set)) {
        return command->expected_version == 0 ? LEDGER_ALREADY_EXISTS : LEDGER_VERSION_MISMATCH;
    }
    if (observation_is_stale(observation, stock)) {
        set->result->message =
            "the stock level has a newer observation, so this one changes nothing";
        return LEDGER_COUNT_STALE;
    }
    if (approved == NULL) {
        int64_t expected;
        set->result->message = ledger_expected_at(ledger, set->posting.stock, observation->time_ms,
                                                  observation->net_of, &expected);
        if (set->result->message != NULL) {
            return LEDGER_TIME_OUT_OF_RANGE;
        }
        observation->difference = command->quantity - expected;
    }
    if (observation_overflows(observation, stock)) {
        return LEDGER_OVERFLOW;
    }
    set->posting.change.on_hand = observation_correction(observation, stock);
    return check_size(set, is_below_reserved(set) ? LEDGER_BELOW_RESERVED : LEDGER_OK);
}

static void apply_set(struct stock_command *set)
{
    struct ledger *ledger = set->ledger;
    struct stock_slot *stock = set->posting.stock;
    int64_t change = set->posting.change.on_hand;
    assert(!exceeds_adjustment_limit(set) && !has_version_mismatch(set));
    if (set->observation.import != 0) {
        ledger_note_imported_stock(ledger, set->command, stock, &set->observation, set->imported);
    }
    if (stock->record.retired && !set->observation.is_feed) {
        const struct stock_record before = stock->record;
        stock->record.retired = false;
        ledger_record_edit(ledger, stock, &before, set->command, change != 0);
    }
    ledger_observe(ledger, &set->observation, set->posting);
    set->result->correction = ledger_has(ledger, FEATURE_OBSERVATIONS) ? change : 0;
    if (change != set->observation.difference) {
        snprintf(ledger->message, sizeof ledger->message,
                 "more units have left since the observation than it found, so on_hand is 0 "
                 "instead of %" PRId64,
                 set->observation.difference - change);
        set->result->message = ledger->message;
    }
}

void ledger_set_stock(struct ledger *ledger, const struct ledger_command *command,
                      const struct observation *approved, struct ledger_result *result)
{
    struct stock_command set = begin(ledger, command, HISTORY_SET, result);
    result->existed = command->import_id.len != 0 && set.posting.stock->found;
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
    const struct stock_record *stock = &adjust->posting.stock->record;
    int64_t change = adjust->posting.change.on_hand;
    if (!adjust->posting.stock->found) {
        return LEDGER_SKU_NOT_FOUND;
    }
    if (has_version_mismatch(adjust)) {
        return LEDGER_VERSION_MISMATCH;
    }
    if (change < 0 && -change > stock_sellable(stock) - stock->reserved &&
        !ledger_departure_is_observed(adjust->ledger, adjust->command, adjust->posting.stock,
                                      -change)) {
        return check_size(adjust, LEDGER_INSUFFICIENT_STOCK);
    }
    return check_size(adjust,
                      change > LIMIT_QUANTITY - stock->on_hand ? LEDGER_OVERFLOW : LEDGER_OK);
}

void ledger_execute_adjust_stock(struct ledger *ledger, const struct ledger_command *command,
                                 struct ledger_result *result)
{
    struct stock_command adjust = begin(ledger, command, HISTORY_ADJUST, result);
    adjust.posting.change.on_hand = command->quantity;
    result->verdict = check_adjust(&adjust);
    if (ledger_should_apply(ledger, result)) {
        ledger_post(ledger, &adjust.posting);
    }
    finish(&adjust);
}
