/*
 * test_call_intake.c - calls that take many messages, without a socket: clients that are quick,
 * greedy, wrong, stuck or gone, and what each costs.
 */
#include "cmocka_all.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "server/server_stream.h"
#include "session_fixture.h"

static struct peer_stream *begin(struct fixture *fixture, const char *timeout)
{
    struct peer_stream *stream = send_raw(
        fixture,
        (struct peer_request){.path = "/test.Test/Listen",
                              .keep_open = true,
                              .extra = {timeout != NULL ? "grpc-timeout" : NULL, timeout}});
    assert_non_null(fixture->listening); /* it has not said a word yet */
    return stream;
}

static void say(struct fixture *fixture, struct peer_stream *stream, const char *text, bool is_last)
{
    struct buffer body = {0};
    frame_message(&body, bytes_of_string(text));
    peer_send_more(fixture->peer, stream, buffer_bytes(&body), is_last);
    pump(fixture);
    buffer_free(&body);
}

static void say_raw(struct fixture *fixture, struct peer_stream *stream, struct bytes raw,
                    bool is_last)
{
    peer_send_more(fixture->peer, stream, raw, is_last);
    pump(fixture);
}

static void assert_heard(const struct fixture *fixture, const char *text)
{
    assert_int_equal(fixture->heard.len, strlen(text));
    assert_memory_equal(fixture->heard.data, text, fixture->heard.len);
}

static void answer(struct fixture *fixture, const char *text)
{
    rpc_call_reply(fixture->listening, bytes_of_string(text));
    fixture->listening = NULL;
    pump(fixture);
}

static void look_at_the_clock(struct fixture *fixture, uint64_t later_ms)
{
    fixture->registry->now_ms += later_ms;
    call_registry_expire(fixture->registry);
    pump(fixture);
}

/* ---- clients that do as they should ---- */

static void messages_come_one_by_one_and_then_the_end(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    fixture->wants_first = 10;
    struct peer_stream *stream = begin(fixture, NULL);
    assert_int_equal(fixture->registry->stats.streams, 1);
    assert_int_equal(fixture->registry->stats.calls, 0);
    say(fixture, stream, "one", false);
    assert_heard(fixture, "one|");
    say(fixture, stream, "", false);
    say(fixture, stream, "three", true);
    assert_heard(fixture, "one||three|.");
    assert_false(stream->ended);
    answer(fixture, "heard");
    assert_reply(stream, BYTES_LITERAL("heard"));
    assert_int_equal(fixture->listeners_cancelled, 0);
    fixture_close(fixture);
}

static void pieces_may_be_of_any_size(void **state)
{
    (void)state;
    static const char *const texts[] = {"a", "", "somewhat longer", "", "b"};
    for (size_t part = 1; part < 40; part++) {
        struct fixture *fixture = fixture_open(NULL);
        fixture->wants_first = 1;
        fixture->wants_on = true;
        struct buffer body = {0};
        for (size_t i = 0; i < 5; i++) {
            frame_message(&body, bytes_of_string(texts[i]));
        }
        struct peer_stream *stream =
            peer_send_request(fixture->peer, &(struct peer_request){.path = "/test.Test/Listen",
                                                                    .body = buffer_bytes(&body),
                                                                    .body_part = part % 7});
        assert_true(pump_in_parts(fixture, part));
        assert_heard(fixture, "a||somewhat longer||b|.");
        answer(fixture, "x");
        assert_reply(stream, BYTES_LITERAL("x"));
        buffer_free(&body);
        fixture_close(fixture);
    }
}

static void client_may_have_nothing_to_say(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    struct peer_stream *stream =
        send_raw(fixture, (struct peer_request){.path = "/test.Test/Listen", .no_body = true});
    assert_heard(fixture, ".");
    answer(fixture, "nothing");
    assert_reply(stream, BYTES_LITERAL("nothing"));
    fixture_close(fixture);
}

static void answer_may_come_before_the_end(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    fixture->wants_first = 10;
    struct peer_stream *stream = begin(fixture, NULL);
    say(fixture, stream, "one", false);
    fixture->answer = fixture->listening;
    say(fixture, stream, "enough", false);
    assert_reply(stream, BYTES_LITERAL("enough"));
    assert_true(stream->closed); /* it need not send the rest */
    assert_int_equal(stream->error_code, NGHTTP2_NO_ERROR);
    assert_heard(fixture, "one|enough|");
    assert_int_equal(fixture->listeners_cancelled, 0);
    fixture_close(fixture);
}

