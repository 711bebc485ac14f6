/*
 * The proposer alone: the proposals, the log and the ledger are this file's. What it holds to: each
 * proposal ends exactly once, and only what may have been submitted has an unknown outcome.
 */
#include "cmocka_test.h"

#include <stdlib.h>
#include <string.h>

#include "core/proposer.h"

/* ---- the proposals ---- */

#define ANSWERED (-1) /* beside enum proposal_failure */

struct call {
    struct proposal proposal;
    unsigned ends;
    int end;
};

static void ended(struct proposal *proposal, int end)
{
    struct call *call = (struct call *)proposal;
    call->ends++;
    call->end = end;
}

static void result(struct proposal *proposal, const struct ledger_result *result)
{
    (void)proposal;
    (void)result;
}

static void applied(struct proposal *proposal)
{
    ended(proposal, ANSWERED);
}

static void failed(struct proposal *proposal, enum proposal_failure failure)
{
    ended(proposal, (int)failure);
}

static const struct proposal_ops ops = {.result = result, .applied = applied, .failed = failed};

static void assert_ended(const struct call *call, int end)
{
    assert_int_equal(call->ends, 1);
    assert_int_equal(call->end, end);
}

/* ---- the log ---- */

static bool taking;
static uint64_t last_index;
static int64_t credit_ms; /* of the next stamps */
static int64_t last_credit_ms;

#define MOST_ENTRIES 16
static struct entry *entries[MOST_ENTRIES]; /* by index */

static bool can_submit(void *context)
{
    (void)context;
    return taking;
}

static void stamp(void *context, struct ledger_entry_header *header)
{
    (void)context;
    header->ledger_version = LEDGER_VERSION_FIRST;
    header->time_ms = 1;
    header->outage_credit_ms = credit_ms;
}

static bool submit(void *context, struct entry *entry, uint64_t *index, uint64_t *term,
                   struct error *error)
{
    (void)context;
    struct ledger_entry_reader reader;
    assert_true(ledger_entry_open(&reader, entry->data, error));
    last_credit_ms = reader.header.outage_credit_ms;
    *index = ++last_index;
    *term = 1;
    entry->index = last_index;
    entry->term = 1;
    assert_true(last_index < MOST_ENTRIES);
    entries[last_index] = entry;
    return true;
}

static uint64_t now_ms(void *context)
{
    (void)context;
    return 1;
}

static struct proposer *setup_with(const struct proposer_limits *limits)
{
    for (size_t i = 0; i < MOST_ENTRIES; i++) {
        entry_release(entries[i]);
        entries[i] = NULL;
    }
    taking = true;
    last_index = 0;
    const struct proposer_env env = {NULL, can_submit, stamp, submit, now_ms};
    return proposer_new(&env, limits);
}

static struct proposer *setup(void)
{
    const struct proposer_limits defaults = {0};
    return setup_with(&defaults);
}

static void flush(struct proposer *proposer)
{
    struct error error;
    assert_true(proposer_flush(proposer, &error));
}

static bool adds_batch(struct proposer *proposer, struct call *call, uint32_t caller,
                       uint32_t count)
{
    *call = (struct call){
        .proposal = {.ops = &ops, .command_count = count, .line_count = count, .caller = caller}};
    struct ledger_command command = {.kind = LEDGER_SET_STOCK,
                                     .sku = BYTES_LITERAL("sku"),
                                     .request_id = BYTES_LITERAL("r"),
                                     .quantity = 1};
    for (uint32_t i = 0; i < count; i++) {
        ledger_command_encode(&call->proposal.data, &command);
    }
    if (!proposer_add(proposer, &call->proposal)) {
        buffer_free(&call->proposal.data);
        return false;
    }
    return true;
}

static bool adds_command_of(struct proposer *proposer, struct call *call, uint32_t caller)
{
    return adds_batch(proposer, call, caller, 1);
}

static bool adds_command(struct proposer *proposer, struct call *call)
{
    return adds_command_of(proposer, call, 0);
}

static void commands_with(struct proposer *proposer, struct call *call)
{
    assert_true(adds_command(proposer, call));
}

static void applied_with(struct proposer *proposer, uint64_t index, size_t commands)
{
    const struct ledger_result result = {.verdict = LEDGER_OK};
    for (size_t i = 0; i < commands; i++) {
        proposer_result(proposer, index, 1, &result);
    }
    proposer_applied(proposer, entries[index]);
}

/* Behind the one entry in flight commands gather, up to the bound of the next one, until the queue
 * is full. */
