/*
 * core_clock_steps_test.c - steps of a majority's wall clocks while the nodes run.
 */
#include "core_world.h"

#include <stdlib.h>
#include <string.h>

#include "core/time/timekeeping.h"

#define MINUTE_MS INT64_C(60000)
#define HOUR_MS   (60 * MINUTE_MS)
#define YEAR_MS   (8760 * HOUR_MS)

static struct core *leader_of(struct world *world)
{
    WORLD_UNTIL(world, 10000, world_leader(world) != 0);
    return &world->nodes[world_leader(world)].core;
}

static struct world *running_world(size_t nodes)
{
    struct world *world = world_new(nodes);
    for (uint64_t id = 1; id <= nodes; id++) {
        assert_true(world_start(world, id));
    }
    leader_of(world);
    world_write(world, 1);
    world_go(world, 2000);
    return world;
}

/* Sets the clocks of the first `count` nodes, and lets the nodes exchange their readings. */
static void set_clocks(struct world *world, uint64_t count, int64_t off_ms)
{
    for (uint64_t id = 1; id <= count; id++) {
        world->nodes[id].wall_off_ms = off_ms;
    }
    world_go(world, 2000);
}

/* All nodes are paused for this long. */
static void skip_time(struct world *world, int64_t ms)
{
    world->now_ms += (uint64_t)ms;
    world_go(world, 3000);
    leader_of(world);
}

static void change_leader(struct world *world)
{
    uint64_t before = leader_of(world)->config.id;
    world->is_cut[before] = true;
    WORLD_UNTIL(world, 5000, world_leader(world) != 0 && world_leader(world) != before);
    world->is_cut[before] = false;
    WORLD_UNTIL(world, 5000, world_has_caught_up(world, before));
}

static int64_t true_time_ms(const struct world *world)
{
    return WORLD_WALL_MS + (int64_t)world->now_ms;
}

static void assert_applied_offset(struct world *world, int64_t off_ms)
{
    int64_t error_ms = leader_of(world)->applier.facts.time_ms - true_time_ms(world) - off_ms;
    assert_in_range(llabs(error_ms), 0, 4000);
}

/* Checks how far a new entry is ahead of the true time. */
static void assert_offset(struct world *world, int64_t off_ms)
{
    world_write(world, 1);
    assert_applied_offset(world, off_ms);
}

static void assert_warning(const struct core *core, const char *part)
{
    char text[CLOCK_WARNING_BYTES];
    core_clock_warning(core, text);
    if (part[0] == '\0' ? text[0] != '\0' : strstr(text, part) == NULL) {
        fail_msg("expected \"%s\", got \"%s\"", part, text);
    }
}

static void raise_version(struct world *world)
{
    const struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION,
                                         .version = LEDGER_VERSION_CLOCKS};
    size_t open = 0;
    world_propose(world, leader_of(world)->config.id, &raise, LEDGER_OK, &open);
    WORLD_UNTIL(world, 5000, open == 0);
}

static uint64_t surviving_id;

static void drop_votes_for_survivor(struct peer_message *message)
{
    if (message->type == PEER_REQUEST_VOTE && message->request_vote.candidate_id == surviving_id) {
        message->request_vote.last_log_term = 0;
    }
}

static void a_short_step_in_either_direction_has_no_effect(void **state)
{
    (void)state;
    for (int64_t step_ms = -YEAR_MS; step_ms <= YEAR_MS; step_ms += 2 * YEAR_MS) {
        struct world *world = running_world(3);
        set_clocks(world, 2, step_ms);
        assert_offset(world, 0);
        skip_time(world, 10 * MINUTE_MS); /* long enough to show any slewing */
        assert_offset(world, 0);
        for (int i = 0; i < 3; i++) {
            change_leader(world);
            assert_offset(world, 0);
        }
        assert_warning(&world->nodes[3].core, "365 days ahead of");
        set_clocks(world, 2, 0);
        skip_time(world, 20 * MINUTE_MS);
        assert_offset(world, 0);
        assert_warning(leader_of(world), "");
        world_free(world);
    }
}

static void an_idle_leader_follows_a_lasting_step_despite_elections(void **state)
{
    (void)state;
    for (size_t nodes = 1; nodes <= 3; nodes += 2) {
        struct world *world = running_world(nodes);
        set_clocks(world, nodes, 5 * HOUR_MS);
        skip_time(world, 14 * MINUTE_MS);
        if (nodes > 1) {
            change_leader(world);
        }
        assert_offset(world, 0);
        WORLD_UNTIL(world, MINUTE_MS,
                    leader_of(world)->applier.facts.time_ms > true_time_ms(world) + HOUR_MS);
        assert_applied_offset(world, 5 * HOUR_MS);
        world_go(world, 1000);
        for (uint64_t id = 1; id <= nodes; id++) {
            assert_warning(&world->nodes[id].core, "");
        }
        world_free(world);
    }
}

