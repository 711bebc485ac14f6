/*
 * set_lines.c - Reserve with SET_LINES, which edits an order. On success, the order's open (held or
 * backordered) units are exactly the listed lines. On refusal, nothing changes. Sold, released and
 * expired units stay recorded in the order. A line with no units of any kind is dropped. A line's
 * `reserved` is the sum of its open, sold, released and expired units.
 *
 * An edit is never refused for units that the order already holds. The order also keeps its
 * backorders, but it can add more only with `allow_backorder`. (Before ledger version 4, an edit
 * without `allow_backorder` needs all of its units in stock.) Reducing a quantity removes
 * backordered units first.
 */
#include <assert.h>

#include "base/planted.h"
#include "commands/admin/settings.h"
#include "commands/command_lines.h"
#include "commands/orders/backorder.h"
#include "commands/orders/hold.h"
#include "commands/orders/order.h"
#include "commands/orders/terms.h"

/* The changes to a line's held and backordered units. */
struct line_edit {
    int64_t held;
    int64_t backordered;
};

static struct line_edit edit_of(const struct order_line *line, const struct summed_line *wanted)
{
    /* wanted->quantity includes the backordered units. PLANTED enables a deliberate bug for
     * tests. */
    int64_t held = wanted->quantity - wanted->backordered - order_line_held(line);
    return (struct line_edit){.held = PLANTED(EDIT_GIVES_NOTHING_BACK) && held < 0 ? 0 : held,
                              .backordered = wanted->backordered - line->backordered};
}

/* Returns the number of lines that the order will have after the edit. An unlisted line remains if
 * it has sold, released or expired units. */
static uint32_t count_lines(const struct order_context *context)
{
    const struct order_record *order = &context->order->record;
    uint32_t count = context->lines->count;
    uint32_t at = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        count += ledger_wanted_line(context->lines, &at, line)->quantity == 0 &&
                 line->reserved > order_line_open(line);
    }
    return count;
}

/* Refuses each line whose quantity, plus the line's sold, released and expired units, would exceed
 * LIMIT_QUANTITY. */
static void check_overflow(const struct order_context *context)
{
    uint32_t at = 0;
    for (uint32_t i = 0; i < context->lines->count; i++) {
        struct summed_line *line = &context->lines->items[i];
        const struct order_line *order_line = ledger_order_line(context->order, &at, line);
        int64_t maximum =
            LIMIT_QUANTITY -
            (order_line != NULL ? order_line->reserved - order_line_open(order_line) : 0);
        if (line->quantity > maximum) {
            line->reason = LEDGER_OVERFLOW;
            line->available = maximum;
        }
    }
}

/* Returns true if the edit changes a line of the order, or adds one. */
static bool changes_lines(const struct order_context *context)
{
    const struct order_record *order = &context->order->record;
    uint32_t at = 0;
    uint32_t listed = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct summed_line *wanted =
            ledger_wanted_line(context->lines, &at, &order->lines[i]);
        struct line_edit edit = edit_of(&order->lines[i], wanted);
        if (edit.held != 0 || edit.backordered != 0) {
            return true;
        }
        listed += wanted->quantity > 0;
    }
    return listed < context->lines->count;
}

enum ledger_verdict ledger_check_set_lines(struct order_context *context)
{
    uint32_t count = count_lines(context);
    enum ledger_verdict verdict =
        count > context->order->record.line_count
            ? ledger_check_line_count(context->ledger, count, context->result)
            : LEDGER_OK;
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    ledger_check_availability(context, context->order, context->command->allow_backorder);
    ledger_force_lines(context->command, context->lines, true);
    check_overflow(context);
    ledger_check_purchase_limits(context, true);
    verdict = ledger_lines_verdict(context->ledger, context->lines, context->result);
    context->result->replayed =
        verdict == LEDGER_OK && !changes_lines(context) && !ledger_changes_hold(context);
    return verdict;
}

static void edit_line(const struct order_context *context, struct order_line *line,
                      struct line_edit edit)
{
    /* Changes of held units and reductions of the backorder are applied together. A larger
     * backorder is a separate step, because it moves the line to the end of the backorder queue. */
    int64_t backorder_reduction = edit.backordered < 0 ? -edit.backordered : 0;
    const struct line_change change = {.op = edit.held > 0 ? HISTORY_RESERVE : HISTORY_RELEASE,
                                       .command = context->command,
                                       .ordered = edit.held - backorder_reduction,
                                       .backordered = -backorder_reduction};
    if (edit.held != 0 || backorder_reduction != 0) {
        ledger_change_line(context->ledger, context->order, line, &change);
    }
    if (edit.backordered > 0) {
        ledger_add_backorder(context, line, edit.backordered);
    }
}

void ledger_apply_set_lines(struct order_context *context)
{
    struct order_slot *order = context->order;
    uint32_t at = 0;
    uint32_t kept = 0;
    assert(order->found && order->record.state == ORDER_ACTIVE);
    ledger_release_replaced(context, false);
    for (uint32_t i = 0; i < order->record.line_count; i++) {
        struct order_line *line = &order->lines[i];
        edit_line(context, line, edit_of(line, ledger_wanted_line(context->lines, &at, line)));
        if (line->reserved > 0) {
            order->lines[kept++] = *line;
        }
    }
    order->record.line_count = kept;
    /* The existing lines are done. Hold the new ones, and save the order. */
    ledger_drop_known_lines(context);
    ledger_hold(context);
}
