/*
 * test_http1_server_session.c - what an HTTP/1.1 server must get right, item by item, without a
 * socket (RFC 9112).
 */
#include "cmocka_all.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "web_fixture.h"

#define JSON   "Content-Type: application/json\r\n"
#define HOST   "Host: localhost\r\n"
#define GET_X  "GET /test.Web/Get?service=x HTTP/1.1\r\n" HOST "\r\n"
#define BODY_X "{\"service\":\"x\"}\n"

/* ---- requests that go well ---- */

static void request_is_answered(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer =
        web_ask(fixture, "POST /test.Web/Get", "CONTENT-type:  application/json  \r\n",
                "{\"service\": \"hello\"}");
    assert_answer(answer, "200 OK", "{\"service\":\"hello\"}\n");
    assert_field(answer, "content-type: application/json");
    assert_field(answer, "content-length: 20");
    assert_field(answer, "x-set: by the handler");
    assert_no_field(answer, "transfer-encoding");
    assert_no_field(answer, "connection"); /* it stays, as HTTP/1.1 has it */
    assert_false(server_session_is_finished(fixture->session));
    assert_string_equal(fixture->message, "hello");
    web_close(fixture);
}

static void connection_may_be_cut_into_any_pieces(void **state)
{
    (void)state;
    static const char request[] =
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Transfer-Encoding: chunked\r\n\r\n"
        "3\r\n{\"s\r\n10;a=\"b\"\r\nervice\": \"hello\"\r\n1\r\n}\r\n"
        "0\r\nX-Trailer: y\r\n\r\n" GET_X;
    for (size_t part = 1; part < sizeof request; part++) {
        struct web_fixture *fixture = web_open(NULL);
        struct buffer heard = {0};
        for (size_t at = 0; at < sizeof request - 1; at += part) {
            size_t left = sizeof request - 1 - at;
            const char *answer = web_talk_bytes(fixture, request + at, left < part ? left : part);
            assert_non_null(answer);
            buffer_printf(&heard, "%s", answer);
        }
        buffer_append(&heard, "", 1);
        const char *second = strstr((const char *)heard.data + 1, "HTTP/1.1 ");
        assert_non_null(second);
        assert_answer(second, "200 OK", BODY_X);
        assert_non_null(strstr((const char *)heard.data, "\r\n\r\n{\"service\":\"hello\"}\nHTTP"));
        assert_int_equal(fixture->handled, 2);
        buffer_free(&heard);
        web_close(fixture);
    }
}

static size_t count_of(const char *text, const char *part)
{
    size_t count = 0;
    for (const char *at = strstr(text, part); at != NULL; at = strstr(at + 1, part)) {
        count++;
    }
    return count;
}

/* One after the other: the second is not begun before the first is answered. */
static void requests_sent_ahead_wait_for_their_turn(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    assert_string_equal(
        web_talk(fixture, "GET /test.Web/Hold?service=a HTTP/1.1\r\n" HOST "\r\n" GET_X GET_X), "");
    assert_int_equal(fixture->handled, 1);
    rpc_call_reply(fixture->held, BYTES_LITERAL(""));
    fixture->held = NULL;
    const char *answer = web_talk(fixture, "");
    assert_int_equal(fixture->handled, 3);
    assert_int_equal(count_of(answer, "HTTP/1.1 200 OK"), 3);
    assert_true(strstr(answer, "{\"service\":\"\"}") < strstr(answer, BODY_X));
    web_close(fixture);
}

static void what_is_sent_ahead_is_bounded(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_talk(fixture, "GET /test.Web/Hold?service=a HTTP/1.1\r\n" HOST "\r\n");
    assert_false(fixture->session->is_full);
    size_t sent = 0;
    for (; !fixture->session->is_full; sent++) {
        assert_true(sent * strlen(GET_X) <= LIMIT_PIPELINED_BYTES);
        web_talk(fixture, GET_X);
    }
    rpc_call_reply(fixture->held, BYTES_LITERAL(""));
    fixture->held = NULL;
    assert_int_equal(count_of(web_talk(fixture, ""), "HTTP/1.1 200 OK"), sent + 1);
    assert_false(fixture->session->is_full);
    web_close(fixture);
}

