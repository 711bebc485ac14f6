/* reader_workbook.c - see reader_workbook.h. It works in memory, because a node may have no
 * writable directory for it, and because the node's limit on memory then covers it. */
#include "reader_workbook.h"

#include <inttypes.h>

#include "files/input_file.h"
#include "files/xlsx_writer.h"

constexpr size_t WORKBOOK_BYTES = 11 << 20; /* the node passes on 12 MiB */
constexpr size_t ROW_BYTES = 1 << 20;
constexpr size_t BLOCK_BYTES = 64 << 10;
constexpr size_t SUMMARY_ROWS = 4096;

static bool add_real(struct xlsx_grid *grid, const json_t *value, enum xlsx_number_style style)
{
    char digits[32];
    snprintf(digits, sizeof digits, "%.15g", json_number_value(value));
    xlsx_grid_number(grid, digits, style);
    return json_is_number(value);
}

static bool add_typed_cell(struct xlsx_grid *grid, const json_t *cell)
{
    const json_t *time = json_object_get(cell, "time");
    const json_t *date = json_object_get(cell, "date");
    const json_t *decimal = json_object_get(cell, "decimal");
    if (json_is_integer(time)) {
        xlsx_grid_time(grid, json_integer_value(time));
        return true;
    }
    if (json_is_string(date)) {
        xlsx_grid_date(grid, json_string_value(date));
        return true;
    }
    return decimal != nullptr ? add_real(grid, decimal, XLSX_DECIMAL)
                              : add_real(grid, json_object_get(cell, "percent"), XLSX_PERCENT);
}

static bool add_cell(struct xlsx_grid *grid, const json_t *cell)
{
    char digits[32];
    switch (json_typeof(cell)) {
    case JSON_NULL:
        xlsx_grid_blank(grid);
        return true;
    case JSON_STRING:
        xlsx_grid_text(grid, bytes_of_string(json_string_value(cell)));
        return true;
    case JSON_INTEGER:
        snprintf(digits, sizeof digits, "%" PRId64, (int64_t)json_integer_value(cell));
        xlsx_grid_number(grid, digits, XLSX_WHOLE);
        return true;
    case JSON_REAL:
        return add_real(grid, cell, XLSX_DECIMAL);
    default:
        return add_typed_cell(grid, cell);
    }
}

/* The first `headings` cells must be texts. */
static bool add_cells(struct xlsx_grid *grid, const json_t *row, size_t headings,
                      struct error *error)
{
    size_t count = json_array_size(row);
    bool good = count > 0 && count <= XLSX_GRID_COLUMNS;
    for (size_t i = 0; good && i < count; i++) {
        const json_t *cell = json_array_get(row, i);
        if (i >= headings) {
            good = add_cell(grid, cell);
        } else if (json_string_length(cell) > 0) {
            xlsx_grid_heading(grid, json_string_value(cell));
        } else {
            good = false;
        }
    }
    return good || error_set(error, "row %" PRIu64 " of the request is invalid", grid->rows + 1);
}

static bool add_summary(struct xlsx_grid *grid, const json_t *rows, struct error *error)
{
    if (json_array_size(rows) > SUMMARY_ROWS) {
        return error_set(error, "the summary exceeds the limit of %zu rows", SUMMARY_ROWS);
    }
    for (size_t i = 0; i < json_array_size(rows); i++) {
        if (!add_cells(grid, json_array_get(rows, i), 1, error)) {
            return false;
        }
        xlsx_grid_end_row(grid);
    }
    return true;
}

/* Adds the complete lines, and leaves the rest in `text`. */
static bool add_lines(struct xlsx_writer *writer, struct buffer *text, struct error *error)
{
    struct bytes rest = buffer_bytes(text);
    for (const uint8_t *end; (end = memchr(rest.data, '\n', rest.len)) != nullptr;) {
        size_t len = (size_t)(end - rest.data);
        json_t *row = json_loadb((const char *)rest.data, len, 0, nullptr);
        bool good = add_cells(&writer->table, row, writer->table.rows == 0 ? SIZE_MAX : 0, error);
        json_decref(row);
        if (!good) {
            return false;
        }
        xlsx_writer_end_row(writer);
        rest = bytes_of(end + 1, rest.len - len - 1);
    }
    memmove(text->data, rest.data, rest.len);
    text->len = rest.len;
    return rest.len <= ROW_BYTES || error_set(error, "a row exceeds the limit of 1 MiB");
}

static bool add_table(struct xlsx_writer *writer, struct error *error)
{
    struct buffer text = {};
    struct input_file *input = input_file_open("-", error);
    bool good = input != nullptr;
    for (long len = 1; good && len > 0;) {
        len = input_file_read(input, buffer_reserve(&text, BLOCK_BYTES), BLOCK_BYTES, error);
        text.len += len > 0 ? (size_t)len : 0;
        good = len >= 0 && add_lines(writer, &text, error);
    }
    if (good && (text.len > 0 || writer->table.rows == 0)) {
        good = error_set(error, "the request's rows are incomplete");
    }
    input_file_close(input);
    buffer_free(&text);
    return good;
}

static bool finish(struct xlsx_writer *writer, struct buffer *out, struct error *error)
{
    FILE *archive = fmemopen(buffer_reserve(out, WORKBOOK_BYTES), WORKBOOK_BYTES, "w");
    bool good = xlsx_writer_finish(writer, memory_require(archive, BUFSIZ), error);
    if (good) {
        out->len += (size_t)ftello(archive);
    } else if (error->kind != ERROR_ARGUMENT) { /* a stream in memory fails only if it is full */
        error_set(error, "the workbook exceeds the limit of %zu MiB", WORKBOOK_BYTES >> 20);
    }
    fclose(archive);
    return good;
}

bool reader_workbook_write(const json_t *summary, struct buffer *out, struct error *error)
{
    struct xlsx_writer writer;
    FILE *scratch = memory_require(fmemopen(nullptr, WORKBOOK_BYTES, "w+"), WORKBOOK_BYTES);
    xlsx_writer_begin(&writer, scratch);
    bool good = add_summary(&writer.summary, summary, error) && add_table(&writer, error) &&
                finish(&writer, out, error);
    xlsx_writer_free(&writer);
    fclose(scratch);
    return good;
}
