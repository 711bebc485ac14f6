/*
 * confirm.c - Confirm: marks an order as paid, so that its hold (stock reservation) no longer
 * expires. A later Deduct records the shipment.
 *
 * The order's held units count as `confirmed` in their stock levels. Units that an edit or a filled
 * backorder later adds to the order count as `confirmed` too. If more units are reserved than are
 * present, confirmed orders are served first. To keep that promise, Confirm succeeds only if the
 * units present cover both this order and all orders that are already confirmed.
 *
 * If the order's hold has already ended and the command sets `reacquire`, the order reserves its
 * former units again (reacquire.c) and becomes ACTIVE.
 */
#include <assert.h>

#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/idempotency.h"
#include "commands/orders/hold.h"
#include "commands/orders/order.h"
#include "commands/orders/terms.h"

static enum ledger_verdict check(struct order_context *confirm)
{
    const struct order_record *order = &confirm->order->record;
    if (!confirm->order->found) {
        return LEDGER_ORDER_NOT_FOUND;
    }
    bool is_closed = order->state != ORDER_ACTIVE;
    if (is_closed && !(confirm->command->reacquire && ledger_can_reacquire(confirm))) {
        /* If the order was confirmed and then sold in full, another Confirm succeeds and changes
         * nothing. */
        return ledger_check_closed(confirm, order->confirmed_ms != 0);
    }
    if (!is_closed && order->confirmed_ms != 0) {
        confirm->result->replayed = true;
        return LEDGER_OK;
    }
    if (!ledger_order_request_is_timely(confirm->ledger, confirm->command)) {
        return LEDGER_REQUEST_EXPIRED;
    }
    confirm->confirmed_ms = ledger_now_ms(confirm->ledger);
    if (!is_closed) {
        return ledger_check_confirmable(confirm);
    }
    ledger_select_all_units(confirm, order_line_reacquirable);
    confirm->terms = order->terms;
    ledger_check_availability(confirm, NULL, false);
    ledger_check_purchase_limits(confirm, false);
    return ledger_lines_verdict(confirm->ledger, confirm->lines, confirm->result);
}

static void reacquire(const struct order_context *confirm)
{
    struct order_slot *order = confirm->order;
    assert(confirm->command->reacquire && confirm->lines != NULL && confirm->lines->count > 0);
    order->record.confirmed_ms = confirm->confirmed_ms;
    /* The last argument is the expiry time, which is ignored for a confirmed order. */
    ledger_open_order(confirm->ledger, order, 0);
    for (uint32_t i = 0; i < confirm->lines->count; i++) {
        const struct summed_line *line = &confirm->lines->items[i];
        struct order_line *order_line = line->selected;
        struct line_change change = {.op = HISTORY_RESERVE, .command = confirm->command};
        assert(order_line != NULL && line->reason == LEDGER_VERDICT_UNSPECIFIED);
        line_change_reacquire(&change, order_line, line->quantity);
        ledger_change_line(confirm->ledger, order, order_line, &change);
    }
}

static void apply(const struct order_context *confirm)
{
    if (confirm->order->record.state == ORDER_ACTIVE) {
        ledger_confirm_order(confirm);
    } else {
        reacquire(confirm);
    }
    assert(confirm->order->record.state == ORDER_ACTIVE &&
           confirm->order->record.confirmed_ms != 0);
    ledger_save_order(confirm->ledger, confirm->order);
}

void ledger_execute_confirm(struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result)
{
    struct order_context confirm = ledger_order_context(ledger, command, result);
    result->verdict = check(&confirm);
    if (ledger_should_apply(ledger, result)) {
        apply(&confirm);
    }
    if (confirm.order->found) {
        ledger_report_hold(&confirm);
    }
}
