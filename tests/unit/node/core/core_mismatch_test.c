/* core_mismatch_test.c - the audit and the repair of records that do not match their digest. */
#include "core_snapshot_world.h"

#include <stdio.h>
#include <stdlib.h>

#include "spoil_stock.h"
#include "storage/state_db.h"

#define SNAPSHOT_ENTRIES 50

static struct world *world;
static char directory[32];

static struct core *core_of(uint64_t id)
{
    return &world->nodes[id].core;
}

static void start_nodes(void)
{
    world->snapshot_log_entries = SNAPSHOT_ENTRIES;
    world->trailing_entries = 8;
    world->digest_interval = 10;
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(world_start(world, id));
    }
    world_write(world, 5);
    world_go(world, 500);
}

static int in_memory(void **state)
{
    (void)state;
    world = world_new(3);
    start_nodes();
    return 0;
}

/* A simulated disk cannot rename the directory of a replaced state. */
static int on_disk(void **state)
{
    (void)state;
    world = world_new(3);
    strcpy(directory, "/tmp/holdfast-core-XXXXXX");
    world->directory = mkdtemp(directory);
    assert_non_null(world->directory);
    start_nodes();
    return 0;
}

static int end_world(void **state)
{
    (void)state;
    struct error error;
    for (uint64_t id = 1; id <= 3; id++) {
        assert_false(world->nodes[id].is_stopped);
        world_stop(world, id);
    }
    assert_true(world->directory == NULL || file_system_posix.remove_tree(NULL, directory, &error));
    world_free(world);
    return 0;
}

static uint64_t follower(uint64_t nth)
{
    return (world_leader(world) + nth - 1) % 3 + 1;
}

static struct ledger_store records_of(uint64_t id)
{
    const struct state_store *state = &core_of(id)->applier.state;
    return state->ops->records(state->state);
}

static void commit_everywhere(void)
{
    world_write(world, 1);
    world_go(world, 300);
}

/* Adds a record that the digest does not include, and that no command reads. */
static void spoil(uint64_t id)
{
    struct error error;
    struct ledger_store records = records_of(id);
    assert_true(records.ops->put(records.store, LEDGER_KIND_ITEM, BYTES_LITERAL("stray"),
                                 BYTES_LITERAL("x"), &error));
    commit_everywhere();
}

static void no_pause(struct digest_audit *audit, size_t bytes)
{
    (void)audit;
    (void)bytes;
}

static void ignore_end(struct digest_audit *audit)
{
    (void)audit;
}

static struct digest_audit background = {.pace = no_pause, .ended = ignore_end};

static void start_audit(uint64_t id)
{
    WORLD_UNTIL(world, 5000, digest_audit_start(&background, core_of(id)));
}

/* Returns true if the records match. */
static bool audit(uint64_t id)
{
    start_audit(id);
    WORLD_UNTIL(world, 100, core_of(id)->digest_audits.running == NULL);
    assert_true(background.ok);
    return digest_audit_matches(&background.result);
}

static void spoil_all_and_audit(void)
{
    for (uint64_t id = 1; id <= 3; id++) {
        spoil(id);
    }
    for (uint64_t id = 1; id <= 3; id++) {
        assert_false(audit(id));
    }
}

static bool has_generation(uint64_t id, uint64_t generation)
{
    return core_of(id)->state_generation == generation && fetching_is_idle(core_of(id)->fetching) &&
           core_has_usable_state(core_of(id));
}

static size_t kept_states(uint64_t id)
{
    return world_count_names(world, id, "replaced-state");
}

/* The reserve follows the free space, which other programs change. */
static size_t kept_states_near_reserve(uint64_t id)
{
    uint64_t free_bytes;
    assert_true(disk_watch_free_bytes(core_of(id)->disk_watch, &free_bytes));
    core_of(id)->config.disk_reserve_bytes = free_bytes - DISK_RESERVE_BYTES / 2;
    return kept_states(id);
}

/* Lets the answers to repair requests pass, but no file. */
static void withhold_files(struct peer_message *message)
{
    if (message->type == PEER_CHECKPOINT_PART && message->checkpoint_part.checkpoint.high != 0) {
        message->checkpoint_part.offset++;
    }
}

static void sound_records_are_left_alone(void **state)
{
    (void)state;
    uint64_t leader = world_leader(world);
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(audit(id));
        world_go(world, 500);
        assert_int_equal(core_of(id)->digest_audits.completed, 1);
        assert_int_equal(world->nodes[id].warning_count, 0);
    }
    assert_int_equal(world_leader(world), leader);
}