static void head_has_all_but_the_body(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer =
        web_talk(fixture, "HEAD /test.Web/Get?service=x HTTP/1.1\r\n" HOST "\r\n" GET_X);
    assert_field(answer, "content-length: 16");
    const char *second = strstr(answer + 1, "HTTP/1.1 200 OK");
    assert_non_null(second);
    assert_int_equal(strncmp(second - 4, "\r\n\r\n", 4), 0); /* nothing between them */
    assert_answer(second, "200 OK", BODY_X);
    answer = web_ask(fixture, "HEAD /nothing", "", "");
    assert_answer(answer, "404 Not Found", "");
    answer = web_ask(fixture, "HEAD /", "", "");
    assert_answer(answer, "200 OK", "");
    assert_field(answer, "content-length: 12");
    web_close(fixture);
}

static void old_clients_are_answered_in_their_way(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *kept =
        web_talk(fixture, "GET /test.Web/Get?service=x HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
    assert_answer(kept, "200 OK", BODY_X);
    assert_field(kept, "connection: keep-alive");
    assert_false(server_session_is_finished(fixture->session));
    /* A stream has no length, and no chunks: it ends with the connection. */
    const char *stream = web_talk(
        fixture, "GET /test.Web/Watch?service=x HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
    assert_answer(stream, "200 OK", "");
    assert_field(stream, "connection: close");
    assert_no_field(stream, "transfer-encoding");
    assert_true(web_send(fixture, "a"));
    assert_string_equal(web_talk(fixture, ""), "{\"service\":\"a\"}\n");
    rpc_call_end(fixture->stream);
    fixture->stream = NULL;
    assert_string_equal(web_talk(fixture, ""), "");
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);

    fixture = web_open(NULL);
    assert_answer(web_talk(fixture, "GET /test.Web/Get?service=x HTTP/1.0\r\n\r\n"), "200 OK",
                  BODY_X);
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);
}

static void client_that_asks_first_is_told_to_go_on(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_talk(fixture, "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON
                                           "Content-Length: 2\r\nExpect: 100-continue\r\n\r\n");
    assert_string_equal(answer, "HTTP/1.1 100 Continue\r\n\r\n");
    assert_answer(web_talk(fixture, "{}"), "200 OK", "{\"service\":\"\"}\n");
    /* What would be refused anyway is not asked for. */
    answer = web_talk(fixture, "POST /test.Web/Get HTTP/1.1\r\n" HOST
                               "Content-Length: 2\r\nExpect: 100-continue\r\n\r\n");
    assert_int_equal(strncmp(answer, "HTTP/1.1 415 ", 13), 0);
    assert_field(answer, "connection: close");
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);
}

static void offers_to_speak_something_else_are_let_pass(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_ask(fixture, "GET /test.Web/Get?service=x",
                                 "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\n"
                                 "HTTP2-Settings: AAMAAABkAAQAoAAAAAIAAAAA\r\n",
                                 "");
    assert_answer(answer, "200 OK", BODY_X);
    assert_answer(web_talk(fixture, GET_X), "200 OK", BODY_X);
    web_close(fixture);
}

static void whole_url_is_understood(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    assert_answer(web_ask(fixture, "GET http://localhost:7070/test.Web/Get?service=x", "", ""),
                  "200 OK", BODY_X);
    /* And counts before the Host field. */
    const char *answer = web_ask(fixture, "GET http://evil.example/test.Web/Get?service=x", "", "");
    assert_int_equal(strncmp(answer, "HTTP/1.1 403 ", 13), 0);
    assert_answer(web_ask(fixture, "GET http://localhost", "", ""), "200 OK", "<p>hello</p>");
    web_close(fixture);
}

/* ---- what is refused ---- */

