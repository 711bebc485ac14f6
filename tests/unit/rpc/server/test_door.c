/*
 * test_door.c - everything that is asked of a server goes through its one door, and who is turned
 * away there learns nothing.
 */
#include "cmocka_all.h"

#include <stdio.h>

#include "web_fixture.h"

#define JSON  "Content-Type: application/json\r\n"
#define BOB   "X-Who: bob\r\n"
#define DOUBT "X-Doubt: 1\r\n"
#define WAIT  "X-Wait: 1\r\n"

static const struct rpc_page login = {
    "/", "text/html; charset=utf-8", {(const uint8_t *)"<p>hello</p>", 12}, NULL};

static int callers; /* that were set, and not let go */
static char errand_seen[40];
static struct rpc_call *waiting; /* at the door */

/* Whoever says who it is comes in. */
static bool admit(void *context, struct rpc_call *call, const struct rpc_request_target *errand,
                  struct rpc_denial *denial)
{
    (void)context;
    snprintf(errand_seen, sizeof errand_seen, "%d %s %d", (int)errand->method,
             errand->page != NULL ? errand->page->path : "-", errand->is_health);
    if (rpc_call_metadata(call, "x-who") == NULL) {
        denial->status = RPC_UNAUTHENTICATED;
        denial->page = errand->page != NULL ? &login : NULL;
        return error_set(&denial->why, "who is it?");
    }
    for (int times = 0; times < 2; times++) { /* the second takes the first one's place */
        rpc_call_set_caller(call, &callers);
        callers++;
    }
    if (rpc_call_metadata(call, "x-wait") != NULL) {
        denial->status = RPC_OK;
        if (errand->method != SIZE_MAX && !errand->is_refused) { /* its handler may wait */
            rpc_call_set_fallback_denial(call, denial);
            return true;
        }
        waiting = call;
        return false;
    }
    if (rpc_call_metadata(call, "x-doubt") != NULL) {
        denial->status = RPC_PERMISSION_DENIED;
        error_set(&denial->why, "who knows");
        rpc_call_set_fallback_denial(call, denial);
    }
    rpc_call_set_metadata(call, "x-door", "open");
    return true;
}

static void release_caller(void *caller)
{
    assert_ptr_equal(caller, &callers);
    callers--;
}

static struct web_fixture *open_guarded(void)
{
    struct web_fixture *fixture = web_open(NULL);
    fixture->registry->admit = admit;
    fixture->registry->release_caller = release_caller;
    return fixture;
}

static void strangers_learn_nothing(void **state)
{
    (void)state;
    static const char refusal[] = "{\"code\":\"unauthenticated\",\"message\":\"who is it?\"}\n";
    static const char *const lines[] = {
        "GET /test.Web/Get?service=x",
        "GET /test.Web/Watch?service=x",
        "GET /test.Web/None",
        "GET /nothing",
        "GET /things/x",
        "GET /test.Web/Get?wrong=1",
        "DELETE /",
        "OPTIONS *",
    };
    struct web_fixture *fixture = open_guarded();
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
        const char *answer = web_ask(fixture, lines[i], "", "");
        assert_answer(answer, "401 Unauthorized", refusal);
        assert_field(answer, "www-authenticate: Bearer");
        assert_no_field(answer, "allow");
    }
    const char *answer = web_ask(fixture, "POST /test.Web/Set", JSON, "{\"service\":\"x\"}");
    assert_answer(answer, "401 Unauthorized", refusal);
    assert_int_equal(fixture->handled, 0);
    web_close(fixture);
}

