/*
 * test_client_outcome.c - the verdict of a command whose deadline ends its retries. The deadline is
 * simulated, so that no case depends on the speed of the machine.
 */
#include "client_fixture.h"

#include "retry.h"

#define ATTEMPTS 3

static const struct fake_step UNKNOWN = {.what = FAKE_FAIL, .status = RPC_UNKNOWN};
static const struct fake_step CUT = {.what = FAKE_CUT};
static const struct fake_step UNAVAILABLE = {.what = FAKE_FAIL, .status = RPC_UNAVAILABLE};
static const struct fake_step OVERLOADED = {.what = FAKE_FAIL, .status = RPC_RESOURCE_EXHAUSTED};

uint64_t __real_retry_pause_ms(struct retry_backoff backoff, uint32_t attempts, uint32_t wait_ms,
                               uint64_t left_ms, uint64_t random);
uint64_t __wrap_retry_pause_ms(struct retry_backoff backoff, uint32_t attempts, uint32_t wait_ms,
                               uint64_t left_ms, uint64_t random);

/* No time is left after the last of ATTEMPTS attempts. */
uint64_t __wrap_retry_pause_ms(struct retry_backoff backoff, uint32_t attempts, uint32_t wait_ms,
                               uint64_t left_ms, uint64_t random)
{
    return __real_retry_pause_ms(backoff, attempts, wait_ms, attempts < ATTEMPTS ? left_ms : 0,
                                 random);
}

static void assert_verdict(struct client_fixture *fixture, struct fake_step first,
                           struct fake_step later, hf_verdict verdict)
{
    fake_cluster_next(fixture->nodes, 0, first);
    fake_cluster_always(fixture->nodes, 0, later);
    const hf_line line = {"A", 1, 1};
    hf_result *result = NULL;
    assert_int_equal(hf_reserve(fixture->client, "order", &line, 1, 0, &result), verdict);
    assert_int_equal(result->attempts, ATTEMPTS);
    assert_int_equal(result->may_have_executed, verdict == HF_OUTCOME_UNKNOWN);
    hf_free(result);
}

static void definite_failures_do_not_hide_an_unknown_attempt(void **state)
{
    assert_verdict(*state, UNKNOWN, UNAVAILABLE, HF_OUTCOME_UNKNOWN);
    assert_verdict(*state, UNKNOWN, OVERLOADED, HF_OUTCOME_UNKNOWN);
}

static void definite_failures_do_not_hide_a_lost_connection(void **state)
{
    assert_verdict(*state, CUT, UNAVAILABLE, HF_OUTCOME_UNKNOWN);
}

static void definite_failures_alone_mean_not_executed(void **state)
{
    assert_verdict(*state, OVERLOADED, UNAVAILABLE, HF_UNREACHABLE);
    assert_verdict(*state, UNAVAILABLE, OVERLOADED, HF_OVERLOADED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(definite_failures_do_not_hide_an_unknown_attempt),
        TEST(definite_failures_do_not_hide_a_lost_connection),
        TEST(definite_failures_alone_mean_not_executed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