/* Each could mean one thing to us and another to a proxy in front of us. */
static void doubtful_requests_end_the_connection(void **state)
{
    (void)state;
    static const char *const requests[] = {
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON
        "Content-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n{}",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON
        "Transfer-Encoding: chunked\r\nContent-Length: 2\r\n\r\n{}",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON
        "Content-Length: 2\r\nContent-Length: 3\r\n\r\n{}",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Content-Length: +2\r\n\r\n{}",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Content-Length: 2 2\r\n\r\n{}",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON
        "Content-Length: 99999999999999999999999\r\n\r\n{}",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Transfer-Encoding: gzip\r\n\r\n{}",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Transfer-Encoding: chunked, gzip\r\n\r\n{}",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON
        "Transfer-Encoding: gzip, chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Transfer-Encoding: gzip\r\n"
        "Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Transfer-Encoding: chunked\r\n"
        "Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
        "POST /test.Web/Get HTTP/1.0\r\nConnection: keep-alive\r\n" JSON
        "Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
        "GET / HTTP/1.0\r\nConnection: keep-alive\r\nTransfer-Encoding: chunked\r\n\r\n",
        "GET / HTTP/1.1\r\n" HOST "Transfer-Encoding: gzip\r\n\r\n",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Transfer-Encoding: chunked\r\n\r\nx\r\n",
        "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Transfer-Encoding: chunked\r\n\r\n2\r\n{}0",
        "GET /test.Web/Get HTTP/1.1\r\n" HOST "Bad Name: x\r\n\r\n",
        "GET /test.Web/Get HTTP/1.1\r\n" HOST "Name : x\r\n\r\n",
        "GET /test.Web/Get HTTP/1.1\r\n" HOST ":authority: x\r\n\r\n",
        "GET /test.Web/Get HTTP/1.1\r\n Host: localhost\r\n\r\n",
        "GET /test.Web/Get HTTP/1.1\r\n" HOST "Name: a\rb: c\r\n\r\n",
        "GET /test.Web/Get HTTP/1.1\r\n\r\n",
        "GET /test.Web/Get HTTP/1.1\r\n" HOST HOST "\r\n",
        "GET /test.Web/Get HTTP/3.0\r\n" HOST "\r\n",
        "GET /test.Web/Get HTTP/2.0\r\n" HOST "\r\n",
        "GET /test.Web/Get\r\n\r\n",
        "GET  HTTP/1.1\r\n" HOST "\r\n",
    };
    for (size_t i = 0; i < sizeof requests / sizeof requests[0]; i++) {
        struct web_fixture *fixture = web_open(NULL);
        /* What comes after it is not taken for a request. */
        char both[1000];
        snprintf(both, sizeof both, "%s%s", requests[i], GET_X);
        const char *answer = web_talk(fixture, both);
        assert_non_null(answer);
        if (strncmp(answer, "HTTP/1.1 400 ", 13) != 0 &&
            strncmp(answer, "HTTP/1.1 505 ", 13) != 0) {
            fail_msg("%s\nis answered with\n%s", requests[i], answer);
        }
        assert_field(answer, "connection: close");
        assert_int_equal(count_of(answer, "HTTP/1.1 "),
                         1 + count_of(answer, "malformed HTTP/1.1 ") +
                             count_of(answer, "supports only HTTP/1.1 ") +
                             count_of(answer, "encoding in HTTP/1.1 "));
        assert_int_equal(fixture->handled, 0);
        assert_true(server_session_is_finished(fixture->session));
        assert_string_equal(web_talk(fixture, GET_X), "");
        web_close(fixture);
    }
}

static void assert_refused(const struct rpc_server_limits *limits, const char *headers,
                           const char *body, const char *status)
{
    struct web_fixture *fixture = web_open(limits);
    const char *answer = web_ask(fixture, "POST /test.Web/Get", headers, body);
    assert_non_null(answer);
    if (strncmp(answer + 9, status, strlen(status)) != 0) {
        fail_msg("not %s: %s", status, answer);
    }
    assert_field(answer, "connection: close");
    assert_int_equal(fixture->handled, 0);
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);
}

