/*
 * test_web_intake.c - requests of many messages over HTTP/1.1, in Connect's envelopes: while they
 * are answered, beyond what a handler takes, and broken.
 */
#include "cmocka_all.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "server/server_stream.h"
#include "web_fixture.h"

#define HEAD(method, more)                                                                         \
    "POST /test.Web/" method " HTTP/1.1\r\nHost: localhost\r\nConnect-Protocol-Version: 1\r\n"     \
    "Content-Type: application/connect+json\r\nTransfer-Encoding: chunked\r\n" more "\r\n"

/* A chunk with one envelope. */
static const char *say(struct web_fixture *fixture, uint8_t flags, const char *message)
{
    struct buffer text = {0};
    size_t len = strlen(message);
    buffer_printf(&text, "%zx\r\n", len + GRPC_PREFIX_BYTES);
    uint8_t *prefix = buffer_reserve(&text, GRPC_PREFIX_BYTES);
    grpc_prefix_write(prefix, len);
    prefix[0] = flags;
    text.len += GRPC_PREFIX_BYTES;
    buffer_printf(&text, "%s\r\n", message);
    const char *answer = web_talk_bytes(fixture, (const char *)text.data, text.len);
    buffer_free(&text);
    return answer;
}

static const char *say_end(struct web_fixture *fixture)
{
    return web_talk(fixture, "0\r\n\r\n");
}

/* An envelope stands at `at`, which goes on behind it. */
static void assert_envelope(const char **at, uint8_t flags, const char *message)
{
    uint8_t prefix[GRPC_PREFIX_BYTES];
    grpc_prefix_write(prefix, strlen(message));
    prefix[0] = flags;
    assert_memory_equal(*at, prefix, sizeof prefix);
    assert_memory_equal(*at + sizeof prefix, message, strlen(message));
    *at += sizeof prefix + strlen(message);
}

/* The chunk that an answer is. */
static void assert_chunk(const char *answer, uint8_t flags, const char *message)
{
    const char *at = strstr(answer, "\r\n") + 2;
    assert_envelope(&at, flags, message);
}

static void many_messages_and_one_answer(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    for (int i = 0; i < 2; i++) { /* and the connection goes on */
        fixture->joined[0] = '\0';
        assert_string_equal(web_talk(fixture, HEAD("Join", "")), "");
        assert_string_equal(say(fixture, 0, "{\"service\":\"a\"}"), "");
        assert_string_equal(say(fixture, 0, "{\"service\":\"b\"}"), "");
        const char *answer = say_end(fixture);
        assert_int_equal(strncmp(answer, "HTTP/1.1 200 OK\r\n", 17), 0);
        assert_field(answer, "content-type: application/connect+json");
        assert_field(answer, "content-length: 30");
        const char *at = strstr(answer, "\r\n\r\n") + 4;
        assert_envelope(&at, 0, "{\"service\":\"a+b+\"}");
        assert_envelope(&at, 2, "{}");
    }
    assert_false(server_session_is_finished(fixture->session));
    web_close(fixture);
}

static void answers_come_beside_the_request(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_talk(fixture, HEAD("Talk", ""));
    assert_int_equal(strncmp(answer, "HTTP/1.1 200 OK\r\n", 17), 0);
    assert_chunk(say(fixture, 0, "{\"service\":\"a\"}"), 0, "{\"service\":\"a\"}");
    assert_chunk(say(fixture, 0, "{\"service\":\"b\"}"), 0, "{\"service\":\"b\"}");
    assert_chunk(say_end(fixture), 2, "{}");
    assert_true(server_session_is_finished(fixture->session)); /* as after any stream */
    web_close(fixture);
}

