/*
 * test_client_attempts.c - the attempts of a call: what is sent again and under which identity,
 * where it goes, and what its caller is told in the end.
 */
#include "client_fixture.h"

#include <string.h>
#include <time.h>

#include "../../lib/test_mode.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "stall_meter.h"

#define SHORT_MS 300

static const hf_line LINES[] = {{"A", 1, 2}, {"B", 1, 1}};

static int64_t now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Not before the deadline, but for the time that a last attempt would have needed; and not long
 * after it. */
static void assert_took_short(int64_t began_ms)
{
    assert_in_range(now_ms() - began_ms, SHORT_MS - 70, SHORT_MS + 10000);
}

static hf_verdict reserve(struct client_fixture *fixture, hf_result **out)
{
    return hf_reserve(fixture->client, "order", LINES, 2, 0, out);
}

static hf_verdict reserve_within(struct client_fixture *fixture, uint32_t timeout_ms,
                                 hf_result **out)
{
    hf_command command = {.kind = HF_RESERVE, .order_id = "order", .lines = LINES, .line_count = 2};
    hf_call_options options = {.timeout_ms = timeout_ms};
    return hf_call(fixture->client, &command, &options, out);
}

#define MAX_STALLS     20
#define LEAST_STALL_MS 10 /* the last attempt has 50 ms, and several threads in a row handle it */

/* Whether the first request that the nodes recorded from `first` on is for this order. */
static bool first_request_is_for(struct client_fixture *fixture, size_t first, const char *order_id)
{
    if (fake_cluster_count(fixture->nodes) == first) {
        return false;
    }
    const struct buffer *message = &fake_cluster_request(fixture->nodes, first)->message;
    return memmem(message->data, message->len, order_id, strlen(order_id)) != NULL;
}

/* Makes a call that ends at its deadline, to nodes that answer each attempt at once. `first` is
 * NULL, or a step that leaves the first attempt in doubt. A stall of the machine can make an
 * attempt time out, or leave time for few attempts. Only then is the call made again. */
static hf_result *reserve_to_the_end(struct client_fixture *fixture, const struct fake_step *first,
                                     hf_verdict verdict, uint32_t least_attempts)
{
    for (int i = 0; i < MAX_STALLS; i++) {
        if (first != NULL) {
            fake_cluster_next(fixture->nodes, 0, *first);
        }
        char order_id[24]; /* an attempt of an earlier call may arrive late */
        (void)snprintf(order_id, sizeof order_id, "trial-%02d", i);
        hf_command command = {
            .kind = HF_RESERVE, .order_id = order_id, .lines = LINES, .line_count = 2};
        size_t before = fake_cluster_count(fixture->nodes);
        hf_result *result = NULL;
        struct stall_meter meter;
        stall_meter_start(&meter);
        int64_t began_ms = now_ms();
        hf_verdict end =
            hf_call(fixture->client, &command, &(hf_call_options){.timeout_ms = SHORT_MS}, &result);
        int64_t took_ms = now_ms() - began_ms;
        int64_t stall_ms = stall_meter_stop(&meter);
        assert_took_short(began_ms);
        if (end == verdict && result->attempts >= least_attempts) {
            return result;
        }
        print_message("# verdict %d after %u attempts and a stall of %lld ms: %s\n", end,
                      result->attempts, (long long)stall_ms, result->message);
        /* A call that was told to pause, and woke up after its deadline, has no second attempt. */
        bool overslept = first != NULL && first->pause_ms != 0 && end == HF_OVERLOADED &&
                         result->attempts == 1 && took_ms >= SHORT_MS - 2;
        hf_free(result);
        if (!overslept && first != NULL && first_request_is_for(fixture, before, order_id)) {
            assert_int_equal(end, HF_OUTCOME_UNKNOWN);
        }
        if (!overslept && end != verdict) { /* only an attempt that timed out explains it */
            assert_true(end == HF_OUTCOME_UNKNOWN || end == HF_UNREACHABLE);
            assert_true(took_ms >= SHORT_MS - 2 || (first != NULL && end == HF_UNREACHABLE));
        }
        assert_true(stall_ms >= LEAST_STALL_MS);
    }
    fail_msg("the machine stalled in each of %d calls", MAX_STALLS);
    return NULL;
}

