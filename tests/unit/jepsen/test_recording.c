/*
 * test_recording.c - what the recording client writes into a history, against fake nodes on real
 * sockets: each call once, and nothing said that nobody knows.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "../../lib/test_mode.h"
#include "../client/fake_cluster.h"
#include "history.h"
#include "recording_client.h"

#define SHORT_MS   300
#define PATIENT_MS 120000 /* for calls that must not time out */

static const hf_line LINES[] = {{"A", 0, 2}, {"B", 3, 1}};
static const struct fake_step UNAVAILABLE = {.what = FAKE_FAIL, .status = RPC_UNAVAILABLE};
static const struct fake_step UNKNOWN = {.what = FAKE_FAIL, .status = RPC_UNKNOWN};
static const struct fake_step DENIED = {.what = FAKE_FAIL, .status = RPC_PERMISSION_DENIED};
static const struct fake_step CUT = {.what = FAKE_CUT};
static const struct fake_step HOLD = {.what = FAKE_HOLD};

struct fixture {
    struct fake_cluster *nodes;
    char directory[64];
    char path[80];
    struct recorder *recorder;
    atomic_uint processes;
    struct handles *handles;
    uint32_t timeout_ms;
    struct client *client;
    struct history *history; /* once it is read */
};

static struct client *open_client(struct fixture *fixture, bool resends)
{
    struct error error;
    struct client_options options = {
        .recorder = fixture->recorder,
        .processes = &fixture->processes,
        .handles = fixture->handles,
        .handle = {.endpoints = fake_cluster_address(fixture->nodes, 0),
                   .timeout_ms = fixture->timeout_ms,
                   .resends = resends},
        .seed = 7,
    };
    struct client *client = client_open(&options, &error);
    if (client == NULL) {
        fail_msg("%s", error.text);
    }
    return client;
}

static int setup_with_timeout(void **state, uint32_t timeout_ms)
{
    struct error error;
    struct fixture *fixture = calloc(1, sizeof *fixture);
    snprintf(fixture->directory, sizeof fixture->directory, "/tmp/test-recording-XXXXXX");
    assert_non_null(mkdtemp(fixture->directory));
    snprintf(fixture->path, sizeof fixture->path, "%s/history.edn", fixture->directory);
    fixture->recorder = recorder_open(fixture->path, &error);
    assert_non_null(fixture->recorder);
    fixture->nodes = fake_cluster_open();
    fixture->timeout_ms = timeout_ms;
    fixture->handles = handles_open();
    fixture->client = open_client(fixture, false);
    *state = fixture;
    return 0;
}

static int setup(void **state)
{
    return setup_with_timeout(state, PATIENT_MS);
}

static int setup_short(void **state)
{
    return setup_with_timeout(state, SHORT_MS);
}

/* Nothing is recorded from here on. */
static const struct operation *read_back(struct fixture *fixture, uint32_t count)
{
    struct error error;
    client_close(fixture->client);
    fixture->client = NULL;
    assert_true(recorder_close(fixture->recorder, &error));
    fixture->recorder = NULL;
    fixture->history = history_load(fixture->path, &error);
    if (fixture->history == NULL) {
        fail_msg("%s", error.text);
    }
    assert_int_equal(fixture->history->operations.count, count);
    return fixture->history->operations.items;
}

static int teardown(void **state)
{
    struct fixture *fixture = *state;
    client_close(fixture->client);
    if (fixture->recorder != NULL) {
        struct error error;
        (void)recorder_close(fixture->recorder, &error);
    }
    handles_close(fixture->handles);
    history_free(fixture->history);
    fake_cluster_close(fixture->nodes);
    unlink(fixture->path);
    rmdir(fixture->directory);
    free(fixture);
    return 0;
}

static enum client_outcome reserve(struct fixture *fixture)
{
    hf_command command = {.kind = HF_RESERVE, .order_id = "o", .lines = LINES, .line_count = 2};
    return client_command(fixture->client, &command, NULL);
}

static void expect_text(const struct fixture *fixture, uint32_t name, const char *text)
{
    assert_int_not_equal(name, NAME_NONE);
    assert_true(bytes_equal(id_table_bytes(&fixture->history->texts, name), bytes_of_string(text)));
}

