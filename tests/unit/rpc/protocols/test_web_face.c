/*
 * test_web_face.c - plain JSON and the Connect protocol: forms of requests and answers, failures in
 * both, streams, pages. (Source: connectrpc.com, "Connect Protocol Reference".)
 */
#include "cmocka_all.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "http/http1_server_session.h"
#include "protocols/grpc_framing.h"
#include "server/server_stream.h"
#include "web_fixture.h"

#define JSON    "Content-Type: application/json\r\n"
#define CONNECT "Connect-Protocol-Version: 1\r\n"

/* ---- one message ---- */

static void plain_reply_has_its_own_status(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    assert_answer(web_ask(fixture, "POST /test.Web/Set", JSON, "{\"service\":\"yes\"}"), "200 OK",
                  "{\"service\":\"yes\"}\n");
    assert_answer(web_ask(fixture, "POST /test.Web/Set", JSON, "{\"service\":\"no\"}"),
                  "409 Conflict", "{\"service\":\"no\"}\n");
    /* In Connect that is no failure. */
    assert_answer(web_ask(fixture, "POST /test.Web/Set", JSON CONNECT, "{\"service\":\"no\"}"),
                  "200 OK", "{\"service\":\"no\"}");
    web_close(fixture);
}

static void reads_may_be_asked_by_get(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    static const char *const lines[] = {
        "GET /test.Web/Get?service=a%20b",
        "GET /test.Web/Get?connect=v1&encoding=json&message=%7B%22service%22%3A%22a+b%22%7D",
        "GET /test.Web/Get?message=eyJzZXJ2aWNlIjoiYSBiIn0&base64=1&encoding=json&connect=v1",
    };
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
        const char *answer = web_ask(fixture, lines[i], "", "");
        assert_answer(answer, "200 OK",
                      i == 0 ? "{\"service\":\"a b\"}\n" : "{\"service\":\"a b\"}");
        assert_field(answer, "cache-control: no-store");
        assert_string_equal(fixture->message, "a b");
    }
    const char *answer = web_ask(
        fixture, "GET /test.Web/Get?connect=v1&encoding=proto&base64=1&message=CgNhIGI", "", "");
    assert_answer(answer, "200 OK", "\n\3a b");
    assert_field(answer, "content-type: application/proto");
    answer = web_ask(fixture, "GET /test.Web/Set?service=x", "", "");
    assert_answer(answer, "405 Method Not Allowed",
                  "{\"code\":\"unimplemented\",\"message\":\"method not allowed; /test.Web/Set "
                  "supports POST\"}\n");
    assert_field(answer, "allow: POST");
    web_close(fixture);
}

static void protobuf_goes_as_it_is(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_ask(fixture, "POST /test.Web/Get",
                                 "Content-Type: application/proto\r\n" CONNECT, "\n\1x");
    assert_answer(answer, "200 OK", "\n\1x");
    assert_field(answer, "content-type: application/proto");
    assert_answer(
        web_ask(fixture, "POST /test.Web/Raw", "Content-Type: application/proto\r\n", "\n\1x"),
        "200 OK", "\n\1x");
    web_close(fixture);
}

/* ---- failures ---- */

static void failure_is_an_error_object(void **state)
{
    (void)state;
    static const char *const headers[] = {JSON, JSON CONNECT};
    for (size_t i = 0; i < 2; i++) {
        struct web_fixture *fixture = web_open(NULL);
        const char *answer = web_ask(fixture, "POST /test.Web/Fail", headers[i],
                                     "{\"service\":\"50% \\\"f\xc3\xbcr\\\"\"}");
        assert_answer(
            answer, "400 Bad Request",
            "{\"code\":\"failed_precondition\",\"message\":\"50% \\\"f\xc3\xbcr\\\"\"}\n");
        assert_field(answer, "content-type: application/json");
        assert_field(answer, "holdfast-leader: 10.0.0.7:7070");
        assert_field(answer, "holdfast-node: 7");
        assert_no_field(answer, "connection");
        assert_answer(web_ask(fixture, "GET /test.Web/Get?service=x", "", ""), "200 OK",
                      "{\"service\":\"x\"}\n");
        web_close(fixture);
    }
}

