/*
 * test_entry_times.c - the archiver tells a step of ledger time from a stamp that the ledger
 * ignores.
 */
#include "cmocka_test.h"
#include "commands/archive/entry_times.h"

#define COUNT 4
#define FIRST 10

struct example {
    uint64_t terms[COUNT];
    int64_t stamps[COUNT];
    uint64_t applied_index;
    int64_t node_ms;
    int64_t expected[COUNT];
    uint64_t step_index; /* 0: none */
};

static void check(struct example example)
{
    const hf_log log = {.applied_index = example.applied_index, .ledger_time_ms = example.node_ms};
    struct entry_times times = {.last_ms = 100};
    struct archive_step step = {0};
    for (size_t i = 0; i < COUNT; i++) {
        const hf_log_entry entry = {.term = example.terms[i], .time_ms = example.stamps[i]};
        assert_int_equal(entry_times_next(&times, &log, &entry, FIRST + i, true),
                         example.expected[i]);
    }
    assert_int_equal(times.steps.len, example.step_index != 0 ? sizeof step : 0);
    if (times.steps.len > 0) {
        memcpy(&step, times.steps.data, sizeof step);
        assert_int_equal(step.index, example.step_index);
        assert_int_equal(step.from_ms, example.expected[step.index - FIRST - 1]);
        assert_int_equal(step.to_ms, example.expected[step.index - FIRST]);
    }
    buffer_free(&times.steps);
}

static void a_new_leaders_low_stamps_are_no_step(void **state)
{
    (void)state;
    check((struct example){{1, 2, 2, 2}, {300, 150, 160, 0}, 20, 400, {300, 300, 300, 300}, 0});
}

static void a_drop_within_a_term_is_a_step_although_time_has_passed_it_since(void **state)
{
    (void)state;
    check((struct example){{1, 1, 1, 1}, {300, 0, 150, 160}, 20, 400, {300, 300, 150, 160}, 12});
}

static void a_drop_at_an_election_is_a_step_if_the_node_confirms_it(void **state)
{
    (void)state;
    check((struct example){{1, 2, 2, 2}, {300, 150, 160, 170}, 20, 200, {300, 150, 160, 170}, 11});
}

static void the_last_applied_entry_has_the_nodes_time(void **state)
{
    (void)state;
    check((struct example){{1, 1, 1, 1}, {300, 310, 320, 330}, 13, 150, {300, 310, 320, 150}, 13});
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_leaders_low_stamps_are_no_step),
        cmocka_unit_test(a_drop_within_a_term_is_a_step_although_time_has_passed_it_since),
        cmocka_unit_test(a_drop_at_an_election_is_a_step_if_the_node_confirms_it),
        cmocka_unit_test(the_last_applied_entry_has_the_nodes_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
