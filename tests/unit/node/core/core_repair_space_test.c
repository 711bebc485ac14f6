/*
 * core_repair_space_test.c - a repair without disk space for the copy leaves the other members
 * alone, reports the cause, and continues when there is space.
 */
#include "core_snapshot_world.h"

#include <string.h>

#define CHECKPOINT_KEPT_TEST_MS 10000

static bool peers_have_no_checkpoint(struct world *world, uint64_t id)
{
    return world_count_names(world, id % 3 + 1, "checkpoint.") == 0 &&
           world_count_names(world, (id + 1) % 3 + 1, "checkpoint.") == 0;
}

static void a_repair_without_space_pauses(void **state)
{
    (void)state;
    struct world *world = world_new(3);
    world->snapshot_log_entries = 50;
    world->trailing_entries = 8;
    world->checkpoint_kept_ms = CHECKPOINT_KEPT_TEST_MS;
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(world_start(world, id));
    }
    world_write(world, 120);
    world_go(world, 1000);
    uint64_t id = world_leader(world) % 3 + 1;
    struct world_node *node = &world->nodes[id];
    struct core *core = &node->core;
    /* Enough for the damage record, but not for a state. */
    sim_disk_set_capacity(node->disk, sim_disk_used_bytes(node->disk) + 1024);
    damage_report(core, DAMAGE_STATE, DAMAGE_BY_SCAN, core->state_generation, "file", "damaged");
    WORLD_UNTIL(world, 5000, strstr(damage_repair_status(core), "not enough disk space") != NULL);
    assert_false(peers_have_no_checkpoint(world, id));

    size_t parts = world->part_count;
    WORLD_UNTIL(world, UINT64_C(2) * CHECKPOINT_KEPT_TEST_MS, peers_have_no_checkpoint(world, id));
    assert_int_equal(world->part_count, parts);
    assert_non_null(strstr(damage_repair_status(core), "not enough disk space"));

    sim_disk_set_capacity(node->disk, UINT64_MAX);
    WORLD_UNTIL(world, 5000, damage_find(core, DAMAGE_STATE) == NULL);
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_repair_without_space_pauses)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