static const struct fake_step UNAVAILABLE = {.what = FAKE_FAIL, .status = RPC_UNAVAILABLE};
static const struct fake_step UNKNOWN = {.what = FAKE_FAIL, .status = RPC_UNKNOWN};
static const struct fake_step EXHAUSTED = {.what = FAKE_FAIL, .status = RPC_RESOURCE_EXHAUSTED};
static const struct fake_step HOLD = {.what = FAKE_HOLD};
static const struct fake_step CUT = {.what = FAKE_CUT};

/* ---- giving again ---- */

/* Field 17 of every message with commands: true. */
static const uint8_t RESENT[] = {0x88, 0x01, 0x01};

/* The same bytes; from `resent` on they are followed by the word that they were sent before. */
static void assert_attempts_of_one_request(struct fake_cluster *nodes, size_t resent)
{
    const struct fake_request *first = fake_cluster_request(nodes, 0);
    for (size_t i = 1; i < fake_cluster_count(nodes); i++) {
        const struct fake_request *other = fake_cluster_request(nodes, i);
        size_t more = i >= resent ? sizeof(RESENT) : 0;
        assert_string_equal(other->path, first->path);
        assert_int_equal(other->message.len, first->message.len + more);
        assert_memory_equal(other->message.data, first->message.data, first->message.len);
        assert_memory_equal(other->message.data + first->message.len, RESENT, more);
    }
}

/* Unavailable, unknown, a cut connection, garbage: four attempts, one identity. */
static void a_retry_keeps_identity_and_time(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_next(fixture->nodes, 0, UNAVAILABLE);
    fake_cluster_next(fixture->nodes, 0, UNKNOWN);
    fake_cluster_next(fixture->nodes, 0, (struct fake_step){.what = FAKE_GARBAGE});
    fake_cluster_next(fixture->nodes, 0, CUT);
    hf_result *result = NULL;
    assert_int_equal(hf_set_stock(fixture->client, "A", 1, 5, NULL, &result), HF_OK);
    assert_true(result->attempts >= 5); /* more, while the node is not back yet */
    assert_int_equal(fake_cluster_count(fixture->nodes), 5);
    assert_attempts_of_one_request(fixture->nodes, 2); /* the first was surely not executed */
    const struct fake_request *last = fake_cluster_request(fixture->nodes, 4);
    Holdfast__V1__SetStockRequest *message =
        holdfast__v1__set_stock_request__unpack(NULL, last->message.len, last->message.data);
    assert_non_null(message);
    assert_string_equal(message->request_id, result->request_id);
    assert_int_equal(message->requested_at->seconds, result->requested_at_ms / 1000);
    holdfast__v1__set_stock_request__free_unpacked(message, NULL);
    hf_free(result);
}

static void a_given_identity_is_kept(void **state)
{
    struct client_fixture *fixture = *state;
    hf_command command = {.kind = HF_ADJUST_STOCK,
                          .sku = "A",
                          .quantity = -1,
                          .reason = "DAMAGE",
                          .request_id = "topic-3-offset-77",
                          .requested_at_ms = 1600000000000};
    fake_cluster_next(fixture->nodes, 0, UNKNOWN);
    hf_result *result = NULL;
    assert_int_equal(hf_call(fixture->client, &command, NULL, &result), HF_OK);
    assert_string_equal(result->request_id, "topic-3-offset-77");
    assert_int_equal(result->requested_at_ms, 1600000000000);
    hf_free(result);
    assert_attempts_of_one_request(fixture->nodes, 1);
}

