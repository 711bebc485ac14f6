/*
 * core_time_test.c - a few cores whose wall clocks are wrong, or set: what becomes of ledger time,
 * of requests and of holds.
 */
#include "core_world.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/time/timekeeping.h"

#define HOUR_MS INT64_C(3600000)
#define YEAR_MS (8760 * HOUR_MS)

static struct world *world_of(size_t nodes)
{
    struct world *world = world_new(nodes);
    for (uint64_t id = 1; id <= nodes; id++) {
        assert_true(world_start(world, id));
    }
    WORLD_UNTIL(world, 5000, world_leader(world) != 0);
    return world;
}

/* How far ledger time, after an entry right now, is ahead of what a right clock shows. */
static int64_t ledger_off_ms(struct world *world)
{
    world_write(world, 1);
    return ledger_time_ms(world->nodes[world_leader(world)].core.applier.ledger) -
           (WORLD_WALL_MS + (int64_t)world->now_ms);
}

/* Stops the leader for as long as it takes, so that another one leads; it follows then. */
static void change_leader(struct world *world)
{
    uint64_t before = world_leader(world);
    world->is_cut[before] = true;
    WORLD_UNTIL(world, 5000, world_leader(world) != 0);
    world->is_cut[before] = false;
    WORLD_UNTIL(world, 5000, world_has_caught_up(world, before));
}

/* Until this one leads. */
static void let_lead(struct world *world, uint64_t id)
{
    for (int i = 0; world_leader(world) != id; i++) {
        assert_true(i < 60);
        change_leader(world);
    }
}

static void ask_with_an_honest_time(struct world *world, enum ledger_verdict verdict)
{
    static int number;
    char request[32];
    size_t open = 0;
    snprintf(request, sizeof request, "honest-%d", ++number);
    const struct ledger_command command = {
        .kind = LEDGER_SET_STOCK,
        .request_id = bytes_of_string(request),
        .requested_at_ms = WORLD_WALL_MS + (int64_t)world->now_ms,
        .sku = BYTES_LITERAL("honest"),
        .quantity = 5,
    };
    world_propose(world, world_leader(world), &command, verdict, &open);
    WORLD_UNTIL(world, 5000, open == 0);
}

static void confirm_time(struct world *world)
{
    struct time_change change;
    struct error why;
    assert_true(core_confirm_time(&world->nodes[world_leader(world)].core, 0, &change, &why));
}

static bool has_warned(const struct world_node *node, const char *words)
{
    for (size_t i = 0; i < node->warning_count; i++) {
        if (strstr(node->warnings[i].text, words) != NULL) {
            return true;
        }
    }
    return false;
}

/* The weakness that all of this is for. */
static void one_clock_far_ahead_moves_nothing_whoever_leads(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    world->nodes[2].wall_off_ms = 10 * YEAR_MS;
    world_go(world, 2000);
    for (uint64_t id = 1; id <= 3; id++) {
        let_lead(world, id);
        assert_in_range(ledger_off_ms(world) + 2000, 0, 4000);
        ask_with_an_honest_time(world, LEDGER_OK);
        assert_in_range(ledger_off_ms(world) + 2000, 0, 4000);
    }
    assert_true(has_warned(&world->nodes[2], "clock: this node's wall clock is 315360000"));
    assert_true(has_warned(&world->nodes[2], "ahead of the clocks of a majority"));
    assert_false(has_warned(&world->nodes[1], "clock"));
    world_free(world);
}

static void nor_does_one_that_is_far_behind(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    world->nodes[2].wall_off_ms = -10 * YEAR_MS;
    world_go(world, 2000);
    let_lead(world, 2);
    assert_in_range(ledger_off_ms(world) + 2000, 0, 4000);
    ask_with_an_honest_time(world, LEDGER_OK);
    assert_true(has_warned(&world->nodes[2], "behind the clocks of a majority"));
    world_free(world);
}

