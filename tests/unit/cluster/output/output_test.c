/*
 * output_test.c - JSON escaping and form, tables, times, ids in order.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/id_table.h"
#include "output/json.h"
#include "output/readable.h"
#include "output/table.h"

static void assert_string_json(const char *text, size_t len, const char *expected)
{
    struct buffer out = {0};
    struct json json = json_into(&out);
    json_put_text(&json, bytes_of(text, len));
    buffer_append(&out, "", 1);
    assert_string_equal((const char *)out.data, expected);
    buffer_free(&out);
}

#define STRING_JSON(text, expected) assert_string_json(text, sizeof(text) - 1, expected)

static void strings_are_escaped(void **state)
{
    (void)state;
    STRING_JSON("", "\"\"");
    STRING_JSON("plain / text", "\"plain / text\"");
    STRING_JSON("a\"b\\c", "\"a\\\"b\\\\c\"");
    STRING_JSON("\b\f\n\r\t", "\"\\b\\f\\n\\r\\t\"");
    STRING_JSON("\0\x01\x1f\x7f", "\"\\u0000\\u0001\\u001f\\u007f\"");
    STRING_JSON("\xc3\xa9\xe2\x82\xac\xf0\x9f\x8d\x8e", "\"\xc3\xa9\xe2\x82\xac\xf0\x9f\x8d\x8e\"");
}

static void what_is_not_utf8_is_replaced(void **state)
{
    (void)state;
    STRING_JSON("a\xff"
                "b",
                "\"a\xef\xbf\xbd"
                "b\"");
    STRING_JSON("\xc3", "\"\xef\xbf\xbd\"");
    STRING_JSON("\xe2\x82"
                "x",
                "\"\xef\xbf\xbd\xef\xbf\xbdx\"");
    STRING_JSON("\xed\xa0\x80", "\"\xef\xbf\xbd\xef\xbf\xbd\xef\xbf\xbd\""); /* a surrogate */
    STRING_JSON("\xc0\x80", "\"\xef\xbf\xbd\xef\xbf\xbd\"");                 /* overlong */
}

static void levels_and_commas(void **state)
{
    (void)state;
    struct buffer out = {0};
    struct json json = json_into(&out);
    json_object_begin(&json);
    json_field_text(&json, "a", NULL);
    json_key(&json, "b");
    json_array_begin(&json);
    json_put_int(&json, INT64_MIN);
    json_put_uint(&json, UINT64_MAX);
    json_object_begin(&json);
    json_object_end(&json);
    json_array_begin(&json);
    json_array_end(&json);
    json_array_end(&json);
    json_field_bool(&json, "c", true);
    json_field_decimal(&json, "d", 1.5, 3);
    json_field_decimal(&json, "e", 9007199254740991.0, 0);
    json_object_end(&json);
    buffer_append(&out, "", 1);
    assert_string_equal((const char *)out.data,
                        "{\"a\":\"\",\"b\":[-9223372036854775808,18446744073709551615,{},[]],"
                        "\"c\":true,\"d\":1.500,\"e\":9007199254740991}");
    buffer_free(&out);
}

static void times_are_rfc_3339(void **state)
{
    (void)state;
    char text[TIME_TEXT_BYTES];
    assert_string_equal(time_text(0, text), "1970-01-01T00:00:00.000Z");
    assert_string_equal(time_text(INT64_C(1795160100125), text), "2026-11-20T07:35:00.125Z");
    assert_string_equal(time_text(-1, text), "1969-12-31T23:59:59.999Z");
    assert_string_equal(time_text(INT64_C(253402300799999), text), "9999-12-31T23:59:59.999Z");
    time_text(INT64_MAX, text); /* whatever it says, it says it within bounds */
    time_text(INT64_MIN, text);
}

static void tables_align_grow_and_hide_controls(void **state)
{
    (void)state;
    static const char *const headings[] = {"SKU", ">N", "WHY", NULL};
    char *text = NULL;
    size_t len = 0;
    FILE *out = tmpfile();
    struct table table;
    table_begin(&table, out, headings);
    table_text(&table, "\xc3\xa9");
    table_int(&table, -5);
    table_text(&table, "");
    table_text(&table, "long");
    table_uint(&table, 1234);
    table_text(&table, "\x1b[2J\xc2\x9b\xff");
    table_flush(&table);
    table_text(&table, "longer");
    table_int(&table, 1);
    table_text(&table, "x");
    table_end(&table);
    rewind(out);
    text = calloc(1, 4096);
    len = fread(text, 1, 4095, out);
    assert_true(len > 0);
    assert_string_equal(text, "SKU      N  WHY\n"
                              "\xc3\xa9       -5\n"
                              "long  1234  \\x1b[2J\\xc2\\x9b\\xff\n"
                              "longer     1  x\n");
    free(text);
    fclose(out);
}

