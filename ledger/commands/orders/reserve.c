/*
 * reserve.c - Reserve: hold the lines of an order, all or nothing.
 *
 * The happy path: the order is not known; each summed line is available; each stock's reserved
 * grows; the order, its history rows and its expiry row are written.
 *
 * An order that is known keeps the request that made it. A repetition of that one is OK, replayed,
 * whatever has become of the order, and changes nothing. Any other command is a new wish: OK says
 * that these very units are the order's, none of them given back, and that what is held of them
 * stays so for the ttl that was named, if one was. ADD_LINES adds what the order does not have; a
 * later end prolongs the hold. Since the order does not tell such a request, its answer is kept
 * under its request id (repetition.c).
 *
 * With `allow_backorder` units that are not there may be promised instead (backorder.c). Who does
 * not ask for that is never told OK for them, of an order that is known either.
 *
 * Refusals, in this order: the id of the request that made the order came with other fields
 * (IDEMPOTENCY_MISMATCH); the ttl is longer than allowed; the order is closed (ORDER_DEDUCTED,
 * ...), would be held for too long, or has other lines (ORDER_CONFLICT, with those of which it has
 * less); the request is too old to be told from one whose traces are trimmed (REQUEST_EXPIRED); the
 * order that it replaces was sold; a line is not available (the refusal lists all such lines). A
 * refusal leaves the order as it was and does not burn its id; under the request's id it is kept if
 * the attempt was a later one.
 */
#include "machine.h"

#include <assert.h>

#include "base/planted.h"

/* ---- an order that is known ---- */

/* Units of the line that are the order's: held, or sold by now. Ledger version 1 went by what was
 * ordered, and said OK to those who asked again for what had been given back. */
static int64_t units_left(const struct ledger *ledger, const struct order_line *line)
{
    return ledger_version(ledger) < 2
               ? line->reserved
               : line->reserved - line->released - line->expired - line->returned;
}

bool ledger_order_has_lines(struct ledger *ledger, const struct ledger_command *command, bool whole)
{
    const struct order_record *order = &ledger->order.record;
    struct line_set *lines = &ledger->lines;
    bool same = true;
    uint32_t at = 0;
    uint32_t others = 0; /* lines of the order that are not named */
    for (uint32_t i = 0; whole && i < order->line_count; i++) {
        others += units_left(ledger, &order->lines[i]) > 0;
    }
    for (uint32_t i = 0; i < lines->count; i++) {
        struct summed_line *line = &lines->items[i];
        const struct order_line *of = ledger_order_line(&ledger->order, &at, line);
        int64_t left = of == NULL ? 0 : units_left(ledger, of);
        int64_t there = of == NULL || command->allow_backorder ? left : left - of->backordered;
        if (of == NULL && !whole) {
            continue; /* to be added */
        }
        if (line->quantity > there) {
            line->reason = LEDGER_ORDER_CONFLICT;
            line->available = there;
        }
        same = same && line->quantity == left && there == left;
        others -= whole && left > 0;
    }
    return same && others == 0;
}

void ledger_drop_known_lines(struct ledger *ledger)
{
    struct line_set *lines = &ledger->lines;
    uint32_t at = 0;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < lines->count; i++) {
        if (ledger_order_line(&ledger->order, &at, &lines->items[i]) == NULL) {
            lines->items[kept++] = lines->items[i];
        }
    }
    lines->count = kept;
}

/* Version 1 named no lines. */
static void refuse_other_lines(struct ledger *ledger, struct ledger_result *result)
{
    if (ledger_version(ledger) >= 2 && ledger_refuse_lines(ledger, result)) {
        result->words =
            "the order already exists with smaller quantities of these lines; see \"available\"";
    }
    result->verdict = LEDGER_ORDER_CONFLICT;
}

bool ledger_is_prolonged(const struct ledger *ledger, const struct ledger_command *command)
{
    return ledger_version(ledger) >= 2 && command->has_ttl &&
           ledger_hold_now_ms(ledger) + command->ttl_ms > ledger->order.record.expires_hold_ms;
}

/* Beyond the longest hold: longer than it may be held from when it was made. */
static bool is_held_too_long(const struct ledger *ledger, const struct ledger_command *command)
{
    return ledger_is_prolonged(ledger, command) &&
           !ledger_may_be_held(ledger, &ledger->order.record, command->ttl_ms);
}

