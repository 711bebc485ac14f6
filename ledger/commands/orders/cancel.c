/*
 * cancel.c - Cancel: the order is off, whatever has become of it. What it holds is given back, and
 * what was sold of it comes back. One that was never seen gets a tombstone, so that its Reserve,
 * should it arrive late, holds nothing. One of which nothing is left to undo: OK, replayed.
 *
 * It can be undone by what comes after it (a payment that was on its way, with `reacquire`), so an
 * attempt that was held up would do harm: it needs a request id.
 */
#include "machine.h"

#include "base/planted.h"

static bool cancel_open(struct ledger *ledger, const struct ledger_command *command,
                        struct error *error)
{
    return ledger_give_back_open(ledger, command->order_id, HISTORY_RELEASE, command, false,
                                 error) &&
           ledger_settle_order(ledger, command->order_id, ORDER_RELEASED, error);
}

bool ledger_cancel(struct ledger *ledger, const struct ledger_command *command,
                   struct ledger_result *result, struct error *error)
{
    const struct order_record *order = &ledger->order.record;
    if (!ledger_load_order(ledger, command->order_id, error)) {
        return false;
    }
    if (!ledger->order.found) {
        result->verdict = LEDGER_OK;
        result->order_state = ORDER_RELEASED;
        return ledger_leave_tombstone(ledger, command->order_id, command, error);
    }
    result->existed = !order->tombstone;
    result->order_state = ledger_shown_state(ledger, order);
    ledger_sum_lines(ledger, command, ledger_returnable);
    if (!ledger_judge_returns(ledger, error)) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        return true;
    }
    result->verdict = LEDGER_OK;
    if (order->state != ORDER_ACTIVE && ledger->lines.count == 0) {
        result->replayed = true;
        return true;
    }
    if ((!PLANTED(CANCEL_KEEPS_SALE) && !ledger_take_back(ledger, command, error)) ||
        !(order->state == ORDER_ACTIVE ? cancel_open(ledger, command, error)
                                       : ledger_save_order(ledger, command->order_id, error))) {
        return false;
    }
    result->order_state = ledger_shown_state(ledger, order);
    return true;
}

OLD_STYLE_COMMAND(cancel)