static void one_replaced_state_is_kept_until_the_disk_nears_its_reserve(void **state)
{
    (void)state;
    uint64_t id = follower(1);
    for (uint64_t generation = 2; generation <= 3; generation++) {
        spoil(id);
        assert_false(audit(id));
        WORLD_UNTIL(world, 5000, has_generation(id, generation));
        assert_null(damage_find(core_of(id), DAMAGE_STATE));
        assert_true(audit(id));
        assert_int_equal(kept_states(id), 1);
        assert_int_equal(world_count_names(world, id, "state."), 1);
    }
    world_stop(world, id);
    assert_true(world_start(world, id));
    world_go(world, UINT64_C(2) * DISK_CHECK_MS);
    assert_int_equal(kept_states(id), 1);
    WORLD_UNTIL(world, 5000, kept_states_near_reserve(id) == 0);
}

static void a_leader_steps_down_before_it_has_a_copy(void **state)
{
    (void)state;
    uint64_t id = world_leader(world);
    world->sees = withhold_files;
    spoil(id);
    assert_false(audit(id));
    WORLD_UNTIL(world, UINT64_C(4) * CORE_UPKEEP_MS, !core_leads(core_of(id)));
    world_write(world, 5);
    assert_true(damage_is_mismatch(core_of(id)));
}

static void a_leader_does_not_give_way_to_a_voter_with_a_mismatch(void **state)
{
    (void)state;
    uint64_t id = world_leader(world);
    uint64_t sound = follower(2);
    uint64_t term = core_of(id)->term;
    world->sees = withhold_files;
    spoil(follower(1));
    spoil(id);
    assert_false(audit(follower(1)));
    assert_false(audit(id));
    WORLD_UNTIL(world, 1000, world_leader(world) == sound);
    assert_int_equal(core_of(sound)->term, term + 1);
}

/* Returns the follower that is the default successor among equals. Its repair never ends. */
static uint64_t spoil_default_successor(void)
{
    uint64_t wrong = world_leader(world) == 1 ? 2 : 1;
    world->sees = withhold_files;
    spoil(wrong);
    assert_false(audit(wrong));
    world_go(world, 500);
    return wrong;
}

static bool transfer(uint64_t to, struct error *why)
{
    struct error error;
    bool accepted;
    assert_true(core_transfer_leadership(core_of(world_leader(world)), to, &accepted, why, &error));
    return accepted;
}

static void halt(uint64_t id)
{
    struct error error;
    error_refuse(&error, ERROR_DAMAGED, "Corruption");
    damage_or_fail(core_of(id), DAMAGE_BY_USE, &error);
}

static void expect_next_leader(uint64_t id)
{
    uint64_t term = core_of(id)->term;
    WORLD_UNTIL(world, 1000, world_leader(world) == id);
    assert_int_equal(core_of(id)->term, term + 1);
}

static void a_planned_transfer_avoids_a_voter_with_a_mismatch(void **state)
{
    (void)state;
    struct error why;
    uint64_t wrong = spoil_default_successor();
    assert_false(transfer(wrong, &why));
    assert_non_null(strstr(why.text, "its records do not match their digest"));
    assert_true(transfer(0, &why));
    expect_next_leader(6 - world_leader(world) - wrong);
}

static void a_halted_leader_avoids_a_voter_with_a_mismatch(void **state)
{
    (void)state;
    uint64_t id = world_leader(world);
    uint64_t wrong = spoil_default_successor();
    halt(id);
    expect_next_leader(6 - id - wrong);
}

static void a_halted_leader_gives_way_even_if_all_voters_have_a_mismatch(void **state)
{
    (void)state;
    uint64_t id = world_leader(world);
    world->sees = withhold_files;
    for (uint64_t nth = 1; nth <= 2; nth++) {
        spoil(follower(nth));
        assert_false(audit(follower(nth)));
    }
    world_go(world, 500);
    halt(id);
    expect_next_leader(id == 1 ? 2 : 1);
}

static void a_voter_with_a_mismatch_leads_if_the_sound_one_cannot(void **state)
{
    (void)state;
    struct error why;
    uint64_t wrong = spoil_default_successor();
    halt(6 - world_leader(world) - wrong);
    world_go(world, 500);
    assert_true(transfer(0, &why));
    expect_next_leader(wrong);
}

