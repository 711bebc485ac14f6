/* count_list.c - reads the counted quantities of a stocktake from a table file. See
 * count_list.h. */
#include "count_list.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "commands/import/shop_columns.h"
#include "files/stock_keys.h"

enum column { COLUMN_SKU, COLUMN_COUNTED, COLUMN_COUNTED_AT, COLUMN_WAREHOUSE };

/* The aliases are also listed in docs/reference/file-formats.md. */
static const struct table_column columns[] = {
    [COLUMN_SKU] = {.name = "sku", .also = COLUMN_NAMES(SKU_NAMES), SHOP_COLUMN(RARE_SKU_NAMES)},
    [COLUMN_COUNTED] = {.name = "counted",
                        .also = COLUMN_NAMES("quantity", "qty", "count", "counted_quantity",
                                             "counted_qty", "count_qty", "count_quantity")},
    [COLUMN_COUNTED_AT] = {.name = "counted_at", .optional = true, .also = COLUMN_NAMES("time")},
    [COLUMN_WAREHOUSE] = SHOP_WAREHOUSE,
    COUNT_LOT_COLUMNS,
    {.name = NULL},
};
static const struct table_layout layout = {
    .name = "a count", .columns = columns, .kind = FILE_COUNT};

static const struct table_column chinese_columns[] = {
    [COLUMN_SKU] = CHINESE_SKU,
    [COLUMN_COUNTED] = {.name = "counted",
                        .also = COLUMN_NAMES("实盘数量", "实盘数", "实盘", "盘点数量", "盘点数",
                                             "实际数量", "實盤數量", "盤點數量"),
                        SHOP_COLUMN("数量", "數量", "quantity", "qty")},
    [COLUMN_COUNTED_AT] = {.name = "counted_at", .optional = true, SHOP_COLUMN("盘点时间")},
    [COLUMN_WAREHOUSE] = CHINESE_WAREHOUSE,
    COUNT_LOT_COLUMNS,
    {.name = NULL},
};
static const struct table_layout chinese_layout = {
    .name = "a count", .columns = chinese_columns, .kind = FILE_COUNT};

const struct table_layout *const count_layouts[] = {&layout, &chinese_layout, NULL};

struct sheet_reader {
    struct count_list *list;
    const struct import *import;
    /* The positions of the unread lot columns, each a size_t, as of `name_changes`. */
    struct buffer unread_lots;
    uint64_t name_changes;
};

static void find_unread_lots(struct sheet_reader *reader, const struct table_file *file)
{
    struct column_names names = table_file_names(file);
    reader->name_changes = table_file_name_changes(file);
    buffer_clear(&reader->unread_lots);
    for (size_t i = 0; i < names.count; i++) {
        if (lot_columns_is_unread_lot(&reader->list->lots.columns, names.each[i]) &&
            !table_file_is_read(file, i) &&
            !column_is_ignored(&reader->import->form->choices, names.each[i])) {
            buffer_append(&reader->unread_lots, &i, sizeof i);
        }
    }
}

/* Sets row->blocked. Fails only if the ledger's lots cannot be read. */
static bool read_blocked(struct sheet_reader *reader, const struct table_file *file,
                         struct bytes sku, struct count_row *row, struct error *error)
{
    const struct import *import = reader->import;
    struct blocked_lots *blocked = import->blocked_lots;
    char *heading = reader->list->blocked_heading;
    if (reader->name_changes != table_file_name_changes(file)) {
        find_unread_lots(reader, file);
    }
    const size_t *positions = (const void *)reader->unread_lots.data;
    for (size_t i = 0; i < reader->unread_lots.len / sizeof *positions; i++) {
        if (!blocked->is_complete && !(cli_connect(import->cli) &&
                                       blocked_lots_read(blocked, import->cli, import->now_ms))) {
            return error_refuse(error, ERROR_BROKEN, "cannot read the ledger's lots");
        }
        if (blocked_lots_has(blocked, sku, table_file_text_at(file, positions[i]))) {
            struct bytes name = table_file_names(file).each[positions[i]];
            row->blocked = row->counted;
            if (heading[0] == '\0') {
                snprintf(heading, COLUMN_KEY_BYTES, "%.*s",
                         bytes_shown_len(name, COLUMN_KEY_BYTES - 1), (const char *)name.data);
            }
        }
    }
    return true;
}

/* Reads the time at which the current row was counted. The default is the value of --counted-at. */
static bool read_counted_at(const struct sheet_reader *reader, const struct table_file *file,
                            int64_t *counted_at_ms, struct error *error)
{
    struct bytes cell = table_file_text(file, COLUMN_COUNTED_AT);
    *counted_at_ms = reader->import->as_of_ms;
    if (cell.len == 0) {
        return *counted_at_ms != 0 ||
               table_file_refuse(
                   file, COLUMN_SKU, error,
                   "has no count time; use --counted-at TIME or add a counted_at column");
    }
    return table_file_time(file, COLUMN_COUNTED_AT, counted_at_ms, error);
}

