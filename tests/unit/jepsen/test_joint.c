/*
 * test_joint.c - commands that belong together: those of an atomic Execute, and those that name a
 * second order, or leave it to the ledger where their lines come from. On small histories.
 */
#include "../../lib/cmocka_test.h"

#include "history_words.h"
#include "text_history.h"

/* `B`, at index 2, and `A` in warehouse 2, at index 3. */
#define SET(stock, index, count)                                                                   \
    "{:type :invoke, :process 0, :f :set-stock, :value {:stock " stock ", :on-hand " #count        \
    ", :request-id 'set-" #index "'}}\n"                                                           \
    "{:type :ok, :process 0, :f :set-stock, :value {:verdict :ok, :log-index " #index              \
    ", :log-position 0}}\n"
#define ALL_SET SET_A(9) SET("'B'", 2, 1) SET("['A' 2]", 3, 4)
#define TOO_MUCH(stock, requested, available)                                                      \
    ", :failed [[" stock " {:requested " #requested ", :available " #available                     \
    ", :reason :insufficient-stock}]]"

/* ---- an atomic Execute: o has one of A, p one or more of B ---- */

#define PART(process, order, line, part)                                                           \
    "{:type :invoke, :process " #process ", :f :reserve, :value {:order '" order                   \
    "', :lines [[" line "]], :request-id 'b/" #part "', :batch 'b'}}\n"
#define TOLD(process, index, position, rest)                                                       \
    "{:type :ok, :process " #process ", :f :reserve, :value {:verdict :ok, :log-index " #index     \
    ", :log-position " #position rest "}}\n"
#define NOT_TOLD(process, verdict, index, position, rest)                                          \
    "{:type :fail, :process " #process ", :f :reserve, :value {:verdict :" verdict                 \
    ", :log-index " #index ", :log-position " #position rest "}}\n"
#define READ_TWO(process, index, of_a, of_b)                                                       \
    "{:type :invoke, :process " #process ", :f :read-stock, :value {:stocks ['A' 'B']}}\n"         \
    "{:type :ok, :process " #process ", :f :read-stock, :value {:verdict :ok, :log-index " #index  \
    ", :stocks {'A' {:on-hand 9, :reserved " #of_a                                                 \
    ", :version 1}, 'B' {:on-hand 1, :reserved " #of_b ", :version 1}}}}\n"
#define BOTH(quantity) ALL_SET PART(1, "o", "'A' 1", 0) PART(2, "p", "'B' " #quantity, 1)
#define DONE           TOLD(1, 4, 0, "") TOLD(2, 4, 1, "")
#define REFUSED_BOTH                                                                               \
    NOT_TOLD(1, "batch-refused", 4, 0, "")                                                         \
    NOT_TOLD(2, "insufficient-stock", 4, 1, TOO_MUCH("'B'", 2, 1))

static void test_batch(void **state)
{
    (void)state;
    expect(check_witness, CHECK_VALID, NULL, BOTH(1) DONE READ_TWO(0, 4, 1, 1));
    expect(check_batches, CHECK_VALID, NULL, BOTH(1) DONE);
    expect(check_witness, CHECK_INVALID, "does not add up", BOTH(1) DONE READ_TWO(0, 4, 1, 0));
    expect(check_witness, CHECK_VALID, NULL, BOTH(2) REFUSED_BOTH READ_TWO(0, 4, 0, 0));
    expect(check_batches, CHECK_VALID, NULL, BOTH(2) REFUSED_BOTH);
    /* What was done before the refusal stays. */
    expect(check_witness, CHECK_INVALID, "does not add up",
           BOTH(2) REFUSED_BOTH READ_TWO(0, 4, 1, 0));
    expect(check_batches, CHECK_INVALID, "1 of a batch's 2 commands were executed",
           BOTH(2) TOLD(1, 4, 0, "")
               NOT_TOLD(2, "insufficient-stock", 4, 1, TOO_MUCH("'B'", 2, 1)));
    expect(check_batches, CHECK_INVALID, "0 of its commands give a reason",
           BOTH(2) NOT_TOLD(1, "batch-refused", 4, 0, "") NOT_TOLD(2, "batch-refused", 4, 1, ""));
}

