/*
 * item_list.h - the names and barcodes of SKUs, from a list of items or from a stock list.
 *
 * Ownership: the list owns its SKUs and texts until item_list_free.
 */
#ifndef CLUSTER_ITEM_LIST_H
#define CLUSTER_ITEM_LIST_H

#include "import.h"

/* `name` or `barcode` is NULL if its cell is empty. The item then keeps the value that it has in
 * the ledger. `line` is the row's line number in the file. */
struct item_row {
    uint64_t line;
    char *name;
    char *barcode;
    char *exported_name; /* NULL unless the row is from an export */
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

/* Adds the SKU's name and barcode from the current row to the list. `first` is the index of the
 * name column, and the barcode column follows it. Does nothing if both cells are empty. Never
 * replaces a name or barcode that is already in the list. If one cell is invalid, returns false,
 * but still stores the other cell if that is valid. */
[[nodiscard]] bool item_list_take(struct item_list *list, struct bytes sku,
                                  const struct table_file *file, size_t first, struct error *error);

/* Records the name that the current row had when it was exported. Call it before item_list_take,
 * which then replaces an earlier row's name if that was not edited. */
void item_list_expect_name(struct item_list *list, struct bytes sku, const struct table_file *file,
                           struct bytes exported);

void item_list_free(struct item_list *list);

/* Imports the items that came with a stock list. A value that differs from the ledger's is changed
 * only with --overwrite. Refusals are warnings, because the stock is already imported. */
void import_stock_items(const struct import *import, const struct item_list *list);

#endif
