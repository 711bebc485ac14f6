/*
 * level_table.c - see level_table.h.
 */
#include "reports/level_table.h"

#include <stdlib.h>

#include "commands/lines.h"

struct level_entry {
    uint64_t level; /* hash of the SKU and the warehouse */
    int64_t value;
};

static struct level_entry entry_of(struct stock_key level, int64_t value)
{
    struct bytes warehouse = bytes_of(&level.warehouse, sizeof level.warehouse);
    return (struct level_entry){hash128_of_pair(level.sku, warehouse).low, value};
}

void level_table_add(struct level_table *table, struct stock_key level, int64_t value,
                     size_t max_bytes)
{
    /* Budget twice the size of each entry, because qsort may allocate a copy of the table. */
    if (table->count >= max_bytes / (2 * sizeof *table->entries)) {
        table->is_incomplete = true;
        return;
    }
    table->entries =
        array_grow(table->entries, &table->capacity, table->count + 1, sizeof *table->entries);
    table->entries[table->count++] = entry_of(level, value);
}

static int compare_entries(const void *a, const void *b)
{
    const struct level_entry *first = a;
    const struct level_entry *second = b;
    if (first->level != second->level) {
        return first->level < second->level ? -1 : 1;
    }
    return (first->value > second->value) - (first->value < second->value);
}

void level_table_sort(struct level_table *table)
{
    if (table->count > 0) {
        qsort(table->entries, table->count, sizeof *table->entries, compare_entries);
    }
}

/* Returns the position of the first entry that is not less than `wanted`. */
static uint32_t lower_bound(const struct level_table *table, struct level_entry wanted)
{
    uint32_t low = 0;
    uint32_t high = table->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (compare_entries(&table->entries[middle], &wanted) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

int64_t level_table_largest_below(const struct level_table *table, struct stock_key level,
                                  int64_t bound)
{
    const struct level_entry wanted = entry_of(level, bound);
    uint32_t at = lower_bound(table, wanted);
    return at > 0 && table->entries[at - 1].level == wanted.level ? table->entries[at - 1].value
                                                                  : 0;
}

void level_table_free(struct level_table *table)
{
    free(table->entries);
    *table = (struct level_table){0};
}
