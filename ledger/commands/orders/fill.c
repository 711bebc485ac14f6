/*
 * fill.c - partial orders. If the command's `fill` field allows it, the refused lines of a new
 * order are dropped, or reduced to their available units. The order's checks then run again. This
 * is necessary because a line that one check refuses skips the remaining checks. What remains is an
 * ordinary order.
 */
#include <assert.h>

#include "commands/orders/hold.h"

/* With split_lines, placement.c may have divided a requested line into one part for each warehouse.
 * FILL_LINES grants only complete lines, so if any part of a SKU was refused, this function sets
 * is_incomplete on all of its parts. */
static void refuse_incomplete_skus(struct line_set *lines)
{
    for (uint32_t first = 0, end = 0; first < lines->count; first = end) {
        bool is_complete = true;
        do {
            is_complete = is_complete && lines->items[end].reason == LEDGER_VERDICT_UNSPECIFIED;
            end++;
        } while (end < lines->count && !line_set_begins_sku(lines, end));
        for (uint32_t i = first; i < end; i++) {
            lines->items[i].is_incomplete = !is_complete;
        }
    }
}

static int64_t granted_units(const struct summed_line *line, enum ledger_fill fill)
{
    if (line->reason == LEDGER_VERDICT_UNSPECIFIED) {
        return line->is_incomplete ? 0 : line->quantity;
    }
    /* A refused line always shrinks, so the loop that reduces and rechecks the order terminates. */
    assert(line->available < line->quantity);
    return fill == LEDGER_FILL_UNITS ? line->available : 0;
}

bool ledger_reduce_to_granted(const struct order_context *context)
{
    struct line_set *lines = context->lines;
    enum ledger_fill fill = context->command->fill;
    bool has_refusal = false;
    bool has_grant = false;
    assert(fill != LEDGER_FILL_ALL && !context->order->found);
    if (fill == LEDGER_FILL_LINES && context->command->split_lines) {
        refuse_incomplete_skus(lines);
    }
    for (uint32_t i = 0; i < lines->count; i++) {
        has_refusal = has_refusal || lines->items[i].reason != LEDGER_VERDICT_UNSPECIFIED;
        has_grant = has_grant || granted_units(&lines->items[i], fill) > 0;
    }
    if (!has_refusal || !has_grant) {
        return false;
    }
    uint32_t kept = 0;
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct summed_line line = lines->items[i];
        int64_t granted = granted_units(&line, fill);
        if (granted > 0) {
            lines->items[kept++] = (struct summed_line){.sku = line.sku,
                                                        .warehouse = line.warehouse,
                                                        .first = line.first,
                                                        .quantity = granted};
        }
    }
    lines->count = kept;
    /* Clear the message of the refusal, which no longer applies. */
    context->result->message = NULL;
    return true;
}

/* Returns true if no line of the order has lost units, and no SKU has more than is requested. */
static bool is_intact_part(const struct order_record *order, const struct line_set *requested)
{
    uint32_t at = 0;
    for (uint32_t i = 0; i < requested->count;) {
        struct bytes sku = requested->items[i].sku;
        int64_t left = 0;
        do {
            left = smaller(left + requested->items[i++].quantity, INT64_MAX / 2);
        } while (i < requested->count && !line_set_begins_sku(requested, i));
        for (; at < order->line_count && bytes_equal(order->lines[at].sku, sku); at++) {
            const struct order_line *line = &order->lines[at];
            left -= line->reserved;
            if (left < 0 || order_line_kept(line) - line->backordered != line->reserved) {
                return false;
            }
        }
    }
    return at == order->line_count;
}

bool ledger_repeats_partial_order(const struct order_context *context, struct order_request request)
{
    const struct order_record *order = &context->order->record;
    return context->command->fill != LEDGER_FILL_ALL && context->order->found &&
           ledger_has(context->ledger, FEATURE_PARTIAL_REPEATS) &&
           request.fields == order->request.fields && is_intact_part(order, context->lines);
}