static void a_refusal_of_the_arguments_is_final(void **state)
{
    struct client_fixture *fixture = *state;
    static const struct {
        enum rpc_status status;
        hf_verdict verdict;
    } cases[] = {
        {RPC_INVALID_ARGUMENT, HF_INVALID_ARGUMENT},
        {RPC_PERMISSION_DENIED, HF_DENIED},
        {RPC_UNAUTHENTICATED, HF_DENIED},
        {RPC_UNIMPLEMENTED, HF_UNSUPPORTED},
        {RPC_FAILED_PRECONDITION, HF_REFUSED},
    };
    for (size_t i = 0; i < 5; i++) {
        struct fake_step step = {.what = FAKE_FAIL, .status = cases[i].status};
        fake_cluster_next(fixture->nodes, 0, step);
        hf_result *result = NULL;
        assert_int_equal(reserve(fixture, &result), cases[i].verdict);
        assert_int_equal(result->attempts, 1);
        assert_false(result->may_have_executed);
        assert_non_null(strstr(result->message, "the script says"));
        hf_free(result);
    }
    assert_int_equal(fake_cluster_count(fixture->nodes), 5);
}

/* The first attempt may have done it, so the refusal of the second proves nothing. */
static void a_refusal_after_an_unknown_attempt_stays_unknown(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_next(fixture->nodes, 0, UNKNOWN);
    fake_cluster_next(fixture->nodes, 0,
                      (struct fake_step){.what = FAKE_FAIL, .status = RPC_INVALID_ARGUMENT});
    hf_result *result = NULL;
    assert_int_equal(reserve(fixture, &result), HF_OUTCOME_UNKNOWN);
    assert_true(result->may_have_executed);
    hf_free(result);
}

/* The ledger is told that the second attempt is one, and keeps its refusal for the first. */
static void a_refusal_by_the_ledger_is_final(void **state)
{
    struct client_fixture *fixture = *state;
    const struct fake_step refused = {.what = FAKE_ANSWER, .verdict = HF_INSUFFICIENT_STOCK};
    hf_result *result = NULL;
    fake_cluster_next(fixture->nodes, 0, UNAVAILABLE);
    fake_cluster_next(fixture->nodes, 0, UNKNOWN);
    fake_cluster_next(fixture->nodes, 0, refused);
    assert_int_equal(reserve(fixture, &result), HF_INSUFFICIENT_STOCK);
    assert_false(result->may_have_executed);
    assert_int_equal(result->attempts, 3);
    for (size_t i = 0; i < 3; i++) {
        const struct fake_request *request = fake_cluster_request(fixture->nodes, i);
        Holdfast__V1__ReserveRequest *message = holdfast__v1__reserve_request__unpack(
            NULL, request->message.len, request->message.data);
        assert_non_null(message);
        assert_string_equal(message->request_id, result->request_id);
        assert_int_equal(message->resent, i == 2);
        holdfast__v1__reserve_request__free_unpacked(message, NULL);
    }
    hf_free(result);
}

/* A request that says more in its second attempt than in its first gives back what it took. */
static void what_is_resent_holds_no_bytes_behind_its_end(void **state)
{
    struct client_fixture *fixture = *state;
    for (int i = 0; i < 40; i++) {
        fake_cluster_next(fixture->nodes, 0, UNKNOWN);
        assert_int_equal(reserve(fixture, NULL), HF_OK);
    }
    assert_int_equal(fake_cluster_count(fixture->nodes), 80);
    assert_int_equal(hf_get_stock(fixture->client, "A", 1, NULL, NULL), HF_OK);
}

/* Only commands have the word. */
static void a_read_goes_again_as_it_was(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_next(fixture->nodes, 0, UNKNOWN);
    assert_int_equal(hf_get_stock(fixture->client, "A", 1, NULL, NULL), HF_OK);
    assert_int_equal(fake_cluster_count(fixture->nodes), 2);
    assert_attempts_of_one_request(fixture->nodes, 2);
}

