/*
 * predict_level_test.c - the dry run's prediction for one row. tests/integration/test_feed_rules.py
 * compares such predictions with a real ledger.
 */
#include "cmocka_test.h"

#include "commands/import/rules/predict_level.h"

#define AS_OF_MS INT64_C(1795160100000)

static const struct ledger_rules no_limits;

static struct observed_level feed_row(int64_t quantity)
{
    return (struct observed_level){.quantity = quantity,
                                   .as_of_ms = AS_OF_MS,
                                   .damaged = MARK_NOT_STATED,
                                   .inspection = MARK_NOT_STATED};
}

static struct level_prediction predict(struct ledger_rules rules, hf_v1_stock stock,
                                       struct observed_level row)
{
    return predict_level(&rules, &stock, &row);
}

static void only_a_later_observation_makes_a_row_stale(void **state)
{
    (void)state;
    hf_v1_stock stock = {.observed_at_ms = AS_OF_MS};
    assert_int_equal(predict(no_limits, stock, feed_row(1)).verdict, HF_OK);
    stock.observed_at_ms++;
    assert_int_equal(predict(no_limits, stock, feed_row(1)).verdict, HF_COUNT_STALE);
}

static void the_result_is_unknown_if_it_depends_on_history_or_orders(void **state)
{
    (void)state;
    struct observed_level row = feed_row(1);
    hf_v1_stock stock = {.updated_at_ms = AS_OF_MS, .confirmed = 2, .backordered = 3};
    row.net.confirmed = true;
    assert_null(predict(no_limits, stock, row).unknown);
    assert_int_equal(predict(no_limits, stock, row).on_hand, 3);
    row.net.orders_until_ms = AS_OF_MS - 1;
    assert_non_null(predict(no_limits, stock, row).unknown);
    row.net = (struct net_figure){.confirmed = true, .backordered = true};
    assert_non_null(predict(no_limits, stock, row).unknown);
    stock.updated_at_ms++;
    assert_non_null(predict(no_limits, stock, feed_row(1)).unknown);
}

static void a_net_figure_of_0_does_not_cover_overcommitted_orders(void **state)
{
    (void)state;
    const hf_v1_stock stock = {.on_hand = 2, .reserved = 5, .confirmed = 5};
    struct observed_level row = feed_row(0);
    row.net.confirmed = true;
    assert_int_equal(predict(no_limits, stock, row).on_hand, 2);
    assert_false(predict(no_limits, stock, row).changes);
}

static void missing_units_lose_their_marks_damaged_first(void **state)
{
    (void)state;
    const hf_v1_stock stock = {.on_hand = 10, .damaged = 3, .inspection = 4};
    struct level_prediction level = predict(no_limits, stock, feed_row(2));
    assert_int_equal(level.damaged, 0);
    assert_int_equal(level.inspection, 2);
    assert_int_equal(level.removed_marks, 5);
}

static void stated_marks_are_kept_and_added_to_a_net_figure(void **state)
{
    (void)state;
    const hf_v1_stock stock = {.on_hand = 5, .inspection = 4};
    struct observed_level row = feed_row(5);
    row.damaged = 3;
    struct level_prediction level = predict(no_limits, stock, row);
    assert_true(level.changes);
    assert_int_equal(level.damaged, 3);
    assert_int_equal(level.removed_marks, 2);
    row.net.unsellable = true;
    assert_int_equal(predict(no_limits, stock, row).on_hand, 12);
}

static void a_shortfall_counts_as_a_change(void **state)
{
    (void)state;
    const hf_v1_stock stock = {.shortfall = 90};
    struct ledger_rules rules = {.largest_adjustment = 100, .larger_adjustments_wait = true};
    assert_true(predict(no_limits, stock, feed_row(0)).changes);
    assert_false(predict(no_limits, stock, feed_row(-90)).changes);
    assert_int_equal(predict(rules, stock, feed_row(10)).verdict, HF_OK);
    assert_int_equal(predict(rules, stock, feed_row(11)).verdict, HF_AWAITS_APPROVAL);
    rules = (struct ledger_rules){.largest_adjustment = 100};
    assert_int_equal(predict(rules, stock, feed_row(100)).verdict, HF_OK);
    assert_int_equal(predict(rules, stock, feed_row(101)).verdict, HF_LIMIT_EXCEEDED);
}

static void only_a_row_without_a_time_must_cover_the_holds(void **state)
{
    (void)state;
    const hf_v1_stock stock = {.on_hand = 500, .reserved = 3, .damaged = 4};
    struct observed_level row = feed_row(6);
    struct ledger_rules rules = {.largest_adjustment = 100};
    assert_int_equal(predict(no_limits, stock, row).verdict, HF_OK);
    row.as_of_ms = 0;
    assert_int_equal(predict(no_limits, stock, row).verdict, HF_BELOW_RESERVED);
    assert_int_equal(predict(rules, stock, row).verdict, HF_LIMIT_EXCEEDED);
    rules.larger_adjustments_wait = true;
    assert_int_equal(predict(rules, stock, row).verdict, HF_BELOW_RESERVED);
    row.quantity = 7;
    assert_int_equal(predict(no_limits, stock, row).verdict, HF_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_later_observation_makes_a_row_stale),
        cmocka_unit_test(the_result_is_unknown_if_it_depends_on_history_or_orders),
        cmocka_unit_test(a_net_figure_of_0_does_not_cover_overcommitted_orders),
        cmocka_unit_test(missing_units_lose_their_marks_damaged_first),
        cmocka_unit_test(stated_marks_are_kept_and_added_to_a_net_figure),
        cmocka_unit_test(a_shortfall_counts_as_a_change),
        cmocka_unit_test(only_a_row_without_a_time_must_cover_the_holds),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
