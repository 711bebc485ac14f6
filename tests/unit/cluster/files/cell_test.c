/* What a cell means, and what is refused because it could mean two things, or has lost something.
 */
#include "cmocka_test.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/limits.h"
#include "files/cell.h"
#include "files/cell_time.h"

static void names_of_columns(void **state)
{
    (void)state;
    static const char *const same[] = {"stock_code", "STOCK_CODE", " Stock Code ", "StockCode",
                                       "stock-code"};
    static const char *const others[] = {"",           "stock", "stock_code2",
                                         "stock_kode", "_",     "code_stock"};
    for (size_t i = 0; i < sizeof same / sizeof *same; i++) {
        assert_true(cell_is_name(bytes_of_string(same[i]), "stock_code"));
    }
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        assert_false(cell_is_name(bytes_of_string(others[i]), "stock_code"));
    }
}

static void numbers(void **state)
{
    (void)state;
    static const struct {
        const char *cell;
        int64_t number;
    } cases[] = {
        {"12", 12},
        {"-12", -12},
        {"+012", 12},
        {"\xe2\x88\x92"
         "12",
         -12}, /* the typographic minus */
        {"12.0", 12},
        {"12,00", 12},
        {"12345.000", 12345}, /* no thousands: they would come in threes */
        {"0.000", 0},
        {"1,200.00", 1200},
        {"1.200,00", 1200},
        {"1,234,567", 1234567},
        {"-1.234.567", -1234567},
        {"12,34,567", 1234567},
        {"1 000", 1000},
        {"1\u00a0500", 1500},
        {"1\u202f500,0", 1500},
        {"1'500", 1500},
        {"(2)", -2},
        {"2-", -2},
        {"'-2", -2},
        {"\uff11\uff16", 16},
        {"6E+00", 6},
        {"1.2E+01", 12},
        {"1.20e1", 12},
        {"-2.50E+02", -250},
        {"00000000000000000000000000000000000001", 1},
        {"9007199254740991", LIMIT_QUANTITY},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct error error = {0};
        int64_t number = -1;
        if (!cell_number(bytes_of_string(cases[i].cell), -LIMIT_QUANTITY, LIMIT_QUANTITY, &number,
                         &error)) {
            fail_msg("%s %s", cases[i].cell, error.text);
        }
        assert_int_equal(number, cases[i].number);
    }
}

