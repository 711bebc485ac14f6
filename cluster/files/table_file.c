/*
 * table_file.c - from a file to cells below the names that the caller asks for.
 *
 * The happy path: input_file.c hands out bytes, text_reader.c makes UTF-8 of them, table_header.c
 * finds the header, csv.c cuts what follows. Where the text begins with a brace, json_lines.c cuts
 * it, and each object brings its own header. What can fail: the file can't be read, is no text, or
 * has no such header; a row has not the form of the header; a cell has not the form that is asked
 * for.
 */
#include "table_file.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "cell.h"
#include "input_file.h"
#include "json_lines.h"

/* The header stands in the first block. */
#define HEAD_BYTES LIMIT_CSV_RECORD_BYTES

/* What is shown of a path, whose end tells most, of a value, and of a whole line. */
#define SHOWN_PATH_BYTES  200
#define SHOWN_VALUE_BYTES 60
#define SHOWN_LINE_BYTES  120

struct table_file {
    const char *name;
    const struct table_column *columns;
    const struct table_form *form;
    struct table_header header;
    struct column_places places; /* of the columns, in the row read last */

    struct input_file *input; /* NULL: the source is the caller's */
    struct text_reader *text;
    uint8_t *head; /* the first block; what is before head_at has been read */
    size_t head_at;
    size_t head_len;
    bool is_json; /* then `json` cuts the text, else `csv` */
    struct csv_reader csv;
    struct json_lines json;
};

/* ---- words ---- */

static bool fail(const struct table_file *file, struct error *error)
{
    size_t len = strlen(file->name);
    const char *end = file->name + (len > SHOWN_PATH_BYTES ? len - SHOWN_PATH_BYTES : 0);
    return error_wrap(error, "%s%s", end == file->name ? "" : "...", end);
}

static bool fail_at(const struct table_file *file, uint64_t line, struct error *error)
{
    error_wrap(error, "line %" PRIu64, line);
    return fail(file, error);
}

/* ---- opening ---- */

/* The head, then the rest. */
static long read_text(void *user, void *into, size_t size, struct error *error)
{
    struct table_file *file = user;
    size_t left = file->head_len - file->head_at;
    if (left == 0) {
        return text_reader_read(file->text, into, size, error);
    }
    size_t len = left < size ? left : size;
    memcpy(into, file->head + file->head_at, len);
    file->head_at += len;
    return (long)len;
}

static bool fill_head(struct table_file *file, struct error *error)
{
    long len = 1;
    while (len > 0 && file->head_len < HEAD_BYTES) {
        len = text_reader_read(file->text, file->head + file->head_len, HEAD_BYTES - file->head_len,
                               error);
        file->head_len += len > 0 ? (size_t)len : 0;
    }
    return len >= 0 || fail(file, error);
}

static bool is_spreadsheet(const struct table_file *file)
{
    return file->head_len > 4 && (memcmp(file->head, "PK\x03\x04", 4) == 0 /* .xlsx, .ods */ ||
                                  memcmp(file->head, "\xd0\xcf\x11\xe0", 4) == 0 /* .xls */);
}

/* What the first object has, in place of a header. */
static bool find_members(struct bytes head, const struct table_column *columns,
                         struct column_places *places, struct error *error)
{
    struct json_lines *json = memory_alloc(sizeof *json);
    json_lines_open(json, bytes_source, &head);
    enum json_outcome outcome = json_lines_read(json, error);
    if (outcome == JSON_LINE) {
        *places = columns_find(columns, json->names, json->count);
        for (size_t i = 0; columns[i].name != NULL && places->is_missing; i++) {
            if (!columns[i].optional && places->at[i] == TABLE_NO_CELL) {
                error_set(error, "the object has no field %s; found \"%.*s\"", columns[i].name,
                          bytes_shown_len(json->text, SHOWN_LINE_BYTES),
                          (const char *)json->text.data);
                break;
            }
        }
    }
    bool found = outcome == JSON_LINE && !places->is_missing;
    if (!found) {
        error_wrap(error, "line %" PRIu64, json->line);
    }
    json_lines_close(json);
    free(json);
    return found;
}

