/*
 * test_server_stream.c - calls that are answered with many messages, without a socket: readers that
 * are quick, slow, stuck or gone, and what each costs.
 */
#include "cmocka_all.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "server/server_stream.h"
#include "session_fixture.h"

static struct peer_stream *open_stream(struct fixture *fixture, const char *timeout)
{
    struct peer_stream *stream = send_message(fixture, "/test.Test/Stream", BYTES_LITERAL("x"),
                                              timeout != NULL ? "grpc-timeout" : NULL, timeout);
    pump(fixture);
    return stream;
}

/* The peer gives back no windows by itself, and begins with one of so many bytes. */
static void make_peer_slow(struct fixture *fixture, uint32_t window)
{
    peer_free(fixture->peer);
    fixture->peer = peer_new(window, true);
}

static void open_window(struct fixture *fixture, const struct peer_stream *stream, int bytes)
{
    nghttp2_submit_window_update(fixture->peer->h2, NGHTTP2_FLAG_NONE, stream->id, bytes);
    nghttp2_submit_window_update(fixture->peer->h2, NGHTTP2_FLAG_NONE, 0, bytes);
    pump(fixture);
}

/* Numbered messages of so many bytes, until no more are taken. */
static size_t send_all_that_fits(struct rpc_call *call, size_t bytes, size_t first)
{
    char message[LIMIT_STREAM_MESSAGE_BYTES + 1];
    size_t number = first;
    do {
        snprintf(message, sizeof message, "%0*zu", (int)bytes, number);
        number++;
    } while (rpc_call_send(call, bytes_of(message, bytes)));
    return number - 1;
}

/* `count` numbered messages have come, in order, and nothing else. */
static void assert_messages(const struct peer_stream *stream, size_t bytes, size_t count)
{
    assert_int_equal(stream->data.len, count * (GRPC_PREFIX_BYTES + bytes));
    for (size_t i = 0; i < count; i++) {
        const char *message =
            (const char *)stream->data.data + i * (GRPC_PREFIX_BYTES + bytes) + GRPC_PREFIX_BYTES;
        char digits[32] = "";
        snprintf(digits, sizeof digits, "%.20s", message + bytes - 20);
        assert_int_equal(strtoull(digits, NULL, 10), i);
    }
}

static void look_at_the_clock(struct fixture *fixture, uint64_t later_ms)
{
    fixture->registry->now_ms += later_ms;
    call_registry_expire(fixture->registry);
    pump(fixture);
}

/* ---- readers that read ---- */

static void messages_come_as_they_are_sent_and_then_the_status(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    struct peer_stream *stream = open_stream(fixture, NULL);
    assert_int_equal(stream->headers_frames, 1); /* before there is anything to say */
    assert_string_equal(peer_header(stream, ":status"), "200");
    assert_string_equal(peer_header(stream, "x-begins"), "yes");
    assert_int_equal(fixture->registry->stats.calls, 0);
    assert_int_equal(fixture->registry->stats.streams, 1);
    struct rpc_call *call = fixture->streams[0];
    struct buffer expected = {0};
    static const char *const messages[] = {"one", "", "three"};
    for (size_t i = 0; i < 3; i++) {
        assert_true(rpc_call_send(call, bytes_of_string(messages[i])));
        frame_message(&expected, bytes_of_string(messages[i]));
        pump(fixture);
        assert_true(bytes_equal(buffer_bytes(&stream->data), buffer_bytes(&expected)));
        assert_false(stream->ended);
    }
    rpc_call_set_metadata(call, "x-ends", "yes");
    assert_true(rpc_call_send(call, BYTES_LITERAL("last")));
    frame_message(&expected, BYTES_LITERAL("last"));
    rpc_call_end(call);
    assert_string_equal(peer_header(stream, "x-ends"), "");
    pump(fixture);
    assert_status(stream, "0");
    assert_string_equal(peer_header(stream, "x-ends"), "yes");
    assert_true(stream->closed);
    assert_int_equal(stream->headers_frames, 2);
    assert_true(bytes_equal(buffer_bytes(&stream->data), buffer_bytes(&expected)));
    assert_int_equal(fixture->streams_cancelled, 0);
    assert_int_equal(fixture->registry->stats.streams, 0);
    buffer_free(&expected);
    fixture_close(fixture);
}

