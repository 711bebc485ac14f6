/*
 * item_list.h - the names and barcodes of SKUs, from a list of items or from a stock list.
 *
 * Ownership: the list owns its SKUs and texts until item_list_free.
 */
#ifndef CLUSTER_ITEM_LIST_H
#define CLUSTER_ITEM_LIST_H

#include "import.h"

/* A text is NULL if its cell is empty. The item then keeps its current value. */
struct item_row {
    uint64_t line;
    char *name;
    char *barcode;
};

/* Must be zero-initialized. */
struct item_list {
    struct id_table skus; /* in the order of `rows` */
    struct buffer rows;   /* struct item_row */
};

static inline struct item_row *item_list_row(const struct item_list *list, uint32_t number)
{
    return (struct item_row *)(void *)list->rows.data + number;
}

/* Reads and validates a list of items. On failure, adds the errors to `line_errors` and returns
 * false, with nothing left to free. */
bool item_list_read(struct item_list *list, const struct import *import, struct table_file *file,
                    struct line_errors *line_errors);

/* Takes the name from the column `first` of the current row, and the barcode from the next
 * column. Does nothing if both cells are empty. If the SKU is already in the list, its name and
 * barcode are set only if they are still missing. Returns false if either cell is invalid. A
 * valid cell is taken even then. */
bool item_list_take(struct item_list *list, struct bytes sku, const struct table_file *file,
                    size_t first, struct error *error);

void item_list_free(struct item_list *list);

/* Imports the items that came with a stock list. A value that differs from the ledger's is changed
 * only with --overwrite. Refusals are warnings, because the stock is already imported. */
void import_stock_items(const struct import *import, const struct item_list *list);

#endif