static void a_batch_is_resent_as_a_whole(void **state)
{
    struct client_fixture *fixture = *state;
    const hf_line line = {"A", 1, 1};
    const hf_command commands[] = {
        {.kind = HF_RESERVE, .order_id = "o-1", .lines = &line, .line_count = 1},
        {.kind = HF_RELEASE, .order_id = "o-2", .request_id = "mine"}};
    hf_results *results = NULL;
    fake_cluster_next(fixture->nodes, 0, UNKNOWN);
    assert_int_equal(hf_execute(fixture->client, commands, 2, NULL, &results), HF_OK);
    for (size_t i = 0; i < 2; i++) {
        const struct fake_request *request = fake_cluster_request(fixture->nodes, i);
        Holdfast__V1__ExecuteRequest *message = holdfast__v1__execute_request__unpack(
            NULL, request->message.len, request->message.data);
        assert_non_null(message);
        assert_int_equal(message->n_commands, 2);
        assert_int_equal(message->resent, i == 1);
        assert_string_equal(message->commands[0]->reserve->request_id,
                            results->items[0].request_id);
        assert_false(message->commands[0]->reserve->resent);
        /* An id that the program has given may have been sent before. */
        assert_string_equal(message->commands[1]->release->request_id, "mine");
        assert_true(message->commands[1]->release->resent);
        holdfast__v1__execute_request__free_unpacked(message, NULL);
    }
    hf_free(results);
}

/* ---- deadlines ---- */

static void unavailable_to_the_end_is_surely_not_executed(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_always(fixture->nodes, 0, UNAVAILABLE);
    hf_result *result = reserve_to_the_end(fixture, NULL, HF_UNREACHABLE, 4);
    assert_false(result->may_have_executed);
    assert_non_null(strstr(result->message, fake_cluster_address(fixture->nodes, 0)));
    hf_free(result);
}

static void one_unknown_attempt_makes_the_outcome_unknown(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_next(fixture->nodes, 0, UNKNOWN);
    fake_cluster_always(fixture->nodes, 0, UNAVAILABLE);
    hf_result *result = NULL;
    int64_t began_ms = now_ms();
    assert_int_equal(reserve_within(fixture, SHORT_MS, &result), HF_OUTCOME_UNKNOWN);
    assert_took_short(began_ms);
    assert_true(result->may_have_executed);
    hf_free(result);

    /* a read has no outcome */
    hf_stock_list *list = NULL;
    fake_cluster_always(fixture->nodes, 0, UNKNOWN);
    hf_call_options options = {.timeout_ms = SHORT_MS};
    assert_int_equal(hf_get_stock(fixture->client, "A", 1, &options, &list), HF_UNREACHABLE);
    assert_int_equal(list->items[0].verdict, HF_UNREACHABLE);
    hf_free(list);
}

/* The transport says UNAVAILABLE too when a connection is lost, and means less by it than a node.
 */
static void a_lost_connection_makes_the_outcome_unknown(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_always(fixture->nodes, 0, UNAVAILABLE);
    hf_result *result = reserve_to_the_end(fixture, &CUT, HF_OUTCOME_UNKNOWN, 3);
    assert_true(result->may_have_executed);
    hf_free(result);
}

static void a_node_that_is_silent_leaves_the_outcome_unknown(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_always(fixture->nodes, 0, HOLD);
    hf_result *result = NULL;
    int64_t began_ms = now_ms();
    assert_int_equal(reserve_within(fixture, SHORT_MS, &result), HF_OUTCOME_UNKNOWN);
    assert_took_short(began_ms);
    hf_free(result);
}

/* A leader that is paused, while the others still name it. */
static void a_node_that_hangs_does_not_eat_the_deadline(void **state)
{
    struct client_fixture *fixture = *state;
    struct fake_step forwarded = {.leader = fake_cluster_address(fixture->nodes, 0)};
    fake_cluster_always(fixture->nodes, 0, HOLD);
    fake_cluster_always(fixture->nodes, 1, forwarded);
    fake_cluster_always(fixture->nodes, 2, forwarded);
    client_reopen(fixture, fake_cluster_endpoints(fixture->nodes));
    hf_call_options options = {.timeout_ms = 60000, .attempt_timeout_ms = 1000};
    int64_t began_ms = now_ms();
    for (int i = 0; i < 10 || fake_cluster_count_of(fixture->nodes, 0) == 0; i++) {
        assert_true(now_ms() - began_ms < 30000);
        hf_stock_list *list = NULL;
        assert_int_equal(hf_get_stock(fixture->client, "A", 1, &options, &list), HF_OK);
        assert_true(list->attempts <= 2);
        hf_free(list);
    }
    assert_true(fake_cluster_count_of(fixture->nodes, 0) >= 1);
    assert_in_range(now_ms() - began_ms, 1000, 30000);
}

