/*
 * condition.c - units that are on hand but cannot be sold. MarkStock moves units between sellable,
 * damaged and inspection, or writes them off. Returns and receipts can add units in any condition.
 */
#include "commands/stock/condition.h"

#include <assert.h>

#include "commands/admin/settings.h"
#include "commands/command.h"
#include "commands/stock/observation.h"

/* Sellable units are what is left of on_hand, so they have no counter. */
static void add_units(struct stock_change *change, enum ledger_condition condition, int64_t units)
{
    change->damaged += condition == LEDGER_DAMAGED ? units : 0;
    change->inspection += condition == LEDGER_INSPECTION ? units : 0;
}

void ledger_receive_units(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                          struct stock_slot *slot, struct stock_change change)
{
    const struct ledger_command *command = change.command;
    assert(change.on_hand > 0);
    add_units(&change, command->discard ? LEDGER_DAMAGED : command->condition, change.on_hand);
    ledger_change_stock(ledger, sku, warehouse, slot, &change);
    if (command->discard) {
        change.op = HISTORY_WRITE_OFF;
        change.on_hand = change.damaged = -change.on_hand;
        ledger_change_stock(ledger, sku, warehouse, slot, &change);
    }
}

/* ---- MarkStock ---- */

static int64_t units_in(const struct stock_record *stock, enum ledger_condition condition)
{
    return condition == LEDGER_DAMAGED      ? stock->damaged
           : condition == LEDGER_INSPECTION ? stock->inspection
                                            : stock_sellable(stock);
}

static enum ledger_verdict check(struct ledger *ledger, const struct ledger_command *command,
                                 const struct stock_slot *slot, struct ledger_result *result)
{
    const struct stock_record *stock = &slot->record;
    int64_t largest = ledger->settings.largest_adjustment;
    if (!slot->found) {
        return LEDGER_SKU_NOT_FOUND;
    }
    if (command->discard && largest != 0 && command->quantity > largest) {
        return ledger_exceeds_setting(ledger, result, LEDGER_SETTING_largest_adjustment);
    }
    if (command->discard && command->from_condition <= LEDGER_SELLABLE &&
        ledger_departure_is_observed(ledger, command, slot, command->quantity)) {
        return LEDGER_OK;
    }
    if (command->quantity > units_in(stock, command->from_condition)) {
        result->words = "the stock level has fewer units in the condition that they are taken from";
        return LEDGER_INSUFFICIENT_STOCK;
    }
    if (command->from_condition <= LEDGER_SELLABLE && !command->force &&
        command->quantity > stock_sellable(stock) - stock->reserved) {
        result->words = "orders hold more units than would remain sellable";
        return LEDGER_BELOW_RESERVED;
    }
    return LEDGER_OK;
}

static void apply(struct ledger *ledger, const struct ledger_command *command,
                  struct stock_slot *slot)
{
    struct stock_change change = {.op = command->discard ? HISTORY_WRITE_OFF : HISTORY_MARK,
                                  .on_hand = command->discard ? -command->quantity : 0,
                                  .command = command};
    assert(command->discard == (command->condition == LEDGER_CONDITION_UNSPECIFIED));
    add_units(&change, command->from_condition, -command->quantity);
    add_units(&change, command->condition, command->quantity);
    ledger_change_stock(ledger, command->sku, ledger_warehouse(command->warehouse), slot, &change);
}

void ledger_execute_mark_stock(struct ledger *ledger, const struct ledger_command *command,
                               struct ledger_result *result)
{
    struct stock_slot stock;
    ledger_load_stock(ledger, command->sku, ledger_warehouse(command->warehouse), &stock);
    result->verdict = check(ledger, command, &stock, result);
    if (ledger_should_apply(ledger, result)) {
        apply(ledger, command, &stock);
    }
    ledger_result_stock(result, command, &stock);
}
