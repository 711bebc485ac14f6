/*
 * return_order.c - ReturnOrder: what was sold comes back.
 *
 * The happy path: the units (all that were deducted and have not come back, or those of the lines)
 * go back to on_hand, and stand as returned in their lines. Nothing else of the order changes: what
 * is closed stays closed. With `hold_again`, for a shipment that failed, the same units are held at
 * once for a new order of that id, for the default time, so that nobody else gets them.
 *
 * Refusals, in this order: the order is not known; nothing of it can come back; a line returns more
 * than was sold and has not come back, or a stock would overflow; `hold_again` names an order that
 * is known.
 */
#include "machine.h"

#include <assert.h>

#include "base/limits.h"

static void refuse_nothing(const struct ledger *ledger, struct ledger_result *result)
{
    if (ledger->order.record.state != ORDER_ACTIVE) {
        ledger_refuse_closed(ledger, result);
        return;
    }
    result->verdict = LEDGER_QUANTITY_EXCEEDS_OPEN;
    result->words = "the order has no sold units left to return";
}

int64_t ledger_returnable(const struct order_line *line)
{
    return line->deducted - line->returned;
}

bool ledger_judge_returns(struct ledger *ledger, struct error *error)
{
    uint32_t at = 0;
    ledger_prepare_stocks(ledger);
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        struct summed_line *line = &ledger->lines.items[i];
        struct stock_slot *stock = &ledger->stocks.items[i];
        if (!ledger_order_has_units(ledger, &at, line, ledger_returnable)) {
            continue;
        }
        if (!ledger_load_stock(ledger, line->sku, line->warehouse, stock, error)) {
            return false;
        }
        if (line->quantity > LIMIT_QUANTITY - stock->record.on_hand) {
            line->reason = LEDGER_OVERFLOW;
            line->available = LIMIT_QUANTITY - stock->record.on_hand;
        }
    }
    return true;
}

bool ledger_take_back(struct ledger *ledger, const struct ledger_command *command,
                      struct error *error)
{
    uint32_t at = 0;
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        const struct summed_line *line = &ledger->lines.items[i];
        struct stock_change change = {.op = HISTORY_RETURN,
                                      .on_hand = line->quantity,
                                      .order_id = command->order_id,
                                      .command = command,
                                      .more_comes = command->hold_again.len != 0};
        if (!ledger_change_stock(ledger, line->sku, line->warehouse, &ledger->stocks.items[i],
                                 &change, error)) {
            return false;
        }
        struct order_line *of = ledger_order_line(&ledger->order, &at, line);
        assert(of != NULL);
        of->returned += line->quantity;
    }
    return true;
}

static bool is_known(struct ledger *ledger, struct bytes order_id, bool *known, struct error *error)
{
    struct ledger_key key;
    ledger_key_order(&key, order_id);
    struct bytes value;
    return ledger_load(ledger, &key, &value, known, error);
}

bool ledger_return_order(struct ledger *ledger, const struct ledger_command *command,
                         struct ledger_result *result, struct error *error)
{
    const struct order_record *order = &ledger->order.record;
    bool is_taken = false;
    if (!ledger_load_order(ledger, command->order_id, error)) {
        return false;
    }
    if (!ledger->order.found) {
        result->verdict = LEDGER_ORDER_NOT_FOUND;
        return true;
    }
    result->order_state = ledger_shown_state(ledger, order);
    ledger_sum_lines(ledger, command, ledger_returnable);
    if (ledger->lines.count == 0) {
        refuse_nothing(ledger, result);
        return true;
    }
    if (!ledger_judge_returns(ledger, error)) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        if (result->verdict == LEDGER_QUANTITY_EXCEEDS_OPEN) {
            result->words = "a line returns more units than were sold and not yet returned";
        }
        return true;
    }
    if (command->hold_again.len != 0 && !is_known(ledger, command->hold_again, &is_taken, error)) {
        return false;
    }
    if (is_taken) {
        result->verdict = LEDGER_ALREADY_EXISTS;
        result->words = "the order in hold_again already exists; use a new id";
        return true;
    }
    if (!ledger_take_back(ledger, command, error) ||
        !ledger_save_order(ledger, command->order_id, error)) {
        return false;
    }
    result->verdict = LEDGER_OK;
    result->order_state = ledger_shown_state(ledger, order);
    if (command->hold_again.len == 0) {
        return true;
    }
    if (!ledger_hold_anew(ledger, command->hold_again, command, error)) {
        return false;
    }
    result->expires_at_ms = ledger_shown_expiry_ms(ledger, order);
    return true;
}

OLD_STYLE_COMMAND(return_order)
