/* table_file.c - the names, columns and error locations of an open table. See table_state.h. */
#include <assert.h>
#include <inttypes.h>

#include "table_state.h"

/* The maximum lengths of a path and a row in an error message. A long path is shortened at
 * the front, because its end is the most informative part. */
#define SHOWN_PATH_BYTES 200
#define SHOWN_LINE_BYTES 120

/* ---- error messages ---- */

bool table_fail(const struct table_file *file, struct error *error)
{
    size_t len = strlen(file->name);
    const char *end = file->name + (len > SHOWN_PATH_BYTES ? len - SHOWN_PATH_BYTES : 0);
    return error_wrap(error, "%s%s", end == file->name ? "" : "...", end);
}

bool table_file_add_line(const struct table_file *file, uint64_t line, struct error *error)
{
    error_wrap(error, "line %" PRIu64, line);
    return table_fail(file, error);
}

uint64_t table_file_line(const struct table_file *file)
{
    return file->is_json ? file->json.line : file->csv.line;
}

struct bytes table_row_text(const struct table_file *file, struct buffer *row)
{
    const struct csv_reader *csv = &file->csv;
    if (file->is_json) {
        buffer_append_bytes(row, file->json.text);
    } else {
        for (size_t i = 0; i < csv->field_count; i++) {
            buffer_printf(row, "%s", i > 0 ? "," : "");
            buffer_append_bytes(row, bytes_trim(csv->field[i]));
        }
    }
    return bytes_of(row->data, (size_t)bytes_shown_len(buffer_bytes(row), SHOWN_LINE_BYTES));
}

/* ---- the header ---- */

struct bytes table_head(const struct table_file *file)
{
    return bytes_of(file->head, file->head_len);
}

struct bytes table_complete_lines(const struct table_file *file)
{
    struct bytes head = table_head(file);
    while (file->head_len == HEAD_BYTES && head.len > 0 && head.data[head.len - 1] != '\n' &&
           head.data[head.len - 1] != '\r') {
        head.len--;
    }
    return head;
}

void table_store_names(struct table_file *file, const struct bytes *names, size_t count)
{
    buffer_clear(&file->name_text);
    file->is_export = false;
    for (size_t i = 0; i < count; i++) {
        file->is_export = file->is_export || column_is_named(names[i], "log_index");
        buffer_append_bytes(&file->name_text, bytes_trim(names[i]));
    }
    /* The extra byte keeps name_text.data from being NULL if all names are empty. */
    buffer_append(&file->name_text, "", 1);
    const uint8_t *at = file->name_text.data;
    for (size_t i = 0; i < count; i++) {
        file->names[i] = bytes_of(at, bytes_trim(names[i]).len);
        at += file->names[i].len;
    }
    file->name_count = count;
}

const struct table_layout *table_file_layout(const struct table_file *file)
{
    return file->header.match.layout;
}

const char *table_file_sheet(const struct table_file *file)
{
    return file->workbook != NULL ? xlsx_sheet_name(file->workbook, file->sheet) : NULL;
}

struct bytes table_file_title(const struct table_file *file)
{
    return bytes_of(file->head, file->header.offset);
}

bool table_file_is_export(const struct table_file *file)
{
    return file->is_export;
}

bool table_file_is_json(const struct table_file *file)
{
    return file->is_json;
}

struct remedies *table_file_remedies(const struct table_file *file)
{
    return file->form->offered;
}

const char *table_file_column_name(const struct table_file *file, size_t column)
{
    const struct column_places *places = &file->header.match.places;
    bool is_read = places->at[column] != TABLE_NO_CELL && !file->is_dropped[column];
    return is_read ? places->name[column] : NULL;
}

/* ---- positions ---- */

struct column_names table_file_names(const struct table_file *file)
{
    return (struct column_names){file->names, file->name_count};
}

uint64_t table_file_name_changes(const struct table_file *file)
{
    return file->name_changes;
}

size_t table_file_position(const struct table_file *file, size_t column)
{
    assert(column < TABLE_FILE_COLUMNS_MAX);
    return file->is_dropped[column] ? TABLE_NO_CELL : file->places.at[column];
}

void table_file_move(struct table_file *file, size_t column, size_t position)
{
    assert(column < TABLE_FILE_COLUMNS_MAX && (position < CSV_FIELDS || position == TABLE_NO_CELL));
    file->places.at[column] = position;
    file->is_dropped[column] = position == TABLE_NO_CELL;
    if (position != TABLE_NO_CELL) {
        file->is_move_target[position] = true;
    }
}

bool table_file_is_read(const struct table_file *file, size_t position)
{
    bool is_read = file->is_move_target[position];
    for (size_t i = 0; i < file->places.sku_part_count; i++) {
        is_read = is_read || file->places.sku_parts[i] == position;
    }
    for (size_t i = 0; i < TABLE_FILE_COLUMNS_MAX; i++) {
        is_read = is_read || table_file_position(file, i) == position;
    }
    return is_read;
}
