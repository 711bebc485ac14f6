/*
 * test_streams.c - many messages from our server to our client, on real sockets: who sets the pace,
 * what it costs others, and every way in which a stream ends.
 */
#include "client_fixture.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "count_stream.h"
#include "http2_peer.h"
#include "socket_peer.h"

/* A receiver of /test.Test/Count. */
struct receiver {
    struct rpc_request *request;
    struct result result;
    size_t messages;
    size_t target;    /* for received_enough */
    size_t cancel_at; /* 0: never */
};

static void on_message(void *context, struct rpc_request *request, struct bytes message)
{
    struct receiver *receiver = context;
    char digits[32] = "";
    assert_false(receiver->result.done);
    assert_ptr_equal(request, receiver->request);
    assert_true(message.len >= 20);
    memcpy(digits, message.data + message.len - 20, 20);
    assert_int_equal(strtoull(digits, NULL, 10), receiver->messages); /* in order, none missing */
    receiver->messages++;
    if (receiver->messages == receiver->cancel_at) {
        rpc_client_cancel(request);
        assert_true(receiver->result.done);
    }
}

static void on_end(void *context, const struct rpc_outcome *outcome)
{
    struct receiver *receiver = context;
    assert_int_equal(outcome->body.len, 0);
    on_outcome(&receiver->result, outcome);
}

static void count(struct rpc_client *client, struct receiver *receiver, const char *what,
                  uint64_t deadline_ms, size_t want)
{
    *receiver = (struct receiver){.cancel_at = receiver->cancel_at};
    receiver->request = rpc_client_call_stream(client, "/test.Test/Count", bytes_of_string(what),
                                               deadline_ms, NULL, 0, on_message, on_end, receiver);
    if (want != 0) {
        rpc_client_want(receiver->request, want);
    }
}

static bool received_enough(void *context)
{
    struct receiver *receiver = context;
    return receiver->messages >= receiver->target;
}

static void wait_for_messages(uv_loop_t *loop, struct receiver *receiver, size_t target)
{
    receiver->target = target;
    run_until(loop, received_enough, receiver);
    assert_int_equal(receiver->messages, target);
}

static void echo_works(uv_loop_t *loop, struct rpc_client *client)
{
    struct result result;
    call(client, "/test.Test/Echo", BYTES_LITERAL("x"), 0, &result);
    run_until(loop, flag_is_set, &result.done);
    assert_outcome(&result, RPC_OK, false);
    buffer_free(&result.body);
}

struct streams {
    struct loop_fixture server;
    struct rpc_client *client;
    struct receiver receiver;
};

static void open_streams(struct streams *streams, const struct rpc_server_limits *limits)
{
    *streams = (struct streams){0};
    count_stream_totals = (struct count_stream_totals){0};
    loop_fixture_open(&streams->server, limits);
    streams->client = open_client(&streams->server.loop, streams->server.address, NULL);
}

static void close_streams(struct streams *streams)
{
    close_client(&streams->server.loop, streams->client);
    loop_fixture_close(&streams->server);
}

/* ---- the pace ---- */

static void all_messages_come_and_then_the_outcome(void **state)
{
    (void)state;
    static const char *const what[] = {"0 20", "1 20", "100000 20", "300 65000", "5000 1000"};
    static const size_t counts[] = {0, 1, 100000, 300, 5000};
    struct streams streams;
    open_streams(&streams, NULL);
    for (size_t i = 0; i < 5; i++) {
        count(streams.client, &streams.receiver, what[i], 0, SIZE_MAX);
        run_until(&streams.server.loop, flag_is_set, &streams.receiver.result.done);
        assert_outcome(&streams.receiver.result, RPC_OK, false);
        assert_int_equal(streams.receiver.messages, counts[i]);
    }
    assert_int_equal(count_stream_totals.ended, 5);
    assert_int_equal(rpc_server_stats(streams.server.server).streams, 0);
    close_streams(&streams);
}

