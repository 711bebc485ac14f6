/*
 * stock_list.h - the validated rows of a stock list, which is an imported file of quantities. No
 * stock level (one SKU in one warehouse) occurs twice. A stock list is called a feed if it comes
 * with the times at which its quantities were observed.
 *
 * Ownership: the list owns its SKUs and rows until stock_list_free.
 */
#ifndef CLUSTER_STOCK_LIST_H
#define CLUSTER_STOCK_LIST_H

#include "base/hash.h"
#include "files/stock_keys.h"
#include "import.h"
#include "item_list.h"
#include "lot_rows.h"
#include "stock_row.h"

/* Why a stock level's exported values are unknown. Of several, the last one is named. */
enum __attribute__((packed)) exported_fault {
    EXPORTED_INTACT,
    EXPORTED_OTHER_LOT,   /* all its rows were exported for other lots */
    EXPORTED_OTHER_LEVEL, /* a row was exported for another stock level */
    EXPORTED_DISPLACED,   /* it has no cell, and another row has its cell */
    /* These two stop a stock list. A feed refuses the stock level, even if it does not exist. */
    EXPORTED_ALTERED_SKU,
    EXPORTED_DAMAGED,
};

/* The values that a stock level had when it was exported (files/exported_cell.h). */
struct exported_level {
    int64_t created_at_ms;
    int64_t observed_at_ms;
    int64_t version;
    int64_t shortfall;
    int64_t on_hand;
    int64_t listed_units; /* the part of on_hand whose rows are still in the file */
    struct import_policy policy;
    int64_t damaged;
    int64_t inspection;
    bool retired;
    bool has_edited_marks;
    bool has_other_edits; /* of values that an import applies only to a new stock level */
    bool has_edited_available;
    bool has_edited_units; /* of any value from which `available` is computed */
    enum exported_fault fault;
    uint32_t basis; /* for basis_find; 0 if there is none */
};

/* Returns true if the row's only edit of a quantity is one that an import cannot apply. */
static inline bool exported_edits_only_available(const struct exported_level *level)
{
    return level->has_edited_available && !level->has_edited_units;
}

struct stock_list {
    /* The first `spilled_count` rows are on disk, and the others are in `keys` and `rows`. Use
     * stock_list_row and stock_list_key to access either kind. */
    struct sorted_rows *spilled; /* NULL unless the file is large */
    size_t spilled_count;
    struct id_table keys; /* the stock levels (stock_keys.h), in the order of `rows` */
    struct stock_row *rows;
    size_t capacity;
    bool is_feed;
    bool is_sorted; /* true if the file's rows are sorted by SKU and warehouse */
    /* states_damaged is true if the file is a feed and the import applies its `damaged` column.
     * states_inspection is the same for its `inspection` column. */
    bool states_damaged;
    bool states_inspection;
    /* The next four members are used only for --zero-missing and --complete. These options set a
     * stock level to 0 if the feed omits it (missing_levels.h). A "covered" SKU is exempt from this
     * in all warehouses. */
    bool rows_cover_skus;    /* true if a row covers its SKU in all warehouses */
    struct id_table skus;    /* the covered SKUs, except those of spilled rows */
    struct id_table skipped; /* with --complete: the stock levels of skipped rows */
    /* The line of the first row whose SKU is unreadable, or 0. */
    uint64_t unidentified_line;
    bool has_unsellable;
    char unsellable_headings[UNSELLABLE_CAUSES][COLUMN_KEY_BYTES]; /* the first column of each */
    struct lot_rows lots;
    struct buffer exported; /* struct exported_level */
    struct buffer bases;    /* struct basis (edits/basis.h) */
    struct item_list items; /* the names and barcodes in the file; empty for a feed */
    uint64_t left_out;      /* the number of skipped rows */
    struct hash128 content; /* a hash of the rows, independent of their order and format */
};