static void who_is_let_in_goes_on(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_guarded();
    const char *answer = web_ask(fixture, "GET /test.Web/Get?service=x", BOB, "");
    assert_answer(answer, "200 OK", "{\"service\":\"x\"}\n");
    assert_field(answer, "x-door: open");
    assert_string_equal(errand_seen, "0 - 0");
    assert_int_equal(callers, 0);
    assert_answer(web_ask(fixture, "GET /app.js", BOB, ""), "200 OK", "0");
    assert_string_equal(errand_seen, "-1 /app.js 0");
    answer = web_ask(fixture, "GET /nothing", BOB, "");
    assert_non_null(strstr(answer, "404 Not Found"));
    assert_string_equal(errand_seen, "-1 - 0");
    (void)web_ask(fixture, "GET /test.Web/Hold?service=x", BOB, "");
    assert_int_equal(callers, 1); /* for as long as the call is there */
    assert_ptr_equal(rpc_call_caller(fixture->held), &callers);
    web_close(fixture);
    assert_int_equal(callers, 0);
}

static void browsers_are_shown_a_page_instead(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_guarded();
    const char *answer = web_ask(fixture, "GET /app.js", "If-None-Match: *\r\n", "");
    assert_answer(answer, "401 Unauthorized", "<p>hello</p>");
    assert_field(answer, "cache-control: no-store");
    assert_field(answer, "www-authenticate: Bearer");
    assert_no_field(answer, "etag");
    answer = web_ask(fixture, "GET /", BOB, "");
    assert_answer(answer, "200 OK", "<p>hello</p>");
    assert_field(answer, "cache-control: no-cache");
    web_close(fixture);
}

/* It is known who uses the browser, and where does not matter then. */
static void a_browser_elsewhere_may_change_something(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_guarded();
    fixture->session->is_local = false;
    static const char own[] = "Origin: http://127.0.0.1:7070\r\n" BOB JSON;
    static const char foreign[] = "Origin: http://evil.example\r\n" BOB JSON;
    const char *answer = web_ask(fixture, "POST /test.Web/Set", own, "{\"service\":\"x\"}");
    assert_answer(answer, "200 OK", "{\"service\":\"x\"}\n");
    answer = web_ask(fixture, "POST /test.Web/Set", foreign, "{\"service\":\"x\"}");
    assert_non_null(strstr(answer, "403 Forbidden"));
    web_close(fixture);
}

/* Who it is another server will judge; until then it is not told what is wrong with its message. */
static void who_is_doubted_learns_nothing_of_its_message(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_guarded();
    const char *answer = web_ask(fixture, "POST /test.Web/Set", BOB DOUBT JSON, "{");
    assert_answer(answer, "403 Forbidden",
                  "{\"code\":\"permission_denied\",\"message\":\"who knows\"}\n");
    answer = web_ask(fixture, "POST /test.Web/Set", BOB DOUBT JSON, "{\"service\":\"x\"}");
    assert_answer(answer, "200 OK", "{\"service\":\"x\"}\n");
    web_close(fixture);
}

