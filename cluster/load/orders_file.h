/*
 * orders_file.h - a file of orders, read and checked as a whole: a table (table_file.h) with the
 * columns invoice, stock_code and quantity, a row for each line of an invoice.
 *
 * Ownership: struct orders owns its ids and rows until orders_free.
 * Errors: one line that names the file and, where a line is at fault, its number.
 */
#ifndef CLUSTER_ORDERS_FILE_H
#define CLUSTER_ORDERS_FILE_H

#include "files/id_table.h"
#include "files/table_file.h"

struct order_row {
    uint32_t invoice; /* numbers of the tables below, so in order of first appearance */
    uint32_t sku;
    int64_t quantity; /* of either sign, at most LIMIT_QUANTITY away from 0 */
};

struct orders {
    struct id_table invoices;
    struct id_table skus;
    struct order_row *rows;
    size_t row_count;
};

/* On failure nothing is left to free. `path` as for table_file_open. */
bool orders_read_file(struct orders *orders, const char *path, const struct table_form *form,
                      struct error *error);
/* The same from any source; `name` stands in errors. */
bool orders_read(struct orders *orders, text_source source, void *user, const char *name,
                 const struct table_form *form, struct error *error);
void orders_free(struct orders *orders);

#endif
