/* log_reports_test.c - what a node reports about its log, to its peers and to the operator. */
#include "core_snapshot_world.h"

#include "core/repair/discarded.h"
#include "recovery/log_comparison.h"

static bool is_stalled;

/* Stand-ins, linked with --wrap. Only node 2 is reachable. */
/* NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap chooses these names */
#define WRAP(name) typeof(name) __wrap_##name
WRAP(replica_stalled_ms);
WRAP(transport_is_connected);
WRAP(transport_has_incoming);

uint64_t __wrap_replica_stalled_ms(const struct replica *replica)
{
    (void)replica;
    return is_stalled ? 3000 : 0;
}

bool __wrap_transport_is_connected(const struct transport *transport, uint64_t peer_id)
{
    (void)transport;
    return peer_id == 2;
}

bool __wrap_transport_has_incoming(const struct transport *transport, uint64_t peer_id)
{
    return __wrap_transport_is_connected(transport, peer_id);
}
/* NOLINTEND(bugprone-reserved-identifier) */

static struct log_report report_of(const struct core *core)
{
    struct log_comparison comparison = {0};
    log_comparison_upkeep(&comparison, core, NULL);
    return comparison.own.report;
}

static void a_report_lists_the_reachable_members(void **state)
{
    (void)state;
    struct world *world = world_that_snapshots(3, 0);
    const struct log_report report = report_of(&world->nodes[3].core);
    assert_int_equal(report.reached_ids[0], 2);
    assert_int_equal(report.reached_ids[1], 0);
    world_free(world);
}

static void an_empty_log_reports_the_term_of_its_snapshot(void **state)
{
    (void)state;
    struct world *world = world_with_one_behind();
    const struct core *core = &world->nodes[3].core;
    world_start_3(world);
    WORLD_UNTIL(world, 10000, log_store_first_index(core->log) > 100);
    assert_int_equal(log_store_end(core->log).term, 0);
    assert_int_equal(report_of(core).last_term, world_status(world, world_leader(world)).term);
    world_free(world);
}

static void a_possible_loss_is_reported_after_catching_up(void **state)
{
    (void)state;
    struct world *world = world_that_snapshots(3, 0);
    struct core *core = &world->nodes[3].core;
    struct error error;
    assert_false(report_of(core).has_loss);
    assert_true(log_tail_report(core, core->term, 0, true, &error));
    WORLD_UNTIL(world, 1000, damage_find(core, DAMAGE_LOG_TAIL) == NULL);
    assert_true(report_of(core).has_loss);
    world_free(world);
}

static void a_stalled_log_is_not_read_to_count_discarded_commands(void **state)
{
    (void)state;
    struct world *world = world_that_snapshots(1, 0);
    struct world_node *node = &world->nodes[1];
    world_write(world, 3);
    uint64_t last_index = log_store_last_index(node->core.log);
    uint64_t reads = sim_disk_count(node->disk, SIM_READ);
    is_stalled = true;
    discarded_report(&node->core, 1, last_index, 0);
    is_stalled = false;
    assert_int_equal(sim_disk_count(node->disk, SIM_READ), reads);
    assert_true(world_node_warned(node, "discarded: discarding log entries 1 to "));
    assert_true(world_node_warned(node, "(client commands: unknown)"));
    discarded_report(&node->core, 1, last_index, 0);
    assert_true(world_node_warned(node, "(client commands: 3)"));
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_report_lists_the_reachable_members),
        cmocka_unit_test(an_empty_log_reports_the_term_of_its_snapshot),
        cmocka_unit_test(a_possible_loss_is_reported_after_catching_up),
        cmocka_unit_test(a_stalled_log_is_not_read_to_count_discarded_commands),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