/* ---- commands ---- */

static void a_verdict_is_an_answer(void **state)
{
    struct fixture *fixture = *state;
    const hf_result *answer = NULL;
    hf_command command = {.kind = HF_RESERVE,
                          .order_id = "o",
                          .lines = LINES,
                          .line_count = 2,
                          .ttl_ms = 5000,
                          .add_lines = true};
    assert_int_equal(client_command(fixture->client, &command, &answer), CLIENT_OK);
    assert_int_equal(answer->verdict, HF_OK);
    assert_int_equal(client_log_index(fixture->client), answer->log_index);
    fake_cluster_next(fixture->nodes, 0, (struct fake_step){.verdict = HF_ORDER_EXPIRED});
    command = (hf_command){.kind = HF_DEDUCT, .order_id = "o", .reacquire = true};
    assert_int_equal(client_command(fixture->client, &command, &answer), CLIENT_REFUSED);
    assert_int_equal(answer->verdict, HF_ORDER_EXPIRED);
    assert_int_equal(client_operations(fixture->client), 2);

    const struct operation *operations = read_back(fixture, 2);
    assert_int_equal(operations[0].function, FUNCTION_RESERVE);
    assert_int_equal(operations[0].outcome, OUTCOME_OK);
    assert_int_equal(operations[0].number, 5000);
    assert_true(operations[0].add_lines);
    assert_int_equal(operations[0].attempts, 1);
    assert_int_equal(operations[0].log_index, 1);
    assert_int_equal(operations[0].asked_count, 2);
    const struct history_line *lines = fixture->history->lines.items;
    assert_int_equal(lines[0].quantity, 2);
    assert_int_equal(history_warehouse(fixture->history, lines[0].stock), 1);
    assert_int_equal(history_warehouse(fixture->history, lines[1].stock), 3);
    expect_text(fixture, operations[0].order, "o");
    assert_int_equal(operations[1].outcome, OUTCOME_REFUSED);
    assert_int_equal(operations[1].verdict, HF_ORDER_EXPIRED);
    assert_true(operations[1].reacquire);
    assert_int_equal(operations[1].process, operations[0].process);
}

static void a_doubt_is_an_info_and_the_process_is_gone(void **state)
{
    struct fixture *fixture = *state;
    const struct fake_step doubts[] = {UNKNOWN, CUT, HOLD};
    for (size_t i = 0; i < 3; i++) {
        fake_cluster_next(fixture->nodes, 0, doubts[i]);
        assert_int_equal(reserve(fixture), CLIENT_UNKNOWN);
        assert_int_equal(fake_cluster_count(fixture->nodes), i + 1); /* nothing was sent again */
    }
    assert_int_equal(reserve(fixture), CLIENT_OK);
    const struct operation *operations = read_back(fixture, 4);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(operations[i].outcome, OUTCOME_UNKNOWN);
        assert_int_not_equal(operations[i].completed, HISTORY_NEVER);
        assert_int_equal(operations[i + 1].process, operations[i].process + 1);
        expect_text(fixture, operations[i].note, "OUTCOME_UNKNOWN");
    }
    assert_int_equal(operations[3].outcome, OUTCOME_OK);
}

static void what_nobody_took_is_a_fail(void **state)
{
    struct fixture *fixture = *state;
    fake_cluster_always(fixture->nodes, 0, UNAVAILABLE);
    assert_int_equal(reserve(fixture), CLIENT_FAILED);
    fake_cluster_always(fixture->nodes, 0, DENIED);
    assert_int_equal(reserve(fixture), CLIENT_FAILED);
    assert_true(fake_cluster_count(fixture->nodes) >
                2); /* what surely was not done is tried again */
    const struct operation *operations = read_back(fixture, 2);
    assert_int_equal(operations[0].outcome, OUTCOME_FAILED);
    assert_int_equal(operations[1].outcome, OUTCOME_FAILED);
    assert_int_equal(operations[0].process, operations[1].process);
    expect_text(fixture, operations[0].note, "UNREACHABLE");
}