/* A node that leads again, and a message of its earlier lead that was long on its way. */
static void what_was_told_in_an_earlier_term_does_not_count(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    struct error error;
    change_leader(world);
    uint64_t leader = world_leader(world);
    struct core *follower = &world->nodes[leader % 3 + 1].core;
    int64_t heard_ms = follower->clock.heard_ms;
    struct peer_message late = {
        .type = PEER_APPEND_ENTRIES,
        .sent_term = follower->term - 1,
        .append_entries = {.term = follower->term - 1, .ledger_time_ms = heard_ms + HOUR_MS},
    };
    assert_true(heard_ms != 0);
    assert_true(core_receive(follower, leader, &late, &error));
    assert_true(follower->clock.heard_ms == heard_ms);
    world_free(world);
}

/* It was so when the first leader of all was elected, before anybody had told anything. */
static void a_new_ledger_begins_with_the_right_time(void **state)
{
    (void)state;
    for (uint64_t wrong = 1; wrong <= 3; wrong++) {
        struct world *world = world_new(3);
        world->nodes[wrong].wall_off_ms = 10 * YEAR_MS;
        for (uint64_t id = 1; id <= 3; id++) {
            assert_true(world_start(world, id));
        }
        WORLD_UNTIL(world, 5000, world_leader(world) != 0);
        ask_with_an_honest_time(world, LEDGER_OK);
        assert_in_range(ledger_off_ms(world) + 2000, 0, 4000);
        world_free(world);
    }
}

/* All nodes start again, the one with the wrong clock leads first: of what was before it knows
 * nothing but the state. */
static void a_restart_of_all_asks_first(void **state)
{
    (void)state;
    for (uint64_t wrong = 1; wrong <= 3; wrong++) {
        struct world *world = world_of(3);
        world_write(world, 3);
        for (uint64_t id = 1; id <= 3; id++) {
            world_crash(world, id, SIM_LOSE_ALL);
        }
        world->nodes[wrong].wall_off_ms = 10 * YEAR_MS;
        world->now_ms += (uint64_t)(50 * HOUR_MS);
        for (uint64_t id = 1; id <= 3; id++) {
            assert_true(world_start(world, id));
        }
        WORLD_UNTIL(world, 5000, world_leader(world) != 0);
        ask_with_an_honest_time(world, LEDGER_OK);
        assert_in_range(ledger_off_ms(world) + 2000, 0, 4000);
        int64_t credits_ms =
            ledger_credits_ms(world->nodes[world_leader(world)].core.applier.ledger);
        assert_in_range(credits_ms, 50 * HOUR_MS, 50 * HOUR_MS + 10000);
        world_free(world);
    }
}

static void all_clocks_are_set_ahead(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    world_write(world, 1);
    int64_t credits_ms = ledger_credits_ms(world->nodes[world_leader(world)].core.applier.ledger);
    for (uint64_t id = 1; id <= 3; id++) {
        world->nodes[id].wall_off_ms = 3 * HOUR_MS;
    }
    world_go(world, 2000);
    confirm_time(world);
    assert_in_range(ledger_off_ms(world), 3 * HOUR_MS - 2000, 3 * HOUR_MS + 2000);
    credits_ms =
        ledger_credits_ms(world->nodes[world_leader(world)].core.applier.ledger) - credits_ms;
    assert_in_range(credits_ms, 3 * HOUR_MS - 2000, 3 * HOUR_MS);
    world_free(world);
}

/* And back: it goes on, slowly, also with another leader. */
static void all_clocks_are_set_back(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    world_write(world, 1);
    for (uint64_t id = 1; id <= 3; id++) {
        world->nodes[id].wall_off_ms = -50000;
    }
    int64_t before_ms = ledger_time_ms(world->nodes[world_leader(world)].core.applier.ledger);
    for (int i = 0; i < 100; i++) {
        world_go(world, 100);
        world_write(world, 1);
    }
    int64_t after_ms = ledger_time_ms(world->nodes[world_leader(world)].core.applier.ledger);
    assert_in_range(after_ms - before_ms, 8900, 9600);
    change_leader(world);
    world_write(world, 1);
    assert_true(ledger_time_ms(world->nodes[world_leader(world)].core.applier.ledger) >= after_ms);
    world_go(world, 100);
    char text[CLOCK_WARNING_BYTES];
    core_clock_warning(&world->nodes[world_leader(world)].core, text);
    assert_non_null(strstr(text, "ahead of the wall clocks"));
    world_free(world);
}

