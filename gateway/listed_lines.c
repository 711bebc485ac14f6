/* listed_lines.c - see listed_lines.h. */
#include "listed_lines.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "daemon/log.h"

/* ---- the order ---- */

int64_t units_ordered(const hf_order_line *line)
{
    return line->reserved;
}

int64_t units_held(const hf_order_line *line)
{
    return line->open;
}

int64_t units_held_or_sold(const hf_order_line *line)
{
    return line->reserved - line->released - line->expired - line->returned;
}

int64_t units_not_released(const hf_order_line *line)
{
    return line->reserved - line->released;
}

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

bool order_has_line(const hf_order *order, const char *sku, uint32_t warehouse)
{
    for (size_t at = first_line_of(order, sku); has_sku_at(order, at, sku); at++) {
        if (warehouse == 0 || order->lines[at].warehouse == warehouse) {
            return true;
        }
    }
    return false;
}

/* The sum stops growing before it overflows. */
int64_t order_units(const hf_order *order, const char *sku, line_units units)
{
    int64_t sum = 0;
    for (size_t at = first_line_of(order, sku); has_sku_at(order, at, sku); at++) {
        sum += sum < INT64_MAX / 2 ? units(&order->lines[at]) : 0;
    }
    return sum;
}

/* ---- differences ---- */

static int compare_skus(const void *a, const void *b)
{
    return strcmp(((const hf_line *)a)->sku, ((const hf_line *)b)->sku);
}

void listed_lines_merge(struct listed_lines *listed)
{
    hf_line *lines = listed->items;
    const size_t count = listed->count;
    if (count > 1) {
        qsort(lines, count, sizeof *lines, compare_skus);
    }
    listed->count = 0;
    for (size_t i = 0; i < count; i++) {
        hf_line *last = listed->count > 0 ? &lines[listed->count - 1] : NULL;
        if (last == NULL || compare_skus(last, &lines[i]) != 0) {
            lines[listed->count++] = lines[i];
        } else if (last->quantity == 0 || lines[i].quantity == 0) {
            last->quantity = 0;
        } else if (last->quantity <= LIMIT_QUANTITY) { /* a larger sum could overflow */
            last->quantity += lines[i].quantity;
        }
    }
}

bool listed_lines_overlap(struct listed_lines listed, const hf_order *order, line_units units)
{
    for (size_t i = 0; i < listed.count; i++) {
        if (order_units(order, listed.items[i].sku, units) > 0) {
            return true;
        }
    }
    return false;
}

static void add(struct line_differences *differences, const char *sku, int64_t listed,
                int64_t in_order)
{
    differences->lines[differences->count++] = (hf_failed_line){
        .sku = sku, .requested = listed, .available = in_order, .reason = HF_ORDER_CONFLICT};
}

struct line_differences listed_lines_omitted(struct listed_lines listed, const hf_order *order,
                                             line_units units)
{
    struct line_differences omitted = {
        .lines = memory_zalloc((order->line_count + 1) * sizeof *omitted.lines)};
    size_t at = 0;
    for (size_t i = 0; i < order->line_count; i++) {
        const char *sku = order->lines[i].sku;
        if (i > 0 && has_sku_at(order, i - 1, sku)) {
            continue;
        }
        while (at < listed.count && strcmp(listed.items[at].sku, sku) < 0) {
            at++;
        }
        bool is_listed = at < listed.count && strcmp(listed.items[at].sku, sku) == 0;
        int64_t quantity = is_listed ? listed.items[at].quantity : 0;
        int64_t in_order = order_units(order, sku, units);
        bool lists_all = is_listed && quantity == 0;
        if (in_order > quantity && !lists_all) {
            add(&omitted, sku, quantity, in_order);
        }
    }
    return omitted;
}

struct line_differences listed_lines_missing(struct listed_lines listed, const hf_order *order)
{
    struct line_differences missing = {
        .lines = memory_zalloc((listed.count + 1) * sizeof *missing.lines)};
    for (size_t i = 0; i < listed.count; i++) {
        const hf_line *line = &listed.items[i];
        int64_t units = order_units(order, line->sku, units_not_released);
        if (units == 0 || units < line->quantity) {
            add(&missing, line->sku, line->quantity, units);
        }
    }
    return missing;
}

void listed_lines_report(const char *cause, const char *order_id, const hf_failed_line *first,
                         const char *message)
{
    log_warning("lines differ", LOG_TEXT("cause", cause), LOG_TEXT("order", order_id),
                LOG_TEXT("message", message), LOG_NUMBER("listed", first->requested),
                LOG_NUMBER("in_order", first->available), LOG_TEXT("sku", first->sku));
}

/* ---- selecting a part ---- */

/* Adds up to `units` to `selected`, which has one entry for each line of the order. `warehouse` is
 * 0 for any. Returns the units that are left over. */
static int64_t select_units(hf_line *selected, const hf_order *order, const char *sku,
                            uint32_t warehouse, int64_t units)
{
    for (size_t at = first_line_of(order, sku); has_sku_at(order, at, sku); at++) {
        if (warehouse == 0 || order->lines[at].warehouse == warehouse) {
            const int64_t taken = MIN(units, order->lines[at].reserved - selected[at].quantity);
            selected[at].quantity += taken;
            units -= taken;
        }
    }
    return units;
}

struct listed_lines listed_lines_select(struct listed_lines listed, const hf_order *order,
                                        bool *is_whole)
{
    hf_line *selected = memory_zalloc((order->line_count + 1) * sizeof *selected);
    for (size_t i = 0; i < listed.count; i++) {
        const hf_line *line = &listed.items[i];
        const int64_t units = line->quantity != 0 ? line->quantity : INT64_MAX;
        const int64_t rest = select_units(selected, order, line->sku, line->warehouse, units);
        if (line->quantity != 0 || rest == units) {
            (void)select_units(selected, order, line->sku, 0, rest);
        }
    }
    struct listed_lines part = {.items = selected};
    *is_whole = true;
    for (size_t i = 0; i < order->line_count; i++) {
        const hf_order_line *line = &order->lines[i];
        const int64_t quantity = selected[i].quantity;
        *is_whole = *is_whole && quantity == line->reserved;
        if (quantity > 0) {
            selected[part.count++] = (hf_line){line->sku, line->warehouse, quantity};
        }
    }
    return part;
}
