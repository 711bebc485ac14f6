/*
 * orders_file.h - reads and validates a whole file of orders. The file is a table (see
 * table_file.h) with the columns invoice, stock_code and quantity, and has one row per invoice
 * line.
 *
 * Ownership: struct orders owns its ids and rows until orders_free.
 *
 * An error message is one line that names the file and, if a line is invalid, the line number.
 */
#ifndef CLUSTER_ORDERS_FILE_H
#define CLUSTER_ORDERS_FILE_H

#include "base/id_table.h"
#include "files/table_file.h"

struct order_row {
    uint32_t invoice; /* `invoice` and `sku` are numbers in the id tables of struct orders */
    uint32_t sku;
    int64_t quantity; /* from -LIMIT_QUANTITY to LIMIT_QUANTITY */
};

struct orders {
    struct id_table invoices;
    struct id_table skus;
    struct order_row *rows;
    size_t row_count;
};

/* Reads a file of orders. `path` is as for table_file_open. On failure, there is nothing to
 * free. */
[[nodiscard]] bool orders_read_file(struct orders *orders, const char *path,
                                    const struct table_form *form, struct error *error);
/* Like orders_read_file, but reads from `source`. `name` is the file name in error messages. */
[[nodiscard]] bool orders_read(struct orders *orders, text_source source, void *user,
                               const char *name, const struct table_form *form,
                               struct error *error);
void orders_free(struct orders *orders);

#endif