static void a_node_with_a_mismatch_gives_way_at_once_in_each_term(void **state)
{
    (void)state;
    uint64_t id = world_leader(world);
    struct error why;
    struct error error;
    bool accepted;
    a_leader_steps_down_before_it_has_a_copy(state);
    /* This has the effect of an election. */
    assert_true(replica_transfer_leadership(core_of(world_leader(world))->replica, id,
                                            world->now_ms, &accepted, &why, &error));
    assert_true(accepted);
    WORLD_UNTIL(world, 500, core_leads(core_of(id)));
    WORLD_UNTIL(world, core_of(id)->config.election_timeout_ms, !core_leads(core_of(id)));
}

static void a_wrong_copy_is_discarded_for_a_sound_one(void **state)
{
    (void)state;
    spoil(1);
    spoil(2);
    assert_false(audit(1));
    WORLD_UNTIL(world, 10000, has_generation(1, 2));
    assert_true(world_node_warned(&world->nodes[1], "discarded the copy from node 2"));
    assert_true(audit(1));
    assert_true(core_of(2)->digest_audits.is_requested);
    assert_false(core_of(3)->digest_audits.is_requested);
}

static void a_source_that_never_audits_itself_sends_one_copy(void **state)
{
    (void)state;
    uint64_t id = follower(1);
    for (uint64_t each = 1; each <= 3; each++) {
        spoil(each);
    }
    assert_false(audit(id));
    WORLD_UNTIL(world, 10000, strstr(damage_repair_status(core_of(id)), "wrong records") != NULL);
    assert_false(repair_awaits_copy(core_of(id)));
    size_t warnings = world->nodes[id].warning_count;
    world_go(world, UINT64_C(20) * CHECKPOINT_ASK_MS);
    assert_int_equal(world->nodes[id].warning_count, warnings);
    assert_true(has_generation(id, 1));
}

static void without_a_sound_member_the_cluster_carries_on(void **state)
{
    (void)state;
    spoil_all_and_audit();
    world_go(world, 5000);
    uint64_t behind = follower(1);
    uint64_t term = core_of(behind)->term;
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(core_can_serve(core_of(id)));
        assert_non_null(strstr(damage_repair_status(core_of(id)), "has wrong records"));
    }
    /* The leader trims its log, and the node that needs its snapshot gets it. */
    core_of(world_leader(world))->config.held_log_bytes = 1;
    world_stop(world, behind);
    world_write(world, (size_t)6 * SNAPSHOT_ENTRIES);
    assert_true(world_start(world, behind));
    WORLD_UNTIL(world, 20000, has_generation(behind, 2) && world_has_caught_up(world, behind));
    assert_true(damage_is_mismatch(core_of(behind)));
    world_go(world, 30000);
    world_write(world, 5);
    assert_int_equal(core_of(behind)->term, term);
}

static void the_log_is_held_for_a_sound_member_that_is_down(void **state)
{
    (void)state;
    world_stop(world, 3);
    spoil(1);
    spoil(2);
    assert_false(audit(1));
    assert_false(audit(2));
    world_go(world, 10000);
    world_write(world, (size_t)6 * SNAPSHOT_ENTRIES);
    assert_true(world_start(world, 3));
    WORLD_UNTIL(world, 30000, has_generation(1, 2) && has_generation(2, 2));
    assert_true(has_generation(3, 1));
    assert_true(audit(1) && audit(2));
}

static void a_copy_from_an_unaware_source_does_not_trim_its_log(void **state)
{
    (void)state;
    world_stop(world, 3);
    spoil(1);
    spoil(2);
    world_write(world, SNAPSHOT_ENTRIES / 2);
    assert_false(audit(1));
    WORLD_UNTIL(world, 10000, core_of(2)->digest_audits.is_requested);
    assert_int_equal(world_leader(world), 2);
    assert_true(world_start(world, 3));
    WORLD_UNTIL(world, 30000, world_has_caught_up(world, 3));
    assert_true(has_generation(3, 1));
    assert_false(audit(2));
    WORLD_UNTIL(world, 30000, has_generation(1, 2) && has_generation(2, 2));
    assert_true(audit(1) && audit(2) && audit(3));
}

static void a_copy_trims_a_log_that_is_too_large(void **state)
{
    (void)state;
    world_write(world, SNAPSHOT_ENTRIES / 2);
    core_of(2)->config.held_log_bytes = 1;
    damage_report(core_of(1), DAMAGE_STATE, DAMAGE_BY_SCAN, 1, "7.sst", "Corruption");
    WORLD_UNTIL(world, 10000, has_generation(1, 2));
    assert_true(world_status(world, 2).first_index > 1);
}

static void send_snapshot_to_3(uint64_t generation)
{
    world_stop(world, 3);
    world_write(world, (size_t)6 * SNAPSHOT_ENTRIES);
    assert_true(world_start(world, 3));
    WORLD_UNTIL(world, 20000, has_generation(3, generation) && world_has_caught_up(world, 3));
}

