/* partial_order.c - see partial_order.h. */
#include "partial_order.h"

#include <stdlib.h>

#include "table.h"

struct sku_units {
    const char *sku;
    int64_t requested;
    int64_t granted;
};

static int compare_skus(const void *a, const void *b)
{
    const struct sku_units *left = a;
    const struct sku_units *right = b;
    return strcmp(left->sku, right->sku);
}

static int64_t saturating_add(int64_t a, int64_t b)
{
    return a > INT64_MAX - b ? INT64_MAX : a + b;
}

/* Sorts the items and merges those of the same SKU. Returns the number of items that remain. */
static size_t sum_by_sku(struct sku_units *items, size_t count)
{
    size_t kept = 0;
    qsort(items, count, sizeof *items, compare_skus);
    for (size_t i = 0; i < count; i++) {
        if (kept > 0 && compare_skus(&items[kept - 1], &items[i]) == 0) {
            struct sku_units *sum = &items[kept - 1];
            sum->requested = saturating_add(sum->requested, items[i].requested);
            sum->granted = saturating_add(sum->granted, items[i].granted);
        } else {
            items[kept++] = items[i];
        }
    }
    return kept;
}

void print_dropped_units(const hf_command *order, const hf_v1_command_result *result)
{
    static const char *const headings[] = {"SKU", ">REQUESTED", ">GRANTED", ">DROPPED", NULL};
    struct sku_units *items =
        memory_alloc((order->line_count + result->placed_lines_count) * sizeof *items);
    size_t count = 0;
    for (size_t i = 0; i < order->line_count; i++) {
        const hf_line *line = &order->lines[i];
        items[count++] = (struct sku_units){.sku = line->sku, .requested = line->quantity};
    }
    for (size_t i = 0; i < result->placed_lines_count; i++) {
        const hf_v1_line *line = result->placed_lines[i];
        items[count++] = (struct sku_units){.sku = line->sku, .granted = line->quantity};
    }
    count = sum_by_sku(items, count);

    struct table table;
    table_begin(&table, stdout, headings);
    for (size_t i = 0; i < count; i++) {
        if (items[i].granted < items[i].requested) {
            table_text(&table, items[i].sku);
            table_int(&table, items[i].requested);
            table_int(&table, items[i].granted);
            table_int(&table, items[i].requested - items[i].granted);
        }
    }
    if (table.cell_count > 0) {
        puts("only a part was granted, and the rest was dropped:");
        table_flush(&table);
    } else {
        puts("all units were granted");
    }
    table_free(&table);
    free(items);
}
