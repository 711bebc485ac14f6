/* test_coverage.c - the counts of duplicates and expiries that a run's summary prints. */
#include "../../lib/cmocka_test.h"

#include "coverage.h"
#include "history_words.h"
#include "text_history.h"

#define ADJUST(id, change, index)                                                                  \
    "{:type :invoke, :process 1, :f :adjust-stock, :value {:stock 'A', :change " #change           \
    ", :request-id '" id "'}}\n" OK(1, "adjust-stock", index, "")
#define RESERVED(index)    RESERVE(1, "o", 1) OK(1, "reserve", index, "")
#define DEDUCTED(index)    ACT(1, "deduct", "o") OK(1, "deduct", index, "")
#define NEMESIS(name)      "{:type :info, :process :nemesis, :f :" name "}\n"
#define FAULT(name, inner) NEMESIS("start-" name) inner NEMESIS("stop-" name)

static struct coverage count(const char *text)
{
    struct history *history = text_history(text);
    struct coverage coverage = coverage_count(history);
    history_free(history);
    return coverage;
}

static void a_duplicate_has_the_id_and_contents_of_a_successful_command(void **state)
{
    (void)state;
    assert_int_equal(count(ADJUST("r", 1, 2) ADJUST("r", 1, 3)).duplicates, 1);
    assert_int_equal(count(ADJUST("r", 1, 2) ADJUST("r", 2, 3) ADJUST("s", 1, 4)).duplicates, 0);
    assert_int_equal(count(RESERVED(2) DEDUCTED(3) RESERVED(4) DEDUCTED(5)).duplicates, 2);
    assert_int_equal(
        count(RESERVE(1, "o", 1) REFUSED(1, "reserve", "insufficient-stock", 2, "") RESERVED(3))
            .duplicates,
        0);
}

static void duplicates_in_one_entry(void **state)
{
    (void)state;
    assert_int_equal(count(RESERVED(2) RESERVED(2) RESERVED(3)).duplicates_in_entry, 1);
}

static void only_a_restart_of_all_nodes_between_the_two_counts(void **state)
{
    (void)state;
#define AFTER(text) count(text).duplicates_after_restart
    assert_int_equal(AFTER(RESERVED(2) FAULT("power-cut-all", "") RESERVED(3)), 1);
    assert_int_equal(AFTER(RESERVED(2) FAULT("kill-all", "") RESERVED(3)), 1);
    assert_int_equal(AFTER(RESERVED(2) FAULT("restart-all", "") RESERVED(3)), 1);
    assert_int_equal(AFTER(RESERVED(2) FAULT("kill-leader", "") RESERVED(3)), 0);
    assert_int_equal(AFTER(FAULT("kill-all", "") RESERVED(2) RESERVED(3)), 0);
    assert_int_equal(AFTER(RESERVED(2) RESERVED(3) FAULT("kill-all", "")), 0);
}

static void each_expired_order_counts_once(void **state)
{
    (void)state;
#define ROW(index, order)                                                                          \
    "{:log-index " #index ", :sub 0, :op :expire, :held -1, :order '" order "'} "
#define READ_ROWS                                                                                  \
    "{:type :invoke, :process 2, :f :read-history, :value {:stock 'A'}}\n"                         \
    "{:type :ok, :process 2, :f :read-history, :value {:verdict :ok, :log-index 9, :rows [" ROW(   \
        2, "before") ROW(3, "during") ROW(6, "after") "]}}\n"
    struct coverage coverage =
        count(RESERVED(2) FAULT("links-slow", DEDUCTED(5)) READ_ROWS READ_ROWS);
    assert_int_equal(coverage.expiries, 3);
    assert_int_equal(coverage.expiries_during_faults, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_duplicate_has_the_id_and_contents_of_a_successful_command),
        cmocka_unit_test(duplicates_in_one_entry),
        cmocka_unit_test(only_a_restart_of_all_nodes_between_the_two_counts),
        cmocka_unit_test(each_expired_order_counts_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
