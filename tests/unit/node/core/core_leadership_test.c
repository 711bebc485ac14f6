/* Stalled states, fitness reports and leaders that step down (Raft rule 18). */
#include "core_world.h"

#include <string.h>

#define STALLED_MS (REPLICA_STALLED_TIMEOUTS * REPLICA_STALL_MS)
#define PORT(id)   (1U << (id))

static int start_cluster(void **state)
{
    struct world *world = world_new(3);
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(world_start(world, id));
    }
    world_write(world, 3);
    world_go(world, 1000);
    *state = world;
    return 0;
}

static int free_cluster(void **state)
{
    world_free(*state);
    return 0;
}

static struct core *core_of(struct world *world, uint64_t id)
{
    return &world->nodes[id].core;
}

static uint64_t next(uint64_t id)
{
    return id % 3 + 1;
}

/* The node's next entry goes to the pool, and stays there. */
static void stall_state(struct world *world, uint64_t id)
{
    core_of(world, id)->applier.heavy_expected = 1;
    world->nodes[id].pool_is_shut = true;
}

static void write_empty_entry(struct world *world)
{
    proposer_want_tick(core_of(world, world_leader(world))->proposer);
}

/* Sets the results of a node's probes. `closed` has the PORT of each node that it cannot reach. */
static void set_probes(struct world *world, uint64_t prober, unsigned closed)
{
    struct peer_probes *probes = &core_of(world, prober)->fitness.probes;
    probes->count = 0;
    for (uint64_t id = next(prober); id != prober; id = next(id)) {
        probes->ids[probes->count] = id;
        probes->is_reached[probes->count++] = (closed & PORT(id)) == 0;
    }
}

static void close_ports(struct world *world, unsigned closed)
{
    for (uint64_t id = 1; id <= 3; id++) {
        set_probes(world, id, closed);
    }
}

static bool transfer(struct world *world, uint64_t to, struct error *why)
{
    struct error error;
    bool accepted;
    assert_true(
        core_transfer_leadership(core_of(world, world_leader(world)), to, &accepted, why, &error));
    return accepted;
}

static void assert_term_stays(struct world *world, uint64_t ms)
{
    uint64_t term = core_of(world, 1)->term;
    world_go(world, ms);
    assert_int_equal(core_of(world, 1)->term, term);
}

static void a_leader_with_a_stalled_state_steps_down(void **state)
{
    struct world *world = *state;
    uint64_t stalled = world_leader(world);
    stall_state(world, stalled);
    write_empty_entry(world);
    assert_term_stays(world, STALLED_MS - 100);
    assert_true(core_executes_commands(core_of(world, stalled)));
    WORLD_UNTIL(world, 500, world_leader(world) != stalled && world_leader(world) != 0);
    world_write(world, 3);
    assert_false(core_can_serve(core_of(world, stalled)));
    assert_true(core_is_behind(core_of(world, stalled)));
    world_go(world, 500);
    const struct step_down *seen = &core_of(world, next(stalled))->fitness.last_step_down;
    assert_int_equal(seen->node_id, stalled);
    assert_int_equal(seen->reason, STEP_DOWN_STATE);
    world->nodes[stalled].pool_is_shut = false;
    WORLD_UNTIL(world, 500, core_can_serve(core_of(world, stalled)));
}

static void an_entry_that_is_slow_on_every_node_is_no_stall(void **state)
{
    struct world *world = *state;
    struct core *leader = core_of(world, world_leader(world));
    for (uint64_t id = 1; id <= 3; id++) {
        stall_state(world, id);
    }
    write_empty_entry(world);
    assert_term_stays(world, 10000);
    assert_true(core_can_serve(leader));
    assert_false(core_executes_commands(leader));
}

static void a_stalled_follower_is_no_target(void **state)
{
    struct world *world = *state;
    uint64_t leader = world_leader(world);
    uint64_t stalled = leader == 1 ? 2 : 1; /* the default target among equals */
    struct error why;
    stall_state(world, stalled);
    world_write(world, 1);
    world_go(world, STALLED_MS + 500);
    assert_false(transfer(world, stalled, &why));
    assert_non_null(strstr(why.text, "cannot lead, because its state is stalled"));
    assert_true(transfer(world, 0, &why));
    WORLD_UNTIL(world, 500, world_leader(world) == 6 - leader - stalled);
}

