/*
 * deduct.c - Deduct: turns a hold into a sale.
 *
 * For an ACTIVE order, the units leave on_hand and reserved together. Without lines, the command
 * deducts all open units, which are those not yet sold, released or expired. With lines, it deducts
 * only the listed units. The other units stay held, or are released if `final` is set. The order is
 * closed as DEDUCTED when no units remain open. Backordered units cannot be deducted.
 *
 * `reacquire` is for a payment that arrives after the hold has ended. The command then deducts the
 * units that expired, or that were freed by the Release that closed the order. Those units must
 * still be available, and they leave on_hand immediately.
 *
 * `force` records a shipment that has already left the warehouse. The units are deducted even if
 * they are backordered, missing or held by other orders. `force` implies `reacquire`.
 *
 * Refusals, in order of precedence:
 * - The order is unknown.
 * - The order is closed. However, a Deduct without lines for an order that was sold in full
 *   succeeds, and sets the result's `replayed` flag. With `force`, it does so only if the sale has
 *   not been returned in full.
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

/* Detects this sequence: the goods of a confirmed order were shipped, the order was released by
 * mistake, and a backdated Deduct now reports the shipment. Returns the time of that release, so
 * that the hold can be restored as of that time. Returns 0 for any other Deduct. */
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
 * - The order was confirmed and open at the time of the observation, and the reported quantity
 *   excluded the units of confirmed orders. That quantity is the same whether or not the goods had
 *   left. */
static bool on_hand_may_reflect_shipment(const struct order_context *deduct,
                                         const struct summed_line *line)
{
    const struct order_record *order = &deduct->order->record;
    const struct stock_record *stock = &line->stock->record;
    bool is_omitted = ledger_observation_omits_order(deduct->ledger, stock, order->confirmed_ms);
    if (order->state == ORDER_ACTIVE) {
        return line->quantity <= order_line_held(line->selected) && !is_omitted;
    }
    bool was_open_at_observation = mistaken_release_ms(deduct, line) > stock_basis_ms(stock);
    return !(is_omitted && was_open_at_observation);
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
            /* If the command names blocked lots, count their units as present. A later check can
             * then refuse with LOT_BLOCKED, which is more useful than INSUFFICIENT_STOCK. */
            if (line->stock->record.blocked != 0) {
                present += ledger_named_blocked_units(deduct->ledger, line->stock, line->quantity);
            }
            ledger_check_line_available(line, smaller(order_line_held(line->selected), present));
        }
        if (line->reason == LEDGER_INSUFFICIENT_STOCK &&
            on_hand_may_reflect_shipment(deduct, line)) {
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
    if (is_closed && deduct->command->force && order_outcome(order) == ORDER_RETURNED &&
        ledger_has(deduct->ledger, FEATURE_FORCED_DEDUCT_AFTER_RETURN)) {
        deduct->result->message = "the order's units were returned to stock; if they have left the "
                                  "warehouse, sell them under a new order id";
        return LEDGER_ORDER_RETURNED;
    }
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
        /* Restore the hold, backdated to the mistaken release. The call below then deducts the
         * units from that hold. */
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
