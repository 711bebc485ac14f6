/*
 * test_stock_sums.c - how much there is of a SKU in all warehouses, and how much can be promised.
 */
#include "fixture.h"

static const struct fixture_case cases[] = {
    {"a SKU in all its warehouses", "set A 10 => OK 10/0 v1\n"
                                    "set A@3 5 => OK 5/0 v1\n"
                                    "set A@4294967295 1 => OK 1/0 v1\n"
                                    "set AA 70 => OK 70/0 v1\n"
                                    "set A\x01 80 => OK 80/0 v1\n"
                                    "reserve o A=4 => OK ACTIVE\n"
                                    "sum A => 16/4 available=12 @1 10/4 @3 5/0 @4294967295 1/0\n"
                                    "sum AA => 70/0 available=70 @1 70/0\n"
                                    "sum AAA => absent\n"},
    {"what nobody can order is not available", "set A 10 => OK 10/0 v1\n"
                                               "set A@2 20 => OK 20/0 v1\n"
                                               "set A@3 30 => OK 30/0 v1\n"
                                               "policy A safety=4 => OK 10/0 v1 safety=4\n"
                                               "put 2 off => OK\n"
                                               "retire A@3 => OK 30/0 v1 retired\n"
                                               "sum A => 60/0 available=6 @1 10/0 @2 20/0 off "
                                               "@3 30/0\n"
                                               "put 2 on => OK\n"
                                               "sum A => 60/0 available=26 @1 10/0 @2 20/0 "
                                               "@3 30/0\n"},
    {"what is expected by then can be promised",
     "set A 10 => OK 10/0 v1\n"
     "reserve o A=9 => OK ACTIVE\n"
     "ship t A=5 to=1 outside expected=2d => OK\n"
     "ship u A=7 to=1 outside expected=2d => OK\n"
     "ship v A=20 to=1 outside expected=4d => OK\n"
     "sum A by=1d => 10/9 available=1 incoming=32 promise=1 @1 10/9 promise=1\n"
     "sum A by=2d => 10/9 available=1 incoming=32 promise=13 arriving=12 @1 10/9 promise=13 "
     "arriving=12\n"
     "sum A by=4d => 10/9 available=1 incoming=32 promise=33 arriving=32 @1 10/9 promise=33 "
     "arriving=32\n"
     "count I => 2\n"
     "receive t A=2 => OK\n"
     "recall u => OK\n"
     "sum A by=2d => 12/9 available=3 incoming=23 promise=6 arriving=3 @1 12/9 promise=6 "
     "arriving=3\n"
     "receive t => OK\n"
     "receive v => OK\n"
     "count I => 0\n"},
    {"nobody knows when what is late comes, or what has no date",
     "ship t A=5 to=1 outside expected=2d => OK\n"
     "ship u A=7 to=1 outside => OK\n"
     "sum A by=3d => 0/0 available=0 incoming=12 promise=5 arriving=5 undated=7 @1 0/0 promise=5 "
     "arriving=5 undated=7\n"
     "wait 2d\n"
     "sum A by=3d => 0/0 available=0 incoming=12 promise=5 arriving=5 undated=7 @1 0/0 promise=5 "
     "arriving=5 undated=7\n"
     "wait 1ms\n"
     "sum A by=3d => 0/0 available=0 incoming=12 promise=0 overdue=5 undated=7 @1 0/0 promise=0 "
     "overdue=5 undated=7\n"},
    {"units on their way are promised where they go to",
     "set A 10 => OK 10/0 v1\n"
     "set A@3 0 => OK 0/0 v1\n"
     "ship t A=6 to=3 expected=1h => OK\n"
     "sum A by=1h => 4/0 available=4 incoming=6 promise=10 arriving=6 @1 4/0 promise=4 @3 0/0 "
     "promise=6 arriving=6\n"},
    {"arrivals repay a shortfall before they can be promised",
     "set A 0 => OK 0/0 v1\n"
     "sell o A=4 force => OK DEDUCTED\n"
     "ship t A=10 to=1 outside expected=1h => OK\n"
     "sum A by=1h => 0/0 available=0 incoming=10 promise=6 arriving=10 @1 0/0 promise=6 "
     "arriving=10\n"},
    {"what arrives fills up what is kept back first",
     "ship t A=10 to=1 outside expected=1h => OK\n"
     "policy A safety=8 => OK 0/0 v1 safety=8 incoming=10\n"
     "sum A by=1h => 0/0 available=0 incoming=10 promise=2 arriving=10 @1 0/0 promise=2 "
     "arriving=10\n"
     "put 1 off => OK\n"
     "sum A by=1h => 0/0 available=0 incoming=10 promise=0 arriving=10 @1 0/0 off promise=0 "
     "arriving=10\n"
     "put 1 on => OK\n"
     "retire A => OK 0/0 v1 safety=8 incoming=10 retired\n"
     "sum A by=1h => 0/0 available=0 incoming=10 promise=0 arriving=10 @1 0/0 promise=0 "
     "arriving=10\n"},
    {"a batch that is refused expects nothing", "& ship t A=5 to=1 outside expected=1h => "
                                                "BATCH_REFUSED\n"
                                                "& adjust B 1 => SKU_NOT_FOUND\n"
                                                "batch\n"
                                                "count I => 0\n"
                                                "sum A by=1h => absent\n"},
};