/* What is to be done for a known order by a command that did not make it: true, and the lines to
 * add are left in ledger->lines, or the hold is to be prolonged. False: the result tells. */
static bool adds_to_order(struct ledger *ledger, const struct ledger_command *command,
                          struct ledger_result *result)
{
    const struct order_record *order = &ledger->order.record;
    if (order->state != ORDER_ACTIVE) {
        ledger_refuse_closed(ledger, result);
        return false;
    }
    if (is_held_too_long(ledger, command)) {
        ledger_refuse_by_setting(ledger, result, LEDGER_SETTING_longest_hold);
        return false;
    }
    if (command->mode == LEDGER_RESERVE_SET_LINES) {
        return true;
    }
    if (!ledger_order_has_lines(ledger, command, command->mode == LEDGER_RESERVE_WHOLE)) {
        refuse_other_lines(ledger, result);
        return false;
    }
    ledger_drop_known_lines(ledger);
    if (ledger->lines.count > 0 &&
        ledger_refuse_many_lines(ledger, ledger->lines.count + order->line_count, result)) {
        return false;
    }
    if (ledger->lines.count > 0 || ledger_is_prolonged(ledger, command) ||
        ledger_has_replaced(ledger, command)) {
        return true;
    }
    result->verdict = LEDGER_OK;
    result->replayed = true;
    return false;
}

/* ---- holding ---- */

bool ledger_judge_stocks(struct ledger *ledger, bool may_wait, struct error *error)
{
    uint32_t at = 0;
    if (!ledger_load_stocks(ledger, error)) {
        return false;
    }
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        struct summed_line *line = &ledger->lines.items[i];
        const struct stock_slot *stock = &ledger->stocks.items[i];
        struct own_units own = ledger_freed_units(ledger, &at, line);
        if (!ledger_judge_hold(ledger, line, stock, own, error)) {
            return false;
        }
        if (may_wait) {
            ledger_judge_wait(line, stock, own);
        }
    }
    return true;
}

static bool hold_lines(struct ledger *ledger, struct bytes order_id,
                       const struct ledger_command *command, struct error *error)
{
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        const struct summed_line *line = &ledger->lines.items[i];
        if (PLANTED(SKIPPED_LINE) && i > 0 && i + 1 == ledger->lines.count) {
            continue;
        }
        struct stock_change change = {.op = HISTORY_RESERVE,
                                      .reserved = line->quantity - line->backordered,
                                      .order_id = order_id,
                                      .command = command};
        if (change.reserved > 0 && !ledger_change_stock(ledger, line->sku, line->warehouse,
                                                        &ledger->stocks.items[i], &change, error)) {
            return false;
        }
    }
    return true;
}

/* From the back, so that both stay sorted in place. */
void ledger_merge_lines(struct ledger *ledger)
{
    struct order_slot *order = &ledger->order;
    const struct line_set *lines = &ledger->lines;
    uint32_t held = order->record.line_count;
    uint32_t added = lines->count;
    uint32_t to = held + added;
    order->lines.items =
        array_grow(order->lines.items, &order->lines.capacity, to, sizeof *order->lines.items);
    struct order_line *items = order->lines.items;
    order->record.lines = items;
    order->record.line_count = to;
    while (added > 0) {
        const struct summed_line *line = &lines->items[added - 1];
        if (held > 0 && stock_compare(items[held - 1].sku, items[held - 1].warehouse, line->sku,
                                      line->warehouse) > 0) {
            items[--to] = items[--held];
        } else {
            items[--to] = (struct order_line){
                .sku = line->sku, .warehouse = line->warehouse, .reserved = line->quantity};
            added--;
        }
    }
    assert(to == held);
}

static bool begin_order(struct ledger *ledger, struct bytes order_id,
                        const struct ledger_command *command, struct error *error)
{
    int64_t ttl_ms = command->has_ttl ? command->ttl_ms : ledger->settings.default_ttl;
    struct order_record *order = &ledger->order.record;
    order->state = ORDER_ACTIVE;
    order->created_ms = ledger_now_ms(ledger);
    order->expires_hold_ms = ledger_hold_now_ms(ledger) + ttl_ms;
    order->actor = command->actor;
    order->reason = command->reason;
    if (order->expires_hold_ms < ledger->first_expiry_hold_ms) {
        ledger->first_expiry_hold_ms = order->expires_hold_ms;
    }
    struct ledger_key row;
    ledger_key_expiry(&row, order->expires_hold_ms, order_id);
    return ledger_put_row(ledger, &row, error);
}

