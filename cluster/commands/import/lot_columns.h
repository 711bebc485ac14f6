/*
 * lot_columns.h - the columns for lots in stock lists and count sheets. A lot is a production batch
 * of a SKU. A file is read "by lot" if each row gives the quantity of one lot, instead of the whole
 * stock level. This module decides whether to read a file by lot, and parses the lot cells of a
 * row.
 */
#ifndef CLUSTER_LOT_COLUMNS_H
#define CLUSTER_LOT_COLUMNS_H

#include "commands/lots/dates/expiry_date.h"
#include "import.h"

/* These columns come last in a file's layout, which is the list of columns that it may have. A
 * count sheet has only the first two. */
enum lot_column {
    LOT_COLUMN_ID,
    LOT_COLUMN_EXPIRES,
    LOT_COLUMN_EXPIRES_AT,
    LOT_COLUMN_RECALLED,
    LOT_COLUMN_MARKED,
    LOT_COLUMN_MIN_SHELF_LIFE,
    LOT_COLUMN_SHIPPING_WINDOW,
    LOT_COLUMN_LOTS_REQUIRED,
    LOT_COLUMNS
};

/* `ranked` lists a column's aliases in order of preference. They are also listed in
 * docs/reference/file-formats.md. */
/* clang-format off */
#define LOT_COLUMN(...) {.optional = true, .is_auxiliary = true, .name = __VA_ARGS__}
#define COUNT_LOT_COLUMNS                                                                          \
    LOT_COLUMN("lot", .ranked = COLUMN_NAMES("lot_no", "lot_number", "batch", "batch_no",          \
                                             "batch_number", "批号", "批次号", "批次", "生产批号")),           \
    LOT_COLUMN("expires", .ranked = COLUMN_NAMES("expiry", "expiry_date", "expiration_date",       \
                                                 "exp_date", "use_by", "best_before", "有效期至", \
                                                 "到期日期", "失效日期"))
#define STOCK_LOT_COLUMNS                                                                          \
    COUNT_LOT_COLUMNS, LOT_COLUMN("lot_expires_at"), LOT_COLUMN("recalled"),                       \
    LOT_COLUMN("lot_marked"), LOT_COLUMN("min_shelf_life"), LOT_COLUMN("shipping_window"),         \
    LOT_COLUMN("lots_required")
/* clang-format on */

struct lot_columns {
    bool is_by_lot;
    bool is_tentative;     /* only aliases suggest lots, so the file must also name one */
    bool has_unread_lots;  /* the file has a lot column, but is not read by lot */
    bool has_unread_dates; /* the same for a column of expiry dates */
    bool date_as_lot;      /* a row without a lot gets its date as the lot */
    size_t first;          /* the index of LOT_COLUMN_ID in the layout */
    /* Private: the value of table_file_name_changes when the column names were last examined. */
    uint64_t name_changes;
};

/* A stock level's rules for lots. Each member defaults to 0. */
struct lot_policy {
    int64_t min_shelf_life_ms;
    int64_t shipping_window_ms;
    int64_t lots_required;
};

static inline bool lot_policy_is_set(struct lot_policy policy)
{
    return policy.min_shelf_life_ms != 0 || policy.shipping_window_ms != 0 ||
           policy.lots_required != 0;
}

struct lot_cells {
    struct bytes lot;        /* empty for unassigned units; may point to date.text */
    struct expiry_date date; /* zeroed if the row has none */
    bool is_recalled;
    /* The lot's units that are damaged or in inspection. */
    int64_t marked;
    struct lot_policy policy;
};

/* Decides whether the file is by lot, and turns off the columns that are not read. Adds an error if
 * lots are requested, but cannot be read. */
struct lot_columns lot_columns_choose(const struct import *import, struct table_file *file,
                                      struct line_errors *errors);
/* Updates has_unread_lots for the current row, because JSON objects may differ in their members. */
void lot_columns_watch(struct lot_columns *columns, const struct import *import,
                       const struct table_file *file);
/* Returns true if the heading is that of a lot column, and the file is not read by lot. */
bool lot_columns_is_unread_lot(const struct lot_columns *columns, struct bytes heading);
/* Returns advice for the user on which options would make the import read the file by lot. */
const char *lot_columns_advice(const struct import *import);
/* Prints that the file is read by lot, or warns that its lots are not read. */
void lot_columns_report(const struct lot_columns *columns, const struct import *import);

/* Returns true if the heading has a usual word for expiry. */
bool lot_columns_is_expiry_heading(struct bytes heading);
/* Returns true if the cell is a date that has passed. An ambiguous one must have passed in both
 * orders of day and month, except that the day comes first in 15.03.20. */
bool lot_columns_has_passed(struct bytes cell, int64_t now_ms);

/* Reads a lot id from any column. An empty cell gives an empty id. */
[[nodiscard]] bool lot_id_read(const struct table_file *file, size_t column, struct bytes *lot,
                               struct error *error);
[[nodiscard]] bool lot_cells_read(const struct lot_columns *columns, const struct table_file *file,
                                  struct expiry_dates *parsed, struct lot_cells *cells,
                                  struct error *error);

#endif
