/* Calls beyond the server's limit on concurrent streams: their queue, and further connections. */
#include "client_fixture.h"

#include <nghttp2/nghttp2.h>

#include "base/limits.h"

#define STREAMS ((size_t)4) /* of one connection */

static struct loop_fixture fixture;
static struct rpc_client *client;
static struct rpc_request *requests[LIMIT_CLIENT_CALLS + 1];
static struct result results[LIMIT_CLIENT_CALLS + 1];
static size_t started;
static size_t submitted; /* to nghttp2 */

typeof(nghttp2_submit_request) __real_nghttp2_submit_request, __wrap_nghttp2_submit_request;

int32_t __wrap_nghttp2_submit_request(nghttp2_session *session,
                                      const nghttp2_priority_spec *priority,
                                      const nghttp2_nv *fields, size_t count,
                                      const nghttp2_data_provider *provider, void *user_data)
{
    submitted++;
    return __real_nghttp2_submit_request(session, priority, fields, count, provider, user_data);
}

static void open_both(size_t server_connections, size_t max_streams)
{
    loop_fixture_open(&fixture, &(struct rpc_server_limits){.streams_per_connection = STREAMS,
                                                            .connections = server_connections});
    client = open_client(&fixture.loop, fixture.address, NULL);
    rpc_client_set_max_streams(client, max_streams);
    started = submitted = 0;
}

static void on_only_outcome(void *context, const struct rpc_outcome *outcome)
{
    assert_false(((struct result *)context)->done);
    on_outcome(context, outcome);
}

static void start_until(size_t count, uint64_t deadline_ms)
{
    for (; count > 0; count--, started++) {
        results[started] = (struct result){0};
        requests[started] =
            rpc_client_call(client, "/test.Test/Hold", BYTES_LITERAL("x"), deadline_ms, NULL, 0,
                            on_only_outcome, &results[started]);
    }
}

static void start(size_t count)
{
    start_until(count, UINT64_MAX);
}

static bool holds(void *count)
{
    return fixture.held_count >= *(size_t *)count;
}

/* Waits until the server has that many calls, and checks that no more follow. */
static void expect_held(size_t count, size_t connections)
{
    run_until(&fixture.loop, holds, &count);
    run_for(&fixture.loop, 20);
    assert_int_equal(fixture.held_count, count);
    assert_int_equal(rpc_server_stats(fixture.server).connections_total, connections);
}

static int close_both(void **state)
{
    (void)state;
    close_client(&fixture.loop, client);
    loop_fixture_close(&fixture);
    for (size_t i = 0; i < started; i++) {
        assert_true(results[i].done);
        buffer_free(&results[i].body);
    }
    return 0;
}

static void queued_calls_are_sent_in_order_on_one_connection(void **state)
{
    (void)state;
    open_both(0, 0);
    start(2 * STREAMS);
    for (size_t answered = STREAMS; answered <= 3 * STREAMS; answered += STREAMS) {
        expect_held(STREAMS, 1);
        loop_fixture_answer_held(&fixture);
        run_until(&fixture.loop, flag_is_set, &results[answered - 1].done);
        start(STREAMS);
        for (size_t i = 0; i < started; i++) {
            assert_int_equal(results[i].done, i < answered);
        }
    }
}

/* nghttp2 searches its own queue for each cancelled request, so they must not wait there. */
static void cancelling_a_queued_call_does_not_involve_nghttp2(void **state)
{
    (void)state;
    open_both(0, 0);
    start(10000);
    expect_held(STREAMS, 1);
    for (size_t i = started - 1; i > STREAMS; i--) {
        rpc_client_cancel(requests[i]);
        assert_outcome(&results[i], RPC_CANCELLED, true);
    }
    assert_int_equal(submitted, STREAMS);
    rpc_client_cancel(requests[0]);
    expect_held(STREAMS + 1, 1);
}

static void the_server_learns_how_much_time_a_queued_call_has_left(void **state)
{
    (void)state;
    open_both(0, 0);
    uint64_t deadline_ms = uv_now(&fixture.loop) + 60000;
    start_until(STREAMS + 1, deadline_ms);
    expect_held(STREAMS, 1);
    run_for(&fixture.loop, 500);
    loop_fixture_answer_held(&fixture);
    expect_held(1, 1);
    assert_in_range(rpc_call_deadline_ms(fixture.held[0]), deadline_ms - 250, deadline_ms + 250);
}

static void a_queued_call_times_out_as_never_sent(void **state)
{
    (void)state;
    open_both(0, 0);
    start(STREAMS);
    expect_held(STREAMS, 1);
    start_until(1, uv_now(&fixture.loop) + 10);
    run_until(&fixture.loop, flag_is_set, &results[STREAMS].done);
    assert_outcome(&results[STREAMS], RPC_DEADLINE_EXCEEDED, true);
    assert_non_null(strstr(results[STREAMS].message, "queued behind other calls"));
}

static void a_further_connection_opens_only_when_the_others_are_full(void **state)
{
    (void)state;
    open_both(0, 2 * STREAMS + 1);
    start(STREAMS);
    expect_held(STREAMS, 1);
    start(1);
    expect_held(STREAMS + 1, 2);
    start(100);
    expect_held(2 * STREAMS + 1, 3);
    loop_fixture_answer_held(&fixture);
    expect_held(2 * STREAMS + 1, 3);
    rpc_client_set_max_streams(client, 1000);
    expect_held(LIMIT_CLIENT_CONNECTIONS * STREAMS, LIMIT_CLIENT_CONNECTIONS);
}

