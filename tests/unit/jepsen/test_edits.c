/*
 * test_edits.c - orders that are edited, sold at once, called off and held for longer, on small
 * histories: what the witness and the checkers without a replay make of them.
 */
#include "../../lib/cmocka_test.h"

#include "history_words.h"
#include "text_history.h"

#define EDIT(process, order, quantity, id)                                                         \
    "{:type :invoke, :process " #process ", :f :reserve, :value {:order '" order                   \
    "', :lines [['A' " #quantity "]], :set-lines true, :request-id '" id "'}}\n"
#define SELL(process, order, quantity)                                                             \
    "{:type :invoke, :process " #process ", :f :deduct-now, :value {:order '" order                \
    "', :lines [['A' " #quantity "]]}}\n"
#define CANCEL(process, order, id)                                                                 \
    "{:type :invoke, :process " #process ", :f :cancel, :value {:order '" order                    \
    "', :request-id '" id "'}}\n"
#define EXTEND(process, order, ttl_ms, id)                                                         \
    "{:type :invoke, :process " #process ", :f :extend, :value {:order '" order                    \
    "', :ttl-ms " #ttl_ms ", :request-id '" id "'}}\n"
#define HELD(quantity) RESERVE(1, "o", quantity) OK(1, "reserve", 2, ", :state :active")
#define TOO_MUCH(requested, available)                                                             \
    ", :failed [['A' {:requested " #requested ", :available " #available                           \
    ", :reason :insufficient-stock}]]"

static void test_edited(void **state)
{
    (void)state;
    /* 5, 3, and 5 again */
    expect(check_witness, CHECK_VALID, NULL,
           SET_A(9) HELD(5) EDIT(1, "o", 3, "r1") OK(1, "reserve", 3, "") READ_A(0, 3, 9, 3, 1)
               EDIT(1, "o", 5, "r2") OK(1, "reserve", 4, "") READ_A(0, 4, 9, 5, 1)
                   READ_ORDER(1, "o", 4, "active", ":reserved 5"));
    /* There already; what the order holds is there for it. */
    expect(check_witness, CHECK_VALID, NULL,
           SET_A(9) HELD(5) EDIT(1, "o", 5, "r1") OK(1, "reserve", 3, ", :replayed true")
               EDIT(1, "o", 10, "r2")
                   REFUSED(1, "reserve", "insufficient-stock", 4, TOO_MUCH(10, 9)));
    expect(check_witness, CHECK_INVALID, "does not add up",
           SET_A(9) HELD(5) EDIT(1, "o", 6, "r2")
               REFUSED(1, "reserve", "insufficient-stock", 4, TOO_MUCH(6, 4)));
    expect(check_witness, CHECK_INVALID, "does not match the log before this read",
           SET_A(9) HELD(5) EDIT(1, "o", 3, "r1") OK(1, "reserve", 3, "")
               READ_ORDER(1, "o", 4, "active", ":reserved 5"));
    expect(check_witness, CHECK_INVALID, "must be order-released",
           SET_A(9) HELD(5) ACT(1, "release", "o") OK(1, "release", 3, ", :existed true")
               EDIT(1, "o", 3, "r1") OK(1, "reserve", 4, ", :state :active"));
}

/* The first attempt at "5" arrives when the order was told to have it, and has 3 by now. */
static void test_late_attempt(void **state)
{
    (void)state;
#define FIVE_THEN_THREE                                                                            \
    SET_A(9)                                                                                       \
    HELD(2)                                                                                        \
    EDIT(1, "o", 5, "r1")                                                                          \
    OK(1, "reserve", 3, ", :attempts 2") EDIT(1, "o", 3, "r2") OK(1, "reserve", 4, "")
    expect(check_witness, CHECK_VALID, NULL,
           FIVE_THEN_THREE READ_ORDER(1, "o", 6, "active", ":reserved 3"));
    expect(check_witness, CHECK_INVALID, "does not match the log before this read",
           FIVE_THEN_THREE READ_ORDER(1, "o", 6, "active", ":reserved 5"));
    /* Nobody knows what became of it: then it may. */
    expect(check_witness, CHECK_VALID, NULL,
           SET_A(9) HELD(2) EDIT(1, "o", 5, "r1") INFO(1, "reserve") EDIT(2, "o", 3, "r2")
               OK(2, "reserve", 4, "") READ_ORDER(2, "o", 6, "active", ":reserved 5"));
}