static void failure_comes_after_what_was_sent(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    struct peer_stream *stream = open_stream(fixture, NULL);
    assert_true(rpc_call_send(fixture->streams[0], BYTES_LITERAL("before")));
    rpc_call_fail(fixture->streams[0], RPC_OUT_OF_RANGE, "the oldest is %d", 7);
    pump(fixture);
    assert_status(stream, "11");
    assert_string_equal(peer_header(stream, "grpc-message"), "the oldest is 7");
    assert_string_equal(peer_header(stream, "holdfast-node"), "7");
    assert_int_equal(stream->data.len, GRPC_PREFIX_BYTES + 6);
    /* And of a stream that has said nothing. */
    stream = open_stream(fixture, NULL);
    rpc_call_fail(fixture->streams[1], RPC_NOT_FOUND, "nothing here");
    pump(fixture);
    assert_status(stream, "5");
    assert_int_equal(stream->data.len, 0);
    fixture_close(fixture);
}

/* The heart of it: what is held has a bound, and the handler learns when there is room again. */
static void reader_sets_the_pace(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    make_peer_slow(fixture, 1000);
    struct peer_stream *stream = open_stream(fixture, NULL);
    struct rpc_call *call = fixture->streams[0];
    size_t sent = send_all_that_fits(call, 95, 0);
    assert_int_equal(sent, LIMIT_STREAM_BYTES / 100);
    pump(fixture);
    assert_int_equal(stream->data.len, 1000);
    assert_true(fixture->registry->stats.stream_bytes <= LIMIT_STREAM_BYTES);
    sent = send_all_that_fits(call, 95, sent);
    assert_int_equal(sent, LIMIT_STREAM_BYTES / 100 + 10);
    /* A little more is no reason to wake anybody; half of it is, once. */
    open_window(fixture, stream, 20000);
    assert_int_equal(fixture->ready, 0);
    open_window(fixture, stream, 20000);
    assert_int_equal(fixture->ready, 1);
    open_window(fixture, stream, 4000);
    assert_int_equal(fixture->ready, 1);
    while (sent < 5000) {
        sent = send_all_that_fits(call, 95, sent);
        assert_true(fixture->registry->stats.stream_bytes <= LIMIT_STREAM_BYTES);
        size_t ready = fixture->ready;
        open_window(fixture, stream, 50000);
        assert_int_equal(fixture->ready, ready + 1);
    }
    rpc_call_end(call);
    open_window(fixture, stream, 1 << 20);
    assert_status(stream, "0");
    assert_messages(stream, 95, sent);
    fixture_close(fixture);
}

static void message_as_large_as_the_room_gets_through(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    make_peer_slow(fixture, 1000);
    struct peer_stream *stream = open_stream(fixture, NULL);
    struct rpc_call *call = fixture->streams[0];
    assert_int_equal(send_all_that_fits(call, LIMIT_STREAM_MESSAGE_BYTES, 0), 1);
    /* There is room for the next one when nothing is left of this. */
    open_window(fixture, stream, LIMIT_STREAM_BYTES - 1001);
    assert_int_equal(fixture->ready, 0);
    open_window(fixture, stream, 1);
    assert_int_equal(fixture->ready, 1);
    assert_int_equal(send_all_that_fits(call, LIMIT_STREAM_MESSAGE_BYTES, 1), 2);
    rpc_call_end(call);
    open_window(fixture, stream, 1 << 20);
    assert_status(stream, "0");
    assert_messages(stream, LIMIT_STREAM_MESSAGE_BYTES, 2);
    fixture_close(fixture);
}

