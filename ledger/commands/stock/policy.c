/*
 * policy.c - SetPolicy: how many units of a stock are kept back from sale, from how many on it is
 * low, and how many may be promised that are not there yet. RetireSku: nothing of it is sold any
 * more, and lists leave it out, until SetStock brings it back. What orders hold stays theirs, and
 * what is on hand is counted.
 *
 * What a SetPolicy does not name stays as it is. No unit moves, so the stock's version stands still
 * and its history has no row, unless the stock is low by it, or is not any more. Refusals: there is
 * no such stock.
 */
#include "machine.h"

/* Writes the stock if it is to be another one, and tells how it is. */
static bool finish(struct ledger *ledger, const struct ledger_command *command,
                   struct stock_slot *slot, bool changes, struct ledger_result *result,
                   struct error *error)
{
    uint32_t warehouse = ledger_warehouse(command->warehouse);
    const struct stock_change change = {.command = command};
    if (changes && (!ledger_save_stock(ledger, command->sku, warehouse, slot, error) ||
                    !ledger_tell_alarm(ledger, command->sku, warehouse, slot, &change, error))) {
        return false;
    }
    result->verdict = LEDGER_OK;
    ledger_result_stock(result, command, slot);
    return true;
}

bool ledger_set_policy(struct ledger *ledger, const struct ledger_command *command,
                       struct ledger_result *result, struct error *error)
{
    struct stock_slot slot;
    if (!ledger_load_stock(ledger, command->sku, ledger_warehouse(command->warehouse), &slot,
                           error)) {
        return false;
    }
    if (!slot.found) {
        result->verdict = LEDGER_SKU_NOT_FOUND;
        return true;
    }
    struct stock_record *stock = &slot.record;
    int64_t threshold = command->has_low_stock_threshold ? command->low_stock_threshold
                                                         : stock->low_stock_threshold;
    int64_t safety = command->has_safety_stock ? command->safety_stock : stock->safety_stock;
    int64_t limit =
        command->has_backorder_limit ? command->backorder_limit : stock->backorder_limit;
    bool changes = threshold != stock->low_stock_threshold || safety != stock->safety_stock ||
                   limit != stock->backorder_limit;
    stock->low_stock_threshold = threshold;
    stock->safety_stock = safety;
    stock->backorder_limit = limit;
    return finish(ledger, command, &slot, changes, result, error);
}

bool ledger_retire_sku(struct ledger *ledger, const struct ledger_command *command,
                       struct ledger_result *result, struct error *error)
{
    struct stock_slot slot;
    if (!ledger_load_stock(ledger, command->sku, ledger_warehouse(command->warehouse), &slot,
                           error)) {
        return false;
    }
    if (!slot.found) {
        result->verdict = LEDGER_SKU_NOT_FOUND;
        return true;
    }
    bool changes = !slot.record.retired;
    slot.record.retired = true;
    return finish(ledger, command, &slot, changes, result, error);
}

OLD_STYLE_COMMAND(set_policy)
OLD_STYLE_COMMAND(retire_sku)
