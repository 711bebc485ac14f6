/*
 * unread_columns.h - stops an import that would silently ignore an important column of the file. A
 * column is important if reading it would change the result of the import.
 *
 * Such a column is recognized by its name and its values. For example, a location column is
 * harmless if all rows have the same location, and a state column is harmless if no row is
 * cancelled. The user resolves the error with --map or --ignore.
 */
#ifndef CLUSTER_UNREAD_COLUMNS_H
#define CLUSTER_UNREAD_COLUMNS_H

#include "base/id_table.h"
#include "files/table_file.h"

/* What a file lists. The file's layout (the description of its columns) stores this as `kind`. */
enum file_kind {
    FILE_STOCK,
    FILE_HOLDS,
    FILE_WAREHOUSES,
    FILE_TRANSFERS,
    FILE_ITEMS,
    FILE_COUNT,
    FILE_COSTS
};

/* To initialize it, set `confirms_orders` and zero the rest. */
struct unread_columns {
    bool confirms_orders; /* the file has orders, and is read with --confirm */

    /* private */
    bool is_started;
    /*
     * The value of table_file_name_changes when `suspects` was built. In JSON Lines, the column
     * names can change from row to row, and `suspects` is then rebuilt.
     */
    uint64_t name_changes;
    /* The unread columns whose names suggest that they are important. */
    struct buffer suspects;
    /*
     * The names of the columns that must have the same value in every row. Despite the member's
     * name, these include currency columns as well as location columns.
     */
    struct id_table location_columns;
    struct id_table locations; /* the first value of each column in `location_columns` */
};

/* Returns false and sets `error` if an unread value in the current row would change the result. */
[[nodiscard]] bool unread_columns_check(struct unread_columns *unread,
                                        const struct table_file *file,
                                        const struct column_choices *choices, struct error *error);
void unread_columns_free(struct unread_columns *unread);

/* The statuses of a lot that must not be sold, as patterns for column_matches. */
#define BLOCKED_LOT_WORDS                                                                          \
    COLUMN_NAMES("blocked", "recalled", "quarantine", "quarantined", "onhold", "冻结", "召回")

#endif
