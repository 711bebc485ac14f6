/* Snapshots with several parts in flight, which get lost, repeated or reordered, or meet a fault.
 */
#include "core_snapshot_world.h"

#include <errno.h>
#include <string.h>

static bool is_file_request(const struct flight *flight)
{
    return flight->message.type == PEER_CHECKPOINT_ASK && flight->message.checkpoint_ask.file > 0;
}

static bool is_file_part(const struct flight *flight)
{
    return flight->message.type == PEER_CHECKPOINT_PART && flight->message.checkpoint_part.file > 0;
}

static size_t requests_in_flight(const struct world *world)
{
    size_t count = 0;
    for (size_t i = 0; i < world->flight_count; i++) {
        count += is_file_request(&world->flights[i]);
    }
    return count;
}

static struct world *start_fetch(uint32_t window)
{
    struct world *world = world_with_one_behind();
    world->checkpoint_window = window;
    world_start_3(world);
    return world;
}

/* Holds parts back and releases them every 20 ms, after `disturb` has seen them. Returns the number
 * of such round trips that carried a part. */
static size_t fetch_over_link(struct world *world,
                              void (*disturb)(struct flight *parts, size_t *count))
{
    struct flight held[4 * LIMIT_CHECKPOINT_WINDOW];
    size_t held_count = 0;
    size_t round_trips = 0;
    for (uint64_t end_ms = world->now_ms + 30000;
         held_count > 0 || !world_has_caught_up(world, 3);) {
        assert_true(world->now_ms < end_ms);
        world_step(world);
        size_t kept = 0;
        for (size_t i = 0; i < world->flight_count; i++) {
            if (is_file_part(&world->flights[i])) {
                assert_true(held_count < LIMIT_CHECKPOINT_WINDOW);
                held[held_count++] = world->flights[i];
            } else {
                world->flights[kept++] = world->flights[i];
            }
        }
        world->flight_count = kept;
        if (world->now_ms % 20 == 0 && held_count > 0) {
            if (disturb != nullptr) {
                disturb(held, &held_count);
            }
            memcpy(world->flights + kept, held, held_count * sizeof held[0]);
            world->flight_count += held_count;
            held_count = 0;
            round_trips++;
        }
    }
    assert_int_equal(world->nodes[3].warning_count, 0);
    return round_trips;
}

static void several_parts_share_a_round_trip(void **)
{
    struct world *world = start_fetch(LIMIT_CHECKPOINT_WINDOW);
    size_t round_trips = fetch_over_link(world, nullptr);
    assert_in_range(round_trips, 1, world->part_count / 2);
    world_free(world);
}

static void an_old_sender_gets_one_request_at_a_time(void **)
{
    struct world *world = start_fetch(0);
    size_t round_trips = fetch_over_link(world, nullptr);
    assert_int_equal(round_trips, world->part_count - 1); /* all but the file list */
    world_free(world);
}

static size_t disturbed;

static void reverse(struct flight *parts, size_t *count)
{
    for (size_t i = 0; i < *count / 2; i++) {
        struct flight other = parts[*count - 1 - i];
        parts[*count - 1 - i] = parts[i];
        parts[i] = other;
        disturbed++;
    }
}

static void repeat(struct flight *parts, size_t *count)
{
    for (size_t i = 0; i < *count; i++) {
        parts[*count + i] = parts[i];
        parts[*count + i].message = peer_message_copy(&parts[i].message);
    }
    disturbed += *count > 1;
    *count *= 2;
}

static void lose_the_first_of_several(struct flight *parts, size_t *count)
{
    if (*count > 1) {
        peer_message_free(&parts[0].message);
        memmove(parts, parts + 1, --*count * sizeof parts[0]);
        disturbed++;
    }
}

static void shorten_the_first_of_several(struct flight *parts, size_t *count)
{
    struct entry *data = parts[0].message.checkpoint_part.data;
    if (*count > 1 && data->data.len > 1) {
        parts[0].message.checkpoint_part.data =
            entry_new_copy(0, 0, ENTRY_COMMAND, bytes_of(data->data.data, data->data.len / 2));
        entry_release(data);
        disturbed++;
    }
}