static void what_exceeds_the_limits_is_refused(void **state)
{
    (void)state;
    char value[2000];
    memset(value, 'v', sizeof value);
    value[sizeof value - 1] = '\0';
    char headers[3000];
    snprintf(headers, sizeof headers, JSON "X-Long: %s\r\n", value);
    assert_refused(&(struct rpc_server_limits){.header_bytes = 1000}, headers, "{}", "431");
    snprintf(headers, sizeof headers, JSON "A: 1\r\nB: 2\r\nC: 3\r\nD: 4\r\n");
    assert_refused(&(struct rpc_server_limits){.headers = 6}, headers, "{}", "431");
    assert_refused(&(struct rpc_server_limits){.message_bytes = 1000}, JSON, value, "413");
    assert_refused(&(struct rpc_server_limits){.message_bytes = 1000},
                   JSON "Connect-Protocol-Version: 1\r\n", value, "429");
    /* Without a length it is found as it comes. */
    char chunk[3000];
    snprintf(chunk, sizeof chunk, "%zx\r\n%s\r\n", strlen(value), value);
    struct web_fixture *fixture = web_open(&(struct rpc_server_limits){.message_bytes = 1000});
    web_ask(fixture, "POST /test.Web/Get", JSON "Transfer-Encoding: chunked\r\n", "");
    assert_int_equal(strncmp(web_talk(fixture, chunk), "HTTP/1.1 413 ", 13), 0);
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);
    /* So is what chunks have beside their data. */
    fixture = web_open(&(struct rpc_server_limits){.header_bytes = 1000});
    web_ask(fixture, "POST /test.Web/Get", JSON "Transfer-Encoding: chunked\r\n", "");
    snprintf(chunk, sizeof chunk, "1;a=%s\r\n{\r\n", value);
    assert_int_equal(strncmp(web_talk(fixture, chunk), "HTTP/1.1 431 ", 13), 0);
    web_close(fixture);
}

#define EXHAUSTED "{\"code\":\"resource_exhausted\",\"message\":\"" CALLS_EXHAUSTED "\"}\n"

/* On another connection of the same server. */
static void assert_no_room(struct web_fixture *fixture, const char *request, const char *body)
{
    struct web_fixture *other = web_open(NULL);
    struct call_registry *own = other->registry;
    other->registry = fixture->registry;
    other->session->registry = fixture->registry;
    const char *answer = web_talk(other, request);
    assert_answer(answer, "429 Too Many Requests", body);
    assert_field(answer, "holdfast-node: 7"); /* surely not executed */
    other->registry = own;
    web_close(other);
}

static void calls_over_the_total_are_refused(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(&(struct rpc_server_limits){.calls = 1});
    web_talk(fixture, "GET /test.Web/Hold?service=a HTTP/1.1\r\n" HOST "\r\n");
    assert_no_room(fixture, GET_X, EXHAUSTED);
    assert_no_room(fixture, "HEAD / HTTP/1.1\r\n" HOST "\r\n", "");
    /* The rest of it is thrown away. */
    assert_no_room(fixture, "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Content-Length: 2\r\n\r\n",
                   EXHAUSTED);
    assert_no_room(fixture, "no HTTP\r\n\r\n", EXHAUSTED);
    assert_int_equal(fixture->registry->stats.calls_refused, 4);
    assert_int_equal(fixture->registry->stats.calls_overloaded, 4);
    web_close(fixture);
}

/* ---- time ---- */

static void request_that_stops_half_way_is_given_up(void **state)
{
    (void)state;
    static const struct {
        const char *part;
        uint64_t patience_ms;
    } cases[] = {
        {"GET /test", 100},
        {"GET /test.Web/Get HTTP/1.1\r\nHos", 100},
        {"POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Content-Length: 20\r\n\r\n{", 300},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct web_fixture *fixture = web_open(
            &(struct rpc_server_limits){.preface_timeout_ms = 100, .stall_timeout_ms = 300});
        assert_string_equal(web_talk(fixture, cases[i].part), "");
        fixture->registry->now_ms += cases[i].patience_ms - 1;
        call_registry_expire(fixture->registry);
        assert_string_equal(web_talk(fixture, ""), "");
        fixture->registry->now_ms++;
        call_registry_expire(fixture->registry);
        const char *answer = web_talk(fixture, "");
        assert_answer(
            answer, "503 Service Unavailable",
            "{\"code\":\"unavailable\",\"message\":\"timed out receiving the request: nothing "
            "was executed\"}\n");
        assert_true(server_session_is_finished(fixture->session));
        web_close(fixture);
    }
}

