/*
 * test_shelf.c - the shelf checker on small histories: it accepts what a correct ledger shows, and
 * rejects the typical mistakes.
 */
#include "../../lib/cmocka_test.h"

#include "history_words.h"
#include "text_history.h"

#define ASK(act, id, words)                                                                        \
    "{:type :invoke, :process 1, :f :" act ", :value {" words ", :request-id 'r" #id "'}}\n"
#define DONE(act, index, words) ASK(act, index, words) OK(1, act, index, "")
#define OBSERVED(index, units, at)                                                                 \
    DONE("set-stock", index, ":stock 'A', :on-hand " #units ", :at-ms " #at)
#define MOVED(index, units, at)                                                                    \
    DONE("adjust-stock", index, ":stock 'A', :change " #units ", :at-ms " #at)
#define READ(stock, index, words)                                                                  \
    "{:type :invoke, :process 0, :f :read-stock, :value {:stocks [" stock "]}}\n"                  \
    "{:type :ok, :process 0, :f :read-stock, :value {:verdict :ok, :log-index " #index             \
    ", :stocks {" stock " {" words "}}}}\n"
#define A(index, words)  READ("'A'", index, words)
#define A2(index, words) READ("['A' 2]", index, words)
#define TEN              OBSERVED(1, 10, 100)

static void valid(const char *text)
{
    expect(check_shelf, CHECK_VALID, NULL, text);
}

static void invalid(const char *reason, const char *text)
{
    expect(check_shelf, CHECK_INVALID, reason, text);
}

static void test_late_reports(void **state)
{
    (void)state;
#define LATE_FEED TEN MOVED(2, -2, 300) OBSERVED(3, 9, 200)
#define LATE_SALE TEN OBSERVED(2, 8, 300) MOVED(3, -2, 200)
    valid(LATE_FEED A(3, ":on-hand 7"));
    invalid("has 9 on hand, but the requests add up to 7", LATE_FEED A(3, ":on-hand 9"));
    valid(LATE_SALE A(3, ":on-hand 8"));
    invalid("add up to 8", LATE_SALE A(3, ":on-hand 6"));
    invalid("add up to 3", TEN OBSERVED(2, 3, 300) OBSERVED(3, 9, 200) A(3, ":on-hand 9"));
    expect(check_shelf, CHECK_SKIPPED, NULL, SET_A(9) READ_A(0, 1, 9, 0, 1));
}

static void test_refusals(void **state)
{
    (void)state;
#define SET_REFUSED(verdict, at)                                                                   \
    TEN ASK("set-stock", 2, ":stock 'A', :on-hand 5, :at-ms " #at)                                 \
        REFUSED(1, "set-stock", verdict, 2, "") A(2, ":on-hand 10")
    valid(SET_REFUSED("count-stale", 50));
    invalid("there is no newer observation", SET_REFUSED("count-stale", 150));
    invalid("refused without a reason", SET_REFUSED("below-reserved", 150));
}

static void test_orders_and_returns(void **state)
{
    (void)state;
#define PAID TEN DONE("reserve", 2, ":order 'o', :lines [['A' 3]]") DONE("confirm", 3, ":order 'o'")
#define SOLD PAID DONE("deduct", 4, ":order 'o', :at-ms 200")
#define BACK(words) SOLD DONE("return-order", 5, ":order 'o', :lines [['A' 1]], :at-ms 300, " words)
    valid(PAID A(3, ":on-hand 10, :confirmed 3"));
    invalid("has 0 confirmed", PAID A(3, ":on-hand 10"));
    valid(SOLD A(4, ":on-hand 7"));
    valid(BACK(":to 2, :as :damaged") A(5, ":on-hand 7") A2(5, ":on-hand 1, :damaged 1"));
    invalid("has 0 damaged", BACK(":as :damaged") A(5, ":on-hand 8"));
    invalid("add up to 7", BACK(":as :discarded") A(5, ":on-hand 8"));
    valid(BACK(":as :inspection")
              DONE("mark-stock", 6, ":lines [['A' 1]], :from :inspection, :as :damaged")
                  A(6, ":on-hand 8, :damaged 1"));
}

static void test_lost_goods(void **state)
{
    (void)state;
#define PARTLY_RECEIVED                                                                            \
    TEN DONE("ship-transfer", 2, ":transfer 't', :lines [['A' 5]], :to 2, :at-ms 200")             \
        DONE("receive-transfer", 3, ":transfer 't', :lines [['A' 3]], :at-ms 300")
#define LOST PARTLY_RECEIVED DONE("cancel-transfer", 4, ":transfer 't', :as :discarded, :at-ms 400")
    valid(PARTLY_RECEIVED A2(3, ":on-hand 3, :incoming 2"));
    valid(LOST A(4, ":on-hand 5") A2(4, ":on-hand 3"));
    invalid("add up to 5", LOST A(4, ":on-hand 7"));
}

static void test_receipt_before_shipment(void **state)
{
    (void)state;
#define RECEIPT_REFUSED(observed, words, verdict)                                                  \
    TEN DONE("ship-transfer", 2, ":transfer 't', :lines [['A' 5]], :to 2, :at-ms 200")             \
        DONE("set-stock", 3, ":stock ['A' 2], :on-hand 1, :at-ms " #observed)                      \
            ASK("receive-transfer", 4, ":transfer 't', :lines [['A' 3]]" words)                    \
                REFUSED(1, "receive-transfer", verdict, 4, "") A2(4, ":on-hand 1, :incoming 5")
    valid(RECEIPT_REFUSED(300, ", :at-ms 150", "time-out-of-range"));
    valid(RECEIPT_REFUSED(150, ", :at-ms 150", "time-out-of-range"));
    invalid("there is no newer observation",
            RECEIPT_REFUSED(149, ", :at-ms 150", "time-out-of-range"));
    invalid("refused without a reason", RECEIPT_REFUSED(300, ", :at-ms 200", "time-out-of-range"));
    invalid("refused without a reason", RECEIPT_REFUSED(300, ", :at-ms 150", "below-reserved"));
    invalid("refused without a reason", RECEIPT_REFUSED(300, "", "time-out-of-range"));
    invalid("refused without a reason",
            RECEIPT_REFUSED(300, ", :at-ms 150, :as :discarded", "time-out-of-range"));
}

/* A request of unknown outcome has taken place by the time that its retry is answered. */
static void test_unknown_outcome(void **state)
{
    (void)state;
#define RETRIED(meanwhile)                                                                         \
    TEN "{:type :invoke, :process 2, :f :adjust-stock, :value {:stock 'A', :change -2, "           \
        ":at-ms 200, :request-id 'r5'}}\n" INFO(2, "adjust-stock") A(3, meanwhile)                 \
            ASK("adjust-stock", 5, ":stock 'A', :change -2, :at-ms 200")                           \
                OK(1, "adjust-stock", 5, ", :replayed true")
    valid(RETRIED(":on-hand 10") A(5, ":on-hand 8"));
    valid(RETRIED(":on-hand 8") A(5, ":on-hand 8"));
    invalid("add up to 8", RETRIED(":on-hand 8") A(5, ":on-hand 6"));
    expect(check_shelf, CHECK_UNKNOWN, "no read could be compared", RETRIED(":on-hand 8"));
}

static void test_split_lines(void **state)
{
    (void)state;
#define SPLIT(units)                                                                               \
    TEN DONE("set-stock", 2, ":stock ['A' 2], :on-hand 4, :at-ms 100") DONE(                       \
        "reserve", 3,                                                                              \
        ":order 'o', :lines [['A' " #units "]], :sources [2 1], :split-lines true, :confirm true")
#define SHIPPED SPLIT(12) DONE("deduct", 4, ":order 'o', :at-ms 200")
    valid(SPLIT(12) A2(3, ":on-hand 4, :confirmed 4") A(3, ":on-hand 10, :confirmed 8"));
    invalid("has 10 confirmed", SPLIT(12) A(3, ":on-hand 10, :confirmed 10"));
    valid(SPLIT(4) A2(3, ":on-hand 4, :confirmed 4") A(3, ":on-hand 10"));
    valid(SPLIT(5) A2(3, ":on-hand 4") A(3, ":on-hand 10, :confirmed 5"));
    invalid("has 4 confirmed", SPLIT(5) A2(3, ":on-hand 4, :confirmed 4"));
    valid(SHIPPED A2(4, ":on-hand 0") A(4, ":on-hand 2"));
    invalid("add up to 2", SHIPPED A(4, ":on-hand 10"));
}

static void test_net_observations(void **state)
{
    (void)state;
#define DAMAGED(index, at) DONE("mark-stock", index, ":lines [['A' 2]], :as :damaged, :at-ms " #at)
#define NET(index)                                                                                 \
    DONE("set-stock", index, ":stock 'A', :on-hand 5, :net-of-unsellable true, :at-ms 300")
#define NET_OF_PAID  PAID DONE("set-stock", 4, ":stock 'A', :on-hand 5, :net-of-confirmed true")
#define SHIPPED_LATE NET_OF_PAID DONE("deduct", 5, ":order 'o', :at-ms 200")
    valid(TEN DAMAGED(2, 200) NET(3) A(3, ":on-hand 7, :damaged 2"));
    invalid("add up to 7", TEN DAMAGED(2, 200) NET(3) A(3, ":on-hand 5, :damaged 2"));
    invalid("add up to 7", TEN NET(2) DAMAGED(3, 200) A(3, ":on-hand 5, :damaged 2"));
    invalid("add up to 5", TEN DAMAGED(2, 400) NET(3) A(3, ":on-hand 7, :damaged 2"));
    valid(NET_OF_PAID A(4, ":on-hand 8, :confirmed 3"));
    invalid("add up to 8", NET_OF_PAID A(4, ":on-hand 5, :confirmed 3"));
    valid(SHIPPED_LATE A(5, ":on-hand 5"));
    invalid("add up to 5", SHIPPED_LATE A(5, ":on-hand 8"));
}

static void test_signed_quantity(void **state)
{
    (void)state;
#define OVERSOLD TEN DONE("deduct-now", 2, ":order 'o', :lines [['A' 13]], :force true, :at-ms 200")
#define RETURNED(units, at)                                                                        \
    DONE("return-order", 3, ":order 'o', :lines [['A' " #units "]], :at-ms " #at)
    valid(OVERSOLD A(2, ":on-hand 0, :shortfall 3"));
    invalid("has 0 shortfall, but the requests add up to 3", OVERSOLD A(2, ":on-hand 0"));
    valid(OVERSOLD RETURNED(5, 300) A(3, ":on-hand 2"));
    invalid("add up to 2", OVERSOLD RETURNED(5, 300) A(3, ":on-hand 5, :shortfall 3"));
    valid(OVERSOLD OBSERVED(3, 4, 300) A(3, ":on-hand 4"));
    /* A return that is dated before its sale takes the time of the sale. */
    valid(OVERSOLD RETURNED(5, 50) A(3, ":on-hand 2"));
    invalid("add up to 2", OVERSOLD RETURNED(5, 50) A(3, ":on-hand 0, :shortfall 3"));
    invalid("refused without a reason",
            TEN ASK("deduct-now", 2, ":order 'o', :lines [['A' 13]], :force true, :at-ms 200")
                REFUSED(1, "deduct-now", "insufficient-stock", 2, "") A(2, ":on-hand 10"));
}

static void test_dated_release(void **state)
{
    (void)state;
#define RELEASED(words) NET_OF_PAID DONE("release", 5, ":order 'o'" words)
    valid(RELEASED(", :at-ms 200") A(5, ":on-hand 5"));
    invalid("add up to 5", RELEASED(", :at-ms 200") A(5, ":on-hand 8"));
    valid(RELEASED("") A(5, ":on-hand 8"));
    invalid("add up to 8", RELEASED("") A(5, ":on-hand 5"));
}

#define UNDO_WITH(index, words, correction)                                                        \
    ASK("undo-import", index, ":import 'i'" words)                                                 \
    OK(1, "undo-import", index, ", :correction " #correction)
#define UNDO(index, correction)    UNDO_WITH(index, "", correction)
#define DRY_RUN(index, correction) UNDO_WITH(index, ", :dry-run true", correction)

/* The first attempt of request `id`, whose outcome is unknown. */
#define LOST_ANSWER(act, id, words)                                                                \
    "{:type :invoke, :process 2, :f :" act ", :value {" words ", :request-id 'r" #id               \
    "'}}\n" INFO(2, act)

static void test_undo(void **state)
{
    (void)state;
#define IMPORTED TEN DONE("set-stock", 2, ":stock 'A', :on-hand 50, :import 'i', :at-ms 300")

#define MAYBE_UNDONE IMPORTED A(2, ":on-hand 50") LOST_ANSWER("undo-import", 9, ":import 'i'")
#define STALE(index)                                                                               \
    ASK("set-stock", index, ":stock 'A', :on-hand 5, :at-ms 200")                                  \
    REFUSED(1, "set-stock", "count-stale", index, "")
    valid(IMPORTED MOVED(3, -2, 200) A(3, ":on-hand 50") UNDO(4, -42) A(4, ":on-hand 8"));
    invalid("add up to 10", IMPORTED UNDO(3, -40) A(3, ":on-hand 50"));
    invalid("add up to 8", IMPORTED MOVED(3, -2, 200) UNDO(4, -42) A(4, ":on-hand 10"));
    invalid("add up to 7", IMPORTED OBSERVED(3, 7, 400) UNDO(4, 0) A(4, ":on-hand 10"));
    valid(IMPORTED UNDO(3, -40) OBSERVED(4, 7, 200) A(4, ":on-hand 7"));
    invalid("no newer observation", IMPORTED UNDO(3, -40) STALE(4) A(4, ":on-hand 10"));
    valid(MAYBE_UNDONE STALE(4) A(4, ":on-hand 50"));
    valid(MAYBE_UNDONE A(4, ":on-hand 10"));
}

static void test_dry_run(void **state)
{
    (void)state;
    valid(IMPORTED DRY_RUN(3, -40) A(3, ":on-hand 50") UNDO(4, -40) A(4, ":on-hand 10"));
    invalid("add up to 50", IMPORTED DRY_RUN(3, -40) A(3, ":on-hand 10"));
    invalid("the undo makes one of -42",
            IMPORTED MOVED(3, -2, 200) DRY_RUN(4, -40) A(4, ":on-hand 50"));
    invalid("the undo makes one of -40", IMPORTED UNDO(3, 0) A(3, ":on-hand 10"));
}

static void test_complete_feed(void **state)
{
    (void)state;
#define COMPLETE    TEN DONE("complete-import", 2, ":import 'i', :stock ['A' 2], :at-ms 300")
#define LEVEL_2(at) ":stock ['A' 2], :on-hand 9, :at-ms " #at
#define OLDER_SALE  DONE("adjust-stock", 3, ":stock ['A' 2], :change -2, :force true, :at-ms 200")
    valid(COMPLETE ASK("set-stock", 3, LEVEL_2(200)) REFUSED(1, "set-stock", "count-stale", 3, "")
              A2(3, ":on-hand 0"));
    invalid("add up to 0", COMPLETE DONE("set-stock", 3, LEVEL_2(200)) A2(3, ":on-hand 9"));
    valid(COMPLETE DONE("set-stock", 3, LEVEL_2(300)) A2(3, ":on-hand 9"));
    valid(COMPLETE UNDO(3, 0) DONE("set-stock", 4, LEVEL_2(200)) A2(4, ":on-hand 9"));
    valid(COMPLETE OLDER_SALE A2(3, ":on-hand 0") UNDO(4, 0) A2(4, ":on-hand 0, :shortfall 2"));
    invalid("has 2 shortfall", COMPLETE OLDER_SALE A2(3, ":on-hand 0, :shortfall 2"));
}

/* The checkers of history rows allow for late reports, but still add the rows up. */
static void test_history_rows(void **state)
{
    (void)state;
#define ROWS(rows)                                                                                 \
    "{:type :invoke, :process 0, :f :read-history, :value {:stock 'A'}}\n"                         \
    "{:type :ok, :process 0, :f :read-history, :value {:verdict :ok, :log-index 9, "               \
    ":rows [{:log-index 1, :sub 0, :op :set, :on-hand 10} " rows "]}}\n"
#define OFFSET_SALE                                                                                \
    "{:log-index 2, :sub 0, :op :correction, :on-hand 2} {:log-index 2, :sub 1, :op :adjust, "     \
    ":on-hand -2}"
#define HELD(index) "{:log-index " #index ", :sub 0, :op :reserve, :held 3, :order 'o'} "
    expect(check_record, CHECK_VALID, NULL,
           TEN MOVED(2, -2, 50) A(2, ":on-hand 10") ROWS(OFFSET_SALE));
    expect(check_record, CHECK_INVALID, "its history adds up to 10",
           TEN MOVED(2, -2, 50) A(2, ":on-hand 8") ROWS(OFFSET_SALE));
    expect(check_set, CHECK_VALID, NULL,
           PAID DONE("deduct", 5, ":order 'o', :force true, :at-ms 200") ROWS(HELD(2) HELD(5)));
    expect(check_set, CHECK_INVALID, "appears twice", SOLD ROWS(HELD(2) HELD(4)));
}

static void test_items(void **state)
{
    (void)state;
#define NAMED(index) DONE("put-item", index, ":item 'A'")
#define ITEM(index, words)                                                                         \
    "{:type :invoke, :process 0, :f :read-item, :value {:item 'A'}}\n"                             \
    "{:type :ok, :process 0, :f :read-item, :value {:log-index " #index ", " words "}}\n"
#define NAME_IS(index, id) ITEM(index, ":verdict :ok, :name 'r" #id "'")
#define NO_NAME(index)     ITEM(index, ":verdict :sku-not-found")
#define STOCKED            TEN A(1, ":on-hand 10")
#define MAYBE_RENAMED      STOCKED NAMED(2) LOST_ANSWER("put-item", 9, ":item 'A'")
    valid(STOCKED NO_NAME(1) NAMED(2) NAME_IS(2, 2) NAMED(3) NAME_IS(3, 3));
    invalid("its last name", STOCKED NAMED(2) NO_NAME(2));
    invalid("its last name", STOCKED NAMED(2) NAMED(3) NAME_IS(3, 2));
    invalid("its last name", STOCKED DONE("put-item", 2, ":item 'B'") NAME_IS(2, 2));
    valid(MAYBE_RENAMED NAME_IS(4, 2));
    valid(MAYBE_RENAMED NAME_IS(4, 9));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_late_reports),
        cmocka_unit_test(test_refusals),
        cmocka_unit_test(test_orders_and_returns),
        cmocka_unit_test(test_lost_goods),
        cmocka_unit_test(test_receipt_before_shipment),
        cmocka_unit_test(test_unknown_outcome),
        cmocka_unit_test(test_split_lines),
        cmocka_unit_test(test_net_observations),
        cmocka_unit_test(test_signed_quantity),
        cmocka_unit_test(test_dated_release),
        cmocka_unit_test(test_undo),
        cmocka_unit_test(test_dry_run),
        cmocka_unit_test(test_complete_feed),
        cmocka_unit_test(test_history_rows),
        cmocka_unit_test(test_items),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
