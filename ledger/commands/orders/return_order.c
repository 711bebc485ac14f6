/*
 * return_order.c - ReturnOrder: puts sold units back on hand.
 *
 * The command returns the listed units or, without lines, all units that were sold and not yet
 * returned. The order's lines count them as returned, and a closed order stays closed. The units
 * may go to another warehouse, be recorded as damaged or awaiting inspection, or be discarded
 * (arrival.h).
 *
 * `hold_again` is for failed shipments. It names a new order that immediately holds the returned
 * units for the default TTL, so that no other order can take them. Without `force`, the command is
 * refused if the returned units do not become sellable, for example because the stock was below
 * zero.
 *
 * Refusals, in order of precedence:
 * - The order is unknown.
 * - The order has no units to return.
 * - A line exceeds the returnable units, or a stock level would overflow.
 * - The order in `hold_again` already exists.
 */
#include "commands/orders/return_order.h"

#include <assert.h>

#include "base/limits.h"
#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/orders/hold.h"
#include "commands/orders/order.h"
#include "commands/stock/arrival.h"
#include "commands/stock/limits.h"
#include "commands/stock/retirement.h"
#include "records/store_access.h"

static int64_t returnable_units(const struct order_line *line)
{
    return line->deducted - line->returned;
}

bool ledger_has_returnable_units(const struct order_record *order)
{
    return ledger_order_has_units(order, returnable_units);
}

void ledger_check_returns(struct order_context *context)
{
    ledger_select_units(context, returnable_units);
    const struct ledger_command *command = context->command;
    int64_t headroom = 0;
    for (uint32_t i = 0; i < context->lines->count; i++) {
        struct summed_line *line = &context->lines->items[i];
        const struct stock_key target = {line->sku, ledger_destination(command, line->warehouse)};
        /* `headroom` is the number of units by which the target's on_hand can still grow. If the
         * command names a destination, all lines of a SKU go to one stock level and share its
         * headroom. Otherwise each line returns to its own stock level. */
        if (!command->has_destination || line_set_begins_sku(context->lines, i)) {
            headroom = LIMIT_QUANTITY - ledger_load_stock(context->ledger, target)->record.on_hand;
        }
        headroom = line_check_capacity(line, headroom);
    }
}

void ledger_return_units(const struct order_context *context)
{
    for (uint32_t i = 0; i < context->lines->count; i++) {
        const struct summed_line *line = &context->lines->items[i];
        struct order_line *order_line = line->selected;
        assert(order_line != NULL && line->quantity <= returnable_units(order_line));
        legacy_inherit_retirement(context->ledger, context->command, STOCK_KEY_OF(line),
                                  ledger_destination(context->command, line->warehouse));
        const struct line_change change = {.op = HISTORY_RETURN,
                                           .command = context->command,
                                           .returned = line->quantity,
                                           .more_follows = context->command->hold_again.len != 0};
        ledger_change_line(context->ledger, context->order, order_line, &change);
    }
}

/* Returns whether the order exists. Reads the store directly, because ledger_load_order would count
 * the order's lines against the log entry's work limit. */
static bool order_exists(struct ledger *ledger, struct bytes id)
{
    struct ledger_key key;
    struct bytes value;
    ledger_key_order(&key, id);
    return ledger_get(ledger, &key, &value);
}

static enum ledger_verdict check(struct order_context *context)
{
    struct ledger_result *result = context->result;
    struct bytes hold_again = context->command->hold_again;
    if (!context->order->found) {
        return LEDGER_ORDER_NOT_FOUND;
    }
    ledger_check_returns(context);
    if (context->lines->count == 0 && context->order->record.state != ORDER_ACTIVE) {
        return ledger_closed_verdict(context);
    }
    if (context->lines->count == 0) {
        result->message = "the order has no sold units left to return";
        return LEDGER_QUANTITY_EXCEEDS_OPEN;
    }
    enum ledger_verdict verdict = ledger_lines_verdict(context->ledger, context->lines, result);
    if (verdict == LEDGER_QUANTITY_EXCEEDS_OPEN && result->message == NULL) {
        result->message = "a line returns more units than were sold and not yet returned";
    }
    if (verdict == LEDGER_OK && hold_again.len != 0 && order_exists(context->ledger, hold_again)) {
        result->message = "the order in hold_again already exists; use a new id";
        return LEDGER_ALREADY_EXISTS;
    }
    return verdict;
}

/* Saves the sellable units of each stock level before the return, in the line's `available`.
 * can_hold_again compares against this value. */
static void note_sellable_units(const struct order_context *context)
{
    ledger_load_stocks(context->ledger, context->lines);
    for (uint32_t i = 0; i < context->lines->count; i++) {
        struct summed_line *line = &context->lines->items[i];
        line->available = stock_sellable(&line->stock->record);
    }
}

/* Returns whether the returned units can be held again. Without `force`, they must all have become
 * sellable. If they cannot be held, records that a limit was exceeded, which makes the ledger roll
 * the command back (stock/limits.h). */
static bool can_hold_again(const struct order_context *context)
{
    bool can_hold = true;
    for (uint32_t i = 0; i < context->lines->count; i++) {
        const struct summed_line *line = &context->lines->items[i];
        const struct stock_record *stock = &line->stock->record;
        int64_t restocked = stock_sellable(stock) - line->available;
        int64_t allowed = clamp(context->command->force ? line->quantity : restocked, 0,
                                LIMIT_QUANTITY - stock->reserved);
        if (line->quantity > allowed && ledger_has(context->ledger, FEATURE_SIGNED_STOCK)) {
            limits_note_excess(context->ledger, EXCESS_HOLD, line->stock->key, line->quantity,
                               allowed);
            can_hold = false;
        }
    }
    return can_hold;
}

static void apply(const struct order_context *context)
{
    assert(context->order->found && context->lines->count > 0);
    bool holds_again = context->command->hold_again.len != 0;
    if (holds_again) {
        note_sellable_units(context);
    }
    ledger_return_units(context);
    ledger_save_order(context->ledger, context->order);
    if (holds_again && can_hold_again(context)) {
        struct order_context again = *context;
        again.order = ledger_load_order(context->ledger, context->command->hold_again);
        assert(!again.order->found && !context->command->has_destination);
        again.order->record.terms = context->order->record.terms;
        again.confirmed_ms = ledger_confirmation_ms(&again);
        ledger_hold(&again);
        context->result->expires_at_ms =
            ledger_reported_expiry_ms(context->ledger, &again.order->record);
    }
}

void ledger_execute_return_order(struct ledger *ledger, const struct ledger_command *command,
                                 struct ledger_result *result)
{
    struct order_context context = ledger_order_context(ledger, command, result);
    result->verdict = check(&context);
    if (ledger_should_apply(ledger, result)) {
        apply(&context);
    }
    if (context.order->found) {
        result->order_state = ledger_reported_state(ledger, &context.order->record);
    }
}
