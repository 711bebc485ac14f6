/* table_cells.c - reads the cells of a table's current row as text, ids, numbers and times. */
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

#include "cell_time.h"
#include "encoding_hint.h"
#include "table_state.h"
#include "xlsx_format.h"

/* The maximum length of a value in an error message. */
#define SHOWN_VALUE_BYTES 60

/* Returns the cell at `position` without trimming it. The result is empty if the row has no such
 * cell. */
static struct bytes raw_cell_at(const struct table_file *file, size_t position)
{
    if (file->is_json) {
        return position < file->json.count ? file->json.values[position].text : bytes_of(NULL, 0);
    }
    return position < file->csv.field_count ? file->csv.field[position] : bytes_of(NULL, 0);
}

static struct bytes raw_cell(const struct table_file *file, size_t column)
{
    size_t position = table_file_position(file, column);
    bool is_nested =
        file->is_json && position < file->json.count && file->json.values[position].is_nested;
    return is_nested ? bytes_of(NULL, 0) : raw_cell_at(file, position);
}

/* Describes a cell of a workbook. In any other file, all cells are text. */
static struct xlsx_cell workbook_cell(const struct table_file *file, size_t column)
{
    size_t position = table_file_position(file, column);
    return file->workbook != NULL && position != TABLE_NO_CELL
               ? xlsx_cell_at(file->workbook, position)
               : (struct xlsx_cell){.type = XLSX_TEXT};
}

struct bytes table_file_text(const struct table_file *file, size_t column)
{
    return table_file_text_at(file, table_file_position(file, column));
}

struct bytes table_file_text_at(const struct table_file *file, size_t position)
{
    struct bytes cell = bytes_trim(raw_cell_at(file, position));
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
    return table_file_add_line(file, table_file_line(file), error);
}

bool table_file_add_location(const struct table_file *file, struct error *error)
{
    return table_file_add_line(file, table_file_line(file), error);
}

/* Reports an empty cell. The message quotes the whole row, because the cause is often a row that
 * holds no data, such as a total. */
static bool refuse_empty(const struct table_file *file, size_t column, struct error *error)
{
    struct buffer row = {0};
    struct bytes text = table_row_text(file, &row);
    error_set(error, "missing %s in \"%.*s\"; fill it in, or remove the row if it is a total",
              file->columns[column].name, (int)text.len, (const char *)text.data);
    buffer_free(&row);
    return table_file_add_line(file, table_file_line(file), error);
}

/* Removes the guard from *id. A guard is an apostrophe that an export put in front of the text (see
 * cell.h). Returns true if there was a guard. The rest of the id must then be used exactly as it
 * is. */
static bool strip_guard(const struct table_file *file, struct bytes *id)
{
    bool guarded = file->form->guarded_ids && !file->is_json && cell_is_guarded(*id);
    if (guarded) {
        *id = bytes_of(id->data + 1, id->len - 1);
    }
    return guarded;
}

bool table_file_lacks_id(const struct table_file *file, size_t column)
{
    struct bytes cell = raw_cell(file, column);
    if (file->form->exact_ids || file->is_export) {
        return cell.len == 0;
    }
    cell = bytes_trim(cell);
    return cell.len == 0 || (!file->is_json && cell_is_null(cell));
}

bool table_file_check_encoding(const struct table_file *file, size_t column, struct error *error)
{
    struct bytes cell = raw_cell(file, column);
    return bytes_is_utf8(cell) || table_file_refuse(file, column, error, "is not valid UTF-8; %s",
                                                    encoding_advice(file->form->offered));
}

struct bytes table_file_free_text(const struct table_file *file, size_t column)
{
    struct bytes cell = raw_cell(file, column);
    bool was_guarded = strip_guard(file, &cell);
    return was_guarded || file->is_json ? cell : bytes_trim(cell);
}

/* Returns true if an id in a tab-separated file contains two consecutive backslashes. This is
 * ambiguous, because MySQL writes one backslash as two in this format, and other programs do
 * not. */
static bool has_ambiguous_backslash(const struct table_file *file, struct bytes id)
{
    return !file->is_json && file->header.separator == '\t' && !file->csv.has_escapes &&
           id.len > 1 && memmem(id.data, id.len, "\\\\", 2) != NULL;
}

