/*
 * test_storm.c - which faults of a schedule run when an earlier act is slow. The linker's --wrap
 * replaces the clock, the nodes and the recorder.
 */
#include "../../lib/cmocka_test.h"

#include <time.h>

#include "fake.h"
#include "interrupt.h"
#include "storm.h"

#define RUN_MS   20000
#define FAULT_MS 4000

static struct timeline {
    int64_t now_ms;
    int64_t digests_ms; /* how long a comparison of digests takes */
    int64_t faulty_ms;  /* total duration of the faults */
    uint32_t faults;
} timeline;

FAKE(int, clock_gettime, clockid_t, struct timespec *now)
{
    *now = (struct timespec){timeline.now_ms / 1000, timeline.now_ms % 1000 * 1000000};
    return 0;
}

FAKE(bool, interrupt_wait, int64_t time_ms)
{
    timeline.now_ms += time_ms;
    return false;
}

FAKE(bool, interrupt_received, void)
{
    return false;
}

FAKE(bool, digests_read, const struct digests_options *, uint32_t *responded, struct error *)
{
    timeline.now_ms += timeline.digests_ms;
    *responded = 0;
    return true;
}

FAKE(uint32_t, nodes_last, const struct nodes *)
{
    return 0;
}

FAKE(int64_t, recorder_add, struct recorder *, struct event)
{
    return 0;
}

FAKE(int64_t, recorder_now_ns, const struct recorder *)
{
    return timeline.now_ms * 1000000;
}

FAKE(bool, recorder_failed, struct recorder *, struct error *)
{
    return false;
}

static bool start(struct nemesis_context *, void **, struct buffer *, struct error *)
{
    timeline.faults++;
    timeline.faulty_ms -= timeline.now_ms;
    return true;
}

static bool stop(struct nemesis_context *, void *, struct buffer *, struct error *)
{
    timeline.faulty_ms += timeline.now_ms;
    return true;
}

/* Runs a comparison of digests and two faults, and checks how many run, each for its full length.
 */
static void expect_faults(int64_t digests_ms, uint32_t faults)
{
    static const struct nemesis fault = {.name = "fault", .help = "", .start = start, .stop = stop};
    struct act acts[] = {
        {.at_ms = 3000, .kind = ACT_DIGESTS},
        {.at_ms = 3000, .kind = ACT_START, .nemesis = &fault},
        {.at_ms = 3000 + FAULT_MS, .kind = ACT_STOP, .nemesis = &fault},
        {.at_ms = 12000, .kind = ACT_START, .nemesis = &fault},
        {.at_ms = 12000 + FAULT_MS, .kind = ACT_STOP, .nemesis = &fault},
    };
    const struct schedule schedule = {.acts = acts, .count = sizeof acts / sizeof *acts};
    struct storm storm = {0};
    struct error error;
    timeline = (struct timeline){.digests_ms = digests_ms};
    assert_int_equal(storm_run(&storm, &schedule, RUN_MS, &error), STORM_OVER);
    assert_int_equal(timeline.faults, faults);
    assert_int_equal(timeline.faulty_ms, faults * FAULT_MS);
    assert_true(timeline.now_ms >= RUN_MS);
}

static void all_faults_run_without_a_delay(void **)
{
    expect_faults(0, 2);
}

static void a_later_fault_is_skipped_after_the_end(void **)
{
    expect_faults(RUN_MS / 2, 1);
}

static void the_first_fault_runs_even_after_the_end(void **)
{
    expect_faults(RUN_MS, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_faults_run_without_a_delay),
        cmocka_unit_test(a_later_fault_is_skipped_after_the_end),
        cmocka_unit_test(the_first_fault_runs_even_after_the_end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
