/*
 * deduct.c - Deduct: turns a hold into a sale.
 *
 * For an ACTIVE order, the units leave on_hand and reserved together. Without lines, the command
 * deducts all open units. With lines, the rest stays held, unless `final` is set, which releases
 * it. The order is closed as DEDUCTED when no units remain open. Backordered units cannot be
 * deducted.
 *
 * With `reacquire`, a late payment can deduct the units that expired, or that were freed by the
 * Release that closed the order. They must be available, and leave on_hand immediately.
 *
 * With `force`, the units have already left. They are deducted even if they are backordered,
 * missing or held by other orders, and a closed order is reacquired.
 *
 * Refusals, in order of precedence:
 * - The order is unknown.
 * - The order is closed. Repeating a whole-order Deduct is OK and replayed instead.
 * - The request is outside the retry window (REQUEST_EXPIRED).
 * - A line asks for more units than the order can deduct.
 * - There is not enough stock.
 */
#include <assert.h>

#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/idempotency.h"
#include "commands/lots/named_lots.h"
#include "commands/orders/hold.h"
#include "commands/orders/order.h"
#include "commands/orders/terms.h"
#include "commands/stock/movement.h"

/* Handles a shipment that is reported late: the goods left, and the confirmed order was then
 * released by mistake. Returns the time of that release, so that the hold can be restored as of
 * that time. Returns 0 for any other Deduct. */
static int64_t mistaken_release_ms(const struct order_context *deduct,
                                   const struct summed_line *line)
{
    const struct order_record *order = &deduct->order->record;
    const struct stock_record *stock = &line->stock->record;
    if (order->state == ORDER_ACTIVE || order->confirmed_ms == 0 ||
        !ledger_has(deduct->ledger, FEATURE_SIGNED_STOCK) ||
        !ledger_is_backdated(deduct->ledger, deduct->command) ||
        line->quantity > LIMIT_QUANTITY - stock->reserved) {
        return 0;
    }
    int64_t released_ms = order->released_ms != 0
                              ? order->released_ms
                              : stock_time_after_observation(stock, order->closed_ms);
    return deduct->command->occurred_at_ms < released_ms ? released_ms : 0;
}

/* Returns whether on_hand may already reflect this shipment. That can happen if the goods left
 * before the newest observation, which is a count or SetStock that reported the units on hand.
 *
 * The observation cannot reflect the shipment in two cases:
 * - The units were backordered.
 * - The order was confirmed and open at that time, and the reported quantity excluded the units of
 *   such orders. The quantity is then the same whether or not the goods had left. */
static bool may_be_observed(const struct order_context *deduct, const struct summed_line *line)
{
    const struct order_record *order = &deduct->order->record;
    const struct stock_record *stock = &line->stock->record;
    bool is_omitted = ledger_observation_omits_order(deduct->ledger, stock, order->confirmed_ms);
    if (order->state == ORDER_ACTIVE) {
        return line->quantity <= order_line_held(line->selected) && !is_omitted;
    }
    bool was_open_then = mistaken_release_ms(deduct, line) > stock_basis_ms(stock);
    return !(is_omitted && was_open_then);
}

/* Checks each line against its stock level. Held units must be physically present, and reacquired
 * units must be available. */
static void check_stock_levels(struct order_context *deduct, bool reacquires)
{
    ledger_load_stocks(deduct->ledger, deduct->lines);
    for (uint32_t i = 0; i < deduct->lines->count; i++) {
        struct summed_line *line = &deduct->lines->items[i];
        if (line->reason != LEDGER_VERDICT_UNSPECIFIED) {
            continue;
        }
        if (reacquires) {
            ledger_check_line_for_order(deduct, line, (struct own_units){0}, (struct own_units){0});
            ledger_allow_named_units(deduct->ledger, line);
        } else {
            int64_t present = ledger_shippable(deduct->order, &line->stock->record);
            if (line->stock->record.blocked != 0) { /* LOT_BLOCKED is the more useful refusal */
                present += ledger_named_blocked_units(deduct->ledger, line->stock, line->quantity);
            }
            ledger_check_line_available(line, smaller(order_line_held(line->selected), present));
        }
        if (line->reason == LEDGER_INSUFFICIENT_STOCK && may_be_observed(deduct, line)) {
            ledger_allow_observed_departure(deduct->ledger, deduct->command, line);
        }
    }
}

