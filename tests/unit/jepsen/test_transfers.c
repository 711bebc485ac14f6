/*
 * test_transfers.c - units that go from one warehouse to another, on small histories: what the
 * witness, the sums over all warehouses and the rows make of them.
 */
#include "../../lib/cmocka_test.h"

#include "history_words.h"
#include "linearizability/order_internal.h"
#include "text_history.h"

/* `A` in warehouse 2, at index 2. */
#define SET_A2(count)                                                                              \
    "{:type :invoke, :process 0, :f :set-stock, :value {:stock ['A' 2], :on-hand " #count          \
    ", :request-id 'set-a2'}}\n"                                                                   \
    "{:type :ok, :process 0, :f :set-stock, :value {:verdict :ok, :log-index 2, :log-position 0}"  \
    "}\n"
#define BOTH_SET SET_A(9) SET_A2(1)
#define MOVE(process, quantity, id)                                                                \
    "{:type :invoke, :process " #process ", :f :transfer, :value {:lines [['A' " #quantity         \
    "]], :to 2, :request-id '" id "'}}\n"
#define SHIP(process, transfer, quantity, id)                                                      \
    "{:type :invoke, :process " #process ", :f :ship-transfer, :value {:transfer '" transfer       \
    "', :lines [['A' " #quantity "]], :to 2, :request-id '" id "'}}\n"
#define RECEIVE(process, transfer, rest, id)                                                       \
    "{:type :invoke, :process " #process ", :f :receive-transfer, :value {:transfer '" transfer    \
    "', " rest ":request-id '" id "'}}\n"
#define RECALL(process, transfer, id)                                                              \
    "{:type :invoke, :process " #process ", :f :cancel-transfer, :value {:transfer '" transfer     \
    "', :request-id '" id "'}}\n"
#define READ_BOTH(process, index, one, other)                                                      \
    "{:type :invoke, :process " #process ", :f :read-stock, :value {:stocks ['A' ['A' 2]]}}\n"     \
    "{:type :ok, :process " #process ", :f :read-stock, :value {:verdict :ok, :log-index " #index  \
    ", :stocks {'A' {" one "}, ['A' 2] {" other "}}}}\n"
#define STOCK(on_hand, version) ":on-hand " #on_hand ", :reserved 0, :version " #version

static void test_at_once(void **state)
{
    (void)state;
#define MOVED BOTH_SET MOVE(1, 4, "r1") OK(1, "transfer", 3, "")
    expect(check_witness, CHECK_VALID, NULL, MOVED READ_BOTH(0, 3, STOCK(5, 2), STOCK(5, 2)));
    expect(check_transfers, CHECK_VALID, NULL, MOVED READ_BOTH(0, 3, STOCK(5, 2), STOCK(5, 2)));
    expect(check_witness, CHECK_INVALID, "does not add up",
           MOVED READ_BOTH(0, 3, STOCK(5, 2), STOCK(1, 1)));
    expect(check_transfers, CHECK_INVALID, "has 6 units in all warehouses",
           MOVED READ_BOTH(0, 3, STOCK(5, 2), STOCK(1, 1)));
    /* Said again, it has been done. */
    expect(check_witness, CHECK_VALID, NULL,
           MOVED MOVE(1, 4, "r1") OK(1, "transfer", 4, ", :replayed true")
               READ_BOTH(0, 4, STOCK(5, 2), STOCK(5, 2)));
    expect(check_witness, CHECK_INVALID, "executed twice under one request id",
           MOVED MOVE(1, 4, "r1") OK(1, "transfer", 4, ""));
    expect(check_witness, CHECK_VALID, NULL,
           BOTH_SET MOVE(1, 10, "r1") REFUSED(1, "transfer", "insufficient-stock", 3,
                                              ", :failed [['A' {:requested 10, :available 9, "
                                              ":reason :insufficient-stock}]]"));
    expect(check_witness, CHECK_INVALID, "does not add up",
           BOTH_SET MOVE(1, 8, "r1") REFUSED(1, "transfer", "insufficient-stock", 3,
                                             ", :failed [['A' {:requested 8, :available 7, "
                                             ":reason :insufficient-stock}]]"));
}

