/*
 * orders_file.c - reads a table of orders, and replaces its invoice ids and SKUs with numbers.
 *
 * The whole file is validated before any row is used. A `time` column is ignored, because invoices
 * run in the order of the file.
 */
#include "orders_file.h"

#include <stdlib.h>

#include "base/limits.h"

enum column { COLUMN_INVOICE, COLUMN_STOCK_CODE, COLUMN_QUANTITY };

static const struct table_column columns[] = {
    [COLUMN_INVOICE] = {.name = "invoice",
                        .also = (const char *const[]){"invoice_no", "invoice_number", "order",
                                                      "order_id", "order_number", NULL}},
    [COLUMN_STOCK_CODE] = {.name = "stock_code",
                           .also = (const char *const[]){"sku", "item", "article", NULL}},
    [COLUMN_QUANTITY] = {.name = "quantity", .also = (const char *const[]){"qty", NULL}},
    {.name = NULL},
};

static bool read_row(struct orders *orders, const struct table_file *file, struct order_row *row,
                     struct error *error)
{
    struct bytes invoice;
    struct bytes sku;
    if (!table_file_id(file, COLUMN_INVOICE, &invoice, error) ||
        !table_file_id(file, COLUMN_STOCK_CODE, &sku, error) ||
        !table_file_number(file, COLUMN_QUANTITY, -LIMIT_QUANTITY, LIMIT_QUANTITY, &row->quantity,
                           error)) {
        return false;
    }
    row->invoice = id_table_add(&orders->invoices, invoice);
    row->sku = id_table_add(&orders->skus, sku);
    return true;
}

/* Reads all rows, and closes the file. `file` is NULL if it could not be opened. */
static bool read_rows(struct orders *orders, struct table_file *file, struct error *error)
{
    size_t capacity = 0;
    enum table_outcome outcome = TABLE_FILE_FAILED;
    bool good = file != NULL;
    while (good && (outcome = table_file_next(file, error)) == TABLE_FILE_ROW) {
        if (orders->row_count == LIMIT_CSV_ROWS) {
            good = error_set(error, "the file has more than %u rows", LIMIT_CSV_ROWS);
            break;
        }
        if (orders->row_count == capacity) {
            capacity = capacity == 0 ? 4096 : capacity * 2;
            orders->rows = memory_realloc(orders->rows, capacity * sizeof *orders->rows);
        }
        good = read_row(orders, file, &orders->rows[orders->row_count], error);
        orders->row_count++;
    }
    table_file_close(file);
    good = good && outcome == TABLE_FILE_END;
    if (!good) {
        orders_free(orders);
    }
    return good;
}

bool orders_read(struct orders *orders, text_source source, void *user, const char *name,
                 const struct table_form *form, struct error *error)
{
    *orders = (struct orders){0};
    return read_rows(orders, table_file_open_source(source, user, name, columns, form, error),
                     error);
}

bool orders_read_file(struct orders *orders, const char *path, const struct table_form *form,
                      struct error *error)
{
    *orders = (struct orders){0};
    return read_rows(orders, table_file_open(path, columns, form, error), error);
}

void orders_free(struct orders *orders)
{
    id_table_free(&orders->invoices);
    id_table_free(&orders->skus);
    free(orders->rows);
    *orders = (struct orders){0};
}
