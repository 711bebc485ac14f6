/*
 * table_fuzz.c - whatever a file holds is refused in one line, or is a table whose rows an export
 * writes so that they are read again as they were, as CSV and as JSON.
 *
 * The first byte of an input says what the user has told of the file.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "files/exported_cell.h"
#include "files/sheet.h"
#include "files/table_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct table_column columns[] = {
    {.name = "sku", .also = COLUMN_NAMES("stock_code", "item")},
    {.name = "on_hand"},
    {.name = "remark", .optional = true},
    {.name = NULL},
};

struct row {
    struct bytes sku;
    int64_t on_hand;
    struct bytes remark;
};

static void fail(const char *what, const struct error *error)
{
    fprintf(stderr, "%s: %s\n", what, error->text);
    abort();
}

/* People see it on a terminal. */
static void look_at(const struct error *error)
{
    if (strncmp(error->text, "FILE: ", 6) != 0 || strpbrk(error->text, "\r\n") != NULL) {
        fail("not a line that names the file", error);
    }
}

static bool read_row(const struct table_file *file, struct row *row, struct error *error)
{
    int64_t time_ms;
    if (!table_file_time(file, 2, &time_ms, error)) {
        look_at(error);
    }
    row->remark = table_file_free_text(file, 2);
    return table_file_id(file, 0, &row->sku, error) &&
           table_file_number(file, 1, 0, LIMIT_QUANTITY, &row->on_hand, error);
}

/* ---- from row to file, and back ---- */

static char *string_of(struct bytes text)
{
    char *string = memory_zalloc(text.len + 1);
    if (text.len > 0) {
        memcpy(string, text.data, text.len);
    }
    return string;
}

static struct bytes write_file(const struct row *row, bool as_json)
{
    static const char *const names[] = {"sku", "on_hand", "remark", "log_index", NULL};
    char *text;
    size_t len;
    FILE *out = open_memstream(&text, &len);
    struct sheet sheet;
    char *sku = string_of(row->sku);
    char *remark = string_of(row->remark);
    sheet_begin(&sheet, out, as_json, names);
    sheet_text(&sheet, sku);
    sheet_int(&sheet, row->on_hand);
    sheet_text(&sheet, remark);
    sheet_int(&sheet, 1);
    sheet_end(&sheet);
    fclose(out);
    free(sku);
    free(remark);
    return bytes_of(text, len);
}

static void go_round(const struct row *row, bool as_json)
{
    const struct table_form form = {.guarded_ids = true};
    struct bytes text = write_file(row, as_json);
    struct bytes left = text;
    struct error error = {.text = "another row"};
    struct row again;
    struct table_file *file =
        table_file_open_source(bytes_source, &left, "FILE", columns, &form, &error);
    if (file == NULL || table_file_next(file, &error) != TABLE_FILE_ROW ||
        !read_row(file, &again, &error) || !bytes_equal(row->sku, again.sku) ||
        row->on_hand != again.on_hand || !bytes_equal(row->remark, again.remark) ||
        table_file_next(file, &error) != TABLE_FILE_END) {
        fprintf(stderr, "%.*s\n", (int)text.len, (const char *)text.data);
        fail("our own file", &error);
    }
    table_file_close(file);
    free((void *)(uintptr_t)text.data);
}

/* If the text is valid in the column `exported`, checks that it is written as it was read. */
static void check_exported_cell(struct bytes text)
{
    struct buffer texts[2] = {{0}};
    struct buffer written = {0};
    struct exported_cell cell;
    struct exported_cell again;
    if (cell_is_exported(text) && exported_cell_parse(text, &texts[0], &cell)) {
        exported_cell_append(&written, &cell);
        bool is_same = exported_cell_parse(buffer_bytes(&written), &texts[1], &again) &&
                       bytes_equal(cell.sku, again.sku) && bytes_equal(cell.lot, again.lot) &&
                       bytes_equal(cell.name, again.name);
#define X(key) is_same = is_same && cell.key == again.key;
        EXPORTED_NUMBERS(X)
#undef X
        if (!is_same) {
            fail("the column exported", &(struct error){.text = "has other values"});
        }
    }
    buffer_free(&texts[0]);
    buffer_free(&texts[1]);
    buffer_free(&written);
}

/* ---- any file ---- */

static void take_rows(struct table_file *file)
{
    struct error error;
    struct row row;
    uint64_t line = 0;
    for (;;) {
        enum table_outcome outcome = table_file_next(file, &error);
        if (outcome == TABLE_FILE_END) {
            return;
        }
        if (outcome == TABLE_FILE_FAILED) {
            look_at(&error);
            return;
        }
        if (table_file_line(file) <= line) {
            error_set(&error, "line %llu", (unsigned long long)line);
            fail("not on a line of its own", &error);
        }
        line = table_file_line(file);
        if (outcome == TABLE_FILE_BAD_ROW || !read_row(file, &row, &error)) {
            look_at(&error);
        } else if (bytes_is_utf8(row.remark)) {
            go_round(&row, false);
            go_round(&row, true);
            check_exported_cell(row.remark);
        }
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return -1;
    }
    struct remedies offered = {0};
    struct id_table headings = {0};
    const struct table_form form = {.offered = &offered,
                                    .headings = &headings,
                                    .unquoted = (data[0] & 16) != 0,
                                    .decimal_mark = (data[0] >> 5) % 3,
                                    .exact_ids = (data[0] & 1) != 0,
                                    .guarded_ids = (data[0] & 2) != 0,
                                    .encoding = (data[0] & 4) != 0 ? "CP1252" : NULL,
                                    .columns = (data[0] & 8) != 0 ? "sku,on_hand,remark" : NULL};
    struct bytes left = bytes_of(data + 1, size - 1);
    struct error error;
    struct table_file *file =
        table_file_open_source(bytes_source, &left, "FILE", columns, &form, &error);
    if (file == NULL) {
        look_at(&error);
    } else {
        take_rows(file);
    }
    table_file_close(file);
    remedies_free(&offered);
    id_table_free(&headings);
    return 0;
}
