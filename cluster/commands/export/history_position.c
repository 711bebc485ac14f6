/*
 * history_position.c - finds the newest change in an exported history. The whole file must be read,
 * because its rows are sorted by stock level and not by time.
 */
#include "history_position.h"

#include <stdio.h>

#include "files/cell_time.h"
#include "files/table_file.h"

enum column { COLUMN_LOG_INDEX, COLUMN_TIME, COLUMN_OP, COLUMN_SKU, COLUMN_WAREHOUSE };

static const struct table_column columns[] = {
    [COLUMN_LOG_INDEX] = {.name = "log_index"},
    [COLUMN_TIME] = {.name = "time"},
    [COLUMN_OP] = {.name = "op"}, /* distinguishes a history from other exports */
    [COLUMN_SKU] = {.name = "sku", .optional = true},
    [COLUMN_WAREHOUSE] = {.name = "warehouse", .optional = true},
    {.name = NULL},
};

/* Copies the current row's SKU and warehouse into `position`, if the file has both columns. */
static bool take_stock_level(const struct table_file *file, struct history_position *position,
                             struct error *error)
{
    struct bytes sku;
    int64_t warehouse;
    if (table_file_column_name(file, COLUMN_SKU) == NULL ||
        table_file_column_name(file, COLUMN_WAREHOUSE) == NULL) {
        return true;
    }
    if (!table_file_id(file, COLUMN_SKU, &sku, error) ||
        !table_file_number(file, COLUMN_WAREHOUSE, 1, UINT32_MAX, &warehouse, error)) {
        return false;
    }
    snprintf(position->sku, sizeof position->sku, "%.*s", (int)sku.len, (const char *)sku.data);
    position->warehouse = (uint32_t)warehouse;
    return true;
}

static bool take_row(const struct table_file *file, struct history_position *position,
                     struct error *error)
{
    struct error why;
    int64_t log_index;
    int64_t time_ms;
    if (!table_file_number(file, COLUMN_LOG_INDEX, 1, INT64_MAX, &log_index, error)) {
        return false;
    }
    if (!cell_time(table_file_text(file, COLUMN_TIME), &time_ms, &why)) {
        return table_file_refuse(file, COLUMN_TIME, error, "%s", why.text);
    }
    if ((uint64_t)log_index > position->log_index) {
        *position = (struct history_position){.log_index = (uint64_t)log_index, .time_ms = time_ms};
        return take_stock_level(file, position, error);
    }
    return true;
}

static bool take_rows(struct table_file *file, struct history_position *position,
                      struct error *error)
{
    for (;;) {
        enum table_outcome outcome = table_file_next(file, error);
        if (outcome != TABLE_FILE_ROW) {
            return outcome == TABLE_FILE_END;
        }
        if (!take_row(file, position, error)) {
            return false;
        }
    }
}

bool history_position_read(const char *path, struct history_position *position, struct error *error)
{
    /* Read SKUs byte for byte, but strip the apostrophe that an export adds to protect them from
     * spreadsheets. */
    const struct table_form form = {.exact_ids = true, .guarded_ids = true, .has_any_size = true};
    struct table_file *file = table_file_open(path, columns, &form, error);
    *position = (struct history_position){0};
    bool is_read = file != NULL && take_rows(file, position, error);
    table_file_close(file);
    return is_read;
}
