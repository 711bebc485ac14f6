/* json_lines_test.c - a member keeps its value, however long the text of other members becomes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "files/json_lines.h"

static long read_text(void *user, void *into, size_t size, struct error *error)
{
    (void)error;
    struct bytes *rest = user;
    size_t len = rest->len < size ? rest->len : size;
    memcpy(into, rest->data, len);
    *rest = bytes_of(rest->data + len, rest->len - len);
    return (long)len;
}

static void a_number_after_a_long_array_of_fractions(void **state)
{
    (void)state;
    static struct json_lines lines;
    struct buffer text = {0};
    struct error error;
    buffer_printf(&text, "{\"weights\":[0.1");
    for (int i = 0; i < 15000; i++) {
        buffer_printf(&text, ",0.1"); /* is formatted as 0.10000000000000001 */
    }
    buffer_printf(&text, "],\"on_hand\":125}\n");
    struct bytes rest = buffer_bytes(&text);
    json_lines_open(&lines, read_text, &rest);
    assert_int_equal(json_lines_read(&lines, &error), JSON_LINE);
    assert_int_equal(lines.count, 2);
    assert_true(bytes_equal(lines.values[1].text, bytes_of_string("125")));
    json_lines_close(&lines);
    buffer_free(&text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_number_after_a_long_array_of_fractions)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
