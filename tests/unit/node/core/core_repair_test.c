/*
 * core_repair_test.c - repair of a damaged state, log segment and manifest slot, in cases that the
 * simulator does not arrange: real damaged bytes, invalid answers, lost incarnations.
 */
#include "core_snapshot_world.h"

#include <stdio.h>
#include <stdlib.h>

static struct world *world_with_snapshots(void)
{
    struct world *world = world_that_snapshots(3, 50);
    world_write(world, 120);
    world_go(world, 200);
    return world;
}

static uint64_t follower_of(const struct world *world)
{
    return world_leader(world) % 3 + 1;
}

static void report_state(struct core *core)
{
    damage_report(core, DAMAGE_STATE, DAMAGE_BY_SCAN, core->state_generation, "data/state.1/7.sst",
                  "Corruption: block checksum mismatch");
}

static bool is_sound(const struct world *world, uint64_t id)
{
    const struct core *core = &world->nodes[id].core;
    return damage_find(core, DAMAGE_STATE) == NULL && core_has_usable_state(core);
}

static void remove_state(struct world_node *node)
{
    struct error error;
    assert_true(node->files.remove_tree(node->files.context, "data/state.1", &error));
}

static void a_repair_replaces_only_the_state(void **state)
{
    (void)state;
    struct world *world = world_with_snapshots();
    uint64_t id = follower_of(world);
    struct core *core = &world->nodes[id].core;
    const struct replica_status before = world_status(world, id);
    uint64_t vote = data_directory_voted_for(core->directory);
    uint64_t first_index = log_store_first_index(core->log);
    report_state(core);
    WORLD_UNTIL(world, 5000, is_sound(world, id));
    assert_int_equal(data_directory_generation(core->directory), 2);
    assert_int_equal(data_directory_term(core->directory), before.term);
    assert_int_equal(data_directory_voted_for(core->directory), vote);
    assert_int_equal(log_store_first_index(core->log), first_index);
    assert_true(log_store_last_index(core->log) >= before.last_index);
    assert_int_equal(core->damages.repaired[DAMAGE_STATE], 1);
    world_write(world, 10);
    WORLD_UNTIL(world, 2000, world_has_caught_up(world, id));
    world_free(world);
}

/* Empties each answer to a repair request. */
static void answer_gone(struct peer_message *message)
{
    if (message->type == PEER_CHECKPOINT_PART && message->checkpoint_part.checkpoint.high == 0) {
        entry_release(message->checkpoint_part.data);
        message->checkpoint_part.data = NULL;
        message->checkpoint_part.size = 0;
    }
}

static void without_a_source_it_serves_and_remembers(void **state)
{
    (void)state;
    struct world *world = world_with_snapshots();
    uint64_t id = world_leader(world);
    struct core *core = &world->nodes[id].core;
    world->sees = answer_gone;
    report_state(core);
    WORLD_UNTIL(world, 5000, strstr(damage_repair_status(core), "sent an invalid answer") != NULL);
    world_write(world, 20);
    assert_int_equal(world_leader(world), id);
    assert_true(core_can_serve(core));

    world_crash(world, id, SIM_LOSE_ALL);
    assert_true(world_start(world, id));
    const struct damage *damage = damage_find(core, DAMAGE_STATE);
    assert_non_null(damage);
    assert_string_equal(damage->file, "data/state.1/7.sst");
    assert_string_equal(damage->message, "Corruption: block checksum mismatch");
    world->sees = NULL;
    WORLD_UNTIL(world, 10000, is_sound(world, id));
    world_stop(world, id);
    assert_true(world_start(world, id));
    assert_null(damage_find(core, DAMAGE_STATE));
    world_free(world);
}

