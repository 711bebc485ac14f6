/*
 * placement.c - goods come from wherever they are: lines that name no warehouse, and `sources` to
 * choose from, the best one first.
 *
 * The first source that has all of these lines gives them; so an order travels in one parcel if it
 * can. If none has, and the lines may be `split`, each SKU comes from the first source that has all
 * of it. What may be backordered comes from the first source that can promise it, by the same
 * rules, once none has it. What no source has stays with the first one, and is refused there. Lines
 * that the order has already are where it has them.
 *
 * Every line may be looked up in every source, and counts as that much work, found at once or not.
 */
#include "commands/command_lines.h"
#include "commands/orders/hold.h"
#include "commands/orders/order.h"

struct placement {
    struct order_context *context;
    struct ledger_line *lines; /* the command's; warehouse 0 while a line is not placed */
    uint32_t count;
    struct ledger_line *tried; /* space for as many */
};

static bool is_placed(const struct placement *placement)
{
    for (uint32_t i = 0; i < placement->count; i++) {
        if (placement->lines[i].warehouse == 0) {
            return false;
        }
    }
    return true;
}

/* Where the order has units of the SKU, its first such warehouse; 0: nowhere. */
static uint32_t place_in_order(const struct order_record *order, struct bytes sku)
{
    uint32_t low = 0;
    uint32_t high = order->line_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (bytes_compare(order->lines[middle].sku, sku) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    for (; low < order->line_count && bytes_equal(order->lines[low].sku, sku); low++) {
        const struct order_line *line = &order->lines[low];
        if (order_line_open(line) + line->deducted > line->returned) {
            return line->warehouse;
        }
    }
    return 0;
}

/* Judges the lines as if all unplaced ones came from the source, and returns whether all are
 * available. The placed lines of an existing order need no stock. */
static bool try_source(const struct placement *placement, uint32_t source, bool may_wait)
{
    struct order_context *context = placement->context;
    uint32_t count = 0;
    for (uint32_t i = 0; i < placement->count; i++) {
        struct ledger_line line = placement->lines[i];
        if (line.warehouse == 0 || !context->order->found) {
            line.warehouse = line.warehouse != 0 ? line.warehouse : source;
            placement->tried[count++] = line;
        }
    }
    line_set_sum(context->lines, placement->tried, count);
    ledger_judge_stocks(context, NULL, may_wait);
    for (uint32_t i = 0; i < context->lines->count; i++) {
        if (context->lines->items[i].reason != LEDGER_VERDICT_UNSPECIFIED) {
            return false;
        }
    }
    return true;
}

/* Places the unplaced lines at the source: all of them, or those that try_source found available.
 */
static void place(const struct placement *placement, uint32_t source, bool all)
{
    const struct line_set *judged = placement->context->lines;
    for (uint32_t i = 0; i < placement->count; i++) {
        struct ledger_line *line = &placement->lines[i];
        if (line->warehouse == 0 && (all || line_set_find(judged, line->sku, source)->reason ==
                                                LEDGER_VERDICT_UNSPECIFIED)) {
            line->warehouse = source;
        }
    }
}

static void find_sources(const struct placement *placement, bool may_wait)
{
    const struct ledger_command *command = placement->context->command;
    const struct ledger_sources *sources = &command->sources;
    for (uint32_t i = 0; i < sources->count && !is_placed(placement); i++) {
        uint32_t source = ledger_warehouse(sources->warehouses[i]);
        if (try_source(placement, source, may_wait)) {
            place(placement, source, true);
        }
    }
    for (uint32_t i = 0; command->split && i < sources->count && !is_placed(placement); i++) {
        uint32_t source = ledger_warehouse(sources->warehouses[i]);
        try_source(placement, source, may_wait);
        place(placement, source, false);
    }
}

void ledger_place_lines(struct order_context *context)
{
    const struct ledger_command *command = context->command;
    struct ledger_command_lines *space = &context->ledger->placed;
    uint32_t count = command->line_count;
    if (command->sources.count == 0) {
        return;
    }
    ledger_touch(context->ledger, count * command->sources.count);
    space->items = array_grow(space->items, &space->capacity, 2 * count, sizeof *space->items);
    const struct placement placement = {context, space->items, count, space->items + count};
    for (uint32_t i = 0; i < count; i++) {
        placement.lines[i] = command->lines[i];
        if (command->lines[i].warehouse == 0) {
            placement.lines[i].warehouse =
                place_in_order(&context->order->record, command->lines[i].sku);
        }
    }
    find_sources(&placement, false);
    if (command->allow_backorder) {
        find_sources(&placement, true);
    }
    place(&placement, ledger_warehouse(command->sources.warehouses[0]), true);
    line_set_sum(context->lines, placement.lines, count);
}
