/*
 * stock_layouts.h - the supported layouts of stock lists: Holdfast's own, the tables of shop
 * databases, and the exports of shop platforms.
 */
#ifndef CLUSTER_STOCK_LAYOUTS_H
#define CLUSTER_STOCK_LAYOUTS_H

#include "files/table_file.h"

/* Every layout defines these columns, in this order. A column that it does not use has an empty
 * name. */
enum stock_column {
    STOCK_SKU,
    STOCK_QUANTITY, /* named on_hand, or available if it excludes held units */
    STOCK_WAREHOUSE,
    STOCK_VERSION,
    STOCK_HELD,         /* held units, which are added to `available` */
    STOCK_NEW_QUANTITY, /* replaces the quantity if it is filled in */
    STOCK_EXTRA,        /* this and the next column have a layout-specific meaning */
    STOCK_OTHER_EXTRA,
    STOCK_LOW_STOCK_THRESHOLD,
    STOCK_SAFETY_STOCK,
    STOCK_BACKORDER_LIMIT,
    STOCK_DAMAGED,
    STOCK_INSPECTION,
    STOCK_RETIRED,
    STOCK_DELETED,
    STOCK_AS_OF,
    STOCK_SHORTFALL,
    STOCK_ITEM_NAME,
    STOCK_BARCODE,
    STOCK_EXPORTED,
    STOCK_LOT, /* followed by the rest of enum lot_column */
};

/* A column that has the quantities of one location. */
struct location_column {
    struct bytes name;
    size_t position;
    size_t new_position; /* the position of its STOCK_NEW_QUANTITY, or TABLE_NO_CELL */
};

/* The function pointers may be NULL. */
struct stock_layout {
    /* If the layout is a program's export, table.marks lists the column names that identify the
     * program. */
    struct table_layout table;
    const char *refusal; /* the error for a file that cannot be imported, or NULL */
    /* True if the units in the column STOCK_OTHER_EXTRA are to be recorded as awaiting
     * inspection. */
    bool has_unavailable;
    bool is_policy_list; /* the file has no quantities */
    /* Returns true if the current row has no stock level of its own, such as a parent product. */
    bool (*is_untracked)(const struct table_file *file);
    /* For layouts with a column per location. If the column at column->position is a location,
     * fills in the rest of `column` and returns true. */
    bool (*is_location)(struct column_names names, struct location_column *column);
    /* Returns true if STOCK_EXTRA says that the platform does not sell the row's units. */
    bool (*is_out_of_stock)(const struct table_file *file);
    struct {
        bool (*applies)(const struct table_file *file);
        const char *text;
    } warning;
};

/* Files with policies but no quantities. Importing them requires import->edits_catalog to be
 * set. */
extern const struct table_layout *const policy_layouts[];

/* Returns the file's layout, which must be one of stock_layouts (import.h) or policy_layouts. */
const struct stock_layout *stock_layout_of(const struct table_file *file);

#endif
