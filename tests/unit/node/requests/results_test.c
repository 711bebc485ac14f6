/*
 * The results of an entry are kept whole while they come, whatever moves meanwhile; what an entry
 * may name of failing lines is bounded.
 */
#include "cmocka_test.h"

#include <stdio.h>
#include <string.h>

#include "base/limits.h"
#include "ledger/results.h"

/* Each views memory that is gone with the next one, as the ledger's do. */
static void add(struct results *results, uint32_t number, uint32_t line_count)
{
    static struct ledger_failed_line lines[LIMIT_LINES];
    char sku[16];
    snprintf(sku, sizeof sku, "sku-%u", number);
    for (uint32_t i = 0; i < line_count; i++) {
        lines[i] = (struct ledger_failed_line){.sku = bytes_of_string(sku), .requested = i + 1};
    }
    const struct ledger_result result = {
        .verdict = LEDGER_INSUFFICIENT_STOCK,
        .log_position = number,
        .has_stock = true,
        .stock_sku = bytes_of_string(sku),
        .failed_lines = lines,
        .failed_line_count = line_count,
    };
    results_add(results, number, &result);
    memset(sku, 'x', sizeof sku);
}

static void they_are_kept_while_they_come(void **state)
{
    (void)state;
    struct results results = {0};
    for (int round = 0; round < 2; round++) {
        for (uint32_t i = 0; i < 1000; i++) {
            add(&results, i, i % 3);
        }
        results_settle(&results);
        assert_int_equal(results.count, 1000);
        for (uint32_t i = 0; i < 1000; i++) {
            const struct ledger_result *item = &results.items[i];
            char sku[16];
            snprintf(sku, sizeof sku, "sku-%u", i);
            assert_int_equal(item->log_position, i);
            assert_true(bytes_equal(item->stock_sku, bytes_of_string(sku)));
            assert_int_equal(item->failed_line_count, i % 3);
            for (uint32_t k = 0; k < item->failed_line_count; k++) {
                assert_true(bytes_equal(item->failed_lines[k].sku, bytes_of_string(sku)));
                assert_int_equal(item->failed_lines[k].requested, k + 1);
            }
        }
        results_clear(&results);
    }
    results_free(&results);
}

static void what_they_name_is_bounded(void **state)
{
    (void)state;
    struct results results = {0};
    for (uint32_t i = 0; i < 5; i++) {
        add(&results, i, LIMIT_LINES);
    }
    results_settle(&results);
    assert_int_equal(results.items[1].failed_line_count, LIMIT_LINES);
    assert_int_equal(results.items[4].failed_line_count, 1);
    assert_true(results.line_count <= LIMIT_ENTRY_FAILED_LINES + 5);
    results_free(&results);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(they_are_kept_while_they_come),
        cmocka_unit_test(what_they_name_is_bounded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