/* Refuses an id that --exact-ids would accept. */
static bool refuse_inexact(const struct table_file *file, size_t column, struct error *error,
                           const char *why)
{
    remedies_add(file->form->offered, "exact-ids", NULL);
    return table_file_refuse(file, column, error, "%s", why);
}

/* If the cell is a formatted number in a workbook, sets *id to the text that the format displays,
 * such as P-00417 for 417. Returns false if it is unclear whether the id is the displayed text or
 * the stored number (see xlsx_format.h). */
static bool apply_format(const struct table_file *file, size_t column, struct bytes *id)
{
    struct xlsx_cell cell = workbook_cell(file, column);
    if (cell.format == NULL) {
        return true;
    }
    struct buffer *shown = &file->shown_ids[column];
    buffer_clear(shown);
    enum xlsx_id_form form = xlsx_format_id(cell.format, cell.number, shown);
    if (form == XLSX_ID_SHOWN) {
        *id = bytes_trim(buffer_bytes(shown));
    }
    return form != XLSX_ID_UNCLEAR;
}

/* Trims an id, and refuses it if a program may have altered it. */
static bool check_inexact_id(const struct table_file *file, size_t column, struct bytes *id,
                             struct error *error)
{
    struct bytes trimmed = bytes_trim(*id);
    if (file->is_json && trimmed.len < id->len) {
        return refuse_inexact(
            file, column, error,
            "has leading or trailing spaces; remove them, or use --exact-ids to keep them");
    }
    *id = trimmed;
    if (has_ambiguous_backslash(file, *id)) {
        return refuse_inexact(file, column, error,
                              "may contain an escaped backslash; export with mysql --raw, or "
                              "use --exact-ids to keep both backslashes");
    }
    if (workbook_cell(file, column).type == XLSX_DATE) {
        return refuse_inexact(file, column, error,
                              "looks like an id that was converted to a date; format the column "
                              "as text and enter it again, or use --exact-ids to accept it");
    }
    if (layout_is_platform(table_file_layout(file)) && cell_is_marked_digits(*id)) {
        *id = bytes_of(id->data + 1, id->len - 1); /* the platform added ' to keep leading zeros */
    }
    return true;
}

/* Appends the further parts of a SKU, each after a hyphen. Empty ones are left out. */
static void join_sku(const struct table_file *file, size_t column, struct bytes *id)
{
    struct buffer joined = {0};
    assert(id->data != NULL);
    buffer_append_bytes(&joined, *id);
    for (size_t i = 0; i < file->places.sku_part_count; i++) {
        struct bytes part = table_file_text_at(file, file->places.sku_parts[i]);
        if (part.len != 0) {
            buffer_append(&joined, "-", 1);
            buffer_append_bytes(&joined, part);
        }
    }
    buffer_free(&file->shown_ids[column]);
    file->shown_ids[column] = joined;
    *id = buffer_bytes(&joined);
}

size_t table_file_sku_cells(const struct table_file *file, size_t column,
                            struct bytes cells[SKU_CELLS_MAX])
{
    assert(file->places.sku_part_count < SKU_CELLS_MAX);
    cells[0] = table_file_text(file, column);
    for (size_t i = 0; i < file->places.sku_part_count; i++) {
        cells[1 + i] = table_file_text_at(file, file->places.sku_parts[i]);
    }
    return 1 + file->places.sku_part_count;
}

struct bytes table_file_row_name(const struct table_file *file, size_t column)
{
    struct bytes cells[SKU_CELLS_MAX];
    size_t count = table_file_sku_cells(file, column, cells);
    if (count == 1) {
        return cells[0];
    }
    struct buffer *name = &file->shown_ids[TABLE_FILE_COLUMNS_MAX];
    buffer_clear(name);
    for (size_t i = 0; i < count; i++) {
        buffer_append(name, "+", i > 0 ? 1 : 0);
        buffer_append_bytes(name, cells[i]);
    }
    return buffer_bytes(name);
}