/* Under its request id a batch is told again what became of it, whatever the orders are by now. */
static void test_batch_again(void **state)
{
    (void)state;
#define AGAIN    PART(1, "o", "'A' 1", 0) PART(2, "p", "'B' 1", 1)
#define RELEASED BOTH(1) DONE ACT(3, "release", "o") OK(3, "release", 5, ", :existed true")
    expect(check_witness, CHECK_VALID, NULL,
           RELEASED AGAIN TOLD(1, 6, 0, ", :replayed true") TOLD(2, 6, 1, ", :replayed true")
               READ_TWO(0, 6, 0, 1));
    expect(check_witness, CHECK_INVALID, "executed twice",
           RELEASED AGAIN TOLD(1, 6, 0, "") TOLD(2, 6, 1, ", :replayed true"));
}

/* Nobody was answered: the histories of the stocks tell. */
static void test_batch_in_halves(void **state)
{
    (void)state;
#define LOST BOTH(1) INFO(1, "reserve") INFO(2, "reserve")
#define ROWS(stock, row)                                                                           \
    "{:type :invoke, :process 0, :f :read-history, :value {:stock " stock "}}\n"                   \
    "{:type :ok, :process 0, :f :read-history, :value {:verdict :ok, :log-index 9, :rows [" row    \
    "]}}\n"
#define HELD(index, order)                                                                         \
    "{:log-index " #index ", :sub 0, :op :reserve, :held 1, :order '" order "'}"
    expect(check_batches, CHECK_VALID, NULL, LOST ROWS("'A'", "") ROWS("'B'", ""));
    expect(check_batches, CHECK_VALID, NULL,
           LOST ROWS("'A'", HELD(5, "o")) ROWS("'B'", HELD(5, "p")));
    expect(check_batches, CHECK_INVALID, "batch is not atomic",
           LOST ROWS("'A'", HELD(5, "o")) ROWS("'B'", ""));
    expect(check_batches, CHECK_INVALID, "batch is not atomic",
           LOST ROWS("'A'", HELD(5, "o")) ROWS("'B'", HELD(6, "p")));
}

/* ---- one order for another ---- */

#define REPLACE(process, order, quantity, other)                                                   \
    "{:type :invoke, :process " #process ", :f :reserve, :value {:order '" order                   \
    "', :lines [['A' " #quantity "]], :replaces '" other "'}}\n"
#define CART ALL_SET RESERVE(1, "p", 8) OK(1, "reserve", 4, "")

static void test_replaced(void **state)
{
    (void)state;
#define REPLACED CART REPLACE(1, "o", 9, "p") OK(1, "reserve", 5, ", :state :active")
    expect(check_witness, CHECK_VALID, NULL,
           REPLACED READ_A(0, 5, 9, 9, 1)
               READ_ORDER(1, "p", 6, "released", ":reserved 8, :released 8"));
    expect(check_witness, CHECK_INVALID, "does not match the log before this read",
           REPLACED READ_ORDER(1, "p", 6, "active", ":reserved 8"));
    expect(check_witness, CHECK_VALID, NULL,
           CART REPLACE(1, "o", 10, "p")
               REFUSED(1, "reserve", "insufficient-stock", 5, TOO_MUCH("'A'", 10, 9)));
    expect(check_witness, CHECK_INVALID, "does not add up",
           CART REPLACE(1, "o", 9, "p")
               REFUSED(1, "reserve", "insufficient-stock", 5, TOO_MUCH("'A'", 9, 1)));
    /* Sold, it can't be replaced. */
#define SOLD_CART CART ACT(1, "deduct", "p") OK(1, "deduct", 5, "")
    expect(check_witness, CHECK_VALID, NULL,
           SOLD_CART REPLACE(1, "o", 1, "p") REFUSED(1, "reserve", "order-deducted", 6, ""));
    expect(check_witness, CHECK_INVALID, "must be order-deducted",
           SOLD_CART REPLACE(1, "o", 1, "p") OK(1, "reserve", 6, ""));
    expect(check_rows, CHECK_VALID, NULL,
           REPLACED ROWS("'A'", "{:log-index 1, :sub 0, :op :set, :on-hand 9} "
                                "{:log-index 4, :sub 0, :op :reserve, :held 8, :order 'p'} "
                                "{:log-index 5, :sub 0, :op :release, :held -8, :order 'p'} "
                                "{:log-index 5, :sub 1, :op :reserve, :held 9, :order 'o'}"));
}

