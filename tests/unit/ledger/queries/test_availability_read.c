/* test_availability_read.c - the availability read while the sweep of lots is behind. */
#include "fixture.h"

#include <stdio.h>

#include "ledger/allocation.h"

enum { WAREHOUSES = LIMIT_POOL_WAREHOUSES };

static void recalled_units_are_unavailable_before_the_sweep_reaches_them(void **state)
{
    struct fixture fixture;
    struct pool_record pool = {0};
    char step[100];
    (void)state;
    fixture_open(&fixture);
    for (unsigned warehouse = 1; warehouse <= WAREHOUSES; warehouse++) {
        snprintf(step, sizeof step, "set A@%u 10 lots=L:10 => OK ...\n", warehouse);
        fixture_run(&fixture, step);
        pool.warehouses[pool.count++] = warehouse;
    }
    fixture_run(&fixture, "block A L000 => OK existed\n");

    struct stock_record last;
    struct error error;
    bool found;
    assert_true(ledger_get_stock(fixture.ledger, TEXT("A"), WAREHOUSES, &last, &found, &error));
    assert_int_equal(stock_available(&last), 10);

    struct availability_query query = {.warehouses = &pool};
    int64_t units;
    assert_true(ledger_get_availability(fixture.ledger, &query, TEXT("A"), &units, &found, &error));
    assert_int_equal(units, 9 * WAREHOUSES);

    query.lots_read = LIMIT_AVAILABILITY_LOTS;
    assert_false(
        ledger_get_availability(fixture.ledger, &query, TEXT("A"), &units, &found, &error));
    assert_int_equal(error.kind, ERROR_ARGUMENT);
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(recalled_units_are_unavailable_before_the_sweep_reaches_them)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