bool table_file_id(const struct table_file *file, size_t column, struct bytes *id,
                   struct error *error)
{
    struct error why;
    *id = raw_cell(file, column);
    /* An exact id is taken as it is, without trimming or plausibility checks. The ids in a JSON
     * export are exact even without guards, because spreadsheet programs do not edit JSON files. */
    bool exact =
        strip_guard(file, id) || file->form->exact_ids || (file->is_json && file->is_export);
    if (table_file_lacks_id(file, column) || (!exact && bytes_trim(*id).len == 0)) {
        return refuse_empty(file, column, error);
    }
    if (!apply_format(file, column, id) && !exact) {
        return refuse_inexact(file, column, error,
                              "is shown differently in the workbook; format the column as text and "
                              "enter it again, or use --exact-ids to accept the stored number");
    }
    if (!exact && !check_inexact_id(file, column, id, error)) {
        return false;
    }
    if (file->places.sku_part_count != 0 && strcmp(file->columns[column].name, "sku") == 0 &&
        cell_id(*id, exact, &why)) {
        join_sku(file, column, id);
    }
    if (cell_id(*id, exact, &why)) {
        return true;
    }
    if (!table_file_check_encoding(file, column, error)) {
        return false;
    }
    /* ERROR_PRECONDITION means that cell_id would accept the id if it were exact. */
    return why.kind == ERROR_PRECONDITION ? refuse_inexact(file, column, error, why.text)
                                          : table_file_refuse(file, column, error, "%s", why.text);
}

enum decimal_mark table_file_decimal_mark(const struct table_file *file, size_t column)
{
    size_t position = table_file_position(file, column);
    /* A workbook or JSON number always has a decimal point. For a number stored as text, --decimal
     * decides, or else the other values of the column. */
    bool is_stored_number = workbook_cell(file, column).type == XLSX_NUMBER;
    if (file->is_json && position < file->json.count) {
        is_stored_number = !file->json.values[position].is_string;
    }
    if (is_stored_number) {
        return DECIMAL_POINT;
    }
    if (file->form->decimal_mark != DECIMAL_UNKNOWN || position == TABLE_NO_CELL) {
        return (enum decimal_mark)file->form->decimal_mark;
    }
    return file->decimal_marks[position];
}

bool table_file_number(const struct table_file *file, size_t column, int64_t min, int64_t max,
                       int64_t *number, struct error *error)
{
    struct error why;
    struct bytes cell = table_file_text(file, column);
    if (cell.len == 0) {
        return refuse_empty(file, column, error);
    }
    if (cell_number_with(cell, table_file_decimal_mark(file, column), min, max, number, &why)) {
        return true;
    }
    if (why.kind != ERROR_PRECONDITION) {
        return table_file_refuse(file, column, error, "%s", why.text);
    }
    /* ERROR_PRECONDITION means that the number is ambiguous, as 1.200 is. */
    remedies_add(file->form->offered, "decimal", "point");
    remedies_add(file->form->offered, "decimal", "comma");
    return table_file_refuse(
        file, column, error,
        "%s; name the file's decimal mark with --decimal point or --decimal comma", why.text);
}

bool table_file_shows_month(const struct table_file *file, size_t column)
{
    return workbook_cell(file, column).hides_day;
}

bool table_file_is_repeated(const struct table_file *file, size_t column)
{
    return workbook_cell(file, column).is_repeated;
}

bool table_file_quantity(const struct table_file *file, size_t column, int64_t min, int64_t max,
                         int64_t *number, struct error *error)
{
    if (table_file_is_repeated(file, column)) {
        remedies_add(file->form->offered, "skip-empty", NULL);
        return table_file_refuse(file, column, error,
                                 "is merged with the row above; give each row its own quantity, or "
                                 "use --skip-empty to read it only for the first row");
    }
    return table_file_number(file, column, min, max, number, error);
}

bool table_file_time(const struct table_file *file, size_t column, int64_t *time_ms,
                     struct error *error)
{
    struct error why;
    if (cell_time(table_file_text(file, column), time_ms, &why)) {
        return true;
    }
    if (why.kind != ERROR_PRECONDITION) {
        return table_file_refuse(file, column, error, "%s", why.text);
    }
    /* ERROR_PRECONDITION means that the order of day and month is ambiguous. */
    remedies_add(file->form->offered, "dates", "day-first");
    remedies_add(file->form->offered, "dates", "month-first");
    return table_file_refuse(file, column, error,
                             "%s, or use --dates day-first or --dates month-first", why.text);
}