/* Turns each report into a message that changes nothing, as if all peers ran an earlier release. */
static void drop_reports(struct peer_message *message)
{
    if (message->type == PEER_FITNESS) {
        *message = (struct peer_message){.type = PEER_PING};
    }
}

static void a_peer_without_reports_is_a_target_but_no_witness(void **state)
{
    struct world *world = *state;
    uint64_t leader = world_leader(world);
    struct error why;
    world->sees = drop_reports;
    close_ports(world, PORT(leader));
    stall_state(world, next(leader));
    world_write(world, 1);
    assert_term_stays(world, 10000);
    assert_true(core_can_serve(core_of(world, next(leader))));
    assert_true(transfer(world, next(next(leader)), &why));
}

/* Leaves the default target among equals with an unapplied log. Returns the other follower. */
static uint64_t make_one_follower_lag(struct world *world)
{
    uint64_t leader = world_leader(world);
    uint64_t lagging = leader == 1 ? 2 : 1;
    stall_state(world, lagging);
    world_write(world, 3);
    world_go(world, STALLED_MS / 2);
    assert_int_equal(world_status(world, lagging).last_index,
                     world_status(world, leader).last_index);
    return 6 - leader - lagging;
}

static void a_planned_transfer_chooses_the_voter_that_has_applied_the_most(void **state)
{
    struct world *world = *state;
    struct error why;
    uint64_t current = make_one_follower_lag(world);
    assert_true(transfer(world, 0, &why));
    WORLD_UNTIL(world, 500, world_leader(world) == current);
}

static void a_halted_leader_chooses_the_voter_that_has_applied_the_most(void **state)
{
    struct world *world = *state;
    uint64_t current = make_one_follower_lag(world);
    struct core *leader = core_of(world, world_leader(world));
    world->drops_parts = true; /* or the repair would finish first */
    damage_report(leader, DAMAGE_STATE, DAMAGE_BY_USE, leader->state_generation, "7.sst",
                  "a checksum is wrong");
    core_halt(leader);
    WORLD_UNTIL(world, 500, world_leader(world) == current);
}

static void a_voter_that_failed_after_its_last_report_is_not_chosen(void **state)
{
    struct world *world = *state;
    uint64_t leader = world_leader(world);
    uint64_t behind = leader == 1 ? 2 : 1;
    struct error why;
    world->is_cut[behind] = true;
    world_write(world, 1);
    assert_true(transfer(world, 0, &why));
    assert_int_equal(world_status(world, leader).transferring_to, 6 - leader - behind);
}

static void a_silent_voter_is_not_chosen_although_its_log_is_complete(void **state)
{
    struct world *world = *state;
    uint64_t leader = world_leader(world);
    uint64_t silent = leader == 1 ? 2 : 1;
    struct error why;
    world->is_cut[silent] = true;
    world_go(world, 5000);
    assert_true(transfer(world, 0, &why));
    assert_int_equal(world_status(world, leader).transferring_to, 6 - leader - silent);
}

static void peers_without_reports_are_ranked_by_their_logs(void **state)
{
    struct world *world = *state;
    world->sees = drop_reports;
    world_go(world, REPLICA_STALL_MS);
    a_voter_that_failed_after_its_last_report_is_not_chosen(state);
}

static void an_unreachable_leader_chooses_a_reachable_voter(void **state)
{
    struct world *world = *state;
    uint64_t leader = world_leader(world);
    uint64_t open = leader == 3 ? 2 : 3;
    close_ports(world, ~PORT(open));
    set_probes(world, leader, ~0U); /* its firewall blocks both directions */
    WORLD_UNTIL(world, 3000, world_leader(world) == open);
}

static void one_voter_that_reaches_the_leader_suffices(void **state)
{
    struct world *world = *state;
    uint64_t leader = world_leader(world);
    close_ports(world, 0);
    set_probes(world, next(leader), PORT(leader));
    assert_term_stays(world, 10000);
}