/* Attempts that surely were not executed are none; with resends, all are told. */
static void attempts_are_told_where_they_may_have_been_executed(void **state)
{
    struct fixture *fixture = *state;
    fake_cluster_next(fixture->nodes, 0, UNAVAILABLE);
    assert_int_equal(reserve(fixture), CLIENT_OK);
    client_close(fixture->client);
    fixture->client = open_client(fixture, true);
    fake_cluster_next(fixture->nodes, 0, UNKNOWN);
    assert_int_equal(reserve(fixture), CLIENT_OK);
    fake_cluster_always(fixture->nodes, 0, UNKNOWN);
    assert_int_equal(reserve(fixture), CLIENT_UNKNOWN);
    const struct operation *operations = read_back(fixture, 3);
    assert_int_equal(operations[0].attempts, 1);
    assert_int_equal(operations[1].attempts, 2);
    assert_int_equal(operations[2].outcome, OUTCOME_UNKNOWN);
}

/* What is sent under a request id stands in the history under it, whoever made it. */
static void request_ids_are_recorded(void **state)
{
    struct fixture *fixture = *state;
    hf_command adjust = {.kind = HF_ADJUST_STOCK, .sku = "A", .quantity = -3, .reason = "DAMAGE"};
    hf_command part = {.kind = HF_DEDUCT, .order_id = "o", .lines = LINES, .line_count = 1};
    hf_command whole = {.kind = HF_DEDUCT, .order_id = "o"};
    const hf_result *answer = NULL;
    assert_int_equal(client_command(fixture->client, &adjust, &answer), CLIENT_OK);
    char *made = strdup(answer->request_id);
    adjust.request_id = "mine";
    assert_int_equal(client_command(fixture->client, &adjust, NULL), CLIENT_OK);
    assert_int_equal(client_command(fixture->client, &part, NULL), CLIENT_OK);
    assert_int_equal(client_command(fixture->client, &whole, NULL), CLIENT_OK);
    hf_request edit = HF_REQUEST(HF_RESERVE);
    edit.command.order_id = "o";
    edit.command.lines = LINES;
    edit.command.line_count = 1;
    edit.set_lines = true;
    assert_int_equal(client_request(fixture->client, &edit, NULL), CLIENT_OK);
    const struct operation *operations = read_back(fixture, 5);
    expect_text(fixture, operations[0].request, made);
    expect_text(fixture, operations[1].request, "mine");
    assert_int_not_equal(operations[2].request, NAME_NONE);
    assert_int_not_equal(operations[2].request, operations[0].request);
    assert_int_equal(operations[3].request, NAME_NONE);
    assert_int_equal(operation_quantity(fixture->history, &operations[0]), -3);
    assert_true(operations[4].set_lines);
    assert_int_not_equal(operations[4].request, NAME_NONE);
    free(made);
}

static void a_client_with_resends_leaves_missing_ids_to_the_library(void **state)
{
    struct fixture *fixture = *state;
    hf_command part = {.kind = HF_DEDUCT, .order_id = "o", .lines = LINES, .line_count = 1};
    const hf_result *answer = NULL;
    client_close(fixture->client);
    fixture->client = open_client(fixture, true);
    assert_int_equal(client_command(fixture->client, &part, &answer), CLIENT_OK);
    char *sent = strdup(answer->request_id);
    part.request_id = "mine";
    assert_int_equal(client_command(fixture->client, &part, &answer), CLIENT_OK);
    assert_string_equal(answer->request_id, "mine");
    const struct operation *operations = read_back(fixture, 2);
    expect_text(fixture, operations[0].request, "r7-1");
    assert_string_not_equal(sent, "r7-1");
    expect_text(fixture, operations[1].request, "mine");
    free(sent);
}

static void reopening_a_client_leaves_its_handle_to_the_others(void **state)
{
    struct fixture *fixture = *state;
    struct error error;
    struct client *other = open_client(fixture, false);
    assert_true(client_reopen(other, &error));
    assert_int_equal(reserve(fixture), CLIENT_OK);
    client_close(other);
    assert_int_equal(reserve(fixture), CLIENT_OK);
}

