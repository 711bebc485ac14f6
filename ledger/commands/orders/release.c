/*
 * release.c - Release: ends a hold without a sale.
 *
 * The command releases the listed units of an ACTIVE order, or all open (held or backordered) units
 * if it has no lines. Backordered units are released before held ones. The order is closed as
 * RELEASED when no units remain open.
 *
 * Without lines, the command is idempotent. For a released or expired order, it succeeds and sets
 * the result's `replayed` flag. An unknown order is stored as already released (a tombstone), so
 * that a Reserve that arrives late holds nothing.
 *
 * The command is refused if:
 * - The order was deducted or returned.
 * - The request is outside the retry window (REQUEST_EXPIRED).
 * - It has unless_confirmed, and the order is confirmed (ORDER_CONFLICT).
 * - It lists lines, and the order is unknown, is closed, or has fewer open units than a line asks
 *   for.
 */
#include <assert.h>

#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/idempotency.h"
#include "commands/orders/order.h"

static enum ledger_verdict check(struct order_context *release)
{
    const struct order_slot *order = release->order;
    bool is_whole = release->command->line_count == 0;
    if (!order->found && !is_whole) {
        return LEDGER_ORDER_NOT_FOUND;
    }
    if (order->found && order->record.state != ORDER_ACTIVE) {
        release->result->replayed = is_whole && order->record.state != ORDER_DEDUCTED;
        return release->result->replayed ? LEDGER_OK : ledger_closed_verdict(release);
    }
    if (!ledger_order_request_is_timely(release->ledger, release->command)) {
        return LEDGER_REQUEST_EXPIRED;
    }
    if (release->command->unless_confirmed && order->found && order->record.confirmed_ms != 0) {
        release->result->message = "the order is confirmed; to release it, omit unless_confirmed";
        return LEDGER_ORDER_CONFLICT;
    }
    ledger_select_units(release, order_line_open);
    return ledger_lines_verdict(release->ledger, release->lines, release->result);
}

static void apply(const struct order_context *release)
{
    struct ledger *ledger = release->ledger;
    struct order_slot *order = release->order;
    if (!order->found) {
        ledger_leave_tombstone(ledger, order, release->command);
        return;
    }
    assert(release->lines != NULL && order->record.state == ORDER_ACTIVE);
    for (uint32_t i = 0; i < release->lines->count; i++) {
        const struct summed_line *line = &release->lines->items[i];
        struct order_line *order_line = line->selected;
        assert(order_line != NULL && line->quantity <= order_line_open(order_line));
        int64_t backordered =
            order_line->backordered < line->quantity ? order_line->backordered : line->quantity;
        const struct line_change change = {.op = HISTORY_RELEASE,
                                           .command = release->command,
                                           .released = line->quantity,
                                           .backordered = -backordered};
        ledger_change_line(ledger, order, order_line, &change);
    }
    ledger_settle_released_order(release);
}

void ledger_execute_release(struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result)
{
    struct order_context release = ledger_order_context(ledger, command, result);
    result->verdict = check(&release);
    if (ledger_should_apply(ledger, result)) {
        apply(&release);
    }
    if (release.order->found) {
        result->existed = !release.order->record.tombstone;
        result->order_state = ledger_reported_state(ledger, &release.order->record);
    }
}