bool ledger_hold(struct ledger *ledger, struct bytes order_id, const struct ledger_command *command,
                 struct error *error)
{
    bool is_known = ledger->order.found;
    if (!hold_lines(ledger, order_id, command, error) ||
        (!is_known && !begin_order(ledger, order_id, command, error)) ||
        (is_known && ledger_is_prolonged(ledger, command) &&
         !ledger_prolong_order(ledger, order_id, ledger_hold_now_ms(ledger) + command->ttl_ms,
                               error))) {
        return false;
    }
    ledger_merge_lines(ledger);
    return (!command->allow_backorder || ledger_promise_lines(ledger, order_id, command, error)) &&
           ledger_save_order(ledger, order_id, error);
}

bool ledger_hold_anew(struct ledger *ledger, struct bytes order_id,
                      const struct ledger_command *command, struct error *error)
{
    ledger->order.found = false;
    ledger->order.record = (struct order_record){0};
    return ledger_hold(ledger, order_id, command, error);
}

/* ---- the command ---- */

static bool judge_and_hold(struct ledger *ledger, const struct ledger_command *command,
                           struct ledger_result *result, struct error *error)
{
    if (ledger->order.found && !adds_to_order(ledger, command, result)) {
        return true;
    }
    if (!ledger_request_is_timely(ledger, command)) {
        result->verdict = LEDGER_REQUEST_EXPIRED;
        return true;
    }
    if (ledger_refuse_replaced(ledger, command, result)) {
        return true;
    }
    if (ledger->order.found && command->mode == LEDGER_RESERVE_SET_LINES) {
        return ledger_set_lines(ledger, command, result, error);
    }
    if (!ledger->order.found && ledger_refuse_many_lines(ledger, ledger->lines.count, result)) {
        return true;
    }
    if (!ledger_judge_stocks(ledger, command->allow_backorder, error)) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        return true;
    }
    result->verdict = LEDGER_OK;
    return ledger_take_place(ledger, command, true, error) &&
           ledger_hold(ledger, command->order_id, command, error);
}

/* Planted: what is there already is held once more. */
static bool leak_hold(struct ledger *ledger, const struct ledger_command *command,
                      struct error *error)
{
    line_set_sum(&ledger->lines, command->lines, command->line_count);
    return ledger_judge_stocks(ledger, false, error) &&
           hold_lines(ledger, command->order_id, command, error);
}

/* A command that has not made the order. */
static bool reserve_anew(struct ledger *ledger, const struct ledger_command *command,
                         struct ledger_result *result, struct error *error)
{
    struct ledger_command room;
    if (ledger_refuse_long_ttl(ledger, command, result)) {
        return true;
    }
    if (!ledger_load_replaced(ledger, command, error)) {
        return false;
    }
    const struct ledger_command *placed = ledger_place_lines(ledger, command, &room, error);
    return placed != NULL && judge_and_hold(ledger, placed, result, error);
}

bool ledger_reserve(struct ledger *ledger, const struct ledger_command *command,
                    struct ledger_result *result, struct error *error)
{
    bool summed = line_set_sum(&ledger->lines, command->lines, command->line_count);
    assert(summed); /* ledger_command_check saw to it */
    (void)summed;
    if (!ledger_load_order(ledger, command->order_id, error)) {
        return false;
    }
    struct order_request request = ledger_order_request(ledger, command);
    bool is_known = ledger->order.found;
    if (!ledger_repeats_first(ledger, command, &request, result)) {
        if (!is_known) {
            ledger->order.record.request = request;
        }
        if (!reserve_anew(ledger, command, result, error)) {
            return false;
        }
        if (is_known || result->verdict == LEDGER_OK) {
            ledger_show_hold(ledger, command, result);
        }
        if (is_known && request.id != 0 && result->verdict == LEDGER_OK &&
            !ledger_command_needs_request_id(command) &&
            !ledger_keep_request(ledger, command, result, error)) {
            return false;
        }
    }
    return !PLANTED(HOLD_LEAK_ON_REPLAY) || !result->replayed || leak_hold(ledger, command, error);
}

OLD_STYLE_COMMAND(reserve)
