/*
 * core_log_tail_test.c - a voter that has lost acknowledged entries stays out of elections until a
 * leader has sent them again, and a voter that has lost nothing never does (rule 16).
 */
#include "core_snapshot_world.h"

#include <stdlib.h>
#include <string.h>

#define MARK_PATH    "data/log-mark"
#define MARK_LAG_MS  1000
#define ELECTIONS_MS (UINT64_C(20) * DEFAULT_ELECTION_TIMEOUT_MS)

/* The end of a log's last batch. */
struct place {
    char *path;
    uint64_t offset;
};

static struct world *world_started(size_t node_count)
{
    struct world *world = world_that_snapshots(node_count, 0);
    world_write(world, 5);
    world_go(world, MARK_LAG_MS);
    return world;
}

static struct place place_of(struct world *world, uint64_t id)
{
    struct log_store *log = world->nodes[id].core.log;
    struct log_segment_extent extent = {0};
    while (!extent.is_last) {
        assert_true(log_store_next_segment(log, extent.number + 1, &extent));
    }
    return (struct place){log_store_segment_path(log, extent.number), extent.written_bytes};
}

/* Writes entries that the node acknowledges. Returns where they begin in its log. */
static struct place write_tail(struct world *world, uint64_t id)
{
    struct place begin = place_of(world, id);
    world_write(world, 3);
    world_go(world, MARK_LAG_MS);
    struct place end = place_of(world, id);
    assert_string_equal(begin.path, end.path);
    free(end.path);
    return begin;
}

static void crash_and_zero(struct world *world, uint64_t id, struct place from)
{
    struct sim_disk *disk = world->nodes[id].disk;
    world_crash(world, id, SIM_LOSE_ALL);
    struct bytes content = sim_disk_content(disk, from.path);
    uint8_t *zeroed = memory_zalloc(content.len);
    memcpy(zeroed, content.data, from.offset);
    sim_disk_set_content(disk, from.path, bytes_of(zeroed, content.len));
    free(zeroed);
    free(from.path);
}

static const struct damage *loss_of(struct world *world, uint64_t id)
{
    return damage_find(&world->nodes[id].core, DAMAGE_LOG_TAIL);
}

static void assert_no_leader(struct world *world)
{
    for (uint64_t ms = 0; ms < ELECTIONS_MS; ms++) {
        world_step(world);
        assert_int_equal(world_leader(world), 0);
    }
}

static void wait_repaired(struct world *world, uint64_t id)
{
    WORLD_UNTIL(world, ELECTIONS_MS,
                world_leader(world) != 0 && loss_of(world, id) == NULL &&
                    world_has_caught_up(world, id) && core_can_serve(&world->nodes[id].core));
}

/* Only the leader and one follower have the last entries. The follower loses them. */
struct scene {
    struct world *world;
    uint64_t leader;
    uint64_t victim;
    uint64_t behind;
    uint64_t acknowledged_index;
    uint64_t acknowledged_term;
};

static struct scene lose_the_second_copy(uint64_t bytes_into_batch)
{
    struct scene scene = {.world = world_started(3)};
    struct world *world = scene.world;
    scene.leader = world_leader(world);
    scene.victim = scene.leader % 3 + 1;
    scene.behind = scene.victim % 3 + 1;
    world_stop(world, scene.behind);
    struct place place = write_tail(world, scene.victim);
    place.offset += bytes_into_batch;
    scene.acknowledged_index = world_status(world, scene.leader).commit_index;
    scene.acknowledged_term = world_status(world, scene.leader).term;
    world_crash(world, scene.leader, SIM_LOSE_ALL);
    crash_and_zero(world, scene.victim, place);
    assert_true(world_start(world, scene.victim));
    assert_true(world_start(world, scene.behind));
    assert_non_null(loss_of(world, scene.victim));
    return scene;
}

