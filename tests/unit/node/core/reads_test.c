/*
 * The reads alone: the reads, the rounds and the state are this file's. What it holds to: each read
 * ends exactly once, none before its round is confirmed and the state holds what it asks for, and
 * not all at once.
 */
#include "cmocka_test.h"

#include "base/limits.h"
#include "core/reads.h"

/* ---- the reads ---- */

#define ANSWERED (-1) /* beside enum read_failure */

struct call {
    struct state_read read;
    unsigned ends;
    int end;
};

static size_t answers;
static const struct call *last_answered;

static void ended(struct state_read *read, int end)
{
    struct call *call = (struct call *)read;
    call->ends++;
    call->end = end;
}

static bool answer_now(struct state_read *read, struct error *error)
{
    (void)error;
    ended(read, ANSWERED);
    answers++;
    last_answered = (struct call *)read;
    return true;
}

static void failed(struct state_read *read, enum read_failure failure)
{
    ended(read, (int)failure);
}

static const struct state_read_ops ops = {.answer = answer_now, .failed = failed};

static void assert_waits(const struct call *call)
{
    assert_int_equal(call->ends, 0);
}

static void assert_ended(const struct call *call, int end)
{
    assert_int_equal(call->ends, 1);
    assert_int_equal(call->end, end);
}

/* ---- the rounds ---- */

static uint64_t collecting; /* 0: no leader is known */

static bool join(void *context, uint64_t *round)
{
    (void)context;
    *round = collecting;
    return collecting != 0;
}

static struct reads *setup(void)
{
    collecting = 1;
    answers = 0;
    const struct reads_env env = {.join = join};
    return reads_new(&env);
}

static struct call a_read(enum read_consistency consistency, uint64_t min_index)
{
    return (struct call){.read = {.ops = &ops, .consistency = consistency, .min_index = min_index}};
}

static void ask(struct reads *reads, struct call *call)
{
    *call = a_read(READ_LINEARIZABLE, 0);
    assert_true(reads_add(reads, &call->read));
}

static void ask_with(struct reads *reads, struct call *call, enum read_consistency consistency,
                     uint64_t min_index)
{
    *call = a_read(consistency, min_index);
    assert_true(reads_add(reads, &call->read));
}

static bool answer(struct reads *reads, uint64_t applied_index)
{
    struct error error;
    bool answered;
    bool had = reads_has_ready(reads, applied_index);
    assert_true(reads_answer(reads, applied_index, &answered, &error));
    assert_true(had == answered);
    return answered;
}

static size_t answer_all(struct reads *reads, uint64_t applied_index)
{
    size_t count = 0;
    while (answer(reads, applied_index)) {
        count++;
    }
    return count;
}

/* ---- tests ---- */

static void reads_are_answered_one_by_one_behind_their_index(void **state)
{
    (void)state;
    struct reads *reads = setup();
    struct call calls[3];
    for (size_t i = 0; i < 3; i++) {
        ask(reads, &calls[i]);
    }
    assert_false(answer(reads, 100));
    reads_confirmed(reads, 1, 10);
    assert_false(answer(reads, 9));
    for (size_t i = 0; i < 3; i++) {
        assert_waits(&calls[i]);
        assert_true(answer(reads, 10)); /* in the order of their coming */
        assert_ended(&calls[i], ANSWERED);
    }
    assert_false(answer(reads, 10));
    reads_free(reads);
}

static void a_round_answers_those_who_joined_it(void **state)
{
    (void)state;
    struct reads *reads = setup();
    struct call first;
    struct call second;
    ask(reads, &first);
    collecting = 2;
    ask(reads, &second);
    reads_confirmed(reads, 1, 10);
    assert_int_equal(answer_all(reads, 100), 1);
    assert_ended(&first, ANSWERED);
    assert_waits(&second);
    reads_failed(reads, 2);
    assert_ended(&second, READ_UNANSWERED);
    reads_free(reads);
}

/* What a round has vouched for stays true, whoever leads by then. */
static void a_failed_round_leaves_others_alone(void **state)
{
    (void)state;
    struct reads *reads = setup();
    struct call confirmed;
    struct call under_way;
    struct call next;
    ask(reads, &confirmed);
    reads_confirmed(reads, 1, 10);
    collecting = 2;
    ask(reads, &under_way);
    collecting = 3;
    ask(reads, &next);
    reads_failed(reads, 2);
    assert_ended(&under_way, READ_UNANSWERED);
    assert_waits(&next);
    reads_confirmed(reads, 3, 11);
    assert_int_equal(answer_all(reads, 11), 2);
    assert_ended(&confirmed, ANSWERED);
    assert_ended(&next, ANSWERED);
    reads_free(reads);
}