static void commands_gather_within_bounds(void **state)
{
    (void)state;
    const struct proposer_limits limits = {
        .waiting_commands = 5, .entry_lines = 3, .inflight_entries = 1};
    struct proposer *proposer = setup_with(&limits);
    struct call first;
    struct call calls[5];
    struct call refused;
    commands_with(proposer, &first);
    flush(proposer);
    assert_int_equal(last_index, 1);
    for (size_t i = 0; i < 5; i++) {
        commands_with(proposer, &calls[i]);
        flush(proposer);
    }
    assert_int_equal(last_index, 1);
    assert_true(proposer_is_full(proposer, 0, 0));
    assert_false(adds_command(proposer, &refused));
    applied_with(proposer, 1, 1);
    assert_ended(&first, ANSWERED);
    flush(proposer);
    assert_int_equal(last_index, 2);
    assert_false(proposer_is_full(proposer, 0, 0));
    applied_with(proposer, 2, 3);
    assert_ended(&calls[2], ANSWERED);
    assert_int_equal(calls[3].ends, 0);
    flush(proposer);
    applied_with(proposer, 3, 2);
    assert_ended(&calls[4], ANSWERED);
    assert_int_equal(refused.ends, 0);
    proposer_free(proposer);
}

static void bytes_that_wait_are_bounded(void **state)
{
    (void)state;
    struct call call;
    const struct proposer_limits none = {.waiting_bytes = 1};
    struct proposer *proposer = setup_with(&none);
    assert_false(adds_command(proposer, &call));
    proposer_free(proposer);
}

/* What waits leaves together. */
static void an_entry_answers_its_commands(void **state)
{
    (void)state;
    struct proposer *proposer = setup();
    struct call calls[3];
    for (size_t i = 0; i < 3; i++) {
        commands_with(proposer, &calls[i]);
    }
    flush(proposer);
    assert_int_equal(last_index, 1);
    const struct ledger_result none = {0};
    for (size_t i = 0; i < 3; i++) {
        proposer_result(proposer, 1, 1, &none);
        assert_int_equal(calls[i].ends, 0);
    }
    proposer_applied(proposer, entries[1]);
    for (size_t i = 0; i < 3; i++) {
        assert_ended(&calls[i], ANSWERED);
    }
    flush(proposer);
    assert_int_equal(last_index, 1); /* nothing waits: no entry */
    proposer_free(proposer);
}

static void a_command_that_was_cancelled_in_time_is_not_submitted(void **state)
{
    (void)state;
    struct proposer *proposer = setup();
    struct call waiting;
    commands_with(proposer, &waiting);
    waiting.proposal.cancelled = true;
    flush(proposer);
    assert_int_equal(last_index, 0);
    assert_ended(&waiting, PROPOSAL_CANCELLED);
    /* But a stamp that credits holds must not be lost: the next one does not credit that again. */
    commands_with(proposer, &waiting);
    waiting.proposal.cancelled = true;
    credit_ms = 7;
    flush(proposer);
    credit_ms = 0;
    assert_int_equal(last_index, 1);
    assert_int_equal(last_credit_ms, 7);
    proposer_applied(proposer, entries[1]);
    proposer_free(proposer);
}

/* A command that may commit has an unknown outcome; whatever else waits has surely done nothing. */
static void lost_leadership_answers_everything(void **state)
{
    (void)state;
    struct proposer *proposer = setup();
    struct call sent;
    struct call waiting;
    commands_with(proposer, &sent);
    flush(proposer);
    taking = false;
    commands_with(proposer, &waiting);
    flush(proposer);
    proposer_abandon(proposer);
    assert_ended(&sent, PROPOSAL_OUTCOME_UNKNOWN);
    assert_ended(&waiting, PROPOSAL_NOT_EXECUTED);
    proposer_applied(proposer, entries[1]); /* it commits after all: nobody is told twice */
    proposer_free(proposer);
}

static uint32_t command_count(uint64_t index)
{
    struct ledger_entry_reader reader;
    struct error error;
    assert_true(ledger_entry_open(&reader, entries[index]->data, &error));
    return reader.header.count;
}

/* An entry that has touched too much leaves commands over: they leave again, each once, those of
 * others before those of the proposal that was cut. */
