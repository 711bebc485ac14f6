/*
 * test_http1_server.c - HTTP/1.1 on real sockets: idle, slow and sudden ends of connections, and
 * that what comes before its turn is taken up. (What is said is tested without sockets.)
 */
#include "cmocka_all.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "loop_fixture.h"
#include "socket_peer.h"

/* The fixture's methods know no JSON: their messages go as they are. */
#define CALL(method, length)                                                                       \
    "POST /test.Test/" method " HTTP/1.1\r\nHost: localhost\r\n"                                   \
    "Content-Type: application/proto\r\nContent-Length: " length "\r\n\r\n"

static void say(struct socket_peer *peer, const char *text)
{
    socket_peer_send(peer, bytes_of_string(text));
}

struct heard {
    struct socket_peer *peer;
    const char *end;
};

static bool has_heard(void *context)
{
    const struct heard *heard = context;
    struct bytes end = bytes_of_string(heard->end);
    const struct buffer *all = &heard->peer->received;
    return all->len >= end.len && memcmp(all->data + all->len - end.len, end.data, end.len) == 0;
}

static void wait_for(struct loop_fixture *fixture, struct socket_peer *peer, const char *end)
{
    struct heard heard = {peer, end};
    run_until(&fixture->loop, has_heard, &heard);
}

static void connect_to(struct loop_fixture *fixture, struct socket_peer *peer)
{
    socket_peer_connect(peer, &fixture->loop, rpc_server_port(fixture->server));
}

static void idle_connection_is_closed(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, &(struct rpc_server_limits){.idle_ms = 100});
    struct socket_peer idle;
    struct socket_peer waiting;
    connect_to(&fixture, &idle);
    connect_to(&fixture, &waiting);
    say(&idle, CALL("Echo", "5") "hello");
    say(&waiting, CALL("Hold", "0"));
    wait_for(&fixture, &idle, "\r\n\r\nhello");
    run_until(&fixture.loop, flag_is_set, &idle.ended);
    run_for(&fixture.loop, 100);
    assert_false(waiting.ended); /* it waits for an answer */
    assert_int_equal(fixture.notices, 0);
    loop_fixture_answer_held(&fixture);
    wait_for(&fixture, &waiting, "held");
    run_until(&fixture.loop, flag_is_set, &waiting.ended);
    socket_peer_close(&idle);
    socket_peer_close(&waiting);
    loop_fixture_close(&fixture);
}

/* More than is read ahead of the turn of what it asks for. */
static void flood_of_requests_is_answered_in_order(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, NULL);
    struct socket_peer peer;
    connect_to(&fixture, &peer);
    struct buffer all = {0};
    size_t count = 8 * LIMIT_PIPELINED_BYTES / strlen(CALL("Echo", "5"));
    buffer_printf(&all, "%s", CALL("Hold", "0"));
    for (size_t i = 0; i < count; i++) {
        buffer_printf(&all, "%s%05zu", CALL("Echo", "5"), i);
    }
    socket_peer_send(&peer, buffer_bytes(&all));
    run_for(&fixture.loop, 20);
    assert_int_equal(fixture.held_count, 1);
    assert_int_equal(fixture.echoed, 0);
    loop_fixture_answer_held(&fixture);
    char last[16];
    snprintf(last, sizeof last, "%05zu", count - 1);
    wait_for(&fixture, &peer, last);
    assert_int_equal(fixture.echoed, count);
    buffer_free(&all);
    socket_peer_close(&peer);
    loop_fixture_close(&fixture);
}

static bool connection_dropped(void *context)
{
    struct loop_fixture *fixture = context;
    return rpc_server_stats(fixture->server).connections_dropped > 0;
}

