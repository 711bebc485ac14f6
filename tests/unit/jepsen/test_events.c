/*
 * test_events.c - consumers of events who are ended and go on, on small histories.
 */
#include "../../lib/cmocka_test.h"

#include "history_words.h"
#include "text_history.h"

#define FOLLOW(words, rest, rows)                                                                  \
    "{:type :invoke, :process 1, :f :read-events, :value {:consumer 'w'" words "}}\n"              \
    "{:type :ok, :process 1, :f :read-events, :value {:verdict :ok, :log-index 0" rest             \
    ", :rows [" rows "]}}\n"
#define KILLED                                                                                     \
    "{:type :invoke, :process 1, :f :read-events, :value {:consumer 'w', :resumed true}}\n" FAIL(  \
        1, "read-events")
#define RESUMED ", :resumed true"
#define WAS_SET "{:stock 'A', :log-index 1, :sub 0, :op :set, :on-hand 9} "
#define HELD(units)                                                                                \
    "{:stock 'A', :log-index 2, :sub 0, :op :reserve, :held " #units ", :order 'o'} "
#define SOLD "{:stock 'A', :log-index 3, :sub 0, :op :deduct, :on-hand -2, :held -2, :order 'o'} "
#define THE_HISTORY                                                                                \
    "{:type :invoke, :process 0, :f :read-history, :value {:stock 'A'}}\n"                         \
    "{:type :ok, :process 0, :f :read-history, :value {:verdict :ok, :log-index 3, :rows "         \
    "[" WAS_SET HELD(2) SOLD "]}}\n"

static void test_once(void **state)
{
    (void)state;
    expect(check_events, CHECK_VALID, NULL,
           FOLLOW("", "", WAS_SET) KILLED FOLLOW(RESUMED, "", HELD(2) SOLD) THE_HISTORY);
    expect(check_events, CHECK_INVALID, "duplicate or out-of-order event: the reserve of A at 2/0",
           FOLLOW("", "", WAS_SET HELD(2)) FOLLOW(RESUMED, "", HELD(2) SOLD) THE_HISTORY);
    expect(check_events, CHECK_INVALID, "missing event: the reserve of A at 2/0",
           FOLLOW("", "", WAS_SET) FOLLOW(RESUMED, "", SOLD) THE_HISTORY);
    expect(check_events, CHECK_INVALID, "event differs",
           FOLLOW("", "", WAS_SET HELD(3)) THE_HISTORY);
    expect(check_events, CHECK_INVALID, "event has no history row",
           FOLLOW("", "",
                  WAS_SET HELD(2) "{:stock 'A', :log-index 2, :sub 1, :op :expire, "
                                  ":held -2, :order 'o'} ") THE_HISTORY);
    expect(check_events, CHECK_SKIPPED, NULL, THE_HISTORY);
}

/* It may be slow; but not say that it has everything. */
static void test_up_to_date(void **state)
{
    struct check_options options = check_options_default();
    (void)state;
    options.age_slack_ms = 0;
#define SOLD_BEFORE ACT(2, "deduct", "o") OK(2, "deduct", 3, "")
    expect_with(check_events, &options, CHECK_VALID, NULL,
                SOLD_BEFORE FOLLOW("", "", WAS_SET) THE_HISTORY);
    expect_with(check_events, &options, CHECK_VALID, NULL,
                SOLD_BEFORE FOLLOW("", ", :age-ms 1", WAS_SET HELD(2) SOLD) THE_HISTORY);
    expect_with(check_events, &options, CHECK_INVALID, "older than the stream's reported age",
                SOLD_BEFORE THE_HISTORY FOLLOW("", ", :age-ms 1", WAS_SET HELD(2)));
    /* It was sold later than that. */
    expect_with(check_events, &options, CHECK_VALID, NULL,
                SOLD_BEFORE FOLLOW("", ", :age-ms 900", WAS_SET HELD(2)) THE_HISTORY);
}

static void test_resumptions(void **state)
{
    struct check check;
    struct history *history = text_history(
        FOLLOW("", "", WAS_SET) KILLED FOLLOW(RESUMED, "", HELD(2)) FOLLOW("", "", SOLD));
    const struct check_options options = check_options_default();
    (void)state;
    check_begin(&check, "events", history);
    check_events(&check, history, &options);
    assert_int_equal(check_fact(&check, "resumptions"), 1);
    assert_int_equal(check_fact(&check, "told"), 3);
    check_free(&check);
    history_free(history);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_once),
        cmocka_unit_test(test_up_to_date),
        cmocka_unit_test(test_resumptions),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
