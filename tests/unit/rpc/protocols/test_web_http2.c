/*
 * test_web_http2.c - JSON over HTTP/2, beside gRPC on one connection: what differs from HTTP/1.1 is
 * how bodies and failures leave. What they say is tested in test_web_face.c.
 */
#include "cmocka_all.h"

#include <stdlib.h>

#include "base/limits.h"
#include "http/http2_server_session.h"
#include "http2_peer.h"
#include "server/stream_task.h"
#include "web_fixture.h"

static void wake(void *owner)
{
    (void)owner;
}

struct pair {
    struct web_fixture *fixture;
    struct peer *peer;
};

static struct pair open_pair(const struct rpc_server_limits *limits, uint32_t window)
{
    struct pair pair = {web_open(limits), peer_new(window, window != 0)};
    server_session_free(pair.fixture->session);
    pair.fixture->session = http2_server_session_new(pair.fixture->registry, wake, NULL);
    return pair;
}

static void close_pair(struct pair *pair)
{
    peer_free(pair->peer);
    web_close(pair->fixture);
}

static void pump(struct pair *pair)
{
    struct error error;
    struct buffer wire = {0};
    for (bool moved = true; moved;) {
        buffer_clear(&wire);
        peer_output(pair->peer, &wire);
        moved = wire.len != 0;
        assert_true(server_session_receive(pair->fixture->session, buffer_bytes(&wire), &error));
        while (stream_task_run_next(pair->fixture->registry)) {
        }
        buffer_clear(&wire);
        assert_true(server_session_gather(pair->fixture->session, &wire, SIZE_MAX, &error));
        moved = moved || wire.len != 0;
        assert_true(peer_input(pair->peer, buffer_bytes(&wire)));
    }
    buffer_free(&wire);
}

static struct peer_stream *ask(struct pair *pair, struct peer_request request)
{
    struct peer_stream *stream = peer_send_request(pair->peer, &request);
    pump(pair);
    return stream;
}

static void assert_told(const struct peer_stream *stream, const char *status, const char *body)
{
    assert_string_equal(peer_header(stream, ":status"), status);
    assert_true(bytes_equal(buffer_bytes(&stream->data), bytes_of_string(body)));
    assert_true(stream->ended);
    assert_true(stream->closed);
    assert_string_equal(peer_header(stream, "grpc-status"), "");
    assert_int_equal(stream->headers_frames, 1); /* no trailers */
}

static void json_and_grpc_share_a_connection(void **state)
{
    (void)state;
    struct pair pair = open_pair(NULL, 0);
    struct peer_request json = {.path = "/test.Web/Set",
                                .content_type = "application/json",
                                .body = BYTES_LITERAL("{\"service\":\"no\"}")};
    assert_told(ask(&pair, json), "409", "{\"service\":\"no\"}\n");
    struct buffer body = {0};
    frame_message(&body, BYTES_LITERAL("\n\2no"));
    struct peer_stream *grpc =
        ask(&pair, (struct peer_request){.path = "/test.Web/Set", .body = buffer_bytes(&body)});
    assert_string_equal(peer_header(grpc, ":status"), "200");
    assert_string_equal(peer_header(grpc, "grpc-status"), "0");
    assert_true(bytes_equal(buffer_bytes(&grpc->data), buffer_bytes(&body)));
    assert_told(ask(&pair, (struct peer_request){.path = "/test.Web/Get?service=x",
                                                 .method = "GET",
                                                 .content_type = "",
                                                 .no_body = true}),
                "200", "{\"service\":\"x\"}\n");
    assert_told(ask(&pair, (struct peer_request){.path = "/test.Web/Get?service=x",
                                                 .method = "HEAD",
                                                 .content_type = "",
                                                 .no_body = true}),
                "200", "");
    assert_told(ask(&pair, (struct peer_request){.path = "/things/pot?x=1",
                                                 .method = "PUT",
                                                 .content_type = "application/json",
                                                 .body = BYTES_LITERAL("{\"service\":1}")}),
                "200", "{\"service\":\"pot\"}\n");
    assert_told(ask(&pair,
                    (struct peer_request){
                        .path = "/", .method = "GET", .content_type = "", .no_body = true}),
                "200", "<p>hello</p>");
    buffer_free(&body);
    close_pair(&pair);
}

static void refusals_have_bodies(void **state)
{
    (void)state;
    struct pair pair = open_pair(&(struct rpc_server_limits){.calls = 1}, 0);
    struct peer_stream *stream =
        ask(&pair, (struct peer_request){.path = "/test.Web/Set",
                                         .content_type = "text/plain",
                                         .body = BYTES_LITERAL("{}"),
                                         .keep_open = true}); /* answered before its end */
    assert_string_equal(peer_header(stream, ":status"), "415");
    assert_true(stream->data.len > 20);
    assert_true(stream->closed);
    assert_int_equal(stream->error_code, NGHTTP2_NO_ERROR);
    /* Over the handler's head: its call is still its own, and the answer is another's. */
    struct peer_request hold = {.path = "/test.Web/Hold",
                                .content_type = "application/json",
                                .extra = {"connect-timeout-ms", "10"},
                                .body = BYTES_LITERAL("{}")};
    stream = ask(&pair, hold);
    assert_false(stream->ended);
    struct peer_request json = {
        .path = "/test.Web/Get", .content_type = "application/json", .body = BYTES_LITERAL("{}")};
    assert_told(ask(&pair, json), "429",
                "{\"code\":\"resource_exhausted\",\"message\":\"" CALLS_EXHAUSTED "\"}\n");
    json =
        (struct peer_request){.path = "/", .method = "HEAD", .content_type = "", .no_body = true};
    assert_told(ask(&pair, json), "429", "");
    pair.fixture->registry->now_ms += 10;
    call_registry_expire(pair.fixture->registry);
    pump(&pair);
    assert_told(stream, "504",
                "{\"code\":\"deadline_exceeded\",\"message\":\"the deadline passed before the call "
                "completed\"}\n");
    assert_int_equal(pair.fixture->cancelled, 1);
    close_pair(&pair);
}

static void stream_that_is_not_taken_is_broken_off(void **state)
{
    (void)state;
    struct pair pair = open_pair(&(struct rpc_server_limits){.stall_timeout_ms = 100}, 5);
    struct peer_request watch = {
        .path = "/test.Web/Watch", .content_type = "application/json", .body = BYTES_LITERAL("{}")};
    struct peer_stream *stream = ask(&pair, watch);
    assert_true(web_send(pair.fixture, "a"));
    pump(&pair);
    assert_int_equal(stream->data.len, 5); /* as much as its window lets through */
    pair.fixture->registry->now_ms += 100;
    call_registry_expire(pair.fixture->registry);
    assert_int_equal(pair.fixture->cancelled, 1);
    pump(&pair);
    assert_false(stream->ended);
    assert_true(stream->closed);
    assert_int_equal(stream->error_code, NGHTTP2_CANCEL);
    close_pair(&pair);
}

static void grpc_call_to_a_page_names_its_path(void **state)
{
    (void)state;
    struct pair pair = open_pair(NULL, 0);
    struct peer_stream *stream = ask(&pair, (struct peer_request){.path = "/now"});
    assert_string_equal(peer_header(stream, "grpc-status"), "12");
    assert_non_null(strstr(peer_header(stream, "grpc-message"), "/now"));
    close_pair(&pair);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(grpc_call_to_a_page_names_its_path),
        cmocka_unit_test(json_and_grpc_share_a_connection),
        cmocka_unit_test(refusals_have_bodies),
        cmocka_unit_test(stream_that_is_not_taken_is_broken_off),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