static void ports_that_all_close_and_open_change_nothing(void **state)
{
    struct world *world = *state;
    uint64_t leader = world_leader(world);
    close_ports(world, PORT(leader)); /* the probes notice it at different times */
    assert_term_stays(world, 1500);
    close_ports(world, ~0U);
    assert_term_stays(world, 10000);
    close_ports(world, PORT(leader));
    assert_term_stays(world, 1500);
    close_ports(world, 0);
    assert_term_stays(world, 10000);
}

static void leaders_step_down_at_most_once_a_minute(void **state)
{
    struct world *world = *state;
    uint64_t first = world_leader(world);
    close_ports(world, PORT(first));
    WORLD_UNTIL(world, 3000, world_leader(world) != first && world_leader(world) != 0);
    uint64_t second = world_leader(world);
    close_ports(world, PORT(second));
    assert_term_stays(world, STEP_DOWN_GAP_MS - 100);
    WORLD_UNTIL(world, 1000, world_leader(world) != second && world_leader(world) != 0);
}

/* Closes the leader's port, and makes it the leader again once it has given way. Returns its id. */
static uint64_t bring_back_unreachable_leader(struct world *world)
{
    uint64_t closed = world_leader(world);
    struct error why;
    close_ports(world, PORT(closed));
    WORLD_UNTIL(world, 3000, world_leader(world) != closed && world_leader(world) != 0);
    world_go(world, 100);
    assert_true(transfer(world, closed, &why));
    WORLD_UNTIL(world, 500, world_leader(world) == closed);
    return closed;
}

static void an_unreachable_node_gives_way_again_after_a_pause(void **state)
{
    struct world *world = *state;
    uint64_t closed = bring_back_unreachable_leader(world);
    uint64_t timeout_ms = core_of(world, closed)->config.election_timeout_ms;
    assert_term_stays(world, 7 * timeout_ms);
    WORLD_UNTIL(world, 4 * timeout_ms, world_leader(world) != closed && world_leader(world) != 0);
}

static void a_reopened_port_does_not_lift_the_limit_for_a_stalled_state(void **state)
{
    struct world *world = *state;
    uint64_t leader = bring_back_unreachable_leader(world);
    close_ports(world, 0);
    stall_state(world, leader);
    write_empty_entry(world);
    assert_term_stays(world, 10000);
    assert_true(core_is_stalled(core_of(world, leader)));
}

static void an_operator_can_move_a_stalled_leader_within_that_minute(void **state)
{
    struct world *world = *state;
    uint64_t first = world_leader(world);
    struct error why;
    close_ports(world, PORT(first));
    WORLD_UNTIL(world, 3000, world_leader(world) != first && world_leader(world) != 0);
    uint64_t stalled = world_leader(world);
    stall_state(world, stalled);
    write_empty_entry(world);
    assert_term_stays(world, 10000);
    assert_true(transfer(world, 0, &why));
    WORLD_UNTIL(world, 500, world_leader(world) == 6 - first - stalled);
}

int main(void)
{
#define on_cluster(test) cmocka_unit_test_setup_teardown(test, start_cluster, free_cluster)
    const struct CMUnitTest tests[] = {
        on_cluster(a_leader_with_a_stalled_state_steps_down),
        on_cluster(an_entry_that_is_slow_on_every_node_is_no_stall),
        on_cluster(a_stalled_follower_is_no_target),
        on_cluster(a_peer_without_reports_is_a_target_but_no_witness),
        on_cluster(a_planned_transfer_chooses_the_voter_that_has_applied_the_most),
        on_cluster(a_halted_leader_chooses_the_voter_that_has_applied_the_most),
        on_cluster(a_voter_that_failed_after_its_last_report_is_not_chosen),
        on_cluster(a_silent_voter_is_not_chosen_although_its_log_is_complete),
        on_cluster(peers_without_reports_are_ranked_by_their_logs),
        on_cluster(an_unreachable_leader_chooses_a_reachable_voter),
        on_cluster(one_voter_that_reaches_the_leader_suffices),
        on_cluster(ports_that_all_close_and_open_change_nothing),
        on_cluster(leaders_step_down_at_most_once_a_minute),
        on_cluster(an_unreachable_node_gives_way_again_after_a_pause),
        on_cluster(a_reopened_port_does_not_lift_the_limit_for_a_stalled_state),
        on_cluster(an_operator_can_move_a_stalled_leader_within_that_minute),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
