/*
 * lot_rows.h - the lots in a stock list or count sheet.
 *
 * The rows of one stock level form a group. The caller stores only the group's number, so its own
 * rows can be sorted or moved to disk. Number 0 is an empty group. The lots stay in memory.
 */
#ifndef CLUSTER_LOT_ROWS_H
#define CLUSTER_LOT_ROWS_H

#include "base/hash.h"
#include "lot_columns.h"

/* A lot of one SKU, in all warehouses. */
struct file_lot {
    uint64_t line; /* the line that gave its date, or else its first line */
    struct expiry_date date;
    bool is_recalled;
    bool is_in_group; /* false if the file describes the lot, but gives it no quantity */
};

/* The sum of a group's rows for one lot, or of those without a lot. */
struct lot_share {
    uint64_t line;
    int64_t quantity;
    int64_t marked;           /* the damaged and inspection units in `quantity` */
    struct lot_policy policy; /* the first share has that of the whole group */
    uint32_t lot;             /* the number of the file_lot, or LOT_UNASSIGNED */
    uint32_t next;            /* the number of the group's next share, or 0 */
};
#define LOT_UNASSIGNED UINT32_MAX

/* Must be zero-initialized. */
struct lot_rows {
    struct lot_columns columns;
    /* The stock levels that have a row without a quantity, and a uint64_t line for each. */
    struct id_table incomplete;
    struct buffer incomplete_lines;
    /* private */
    struct id_table skus;
    struct id_table ids;
    struct buffer lots;
    struct buffer shares;
};

/* ---- reading ---- */

/* The values of the current row that the caller has read, and the results of lot_rows_take. */
struct lot_row {
    struct bytes sku;
    int64_t quantity;
    int64_t marked;
    uint32_t group;      /* a new group that has only this row */
    struct hash128 hash; /* of the row's cells for lots */
};
/* Reads the current row's cells for lots, and sets row->group and row->hash. */
bool lot_rows_take(struct lot_rows *rows, const struct import *import,
                   const struct table_file *file, struct lot_row *row, struct error *error);
/* Reads a row that only describes a lot. Sets no group. */
bool lot_rows_take_record(struct lot_rows *rows, const struct table_file *file, struct lot_row *row,
                          struct error *error);
/* Moves the rows of `other` into *group. The text of `why` is meant to follow the SKU. Its kind is
 * ERROR_PRECONDITION if a lot occurs twice and `may_sum` is false. */
bool lot_rows_merge(struct lot_rows *rows, uint32_t *group, uint32_t other, bool may_sum,
                    struct error *why);

/* Records that the current row is skipped. Its lot would become 0 if its stock level has other
 * rows, so the caller must finally pass each such level to lot_rows_refuse_incomplete. */
bool lot_rows_skip(struct lot_rows *rows, const struct import *import,
                   const struct table_file *file, struct error *error);
/* `number` is the stock level's number in `incomplete`. */
void lot_rows_refuse_incomplete(const struct lot_rows *rows, const struct import *import,
                                uint32_t number, struct line_errors *errors);
/* Adds the line of the group's unassigned units if they equal the sum of its lots. */
void lot_rows_note_subtotal(const struct lot_rows *rows, uint32_t group, struct noted_rows *noted);
/* Prints how the file was read, and the warnings. */
void lot_rows_report(const struct lot_rows *rows, const struct import *import,
                     const struct noted_rows *subtotals);
void lot_rows_free(struct lot_rows *rows);

/* ---- after the last row ---- */

static inline uint32_t lot_rows_count(const struct lot_rows *rows)
{
    return rows->ids.count;
}
struct file_lot *lot_rows_lot(const struct lot_rows *rows, uint32_t lot);
/* Returns NULL if the file does not mention the lot. */
const struct file_lot *lot_rows_find(const struct lot_rows *rows, const char *sku, const char *lot);
/* Returns the lot with its SKU and date, and a quantity of 0. `rows` owns the strings. */
hf_named_lot lot_rows_name(const struct lot_rows *rows, uint32_t lot);

/* A group's number is that of its first share. The shares are sorted by lot, so that a request does
 * not depend on the order of the rows. Returns NULL for 0. */
struct lot_share *lot_rows_share(const struct lot_rows *rows, uint32_t number);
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
