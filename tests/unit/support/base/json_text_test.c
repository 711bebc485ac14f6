/*
 * json_text_test.c - texts where room is short: what fits is whole, and valid JSON.
 */
#include "cmocka_test.h"

#include <stdio.h>

#include "base/json_text.h"

static void assert_cut(const char *text, size_t size, const char *expected, const char *left)
{
    char out[64];
    struct bytes rest = bytes_of_string(text);
    size_t len = json_write_text(out, size, &rest);
    assert_int_equal(len, strlen(expected));
    assert_memory_equal(out, expected, len);
    assert_true(bytes_equal(rest, bytes_of_string(left)));
}

static void test_cut(void **state)
{
    (void)state;
    assert_cut("", 2, "\"\"", "");
    assert_cut("TEAPOT", 2, "\"\"", "TEAPOT");
    assert_cut("TEAPOT", 7, "\"TEAPO\"", "T");
    assert_cut("TEAPOT", 8, "\"TEAPOT\"", "");
    assert_cut("a\nb", 4, "\"a\"", "\nb");
    assert_cut("a\nb", 5, "\"a\\n\"", "b");
    assert_cut("a\x01", 8, "\"a\"", "\x01");
    assert_cut("a\x01", 9, "\"a\\u0001\"", "");
    assert_cut("\xe4\xb8\xad\xe4\xb8\xad", 7, "\"\xe4\xb8\xad\"", "\xe4\xb8\xad");
    assert_cut("\xff\xff", 5, "\"\xef\xbf\xbd\"", "\xff");
    assert_cut("\xc2\x9b\xc2\x9b", 9, "\"\\u009b\"", "\xc2\x9b");
}

/* A terminal's control in one character, an end of a line for some programs, marks that turn the
 * rest of a line round; a joiner and an accent are parts of words. */
static void test_nothing_hidden_is_written(void **state)
{
    (void)state;
    assert_cut("\x1b[2J\x7f\"\\\xc2\x85\xe2\x80\xa8\xe2\x80\xae\xef\xbb\xbf", 64,
               "\"\\u001b[2J\\u007f\\\"\\\\\\u0085\\u2028\\u202e\\ufeff\"", "");
    assert_cut("a\xe2\x80\x8d\xcc\x81", 64, "\"a\xe2\x80\x8d\xcc\x81\"", "");
}

static void test_numbers(void **state)
{
    (void)state;
    struct buffer out = {0};
    json_append_uint(&out, 0);
    json_append_uint(&out, UINT64_MAX);
    json_append_int(&out, INT64_MIN);
    json_append_int(&out, 10);
    assert_true(bytes_equal(buffer_bytes(&out),
                            BYTES_LITERAL("018446744073709551615-922337203685477580810")));
    buffer_free(&out);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_cut),
        cmocka_unit_test(test_nothing_hidden_is_written),
        cmocka_unit_test(test_numbers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