static void assert_refused(const char *line, const char *headers, const char *body,
                           const char *status, const char *words)
{
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_ask(fixture, line, headers, body);
    assert_non_null(answer);
    if (strncmp(answer + 9, status, strlen(status)) != 0 || strstr(answer, words) == NULL) {
        fail_msg("not %s with '%s': %s", status, words, answer);
    }
    assert_int_equal(fixture->handled, 0);
    web_close(fixture);
}

static void what_is_wrong_is_said(void **state)
{
    (void)state;
    assert_refused("POST /test.Web/Get", JSON, "{\"servis\":\"x\"}", "400", "servis");
    assert_refused("POST /test.Web/Get", JSON CONNECT, "{", "400", "invalid_argument");
    assert_refused("GET /test.Web/Get?servis=x", "", "", "400", "servis");
    assert_refused("POST /test.Web/None", JSON, "{}", "404", "unknown method /test.Web/None");
    assert_refused("GET /none?a=b", "", "", "404", "unknown method /none\"");
    assert_refused("PUT /test.Web/Get", JSON, "{}", "405", "supports GET, HEAD, POST");
    assert_refused("POST /", JSON, "{}", "405", "supports GET, HEAD");
    assert_refused("OPTIONS /test.Web/Get", "", "", "405", "allow: GET, HEAD, POST");
    /* What a form can send, and curl without a header. */
    assert_refused("POST /test.Web/Set", "Content-Type: application/x-www-form-urlencoded\r\n",
                   "{\"service\":\"x\"}", "415", "curl -H 'Content-Type: application/json'");
    assert_refused("POST /test.Web/Set", "Content-Type: text/plain\r\n", "{}", "415", "text/plain");
    assert_refused("POST /test.Web/Set", "Content-Type: application/jsonp\r\n", "{}", "415",
                   "jsonp");
    assert_refused("POST /test.Web/Set", "", "{}", "415", "accept-post: application/json");
    assert_refused("POST /test.Web/Raw", JSON, "{}", "415", "");
    assert_refused("POST /test.Web/Get", "Content-Type: application/grpc\r\n", "{}", "505",
                   "gRPC requires HTTP/2");
    assert_refused("POST /test.Web/Get", JSON "Connect-Protocol-Version: 2\r\n", "{}", "400",
                   "; use 1");
    assert_refused("POST /test.Web/Get", JSON "Connect-Timeout-Ms: soon\r\n", "{}", "400",
                   "connect-timeout-ms");
    assert_refused("POST /test.Web/Get", JSON "Connect-Timeout-Ms: 12345678901\r\n", "{}", "400",
                   "at most 10 digits");
    assert_refused("POST /test.Web/Get", JSON "Content-Encoding: gzip\r\n", "{}", "501",
                   "use identity");
    assert_refused("GET /test.Web/Get?connect=v1&encoding=json&compression=gzip&message=x", "", "",
                   "501", "use identity");
    assert_refused("GET /test.Web/Get?connect=v1&encoding=xml&message=x", "", "", "415",
                   "json or proto");
    assert_refused("GET /test.Web/Get?connect=v1&encoding=proto&base64=1&message=*", "", "", "400",
                   "invalid base64");
    assert_refused("GET /test.Web/Watch?connect=v1&encoding=json&message=x", "", "", "405", "POST");
    /* A stream's failures travel in a 200, so its requests must say that they know. */
    assert_refused("POST /test.Web/Watch", JSON CONNECT, "{}", "415", "");
    assert_refused("POST /test.Web/Get", "Content-Type: application/connect+json\r\n", "{}", "415",
                   "");
}