static void parts_may_be_reordered_repeated_lost_or_short(void **)
{
    void (*const faults[])(struct flight *, size_t *) = {reverse, repeat, lose_the_first_of_several,
                                                         shorten_the_first_of_several};
    for (size_t i = 0; i < sizeof faults / sizeof faults[0]; i++) {
        struct world *world = start_fetch(LIMIT_CHECKPOINT_WINDOW);
        disturbed = 0;
        fetch_over_link(world, faults[i]);
        assert_true(disturbed > 0);
        world_free(world);
    }
}

static void the_leader_changes_with_parts_in_flight(void **)
{
    struct world *world = start_fetch(LIMIT_CHECKPOINT_WINDOW);
    uint64_t leader = world_leader(world);
    WORLD_UNTIL(world, 5000, requests_in_flight(world) > 1);
    world_go(world, 2);
    world_crash(world, leader, SIM_LOSE_ALL);
    WORLD_UNTIL(world, 30000, world_has_caught_up(world, 3));
    assert_int_not_equal(world_leader(world), leader);
    WORLD_UNTIL(world, 1000, world_is_tidy(world, 3));
    world_free(world);
}

/* The node with the failing disk stops, and the transfer succeeds after its restart. */
static void fail_with_parts_in_flight(bool is_sender, enum sim_operation operation)
{
    struct world *world = start_fetch(LIMIT_CHECKPOINT_WINDOW);
    uint64_t id = is_sender ? world_leader(world) : 3;
    WORLD_UNTIL(world, 5000, requests_in_flight(world) > 1);
    sim_disk_fail(world->nodes[id].disk, operation, 2, EIO);
    WORLD_UNTIL(world, 1000, world->nodes[id].is_stopped);
    assert_non_null(strstr(world->nodes[id].error.text, is_sender ? "checkpoint." : "state.2"));
    assert_int_equal(data_directory_generation(world->nodes[3].core.directory), 1);
    world_crash(world, id, SIM_LOSE_ALL);
    assert_true(world_start(world, id));
    WORLD_UNTIL(world, 30000, world_has_caught_up(world, 3));
    world_free(world);
}

static void a_disk_fails_with_parts_in_flight(void **)
{
    fail_with_parts_in_flight(true, SIM_READ);
    fail_with_parts_in_flight(false, SIM_WRITE);
    fail_with_parts_in_flight(false, SIM_SYNC);
}

static void the_sender_queues_a_window_and_no_repetition(void **)
{
    struct world *world = start_fetch(LIMIT_CHECKPOINT_WINDOW);
    struct core *leader = &world->nodes[world_leader(world)].core;
    struct error error;
    struct peer_message ask = {};
    WORLD_UNTIL(world, 5000, requests_in_flight(world) > 1);
    for (size_t i = 0; i < world->flight_count; i++) {
        if (is_file_request(&world->flights[i]) &&
            world->flights[i].message.checkpoint_ask.max_bytes > 100) {
            ask = world->flights[i].message;
        }
    }
    assert_int_equal(ask.type, PEER_CHECKPOINT_ASK);
    world_crash(world, 3, SIM_LOSE_NONE);
    for (uint64_t offsets = 3; offsets <= 99; offsets += 96) {
        world->part_count = 0;
        for (uint64_t i = 0; i < 99; i++) {
            struct peer_message each = ask;
            each.checkpoint_ask.offset = i % offsets;
            assert_true(core_receive(leader, 3, &each, &error));
        }
        world_go(world, 200);
        /* One part is being read while the others are queued. */
        assert_int_equal(world->part_count, offsets == 3 ? 3 : 1 + LIMIT_CHECKPOINT_WINDOW);
    }
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(several_parts_share_a_round_trip),
        cmocka_unit_test(an_old_sender_gets_one_request_at_a_time),
        cmocka_unit_test(parts_may_be_reordered_repeated_lost_or_short),
        cmocka_unit_test(the_leader_changes_with_parts_in_flight),
        cmocka_unit_test(a_disk_fails_with_parts_in_flight),
        cmocka_unit_test(the_sender_queues_a_window_and_no_repetition),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