static void no_node_at_all_is_told_with_the_address(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_stop(fixture->nodes, 0);
    hf_result *result = reserve_to_the_end(fixture, NULL, HF_UNREACHABLE, 2);
    assert_false(result->may_have_executed);
    assert_non_null(strstr(result->message, fake_cluster_address(fixture->nodes, 0)));
    hf_free(result);
    fake_cluster_start(fixture->nodes, 0); /* and the same client finds it again */
    assert_int_equal(reserve(fixture, NULL), HF_OK);
}

/* ---- no_resend ---- */

static void reopen_without_resending(struct client_fixture *fixture)
{
    hf_options options;
    hf_options_init(&options);
    assert_false(options.no_resend);
    options.endpoints = fake_cluster_address(fixture->nodes, 0);
    options.timeout_ms = PATIENT_MS;
    options.no_resend = true;
    hf_client_close(fixture->client);
    fixture->client = hf_client_open(&options);
    assert_non_null(fixture->client);
}

static void a_doubt_ends_the_call_where_nothing_is_resent(void **state)
{
    static const struct fake_step garbage = {.what = FAKE_GARBAGE};
    struct client_fixture *fixture = *state;
    const struct fake_step doubts[] = {UNKNOWN, CUT, garbage};
    reopen_without_resending(fixture);
    for (size_t i = 0; i < sizeof(doubts) / sizeof(doubts[0]); i++) {
        fake_cluster_next(fixture->nodes, 0, doubts[i]);
        hf_result *result = NULL;
        assert_int_equal(reserve(fixture, &result), HF_OUTCOME_UNKNOWN);
        assert_true(result->may_have_executed);
        hf_free(result);
        assert_int_equal(fake_cluster_count(fixture->nodes), i + 1);
    }
    fake_cluster_next(fixture->nodes, 0, HOLD);
    hf_command command = {.kind = HF_DEDUCT, .order_id = "order"};
    hf_call_options options = {.timeout_ms = 30000, .attempt_timeout_ms = 50};
    assert_int_equal(hf_call(fixture->client, &command, &options, NULL), HF_OUTCOME_UNKNOWN);
    fake_cluster_wait(fixture->nodes, 4); /* the attempt can time out before the node reads it */
    assert_int_equal(fake_cluster_count(fixture->nodes), 4);
}

/* What surely was not executed is no doubt; a doubt after it is the first. */
static void refusals_are_followed_by_attempts_where_nothing_is_resent(void **state)
{
    struct client_fixture *fixture = *state;
    reopen_without_resending(fixture);
    fake_cluster_next(fixture->nodes, 0, UNAVAILABLE);
    fake_cluster_next(fixture->nodes, 0, EXHAUSTED);
    hf_result *result = NULL;
    assert_int_equal(reserve(fixture, &result), HF_OK);
    assert_int_equal(result->attempts, 3);
    hf_free(result);
    fake_cluster_next(fixture->nodes, 0, UNAVAILABLE);
    fake_cluster_next(fixture->nodes, 0, UNKNOWN);
    assert_int_equal(reserve(fixture, &result), HF_OUTCOME_UNKNOWN);
    assert_int_equal(result->attempts, 2);
    hf_free(result);
    assert_int_equal(fake_cluster_count(fixture->nodes), 5);
}

static void reads_are_asked_again_where_nothing_is_resent(void **state)
{
    struct client_fixture *fixture = *state;
    reopen_without_resending(fixture);
    fake_cluster_next(fixture->nodes, 0, UNKNOWN);
    hf_stock_list *list = NULL;
    assert_int_equal(hf_get_stock(fixture->client, "A", 1, NULL, &list), HF_OK);
    assert_int_equal(list->attempts, 2);
    hf_free(list);
}

/* ---- overload ---- */

static void overload_is_waited_out(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_next(fixture->nodes, 0, EXHAUSTED);
    fake_cluster_next(fixture->nodes, 0, EXHAUSTED);
    hf_result *result = NULL;
    assert_int_equal(reserve(fixture, &result), HF_OK);
    assert_int_equal(result->attempts, 3);
    hf_free(result);
    fake_cluster_always(fixture->nodes, 0, EXHAUSTED);
    result = reserve_to_the_end(fixture, NULL, HF_OVERLOADED, 1);
    assert_false(result->may_have_executed);
    hf_free(result);
}