static void deadline_is_kept_by_the_server(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    uint64_t start = fixture->registry->now_ms;
    assert_string_equal(
        web_ask(fixture, "POST /test.Web/Hold", JSON "Connect-Timeout-Ms: 50\r\n", "{}"), "");
    assert_int_equal(rpc_call_deadline_ms(fixture->held), start + 50);
    fixture->registry->now_ms = start + 50;
    call_registry_expire(fixture->registry);
    assert_int_equal(fixture->cancelled, 1);
    assert_answer(web_talk(fixture, ""), "504 Gateway Timeout",
                  "{\"code\":\"deadline_exceeded\",\"message\":\"the deadline passed before the "
                  "call completed\"}\n");
    /* The handler's answer comes too late, and the next request is another matter. */
    rpc_call_reply(fixture->held, BYTES_LITERAL("\n\4late"));
    fixture->held = NULL;
    assert_answer(web_ask(fixture, "GET /test.Web/Get?service=x", "", ""), "200 OK",
                  "{\"service\":\"x\"}\n");
    /* Nobody has set one: it waits. */
    web_ask(fixture, "GET /test.Web/Hold?service=x", "", "");
    assert_true(rpc_call_deadline_ms(fixture->held) == UINT64_MAX);
    web_close(fixture);
}

static void each_call_tells_once_how_it_has_ended(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_ask(fixture, "GET /test.Web/Get?service=x", "", "");
    web_ask(fixture, "GET /test.Web/Fail", "", "");
    web_ask(fixture, "GET /test.Web/Unknown", "", "");
    web_ask(fixture, "GET /now", "", "");
    web_ask(fixture, "POST /test.Web/Hold", JSON "Connect-Timeout-Ms: 50\r\n", "{}");
    fixture->registry->now_ms += 50;
    call_registry_expire(fixture->registry);
    rpc_call_reply(fixture->held, BYTES_LITERAL("\n\4late"));
    fixture->held = NULL;
    assert_string_equal(fixture->outcomes, "0 OK 3\n"
                                           "3 FAILED_PRECONDITION 0\n"
                                           "4 DEADLINE_EXCEEDED 0\n");
    web_close(fixture);
}

static void wake(void *owner)
{
    (void)owner;
}

static void stream_that_ends_tells_no_outcome(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_ask(fixture, "GET /test.Web/Watch", "", "");
    assert_non_null(fixture->stream);
    rpc_call_end(fixture->stream);
    fixture->stream = NULL;
    web_talk(fixture, "");
    assert_string_equal(fixture->outcomes, "");
    web_close(fixture);
}

static void call_whose_client_is_gone_is_cancelled(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_ask(fixture, "GET /test.Web/Hold", "", "");
    assert_non_null(fixture->held);
    server_session_free(fixture->session); /* the connection is gone */
    assert_string_equal(fixture->outcomes, "4 CANCELLED 0\n");
    fixture->session = http1_server_session_new(fixture->registry, wake, NULL);
    web_close(fixture);
}

/* ---- large messages ---- */

/* The pool: one piece of work, done when the test says so. */
static void keep_work(void *context, struct pool_work *work)
{
    struct pool_work **kept = context;
    assert_null(*kept);
    *kept = work;
}

static void do_work(struct pool_work **kept)
{
    struct pool_work *work = *kept;
    assert_non_null(work);
    *kept = NULL;
    if (!work->is_cancelled) {
        work->run(work);
    }
    work->done(work);
}

/* {"service": "xx..."} of more than what the loop does itself. */
static char *large_request(void)
{
    size_t len = 2 * LIMIT_LOOP_JSON_BYTES;
    char *text = memory_zalloc(len + 20);
    int begin = snprintf(text, 20, "{\"service\":\"");
    memset(text + begin, 'x', len);
    memcpy(text + begin + len, "\"}", 3);
    return text;
}

static struct web_fixture *open_with_pool(struct pool_work **kept)
{
    struct web_fixture *fixture = web_open(NULL);
    fixture->registry->run_in_pool = keep_work;
    fixture->registry->pool_context = kept;
    return fixture;
}