/* However long its handler takes, for it has an end. */
static void client_that_has_said_all_is_answered(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    fixture->is_busy = true;
    web_talk(fixture, HEAD("Talk", ""));
    say(fixture, 0, "{\"service\":\"a\"}");
    say_end(fixture);
    server_session_half_close(fixture->session);
    web_talk(fixture, "");
    assert_int_equal(fixture->cancelled, 0);
    rpc_call_want(fixture->listener, 1);
    assert_chunk(web_talk(fixture, ""), 0, "{\"service\":\"a\"}");
    assert_true(server_session_is_finished(fixture->session));
    assert_int_equal(fixture->cancelled, 0);
    web_close(fixture);

    /* This one has not. */
    fixture = web_open(NULL);
    fixture->is_busy = true;
    web_talk(fixture, HEAD("Talk", ""));
    server_session_half_close(fixture->session);
    web_talk(fixture, "");
    assert_int_equal(fixture->cancelled, 1);
    web_close(fixture);
}

/* What follows can't be told from the next request by everybody: the connection ends. */
static void early_answer_ends_the_connection(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_talk(fixture, HEAD("Join", ""));
    const char *answer = say(fixture, 0, "{\"service\":\"enough\"}");
    assert_int_equal(strncmp(answer, "HTTP/1.1 200 OK\r\n", 17), 0);
    assert_field(answer, "connection: close");
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);
}