/* Each command is an operation of a process of its own. */
static void a_batch_is_told_part_by_part(void **state)
{
    struct fixture *fixture = *state;
    hf_request requests[] = {HF_REQUEST(HF_RESERVE), HF_REQUEST(HF_SHIP_TRANSFER)};
    requests[0].command.order_id = "o";
    requests[0].command.lines = LINES;
    requests[0].command.line_count = 1;
    requests[1].command.lines = LINES;
    requests[1].command.line_count = 2;
    requests[1].transfer_id = "t";
    requests[1].to_warehouse = 2;
    assert_int_equal(client_batch(fixture->client, requests, 2, "b", NULL), CLIENT_OK);
    fake_cluster_next(fixture->nodes, 0, CUT);
    assert_int_equal(client_batch(fixture->client, requests, 2, "b", NULL), CLIENT_UNKNOWN);
    assert_int_equal(client_batch(fixture->client, requests, 2, "b", NULL), CLIENT_OK);

    const struct operation *operations = read_back(fixture, 6);
    for (uint32_t i = 0; i < 6; i++) {
        assert_int_equal(operations[i].function,
                         i % 2 == 0 ? FUNCTION_RESERVE : FUNCTION_SHIP_TRANSFER);
        assert_int_equal(operations[i].outcome, i / 2 == 1 ? OUTCOME_UNKNOWN : OUTCOME_OK);
        expect_text(fixture, operations[i].order, i % 2 == 0 ? "o" : "t");
        expect_text(fixture, operations[i].batch, "b");
        expect_text(fixture, operations[i].request, i % 2 == 0 ? "b/0" : "b/1");
    }
    assert_int_equal(operations[0].log_index, operations[1].log_index - 1); /* the fake's way */
    assert_int_equal(operations[1].log_position, 1);
    assert_int_equal(operations[2].process, operations[0].process);
    assert_int_not_equal(operations[4].process, operations[0].process);
    uint32_t to = operation_stock_at(fixture->history, &operations[1], 0, 1);
    assert_int_equal(history_warehouse(fixture->history, to), 2);
}

static void a_duplicated_command_is_two_operations_with_one_request_id(void **state)
{
    struct fixture *fixture = *state;
    const hf_command adjust = {.kind = HF_ADJUST_STOCK, .sku = "A", .quantity = 1};
    client_set_duplicating(fixture->client, true);
    assert_int_equal(client_command(fixture->client, &adjust, NULL), CLIENT_OK);
    fake_cluster_next(fixture->nodes, 0, CUT);
    assert_int_equal(client_command(fixture->client, &adjust, NULL), CLIENT_UNKNOWN);
    client_set_duplicating(fixture->client, false);
    assert_int_equal(client_command(fixture->client, &adjust, NULL), CLIENT_OK);
    assert_int_equal(client_responses(fixture->client), 3);

    const struct operation *operations = read_back(fixture, 5);
    for (uint32_t i = 0; i < 4; i++) {
        assert_int_equal(operations[i].outcome, i < 2 ? OUTCOME_OK : OUTCOME_UNKNOWN);
        assert_int_equal(operations[i].batch, NAME_NONE);
        expect_text(fixture, operations[i].request, i < 2 ? "r7-1" : "r7-2");
    }
}

static void what_a_command_names_beside_its_order(void **state)
{
    struct fixture *fixture = *state;
    static const uint32_t sources[] = {3, 1};
    hf_request reserve = HF_REQUEST(HF_RESERVE);
    reserve.command.order_id = "o";
    reserve.command.lines = LINES;
    reserve.command.line_count = 1;
    reserve.replaces = "cart";
    reserve.sources = sources;
    reserve.source_count = 2;
    reserve.split = true;
    assert_int_equal(client_request(fixture->client, &reserve, NULL), CLIENT_OK);
    const struct operation *operations = read_back(fixture, 1);
    expect_text(fixture, operations[0].other, "cart");
    assert_true(operations[0].split);
    assert_int_equal(operations[0].places, 2);
    uint32_t stock = operation_stock_at(fixture->history, &operations[0], 0, 0);
    assert_int_equal(history_warehouse(fixture->history, stock), 3);
}