static void large_messages_keep_nobody_waiting(void **state)
{
    (void)state;
    struct pool_work *work = NULL;
    struct web_fixture *fixture = open_with_pool(&work);
    char *request = large_request();
    assert_string_equal(web_ask(fixture, "POST /test.Web/Get", JSON CONNECT, request), "");
    assert_int_equal(fixture->handled, 0);
    do_work(&work); /* the request is read */
    assert_int_equal(fixture->handled, 1);
    assert_string_equal(web_talk(fixture, ""), "");
    do_work(&work); /* the reply is written */
    assert_answer(web_talk(fixture, ""), "200 OK", request);
    /* What is wrong is said as of any other. */
    request[3] = 'x';
    assert_string_equal(web_ask(fixture, "POST /test.Web/Get", JSON, request), "");
    do_work(&work);
    const char *answer = web_talk(fixture, "");
    assert_int_equal(strncmp(answer, "HTTP/1.1 400 ", 13), 0);
    assert_int_equal(fixture->handled, 1);
    free(request);
    web_close(fixture);
}

static void calls_end_while_their_messages_are_large(void **state)
{
    (void)state;
    char *request = large_request();
    for (int reply = 0; reply <= 1; reply++) {
        for (int gone = 0; gone <= 1; gone++) {
            struct pool_work *work = NULL;
            struct web_fixture *fixture = open_with_pool(&work);
            web_ask(fixture, "POST /test.Web/Get", JSON "Connect-Timeout-Ms: 50\r\n", request);
            if (reply == 1) {
                do_work(&work);
            }
            /* They count as long as they take memory, whatever becomes of the call. */
            const size_t *held = &fixture->registry->stats.call_bytes;
            assert_true(*held > LIMIT_LOOP_JSON_BYTES);
            if (gone == 1) {
                server_session_disconnect(fixture->session);
            } else {
                fixture->registry->now_ms += 50;
                call_registry_expire(fixture->registry);
                assert_int_equal(strncmp(web_talk(fixture, ""), "HTTP/1.1 504 ", 13), 0);
            }
            assert_true(*held > LIMIT_LOOP_JSON_BYTES);
            do_work(&work);
            assert_int_equal(*held, 0);
            assert_int_equal(fixture->handled, reply);
            if (gone == 0) {
                assert_answer(web_ask(fixture, "GET /test.Web/Get?service=x", "", ""), "200 OK",
                              "{\"service\":\"x\"}\n");
            }
            web_close(fixture);
        }
    }
    free(request);
}

/* The pool has much to do: a request that waits for it is whole, and no client's fault. */
static void request_waits_for_the_pool(void **state)
{
    (void)state;
    struct pool_work *work = NULL;
    struct web_fixture *fixture = open_with_pool(&work);
    char *request = large_request();
    web_ask(fixture, "POST /test.Web/Get", JSON CONNECT, request);
    fixture->registry->now_ms += 2 * fixture->registry->limits.stall_timeout_ms;
    call_registry_expire(fixture->registry);
    assert_string_equal(web_talk(fixture, ""), "");
    do_work(&work);
    do_work(&work);
    assert_answer(web_talk(fixture, ""), "200 OK", request);
    free(request);
    web_close(fixture);
}

static void late_reply_leaves_its_trailers_once(void **state)
{
    (void)state;
    struct pool_work *work = NULL;
    struct web_fixture *fixture = open_with_pool(&work);
    char *request = large_request();
    web_ask(fixture, "POST /test.Web/Get", JSON "X-Ending: 1\r\nConnect-Timeout-Ms: 50\r\n",
            request);
    do_work(&work);
    fixture->registry->now_ms += 50;
    call_registry_expire(fixture->registry);
    const char *answer = web_talk(fixture, "");
    const char *first = strstr(answer, "trailer-x-last: a\r\n");
    assert_non_null(first);
    assert_null(strstr(first + 1, "trailer-x-last: a\r\n"));
    do_work(&work);
    free(request);
    web_close(fixture);
}

/* ---- streams ---- */

