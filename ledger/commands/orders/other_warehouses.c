/* other_warehouses.c - see other_warehouses.h. */
#include "commands/orders/other_warehouses.h"

#include <inttypes.h>
#include <stdio.h>

#include "numbers.h"

/* Returns the units of an order line that the command's other lines leave for `line`. */
static int64_t spare_units(const struct order_context *context, const struct summed_line *line,
                           const struct order_line *other, line_units units)
{
    if (!bytes_equal(other->sku, line->sku) || other->warehouse == line->warehouse) {
        return 0;
    }
    const struct summed_line *named = line_set_find(context->lines, STOCK_KEY_OF(other));
    return larger(units(other) - (named != nullptr ? named->quantity : 0), 0);
}

static void append_line(struct buffer *text, struct bytes sku, int64_t quantity, uint32_t warehouse)
{
    if (quantity > 0) {
        buffer_printf(text, " %.*s=%" PRId64 "@%" PRIu32, (int)sku.len, (const char *)sku.data,
                      quantity, warehouse);
    }
}

void ledger_explain_other_warehouses(const struct order_context *context,
                                     const struct summed_line *line, line_units units)
{
    const struct order_record *order = &context->order->record;
    struct ledger *ledger = context->ledger;
    struct buffer advice = {};
    int64_t found = line->available;
    append_line(&advice, line->sku, line->available, line->warehouse);
    for (uint32_t i = 0; i < order->line_count && advice.len < sizeof ledger->message; i++) {
        const struct order_line *other = &order->lines[i];
        int64_t taken = smaller(spare_units(context, line, other, units), line->quantity - found);
        append_line(&advice, line->sku, taken, other->warehouse);
        found += taken;
    }
    if (found > line->available) {
        int len = snprintf(
            ledger->message, sizeof ledger->message,
            "the order has %" PRId64 " of this line's %" PRId64 " units in warehouse %" PRIu32
            ", and %s%" PRId64 " elsewhere; in place of the line, write%.*s",
            line->available, line->quantity, line->warehouse, found < line->quantity ? "only " : "",
            found - line->available, (int)advice.len, (const char *)advice.data);
        context->result->message = (size_t)len < sizeof ledger->message
                                       ? ledger->message
                                       : "the order has the line's SKU in other warehouses; read "
                                         "the order, and write a line for each warehouse";
    }
    buffer_free(&advice);
}