static void client_that_does_not_read_is_dropped(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, &(struct rpc_server_limits){.stall_timeout_ms = 200});
    fixture.reply_bytes = LIMIT_REPLY_BYTES; /* more than two sockets hold */
    struct socket_peer slow;
    connect_to(&fixture, &slow);
    socket_peer_read(&slow, false);
    say(&slow, CALL("Large", "0"));
    run_until(&fixture.loop, connection_dropped, &fixture);
    assert_non_null(strstr(fixture.notice, "is not reading its replies"));
    assert_int_equal(rpc_server_stats(fixture.server).call_bytes, 0);
    socket_peer_close(&slow);
    loop_fixture_close(&fixture);
}

/* Balancers ask so, and look at the status alone. */
static void health_is_a_status(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, NULL);
    static const char *const heard[] = {"HTTP/1.1 200 ", "HTTP/1.1 503 "};
    for (size_t i = 0; i < 2; i++) {
        struct socket_peer balancer;
        rpc_server_set_serving(fixture.server, "", i == 0);
        connect_to(&fixture, &balancer);
        say(&balancer, "GET /health HTTP/1.0\r\n\r\n");
        run_until(&fixture.loop, flag_is_set, &balancer.ended);
        assert_memory_equal(balancer.received.data, heard[i], strlen(heard[i]));
        socket_peer_close(&balancer);
    }
    loop_fixture_close(&fixture);
}

/* {"service": "xx..."}, which is read in the pool. No service has such a name. */
static struct buffer large_check(void)
{
    struct buffer request = {0};
    size_t len = 8 * LIMIT_LOOP_JSON_BYTES;
    buffer_printf(&request,
                  "POST /grpc.health.v1.Health/Check HTTP/1.0\r\nContent-Type: application/json\r\n"
                  "Content-Length: %zu\r\n\r\n{\"service\":\"",
                  len + 14);
    memset(buffer_reserve(&request, len), 'x', len);
    request.len += len;
    buffer_printf(&request, "\"}");
    return request;
}

static void large_messages_are_read_in_the_pool(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, NULL);
    struct socket_peer peers[8];
    struct buffer request = large_check();
    for (size_t i = 0; i < 8; i++) {
        connect_to(&fixture, &peers[i]);
        socket_peer_send(&peers[i], buffer_bytes(&request));
    }
    for (size_t i = 0; i < 8; i++) {
        run_until(&fixture.loop, flag_is_set, &peers[i].ended);
        assert_memory_equal(peers[i].received.data, "HTTP/1.1 404 ", 13);
        socket_peer_close(&peers[i]);
    }
    /* And the server may go at any moment. */
    connect_to(&fixture, &peers[0]);
    socket_peer_send(&peers[0], buffer_bytes(&request));
    while (rpc_server_stats(fixture.server).call_bytes < 8 * LIMIT_LOOP_JSON_BYTES) {
        uv_run(&fixture.loop, UV_RUN_ONCE);
    }
    rpc_server_close(fixture.server, set_flag, &fixture.server_closed);
    fixture.server = NULL;
    run_until(&fixture.loop, flag_is_set, &fixture.server_closed);
    socket_peer_close(&peers[0]);
    buffer_free(&request);
    loop_fixture_close(&fixture);
}

static bool all_cancelled(void *context)
{
    struct loop_fixture *fixture = context;
    return fixture->held_count > 0 && fixture->cancelled == fixture->held_count;
}

static void client_that_goes_cancels_its_call(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, NULL);
    struct socket_peer peer;
    connect_to(&fixture, &peer);
    say(&peer, CALL("Hold", "0"));
    run_for(&fixture.loop, 10);
    socket_peer_reset(&peer);
    run_until(&fixture.loop, all_cancelled, &fixture);
    loop_fixture_answer_held(&fixture);
    loop_fixture_close(&fixture);
}