/* Orders, transfers, counts and settings have names in one place. */
static void what_a_command_is_about(void **state)
{
    struct fixture *fixture = *state;
    const hf_setting_value most_lines = {"most_lines", 3};
    hf_request requests[] = {HF_REQUEST(HF_OPEN_COUNT), HF_REQUEST(HF_CHANGE_SETTINGS),
                             HF_REQUEST(HF_RESERVE)};
    const hf_line shelf = {.sku = "A"};
    requests[0].count_id = "c";
    requests[0].strict = true;
    requests[0].command.lines = &shelf;
    requests[0].command.line_count = 1;
    requests[1].settings = &most_lines;
    requests[1].setting_count = 1;
    requests[2].allow_backorder = true;
    requests[2].command.order_id = "o";
    requests[2].command.lines = LINES;
    requests[2].command.line_count = 1;
    assert_int_equal(client_batch(fixture->client, requests, 3, "b", NULL), CLIENT_OK);
    const struct operation *operations = read_back(fixture, 3);
    assert_int_equal(operations[0].function, FUNCTION_OPEN_COUNT);
    assert_true(operations[0].strict);
    expect_text(fixture, operations[0].order, "c");
    assert_int_equal(operations[1].function, FUNCTION_CHANGE_SETTINGS);
    assert_int_equal(operations[1].number, 3);
    expect_text(fixture, operations[1].order, "most_lines");
    assert_true(operations[2].allow_backorder);
}

/* ---- reads ---- */

static void reads_are_answered_or_fail(void **state)
{
    struct fixture *fixture = *state;
    hf_call_options stale = {.consistency = HF_STALE, .min_log_index = 9};
    const hf_stock_list *stocks = NULL;
    const hf_order *order = NULL;
    fake_cluster_next(fixture->nodes, 0, UNKNOWN); /* nothing to execute: asked again */
    assert_int_equal(client_read_stock(fixture->client, LINES, 1, NULL, &stocks), CLIENT_OK);
    assert_int_equal(stocks->items[0].stock.on_hand, 7);
    assert_int_equal(client_read_stock(fixture->client, LINES, 2, &stale, NULL), CLIENT_OK);
    assert_int_equal(client_check_stock(fixture->client, LINES, 2, NULL, NULL), CLIENT_OK);
    fake_cluster_next(fixture->nodes, 0, (struct fake_step){.verdict = HF_ORDER_NOT_FOUND});
    assert_int_equal(client_read_order(fixture->client, "o", NULL, &order), CLIENT_OK);
    assert_int_equal(order->verdict, HF_ORDER_NOT_FOUND);
    uint32_t rows = 99;
    assert_int_equal(client_read_history(fixture->client, "A", 0, &rows), CLIENT_OK);
    assert_int_equal(rows, 0);
    fake_cluster_always(fixture->nodes, 0, UNKNOWN);
    assert_int_equal(client_read_order(fixture->client, "o", NULL, &order), CLIENT_FAILED);
    assert_null(order);

    const struct operation *operations = read_back(fixture, 6);
    assert_int_equal(operations[0].answered_count, 1);
    assert_int_equal(fixture->history->stocks.items[operations[0].answered].on_hand, 7);
    assert_true(operations[1].stale);
    assert_int_equal(operations[1].number, 9);
    assert_int_equal(operations[1].answered_count, 2);
    assert_int_equal(operations[2].function, FUNCTION_CHECK_STOCK);
    assert_int_equal(operations[3].verdict, HF_ORDER_NOT_FOUND);
    assert_int_equal(operations[4].outcome, OUTCOME_OK);
    assert_int_equal(operations[5].outcome, OUTCOME_FAILED);
    for (uint32_t i = 1; i < 6; i++) {
        assert_int_equal(operations[i].process, operations[0].process);
    }
}

