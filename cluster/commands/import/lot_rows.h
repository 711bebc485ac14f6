/*
 * lot_rows.h - collects the lots (production batches) that an imported stock list or count sheet
 * names.
 *
 * The rows of one stock level (a SKU in a warehouse) form a "group". A group is a linked list of
 * "shares": one for each lot, and one for the "unassigned" units, which are in no lot. A group is
 * identified by the number of its first share, and 0 is the empty group.
 *
 * The caller stores only the group's number, so it can sort its own rows or move them to disk. The
 * groups and lots stay in memory.
 */
#ifndef CLUSTER_LOT_ROWS_H
#define CLUSTER_LOT_ROWS_H

#include "base/hash.h"
#include "lot_columns.h"

/* The ledger's record of a lot before the import (known_lots.h). */
struct known_lot {
    int64_t expires_at_ms;
    char expires[sizeof "YYYY-MM-DD"];
    bool is_read;
    bool exists;
    bool is_recalled;
};

/* A lot of one SKU, in all warehouses. */
struct file_lot {
    uint64_t line; /* the first line with the lot's expiry date; if none, its first line */
    struct expiry_date date;
    struct known_lot known;
    bool is_recalled;
    bool has_unedited_recall; /* the lot was exported as recalled, and may be unblocked since */
    bool is_exported; /* a ledger had the lot under this name, so the name is no typing error */
    bool is_in_group; /* false if the file describes the lot, but gives it no quantity */
};

/* The sum of a group's rows for one lot, or of those without a lot. */
struct lot_share {
    uint64_t line;
    int64_t quantity;
    int64_t exported;         /* the quantity in the column exported, or 0 */
    int64_t marked;           /* the damaged and inspection units in `quantity` */
    struct lot_policy policy; /* in a group's first share: the policy of the whole group */
    uint32_t lot;             /* the number of the file_lot, or LOT_UNASSIGNED */
    uint32_t next;            /* the number of the group's next share, or 0 */
};
#define LOT_UNASSIGNED UINT32_MAX

/* Must be zero-initialized. */
struct lot_rows {
    struct lot_columns columns;
    /* `incomplete` lists the stock levels for which the row of a lot was skipped because it had no
     * quantity. For each of them, incomplete_lines has that row's line number, as a uint64_t. */
    struct id_table incomplete;
    struct buffer incomplete_lines;
    struct id_table recalled_skus; /* the SKUs of which the file has a recalled lot */
    /* private */
    struct id_table skus;
    struct id_table ids;
    struct buffer lots;
    struct buffer shares;
    struct expiry_dates dates;
    struct error deferred; /* about a row before the first lot; it counts only if a lot follows */
};

/* ---- reading ---- */

/* Call it after the last row. A tentative file without any lot turns out to have only totals, which
 * must not empty the ledger's lots. */
void lot_rows_end(struct lot_rows *rows);

/* One row of the file. The caller sets sku, quantity and marked. lot_rows_take sets the rest. */
struct lot_row {
    struct bytes sku;
    int64_t quantity;
    int64_t marked;
    uint32_t lot;        /* the lot's number; set only by lot_rows_take_record */
    uint32_t group;      /* a new group that has only this row */
    struct hash128 hash; /* a hash of the row's lot-related cells */
};
/* Reads the current row's lot-related cells, and sets row->group and row->hash. */
[[nodiscard]] bool lot_rows_take(struct lot_rows *rows, const struct import *import,
                                 const struct table_file *file, struct lot_row *row,
                                 struct error *error);
/* Reads a row that describes a lot but gives it no quantity. Does not set row->group. */
[[nodiscard]] bool lot_rows_take_record(struct lot_rows *rows, const struct table_file *file,
                                        struct lot_row *row, struct error *error);
/* Merges the group `other` into *group. If both have the same lot, `may_sum` allows adding up the
 * quantities. Without it, the merge fails with ERROR_PRECONDITION. Messages in `why` have no
 * subject ("repeats the lot of line 3"), so the caller must put the SKU in front. */
[[nodiscard]] bool lot_rows_merge(struct lot_rows *rows, uint32_t *group, uint32_t other,
                                  bool may_sum, struct error *why);

/* Records that the current row is skipped. If the row names a lot, adds its stock level to
 * `incomplete`. Importing the level's other rows would set the skipped lot's quantity to 0. After
 * the last row, the caller must therefore call lot_rows_refuse_incomplete for each incomplete level
 * that has other rows. */
[[nodiscard]] bool lot_rows_skip(struct lot_rows *rows, const struct import *import,
                                 const struct table_file *file, struct error *error);
/* Adds an error about a stock level's skipped row. `number` is the level's index in
 * `incomplete`. */
void lot_rows_refuse_incomplete(const struct lot_rows *rows, const struct import *import,
                                uint32_t number, struct line_errors *errors);
/* Detects a row without a lot that may be a subtotal. If the group's unassigned units equal the sum
 * of its lots, adds that row's line number to `noted`. */
void lot_rows_note_subtotal(const struct lot_rows *rows, uint32_t group, struct noted_rows *noted);
/* Prints how the file was read, and the warnings. */
void lot_rows_report(const struct lot_rows *rows, const struct import *import,
                     const struct noted_rows *subtotals);
void lot_rows_free(struct lot_rows *rows);

/* ---- after the last row ---- */

/* Returns the number of distinct lots in the file. */
static inline uint32_t lot_rows_count(const struct lot_rows *rows)
{
    return rows->ids.count;
}
struct file_lot *lot_rows_lot(const struct lot_rows *rows, uint32_t lot);
/* Returns NULL if the file does not mention the lot. */
struct file_lot *lot_rows_find(const struct lot_rows *rows, const char *sku, const char *lot);
/* Returns the lot with its SKU and date, and a quantity of 0. `rows` owns the strings. */
hf_named_lot lot_rows_name(const struct lot_rows *rows, uint32_t lot);

/* Returns the share with this number, or NULL for 0. A group's shares are sorted by lot, so that
 * the request sent to the ledger does not depend on the order of the file's rows. */
struct lot_share *lot_rows_share(const struct lot_rows *rows, uint32_t number);
/* Adds a share without units to *group, unless it has that lot. An empty lot means unassigned. */
void lot_rows_include(struct lot_rows *rows, uint32_t *group, const char *sku, const char *lot);
/* Appends an hf_named_lot for each lot of the group. */
void lot_rows_append(const struct lot_rows *rows, uint32_t group, struct buffer *named);

struct lot_totals {
    size_t lots;
    size_t lots_with_units;
    int64_t in_lots;
    int64_t marked;
    int64_t unassigned;
    struct lot_policy policy;
};
struct lot_totals lot_rows_totals(const struct lot_rows *rows, uint32_t group);

/* Points the request to the hf_named_lot items in `named`. */
static inline void request_set_lots(hf_request *request, const struct buffer *named)
{
    request->lots = (const hf_named_lot *)(const void *)named->data;
    request->lots_count = named->len / sizeof(hf_named_lot);
}

#endif
