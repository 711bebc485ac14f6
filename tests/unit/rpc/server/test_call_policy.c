/* test_call_policy.c - when an HTTP/1.1 caller has left, and what that does to its call. */
#include "cmocka_all.h"

#include "web_fixture.h"

#define HOLD "GET /test.Web/Hold?service=a HTTP/1.1\r\nHost: localhost\r\n\r\n"

static struct socket_times kernel;

static void read_times(void *owner, struct socket_times *times)
{
    (void)owner;
    *times = kernel;
}

/* Returns a server that has just read `requests`, which arrived `unread_ms` ago. */
static struct web_fixture *open_with(const char *requests, uint64_t unread_ms)
{
    struct web_fixture *fixture = web_open(NULL);
    uint64_t arrived_ms = fixture->registry->now_ms - unread_ms;
    kernel = (struct socket_times){.data_ms = arrived_ms, .packet_ms = arrived_ms};
    fixture->session->read_times = read_times;
    web_talk(fixture, requests);
    return fixture;
}

static bool set_policy(struct web_fixture *fixture, enum rpc_call_policy policy)
{
    struct rpc_denial refusal = {.status = RPC_OK};
    bool may_run = rpc_call_set_policy(fixture->held, policy, &refusal);
    assert_int_equal(refusal.status, may_run ? RPC_OK : RPC_CANCELLED);
    return may_run;
}

/* The server notices the close only much later. */
static void close_after(struct web_fixture *fixture, uint64_t waited_ms)
{
    kernel.packet_ms = kernel.data_ms + waited_ms;
    kernel.has_ended = true;
    fixture->registry->now_ms += 5000;
    server_session_half_close(fixture->session);
}

static void finish(struct web_fixture *fixture)
{
    if (fixture->held != NULL) {
        rpc_call_reply(fixture->held, BYTES_LITERAL(""));
        fixture->held = NULL;
    }
    web_close(fixture);
}

static bool is_dropped(const char *requests, enum rpc_call_policy policy, uint64_t waited_ms)
{
    struct web_fixture *fixture = open_with(requests, 0);
    assert_true(set_policy(fixture, policy));
    close_after(fixture, waited_ms);
    bool dropped = fixture->session->is_dropped;
    assert_int_equal(fixture->cancelled, dropped);
    assert_int_equal(fixture->registry->calls_abandoned, dropped);
    finish(fixture);
    return dropped;
}

static void a_close_after_a_wait_drops_only_a_droppable_call(void **state)
{
    (void)state;
    assert_true(is_dropped(HOLD, RPC_POLICY_DROPPABLE, RPC_DEPARTURE_MS));
    assert_true(is_dropped(HOLD, RPC_POLICY_SHEDDABLE, RPC_DEPARTURE_MS));
    assert_false(is_dropped(HOLD, RPC_POLICY_SHEDDABLE, RPC_DEPARTURE_MS - 1));
    assert_false(is_dropped(HOLD, RPC_POLICY_NONE, 1000));
    assert_false(is_dropped(HOLD, RPC_POLICY_ESSENTIAL, 1000));
    assert_false(is_dropped(HOLD HOLD, RPC_POLICY_DROPPABLE, 1000));
}

static void a_close_that_is_still_unread_counts(void **state)
{
    (void)state;
    for (uint64_t waited_ms = 0; waited_ms <= 1000; waited_ms += 1000) {
        struct web_fixture *fixture = open_with(HOLD, 2000);
        kernel.packet_ms += waited_ms;
        kernel.has_ended = true;
        assert_int_equal(set_policy(fixture, RPC_POLICY_SHEDDABLE), waited_ms == 0);
        finish(fixture);
    }
}

static void a_request_behind_a_refused_one_is_still_read(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_with(HOLD HOLD, 2000);
    kernel.packet_ms += 1000;
    kernel.has_ended = true;
    assert_false(set_policy(fixture, RPC_POLICY_SHEDDABLE));
    assert_int_equal(fixture->registry->calls_abandoned, 1);
    assert_false(fixture->session->is_dropped);
    rpc_call_reply(fixture->held, BYTES_LITERAL(""));
    fixture->held = NULL;
    web_talk(fixture, "");
    assert_non_null(fixture->held);
    assert_true(set_policy(fixture, RPC_POLICY_ESSENTIAL));
    finish(fixture);
}

