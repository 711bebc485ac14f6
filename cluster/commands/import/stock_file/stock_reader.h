/*
 * stock_reader.h - the state that the files of this folder share while a file is read.
 */
#ifndef CLUSTER_STOCK_READER_H
#define CLUSTER_STOCK_READER_H

#include "commands/import/held_units.h"
#include "commands/import/stock_layouts.h"
#include "commands/import/stock_list.h"
#include "files/exported_cell.h"

/* The state of unsellable.c. */
struct unsellable_columns {
    bool is_started;
    uint64_t name_changes; /* table_file_name_changes when `suspects` was built */
    struct buffer suspects;
    struct id_table harmless[2]; /* the statuses and the dates that are known to be harmless */
};

struct stock_reader {
    struct stock_list *list;
    const struct import *import;
    struct table_file *file;
    const struct stock_layout *layout;
    bool is_platform_export; /* true for a shop platform's export, which is read leniently */
    bool adds_held;          /* true if the file has a column of held units to add */
    struct held_units *held; /* the units to add from the --held file, or NULL */
    struct location_column *locations;
    size_t location_count; /* 0 if the file has a single quantity column */
    /* True if the file has observation times and damaged or inspection columns, but --marks is not
     * given. */
    bool ignores_mark_columns;
    bool is_exported_row; /* true if `exported` describes the current row */
    struct exported_cell exported;
    enum exported_fault exported_fault; /* of the current row's cell or SKU, in a feed */
    struct buffer exported_texts;
    size_t available_position;   /* of the unread column `available`, or TABLE_NO_CELL */
    uint64_t available_search;   /* 1 + table_file_name_changes when that position was found */
    struct id_table stray_cells; /* the stock levels whose cell is in a row that is not theirs */
    uint64_t foreign_cell_line;  /* of the first row with has_foreign_cell, or 0 */
    struct unsellable_columns unsellable;
    /* The rows to report at the end, by reason. */
    struct noted_rows deleted;
    struct noted_rows without_quantity;
    struct noted_rows without_sku;
    struct noted_rows negative;
    struct noted_rows rounded;
    struct noted_rows nearly_whole;
    struct noted_rows warned;
    struct noted_rows zeroed;
    struct noted_rows summed;
    struct noted_rows subtotals;
    struct noted_rows with_invalid_item;
    struct error first_item_error;
    bool has_subtracted_rows; /* true if a negative row has lowered a stock level's total */
    bool may_spill;           /* true if rows may be moved to disk */
    size_t buffered_bytes;    /* the size of the rows in memory */
    struct line_errors *line_errors;
};

static inline enum stock_column inspection_column(const struct stock_reader *reader)
{
    return reader->layout->has_unavailable ? STOCK_OTHER_EXTRA : STOCK_INSPECTION;
}

/* Returns the units in a column of marks, which need not be valid unless --marks applies them. */
static inline int64_t shown_marks(const struct stock_reader *reader, enum stock_column column)
{
    struct bytes cell = table_file_text(reader->file, column);
    struct decimal units;
    struct error ignored;
    return cell.len > 0 && cell_decimal(cell, table_file_decimal_mark(reader->file, column), 0,
                                        LIMIT_QUANTITY, &units, &ignored)
               ? units.whole
               : 0;
}

static inline bool is_export_by_lot(const struct stock_reader *reader)
{
    return reader->list->lots.columns.is_by_lot && table_file_is_export(reader->file);
}

/* Points the quantity columns at the cells of one location. */
static inline void select_location(struct stock_reader *reader,
                                   const struct location_column *location)
{
    table_file_move(reader->file, STOCK_QUANTITY, location->position);
    table_file_move(reader->file, STOCK_NEW_QUANTITY, location->new_position);
}

#endif
