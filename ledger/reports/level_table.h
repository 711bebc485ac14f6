/*
 * level_table.h - a map from each stock level to a set of numbers, such as the times of its
 * stocktakes. Add all numbers, sort the table once, and then look them up.
 *
 * A stock level is represented by a 64-bit hash, so that an entry takes only 16 bytes.
 */
#ifndef LEDGER_REPORTS_LEVEL_TABLE_H
#define LEDGER_REPORTS_LEVEL_TABLE_H

#include "reports/scan.h"

/* Initialize it to zero. */
struct level_table {
    struct level_entry *entries;
    uint32_t count;
    uint32_t capacity;
    bool is_incomplete;
};

/* Adds a number for the stock level. If the table would then need more than max_bytes, adds nothing
 * and sets is_incomplete. */
void level_table_add(struct level_table *table, struct stock_key level, int64_t value,
                     size_t max_bytes);
void level_table_sort(struct level_table *table);
/* Returns the stock level's largest number below `bound`, or 0 if there is none. */
int64_t level_table_largest_below(const struct level_table *table, struct stock_key level,
                                  int64_t bound);
void level_table_free(struct level_table *table);

#endif