static inline size_t stock_list_count(const struct stock_list *list)
{
    return list->spilled_count + list->keys.count;
}
struct stock_row *stock_list_row(const struct stock_list *list, size_t row);
/* Returns NULL if the row is not from an export. */
static inline struct exported_level *stock_list_exported(const struct stock_list *list,
                                                         const struct stock_row *row)
{
    return row->exported != 0
               ? (struct exported_level *)(void *)list->exported.data + (row->exported - 1)
               : NULL;
}
/* Returns the row's SKU and warehouse, encoded as one string that stock_keys_parse decodes. */
const char *stock_list_key_text(const struct stock_list *list, size_t row);
static inline hf_stock_key stock_list_key(const struct stock_list *list, size_t row)
{
    return stock_keys_parse(stock_list_key_text(list, row));
}
/* Returns NULL if the list has no row for the stock level. */
const struct stock_row *stock_list_find(const struct stock_list *list, const char *sku,
                                        uint32_t warehouse);
/* Returns true if the file counts as listing this SKU in every warehouse. None of the SKU's stock
 * levels is then set to 0 for being absent from the file (missing_levels.h). */
bool stock_list_covers_sku(const struct stock_list *list, const char *sku);

/* Reads and validates the file. On failure, adds the errors to `line_errors` and returns false,
 * with nothing left to free. */
bool stock_list_read(struct stock_list *list, const struct import *import, struct table_file *file,
                     struct line_errors *line_errors);
/* Appends a row for a stock level that is not in the list yet. Does not change `content`. */
void stock_list_add(struct stock_list *list, struct bytes sku, uint32_t warehouse,
                    const struct stock_row *row);
/* Stores the row for the key that was just added to `keys`, where it has the index `number`. */
void stock_list_append(struct stock_list *list, uint32_t number, const struct stock_row *row);
void stock_list_free(struct stock_list *list);
/* Sorts the list by SKU and warehouse, unless the whole list fits in one call to the cluster. The
 * ledger stores stock levels in this order, so sorted rows let the nodes read and write their files
 * sequentially. */
void stock_list_sort(struct stock_list *list);
/* Moves the in-memory rows to disk, as a new sorted run in `spilled`. If `spilled` is still NULL
 * after a failure, the list is unchanged. */
[[nodiscard]] bool stock_list_spill(struct stock_list *list, struct error *error);

/* Fills in the quantity and the lots of `request`, which is the SetStock request for `row`. The
 * lots are stored in the buffer `named`, which must outlive the request. */
void stock_list_set_quantity(const struct stock_list *list, const struct stock_row *row,
                             struct buffer *named, hf_request *request);

/* Builds the SetStock for a row of a list that is not a feed. Returns the hash from which its
 * request id is derived. */
struct hash128 stock_list_make_set(const struct stock_list *list, size_t number, bool create_only,
                                   struct buffer *named, hf_request *request);

/* Applies the damaged, inspection, retired and shortfall columns, and the policies for lots, to the
 * stock levels that the import created. Returns false after reporting an error. */
bool restore_conditions(const struct import *import, const struct stock_list *list,
                        const char *import_id, struct line_errors *refused);

/* Adds a message to `line_errors` with a prefix such as "FILE: line 5: apple in warehouse 2 ". */
void stock_list_add_error(const struct stock_list *list, const struct import *import,
                          struct line_errors *line_errors, size_t row, const char *format, ...)
    __attribute__((format(printf, 5, 6)));

/* stock_list_look_up reads the rows' stock levels from the ledger in batches, and passes each batch
 * to `visit` with the index of its first row. `wanted` is NULL or has a flag for each row, and a
 * batch without a flagged row is skipped. Returns false after reporting a failure, or if `visit`
 * returns false. */
typedef bool (*level_visitor)(void *user, size_t first, const hf_stock_list *levels);
bool stock_list_look_up(const struct stock_list *list, struct cli *cli, const bool *wanted,
                        level_visitor visit, void *user);

/* Reads the current shortfall (the units by which the stock is below zero) from the ledger for each
 * row in [first, end) whose on_hand is 0 or less. Such a row may change only the shortfall, and the
 * reply to its SetStock would not show that change. Returns false after reporting a failed call. */
bool stock_list_read_shortfalls(struct stock_list *list, struct cli *cli, size_t first, size_t end);

/* Applies a feed, which is a stock list with observation times. Reports the outcome and sets the
 * exit code. The rows of missing stock levels are added to the list. Takes over `refused`, the
 * messages about rows that are already refused. */
void import_feed(const struct import *import, struct stock_list *list, struct line_errors *refused);

#endif
