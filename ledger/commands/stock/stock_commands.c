/*
 * stock_commands.c - SetStock, which reports the units on hand (an observation), and AdjustStock,
 * which adds or removes units (a movement). See observation.h.
 *
 * A feed row is a SetStock that has both an import_id and an as_of time. For expected_version, a
 * stock level that does not exist has version 0.
 *
 * The setting largest_adjustment limits the size of a change. A larger change is refused with
 * LIMIT_EXCEEDED, even if stock is also insufficient. If approvals are enabled, the change instead
 * becomes a pending adjustment (adjustments.c), provided that no other check refuses it. The result
 * includes the stock level even after a refusal, so that the client can see the cause of the
 * conflict.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/phrases.h"
#include "commands/admin/settings.h"
#include "commands/command.h"
#include "commands/guard.h"
#include "commands/lots/named_lots.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/cutoffs.h"
#include "commands/stock/imports.h"
#include "commands/stock/limits.h"
#include "commands/stock/retirement.h"

struct stock_command {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    struct posting posting;              /* for a SetStock, `observation` has the amounts */
    int64_t size;                        /* the change that largest_adjustment limits */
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
           ledger_exceeds_adjustment_limit(context->ledger, context->size);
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

static void finish(struct stock_command *context, int64_t pending_change)
{
    if (context->result->verdict == LEDGER_AWAITS_APPROVAL) {
        ledger_add_pending(context->ledger, context->command, context->posting.stock,
                           pending_change, context->result);
    }
    ledger_result_stock(context->result, context->command, context->posting.stock);
}

/* ---- SetStock ---- */

/* Returns whether the SetStock must be refused because it would leave fewer sellable units than
 * orders hold. A SetStock with `force` or as_of is recorded anyway, as a stocktake would be. */
static bool is_below_reserved(const struct stock_command *set)
{
    const struct stock_record *stock = &set->posting.stock->record;
    const struct stock_quantities *change = &set->observation.change;
    int64_t sellable_change = STOCK_SELLABLE(change) - set->observation.blocked_change;
    bool is_checked = change->on_hand != 0 || sellable_change < 0;
    return is_checked &&
           larger(STOCK_SELLABLE(stock) - stock->blocked + sellable_change, 0) < stock->reserved &&
           !set->command->force && set->command->as_of_ms == 0;
}

/*
 * Returns true if this feed row is a retry: its import has already recorded the same time and
 * quantity for the stock level.
 */
static bool is_known_feed_row(const struct stock_command *set)
{
    const struct time_record *times = &set->ledger->times;
    int64_t recorded_ms = set->imported.record.as_of_ms;
    int64_t sent_ms = ledger_as_sent(set->ledger, set->command)->as_of_ms;
    /* If ledger time was set back (a rewind) after the first attempt, the recorded time was
     * adjusted too. Apply the same adjustment to the retry's time before comparing. */
    bool is_rewound =
        times->rewind_count != 0 &&
        recorded_ms == time_after_rewind(&times->rewinds[times->rewind_count - 1], sent_ms);
    return (recorded_ms == sent_ms || is_rewound) &&
           set->imported.record.quantity == set->command->quantity;
}

static struct observation observation_of(const struct ledger *ledger,
                                         const struct ledger_command *command,
                                         const struct approved_observation *approved)
{
    struct observation observation = {.time_ms = ledger_time_or_now(ledger, command->as_of_ms),
                                      .net_of = command_net_of(command),
                                      .is_feed = ledger_is_feed_row(command),
                                      .import = import_tag(command->import_id)};
    if (approved != NULL) {
        observation.time_ms = approved->time_ms;
        observation.from = approved->from;
        observation.is_approved = true;
        observation.approved_change = approved->change;
    }
    if (command->orders_until_ms < observation.time_ms) {
        observation.orders_until_ms = command->orders_until_ms;
    }
    return observation;
}

