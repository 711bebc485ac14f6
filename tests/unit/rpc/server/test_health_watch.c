/*
 * test_health_watch.c - grpc.health.v1.Health/Watch as the gRPC project's health-checking.md has
 * it: the present state at once, each change, SERVICE_UNKNOWN on a stream that stays open.
 */
#include "client_fixture.h"

struct watcher {
    struct rpc_request *request;
    struct result result;
    char told[64]; /* the states: 1 SERVING, 2 NOT_SERVING, 3 SERVICE_UNKNOWN */
    size_t count;
    size_t target;
};

static void on_state_told(void *context, struct rpc_request *request, struct bytes message)
{
    (void)request;
    struct watcher *watcher = context;
    /* HealthCheckResponse.status, its only field. */
    assert_int_equal(message.len, 2);
    assert_int_equal(message.data[0], 0x08);
    assert_true(watcher->count + 1 < sizeof watcher->told);
    watcher->told[watcher->count] = (char)('0' + message.data[1]);
    watcher->count++;
}

static void on_end(void *context, const struct rpc_outcome *outcome)
{
    struct watcher *watcher = context;
    on_outcome(&watcher->result, outcome);
}

static void watch(struct rpc_client *client, struct watcher *watcher, struct bytes request,
                  size_t want)
{
    *watcher = (struct watcher){0};
    watcher->request = rpc_client_call_stream(client, "/grpc.health.v1.Health/Watch", request,
                                              UINT64_MAX, NULL, 0, on_state_told, on_end, watcher);
    rpc_client_want(watcher->request, want);
}

static bool told_enough(void *context)
{
    struct watcher *watcher = context;
    return watcher->count >= watcher->target;
}

static void wait_for_states(uv_loop_t *loop, struct watcher *watcher, const char *states)
{
    watcher->target = strlen(states);
    run_until(loop, told_enough, watcher);
    assert_string_equal(watcher->told, states);
}

#define SERVICE(name, length) BYTES_LITERAL("\x0a" length name)

static void watchers_are_told_the_state_and_each_change(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, NULL);
    uv_loop_t *loop = &fixture.loop;
    struct rpc_client *client = open_client(loop, fixture.address, NULL);
    struct watcher whole;
    struct watcher test;
    struct watcher unknown;
    watch(client, &whole, BYTES_LITERAL(""), 100);
    watch(client, &test, SERVICE("test.Test", "\x09"), 100);
    watch(client, &unknown, SERVICE("test.Tes", "\x08"), 100);
    wait_for_states(loop, &whole, "1");
    wait_for_states(loop, &test, "1");
    wait_for_states(loop, &unknown, "3");
    rpc_server_set_serving(fixture.server, "", false);
    wait_for_states(loop, &whole, "12");
    rpc_server_set_serving(fixture.server, "", false); /* no change */
    rpc_server_set_serving(fixture.server, "test.Test", false);
    wait_for_states(loop, &test, "12");
    rpc_server_set_serving(fixture.server, "", true);
    wait_for_states(loop, &whole, "121");
    struct watcher late;
    watch(client, &late, SERVICE("test.Test", "\x09"), 100);
    wait_for_states(loop, &late, "2");
    rpc_client_cancel(late.request);
    /* A server that drains tells the state first, and then ends the streams. */
    rpc_server_drain(fixture.server, set_flag, &fixture.drained);
    struct watcher *const all[] = {&whole, &test, &unknown};
    for (size_t i = 0; i < 3; i++) {
        run_until(loop, flag_is_set, &all[i]->result.done);
        assert_outcome(&all[i]->result, RPC_UNAVAILABLE, false);
    }
    assert_string_equal(whole.told, "1212");
    assert_string_equal(test.told, "12");
    assert_string_equal(unknown.told, "3");
    run_until(loop, flag_is_set, &fixture.drained);
    close_client(loop, client);
    loop_fixture_close(&fixture);
}

static void request_that_is_none_is_refused(void **state)
{
    (void)state;
    struct loop_fixture fixture;
    loop_fixture_open(&fixture, NULL);
    struct rpc_client *client = open_client(&fixture.loop, fixture.address, NULL);
    struct watcher broken;
    watch(client, &broken, BYTES_LITERAL("\x0a\xff"), 1);
    run_until(&fixture.loop, flag_is_set, &broken.result.done);
    assert_outcome(&broken.result, RPC_INVALID_ARGUMENT, false);
    close_client(&fixture.loop, client);
    loop_fixture_close(&fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(watchers_are_told_the_state_and_each_change),
        cmocka_unit_test(request_that_is_none_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