static void assert_nothing_is_lost(const struct scene *scene)
{
    struct log_record record;
    struct buffer memory = {0};
    struct error error;
    assert_true(world_start(scene->world, scene->leader));
    wait_repaired(scene->world, scene->victim);
    assert_int_equal(log_store_read(scene->world->nodes[scene->victim].core.log,
                                    scene->acknowledged_index, 1, 1, &record, &memory, &error),
                     1);
    assert_int_equal(record.term, scene->acknowledged_term);
    buffer_free(&memory);
}

static void it_does_not_vote_wherever_the_zeros_begin(void **state)
{
    (void)state;
    static const uint64_t bytes_into_batch[] = {0, 1, 70};
    for (size_t i = 0; i < sizeof bytes_into_batch / sizeof bytes_into_batch[0]; i++) {
        const struct scene scene = lose_the_second_copy(bytes_into_batch[i]);
        assert_no_leader(scene.world);
        assert_nothing_is_lost(&scene);
        /* Its vote counts again. */
        world_crash(scene.world, scene.leader, SIM_LOSE_ALL);
        world_write(scene.world, 1);
        world_free(scene.world);
    }
}

static void a_restart_does_not_end_the_abstention(void **state)
{
    (void)state;
    const struct scene scene = lose_the_second_copy(0);
    world_stop(scene.world, scene.victim);
    assert_true(world_start(scene.world, scene.victim));
    assert_no_leader(scene.world);
    assert_nothing_is_lost(&scene);
    world_free(scene.world);
}

static void a_running_leader_sends_the_entries_again(void **state)
{
    (void)state;
    struct world *world = world_started(3);
    uint64_t victim = world_leader(world) % 3 + 1;
    crash_and_zero(world, victim, write_tail(world, victim));
    assert_true(world_start(world, victim));
    assert_non_null(loss_of(world, victim));
    wait_repaired(world, victim);
    assert_int_equal(world->nodes[victim].core.damages.repaired[DAMAGE_LOG_TAIL], 1);
    world_free(world);
}

static void a_snapshot_also_ends_the_abstention(void **state)
{
    (void)state;
    struct world *world = world_that_snapshots(3, 50);
    uint64_t victim = world_leader(world) % 3 + 1;
    world_go(world, MARK_LAG_MS);
    crash_and_zero(world, victim, write_tail(world, victim));
    world_write(world, 200);
    assert_true(world_start(world, victim));
    assert_non_null(loss_of(world, victim));
    wait_repaired(world, victim);
    assert_int_equal(data_directory_generation(world->nodes[victim].core.directory), 2);
    world_free(world);
}

static void a_lone_voter_needs_the_override_for_its_loss(void **state)
{
    (void)state;
    struct world *world = world_started(1);
    struct world_node *node = &world->nodes[1];
    crash_and_zero(world, 1, write_tail(world, 1));
    assert_true(world_start(world, 1));
    uint64_t term = loss_of(world, 1)->number;
    assert_no_leader(world);

    world_stop(world, 1);
    node->accepted_loss_term = term + 1;
    assert_true(world_start(world, 1));
    log_tail_apply_override(&node->core);
    assert_no_leader(world);
    world_stop(world, 1);
    node->accepted_loss_term = term;
    assert_true(world_start(world, 1));
    log_tail_apply_override(&node->core);
    assert_null(loss_of(world, 1));
    world_write(world, 1);

    /* The option is still set, but does not cover the next loss. */
    crash_and_zero(world, 1, write_tail(world, 1));
    assert_true(world_start(world, 1));
    log_tail_apply_override(&node->core);
    assert_no_leader(world);
    world_free(world);
}

