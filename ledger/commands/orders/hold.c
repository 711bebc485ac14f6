/*
 * hold.c - checking that lines are available for an order, and holding them. See hold.h.
 *
 * To "hold" units is to reserve them for an order. A "confirmed" order's hold does not expire, and
 * the units must be physically present when the order is confirmed. A command may "replace" another
 * order, which releases that order's units.
 */
#include "commands/orders/hold.h"

#include <assert.h>

#include "base/planted.h"
#include "commands/allocation/quotas.h"
#include "commands/command_lines.h"
#include "commands/orders/backorder.h"
#include "commands/orders/order.h"
#include "commands/orders/terms.h"
#include "commands/stock/stock.h"

/* ---- checks ---- */

int64_t ledger_confirmation_ms(const struct order_context *context)
{
    const struct order_slot *replaced = context->replaced;
    if (context->order->record.confirmed_ms != 0) {
        return context->order->record.confirmed_ms;
    }
    if (replaced != NULL && replaced->record.state == ORDER_ACTIVE &&
        replaced->record.confirmed_ms != 0) {
        return replaced->record.confirmed_ms;
    }
    return context->command->confirm ? ledger_now_ms(context->ledger) : 0;
}

/* Returns the order's held and backordered units of the line's stock level. *at is the position at
 * which the search of the order's sorted lines continues. `order` may be NULL. */
static struct own_units units_of(struct order_slot *order, uint32_t *at,
                                 const struct summed_line *line)
{
    const struct order_line *order_line = order == NULL ? NULL : ledger_order_line(order, at, line);
    return order_line == NULL ? (struct own_units){0}
                              : (struct own_units){.held = order_line_held(order_line),
                                                   .backordered = order_line->backordered};
}

/* Returns the held units if the order is confirmed, and 0 otherwise. `order` may be NULL. */
static int64_t confirmed_units_of(const struct order_slot *order, struct own_units units)
{
    return order != NULL && order->record.confirmed_ms != 0 ? units.held : 0;
}

/* Refuses the line if too few units are present to confirm it. `own` is the number of units that
 * this order, or the order that it replaces, has already confirmed. Those units are accepted even
 * if they are missing. */
static void check_presence(struct summed_line *line, int64_t own)
{
    const struct stock_record *stock = &line->stock->record;
    /* The sellable units that other confirmed orders do not need. */
    int64_t present = stock_sellable(stock) - (stock->confirmed - own);
    present = present > own ? present : own;
    if (line->reason == LEDGER_VERDICT_UNSPECIFIED &&
        line->quantity - line->backordered > present) {
        line->reason = LEDGER_INSUFFICIENT_STOCK;
        line->available = present;
    }
}

static struct own_units sum_of(struct own_units a, struct own_units b)
{
    return (struct own_units){.held = a.held + b.held,
                              .backordered = a.backordered + b.backordered};
}

void ledger_check_line_for_order(const struct order_context *context, struct summed_line *line,
                                 struct own_units freed, struct own_units kept)
{
    if (line->stock->record.quota_count == 0) {
        ledger_check_line_hold(line, sum_of(freed, kept));
        return;
    }
    /* Quotas are kept per sales channel. If the replaced order has a channel, terms.c ensures that
     * this order has the same one, so the names need no comparison. */
    bool is_same_channel =
        context->replaced != NULL && context->replaced->record.terms.channel.len != 0;
    ledger_check_line_in_quotas(context->ledger, line, context->terms.channel, sum_of(freed, kept),
                                kept.held + (is_same_channel ? freed.held : 0));
}

void ledger_check_availability(struct order_context *context, struct order_slot *edited,
                               bool may_backorder)
{
    uint32_t replaced_at = 0;
    uint32_t edited_at = 0;
    ledger_load_stocks(context->ledger, context->lines);
    for (uint32_t i = 0; i < context->lines->count; i++) {
        struct summed_line *line = &context->lines->items[i];
        struct own_units freed = units_of(context->replaced, &replaced_at, line);
        struct own_units kept = units_of(edited, &edited_at, line);
        struct own_units own = sum_of(freed, kept);
        ledger_check_line_for_order(context, line, freed, kept);
        if (may_backorder) {
            ledger_check_backorder(context->ledger, line, own);
        } else if (kept.backordered > 0 && !context->command->allow_backorder &&
                   ledger_has(context->ledger, FEATURE_EDITS_KEEP_BACKORDERS)) {
            ledger_keep_backorder(line, kept.backordered);
        }
        if (context->confirmed_ms != 0) {
            check_presence(line, confirmed_units_of(context->replaced, freed) +
                                     confirmed_units_of(edited, kept));
        }
    }
}

enum ledger_verdict ledger_check_confirmable(struct order_context *context)
{
    uint32_t at = 0;
    ledger_select_all_units(context, order_line_held);
    ledger_load_stocks(context->ledger, context->lines);
    for (uint32_t i = 0; i < context->lines->count; i++) {
        struct summed_line *line = &context->lines->items[i];
        struct own_units freed = units_of(context->replaced, &at, line);
        check_presence(line, confirmed_units_of(context->replaced, freed));
    }
    enum ledger_verdict verdict =
        ledger_lines_verdict(context->ledger, context->lines, context->result);
    if (verdict != LEDGER_OK) {
        context->result->message =
            "the stock is overcommitted: held units are missing, or confirmed orders need them";
    }
    return verdict;
}

/* Returns the units of the line that still belong to the order, whether open or sold. Older ledger
 * versions count all units that the line ever reserved. */
