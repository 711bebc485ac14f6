/*
 * mark_stock.c - MarkStock: changes the condition of units (sellable, damaged or in inspection), or
 * writes them off.
 *
 * The test `from_condition <= LEDGER_SELLABLE` means that the command takes sellable units. It
 * includes an unspecified condition, which defaults to sellable.
 */
#include <assert.h>

#include "commands/admin/settings.h"
#include "commands/command.h"
#include "commands/lots/named_lots.h"
#include "commands/stock/arrival.h"
#include "commands/stock/limits.h"

static struct posting posting_of(struct ledger *ledger, const struct ledger_command *command)
{
    struct posting posting = {.stock = ledger_load_stock(ledger, command_stock_key(command)),
                              .op = command->discard ? HISTORY_WRITE_OFF : HISTORY_MARK,
                              .change.on_hand = command->discard ? -command->quantity : 0,
                              .command = command};
    assert(command->discard == (command->condition == LEDGER_CONDITION_UNSPECIFIED));
    condition_add_units(&posting.change, command->from_condition, -command->quantity);
    condition_add_units(&posting.change, command->condition, command->quantity);
    return posting;
}

/* Returns how many units the command can take out of its from_condition. */
static int64_t takeable_units(const struct stock_record *stock,
                              const struct ledger_command *command)
{
    int64_t units = condition_units(stock, command->from_condition);
    if (command->from_condition <= LEDGER_SELLABLE) {
        return units;
    }
    int mark =
        command->from_condition == LEDGER_DAMAGED ? STOCK_MARK_damaged : STOCK_MARK_inspection;
    const struct mark_state *state = &stock->observed.marks[mark];
    /* After a forced sale, more units can be marked as damaged or in inspection than are on hand.
     * The excess is stored in `hidden`. Those units can change their condition, but they cannot be
     * written off. */
    if (!command->discard) {
        units += state->hidden;
    }
    if (command->occurred_at_ms != 0 && command->occurred_at_ms <= stock->observed.assumed_ms) {
        /* The command is backdated to before a stocktake or SetStock. If that report found too few
         * units, the ledger may have assumed that the missing ones were in from_condition. It
         * stored that reduction as a negative `assumed`. The units were still there at occurred_at,
         * so the command may take them. */
        units += larger(-state->assumed, 0);
    }
    return units;
}

static enum ledger_verdict check(struct ledger *ledger, const struct posting *posting,
                                 struct ledger_result *result)
{
    const struct ledger_command *command = posting->command;
    const struct stock_slot *slot = posting->stock;
    const struct stock_record *stock = &slot->record;
    /* A forced command with occurred_at may take units that the ledger does not have, because an
     * earlier event, such as their delivery, may not have been reported yet. */
    bool may_lack_units =
        command->force && command->occurred_at_ms != 0 && ledger_has(ledger, FEATURE_SIGNED_STOCK);
    bool can_be_approved = ledger_limits_effects(ledger) || command->approved_by.len != 0;
    if (!slot->found && !may_lack_units) {
        return LEDGER_SKU_NOT_FOUND;
    }
    if (ledger_exceeds_adjustment_limit(ledger, posting->change.on_hand) && !can_be_approved) {
        return ledger_exceeds_setting(ledger, result, LEDGER_SETTING_largest_adjustment);
    }
    if (may_lack_units) {
        bool overflows = -posting->change.on_hand > LIMIT_QUANTITY - stock->observed.shortfall;
        return overflows ? LEDGER_OVERFLOW : LEDGER_OK;
    }
    /* A backdated write-off needs no stock if a later stocktake or SetStock already reflects it. */
    if (command->discard && command->from_condition <= LEDGER_SELLABLE &&
        ledger_departure_is_observed(ledger, command, slot, command->quantity)) {
        return LEDGER_OK;
    }
    int64_t units = command->quantity;
    if (command->from_condition <= LEDGER_SELLABLE) {
        /* Units that the command takes by name from blocked lots need no sellable stock. */
        units -= ledger_named_blocked_units(ledger, posting->stock, units);
    }
    if (units > takeable_units(stock, command)) {
        result->message =
            stock->blocked != 0 && command->from_condition <= LEDGER_SELLABLE
                ? "the stock level has fewer sellable units; to take blocked units, name their lot"
                : "the stock level has fewer units in the condition that they are taken from";
        return LEDGER_INSUFFICIENT_STOCK;
    }
    if (command->from_condition <= LEDGER_SELLABLE && !command->force &&
        units > larger(stock_sellable(stock) - stock->reserved, 0)) {
        result->message = "orders hold more units than would remain sellable";
        return LEDGER_BELOW_RESERVED;
    }
    return LEDGER_OK;
}

static void apply(struct ledger *ledger, const struct posting *posting)
{
    if (posting->op == HISTORY_WRITE_OFF) {
        limits_count_adjustment(ledger, posting->command, posting->stock->key,
                                posting->change.on_hand);
        posting->stock->record.observed.restorable_marks = 0;
    }
    ledger_post(ledger, posting);
}

void ledger_execute_mark_stock(struct ledger *ledger, const struct ledger_command *command,
                               struct ledger_result *result)
{
    const struct posting posting = posting_of(ledger, command);
    result->verdict = check(ledger, &posting, result);
    if (ledger_should_apply(ledger, result)) {
        apply(ledger, &posting);
    }
    ledger_result_stock(result, command, posting.stock);
}
