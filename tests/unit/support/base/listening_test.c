/*
 * Listening: every address of a name, and what is said of one that can't be had. The names of this
 * test are looked up below.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/listening.h"

int __real_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **found);
int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **found);

static const struct {
    const char *name;
    const char *addresses[3];
} NAMES[] = {
    {"both.test", {"::1", "127.0.0.1"}},
    {"twice.test", {"127.0.0.1", "127.0.0.1"}},
    {"partly.test", {"203.0.113.7", "127.0.0.1"}},
    {"elsewhere.test", {"203.0.113.7", "203.0.113.8"}},
};

int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **found)
{
    for (size_t i = 0; i < sizeof NAMES / sizeof NAMES[0]; i++) {
        if (strcmp(NAMES[i].name, host) != 0) {
            continue;
        }
        struct addrinfo **next = found;
        for (const char *const *at = NAMES[i].addresses; *at != NULL; at++) {
            assert_int_equal(__real_getaddrinfo(*at, port, hints, next), 0);
            next = &(*next)->ai_next;
        }
        return 0;
    }
    return __real_getaddrinfo(host, port, hints, found);
}

static bool can_connect(const char *host, uint16_t port)
{
    char text[8];
    struct addrinfo *found;
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM,
                             .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV};
    snprintf(text, sizeof text, "%u", port);
    assert_int_equal(__real_getaddrinfo(host, text, &hints, &found), 0);
    int fd = socket(found->ai_family, SOCK_STREAM, 0);
    bool connected = fd >= 0 && connect(fd, found->ai_addr, found->ai_addrlen) == 0;
    if (fd >= 0) {
        close(fd);
    }
    freeaddrinfo(found);
    return connected;
}

static bool has_ipv6(void)
{
    struct listening listening;
    struct error error;
    bool has = listening_bind(&listening, "[::1]:0", &error);
    listening_close(&listening);
    if (!has) {
        print_message("# no IPv6 here: %s\n", error.text);
    }
    return has;
}

static void open_it(struct listening *listening, const char *text)
{
    struct error error;
    if (!listening_open(listening, text, &error)) {
        fail_msg("%s", error.text);
    }
}

static void every_address_of_a_name_is_listened_on(void **state)
{
    (void)state;
    struct listening listening;
    if (has_ipv6()) {
        open_it(&listening, "both.test:0");
        assert_int_equal(listening.count, 2);
        assert_true(can_connect("::1", listening.port));
        assert_true(can_connect("127.0.0.1", listening.port));
        listening_close(&listening);
    }
    open_it(&listening, "twice.test:0"); /* as resolvers do, where a file lists it twice */
    assert_int_equal(listening.count, 1);
    listening_close(&listening);
    open_it(&listening, "partly.test:0"); /* the other is another machine's, or not up */
    assert_int_equal(listening.count, 1);
    assert_true(can_connect("127.0.0.1", listening.port));
    listening_close(&listening);
}

static void the_wildcard_of_ipv6_takes_ipv4_too(void **state)
{
    (void)state;
    struct listening listening;
    if (has_ipv6()) {
        open_it(&listening, "[::]:0");
        assert_true(can_connect("::1", listening.port));
        assert_true(can_connect("127.0.0.1", listening.port));
        listening_close(&listening);
    }
    open_it(&listening, "0.0.0.0:0");
    assert_true(can_connect("127.0.0.1", listening.port));
    assert_false(can_connect("::1", listening.port));
    listening_close(&listening);
}

static void assert_refused(const char *text, const char *which, const char *why)
{
    struct listening listening;
    struct error error = {0};
    assert_false(listening_open(&listening, text, &error));
    assert_int_equal(listening.count, 0);
    if (strstr(error.text, text) == NULL || strstr(error.text, which) == NULL ||
        strstr(error.text, why) == NULL) {
        fail_msg("\"%s\" does not name %s, %s and %s", error.text, text, which, why);
    }
}

static void the_address_that_can_not_be_had_is_named(void **state)
{
    (void)state;
    struct listening taken;
    char text[64];
    open_it(&taken, "127.0.0.1:0");
    snprintf(text, sizeof text, "both.test:%u", taken.port);
    if (has_ipv6()) {
        char which[32];
        snprintf(which, sizeof which, "(127.0.0.1:%u)", taken.port);
        assert_refused(text, which, "in use");
        assert_false(can_connect("::1", taken.port)); /* nor half of it */
    }
    snprintf(text, sizeof text, "127.0.0.1:%u", taken.port);
    assert_refused(text, "", "in use");
    listening_close(&taken);
    assert_refused("elsewhere.test:7070", "(203.0.113.8:7070)", "is not assigned to this machine");
    assert_refused("no.such.host.invalid:7070", "", "cannot resolve");
    assert_refused("no-port", "", "no port");
}

static void an_address_held_twice_is_noticed(void **state)
{
    (void)state;
    struct listening one;
    struct listening other;
    struct error error;
    char text[64];
    assert_true(listening_bind(&one, "127.0.0.1:0", &error));
    snprintf(text, sizeof text, "partly.test:%u", one.port);
    assert_true(listening_bind(&other, text, &error)); /* the system does not mind yet */
    assert_true(listening_overlap(&one, &other));
    listening_close(&other);
    assert_true(listening_bind(&other, "127.0.0.1:0", &error));
    assert_false(listening_overlap(&one, &other));
    listening_close(&one);
    listening_close(&other);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_address_of_a_name_is_listened_on),
        cmocka_unit_test(the_wildcard_of_ipv6_takes_ipv4_too),
        cmocka_unit_test(the_address_that_can_not_be_had_is_named),
        cmocka_unit_test(an_address_held_twice_is_noticed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