static void the_limit_on_calls_covers_all_connections(void **state)
{
    (void)state;
    open_both(0, 2 * STREAMS);
    start(LIMIT_CLIENT_CALLS);
    expect_held(2 * STREAMS, 2);
    start(1);
    run_until(&fixture.loop, flag_is_set, &results[LIMIT_CLIENT_CALLS].done);
    assert_outcome(&results[LIMIT_CLIENT_CALLS], RPC_RESOURCE_EXHAUSTED, true);
    assert_int_equal(rpc_client_call_count(client), LIMIT_CLIENT_CALLS);
}

static bool has_refused_a_connection(void *context)
{
    (void)context;
    return rpc_server_stats(fixture.server).connections_refused > 0;
}

static void a_refused_further_connection_fails_no_call(void **state)
{
    (void)state;
    open_both(1, 100);
    start(3 * STREAMS);
    run_until(&fixture.loop, has_refused_a_connection, NULL);
    for (int i = 0; i < 3; i++) {
        expect_held(STREAMS, 2);
        assert_int_equal(rpc_client_state(client), RPC_CLIENT_CONNECTED);
        loop_fixture_answer_held(&fixture);
    }
    run_until(&fixture.loop, flag_is_set, &results[started - 1].done);
    for (size_t i = 0; i < started; i++) {
        assert_outcome(&results[i], RPC_OK, false);
    }
}

static bool is_idle(void *context)
{
    (void)context;
    return rpc_client_call_count(client) == 0;
}

static void a_lost_server_ends_each_call_once(void **state)
{
    (void)state;
    open_both(0, 3 * STREAMS);
    start(100);
    expect_held(3 * STREAMS, 3);
    rpc_server_close(fixture.server, set_flag, &fixture.server_closed);
    fixture.server = NULL;
    run_until(&fixture.loop, is_idle, NULL);
    run_until(&fixture.loop, flag_is_set, &fixture.server_closed);
    for (size_t i = 0; i < started; i++) {
        assert_outcome(&results[i], RPC_UNAVAILABLE, i >= 3 * STREAMS);
    }
    assert_int_equal(rpc_client_state(client), RPC_CLIENT_DISCONNECTED);
}

static void shut_down_one_connection(uv_handle_t *handle, void *is_done)
{
    struct sockaddr_in peer;
    int len = sizeof peer;
    if (*(bool *)is_done || handle->type != UV_TCP ||
        uv_tcp_getpeername((uv_tcp_t *)handle, (struct sockaddr *)&peer, &len) != 0) {
        return;
    }
    uv_os_fd_t fd;
    assert_int_equal(uv_fileno(handle, &fd), 0);
    assert_int_equal(shutdown(fd, SHUT_RDWR), 0);
    *(bool *)is_done = true;
}

static void lose_one_connection(void)
{
    bool is_done = false;
    uv_walk(&fixture.loop, shut_down_one_connection, &is_done);
    assert_true(is_done);
}

static bool is_disconnected(void *context)
{
    (void)context;
    return rpc_client_state(client) == RPC_CLIENT_DISCONNECTED;
}

static void idle_connections_are_not_used_after_another_is_lost(void **state)
{
    (void)state;
    open_both(0, 3 * STREAMS);
    start(3 * STREAMS);
    expect_held(3 * STREAMS, 3);
    loop_fixture_answer_held(&fixture);
    run_until(&fixture.loop, is_idle, NULL);
    lose_one_connection();
    run_until(&fixture.loop, is_disconnected, NULL);
    start(1);
    expect_held(1, 4);
}

static bool has_replaced_a_connection(void *context)
{
    (void)context;
    return rpc_server_stats(fixture.server).connections_total == 4 &&
           fixture.held_count == 3 * STREAMS + 1;
}

static void a_lost_connection_fails_only_its_own_calls(void **state)
{
    (void)state;
    open_both(0, 3 * STREAMS);
    start(3 * STREAMS + 1);
    expect_held(3 * STREAMS, 3);
    lose_one_connection();
    run_until(&fixture.loop, has_replaced_a_connection, NULL);
    loop_fixture_answer_held(&fixture);
    run_until(&fixture.loop, is_idle, NULL);
    size_t failed = 0;
    for (size_t i = 0; i < started; i++) {
        failed += results[i].status != RPC_OK;
    }
    assert_int_equal(failed, STREAMS);
    assert_outcome(&results[3 * STREAMS], RPC_OK, false);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_teardown(name, close_both)
    const struct CMUnitTest tests[] = {
        TEST(queued_calls_are_sent_in_order_on_one_connection),
        TEST(cancelling_a_queued_call_does_not_involve_nghttp2),
        TEST(the_server_learns_how_much_time_a_queued_call_has_left),
        TEST(a_queued_call_times_out_as_never_sent),
        TEST(a_further_connection_opens_only_when_the_others_are_full),
        TEST(the_limit_on_calls_covers_all_connections),
        TEST(a_refused_further_connection_fails_no_call),
        TEST(a_lost_server_ends_each_call_once),
        TEST(idle_connections_are_not_used_after_another_is_lost),
        TEST(a_lost_connection_fails_only_its_own_calls),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