static void receiver_sets_the_pace(void **state)
{
    (void)state;
    struct streams streams;
    open_streams(&streams, NULL);
    uv_loop_t *loop = &streams.server.loop;
    count(streams.client, &streams.receiver, "10000 1000", 0, 0);
    run_for(loop, 50);
    assert_int_equal(streams.receiver.messages, 0);
    /* What the server is ahead by: the client's window, and its own room. */
    size_t ahead = (LIMIT_WINDOW_BYTES_PER_STREAM + LIMIT_STREAM_BYTES) / 1005 + 1;
    assert_true(count_stream_totals.sent > 0 && count_stream_totals.sent <= ahead);
    for (size_t i = 1; i <= 50; i++) {
        rpc_client_want(streams.receiver.request, 1);
        assert_int_equal(streams.receiver.messages, i - 1); /* never from within */
        wait_for_messages(loop, &streams.receiver, i);
    }
    echo_works(loop, streams.client); /* the same connection */
    rpc_client_want(streams.receiver.request, 5000);
    wait_for_messages(loop, &streams.receiver, 5050);
    run_for(loop, 20);
    assert_int_equal(streams.receiver.messages, 5050);
    assert_true(count_stream_totals.sent <= 5050 + ahead);
    rpc_client_want(streams.receiver.request, 10000);
    run_until(loop, flag_is_set, &streams.receiver.result.done);
    assert_outcome(&streams.receiver.result, RPC_OK, false);
    assert_int_equal(streams.receiver.messages, 10000);
    close_streams(&streams);
}

static void outcome_waits_for_the_last_message(void **state)
{
    (void)state;
    struct streams streams;
    open_streams(&streams, NULL);
    uv_loop_t *loop = &streams.server.loop;
    for (int way = 0; way < 3; way++) {
        count(streams.client, &streams.receiver, "3 100", 0, 0);
        echo_works(loop, streams.client);
        rpc_client_want(streams.receiver.request, 2);
        wait_for_messages(loop, &streams.receiver, 2);
        echo_works(loop, streams.client);
        assert_false(streams.receiver.result.done);
        assert_int_equal(rpc_server_stats(streams.server.server).streams, 0); /* it is done */
        if (way == 0) {
            rpc_client_want(streams.receiver.request, 1);
            run_until(loop, flag_is_set, &streams.receiver.result.done);
            assert_outcome(&streams.receiver.result, RPC_OK, false);
            assert_int_equal(streams.receiver.messages, 3);
        } else if (way == 1) {
            rpc_client_cancel(streams.receiver.request);
            assert_outcome(&streams.receiver.result, RPC_CANCELLED, false);
        }
    }
    close_client(loop, streams.client); /* the third way */
    assert_outcome(&streams.receiver.result, RPC_CANCELLED, false);
    loop_fixture_close(&streams.server);
}

static void many_streams_and_calls_share_a_connection(void **state)
{
    (void)state;
    enum { COUNT = 200 };
    struct streams streams;
    open_streams(&streams, NULL);
    uv_loop_t *loop = &streams.server.loop;
    struct receiver *receivers = memory_zalloc(COUNT * sizeof *receivers);
    for (size_t i = 0; i < COUNT; i++) { /* every other one is not read for now */
        count(streams.client, &receivers[i], "2000 200", 0, i % 2 == 0 ? SIZE_MAX : 0);
    }
    for (size_t i = 0; i < COUNT; i += 2) {
        echo_works(loop, streams.client);
        run_until(loop, flag_is_set, &receivers[i].result.done);
    }
    for (size_t i = 1; i < COUNT; i += 2) {
        assert_int_equal(receivers[i].messages, 0);
        rpc_client_want(receivers[i].request, SIZE_MAX);
    }
    for (size_t i = 0; i < COUNT; i++) {
        run_until(loop, flag_is_set, &receivers[i].result.done);
        assert_outcome(&receivers[i].result, RPC_OK, false);
        assert_int_equal(receivers[i].messages, 2000);
    }
    free(receivers);
    close_streams(&streams);
}

/* ---- ends ---- */