static void plain_stream_ends_with_its_failure(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_ask(fixture, "POST /test.Web/Watch", JSON, "{\"service\":\"x\"}");
    assert_answer(answer, "200 OK", "");
    assert_field(answer, "content-type: application/x-ndjson");
    assert_field(answer, "x-accel-buffering: no");
    assert_string_equal(fixture->message, "x");
    web_send(fixture, "a");
    rpc_call_fail(fixture->stream, RPC_UNAVAILABLE, "go on elsewhere");
    fixture->stream = NULL;
    answer = web_talk(fixture, "");
    assert_non_null(strstr(answer, "{\"service\":\"a\"}\n"
                                   "{\"code\":\"unavailable\",\"message\":\"go on elsewhere\"}\n"));
    web_close(fixture);
}

/* Envelopes, out of the chunks that they come in. */
static void assert_envelope(const char **at, uint8_t flags, const char *body)
{
    uint8_t prefix[GRPC_PREFIX_BYTES];
    grpc_prefix_write(prefix, strlen(body));
    prefix[0] = flags;
    assert_memory_equal(*at, prefix, sizeof prefix);
    assert_memory_equal(*at + sizeof prefix, body, strlen(body));
    *at += sizeof prefix + strlen(body);
}

static const char *ask_stream(struct web_fixture *fixture, const char *headers, uint8_t flags,
                              const char *message)
{
    char body[200];
    size_t len = strlen(message);
    int head_len = snprintf(body, sizeof body,
                            "POST /test.Web/Watch HTTP/1.1\r\nHost: localhost\r\n%s"
                            "Content-Length: %zu\r\n\r\n",
                            headers, len + GRPC_PREFIX_BYTES);
    grpc_prefix_write((uint8_t *)body + head_len, len);
    body[head_len] = (char)flags;
    memcpy(body + head_len + GRPC_PREFIX_BYTES, message, len);
    return web_talk_bytes(fixture, body, (size_t)head_len + GRPC_PREFIX_BYTES + len);
}

#define CONNECT_JSON "Content-Type: application/connect+json\r\n"

static void connect_stream_has_envelopes(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = ask_stream(fixture, CONNECT_JSON CONNECT, 0, "{\"service\":\"x\"}");
    assert_answer(answer, "200 OK", "");
    assert_field(answer, "content-type: application/connect+json");
    web_send(fixture, "a");
    rpc_call_set_metadata(fixture->stream, "x-at-the-end", "yes");
    rpc_call_end(fixture->stream);
    fixture->stream = NULL;
    const char *at = strstr(web_talk(fixture, ""), "\r\n") + 2;
    assert_envelope(&at, 0, "{\"service\":\"a\"}");
    assert_envelope(&at, 2, "{\"metadata\":{\"x-at-the-end\":[\"yes\"]}}");
    web_close(fixture);

    fixture = web_open(NULL);
    answer = ask_stream(fixture, "Content-Type: application/connect+proto\r\n", 0, "\n\1x");
    assert_answer(answer, "200 OK", "");
    web_send(fixture, "a");
    rpc_call_fail(fixture->stream, RPC_OUT_OF_RANGE, "too old");
    fixture->stream = NULL;
    at = strstr(web_talk(fixture, ""), "\r\n") + 2;
    assert_envelope(&at, 0, "\n\1a");
    assert_envelope(&at, 2, "{\"error\":{\"code\":\"out_of_range\",\"message\":\"too old\"}}");
    web_close(fixture);
}

#define ENDING  "X-Ending: 1\r\n"
#define DETAILS "\"details\":[{\"type\":\"test.Detail\",\"value\":\"/w\"}]"

/* Over HTTP/1.1, trailers of an answer that is one message stand among its headers. */
static void trailers_and_details_have_their_places(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_ask(fixture, "POST /test.Web/Get", JSON CONNECT ENDING, "{}");
    assert_answer(answer, "200 OK", "{\"service\":\"\"}");
    assert_field(answer, "trailer-x-last: a");
    assert_field(answer, "trailer-x-last: b");
    answer = web_ask(fixture, "POST /test.Web/Fail", JSON CONNECT ENDING, "{}");
    assert_answer(answer, "400 Bad Request",
                  "{\"code\":\"failed_precondition\",\"message\":\"\"," DETAILS "}\n");
    assert_field(answer, "holdfast-leader: 10.0.0.7:7070");
    assert_field(answer, "trailer-x-last: b");
    ask_stream(fixture, CONNECT_JSON CONNECT ENDING, 0, "{}");
    rpc_call_fail(fixture->stream, RPC_OUT_OF_RANGE, "too old");
    fixture->stream = NULL;
    const char *at = strstr(web_talk(fixture, ""), "\r\n") + 2;
    assert_envelope(&at, 2,
                    "{\"error\":{\"code\":\"out_of_range\",\"message\":\"too old\"," DETAILS
                    "},\"metadata\":{\"x-last\":[\"a\",\"b\"]}}");
    web_close(fixture);
}