/* Is it this kind of table? What is known of it goes to file->header, either way. */
static bool find_header(struct table_file *file, const struct table_column *columns,
                        struct error *error)
{
    struct bytes head = bytes_of(file->head, file->head_len);
    file->columns = columns;
    file->header = (struct table_header){.offset = 0};
    if (file->is_json) {
        return find_members(head, columns, &file->header.places, error);
    }
    return file->form->columns != NULL
               ? table_header_make(file->form->columns, head, columns, &file->header, error)
               : table_header_find(head, columns, &file->header, error);
}

/* How many of the columns that are needed the header found last does not name. */
static size_t count_lacking(const struct table_file *file)
{
    const struct column_places *places = &file->header.places;
    size_t lacking = 0;
    for (size_t i = 0; file->columns[i].name != NULL; i++) {
        lacking +=
            !file->columns[i].optional && (places->named == 0 || places->at[i] == TABLE_NO_CELL);
    }
    return lacking;
}

/* The first kind that fits; else the words of the one that lacks least, of equals the first. */
static bool find_kind(struct table_file *file, const struct table_column *const *kinds,
                      struct error *error)
{
    size_t least = SIZE_MAX;
    for (; *kinds != NULL; kinds++) {
        struct error why;
        if (find_header(file, *kinds, &why)) {
            return true;
        }
        size_t lacking = count_lacking(file);
        if (lacking < least) {
            least = lacking;
            *error = why;
        }
    }
    return false;
}

/* Finds the header, and reads it, if the file has one, as the first record of all that follow. */
static bool begin(struct table_file *file, const struct table_column *const *kinds,
                  struct error *error)
{
    if (is_spreadsheet(file)) {
        error_set(error, "the file is a spreadsheet or an archive; save the sheet as CSV");
        return fail(file, error);
    }
    file->is_json = json_lines_begin(bytes_of(file->head, file->head_len));
    if (file->is_json && file->form->columns != NULL) {
        error_set(error, "--columns cannot be used with JSON lines");
        return fail(file, error);
    }
    if (!find_kind(file, kinds, error)) {
        return fail(file, error);
    }
    if (file->is_json) {
        json_lines_open(&file->json, read_text, file);
        return true;
    }
    file->places = file->header.places;
    file->head_at = file->header.offset;
    csv_open(&file->csv, read_text, file, file->header.separator);
    file->csv.next_line = file->header.line;
    file->csv.has_escapes = file->form->columns != NULL;
    return file->csv.has_escapes || csv_read(&file->csv, error) == CSV_RECORD || fail(file, error);
}

static struct table_file *open_source(text_source source, void *user, const char *name,
                                      const struct table_column *const *kinds,
                                      const struct table_form *form, struct error *error)
{
    struct table_file *file = memory_zalloc(sizeof *file);
    file->name = name;
    file->form = form;
    file->head = memory_alloc(HEAD_BYTES);
    file->text = text_reader_open(source, user, form->encoding, error);
    if (file->text != NULL && fill_head(file, error) && begin(file, kinds, error)) {
        return file;
    }
    table_file_close(file);
    return NULL;
}

struct table_file *table_file_open_source(text_source source, void *user, const char *name,
                                          const struct table_column *columns,
                                          const struct table_form *form, struct error *error)
{
    const struct table_column *const kinds[] = {columns, NULL};
    return open_source(source, user, name, kinds, form, error);
}

struct table_file *table_file_open(const char *path, const struct table_column *columns,
                                   const struct table_form *form, struct error *error)
{
    const struct table_column *const kinds[] = {columns, NULL};
    return table_file_open_any(path, kinds, form, error);
}

struct table_file *table_file_open_any(const char *path, const struct table_column *const *kinds,
                                       const struct table_form *form, struct error *error)
{
    const char *name = strcmp(path, "-") == 0 ? "standard input" : path;
    struct input_file *input = input_file_open(path, error);
    if (input == NULL) {
        error_wrap(error, "%.300s", name);
        return NULL;
    }
    struct table_file *file = open_source(input_file_read, input, name, kinds, form, error);
    if (file == NULL) {
        input_file_close(input);
        return NULL;
    }
    file->input = input;
    return file;
}

void table_file_close(struct table_file *file)
{
    if (file != NULL) {
        csv_close(&file->csv);
        json_lines_close(&file->json);
        text_reader_close(file->text);
        input_file_close(file->input);
        free(file->head);
        free(file);
    }
}