static void another_step_starts_the_wait_again(void **state)
{
    (void)state;
    struct world *world = running_world(3);
    set_clocks(world, 3, HOUR_MS);
    skip_time(world, 14 * MINUTE_MS);
    set_clocks(world, 3, YEAR_MS);
    skip_time(world, 14 * MINUTE_MS);
    assert_offset(world, 0);
    world_free(world);
}

static void a_lasting_step_back_only_slows_ledger_time(void **state)
{
    (void)state;
    struct world *world = running_world(1);
    set_clocks(world, 1, -HOUR_MS);
    skip_time(world, 15 * MINUTE_MS - 10000);
    assert_offset(world, 0);
    skip_time(world, 10 * MINUTE_MS);
    assert_offset(world, -MINUTE_MS);
    world_free(world);
}

static void from_version_5_on_a_step_back_waits_for_a_confirmation(void **state)
{
    (void)state;
    struct world *world = running_world(1);
    raise_version(world);
    set_clocks(world, 1, -HOUR_MS);
    for (int i = 0; i < 3; i++) {
        skip_time(world, 20 * MINUTE_MS);
        assert_offset(world, 0);
    }
    assert_warning(leader_of(world), "holdfast cluster confirm-time");
    world_free(world);
}

static void a_confirmation_ends_the_wait_for_that_step_only(void **state)
{
    (void)state;
    struct world *world = running_world(3);
    struct time_change change;
    struct error why;
    assert_true(core_confirm_time(leader_of(world), 0, &change, &why));
    assert_int_equal(change.from_ms, change.to_ms);
    set_clocks(world, 2, 5 * HOUR_MS);
    assert_false(core_confirm_time(leader_of(world), true_time_ms(world), &change, &why));
    assert_non_null(strstr(why.text, "5 h ahead of the caller's"));
    assert_offset(world, 0);
    assert_true(
        core_confirm_time(leader_of(world), true_time_ms(world) + 5 * HOUR_MS, &change, &why));
    assert_offset(world, 5 * HOUR_MS);
    set_clocks(world, 2, YEAR_MS);
    assert_offset(world, 5 * HOUR_MS);
    world_free(world);
}

static void one_slow_clock_of_two_is_neither_blamed_on_the_other_nor_followed(void **state)
{
    (void)state;
    struct world *world = running_world(3);
    struct time_change change;
    struct error why;
    world_crash(world, 3, SIM_LOSE_ALL);
    set_clocks(world, 1, -2 * HOUR_MS);
    skip_time(world, HOUR_MS);
    assert_offset(world, 0);
    skip_time(world, HOUR_MS);
    assert_offset(world, 0);
    assert_warning(&world->nodes[1].core, "no majority");
    assert_warning(&world->nodes[2].core, "no majority");
    assert_false(core_confirm_time(leader_of(world), 0, &change, &why));
    world_free(world);
}

/* The restarted node has heard no leader when it is elected. */
static void a_restarted_node_learns_of_the_step_from_its_peers(void **state)
{
    (void)state;
    size_t led_by_restarted = 0;
    for (uint64_t survivor = 1; survivor <= 3; survivor++) {
        struct world *world = running_world(3);
        for (uint64_t id = 1; id <= 3; id++) {
            if (id != survivor) {
                world_crash(world, id, SIM_LOSE_ALL);
                world->nodes[id].wall_off_ms = YEAR_MS;
            }
        }
        world_go(world, 3000);
        world->sees = drop_votes_for_survivor;
        surviving_id = survivor;
        for (uint64_t id = 1; id <= 3; id++) {
            assert_true(id == survivor || world_start(world, id));
        }
        led_by_restarted += leader_of(world)->config.id != survivor;
        assert_offset(world, 0);
        world_free(world);
    }
    assert_int_equal(led_by_restarted, 3);
}

static void restart_all(struct world *world, int64_t outage_ms, int64_t off_ms)
{
    for (uint64_t id = 1; id <= world->node_count; id++) {
        world_crash(world, id, SIM_LOSE_ALL);
        world->nodes[id].wall_off_ms = off_ms;
    }
    world->now_ms += (uint64_t)outage_ms;
    for (uint64_t id = 1; id <= world->node_count; id++) {
        assert_true(world_start(world, id));
    }
    leader_of(world);
    world_go(world, 2000);
}