static void what_was_not_executed_leaves_again(void **state)
{
    (void)state;
    struct proposer *proposer = setup();
    struct call calls[3];
    struct call later;
    commands_with(proposer, &calls[0]);
    assert_true(adds_batch(proposer, &calls[1], 0, 3));
    commands_with(proposer, &calls[2]);
    flush(proposer);
    assert_int_equal(command_count(1), 5);
    applied_with(proposer, 1, 2);
    assert_ended(&calls[0], ANSWERED);
    assert_int_equal(calls[1].ends, 0);
    assert_int_equal(calls[2].ends, 0);
    commands_with(proposer, &later);
    flush(proposer);
    assert_int_equal(command_count(2), 4);
    applied_with(proposer, 2, 2); /* the other's, and one of the proposal that was cut */
    assert_ended(&calls[2], ANSWERED);
    assert_int_equal(calls[1].ends, 0);
    flush(proposer);
    assert_int_equal(command_count(3), 2);
    proposer_abandon(proposer);
    assert_ended(&calls[1], PROPOSAL_OUTCOME_UNKNOWN);
    assert_ended(&later, PROPOSAL_OUTCOME_UNKNOWN);
    proposer_free(proposer);
}

/* Who sends one command is in the next entry, whoever else has sent thousands before. */
static void a_quiet_caller_does_not_wait_for_a_busy_one(void **state)
{
    (void)state;
    enum { BUSY = 1, QUIET = 2, MANY = 40 };
    const struct proposer_limits limits = {.entry_lines = 4, .inflight_entries = 1};
    struct proposer *proposer = setup_with(&limits);
    struct call busy[MANY];
    struct call quiet[2];
    for (size_t i = 0; i < MANY; i++) {
        assert_true(adds_command_of(proposer, &busy[i], BUSY));
    }
    flush(proposer);
    assert_true(adds_command_of(proposer, &quiet[0], QUIET));
    assert_true(adds_command_of(proposer, &quiet[1], QUIET));
    applied_with(proposer, 1, 4);
    assert_ended(&busy[3], ANSWERED);
    flush(proposer);
    applied_with(proposer, 2, 4);
    assert_ended(&quiet[0], ANSWERED);
    assert_ended(&quiet[1], ANSWERED);
    assert_ended(&busy[5], ANSWERED); /* which goes on in its own order */
    assert_int_equal(busy[6].ends, 0);
    proposer_abandon(proposer);
    proposer_free(proposer);
}

/* However much one sends, there is room for others. */
static void no_caller_fills_the_queue(void **state)
{
    (void)state;
    enum { BUSY = 1, QUIET = 2, MANY = 90 };
    const struct proposer_limits limits = {.waiting_commands = MANY};
    struct proposer *proposer = setup_with(&limits);
    static struct call busy[MANY];
    struct call quiet;
    size_t taken = 0;
    taking = false;
    while (taken < MANY && adds_command_of(proposer, &busy[taken], BUSY)) {
        taken++;
    }
    assert_in_range(taken, MANY * 8 / 10, MANY - 5);
    assert_true(proposer_is_full(proposer, BUSY, 0));
    assert_false(proposer_is_full(proposer, QUIET, 0));
    assert_true(adds_command_of(proposer, &quiet, QUIET));
    proposer_abandon(proposer);
    assert_ended(&quiet, PROPOSAL_NOT_EXECUTED);
    proposer_free(proposer);
}

/* Two entries on their way leave commands over: those that came first leave first. */
static void what_came_first_leaves_first(void **state)
{
    (void)state;
    struct proposer *proposer = setup();
    struct call calls[6];
    for (size_t i = 0; i < 6; i++) {
        commands_with(proposer, &calls[i]);
        if (i % 3 == 2) {
            flush(proposer);
        }
    }
    applied_with(proposer, 1, 1);
    applied_with(proposer, 2, 1);
    assert_ended(&calls[0], ANSWERED);
    assert_ended(&calls[3], ANSWERED);
    flush(proposer);
    assert_int_equal(command_count(3), 4);
    applied_with(proposer, 3, 2);
    assert_ended(&calls[1], ANSWERED);
    assert_ended(&calls[2], ANSWERED);
    assert_int_equal(calls[4].ends, 0);
    flush(proposer);
    applied_with(proposer, 4, 2);
    assert_ended(&calls[5], ANSWERED);
    proposer_free(proposer);
}

/* Some of it was executed: nobody may say that nothing was. */
static void what_was_begun_has_an_unknown_outcome(void **state)
{
    (void)state;
    struct proposer *proposer = setup();
    struct call call;
    assert_true(adds_batch(proposer, &call, 0, 2));
    flush(proposer);
    applied_with(proposer, 1, 1);
    proposer_abandon(proposer); /* it waits, and was not submitted again */
    assert_ended(&call, PROPOSAL_OUTCOME_UNKNOWN);
    proposer_free(proposer);
}

/* ---- following one ---- */

static char stages[8]; /* s(ubmitted), c(ommitted) */

static void reached(struct proposal *proposal, enum proposal_stage stage)
{
    (void)proposal;
    size_t len = strlen(stages);
    assert_true(len + 1 < sizeof stages);
    stages[len] = stage == PROPOSAL_SUBMITTED ? 's' : 'c';
}

