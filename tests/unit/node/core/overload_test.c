/*
 * The proposer at its default limits under load, on simulated time. The log is a stand-in that
 * applies a fixed number of lines in each millisecond.
 */
#include "cmocka_test.h"

#include <stdlib.h>

#include "core/core_private.h"

#define LINES_PER_MS   64
#define ORDER_LINES    40
#define CAPACITY       (1000 * LINES_PER_MS / ORDER_LINES) /* orders per second */
#define LOAD_MS        30000
#define PAUSE_AT_MS    5000
#define PAYMENT_GAP_MS 50
#define RETRY_PAUSE_MS 100
#define END_MS         200000

struct load {
    unsigned percent;    /* arrivals, relative to capacity */
    unsigned in_flight;  /* callers that wait for each reply */
    uint32_t lines;      /* of an order */
    uint64_t timeout_ms; /* of a call; 0: none */
    uint64_t attempt_ms; /* the libraries retry after this time */
    uint64_t pause_ms;   /* the leader applies nothing for this long */
    bool has_payments;
    bool has_payment_user; /* payments have their own lane */
    bool is_fifo;          /* the control: no call is marked as a reservation */
};

struct call {
    uint64_t deadline_ms;
    bool is_payment;
    bool is_executed;
    bool has_failed;
    bool is_answered;
    struct attempt *attempt; /* NULL between attempts */
    struct call *next_due;
};

struct attempt {
    struct proposal proposal; /* must be first */
    struct call *call;
};

struct outcome {
    unsigned failures;
    uint64_t last_failure_ms;
    unsigned final_successes; /* in the second half of the load */
    unsigned holds;
    unsigned unanswered_holds;
    unsigned failed_payments;
    uint64_t overtakes;
};

static struct simulation {
    struct load load;
    struct outcome outcome;
    struct proposer *proposer;
    uint64_t now_ms;
    struct call calls[1000000];
    size_t call_count;
    unsigned open_calls;
    struct call *due[END_MS]; /* the timers of each millisecond */
    struct stored_entry {
        struct entry *entry;
        uint32_t commands;
        uint32_t lines;
    } log[TARGET_INFLIGHT_ENTRIES];
    uint64_t submitted;
    uint64_t applied;
    uint32_t applied_lines; /* of the next entry */
} *sim;

/* ---- callers ---- */

static void on_result(struct proposal *proposal, const struct ledger_result *result)
{
    (void)result;
    struct call *call = ((struct attempt *)proposal)->call;
    call->is_answered = true;
    sim->open_calls--;
    sim->outcome.final_successes +=
        !call->is_payment && sim->now_ms >= LOAD_MS / 2 && sim->now_ms < LOAD_MS;
}

static void on_applied(struct proposal *proposal)
{
    ((struct attempt *)proposal)->call->is_executed = true;
    free(proposal);
}

static void on_failed(struct proposal *proposal, enum proposal_failure failure)
{
    assert_int_equal(failure, PROPOSAL_CANCELLED);
    assert_true(proposal->cancelled);
    free(proposal);
}

static void on_submitted(struct proposal *proposal, enum proposal_stage stage)
{
    (void)stage;
    struct stored_entry *stored = &sim->log[sim->submitted % TARGET_INFLIGHT_ENTRIES];
    stored->commands++;
    stored->lines += proposal->line_count;
}

static uint64_t within_deadline(const struct call *call, uint64_t ms)
{
    return sim->now_ms + ms < call->deadline_ms ? sim->now_ms + ms : call->deadline_ms;
}

static void send_attempt(struct call *call)
{
    static const struct proposal_ops ops = {on_result, on_applied, on_failed, on_submitted};
    uint64_t due_ms = within_deadline(call, sim->load.attempt_ms);
    call->attempt = memory_alloc(sizeof *call->attempt);
    *call->attempt =
        (struct attempt){.proposal = {.ops = &ops,
                                      .command_count = 1,
                                      .caller = call->is_payment && sim->load.has_payment_user,
                                      .line_count = call->is_payment ? 1 : sim->load.lines,
                                      .has_reservation = !call->is_payment && !sim->load.is_fifo,
                                      .deadline_ms = due_ms},
                         .call = call};
    if (!proposer_add(sim->proposer, &call->attempt->proposal)) {
        free(call->attempt);
        call->attempt = NULL;
        due_ms = within_deadline(call, RETRY_PAUSE_MS);
    }
    call->next_due = sim->due[due_ms];
    sim->due[due_ms] = call;
}

