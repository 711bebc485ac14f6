/*
 * deduct.c - Deduct: turn a hold into a sale.
 *
 * The happy path: the order is ACTIVE; the units (all that are open, or those of the lines) leave
 * on_hand and reserved together; the order is closed as DEDUCTED when nothing is left open. With
 * lines the rest stays held, unless `final`, which releases it in the same act. Units that the
 * order still waits for can't be sold yet.
 *
 * A late payment: the hold has ended and the command says `reacquire`. Then the units are those
 * that its end gave back, by expiry or by the Release that closed the order; they must be
 * available, and leave on_hand at once. Refusals, in this order: the
 * order is not known; it is closed (a whole Deduct of what was deducted is a repetition: OK,
 * replayed); the request is too old for its refusal to be known (REQUEST_EXPIRED); a line asks for
 * more than there is to deduct; the stock does not suffice.
 */
#include "machine.h"

#include <assert.h>

static bool has_units(const struct order_record *order, line_units units)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (units(&order->lines[i]) > 0) {
            return true;
        }
    }
    return false;
}

static int64_t expired_units(const struct order_line *line)
{
    return line->expired;
}

static int64_t released_units(const struct order_line *line)
{
    return line->released_last;
}

/* Of an order that is closed: did the end of its hold give units back that no Deduct has taken yet?
 * Lines can be reacquired one delivery after the other; the first makes the order one that a Deduct
 * has closed. Ledger version 1 took a whole Deduct that came then for a repetition, and sold no
 * more. */
static bool has_rest(const struct ledger *ledger, const struct ledger_command *command)
{
    const struct order_record *order = &ledger->order.record;
    if (ledger_version(ledger) < 2 && order->state == ORDER_DEDUCTED && command->line_count == 0) {
        return false;
    }
    return has_units(order, order_line_regainable);
}

/* A whole Deduct that was granted has left nothing open and no rest. */
static void judge_closed_order(const struct ledger *ledger, const struct ledger_command *command,
                               struct ledger_result *result)
{
    const struct order_record *order = &ledger->order.record;
    bool rest = has_rest(ledger, command);
    if (order->state == ORDER_DEDUCTED && command->line_count == 0 && !rest) {
        result->verdict = LEDGER_OK;
        result->replayed = true;
    } else if (ledger_version(ledger) >= 2 && has_units(order, expired_units)) {
        result->verdict = LEDGER_ORDER_EXPIRED;
    } else {
        ledger_refuse_closed(ledger, result);
        if (has_units(order, released_units)) {
            result->verdict = LEDGER_ORDER_RELEASED;
        }
    }
}

static line_units deductible(bool reacquire)
{
    return reacquire ? order_line_regainable : order_line_open;
}

/* The units that the end of the hold gave back are sold after all. An order has one end. */
static void regain(struct order_line *line, int64_t quantity)
{
    if (line->expired > 0) {
        line->expired -= quantity;
    } else {
        line->released -= quantity;
        line->released_last -= quantity;
    }
}

/* Is all of it there? The order may wait for a part, and orders may hold more than is on hand. */
static void judge_held(struct summed_line *line, const struct stock_slot *stock,
                       const struct order_line *of)
{
    int64_t held = order_line_held(of);
    int64_t on_hand = stock->record.on_hand;
    ledger_judge_line(line, stock, held < on_hand ? held : on_hand);
}

static bool check_lines(struct ledger *ledger, bool reacquire, struct error *error)
{
    uint32_t at = 0;
    ledger_prepare_stocks(ledger);
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        struct summed_line *line = &ledger->lines.items[i];
        struct stock_slot *stock = &ledger->stocks.items[i];
        if (!ledger_order_has_units(ledger, &at, line, deductible(reacquire))) {
            continue;
        }
        if (!ledger_load_stock(ledger, line->sku, line->warehouse, stock, error)) {
            return false;
        }
        if (!reacquire) {
            judge_held(line, stock, ledger_order_line(&ledger->order, &at, line));
        } else if (!ledger_judge_hold(ledger, line, stock, (struct own_units){0}, error)) {
            return false;
        }
    }
    return true;
}

static bool deduct_lines(struct ledger *ledger, const struct ledger_command *command,
                         bool reacquire, struct error *error)
{
    uint32_t at = 0;
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        const struct summed_line *line = &ledger->lines.items[i];
        struct stock_change change = {.op = HISTORY_DEDUCT,
                                      .on_hand = -line->quantity,
                                      .reserved = reacquire ? 0 : -line->quantity,
                                      .order_id = command->order_id,
                                      .command = command};
        if (!ledger_change_stock(ledger, line->sku, line->warehouse, &ledger->stocks.items[i],
                                 &change, error)) {
            return false;
        }
        struct order_line *of = ledger_order_line(&ledger->order, &at, line);
        assert(of != NULL);
        of->deducted += line->quantity;
        if (reacquire) {
            regain(of, line->quantity);
        }
    }
    return true;
}

bool ledger_deduct(struct ledger *ledger, const struct ledger_command *command,
                   struct ledger_result *result, struct error *error)
{
    const struct order_record *order = &ledger->order.record;
    if (!ledger_load_order(ledger, command->order_id, error)) {
        return false;
    }
    if (!ledger->order.found) {
        result->verdict = LEDGER_ORDER_NOT_FOUND;
        return true;
    }
    result->order_state = ledger_shown_state(ledger, order);
    bool reacquire =
        order->state != ORDER_ACTIVE && command->reacquire && has_rest(ledger, command);
    if (order->state != ORDER_ACTIVE && !reacquire) {
        judge_closed_order(ledger, command, result);
        return true;
    }
    if (!ledger_order_request_may_act(ledger, command)) {
        result->verdict = LEDGER_REQUEST_EXPIRED;
        return true;
    }
    ledger_sum_lines(ledger, command, deductible(reacquire));
    if (!check_lines(ledger, reacquire, error)) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        if (result->verdict == LEDGER_INSUFFICIENT_STOCK && ledger_order_waits(order)) {
            result->words = "the order still has backordered units; to deduct the units that are "
                            "held, specify lines";
        }
        return true;
    }
    if (!deduct_lines(ledger, command, reacquire, error)) {
        return false;
    }
    if (command->final &&
        !ledger_give_back_open(ledger, command->order_id, HISTORY_RELEASE, command, false, error)) {
        return false;
    }
    if (!ledger_settle_order(ledger, command->order_id, ORDER_DEDUCTED, error)) {
        return false;
    }
    result->verdict = LEDGER_OK;
    result->order_state = ledger_shown_state(ledger, order);
    return true;
}

OLD_STYLE_COMMAND(deduct)