static enum ledger_verdict check(struct order_context *deduct)
{
    const struct order_record *order = &deduct->order->record;
    if (!deduct->order->found) {
        return LEDGER_ORDER_NOT_FOUND;
    }
    bool is_closed = order->state != ORDER_ACTIVE;
    if (is_closed && !(ledger_asks_to_reacquire(deduct->command) && ledger_can_reacquire(deduct))) {
        return ledger_check_closed(deduct, deduct->command->line_count == 0);
    }
    if (!ledger_order_request_is_timely(deduct->ledger, deduct->command)) {
        return LEDGER_REQUEST_EXPIRED;
    }
    ledger_select_units(deduct, is_closed ? order_line_reacquirable : order_line_open);
    deduct->terms = order->terms;
    check_stock_levels(deduct, is_closed);
    ledger_force_lines(deduct->command, deduct->lines, false);
    if (is_closed) {
        ledger_check_purchase_limits(deduct, false);
    }
    enum ledger_verdict verdict =
        ledger_lines_verdict(deduct->ledger, deduct->lines, deduct->result);
    if (verdict == LEDGER_INSUFFICIENT_STOCK &&
        ledger_order_has_units(order, order_line_backordered)) {
        deduct->result->message =
            "the order still has backordered units; to deduct the units that are "
            "held, specify lines";
    }
    return verdict;
}

static void deduct_line(const struct order_context *deduct, const struct summed_line *line)
{
    struct order_line *order_line = line->selected;
    assert(order_line != NULL && line->reason == LEDGER_VERDICT_UNSPECIFIED);
    struct line_change change = {.op = HISTORY_DEDUCT,
                                 .command = deduct->command,
                                 .stock = line->stock,
                                 .deducted = line->quantity};
    if (deduct->order->record.state == ORDER_ACTIVE) {
        /* Any units beyond those held come out of the backorder, so this delta is 0 or negative. */
        change.backordered = smaller(order_line_held(order_line) - line->quantity, 0);
        assert(change.backordered == 0 || deduct->command->force);
    } else if (mistaken_release_ms(deduct, line) == 0) {
        line_change_reacquire(&change, order_line, line->quantity);
    } else {
        /* Restore the hold as of the mistaken release. The units are then deducted from it
         * below. */
        struct line_change hold = {.op = HISTORY_RESERVE,
                                   .command = deduct->command,
                                   .stock = line->stock,
                                   .occurred_ms = mistaken_release_ms(deduct, line),
                                   .more_follows = true};
        line_change_reacquire(&hold, order_line, line->quantity);
        ledger_change_line(deduct->ledger, deduct->order, order_line, &hold);
    }
    ledger_change_line(deduct->ledger, deduct->order, order_line, &change);
}

static void apply(const struct order_context *deduct)
{
    struct order_slot *order = deduct->order;
    struct order_record *record = &order->record;
    bool reacquires = record->state != ORDER_ACTIVE;
    assert(deduct->lines != NULL && (!reacquires || ledger_asks_to_reacquire(deduct->command)));
    for (uint32_t i = 0; i < deduct->lines->count; i++) {
        deduct_line(deduct, &deduct->lines->items[i]);
    }
    /* Closing the order again overwrites closed_ms. Save the time at which the hold ended, because
     * mistaken_release_ms needs it if more units are reacquired later. */
    if (reacquires && record->confirmed_ms != 0 && record->released_ms == 0 &&
        ledger_has(deduct->ledger, FEATURE_SIGNED_STOCK)) {
        record->released_ms = record->closed_ms;
    }
    if (deduct->command->final) {
        ledger_release_open_units(deduct->ledger, order, deduct->command, NULL);
    }
    ledger_settle_order(deduct->ledger, order, ORDER_DEDUCTED);
}

void ledger_execute_deduct(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result)
{
    struct order_context deduct = ledger_order_context(ledger, command, result);
    result->verdict = check(&deduct);
    if (ledger_should_apply(ledger, result)) {
        apply(&deduct);
    }
    if (deduct.order->found) {
        result->order_state = ledger_reported_state(ledger, &deduct.order->record);
    }
}