/* It goes alone, and what it takes beyond the stream's room counts like a reply. */
static void message_may_be_larger_than_the_room(void **state)
{
    (void)state;
    enum { LARGE = 1 << 20 };
    struct fixture *fixture = fixture_open(&(struct rpc_server_limits){.call_bytes = LARGE});
    make_peer_slow(fixture, 1000);
    struct peer_stream *stream = open_stream(fixture, NULL);
    struct rpc_call *call = fixture->streams[0];
    struct buffer large = {0};
    memset(buffer_reserve(&large, 2 * LARGE), 'L', 2 * LARGE);
    large.len = LARGE;
    size_t before = fixture->registry->stats.call_bytes;
    assert_true(rpc_call_send(call, BYTES_LITERAL("small")));
    assert_false(rpc_call_send(call, buffer_bytes(&large)));
    pump(fixture);
    assert_int_equal(fixture->ready, 1);
    assert_true(rpc_call_send(call, buffer_bytes(&large)));
    assert_int_equal(fixture->registry->stats.call_bytes - before,
                     GRPC_PREFIX_BYTES + LARGE - LIMIT_STREAM_BYTES);
    assert_false(rpc_call_send(call, BYTES_LITERAL("small")));
    open_window(fixture, stream, 4 * LARGE);
    assert_int_equal(fixture->ready, 2);
    assert_int_equal(fixture->registry->stats.call_bytes, before);
    assert_int_equal(stream->data.len, 2 * GRPC_PREFIX_BYTES + 5 + LARGE);
    large.len = 2 * LARGE;
    rpc_call_send(call, buffer_bytes(&large));
    pump(fixture);
    assert_status(stream, "8");
    assert_int_equal(fixture->streams_cancelled, 1);
    buffer_free(&large);
    fixture_close(fixture);
}

static void window_may_open_byte_by_byte(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    make_peer_slow(fixture, 1);
    struct peer_stream *stream = open_stream(fixture, NULL);
    struct rpc_call *call = fixture->streams[0];
    char message[51];
    for (size_t i = 0; i < 3; i++) {
        snprintf(message, sizeof message, "%050zu", i);
        assert_true(rpc_call_send(call, bytes_of(message, 50)));
    }
    rpc_call_end(call);
    size_t updates = 0;
    while (!stream->ended && updates < 1000) {
        assert_true(stream->data.len <= updates + 1); /* never beyond the window */
        open_window(fixture, stream, 1);
        updates++;
    }
    assert_status(stream, "0");
    assert_int_equal(updates, 3 * 55 - 1);
    assert_messages(stream, 50, 3);
    fixture_close(fixture);
}

/* ---- readers that don't ---- */

static void stuck_reader_costs_other_calls_nothing(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(
        &(struct rpc_server_limits){.send_bytes_per_connection = 10000, .call_bytes = 100000});
    make_peer_slow(fixture, 1000);
    for (size_t i = 0; i < 20; i++) { /* 1.2 MiB wait: far more than calls may hold */
        open_stream(fixture, NULL);
        send_all_that_fits(fixture->streams[i], 1000, 0);
    }
    pump(fixture);
    assert_true(fixture->registry->stats.stream_bytes > 1000000);
    assert_int_equal(server_session_waiting_bytes(fixture->session), 0);
    for (int i = 0; i < 20; i++) {
        struct peer_stream *echo = send_message(fixture, NULL, BYTES_LITERAL("x"), NULL, NULL);
        pump(fixture);
        assert_reply(echo, BYTES_LITERAL("x"));
    }
    fixture_close(fixture);
}

