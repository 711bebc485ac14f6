/*
 * approval.c - ApproveAdjustment and RejectAdjustment.
 *
 * A pending adjustment is a stock command that exceeded a limit, such as the setting
 * largest_adjustment. Someone other than the requester must approve it. The command is then
 * executed against the current state, and those limits do not apply. If the command is refused, the
 * adjustment stays pending.
 *
 * The command either sets the quantity on hand (an "observation") or changes it by some units (a
 * "movement"). It takes effect as of the time that it states. If it states none, the time of the
 * request (asked_ms) is used.
 *
 * An adjustment that was requested before ledger version 4 takes effect at the time of approval
 * instead. Its record is recognized by from.index == 0.
 */
#include <assert.h>

#include "commands/command.h"
#include "commands/dispatch.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/retirement.h"

static enum ledger_verdict check_is_pending(const struct adjustment_slot *slot,
                                            struct ledger_result *result)
{
    if (!slot->found) {
        result->message = "there is no pending adjustment with this number";
        return LEDGER_ADJUSTMENT_NOT_FOUND;
    }
    if (slot->record.is_superseded) {
        result->message = ADJUSTMENT_SUPERSEDED;
        return LEDGER_COUNT_STALE;
    }
    return LEDGER_OK;
}

struct approval {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    struct adjustment_slot *slot;
    struct ledger_command requested;         /* the command to execute */
    struct approved_observation observation; /* used only for a SetStock */
};

static const struct stock_slot *load_and_report_stock(struct approval *approval)
{
    const struct adjustment_record *record = &approval->slot->record;
    const struct ledger_command requested = {.sku = record->sku, .warehouse = record->warehouse};
    const struct stock_slot *level = ledger_load_stock(approval->ledger, STOCK_KEY_OF(record));
    ledger_result_stock(approval->result, &requested, level);
    return level;
}

/* A SetStock from before ledger version 8 keeps its meaning: it creates an active stock level, and
 * reactivates a retired one unless it is a feed row. */
static void restore_reactivation(struct approval *approval, const struct stock_slot *level)
{
    if (ledger_has(approval->ledger, FEATURE_EXPLICIT_REACTIVATION) &&
        !approval->slot->record.keeps_retirement) {
        approval->requested.reactivate |=
            !level->found || !ledger_is_feed_row(&approval->requested);
    }
}

/* The requester cannot have meant to end a retirement that came later. */
static bool undoes_later_retirement(const struct approval *approval, const struct stock_slot *level)
{
    if (approval->slot->record.keeps_retirement) {
        return ledger_ends_retirement(approval->ledger, &approval->requested, level);
    }
    return ledger_has(approval->ledger, FEATURE_INHERITED_RETIREMENT) && level->record.retired &&
           ledger_asks_reactivation(approval->ledger, &approval->requested) &&
           !ledger_was_retired_at_request(approval->ledger, approval->slot);
}

/* Fills approval->observation for an approved SetStock, starting with the time as of which the
 * quantity is set. Before ledger version 5 (FEATURE_SIGNED_STOCK), also computes the difference to
 * apply to on_hand. That difference allows for the corrections and backdated movements that were
 * booked after the request. */
static enum ledger_verdict check_set(struct approval *approval)
{
    const struct adjustment_record *record = &approval->slot->record;
    struct approved_observation *observation = &approval->observation;
    const struct stock_slot *level = load_and_report_stock(approval);
    assert(record->is_set && !record->is_superseded);
    restore_reactivation(approval, level);
    if (undoes_later_retirement(approval, level)) {
        approval->result->message =
            "the stock level or its SKU was retired after this adjustment was requested; reject "
            "it, and request it again if the stock level should be on sale";
        return LEDGER_COUNT_STALE;
    }
    observation->time_ms = adjustment_time_ms(record);
    observation->change = record->change;
    if (record->from.index != 0 && ledger_has(approval->ledger, FEATURE_SIGNED_STOCK)) {
        observation->from = record->from;
        return LEDGER_OK;
    }
    observation->has_difference = true;
    if (record->from.index != 0) {
        const struct dated_range range = {
            .from = record->from, .time_ms = observation->time_ms, .net_of = record->net_of};
        struct dated_sums sums;
        approval->result->message = ledger_sum_dated(approval->ledger, level, range, &sums);
        observation->difference = record->change - sums.net;
        return approval->result->message == NULL ? LEDGER_OK : LEDGER_TIME_OUT_OF_RANGE;
    }
    /* The adjustment predates ledger version 4. It is stale if the stock level was created, set or
     * counted after the request. record->version is the stock level's own version at the time of
     * the request, or 0 if the level did not exist then. */
    if (record->version == 0 ? level->found : record->version < level->record.counted_version) {
        approval->result->message =
            "the stock level was set or counted after this adjustment was requested; "
            "reject it, and request it again if it is still needed";
        return LEDGER_COUNT_STALE;
    }
    observation->time_ms = ledger_now_ms(approval->ledger);
    observation->difference = larger(record->change, -level->record.on_hand);
    return LEDGER_OK;
}

