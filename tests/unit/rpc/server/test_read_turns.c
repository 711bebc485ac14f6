/* test_read_turns.c - a server on real sockets serves the connections that wait for their turn. */
#include "cmocka_all.h"

#include <signal.h>
#include <string.h>

#include "base/limits.h"
#include "loop_fixture.h"
#include "socket_peer.h"

#define PEERS 24
#define REQUEST                                                                                    \
    "POST /test.Test/Echo HTTP/1.1\r\nHost: localhost\r\n"                                         \
    "Content-Type: application/proto\r\nContent-Length: 5\r\n\r\nhello"

typeof(uv_hrtime) __real_uv_hrtime, __wrap_uv_hrtime;

/* Each reading takes half of the budget, so an iteration serves at most two connections. */
uint64_t __wrap_uv_hrtime(void)
{
    static uint64_t ahead_ns;
    ahead_ns += LOOP_READ_BUDGET_MS * UINT64_C(1000000) / 2;
    return __real_uv_hrtime() + ahead_ns;
}

struct busy_server {
    struct loop_fixture fixture;
    struct socket_peer peers[PEERS];
};

static bool all_are_connected(void *context)
{
    return rpc_server_stats(((struct loop_fixture *)context)->server).connections == PEERS;
}

static bool none_is_connected(void *context)
{
    return rpc_server_stats(((struct loop_fixture *)context)->server).connections == 0;
}

static bool has_echoed(void *context)
{
    return ((struct loop_fixture *)context)->echoed > 0;
}

static void send_from_all(struct busy_server *busy, const char *requests)
{
    loop_fixture_open(&busy->fixture, NULL);
    for (size_t i = 0; i < PEERS; i++) {
        socket_peer_connect(&busy->peers[i], &busy->fixture.loop,
                            rpc_server_port(busy->fixture.server));
    }
    run_until(&busy->fixture.loop, all_are_connected, &busy->fixture);
    for (size_t i = 0; i < PEERS; i++) {
        socket_peer_send(&busy->peers[i], bytes_of_string(requests));
    }
    run_until(&busy->fixture.loop, has_echoed, &busy->fixture);
    assert_true(busy->fixture.echoed < PEERS / 2);
}

static void close_peers(struct busy_server *busy)
{
    for (size_t i = 0; i < PEERS; i++) {
        socket_peer_close(&busy->peers[i]);
    }
}

static void pipelined_requests_and_a_half_close_are_read(void **state)
{
    (void)state;
    struct busy_server busy;
    send_from_all(&busy, REQUEST REQUEST REQUEST);
    for (size_t i = 0; i < PEERS; i++) {
        socket_peer_shut(&busy.peers[i]);
    }
    for (size_t i = 0; i < PEERS; i++) {
        const struct buffer *received = &busy.peers[i].received;
        run_until(&busy.fixture.loop, flag_is_set, &busy.peers[i].ended);
        assert_true(received->len > 5);
        assert_memory_equal(received->data + received->len - 5, "hello", 5);
    }
    assert_int_equal(busy.fixture.echoed, 3 * PEERS);
    close_peers(&busy);
    loop_fixture_close(&busy.fixture);
}

static void clients_may_close_while_they_wait(void **state)
{
    (void)state;
    struct busy_server busy;
    send_from_all(&busy, REQUEST REQUEST);
    for (size_t i = 0; i < PEERS; i += 2) {
        socket_peer_reset(&busy.peers[i]);
    }
    close_peers(&busy);
    run_until(&busy.fixture.loop, none_is_connected, &busy.fixture);
    assert_int_equal(busy.fixture.notices, 0);
    loop_fixture_close(&busy.fixture);
}

static void the_server_may_close_while_they_wait(void **state)
{
    (void)state;
    struct busy_server busy;
    send_from_all(&busy, REQUEST);
    rpc_server_close(busy.fixture.server, set_flag, &busy.fixture.server_closed);
    busy.fixture.server = NULL;
    run_until(&busy.fixture.loop, flag_is_set, &busy.fixture.server_closed);
    assert_true(busy.fixture.echoed < PEERS);
    close_peers(&busy);
    loop_fixture_close(&busy.fixture);
}

int main(void)
{
    signal(SIGPIPE, SIG_IGN);
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(pipelined_requests_and_a_half_close_are_read),
        cmocka_unit_test(clients_may_close_while_they_wait),
        cmocka_unit_test(the_server_may_close_while_they_wait),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