static void reader_that_takes_nothing_is_ended(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    make_peer_slow(fixture, 1000);
    struct peer_stream *stuck = open_stream(fixture, NULL);
    struct peer_stream *slow = open_stream(fixture, NULL);
    struct peer_stream *idle = open_stream(fixture, NULL);
    look_at_the_clock(fixture, UINT64_C(10) * LIMIT_STALL_MS); /* nothing to take, no reason */
    send_all_that_fits(fixture->streams[0], 100, 0);
    send_all_that_fits(fixture->streams[1], 100, 0);
    pump(fixture);
    look_at_the_clock(fixture, LIMIT_STALL_MS - 1);
    assert_false(stuck->ended || slow->ended || idle->ended);
    open_window(fixture, slow, 1);
    look_at_the_clock(fixture, 1);
    /* The status goes past the shut window. */
    assert_status(stuck, "8");
    assert_non_null(
        strstr(peer_header(stuck, "grpc-message"), "did not read from the stream for 30.0 s"));
    assert_true(stuck->closed);
    assert_int_equal(stuck->data.len, 1000);
    assert_int_equal(fixture->streams_cancelled, 1);
    assert_false(slow->ended || idle->ended);
    assert_int_equal(fixture->registry->stats.streams, 2);
    look_at_the_clock(fixture, LIMIT_STALL_MS);
    assert_status(slow, "8");
    assert_false(idle->ended);
    fixture_close(fixture);
}

/* OK means that all has arrived. */
static void end_that_is_not_taken_is_no_success(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    make_peer_slow(fixture, 1000);
    struct peer_stream *done = open_stream(fixture, NULL);
    struct peer_stream *failed = open_stream(fixture, NULL);
    send_all_that_fits(fixture->streams[0], 100, 0);
    send_all_that_fits(fixture->streams[1], 100, 0);
    rpc_call_end(fixture->streams[0]);
    rpc_call_fail(fixture->streams[1], RPC_DATA_LOSS, "that too");
    pump(fixture);
    assert_false(done->ended || failed->ended);
    look_at_the_clock(fixture, LIMIT_STALL_MS);
    assert_status(done, "8");
    assert_status(failed, "15");
    assert_int_equal(fixture->streams_cancelled, 0); /* their handlers were done */
    fixture_close(fixture);
}

static void deadline_ends_a_stream_whatever_waits(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    make_peer_slow(fixture, 1000);
    struct peer_stream *stuck = open_stream(fixture, "50m");
    struct peer_stream *idle = open_stream(fixture, "60m");
    send_all_that_fits(fixture->streams[0], 100, 0);
    pump(fixture);
    look_at_the_clock(fixture, 49);
    assert_false(stuck->ended);
    look_at_the_clock(fixture, 1);
    assert_status(stuck, "4");
    assert_false(idle->ended);
    look_at_the_clock(fixture, 10);
    assert_status(idle, "4");
    assert_int_equal(fixture->streams_cancelled, 2);
    fixture_close(fixture);
}

static void reader_that_resets_is_forgotten(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    make_peer_slow(fixture, 1000);
    struct peer_stream *stream = open_stream(fixture, NULL);
    send_all_that_fits(fixture->streams[0], 100, 0);
    pump(fixture);
    peer_reset(fixture->peer, stream, NGHTTP2_CANCEL);
    pump(fixture);
    assert_int_equal(fixture->streams_cancelled, 1);
    assert_int_equal(fixture->ready, 0);
    assert_int_equal(fixture->registry->stats.streams, 0);
    assert_int_equal(fixture->registry->stats.stream_bytes, 0);
    /* Between the end and its arrival, too. */
    stream = open_stream(fixture, NULL);
    send_all_that_fits(fixture->streams[1], 100, 0);
    rpc_call_end(fixture->streams[1]);
    pump(fixture);
    assert_int_equal(fixture->registry->stats.streams, 1);
    peer_reset(fixture->peer, stream, NGHTTP2_CANCEL);
    pump(fixture);
    assert_int_equal(fixture->registry->stats.streams, 0);
    assert_int_equal(fixture->streams_cancelled, 1);
    fixture_close(fixture);
}

