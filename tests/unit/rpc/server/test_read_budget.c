/* test_read_budget.c - an iteration's time for input is limited, and no connection starves. */
#include "cmocka_all.h"

#include "base/limits.h"
#include "server/read_budget.h"

#define CONNECTIONS 6

/* A loop whose connections always have input, and are always visited in the same order. */
struct busy_loop {
    struct read_budget budget;
    uint64_t now_ms;
    uint64_t last_rounds[CONNECTIONS];
    size_t reads[CONNECTIONS];
};

/* Runs one iteration, with other work after the first connection. Returns the number of reads. */
static size_t iterate(struct busy_loop *loop, uint64_t read_ms, uint64_t other_work_ms)
{
    uint64_t iteration_ms = ++loop->now_ms;
    size_t count = 0;
    for (size_t i = 0; i < CONNECTIONS; i++) {
        if (read_budget_allows(&loop->budget, &loop->last_rounds[i], iteration_ms, loop->now_ms)) {
            loop->now_ms += read_ms;
            loop->reads[i]++;
            count++;
        }
        loop->now_ms += i == 0 ? other_work_ms : 0;
    }
    return count;
}

static void assert_each_has_read(const struct busy_loop *loop, size_t times)
{
    for (size_t i = 0; i < CONNECTIONS; i++) {
        assert_int_equal(loop->reads[i], times);
    }
}

static void within_the_budget_every_connection_reads_repeatedly(void **state)
{
    (void)state;
    struct busy_loop loop = {0};
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(iterate(&loop, 1, 0), CONNECTIONS);
    }
    assert_true(read_budget_allows(&loop.budget, &loop.last_rounds[0], loop.budget.iteration_ms,
                                   loop.now_ms));
}

static void slow_reads_take_turns(void **state)
{
    (void)state;
    struct busy_loop loop = {0};
    for (size_t i = 0; i < CONNECTIONS; i++) {
        assert_int_equal(iterate(&loop, LOOP_READ_BUDGET_MS / 2, 0), 2);
    }
    assert_each_has_read(&loop, 2);
}

static void other_work_delays_a_read_by_one_iteration(void **state)
{
    (void)state;
    struct busy_loop loop = {0};
    for (size_t round = 1; round <= 3; round++) {
        assert_int_equal(iterate(&loop, 0, LOOP_READ_BUDGET_MS), 1);
        assert_int_equal(iterate(&loop, 0, LOOP_READ_BUDGET_MS), CONNECTIONS - 1);
        assert_each_has_read(&loop, round);
    }
}

static void a_round_ends_if_the_deferred_connection_is_gone(void **state)
{
    (void)state;
    struct read_budget budget = {0};
    uint64_t first = 0;
    uint64_t gone = 0;
    assert_true(read_budget_allows(&budget, &first, 100, 100));
    assert_false(read_budget_allows(&budget, &gone, 100, 100 + LOOP_READ_BUDGET_MS));
    assert_false(read_budget_allows(&budget, &first, 200, 200));
    assert_true(read_budget_allows(&budget, &first, 201, 201));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(within_the_budget_every_connection_reads_repeatedly),
        cmocka_unit_test(slow_reads_take_turns),
        cmocka_unit_test(other_work_delays_a_read_by_one_iteration),
        cmocka_unit_test(a_round_ends_if_the_deferred_connection_is_gone),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