/* A step is held back while it leads, and accepted when it starts. */
static void a_lone_node_believes_its_clock_slowly(void **state)
{
    (void)state;
    struct world *world = world_of(1);
    world_write(world, 1);
    world->nodes[1].wall_off_ms = 5 * HOUR_MS;
    for (int i = 0; i < 10; i++) {
        world_go(world, 100);
        assert_in_range(ledger_off_ms(world) + 20, 0, 150);
    }
    world_crash(world, 1, SIM_LOSE_ALL);
    assert_true(world_start(world, 1));
    WORLD_UNTIL(world, 5000, world_leader(world) != 0);
    assert_in_range(ledger_off_ms(world), 5 * HOUR_MS - 10, 5 * HOUR_MS + 10);
    world_free(world);
}

/* Nobody says that he serves while the leader still applies what it has in its log, whatever the
 * clocks show: what it applies may be later than its own time. */
static void nobody_serves_before_the_leader_does(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    world_write(world, 2000);
    world->apply_iteration_entries = 4;
    for (uint64_t id = 1; id <= 3; id++) {
        world_crash(world, id, SIM_LOSE_ALL);
        world->nodes[id].wall_off_ms = -HOUR_MS;
    }
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(world_start(world, id));
    }
    bool leader_serves = false;
    size_t waited = 0; /* an elected leader, for its barrier */
    for (int ms = 0; ms < 5000; ms++) {
        size_t serving = 0;
        world_step(world);
        for (uint64_t id = 1; id <= 3; id++) {
            const struct core *core = &world->nodes[id].core;
            serving += core_can_serve(core);
            waited += core_leads(core) && !world_status(world, id).barrier_applied &&
                      core_applied_index(core) > 0;
        }
        leader_serves = world_leader(world) != 0;
        assert_true(serving == 0 || leader_serves);
    }
    assert_true(leader_serves && waited > 300);
    world_free(world);
}

/* ---- holds ---- */

static void reserve(struct world *world, const char *order, int64_t ttl_ms)
{
    const struct ledger_line line = {.sku = BYTES_LITERAL("held"), .warehouse = 1, .quantity = 1};
    const struct ledger_command stock = {
        .kind = LEDGER_SET_STOCK,
        .request_id = bytes_of_string(order),
        .sku = line.sku,
        .quantity = 9,
    };
    const struct ledger_command command = {
        .kind = LEDGER_RESERVE,
        .order_id = bytes_of_string(order),
        .lines = &line,
        .line_count = 1,
        .has_ttl = true,
        .ttl_ms = ttl_ms,
    };
    size_t open = 0;
    world_propose(world, world_leader(world), &stock, LEDGER_OK, &open);
    world_propose(world, world_leader(world), &command, LEDGER_OK, &open);
    WORLD_UNTIL(world, 5000, open == 0);
}

static bool is_active(struct world *world, const char *order)
{
    struct order_record record;
    struct error error;
    bool found;
    assert_true(ledger_get_order(world->nodes[world_leader(world)].core.applier.ledger,
                                 bytes_of_string(order), &record, &found, &error));
    return found && record.state == ORDER_ACTIVE;
}

/* Nobody writes for a minute; then the power fails. The minute was led: a hold pays for it, but for
 * the last ten seconds. */
