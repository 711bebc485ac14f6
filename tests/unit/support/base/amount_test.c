/* Sizes and durations, as people write them. */
#include "cmocka_test.h"

#include "base/amount.h"

static void test_amounts(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        const struct amount_unit *units;
        uint64_t bare;
        uint64_t amount;
    } cases[] = {
        {"0", amount_ms, 1000, 0},
        {"90", amount_ms, 1000, 90000},
        {"500ms", amount_ms, 1000, 500},
        {"1h30m", amount_ms, 1000, 5400000},
        {"64MiB", amount_bytes, 1, 64 << 20},
        {"64 MiB", amount_bytes, 1, 64 << 20},
        {"65536", amount_bytes, 1, 65536},
        {"18446744073709551615", amount_bytes, 1, UINT64_MAX},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        uint64_t amount = 1;
        assert_true(amount_parse(cases[i].text, cases[i].units, cases[i].bare, &amount));
        assert_int_equal(amount, cases[i].amount);
    }
}

static void test_what_is_no_amount(void **state)
{
    (void)state;
    static const char *const wrong[] = {"",
                                        "MiB",
                                        "-1",
                                        "+1",
                                        "1.5MiB",
                                        "64MB",
                                        "64M",
                                        "64m",
                                        "1 ",
                                        " 1",
                                        "1MiB ",
                                        "1MiB512",
                                        "18446744073709551616",
                                        "17179869184GiB",
                                        "0x1",
                                        "1_0",
                                        "1,0",
                                        "1MiB 1B",
                                        "16777216TiB"};
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        uint64_t amount;
        if (amount_parse(wrong[i], amount_bytes, 1, &amount)) {
            fail_msg("\"%s\" is taken for %llu", wrong[i], (unsigned long long)amount);
        }
    }
}

static void test_printing(void **state)
{
    (void)state;
    static const struct {
        uint64_t amount;
        const struct amount_unit *units;
        const char *text;
    } cases[] = {{0, amount_ms, "0ms"},
                 {5400000, amount_ms, "90m"},
                 {1500, amount_ms, "1500ms"},
                 {UINT64_C(1) << 30, amount_bytes, "1GiB"},
                 {(1 << 20) + 1, amount_bytes, "1048577B"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[32];
        amount_print(cases[i].amount, cases[i].units, text, sizeof text);
        assert_string_equal(text, cases[i].text);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_amounts),
        cmocka_unit_test(test_what_is_no_amount),
        cmocka_unit_test(test_printing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
