/*
 * lines.c - summing and sorting lines. This takes O(n log n) time, or O(n) if the lines are already
 * sorted. Ties are broken by position, so that the result does not depend on the C library's qsort.
 */
#include "lines.h"

#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"

void *array_grow(void *items, uint32_t *capacity, uint32_t min_capacity, size_t item_bytes)
{
    if (min_capacity <= *capacity) {
        return items;
    }
    uint32_t grown = *capacity < 16 ? 16 : *capacity;
    while (grown < min_capacity) {
        assert(grown <= UINT32_MAX / 2);
        grown *= 2;
    }
    *capacity = grown;
    return memory_realloc(items, (size_t)grown * item_bytes);
}

int stock_compare(struct stock_key a, struct stock_key b)
{
    int order = bytes_compare(a.sku, b.sku);
    if (order != 0) {
        return order;
    }
    return (a.warehouse > b.warehouse) - (a.warehouse < b.warehouse);
}

static int compare_by_stock(const void *a, const void *b)
{
    const struct summed_line *x = a;
    const struct summed_line *y = b;
    int order = stock_compare(STOCK_KEY_OF(x), STOCK_KEY_OF(y));
    if (order != 0) {
        return order;
    }
    return (x->first > y->first) - (x->first < y->first);
}

static int compare_by_appearance(const void *a, const void *b)
{
    const struct summed_line *x = a;
    const struct summed_line *y = b;
    return (x->first > y->first) - (x->first < y->first);
}

void line_set_start(struct line_set *set, uint32_t count)
{
    set->items = array_grow(set->items, &set->capacity, count, sizeof *set->items);
    set->count = 0;
}

void line_set_add(struct line_set *set, struct bytes sku, uint32_t warehouse, int64_t quantity)
{
    assert(set->count < set->capacity);
    set->items[set->count] = (struct summed_line){
        .sku = sku,
        .warehouse = ledger_warehouse(warehouse),
        .first = set->count,
        .quantity = quantity,
    };
    set->count++;
}

/* Merges adjacent items for the same stock level into the first of them. Returns false if a sum
 * exceeds LIMIT_QUANTITY. */
static bool merge_adjacent(struct line_set *set)
{
    bool within_limit = true;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < set->count; i++) {
        struct summed_line *next = &set->items[i];
        struct summed_line *last = kept > 0 ? &set->items[kept - 1] : NULL;
        if (last == NULL || stock_compare(STOCK_KEY_OF(last), STOCK_KEY_OF(next)) != 0) {
            set->items[kept++] = *next;
        } else if (next->quantity > LIMIT_QUANTITY - last->quantity) {
            last->quantity = LIMIT_QUANTITY + 1;
            within_limit = false;
        } else {
            last->quantity += next->quantity;
        }
    }
    set->count = kept;
    return within_limit;
}

bool line_set_sum(struct line_set *set, const struct ledger_line *lines, uint32_t count)
{
    line_set_start(set, count);
    bool sorted = true;
    for (uint32_t i = 0; i < count; i++) {
        assert(lines[i].quantity <= LIMIT_QUANTITY);
        line_set_add(set, lines[i].sku, lines[i].warehouse, lines[i].quantity);
        sorted = sorted && (i == 0 || compare_by_stock(&set->items[i - 1], &set->items[i]) < 0);
    }
    if (!sorted) {
        qsort(set->items, set->count, sizeof *set->items, compare_by_stock);
    }
    return merge_adjacent(set);
}

struct summed_line *line_set_find(const struct line_set *set, struct stock_key level)
{
    uint32_t low = 0;
    uint32_t high = set->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        struct summed_line *line = &set->items[middle];
        int order = stock_compare(STOCK_KEY_OF(line), level);
        if (order == 0) {
            return line;
        }
        if (order < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return NULL;
}

void line_set_sort_by_appearance(struct line_set *set)
{
    if (set->count > 1) {
        qsort(set->items, set->count, sizeof *set->items, compare_by_appearance);
    }
}

int64_t line_check_capacity(struct summed_line *line, int64_t headroom)
{
    if (line->reason == LEDGER_VERDICT_UNSPECIFIED && line->quantity > headroom) {
        line->reason = LEDGER_OVERFLOW;
        line->available = headroom > 0 ? headroom : 0;
    }
    return line->reason == LEDGER_VERDICT_UNSPECIFIED ? headroom - line->quantity : headroom;
}

void line_set_free(struct line_set *set)
{
    free(set->items);
    *set = (struct line_set){0};
}