static void streams_over_the_limit_are_refused(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(&(struct rpc_server_limits){.streams = 2});
    struct peer_stream *first = open_stream(fixture, NULL);
    open_stream(fixture, NULL);
    assert_trailers_only(open_stream(fixture, NULL), "8");
    assert_int_equal(fixture->registry->stats.calls_refused, 1);
    assert_int_equal(fixture->stream_count, 2);
    peer_reset(fixture->peer, first, NGHTTP2_CANCEL);
    pump(fixture);
    assert_false(open_stream(fixture, NULL)->ended);
    fixture_close(fixture);
}

/* A handler may have waited for something before it begins. */
static void stream_for_nobody_does_not_begin(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    struct peer_stream *stream =
        send_message(fixture, "/test.Test/Hold", BYTES_LITERAL("x"), NULL, NULL);
    pump(fixture);
    peer_reset(fixture->peer, stream, NGHTTP2_CANCEL);
    pump(fixture);
    assert_int_equal(fixture->cancelled, 1);
    assert_false(rpc_call_stream(fixture->held[0], NULL, NULL));
    fixture->held[0] = NULL; /* it is gone */
    assert_int_equal(fixture->registry->stats.calls, 0);
    fixture_close(fixture);
}

/* ---- a server that stops ---- */

static void stopping_server_sends_its_readers_on(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    make_peer_slow(fixture, 1000);
    struct peer_stream *quick = open_stream(fixture, NULL);
    struct peer_stream *slow = open_stream(fixture, NULL);
    assert_true(rpc_call_send(fixture->streams[0], BYTES_LITERAL("last")));
    send_all_that_fits(fixture->streams[1], 100, 0);
    server_streams_stop(fixture->registry, fixture->session->calls);
    pump(fixture);
    assert_status(quick, "14");
    assert_non_null(strstr(peer_header(quick, "grpc-message"), "continue on another node"));
    assert_int_equal(quick->data.len, GRPC_PREFIX_BYTES + 4); /* what was sent has arrived */
    assert_int_equal(fixture->streams_cancelled, 2);
    assert_false(slow->ended);
    /* Nobody waits long for a reader that does not read, and its status is the same. */
    look_at_the_clock(fixture, STREAM_SHUTDOWN_GRACE_MS);
    assert_status(slow, "14");
    assert_non_null(strstr(peer_header(slow, "grpc-message"), "continue on another node"));
    /* Nor does a new one begin. */
    assert_trailers_only(open_stream(fixture, NULL), "14");
    fixture_close(fixture);
}

static void handler_that_is_done_hears_of_no_stop(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    make_peer_slow(fixture, 1000);
    struct peer_stream *stream = open_stream(fixture, NULL);
    send_all_that_fits(fixture->streams[0], 100, 0);
    rpc_call_end(fixture->streams[0]);
    pump(fixture);
    server_streams_stop(fixture->registry, fixture->session->calls);
    pump(fixture);
    assert_int_equal(fixture->streams_cancelled, 0);
    open_window(fixture, stream, 1 << 20);
    assert_status(stream, "0"); /* it was over before, and all has arrived */
    fixture_close(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(messages_come_as_they_are_sent_and_then_the_status),
        cmocka_unit_test(failure_comes_after_what_was_sent),
        cmocka_unit_test(reader_sets_the_pace),
        cmocka_unit_test(message_as_large_as_the_room_gets_through),
        cmocka_unit_test(message_may_be_larger_than_the_room),
        cmocka_unit_test(window_may_open_byte_by_byte),
        cmocka_unit_test(stuck_reader_costs_other_calls_nothing),
        cmocka_unit_test(reader_that_takes_nothing_is_ended),
        cmocka_unit_test(end_that_is_not_taken_is_no_success),
        cmocka_unit_test(deadline_ends_a_stream_whatever_waits),
        cmocka_unit_test(reader_that_resets_is_forgotten),
        cmocka_unit_test(streams_over_the_limit_are_refused),
        cmocka_unit_test(stream_for_nobody_does_not_begin),
        cmocka_unit_test(stopping_server_sends_its_readers_on),
        cmocka_unit_test(handler_that_is_done_hears_of_no_stop),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