static void test_sold_at_once(void **state)
{
    (void)state;
#define SOLD SET_A(9) SELL(1, "o", 2) OK(1, "deduct-now", 2, ", :state :deducted")
    expect(check_witness, CHECK_VALID, NULL,
           SOLD READ_A(0, 2, 7, 0, 2) SELL(1, "o", 2) OK(1, "deduct-now", 3, ", :replayed true")
               SELL(1, "o", 1) REFUSED(1, "deduct-now", "order-deducted", 4, "")
                   ACT(1, "deduct", "o") OK(1, "deduct", 5, ", :replayed true"));
    expect(check_witness, CHECK_VALID, NULL,
           SET_A(9) HELD(2) SELL(1, "o", 2) REFUSED(1, "deduct-now", "order-conflict", 3, ""));
    expect(check_witness, CHECK_INVALID, "executed twice: the command",
           SOLD SELL(1, "o", 2) OK(1, "deduct-now", 3, ""));
    expect(check_witness, CHECK_INVALID, "does not add up", SOLD READ_A(0, 2, 9, 0, 1));
    expect(check_witness, CHECK_INVALID, "does not add up",
           SET_A(3) HELD(2) SELL(1, "p", 2) OK(1, "deduct-now", 3, ""));
    expect(check_acknowledged, CHECK_INVALID, "an acknowledged hold is lost",
           SOLD NO_ORDER(1, "o", 3));
    expect(check_acknowledged, CHECK_INVALID, "deduct is lost",
           SOLD READ_ORDER(1, "o", 3, "active", ":reserved 2"));
    expect(check_acknowledged, CHECK_INVALID, "executed twice",
           SOLD SELL(1, "o", 2) OK(1, "deduct-now", 3, ""));
    expect(check_conservation, CHECK_VALID, NULL, SOLD READ_A(0, 2, 7, 0, 2));
    expect(check_conservation, CHECK_INVALID, "sold is 7 to 7", SOLD READ_A(0, 2, 9, 0, 1));
    expect(check_oversell, CHECK_INVALID, "oversold",
           SET_A(3) HELD(2) SELL(1, "p", 2) OK(1, "deduct-now", 3, ""));
}

static void test_cancelled(void **state)
{
    (void)state;
#define SOLD_AND_CANCELLED(answer)                                                                 \
    SET_A(9)                                                                                       \
    HELD(2)                                                                                        \
    ACT(1, "deduct", "o")                                                                          \
    OK(1, "deduct", 3, "")                                                                         \
    CANCEL(1, "o", "r1") OK(1, "cancel", 4, ", :existed true, :state " answer)
    expect(check_witness, CHECK_VALID, NULL,
           SOLD_AND_CANCELLED(":returned") READ_A(0, 4, 9, 0, 3) CANCEL(1, "o", "r2")
               OK(1, "cancel", 5, ", :existed true, :replayed true, :state :returned"));
    expect(check_witness, CHECK_INVALID, "it must be ok, state returned",
           SOLD_AND_CANCELLED(":deducted"));
    expect(check_witness, CHECK_INVALID, "does not add up",
           SOLD_AND_CANCELLED(":returned") READ_A(0, 4, 7, 0, 2));
    /* It has overtaken the Reserve, which holds nothing any more. */
    expect(check_witness, CHECK_VALID, NULL,
           SET_A(9) CANCEL(1, "o", "r1") OK(1, "cancel", 2, ", :state :released") RESERVE(1, "o", 2)
               REFUSED(1, "reserve", "order-released", 3, ""));
#define CANCELLED                                                                                  \
    SET_A(9)                                                                                       \
    HELD(2) CANCEL(1, "o", "r1") OK(1, "cancel", 3, ", :existed true, :state :released")
    expect(check_acknowledged, CHECK_VALID, NULL,
           CANCELLED READ_ORDER(1, "o", 4, "released", ":reserved 2, :released 2"));
    expect(check_acknowledged, CHECK_INVALID, "cancel is lost",
           CANCELLED READ_ORDER(1, "o", 4, "active", ":reserved 2"));
    expect(check_acknowledged, CHECK_INVALID, "cancel is lost",
           CANCELLED READ_ORDER(1, "o", 4, "deducted", ":reserved 2, :deducted 2"));
}

