/*
 * stock_commands.c - SetStock and AdjustStock: what people and deliveries do to a stock.
 *
 * Order of checks: existence (AdjustStock), expected_version, the setting largest_adjustment, then
 * the quantity. Where larger adjustments wait for a second person (adjustments.c), the size is
 * judged last: that person has no use for what could not be done anyway. A stock that does not
 * exist has version 0 for the comparison, as expected_version 0 means "must not exist". What orders
 * hold must be there, unless a SetStock says `force`: then it tells the truth, whatever was
 * promised. The result shows the stock as it is afterwards, after a refusal too: whoever lost a
 * comparison wants to know against what.
 */
#include "machine.h"

/* By more units than one command may change a stock? A slip of the hand, perhaps. */
static bool is_large(const struct ledger *ledger, const struct ledger_command *command,
                     int64_t change)
{
    int64_t most = ledger->settings.largest_adjustment;
    return most != 0 && (change > most || -change > most) && command->approved_by.len == 0;
}

static bool refuse_large_change(struct ledger *ledger, const struct ledger_command *command,
                                int64_t change, struct ledger_result *result)
{
    bool refused =
        is_large(ledger, command, change) && ledger->settings.larger_adjustments_wait == 0;
    if (refused) {
        ledger_refuse_by_setting(ledger, result, LEDGER_SETTING_largest_adjustment);
    }
    return refused;
}

static bool await_if_large(struct ledger *ledger, const struct ledger_command *command,
                           const struct stock_record *stock, int64_t change,
                           struct ledger_result *result, struct error *error)
{
    return result->verdict != LEDGER_VERDICT_UNSPECIFIED || !is_large(ledger, command, change) ||
           ledger_await_approval(ledger, command, stock, change, result, error);
}

static bool finish_stock_command(struct ledger *ledger, const struct ledger_command *command,
                                 struct stock_slot *slot, const struct stock_change *change,
                                 struct ledger_result *result, struct error *error)
{
    if (result->verdict == LEDGER_VERDICT_UNSPECIFIED) {
        result->verdict = LEDGER_OK;
        /* Setting what is there already changes nothing and leaves no row; creating an empty stock
         * does. */
        if ((change->on_hand != 0 || !slot->found) &&
            !ledger_change_stock(ledger, command->sku, ledger_warehouse(command->warehouse), slot,
                                 change, error)) {
            return false;
        }
    }
    ledger_result_stock(result, command, slot);
    return true;
}

bool ledger_set_stock(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result, struct error *error)
{
    struct stock_slot slot;
    if (!ledger_load_stock(ledger, command->sku, ledger_warehouse(command->warehouse), &slot,
                           error)) {
        return false;
    }
    const struct stock_record *stock = &slot.record; /* zero if not found, its version too */
    if (command->has_expected_version && command->expected_version != stock->version) {
        result->verdict =
            command->expected_version == 0 ? LEDGER_ALREADY_EXISTS : LEDGER_VERSION_MISMATCH;
    } else if (refuse_large_change(ledger, command, command->quantity - stock->on_hand, result)) {
        /* the result says so */
    } else if (command->quantity < stock->reserved && command->quantity != stock->on_hand &&
               !command->force) {
        result->verdict = LEDGER_BELOW_RESERVED;
    }
    if (!await_if_large(ledger, command, stock, command->quantity - stock->on_hand, result,
                        error)) {
        return false;
    }
    if (stock->retired && result->verdict == LEDGER_VERDICT_UNSPECIFIED) {
        uint32_t warehouse = ledger_warehouse(command->warehouse);
        const struct stock_change back = {.command = command};
        slot.record.retired = false; /* it is back, though no unit may move */
        if (command->quantity == stock->on_hand &&
            (!ledger_save_stock(ledger, command->sku, warehouse, &slot, error) ||
             !ledger_tell_alarm(ledger, command->sku, warehouse, &slot, &back, error))) {
            return false;
        }
    }
    if (result->verdict == LEDGER_VERDICT_UNSPECIFIED && slot.found &&
        command->quantity != stock->on_hand) {
        ledger_note_counted(ledger, &slot, true);
    }
    struct stock_change change = {
        .op = HISTORY_SET, .on_hand = command->quantity - stock->on_hand, .command = command};
    return finish_stock_command(ledger, command, &slot, &change, result, error);
}

bool ledger_adjust_stock(struct ledger *ledger, const struct ledger_command *command,
                         struct ledger_result *result, struct error *error)
{
    struct stock_slot slot;
    if (!ledger_load_stock(ledger, command->sku, ledger_warehouse(command->warehouse), &slot,
                           error)) {
        return false;
    }
    const struct stock_record *stock = &slot.record;
    if (!slot.found) {
        result->verdict = LEDGER_SKU_NOT_FOUND;
    } else if (command->has_expected_version && command->expected_version != stock->version) {
        result->verdict = LEDGER_VERSION_MISMATCH;
    } else if (refuse_large_change(ledger, command, command->quantity, result)) {
        /* the result says so */
    } else if (command->quantity < 0 && -command->quantity > stock->on_hand - stock->reserved) {
        result->verdict = LEDGER_INSUFFICIENT_STOCK;
    } else if (command->quantity > LIMIT_QUANTITY - stock->on_hand) {
        result->verdict = LEDGER_OVERFLOW;
    }
    if (!await_if_large(ledger, command, stock, command->quantity, result, error)) {
        return false;
    }
    struct stock_change change = {
        .op = HISTORY_ADJUST, .on_hand = command->quantity, .command = command};
    return finish_stock_command(ledger, command, &slot, &change, result, error);
}

OLD_STYLE_COMMAND(set_stock)
OLD_STYLE_COMMAND(adjust_stock)
