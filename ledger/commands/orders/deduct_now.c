/*
 * deduct_now.c - DeductNow: paid at once. The lines of a new order are sold in one step, all or
 * nothing, without a hold before.
 *
 * As with a Reserve the order's record keeps the request that made it, so that its repetition is
 * known whatever has become of the order. Another request for an order that is there changes
 * nothing: it is OK if these very units were sold to the order and none has come back. An order
 * that is held is for Deduct to sell (ORDER_CONFLICT): what is meant never depends on how far an
 * order has come.
 */
#include "machine.h"

#include <assert.h>

#include "base/planted.h"

static bool judge_known_order(struct ledger *ledger, const struct ledger_command *command,
                              struct ledger_result *result, struct error *error)
{
    const struct order_record *order = &ledger->order.record;
    struct ledger_command room;
    if (ledger_place_lines(ledger, command, &room, error) == NULL) {
        return false;
    }
    if (order->state == ORDER_ACTIVE) {
        result->verdict = LEDGER_ORDER_CONFLICT;
        result->words = "the order is already held; use Deduct to sell it";
    } else if (order_outcome(order) == ORDER_DEDUCTED &&
               ledger_order_has_lines(ledger, command, true)) {
        result->verdict = LEDGER_OK;
        result->replayed = true;
    } else {
        ledger_refuse_closed(ledger, result);
    }
    ledger_show_hold(ledger, command, result);
    return true;
}

static bool sell(struct ledger *ledger, const struct ledger_command *command, struct error *error)
{
    struct order_record *order = &ledger->order.record;
    for (uint32_t i = 0; i < ledger->lines.count && !PLANTED(SALE_STAYS_ON_HAND); i++) {
        const struct summed_line *line = &ledger->lines.items[i];
        struct stock_change change = {.op = HISTORY_DEDUCT,
                                      .on_hand = -line->quantity,
                                      .order_id = command->order_id,
                                      .command = command};
        if (!ledger_change_stock(ledger, line->sku, line->warehouse, &ledger->stocks.items[i],
                                 &change, error)) {
            return false;
        }
    }
    ledger_merge_lines(ledger);
    for (uint32_t i = 0; i < order->line_count; i++) {
        ledger->order.lines.items[i].deducted = order->lines[i].reserved;
    }
    order->state = ORDER_DEDUCTED;
    order->created_ms = ledger_now_ms(ledger);
    order->closed_ms = order->created_ms;
    order->purge_ms = order->closed_ms + ledger->settings.order_retention;
    order->actor = command->actor;
    order->reason = command->reason;
    return ledger_schedule_purge(ledger, LEDGER_KIND_ORDER, command->order_id, order->purge_ms,
                                 error) &&
           ledger_save_order(ledger, command->order_id, error);
}

/* Units that the other order holds are this one's. But orders may hold more than there is (after a
 * count), and what is not there can't be sold. */
static void judge_presence(struct ledger *ledger)
{
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        struct summed_line *line = &ledger->lines.items[i];
        const struct stock_slot *stock = &ledger->stocks.items[i];
        if (line->reason == LEDGER_VERDICT_UNSPECIFIED) {
            ledger_judge_line(line, stock, stock->record.on_hand);
        }
    }
}

static bool judge_and_sell(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result, struct error *error)
{
    if (!ledger_request_is_timely(ledger, command)) {
        result->verdict = LEDGER_REQUEST_EXPIRED;
        return true;
    }
    struct ledger_command room;
    if (!ledger_load_replaced(ledger, command, error)) {
        return false;
    }
    if (ledger_refuse_replaced(ledger, command, result)) {
        return true;
    }
    if (ledger_place_lines(ledger, command, &room, error) == NULL) {
        return false;
    }
    if (ledger_refuse_many_lines(ledger, ledger->lines.count, result)) {
        return true;
    }
    if (!ledger_judge_stocks(ledger, false, error)) {
        return false;
    }
    judge_presence(ledger);
    if (ledger_refuse_lines(ledger, result)) {
        return true;
    }
    result->verdict = LEDGER_OK;
    return ledger_take_place(ledger, command, true, error) && sell(ledger, command, error);
}

bool ledger_deduct_now(struct ledger *ledger, const struct ledger_command *command,
                       struct ledger_result *result, struct error *error)
{
    line_set_sum(&ledger->lines, command->lines, command->line_count);
    if (!ledger_load_order(ledger, command->order_id, error)) {
        return false;
    }
    struct order_request request = ledger_order_request(ledger, command);
    if (ledger_repeats_first(ledger, command, &request, result)) {
        return true;
    }
    if (!ledger->order.found) {
        ledger->order.record.request = request;
        if (!judge_and_sell(ledger, command, result, error)) {
            return false;
        }
        if (result->verdict == LEDGER_OK) {
            ledger_show_hold(ledger, command, result);
        }
        return true;
    }
    ledger_load_replaced(ledger, &(struct ledger_command){0}, error); /* nothing becomes free */
    return judge_known_order(ledger, command, result, error) &&
           (result->verdict != LEDGER_OK || request.id == 0 ||
            ledger_keep_request(ledger, command, result, error));
}

OLD_STYLE_COMMAND(deduct_now)
