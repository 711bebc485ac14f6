/*
 * test_backorders.c - orders that wait, on small histories: what the record of a stock must never
 * show, and what its reads must have in common with it.
 */
#include "../../lib/cmocka_test.h"

#include "history_words.h"
#include "text_history.h"

#define WAIT_FOR(process, order, quantity)                                                         \
    "{:type :invoke, :process " #process ", :f :reserve, :value {:order '" order                   \
    "', :lines [['A' " #quantity "]], :allow-backorder true}}\n"
#define READ_ROWS(index, rows)                                                                     \
    "{:type :invoke, :process 0, :f :read-history, :value {:stock 'A'}}\n"                         \
    "{:type :ok, :process 0, :f :read-history, :value {:verdict :ok, :log-index " #index           \
    ", :rows [" rows "]}}\n"
#define ROW(index, sub, op, changes, order)                                                        \
    "{:log-index " #index ", :sub " #sub ", :op :" op ", " changes ", :order '" order "'} "
#define SET_ROW(count) "{:log-index 1, :sub 0, :op :set, :on-hand " #count "} "
#define RECEIVED(index, sub, units)                                                                \
    "{:log-index " #index ", :sub " #sub ", :op :adjust, :on-hand " #units "} "
#define HELD(index, units, order)  ROW(index, 0, "reserve", ":held " #units, order)
#define WAITS(index, units, order) ROW(index, 1, "backorder", ":backordered " #units, order)
#define COVER(index, sub, units, order)                                                            \
    ROW(index, sub, "cover", ":held " #units ", :backordered -" #units, order)
#define GIVEN_BACK(index, changes, order) ROW(index, 0, "release", changes, order)
#define READ_WAITING(index, on_hand, reserved, waiting)                                            \
    "{:type :invoke, :process 0, :f :read-stock, :value {:stocks ['A']}}\n"                        \
    "{:type :ok, :process 0, :f :read-stock, :value {:verdict :ok, :log-index " #index             \
    ", :stocks {'A' {:on-hand " #on_hand ", :reserved " #reserved                                  \
    ", :version 1, :backordered " #waiting "}}}}\n"

/* `o` holds three and waits for two, `p` came later and waits for four. */
#define TWO_WAIT SET_ROW(3) HELD(2, 3, "o") WAITS(2, 2, "o") WAITS(3, 4, "p")

static void test_served(void **state)
{
    (void)state;
    expect(check_record, CHECK_VALID, NULL,
           READ_WAITING(3, 3, 3, 6) READ_WAITING(4, 8, 8, 1)
               READ_ROWS(4, TWO_WAIT RECEIVED(4, 0, 5) COVER(4, 1, 2, "o") COVER(4, 2, 3, "p")));
    expect(check_record, CHECK_INVALID, "cover at 4/1 p is filled before an older backorder: o",
           READ_ROWS(4, TWO_WAIT RECEIVED(4, 0, 4) COVER(4, 1, 4, "p")));
    expect(check_record, CHECK_INVALID,
           "5 units are available, but are not allocated to backorders",
           READ_WAITING(4, 8, 3, 6) READ_ROWS(4, TWO_WAIT RECEIVED(4, 0, 5)));
    expect(check_record, CHECK_INVALID, "takes units that backorders need",
           READ_ROWS(4, TWO_WAIT RECEIVED(4, 0, 5) HELD(4, 1, "q")));
    expect(check_record, CHECK_SKIPPED, NULL, READ_WAITING(3, 3, 3, 6));
}

/* The bug that this is all about. */
static void test_held_goods(void **state)
{
    (void)state;
    expect(check_record, CHECK_INVALID, "cover at 3/1 o takes units that orders hold",
           READ_ROWS(3, TWO_WAIT COVER(3, 1, 2, "o")));
    /* People may find that there is less, and nobody is given anything of it. */
    expect(check_record, CHECK_VALID, NULL,
           READ_ROWS(5, TWO_WAIT ROW(4, 0, "count", ":on-hand -2", "c") RECEIVED(5, 0, 1)));
    expect(check_record, CHECK_INVALID, "cover at 5/1 o takes units that orders hold",
           READ_ROWS(5, TWO_WAIT ROW(4, 0, "count", ":on-hand -2", "c") RECEIVED(5, 0, 1)
                            COVER(5, 1, 1, "o")));
    /* But the history says so. */
#define FOUND_LESS  TWO_WAIT ROW(4, 0, "count", ":on-hand -2", "c")
#define SAYS_SO     "{:log-index 4, :sub 1, :op :overcommitted} "
#define MADE_GOOD   "{:log-index 5, :sub 1, :op :made-good} "
#define MISSING_TWO READ_WAITING(4, 1, 3, 6)
    expect(check_record, CHECK_VALID, NULL, MISSING_TWO READ_ROWS(4, FOUND_LESS SAYS_SO));
    expect(check_record, CHECK_INVALID, "2 units that are missing; its history says that none are",
           MISSING_TWO READ_ROWS(4, FOUND_LESS));
    expect(check_record, CHECK_INVALID, "0 units that are missing; its history says that some are",
           READ_WAITING(5, 3, 3, 6) READ_ROWS(5, FOUND_LESS SAYS_SO RECEIVED(5, 0, 2)));
    expect(check_record, CHECK_VALID, NULL,
           READ_WAITING(5, 3, 3, 6) READ_ROWS(5, FOUND_LESS SAYS_SO RECEIVED(5, 0, 2) MADE_GOOD));
}

static void test_places(void **state)
{
    (void)state;
    /* Who wants more goes to the end. */
    expect(check_record, CHECK_VALID, NULL,
           READ_ROWS(5, TWO_WAIT WAITS(4, 1, "o") RECEIVED(5, 0, 4) COVER(5, 1, 4, "p")));
    expect(check_record, CHECK_INVALID, "an older backorder: p",
           READ_ROWS(5, TWO_WAIT WAITS(4, 1, "o") RECEIVED(5, 0, 4) COVER(5, 1, 3, "o")));
    /* Who takes over from another one has its place. */
#define CART_BECOMES_ORDER                                                                         \
    "{:type :invoke, :process 1, :f :reserve, :value {:order 'q', :lines [['A' 5]], "              \
    ":allow-backorder true, :replaces 'o'}}\n" OK(1, "reserve", 4, "")
#define REPLACED                                                                                   \
    TWO_WAIT GIVEN_BACK(4, ":held -3, :backordered -2", "o") ROW(4, 1, "reserve", ":held 3", "q")  \
        ROW(4, 2, "backorder", ":backordered 2", "q") RECEIVED(5, 0, 2)
    expect(check_record, CHECK_VALID, NULL,
           CART_BECOMES_ORDER READ_ROWS(5, REPLACED COVER(5, 1, 2, "q")));
    expect(check_record, CHECK_INVALID, "an older backorder: q",
           CART_BECOMES_ORDER READ_ROWS(5, REPLACED COVER(5, 1, 2, "p")));
}

static void test_closed(void **state)
{
    (void)state;
#define CANCELLED                                                                                  \
    WAIT_FOR(1, "o", 5) OK(1, "reserve", 2, "") ACT(1, "release", "o") OK(1, "release", 4, "")
    expect(check_record, CHECK_VALID, NULL,
           CANCELLED READ_ORDER(0, "o", 4, "released", ":reserved 5, :released 5") READ_ROWS(
               4, TWO_WAIT GIVEN_BACK(4, ":held -3, :backordered -2", "o") COVER(4, 1, 3, "p")));
    /* It gives back what it held, and waits on. */
    expect(check_record, CHECK_INVALID, "history adds up to 0, 2, 0",
           CANCELLED READ_ORDER(0, "o", 4, "released", ":reserved 5, :released 5")
               READ_ROWS(4, TWO_WAIT GIVEN_BACK(4, ":held -3", "o") COVER(4, 1, 2, "o") GIVEN_BACK(
                                4, ":held -2", "o") WAITS(4, 2, "o") COVER(4, 2, 1, "p")));
    expect(check_record, CHECK_INVALID, "a closed order waits for 2 units",
           CANCELLED READ_ORDER(0, "o", 4, "released", ":reserved 5, :released 3, :backordered 2")
               READ_ROWS(4, TWO_WAIT GIVEN_BACK(4, ":held -3", "o")));
}

static void test_reads(void **state)
{
    (void)state;
    expect(check_record, CHECK_INVALID, "read with 3 on hand, 2 held, 6 backordered",
           READ_WAITING(3, 3, 2, 6) READ_ROWS(3, TWO_WAIT));
    expect(check_record, CHECK_INVALID, "holding 3, waiting for 1, sold 0",
           READ_ORDER(0, "o", 3, "active", ":reserved 4, :backordered 1") READ_ROWS(3, TWO_WAIT));
    /* A unit is gone that nobody has bought. */
    expect(check_record, CHECK_INVALID, "sold 2; the stock's history adds up to 0, 0, 3",
           READ_ORDER(0, "o", 4, "deducted", ":reserved 2, :deducted 2") READ_ROWS(
               4, SET_ROW(3) HELD(2, 2, "o") ROW(4, 0, "deduct", ":on-hand -3, :held -2", "o")));
    /* Beyond what was read of its history. */
    expect(check_record, CHECK_VALID, NULL, READ_WAITING(4, 3, 2, 6) READ_ROWS(3, TWO_WAIT));
}

/* The others let such an order be. */
static void test_others(void **state)
{
    (void)state;
#define WAITING SET_A(3) WAIT_FOR(1, "o", 5) OK(1, "reserve", 2, "")
    expect(check_witness, CHECK_VALID, NULL,
           WAITING READ_WAITING(2, 3, 3, 2) ACT(1, "deduct", "o")
               REFUSED(1, "deduct", "insufficient-stock", 3, ", :state :active"));
    expect(check_witness, CHECK_INVALID, "the verdict is insufficient-stock",
           SET_A(9) RESERVE(1, "o", 5) OK(1, "reserve", 2, "") ACT(1, "deduct", "o")
               REFUSED(1, "deduct", "insufficient-stock", 3, ", :state :active"));
    expect(check_oversell, CHECK_VALID, NULL, WAITING READ_WAITING(2, 3, 3, 2));
    expect(check_conservation, CHECK_VALID, NULL, WAITING READ_WAITING(2, 3, 3, 2));
    expect(check_conservation, CHECK_INVALID, "set + received - sold",
           WAITING READ_WAITING(2, 4, 3, 2)
               READ_ORDER(0, "o", 2, "active", ":reserved 5, :backordered 2"));
    expect(check_rows, CHECK_VALID, NULL,
           WAITING READ_ROWS(4, SET_ROW(3) HELD(2, 3, "o") WAITS(2, 2, "o")));
    expect(check_rows, CHECK_INVALID, "a backorder at 2/1 that no acknowledged command explains",
           SET_A(3) RESERVE(1, "o", 5) OK(1, "reserve", 2, "")
               READ_ROWS(4, SET_ROW(3) HELD(2, 5, "o") WAITS(2, 2, "o")));
    expect(check_set, CHECK_VALID, NULL, WAITING READ_ROWS(4, WAITS(2, 5, "o")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_served), cmocka_unit_test(test_held_goods),
        cmocka_unit_test(test_places), cmocka_unit_test(test_closed),
        cmocka_unit_test(test_reads),  cmocka_unit_test(test_others),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