static void columns_without_text_are_left_out(void **state)
{
    (void)state;
    static const char *const headings[] = {"SKU", "?>N", "?WHY", "END", NULL};
    static const char *const rows[] = {"a", "", "", "x", "b", "1", "", "x", "c", "", "late", "x"};
    char text[256] = "";
    FILE *out = tmpfile();
    struct table table;
    table_begin(&table, out, headings);
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        table_text(&table, rows[i]);
        if (i == 7) {
            table_flush(&table);
        }
    }
    table_end(&table);
    rewind(out);
    assert_true(fread(text, 1, sizeof text - 1, out) > 0);
    assert_string_equal(text, "SKU  N  END\n"
                              "a       x\n"
                              "b    1  x\n"
                              "SKU  N  WHY   END\n" /* once more, with what has come */
                              "c       late  x\n");
    fclose(out);
}

static void assert_rows(const char *const *headings, const char *const *cells, const char *shown)
{
    char text[2048] = "";
    FILE *out = tmpfile();
    struct table table;
    table_begin(&table, out, headings);
    for (; *cells != NULL; cells++) {
        table_text(&table, *cells);
    }
    table_end(&table);
    rewind(out);
    assert_true(fread(text, 1, sizeof text - 1, out) > 0);
    assert_string_equal(text, shown);
    fclose(out);
}

#define SIXTY  "123456789 123456789 123456789 123456789 123456789 123456789 "
#define INDENT "                                                              "

static void words_go_on_below(void **state)
{
    (void)state;
    setenv("COLUMNS", "80", 1);
    static const char *const headings[] = {"SKU", "~WHY", NULL};
    static const char sku[] = SIXTY "x";
    static const char longer[] = SIXTY "12345678";
    assert_rows(headings,
                (const char *[]){sku, "it fits the line", "y", "it does not fit the line", "z",
                                 "a-word-that-is-longer-than-that", NULL},
                "SKU                                                            WHY\n" SIXTY
                "x  it fits the line\n"
                "y" INDENT "it does not fit\n"
                " " INDENT "the line\n"
                "z\n"
                "    a-word-that-is-longer-than-that\n");
    /* Where little room is left, there is no column of a word in each line. */
    assert_rows(headings, (const char *[]){longer, "all of it", "y", "all of it and more", NULL},
                "SKU                                                                   WHY\n" SIXTY
                "12345678  all of it\n"
                "y\n"
                "    all of it and more\n");
}

/* The last test: there is no way back. */
static void a_wide_table_has_all(void **state)
{
    (void)state;
    static const char *const headings[] = {"SKU", "+BY", "+?>FOR", "~WHY", NULL};
    static const char *const cells[] = {SIXTY, "ann", "1", "it does not fit the line", NULL};
    static const char *const none[] = {"x", "ann", "", "", NULL};
    assert_rows(headings, none, "SKU  WHY\nx\n");
    table_widen();
    assert_rows(headings, none, "SKU  BY   WHY\nx    ann\n");
    assert_rows(headings, cells,
                "SKU                                                             BY   FOR  WHY\n"
                "\"" SIXTY "\"  ann    1  it does not fit the line\n");
}

static void assert_name(const char *name, const char *shown)
{
    struct buffer out = {0};
    append_name(&out, bytes_of_string(name));
    buffer_append(&out, "", 1);
    assert_string_equal((const char *)out.data, shown);
    buffer_free(&out);
}

