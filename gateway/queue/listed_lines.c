/* listed_lines.c - see listed_lines.h. */
#include "listed_lines.h"

#include <stdlib.h>

/* Returns the position of the order's first line with this SKU, or of the next SKU. */
static size_t first_line_of(const hf_order *order, const char *sku)
{
    size_t low = 0;
    for (size_t high = order->line_count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (strcmp(order->lines[middle].sku, sku) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static bool has_sku_at(const hf_order *order, size_t at, const char *sku)
{
    return at < order->line_count && strcmp(order->lines[at].sku, sku) == 0;
}

/* `warehouse` is 0 for any. */
static bool has_line(const hf_order *order, const char *sku, uint32_t warehouse)
{
    for (size_t at = first_line_of(order, sku); has_sku_at(order, at, sku); at++) {
        if (warehouse == 0 || order->lines[at].warehouse == warehouse) {
            return true;
        }
    }
    return false;
}

bool listed_lines_may_follow(const struct event *event, const hf_order *order)
{
    const hf_command *command = &event->request.command;
    bool has_all = true;
    for (size_t i = 0; command->kind == HF_RELEASE && i < command->line_count; i++) {
        const hf_line *line = &command->lines[i];
        has_all = has_all && has_line(order, line->sku, line->warehouse != 0 ? line->warehouse : 1);
    }
    for (size_t i = 0; i < event->listed.count; i++) {
        has_all = has_all && has_line(order, event->listed.items[i].sku, 0);
    }
    return !has_all && order->state == HF_STATE_ACTIVE;
}

static void add(struct line_differences *differences, const char *sku, int64_t listed,
                int64_t in_order)
{
    differences->lines[differences->count++] = (hf_failed_line){
        .sku = sku, .requested = listed, .available = in_order, .reason = HF_ORDER_CONFLICT};
}

/* Adds up the units of a SKU over all warehouses. The sum stops growing before it overflows. */
static int64_t sum_units(const hf_order *order, const char *sku,
                         int64_t (*units)(const hf_order_line *line))
{
    int64_t sum = 0;
    for (size_t at = first_line_of(order, sku); has_sku_at(order, at, sku); at++) {
        sum += sum < INT64_MAX / 2 ? units(&order->lines[at]) : 0;
    }
    return sum;
}

static int64_t held_or_sold(const hf_order_line *line)
{
    return line->reserved - line->released - line->expired - line->returned;
}

static int64_t not_released(const hf_order_line *line)
{
    return line->reserved - line->released;
}

static struct line_differences find_omitted(struct event_lines lines, const hf_order *order)
{
    struct line_differences omitted = {
        .lines = memory_zalloc((order->line_count + 1) * sizeof *omitted.lines)};
    size_t at = 0;
    for (size_t i = 0; i < order->line_count; i++) {
        const char *sku = order->lines[i].sku;
        if (i > 0 && has_sku_at(order, i - 1, sku)) {
            continue;
        }
        while (at < lines.count && strcmp(lines.items[at].sku, sku) < 0) {
            at++;
        }
        bool is_listed = at < lines.count && strcmp(lines.items[at].sku, sku) == 0;
        int64_t listed = is_listed ? lines.items[at].quantity : 0;
        int64_t units = sum_units(order, sku, held_or_sold);
        bool lists_all = is_listed && listed == 0; /* the event names the SKU without a quantity */
        if (units > listed && !lists_all) {
            add(&omitted, sku, listed, units);
        }
    }
    return omitted;
}

/* Reads the lines in the way with this number: 0 uses only the keys of the event's row, and each
 * further number borrows those of one row. Returns no lines if that row has nothing to lend. */
static struct event_lines read_lines(struct event *event, size_t way)
{
    if (way == 0) {
        return event_list_lines(event, NULL);
    }
    const struct event_row *row = &event->rows->items[way - 1];
    bool has_keys = row->fields[EVENT_LINES] != NULL || row->fields[EVENT_SKU] != NULL ||
                    row->fields[EVENT_QUANTITY] != NULL;
    return has_keys && event_action_creates_order(row->action) ? event_list_lines(event, row)
                                                               : (struct event_lines){0};
}

bool listed_lines_exist(struct event *event)
{
    bool exist = false;
    for (size_t way = 0; !exist && way <= event->rows->count; way++) {
        struct event_lines lines = read_lines(event, way);
        exist = lines.count > 0;
        free(lines.items);
    }
    return exist;
}

/* The sum stops growing before it overflows. */
static int64_t omitted_units(struct line_differences omitted)
{
    int64_t sum = 0;
    for (size_t i = 0; i < omitted.count && sum < INT64_MAX / 4; i++) {
        sum += omitted.lines[i].available - omitted.lines[i].requested;
    }
    return sum;
}

struct line_differences listed_lines_omitted(struct event *event, const hf_order *order)
{
    struct line_differences best = find_omitted((struct event_lines){0}, order);
    for (size_t way = 0; best.count > 0 && way <= event->rows->count; way++) {
        struct event_lines lines = read_lines(event, way);
        if (lines.count > 0) {
            struct line_differences omitted = find_omitted(lines, order);
            if (omitted_units(omitted) < omitted_units(best)) {
                free(best.lines);
                best = omitted;
            } else {
                free(omitted.lines);
            }
        }
        free(lines.items);
    }
    return best;
}

struct line_differences listed_lines_missing(const struct event *event, const hf_order *order)
{
    struct line_differences missing = {
        .lines = memory_zalloc((event->listed.count + 1) * sizeof *missing.lines)};
    for (size_t i = 0; i < event->listed.count; i++) {
        const hf_line *line = &event->listed.items[i];
        int64_t units = sum_units(order, line->sku, not_released);
        if (units == 0 || units < line->quantity) {
            add(&missing, line->sku, line->quantity, units);
        }
    }
    return missing;
}