/* As `nc -N` does; and a client that closes does not differ, until something is sent to it. */
static void client_that_shuts_its_end_is_answered(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, NULL);
    fixture.reply_bytes = LIMIT_REPLY_BYTES; /* more than two sockets hold */
    struct socket_peer peer;
    connect_to(&fixture, &peer);
    say(&peer, "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n" CALL("Large", "0"));
    socket_peer_shut(&peer);
    run_until(&fixture.loop, flag_is_set, &peer.ended);
    assert_memory_equal(peer.received.data, "HTTP/1.1 200 ", 13);
    assert_true(peer.received.len > LIMIT_REPLY_BYTES);
    socket_peer_close(&peer);

    connect_to(&fixture, &peer);
    say(&peer, CALL("Hold", "0"));
    while (fixture.held_count == 0) {
        uv_run(&fixture.loop, UV_RUN_ONCE);
    }
    socket_peer_close(&peer);
    run_until(&fixture.loop, all_cancelled, &fixture);
    assert_int_equal(fixture.notices, 0);
    loop_fixture_close(&fixture);
}

static bool no_streams(void *context)
{
    struct loop_fixture *fixture = context;
    return rpc_server_stats(fixture->server).streams == 0;
}

/* However much it has sent that nobody reads. */
static void client_that_goes_ends_its_stream(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, NULL);
    struct socket_peer peer;
    connect_to(&fixture, &peer);
    struct buffer all = {0};
    size_t len = 4 * LIMIT_PIPELINED_BYTES;
    buffer_printf(&all, "%s", CALL("Quiet", "0"));
    memset(buffer_reserve(&all, len), 'x', len);
    all.len += len;
    socket_peer_send(&peer, buffer_bytes(&all));
    wait_for(&fixture, &peer, "\r\n\r\n");
    assert_int_equal(rpc_server_stats(fixture.server).streams, 1);
    socket_peer_close(&peer);
    run_until(&fixture.loop, no_streams, &fixture);
    assert_int_equal(fixture.cancelled, 1);
    buffer_free(&all);
    loop_fixture_close(&fixture);
}

/* What the kernel says of the server's end of the connection: /proc/net/tcp, after the queues "02:"
 * for a question that is due, and in how many hundredths of a second. */
static bool is_asked_within(int port, const struct socket_peer *peer, unsigned long hundredths)
{
    struct sockaddr_in own;
    int len = sizeof own;
    char line[256];
    char wanted[32];
    bool found = false;
    assert_int_equal(uv_tcp_getsockname(&peer->tcp, (struct sockaddr *)&own, &len), 0);
    snprintf(wanted, sizeof wanted, ":%04X 0100007F:%04X ", (unsigned)port, ntohs(own.sin_port));
    FILE *file = fopen("/proc/net/tcp", "r");
    assert_non_null(file);
    while (fgets(line, sizeof line, file) != NULL) {
        unsigned timer;
        unsigned long due;
        const char *at = strstr(line, wanted);
        if (at != NULL && sscanf(at + strlen(wanted), "%*x %*x:%*x %x:%lx", &timer, &due) == 2) {
            found = timer == 2 && due <= hundredths;
        }
    }
    fclose(file);
    return found;
}

/* Its machine may be gone, and HTTP/1.1 has no question that it could answer. */
static void tcp_asks_for_a_sign_of_life(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, &(struct rpc_server_limits){.silence_ms = 4000});
    struct socket_peer waiting;
    connect_to(&fixture, &waiting);
    say(&waiting, CALL("Hold", "0"));
    run_for(&fixture.loop, 20);
    assert_int_equal(fixture.held_count, 1);
    assert_true(is_asked_within(rpc_server_port(fixture.server), &waiting, 500));
    loop_fixture_answer_held(&fixture);
    wait_for(&fixture, &waiting, "held");
    socket_peer_close(&waiting);
    loop_fixture_close(&fixture);
}