static void without_a_state_it_still_refuses_a_wiped_node(void **state)
{
    (void)state;
    struct world *world = world_with_snapshots();
    struct error why;
    uint64_t leader = world_leader(world);
    uint64_t id = follower_of(world);
    struct core *core = &world->nodes[id].core;
    uint64_t incarnation = data_directory_incarnation(world->nodes[leader].core.directory);
    world_stop(world, id);
    remove_state(&world->nodes[id]);
    assert_true(world_start(world, id));
    assert_true(core_is_halted(core));
    assert_true(core_admits(core, leader, incarnation, &why));
    assert_false(core_admits(core, leader, incarnation + 1, &why));
    world_free(world);
}

/* Nobody can be elected, so nobody tells them what is committed. */
static void two_nodes_without_incarnations_abstain_and_are_repaired(void **state)
{
    (void)state;
    struct world *world = world_with_snapshots();
    for (uint64_t id = 1; id <= 3; id++) {
        world_stop(world, id);
    }
    for (uint64_t id = 1; id <= 2; id++) {
        remove_state(&world->nodes[id]);
        sim_disk_flip(world->nodes[id].disk, "data/incarnations", 40, 1);
    }
    world->drops_parts = true;
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(world_start(world, id));
    }
    assert_true(world_node_warned(&world->nodes[1], "will not vote or campaign"));
    uint64_t term = world->nodes[3].core.term;
    world_go(world, UINT64_C(20) * world->nodes[1].core.config.election_timeout_ms);
    for (uint64_t id = 1; id <= 3; id++) {
        assert_int_equal(world->nodes[id].core.term, term);
        assert_false(core_leads(&world->nodes[id].core));
    }
    world->drops_parts = false;
    WORLD_UNTIL(world, 20000, is_sound(world, 1) && is_sound(world, 2) && world_leader(world) != 0);
    world_write(world, 10);
    WORLD_UNTIL(world, 2000, world_has_caught_up(world, 1) && world_has_caught_up(world, 2));
    world_free(world);
}

/* ---- the log ---- */

/* The first or the last one. */
static uint64_t find_segment(struct core *core, bool last)
{
    uint64_t found = 0;
    uint64_t next_index;
    for (uint64_t segment = 1; segment < 1000 && (last || found == 0); segment++) {
        found = log_store_locate_segment(core->log, segment, &next_index) ? segment : found;
    }
    assert_true(found > 0);
    return found;
}

/* In the first batch. The caller frees the path. */
static char *flip_segment(struct world_node *node, uint64_t segment)
{
    char *path = log_store_segment_path(node->core.log, segment);
    sim_disk_flip(node->disk, path, 70, 1);
    return path;
}

static void the_last_segment_of_an_idle_follower_is_trimmed(void **state)
{
    (void)state;
    struct world *world = world_with_snapshots();
    uint64_t id = follower_of(world);
    struct world_node *node = &world->nodes[id];
    uint64_t segment = find_segment(&node->core, true);
    char *path = flip_segment(node, segment);
    damage_report(&node->core, DAMAGE_LOG_SEGMENT, DAMAGE_BY_SCAN, segment, path, "wrong checksum");
    WORLD_UNTIL(world, 10000, damage_find(&node->core, DAMAGE_LOG_SEGMENT) == NULL);
    assert_false(sim_disk_exists(node->disk, path));
    world_crash(world, id, SIM_LOSE_ALL);
    assert_true(world_start(world, id));
    world_write(world, 10);
    WORLD_UNTIL(world, 2000, world_has_caught_up(world, id));
    free(path);
    world_free(world);
}

/* Its log has several segments, and keeps all of them after a snapshot. */
static struct world *world_with_a_long_log(void)
{
    struct world *world = world_new(3);
    world->snapshot_log_entries = 50;
    world->trailing_entries = 10000;
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(world_start(world, id));
    }
    WORLD_UNTIL(world, 5000, world_leader(world) != 0);
    return world;
}

static void write_segments(struct world *world, uint64_t id, uint64_t count)
{
    while (find_segment(&world->nodes[id].core, true) < count) {
        world_write(world, 50);
    }
    world_write(world, 100);
    world_go(world, 200);
}

