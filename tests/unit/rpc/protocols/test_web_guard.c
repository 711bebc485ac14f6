/*
 * test_web_guard.c - what browsers are kept from, and that programs are not.
 */
#include "cmocka_all.h"

#include <stdio.h>
#include <stdlib.h>

#include "web_fixture.h"

#define JSON "Content-Type: application/json\r\n"

/* The status of a request with these headers; "Host" is the fixture's own if it is not among them.
 */
static int status_from(bool is_local, const char *line, const char *headers)
{
    struct web_fixture *fixture = web_open(NULL);
    fixture->session->is_local = is_local;
    bool is_post = strncmp(line, "POST", 4) == 0;
    const char *answer = web_ask(fixture, line, headers, is_post ? "{}" : "");
    assert_non_null(answer);
    int status = atoi(answer + 9);
    if (status == 403) {
        assert_non_null(strstr(answer, "\"code\":\"permission_denied\""));
        assert_int_equal(fixture->handled, 0);
    }
    web_close(fixture);
    return status;
}

#define GET  "GET /test.Web/Get?service=x"
#define SET  "POST /test.Web/Set"
#define PAGE "GET /"

/* A page elsewhere can let its own name point here (DNS rebinding). */
static void unknown_names_are_refused(void **state)
{
    (void)state;
    static const char *const known[] = {
        "localhost",
        "localhost:7070",
        "LOCALHOST.",
        "my.localhost:7070",
        "127.0.0.1:7070",
        "10.0.0.7",
        "[::1]:7070",
        "[2001:db8::7]",
        "stock.example:80",
        "Stock.Example",
        "db1:7070",
        "",
        /* what nobody can register */
        "inventory-service",
        "stock_1:7070",
        "printer.local",
        "stock.shop.svc",
        "stock.shop.svc.cluster.local:80",
        "nas.home.arpa",
        "Stock.INTERNAL.",
        "shop.test",
    };
    static const char *const unknown[] = {
        "evil.example",   "evil.example:7070",  "stock.example.evil", "notlocalhost.evil",
        "localhost.evil", "127.0.0.1.evil",     "db1,stock.example",  "db,evil",
        "[evil]",         "127.0.0.1@evil",     "evil@local",         "evil.notlocal",
        "evil.arpa",      "cluster.local.evil",
    };
    char headers[200];
    for (size_t i = 0; i < sizeof known / sizeof known[0]; i++) {
        snprintf(headers, sizeof headers, "Host: %s\r\n" JSON, known[i]);
        assert_int_equal(status_from(true, SET, headers), 200);
        assert_int_equal(status_from(false, PAGE, headers), 200);
    }
    for (size_t i = 0; i < sizeof unknown / sizeof unknown[0]; i++) {
        snprintf(headers, sizeof headers, "Host: %s\r\n" JSON, unknown[i]);
        assert_int_equal(status_from(true, SET, headers), 403);
        assert_int_equal(status_from(true, GET, headers), 403);
        assert_int_equal(status_from(true, PAGE, headers), 403);
    }
    struct web_fixture *fixture = web_open(NULL);
    const char *answer = web_ask(fixture, GET, "Host: evil.example\r\n", "");
    assert_non_null(strstr(answer, "'evil.example'"));
    assert_non_null(strstr(answer, "turn on --access, restart, and add the name to --host-names"));
    web_close(fixture);
}

static void pages_of_other_origins_are_refused(void **state)
{
    (void)state;
    static const char *const foreign[] = {
        "Origin: http://evil.example\r\n",
        "Origin: http://127.0.0.1\r\n", /* another port is another origin */
        "Origin: http://127.0.0.1:7071\r\n",
        "Origin: null\r\n",
        "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: no-cors\r\n",
        "Sec-Fetch-Site: same-site\r\nSec-Fetch-Mode: cors\r\n",
        "Sec-Fetch-Site: cross-site\r\n",
    };
    char headers[300];
    for (size_t i = 0; i < sizeof foreign / sizeof foreign[0]; i++) {
        snprintf(headers, sizeof headers, "%s" JSON, foreign[i]);
        assert_int_equal(status_from(true, SET, headers), 403);
        assert_int_equal(status_from(true, GET, headers), 403);
        assert_int_equal(status_from(true, PAGE, headers), 403);
    }
    /* A link to a page is followed by a person. */
    static const char link[] = "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: navigate\r\n" JSON;
    assert_int_equal(status_from(true, PAGE, link), 200);
    assert_int_equal(status_from(true, "HEAD /", link), 200);
    assert_int_equal(status_from(true, "GET /nothing", link), 404);
    assert_int_equal(status_from(true, GET, link), 403);
    assert_int_equal(status_from(true, SET, link), 403);
    /* What a page of our own sends. */
    static const char own[] = "Origin: http://127.0.0.1:7070\r\nSec-Fetch-Site: same-origin\r\n"
                              "Sec-Fetch-Mode: cors\r\n" JSON;
    assert_int_equal(status_from(true, SET, own), 200);
    assert_int_equal(status_from(true, GET, own), 200);
}

static void browsers_elsewhere_change_nothing(void **state)
{
    (void)state;
    static const char own[] = "Origin: http://127.0.0.1:7070\r\n" JSON;
    static const char typed[] = "Sec-Fetch-Site: none\r\n" JSON;
    assert_int_equal(status_from(false, SET, own), 403);
    assert_int_equal(status_from(false, SET, typed), 403);
    assert_int_equal(status_from(false, GET, own), 200);
    assert_int_equal(status_from(false, PAGE, typed), 200);
    /* Through a proxy that stands here, too. */
    assert_int_equal(
        status_from(true, SET,
                    "Origin: http://127.0.0.1:7070\r\nX-Forwarded-For: 1.2.3.4\r\n" JSON),
        403);
    assert_int_equal(
        status_from(true, SET, "Origin: http://127.0.0.1:7070\r\nForwarded: for=1.2.3.4\r\n" JSON),
        403);
    assert_int_equal(status_from(true, SET, "Host: db1\r\nOrigin: http://db1\r\n" JSON), 403);
    assert_int_equal(status_from(true, SET, "Host: 10.0.0.7\r\nOrigin: http://10.0.0.7\r\n" JSON),
                     403);
    assert_int_equal(status_from(true, SET, "Host: localhost\r\nOrigin: http://localhost\r\n" JSON),
                     200);
    assert_int_equal(status_from(true, SET, "Host: [::1]\r\nOrigin: http://[::1]\r\n" JSON), 200);
    /* A program may, from anywhere. Some send a part of what browsers send. */
    assert_int_equal(status_from(false, SET, JSON), 200);
    assert_int_equal(status_from(false, SET, "Sec-Fetch-Mode: cors\r\n" JSON), 200);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(unknown_names_are_refused),
        cmocka_unit_test(pages_of_other_origins_are_refused),
        cmocka_unit_test(browsers_elsewhere_change_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
