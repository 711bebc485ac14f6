/* The window of a transfer, on modelled links: its round trips, and the delay that it causes. */
#include "cmocka_test.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/part_window.h"

constexpr uint64_t MIB = 1 << 20;
constexpr uint64_t MBIT = 125000;
constexpr uint64_t PART = LIMIT_CHECKPOINT_PART_BYTES;

struct link {
    uint64_t round_trip_ms;
    uint64_t bytes_per_second;
    uint32_t announced;
    uint64_t now_ms;
    uint64_t free_us; /* when the link has sent all that it was given */
    uint64_t arrival_us[LIMIT_CHECKPOINT_WINDOW];
    /* Since the start of the last run. */
    size_t max_parts;
    uint64_t max_queue_ms; /* how long a heartbeat would have waited */
};

static char reply;
static size_t freed_replies;

static void free_reply(void *)
{
    freed_replies++;
}

static void open_window(struct part_window *window, size_t count, uint64_t size, uint32_t announced)
{
    uint64_t *sizes = memory_alloc(count * sizeof *sizes);
    for (size_t i = 0; i < count; i++) {
        sizes[i] = size;
    }
    part_window_open(window, sizes, count, announced, free_reply);
}

static void send_requests(struct part_window *window, struct link *link)
{
    struct window_part *part;
    while ((part = part_window_add(window, link->now_ms)) != nullptr) {
        uint64_t ready_us = (link->now_ms + link->round_trip_ms) * 1000;
        link->free_us = (link->free_us > ready_us ? link->free_us : ready_us) +
                        part->bytes * UINT64_C(1000000) / link->bytes_per_second;
        link->arrival_us[part - window->parts] = link->free_us;
        uint64_t queue_ms = (link->free_us - ready_us) / 1000;
        link->max_queue_ms = queue_ms > link->max_queue_ms ? queue_ms : link->max_queue_ms;
        link->max_parts = window->count > link->max_parts ? window->count : link->max_parts;
    }
}

/* Moves at least so many bytes, and returns the milliseconds that it took. */
static uint64_t run(struct part_window *window, struct link *link, uint64_t bytes)
{
    uint64_t begun_ms = link->now_ms;
    link->max_parts = 0;
    link->max_queue_ms = 0;
    for (uint64_t done = 0; done < bytes;) {
        struct window_part taken;
        send_requests(window, link);
        assert_true(window->count > 0);
        struct window_part *first = &window->parts[window->first];
        link->now_ms = (link->arrival_us[window->first] + 999) / 1000;
        part_window_measure(window, first, link->now_ms);
        part_window_answer(window, first, &reply);
        assert_true(part_window_take(window, &taken));
        done += taken.bytes;
    }
    return link->now_ms - begun_ms;
}

/* Moves 256 MiB, in files whose last part is short. */
static uint64_t transfer(struct link *link)
{
    struct part_window window;
    open_window(&window, 16, 16 * MIB + 5000, link->announced);
    uint64_t took_ms = run(&window, link, 16 * (16 * MIB + 5000));
    assert_null(part_window_add(&window, link->now_ms));
    part_window_close(&window);
    return took_ms;
}

static void a_distant_link_needs_half_a_round_trip_for_a_mib(void **)
{
    for (uint64_t round_trip_ms = 20; round_trip_ms <= 320; round_trip_ms *= 2) {
        struct link link = {round_trip_ms, 10000 * MBIT, .announced = 1000};
        assert_in_range(transfer(&link) / round_trip_ms, 1, 256 / 2);
        assert_int_equal(link.max_parts, LIMIT_CHECKPOINT_WINDOW);
    }
}

static void a_sender_gets_no_more_than_it_announced(void **)
{
    for (uint32_t announced = 0; announced < 4; announced++) {
        struct link link = {20, 10000 * MBIT, .announced = announced};
        transfer(&link);
        assert_int_equal(link.max_parts, announced > 0 ? announced : 1);
    }
}