/* Nobody knows whether it took place; but whole. */
static void test_unknown(void **state)
{
    (void)state;
#define MOVED_PERHAPS BOTH_SET MOVE(1, 4, "r1") INFO(1, "transfer")
    expect(check_transfers, CHECK_VALID, NULL,
           MOVED_PERHAPS READ_BOTH(0, 3, STOCK(9, 1), STOCK(1, 1))
               READ_BOTH(0, 4, STOCK(5, 2), STOCK(5, 2)));
    expect(check_witness, CHECK_VALID, NULL,
           MOVED_PERHAPS READ_BOTH(0, 3, STOCK(9, 1), STOCK(1, 1))
               READ_BOTH(0, 4, STOCK(5, 2), STOCK(5, 2)));
    expect(check_transfers, CHECK_INVALID, "has 6 units in all warehouses",
           MOVED_PERHAPS READ_BOTH(0, 3, STOCK(5, 2), STOCK(1, 1)));
}

static void test_on_the_way(void **state)
{
    (void)state;
#define SHIPPED  BOTH_SET SHIP(1, "t", 4, "r1") OK(1, "ship-transfer", 3, "")
#define RECEIVED SHIPPED RECEIVE(1, "t", "", "r2") OK(1, "receive-transfer", 4, "")
    expect(check_witness, CHECK_VALID, NULL,
           SHIPPED READ_BOTH(0, 3, STOCK(5, 2), STOCK(1, 1) ", :incoming 4"));
    expect(check_transfers, CHECK_VALID, NULL,
           SHIPPED READ_BOTH(0, 3, STOCK(5, 2), STOCK(1, 1) ", :incoming 4"));
    expect(check_witness, CHECK_INVALID, "does not add up",
           SHIPPED READ_BOTH(0, 3, STOCK(5, 2), STOCK(1, 1)));
    expect(check_transfers, CHECK_INVALID, "has 6 units in all warehouses",
           SHIPPED READ_BOTH(0, 3, STOCK(5, 2), STOCK(1, 1)));
    expect(check_witness, CHECK_VALID, NULL, RECEIVED READ_BOTH(0, 4, STOCK(5, 2), STOCK(5, 2)));
    expect(check_witness, CHECK_VALID, NULL,
           SHIPPED RECEIVE(1, "t", ":lines [['A' 3]], ", "r2") OK(1, "receive-transfer", 4, "")
               RECALL(1, "t", "r3") OK(1, "cancel-transfer", 5, "")
                   READ_BOTH(0, 5, STOCK(6, 3), STOCK(4, 2)));
    expect(check_witness, CHECK_VALID, NULL,
           SHIPPED RECEIVE(1, "t", ":lines [['A' 5]], ", "r2")
               REFUSED(1, "receive-transfer", "quantity-exceeds-open", 4, "") SHIP(1, "t", 1, "r3")
                   REFUSED(1, "ship-transfer", "already-exists", 5, ""));
}

/* The bug that this is all about: what has come, comes again. */
static void test_received_twice(void **state)
{
    (void)state;
    expect(check_witness, CHECK_VALID, NULL,
           RECEIVED RECEIVE(1, "t", "", "r3")
               REFUSED(1, "receive-transfer", "transfer-state", 5, ""));
    expect(check_witness, CHECK_INVALID, "must be transfer-state",
           RECEIVED RECEIVE(1, "t", "", "r3") OK(1, "receive-transfer", 5, ""));
    /* A late attempt, of which nobody hears. */
    expect(check_witness, CHECK_INVALID, "does not add up",
           RECEIVED READ_BOTH(0, 5, STOCK(5, 2), STOCK(9, 3)));
    expect(check_transfers, CHECK_INVALID, "has 14 units in all warehouses",
           RECEIVED READ_BOTH(0, 5, STOCK(5, 2), STOCK(9, 3)));
    /* The first attempt had come, and was not heard of. */
    expect(check_witness, CHECK_VALID, NULL,
           SHIPPED RECEIVE(1, "t", "", "r2") INFO(1, "receive-transfer") RECEIVE(2, "t", "", "r2")
               OK(2, "receive-transfer", 5, ", :replayed true")
                   READ_BOTH(0, 5, STOCK(5, 2), STOCK(5, 2)));
}