static void without_a_leader_only_stale_reads_are_taken(void **state)
{
    (void)state;
    struct reads *reads = setup();
    collecting = 0;
    struct call refused = a_read(READ_LINEARIZABLE, 0);
    assert_false(reads_add(reads, &refused.read));
    assert_waits(&refused);
    struct call stale;
    ask_with(reads, &stale, READ_STALE, 0);
    assert_true(answer(reads, 0));
    assert_ended(&stale, ANSWERED);
    reads_free(reads);
}

static void reads_wait_for_the_index_they_name(void **state)
{
    (void)state;
    struct reads *reads = setup();
    struct call stale;
    struct call early;
    struct call late;
    ask_with(reads, &stale, READ_STALE, 20);
    ask_with(reads, &early, READ_LINEARIZABLE, 5);
    ask_with(reads, &late, READ_LINEARIZABLE, 30);
    reads_confirmed(reads, 1, 10);
    assert_int_equal(answer_all(reads, 9), 0);
    assert_int_equal(answer_all(reads, 19), 1);
    assert_ended(&early, ANSWERED);
    assert_int_equal(answer_all(reads, 29), 1);
    assert_ended(&stale, ANSWERED);
    assert_int_equal(answer_all(reads, 30), 1);
    assert_ended(&late, ANSWERED);
    reads_free(reads);
}

/* Whatever the order in which they come, and whoever is cancelled in between. */
static void the_lowest_index_is_answered_first(void **state)
{
    (void)state;
    enum { COUNT = 500 };
    static struct call calls[COUNT];
    struct reads *reads = setup();
    uint64_t number = 7;
    for (size_t i = 0; i < COUNT; i++) {
        number = number * 48271 % 2147483647;
        ask_with(reads, &calls[i], READ_STALE, 1 + number % 100);
    }
    for (size_t i = 0; i < COUNT; i += 3) {
        calls[i].read.cancelled = true;
    }
    reads_sweep(reads, 0);
    for (size_t i = 0; i < COUNT; i++) {
        if (i % 3 == 0) {
            assert_ended(&calls[i], READ_CANCELLED);
        } else {
            assert_waits(&calls[i]);
        }
    }
    const struct call *before = NULL;
    for (uint64_t applied_index = 0; applied_index <= 100; applied_index++) {
        while (answer(reads, applied_index)) {
            assert_int_equal(last_answered->read.min_index, applied_index);
            assert_true(before == NULL || before->read.min_index < applied_index ||
                        before < last_answered);
            before = last_answered;
        }
    }
    assert_int_equal(answers, COUNT - (COUNT + 2) / 3);
    reads_free(reads);
}

static void cancelled_reads_end_wherever_they_are(void **state)
{
    (void)state;
    struct reads *reads = setup();
    struct call confirmed;
    struct call asked;
    struct call stays;
    struct call swept;
    struct call never;
    ask(reads, &confirmed);
    reads_confirmed(reads, 1, 10);
    collecting = 2;
    ask(reads, &asked);
    ask(reads, &stays);
    ask(reads, &swept);
    ask_with(reads, &never, READ_STALE, UINT64_MAX);
    confirmed.read.cancelled = true;
    assert_true(answer(reads, 10));
    assert_ended(&confirmed, READ_CANCELLED);
    swept.read.cancelled = true;
    never.read.cancelled = true;
    reads_sweep(reads, 0);
    assert_ended(&swept, READ_CANCELLED);
    assert_ended(&never, READ_CANCELLED);
    assert_waits(&asked);
    asked.read.cancelled = true;
    reads_confirmed(reads, 2, 10);
    assert_int_equal(answer_all(reads, 10), 2);
    assert_ended(&asked, READ_CANCELLED);
    assert_ended(&stays, ANSWERED);
    assert_int_equal(answers, 1);
    reads_free(reads);
}

static void a_read_waits_for_its_index_as_long_as_it_may(void **state)
{
    (void)state;
    struct reads *reads = setup();
    struct call patient;
    struct call hasty;
    struct call endless;
    ask_with(reads, &patient, READ_STALE, 20);
    ask_with(reads, &hasty, READ_STALE, 20);
    ask_with(reads, &endless, READ_STALE, 20);
    patient.read.until_ms = 200;
    hasty.read.until_ms = 100;
    reads_sweep(reads, 99);
    assert_waits(&hasty);
    reads_sweep(reads, 100);
    assert_ended(&hasty, READ_INDEX_TIMEOUT);
    assert_waits(&patient);
    assert_int_equal(answer_all(reads, 20), 2);
    assert_ended(&patient, ANSWERED);
    assert_ended(&endless, ANSWERED);
    reads_free(reads);
}

