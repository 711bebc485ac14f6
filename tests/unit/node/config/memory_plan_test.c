/*
 * memory_plan_test.c - every budget gives sizes that fit it, and that the largest message fits.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/limits.h"
#include "config/memory_plan.h"

static void check_plan(uint64_t bytes)
{
    const struct memory_plan plan = memory_plan_of(bytes);
    uint64_t total = plan.calls + plan.waiting_commands + plan.waiting_reads + plan.log_tail +
                     2 * plan.peer_queue + (STATE_WRITE_BUFFERS + 1) * plan.write_buffer +
                     2 * plan.id_filter + plan.stock_cache + plan.block_cache + plan.audit +
                     LIMIT_VIEW_READS * plan.report_rows + plan.report_cache;
    assert_in_range(total, bytes / 2, bytes - bytes / 8 - (48u << 20));
    assert_true(total + LIMIT_VIEW_READS * plan.report_work <= bytes - (48u << 20));

    /* The relations that limits.h asserts of the full sizes. */
    assert_in_range(plan.calls, LIMIT_REPLY_BYTES + 1, LIMIT_CALL_BYTES);
    assert_true(plan.waiting_commands > LIMIT_MESSAGE_BYTES);
    assert_true(plan.waiting_reads > LIMIT_MESSAGE_BYTES);
    assert_true(plan.log_unsynced > LIMIT_ENTRY_BYTES);
    assert_true(plan.log_unsynced + LIMIT_PEER_FRAME_BYTES <= plan.log_tail);
    assert_true(plan.peer_queue > LIMIT_APPEND_ITERATION_BYTES + LIMIT_ENTRY_BYTES);
    assert_true(plan.write_buffer <= MAX_WRITE_BUFFER_BYTES); /* for the disk reserve */
    assert_in_range(plan.block_cache, 8u << 20, bytes / 3);
    assert_true(plan.id_filter > (uint64_t)ID_FILTER_FIRST_KEYS * 10 / 8);
}

static void every_budget_is_kept(void **state)
{
    (void)state;
    for (uint64_t bytes = MIN_MEMORY_BYTES; bytes < MAX_MEMORY_BYTES; bytes += bytes / 37) {
        check_plan(bytes);
    }
    check_plan(FULL_BUFFERS_MEMORY_BYTES);
    check_plan(MAX_MEMORY_BYTES);
}

static void most_of_a_large_budget_goes_to_the_caches(void **state)
{
    (void)state;
    const struct memory_plan plan = memory_plan_of(UINT64_C(8) << 30);
    assert_true(plan.stock_cache + plan.block_cache > UINT64_C(5) << 30);
    assert_int_equal(plan.calls, LIMIT_CALL_BYTES);
    assert_int_equal(plan.write_buffer, 128u << 20);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_budget_is_kept),
        cmocka_unit_test(most_of_a_large_budget_goes_to_the_caches),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