static int64_t units_left(const struct ledger *ledger, const struct order_line *line)
{
    return ledger_has(ledger, FEATURE_EXACT_RESERVE)
               ? line->reserved - line->released - line->expired - line->returned
               : line->reserved;
}

/* Returns true if the command's lines have the same quantities as in the order. With `whole`, the
 * command and the order must have the same set of lines. Otherwise only the lines that they share
 * are compared. Sets the reason ORDER_CONFLICT on each line that asks for more than the order
 * has. */
bool ledger_order_has_lines(const struct order_context *context, bool whole)
{
    const struct ledger *ledger = context->ledger;
    const struct order_record *order = &context->order->record;
    struct line_set *lines = context->lines;
    bool same = true;
    uint32_t at = 0;
    /* With `whole`: the order's lines that the command does not list. Starts as the number of all
     * nonempty order lines, and is decremented for each one that the command matches. */
    uint32_t unlisted = 0;
    for (uint32_t i = 0; whole && i < order->line_count; i++) {
        unlisted += units_left(ledger, &order->lines[i]) > 0;
    }
    for (uint32_t i = 0; i < lines->count; i++) {
        struct summed_line *line = &lines->items[i];
        const struct order_line *order_line = ledger_order_line(context->order, &at, line);
        int64_t left = order_line == NULL ? 0 : units_left(ledger, order_line);
        /* Backordered units satisfy the line only if the command allows backorders. */
        int64_t usable = order_line == NULL || context->command->allow_backorder
                             ? left
                             : left - order_line->backordered;
        if (order_line == NULL && !whole) {
            continue; /* the line will be added */
        }
        if (line->quantity > usable) {
            line->reason = LEDGER_ORDER_CONFLICT;
            line->available = usable;
        }
        same = same && line->quantity == left && usable == left;
        unlisted -= whole && left > 0;
    }
    return same && unlisted == 0;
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
           (command->has_ttl ? command->ttl_ms : context->ledger->state.settings.default_ttl);
}

bool ledger_changes_hold(const struct order_context *context)
{
    return ledger_extends_hold(context) || ledger_must_release_replaced(context) ||
           context->confirmed_ms != context->order->record.confirmed_ms ||
           ledger_changes_limits(context);
}

bool ledger_extends_hold(const struct order_context *context)
{
    return ledger_has(context->ledger, FEATURE_RESERVE_PROLONGS) && context->command->has_ttl &&
           context->confirmed_ms == 0 &&
           requested_expiry(context) > context->order->record.expires_hold_ms;
}

/* ---- changes ---- */

/* Merges the order's sorted lines with the command's sorted lines, so the result is sorted too. */
void ledger_merge_lines(const struct order_context *context)
{
    struct order_slot *order = context->order;
    const struct line_set *lines = context->lines;
    uint32_t old_count = order->record.line_count;
    struct order_line *merged =
        record_cache_allocate(&context->ledger->cache, (old_count + lines->count) * sizeof *merged);
    uint32_t count = 0;
    uint32_t old = 0;
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct summed_line *line = &lines->items[i];
        while (old < old_count &&
               stock_compare(STOCK_KEY_OF(&order->lines[old]), STOCK_KEY_OF(line)) < 0) {
            merged[count++] = order->lines[old++];
        }
        lines->items[i].selected = &merged[count];
        merged[count++] = (struct order_line){.sku = line->sku, .warehouse = line->warehouse};
    }
    while (old < old_count) {
        merged[count++] = order->lines[old++];
    }
    assert(count == old_count + lines->count);
    order->record.lines = order->lines = merged;
    order->record.line_count = count;
}

static void create_order(const struct order_context *context)
{
    struct order_record *order = &context->order->record;
    assert(order->state == ORDER_STATE_NONE && order->line_count == 0);
    order->created_ms = ledger_now_ms(context->ledger);
    order->confirmed_ms = context->confirmed_ms;
    order->actor = context->command->actor;
    order->reason = context->command->reason;
    ledger_open_order(context->ledger, context->order, requested_expiry(context));
}

void ledger_hold(const struct order_context *context)
{
    struct ledger *ledger = context->ledger;
    const struct line_set *lines = context->lines;
    if (!context->order->found) {
        create_order(context);
    } else if (ledger_extends_hold(context)) {
        ledger_extend_order(ledger, context->order, requested_expiry(context));
    }
    assert(context->order->record.state == ORDER_ACTIVE);
    ledger_merge_lines(context);
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct summed_line *line = &lines->items[i];
        struct order_line *order_line = line->selected;
        assert(line->reason == LEDGER_VERDICT_UNSPECIFIED && order_line != NULL &&
               order_line->reserved == 0);
        assert(line->backordered == 0 || context->command->allow_backorder);
        const struct line_change change = {.op = HISTORY_RESERVE,
                                           .command = context->command,
                                           .stock = line->stock,
                                           .ordered = line->quantity - line->backordered};
        if (PLANTED(SKIPPED_LINE) && i > 0 && i + 1 == lines->count) {
            /* A deliberate bug, enabled only to verify that the tests detect it: the last line does
             * not hold its stock. */
            order_line->reserved = change.ordered;
        } else if (change.ordered > 0) {
            ledger_change_line(ledger, context->order, order_line, &change);
        }
    }
    if (context->command->allow_backorder) {
        ledger_backorder_lines(context);
    }
    if (context->confirmed_ms != context->order->record.confirmed_ms) {
        ledger_confirm_order(context);
    }
    assert(context->order->record.confirmed_ms == context->confirmed_ms);
    ledger_save_order(ledger, context->order);
}