static void who_is_told_how_long_to_wait_does_not_knock_before(void **state)
{
    struct client_fixture *fixture = *state;
    struct fake_step step = EXHAUSTED;
    step.pause_ms = 1200;
    fake_cluster_next(fixture->nodes, 0, step);
    hf_result *result = NULL;
    int64_t began_ms = now_ms();
    assert_int_equal(reserve(fixture, &result), HF_OK);
    assert_int_equal(result->attempts, 2);
    assert_true(now_ms() - began_ms >= 1200);
    hf_free(result);
    /* But to the end of its time, and no longer. */
    step.pause_ms = UINT32_MAX;
    hf_free(reserve_to_the_end(fixture, &step, HF_OK, 2));
}

static void overload_is_told_at_once_where_that_is_wanted(void **state)
{
    struct client_fixture *fixture = *state;
    hf_options options;
    hf_options_init(&options);
    options.endpoints = fake_cluster_address(fixture->nodes, 0);
    options.timeout_ms = PATIENT_MS;
    options.fail_when_overloaded = true;
    hf_client_close(fixture->client);
    fixture->client = hf_client_open(&options);
    assert_non_null(fixture->client);
    fake_cluster_next(fixture->nodes, 0, EXHAUSTED);
    hf_result *result = NULL;
    assert_int_equal(reserve(fixture, &result), HF_OVERLOADED);
    assert_int_equal(result->attempts, 1);
    hf_free(result);
}

/* ---- endpoints ---- */

static void another_endpoint_answers_for_one_that_is_down(void **state)
{
    struct client_fixture *fixture = *state;
    client_reopen(fixture, fake_cluster_endpoints(fixture->nodes));
    for (int down = 0; down < FAKE_NODES; down++) {
        fake_cluster_stop(fixture->nodes, down);
        for (int i = 0; i < 5; i++) {
            assert_int_equal(reserve(fixture, NULL), HF_OK);
        }
        fake_cluster_start(fixture->nodes, down);
    }
}

/* A node without a quorum answers, but can't help. */
static void a_node_that_cannot_serve_is_left(void **state)
{
    struct client_fixture *fixture = *state;
    client_reopen(fixture, fake_cluster_endpoints(fixture->nodes));
    fake_cluster_always(fixture->nodes, 0, UNAVAILABLE);
    fake_cluster_always(fixture->nodes, 1, UNAVAILABLE);
    for (int i = 0; i < 20; i++) {
        assert_int_equal(reserve(fixture, NULL), HF_OK);
    }
    assert_int_equal(fake_cluster_count_of(fixture->nodes, 2), 20);
    assert_in_range(fake_cluster_count(fixture->nodes), 20, 22);
}

static void a_named_leader_gets_the_calls(void **state)
{
    struct client_fixture *fixture = *state; /* the client was given node 0 only */
    struct fake_step forwarded = {.leader = fake_cluster_address(fixture->nodes, 2)};
    fake_cluster_always(fixture->nodes, 0, forwarded);
    int64_t began_ms = now_ms();
    while (fake_cluster_count_of(fixture->nodes, 2) == 0) { /* until it is verified */
        assert_int_equal(reserve(fixture, NULL), HF_OK);
        assert_true(now_ms() - began_ms < 30000);
    }
    size_t forwarded_count = fake_cluster_count_of(fixture->nodes, 0);
    for (int i = 0; i < 9; i++) {
        assert_int_equal(reserve(fixture, NULL), HF_OK);
    }
    assert_int_equal(fake_cluster_count_of(fixture->nodes, 0), forwarded_count);
    assert_int_equal(fake_cluster_count_of(fixture->nodes, 2), 10);
    /* it dies: back to the one that was given, which still names it */
    fake_cluster_stop(fixture->nodes, 2);
    for (int i = 0; i < 5; i++) {
        assert_int_equal(reserve(fixture, NULL), HF_OK);
    }
}