/* ---- the handler's pace ---- */

static void handler_sets_the_pace(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    struct peer_stream *stream = begin(fixture, NULL);
    say(fixture, stream, "one", false);
    say(fixture, stream, "two", false);
    say(fixture, stream, "three", true);
    assert_heard(fixture, "");
    rpc_call_want(fixture->listening, 1);
    assert_heard(fixture, ""); /* never from within */
    pump(fixture);
    assert_heard(fixture, "one|");
    rpc_call_want(fixture->listening, 1);
    rpc_call_want(fixture->listening, 1);
    pump(fixture);
    assert_heard(fixture, "one|two|three|."); /* the end is no message, and comes unasked */
    answer(fixture, "x");
    assert_reply(stream, BYTES_LITERAL("x"));
    fixture_close(fixture);
}

/* What waits for a handler is one window at most, whatever the client would like to send; and
 * others on the connection get on. */
static void greedy_client_is_held_up(void **state)
{
    (void)state;
    enum { MESSAGES = 5000, SIZE = 1000 };
    struct fixture *fixture = fixture_open(NULL);
    struct peer_stream *stream = begin(fixture, NULL);
    struct buffer body = {0};
    char text[SIZE + 1];
    for (int i = 0; i < MESSAGES; i++) {
        snprintf(text, sizeof text, "%0*d", SIZE, i);
        frame_message(&body, bytes_of_string(text));
    }
    say_raw(fixture, stream, buffer_bytes(&body), true);
    size_t held = fixture->registry->stats.call_bytes;
    assert_in_range(held, LIMIT_WINDOW_BYTES_PER_STREAM / 2, LIMIT_WINDOW_BYTES_PER_STREAM + 2000);
    struct peer_stream *other =
        send_message(fixture, "/test.Test/Echo", BYTES_LITERAL("x"), NULL, NULL);
    pump(fixture);
    assert_reply(other, BYTES_LITERAL("x"));
    fixture->wants_on = true;
    rpc_call_want(fixture->listening, 1);
    pump(fixture);
    assert_int_equal(fixture->heard.len, MESSAGES * (SIZE + 1) + 1);
    for (int i = 0; i < MESSAGES; i++) {
        const char *message = (const char *)fixture->heard.data + (size_t)i * (SIZE + 1);
        assert_int_equal(strtol(message + SIZE - 10, NULL, 10), i);
    }
    answer(fixture, "x");
    buffer_free(&body);
    fixture_close(fixture);
}

static void message_may_be_larger_than_the_window(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    struct buffer large = {0};
    struct buffer body = {0};
    memset(buffer_reserve(&large, LIMIT_MESSAGE_BYTES), 'L', LIMIT_MESSAGE_BYTES);
    large.len = LIMIT_MESSAGE_BYTES;
    frame_message(&body, buffer_bytes(&large));
    struct peer_stream *stream = begin(fixture, NULL);
    say_raw(fixture, stream, buffer_bytes(&body), false); /* some waits before it is wanted */
    rpc_call_want(fixture->listening, 1);
    pump(fixture);
    assert_int_equal(fixture->heard.len, LIMIT_MESSAGE_BYTES + 1);
    say(fixture, stream, "and on", true);
    rpc_call_want(fixture->listening, 1);
    pump(fixture);
    assert_int_equal(fixture->heard.len, LIMIT_MESSAGE_BYTES + 9);
    answer(fixture, "x");
    buffer_free(&large);
    buffer_free(&body);
    fixture_close(fixture);
}

/* ---- clients that don't ---- */