const struct table_column *table_file_columns(const struct table_file *file)
{
    return file->columns;
}

const char *table_file_column_name(const struct table_file *file, size_t column)
{
    const struct column_places *places = &file->header.places;
    return places->at[column] != TABLE_NO_CELL ? places->name[column] : NULL;
}

/* ---- rows ---- */

uint64_t table_file_line(const struct table_file *file)
{
    return file->is_json ? file->json.line : file->csv.line;
}

/* Cells up to the last that is not blank. */
static size_t used_cells(const struct csv_reader *csv)
{
    size_t count = csv->field_count;
    while (count > 0 && bytes_trim(csv->field[count - 1]).len == 0) {
        count--;
    }
    return count;
}

/* "Total,,9", as much as is shown of it; the caller frees the buffer. */
static struct bytes row_text(const struct table_file *file, struct buffer *row)
{
    const struct csv_reader *csv = &file->csv;
    if (file->is_json) {
        buffer_append_bytes(row, file->json.text);
    }
    for (size_t i = 0; !file->is_json && i < csv->field_count; i++) {
        buffer_printf(row, "%s", i > 0 ? "," : "");
        buffer_append_bytes(row, bytes_trim(csv->field[i]));
    }
    return bytes_of(row->data, (size_t)bytes_shown_len(buffer_bytes(row), SHOWN_LINE_BYTES));
}

static bool refuse_row(const struct table_file *file, struct error *error, const char *advice)
{
    struct buffer row = {0};
    struct bytes text = row_text(file, &row);
    size_t count = file->csv.field_count;
    error_set(error, "the row has %zu cell%s, but the header has %zu: \"%.*s\"%s", count,
              count == 1 ? "" : "s", file->header.width, (int)text.len, (const char *)text.data,
              advice);
    buffer_free(&row);
    return fail_at(file, table_file_line(file), error);
}

static bool check_row(const struct table_file *file, size_t used, struct error *error)
{
    const struct csv_reader *csv = &file->csv;
    if (used > file->header.width) {
        return refuse_row(file, error, "; quote any value that contains the separator");
    }
    if (csv->field_count < file->places.needed ||
        (csv->field_count < file->header.width && csv->ends_in_eof)) {
        return refuse_row(file, error, csv->ends_in_eof ? "; the file may be truncated" : "");
    }
    return true;
}

/* One object is as good as another, but for what is nested or there twice. */
static bool check_members(const struct table_file *file, struct error *error)
{
    if (file->places.twice != NULL) {
        error_set(error, "two fields map to the column %s", file->places.twice);
        return fail_at(file, file->json.line, error);
    }
    for (size_t i = 0; file->columns[i].name != NULL; i++) {
        size_t place = file->places.at[i];
        if (place != TABLE_NO_CELL && file->json.values[place].is_nested &&
            !file->columns[i].is_list) {
            return table_file_refuse(file, i, error,
                                     "is an object or array; expected a single value");
        }
    }
    return true;
}

static enum table_outcome next_object(struct table_file *file, struct error *error)
{
    switch (json_lines_read(&file->json, error)) {
    case JSON_LINE:
        file->places = columns_find(file->columns, file->json.names, file->json.count);
        return check_members(file, error) ? TABLE_FILE_ROW : TABLE_FILE_BAD_ROW;
    case JSON_LINES_END:
        return TABLE_FILE_END;
    case JSON_BAD_LINE:
        fail_at(file, file->json.line, error);
        return TABLE_FILE_BAD_ROW;
    case JSON_LINES_FAILED:
        break;
    }
    fail_at(file, file->json.line, error);
    return TABLE_FILE_FAILED;
}

enum table_outcome table_file_next(struct table_file *file, struct error *error)
{
    if (file->is_json) {
        return next_object(file, error);
    }
    enum csv_outcome outcome;
    while ((outcome = csv_read(&file->csv, error)) == CSV_RECORD) {
        size_t used = used_cells(&file->csv);
        if (used > 0) {
            return check_row(file, used, error) ? TABLE_FILE_ROW : TABLE_FILE_BAD_ROW;
        }
    }
    if (outcome == CSV_END) {
        return TABLE_FILE_END;
    }
    fail(file, error);
    return TABLE_FILE_FAILED;
}