static bool cancelled_one(void *context)
{
    (void)context;
    return count_stream_totals.cancelled == 1;
}

static void receiver_may_have_had_enough(void **state)
{
    (void)state;
    struct streams streams;
    open_streams(&streams, NULL);
    uv_loop_t *loop = &streams.server.loop;
    streams.receiver.cancel_at = 7; /* within on_message, more lies after it */
    count(streams.client, &streams.receiver, "1000000 100", 0, SIZE_MAX);
    run_until(loop, flag_is_set, &streams.receiver.result.done);
    assert_outcome(&streams.receiver.result, RPC_CANCELLED, false);
    run_until(loop, cancelled_one, NULL);
    assert_int_equal(streams.receiver.messages, 7);
    /* The same where messages have waited. */
    count(streams.client, &streams.receiver, "1000 100", 0, 0);
    echo_works(loop, streams.client);
    rpc_client_want(streams.receiver.request, 10);
    run_until(loop, flag_is_set, &streams.receiver.result.done);
    assert_int_equal(streams.receiver.messages, 7);
    echo_works(loop, streams.client);
    close_streams(&streams);
}

static void deadline_holds_for_streams(void **state)
{
    (void)state;
    struct streams streams;
    open_streams(&streams, NULL);
    uv_loop_t *loop = &streams.server.loop;
    count(streams.client, &streams.receiver, "1000000 1000", uv_now(loop) + 50, 1);
    run_until(loop, flag_is_set, &streams.receiver.result.done);
    assert_outcome(&streams.receiver.result, RPC_DEADLINE_EXCEEDED, false);
    run_until(loop, cancelled_one, NULL);
    close_streams(&streams);
}

static void assert_sent_on(const struct receiver *receiver)
{
    assert_outcome(&receiver->result, RPC_UNAVAILABLE, false);
    assert_true(receiver->result.answered);
    assert_non_null(strstr(receiver->result.message, "continue on another node"));
}

static void draining_server_ends_its_streams(void **state)
{
    (void)state;
    struct streams streams;
    open_streams(&streams, NULL);
    uv_loop_t *loop = &streams.server.loop;
    struct receiver stuck = {0};
    count(streams.client, &stuck, "1000000 1000", 0, 1);
    count(streams.client, &streams.receiver, "1000000 1000", 0, SIZE_MAX);
    streams.receiver.target = 100;
    run_until(loop, received_enough, &streams.receiver);
    uint64_t began_ms = uv_now(loop);
    rpc_server_drain(streams.server.server, set_flag, &streams.server.drained);
    run_until(loop, flag_is_set, &streams.receiver.result.done);
    assert_sent_on(&streams.receiver);
    run_until(loop, flag_is_set, &streams.server.drained); /* whoever does not read */
    assert_true(uv_now(loop) - began_ms < 5000);
    assert_int_equal(count_stream_totals.cancelled, 2);
    assert_int_equal(stuck.messages, 1);
    rpc_client_want(stuck.request, SIZE_MAX); /* it has more to read, and then hears the same */
    run_until(loop, flag_is_set, &stuck.result.done);
    assert_sent_on(&stuck);
    close_streams(&streams);
}

static void closed_server_says_so_too(void **state)
{
    (void)state;
    struct streams streams;
    open_streams(&streams, NULL);
    uv_loop_t *loop = &streams.server.loop;
    count(streams.client, &streams.receiver, "1000000 20", 0, SIZE_MAX);
    streams.receiver.target = 1;
    run_until(loop, received_enough, &streams.receiver);
    rpc_server_close(streams.server.server, set_flag, &streams.server.server_closed);
    streams.server.server = NULL;
    assert_int_equal(count_stream_totals.cancelled, 1);
    run_until(loop, flag_is_set, &streams.receiver.result.done);
    assert_sent_on(&streams.receiver);
    run_until(loop, flag_is_set, &streams.server.server_closed);
    close_streams(&streams);
}

/* ---- readers that are no friends ---- */

