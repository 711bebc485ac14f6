/* Which probes change a gateway's health, on simulated time. */
#include "cmocka_test.h"

#include "leader_watch.h"

static void lost_probes_do_not_count_while_calls_are_answered(void **state)
{
    (void)state;
    struct leader_watch watch = {0};
    assert_true(leader_watch_probed(&watch, HF_OK, 0));
    for (uint64_t now_ms = 0; now_ms < 60000; now_ms += LEADER_SILENCE_MS) {
        leader_watch_answered(&watch, now_ms);
        assert_true(leader_watch_probed(&watch, HF_UNREACHABLE, now_ms + LEADER_SILENCE_MS - 1));
    }
}

static void a_lost_probe_counts_only_during_a_silence(void **state)
{
    (void)state;
    struct leader_watch watch = {0};
    assert_true(leader_watch_probed(&watch, HF_OK, 5000));
    assert_true(leader_watch_probed(&watch, HF_UNREACHABLE, 7000));
    assert_false(leader_watch_probed(&watch, HF_UNREACHABLE, 8000));
    leader_watch_answered(&watch, 8500);
    assert_true(leader_watch_probed(&watch, HF_UNREACHABLE, 9000));
}

static void only_an_accepted_probe_makes_a_gateway_healthy(void **state)
{
    (void)state;
    struct leader_watch watch = {0};
    assert_false(leader_watch_probed(&watch, HF_UNREACHABLE, 1000));
    assert_true(leader_watch_probed(&watch, HF_OK, 4000));
    assert_false(leader_watch_probed(&watch, HF_DENIED, 5000));
    assert_false(leader_watch_probed(&watch, HF_UNREACHABLE, 6000));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lost_probes_do_not_count_while_calls_are_answered),
        cmocka_unit_test(a_lost_probe_counts_only_during_a_silence),
        cmocka_unit_test(only_an_accepted_probe_makes_a_gateway_healthy),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