static void what_is_no_number(void **state)
{
    (void)state;
    static const struct {
        const char *cell;
        const char *words;
    } cases[] = {
        {"six", "is not a whole number"},
        {"1.5", "is not a whole number"},
        {"1.", "is not a whole number"},
        {".5", "is not a whole number"},
        {"- 2", "is not a whole number"},
        {"(-2)", "is not a whole number"},
        {"-2-", "is not a whole number"},
        {"1 00", "is not a whole number"},
        {"1_000", "is not a whole number"},
        {"1234 567", "is not a whole number"},
        {"1,234,56", "is not a whole number"},
        {"1,234.567", "is not a whole number"},
        {"1.234,567.000", "is not a whole number"},
        {"NaN", "is not a whole number"},
        {"1.25E+01", "is not a whole number"},
        {"5E-1", "is not a whole number"},
        {"1E", "is not a whole number"},
        {"0x10", "is not a whole number"},
        {"1,000", "is ambiguous (1000 or 1.000)"},
        {"-12.500", "is ambiguous (12500 or 12.500)"},
        {"5.36E+05", "has lost digits"},
        {"1E+05", "has lost digits"},
        {"1E+99999999999999999999", "is not a whole number"},
        {"9007199254740992", "is not between -9007199254740991 and 9007199254740991"},
        {"99999999999999999999", "is not between"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct error error = {0};
        int64_t number;
        assert_false(cell_number(bytes_of_string(cases[i].cell), -LIMIT_QUANTITY, LIMIT_QUANTITY,
                                 &number, &error));
        if (strstr(error.text, cases[i].words) == NULL) {
            fail_msg("%s: \"%s\" does not say \"%s\"", cases[i].cell, error.text, cases[i].words);
        }
    }
}

static void ids(void **state)
{
    (void)state;
    struct error error;
    static const char *const good[] = {"85123A", "00427", "BANK CHARGES", "536366", "12E5", "1.5",
                                       "v1.0",   "1.00",  "\xc3\xa9",     "#1",     "-"};
    static const char *const changed[] = {
        "536366.0",   "5.36E+05",         "1,5E+10", "#NAME?", "#N/A",    "\\N", "'00417",
        "=\"00418\"", "4006381333931,00", "#NV",     "#WERT!", "Err:502", "####"};
    for (size_t i = 0; i < sizeof good / sizeof *good; i++) {
        assert_true(cell_id(bytes_of_string(good[i]), false, &error));
    }
    for (size_t i = 0; i < sizeof changed / sizeof *changed; i++) {
        assert_false(cell_id(bytes_of_string(changed[i]), false, &error));
        assert_true(cell_id(bytes_of_string(changed[i]), true, &error));
    }
    assert_false(cell_id(BYTES_LITERAL("caf\xe9"), true, &error));
    assert_non_null(strstr(error.text, "is not valid UTF-8"));
}

static void guards(void **state)
{
    (void)state;
    static const char *const needed[] = {"=1+1",
                                         "+49",
                                         "-5",
                                         "@a",
                                         " a",
                                         "a ",
                                         "536366.0",
                                         "'=x",
                                         "''=1+1",
                                         "'0012",
                                         "''0012",
                                         "#N/A",
                                         "-",
                                         "Total",
                                         ("\xef\xbc\x9d"
                                          "1")};
    static const char *const plain[] = {"", "A-5", "'tis", "'", "0012", "a=1", "#1"};
    for (size_t i = 0; i < sizeof needed / sizeof *needed; i++) {
        char guarded[32];
        snprintf(guarded, sizeof guarded, "'%s", needed[i]);
        assert_true(cell_needs_guard(bytes_of_string(needed[i])));
        assert_true(cell_is_guarded(bytes_of_string(guarded)));
    }
    for (size_t i = 0; i < sizeof plain / sizeof *plain; i++) {
        assert_false(cell_needs_guard(bytes_of_string(plain[i])));
        assert_false(cell_is_guarded(bytes_of_string(plain[i])));
    }
}

/* In a zone that is an hour ahead in winter, and two in summer. */
static void times(void **state)
{
    (void)state;
    static const struct {
        const char *cell;
        int64_t time_ms;
    } cases[] = {
        {"2026-11-20T07:35:00.125Z", 1795160100125},
        {"2026-11-20 07:35Z", 1795160100000},
        {"2026-11-20 08:35:00 +01:00", 1795160100000},
        {"2026-11-20t02:05:00,5-0530", 1795160100500},
        {"2026-11-20 09:35+02", 1795160100000},
        {"2026-11-20 08:35", 1795160100000},
        {"2026-07-01 02:00:00", 1782864000000},
        {"1795160100", 1795160100000},
        {"1795160100125", 1795160100125},
        {"2024-02-29 00:00 UTC", 1709164800000},
        {"2026/11/20 07:35Z", 1795160100000},
        {"2026.11.20 07:35Z", 1795160100000},
        {"20.11.2026 07:35:00Z", 1795160100000},
        {"2026-11-20 7:35Z", 1795160100000},
        {"1.7.2026 2:00", 1782864000000},
        {"2026/7/1 2:00", 1782864000000},
        {"11/20/2026 8:35", 1795160100000},
        {"20/11/2026 7:35 GMT", 1795160100000},
        {"20-11-2026 8:35:00 AM", 1795160100000},
        {"20 Nov 2026 8:35", 1795160100000},
        {"20-NOV-2026 8:35", 1795160100000},
        {"November 20, 2026, 8:35 am", 1795160100000},
        {"Jul 1 2026 12:00 AM Z", 1782864000000},
        {"6/30/2026 8:00 PM -04:00", 1782864000000},
    };
    static const char *const none[] = {
        "",
        "2026-11-20",
        "20.11.26 07:35",
        "2026.11-20 07:35",
        "2026.11-20 07:35",
        "13/20/2026 7:35",
        "20 No 2026 7:35",
        "2026-11-20 :35",
        "2026-11-20 7:5",
        "2026-11- 07:35",
        "7/1/2026 2:00",
        "1.7.2026 14:00 PM",
        "2026-11-31 07:35",
        "2026-02-29 07:35",
        "2026-13-01 07:35",
        "2026-00-01 07:35",
        "2026-11-20 24:35",
        "2026-11-20 07:60",
        "2026-11-20 07:35 CET",
        "2026-11-20 07:35+1",
        "2026-11-20 07:35+15:00",
        "2026-11-20 07:35:00.",
        "17951601001",
        "1.79516E+09",
        "2026-11-20 07:35:00.0000000000000000000000000000000000000000000000000000000000000Z",
    };
    struct error error;
    int64_t time_ms;
    setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
    tzset();
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_true(cell_time(bytes_of_string(cases[i].cell), &time_ms, &error));
        assert_int_equal(time_ms, cases[i].time_ms);
    }
    for (size_t i = 0; i < sizeof none / sizeof *none; i++) {
        if (cell_time(bytes_of_string(none[i]), &time_ms, &error)) {
            fail_msg("%s is taken", none[i]);
        }
    }
    cell_time_set_date_order(DATE_ORDER_MONTH_FIRST);
    assert_true(cell_time(BYTES_LITERAL("7/1/2026 2:00"), &time_ms, &error));
    assert_int_equal(time_ms, 1782864000000);
    assert_false(cell_time(BYTES_LITERAL("20/11/2026 2:00"), &time_ms, &error));
    cell_time_set_date_order(DATE_ORDER_DAY_FIRST);
    assert_true(cell_time(BYTES_LITERAL("1/7/2026 2:00"), &time_ms, &error));
    assert_int_equal(time_ms, 1782864000000);
    assert_true(cell_duration(BYTES_LITERAL("1h30m"), &time_ms, &error));
    assert_int_equal(time_ms, 5400000);
    assert_true(cell_duration(BYTES_LITERAL("90"), &time_ms, &error));
    assert_int_equal(time_ms, 90000);
    assert_false(cell_duration(BYTES_LITERAL("0"), &time_ms, &error));
    assert_false(cell_duration(BYTES_LITERAL("0:30:00"), &time_ms, &error));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(names_of_columns),
        cmocka_unit_test(numbers),
        cmocka_unit_test(what_is_no_number),
        cmocka_unit_test(ids),
        cmocka_unit_test(guards),
        cmocka_unit_test(times),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
