/*
 * stock_list.h - the rows of a stock list, checked: no stock stands in it twice.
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
    uint64_t line;
    int64_t on_hand;
    int64_t version; /* -1: none is named */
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
    uint64_t left_out;      /* rows of the file that were skipped */
    struct hash128 content; /* the same for the same rows, however they are sorted or written */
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
void stock_list_free(struct stock_list *list);

/* Marks and retires the levels that the import has created. False: an error was reported. */
bool restore_conditions(const struct import *import, const struct stock_list *list,
                        struct complaints *refused);

#endif
