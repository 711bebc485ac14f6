/*
 * reserve.c - Reserve: holds the lines of an order, all or nothing.
 *
 * An order stores the request that created it. A retry of that request succeeds and sets the
 * result's `replayed` flag, whatever the order's state.
 *
 * By default, a different request for an existing order succeeds only if the order has exactly the
 * requested units. The hold then lasts for at least the requested ttl. Two modes can change the
 * lines: ADD_LINES adds the lines that the order lacks, and SET_LINES edits the order
 * (set_lines.c). The order does not store these later requests, so their results are stored under
 * their request ids.
 *
 * With `allow_backorder`, missing units may be backordered (backorder.c). Without that flag, an
 * order's backordered units do not count toward a requested quantity. A refusal leaves the order
 * unchanged, and the id of a refused new order can be used again.
 *
 * With `force`, a paid order holds its units even if that overcommits the stock level. Confirmed
 * orders ship first, so the forced order displaces unconfirmed holds.
 */
#include <assert.h>

#include "base/planted.h"
#include "commands/admin/settings.h"
#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/idempotency.h"
#include "commands/lots/pins.h"
#include "commands/orders/hold.h"
#include "commands/orders/order.h"
#include "commands/orders/terms.h"
#include "commands/stock/posting.h"

static bool is_edit(const struct order_context *reserve)
{
    return reserve->order->found && reserve->command->mode == LEDGER_RESERVE_SET_LINES;
}

/* Checks a Reserve for an existing order. Unless the mode is SET_LINES, reduces the context's lines
 * to those that must be added. A repeat of a partial order adds none. */
static enum ledger_verdict check_existing(struct order_context *reserve, bool is_partial_repeat)
{
    struct ledger *ledger = reserve->ledger;
    struct ledger_result *result = reserve->result;
    const struct order_record *order = &reserve->order->record;
    if (order->state != ORDER_ACTIVE) {
        return ledger_closed_verdict(reserve);
    }
    enum ledger_verdict verdict = ledger_extends_hold(reserve)
                                      ? ledger_check_hold_age(reserve, reserve->command->ttl_ms)
                                      : LEDGER_OK;
    if (verdict != LEDGER_OK || is_edit(reserve)) {
        return verdict;
    }
    if (is_partial_repeat) {
        reserve->lines->count = 0;
    } else if (!ledger_order_has_lines(reserve, reserve->command->mode == LEDGER_RESERVE_WHOLE)) {
        if (ledger_has(ledger, FEATURE_EXACT_RESERVE) &&
            ledger_lines_verdict(ledger, reserve->lines, result) != LEDGER_OK) {
            result->message =
                "the order already exists with smaller quantities of these lines; see "
                "\"available\"";
        }
        return LEDGER_ORDER_CONFLICT;
    }
    ledger_drop_known_lines(reserve);
    if (reserve->lines->count > 0) {
        return ledger_check_line_count(ledger, reserve->lines->count + order->line_count, result);
    }
    result->replayed = !ledger_changes_hold(reserve);
    return LEDGER_OK;
}

/*
 * If the command confirms an existing order, checks that all of the order's held units can be
 * confirmed. A confirmation covers the whole order, including lines that the command leaves
 * unchanged.
 */
static enum ledger_verdict check_confirmation(struct order_context *reserve)
{
    const struct order_record *order = &reserve->order->record;
    if (reserve->confirmed_ms == order->confirmed_ms || order->state != ORDER_ACTIVE ||
        is_edit(reserve) || reserve->command->force) {
        return LEDGER_OK;
    }
    enum ledger_verdict verdict = ledger_check_confirmable(reserve);
    /* The check replaced the lines with the order's held units. Restore the command's lines. */
    reserve->lines = ledger_command_lines(reserve->ledger, reserve->command);
    return verdict;
}

/*
 * Checks the lines against the available stock and the purchase limits. If `fill` allows a partial
 * order, refused lines are reduced to what can be granted, and are checked again.
 */
