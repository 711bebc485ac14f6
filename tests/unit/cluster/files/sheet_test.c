/*
 * sheet_test.c - what an export writes: rows that other programs read, no formula among them, and
 * every SKU the same again when an import reads them.
 */
#include "cmocka_test.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/random.h"
#include "files/output_file.h"
#include "files/sheet.h"
#include "files/table_file.h"
#include "memory_source.h"

static const char *const columns[] = {"sku", "on_hand", "time", NULL};

static void assert_sheet(bool as_json, const char *expected)
{
    char *text = NULL;
    size_t len = 0;
    struct sheet sheet;
    FILE *out = open_memstream(&text, &len);
    sheet_begin(&sheet, out, as_json, columns);
    sheet_text(&sheet, "a,\"b\"");
    sheet_int(&sheet, -5);
    sheet_time(&sheet, 1795160100125);
    sheet_text(&sheet, "=1+1");
    sheet_uint(&sheet, 6);
    sheet_time(&sheet, 0);
    sheet_end(&sheet);
    fclose(out);
    assert_string_equal(text, expected);
    free(text);
}

static void rows(void **state)
{
    (void)state;
    assert_sheet(false, "sku,on_hand,time\n\"a,\"\"b\"\"\",-5,2026-11-20T07:35:00.125Z\n"
                        "'=1+1,6,\n");
    assert_sheet(true,
                 "{\"sku\":\"a,\\\"b\\\"\",\"on_hand\":-5,\"time\":\"2026-11-20T07:35:00.125Z\"}\n"
                 "{\"sku\":\"=1+1\",\"on_hand\":6}\n");
}

static void write_row(struct sheet *sheet, const char *sku)
{
    sheet_text(sheet, sku);
    sheet_int(sheet, 1);
    sheet_time(sheet, 0);
    sheet_end(sheet);
}

static void write_csv(FILE *out, const char *sku)
{
    struct sheet sheet;
    sheet_begin(&sheet, out, false, columns);
    write_row(&sheet, sku);
}

static void write_workbook(FILE *out, const char *sku)
{
    struct sheet sheet;
    struct xlsx_writer writer;
    struct error error;
    FILE *scratch = fmemopen(nullptr, 4096, "w+");
    xlsx_writer_begin(&writer, scratch);
    sheet_begin_workbook(&sheet, &writer, columns);
    write_row(&sheet, sku);
    assert_true(xlsx_writer_finish(&writer, out, &error));
    xlsx_writer_free(&writer);
    fclose(scratch);
}

static void assert_comes_back(const char *sku, void (*write)(FILE *out, const char *sku))
{
    static const struct table_column read[] = {
        {.name = "sku"}, {.name = "on_hand"}, {.name = NULL}};
    const struct table_form form = {.guarded_ids = true};
    char content[8192];
    FILE *out = fmemopen(content, sizeof content, "w");
    write(out, sku);
    struct memory_source source = {bytes_of(content, (size_t)ftell(out)), 100};
    fclose(out);
    struct error error = {0};
    struct bytes id = {0};
    struct table_file *file =
        table_file_open_source(memory_source_read, &source, "x", read, &form, &error);
    if (file == NULL || table_file_next(file, &error) != TABLE_FILE_ROW ||
        !table_file_id(file, 0, &id, &error) || !bytes_equal(id, bytes_of_string(sku))) {
        fail_msg("\"%s\" comes back as \"%.*s\": %s", sku, (int)id.len, (const char *)id.data,
                 error.text);
    }
    table_file_close(file);
}

static void any_sku_comes_back(void **state)
{
    (void)state;
    static const char *const pieces[] = {"=",
                                         "+",
                                         "-",
                                         "@",
                                         "'",
                                         " ",
                                         ",",
                                         ";",
                                         "\t",
                                         "|",
                                         "0",
                                         "12.0",
                                         "\"",
                                         "a",
                                         "\xc3\xa9",
                                         "#N/A",
                                         "E+05",
                                         "\n",
                                         "\r\n",
                                         "\r",
                                         "\x1b",
                                         "\xef\xbc\x9d",
                                         "\xe1\x9a\x80",
                                         "\xc2\x9b",
                                         "sum"};
    struct random random = {7};
    for (int round = 0; round < 3000; round++) {
        char sku[64] = "";
        for (uint64_t count = 1 + random_next(&random) % 5; count > 0; count--) {
            strcat(sku, pieces[random_next(&random) % (sizeof pieces / sizeof *pieces)]);
        }
        assert_comes_back(sku, write_csv);
        if (round % 5 == 0) {
            assert_comes_back(sku, write_workbook);
        }
    }
}

static void a_workbook_keeps_what_xml_cannot_contain(void **)
{
    static const char *const skus[] = {"a\xef\xbf\xbf", "_x000D_", "_x0041\r", "<&>]]>", "_xFFFF_"};
    for (size_t i = 0; i < sizeof skus / sizeof *skus; i++) {
        assert_comes_back(skus[i], write_workbook);
    }
}

static void assert_has(struct xlsx_grid *grid, const char *xml)
{
    assert_non_null(memmem(grid->xml.data, grid->xml.len, xml, strlen(xml)));
    buffer_clear(&grid->xml);
}