static void a_start_trims_damage_that_the_snapshot_covers(void **state)
{
    (void)state;
    struct world *world = world_with_a_long_log();
    uint64_t id = follower_of(world);
    struct world_node *node = &world->nodes[id];
    write_segments(world, id, 3);
    char *path = flip_segment(node, find_segment(&node->core, false));
    world_stop(world, id);
    assert_true(world_start(world, id));
    assert_true(world_node_warned(node, "trimmed a damaged part of the log"));
    assert_false(sim_disk_exists(node->disk, path));
    world_write(world, 10);
    WORLD_UNTIL(world, 2000, world_has_caught_up(world, id));
    free(path);
    world_free(world);
}

static void a_start_refuses_damage_that_it_does_not_cover(void **state)
{
    (void)state;
    struct world *world = world_with_a_long_log();
    uint64_t id = follower_of(world);
    struct world_node *node = &world->nodes[id];
    write_segments(world, id, 3);
    char *first = flip_segment(node, find_segment(&node->core, false));
    char *last = flip_segment(node, find_segment(&node->core, true));
    world_stop(world, id);
    assert_false(world_start(world, id));
    assert_non_null(strstr(node->error.text, "is damaged at offset"));
    assert_true(sim_disk_exists(node->disk, first));
    free(first);
    free(last);
    world_free(world);
}

static void a_leader_that_cannot_read_old_entries_sends_a_snapshot(void **state)
{
    (void)state;
    struct world *world = world_with_a_long_log();
    world_stop(world, 3);
    WORLD_UNTIL(world, 5000, world_leader(world) != 0 && world_leader(world) != 3);
    write_segments(world, 1, 3);
    for (uint64_t id = 1; id <= 2; id++) { /* so that the entries are only on disk */
        world_stop(world, id);
        assert_true(world_start(world, id));
    }
    WORLD_UNTIL(world, 5000, world_leader(world) != 0);
    struct world_node *leader = &world->nodes[world_leader(world)];
    free(flip_segment(leader, 2));
    assert_true(world_start(world, 3));
    WORLD_UNTIL(world, 20000, world_has_caught_up(world, 3));
    assert_false(leader->is_stopped);
    assert_int_equal(leader->core.damages.repaired[DAMAGE_LOG_SEGMENT], 1);
    world_free(world);
}

/* ---- the manifest ---- */

static void a_manifest_slot_is_rewritten(void **state)
{
    (void)state;
    const size_t slot_bytes = 4096;
    struct world *world = world_with_snapshots();
    struct world_node *node = &world->nodes[1];
    sim_disk_flip(node->disk, "data/manifest", slot_bytes + 50, 1);
    damage_report(&node->core, DAMAGE_MANIFEST_SLOT, DAMAGE_BY_SCAN, 1, "data/manifest", "wrong");
    WORLD_UNTIL(world, 1000, damage_find(&node->core, DAMAGE_MANIFEST_SLOT) == NULL);
    struct bytes manifest = sim_disk_content(node->disk, "data/manifest");
    assert_memory_equal(manifest.data, manifest.data + slot_bytes, slot_bytes);
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_repair_replaces_only_the_state),
        cmocka_unit_test(without_a_source_it_serves_and_remembers),
        cmocka_unit_test(without_a_state_it_still_refuses_a_wiped_node),
        cmocka_unit_test(two_nodes_without_incarnations_abstain_and_are_repaired),
        cmocka_unit_test(the_last_segment_of_an_idle_follower_is_trimmed),
        cmocka_unit_test(a_start_trims_damage_that_the_snapshot_covers),
        cmocka_unit_test(a_start_refuses_damage_that_it_does_not_cover),
        cmocka_unit_test(a_leader_that_cannot_read_old_entries_sends_a_snapshot),
        cmocka_unit_test(a_manifest_slot_is_rewritten),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