static void a_followed_one_tells_its_way(void **state)
{
    (void)state;
    static const struct proposal_ops followed = {
        .result = result, .applied = applied, .failed = failed, .reached = reached};
    struct proposer *proposer = setup();
    struct call calls[2];
    memset(stages, 0, sizeof stages);
    commands_with(proposer, &calls[0]);
    commands_with(proposer, &calls[1]);
    calls[1].proposal.ops = &followed;
    assert_string_equal(stages, "");
    flush(proposer);
    assert_string_equal(stages, "s");
    const struct entry other = {.index = 1, .term = 2}; /* not ours */
    proposer_committed(proposer, &other);
    assert_string_equal(stages, "s");
    proposer_committed(proposer, entries[1]);
    assert_string_equal(stages, "sc");
    applied_with(proposer, 1, 2);
    assert_ended(&calls[1], ANSWERED);
    /* The next entry, in the same place of the ring or another, has none. */
    commands_with(proposer, &calls[0]);
    flush(proposer);
    proposer_committed(proposer, entries[2]);
    applied_with(proposer, 2, 1);
    assert_string_equal(stages, "sc");
    proposer_free(proposer);
}

static void a_queue_of_few_lines_is_skipped_if_its_bytes_exceed_an_entry(void **state)
{
    (void)state;
    const struct proposer_limits limits = {.entry_bytes = 1, .inflight_entries = 1};
    struct proposer *proposer = setup_with(&limits);
    struct call timed_out;
    struct call late;
    struct call payment;
    commands_with(proposer, &timed_out);
    commands_with(proposer, &late);
    commands_with(proposer, &payment);
    timed_out.proposal.cancelled = true;
    timed_out.proposal.has_reservation = late.proposal.has_reservation = true;
    timed_out.proposal.deadline_ms = late.proposal.deadline_ms = now_ms(NULL);
    flush(proposer);
    applied_with(proposer, 1, 1);
    assert_ended(&payment, ANSWERED);
    assert_int_equal(late.ends, 0);
    proposer_abandon(proposer);
    proposer_free(proposer);
}

/* The applied state is at LEDGER_VERSION_FIRST throughout. */
static void a_command_does_not_follow_a_raise_that_outdates_it(void **)
{
    struct proposer *proposer = setup();
    struct call calls[5];
    enum { BEFORE, RAISE, SAME_ENTRY, UNAFFECTED, NEXT_ENTRY };
    for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++) {
        commands_with(proposer, &calls[i]);
        calls[i].proposal.raises_to = i == RAISE ? LEDGER_VERSION_FIRST + 1 : 0;
        calls[i].proposal.last_version = i == RAISE || i == UNAFFECTED ? 0 : LEDGER_VERSION_FIRST;
        if (i >= UNAFFECTED) {
            flush(proposer);
        }
    }
    assert_ended(&calls[SAME_ENTRY], PROPOSAL_VERSION_RAISED);
    assert_ended(&calls[NEXT_ENTRY], PROPOSAL_VERSION_RAISED);
    applied_with(proposer, 1, 3);
    assert_ended(&calls[BEFORE], ANSWERED);
    assert_ended(&calls[UNAFFECTED], ANSWERED);

    /* The raise had no effect, so it holds nothing back. */
    commands_with(proposer, &calls[NEXT_ENTRY]);
    calls[NEXT_ENTRY].proposal.last_version = LEDGER_VERSION_FIRST;
    flush(proposer);
    applied_with(proposer, 2, 1);
    assert_ended(&calls[NEXT_ENTRY], ANSWERED);
    proposer_free(proposer);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(commands_gather_within_bounds),
        cmocka_unit_test(bytes_that_wait_are_bounded),
        cmocka_unit_test(an_entry_answers_its_commands),
        cmocka_unit_test(a_command_that_was_cancelled_in_time_is_not_submitted),
        cmocka_unit_test(what_was_not_executed_leaves_again),
        cmocka_unit_test(what_came_first_leaves_first),
        cmocka_unit_test(a_quiet_caller_does_not_wait_for_a_busy_one),
        cmocka_unit_test(no_caller_fills_the_queue),
        cmocka_unit_test(a_queue_of_few_lines_is_skipped_if_its_bytes_exceed_an_entry),
        cmocka_unit_test(what_was_begun_has_an_unknown_outcome),
        cmocka_unit_test(lost_leadership_answers_everything),
        cmocka_unit_test(a_followed_one_tells_its_way),
        cmocka_unit_test(a_command_does_not_follow_a_raise_that_outdates_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