static bool kept_state_matches(uint64_t id)
{
    char path[300];
    struct error error;
    struct ledger_audit result;
    snprintf(path, sizeof path, "%s/replaced-state", world->nodes[id].data);
    struct state_db *db = state_db_open(&(struct state_db_options){.path = path}, &error);
    assert_non_null(db);
    const struct state_store kept = state_db_interface(db);
    assert_true(ledger_audit_run(kept.ops->records(kept.state), &result, &error));
    assert_true(kept.ops->close(kept.state, &error));
    return digest_audit_matches(&result);
}

static void a_sound_state_is_kept_if_wrong_snapshots_replace_it(void **state)
{
    (void)state;
    spoil(1);
    spoil(2);
    for (uint64_t id = 1; id <= 2; id++) {
        core_of(id)->config.held_log_bytes = 1;
    }
    for (uint64_t generation = 2; generation <= 3; generation++) {
        send_snapshot_to_3(generation);
        assert_int_equal(kept_states(3), 1);
        assert_true(kept_state_matches(3));
        assert_true(damage_is_mismatch(core_of(3)));
        assert_int_equal(world_node_warned(&world->nodes[3], "kept as replaced-state"),
                         generation == 2);
        assert_true(core_of(world_leader(world))->digest_audits.is_requested);
    }
}

static void a_sound_snapshot_leaves_no_state_behind(void **state)
{
    (void)state;
    send_snapshot_to_3(2);
    assert_int_equal(kept_states(3), 0);
    assert_null(damage_find(core_of(3), DAMAGE_STATE));
    assert_false(core_of(world_leader(world))->digest_audits.is_requested);
}

static void a_leader_with_damaged_files_avoids_a_successor_with_a_mismatch(void **state)
{
    (void)state;
    uint64_t id = world_leader(world);
    uint64_t wrong = id == 1 ? 2 : 1;
    uint64_t term = core_of(id)->term;
    spoil(wrong);
    assert_false(audit(wrong));
    world->nodes[wrong].pool_is_shut = true; /* which delays its own repair */
    damage_report(core_of(id), DAMAGE_STATE, DAMAGE_BY_SCAN, 1, "7.sst", "Corruption");
    WORLD_UNTIL(world, 5000, world_leader(world) == 6 - id - wrong);
    assert_int_equal(core_of(id)->term, term + 1);
    world->drops_parts = true;
    world->nodes[wrong].pool_is_shut = false;
    world_go(world, 100);
}

static void a_halted_node_does_not_take_silence_for_a_lack_of_sound_members(void **state)
{
    (void)state;
    struct core *core = core_of(follower(1));
    world->drops_parts = true;
    halt(follower(1));
    WORLD_UNTIL(world, 20000, strstr(damage_repair_status(core), "does not respond") != NULL);
    assert_false(repair_accepts_mismatch(core));
}

static void a_halted_node_takes_a_wrong_copy_if_there_is_no_other(void **state)
{
    (void)state;
    spoil_all_and_audit();
    world_go(world, 5000);
    uint64_t id = follower(1);
    halt(id);
    assert_true(core_is_halted(core_of(id)));
    WORLD_UNTIL(world, 20000, has_generation(id, 2));
    assert_true(damage_is_mismatch(core_of(id)));
}

static void damaged_files_are_not_replaced_with_wrong_records(void **state)
{
    (void)state;
    spoil(2);
    spoil(3);
    damage_report(core_of(1), DAMAGE_STATE, DAMAGE_BY_SCAN, 1, "7.sst", "Corruption");
    assert_false(audit(2));
    world_go(world, 20000);
    assert_true(has_generation(1, 1));
}

static void a_mismatch_survives_a_restart_until_an_audit_refutes_it(void **state)
{
    (void)state;
    uint64_t id = follower(1);
    world->drops_parts = true;
    /* This is what is stored. */
    damage_report(core_of(id), DAMAGE_STATE, DAMAGE_BY_SCAN, 1, "data/state.1",
                  "the records of the state do not match its digest");
    world_crash(world, id, SIM_LOSE_ALL);
    assert_true(world_start(world, id));
    assert_true(damage_is_mismatch(core_of(id)));
    assert_true(audit(id));
    assert_null(damage_find(core_of(id), DAMAGE_STATE));
}