/* Until it is known who that is. */
static void who_waits_at_the_door_is_answered_later(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_guarded();
    static const struct {
        const char *line;
        const char *status;
        const char *body;
    } cases[] = {
        {"GET /app.js", "200 OK", "0"},
        {"GET /now", "200 OK", "made 1"},
        {"GET /nothing", "404 Not Found",
         "{\"code\":\"unimplemented\",\"message\":\"unknown method /nothing\"}\n"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_string_equal(web_ask(fixture, cases[i].line, BOB WAIT, ""), "");
        rpc_call_admit(waiting);
        assert_answer(web_talk(fixture, ""), cases[i].status, cases[i].body);
        assert_string_equal(web_ask(fixture, cases[i].line, BOB WAIT, ""), "");
        rpc_call_fail(waiting, RPC_UNAUTHENTICATED, "nobody knows you");
        const char *answer = web_talk(fixture, "");
        assert_answer(answer, "401 Unauthorized",
                      "{\"code\":\"unauthenticated\",\"message\":\"nobody knows you\"}\n");
        assert_field(answer, "www-authenticate: Bearer");
    }
    assert_int_equal(callers, 0);
    assert_string_equal(fixture->outcomes, ""); /* these are no calls of a method */
    web_close(fixture);
}

/* Whoever is known hears what is wrong, and nobody else does. */
static void a_request_that_is_no_good_waits_at_the_door(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_guarded();
    static const char *const cases[][4] = {
        {"POST /test.Web/Set", JSON, "{", "400 Bad Request"},
        {"POST /test.Web/Set", "Content-Type: text/plain\r\n", "", "415 Unsupported Media Type"},
        {"GET /test.Web/Set", "", "", "405 Method Not Allowed"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        char headers[100];
        snprintf(headers, sizeof headers, "%s" BOB WAIT, cases[i][1]);
        assert_string_equal(web_ask(fixture, cases[i][0], headers, cases[i][2]), "");
        rpc_call_fail(waiting, RPC_UNAUTHENTICATED, "nobody knows you");
        assert_non_null(strstr(web_talk(fixture, ""), "401 Unauthorized"));
        assert_string_equal(web_ask(fixture, cases[i][0], headers, cases[i][2]), "");
        rpc_call_admit(waiting);
        assert_non_null(strstr(web_talk(fixture, ""), cases[i][3]));
    }
    assert_answer(web_ask(fixture, "POST /test.Web/Set", BOB WAIT JSON, "{\"service\":\"x\"}"),
                  "200 OK", "{\"service\":\"x\"}\n");
    assert_int_equal(callers, 0);
    web_close(fixture);
}

/* No method hears of it, so everybody may know what is wrong. */
static void a_body_that_is_no_http_is_refused_while_the_door_does_not_know(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_guarded();
    const char *answer =
        web_talk(fixture, "POST /test.Web/Set HTTP/1.1\r\nHost: 127.0.0.1\r\n" BOB WAIT JSON
                          "Transfer-Encoding: chunked\r\n\r\nno length\r\n");
    assert_non_null(strstr(answer, "400 Bad Request"));
    assert_non_null(strstr(answer, "\"code\":\"invalid_argument\""));
    assert_int_equal(callers, 0);
    web_close(fixture);
}

static void who_has_gone_from_the_door_is_not_answered(void **state)
{
    (void)state;
    static const char *const lines[] = {"GET /app.js", "GET /nothing"};
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
        struct web_fixture *fixture = open_guarded();
        assert_string_equal(web_ask(fixture, lines[i], BOB WAIT, ""), "");
        server_session_disconnect(fixture->session);
        rpc_call_admit(waiting);
        assert_int_equal(callers, 0);
        web_close(fixture);
    }
}

static void cookies_are_found(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_guarded();
    (void)web_ask(fixture, "GET /test.Web/Hold?service=x",
                  BOB "Cookie: a=1; bb=two=2;cc=3\r\nCookie: dd=4; a=5\r\n", "");
    static const char *const cases[][2] = {{"a", "1"},  {"bb", "two=2"}, {"cc", "3"},
                                           {"dd", "4"}, {"b", ""},       {"two", ""}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct bytes value = rpc_call_cookie(fixture->held, cases[i][0]);
        assert_true(bytes_equal(value, bytes_of_string(cases[i][1])));
    }
    web_close(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(strangers_learn_nothing),
        cmocka_unit_test(who_is_let_in_goes_on),
        cmocka_unit_test(browsers_are_shown_a_page_instead),
        cmocka_unit_test(a_browser_elsewhere_may_change_something),
        cmocka_unit_test(who_is_doubted_learns_nothing_of_its_message),
        cmocka_unit_test(who_waits_at_the_door_is_answered_later),
        cmocka_unit_test(a_request_that_is_no_good_waits_at_the_door),
        cmocka_unit_test(a_body_that_is_no_http_is_refused_while_the_door_does_not_know),
        cmocka_unit_test(who_has_gone_from_the_door_is_not_answered),
        cmocka_unit_test(cookies_are_found),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