/* Whatever is wrong with its message, a Connect stream says so in a 200. */
static void connect_stream_that_fails_at_once_is_a_200(void **state)
{
    (void)state;
    static const struct {
        uint8_t flags;
        const char *message;
        const char *headers;
        const char *code;
    } cases[] = {
        {0, "{\"servis\":1}", CONNECT_JSON, "invalid_argument"},
        {1, "{}", CONNECT_JSON, "internal"},
        {2, "{}", CONNECT_JSON, "internal"},
        {0, "{}", CONNECT_JSON "Connect-Content-Encoding: gzip\r\n", "unimplemented"},
        {0, "{}", CONNECT_JSON "Connect-Timeout-Ms: x\r\n", "invalid_argument"},
        {0, "{\"service\":\"0123456789012345678901234567890123456789\"}", CONNECT_JSON,
         "resource_exhausted"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct web_fixture *fixture = web_open(&(struct rpc_server_limits){.message_bytes = 50});
        const char *answer =
            ask_stream(fixture, cases[i].headers, cases[i].flags, cases[i].message);
        assert_int_equal(strncmp(answer, "HTTP/1.1 200 OK\r\n", 17), 0);
        const char *at = strstr(answer, "\r\n\r\n") + 4;
        char begin[100];
        snprintf(begin, sizeof begin, "{\"error\":{\"code\":\"%s\"", cases[i].code);
        assert_int_equal(*at, 2);
        assert_int_equal(strncmp(at + GRPC_PREFIX_BYTES, begin, strlen(begin)), 0);
        assert_int_equal(fixture->handled, 0);
        web_close(fixture);
    }
}

/* The end stands in the body, so what waits comes first; the reader has a moment to take it. */
static void stream_past_its_deadline_is_told(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_ask(fixture, "POST /test.Web/Watch", JSON "Connect-Timeout-Ms: 50\r\n", "{}");
    web_send(fixture, "a");
    fixture->registry->now_ms += 50;
    call_registry_expire(fixture->registry);
    const char *answer = web_talk(fixture, "");
    assert_int_equal(fixture->cancelled, 1);
    assert_non_null(strstr(answer, "{\"service\":\"a\"}\n{\"code\":\"deadline_exceeded\""));
    assert_non_null(strstr(answer, "\r\n0\r\n\r\n"));
    web_close(fixture);

    fixture = web_open(NULL);
    web_ask(fixture, "POST /test.Web/Watch", JSON "Connect-Timeout-Ms: 50\r\n", "{}");
    web_send(fixture, "a");
    fixture->registry->now_ms += 50;
    call_registry_expire(fixture->registry);
    fixture->registry->now_ms += STREAM_SHUTDOWN_GRACE_MS;
    call_registry_expire(fixture->registry);
    assert_null(web_talk(fixture, "")); /* it has not: the connection goes */
    web_close(fixture);
}

static void stopping_server_ends_its_streams(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_ask(fixture, "POST /test.Web/Watch", JSON, "{}");
    server_session_begin_shutdown(fixture->session);
    server_streams_stop(fixture->registry, fixture->session->calls);
    const char *answer = web_talk(fixture, "");
    assert_non_null(
        strstr(answer, "{\"code\":\"unavailable\",\"message\":\"the server is shutting down"));
    assert_int_equal(fixture->cancelled, 1);
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);
}

