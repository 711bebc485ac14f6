/*
 * hold.c - checking that lines are available for an order, and holding them. See hold.h.
 */
#include "commands/orders/hold.h"

#include <assert.h>

#include "base/planted.h"
#include "commands/command_lines.h"
#include "commands/orders/backorder.h"
#include "commands/orders/order.h"
#include "commands/stock/stock.h"
#include "records/store_access.h"

/* ---- checks ---- */

static void add_own_units(struct own_units *own, struct order_slot *order, uint32_t *at,
                          const struct summed_line *line)
{
    const struct order_line *of = order == NULL ? NULL : ledger_order_line(order, at, line);
    if (of != NULL) {
        own->held += order_line_held(of);
        own->waiting += of->backordered;
    }
}

void ledger_judge_stocks(struct order_context *context, struct order_slot *edited, bool may_wait)
{
    uint32_t replaced_at = 0;
    uint32_t edited_at = 0;
    context->stocks = ledger_load_stocks(context->ledger, context->lines);
    for (uint32_t i = 0; i < context->lines->count; i++) {
        struct summed_line *line = &context->lines->items[i];
        struct own_units own = {0};
        add_own_units(&own, context->replaced, &replaced_at, line);
        add_own_units(&own, edited, &edited_at, line);
        ledger_judge_hold(context->ledger, line, &context->stocks[i], own);
        if (may_wait) {
            ledger_judge_wait(line, &context->stocks[i], own);
        }
    }
}

/* Units of the line that are the order's: held, or sold by now. Ledger version 1 went by what was
 * ordered, and said OK to those who asked again for what had been given back. */
static int64_t units_left(const struct ledger *ledger, const struct order_line *line)
{
    return ledger_version(ledger) < 2
               ? line->reserved
               : line->reserved - line->released - line->expired - line->returned;
}

bool ledger_order_has_lines(const struct order_context *context, bool whole)
{
    const struct ledger *ledger = context->ledger;
    const struct order_record *order = &context->order->record;
    struct line_set *lines = context->lines;
    bool same = true;
    uint32_t at = 0;
    uint32_t others = 0; /* lines of the order that are not named */
    for (uint32_t i = 0; whole && i < order->line_count; i++) {
        others += units_left(ledger, &order->lines[i]) > 0;
    }
    for (uint32_t i = 0; i < lines->count; i++) {
        struct summed_line *line = &lines->items[i];
        const struct order_line *of = ledger_order_line(context->order, &at, line);
        int64_t left = of == NULL ? 0 : units_left(ledger, of);
        int64_t there =
            of == NULL || context->command->allow_backorder ? left : left - of->backordered;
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

void ledger_drop_known_lines(const struct order_context *context)
{
    struct line_set *lines = context->lines;
    uint32_t at = 0;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < lines->count; i++) {
        if (ledger_order_line(context->order, &at, &lines->items[i]) == NULL) {
            lines->items[kept++] = lines->items[i];
        }
    }
    lines->count = kept;
}

static int64_t requested_expiry(const struct order_context *context)
{
    const struct ledger_command *command = context->command;
    return ledger_hold_now_ms(context->ledger) +
           (command->has_ttl ? command->ttl_ms : context->ledger->settings.default_ttl);
}

bool ledger_is_prolonged(const struct order_context *context)
{
    return ledger_version(context->ledger) >= 2 && context->command->has_ttl &&
           requested_expiry(context) > context->order->record.expires_hold_ms;
}

/* ---- changes ---- */

/* From the back, so that both stay sorted in place. */
void ledger_merge_lines(const struct order_context *context)
{
    struct order_slot *order = context->order;
    const struct line_set *lines = context->lines;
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

static void open_order(const struct order_context *context)
{
    struct ledger *ledger = context->ledger;
    struct order_record *order = &context->order->record;
    order->state = ORDER_ACTIVE;
    order->created_ms = ledger_now_ms(ledger);
    order->expires_hold_ms = requested_expiry(context);
    order->actor = context->command->actor;
    order->reason = context->command->reason;
    if (order->expires_hold_ms < ledger->first_expiry_hold_ms) {
        ledger->first_expiry_hold_ms = order->expires_hold_ms;
    }
    struct ledger_key row;
    ledger_key_expiry(&row, order->expires_hold_ms, context->order->id);
    ledger_put_row(ledger, &row);
}

void ledger_hold(const struct order_context *context)
{
    struct ledger *ledger = context->ledger;
    const struct line_set *lines = context->lines;
    if (!context->order->found) {
        open_order(context);
    } else if (ledger_is_prolonged(context)) {
        ledger_prolong_order(ledger, context->order, requested_expiry(context));
    }
    assert(context->order->record.state == ORDER_ACTIVE);
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct summed_line *line = &lines->items[i];
        assert(line->reason == LEDGER_VERDICT_UNSPECIFIED);
        assert(line->backordered == 0 || context->command->allow_backorder);
        struct stock_change change = {.op = HISTORY_RESERVE,
                                      .reserved = line->quantity - line->backordered,
                                      .command = context->command};
        if (change.reserved > 0 && !(PLANTED(SKIPPED_LINE) && i > 0 && i + 1 == lines->count)) {
            ledger_change_order_stock(ledger, context->order, line->sku, line->warehouse,
                                      &context->stocks[i], &change);
        }
    }
    ledger_merge_lines(context);
    if (context->command->allow_backorder) {
        ledger_promise_lines(context);
    }
    ledger_save_order(ledger, context->order);
}
