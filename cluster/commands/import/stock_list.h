/*
 * stock_list.h - the rows of a stock list, validated: no stock level is listed twice.
 *
 * Ownership: the list owns its SKUs and rows until stock_list_free.
 */
#ifndef CLUSTER_STOCK_LIST_H
#define CLUSTER_STOCK_LIST_H

#include "base/hash.h"
#include "files/stock_keys.h"
#include "import.h"
#include "import_policy.h"

struct stock_row {
    uint64_t line; /* 0: it is not from the file */
    int64_t on_hand;
    int64_t version;  /* -1: none is named */
    int64_t as_of_ms; /* in a feed; otherwise 0 */
    struct import_policy policy;
    /* These three apply only if the import creates the stock level. */
    int64_t damaged;
    int64_t inspection;
    bool retired;
    bool is_created; /* by this import, or by an earlier run of it */
};

struct stock_list {
    struct id_table keys; /* stock_keys.h; in the order of the rows */
    struct stock_row *rows;
    size_t capacity;
    bool is_feed;
    bool is_sorted;             /* the file's rows are, by stock_list_sort */
    struct id_table skus;       /* with --zero-missing: those in any row, even a skipped one */
    uint64_t unidentified_line; /* likewise: a skipped row that may be of any SKU; 0: none */
    uint64_t left_out;          /* rows of the file that were skipped */
    struct hash128 content;     /* the same for the same rows, however they are sorted or written */
};

static inline size_t stock_list_count(const struct stock_list *list)
{
    return list->keys.count;
}
static inline hf_stock_key stock_list_key(const struct stock_list *list, size_t row)
{
    return stock_keys_at(&list->keys, (uint32_t)row);
}

/* False: there are complaints, and nothing is left to free. */
bool stock_list_read(struct stock_list *list, const struct import *import, struct table_file *file,
                     struct complaints *complaints);
/* The stock level must not be in the list yet. `content` does not change. */
void stock_list_add(struct stock_list *list, struct bytes sku, uint32_t warehouse,
                    const struct stock_row *row);
void stock_list_free(struct stock_list *list);
/* Sorts a list that takes more than one call into the ledger's order: by SKU, then warehouse. The
 * nodes then read and write their files in sequence. */
void stock_list_sort(struct stock_list *list);

/* Marks and retires the levels that the import has created. False: an error was reported. */
bool restore_conditions(const struct import *import, const struct stock_list *list,
                        struct complaints *refused);

/* "FILE: line 5: apple in warehouse 2 " and the rest. */
void stock_list_complain(const struct stock_list *list, const struct import *import,
                         struct complaints *complaints, size_t row, const char *format, ...)
    __attribute__((format(printf, 5, 6)));

/* Reads the rows' stock levels from the ledger in batches, and passes each batch to `visit` with
 * the number of its first row. If `wanted` is given, it has a flag for each row, and batches
 * without any are skipped. Returns false after a failure has been reported, or if `visit` does. */
typedef bool (*level_visitor)(void *user, size_t first, const hf_stock_list *levels);
bool stock_list_look_up(const struct stock_list *list, struct verb *verb, const bool *wanted,
                        level_visitor visit, void *user);

/* Applies a list whose rows say when they were observed, reports the outcome and sets the exit
 * code. --zero-missing adds rows to the list. */
void import_feed(const struct import *import, struct stock_list *list);

/* --zero-missing: appends a row of 0, with line 0, for each level in the feed's warehouses whose
 * SKU is in no row of the file. Changes nothing in the ledger. Returns false after reporting that
 * the cluster did not answer, or that so many levels need --force. */
bool missing_levels_add(const struct import *import, struct stock_list *list);

#endif