/* Compares the reported quantity with the expected one, and plans the changes to book. */
static enum ledger_verdict evaluate(struct stock_command *set,
                                    const struct approved_observation *approved)
{
    struct ledger *ledger = set->ledger;
    struct stock_slot *level = set->posting.stock;
    struct observation *observation = &set->observation;
    if (approved != NULL && approved->has_difference) {
        observation->difference = approved->difference;
        observation->found = level->record.on_hand + approved->difference;
    } else {
        set->result->message = ledger_measure_observation(ledger, level, set->command, observation);
    }
    if (set->result->message != NULL) {
        return LEDGER_TIME_OUT_OF_RANGE;
    }
    if (observation->is_inconclusive) {
        set->result->message =
            "confirmed orders exceed the stock, and a net figure of 0 may stand for a negative "
            "one, so it changes nothing; if the sender reports negative figures, use "
            "net_of_backordered";
        return LEDGER_OK;
    }
    if (observation_overflows(observation, &level->record)) {
        return LEDGER_OVERFLOW;
    }
    ledger_plan_observation(ledger, level, set->command, observation);
    /* Test again, because planning may have added units that it assumes to be unsellable. */
    if (observation_overflows(observation, &level->record)) {
        return LEDGER_OVERFLOW;
    }
    /* Choose the change that largest_adjustment limits. With approvals on, any part below zero
     * counts, because raising a negative quantity creates units too: from -3 to 5 is a change of 8.
     * With approvals off, the limit only guards against typing errors. It then applies to on_hand,
     * which is never negative, so the same change counts as 5. */
    set->size =
        ledger_limits_effects(ledger) ? observation_size(observation) : observation->change.on_hand;
    set->result->message = ledger_check_later_returns(ledger, level, observation);
    return set->result->message == NULL ? LEDGER_OK : LEDGER_LIMIT_EXCEEDED;
}

static enum ledger_verdict check_set(struct stock_command *set,
                                     const struct approved_observation *approved)
{
    struct ledger *ledger = set->ledger;
    const struct ledger_command *command = set->command;
    const struct observation *observation = &set->observation;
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
    if (!ledger_check_last_index(command, set->posting.stock, set->result)) {
        return LEDGER_VERSION_MISMATCH;
    }
    if (observation_is_stale(observation, &set->posting.stock->record)) {
        set->result->message =
            "the stock level has a newer observation, so this one changes nothing";
        return LEDGER_COUNT_STALE;
    }
    enum ledger_verdict verdict = evaluate(set, approved);
    if (verdict != LEDGER_OK || observation->is_inconclusive) {
        return verdict;
    }
    return check_size(set, is_below_reserved(set) ? LEDGER_BELOW_RESERVED : LEDGER_OK);
}

static void explain_observation(const struct stock_command *set)
{
    struct ledger *ledger = set->ledger;
    const struct observation *observation = &set->observation;
    const struct stock_record *stock = &set->posting.stock->record;
    if (!observation->is_by_lot && observation->lot_changes.len != 0) {
        return; /* LOT_NOTE_UNSOLD is more important */
    }
    if (observation->relabelled_units != 0 && ledger_has(ledger, FEATURE_SAFE_LOTS)) {
        return; /* so is LOT_NOTE_RELABELLED */
    }
    if (observation->change.on_hand != observation->difference) {
        snprintf(ledger->message, sizeof ledger->message,
                 "more units have left since the observation than it found, so on_hand is 0 "
                 "instead of %" PRId64,
                 observation->difference - observation->change.on_hand);
        set->result->message = ledger->message;
    } else if (observation->removed_marks != 0) {
        snprintf(ledger->message, sizeof ledger->message,
                 "the observation found fewer units than were damaged or in inspection, so %" PRId64
                 " marks were removed",
                 observation->removed_marks);
        set->result->message = ledger->message;
    } else if (stock->in_lots > stock->on_hand) {
        set->result->message = "the lots add up to more than on_hand; count the stock level by lot";
    } else if (stock->has_lots != 0 && stock->in_lots < stock->on_hand &&
               set->result->message == NULL && ledger_has(ledger, FEATURE_SAFE_LOTS)) {
        snprintf(ledger->message, sizeof ledger->message,
                 PHRASE_NOT_BLOCKED " the %" PRId64 " without a lot; count the stock level by lot",
                 stock->on_hand - stock->in_lots);
        set->result->message = ledger->message;
    } else if (stock->retired && !observation->is_feed && set->result->message == nullptr) {
        set->result->message =
            "the stock level is retired, so its units are not on sale; to sell them, reactivate it";
    }
}