static void two_wrong_states_do_not_outvote_the_sound_one(void **state)
{
    (void)state;
    world->drops_parts = true;
    assert_true(spoil_stock(records_of(1), 1, false));
    assert_true(spoil_stock(records_of(2), 1, false));
    commit_everywhere();
    assert_false(audit(1));
    assert_false(audit(2));
    world_write(world, 100); /* changes the wrong record */
    world_go(world, 1000);
    assert_false(hash128_equal(core_of(1)->applier.facts.digest, core_of(3)->applier.facts.digest));
    assert_false(world->nodes[3].is_stopped);
}

static void expect_cancellation(uint64_t id)
{
    WORLD_UNTIL(world, 5000, atomic_load(&background.is_cancelled));
    world->nodes[id].pool_is_shut = false;
    WORLD_UNTIL(world, 100, core_of(id)->digest_audits.running == NULL);
    assert_false(background.ok);
}

static void ignore_verification(struct audit *verification)
{
    (void)verification;
}

static void a_verification_cancels_the_audit_and_finds_the_mismatch(void **state)
{
    (void)state;
    static struct audit verification = {.ended = ignore_verification};
    enum audit_refusal why;
    struct error error;
    uint64_t id = follower(1);
    world->drops_parts = true;
    spoil(id);
    world->nodes[id].pool_is_shut = true;
    start_audit(id);
    assert_true(audit_start(&verification, core_of(id), &why, &error));
    expect_cancellation(id);
    WORLD_UNTIL(world, 100, damage_is_mismatch(core_of(id)));
}

static void a_repair_cancels_the_audit(void **state)
{
    (void)state;
    uint64_t id = follower(1);
    world->nodes[id].pool_is_shut = true;
    start_audit(id);
    damage_report_mismatch(core_of(id));
    world->sees = withhold_files;
    expect_cancellation(id);
    assert_false(digest_audit_start(&background, core_of(id)));
}

static void a_snapshot_cancels_the_audit(void **state)
{
    (void)state;
    uint64_t id = follower(1);
    world->nodes[id].pool_is_shut = true;
    start_audit(id);
    world->is_cut[id] = true;
    world_write(world, (size_t)6 * SNAPSHOT_ENTRIES);
    assert_false(atomic_load(&background.is_cancelled));
    world->is_cut[id] = false;
    expect_cancellation(id);
    WORLD_UNTIL(world, 20000, has_generation(id, 2));
}

#define TEST(name, setup) cmocka_unit_test_setup_teardown(name, setup, end_world)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(sound_records_are_left_alone, in_memory),
        TEST(one_replaced_state_is_kept_until_the_disk_nears_its_reserve, on_disk),
        TEST(a_leader_steps_down_before_it_has_a_copy, in_memory),
        TEST(a_leader_does_not_give_way_to_a_voter_with_a_mismatch, in_memory),
        TEST(a_planned_transfer_avoids_a_voter_with_a_mismatch, in_memory),
        TEST(a_halted_leader_avoids_a_voter_with_a_mismatch, in_memory),
        TEST(a_halted_leader_gives_way_even_if_all_voters_have_a_mismatch, in_memory),
        TEST(a_voter_with_a_mismatch_leads_if_the_sound_one_cannot, in_memory),
        TEST(a_node_with_a_mismatch_gives_way_at_once_in_each_term, in_memory),
        TEST(a_wrong_copy_is_discarded_for_a_sound_one, on_disk),
        TEST(a_source_that_never_audits_itself_sends_one_copy, in_memory),
        TEST(without_a_sound_member_the_cluster_carries_on, on_disk),
        TEST(the_log_is_held_for_a_sound_member_that_is_down, on_disk),
        TEST(a_copy_from_an_unaware_source_does_not_trim_its_log, on_disk),
        TEST(a_copy_trims_a_log_that_is_too_large, in_memory),
        TEST(a_sound_state_is_kept_if_wrong_snapshots_replace_it, on_disk),
        TEST(a_sound_snapshot_leaves_no_state_behind, on_disk),
        TEST(a_leader_with_damaged_files_avoids_a_successor_with_a_mismatch, on_disk),
        TEST(a_halted_node_does_not_take_silence_for_a_lack_of_sound_members, in_memory),
        TEST(a_halted_node_takes_a_wrong_copy_if_there_is_no_other, in_memory),
        TEST(damaged_files_are_not_replaced_with_wrong_records, in_memory),
        TEST(a_mismatch_survives_a_restart_until_an_audit_refutes_it, in_memory),
        TEST(two_wrong_states_do_not_outvote_the_sound_one, in_memory),
        TEST(a_verification_cancels_the_audit_and_finds_the_mismatch, in_memory),
        TEST(a_repair_cancels_the_audit, in_memory),
        TEST(a_snapshot_cancels_the_audit, in_memory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
