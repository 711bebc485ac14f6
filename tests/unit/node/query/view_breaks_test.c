/* view_breaks_test.c - a slow read pauses only while the rest of the node is working. */
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <time.h>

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

static void work_for(int64_t cpu_ns)
{
    struct timespec now;
    int64_t until_ns = 0;
    int64_t now_ns;
    do {
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
        now_ns = (now.tv_sec * 1000 * MS) + now.tv_nsec;
        until_ns = until_ns != 0 ? until_ns : now_ns + cpu_ns;
    } while (now_ns < until_ns);
}

static void *run_commands(void *unused)
{
    work_for(40 * MS);
    return unused;
}

static void *run_report(void *unused)
{
    struct view_read read = {0};
    struct view_breaks throttle;
    view_breaks_begin(&throttle, &read);
    for (int slice = 0; slice < 10; slice++) {
        work_for(4 * MS);
        throttle.breaks.call(throttle.breaks.context);
    }
    return unused;
}

/* Returns the CPU time of another thread that a read counts as the node's work. */
static int64_t load_of(void *(*other)(void *))
{
    struct view_read read = {0};
    struct view_breaks throttle;
    pthread_t thread;
    view_breaks_begin(&throttle, &read);
    int64_t before_ns = throttle.last.work_ns;
    assert_int_equal(pthread_create(&thread, NULL, other, NULL), 0);
    assert_int_equal(pthread_join(thread, NULL), 0);
    assert_true(throttle.breaks.call(throttle.breaks.context));
    return throttle.last.work_ns - before_ns;
}

static void another_report_is_not_the_nodes_work(void **state)
{
    (void)state;
    assert_in_range(load_of(run_report), 0, 20 * MS);
    assert_in_range(load_of(run_commands), 30 * MS, INT64_MAX);
}

/* Runs 60 slices beside another report, and returns the load after the last one. */
static int64_t load_beside_report(struct view_breaks *throttle, int64_t work_ns)
{
    int64_t load_ns = 0;
    for (int slice = 0; slice < 60; slice++) {
        struct load_sample now = throttle->last;
        now.wall_ns += 4 * MS;
        now.others_ns += (3 * MS) + work_ns;
        now.work_ns += work_ns;
        load_ns = view_breaks_load_ns(throttle, now);
    }
    return load_ns;
}

static void another_report_is_load_only_on_a_busy_node(void **state)
{
    (void)state;
    struct view_breaks throttle = {0};
    assert_int_equal(load_beside_report(&throttle, 0), 0);
    assert_int_equal(load_beside_report(&throttle, MS), 4 * MS);
    assert_int_equal(load_beside_report(&throttle, MS / 100), MS / 100);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(pauses_follow_the_load),
        cmocka_unit_test(another_report_is_not_the_nodes_work),
        cmocka_unit_test(another_report_is_load_only_on_a_busy_node)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