static void names_are_what_they_seem(void **state)
{
    (void)state;
    assert_name("apple pie", "apple pie");
    assert_name("", "");
    assert_name(" apple", "\" apple\"");
    assert_name("apple ", "\"apple \"");
    assert_name("apple\xc2\xa0", "\"apple\xc2\xa0\""); /* a blank that binds */
    assert_name("\xe3\x80\x80x", "\"\xe3\x80\x80x\""); /* a wide one */
    assert_name("\"a\" ", "\"\\\"a\\\" \"");           /* quotes of its own */
    assert_name("\"a\"", "\"\\\"a\\\"\"");
    assert_name("12\" plate", "12\" plate");
    assert_name("a\xe2\x80\x8b", "\"a\\xe2\\x80\\x8b\"");   /* no width at all */
    assert_name("\xef\xbb\xbfid", "\"\\xef\\xbb\\xbfid\""); /* what Excel begins with */
    assert_name("a\xe2\x80\xae"
                "b",
                "a\\xe2\\x80\\xaeb"); /* from here right to left */
    assert_name("\xd9\x85\xe2\x80\x8c\xd9\x86", "\xd9\x85\xe2\x80\x8c\xd9\x86"); /* a joiner */
    assert_name("\xff ", "\"\\xff \"");
}

static void wide_characters_take_two_columns(void **state)
{
    (void)state;
    static const char *const headings[] = {"SKU", ">N", NULL};
    char text[256] = "";
    FILE *out = tmpfile();
    struct table table;
    table_begin(&table, out, headings);
    table_text(&table, "\xe8\x8c\xb6\xe5\xa3\xb6"); /* two characters, four columns */
    table_int(&table, 1234567);
    table_text(&table, "e\xcc\x81te"); /* an accent on the e */
    table_uint(&table, 1234567);
    table_text(&table, "x");
    table_change(&table, 1000);
    table_text(&table, "y");
    table_change(&table, 0);
    table_text(&table, "z");
    table_change(&table, -1000);
    table_end(&table);
    rewind(out);
    assert_true(fread(text, 1, sizeof text - 1, out) > 0);
    assert_string_equal(text, "SKU           N\n"
                              "\xe8\x8c\xb6\xe5\xa3\xb6  1,234,567\n"
                              "e\xcc\x81te     1234567\n"
                              "x        +1,000\n"
                              "y\n"
                              "z        -1,000\n");
    fclose(out);
}

static void numbers_and_times_for_people(void **state)
{
    (void)state;
    char text[READABLE_BYTES];
    assert_string_equal(readable_number(0, text), "0");
    assert_string_equal(readable_number(999, text), "999");
    assert_string_equal(readable_number(-1000, text), "-1,000");
    assert_string_equal(readable_number(-100, text), "-100");
    assert_string_equal(readable_number(INT64_MIN, text), "-9,223,372,036,854,775,808");
    assert_string_equal(readable_size(1023, text), "1023 B");
    assert_string_equal(readable_size(UINT64_C(79671000000), text), "74.2 GiB");
    static const struct {
        const char *zone;
        const char *time;
    } zones[] = {{"UTC", "2026-11-20 07:35:00 +00:00"},
                 {"CET-1", "2026-11-20 08:35:00 +01:00"},
                 {"NST3:30", "2026-11-20 04:05:00 -03:30"}};
    for (size_t i = 0; i < sizeof zones / sizeof *zones; i++) {
        setenv("TZ", zones[i].zone, 1);
        tzset();
        assert_string_equal(readable_time(INT64_C(1795160100125), text), zones[i].time);
    }
    readable_time(INT64_MAX, text); /* whatever it says, it says it within bounds */
    readable_time(INT64_MIN, text);
}

static void ids_are_numbered_as_they_come(void **state)
{
    (void)state;
    struct id_table table = {0};
    char id[16];
    for (uint32_t round = 0; round < 2; round++) {
        for (uint32_t i = 0; i < 10000; i++) {
            int len = snprintf(id, sizeof id, "id-%u", i);
            assert_int_equal(id_table_add(&table, bytes_of(id, (size_t)len)), i);
        }
    }
    assert_int_equal(table.count, 10000);
    assert_string_equal(id_table_text(&table, 9999), "id-9999");
    id_table_free(&table);
}

int main(void)
{
    setlocale(LC_CTYPE, "C.UTF-8");
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(strings_are_escaped),
        cmocka_unit_test(what_is_not_utf8_is_replaced),
        cmocka_unit_test(levels_and_commas),
        cmocka_unit_test(times_are_rfc_3339),
        cmocka_unit_test(tables_align_grow_and_hide_controls),
        cmocka_unit_test(columns_without_text_are_left_out),
        cmocka_unit_test(names_are_what_they_seem),
        cmocka_unit_test(wide_characters_take_two_columns),
        cmocka_unit_test(numbers_and_times_for_people),
        cmocka_unit_test(ids_are_numbered_as_they_come),
        cmocka_unit_test(words_go_on_below),
        cmocka_unit_test(a_wide_table_has_all),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