static void a_confirmation_sets_ledger_time_back_for_good(void **state)
{
    (void)state;
    for (size_t nodes = 1; nodes <= 3; nodes += 2) {
        struct world *world = running_world(nodes);
        struct time_change change;
        struct error why;
        raise_version(world);
        restart_all(world, HOUR_MS, 48 * HOUR_MS);
        assert_offset(world, 48 * HOUR_MS);
        set_clocks(world, nodes, 0);
        assert_warning(leader_of(world), "set ledger time back: holdfast cluster confirm-time");
        assert_true(core_confirm_time(leader_of(world), true_time_ms(world), &change, &why));
        assert_offset(world, 0);
        world_go(world, 100);
        for (uint64_t id = 1; id <= nodes; id++) {
            const struct core *core = &world->nodes[id].core;
            assert_warning(core, "");
            assert_in_range(llabs(core_ledger_now_ms(core) - true_time_ms(world)), 0, 100);
            assert_in_range(llabs(core_ledger_time_ms(core) - true_time_ms(world)), 0, 100);
        }
        if (nodes > 1) {
            change_leader(world);
            assert_offset(world, 0);
        }
        restart_all(world, 5 * HOUR_MS, 0); /* the states lose the rewind; the logs have it */
        assert_offset(world, 0);
        assert_warning(leader_of(world), "");
        world_free(world);
    }
}

static void only_clocks_that_agree_end_an_accepted_lead(void **state)
{
    (void)state;
    struct world *world = running_world(3);
    raise_version(world);
    restart_all(world, HOUR_MS, 48 * HOUR_MS);
    set_clocks(world, 2, 0);
    world_write(world, 1);
    assert_true(leader_of(world)->applier.facts.accepted_lead_ms > 47 * HOUR_MS);
    world_crash(world, 2, SIM_LOSE_ALL); /* one right clock and one wrong clock remain */
    skip_time(world, MINUTE_MS);
    world_write(world, 1);
    assert_true(leader_of(world)->applier.facts.accepted_lead_ms > 47 * HOUR_MS);
    set_clocks(world, 1, 48 * HOUR_MS);
    world_write(world, 1);
    assert_int_equal(leader_of(world)->applier.facts.accepted_lead_ms, 0);
    world_free(world);
}

static void below_version_5_ledger_time_is_not_set_back(void **state)
{
    (void)state;
    struct world *world = running_world(1);
    struct time_change change;
    struct error why;
    set_clocks(world, 1, -HOUR_MS);
    assert_false(core_confirm_time(leader_of(world), 0, &change, &why));
    assert_non_null(strstr(why.text, "needs ledger version 5"));
    assert_offset(world, 0);
    world_free(world);
}

static void below_version_5_the_leader_replaces_request_times(void **state)
{
    (void)state;
    struct world *world = running_world(1);
    set_clocks(world, 1, YEAR_MS); /* following that would purge the orders */
    assert_int_equal(core_request_times(leader_of(world)).until_ms, 0);
    set_clocks(world, 1, 48 * HOUR_MS);
    struct request_times times = core_request_times(leader_of(world));
    assert_in_range(true_time_ms(world) + (48 * HOUR_MS), times.after_ms + 1, times.until_ms);
    assert_in_range(llabs(times.replacement_ms - true_time_ms(world)), 0, MINUTE_MS);
    raise_version(world);
    assert_int_equal(core_request_times(leader_of(world)).until_ms, 0);
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_short_step_in_either_direction_has_no_effect),
        cmocka_unit_test(an_idle_leader_follows_a_lasting_step_despite_elections),
        cmocka_unit_test(another_step_starts_the_wait_again),
        cmocka_unit_test(a_lasting_step_back_only_slows_ledger_time),
        cmocka_unit_test(a_confirmation_ends_the_wait_for_that_step_only),
        cmocka_unit_test(one_slow_clock_of_two_is_neither_blamed_on_the_other_nor_followed),
        cmocka_unit_test(a_restarted_node_learns_of_the_step_from_its_peers),
        cmocka_unit_test(a_confirmation_sets_ledger_time_back_for_good),
        cmocka_unit_test(from_version_5_on_a_step_back_waits_for_a_confirmation),
        cmocka_unit_test(only_clocks_that_agree_end_an_accepted_lead),
        cmocka_unit_test(below_version_5_ledger_time_is_not_set_back),
        cmocka_unit_test(below_version_5_the_leader_replaces_request_times),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
