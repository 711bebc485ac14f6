/*
 * extend.c - Extend: a payment takes its time, and the hold lasts for `ttl` from now on. One that
 * lasts longer anyway keeps its end: OK, replayed. An order has a longest life, so that a program
 * that goes on for ever can't keep goods from the others. One that waits for units may be extended
 * to that in one step, others by as much as a Reserve may name.
 */
#include "machine.h"

#include "base/planted.h"

bool ledger_extend(struct ledger *ledger, const struct ledger_command *command,
                   struct ledger_result *result, struct error *error)
{
    const struct order_record *order = &ledger->order.record;
    int64_t end_ms = ledger_hold_now_ms(ledger) + command->ttl_ms;
    if (!ledger_load_order(ledger, command->order_id, error)) {
        return false;
    }
    if (!ledger->order.found) {
        result->verdict = LEDGER_ORDER_NOT_FOUND;
        return true;
    }
    if (order->state != ORDER_ACTIVE) {
        result->order_state = ledger_shown_state(ledger, order);
        ledger_refuse_closed(ledger, result);
        return true;
    }
    if (end_ms <= order->expires_hold_ms) {
        result->verdict = LEDGER_OK;
        result->replayed = true;
    } else if (command->ttl_ms > ledger->settings.longest_ttl && !ledger_order_waits(order)) {
        ledger_refuse_by_setting(ledger, result, LEDGER_SETTING_longest_ttl);
    } else if (!ledger_may_be_held(ledger, order, command->ttl_ms)) {
        ledger_refuse_by_setting(ledger, result, LEDGER_SETTING_longest_hold);
    } else {
        result->verdict = LEDGER_OK;
        if (!PLANTED(EXTEND_FORGOTTEN) &&
            (!ledger_prolong_order(ledger, command->order_id, end_ms, error) ||
             !ledger_save_order(ledger, command->order_id, error))) {
            return false;
        }
    }
    ledger_show_hold(ledger, command, result);
    return true;
}

OLD_STYLE_COMMAND(extend)
