/*
 * sheet.c - writes rows as CSV, as JSON lines or into a workbook, one cell at a time. See sheet.h.
 */
#include "sheet.h"

#include <assert.h>

#include "base/json_text.h"
#include "cell.h"

static void write_line(struct sheet *sheet)
{
    buffer_append(&sheet->line, "\n", 1);
    fwrite(sheet->line.data, 1, sheet->line.len, sheet->out);
    buffer_clear(&sheet->line);
}

/* Appends a CSV field. The field is quoted if it contains a quote, a line break or any common
 * separator, or if it has leading or trailing spaces. */
static void append_field(struct buffer *line, struct bytes text)
{
    static const bool needs_quotes[UINT8_MAX + 1] = {[','] = true,  [';'] = true,  ['"'] = true,
                                                     ['\r'] = true, ['\n'] = true, ['\t'] = true,
                                                     ['|'] = true};
    bool is_plain = bytes_trim(text).len == text.len;
    for (size_t i = 0; i < text.len; i++) {
        is_plain &= !needs_quotes[text.data[i]];
    }
    if (is_plain) {
        buffer_append_bytes(line, text);
        return;
    }
    buffer_append(line, "\"", 1);
    for (size_t i = 0; i < text.len; i++) {
        if (text.data[i] == '"') {
            buffer_append(line, "\"", 1); /* a quote is doubled */
        }
        buffer_append(line, &text.data[i], 1);
    }
    buffer_append(line, "\"", 1);
}

void sheet_begin(struct sheet *sheet, FILE *out, bool as_json, const char *const *columns)
{
    *sheet = (struct sheet){.out = out, .as_json = as_json, .columns = columns};
    if (!as_json) {
        for (size_t i = 0; columns[i] != NULL; i++) {
            buffer_printf(&sheet->line, "%s%s", i > 0 ? "," : "", columns[i]);
        }
        write_line(sheet);
    }
}

void sheet_begin_workbook(struct sheet *sheet, struct xlsx_writer *workbook,
                          const char *const *columns)
{
    *sheet =
        (struct sheet){.out = workbook->deflated.file, .columns = columns, .workbook = workbook};
    for (size_t i = 0; columns[i] != nullptr; i++) {
        xlsx_grid_heading(&workbook->table, columns[i]);
    }
    xlsx_writer_end_row(workbook);
}

void sheet_begin_totals(struct sheet *sheet)
{
    assert(sheet->workbook != nullptr && sheet->column == 0);
    sheet->is_in_totals = true;
}

void sheet_end(struct sheet *sheet)
{
    assert(sheet->column == 0);
    buffer_free(&sheet->line);
}

/* ---- cells of a workbook ---- */

/* Returns the grid that takes the next cell. */
static struct xlsx_grid *begin_workbook_cell(struct sheet *sheet)
{
    if (!sheet->is_in_totals) {
        return &sheet->workbook->table;
    }
    xlsx_grid_heading(&sheet->workbook->summary, sheet->columns[sheet->column]);
    return &sheet->workbook->summary;
}

static void next_workbook_column(struct sheet *sheet)
{
    if (sheet->columns[++sheet->column] != nullptr) {
        return;
    }
    sheet->column = 0;
    if (sheet->is_in_totals) {
        xlsx_grid_end_row(&sheet->workbook->summary); /* an empty line */
    } else {
        xlsx_writer_end_row(sheet->workbook);
    }
}

static void end_workbook_cell(struct sheet *sheet)
{
    if (sheet->is_in_totals) {
        xlsx_grid_end_row(&sheet->workbook->summary);
    }
    next_workbook_column(sheet);
}

static void add_workbook_text(struct sheet *sheet, struct bytes text)
{
    if (text.len == 0 && sheet->is_in_totals) {
        next_workbook_column(sheet);
    } else {
        xlsx_grid_text(begin_workbook_cell(sheet), text);
        end_workbook_cell(sheet);
    }
}

static void add_workbook_number(struct sheet *sheet, const char *digits,
                                enum xlsx_number_style style)
{
    xlsx_grid_number(begin_workbook_cell(sheet), digits, style);
    end_workbook_cell(sheet);
}

/* Adds the whole number whose digits are in sheet->line. */
static void add_workbook_integer(struct sheet *sheet)
{
    buffer_append(&sheet->line, "", 1);
    add_workbook_number(sheet, (const char *)sheet->line.data, XLSX_WHOLE);
    buffer_clear(&sheet->line);
}

/* ---- cells ---- */

static inline void begin_row(struct sheet *sheet)
{
    if (sheet->as_json && sheet->column == 0) {
        sheet->json = json_into(&sheet->line);
        json_object_begin(&sheet->json);
    }
}