/* Each place has its own, and what comes later is not told. */
static void arrivals_are_told_by_time(void **state)
{
    (void)state;
    struct fixture fixture;
    struct ledger_stock_sum sum;
    struct error error;
    const struct ledger_promise_time by = {FIXTURE_START_MS, FIXTURE_START_MS + 7200000};
    uint32_t most_records = 100;
    fixture_open(&fixture);
    fixture_run(&fixture, "ship t A=1 to=1 outside expected=2h => OK\n"
                          "ship u A=2 to=1 outside expected=1h => OK\n"
                          "ship v A=3 to=1 outside expected=3h => OK\n"
                          "ship w A=4 to=3 outside => OK\n"
                          "ship x A=5 to=3 outside expected=2h => OK\n"
                          "set A@2 1 => OK 1/0 v1\n");
    assert_true(ledger_sum_stock(fixture.ledger, TEXT("A"), &by, &most_records, &sum, &error));
    assert_int_equal(sum.place_count, 3);
    assert_int_equal(sum.places[0].arrival_count, 2);
    assert_int_equal(sum.places[0].arrivals[0].expected_ms, FIXTURE_START_MS + 3600000);
    assert_int_equal(sum.places[0].arrivals[0].quantity, 2);
    assert_int_equal(sum.places[0].arrivals[1].quantity, 1);
    assert_int_equal(sum.places[1].arrival_count, 0);
    assert_int_equal(sum.places[2].arrival_count, 2);
    assert_int_equal(sum.places[2].arrivals[0].expected_ms, 0);
    assert_int_equal(sum.places[2].arrivals[1].quantity, 5);
    fixture_close(&fixture);
}

/* As many records are read as the caller allows, over all of its questions. */
static void sums_are_bounded(void **state)
{
    (void)state;
    struct fixture fixture;
    struct ledger_stock_sum sum;
    struct error error;
    const struct ledger_promise_time by = {FIXTURE_START_MS, FIXTURE_START_MS};
    uint32_t most_records = 5;
    fixture_open(&fixture);
    fixture_run(&fixture, "set A 1 => OK 1/0 v1\n"
                          "set A@2 2 => OK 2/0 v1\n"
                          "ship t A=1 to=1 outside => OK\n");
    assert_true(ledger_sum_stock(fixture.ledger, TEXT("A"), &by, &most_records, &sum, &error));
    assert_int_equal(most_records, 2);
    assert_true(ledger_sum_stock(fixture.ledger, TEXT("A"), NULL, &most_records, &sum, &error));
    assert_int_equal(most_records, 0);
    assert_int_equal(sum.on_hand, 3);
    assert_false(ledger_sum_stock(fixture.ledger, TEXT("A"), NULL, &most_records, &sum, &error));
    assert_int_equal(error.kind, ERROR_ARGUMENT);
    assert_true(ledger_sum_stock(fixture.ledger, TEXT("B"), NULL, &most_records, &sum, &error));
    assert_int_equal(sum.place_count, 0);
    most_records = 2;
    assert_false(ledger_sum_stock(fixture.ledger, TEXT("A"), &by, &most_records, &sum, &error));
    assert_int_equal(error.kind, ERROR_ARGUMENT);
    fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest others[] = {cmocka_unit_test(arrivals_are_told_by_time),
                                        cmocka_unit_test(sums_are_bounded)};
    return fixture_run_cases("ledger/stock_sums", cases, sizeof cases / sizeof cases[0], others,
                             sizeof others / sizeof others[0]);
}
