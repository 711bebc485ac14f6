/*
 * sheet.c - writes rows as CSV or as JSON lines, one cell at a time. See sheet.h.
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

void sheet_end(struct sheet *sheet)
{
    assert(sheet->column == 0);
    buffer_free(&sheet->line);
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
    begin_cell(sheet);
    if (sheet->as_json) {
        json_put_uint(&sheet->json, value);
    } else {
        json_append_uint(&sheet->line, value);
    }
    end_cell(sheet);
}

void sheet_number(struct sheet *sheet, const char *digits)
{
    begin_cell(sheet);
    if (sheet->as_json) {
        json_put_digits(&sheet->json, digits);
    } else {
        buffer_append_bytes(&sheet->line, bytes_of_string(digits));
    }
    end_cell(sheet);
}

void sheet_none(struct sheet *sheet)
{
    if (sheet->as_json) {
        begin_row(sheet); /* no key, because the member is omitted */
    } else {
        begin_cell(sheet);
    }
    end_cell(sheet);
}

void sheet_time(struct sheet *sheet, int64_t time_ms)
{
    char text[TIME_TEXT_BYTES];
    if (time_ms == 0) {
        sheet_none(sheet);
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