static void what_a_number_or_a_date_cannot_hold_is_text(void **)
{
    struct xlsx_grid grid = {};
    xlsx_grid_number(&grid, "-999999999999999", XLSX_WHOLE);
    assert_has(&grid, "<v>-999999999999999</v>");
    xlsx_grid_number(&grid, "9007199254740991", XLSX_WHOLE);
    assert_has(&grid, ">9007199254740991</t>");
    xlsx_grid_date(&grid, "2026-12-31");
    assert_has(&grid, "<v>46387.0");
    xlsx_grid_date(&grid, "2026-02-30");
    assert_has(&grid, ">2026-02-30</t>");
    xlsx_grid_date(&grid, "1899-12-31");
    assert_has(&grid, ">1899-12-31</t>");
    xlsx_grid_time(&grid, INT64_MAX);
    assert_has(&grid, "</t>");
    xlsx_grid_text(&grid, BYTES_LITERAL("a\xff"));
    assert_has(&grid, "a\xef\xbf\xbd</t>");
    for (size_t i = 7; i < 26; i++) {
        xlsx_grid_blank(&grid);
    }
    xlsx_grid_number(&grid, "1", XLSX_WHOLE);
    assert_has(&grid, "<c r=\"AA1\"");
    xlsx_grid_free(&grid);
}

/* Returns the error of a workbook with this many rows, or "". */
static struct error finish_rows(uint64_t rows, FILE *scratch, FILE *out)
{
    struct xlsx_writer writer;
    struct error error = {};
    xlsx_writer_begin(&writer, scratch);
    xlsx_grid_heading(&writer.table, "sku");
    for (uint64_t i = 0; i < rows; i++) {
        xlsx_writer_end_row(&writer);
    }
    bool is_written = xlsx_writer_finish(&writer, out, &error);
    assert_true(is_written == (error.text[0] == '\0'));
    xlsx_writer_free(&writer);
    fclose(scratch);
    fclose(out);
    return error;
}

static void a_workbook_reports_its_limit_and_a_full_disk(void **)
{
    const struct error errors[] = {finish_rows(1048576, tmpfile(), tmpfile()),
                                   finish_rows(1048577, tmpfile(), tmpfile()),
                                   finish_rows(1, fopen("/dev/full", "w+"), tmpfile()),
                                   finish_rows(1, tmpfile(), fopen("/dev/full", "w"))};
    assert_string_equal(errors[0].text, "");
    assert_non_null(strstr(errors[1].text, "1,048,576 rows"));
    assert_non_null(strstr(errors[2].text, "No space left"));
    assert_non_null(strstr(errors[3].text, "No space left"));
}

static void assert_content(const char *path, const char *expected)
{
    char text[32] = "";
    FILE *file = fopen(path, "r");
    assert_non_null(file);
    assert_int_equal(fread(text, 1, sizeof text - 1, file), strlen(expected));
    assert_string_equal(text, expected);
    fclose(file);
}

static void a_file_is_there_when_it_is_complete(void **state)
{
    (void)state;
    char directory[] = "/tmp/holdfast-sheet-XXXXXX";
    char path[64];
    char link[64];
    struct output_file output;
    struct error error;
    assert_non_null(mkdtemp(directory));
    snprintf(path, sizeof path, "%s/file", directory);
    snprintf(link, sizeof link, "%s/link", directory);
    assert_int_equal(symlink(path, link), 0);

    assert_true(output_file_open(&output, path, &error));
    fputs("one", output.file);
    assert_int_equal(access(path, F_OK), -1);
    assert_true(output_file_finish(&output, &error));
    assert_content(path, "one");

    assert_true(output_file_open(&output, path, &error));
    fputs("two", output.file);
    output_file_abandon(&output);
    assert_content(path, "one");

    assert_true(output_file_open(&output, link, &error));
    fputs("three", output.file);
    assert_true(output_file_finish(&output, &error));
    assert_content(path, "three");

    /* A device stays one; a full disk is told. */
    assert_true(output_file_open(&output, "/dev/full", &error));
    fputs("four", output.file);
    assert_false(output_file_finish(&output, &error));
    assert_non_null(strstr(error.text, "/dev/full: No space left"));
    assert_int_equal(access("/dev/full", F_OK), 0);
    assert_false(output_file_open(&output, directory, &error));

    unlink(link);
    unlink(path);
    assert_int_equal(rmdir(directory), 0);
}

static void assert_error_after_failed_write(const char *later_text, const char *expected)
{
    struct output_file output;
    struct error error;
    assert_true(output_file_open(&output, "/dev/full", &error));
    fputs("lost", output.file);
    assert_int_equal(fflush(output.file), EOF);
    fputs(later_text, output.file);
    errno = EAGAIN;
    assert_false(output_file_finish(&output, &error));
    assert_non_null(strstr(error.text, expected));
}

static void a_failed_write_does_not_report_a_later_errno(void **state)
{
    (void)state;
    assert_error_after_failed_write("more", "No space left");
    assert_error_after_failed_write("", "a write failed");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rows),
        cmocka_unit_test(any_sku_comes_back),
        cmocka_unit_test(a_workbook_keeps_what_xml_cannot_contain),
        cmocka_unit_test(what_a_number_or_a_date_cannot_hold_is_text),
        cmocka_unit_test(a_workbook_reports_its_limit_and_a_full_disk),
        cmocka_unit_test(a_file_is_there_when_it_is_complete),
        cmocka_unit_test(a_failed_write_does_not_report_a_later_errno),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
