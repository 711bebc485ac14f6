/*
 * mixed_units.h - stops an import whose file has one SKU in several units of measure, such as
 * pieces and meters. The ledger has no units, and would add them up.
 */
#ifndef CLUSTER_MIXED_UNITS_H
#define CLUSTER_MIXED_UNITS_H

#include "base/id_table.h"
#include "files/table_file.h"

/* Must be zero-initialized. All members are private. */
struct mixed_units {
    uint64_t search; /* 1 + table_file_name_changes when `position` was found */
    size_t position; /* of the unread column of units, or TABLE_NO_CELL */
    struct id_table units;
    struct id_table skus;
    struct buffer first_rows; /* one for each of `skus` */
};

/* Returns false and sets `error` if an earlier row has the current row's SKU in another unit. */
[[nodiscard]] bool mixed_units_check(struct mixed_units *state, const struct table_file *file,
                                     const struct column_choices *choices, size_t sku_column,
                                     struct error *error);
void mixed_units_free(struct mixed_units *state);

#endif
