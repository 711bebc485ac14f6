/*
 * hold_tables.h - the layouts and columns of files of open holds. A row is either one order line,
 * or a whole order with a JSON array of its lines in one cell.
 */
#ifndef CLUSTER_HOLD_TABLES_H
#define CLUSTER_HOLD_TABLES_H

#include "files/table_file.h"

/* The columns that describe the order. They are followed either by the columns of one line (enum
 * line_column, offset by HOLD_LINE), or by the column with the array of lines (HOLD_LIST). */
enum hold_column {
    HOLD_ORDER,
    HOLD_SINCE,
    HOLD_UNTIL,
    HOLD_TTL,
    HOLD_STATUS,
    HOLD_DELETED,
    HOLD_CHANGE, /* a value here indicates a change log, which is refused */
    HOLD_LIST,
};
constexpr int HOLD_LINE = HOLD_LIST;
enum line_column { LINE_SKU, LINE_QUANTITY, LINE_WAREHOUSE, LINE_BACKORDERED };
/* The columns that only files from `holdfast export orders` have. */
enum export_column {
    EXPORT_CONFIRMED = HOLD_LINE + LINE_BACKORDERED + 1,
    EXPORT_QUEUE_INDEX,
    EXPORT_QUEUE_SUB,
    EXPORT_OVERCOMMITTED,
    EXPORT_CHANNEL,
    EXPORT_LIMITS
};

/* Returns true if the file was written by `holdfast export orders`. */
bool hold_table_is_export(const struct table_file *file);

/* The fields of the objects in an array of lines, indexed by enum line_column. */
extern const struct table_column hold_line_columns[];

/* Returns true if each row is a whole order with an array of lines. */
bool hold_table_has_lists(const struct table_file *file);

/* The units of a paid row may still be on the shelf. It is imported only with --confirm. */
enum row_state { ROW_OPEN, ROW_PAID, ROW_CLOSED };

/* Returns false, and leaves *state unchanged, if `word` is not a known status. */
bool hold_table_find_status(struct bytes word, enum row_state *state);

/* Reads the state of the current row. Returns false and sets `error` if the row has an unknown
 * status or belongs to a change log. `confirm` selects the advice. */
[[nodiscard]] bool hold_table_row_state(const struct table_file *file, bool confirm,
                                        enum row_state *state, struct error *error);

#endif
