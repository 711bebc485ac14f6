/* scrubber_test.c - when the scrubber audits the records. */
#include "core_snapshot_world.h"

#include <stdlib.h>

#include "scrub/scrubber.h"
#include "storage/state_db.h"

#define DAY_MS    UINT64_C(86400000)
#define MINUTE_MS UINT64_C(60000)
#define FAST      (UINT64_C(1) << 40) /* bytes per second, at which nothing pauses */

static struct world *world;
static char directory[32];
static struct scrubber scrubbers[4]; /* by node id */

static struct core *core_of(uint64_t id)
{
    return &world->nodes[id].core;
}

static int start_cluster(void **state)
{
    (void)state;
    world = world_new(3);
    strcpy(directory, "/tmp/holdfast-core-XXXXXX");
    world->directory = mkdtemp(directory);
    assert_non_null(world->directory);
    world->snapshot_log_entries = 10; /* so that the states have files */
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(world_start(world, id));
        scrubber_open(&scrubbers[id], core_of(id));
    }
    world_write(world, 15);
    world_go(world, 500);
    return 0;
}

static int end_cluster(void **state)
{
    (void)state;
    struct error error;
    for (uint64_t id = 1; id <= 3; id++) {
        world_stop(world, id);
        scrubber_close(&scrubbers[id]);
    }
    assert_true(file_system_posix.remove_tree(NULL, directory, &error));
    world_free(world);
    return 0;
}

/* Returns the time from the plan to the start of the audit. */
static uint64_t delay_ms(uint64_t id, uint64_t interval_ms, uint64_t estimated_seconds)
{
    struct core *core = core_of(id);
    uint64_t record_bytes = 5 * state_db_file_bytes(core->applier.state.state);
    uint64_t planned_ms = world->now_ms;
    assert_true(record_bytes > estimated_seconds);
    audit_schedule_plan(&scrubbers[id].audits, core, interval_ms, record_bytes / estimated_seconds);
    WORLD_UNTIL(world, MINUTE_MS, audit_schedule_run(&scrubbers[id].audits, core, FAST));
    return world->now_ms - planned_ms;
}

static void each_node_waits_for_the_audits_of_those_before_it(void **state)
{
    (void)state;
    for (uint64_t id = 1; id <= 3; id++) {
        assert_int_equal(delay_ms(id, DAY_MS, 5), (id - 1) * 5000);
    }
}

static void long_audits_are_spread_over_the_interval(void **state)
{
    (void)state;
    for (uint64_t id = 1; id <= 3; id++) {
        assert_int_equal(delay_ms(id, 3000, 5), (id - 1) * 1000);
    }
}

/* Runs node 1's scrubber once. Returns the number of its audits. */
static uint64_t scrub(void)
{
    scrubber_upkeep(&scrubbers[1], DAY_MS, FAST);
    return core_of(1)->digest_audits.completed;
}

static void expect_audits(uint64_t count, uint64_t for_ms)
{
    for (uint64_t ms = 0; ms < for_ms; ms++) {
        assert_int_equal(scrub(), count);
        world_step(world);
    }
}

static void the_first_audit_follows_the_pass_that_is_due(void **state)
{
    (void)state;
    expect_audits(0, scrubbers[1].opened_ms + MINUTE_MS - world->now_ms);
    WORLD_UNTIL(world, 1000, scrub() == 1);
    assert_true(scrubbers[1].record.completed_ms != 0);
    expect_audits(1, 1000);
}

static void a_start_causes_an_audit_although_no_pass_is_due(void **state)
{
    the_first_audit_follows_the_pass_that_is_due(state);
    scrubber_close(&scrubbers[1]);
    scrubber_open(&scrubbers[1], core_of(1));
    expect_audits(1, MINUTE_MS);
    WORLD_UNTIL(world, 10, scrub() == 2);
    assert_int_equal(scrubbers[1].read_bytes, 0);
}

static void a_peer_that_got_a_wrong_copy_starts_one_audit(void **state)
{
    the_first_audit_follows_the_pass_that_is_due(state);
    repair_note_wrong_copy(core_of(2), 1);
    WORLD_UNTIL(world, 10, scrub() == 2);
    expect_audits(2, 1000);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, start_cluster, end_cluster)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(each_node_waits_for_the_audits_of_those_before_it),
        TEST(long_audits_are_spread_over_the_interval),
        TEST(the_first_audit_follows_the_pass_that_is_due),
        TEST(a_start_causes_an_audit_although_no_pass_is_due),
        TEST(a_peer_that_got_a_wrong_copy_starts_one_audit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