static inline void begin_cell(struct sheet *sheet)
{
    begin_row(sheet);
    if (sheet->as_json) {
        json_key(&sheet->json, sheet->columns[sheet->column]);
    } else if (sheet->column > 0) {
        buffer_append(&sheet->line, ",", 1);
    }
}

static inline void end_cell(struct sheet *sheet)
{
    sheet->column++;
    if (sheet->columns[sheet->column] == NULL) {
        if (sheet->as_json) {
            json_object_end(&sheet->json);
        }
        write_line(sheet);
        sheet->column = 0;
    }
}

void sheet_text(struct sheet *sheet, const char *text)
{
    if (sheet->workbook != nullptr) {
        add_workbook_text(sheet, bytes_of_string(text));
        return;
    }
    if (!sheet->as_json && (text == NULL || *text == '\0')) {
        sheet_none(sheet);
        return;
    }
    struct bytes cell = bytes_of_string(text);
    begin_cell(sheet);
    if (sheet->as_json) {
        json_put_text(&sheet->json, cell);
    } else if (cell_needs_guard(cell)) {
        /* A leading apostrophe (the guard) keeps a spreadsheet program from running the text as a
         * formula, and keeps an import from altering the text. */
        struct buffer guarded = {0};
        buffer_printf(&guarded, "'%s", text);
        append_field(&sheet->line, buffer_bytes(&guarded));
        buffer_free(&guarded);
    } else {
        append_field(&sheet->line, cell);
    }
    end_cell(sheet);
}

void sheet_int(struct sheet *sheet, int64_t value)
{
    if (sheet->workbook != nullptr) {
        json_append_int(&sheet->line, value);
        add_workbook_integer(sheet);
        return;
    }
    begin_cell(sheet);
    if (sheet->as_json) {
        json_put_int(&sheet->json, value);
    } else {
        json_append_int(&sheet->line, value);
    }
    end_cell(sheet);
}

void sheet_uint(struct sheet *sheet, uint64_t value)
{
    if (sheet->workbook != nullptr) {
        json_append_uint(&sheet->line, value);
        add_workbook_integer(sheet);
        return;
    }
    begin_cell(sheet);
    if (sheet->as_json) {
        json_put_uint(&sheet->json, value);
    } else {
        json_append_uint(&sheet->line, value);
    }
    end_cell(sheet);
}

static void add_number(struct sheet *sheet, const char *digits, enum xlsx_number_style style)
{
    if (sheet->workbook != nullptr) {
        add_workbook_number(sheet, digits, style);
        return;
    }
    begin_cell(sheet);
    if (sheet->as_json) {
        json_put_digits(&sheet->json, digits);
    } else {
        buffer_append_bytes(&sheet->line, bytes_of_string(digits));
    }
    end_cell(sheet);
}

void sheet_number(struct sheet *sheet, const char *digits)
{
    add_number(sheet, digits, XLSX_DECIMAL);
}

void sheet_rate(struct sheet *sheet, const char *digits)
{
    add_number(sheet, digits, XLSX_PERCENT);
}

void sheet_date(struct sheet *sheet, const char *date)
{
    if (sheet->workbook != nullptr) {
        xlsx_grid_date(begin_workbook_cell(sheet), date);
        end_workbook_cell(sheet);
    } else {
        sheet_text(sheet, date);
    }
}

void sheet_none(struct sheet *sheet)
{
    if (sheet->workbook != nullptr) {
        if (!sheet->is_in_totals) {
            xlsx_grid_blank(&sheet->workbook->table);
        }
        next_workbook_column(sheet);
        return;
    }
    if (sheet->as_json) {
        begin_row(sheet); /* no key, because the member is omitted */
    } else {
        begin_cell(sheet);
    }
    end_cell(sheet);
}

void sheet_time(struct sheet *sheet, int64_t time_ms)
{
    if (sheet->workbook != nullptr && time_ms != 0) {
        xlsx_grid_time(begin_workbook_cell(sheet), time_ms);
        end_workbook_cell(sheet);
    } else {
        sheet_exact_time(sheet, time_ms);
    }
}

void sheet_exact_time(struct sheet *sheet, int64_t time_ms)
{
    char text[TIME_TEXT_BYTES];
    if (time_ms == 0) {
        sheet_none(sheet);
        return;
    }
    if (sheet->workbook != nullptr) {
        add_workbook_text(sheet, bytes_of_string(time_text(time_ms, text)));
        return;
    }
    begin_cell(sheet);
    if (sheet->as_json) {
        json_put_text(&sheet->json, bytes_of_string(time_text(time_ms, text)));
    } else {
        buffer_append_bytes(&sheet->line, bytes_of_string(time_text(time_ms, text)));
    }
    end_cell(sheet);
}
