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
#include "machine.h"

/* A line that is still to be placed names warehouse 0. */
static uint32_t count_unplaced(const struct ledger_command *command)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < command->line_count; i++) {
        count += command->lines[i].warehouse == 0;
    }
    return count;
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

static void keep_places(const struct order_record *order, struct ledger_line *lines, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (lines[i].warehouse == 0) {
            lines[i].warehouse = place_in_order(order, lines[i].sku);
        }
    }
}

/* The lines as if all that are unplaced came from the source, into ledger->lines. What the order
 * has already asks for no stock. */
static bool try_source(struct ledger *ledger, const struct ledger_command *command, uint32_t source,
                       bool may_wait, struct error *error)
{
    struct ledger_line *lines = ledger->placed.items;
    struct ledger_line *tried = lines + command->line_count;
    uint32_t count = 0;
    for (uint32_t i = 0; i < command->line_count; i++) {
        if (lines[i].warehouse == 0 || !ledger->order.found) {
            tried[count] = lines[i];
            tried[count++].warehouse = lines[i].warehouse != 0 ? lines[i].warehouse : source;
        }
    }
    line_set_sum(&ledger->lines, tried, count);
    return ledger_judge_stocks(ledger, may_wait, error);
}

static bool is_short(const struct ledger *ledger)
{
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        if (ledger->lines.items[i].reason != LEDGER_VERDICT_UNSPECIFIED) {
            return true;
        }
    }
    return false;
}

/* Has the source all of the SKU that the lines ask it for? ledger->lines have been judged. */
static bool has_enough(const struct ledger *ledger, struct bytes sku, uint32_t source)
{
    uint32_t low = 0;
    uint32_t high = ledger->lines.count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        const struct summed_line *line = &ledger->lines.items[middle];
        int order = stock_compare(line->sku, line->warehouse, sku, source);
        if (order == 0) {
            return line->reason == LEDGER_VERDICT_UNSPECIFIED;
        }
        if (order < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return false;
}

static void place(struct ledger *ledger, uint32_t count, uint32_t source, bool all)
{
    struct ledger_line *lines = ledger->placed.items;
    for (uint32_t i = 0; i < count; i++) {
        if (lines[i].warehouse == 0 && (all || has_enough(ledger, lines[i].sku, source))) {
            lines[i].warehouse = source;
        }
    }
}

static bool find_one_source(struct ledger *ledger, const struct ledger_command *command,
                            bool may_wait, struct error *error)
{
    for (uint32_t i = 0; i < command->sources.count; i++) {
        uint32_t source = ledger_warehouse(command->sources.warehouses[i]);
        if (!try_source(ledger, command, source, may_wait, error)) {
            return false;
        }
        if (!is_short(ledger)) {
            place(ledger, command->line_count, source, true);
            return true;
        }
    }
    return true;
}

static bool find_each_a_source(struct ledger *ledger, const struct ledger_command *command,
                               bool may_wait, struct error *error)
{
    for (uint32_t i = 0; i < command->sources.count; i++) {
        uint32_t source = ledger_warehouse(command->sources.warehouses[i]);
        if (!try_source(ledger, command, source, may_wait, error)) {
            return false;
        }
        place(ledger, command->line_count, source, false);
    }
    return true;
}

static bool find_sources(struct ledger *ledger, const struct ledger_command *placed, bool may_wait,
                         struct error *error)
{
    return (count_unplaced(placed) == 0 || find_one_source(ledger, placed, may_wait, error)) &&
           (count_unplaced(placed) == 0 || !placed->split ||
            find_each_a_source(ledger, placed, may_wait, error));
}

const struct ledger_command *ledger_place_lines(struct ledger *ledger,
                                                const struct ledger_command *command,
                                                struct ledger_command *placed, struct error *error)
{
    struct ledger_command_lines *room = &ledger->placed;
    uint32_t count = command->line_count;
    if (command->sources.count == 0) {
        return command;
    }
    if (!ledger_touch(ledger, count * command->sources.count, error)) {
        return NULL;
    }
    *placed = *command;
    room->items = array_grow(room->items, &room->capacity, 2 * count, sizeof *room->items);
    memcpy(room->items, command->lines, count * sizeof *room->items);
    placed->lines = room->items;
    if (ledger->order.found) {
        keep_places(&ledger->order.record, room->items, count);
    }
    if (!find_sources(ledger, placed, false, error) ||
        (command->allow_backorder && !find_sources(ledger, placed, true, error))) {
        return NULL;
    }
    place(ledger, count, ledger_warehouse(command->sources.warehouses[0]), true);
    line_set_sum(&ledger->lines, placed->lines, count);
    return placed;
}