static void start_call(bool is_payment)
{
    assert_true(sim->call_count < sizeof sim->calls / sizeof *sim->calls);
    struct call *call = &sim->calls[sim->call_count++];
    call->is_payment = is_payment;
    call->deadline_ms = sim->load.timeout_ms != 0 ? sim->now_ms + sim->load.timeout_ms : 0;
    sim->open_calls++;
    send_attempt(call);
}

static void fire_timers(void)
{
    struct call *next;
    for (struct call *call = sim->due[sim->now_ms]; call != NULL; call = next) {
        next = call->next_due;
        if (call->is_answered) {
            continue;
        }
        if (call->attempt != NULL) {
            call->attempt->proposal.cancelled = true;
        }
        if (sim->now_ms < call->deadline_ms) {
            send_attempt(call);
        } else {
            call->has_failed = true;
            sim->open_calls--;
            sim->outcome.last_failure_ms = sim->now_ms;
        }
    }
}

static void start_calls(void)
{
    uint64_t rate = 10 * LINES_PER_MS * sim->load.percent / sim->load.lines;
    for (uint64_t i = rate * (sim->now_ms - 1) / 1000; i < rate * sim->now_ms / 1000; i++) {
        start_call(false);
    }
    while (sim->open_calls < sim->load.in_flight) {
        start_call(false);
    }
    if (sim->load.has_payments && sim->now_ms % PAYMENT_GAP_MS == 0) {
        start_call(true);
    }
}

/* ---- the log ---- */

static bool can_submit(void *context)
{
    (void)context;
    return true;
}

static void stamp(void *context, struct ledger_entry_header *header)
{
    (void)context;
    header->ledger_version = LEDGER_VERSION;
    header->time_ms = 1;
}

static bool submit(void *context, struct entry *entry, uint64_t *index, uint64_t *term,
                   struct error *error)
{
    (void)context;
    (void)error;
    sim->log[sim->submitted++ % TARGET_INFLIGHT_ENTRIES].entry = entry;
    *index = entry->index = sim->submitted;
    *term = entry->term = 1;
    return true;
}

static uint64_t now_ms(void *context)
{
    (void)context;
    return sim->now_ms;
}

static void apply_entries(void)
{
    sim->applied_lines += LINES_PER_MS;
    for (; sim->applied < sim->submitted; sim->applied++) {
        struct stored_entry *stored = &sim->log[sim->applied % TARGET_INFLIGHT_ENTRIES];
        if (stored->lines > sim->applied_lines) {
            return;
        }
        sim->applied_lines -= stored->lines;
        for (uint32_t i = 0; i < stored->commands; i++) {
            proposer_result(sim->proposer, stored->entry->index, 1, &(struct ledger_result){0});
        }
        proposer_applied(sim->proposer, stored->entry);
        entry_release(stored->entry);
        *stored = (struct stored_entry){0};
    }
    sim->applied_lines = 0;
}

static struct outcome run(struct load load)
{
    const struct proposer_env env = {NULL, can_submit, stamp, submit, now_ms};
    sim = memory_zalloc(sizeof *sim);
    sim->load = load;
    sim->proposer = proposer_new(&env, &(struct proposer_limits){0});
    while (++sim->now_ms < LOAD_MS || sim->open_calls > 0 || sim->applied < sim->submitted) {
        struct error error;
        assert_true(sim->now_ms < END_MS);
        fire_timers();
        if (sim->now_ms < PAUSE_AT_MS || sim->now_ms >= PAUSE_AT_MS + load.pause_ms) {
            apply_entries();
        }
        if (sim->now_ms < LOAD_MS) {
            start_calls();
        }
        if (sim->now_ms % CORE_UPKEEP_MS == 0) {
            proposer_sweep(sim->proposer);
        }
        assert_true(proposer_flush(sim->proposer, &error));
    }
    struct outcome outcome = sim->outcome;
    for (const struct call *call = sim->calls; call < sim->calls + sim->call_count; call++) {
        outcome.failures += call->has_failed;
        outcome.failed_payments += call->has_failed && call->is_payment;
        outcome.holds += call->is_executed && !call->is_payment;
        outcome.unanswered_holds += call->is_executed && !call->is_payment && call->has_failed;
    }
    outcome.overtakes = proposer_overtakes(sim->proposer);
    proposer_free(sim->proposer);
    free(sim);
    return outcome;
}

/* ---- beyond capacity ---- */

