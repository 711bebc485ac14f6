/*
 * stock_layouts.h - the forms in which stock lists come: ours, the tables of shop databases, and
 * the exports of shop platforms.
 */
#ifndef CLUSTER_STOCK_LAYOUTS_H
#define CLUSTER_STOCK_LAYOUTS_H

#include "files/table_file.h"

/* Every layout has these columns, in this order. Those that it lacks have an empty name. */
enum stock_column {
    STOCK_SKU,
    STOCK_QUANTITY, /* named on_hand, or available if it leaves out what orders hold */
    STOCK_WAREHOUSE,
    STOCK_VERSION,
    STOCK_HELD,         /* is added to `available` */
    STOCK_NEW_QUANTITY, /* replaces the quantity if it is filled in */
    STOCK_EXTRA,        /* two that only the layout's functions read */
    STOCK_OTHER_EXTRA,
    STOCK_LOW_STOCK_THRESHOLD,
    STOCK_SAFETY_STOCK,
    STOCK_BACKORDER_LIMIT,
    STOCK_DAMAGED,
    STOCK_INSPECTION,
    STOCK_RETIRED,
    STOCK_DELETED,
    STOCK_AS_OF,
};

/* A column that has the quantities of one location. */
struct location_column {
    struct bytes name;
    size_t position;
    size_t new_position; /* of STOCK_NEW_QUANTITY; may be TABLE_NO_CELL */
};

/* The functions may be NULL. */
struct stock_layout {
    struct table_layout table; /* one with marks is a platform's export */
    const char *refusal;       /* why such a file is not a stock list; NULL: it is one */
    bool has_unavailable;      /* STOCK_OTHER_EXTRA has units to be marked for inspection */
    /* Is the row one without a stock level of its own, such as a parent product? */
    bool (*is_untracked)(const struct table_file *file);
    /* For a layout with a column per location. The caller has set column->position. */
    bool (*is_location)(struct column_names names, struct location_column *column);
    /* Units that the platform would not sell, but the ledger may. */
    struct stock_warning {
        bool (*applies)(const struct table_file *file);
        const char *text;
    } warnings[2];
};

/* The file must have one of stock_layouts (import.h). */
const struct stock_layout *stock_layout_of(const struct table_file *file);

#endif