static void test_held_again(void **state)
{
    (void)state;
#define FAILED_SHIPMENT(other)                                                                     \
    ALL_SET RESERVE(1, "o", 9) OK(1, "reserve", 4, "") ACT(1, "deduct", "o") OK(                   \
        1, "deduct", 5,                                                                            \
        "") "{:type :invoke, :process 1, :f :return-order, :value {:order 'o', :lines [['A' 9]], " \
            ":hold-again '" other "', :request-id 'r'}}\n"
    expect(check_witness, CHECK_VALID, NULL,
           FAILED_SHIPMENT("p") OK(1, "return-order", 6, ", :state :returned") READ_A(0, 6, 9, 9, 3)
               READ_ORDER(1, "p", 6, "active", ":reserved 9"));
    expect(check_witness, CHECK_INVALID, "does not match the log before this read",
           FAILED_SHIPMENT("p") OK(1, "return-order", 6, ", :state :returned") NO_ORDER(1, "p", 6));
    expect(check_witness, CHECK_INVALID, "must be ok",
           FAILED_SHIPMENT("p") REFUSED(1, "return-order", "already-exists", 6, ""));
}

/* ---- where the lines come from ---- */

#define FROM(process, order, quantity, rest)                                                       \
    "{:type :invoke, :process " #process ", :f :reserve, :value {:order '" order                   \
    "', :lines [['A' " #quantity "]], :sources [2 1]" rest "}}\n"

static void test_sources(void **state)
{
    (void)state;
    expect(check_witness, CHECK_VALID, NULL,
           ALL_SET FROM(1, "o", 4, "") OK(1, "reserve", 4, ", :placed [2]") READ_A(0, 4, 9, 0, 1));
    expect(check_witness, CHECK_VALID, NULL,
           ALL_SET FROM(1, "o", 5, "") OK(1, "reserve", 4, ", :placed [1]") READ_A(0, 4, 9, 5, 1));
    /* Warehouse 2 would have had it. */
    expect(check_witness, CHECK_INVALID, "does not add up",
           ALL_SET FROM(1, "o", 4, "") OK(1, "reserve", 4, ", :placed [1]"));
    expect(check_witness, CHECK_VALID, NULL,
           ALL_SET FROM(1, "o", 10, "")
               REFUSED(1, "reserve", "insufficient-stock", 4, TOO_MUCH("['A' 2]", 10, 4)));
    /* Nobody was told where. */
    expect(check_witness, CHECK_VALID, NULL,
           ALL_SET FROM(1, "o", 5, "") INFO(1, "reserve") READ_A(0, 5, 9, 5, 1)
               READ_ORDER(2, "o", 5, "active", ":reserved 5"));
    expect(check_witness, CHECK_INVALID, "does not add up",
           ALL_SET FROM(1, "o", 5, "") INFO(1, "reserve") READ_A(0, 5, 9, 5, 1)
               READ_ORDER(2, "o", 5, "active", ":reserved 5") READ_A(0, 6, 9, 0, 1));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_batch),           cmocka_unit_test(test_batch_again),
        cmocka_unit_test(test_batch_in_halves), cmocka_unit_test(test_replaced),
        cmocka_unit_test(test_held_again),      cmocka_unit_test(test_sources),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
