/*
 * policy.c - SetPolicy and RetireSku. Neither moves units, so the stock level's version does not
 * change.
 *
 * A policy is a setting of one stock level, such as its safety stock. SetPolicy changes only the
 * policies that the command specifies. A retired SKU is not sold or listed until a SetStock
 * reactivates it (retirement.h), but its existing holds remain.
 */
#include <assert.h>

#include "commands/command.h"
#include "commands/lots/lot_unblocking.h"
#include "commands/stock/imports.h"
#include "commands/stock/limits.h"

static enum ledger_verdict check(struct ledger *ledger, const struct ledger_command *command,
                                 const struct stock_slot *slot, struct ledger_result *result)
{
    if (!slot->found) {
        return LEDGER_SKU_NOT_FOUND;
    }
    if (ledger_import_of(ledger, command).is_undone) {
        return LEDGER_IMPORT_UNDONE;
    }
    if (!ledger_check_last_index(command, slot, result)) {
        ledger_result_stock(result, command, slot);
        return LEDGER_VERSION_MISMATCH;
    }
    if (command->has_backorder_limit && command->backorder_limit != 0 &&
        slot->record.quota_count != 0) {
        result->message =
            "a stock level with quotas cannot have a backorder limit; remove its quotas first";
        return LEDGER_LIMIT_EXCEEDED;
    }
    return LEDGER_OK;
}

static void apply(struct ledger *ledger, const struct ledger_command *command,
                  struct stock_slot *slot)
{
    struct stock_record *stock = &slot->record;
    const struct stock_record before = *stock;
    assert(slot->found);
    ledger_note_imported_policy(ledger, command, slot);
    stock->retired = stock->retired || command->kind == LEDGER_RETIRE_SKU;
    if (command->has_low_stock_threshold) {
        stock->low_stock_threshold = command->low_stock_threshold;
    }
    if (command->has_safety_stock) {
        stock->safety_stock = command->safety_stock;
    }
    if (command->has_backorder_limit) {
        stock->backorder_limit = command->backorder_limit;
    }
    if (stock->retired != before.retired || !stock_has_same_policies(stock, &before)) {
        ledger_record_edit(ledger, slot, &before, command, false);
    } else if (memcmp(stock->policy_import, before.policy_import, sizeof before.policy_import) !=
               0) {
        /* Only policy_import changed, which records the import that set each policy. That needs no
         * history row. */
        ledger_save_stock_bookkeeping(ledger, slot);
    }
}

static void apply_lot_policies(struct ledger *ledger, const struct ledger_command *command,
                               struct stock_slot *slot)
{
    struct stock_record *stock = &slot->record;
    const struct stock_record before = *stock;
    if (command->has_min_shelf_life) {
        stock->min_shelf_life_ms = command->min_shelf_life_ms;
    }
    if (command->has_shipping_window) {
        stock->shipping_window_ms = command->shipping_window_ms;
    }
    if (command->has_lots_required) {
        stock->lots_required = command->lots_required;
    }
    if (stock->min_shelf_life_ms != before.min_shelf_life_ms ||
        stock->shipping_window_ms != before.shipping_window_ms ||
        stock->lots_required != before.lots_required) {
        stock->has_lots = 1;
        ledger_apply_posting(
            ledger, &(struct posting){.stock = slot, .op = HISTORY_LOT, .command = command});
        ledger_check_shelf_life_change(ledger, command, slot, &before);
    }
}

void ledger_execute_set_policy(struct ledger *ledger, const struct ledger_command *command,
                               struct ledger_result *result)
{
    struct stock_slot *stock = ledger_load_stock(ledger, command_stock_key(command));
    result->verdict = check(ledger, command, stock, result);
    if (ledger_should_apply(ledger, result)) {
        apply(ledger, command, stock);
        apply_lot_policies(ledger, command, stock);
        ledger_result_stock(result, command, stock);
    }
}

void ledger_execute_retire_sku(struct ledger *ledger, const struct ledger_command *command,
                               struct ledger_result *result)
{
    ledger_execute_set_policy(ledger, command, result);
}
