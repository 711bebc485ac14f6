/*
 * test_pace.c - how long a commit waits for the merging of files.
 */
#include "cmocka_test.h"

#include <limits.h>

#include "state/throttle.h"

#define MIB ((size_t)1 << 20)

static void test_nobody_waits_while_merging_keeps_up(void **state)
{
    (void)state;
    assert_int_equal(throttle_delay_us(0, 1000 * MIB, 0), 0);
    assert_int_equal(throttle_delay_us(THROTTLE_SLOWDOWN_FILES - 1, 1000 * MIB, 0), 0);
}

static void test_every_second_file_doubles_the_wait(void **state)
{
    (void)state;
    assert_int_equal(throttle_delay_us(THROTTLE_SLOWDOWN_FILES, MIB, 0), 7812);
    assert_int_equal(throttle_delay_us(THROTTLE_SLOWDOWN_FILES + 1, MIB, 0), 7812);
    assert_int_equal(throttle_delay_us(THROTTLE_SLOWDOWN_FILES + 2, MIB, 0), 15625);
    assert_int_equal(throttle_delay_us(THROTTLE_SLOWDOWN_FILES + 4, MIB, 0), 31250);
}

static void test_who_is_slow_enough_does_not_wait(void **state)
{
    (void)state;
    assert_int_equal(throttle_delay_us(THROTTLE_STOP_FILES, MIB, 499000), 1000);
    assert_int_equal(throttle_delay_us(THROTTLE_STOP_FILES, MIB, 500000), 0);
    assert_int_equal(throttle_delay_us(ULONG_MAX, MIB, 500000), 0);
}

static void test_a_wait_is_bounded(void **state)
{
    (void)state;
    assert_int_equal(throttle_delay_us(ULONG_MAX, 1000 * MIB, 0), THROTTLE_MAX_DELAY_US);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_nobody_waits_while_merging_keeps_up),
        cmocka_unit_test(test_every_second_file_doubles_the_wait),
        cmocka_unit_test(test_who_is_slow_enough_does_not_wait),
        cmocka_unit_test(test_a_wait_is_bounded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