/* Rebuilds the command of an adjustment that was requested before ledger version 5. */
static struct ledger_command legacy_command_of(const struct adjustment_record *record)
{
    return (struct ledger_command){
        .kind = record->is_set ? LEDGER_SET_STOCK : LEDGER_ADJUST_STOCK,
        .request_id = record->request_id,
        .actor = record->actor,
        .reason = record->reason,
        .remark = record->remark,
        .trace_id = record->trace_id,
        .sku = record->sku,
        .warehouse = record->warehouse,
        .quantity = record->is_set ? record->quantity : record->change,
        .force = record->force,
        .net_of_confirmed = (record->net_of & NET_OF_CONFIRMED) != 0,
        .net_of_unsellable = (record->net_of & NET_OF_UNSELLABLE) != 0,
        .import_id = record->import_id,
    };
}

static void load_requested_command(struct approval *approval)
{
    struct ledger *ledger = approval->ledger;
    const struct adjustment_record *record = &approval->slot->record;
    struct ledger_command *requested = &approval->requested;
    if (record->command.len == 0 ||
        !ledger_adjustment_command(ledger, record, &ledger->command_lines, requested)) {
        /* This is also reached after a storage error, but the command is then never applied. */
        *requested = legacy_command_of(record);
    }
    /* Take the times from the record. If ledger time is corrected, the record's times are corrected
     * too, but those in the encoded command are not. */
    if (record->is_set) {
        requested->as_of_ms = record->given_ms;
        requested->orders_until_ms = record->orders_until_ms;
    } else if (requested->kind != LEDGER_UNDO_IMPORT) {
        /* given_ms is the client's occurred_at, or 0. Keep it if it is earlier than the request,
         * and otherwise clear it. A MarkStock is the exception: its occurred_at is set to the time
         * of the request instead of being cleared. Without an occurred_at, a forced MarkStock could
         * not take units that are missing (mark_stock.c). */
        bool needs_time = requested->kind == LEDGER_MARK_STOCK && record->given_ms != 0;
        requested->occurred_at_ms = record->given_ms < record->asked_ms ? record->given_ms
                                    : needs_time                        ? record->asked_ms
                                                                        : 0;
        requested->pending_since_ms = record->from.index != 0 ? adjustment_time_ms(record) : 0;
    }
    /* The preconditions were checked at the time of the request. */
    requested->has_expected_version = false;
    requested->has_expected_last_index = false;
    requested->asked_ms = record->asked_ms;
    requested->adjustment = record->from.index != 0 ? approval->slot->number : 0;
    requested->approved_by = approval->command->actor;
}

static enum ledger_verdict check_approval(struct approval *approval)
{
    const struct adjustment_record *record = &approval->slot->record;
    enum ledger_verdict verdict = check_is_pending(approval->slot, approval->result);
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    if (ledger_is_same_person(approval->ledger, approval->command, record->actor)) {
        approval->result->message =
            "the requester cannot approve their own adjustment; another person must approve it";
        return LEDGER_NOT_APPROVED;
    }
    load_requested_command(approval);
    return record->is_set ? check_set(approval) : LEDGER_OK;
}

void ledger_execute_approve_adjustment(struct ledger *ledger, const struct ledger_command *command,
                                       struct ledger_result *result)
{
    struct approval approval = {.ledger = ledger,
                                .command = command,
                                .result = result,
                                .slot = ledger_load_adjustment(ledger, command->adjustment)};
    result->verdict = check_approval(&approval);
    if (!ledger_should_apply(ledger, result)) {
        if (approval.slot->found && approval.slot->record.is_superseded) {
            load_and_report_stock(&approval);
        }
        return;
    }
    /* The requested command runs its own checks, and may still be refused. */
    if (approval.requested.kind == LEDGER_SET_STOCK) {
        ledger_set_stock(ledger, &approval.requested, &approval.observation, result);
    } else {
        ledger_execute_kind(ledger, &approval.requested, result);
    }
    if (ledger_should_apply(ledger, result)) {
        const struct adjustment_outcome outcome = {
            .verdict = LEDGER_OK, .stock = result->has_stock ? &result->stock : NULL};
        ledger_remove_adjustment(ledger, approval.slot, outcome);
    }
}

/* The requester may reject their own adjustment. */
void ledger_execute_reject_adjustment(struct ledger *ledger, const struct ledger_command *command,
                                      struct ledger_result *result)
{
    struct adjustment_slot *slot = ledger_load_adjustment(ledger, command->adjustment);
    result->verdict = check_is_pending(slot, result);
    if (ledger_should_apply(ledger, result)) {
        ledger_record_rejection(ledger, &slot->record, command);
        ledger_remove_adjustment(
            ledger, slot,
            (struct adjustment_outcome){.verdict = LEDGER_NOT_APPROVED, .rejection = command});
    }
}