static void a_refusing_node_may_name_the_leader(void **state)
{
    struct client_fixture *fixture = *state;
    struct fake_step step = {.what = FAKE_FAIL,
                             .status = RPC_UNAVAILABLE,
                             .leader = fake_cluster_address(fixture->nodes, 1)};
    fake_cluster_always(fixture->nodes, 0, step);
    assert_int_equal(reserve(fixture, NULL), HF_OK);
    assert_int_equal(fake_cluster_count_of(fixture->nodes, 1), 1);
}

static void a_leader_that_is_no_address_is_ignored(void **state)
{
    struct client_fixture *fixture = *state;
    static const char *const names[] = {"", "no-port", "host:", ":1", "host:999999", "[::1:70"};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        fake_cluster_next(fixture->nodes, 0, (struct fake_step){.leader = names[i]});
        assert_int_equal(reserve(fixture, NULL), HF_OK);
        assert_int_equal(reserve(fixture, NULL), HF_OK);
    }
    assert_int_equal(fake_cluster_count_of(fixture->nodes, 0), 12);
}

static void one_node_is_asked_about_itself(void **state)
{
    struct client_fixture *fixture = *state; /* the client was given node 0 only */
    for (int node = 0; node < FAKE_NODES; node++) {
        const char *address = fake_cluster_address(fixture->nodes, node);
        hf_status *status = NULL;
        assert_int_equal(hf_get_status(fixture->client, address, NULL, &status), HF_OK);
        assert_int_equal(status->node_id, node + 1);
        hf_free(status);
        hf_verification *verification = NULL;
        assert_int_equal(hf_verify(fixture->client, address, NULL, &verification), HF_OK);
        assert_true(verification->sound);
        hf_free(verification);
        hf_snapshot *snapshot = NULL;
        assert_int_equal(hf_take_snapshot(fixture->client, address, NULL, &snapshot), HF_OK);
        assert_int_equal(snapshot->node_id, node + 1);
        assert_int_equal(snapshot->snapshot_index, 77);
        hf_free(snapshot);
        assert_int_equal(fake_cluster_count_of(fixture->nodes, node), 3);
    }
    fake_cluster_stop(fixture->nodes, 1);
    const char *down = fake_cluster_address(fixture->nodes, 1);
    hf_status *status = NULL;
    int64_t began_ms = now_ms();
    assert_int_equal(hf_get_status(fixture->client, down, NULL, &status), HF_UNREACHABLE);
    if (test_is_full()) {
        assert_in_range(now_ms() - began_ms, 0, 5000); /* at once, and not at the deadline */
    }
    assert_int_equal(status->attempts, 1);
    assert_non_null(strstr(status->message, down));
    hf_free(status);
    assert_int_equal(fake_cluster_count(fixture->nodes), 9); /* no other node answers for it */
    assert_int_equal(hf_get_status(fixture->client, "no-port", NULL, &status), HF_INVALID_ARGUMENT);
    assert_non_null(strstr(status->message, "no-port"));
    hf_free(status);
    assert_int_equal(hf_get_status(fixture->client, NULL, NULL, NULL), HF_INVALID_ARGUMENT);
}

/* ---- where reads go ---- */

/* To one node while it answers; a stale one to any. */
static void stale_reads_are_spread(void **state)
{
    struct client_fixture *fixture = *state;
    client_reopen(fixture, fake_cluster_endpoints(fixture->nodes));
    for (int i = 0; i < 30; i++) {
        assert_int_equal(hf_get_stock(fixture->client, "A", 1, NULL, NULL), HF_OK);
    }
    size_t before[FAKE_NODES];
    size_t asked = 0;
    for (int i = 0; i < FAKE_NODES; i++) {
        before[i] = fake_cluster_count_of(fixture->nodes, i);
        asked += before[i] > 0;
    }
    assert_int_equal(asked, 1);
    const hf_call_options stale = {.consistency = HF_STALE, .min_log_index = 9};
    for (int i = 0; i < 300; i++) {
        assert_int_equal(hf_get_stock(fixture->client, "A", 1, &stale, NULL), HF_OK);
    }
    for (int i = 0; i < FAKE_NODES; i++) {
        assert_true(fake_cluster_count_of(fixture->nodes, i) > before[i] + 50);
    }
    const struct fake_request *last =
        fake_cluster_request(fixture->nodes, fake_cluster_count(fixture->nodes) - 1);
    Holdfast__V1__GetStockRequest *request =
        holdfast__v1__get_stock_request__unpack(NULL, last->message.len, last->message.data);
    assert_int_equal(request->consistency, HOLDFAST__V1__CONSISTENCY__STALE);
    assert_int_equal(request->min_log_index, 9);
    holdfast__v1__get_stock_request__free_unpacked(request, NULL);
}