static void an_idle_leader_with_holds_leaves_a_trace(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    reserve(world, "held", 75000);
    world_go(world, 60000);
    for (uint64_t id = 1; id <= 3; id++) {
        world_crash(world, id, SIM_LOSE_ALL);
    }
    world->now_ms += (uint64_t)HOUR_MS;
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(world_start(world, id));
    }
    WORLD_UNTIL(world, 5000, world_leader(world) != 0);
    world_go(world, 10000);
    assert_true(is_active(world, "held"));
    WORLD_UNTIL(world, 20000, !is_active(world, "held"));
    world_free(world);
}

static void an_idle_leader_without_holds_is_silent(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    world_write(world, 1);
    world_go(world, 1000);
    uint64_t index = core_applied_index(&world->nodes[1].core);
    world_go(world, 60000);
    assert_int_equal(core_applied_index(&world->nodes[1].core), index);
    world_free(world);
}

/* The leaders' clocks differ by most of what is believed; holds don't feel it. */
static void holds_outlive_leaders_whose_clocks_differ(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    world->nodes[1].wall_off_ms = 900;
    world->nodes[2].wall_off_ms = -900;
    world_go(world, 2000);
    reserve(world, "held", 30000);
    uint64_t begin_ms = world->now_ms;
    for (int i = 0; i < 20; i++) {
        change_leader(world);
        world_write(world, 1);
    }
    uint64_t spent_ms = world->now_ms - begin_ms;
    assert_true(spent_ms < 29000); /* or this says nothing */
    assert_true(is_active(world, "held"));
    world_go(world, 40000);
    assert_false(is_active(world, "held"));
    world_free(world);
}

/* Its leader writes empty entries until all of it is gone that is too old, on every node. */
static void an_idle_cluster_removes_old_history(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    size_t open = 0;
    const struct ledger_command settings = {.kind = LEDGER_CHANGE_SETTINGS,
                                            .request_id = BYTES_LITERAL("settings"),
                                            .has_history_retention = true,
                                            .settings.history_retention = HOUR_MS};
    const struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION, .version = 2};
    world_propose(world, world_leader(world), &raise, LEDGER_OK, &open);
    WORLD_UNTIL(world, 5000, open == 0);
    world_propose(world, world_leader(world), &settings, LEDGER_OK, &open);
    WORLD_UNTIL(world, 5000, open == 0);
    world_write(world, 1000);
    for (uint64_t id = 1; id <= 3; id++) {
        world->nodes[id].wall_off_ms = 2 * HOUR_MS;
    }
    world_go(world, 2000); /* so that the nodes have asked each other */
    confirm_time(world);
    world_go(world, 10000);
    for (uint64_t id = 1; id <= 3; id++) {
        const struct ledger *ledger = world->nodes[id].core.applier.ledger;
        struct ledger_position last;
        int64_t last_ms;
        assert_true(ledger_trimmed_history(ledger, &last, &last_ms));
        assert_true(last.index > 900);
        assert_true(hash128_equal(ledger_digest(ledger),
                                  ledger_digest(world->nodes[1].core.applier.ledger)));
        /* and then it is quiet */
        assert_true(ledger_next_due_ms(ledger) > ledger_time_ms(ledger));
    }
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_clock_far_ahead_moves_nothing_whoever_leads),
        cmocka_unit_test(nor_does_one_that_is_far_behind),
        cmocka_unit_test(what_was_told_in_an_earlier_term_does_not_count),
        cmocka_unit_test(a_new_ledger_begins_with_the_right_time),
        cmocka_unit_test(a_restart_of_all_asks_first),
        cmocka_unit_test(all_clocks_are_set_ahead),
        cmocka_unit_test(all_clocks_are_set_back),
        cmocka_unit_test(a_lone_node_believes_its_clock_slowly),
        cmocka_unit_test(nobody_serves_before_the_leader_does),
        cmocka_unit_test(an_idle_leader_with_holds_leaves_a_trace),
        cmocka_unit_test(an_idle_leader_without_holds_is_silent),
        cmocka_unit_test(holds_outlive_leaders_whose_clocks_differ),
        cmocka_unit_test(an_idle_cluster_removes_old_history),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
