/*
 * test_sale.c - tests the sale checker on small histories.
 *
 * Each history has one SKU with 10 units. The channel "app" has a quota of 4 and is served first,
 * "store" has a quota of 4, and 2 units are public. Every buyer has a limit of 2.
 */
#include "../../lib/cmocka_test.h"

#include "history_words.h"
#include "text_history.h"

/* clang-format off */
#define ASK(process, act, words) \
    "{:type :invoke, :process " #process ", :f :" act ", :value {" words "}}\n"
#define QUOTA(index, channel, priority) \
    ASK(0, "put-quota", ":channel '" channel "', :stock 'A', :quantity 4, :priority " #priority) \
    OK(0, "put-quota", index, "")
#define BEGIN SET_A(10) QUOTA(2, "store", 1) QUOTA(3, "app", 2)

#define WANT(process, act, order, channel, buyer, units) \
    ASK(process, act, ":order '" order "', :lines [['A' " #units "]], :channel '" channel \
        "', :limit-key '" buyer "', :limit 2")
#define HOLD(index, order, channel, buyer, units) \
    WANT(1, "reserve", order, channel, buyer, units) OK(1, "reserve", index, "")
#define SELL(index, order, channel, buyer, units) \
    WANT(1, "deduct-now", order, channel, buyer, units) OK(1, "deduct-now", index, "")
#define DENY(index, verdict, order, channel, buyer, units) \
    WANT(1, "reserve", order, channel, buyer, units) REFUSED(1, "reserve", verdict, index, "")
#define PAY(index, order) ACT(1, "deduct", order) OK(1, "deduct", index, "")
#define FEED(index, units) \
    ASK(1, "set-stock", ":stock 'A', :on-hand " #units) OK(1, "set-stock", index, "")

#define ROW(index, op, words) "{:log-index " #index ", :sub 0, :op :" op ", " words "} "
#define HELD(index, order, units) ROW(index, "reserve", ":held " #units ", :order '" order "'")
#define SOLD(index, order, units) ROW(index, "deduct", ":on-hand -" #units ", :order '" order "'")
#define PAID(index, order, units) \
    ROW(index, "deduct", ":on-hand -" #units ", :held -" #units ", :order '" order "'")
#define EXPIRED(index, order, units) ROW(index, "expire", ":held -" #units ", :order '" order "'")
#define FED(index, change) ROW(index, "set", ":on-hand " #change)
#define ROWS(rows) \
    ASK(0, "read-history", ":stock 'A'") \
    OK(0, "read-history", 99, ", :rows [" FED(1, 10) ROW(2, "quota", "") ROW(3, "quota", "") \
       ROW(3, "unusual", "") rows "]")

/* A sale that reaches all three limits, in parts that the tests can leave out. It ends with 6 units
 * on hand, all held. */
#define APP_BUYS HOLD(4, "a", "app", "ann", 2) HOLD(5, "b", "app", "bob", 2) \
    HOLD(6, "c", "app", "cy", 2)
#define APP_ROWS HELD(4, "a", 2) HELD(5, "b", 2) HELD(6, "c", 2)
#define AT_QUOTA DENY(7, "insufficient-stock", "d", "app", "di", 1)
#define AT_LIMIT DENY(8, "limit-exceeded", "e", "store", "ann", 1)
#define LOSS FEED(9, 6)
#define SOLD_OUT DENY(10, "insufficient-stock", "f", "store", "flo", 1)
#define SALE BEGIN APP_BUYS AT_QUOTA AT_LIMIT LOSS SOLD_OUT
#define SALE_ROWS APP_ROWS FED(9, -4) EXPIRED(11, "c", 2)

static void valid(const char *text)
{
    expect(check_sale, CHECK_VALID, NULL, text);
}

static void invalid(const char *reason, const char *text)
{
    expect(check_sale, CHECK_INVALID, reason, text);
}

static void unknown(const char *reason, const char *text)
{
    expect(check_sale, CHECK_UNKNOWN, reason, text);
}

static void test_a_sale_must_reach_its_limits(void **state)
{
    (void)state;
    valid(SALE ROWS(SALE_ROWS));
    unknown("another's quota", BEGIN APP_BUYS AT_LIMIT LOSS SOLD_OUT ROWS(SALE_ROWS));
    unknown("a purchase limit", BEGIN APP_BUYS AT_QUOTA LOSS SOLD_OUT ROWS(SALE_ROWS));
    unknown("sold out", BEGIN APP_BUYS AT_QUOTA AT_LIMIT LOSS ROWS(SALE_ROWS));
    unknown("no hold expired", SALE ROWS(APP_ROWS FED(9, -4)));
    unknown("no feed", BEGIN APP_BUYS ROWS(APP_ROWS));
    /* A refusal that the replay does not confirm is no evidence. */
    unknown("a purchase limit", BEGIN APP_BUYS AT_QUOTA
            DENY(8, "limit-exceeded", "e", "store", "eve", 1) LOSS SOLD_OUT ROWS(SALE_ROWS));
    expect(check_sale, CHECK_SKIPPED, NULL, SET_A(9) READ_A(0, 1, 9, 0, 1));
}

static void test_overselling(void **state)
{
    (void)state;
    invalid("A is oversold by 1 at log index 10",
            BEGIN APP_BUYS LOSS HOLD(10, "f", "store", "flo", 1)
            ROWS(APP_ROWS FED(9, -4) HELD(10, "f", 1)));
    /* The ledger acknowledges a sale, forgets it, and sells the same units again. */
    invalid("A is oversold by 2 at log index 6",
            BEGIN FEED(4, 2) SELL(5, "a", "app", "ann", 2) SELL(6, "b", "app", "bob", 2)
            ROWS(FED(4, -8) SOLD(6, "b", 2)));
}

static void test_purchase_limits(void **state)
{
    (void)state;
    invalid("ann exceeds the purchase limit of 2 with 3 units",
            BEGIN HOLD(4, "a", "app", "ann", 2) PAY(5, "a") SELL(6, "b", "store", "ann", 1)
            ROWS(HELD(4, "a", 2) PAID(5, "a", 2) SOLD(6, "b", 1)));
    /* An edit need not repeat the limit. */
    invalid("ann exceeds",
            BEGIN HOLD(4, "a", "app", "ann", 2)
            ASK(1, "reserve", ":order 'a', :lines [['A' 3]], :set-lines true")
            OK(1, "reserve", 5, "") ROWS(HELD(4, "a", 2) HELD(5, "a", 1)));
    /* An expiry frees the allowance, and a late payment needs it again. */
#define AGAIN SALE FEED(12, 20) SELL(13, "g", "app", "cy", 2)
#define AGAIN_ROWS SALE_ROWS FED(12, 14) SOLD(13, "g", 2)
    valid(AGAIN ROWS(AGAIN_ROWS));
    invalid("cy exceeds", AGAIN PAY(14, "c") ROWS(AGAIN_ROWS SOLD(14, "c", 2)));
    /* An excess counts even if it has ended by the final read. */
    invalid("ann exceeds", BEGIN HOLD(4, "a", "app", "ann", 2) HOLD(5, "b", "app", "ann", 1)
            ROWS(HELD(4, "a", 2) HELD(5, "b", 1) EXPIRED(6, "a", 2)));
}

static void test_quotas(void **state)
{
    (void)state;
    invalid("order d takes another channel's protected units",
            BEGIN APP_BUYS HOLD(7, "d", "app", "di", 1) ROWS(APP_ROWS HELD(7, "d", 1)));
    invalid("order b takes", BEGIN HOLD(4, "a", "", "ann", 2) HOLD(5, "b", "", "bob", 1)
            ROWS(HELD(4, "a", 2) HELD(5, "b", 1)));
    /* After a loss, the remaining units belong to the higher priority. */
    invalid("order a takes", BEGIN FEED(4, 4) HOLD(5, "a", "store", "ann", 1)
            ROWS(FED(4, -6) HELD(5, "a", 1)));
    /* The app has used its quota, so the expired units go to the store. */
    valid(SALE HOLD(12, "g", "store", "gus", 2) ROWS(SALE_ROWS HELD(12, "g", 2)));
    invalid("order g takes", SALE HOLD(12, "g", "app", "gus", 2) ROWS(SALE_ROWS HELD(12, "g", 2)));
}

static void test_unknown_outcomes(void **state)
{
    (void)state;
#define MAYBE(buyer) SALE WANT(2, "reserve", "g", "store", buyer, 1) INFO(2, "reserve")
    valid(MAYBE("gus") ROWS(SALE_ROWS));
    valid(MAYBE("gus") ROWS(SALE_ROWS HELD(50, "g", 1)));
    valid(MAYBE("ann") ROWS(SALE_ROWS));
    invalid("ann exceeds", MAYBE("ann") ROWS(SALE_ROWS HELD(50, "g", 1)));
    invalid("no request explains", SALE WANT(2, "reserve", "g", "store", "gus", 1)
            FAIL(2, "reserve") ROWS(SALE_ROWS HELD(50, "g", 1)));
#define MAYBE_FED SALE ASK(2, "set-stock", ":stock 'A', :on-hand 9") INFO(2, "set-stock")
    valid(MAYBE_FED ROWS(SALE_ROWS));
    valid(MAYBE_FED ROWS(SALE_ROWS FED(50, 3)));
    invalid("no order or feed explains", MAYBE_FED ROWS(SALE_ROWS FED(50, 4)));
}

static void test_rows_must_agree_with_responses(void **state)
{
    (void)state;
    valid(SALE READ_A(0, 10, 6, 6, 2) READ_A(0, 11, 6, 4, 2) ROWS(SALE_ROWS));
    invalid("add up to 6 on hand and 4 reserved", SALE READ_A(0, 11, 6, 6, 2) ROWS(SALE_ROWS));
    invalid("units have no history row", SALE HOLD(12, "g", "store", "gus", 1) ROWS(SALE_ROWS));
    invalid("payment has no history row", SALE PAY(12, "a") ROWS(SALE_ROWS));
    invalid("shows 2 sold", SALE READ_ORDER(0, "a", 12, "deducted", ":reserved 2, :deducted 2")
            ROWS(SALE_ROWS));
    invalid("gives back more", SALE ROWS(SALE_ROWS EXPIRED(12, "c", 2)));
}

static void test_what_cannot_be_decided(void **state)
{
    (void)state;
    unknown("history of A was not read", SALE);
    unknown("follows the final read", SALE ROWS(SALE_ROWS) HOLD(100, "g", "store", "gus", 1));
    unknown("does not model the command", SALE QUOTA(12, "web", 0) ROWS(SALE_ROWS));
    unknown("change of an order's channel", SALE HOLD(12, "a", "store", "ann", 2) ROWS(SALE_ROWS));
}

static void test_number_of_buyers(void **state)
{
    struct check_options options = {.min_buyers = 5};
    (void)state;
    expect_with(check_enough, &options, CHECK_VALID, NULL, SALE);
    options.min_buyers = 6;
    expect_with(check_enough, &options, CHECK_UNKNOWN, "5 buyers were answered", MAYBE("gus"));
}

static void test_history_is_written_as_it_was_read(void **state)
{
    static const char *const parts[] = {
        ":f :put-quota, :value {:channel \"app\", :stock \"A\", :quantity 4, :priority 2}",
        "{:order \"b\", :lines [[\"A\" 2]], :channel \"app\", :limit-key \"bob\", :limit 2}",
        ":op :quota}",
        ":op :unusual}",
    };
    struct buffer text = {0};
    struct history *history = text_history(SALE ROWS(SALE_ROWS));
    (void)state;
    history_write(&text, history);
    buffer_append(&text, "", 1);
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        assert_non_null(strstr((const char *)text.data, parts[i]));
    }
    valid((const char *)text.data);
    buffer_free(&text);
    history_free(history);
}
/* clang-format on */

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_sale_must_reach_its_limits),
        cmocka_unit_test(test_overselling),
        cmocka_unit_test(test_purchase_limits),
        cmocka_unit_test(test_quotas),
        cmocka_unit_test(test_unknown_outcomes),
        cmocka_unit_test(test_rows_must_agree_with_responses),
        cmocka_unit_test(test_what_cannot_be_decided),
        cmocka_unit_test(test_number_of_buyers),
        cmocka_unit_test(test_history_is_written_as_it_was_read),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