static void apply_set(struct stock_command *set)
{
    struct ledger *ledger = set->ledger;
    struct stock_slot *stock = set->posting.stock;
    const struct observation *observation = &set->observation;
    assert(!exceeds_adjustment_limit(set) && !has_version_mismatch(set));
    bool revives = ledger_ends_retirement(ledger, set->command, stock);
    if (observation->import != 0) {
        ledger_note_imported_stock(ledger, set->command, stock, observation, revives,
                                   set->imported);
    }
    if (revives && stock->found) {
        const struct stock_record before = stock->record;
        stock->record.retired = false;
        set->result->revived = true;
        ledger_record_edit(ledger, stock, &before, set->command,
                           !quantities_are_zero(observation->change) ||
                               observation->lot_changes.len != 0);
    }
    ledger_observe(ledger, observation, set->posting);
    set->result->correction =
        ledger_has(ledger, FEATURE_OBSERVATIONS) ? observation->change.on_hand : 0;
    set->result->removed_marks = observation->removed_marks;
    explain_observation(set);
}

/* Returns whether the newer observation that made this SetStock stale may belong to an import. If
 * the newer observation has been applied, the stock record names its import. An observation that
 * still awaits approval is assumed to belong to an import. */
static bool may_be_stale_because_of_import(const struct stock_command *set)
{
    const struct stock_record *stock = &set->posting.stock->record;
    return stock->observed.import != 0 || !observation_is_stale(&set->observation, stock);
}

void ledger_set_stock(struct ledger *ledger, const struct ledger_command *command,
                      const struct approved_observation *approved, struct ledger_result *result)
{
    struct stock_command set = begin(ledger, command, HISTORY_SET, result);
    struct stock_slot *level = set.posting.stock;
    bool is_undone = ledger_import_of(ledger, command).is_undone;
    bool has_signed_stock = ledger_has(ledger, FEATURE_SIGNED_STOCK);
    set.observation = observation_of(ledger, command, approved);
    observation_set_lots(&set.observation, &level->record, command->by_lot, command->lots);
    if (set.observation.is_by_lot) {
        set.observation.net_of = NET_OF_OMITTED_LOTS;
        ledger_begin_guard(ledger);
    }
    result->existed = command->import_id.len != 0 && level->found;
    if (has_signed_stock && !is_undone && set.observation.time_ms < ledger_now_ms(ledger)) {
        /* A complete feed lists all stock, so it implies 0 units for a stock level that it omits.
         * If such a feed is newer than this SetStock, record that 0 first. The + 1 excludes a feed
         * with the same time. */
        ledger_observe_cutoff(ledger, level, set.observation.time_ms + 1);
    }
    if (ledger_precedes(ledger, FEATURE_EXPLICIT_REACTIVATION) && approved == nullptr &&
        ledger_ends_retirement(ledger, command, level)) {
        ledger_note_upcoming(ledger, UPCOMING_REACTIVATION);
    }
    result->verdict = is_undone ? LEDGER_IMPORT_UNDONE : check_set(&set, approved);
    if (ledger_should_apply(ledger, result) && !set.observation.is_inconclusive) {
        apply_set(&set);
    } else if (result->verdict == LEDGER_COUNT_STALE && may_be_stale_because_of_import(&set)) {
        ledger_note_stale_report(ledger, level, set.observation.time_ms);
    } else if (set.observation.is_inconclusive && set.observation.import != 0) {
        /* Create the import's record, although this SetStock changed nothing. An inconclusive
         * observation (see evaluate) is not stored, so a retry would be evaluated again and might
         * take effect. With the record, the import can be undone, and a retry after the undo is
         * refused. */
        ledger_begin_import(ledger, set.observation.import);
    }
    finish(&set, has_signed_stock ? set.size : set.observation.difference);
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
    bool force = adjust->command->force;
    if (!adjust->posting.stock->found && !force) {
        return LEDGER_SKU_NOT_FOUND;
    }
    if (has_version_mismatch(adjust)) {
        return LEDGER_VERSION_MISMATCH;
    }
    if (change < 0 && force) {
        bool overflows = -change > LIMIT_QUANTITY - stock->observed.shortfall;
        return check_size(adjust, overflows ? LEDGER_OVERFLOW : LEDGER_OK);
    }
    int64_t sellable_needed =
        change < 0
            ? -change - ledger_named_blocked_units(adjust->ledger, adjust->posting.stock, -change)
            : 0;
    if (sellable_needed > larger(stock_sellable(stock) - stock->reserved, 0) &&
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
    adjust.size = command->quantity;
    result->verdict = check_adjust(&adjust);
    if (ledger_should_apply(ledger, result)) {
        ledger_post(ledger, &adjust.posting);
    }
    finish(&adjust, command->quantity);
}
