/*
 * test_routes.c - methods that are called by other paths than their own, as in web_fixture.c.
 */
#include "cmocka_all.h"

#include "web_fixture.h"

#define JSON "Content-Type: application/json\r\n"

struct talk {
    const char *line;
    const char *headers;
    const char *body;
    const char *status;
    const char *answer;
};

static void assert_talk(const struct talk *talk)
{
    struct web_fixture *fixture = web_open(NULL);
    assert_answer(web_ask(fixture, talk->line, talk->headers, talk->body), talk->status,
                  talk->answer);
    web_close(fixture);
}

static void paths_have_fields(void **state)
{
    (void)state;
    static const struct talk talks[] = {
        {"GET /things/pot", "", "", "200 OK", "{\"service\":\"pot\"}\n"},
        {"HEAD /things/pot", "", "", "200 OK", ""},
        {"GET /things/a%2Fb+c%20%C3%A9", "", "", "200 OK", "{\"service\":\"a/b+c \xc3\xa9\"}\n"},
        {"GET /things/pot/", "", "", "200 OK", "{\"service\":\"pot\"}\n"},
        {"GET http://localhost/things/pot?x=1", "", "", "200 OK", "{\"service\":\"pot\"}\n"},
        /* The path's field counts, and what nobody knows is passed over. */
        {"GET /things/pot?service=cup&_=17", "", "", "200 OK", "{\"service\":\"pot\"}\n"},
        {"PUT /things/pot", JSON, "{\"service\":\"cup\",\"more\":[{}]}", "200 OK",
         "{\"service\":\"pot\"}\n"},
        {"DELETE /things/pot", "", "", "201 Created", "{\"service\":\"pot\"}\n"},
        {"PUT /things/no", "", "", "409 Conflict", "{\"service\":\"no\"}\n"},
        {"GET /things/late/pot", "", "", "200 OK", "{\"service\":\"pot\"}\n"},
        {"POST /things", JSON, "{\"service\":421}", "201 Created", "{\"service\":\"421\"}\n"},
    };
    for (size_t i = 0; i < sizeof talks / sizeof talks[0]; i++) {
        assert_talk(&talks[i]);
    }
}

static void constants_win_over_fields(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    assert_string_equal(web_ask(fixture, "GET /things/late", "", ""), "");
    assert_non_null(fixture->held);
    web_close(fixture);
    /* ... of the same verb. And the first difference counts. */
    assert_talk(&(struct talk){"PUT /things/late", "", "", "200 OK", "{\"service\":\"late\"}\n"});
    assert_talk(
        &(struct talk){"GET /things/late/parts", "", "", "200 OK", "{\"service\":\"parts\"}\n"});
}

static void failures_have_the_status_of_shops(void **state)
{
    (void)state;
    static const struct talk talks[] = {
        {"GET /things/pot/parts", "", "", "409 Conflict",
         "{\"code\":\"failed_precondition\",\"message\":\"pot\"}\n"},
        {"GET /things/%ff", "", "", "400 Bad Request",
         "{\"code\":\"invalid_argument\",\"message\":\"service: not valid UTF-8\"}\n"},
        {"PUT /things/pot", JSON, "{", "400 Bad Request",
         "{\"code\":\"invalid_argument\",\"message\":\"the message: invalid JSON at line 1, byte "
         "2: expected a quoted key or }, got the end of the input\"}\n"},
        {"GET /things", "", "", "405 Method Not Allowed",
         "{\"code\":\"unimplemented\",\"message\":\"method not allowed; this path supports "
         "POST\"}\n"},
        {"GET /things/", "", "", "405 Method Not Allowed",
         "{\"code\":\"unimplemented\",\"message\":\"method not allowed; this path supports "
         "POST\"}\n"},
        {"GET /things/a/b/c", "", "", "404 Not Found",
         "{\"code\":\"unimplemented\",\"message\":\"unknown method /things/a/b/c\"}\n"},
        {"GET /thing", "", "", "404 Not Found",
         "{\"code\":\"unimplemented\",\"message\":\"unknown method /thing\"}\n"},
        {"GET /things//parts", "", "", "404 Not Found",
         "{\"code\":\"unimplemented\",\"message\":\"unknown method /things//parts: the path has "
         "two slashes in a row. Check whether the base URL ends with a slash\"}\n"},
    };
    for (size_t i = 0; i < sizeof talks / sizeof talks[0]; i++) {
        assert_talk(&talks[i]);
    }
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_ask(fixture, "POST /things/pot", JSON, "{}");
    assert_non_null(strstr(answer, "HTTP/1.1 405"));
    assert_field(answer, "allow: GET, HEAD, PUT, DELETE");
    web_close(fixture);
}

static int status_of(const char *headers)
{
    struct web_fixture *fixture = web_open(NULL);
    fixture->session->is_local = true;
    const char *answer = web_ask(fixture, "POST /things", headers, "{}");
    assert_non_null(answer);
    int status = 0;
    for (const char *digit = answer + 9; *digit != ' '; digit++) {
        status = status * 10 + (*digit - '0');
    }
    assert_int_equal(fixture->handled, status == 201);
    web_close(fixture);
    return status;
}

/* Programs may leave it out, pages may not; and nobody may send what a form can. */
static void content_types(void **state)
{
    (void)state;
    assert_int_equal(status_of(""), 201);
    assert_int_equal(status_of(JSON), 201);
    assert_int_equal(status_of("Content-Type: application/json; charset=utf-8\r\n"), 201);
    assert_int_equal(status_of("Content-Type: application/x-www-form-urlencoded\r\n"), 415);
    assert_int_equal(status_of("Content-Type: text/plain\r\n"), 415);
    assert_int_equal(status_of("Content-Type: application/grpc\r\n"), 505);
    assert_int_equal(status_of("Origin: http://127.0.0.1:7070\r\n"), 415);
    assert_int_equal(status_of("Sec-Fetch-Site: same-origin\r\n"), 415);
    assert_int_equal(status_of("Origin: http://127.0.0.1:7070\r\n" JSON), 201);
    assert_int_equal(status_of("Origin: http://evil.example\r\n" JSON), 403);
}

/* The guard knows what a route leads to. */
static void browsers_elsewhere_change_nothing(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    fixture->session->is_local = false;
    const char *answer =
        web_ask(fixture, "PUT /things/pot", "Origin: http://127.0.0.1:7070\r\n" JSON, "{}");
    assert_non_null(strstr(answer, "HTTP/1.1 403"));
    assert_int_equal(fixture->handled, 0);
    web_close(fixture);
}

static void large_bodies_keep_their_path(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(&(struct rpc_server_limits){.message_bytes = 40});
    assert_answer(web_ask(fixture, "PUT /things/pot", JSON, "{\"service\":\"a longer name\"}"),
                  "200 OK", "{\"service\":\"pot\"}\n");
    const char *answer = web_ask(fixture, "PUT /things/pot", JSON,
                                 "{\"service\":\"a name that is longer than it may be\"}");
    assert_non_null(strstr(answer, "HTTP/1.1 413"));
    assert_non_null(strstr(answer, "the request is too large: 50 bytes (maximum: 40)"));
    web_close(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(paths_have_fields),
        cmocka_unit_test(constants_win_over_fields),
        cmocka_unit_test(failures_have_the_status_of_shops),
        cmocka_unit_test(content_types),
        cmocka_unit_test(browsers_elsewhere_change_nothing),
        cmocka_unit_test(large_bodies_keep_their_path),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