/* Merges `row` into the first row with the same SKU. Adds up the quantities, and keeps the earlier
 * of the two times. */
static bool merge_row(struct count_list *list, const struct table_file *file, struct count_row row,
                      struct error *error)
{
    struct error why;
    struct count_row *first = &list->rows[row.sku];
    if (row.warehouse != 0 && first->warehouse != 0 && row.warehouse != first->warehouse) {
        return table_file_refuse(file, COLUMN_WAREHOUSE, error,
                                 "differs from line %" PRIu64 "; a count is for one warehouse",
                                 first->line);
    }
    if (row.warehouse != 0) {
        first->warehouse = row.warehouse;
    }
    if (row.counted > LIMIT_QUANTITY - first->counted) {
        return table_file_refuse(file, COLUMN_COUNTED, error,
                                 "exceeds the maximum quantity when added to line %" PRIu64,
                                 first->line);
    }
    first->counted += row.counted;
    first->blocked += row.blocked;
    if (row.counted_at_ms < first->counted_at_ms) {
        first->counted_at_ms = row.counted_at_ms;
    }
    return lot_rows_merge(&list->lots, &first->lots, row.lots, true, &why) ||
           table_file_refuse(file, COLUMN_SKU, error, "%s", why.text);
}

static bool take_row(void *user, const struct table_file *file, struct error *error)
{
    struct sheet_reader *reader = user;
    struct count_list *list = reader->list;
    struct count_row row = {.line = table_file_line(file)};
    struct bytes sku;
    if (!table_file_id(file, COLUMN_SKU, &sku, error) ||
        !table_file_quantity(file, COLUMN_COUNTED, 0, LIMIT_QUANTITY, &row.counted, error) ||
        !locations_read(reader->import->locations, file, COLUMN_WAREHOUSE, &row.warehouse, error) ||
        !read_counted_at(reader, file, &row.counted_at_ms, error) ||
        !read_blocked(reader, file, sku, &row, error)) {
        return false;
    }
    struct lot_row lot = {.sku = sku, .quantity = row.counted};
    lot_columns_watch(&list->lots.columns, reader->import, file);
    if (list->lots.columns.is_by_lot &&
        !lot_rows_take(&list->lots, reader->import, file, &lot, error)) {
        return false;
    }
    row.lots = lot.group;
    row.sku = id_table_add(&list->skus, sku);
    /* Merge the row if its SKU appeared earlier in the file. id_table_add numbers the SKUs in order
     * of first appearance, so row.sku is also the SKU's index in `rows`. */
    if (row.sku < list->row_count) {
        return merge_row(list, file, row, error);
    }
    if (list->row_count == list->capacity) {
        list->capacity = list->capacity == 0 ? 1024 : list->capacity * 2;
        list->rows = memory_realloc(list->rows, list->capacity * sizeof *list->rows);
    }
    list->rows[list->row_count++] = row;
    return true;
}

static bool skip_row(void *user, const struct table_file *file, struct error *error)
{
    const struct sheet_reader *reader = user;
    return lot_rows_skip(&reader->list->lots, reader->import, file, error);
}

/* Checks the lots after the last row is read. Refuses a SKU if one of its lot rows was skipped and
 * other rows were read, because the skipped lot would be set to 0. Also warns about rows that look
 * like subtotals. */
static bool check_lots(const struct count_list *list, const struct import *import,
                       struct line_errors *line_errors)
{
    struct noted_rows subtotals = {0};
    for (uint32_t i = 0; i < list->lots.incomplete.count; i++) {
        uint32_t sku;
        if (id_table_find(&list->skus,
                          bytes_of_string(stock_keys_at(&list->lots.incomplete, i).sku), &sku)) {
            lot_rows_refuse_incomplete(&list->lots, import, i, line_errors);
        }
    }
    for (size_t i = 0; i < list->row_count; i++) {
        lot_rows_note_subtotal(&list->lots, list->rows[i].lots, &subtotals);
    }
    lot_rows_report(&list->lots, import, &subtotals);
    return line_errors->count == 0;
}

bool count_list_read(struct count_list *list, const struct import *import, struct table_file *file,
                     struct line_errors *line_errors)
{
    struct sheet_reader reader = {.list = list, .import = import};
    *list = (struct count_list){.rows = NULL};
    list->lots.columns = lot_columns_choose(import, file, line_errors);
    if (line_errors->count > 0) {
        return false;
    }
    uint64_t left_out = 0;
    const struct row_reader rows = {&reader, take_row, skip_row, &left_out};
    import_report_columns(import, file, NULL);
    find_unread_lots(&reader, file);
    bool is_read = import_read_rows_with(import, file, &rows, line_errors);
    buffer_free(&reader.unread_lots);
    lot_rows_end(&list->lots);
    if (!is_read || !check_lots(list, import, line_errors)) {
        count_list_free(list);
        return false;
    }
    locations_report(import->locations);
    return true;
}

void count_list_free(struct count_list *list)
{
    id_table_free(&list->skus);
    lot_rows_free(&list->lots);
    free(list->rows);
    *list = (struct count_list){.rows = NULL};
}