static void catching_up_with_a_leader_that_lacks_the_entries_is_no_repair(void **state)
{
    (void)state;
    struct world *world = world_started(3);
    uint64_t accepting = world_leader(world);
    uint64_t bystander = accepting % 3 + 1;
    uint64_t behind = bystander % 3 + 1;
    world_stop(world, behind);
    world->nodes[accepting].accepted_loss_term = world_status(world, accepting).term;
    struct place place = place_of(world, accepting);
    crash_and_zero(world, bystander, write_tail(world, bystander));
    crash_and_zero(world, accepting, place);
    assert_true(world_start(world, accepting));
    assert_true(world_start(world, behind));
    log_tail_apply_override(&world->nodes[accepting].core);
    WORLD_UNTIL(world, ELECTIONS_MS, world_leader(world) != 0);
    /* Reuse the indexes of the lost entries. */
    for (int i = 0; i < 5; i++) {
        world_write(world, 1);
    }

    const struct world_node *node = &world->nodes[bystander];
    assert_true(world_start(world, bystander));
    assert_non_null(loss_of(world, bystander));
    wait_repaired(world, bystander);
    assert_true(world_node_warned(node, "possible-loss: "));
    assert_false(world_node_warned(node, "repaired: "));
    assert_int_equal(node->core.damages.repaired[DAMAGE_LOG_TAIL], 0);
    world_free(world);
}

static void an_older_copy_of_the_directory_is_found_out(void **state)
{
    (void)state;
    struct world *world = world_started(3);
    uint64_t victim = world_leader(world) % 3 + 1;
    struct sim_disk *disk = world->nodes[victim].disk;
    struct buffer old_mark = {0};
    buffer_append_bytes(&old_mark, sim_disk_content(disk, MARK_PATH));
    crash_and_zero(world, victim, write_tail(world, victim));
    sim_disk_set_content(disk, MARK_PATH, buffer_bytes(&old_mark));
    assert_true(world_start(world, victim));
    assert_null(loss_of(world, victim));
    WORLD_UNTIL(world, ELECTIONS_MS, loss_of(world, victim) != NULL);
    assert_false(core_can_serve(&world->nodes[victim].core));
    wait_repaired(world, victim);
    buffer_free(&old_mark);
    world_free(world);
}

static void remind(struct world *world, uint64_t id, uint64_t sequence, uint64_t term)
{
    struct error error;
    assert_true(
        log_tail_check_peer_mark(&world->nodes[id].core, id % 3 + 1, sequence, term, &error));
}

static void remind_of_a_later_mark(struct world *world, uint64_t id, uint64_t term)
{
    remind(world, id, world->nodes[id].core.log_tail.found_sequence + 1, term);
}

static void a_lone_voters_own_terms_do_not_hide_an_older_copy(void **state)
{
    (void)state;
    struct world *world = world_started(1);
    uint64_t term = world_status(world, 1).term;
    for (int run = 0; run < 2; run++) {
        world_stop(world, 1);
        assert_true(world_start(world, 1));
        world_write(world, 1);
    }
    remind_of_a_later_mark(world, 1, term);
    assert_non_null(loss_of(world, 1));
    assert_no_leader(world);
    world_free(world);
}

static void only_a_leader_elected_without_the_node_makes_up_for_an_older_copy(void **state)
{
    (void)state;
    struct world *world = world_started(3);
    uint64_t absent = world_leader(world);
    uint64_t voter = absent % 3 + 1;
    uint64_t term = world_status(world, absent).term;
    world_stop(world, absent);
    world_stop(world, voter);
    assert_true(world_start(world, voter));
    world_write(world, 1);
    assert_true(world_start(world, absent));
    wait_repaired(world, absent);
    remind_of_a_later_mark(world, absent, term);
    assert_null(loss_of(world, absent));
    remind_of_a_later_mark(world, voter, term);
    assert_non_null(loss_of(world, voter));

    /* After the repair, the same reminder from another peer is outdated. */
    wait_repaired(world, voter);
    remind_of_a_later_mark(world, voter, term);
    assert_null(loss_of(world, voter));
    world_free(world);
}