/* Holds of a minute, and a look after two. */
static void test_extended(void **state)
{
    (void)state;
#define HELD_FOR_A_MINUTE                                                                          \
    SET_A(9)                                                                                       \
    "{:type :invoke, :process 1, :f :reserve, :value {:order 'o', :lines [['A' 2]], :ttl-ms "      \
    "60000}}\n" OK(1, "reserve", 2, "")
#define EXPIRED_AFTER_TWO                                                                          \
    "{:type :invoke, :process 1, :f :read-order, :value {:order 'o'}, :time 120000000000}\n"       \
    "{:type :ok, :process 1, :f :read-order, :value {:verdict :ok, :log-index 9, :state "          \
    ":expired, "                                                                                   \
    ":lines {'A' {:reserved 2, :expired 2}}}, :time 120000000001}\n"
    expect(check_witness, CHECK_VALID, NULL, HELD_FOR_A_MINUTE EXPIRED_AFTER_TWO);
    expect(check_witness, CHECK_VALID, NULL,
           HELD_FOR_A_MINUTE EXTEND(1, "o", 30000, "r1") OK(1, "extend", 3, ", :replayed true")
               EXPIRED_AFTER_TWO);
    expect(check_witness, CHECK_INVALID, "does not match the log before this read",
           HELD_FOR_A_MINUTE EXTEND(1, "o", 600000, "r1") OK(1, "extend", 3, "") EXPIRED_AFTER_TWO);
    expect(check_witness, CHECK_INVALID, "must be order-released",
           CANCELLED EXTEND(1, "o", 600000, "r2") OK(1, "extend", 4, ", :state :active"));
}

static void test_rows(void **state)
{
    (void)state;
#define ROW(index, op, change)                                                                     \
    "{:log-index " #index ", :sub 0, :op :" op ", " change ", :order 'o'} "
#define READ_ROWS(index, rows)                                                                     \
    "{:type :invoke, :process 1, :f :read-history, :value {:stock 'A'}}\n"                         \
    "{:type :ok, :process 1, :f :read-history, :value {:verdict :ok, :log-index " #index           \
    ", :rows [{:log-index 1, :sub 0, :op :set, :on-hand 9} " rows "]}}\n"
#define EDITED_TWICE                                                                               \
    SET_A(9)                                                                                       \
    HELD(5)                                                                                        \
    EDIT(1, "o", 3, "r1") OK(1, "reserve", 3, "") EDIT(1, "o", 4, "r2") OK(1, "reserve", 4, "")
#define THEIR_ROWS                                                                                 \
    ROW(2, "reserve", ":held 5") ROW(3, "release", ":held -2") ROW(4, "reserve", ":held 1")
    expect(check_rows, CHECK_VALID, NULL, EDITED_TWICE READ_ROWS(4, THEIR_ROWS));
    expect(check_set, CHECK_VALID, NULL, EDITED_TWICE READ_ROWS(4, THEIR_ROWS));
    expect(check_rows, CHECK_INVALID, "no acknowledged command explains",
           EDITED_TWICE READ_ROWS(5, THEIR_ROWS ROW(5, "reserve", ":held 1")));
    expect(check_rows, CHECK_VALID, NULL, SOLD READ_ROWS(2, ROW(2, "deduct", ":on-hand -2")));
    expect(check_rows, CHECK_INVALID, "missing from the stock history", SOLD READ_ROWS(2, ""));
    expect(check_rows, CHECK_VALID, NULL,
           SOLD CANCEL(1, "o", "r1") OK(1, "cancel", 3, "")
               READ_ROWS(3, ROW(2, "deduct", ":on-hand -2") ROW(3, "return", ":on-hand 2")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_edited),       cmocka_unit_test(test_late_attempt),
        cmocka_unit_test(test_sold_at_once), cmocka_unit_test(test_cancelled),
        cmocka_unit_test(test_extended),     cmocka_unit_test(test_rows),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