/* ---- streams ---- */

static void ignore(void *context, struct rpc_call *call)
{
    (void)context;
    (void)call;
}

static void stream_goes_in_chunks(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_ask(fixture, "GET /test.Web/Watch?service=x", "", "");
    assert_answer(answer, "200 OK", "");
    assert_field(answer, "transfer-encoding: chunked");
    assert_no_field(answer, "content-length");
    assert_true(web_send(fixture, "a"));
    assert_string_equal(web_talk(fixture, ""), "0010\r\n{\"service\":\"a\"}\n\r\n");
    assert_true(web_send(fixture, "b"));
    rpc_call_end(fixture->stream);
    fixture->stream = NULL;
    assert_string_equal(web_talk(fixture, ""), "0010\r\n{\"service\":\"b\"}\n\r\n0\r\n\r\n");
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);
}

/* The client's end could not be read behind it. */
static void what_follows_a_stream_is_thrown_away(void **state)
{
    (void)state;
    char much[LIMIT_PIPELINED_BYTES + 1];
    memset(much, 'x', sizeof much - 1);
    much[sizeof much - 1] = '\0';
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_ask(fixture, "GET /test.Web/Watch?service=x", "", "");
    assert_field(answer, "connection: close");
    assert_string_equal(web_talk(fixture, much), "");
    assert_false(fixture->session->is_full);
    assert_true(web_send(fixture, "a"));
    assert_string_equal(web_talk(fixture, ""), "0010\r\n{\"service\":\"a\"}\n\r\n");
    web_close(fixture);

    /* Also what has come before the stream began. */
    fixture = web_open(NULL);
    web_ask(fixture, "GET /test.Web/Hold?service=x", "", "");
    web_talk(fixture, much);
    assert_true(fixture->session->is_full);
    assert_true(rpc_call_stream(fixture->held, ignore, NULL));
    fixture->stream = fixture->held;
    fixture->held = NULL;
    assert_answer(web_talk(fixture, ""), "200 OK", "");
    assert_false(fixture->session->is_full);
    web_close(fixture);
}

static void reader_that_takes_nothing_is_cut(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(&(struct rpc_server_limits){.stall_timeout_ms = 100});
    web_ask(fixture, "GET /test.Web/Watch?service=x", "", "");
    assert_true(web_send(fixture, "a"));
    fixture->registry->now_ms += 100;
    call_registry_expire(fixture->registry);
    assert_int_equal(fixture->cancelled, 1);
    assert_null(web_talk(fixture, "")); /* its end would look like the stream's */
    web_close(fixture);
}

/* ---- the end ---- */

static void goodbye_lets_the_present_request_end(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_talk(fixture, "GET /test.Web/Hold?service=a HTTP/1.1\r\n" HOST "\r\n" GET_X);
    server_session_begin_shutdown(fixture->session);
    assert_false(server_session_is_finished(fixture->session));
    rpc_call_reply(fixture->held, BYTES_LITERAL(""));
    fixture->held = NULL;
    const char *answer = web_talk(fixture, "");
    assert_answer(answer, "200 OK", "{\"service\":\"\"}\n"); /* and the next one is not begun */
    assert_field(answer, "connection: close");
    assert_true(server_session_is_finished(fixture->session));
    assert_int_equal(fixture->handled, 1);
    web_close(fixture);

    fixture = web_open(NULL);
    assert_answer(web_talk(fixture, GET_X), "200 OK", BODY_X);
    server_session_begin_shutdown(fixture->session); /* idle: there is nothing to wait for */
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);

    fixture = web_open(NULL);
    web_talk(fixture, "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON "Content-Length: 2\r\n\r\n{");
    server_session_begin_shutdown(fixture->session); /* it has begun */
    assert_answer(web_talk(fixture, "}"), "200 OK", "{\"service\":\"\"}\n");
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);
}

