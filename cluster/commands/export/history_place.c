/*
 * history_place.c - see history_place.h. The whole file must be read, because its rows are sorted
 * by stock level and not by time.
 */
#include "history_place.h"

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

static bool take_stock_level(const struct table_file *file, struct history_place *place,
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
    snprintf(place->sku, sizeof place->sku, "%.*s", (int)sku.len, (const char *)sku.data);
    place->warehouse = (uint32_t)warehouse;
    return true;
}

static bool take_row(const struct table_file *file, struct history_place *place,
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
    if ((uint64_t)log_index > place->log_index) {
        *place = (struct history_place){.log_index = (uint64_t)log_index, .time_ms = time_ms};
        return take_stock_level(file, place, error);
    }
    return true;
}

bool history_place_read(const char *path, struct history_place *place, struct error *error)
{
    const struct table_form form = {.exact_ids = true, .guarded_ids = true};
    struct table_file *file = table_file_open(path, columns, &form, error);
    enum table_outcome outcome = TABLE_FILE_FAILED;
    *place = (struct history_place){0};
    if (file != NULL) {
        while ((outcome = table_file_next(file, error)) == TABLE_FILE_ROW &&
               take_row(file, place, error)) {
        }
    }
    table_file_close(file);
    return outcome == TABLE_FILE_END;
}
