/* test_read_budget.c - an iteration's time for input is limited, and no connection starves. */
#include "cmocka_all.h"

#include "base/limits.h"
#include "server/read_budget.h"

#define CONNECTIONS 6

/* A loop whose connections always have input, and are always visited in the same order. */
struct busy_loop {
    struct read_budget budget;
    uint64_t now_ms;
    struct read_turn turns[CONNECTIONS];
    size_t reads[CONNECTIONS];
};

/* Runs one iteration, with other work after the first connection. Returns the number of reads. */
static size_t iterate(struct busy_loop *loop, uint64_t read_ms, uint64_t other_work_ms)
{
    uint64_t iteration_ms = ++loop->now_ms;
    size_t count = 0;
    for (size_t i = 0; i < CONNECTIONS; i++) {
        if (read_budget_allows(&loop->budget, &loop->turns[i], iteration_ms, loop->now_ms)) {
            loop->now_ms += read_ms;
            loop->reads[i]++;
            count++;
        }
        loop->now_ms += i == 0 ? other_work_ms : 0;
    }
    struct read_turn *turn;
    while ((turn = read_budget_next(&loop->budget, false, iteration_ms, loop->now_ms)) != NULL) {
        loop->now_ms += read_ms;
        loop->reads[turn - loop->turns]++;
        count++;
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
    read_budget_init(&loop.budget);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(iterate(&loop, 1, 0), CONNECTIONS);
    }
    assert_true(
        read_budget_allows(&loop.budget, &loop.turns[0], loop.budget.iteration_ms, loop.now_ms));
}

static void slow_reads_take_turns(void **state)
{
    (void)state;
    struct busy_loop loop = {0};
    read_budget_init(&loop.budget);
    for (size_t i = 0; i < CONNECTIONS; i++) {
        assert_int_equal(iterate(&loop, LOOP_READ_BUDGET_MS / 2, 0), 2);
    }
    assert_each_has_read(&loop, 2);
}

static void other_work_delays_a_read_by_one_iteration(void **state)
{
    (void)state;
    struct busy_loop loop = {0};
    read_budget_init(&loop.budget);
    assert_int_equal(iterate(&loop, 0, LOOP_READ_BUDGET_MS), 1);
    assert_int_equal(iterate(&loop, 0, LOOP_READ_BUDGET_MS), CONNECTIONS);
    assert_int_equal(loop.reads[0], 2);
    assert_int_equal(loop.reads[CONNECTIONS - 1], 1);
}

static void a_closed_connection_leaves_the_queue(void **state)
{
    (void)state;
    struct read_budget budget;
    struct read_turn first = {0};
    struct read_turn gone = {0};
    read_budget_init(&budget);
    assert_true(read_budget_allows(&budget, &first, 100, 100));
    assert_false(read_budget_allows(&budget, &gone, 100, 100 + LOOP_READ_BUDGET_MS));
    read_budget_remove(&gone);
    assert_null(read_budget_next(&budget, false, 200, 200));
    assert_true(read_budget_allows(&budget, &first, 200, 200));
}

static void http2_takes_turns_with_the_others_in_either_order(void **state)
{
    (void)state;
    static const size_t orders[2][5] = {{3, 0, 4, 1, 2}, {3, 2, 4, 1, 0}};
    for (size_t newest_first = 0; newest_first < 2; newest_first++) {
        struct read_budget budget;
        struct read_turn turns[5] = {[3].is_http2 = true, [4].is_http2 = true};
        read_budget_init(&budget);
        assert_true(read_budget_allows(&budget, &turns[0], 100, 100));
        for (size_t i = 0; i < 5; i++) {
            assert_false(read_budget_allows(&budget, &turns[i], 100 + 10 * i, 200));
        }
        assert_int_equal(read_budget_delay_ms(&budget, 300), 200);
        for (size_t i = 0; i < 5; i++) {
            assert_ptr_equal(read_budget_next(&budget, newest_first, 300, 300),
                             &turns[orders[newest_first][i]]);
        }
        assert_int_equal(read_budget_delay_ms(&budget, 300), 0);
    }
}

static void a_stream_of_newer_connections_does_not_starve_the_oldest(void **state)
{
    (void)state;
    struct read_budget budget;
    struct read_turn oldest = {0};
    struct read_turn newer = {0};
    read_budget_init(&budget);
    assert_true(read_budget_allows(&budget, &oldest, 100, 100));
    assert_false(read_budget_allows(&budget, &oldest, 100, 200));
    for (size_t turn = 1; turn <= READ_BUDGET_OLDEST_TURN; turn++) {
        assert_false(read_budget_allows(&budget, &newer, 200, 200));
        assert_ptr_equal(read_budget_next(&budget, true, 200, 200),
                         turn < READ_BUDGET_OLDEST_TURN ? &newer : &oldest);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(within_the_budget_every_connection_reads_repeatedly),
        cmocka_unit_test(slow_reads_take_turns),
        cmocka_unit_test(other_work_delays_a_read_by_one_iteration),
        cmocka_unit_test(a_closed_connection_leaves_the_queue),
        cmocka_unit_test(a_stream_of_newer_connections_does_not_starve_the_oldest),
        cmocka_unit_test(http2_takes_turns_with_the_others_in_either_order),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
