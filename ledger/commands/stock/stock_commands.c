/*
 * stock_commands.c - SetStock and AdjustStock.
 *
 * A stock level that does not exist has version 0. A change above the setting largest_adjustment is
 * refused early, but becomes a pending adjustment (adjustments.c) only if nothing else refuses it.
 * The result shows the stock level after a refusal too, so that a client sees what it conflicted
 * with.
 */
#include "commands/admin/settings.h"
#include "commands/command.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/stock.h"

struct stock_command {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    uint32_t warehouse;
    struct stock_slot stock;
    int64_t change; /* of on_hand */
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
                           context->change, context->result);
    }
    ledger_result_stock(context->result, context->command, &context->stock);
}

/* ---- SetStock ---- */

static enum ledger_verdict check_set(struct stock_command *set)
{
    const struct ledger_command *command = set->command;
    const struct stock_record *stock = &set->stock.record;
    if (has_other_version(set)) {
        return command->expected_version == 0 ? LEDGER_ALREADY_EXISTS : LEDGER_VERSION_MISMATCH;
    }
    set->change = command->quantity - stock->on_hand;
    bool is_below = stock->reserved > 0 &&
                    command->quantity - stock_unsellable(stock) < stock->reserved &&
                    set->change != 0 && !command->force;
    return check_size(set, is_below ? LEDGER_BELOW_RESERVED : LEDGER_OK);
}

static void apply_set(struct stock_command *set)
{
    struct stock_slot *stock = &set->stock;
    struct bytes sku = set->command->sku;
    const struct stock_change change = {
        .op = HISTORY_SET, .on_hand = set->change, .command = set->command};
    if (stock->record.retired) {
        const struct stock_record before = stock->record;
        stock->record.retired = false;
        ledger_record_edit(
            set->ledger, sku, set->warehouse, stock, &before,
            &(struct stock_change){.command = set->command, .more_comes = set->change != 0});
    }
    if (stock->found && set->change != 0) {
        ledger_note_counted(set->ledger, stock, true);
    }
    if (!stock->found || set->change != 0) {
        ledger_change_stock(set->ledger, sku, set->warehouse, stock, &change);
    }
}

void ledger_execute_set_stock(struct ledger *ledger, const struct ledger_command *command,
                              struct ledger_result *result)
{
    struct stock_command set;
    begin(&set, ledger, command, result);
    result->verdict = check_set(&set);
    if (ledger_should_apply(ledger, result)) {
        apply_set(&set);
    }
    finish(&set);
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
    if (change < 0 && -change > stock_sellable(stock) - stock->reserved) {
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
