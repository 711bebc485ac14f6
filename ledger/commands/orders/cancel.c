/*
 * cancel.c - Cancel: undoes an order, unless it has shipped units. Held units are released, and
 * sold units are returned. An unknown order is stored as already released (a tombstone), so that a
 * Reserve that arrives late holds nothing. If there is nothing left to undo, the command succeeds
 * and sets the result's `replayed` flag.
 *
 * Cancel requires a request id. A Confirm or Deduct with `reacquire` can revive a cancelled order,
 * and without the id, a delayed duplicate of the Cancel would cancel that order again.
 */
#include <assert.h>

#include "base/planted.h"
#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/orders/cancel.h"
#include "commands/orders/order.h"
#include "commands/orders/return_order.h"

static int64_t released_rest(const struct order_line *line)
{
    return line->released_last;
}

/* For a confirmed order, a Deduct records a shipment, so its sold units have left the warehouse. */
static bool has_shipped_units(const struct order_record *order)
{
    return order->confirmed_ms != 0 && ledger_has_returnable_units(order);
}

/* Ledger version 7 kept shipped units only if the order was open, or a Release had closed it. */
static bool keeps_shipped_units(const struct ledger *ledger, const struct order_record *order)
{
    return ledger_has(ledger, FEATURE_CANCEL_KEEPS_SALES) ||
           (ledger_has(ledger, FEATURE_CANCEL_KEEPS_SHIPMENTS) &&
            (order->state == ORDER_ACTIVE || ledger_order_has_units(order, released_rest)));
}

static enum ledger_verdict check(struct order_context *cancel)
{
    if (!cancel->order->found) {
        return LEDGER_OK;
    }
    if (has_shipped_units(&cancel->order->record)) {
        if (keeps_shipped_units(cancel->ledger, &cancel->order->record)) {
            cancel->result->message = CANCEL_CONFLICT_MESSAGE;
            return LEDGER_ORDER_CONFLICT;
        }
        if (ledger_precedes(cancel->ledger, FEATURE_CANCEL_KEEPS_SALES)) {
            ledger_note_upcoming(cancel->ledger, UPCOMING_CANCEL);
        }
    }
    ledger_check_returns(cancel);
    /* cancel->lines now lists the sold units to return. If there are none and the order is closed,
     * there is nothing to undo. */
    cancel->result->replayed =
        cancel->order->record.state != ORDER_ACTIVE && cancel->lines->count == 0;
    return ledger_lines_verdict(cancel->ledger, cancel->lines, cancel->result);
}

static void apply(const struct order_context *cancel)
{
    struct order_slot *order = cancel->order;
    if (!order->found) {
        ledger_leave_tombstone(cancel->ledger, order, cancel->command);
        return;
    }
    if (!PLANTED(CANCEL_KEEPS_SALE)) {
        ledger_return_units(cancel);
    }
    if (order->record.state == ORDER_ACTIVE) {
        ledger_release_open_units(cancel->ledger, order, cancel->command, NULL);
        ledger_settle_released_order(cancel);
    } else {
        ledger_save_order(cancel->ledger, order);
    }
    assert(order->record.state != ORDER_ACTIVE);
}

void ledger_execute_cancel(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result)
{
    struct order_context cancel = ledger_order_context(ledger, command, result);
    result->verdict = check(&cancel);
    if (ledger_should_apply(ledger, result)) {
        apply(&cancel);
    }
    if (cancel.order->found) {
        result->existed = !cancel.order->record.tombstone;
        result->order_state = ledger_reported_state(ledger, &cancel.order->record);
    }
}