static enum ledger_verdict check_new_lines(struct order_context *reserve)
{
    const struct ledger_command *command = reserve->command;
    bool may_be_partial = command->fill != LEDGER_FILL_ALL && !reserve->order->found;
    do {
        ledger_check_availability(reserve, NULL, command->allow_backorder);
        ledger_force_lines(command, reserve->lines, true);
        ledger_check_purchase_limits(reserve, false);
    } while (may_be_partial && ledger_reduce_to_granted(reserve));
    return ledger_lines_verdict(reserve->ledger, reserve->lines, reserve->result);
}

static enum ledger_verdict check(struct order_context *reserve, struct order_request request)
{
    struct ledger *ledger = reserve->ledger;
    struct ledger_result *result = reserve->result;
    enum ledger_verdict verdict = ledger_check_ttl(ledger, reserve->command, result);
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    ledger_load_replaced(reserve);
    verdict = ledger_resolve_terms(reserve);
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    reserve->confirmed_ms = ledger_confirmation_ms(reserve);
    verdict = check_confirmation(reserve);
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    bool is_partial_repeat = ledger_repeats_partial_order(reserve, request);
    verdict = is_partial_repeat ? LEDGER_OK : ledger_place_lines(reserve);
    if (verdict == LEDGER_OK && reserve->order->found) {
        verdict = check_existing(reserve, is_partial_repeat);
    }
    if (verdict != LEDGER_OK || result->replayed) {
        return verdict;
    }
    if (!ledger_request_is_timely(ledger, reserve->command)) {
        return LEDGER_REQUEST_EXPIRED;
    }
    verdict = ledger_check_replaced(reserve);
    if (verdict == LEDGER_OK && reserve->order->found) {
        verdict = ledger_check_added_limits(reserve, is_edit(reserve));
    }
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    if (is_edit(reserve)) {
        return ledger_check_set_lines(reserve);
    }
    verdict = ledger_check_line_count(ledger, reserve->lines->count, result);
    return verdict == LEDGER_OK ? check_new_lines(reserve) : verdict;
}

static void apply(struct order_context *reserve, struct order_request request)
{
    assert(!reserve->order->found || reserve->order->record.state == ORDER_ACTIVE);
    ledger_apply_terms(reserve);
    if (is_edit(reserve)) {
        ledger_apply_set_lines(reserve);
        return;
    }
    if (!reserve->order->found) {
        reserve->order->record.request = request;
    }
    ledger_release_replaced(reserve, true);
    ledger_hold(reserve);
}

/* A deliberate bug, enabled only to verify that the tests detect it (see PLANTED): a retry holds
 * the units again. */
static void leak_hold(const struct order_context *reserve)
{
    struct line_set *lines = ledger_command_lines(reserve->ledger, reserve->command);
    ledger_load_stocks(reserve->ledger, lines);
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct posting posting = {.stock = lines->items[i].stock,
                                        .op = HISTORY_RESERVE,
                                        .change.reserved = lines->items[i].quantity,
                                        .document = reserve->order->id,
                                        .command = reserve->command};
        ledger_post(reserve->ledger, &posting);
    }
}

void ledger_execute_reserve(struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result)
{
    struct order_context reserve = ledger_order_context(ledger, command, result);
    reserve.lines = ledger_command_lines(ledger, command);
    struct order_request request = ledger_order_request(&reserve);
    if (!ledger_replay_creating_request(&reserve, request)) {
        bool existed = reserve.order->found;
        result->verdict = check(&reserve, request);
        if (ledger_should_apply(ledger, result)) {
            struct order_slot *pins =
                reserve.replaced != NULL ? ledger_copy_replaced_pins(&reserve) : NULL;
            apply(&reserve, request);
            if (pins != NULL && reserve.order->record.state == ORDER_ACTIVE) {
                ledger_inherit_pins(&reserve, pins);
                ledger_save_order(ledger, reserve.order);
            }
        }
        if ((command->lots.len | command->expires_after.len) != 0 && result->verdict == LEDGER_OK) {
            ledger_pin_lots(&reserve);
        }
        if (reserve.order->found) {
            ledger_report_hold(&reserve);
        }
        if (existed && request.id != 0 && result->verdict == LEDGER_OK) {
            ledger_store_order_request(ledger, command, result);
        }
    }
    if (PLANTED(HOLD_LEAK_ON_REPLAY) && result->replayed) {
        leak_hold(&reserve);
    }
}
