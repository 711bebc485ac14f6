/*
 * condition.c - units that are on hand but cannot be sold. MarkStock moves units between sellable,
 * damaged and inspection, or writes them off. Returns and receipts can add units in any condition.
 */
#include "commands/stock/condition.h"

#include <assert.h>

#include "commands/admin/settings.h"
#include "commands/command.h"
#include "commands/stock/late_movement.h"

/* Adds units to the counter for `condition`. Sellable units have no counter, because they are the
 * remainder of on_hand. */
static void add_units(struct stock_quantities *change, enum ledger_condition condition,
                      int64_t units)
{
    change->damaged += condition == LEDGER_DAMAGED ? units : 0;
    change->inspection += condition == LEDGER_INSPECTION ? units : 0;
}

void ledger_post_arrival(struct ledger *ledger, struct posting arrival)
{
    const struct ledger_command *command = arrival.command;
    int64_t units = arrival.change.on_hand;
    assert(units > 0 && !quantities_have_marks(arrival.change));
    add_units(&arrival.change, command->discard ? LEDGER_DAMAGED : command->condition, units);
    ledger_post(ledger, &arrival);
    if (command->discard) {
        struct posting write_off = arrival;
        write_off.op = HISTORY_WRITE_OFF;
        write_off.change = (struct stock_quantities){.on_hand = -units, .damaged = -units};
        ledger_post(ledger, &write_off);
    }
}

/* ---- MarkStock ---- */

static int64_t units_in(const struct stock_record *stock, enum ledger_condition condition)
{
    return condition == LEDGER_DAMAGED      ? stock->damaged
           : condition == LEDGER_INSPECTION ? stock->inspection
                                            : stock_sellable(stock);
}

static struct posting posting_of(struct ledger *ledger, const struct ledger_command *command)
{
    struct posting posting = {.stock = ledger_load_stock(ledger, command_stock_key(command)),
                              .op = command->discard ? HISTORY_WRITE_OFF : HISTORY_MARK,
                              .change.on_hand = command->discard ? -command->quantity : 0,
                              .command = command};
    assert(command->discard == (command->condition == LEDGER_CONDITION_UNSPECIFIED));
    add_units(&posting.change, command->from_condition, -command->quantity);
    add_units(&posting.change, command->condition, command->quantity);
    return posting;
}

static enum ledger_verdict check(struct ledger *ledger, const struct posting *posting,
                                 struct ledger_result *result)
{
    const struct ledger_command *command = posting->command;
    const struct stock_slot *slot = posting->stock;
    const struct stock_record *stock = &slot->record;
    if (!slot->found) {
        return LEDGER_SKU_NOT_FOUND;
    }
    if (ledger_exceeds_adjustment_limit(ledger, posting)) {
        return ledger_exceeds_setting(ledger, result, LEDGER_SETTING_largest_adjustment);
    }
    if (command->discard && command->from_condition <= LEDGER_SELLABLE &&
        ledger_departure_is_observed(ledger, command, slot, command->quantity)) {
        return LEDGER_OK;
    }
    if (command->quantity > units_in(stock, command->from_condition)) {
        result->message =
            "the stock level has fewer units in the condition that they are taken from";
        return LEDGER_INSUFFICIENT_STOCK;
    }
    if (command->from_condition <= LEDGER_SELLABLE && !command->force &&
        command->quantity > stock_sellable(stock) - stock->reserved) {
        result->message = "orders hold more units than would remain sellable";
        return LEDGER_BELOW_RESERVED;
    }
    return LEDGER_OK;
}

void ledger_execute_mark_stock(struct ledger *ledger, const struct ledger_command *command,
                               struct ledger_result *result)
{
    const struct posting posting = posting_of(ledger, command);
    result->verdict = check(ledger, &posting, result);
    if (ledger_should_apply(ledger, result)) {
        ledger_post(ledger, &posting);
    }
    ledger_result_stock(result, command, posting.stock);
}