/* Its last attempts only run out of time; the reason was told before. */
static void a_read_without_an_answer_says_what_a_node_said(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_next(fixture->nodes, 0,
                      (struct fake_step){.what = FAKE_FAIL, .status = RPC_DEADLINE_EXCEEDED});
    fake_cluster_always(fixture->nodes, 0, HOLD);
    hf_call_options options = {.timeout_ms = 4000, .min_log_index = 900};
    hf_stock_list *stocks = NULL;
    assert_int_equal(hf_get_stocks(fixture->client, &(hf_stock_key){"A", 1}, 1, &options, &stocks),
                     HF_UNREACHABLE);
    assert_non_null(strstr(stocks->message, "the script says DEADLINE_EXCEEDED"));
    assert_non_null(strstr(stocks->message, "attempt 1"));
    assert_true(stocks->attempts > 2);
    hf_free(stocks);
}

/* One that has not heard of a leader yet, say, is left. */
static void a_stale_read_goes_on_to_a_node_that_can_answer(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_always(fixture->nodes, 0, UNAVAILABLE);
    fake_cluster_always(fixture->nodes, 2, UNAVAILABLE);
    client_reopen(fixture, fake_cluster_endpoints(fixture->nodes));
    const hf_call_options stale = {.consistency = HF_STALE};
    for (int i = 0; i < 20; i++) {
        assert_int_equal(hf_get_stock(fixture->client, "A", 1, &stale, NULL), HF_OK);
    }
    assert_true(fake_cluster_count_of(fixture->nodes, 1) == 20);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_retry_keeps_identity_and_time),
        TEST(a_given_identity_is_kept),
        TEST(a_refusal_of_the_arguments_is_final),
        TEST(a_refusal_after_an_unknown_attempt_stays_unknown),
        TEST(a_refusal_by_the_ledger_is_final),
        TEST(what_is_resent_holds_no_bytes_behind_its_end),
        TEST(a_read_goes_again_as_it_was),
        TEST(a_batch_is_resent_as_a_whole),
        TEST(a_doubt_ends_the_call_where_nothing_is_resent),
        TEST(refusals_are_followed_by_attempts_where_nothing_is_resent),
        TEST(reads_are_asked_again_where_nothing_is_resent),
        TEST(overload_is_told_at_once_where_that_is_wanted),
        TEST(another_endpoint_answers_for_one_that_is_down),
        TEST(a_node_that_cannot_serve_is_left),
        TEST(a_named_leader_gets_the_calls),
        TEST(a_refusing_node_may_name_the_leader),
        TEST(a_leader_that_is_no_address_is_ignored),
        TEST(one_node_is_asked_about_itself),
        TEST(stale_reads_are_spread),
        TEST(a_stale_read_goes_on_to_a_node_that_can_answer),
    };
    const struct CMUnitTest timing_tests[] = {
        TEST(unavailable_to_the_end_is_surely_not_executed),
        TEST(one_unknown_attempt_makes_the_outcome_unknown),
        TEST(a_lost_connection_makes_the_outcome_unknown),
        TEST(a_node_that_is_silent_leaves_the_outcome_unknown),
        TEST(a_node_that_hangs_does_not_eat_the_deadline),
        TEST(no_node_at_all_is_told_with_the_address),
        TEST(overload_is_waited_out),
        TEST(who_is_told_how_long_to_wait_does_not_knock_before),
        TEST(a_read_without_an_answer_says_what_a_node_said),
    };
    return RUN_WITH_TIMING_TESTS(tests, timing_tests, NULL, NULL);
}