static void restarts_without_a_leader_do_not_hide_an_older_copy(void **state)
{
    (void)state;
    struct world *world = world_started(3);
    const struct log_tail_watch *watch = &world->nodes[1].core.log_tail;
    uint64_t sequence = watch->stored_sequence;
    uint64_t term = world_status(world, 1).term;
    for (uint64_t id = 1; id <= 3; id++) {
        world_stop(world, id);
    }
    for (int run = 0; run < 3; run++) {
        assert_true(world_start(world, 1));
        world_go(world, MARK_LAG_MS);
        world_stop(world, 1);
    }
    assert_true(world_start(world, 1));
    remind(world, 1, sequence + 1, term);
    assert_non_null(loss_of(world, 1));
    world_free(world);
}

static void a_run_that_finds_a_leader_stores_a_mark(void **state)
{
    (void)state;
    struct world *world = world_started(3);
    uint64_t follower = world_leader(world) % 3 + 1;
    const struct log_tail_watch *watch = &world->nodes[follower].core.log_tail;
    uint64_t sequence = watch->stored_sequence;
    world_stop(world, follower);
    assert_true(world_start(world, follower));
    WORLD_UNTIL(world, ELECTIONS_MS, watch->stored_sequence > sequence);
    world_free(world);
}

/* A vote stores no mark, so only the term shows that a copy lacks it. */
static void a_copy_that_lacks_only_a_vote_is_detected(void **state)
{
    (void)state;
    struct world *world = world_started(3);
    uint64_t victim = world_leader(world) % 3 + 1;
    uint64_t sequence = world->nodes[victim].core.log_tail.stored_sequence;
    uint64_t term = world_status(world, victim).term;
    world_stop(world, victim);
    assert_true(world_start(world, victim));
    remind(world, victim, sequence, term);
    assert_null(loss_of(world, victim));

    remind(world, victim, sequence, term + 1);
    assert_non_null(loss_of(world, victim));
    /* The node has left the term in which it may have voted. */
    assert_true(world_status(world, victim).term > term + 1);
    wait_repaired(world, victim);
    remind(world, victim, sequence, term + 1);
    assert_null(loss_of(world, victim));
    world_free(world);
}

/* ---- no false alarms ---- */

static void a_damaged_slot_of_the_mark_is_no_older_copy(void **state)
{
    (void)state;
    struct world *world = world_started(3);
    uint64_t victim = world_leader(world) % 3 + 1;
    uint64_t sequence = world->nodes[victim].core.log_tail.stored_sequence;
    uint64_t term = world_status(world, victim).term;
    world_stop(world, victim);
    sim_disk_flip(world->nodes[victim].disk, MARK_PATH, sequence % 2 * 4096, 1);
    assert_true(world_start(world, victim));
    remind(world, victim, sequence, term);
    assert_null(loss_of(world, victim));
    remind(world, victim, sequence + 1, term);
    assert_non_null(loss_of(world, victim));
    world_free(world);
}

/* Messages that echo an old term are ignored. */
static void silence_all_but_appends(struct peer_message *message)
{
    bool is_rejection =
        message->type == PEER_APPEND_ENTRIES_RESULT && message->append_entries_result.rejected != 0;
    if (is_rejection || message->type == PEER_READ_ASK) {
        message->sent_term = 0;
    }
}

static void a_follower_that_the_leader_does_not_hear_has_lost_nothing(void **state)
{
    (void)state;
    struct world *world = world_started(3);
    uint64_t leader = world_leader(world);
    uint64_t behind = leader % 3 + 1;
    world_stop(world, behind);
    world_write(world, 3);
    world_stop(world, leader);
    assert_true(world_start(world, leader));
    world_write(world, 3);
    world->sees = silence_all_but_appends;
    assert_true(world_start(world, behind));
    world_go(world, ELECTIONS_MS);
    assert_false(world_has_caught_up(world, behind));
    assert_int_equal(world->nodes[behind].core.damages.found[DAMAGE_LOG_TAIL], 0);
    world_free(world);
}

