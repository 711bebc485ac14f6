/*
 * Little room (node/core/disk_watch.c): commands are refused, the leadership goes where there is
 * room, the log is trimmed, and all of it ends when there is room again.
 */
#include "core_world.h"

#include <errno.h>
#include <string.h>

#define RESERVE ((uint64_t)1 << 20)

static struct world *world_of(size_t node_count)
{
    struct world *world = world_new(node_count);
    world->trailing_entries = 8;
    world->disk_reserve_bytes = RESERVE;
    for (uint64_t id = 1; id <= node_count; id++) {
        assert_true(world_start(world, id));
    }
    WORLD_UNTIL(world, 5000, world_leader(world) != 0);
    return world;
}

static void set_free(struct world *world, uint64_t id, uint64_t bytes)
{
    struct world_node *node = &world->nodes[id];
    const uint64_t large = UINT64_MAX / 2;
    uint64_t left;
    struct error error;
    sim_disk_set_capacity(node->disk, large);
    assert_true(node->files.free_bytes(node->files.context, node->data, &left, &error));
    sim_disk_set_capacity(node->disk, large - left + bytes);
}

static const struct disk_watch *watch_of(const struct world *world, uint64_t id)
{
    return world->nodes[id].core.disk_watch;
}

static bool is_low(const struct world *world, uint64_t id)
{
    return disk_watch_is_low(watch_of(world, id));
}

static bool is_told(const struct world *world, uint64_t id, uint64_t bytes)
{
    uint64_t found;
    return disk_watch_free_bytes(watch_of(world, id), &found) && found == bytes;
}

static void a_leader_without_room_hands_over(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    uint64_t low = world_leader(world);
    world_write(world, 10);
    set_free(world, low, RESERVE - 1);
    WORLD_UNTIL(world, 2000, is_low(world, low));
    WORLD_UNTIL(world, 2000, world_leader(world) != low && world_leader(world) != 0);
    world_write(world, 10);
    WORLD_UNTIL(world, 2000, world_has_caught_up(world, low)); /* it follows */
    struct error why;
    assert_true(disk_watch_refuses(watch_of(world, low), &why));
    assert_non_null(
        strstr(why.text, "has 0 MiB of free disk space, less than its reserve of 1 MiB"));
    world_free(world);
}

/* The voter with the next id is asked first, but not where nothing is heard of it: the next attempt
 * would be a minute later, and ask the same one. */
static void a_silent_voter_is_not_asked_to_lead(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    uint64_t low = world_leader(world);
    uint64_t next = low % 3 + 1;
    world_crash(world, next, SIM_LOSE_NONE);
    world_go(world, 1000);
    set_free(world, low, RESERVE - 1);
    WORLD_UNTIL(world, 2000, world_leader(world) == next % 3 + 1);
    world_write(world, 10);
    world_free(world);
}

static size_t lost_words;

/* The first one to be told to stand for election does not hear of it. */
static void lose_first_word(struct peer_message *message)
{
    if (message->type == PEER_TIMEOUT_NOW && lost_words++ == 0) {
        message->timeout_now.term = 0;
    }
}

static void lose_all_words(struct peer_message *message)
{
    if (message->type == PEER_TIMEOUT_NOW) {
        lost_words++;
        message->timeout_now.term = 0;
    }
}

/* It may hang, or never catch up: then it would be the first in the next minute, too. */
static void who_does_not_take_over_is_not_waited_for(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    uint64_t low = world_leader(world);
    uint64_t next = low % 3 + 1;
    lost_words = 0;
    world->sees = lose_first_word;
    set_free(world, low, RESERVE - 1);
    WORLD_UNTIL(world, 5000, world_leader(world) == next % 3 + 1);
    world_write(world, 10);
    world_free(world);
}

/* It took over, and is gone: whoever has no room and is elected again need not wait for a minute.
 */
static void the_next_one_takes_over_from_one_that_dies(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    uint64_t low = world_leader(world);
    uint64_t next = low % 3 + 1;
    uint64_t last = next % 3 + 1;
    set_free(world, low, RESERVE - 1);
    WORLD_UNTIL(world, 5000, world_leader(world) == next);
    world_crash(world, next, SIM_LOSE_NONE);
    WORLD_UNTIL(world, 5000, world_leader(world) != 0);
    if (world_leader(world) == last) {
        bool accepted;
        struct error why;
        struct error error;
        assert_true(
            core_transfer_leadership(&world->nodes[last].core, low, &accepted, &why, &error));
        assert_true(accepted);
        WORLD_UNTIL(world, 1000, world_leader(world) == low);
    }
    WORLD_UNTIL(world, 5000, world_leader(world) == last);
    world_write(world, 10);
    world_free(world);
}

/* An election does not ask about disks, so a node may lead again right after it has stepped down.
 */
static void a_low_node_that_leads_again_steps_down_at_once(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    uint64_t low = world_leader(world);
    uint64_t next = low % 3 + 1;
    bool accepted;
    struct error why;
    struct error error;
    set_free(world, low, RESERVE - 1);
    WORLD_UNTIL(world, 5000, world_leader(world) == next);
    world_write(world, 10);
    assert_false(core_successor_has_space(&world->nodes[next].core, low, &why));
    assert_true(core_successor_has_space(&world->nodes[next].core, 0, &why));
    uint64_t term = world->nodes[next].core.term;
    assert_true(core_transfer_leadership(&world->nodes[next].core, low, &accepted, &why, &error));
    assert_true(accepted);
    WORLD_UNTIL(world, 5000, world_leader(world) == next && world->nodes[next].core.term > term);
    world_write(world, 10);
    world_free(world);
}