static void check_overload(unsigned percent, uint64_t timeout_ms, uint64_t attempt_ms)
{
    const unsigned possible = CAPACITY * (LOAD_MS / 2) / 1000;
    struct load load = {.percent = percent,
                        .lines = ORDER_LINES,
                        .timeout_ms = timeout_ms,
                        .attempt_ms = attempt_ms};
    load.has_payments = true;
    /* Such a load fills its lane, which then refuses payments too. */
    load.has_payment_user = percent > 150 && timeout_ms > 1000;
    struct outcome outcome = run(load);
    assert_in_range(100 * outcome.final_successes / possible, 90, 100);
    assert_in_range(outcome.unanswered_holds, 0, outcome.holds / 20);
    assert_in_range(outcome.failed_payments, 0, LOAD_MS / PAYMENT_GAP_MS / 20);
    load.is_fifo = true;
    assert_in_range(100 * run(load).final_successes / possible, 0, 30);
}

static void one_and_a_half_times_capacity_with_the_default_deadline(void **state)
{
    (void)state;
    check_overload(150, 10000, 2500);
}

static void one_and_a_half_times_capacity_with_a_deadline_of_a_second(void **state)
{
    (void)state;
    check_overload(150, 1000, 500);
}

static void three_times_capacity(void **state)
{
    (void)state;
    check_overload(300, 1000, 500);
    check_overload(300, 10000, 2500);
}

static void buyers_that_do_not_retry(void **state)
{
    (void)state;
    check_overload(120, 1000, 1000);
    check_overload(150, 1000, 1000);
    check_overload(300, 2000, 2000);
}

/* Four such batches in flight take 312 ms, which is more than half of an attempt. */
static void large_batches(void **state)
{
    (void)state;
    struct outcome outcome =
        run((struct load){.percent = 300, .lines = 5000, .timeout_ms = 1000, .attempt_ms = 500});
    assert_in_range(outcome.holds, LOAD_MS * LINES_PER_MS / 5000, UINT32_MAX);
    assert_in_range(outcome.unanswered_holds, 0, outcome.holds / 20);
}

/* ---- healthy loads ---- */

static void check_healthy(struct load load)
{
    struct outcome outcome = run(load);
    assert_true(outcome.final_successes > 0);
    assert_int_equal(outcome.failures, 0);
    assert_int_equal(outcome.overtakes, 0);
}

/* Each call waits for 1.4 s, which is more than half of its time. */
static const struct load busy_job = {
    .in_flight = 230, .lines = 400, .timeout_ms = 2000, .attempt_ms = 2000};

static void a_job_that_keeps_the_leader_busy_loses_no_call(void **state)
{
    (void)state;
    check_healthy(busy_job);
}

static void a_busy_job_recovers_from_a_pause_that_causes_timeouts(void **state)
{
    (void)state;
    struct load load = busy_job;
    for (load.pause_ms = 700; load.pause_ms <= 2500; load.pause_ms += 300) {
        assert_in_range(run(load).last_failure_ms, PAUSE_AT_MS,
                        PAUSE_AT_MS + (2 * load.timeout_ms));
    }
}

static void a_pause_within_the_deadline_loses_no_call(void **state)
{
    (void)state;
    check_healthy((struct load){.percent = 50,
                                .lines = ORDER_LINES,
                                .timeout_ms = 2000,
                                .attempt_ms = 2000,
                                .pause_ms = 1900});
}

static void callers_without_a_deadline_lose_no_call(void **state)
{
    (void)state;
    check_healthy((struct load){.percent = 120, .lines = ORDER_LINES});
}

static void thousands_of_checkouts_in_flight_lose_no_call(void **state)
{
    (void)state;
    check_healthy(
        (struct load){.in_flight = 12288, .lines = 10, .timeout_ms = 10000, .attempt_ms = 2500});
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_and_a_half_times_capacity_with_the_default_deadline),
        cmocka_unit_test(one_and_a_half_times_capacity_with_a_deadline_of_a_second),
        cmocka_unit_test(three_times_capacity),
        cmocka_unit_test(large_batches),
        cmocka_unit_test(buyers_that_do_not_retry),
        cmocka_unit_test(a_job_that_keeps_the_leader_busy_loses_no_call),
        cmocka_unit_test(a_busy_job_recovers_from_a_pause_that_causes_timeouts),
        cmocka_unit_test(a_pause_within_the_deadline_loses_no_call),
        cmocka_unit_test(callers_without_a_deadline_lose_no_call),
        cmocka_unit_test(thousands_of_checkouts_in_flight_lose_no_call),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
