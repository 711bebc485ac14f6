/*
 * loop_clock_test.c - libuv uses the clock of tests/lib/loop_clock.c.
 */
#include "test_mode.h"

#include <uv.h>

#define DELAY_MS 50

static uint64_t now_ms(void)
{
    return uv_hrtime() / 1000000;
}

static void a_pause_counts_only_in_the_full_run(void **state)
{
    (void)state;
    uint64_t start_ms = now_ms();
    uv_sleep(DELAY_MS);
    assert_int_equal(now_ms() - start_ms >= DELAY_MS, test_is_full());
}

static void close_timer(uv_timer_t *timer)
{
    uv_close((uv_handle_t *)timer, NULL);
}

static void an_idle_loop_advances_the_clock(void **state)
{
    (void)state;
    uv_loop_t loop;
    uv_timer_t timer;
    assert_int_equal(uv_loop_init(&loop), 0);
    uint64_t start_ms = uv_now(&loop);
    uv_timer_init(&loop, &timer);
    uv_timer_start(&timer, close_timer, DELAY_MS, 0);
    uv_run(&loop, UV_RUN_DEFAULT);
    assert_in_range(now_ms() - start_ms, DELAY_MS, test_is_full() ? UINT32_MAX : DELAY_MS + 1);
    assert_int_equal(uv_loop_close(&loop), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_pause_counts_only_in_the_full_run),
        cmocka_unit_test(an_idle_loop_advances_the_clock),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