static void a_power_cut_after_a_truncation_is_no_loss(void **state)
{
    (void)state;
    struct world *world = world_started(3);
    uint64_t deposed = world_leader(world);
    struct world_node *node = &world->nodes[deposed];
    const struct ledger_command command = {.kind = LEDGER_SET_STOCK,
                                           .request_id = BYTES_LITERAL("never"),
                                           .sku = BYTES_LITERAL("tea"),
                                           .warehouse = 1};
    size_t open = 0;
    world->is_cut[deposed] = true;
    world_propose(world, deposed, &command, LEDGER_OK, &open);
    WORLD_UNTIL(world, ELECTIONS_MS, world_leader(world) != 0);
    const struct log_end marked = node->core.log_tail.marked;
    assert_int_equal(marked.index, log_store_last_index(node->core.log));

    /* A later leader may replace the entry by one of an earlier term. */
    struct error error;
    const struct log_record older = {.index = 2, .term = 1, .type = ENTRY_BARRIER};
    assert_true(log_store_append(node->core.log, &older, 1, &error));
    assert_true(log_store_last_index(node->core.log) < marked.index);
    world_crash(world, deposed, SIM_LOSE_ALL);
    assert_true(world_start(world, deposed));
    assert_null(loss_of(world, deposed));
    assert_int_equal(node->core.log_tail.marked.index, older.index);
    world_free(world);
}

static void commits_do_not_wait_for_the_mark(void **state)
{
    (void)state;
    struct world *world = world_started(1);
    struct world_node *node = &world->nodes[1];
    node->pool_is_shut = true;
    uint64_t syncs = sim_disk_count(node->disk, SIM_SYNC);
    world_write(world, 1);
    assert_int_equal(sim_disk_count(node->disk, SIM_SYNC), syncs + 1);
    world_crash(world, 1, SIM_LOSE_ALL);
    node->pool_is_shut = false;
    assert_true(world_start(world, 1));
    assert_null(loss_of(world, 1));
    world_write(world, 1);
    world_free(world);
}

static void a_clean_stop_leaves_no_window(void **state)
{
    (void)state;
    struct world *world = world_started(3);
    uint64_t victim = world_leader(world) % 3 + 1;
    struct world_node *node = &world->nodes[victim];
    struct log_end found;
    struct error error;
    world_write(world, 1);
    world_go(world, CORE_UPKEEP_MS);
    world_write(world, 1);
    uint64_t last_index = log_store_last_index(node->core.log);
    assert_true(node->core.log_tail.marked.index < last_index);
    world_stop(world, victim);
    log_mark_close(log_mark_open(&node->files, "data", node->incarnation, &found, &error));
    assert_int_equal(found.index, last_index);
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(it_does_not_vote_wherever_the_zeros_begin),
        cmocka_unit_test(a_restart_does_not_end_the_abstention),
        cmocka_unit_test(a_running_leader_sends_the_entries_again),
        cmocka_unit_test(a_snapshot_also_ends_the_abstention),
        cmocka_unit_test(a_lone_voter_needs_the_override_for_its_loss),
        cmocka_unit_test(catching_up_with_a_leader_that_lacks_the_entries_is_no_repair),
        cmocka_unit_test(an_older_copy_of_the_directory_is_found_out),
        cmocka_unit_test(a_lone_voters_own_terms_do_not_hide_an_older_copy),
        cmocka_unit_test(only_a_leader_elected_without_the_node_makes_up_for_an_older_copy),
        cmocka_unit_test(restarts_without_a_leader_do_not_hide_an_older_copy),
        cmocka_unit_test(a_run_that_finds_a_leader_stores_a_mark),
        cmocka_unit_test(a_copy_that_lacks_only_a_vote_is_detected),
        cmocka_unit_test(a_damaged_slot_of_the_mark_is_no_older_copy),
        cmocka_unit_test(a_follower_that_the_leader_does_not_hear_has_lost_nothing),
        cmocka_unit_test(a_power_cut_after_a_truncation_is_no_loss),
        cmocka_unit_test(commits_do_not_wait_for_the_mark),
        cmocka_unit_test(a_clean_stop_leaves_no_window),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