static void drain_lets_calls_end(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, NULL);
    struct socket_peer busy;
    struct socket_peer idle;
    struct socket_peer silent;
    connect_to(&fixture, &busy);
    connect_to(&fixture, &idle);
    connect_to(&fixture, &silent);
    say(&busy, CALL("Hold", "0"));
    say(&idle, CALL("Echo", "5") "hello");
    wait_for(&fixture, &idle, "hello");
    run_for(&fixture.loop, 10);
    rpc_server_drain(fixture.server, set_flag, &fixture.drained);
    run_until(&fixture.loop, flag_is_set, &idle.ended);
    run_until(&fixture.loop, flag_is_set, &silent.ended);
    assert_false(busy.ended);
    loop_fixture_answer_held(&fixture);
    wait_for(&fixture, &busy, "held");
    run_until(&fixture.loop, flag_is_set, &busy.ended);
    socket_peer_close(&busy);
    socket_peer_close(&idle);
    socket_peer_close(&silent);
    run_until(&fixture.loop, flag_is_set, &fixture.drained);
    loop_fixture_close(&fixture);
}

static void last_answers_leave_before_the_end(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, NULL);
    struct socket_peer peer;
    connect_to(&fixture, &peer);
    say(&peer, CALL("Hold", "0") CALL("Hold", "0"));
    run_for(&fixture.loop, 10);
    loop_fixture_answer_held(&fixture);
    rpc_server_close(fixture.server, set_flag, &fixture.server_closed);
    fixture.server = NULL;
    wait_for(&fixture, &peer, "held");
    run_until(&fixture.loop, flag_is_set, &peer.ended);
    run_until(&fixture.loop, flag_is_set, &fixture.server_closed);
    assert_int_equal(fixture.held_count, 0); /* the second has not begun */
    socket_peer_close(&peer);
    loop_fixture_close(&fixture);
}

struct closer {
    struct rpc_server *server;
    struct rpc_call *call;
    size_t calls;
    bool closed;
};

static void on_close(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    struct closer *closer = context;
    closer->call = call;
    closer->calls++;
    rpc_server_close(closer->server, set_flag, &closer->closed);
}

static void server_may_be_closed_inside_a_handler(void **state)
{
    (void)state;
    struct closer closer = {0};
    uv_loop_t loop;
    uv_loop_init(&loop);
    const struct rpc_method method = {.path = "/test.Test/Close", .handler = on_close};
    struct error error = {0};
    closer.server = rpc_server_open(
        &loop,
        &(struct rpc_server_config){
            .address = "127.0.0.1:0", .methods = &method, .method_count = 1, .context = &closer},
        &error);
    assert_non_null(closer.server);
    struct socket_peer peer;
    socket_peer_connect(&peer, &loop, rpc_server_port(closer.server));
    say(&peer, CALL("Close", "0") CALL("Close", "0"));
    run_until(&loop, flag_is_set, &closer.closed);
    assert_int_equal(closer.calls, 1);
    rpc_call_reply(closer.call, BYTES_LITERAL("late"));
    socket_peer_close(&peer);
    assert_int_equal(uv_loop_close(&loop), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(idle_connection_is_closed),
        cmocka_unit_test(flood_of_requests_is_answered_in_order),
        cmocka_unit_test(client_that_does_not_read_is_dropped),
        cmocka_unit_test(health_is_a_status),
        cmocka_unit_test(large_messages_are_read_in_the_pool),
        cmocka_unit_test(client_that_goes_cancels_its_call),
        cmocka_unit_test(client_that_shuts_its_end_is_answered),
        cmocka_unit_test(client_that_goes_ends_its_stream),
        cmocka_unit_test(tcp_asks_for_a_sign_of_life),
        cmocka_unit_test(drain_lets_calls_end),
        cmocka_unit_test(last_answers_leave_before_the_end),
        cmocka_unit_test(server_may_be_closed_inside_a_handler),
    };
    signal(SIGPIPE, SIG_IGN); /* as a node does: some clients go before they are answered */
    return cmocka_run_group_tests(tests, NULL, NULL);
}