static void broken_message_ends_the_call(void **state)
{
    (void)state;
    static const struct {
        const char *raw;
        size_t len;
        const char *status;
        const char *words;
    } cases[] = {
        {"\2\0\0\0\1x", 6, "13", "compression flag"},
        {"\1\0\0\0\1x", 6, "13", "compressed"},
        {"\0\1\0\0\0", 5, "8", "maximum: 1000"},
        {"\0\0\0\0\5cut", 8, "13", "truncated"},
        {"\0\0\0", 3, "13", "truncated"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct fixture *fixture = fixture_open(&(struct rpc_server_limits){.message_bytes = 1000});
        fixture->wants_first = 10;
        struct peer_stream *stream = begin(fixture, NULL);
        say(fixture, stream, "good", false);
        say_raw(fixture, stream, bytes_of(cases[i].raw, cases[i].len), true);
        assert_trailers_only(stream, cases[i].status);
        assert_non_null(strstr(peer_header(stream, "grpc-message"), cases[i].words));
        assert_heard(fixture, "good|");
        assert_int_equal(fixture->listeners_cancelled, 1);
        fixture_close(fixture);
    }
}

static void silence_between_messages_is_no_fault(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    fixture->wants_first = 10;
    struct peer_stream *stream = begin(fixture, NULL);
    say(fixture, stream, "one", false);
    for (int i = 0; i < 10; i++) {
        look_at_the_clock(fixture, LIMIT_STALL_MS);
    }
    say_raw(fixture, stream, bytes_of("\0\0\0\0\3t", 6), false);
    look_at_the_clock(fixture, LIMIT_STALL_MS - 1);
    say_raw(fixture, stream, BYTES_LITERAL("w"), false);
    look_at_the_clock(fixture, LIMIT_STALL_MS - 1);
    assert_false(stream->ended);
    say_raw(fixture, stream, BYTES_LITERAL("o"), false);
    assert_heard(fixture, "one|two|");
    look_at_the_clock(fixture, 10 * LIMIT_STALL_MS);
    assert_false(stream->ended);
    say_raw(fixture, stream, bytes_of("\0\0", 2), false);
    look_at_the_clock(fixture, LIMIT_STALL_MS);
    assert_trailers_only(stream, "10");
    assert_non_null(
        strstr(peer_header(stream, "grpc-message"), "waiting for the rest of a message"));
    assert_int_equal(fixture->listeners_cancelled, 1);
    fixture_close(fixture);
}

/* It is the handler that does not take the message, and not the client that does not send it. */
static void client_is_not_blamed_for_a_slow_handler(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    struct peer_stream *stream = begin(fixture, NULL);
    say_raw(fixture, stream, bytes_of("\0\0\0\0\3t", 6), false);
    look_at_the_clock(fixture, 10 * LIMIT_STALL_MS);
    rpc_call_want(fixture->listening, 1);
    pump(fixture);
    look_at_the_clock(fixture, LIMIT_STALL_MS - 1);
    assert_false(stream->ended);
    say_raw(fixture, stream, BYTES_LITERAL("wo"), true);
    assert_heard(fixture, "two|.");
    answer(fixture, "x");
    assert_reply(stream, BYTES_LITERAL("x"));
    fixture_close(fixture);
}

static void deadline_and_reset_are_told(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    struct peer_stream *late = begin(fixture, "500m");
    say(fixture, late, "not wanted", false);
    look_at_the_clock(fixture, 500);
    assert_trailers_only(late, "4");
    assert_int_equal(fixture->listeners_cancelled, 1);
    struct peer_stream *gone = begin(fixture, NULL);
    say(fixture, gone, "not wanted", false);
    peer_reset(fixture->peer, gone, NGHTTP2_CANCEL);
    pump(fixture);
    assert_int_equal(fixture->listeners_cancelled, 2);
    assert_heard(fixture, "");
    fixture_close(fixture);
}

/* ---- the server's bounds ---- */

static void streams_and_bytes_over_the_limit_are_refused(void **state)
{
    (void)state;
    struct fixture *fixture =
        fixture_open(&(struct rpc_server_limits){.streams = 1, .call_bytes = 20000});
    struct peer_stream *first = begin(fixture, NULL);
    struct peer_stream *second =
        send_raw(fixture, (struct peer_request){.path = "/test.Test/Listen", .keep_open = true});
    assert_trailers_only(second, "8");
    assert_non_null(strstr(peer_header(second, "grpc-message"), "1 streams"));
    char text[15001];
    snprintf(text, sizeof text, "%015000d", 1);
    say(fixture, first, text, false);
    assert_false(first->ended);
    say(fixture, first, text, false);
    assert_trailers_only(first, "8");
    assert_non_null(strstr(peer_header(first, "grpc-message"), "memory limit"));
    assert_int_equal(fixture->registry->stats.calls_refused, 2);
    fixture_close(fixture);
}

static void stopping_server_ends_what_is_not_whole(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    struct peer_stream *whole = begin(fixture, NULL);
    struct rpc_call *working = fixture->listening;
    say_raw(fixture, whole, (struct bytes){NULL, 0}, true);
    struct peer_stream *open = begin(fixture, NULL);
    server_streams_stop(fixture->registry, fixture->session->calls);
    pump(fixture);
    assert_trailers_only(open, "14");
    assert_non_null(strstr(peer_header(open, "grpc-message"), "continue on another node"));
    assert_int_equal(fixture->listeners_cancelled, 1);
    rpc_call_reply(working, BYTES_LITERAL("done"));
    pump(fixture);
    assert_reply(whole, BYTES_LITERAL("done"));
    struct peer_stream *late =
        send_raw(fixture, (struct peer_request){.path = "/test.Test/Listen", .keep_open = true});
    assert_trailers_only(late, "14");
    fixture_close(fixture);
}

/* Its turn comes while it has a message in its hands. */
static void handler_may_stop_the_server(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    struct peer_stream *stream = begin(fixture, NULL);
    say(fixture, stream, "one", false);
    say(fixture, stream, "two", false);
    say(fixture, stream, "three", true);
    fixture->stops = true;
    rpc_call_want(fixture->listening, 3);
    pump(fixture);
    assert_heard(fixture, "one|two|three|.");
    answer(fixture, "x");
    assert_reply(stream, BYTES_LITERAL("x"));
    fixture_close(fixture);
}

/* ---- both ways ---- */

static void nothing(void *context, struct rpc_call *call)
{
    (void)context;
    (void)call;
}

static void answers_and_requests_cross(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    fixture->wants_first = 10;
    struct buffer expected = {0};
    struct peer_stream *stream = begin(fixture, NULL);
    assert_true(rpc_call_stream(fixture->listening, nothing, NULL));
    assert_int_equal(fixture->registry->stats.streams, 1);
    static const char *const texts[] = {"one", "two", "three"};
    for (size_t i = 0; i < 3; i++) {
        say(fixture, stream, texts[i], false);
        assert_true(rpc_call_send(fixture->listening, bytes_of_string(texts[i])));
        frame_message(&expected, bytes_of_string(texts[i]));
        pump(fixture);
        assert_true(bytes_equal(buffer_bytes(&stream->data), buffer_bytes(&expected)));
    }
    say(fixture, stream, "four", true);
    assert_heard(fixture, "one|two|three|four|.");
    assert_false(stream->ended);
    rpc_call_end(fixture->listening);
    pump(fixture);
    assert_status(stream, "0");
    buffer_free(&expected);
    fixture_close(fixture);
}

static void fault_comes_after_the_answers(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_open(NULL);
    fixture->wants_first = 10;
    struct peer_stream *stream = begin(fixture, NULL);
    assert_true(rpc_call_stream(fixture->listening, nothing, NULL));
    assert_true(rpc_call_send(fixture->listening, BYTES_LITERAL("before")));
    say_raw(fixture, stream, bytes_of("\7\0\0\0\0", 5), false);
    assert_status(stream, "13");
    assert_int_equal(stream->data.len, GRPC_PREFIX_BYTES + 6);
    assert_int_equal(fixture->listeners_cancelled, 1);
    fixture_close(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(messages_come_one_by_one_and_then_the_end),
        cmocka_unit_test(pieces_may_be_of_any_size),
        cmocka_unit_test(client_may_have_nothing_to_say),
        cmocka_unit_test(answer_may_come_before_the_end),
        cmocka_unit_test(handler_sets_the_pace),
        cmocka_unit_test(greedy_client_is_held_up),
        cmocka_unit_test(message_may_be_larger_than_the_window),
        cmocka_unit_test(broken_message_ends_the_call),
        cmocka_unit_test(silence_between_messages_is_no_fault),
        cmocka_unit_test(client_is_not_blamed_for_a_slow_handler),
        cmocka_unit_test(deadline_and_reset_are_told),
        cmocka_unit_test(streams_and_bytes_over_the_limit_are_refused),
        cmocka_unit_test(stopping_server_ends_what_is_not_whole),
        cmocka_unit_test(handler_may_stop_the_server),
        cmocka_unit_test(answers_and_requests_cross),
        cmocka_unit_test(fault_comes_after_the_answers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
