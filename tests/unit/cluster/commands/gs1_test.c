/* gs1_test.c - GS1 barcodes and expiry dates. The argument is the path of tests/fixtures/gs1.json.
 */
#include "cmocka_test.h"

#include <jansson.h>

#include "commands/lots/gs1.h"
#include "files/cell_time.h"

static const char *text_of(const json_t *each, const char *key)
{
    const char *text = json_string_value(json_object_get(each, key));
    return text != NULL ? text : "";
}

static void check_case(const json_t *each, int year)
{
    struct gs1_code code;
    struct error error = {0};
    const char *expected = text_of(each, "error");
    bool is_valid = gs1_parse(text_of(each, "code"), year, &code, &error);
    if (is_valid != (*expected == '\0') || strstr(error.text, expected) == NULL) {
        fail_msg("%s: %s", text_of(each, "name"), is_valid ? "accepted" : error.text);
    }
    if (is_valid) {
        assert_string_equal(code.gtin, text_of(each, "gtin"));
        assert_string_equal(code.lot, text_of(each, "lot"));
        assert_string_equal(code.expires, text_of(each, "expires"));
        assert_string_equal(code.best_before, text_of(each, "best_before"));
    }
}

static void the_shared_cases_pass(void **state)
{
    json_t *file = json_load_file(*state, 0, NULL);
    const json_t *cases = json_object_get(file, "cases");
    assert_true(json_array_size(cases) > 0);
    for (size_t i = 0; i < json_array_size(cases); i++) {
        check_case(json_array_get(cases, i),
                   (int)json_integer_value(json_object_get(file, "year")));
    }
    json_decref(file);
}

static void a_date_ends_when_the_next_local_day_begins(void **state)
{
    (void)state;
    static const char *const cases[][4] = {
        {"UTC", "2028-02", "2028-02-29", "2028-03-01 00:00Z"},
        {"+14:00", "31.03.2027", "2027-03-31", "2027-03-31 10:00Z"},
        {"Europe/Berlin", "2024-03-31", "2024-03-31", "2024-03-31 22:00Z"},
        /* In Chile the clocks change at midnight: back in April, and forward in September. */
        {"America/Santiago", "2024-04-06", "2024-04-06", "2024-04-07 04:00Z"},
        {"America/Santiago", "2024-09-07", "2024-09-07", "2024-09-08 04:00Z"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct error error;
        struct expiry_date date;
        int64_t expected_ms;
        assert_true(cell_time_set_zone(cases[i][0], &error));
        assert_true(expiry_date_parse(bytes_of_string(cases[i][1]), &date, &error));
        assert_string_equal(date.text, cases[i][2]);
        assert_true(cell_time(bytes_of_string(cases[i][3]), &expected_ms, &error));
        assert_int_equal(date.ends_at_ms, expected_ms);
    }
}

static void invalid_dates_are_refused(void **state)
{
    (void)state;
    static const char *const texts[] = {"",           "2027-02-29", "2027-13",         "01/02/2027",
                                        "1969-12-31", "9999-12-31", "2027-03-31 10:00"};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        struct error error;
        struct expiry_date date;
        assert_false(expiry_date_parse(bytes_of_string(texts[i]), &date, &error));
    }
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_prestate(the_shared_cases_pass, argv[argc - 1]),
        cmocka_unit_test(a_date_ends_when_the_next_local_day_begins),
        cmocka_unit_test(invalid_dates_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
