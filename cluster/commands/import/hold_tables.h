/*
 * hold_tables.h - the tables in which open holds come, and their columns: a row is a line of an
 * order, or a whole order with its lines as a list of objects in a cell.
 */
#ifndef CLUSTER_HOLD_TABLES_H
#define CLUSTER_HOLD_TABLES_H

#include "files/table_file.h"

/* Those of a row, and then those of a line, which stand beside them or in the list. */
enum hold_column {
    HOLD_ORDER,
    HOLD_SINCE,
    HOLD_UNTIL,
    HOLD_TTL,
    HOLD_STATUS,
    HOLD_DELETED,
    HOLD_CHANGE, /* to be refused */
    HOLD_LINE,
    HOLD_LIST = HOLD_LINE
};
enum line_column { LINE_SKU, LINE_QUANTITY, LINE_WAREHOUSE, LINE_BACKORDERED };
/* Only in our own exports. */
enum export_column {
    EXPORT_CONFIRMED = HOLD_LINE + LINE_BACKORDERED + 1,
    EXPORT_QUEUE_INDEX,
    EXPORT_QUEUE_SUB,
    EXPORT_OVERCOMMITTED
};

/* Was the file written by `holdfast export orders`? */
bool hold_table_is_export(const struct table_file *file);

/* Of the objects in such a list, from 0 on. */
extern const struct table_column hold_line_columns[];

/* Has the file a list in each row? */
bool hold_table_has_lists(const struct table_file *file);

/* Does the row still hold anything? False: that can't be told. */
bool hold_table_is_open(const struct table_file *file, bool *is_open, struct error *error);

#endif
