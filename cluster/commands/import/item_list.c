/* item_list.c - the layouts of lists of items, and their rows. See item_list.h. */
#include "item_list.h"

#include <inttypes.h>
#include <stdlib.h>

#include "shop_columns.h"

enum column { COLUMN_SKU, COLUMN_NAME, COLUMN_BARCODE };

static const struct table_column export_columns[] = {{.name = "sku"},
                                                     {.name = "item_name"},
                                                     {.name = "barcode"},
                                                     {.name = "log_index"},
                                                     {.name = NULL}};
static const struct table_layout export_layout = {.name = "a list of items",
                                                  .columns = export_columns,
                                                  .kind = FILE_ITEMS,
                                                  .is_own = true,
                                                  .marks = COLUMN_NAMES("item_name", "log_index")};

/* The fallback layout for any table that has a SKU column and a name or barcode column. It is used
 * only if the table fits no other kind of file. */
#define PLAIN_LIST(name_column, barcode_column)                                                    \
    {                                                                                              \
        .name = "a list of items", .kind = FILE_ITEMS, .is_fallback = true,                        \
        .is_unsuggested = true, .columns = (const struct table_column[])                           \
        {                                                                                          \
            {.name = "sku", .also = COLUMN_NAMES(CHINESE_SKU_NAMES), SHOP_COLUMN(RARE_SKU_NAMES)}, \
                name_column, barcode_column,                                                       \
            {                                                                                      \
                .name = NULL                                                                       \
            }                                                                                      \
        }                                                                                          \
    }
static const struct table_layout names_layout =
    PLAIN_LIST(ITEM_NAME(.optional = false), ITEM_BARCODE(.optional = true));
static const struct table_layout barcodes_layout =
    PLAIN_LIST(ITEM_NAME(.optional = true), ITEM_BARCODE(.optional = false));

const struct table_layout *const item_layouts[] = {&export_layout, &names_layout, &barcodes_layout,
                                                   NULL};

/* ---- cells ---- */

static char *copy_text(struct bytes text)
{
    char *copy = memory_zalloc(text.len + 1);
    if (text.len > 0) {
        memcpy(copy, text.data, text.len);
    }
    return copy;
}

static bool read_name_cell(const struct table_file *file, size_t column, char **name,
                           struct error *error)
{
    struct bytes cell = table_file_free_text(file, column);
    struct error why;
    if (table_file_lacks_id(file, column) || cell.len == 0 || *name != NULL) {
        return true;
    }
    if (cell.len > LIMIT_TEXT_BYTES) {
        return table_file_refuse(file, column, error, "is longer than %d bytes", LIMIT_TEXT_BYTES);
    }
    if (!table_file_check_encoding(file, column, error)) {
        return false;
    }
    if (!table_file_is_export(file) && !cell_check_formula(cell, &why)) {
        return table_file_refuse(file, column, error, "%s", why.text);
    }
    *name = copy_text(cell);
    return true;
}

/* Reads a barcode with the same checks as a SKU, because spreadsheets corrupt both in the same
 * ways. */
static bool read_barcode_cell(const struct table_file *file, size_t column, char **barcode,
                              struct error *error)
{
    struct bytes cell;
    if (table_file_lacks_id(file, column) || *barcode != NULL) {
        return true;
    }
    if (!table_file_id(file, column, &cell, error)) {
        return false;
    }
    *barcode = copy_text(cell);
    return true;
}

/* ---- rows ---- */

static struct item_row *find_or_add(struct item_list *list, struct bytes sku, uint64_t line)
{
    uint32_t previous_count = list->skus.count;
    uint32_t number = id_table_add(&list->skus, sku);
    if (number == previous_count) {
        const struct item_row row = {.line = line};
        buffer_append(&list->rows, &row, sizeof row);
    }
    return item_list_row(list, number);
}

void item_list_expect_name(struct item_list *list, struct bytes sku, const struct table_file *file,
                           struct bytes exported)
{
    struct item_row *row = find_or_add(list, sku, table_file_line(file));
    if (row->exported_name == NULL) {
        row->exported_name = copy_text(exported);
    }
    if (row->name != NULL && strcmp(row->name, row->exported_name) == 0) {
        free(row->name);
        row->name = NULL;
    }
}

bool item_list_take(struct item_list *list, struct bytes sku, const struct table_file *file,
                    size_t first, struct error *error)
{
    if (table_file_lacks_id(file, first) && table_file_lacks_id(file, first + 1)) {
        return true;
    }
    struct item_row *row = find_or_add(list, sku, table_file_line(file));
    bool has_valid_name = read_name_cell(file, first, &row->name, error);
    bool has_valid_barcode = read_barcode_cell(file, first + 1, &row->barcode, error);
    return has_valid_name && has_valid_barcode;
}

static bool take_row(void *user, const struct table_file *file, struct error *error)
{
    struct item_list *list = user;
    struct bytes sku;
    uint32_t number;
    if (!table_file_id(file, COLUMN_SKU, &sku, error)) {
        return false;
    }
    if (id_table_find(&list->skus, sku, &number)) {
        return table_file_refuse(file, COLUMN_SKU, error, "is a duplicate of line %" PRIu64,
                                 item_list_row(list, number)->line);
    }
    find_or_add(list, sku, table_file_line(file));
    return item_list_take(list, sku, file, COLUMN_NAME, error);
}

bool item_list_read(struct item_list *list, const struct import *import, struct table_file *file,
                    struct line_errors *line_errors)
{
    *list = (struct item_list){0};
    import_report_columns(import, file, NULL);
    if (!import_read_rows(import, file, take_row, list, line_errors)) {
        item_list_free(list);
        return false;
    }
    return true;
}

void item_list_free(struct item_list *list)
{
    for (uint32_t i = 0; i < list->skus.count; i++) {
        free(item_list_row(list, i)->name);
        free(item_list_row(list, i)->barcode);
        free(item_list_row(list, i)->exported_name);
    }
    id_table_free(&list->skus);
    buffer_free(&list->rows);
    *list = (struct item_list){0};
}