/* Orders go on meanwhile, and one of them may have been paid or not. */
static void test_with_orders(void **state)
{
    (void)state;
#define SOLD_TWO                                                                                   \
    SHIPPED RESERVE(1, "o", 2) OK(1, "reserve", 4, "") ACT(1, "deduct", "o") OK(1, "deduct", 5, "")
    expect(
        check_transfers, CHECK_VALID, NULL,
        SOLD_TWO READ_BOTH(0, 4, ":on-hand 5, :reserved 2, :version 2", STOCK(1, 1) ", :incoming 4")
            READ_BOTH(0, 5, STOCK(3, 3), STOCK(1, 1) ", :incoming 4"));
    expect(check_transfers, CHECK_INVALID, "sold is 8 to 8",
           SOLD_TWO READ_BOTH(0, 5, STOCK(5, 2), STOCK(1, 1) ", :incoming 4"));
#define SOLD_PERHAPS                                                                               \
    SHIPPED RESERVE(1, "o", 2) OK(1, "reserve", 4, "") ACT(1, "deduct", "o") INFO(1, "deduct")
    expect(check_transfers, CHECK_VALID, NULL,
           SOLD_PERHAPS READ_BOTH(0, 5, STOCK(3, 3), STOCK(1, 1) ", :incoming 4"));
    expect(check_transfers, CHECK_INVALID, "sold is 8 to 10",
           SOLD_PERHAPS READ_BOTH(0, 5, STOCK(2, 3), STOCK(1, 1) ", :incoming 4"));
}

static void test_rows(void **state)
{
    (void)state;
#define READ_ROWS(stock, rows)                                                                     \
    "{:type :invoke, :process 0, :f :read-history, :value {:stock " stock "}}\n"                   \
    "{:type :ok, :process 0, :f :read-history, :value {:verdict :ok, :log-index 9, :rows [" rows   \
    "]}}\n"
#define IN(index, count)                                                                           \
    "{:log-index " #index ", :sub 0, :op :transfer-in, :on-hand " #count ", :order 't'}"
    expect(check_rows, CHECK_VALID, NULL,
           RECEIVED READ_ROWS("['A' 2]", "{:log-index 2, :sub 0, :op :set, :on-hand 1} " IN(4, 4)));
    expect(check_rows, CHECK_INVALID, "that no acknowledged command explains",
           RECEIVED READ_ROWS("['A' 2]",
                              "{:log-index 2, :sub 0, :op :set, :on-hand 1} " IN(4, 4) IN(7, 4)));
    expect(check_rows, CHECK_INVALID, "missing from the stock history",
           SHIPPED READ_ROWS("'A'", "{:log-index 1, :sub 0, :op :set, :on-hand 9}"));
}

static void test_effects_on_one_stock_level_add_up(void **state)
{
    struct order_effects effects = {0};
    (void)state;
    order_add_effect(&effects, (struct order_effect){.stock = 1, .on_hand = -2, .incoming = 1});
    order_add_effect(&effects, (struct order_effect){.stock = 1, .incoming = 2});
    assert_int_equal(effects.count, 1);
    assert_int_equal(effects.items[0].on_hand, -2);
    assert_int_equal(effects.items[0].incoming, 3);
}

/* An order and a transfer with the same id share their state in the model. */
static void test_shipment_beyond_the_model(void **state)
{
    struct history *history =
        text_history("{:type :invoke, :process 1, :f :ship-transfer, :value {:transfer 't', "
                     ":lines [['A' 1]], :to 2, :request-id 'r'}}\n");
    struct order_state full = {.state = HF_STATE_ACTIVE, .line_count = ORDER_LINES};
    struct order_answer answer;
    struct order_effects effects;
    (void)state;
    assert_false(transfer_apply(&full, history, &history->operations.items[0], &answer, &effects));
    assert_int_equal(full.line_count, ORDER_LINES);
    history_free(history);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_at_once),
        cmocka_unit_test(test_unknown),
        cmocka_unit_test(test_on_the_way),
        cmocka_unit_test(test_received_twice),
        cmocka_unit_test(test_with_orders),
        cmocka_unit_test(test_rows),
        cmocka_unit_test(test_effects_on_one_stock_level_add_up),
        cmocka_unit_test(test_shipment_beyond_the_model),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