/* In JSON a message may be larger than it was, and then than the room that is left. */
static void slow_reader_is_bounded(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(&(struct rpc_server_limits){.stream_bytes = 100});
    web_ask(fixture, "POST /test.Web/Watch", JSON, "{}");
    static const char controls[] =
        "\1\1\1\1\1\1\1\1\1\1\1\1\1\1\1\1\1\1\1\1"; /* 120 bytes in JSON */
    assert_true(web_send(fixture, controls));
    assert_false(web_send(fixture, "b"));
    web_talk(fixture, "");
    assert_int_equal(fixture->ready, 1);
    assert_true(web_send(fixture, "b"));
    assert_false(web_send(fixture, controls));
    web_talk(fixture, "");
    assert_int_equal(fixture->ready, 2);
    assert_true(web_send(fixture, controls));
    rpc_call_end(fixture->stream);
    fixture->stream = NULL;
    web_talk(fixture, "");
    web_close(fixture);
}

/* ---- pages ---- */

static void pages_are_served_and_kept_to_themselves(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_ask(fixture, "GET /", "", "");
    assert_answer(answer, "200 OK", "<p>hello</p>");
    assert_field(answer, "content-type: text/html; charset=utf-8");
    assert_field(answer, "x-content-type-options: nosniff");
    assert_field(answer, "x-frame-options: DENY");
    assert_field(answer, "cache-control: no-cache");
    assert_non_null(strstr(answer, "content-security-policy: default-src 'self';"));
    assert_non_null(strstr(answer, "frame-ancestors 'none'"));
    char etag[100];
    assert_int_equal(sscanf(strstr(answer, "etag: "), "etag: %99s", etag), 1);
    char headers[200];
    snprintf(headers, sizeof headers, "If-None-Match: \"other\", W/%s\r\n", etag);
    answer = web_ask(fixture, "GET /", headers, "");
    assert_answer(answer, "304 Not Modified", "");
    assert_no_field(answer, "content-length");
    assert_answer(web_ask(fixture, "GET /app.js?v=2", headers, ""), "200 OK", "0");
    web_close(fixture);
}

static void page_that_is_made_is_new_each_time(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_ask(fixture, "GET /now", "", "");
    assert_answer(answer, "200 OK", "made 1");
    assert_field(answer, "content-type: text/plain");
    assert_field(answer, "cache-control: no-store");
    assert_null(strstr(answer, "etag"));
    assert_answer(web_ask(fixture, "GET /now", "If-None-Match: *\r\n", ""), "200 OK", "made 2");
    answer = web_ask(fixture, "HEAD /now", "", "");
    assert_field(answer, "content-length: 6");
    assert_null(strstr(answer, "made"));
    web_close(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(plain_reply_has_its_own_status),
        cmocka_unit_test(reads_may_be_asked_by_get),
        cmocka_unit_test(protobuf_goes_as_it_is),
        cmocka_unit_test(failure_is_an_error_object),
        cmocka_unit_test(what_is_wrong_is_said),
        cmocka_unit_test(deadline_is_kept_by_the_server),
        cmocka_unit_test(each_call_tells_once_how_it_has_ended),
        cmocka_unit_test(stream_that_ends_tells_no_outcome),
        cmocka_unit_test(call_whose_client_is_gone_is_cancelled),
        cmocka_unit_test(large_messages_keep_nobody_waiting),
        cmocka_unit_test(calls_end_while_their_messages_are_large),
        cmocka_unit_test(request_waits_for_the_pool),
        cmocka_unit_test(late_reply_leaves_its_trailers_once),
        cmocka_unit_test(plain_stream_ends_with_its_failure),
        cmocka_unit_test(connect_stream_has_envelopes),
        cmocka_unit_test(trailers_and_details_have_their_places),
        cmocka_unit_test(connect_stream_that_fails_at_once_is_a_200),
        cmocka_unit_test(stream_past_its_deadline_is_told),
        cmocka_unit_test(stopping_server_ends_its_streams),
        cmocka_unit_test(slow_reader_is_bounded),
        cmocka_unit_test(pages_are_served_and_kept_to_themselves),
        cmocka_unit_test(page_that_is_made_is_new_each_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