static void everything_ends_when_it_is_abandoned(void **state)
{
    (void)state;
    struct reads *reads = setup();
    struct call calls[3];
    ask(reads, &calls[0]);
    reads_confirmed(reads, 1, 10);
    collecting = 2;
    ask(reads, &calls[1]);
    ask_with(reads, &calls[2], READ_STALE, 20);
    reads_abandon(reads);
    for (size_t i = 0; i < 3; i++) {
        assert_ended(&calls[i], READ_UNANSWERED);
    }
    reads_confirmed(reads, 2, 10); /* nobody is told twice */
    assert_false(answer(reads, UINT64_MAX));
    reads_free(reads);
}

/* All that was not answered counts, wherever it waits. */
static void reads_are_bounded(void **state)
{
    (void)state;
    static struct call calls[LIMIT_WAITING_READS];
    struct reads *reads = setup();
    for (size_t i = 0; i < LIMIT_WAITING_READS; i++) {
        if (i == LIMIT_WAITING_READS / 2) {
            reads_confirmed(reads, 1, 10);
        }
        assert_false(reads_is_full(reads, 0));
        ask(reads, &calls[i]);
    }
    assert_true(reads_is_full(reads, 0));
    struct call more = a_read(READ_STALE, 0);
    assert_false(reads_add(reads, &more.read));
    assert_true(answer(reads, 10));
    assert_false(reads_is_full(reads, 0));
    reads_abandon(reads);

    struct call large = a_read(READ_LINEARIZABLE, 0);
    large.read.bytes = LIMIT_WAITING_READ_BYTES; /* counted, and not looked at */
    assert_true(reads_add(reads, &large.read));
    assert_true(reads_is_full(reads, 1));
    assert_false(reads_is_full(reads, 0));
    reads_failed(reads, 1);
    assert_false(reads_is_full(reads, 1));
    reads_free(reads);
}

static void test_a_round_times_out_only_on_request(void **state)
{
    (void)state;
    struct reads *reads = setup();
    struct call brief = a_read(READ_LINEARIZABLE, 0);
    brief.read.until_ms = 100;
    struct call patient = brief;
    brief.read.round_times_out = true;
    assert_true(reads_add(reads, &brief.read) && reads_add(reads, &patient.read));
    reads_sweep(reads, 99);
    assert_waits(&brief);
    reads_sweep(reads, 100);
    assert_waits(&patient);
    reads_confirmed(reads, 1, 5);
    assert_true(answer(reads, 5));
    assert_ended(&brief, READ_UNANSWERED);
    assert_ended(&patient, ANSWERED);
    reads_free(reads);
}

static struct reads *suspending_queue;

static bool suspend_once(struct state_read *read, struct error *error)
{
    (void)error;
    read->ops = &ops;
    reads_suspend(suspending_queue, read, read->min_index);
    return true;
}

static void suspended_reads_count_and_end_once(void **state)
{
    (void)state;
    static const struct state_read_ops suspending = {.answer = suspend_once, .failed = failed};
    struct reads *reads = suspending_queue = setup();
    struct call calls[3];
    for (size_t i = 0; i < 3; i++) {
        ask_with(reads, &calls[i], READ_STALE, i);
        calls[i].read.ops = &suspending;
        calls[i].read.until_ms = 100;
    }
    assert_int_equal(answer_all(reads, 10), 3);
    assert_int_equal(reads_waiting(reads), 3);
    calls[1].read.cancelled = true;
    reads_resume(reads, 0);
    reads_sweep(reads, 200);
    answer_all(reads, 10);
    assert_ended(&calls[0], ANSWERED);
    assert_ended(&calls[1], READ_CANCELLED);
    assert_waits(&calls[2]);
    reads_abandon(reads);
    assert_ended(&calls[2], READ_UNANSWERED);
    reads_free(reads);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(suspended_reads_count_and_end_once),
        cmocka_unit_test(test_a_round_times_out_only_on_request),
        cmocka_unit_test(reads_are_answered_one_by_one_behind_their_index),
        cmocka_unit_test(a_round_answers_those_who_joined_it),
        cmocka_unit_test(a_failed_round_leaves_others_alone),
        cmocka_unit_test(without_a_leader_only_stale_reads_are_taken),
        cmocka_unit_test(reads_wait_for_the_index_they_name),
        cmocka_unit_test(the_lowest_index_is_answered_first),
        cmocka_unit_test(cancelled_reads_end_wherever_they_are),
        cmocka_unit_test(a_read_waits_for_its_index_as_long_as_it_may),
        cmocka_unit_test(everything_ends_when_it_is_abandoned),
        cmocka_unit_test(reads_are_bounded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