static void a_digest_is_one_nodes(void **state)
{
    struct fixture *fixture = *state;
    const char *endpoint = fake_cluster_address(fixture->nodes, 2);
    const hf_verification *verification = NULL;
    assert_int_equal(client_read_digest(fixture->client, 3, endpoint, 0, PATIENT_MS, &verification),
                     CLIENT_OK);
    assert_int_equal(fake_cluster_count_of(fixture->nodes, 2), 1);
    fake_cluster_stop(fixture->nodes, 2);
    assert_int_equal(client_read_digest(fixture->client, 3, endpoint, 0, PATIENT_MS, &verification),
                     CLIENT_FAILED);
    assert_null(verification);
    const struct operation *operations = read_back(fixture, 2);
    assert_int_equal(operations[0].number, 3);
    expect_text(fixture, operations[0].note, "d");
    assert_int_equal(operations[1].outcome, OUTCOME_FAILED);
}

static void a_client_that_comes_back_goes_on(void **state)
{
    struct fixture *fixture = *state;
    struct error error;
    assert_int_equal(reserve(fixture), CLIENT_OK);
    assert_true(client_reopen(fixture->client, &error));
    assert_int_equal(reserve(fixture), CLIENT_OK);
    const struct operation *operations = read_back(fixture, 2);
    assert_int_equal(operations[1].outcome, OUTCOME_OK);
}

/* The fake's events are 1, 2, 3 and so on, and each of its streams ends soon. */
static void expect_events(const struct fixture *fixture, const struct operation *read,
                          uint64_t first)
{
    assert_int_equal(read->function, FUNCTION_READ_EVENTS);
    assert_int_equal(read->outcome, OUTCOME_OK);
    assert_true(read->answered_count > 0);
    for (uint32_t i = 0; i < read->answered_count; i++) {
        assert_int_equal(fixture->history->rows.items[read->answered + i].log_index, first + i);
    }
}

/* What it had not kept when it was killed, it is told again; and nothing else. */
static void a_consumer_goes_on_from_what_it_has_kept(void **state)
{
    struct fixture *fixture = *state;
    const struct client_feed feed = {.consumer = "w", .sku_prefix = "sku", .wait_ms = SHORT_MS};
    struct client_feed last = feed;
    struct error error;
    int64_t age_ms;
    last.killed = true;
    fake_cluster_always(fixture->nodes, 0, (struct fake_step){.verdict = 3});
    assert_int_equal(client_read_events(fixture->client, &feed, &age_ms), CLIENT_OK);
    assert_int_equal(client_read_events(fixture->client, &last, &age_ms), CLIENT_FAILED);
    assert_int_equal(client_read_events(fixture->client, &feed, &age_ms), CLIENT_OK);
    assert_true(client_reopen(fixture->client, &error));
    assert_int_equal(client_read_events(fixture->client, &feed, &age_ms), CLIENT_OK);
    assert_int_equal(age_ms, -1);
    const struct operation *operations = read_back(fixture, 4);
    uint64_t next = 1;
    for (int i = 0; i < 4; i++) {
        assert_int_equal(operations[i].resumed, i >= 2);
        if (i != 1) {
            expect_events(fixture, &operations[i], next);
            next += operations[i].answered_count;
        }
    }
    assert_int_equal(operations[1].outcome, OUTCOME_FAILED);
}

#define TEST(name)        cmocka_unit_test_setup_teardown(name, setup, teardown)
#define TIMING_TEST(name) cmocka_unit_test_setup_teardown(name, setup_short, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_verdict_is_an_answer),
        TEST(request_ids_are_recorded),
        TEST(a_digest_is_one_nodes),
        TEST(a_client_that_comes_back_goes_on),
        TEST(a_batch_is_told_part_by_part),
        TEST(a_duplicated_command_is_two_operations_with_one_request_id),
        TEST(what_a_command_names_beside_its_order),
        TEST(what_a_command_is_about),
        TEST(a_client_with_resends_leaves_missing_ids_to_the_library),
        TEST(reopening_a_client_leaves_its_handle_to_the_others),
    };
    const struct CMUnitTest timing_tests[] = {
        TIMING_TEST(a_doubt_is_an_info_and_the_process_is_gone),
        TIMING_TEST(what_nobody_took_is_a_fail),
        TIMING_TEST(attempts_are_told_where_they_may_have_been_executed),
        TIMING_TEST(reads_are_answered_or_fail),
        TIMING_TEST(a_consumer_goes_on_from_what_it_has_kept),
    };
    return RUN_WITH_TIMING_TESTS(tests, timing_tests, NULL, NULL);
}