/* As `nc -N` does. */
static void client_that_has_said_all_is_answered(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_talk(fixture, "GET /test.Web/Hold?service=a HTTP/1.1\r\n" HOST "\r\n" GET_X GET_X
                      "GET /test.Web/Get?serv");
    server_session_half_close(fixture->session);
    assert_false(server_session_is_finished(fixture->session));
    assert_string_equal(web_talk(fixture, ""), "");
    /* It may have gone: so something is sent that has to arrive. */
    server_session_half_close(fixture->session);
    assert_string_equal(web_talk(fixture, ""), "HTTP/1.1 100 Continue\r\n\r\n");
    rpc_call_reply(fixture->held, BYTES_LITERAL(""));
    fixture->held = NULL;
    assert_int_equal(count_of(web_talk(fixture, ""), "HTTP/1.1 200 OK"), 3);
    assert_int_equal(fixture->handled, 3);
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);

    static const char *const unasked[] = {"", GET_X, "GET /test.Web/Get?serv",
                                          "POST /test.Web/Get HTTP/1.1\r\n" HOST JSON
                                          "Content-Length: 2\r\n\r\n{"};
    for (size_t i = 0; i < sizeof unasked / sizeof unasked[0]; i++) {
        fixture = web_open(NULL);
        web_talk(fixture, unasked[i]);
        server_session_half_close(fixture->session);
        assert_true(server_session_is_finished(fixture->session));
        web_close(fixture);
    }
}

/* Nobody could tell when its reader has gone. */
static void stream_ends_with_its_client(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_ask(fixture, "GET /test.Web/Watch?service=x", "", "");
    assert_true(web_send(fixture, "a"));
    server_session_half_close(fixture->session);
    /* What there is, and no end that would look like the stream's own. */
    assert_string_equal(web_talk(fixture, ""), "0010\r\n{\"service\":\"a\"}\n\r\n");
    assert_true(server_session_is_finished(fixture->session));
    assert_int_equal(fixture->cancelled, 1);
    web_close(fixture);
}

/* A handler that was told to wait for room has something more to say. */
static void stream_that_waits_for_room_goes_on(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(&(struct rpc_server_limits){.stream_bytes = 100});
    web_ask(fixture, "GET /test.Web/Watch?service=x", "", "");
    while (web_send(fixture, "a")) {
    }
    server_session_half_close(fixture->session);
    web_talk(fixture, "");
    assert_int_equal(fixture->ready, 1);
    web_close(fixture);
}

static void client_that_goes_cancels_its_call(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_talk(fixture, "GET /test.Web/Hold?service=a HTTP/1.1\r\n" HOST "\r\n");
    server_session_disconnect(fixture->session);
    assert_int_equal(fixture->cancelled, 1);
    web_close(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(request_is_answered),
        cmocka_unit_test(connection_may_be_cut_into_any_pieces),
        cmocka_unit_test(requests_sent_ahead_wait_for_their_turn),
        cmocka_unit_test(what_is_sent_ahead_is_bounded),
        cmocka_unit_test(head_has_all_but_the_body),
        cmocka_unit_test(old_clients_are_answered_in_their_way),
        cmocka_unit_test(client_that_asks_first_is_told_to_go_on),
        cmocka_unit_test(offers_to_speak_something_else_are_let_pass),
        cmocka_unit_test(whole_url_is_understood),
        cmocka_unit_test(doubtful_requests_end_the_connection),
        cmocka_unit_test(what_exceeds_the_limits_is_refused),
        cmocka_unit_test(calls_over_the_total_are_refused),
        cmocka_unit_test(request_that_stops_half_way_is_given_up),
        cmocka_unit_test(stream_goes_in_chunks),
        cmocka_unit_test(what_follows_a_stream_is_thrown_away),
        cmocka_unit_test(reader_that_takes_nothing_is_cut),
        cmocka_unit_test(goodbye_lets_the_present_request_end),
        cmocka_unit_test(client_that_has_said_all_is_answered),
        cmocka_unit_test(stream_ends_with_its_client),
        cmocka_unit_test(stream_that_waits_for_room_goes_on),
        cmocka_unit_test(client_that_goes_cancels_its_call),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