/* Nobody takes over, and everybody has been asked: it is quiet for a minute, and asks again. */
static void each_voter_is_asked_once_in_a_while(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    uint64_t low = world_leader(world);
    lost_words = 0;
    world->sees = lose_all_words;
    set_free(world, low, RESERVE - 1);
    WORLD_UNTIL(world, 5000, lost_words == 2);
    world_go(world, DISK_HANDOVER_MS - 10000);
    assert_int_equal(lost_words, 2);
    assert_int_equal(world_leader(world), low);
    WORLD_UNTIL(world, 15000, lost_words == 4);
    world_free(world);
}

/* Whoever has room is found, wherever it stands in the round. */
static void the_leadership_goes_round_to_who_has_room(void **state)
{
    (void)state;
    struct world *world = world_of(5);
    uint64_t first = world_leader(world);
    uint64_t with_room = first == 1 ? 5 : first - 1; /* the last one that is asked */
    for (uint64_t id = 1; id <= 5; id++) {
        if (id != with_room) {
            set_free(world, id, RESERVE / 2);
        }
    }
    WORLD_UNTIL(world, 10000, world_leader(world) == with_room);
    world_go(world, 5000);
    assert_int_equal(world_leader(world), with_room);
    world_write(world, 10);
    world_free(world);
}

static void nobody_has_room(void **state)
{
    (void)state;
    struct world *world = world_of(3);
    for (uint64_t id = 1; id <= 3; id++) {
        set_free(world, id, 0);
    }
    WORLD_UNTIL(world, 2000, is_low(world, 1) && is_low(world, 2) && is_low(world, 3));
    uint64_t term = world->nodes[1].core.term;
    world_go(world, 5000);
    WORLD_UNTIL(world, 2000, world_leader(world) != 0);
    uint64_t leader = world_leader(world);
    struct proposal command = {.command_count = 1};
    assert_false(core_propose(&world->nodes[leader].core, &command));
    assert_in_range(world->nodes[leader].core.term, term, term + 6); /* once round, and quiet */
    term = world->nodes[leader].core.term;
    world_go(world, 20000);
    assert_int_equal(world->nodes[leader].core.term, term);
    for (uint64_t id = 1; id <= 3; id++) {
        sim_disk_set_capacity(world->nodes[id].disk, UINT64_MAX);
    }
    WORLD_UNTIL(world, 2000, !is_low(world, 1) && !is_low(world, 2) && !is_low(world, 3));
    world_write(world, 10);
    world_free(world);
}

static void it_does_not_flap(void **state)
{
    (void)state;
    struct world *world = world_of(1);
    WORLD_UNTIL(world, 2000, is_told(world, 1, UINT64_MAX));
    for (uint64_t bytes = RESERVE + 1; bytes >= RESERVE; bytes--) {
        set_free(world, 1, bytes);
        WORLD_UNTIL(world, 2000, is_told(world, 1, bytes));
        assert_false(is_low(world, 1));
    }
    static const uint64_t low[] = {RESERVE - 1, RESERVE, RESERVE + RESERVE / 8 - 1, RESERVE - 1};
    for (size_t i = 0; i < sizeof low / sizeof low[0]; i++) {
        set_free(world, 1, low[i]);
        WORLD_UNTIL(world, 2000, is_told(world, 1, low[i]));
        assert_true(is_low(world, 1));
    }
    assert_int_equal(world->nodes[1].warning_count, 1);
    set_free(world, 1, RESERVE + RESERVE / 8);
    WORLD_UNTIL(world, 2000, !is_low(world, 1));
    assert_int_equal(world->nodes[1].warning_count, 2);
    world_free(world);
}

static void the_log_is_trimmed_for_room(void **state)
{
    (void)state;
    struct world *world = world_of(1);
    for (size_t i = 0; i < 100; i++) {
        world_write(world, 1); /* an entry each */
    }
    world_go(world, 1000);
    assert_int_equal(world_status(world, 1).snapshot_index, 0);
    uint64_t before = log_store_disk_bytes(world->nodes[1].core.log);
    set_free(world, 1, RESERVE / 2);
    WORLD_UNTIL(world, 3000, world_status(world, 1).snapshot_index > 0);
    WORLD_UNTIL(world, 3000, log_store_disk_bytes(world->nodes[1].core.log) < before);
    uint64_t index = world_status(world, 1).snapshot_index;
    world_go(world, 5000); /* and not again: nothing has come */
    assert_int_equal(world_status(world, 1).snapshot_index, index);
    world_free(world);
}

static void a_disk_that_can_not_be_asked_ends_the_node(void **state)
{
    (void)state;
    struct world *world = world_of(1);
    world_go(world, 1000);
    sim_disk_set_failing(world->nodes[1].disk, SIM_FREE_BYTES, EIO);
    WORLD_UNTIL(world, 2000, world->nodes[1].is_stopped);
    assert_non_null(strstr(world->nodes[1].error.text, world->nodes[1].data));
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_leader_without_room_hands_over),
        cmocka_unit_test(a_silent_voter_is_not_asked_to_lead),
        cmocka_unit_test(who_does_not_take_over_is_not_waited_for),
        cmocka_unit_test(the_next_one_takes_over_from_one_that_dies),
        cmocka_unit_test(a_low_node_that_leads_again_steps_down_at_once),
        cmocka_unit_test(each_voter_is_asked_once_in_a_while),
        cmocka_unit_test(the_leadership_goes_round_to_who_has_room),
        cmocka_unit_test(nobody_has_room),
        cmocka_unit_test(it_does_not_flap),
        cmocka_unit_test(the_log_is_trimmed_for_room),
        cmocka_unit_test(a_disk_that_can_not_be_asked_ends_the_node),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