/* ---- cells ---- */

/* As it stands; empty where the row, or the file, has none. */
static struct bytes raw_cell(const struct table_file *file, size_t column)
{
    assert(column < TABLE_COLUMNS_MOST);
    size_t place = file->places.at[column];
    if (file->is_json) {
        return place != TABLE_NO_CELL ? file->json.values[place].text : bytes_of(NULL, 0);
    }
    return place < file->csv.field_count ? file->csv.field[place] : bytes_of(NULL, 0);
}

struct bytes table_file_text(const struct table_file *file, size_t column)
{
    struct bytes cell = bytes_trim(raw_cell(file, column));
    bool is_null =
        bytes_equal(cell, BYTES_LITERAL("\\N")) || bytes_equal(cell, BYTES_LITERAL("NULL"));
    return is_null && !file->is_json ? bytes_of(NULL, 0) : cell;
}

bool table_file_refuse(const struct table_file *file, size_t column, struct error *error,
                       const char *format, ...)
{
    struct error why;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(why.text, sizeof why.text, format, arguments);
    va_end(arguments);
    struct bytes value = table_file_text(file, column);
    error_set(error, "%s \"%.*s\" %s", file->columns[column].name,
              bytes_shown_len(value, SHOWN_VALUE_BYTES), (const char *)value.data, why.text);
    return fail_at(file, table_file_line(file), error);
}

bool table_file_place(const struct table_file *file, struct error *error)
{
    return fail_at(file, table_file_line(file), error);
}

/* An empty cell is often that of a row which is none: the row tells. */
static bool refuse_empty(const struct table_file *file, size_t column, struct error *error)
{
    struct buffer row = {0};
    struct bytes text = row_text(file, &row);
    error_set(error, "missing %s in \"%.*s\"; fill it in, or remove the row if it is a total",
              file->columns[column].name, (int)text.len, (const char *)text.data);
    buffer_free(&row);
    return fail_at(file, table_file_line(file), error);
}

/* The id without the guard that an export has given it, which then is exact. */
static bool take_guard(const struct table_file *file, struct bytes *id)
{
    bool guarded = file->form->guarded_ids && !file->is_json && cell_is_guarded(*id);
    *id = guarded ? bytes_of(id->data + 1, id->len - 1) : *id;
    return guarded;
}

struct bytes table_file_words(const struct table_file *file, size_t column)
{
    struct bytes cell = raw_cell(file, column);
    return take_guard(file, &cell) || file->is_json ? cell : bytes_trim(cell);
}

/* MySQL writes one backslash so where it writes a header above tabs; others write two. */
static bool has_doubtful_backslash(const struct table_file *file, struct bytes id)
{
    return !file->is_json && file->header.separator == '\t' && !file->csv.has_escapes &&
           id.len > 1 && memmem(id.data, id.len, "\\\\", 2) != NULL;
}

bool table_file_id(const struct table_file *file, size_t column, struct bytes *id,
                   struct error *error)
{
    struct error why;
    *id = raw_cell(file, column);
    bool exact = take_guard(file, id) || file->form->exact_ids;
    struct bytes trimmed = bytes_trim(*id);
    if (file->is_json && !exact && trimmed.len > 0 && trimmed.len < id->len) {
        return table_file_refuse(
            file, column, error,
            "has leading or trailing spaces; remove them, or use --exact-ids to keep them");
    }
    *id = exact ? *id : trimmed;
    if (id->len == 0) {
        return refuse_empty(file, column, error);
    }
    if (!exact && has_doubtful_backslash(file, *id)) {
        return table_file_refuse(file, column, error,
                                 "may contain an escaped backslash; export with mysql --raw, or "
                                 "use --exact-ids to keep both backslashes");
    }
    return cell_id(*id, exact, &why) || table_file_refuse(file, column, error, "%s", why.text);
}

bool table_file_number(const struct table_file *file, size_t column, int64_t min, int64_t max,
                       int64_t *number, struct error *error)
{
    struct error why;
    struct bytes cell = table_file_text(file, column);
    if (cell.len == 0) {
        return refuse_empty(file, column, error);
    }
    return cell_number(cell, min, max, number, &why) ||
           table_file_refuse(file, column, error, "%s", why.text);
}
