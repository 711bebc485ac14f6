/* How the results of probes add up to an outage. */
#include "cmocka_test.h"

#include "health/outage.h"

/* Records one failed probe each second, from `first_s` to `last_s`. */
static void fail_probes(struct outage *outage, uint64_t first_s, uint64_t last_s)
{
    for (uint64_t second = first_s; second <= last_s; second++) {
        outage_record_probe(outage, HF_UNREACHABLE, second * 1000);
    }
}

static void an_outage_begins_with_the_first_failure(void **state)
{
    (void)state;
    struct outage outage = {0};
    fail_probes(&outage, 500, 500);
    assert_int_equal(outage.duration_ms, 0);
    fail_probes(&outage, 501, 520);
    assert_int_equal(outage.duration_ms, 20000);
}

static void any_response_ends_it(void **state)
{
    (void)state;
    static const hf_verdict responses[] = {HF_OK, HF_DENIED, HF_OVERLOADED, HF_REFUSED};
    for (size_t i = 0; i < sizeof responses / sizeof *responses; i++) {
        struct outage outage = {0};
        fail_probes(&outage, 1, 30);
        outage_record_probe(&outage, responses[i], 31000);
        assert_int_equal(outage.duration_ms, 0);
        fail_probes(&outage, 32, 34);
        assert_int_equal(outage.duration_ms, 2000);
    }
}

static void a_stall_of_the_gateway_does_not_count(void **state)
{
    (void)state;
    struct outage outage = {0};
    fail_probes(&outage, 1, 1);
    fail_probes(&outage, 600, 600);
    assert_int_equal(outage.duration_ms, OUTAGE_MAX_STEP_MS);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_outage_begins_with_the_first_failure),
        cmocka_unit_test(any_response_ends_it),
        cmocka_unit_test(a_stall_of_the_gateway_does_not_count),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
