/*
 * test_settings.c - commands while the numbers change by which they are judged, on small histories.
 */
#include "../../lib/cmocka_test.h"

#include "history_words.h"
#include "text_history.h"

#define CHANGE(process, name, value, id)                                                           \
    "{:type :invoke, :process " #process ", :f :change-settings, :value {:setting '" name          \
    "', :becomes " #value ", :request-id '" id "'}}\n"
#define SETTING(name, value, index)                                                                \
    CHANGE(0, name, value, "s" #index) OK(0, "change-settings", index, "")
#define ADJUST(change)                                                                             \
    "{:type :invoke, :process 1, :f :adjust-stock, :value {:stock 'A', :change " #change           \
    ", :request-id 'r'}}\n"
#define TOO_MUCH(act, index) REFUSED(1, act, "limit-exceeded", index, "")

static void test_adjustments(void **state)
{
    (void)state;
#define FIVE_THEN_NINE SETTING("largest_adjustment", 5, 2) SETTING("largest_adjustment", 9, 3)
    expect(check_settings, CHECK_VALID, NULL,
           FIVE_THEN_NINE ADJUST(-9) OK(1, "adjust-stock", 4, ""));
    expect(check_settings, CHECK_VALID, NULL,
           FIVE_THEN_NINE ADJUST(10) TOO_MUCH("adjust-stock", 4));
    /* By the one that was valid before; by none at all. */
    expect(check_settings, CHECK_INVALID, "largest_adjustment that was not in effect",
           FIVE_THEN_NINE ADJUST(6) TOO_MUCH("adjust-stock", 4));
    expect(check_settings, CHECK_INVALID, "largest_adjustment that was not in effect",
           FIVE_THEN_NINE ADJUST(10) OK(1, "adjust-stock", 4, ""));
    expect(check_settings, CHECK_VALID, NULL,
           SETTING("largest_adjustment", 0, 2) ADJUST(1000) OK(1, "adjust-stock", 4, ""));
    expect(check_settings, CHECK_SKIPPED, NULL, ADJUST(6) TOO_MUCH("adjust-stock", 4));
}

/* It changes while the command is under way: either will do, as its place in the log says. */
static void test_meanwhile(void **state)
{
    (void)state;
#define MEANWHILE(answer)                                                                          \
    SETTING("largest_adjustment", 5, 2) ADJUST(6) SETTING("largest_adjustment", 9, 4) answer
    expect(check_settings, CHECK_VALID, NULL, MEANWHILE(TOO_MUCH("adjust-stock", 3)));
    expect(check_settings, CHECK_VALID, NULL, MEANWHILE(OK(1, "adjust-stock", 5, "")));
    expect(check_settings, CHECK_INVALID, "not in effect", MEANWHILE(OK(1, "adjust-stock", 3, "")));
}

/* Nobody knows whether it has changed, until somebody is told so. */
static void test_doubts(void **state)
{
    (void)state;
#define PERHAPS                                                                                    \
    SETTING("most_lines", 1, 2) CHANGE(2, "most_lines", 3, "t") INFO(2, "change-settings")
#define TWO_LINES                                                                                  \
    "{:type :invoke, :process 1, :f :reserve, :value {:order 'o', :lines [['A' 1] ['B' 1]]}}\n"
#define SURELY CHANGE(3, "most_lines", 3, "t") OK(3, "change-settings", 4, ", :replayed true")
    expect(check_settings, CHECK_VALID, NULL, PERHAPS TWO_LINES OK(1, "reserve", 3, ""));
    expect(check_settings, CHECK_VALID, NULL, PERHAPS TWO_LINES TOO_MUCH("reserve", 3));
    expect(check_settings, CHECK_VALID, NULL, PERHAPS SURELY TWO_LINES OK(1, "reserve", 5, ""));
    expect(check_settings, CHECK_INVALID, "most_lines that was not in effect",
           PERHAPS SURELY TWO_LINES TOO_MUCH("reserve", 5));
}

static void test_holds(void **state)
{
    (void)state;
#define HOUR_THEN_TWO SETTING("default_ttl", 3600000, 2) SETTING("default_ttl", 7200000, 3)
    expect(check_settings, CHECK_VALID, NULL,
           HOUR_THEN_TWO RESERVE(1, "o", 1) OK(1, "reserve", 4, ", :held-ms 7200250"));
    expect(check_settings, CHECK_INVALID, "default_ttl that was not in effect",
           HOUR_THEN_TWO RESERVE(1, "o", 1) OK(1, "reserve", 4, ", :held-ms 3600250"));
#define HELD_FOR(ms)                                                                               \
    SETTING("longest_ttl", 5000, 2)                                                                \
    "{:type :invoke, :process 1, :f :reserve, :value {:order 'o', :lines [['A' 1]], :ttl-ms " #ms  \
    "}}\n"
    expect(check_settings, CHECK_VALID, NULL, HELD_FOR(5000) OK(1, "reserve", 4, ""));
    expect(check_settings, CHECK_VALID, NULL, HELD_FOR(5001) TOO_MUCH("reserve", 4));
    expect(check_settings, CHECK_INVALID, "longest_ttl that was not in effect",
           HELD_FOR(5001) OK(1, "reserve", 4, ""));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_adjustments),
        cmocka_unit_test(test_meanwhile),
        cmocka_unit_test(test_doubts),
        cmocka_unit_test(test_holds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
