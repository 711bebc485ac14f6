/* view_breaks_test.c - a slow read pauses only while the rest of the node is working. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "query/view_breaks.h"

#define MS INT64_C(1000000)

static void pauses_follow_the_load(void **state)
{
    (void)state;
    assert_int_equal(view_breaks_pause_ns(4 * MS, 0), 0);
    assert_int_equal(view_breaks_pause_ns(4 * MS, -1000), 0); /* the two clocks are read in turn */
    assert_int_equal(view_breaks_pause_ns(4 * MS, MS / 20), 0);
    assert_int_equal(view_breaks_pause_ns(4 * MS, MS), 2 * MS);
    assert_int_equal(view_breaks_pause_ns(4 * MS, 16 * MS), 12 * MS);
    assert_int_equal(view_breaks_pause_ns(900 * MS, 900 * MS), 100 * MS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(pauses_follow_the_load)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