/* Asks for a stream with windows for all of it; what comes is left to the test. */
static void ask(struct streams *streams, struct socket_peer *socket, const char *path,
                struct bytes message)
{
    struct peer *peer = peer_new(INT32_MAX, true);
    struct buffer bytes = {0};
    nghttp2_submit_window_update(peer->h2, NGHTTP2_FLAG_NONE, 0, 1 << 30);
    frame_message(&bytes, message);
    peer_send_request(peer, &(struct peer_request){.path = path, .body = buffer_bytes(&bytes)});
    buffer_clear(&bytes);
    peer_output(peer, &bytes);
    socket_peer_connect(socket, &streams->server.loop, rpc_server_port(streams->server.server));
    socket_peer_send(socket, buffer_bytes(&bytes));
    buffer_free(&bytes);
    peer_free(peer);
}

static void ask_and_not_read(struct streams *streams, struct socket_peer *socket)
{
    ask(streams, socket, "/test.Test/Count", BYTES_LITERAL("1000000 1000"));
    socket_peer_read(socket, false);
}

static void reader_with_a_full_socket_is_cut(void **state)
{
    (void)state;
    struct streams streams;
    open_streams(&streams, &(struct rpc_server_limits){.stall_timeout_ms = 300});
    uv_loop_t *loop = &streams.server.loop;
    struct socket_peer socket;
    ask_and_not_read(&streams, &socket);
    run_until(loop, cancelled_one, NULL);
    /* 1 GB was asked for: what the kernel takes for a socket has gone, and little besides. */
    assert_true(count_stream_totals.sent < 20000);
    assert_int_equal(rpc_server_stats(streams.server.server).stream_bytes, 0);
    count(streams.client, &streams.receiver, "1000 1000", 0, SIZE_MAX);
    run_until(loop, flag_is_set, &streams.receiver.result.done);
    assert_outcome(&streams.receiver.result, RPC_OK, false);
    socket_peer_close(&socket);
    close_streams(&streams);
}

static bool no_streams(void *context)
{
    struct streams *streams = context;
    return rpc_server_stats(streams->server.server).streams == 0;
}

/* Nothing is sent on the stream for hours, and its reader's machine is gone: nobody tells. */
static void reader_that_falls_silent_is_cut(void **state)
{
    (void)state;
    struct streams streams;
    struct socket_peer socket;
    open_streams(&streams, &(struct rpc_server_limits){.silence_ms = 100});
    ask(&streams, &socket, "/grpc.health.v1.Health/Watch", BYTES_LITERAL(""));
    while (no_streams(&streams)) {
        uv_run(&streams.server.loop, UV_RUN_ONCE);
    }
    run_until(&streams.server.loop, no_streams, &streams); /* it takes what comes, PING too */
    assert_non_null(strstr(streams.server.notice, "stopped responding"));
    socket_peer_close(&socket);
    close_streams(&streams);
}

static void reader_that_dies_is_forgotten(void **state)
{
    (void)state;
    struct streams streams;
    struct socket_peer socket;
    open_streams(&streams, NULL);
    ask_and_not_read(&streams, &socket);
    run_for(&streams.server.loop, 10);
    socket_peer_reset(&socket);
    run_until(&streams.server.loop, cancelled_one, NULL);
    socket_peer_close(&socket);
    close_streams(&streams);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_messages_come_and_then_the_outcome),
        cmocka_unit_test(receiver_sets_the_pace),
        cmocka_unit_test(outcome_waits_for_the_last_message),
        cmocka_unit_test(many_streams_and_calls_share_a_connection),
        cmocka_unit_test(receiver_may_have_had_enough),
        cmocka_unit_test(deadline_holds_for_streams),
        cmocka_unit_test(draining_server_ends_its_streams),
        cmocka_unit_test(closed_server_says_so_too),
        cmocka_unit_test(reader_with_a_full_socket_is_cut),
        cmocka_unit_test(reader_that_falls_silent_is_cut),
        cmocka_unit_test(reader_that_dies_is_forgotten),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