static void fault_is_told_at_the_end(void **state)
{
    (void)state;
    static const struct {
        uint8_t flags;
        const char *message;
        const char *code;
    } cases[] = {
        {0, "{\"servis\":1}", "invalid_argument"},
        {1, "{}", "internal"},
        {9, "{}", "internal"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char end[100];
        snprintf(end, sizeof end, "{\"error\":{\"code\":\"%s\"", cases[i].code);
        struct web_fixture *fixture = web_open(NULL);
        web_talk(fixture, HEAD("Talk", ""));
        say(fixture, 0, "{\"service\":\"a\"}");
        const char *answer = say(fixture, cases[i].flags, cases[i].message);
        const char *at = strstr(answer, "\r\n") + 2;
        assert_int_equal(*at, 2);
        assert_int_equal(strncmp(at + GRPC_PREFIX_BYTES, end, strlen(end)), 0);
        assert_int_equal(fixture->cancelled, 1);
        assert_true(server_session_is_finished(fixture->session));
        web_close(fixture);

        fixture = web_open(NULL);
        web_talk(fixture, HEAD("Join", ""));
        answer = say(fixture, cases[i].flags, cases[i].message);
        assert_int_equal(strncmp(answer, "HTTP/1.1 200 OK\r\n", 17), 0);
        at = strstr(answer, "\r\n\r\n") + 4;
        assert_int_equal(*at, 2);
        assert_int_equal(strncmp(at + GRPC_PREFIX_BYTES, end, strlen(end)), 0);
        assert_int_equal(fixture->cancelled, 1);
        web_close(fixture);
    }
}

/* What is no HTTP/1.1 any more, in the midst of both streams. */
static void broken_body_ends_both_ways(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    web_talk(fixture, HEAD("Talk", ""));
    const char *answer = web_talk(fixture, "no chunk\r\n");
    assert_non_null(strstr(strstr(answer, "\r\n") + 2 + GRPC_PREFIX_BYTES, "malformed HTTP/1.1"));
    assert_int_equal(fixture->cancelled, 1);
    assert_true(server_session_is_finished(fixture->session));
    web_close(fixture);
}

static void busy_handler_stops_the_reading(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    fixture->is_busy = true;
    web_talk(fixture, HEAD("Join", ""));
    size_t said = 0;
    while (!fixture->session->is_full) {
        say(fixture, 0, "{\"service\":\"a\"}");
        said++;
    }
    assert_in_range(said * 20, LIMIT_STREAM_BYTES, LIMIT_STREAM_BYTES + 20);
    assert_int_equal(fixture->handled, 0);
    rpc_call_want(fixture->listener, 1);
    web_talk(fixture, "");
    assert_int_equal(fixture->handled, said);
    assert_false(fixture->session->is_full);
    say_end(fixture);
    web_close(fixture);
}

/* What waited went with its call, and the next request comes. */
static void failure_lets_the_reading_go_on(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    struct buffer out = {0};
    struct error error;
    fixture->is_busy = true;
    web_talk(fixture, HEAD("Join", ""));
    while (!fixture->session->is_full) {
        say(fixture, 0, "{\"service\":\"a\"}");
    }
    say_end(fixture); /* it came with the last of them */
    rpc_call_fail(fixture->listener, RPC_ABORTED, "enough");
    assert_true(server_session_gather(fixture->session, &out, SIZE_MAX, &error));
    assert_true(fixture->session->has_input);
    web_talk(fixture, "");
    assert_false(fixture->session->is_full);
    assert_false(server_session_is_finished(fixture->session));
    buffer_free(&out);
    web_close(fixture);
}

static void client_that_waits_is_told_to_go_on(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_talk(fixture, HEAD("Talk", "Expect: 100-continue\r\n"));
    assert_int_equal(strncmp(answer, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n", 42), 0);
    assert_chunk(say_end(fixture), 2, "{}");
    web_close(fixture);
    fixture = web_open(NULL);
    answer = web_talk(fixture, HEAD("Join", "Expect: 100-continue\r\n"));
    assert_string_equal(answer, "HTTP/1.1 100 Continue\r\n\r\n");
    web_close(fixture);
}

static void other_forms_are_refused_in_words(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    const char *answer =
        web_ask(fixture, "POST /test.Web/Join", "Content-Type: application/json\r\n", "{}");
    assert_int_equal(strncmp(answer, "HTTP/1.1 415 ", 13), 0);
    assert_non_null(strstr(answer, "use gRPC or Connect"));
    web_close(fixture);
    fixture = web_open(NULL);
    answer = web_ask(fixture, "GET /test.Web/Join", "", "");
    assert_int_equal(strncmp(answer, "HTTP/1.1 405 ", 13), 0);
    web_close(fixture);
}

/* ---- large messages, in the pool ---- */

static struct pool_work *works[4];
static size_t work_count;

static void keep_work(void *context, struct pool_work *work)
{
    (void)context;
    works[work_count++] = work;
}

static void do_work(size_t i)
{
    if (!works[i]->is_cancelled) {
        works[i]->run(works[i]);
    }
    works[i]->done(works[i]);
}

static void large_message_is_read_in_the_pool(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    fixture->registry->run_in_pool = keep_work;
    work_count = 0;
    struct buffer large = {0};
    buffer_printf(&large, "{\"service\":%*s\"a\"}%c", (int)LIMIT_LOOP_JSON_BYTES, "", '\0');
    web_talk(fixture, HEAD("Join", ""));
    say(fixture, 0, (const char *)large.data);
    assert_int_equal(work_count, 1);
    say(fixture, 0, "{\"service\":\"b\"}"); /* its turn has not come */
    say_end(fixture);
    assert_int_equal(fixture->handled, 0);
    do_work(0);
    const char *answer = web_talk(fixture, "");
    assert_string_equal(fixture->joined, "a+b+");
    assert_int_equal(strncmp(answer, "HTTP/1.1 200 OK\r\n", 17), 0);

    /* Its client goes meanwhile. */
    web_talk(fixture, HEAD("Join", ""));
    say(fixture, 0, (const char *)large.data);
    server_session_disconnect(fixture->session);
    assert_int_equal(fixture->cancelled, 1);
    do_work(1);
    assert_int_equal(fixture->handled, 2);
    buffer_free(&large);
    web_close(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(many_messages_and_one_answer),
        cmocka_unit_test(answers_come_beside_the_request),
        cmocka_unit_test(client_that_has_said_all_is_answered),
        cmocka_unit_test(early_answer_ends_the_connection),
        cmocka_unit_test(fault_is_told_at_the_end),
        cmocka_unit_test(broken_body_ends_both_ways),
        cmocka_unit_test(busy_handler_stops_the_reading),
        cmocka_unit_test(failure_lets_the_reading_go_on),
        cmocka_unit_test(client_that_waits_is_told_to_go_on),
        cmocka_unit_test(other_forms_are_refused_in_words),
        cmocka_unit_test(large_message_is_read_in_the_pool),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
