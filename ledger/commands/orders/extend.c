/*
 * extend.c - Extend: makes an order's hold (its stock reservation) expire ttl_ms from now, for
 * example during a slow payment. If the hold already lasts that long, the command succeeds without
 * changing it, and sets the result's `replayed` flag.
 *
 * Two settings limit an extension:
 * - longest_hold is the maximum total age of an order, so that a runaway client cannot hold goods
 *   forever.
 * - longest_ttl is the maximum ttl_ms of one command, as in a Reserve. It does not apply to an
 *   order with backorders.
 */
#include <assert.h>

#include "base/planted.h"
#include "commands/admin/settings.h"
#include "commands/command.h"
#include "commands/orders/order.h"

/* Returns the requested expiry in hold time, which is ledger time minus the cluster's outages. */
static int64_t new_expiry(const struct order_context *extend)
{
    return ledger_hold_now_ms(extend->ledger) + extend->command->ttl_ms;
}

static enum ledger_verdict check(const struct order_context *extend)
{
    const struct order_record *order = &extend->order->record;
    if (!extend->order->found) {
        return LEDGER_ORDER_NOT_FOUND;
    }
    if (order->state != ORDER_ACTIVE) {
        return ledger_closed_verdict(extend);
    }
    if (new_expiry(extend) <= order->expires_hold_ms) {
        extend->result->replayed = true;
        return LEDGER_OK;
    }
    if (extend->command->ttl_ms > extend->ledger->state.settings.longest_ttl &&
        !ledger_order_has_units(order, order_line_backordered)) {
        return ledger_exceeds_setting(extend->ledger, extend->result, LEDGER_SETTING_longest_ttl);
    }
    return ledger_check_hold_age(extend, extend->command->ttl_ms);
}

static void apply(const struct order_context *extend)
{
    assert(extend->order->found);
    if (!PLANTED(EXTEND_FORGOTTEN)) {
        ledger_extend_order(extend->ledger, extend->order, new_expiry(extend));
        ledger_save_order(extend->ledger, extend->order);
    }
}

void ledger_execute_extend(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result)
{
    struct order_context extend = ledger_order_context(ledger, command, result);
    result->verdict = check(&extend);
    if (ledger_should_apply(ledger, result)) {
        apply(&extend);
    }
    if (extend.order->found) {
        ledger_report_hold(&extend);
    }
}