static void a_narrow_link_queues_one_part(void **)
{
    for (uint64_t mbits = 3; mbits <= 48; mbits *= 2) {
        for (uint64_t round_trip_ms = 0; round_trip_ms <= 200; round_trip_ms += 40) {
            struct link link = {round_trip_ms, mbits * MBIT, .announced = LIMIT_CHECKPOINT_WINDOW};
            transfer(&link);
            assert_in_range(link.max_queue_ms, 1, PART * 1000 / link.bytes_per_second);
        }
    }
}

static void a_busy_link_is_used_but_not_flooded(void **)
{
    for (uint64_t mbits = 100; mbits <= 400; mbits *= 2) {
        struct link link = {40, mbits * MBIT, .announced = LIMIT_CHECKPOINT_WINDOW};
        uint64_t part_ms = PART * 1000 / link.bytes_per_second;
        assert_in_range(transfer(&link), 1, 256 * MIB * 1100 / link.bytes_per_second);
        assert_in_range(link.max_queue_ms, 1, 2 * PART_WINDOW_QUEUE_MS + part_ms);
    }
}

static void the_window_follows_the_link(void **)
{
    struct link link = {.round_trip_ms = 20, .bytes_per_second = 1000 * MBIT};
    struct part_window window;
    open_window(&window, 1, 1024 * MIB, LIMIT_CHECKPOINT_WINDOW);
    run(&window, &link, 16 * MIB);
    assert_int_equal(link.max_parts, LIMIT_CHECKPOINT_WINDOW);
    link.bytes_per_second = 10 * MBIT;
    run(&window, &link, 16 * MIB);
    run(&window, &link, 16 * MIB);
    assert_int_equal(link.max_parts, 1);
    link.bytes_per_second = 1000 * MBIT;
    run(&window, &link, 16 * MIB);
    assert_int_equal(link.max_parts, LIMIT_CHECKPOINT_WINDOW);
    part_window_close(&window);
}

static void replies_are_taken_in_order_and_once(void **)
{
    struct link link = {.round_trip_ms = 20, .bytes_per_second = 1000 * MBIT};
    struct part_window window;
    struct window_part taken;
    open_window(&window, 3, 100, LIMIT_CHECKPOINT_WINDOW);
    run(&window, &link, 100);
    send_requests(&window, &link);
    part_window_answer(&window, part_window_find(&window, (struct part_position){2, 0}), &reply);
    assert_null(part_window_find(&window, (struct part_position){2, 0}));
    assert_null(part_window_find(&window, (struct part_position){1, 1}));
    assert_false(part_window_take(&window, &taken));
    part_window_answer(&window, part_window_find(&window, (struct part_position){1, 0}), &reply);
    assert_true(part_window_take(&window, &taken));
    assert_int_equal(taken.position.file, 1);
    freed_replies = 0;
    part_window_close(&window);
    assert_int_equal(freed_replies, 1);
}

/* The reply to the first request can arrive just after the second one. */
static void a_repeated_part_is_not_measured(void **)
{
    struct link link = {.round_trip_ms = 100, .bytes_per_second = 1000 * MBIT};
    struct part_window window;
    open_window(&window, 1, 1024 * MIB, LIMIT_CHECKPOINT_WINDOW);
    run(&window, &link, 16 * MIB);
    uint64_t round_trip_ms = window.round_trip_ms;
    const struct part_position lost = window.parts[window.first].position;
    part_window_restart(&window, lost);
    const struct window_part *again = part_window_add(&window, link.now_ms);
    assert_int_equal(again->position.offset, lost.offset);
    part_window_measure(&window, again, link.now_ms + 1);
    assert_int_equal(window.round_trip_ms, round_trip_ms);
    assert_null(part_window_add(&window, link.now_ms));
    part_window_close(&window);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_distant_link_needs_half_a_round_trip_for_a_mib),
        cmocka_unit_test(a_sender_gets_no_more_than_it_announced),
        cmocka_unit_test(a_narrow_link_queues_one_part),
        cmocka_unit_test(a_busy_link_is_used_but_not_flooded),
        cmocka_unit_test(the_window_follows_the_link),
        cmocka_unit_test(replies_are_taken_in_order_and_once),
        cmocka_unit_test(a_repeated_part_is_not_measured),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
