/* The order in which the leader's queue serves proposals, before and after a timeout. */
#include "cmocka_test.h"

#include "core/waiting.h"

static struct waiting queue;
static struct proposal proposals[16];
static size_t used;
static uint64_t now_ms;

static int reset(void **state)
{
    (void)state;
    waiting_init(&queue);
    used = 0;
    now_ms = 1;
    return 0;
}

static struct proposal *add(uint32_t caller, bool has_reservation, uint64_t timeout_ms)
{
    struct proposal *proposal = &proposals[used++];
    *proposal = (struct proposal){.command_count = 1,
                                  .caller = caller,
                                  .has_reservation = has_reservation,
                                  .queued_ms = now_ms,
                                  .deadline_ms = timeout_ms != 0 ? now_ms + timeout_ms : 0};
    waiting_add(&queue, proposal);
    return proposal;
}

static struct proposal *reserve(uint64_t timeout_ms)
{
    return add(1, true, timeout_ms);
}

static struct proposal *take(void)
{
    struct proposal *proposal = waiting_next(&queue, now_ms, true);
    assert_non_null(proposal);
    waiting_take(&queue, proposal, now_ms);
    return proposal;
}

static void cancel_after(struct proposal *proposal, uint64_t ms)
{
    now_ms += ms;
    proposal->cancelled = true;
    assert_ptr_equal(take(), proposal);
}

static void start_skipping(void)
{
    cancel_after(reserve(100), 100);
}

/* Serves a late and a new reservation. Returns true if the new one went first. */
static bool is_skipping(void)
{
    reserve(2);
    now_ms++;
    const struct proposal *newer = reserve(2);
    bool has_overtaken = take() == newer;
    take();
    return has_overtaken;
}

static void only_a_reservation_that_times_out_in_the_lane_starts_skipping(void **state)
{
    (void)state;
    assert_false(is_skipping());
    cancel_after(reserve(800), 699);
    cancel_after(reserve(0), 5000);
    assert_int_equal(queue.timeouts, 0);
    cancel_after(add(1, false, 100), 100);
    cancel_after(add(2, true, 100), 100);
    assert_int_equal(queue.timeouts, 2);
    assert_false(is_skipping());
    assert_int_equal(queue.overtakes, 0);
    cancel_after(reserve(800), 700);
    assert_true(is_skipping());
    assert_int_equal(queue.overtakes, 1);
}

static void calls_that_are_not_late_go_first_and_then_the_newest(void **state)
{
    (void)state;
    start_skipping();
    const struct proposal *oldest = reserve(200);
    const struct proposal *payment = add(1, false, 200);
    const struct proposal *without_deadline = reserve(0);
    struct proposal *partly_executed = reserve(200);
    const struct proposal *newest = reserve(200);
    const struct proposal *in_time = reserve(202);
    partly_executed->is_partly_executed = true;
    now_ms += 100;
    assert_ptr_equal(take(), payment);
    assert_ptr_equal(take(), without_deadline);
    assert_ptr_equal(take(), partly_executed);
    assert_ptr_equal(take(), in_time);
    assert_ptr_equal(take(), newest);
    assert_ptr_equal(take(), oldest);
    assert_null(waiting_next(&queue, now_ms, true));
}

static void a_skipped_call_goes_first_again_after_a_second(void **state)
{
    (void)state;
    start_skipping();
    const struct proposal *skipped = reserve(1500);
    const struct proposal *other = reserve(5000);
    now_ms += 999;
    assert_ptr_equal(waiting_next(&queue, now_ms, true), other);
    now_ms++;
    assert_ptr_equal(take(), skipped);
    assert_ptr_equal(take(), other);
}

static void the_timeout_of_a_skipped_call_frees_its_space_and_extends_skipping(void **state)
{
    (void)state;
    struct proposal_queue swept = TAILQ_HEAD_INITIALIZER(swept);
    start_skipping();
    const struct proposal *alive = reserve(1200);
    struct proposal *expired = reserve(900);
    now_ms += 900;
    assert_ptr_equal(waiting_next(&queue, now_ms, true), expired);
    expired->cancelled = true;
    waiting_sweep(&queue, now_ms, &swept);
    assert_ptr_equal(TAILQ_FIRST(&swept), expired);
    assert_int_equal(queue.commands, 1);
    assert_ptr_equal(take(), alive);
    now_ms += 900;
    assert_true(is_skipping());
}

static void unexecuted_calls_return_to_their_positions(void **state)
{
    (void)state;
    struct proposal_queue returned = TAILQ_HEAD_INITIALIZER(returned);
    start_skipping();
    const struct proposal *first = reserve(1500);
    const struct proposal *payment = add(1, false, 1500);
    reserve(1500);
    reserve(1500);
    now_ms += 900;
    for (int i = 0; i < 3; i++) {
        struct proposal *taken = take();
        TAILQ_INSERT_TAIL(&returned, taken, next);
    }
    waiting_return(&queue, &returned);
    assert_ptr_equal(waiting_next(&queue, now_ms, true), payment);
    now_ms += 100;
    for (int i = 0; i < 4; i++) {
        assert_ptr_equal(take(), first + i);
    }
}

static void a_new_leadership_starts_without_skipping(void **state)
{
    (void)state;
    struct proposal_queue cleared = TAILQ_HEAD_INITIALIZER(cleared);
    start_skipping();
    const struct proposal *queued = reserve(100);
    waiting_clear(&queue, &cleared);
    assert_ptr_equal(TAILQ_FIRST(&cleared), queued);
    assert_false(is_skipping());
}

int main(void)
{
#define on_queue(test) cmocka_unit_test_setup(test, reset)
    const struct CMUnitTest tests[] = {
        on_queue(only_a_reservation_that_times_out_in_the_lane_starts_skipping),
        on_queue(calls_that_are_not_late_go_first_and_then_the_newest),
        on_queue(a_skipped_call_goes_first_again_after_a_second),
        on_queue(the_timeout_of_a_skipped_call_frees_its_space_and_extends_skipping),
        on_queue(unexecuted_calls_return_to_their_positions),
        on_queue(a_new_leadership_starts_without_skipping),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
