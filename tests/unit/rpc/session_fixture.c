/*
 * session_fixture.c - the session under test with its methods: /test.Test/Echo, Take (replies by
 * rpc_call_reply_take), Fail, Hold (does not answer by itself), Stream (sends what the test sends),
 * Listen (takes many messages, as the test wants them, and writes them down).
 */
#include "cmocka_all.h"

#include <stdlib.h>

#include "server/server_stream.h"
#include "session_fixture.h"

/* And a failure has a detail. */
static void set_trailer(struct rpc_call *call)
{
    const char *trailer = rpc_call_metadata(call, "echo-trailer");
    if (trailer != NULL) {
        rpc_call_set_trailer(call, "echo-trailer", trailer);
        rpc_call_add_detail(call, "test.Detail", bytes_of("\xff\0\1", 3));
    }
}

static void on_echo(void *context, struct rpc_call *call, struct bytes message)
{
    struct fixture *fixture = context;
    fixture->echoed++;
    fixture->message_bytes = message.len;
    const char *echo = rpc_call_metadata(call, "echo-header");
    if (echo != NULL) {
        rpc_call_set_metadata(call, "echo-header", echo);
    }
    set_trailer(call);
    rpc_call_reply(call, message);
}

static void on_take(void *context, struct rpc_call *call, struct bytes message)
{
    (void)context;
    struct buffer reply = {0};
    buffer_append_bytes(&reply, message);
    rpc_call_reply_take(call, &reply);
    assert_null(reply.data);
}

static void on_fail(void *context, struct rpc_call *call, struct bytes message)
{
    (void)context;
    struct buffer copy = {0};
    buffer_append_bytes(&copy, message);
    rpc_call_set_metadata(call, "holdfast-leader", "10.0.0.7:7070");
    set_trailer(call);
    rpc_call_fail(call, RPC_UNAVAILABLE, "%.*s", (int)message.len, (const char *)message.data);
    /* The call is over, and yet the message is there until the handler returns. */
    assert_true(bytes_equal(message, buffer_bytes(&copy)));
    buffer_free(&copy);
}

static void on_cancelled(void *context, struct rpc_call *call)
{
    struct fixture *fixture = context;
    fixture->cancelled++;
    if (fixture->answer_when_cancelled) {
        for (size_t i = 0; i < fixture->held_count; i++) {
            if (fixture->held[i] == call) {
                fixture->held[i] = NULL;
            }
        }
        rpc_call_fail(call, RPC_CANCELLED, "as you wish");
    }
}

static void on_hold(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    struct fixture *fixture = context;
    assert_true(fixture->held_count < 64);
    fixture->held[fixture->held_count] = call;
    fixture->held_count++;
    rpc_call_set_cancelled(call, on_cancelled, fixture);
}

static void on_ready(void *context, struct rpc_call *call)
{
    (void)call;
    struct fixture *fixture = context;
    fixture->ready++;
}

static void on_stream_cancelled(void *context, struct rpc_call *call)
{
    struct fixture *fixture = context;
    fixture->streams_cancelled++;
    for (size_t i = 0; i < fixture->stream_count; i++) {
        if (fixture->streams[i] == call) {
            fixture->streams[i] = NULL;
        }
    }
    assert_false(rpc_call_send(call, BYTES_LITERAL("nobody reads this")));
    rpc_call_end(call);
}

static void on_stream(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    struct fixture *fixture = context;
    assert_true(fixture->stream_count < 64);
    rpc_call_set_metadata(call, "x-begins", "yes");
    if (rpc_call_stream(call, on_ready, fixture)) {
        rpc_call_set_cancelled(call, on_stream_cancelled, fixture);
        fixture->streams[fixture->stream_count] = call;
        fixture->stream_count++;
    }
}

static void on_heard(void *context, struct rpc_call *call, struct bytes message)
{
    struct fixture *fixture = context;
    buffer_append_bytes(&fixture->heard, message);
    buffer_append(&fixture->heard, "|", 1);
    if (fixture->stops) { /* as rpc_server_close does */
        fixture->stops = false;
        server_streams_stop(fixture->registry, fixture->session->calls);
        while (stream_task_run_next(fixture->registry)) {
        }
    }
    if (fixture->answer == call) {
        fixture->answer = NULL;
        fixture->listening = NULL;
        rpc_call_reply(call, message);
        assert_true(message.len == 0 || message.data[0] != 0); /* it is there until we return */
    } else if (fixture->wants_on) {
        rpc_call_want(call, 1);
    }
}

static void on_all_heard(void *context, struct rpc_call *call)
{
    (void)call;
    struct fixture *fixture = context;
    buffer_append(&fixture->heard, ".", 1);
}

static void on_listening_cancelled(void *context, struct rpc_call *call)
{
    struct fixture *fixture = context;
    fixture->listeners_cancelled++;
    fixture->listening = NULL;
    rpc_call_want(call, 1); /* of which nothing comes */
    rpc_call_fail(call, RPC_CANCELLED, "nobody waits");
}