static void an_answer_to_a_caller_that_has_left_counts_as_a_timeout(void **state)
{
    (void)state;
    for (uint32_t has_left = 0; has_left < 2; has_left++) {
        struct web_fixture *fixture = open_with(HOLD, 0);
        assert_true(set_policy(fixture, RPC_POLICY_SHEDDABLE));
        const struct shedder *shedder = fixture->held->shedder;
        kernel.packet_ms += 1000;
        kernel.has_ended = has_left;
        fixture->registry->now_ms += 1200;
        rpc_call_reply(fixture->held, BYTES_LITERAL(""));
        fixture->held = NULL;
        assert_int_equal(shedder->streak.timeouts, has_left);
        finish(fixture);
    }
}

/* Sends a reservation of the fixture's caller, which arrived `unread_ms` ago. Returns its status.
 */
static enum rpc_status reserve(struct web_fixture *fixture, uint64_t unread_ms, bool has_left)
{
    uint64_t now_ms = fixture->registry->now_ms;
    kernel = (struct socket_times){
        .data_ms = now_ms - unread_ms, .packet_ms = now_ms, .has_ended = has_left};
    web_talk(fixture, HOLD);
    struct rpc_denial refusal = {.status = RPC_OK};
    (void)rpc_call_set_policy(fixture->held, RPC_POLICY_SHEDDABLE, &refusal);
    rpc_call_reply(fixture->held, BYTES_LITERAL(""));
    fixture->held = NULL;
    web_talk(fixture, "");
    return refusal.status;
}

static void departed_callers_put_the_newest_input_first_while_shedding(void **state)
{
    (void)state;
    struct web_fixture *fixture = web_open(NULL);
    struct call_registry *registry = fixture->registry;
    fixture->session->read_times = read_times;
    for (uint64_t waited_ms = 0; waited_ms <= SHED_PAUSE_PROOF_MS; waited_ms += 100) {
        assert_int_equal(registry->newest_first_until_ms, 0);
        registry->now_ms += 100;
        assert_int_equal(reserve(fixture, 1000, true), RPC_CANCELLED);
    }
    assert_true(registry->newest_first_until_ms > registry->now_ms);
    registry->read_delay_ms = 1000;
    registry->now_ms += RPC_DEPARTURE_MS;
    assert_int_equal(reserve(fixture, 0, false), RPC_RESOURCE_EXHAUSTED);
    assert_true(registry->newest_first_until_ms <= registry->now_ms);
    registry->read_delay_ms = 0;
    assert_int_equal(reserve(fixture, 0, false), RPC_OK);
    finish(fixture);
}

static void an_acknowledgement_is_not_a_close(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_with(HOLD, 2000);
    kernel.sent_ms = kernel.packet_ms = fixture->registry->now_ms;
    kernel.has_ended = true;
    assert_true(set_policy(fixture, RPC_POLICY_DROPPABLE));
    finish(fixture);
}

static void a_tls_alert_does_not_restart_the_wait(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_with(HOLD, 0);
    assert_true(set_policy(fixture, RPC_POLICY_DROPPABLE));
    kernel.data_ms += 1000;
    close_after(fixture, 0);
    assert_int_equal(fixture->cancelled, 1);
    finish(fixture);
}

/* As in a gateway that has to look up the caller's token first. */
static void a_departure_before_the_policy_is_remembered(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_with(HOLD, 0);
    close_after(fixture, 1000);
    kernel.sent_ms = kernel.packet_ms = fixture->registry->now_ms;
    assert_false(set_policy(fixture, RPC_POLICY_DROPPABLE));
    finish(fixture);
}

static void an_essential_call_outlives_its_connection(void **state)
{
    (void)state;
    struct web_fixture *fixture = open_with(HOLD, 0);
    assert_true(set_policy(fixture, RPC_POLICY_ESSENTIAL));
    server_session_disconnect(fixture->session);
    assert_int_equal(fixture->cancelled, 0);
    finish(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_close_after_a_wait_drops_only_a_droppable_call),
        cmocka_unit_test(a_close_that_is_still_unread_counts),
        cmocka_unit_test(a_request_behind_a_refused_one_is_still_read),
        cmocka_unit_test(an_answer_to_a_caller_that_has_left_counts_as_a_timeout),
        cmocka_unit_test(departed_callers_put_the_newest_input_first_while_shedding),
        cmocka_unit_test(an_acknowledgement_is_not_a_close),
        cmocka_unit_test(a_tls_alert_does_not_restart_the_wait),
        cmocka_unit_test(a_departure_before_the_policy_is_remembered),
        cmocka_unit_test(an_essential_call_outlives_its_connection),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
