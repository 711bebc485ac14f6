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
    static const struct table_column read[] = {
        {.name = "sku"}, {.name = "on_hand"}, {.name = NULL}};
    const struct table_form form = {.guarded_ids = true};
    struct random random = {7};
    for (int round = 0; round < 3000; round++) {
        char sku[64] = "";
        for (uint64_t count = 1 + random_next(&random) % 5; count > 0; count--) {
            strcat(sku, pieces[random_next(&random) % (sizeof pieces / sizeof *pieces)]);
        }
        char *text = NULL;
        size_t len = 0;
        struct sheet sheet;
        FILE *out = open_memstream(&text, &len);
        sheet_begin(&sheet, out, false, columns);
        sheet_text(&sheet, sku);
        sheet_int(&sheet, 1);
        sheet_time(&sheet, 0);
        sheet_end(&sheet);
        fclose(out);
        struct memory_source source = {bytes_of(text, len), 100};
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
        free(text);
    }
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
        cmocka_unit_test(a_file_is_there_when_it_is_complete),
        cmocka_unit_test(a_failed_write_does_not_report_a_later_errno),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