static void on_listen(void *context, struct rpc_call *call, struct bytes message)
{
    struct fixture *fixture = context;
    assert_int_equal(message.len, 0);
    fixture->listening = call;
    rpc_call_receive(call, on_heard, on_all_heard, fixture);
    rpc_call_set_cancelled(call, on_listening_cancelled, fixture);
    rpc_call_want(call, fixture->wants_first);
}

static void wake(void *owner)
{
    (void)owner;
}

struct fixture *fixture_open(const struct rpc_server_limits *limits)
{
    struct fixture *fixture = memory_zalloc(sizeof *fixture);
    static const struct rpc_method methods[] = {
        {.path = "/test.Test/Echo", .handler = on_echo},
        {.path = "/test.Test/Take", .handler = on_take},
        {.path = "/test.Test/Fail", .handler = on_fail},
        {.path = "/test.Test/Hold", .handler = on_hold},
        {.path = "/test.Test/Stream", .handler = on_stream},
        {.path = "/test.Test/Listen", .handler = on_listen, .client_streaming = true},
    };
    struct rpc_server_config config = {
        .methods = methods, .method_count = 6, .name = "7", .context = fixture};
    if (limits != NULL) {
        config.limits = *limits;
    }
    fixture->registry = call_registry_new(&config, 0);
    fixture->registry->now_ms = 1000000;
    fixture->session = http2_server_session_new(fixture->registry, wake, NULL);
    fixture->peer = peer_new(0, false);
    return fixture;
}

bool pump_in_parts(struct fixture *fixture, size_t part)
{
    struct error error;
    struct buffer wire = {0};
    bool fine = true;
    for (bool moved = true; moved && fine;) {
        moved = false;
        buffer_clear(&wire);
        peer_output(fixture->peer, &wire);
        for (size_t at = 0; at < wire.len && fine;) {
            size_t len = part != 0 && wire.len - at > part ? part : wire.len - at;
            fine = server_session_receive(fixture->session, bytes_of(wire.data + at, len), &error);
            at += len;
            moved = true;
        }
        while (fine && stream_task_run_next(fixture->registry)) {
        }
        buffer_clear(&wire);
        fine = fine && server_session_gather(fixture->session, &wire, 256u << 10, &error);
        if (fine && wire.len != 0) {
            moved = true;
            assert_true(peer_input(fixture->peer, buffer_bytes(&wire)));
        }
    }
    buffer_free(&wire);
    if (fine) {
        server_session_end_flush(fixture->session);
    }
    return fine;
}

void pump(struct fixture *fixture)
{
    assert_true(pump_in_parts(fixture, 0));
}

void fixture_close(struct fixture *fixture)
{
    peer_free(fixture->peer);
    if (fixture->session != NULL) {
        server_session_free(fixture->session);
    }
    for (size_t i = 0; i < fixture->held_count; i++) {
        if (fixture->held[i] != NULL) {
            rpc_call_reply(fixture->held[i], BYTES_LITERAL("too late"));
        }
    }
    assert_int_equal(fixture->registry->stats.calls, 0);
    assert_int_equal(fixture->registry->stats.call_bytes, 0);
    assert_int_equal(fixture->registry->stats.streams, 0);
    assert_int_equal(fixture->registry->stats.stream_bytes, 0);
    assert_int_equal(fixture->registry->references, 1);
    call_registry_unref(fixture->registry);
    buffer_free(&fixture->heard);
    free(fixture);
}

struct peer_stream *send_message(struct fixture *fixture, const char *path, struct bytes message,
                                 const char *name, const char *value)
{
    struct buffer body = {0};
    frame_message(&body, message);
    struct peer_request request = {.path = path, .body = buffer_bytes(&body)};
    request.extra[0] = name;
    request.extra[1] = value;
    struct peer_stream *stream = peer_send_request(fixture->peer, &request);
    buffer_free(&body);
    return stream;
}

struct peer_stream *send_raw(struct fixture *fixture, struct peer_request request)
{
    struct peer_stream *stream = peer_send_request(fixture->peer, &request);
    pump(fixture);
    return stream;
}

void assert_status(const struct peer_stream *stream, const char *grpc_status)
{
    assert_true(stream->ended);
    assert_string_equal(peer_header(stream, ":status"), "200");
    assert_string_equal(peer_header(stream, "content-type"), "application/grpc");
    assert_string_equal(peer_header(stream, "grpc-status"), grpc_status);
}

void assert_trailers_only(const struct peer_stream *stream, const char *grpc_status)
{
    assert_status(stream, grpc_status);
    assert_int_equal(stream->headers_frames, 1);
    assert_string_equal(peer_header(stream, "holdfast-node"), "7"); /* each failure is marked */
    assert_int_equal(stream->data_frames, 0);
    assert_true(stream->closed);
    assert_int_equal(stream->error_code, NGHTTP2_NO_ERROR);
}

void assert_reply(const struct peer_stream *stream, struct bytes message)
{
    assert_status(stream, "0");
    assert_int_equal(stream->headers_frames, 2);
    struct buffer expected = {0};
    frame_message(&expected, message);
    assert_true(bytes_equal(buffer_bytes(&stream->data), buffer_bytes(&expected)));
    buffer_free(&expected);
}
