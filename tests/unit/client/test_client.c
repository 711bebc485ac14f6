/*
 * test_client.c - calls of the library that wait: their answers, and wrong use. Attempts are
 * test_client_attempts.c's; calls without waiting and threads are test_client_async.c's.
 */
#include "client_fixture.h"

#include <string.h>

#include "holdfast/v1/ledger.pb-c.h"

static const hf_line LINES[] = {{"A", 1, 2}, {"B", 1, 1}};

/* ---- answers ---- */

static void a_verdict_is_the_return_value(void **state)
{
    struct client_fixture *fixture = *state;
    hf_result *result = NULL;
    assert_int_equal(hf_reserve(fixture->client, "order", LINES, 2, 0, &result), HF_OK);
    assert_int_equal(result->verdict, HF_OK);
    assert_int_equal(result->attempts, 1);
    assert_int_equal(result->log_index, 1);
    assert_string_equal(result->message, "as the script says");
    assert_int_equal(strlen(result->request_id), 20);
    hf_free(result);

    fake_cluster_next(fixture->nodes, 0, (struct fake_step){.verdict = HF_INSUFFICIENT_STOCK});
    assert_int_equal(hf_deduct(fixture->client, "order", NULL), HF_INSUFFICIENT_STOCK);
    fake_cluster_next(fixture->nodes, 0, (struct fake_step){.verdict = 99});
    assert_int_equal(hf_release(fixture->client, "order", NULL), 99);
    assert_int_equal(hf_set_stock(fixture->client, "A", 1, 5, NULL, NULL), HF_OK);
    assert_int_equal(hf_adjust_stock(fixture->client, "A", 1, 5, "RECEIVE", "r", NULL), HF_OK);
    static const char *const paths[] = {"Reserve", "Deduct", "Release", "SetStock", "AdjustStock"};
    assert_int_equal(fake_cluster_count(fixture->nodes), 5);
    for (size_t i = 0; i < 5; i++) {
        const char *path = fake_cluster_request(fixture->nodes, i)->path;
        assert_string_equal(strrchr(path, '/') + 1, paths[i]);
    }
}

static void a_batch_has_a_verdict_for_each(void **state)
{
    struct client_fixture *fixture = *state;
    hf_command commands[3] = {
        {.kind = HF_RESERVE, .order_id = "o", .lines = LINES, .line_count = 2},
        {.kind = HF_DEDUCT, .order_id = "o"},
        {.kind = HF_SET_STOCK, .sku = "A", .quantity = 1},
    };
    hf_results *results = NULL;
    assert_int_equal(hf_execute(fixture->client, commands, 3, NULL, &results), HF_OK);
    assert_int_equal(results->count, 3);
    for (uint32_t i = 0; i < 3; i++) {
        assert_int_equal(results->items[i].verdict, HF_OK);
        assert_int_equal(results->items[i].log_position, i);
    }
    assert_int_equal(strlen(results->items[0].request_id), 20);
    assert_int_equal(strlen(results->items[2].request_id), 20);
    hf_free(results);
    assert_string_equal(fake_cluster_request(fixture->nodes, 0)->path,
                        "/holdfast.v1.Ledger/Execute");

    fake_cluster_next(fixture->nodes, 0, (struct fake_step){.verdict = HF_ORDER_CONFLICT});
    assert_int_equal(hf_execute(fixture->client, commands, 3, NULL, NULL), HF_ORDER_CONFLICT);
    assert_int_equal(hf_execute(fixture->client, commands, 1, NULL, &results), HF_OK);
    assert_int_equal(results->count, 1);
    hf_free(results);
    assert_string_equal(fake_cluster_request(fixture->nodes, 2)->path,
                        "/holdfast.v1.Ledger/Reserve");
}

static void what_only_requests_can_say_goes_in_batches_too(void **state)
{
    struct client_fixture *fixture = *state;
    hf_request requests[2] = {HF_REQUEST(HF_DEDUCT), HF_REQUEST(HF_RETURN_ORDER)};
    hf_results *results = NULL;
    requests[0].command.order_id = requests[1].command.order_id = "o";
    requests[1].hold_again = "again";
    assert_int_equal(hf_execute_requests(fixture->client, requests, 2, NULL, &results), HF_OK);
    assert_int_equal(results->count, 2);
    hf_free(results);
    const struct fake_request *sent = fake_cluster_request(fixture->nodes, 0);
    Holdfast__V1__ExecuteRequest *message =
        holdfast__v1__execute_request__unpack(NULL, sent->message.len, sent->message.data);
    assert_non_null(message);
    assert_int_equal(message->n_commands, 2);
    assert_string_equal(message->commands[0]->deduct->order_id, "o");
    assert_string_equal(message->commands[1]->return_order->hold_again, "again");
    holdfast__v1__execute_request__free_unpacked(message, NULL);
}

/* One identity for all of it, and none for each. */
static void an_atomic_batch_is_one_request(void **state)
{
    struct client_fixture *fixture = *state;
    const hf_line line = {"A", 0, 1};
    const uint32_t sources[] = {2, 0};
    hf_request requests[2] = {HF_REQUEST(HF_RESERVE), HF_REQUEST(HF_ADJUST_STOCK)};
    hf_results *results = NULL;
    requests[0].command.order_id = "o";
    requests[0].command.lines = &line;
    requests[0].command.line_count = 1;
    requests[0].set_lines = true;
    requests[0].replaces = "cart";
    requests[0].sources = sources;
    requests[0].source_count = 2;
    requests[0].split = true;
    requests[1].command.sku = "A";
    requests[1].command.quantity = -1;
    assert_int_equal(
        hf_execute_atomic(fixture->client, requests, 2, "mine", 1600000000000, NULL, &results),
        HF_OK);
    assert_string_equal(results->items[1].request_id, "mine");
    hf_free(results);
    const struct fake_request *sent = fake_cluster_request(fixture->nodes, 0);
    Holdfast__V1__ExecuteRequest *message =
        holdfast__v1__execute_request__unpack(NULL, sent->message.len, sent->message.data);
    assert_non_null(message);
    assert_true(message->atomic && message->resent);
    assert_string_equal(message->request_id, "mine");
    assert_int_equal(message->requested_at->seconds, 1600000000);
    const Holdfast__V1__ReserveRequest *reserve = message->commands[0]->reserve;
    assert_string_equal(reserve->request_id, "");
    assert_null(reserve->requested_at);
    assert_int_equal(reserve->mode, HOLDFAST__V1__RESERVE_REQUEST__MODE__SET_LINES);
    assert_string_equal(reserve->replaces, "cart");
    assert_true(reserve->split && reserve->n_sources == 2 && reserve->sources[0] == 2);
    holdfast__v1__execute_request__free_unpacked(message, NULL);

    requests[0].command.request_id = "own";
    assert_int_equal(hf_execute_atomic(fixture->client, requests, 2, NULL, 0, NULL, NULL),
                     HF_INVALID_ARGUMENT);
    requests[0].command.request_id = NULL;
    requests[0].command.add_lines = true;
    assert_int_equal(hf_execute_requests(fixture->client, requests, 2, NULL, NULL),
                     HF_INVALID_ARGUMENT);
}

static void every_read_has_its_reply(void **state)
{
    struct client_fixture *fixture = *state;
    hf_stock_list *list = NULL;
    assert_int_equal(hf_get_stock(fixture->client, "A", 0, NULL, &list), HF_OK);
    assert_int_equal(list->count, 1);
    assert_int_equal(list->items[0].stock.on_hand, 7);
    assert_string_equal(list->items[0].stock.sku, "A");
    hf_free(list);
    fake_cluster_next(fixture->nodes, 0, (struct fake_step){.verdict = HF_SKU_NOT_FOUND});
    assert_int_equal(hf_get_stock(fixture->client, "A", 0, NULL, NULL), HF_SKU_NOT_FOUND);

    const hf_stock_key keys[] = {{"A", 1}, {"B", 2}};
    assert_int_equal(hf_get_stocks(fixture->client, keys, 2, NULL, &list), HF_OK);
    assert_int_equal(list->count, 2);
    assert_string_equal(list->items[1].stock.sku, "B");
    hf_free(list);
    assert_int_equal(hf_list_stock(fixture->client, 10, NULL, NULL, &list), HF_OK);
    assert_string_equal(list->next_page_token, "more");
    hf_free(list);
    hf_stock_filter filter = HF_STOCK_FILTER;
    filter.sku_prefix = "A";
    assert_int_equal(hf_find_stock(fixture->client, &filter, 10, NULL, NULL, &list), HF_OK);
    assert_string_equal(list->next_page_token, "more");
    hf_free(list);

    hf_availability *availability = NULL;
    assert_int_equal(hf_check_stock(fixture->client, LINES, 2, NULL, &availability), HF_OK);
    assert_true(availability->log_index > 0);
    hf_free(availability);
    hf_order *order = NULL;
    assert_int_equal(hf_get_order(fixture->client, "order", NULL, &order), HF_OK);
    assert_int_equal(order->state, HF_STATE_ACTIVE);
    hf_free(order);
    hf_history *history = NULL;
    assert_int_equal(hf_list_history(fixture->client, "A", 1, 0, NULL, NULL, &history), HF_OK);
    assert_int_equal(history->count, 0);
    hf_free(history);
}

/* ---- wrong use ---- */

static void wrong_options_are_refused_with_a_reason(void **state)
{
    (void)state;
    hf_options good;
    hf_options_init(&good);
    struct {
        hf_options options;
        const char *text;
    } cases[9];
    for (size_t i = 0; i < 9; i++) {
        cases[i].options = good;
    }
    size_t count = 0;
#define CASE(field, value, words)                                                                  \
    cases[count].options.field = (value);                                                          \
    cases[count++].text = (words)
    CASE(endpoints, NULL, "endpoints is NULL");
    CASE(endpoints, "", "empty address");
    CASE(endpoints, "127.0.0.1:1,nonsense", "nonsense");
    CASE(timeout_ms, 0, "timeout_ms is 0");
    CASE(timeout_ms, 600001, "timeout_ms is 600001");
    CASE(backoff_min_ms, 0, "backoff_min_ms is 0");
    CASE(backoff_min_ms, 501, "backoff_min_ms is 501");
    CASE(max_waiting, 0, "max_waiting is 0");
    CASE(max_waiting, 16385, "max_waiting is 16385");
#undef CASE
    assert_int_equal(count, 9);
    for (size_t i = 0; i < count; i++) {
        assert_null(hf_client_open(&cases[i].options));
        if (strstr(hf_last_error(), cases[i].text) == NULL) {
            fail_msg("case %zu: \"%s\"", i, hf_last_error());
        }
    }
    hf_client *client = hf_client_open(NULL);
    assert_non_null(client);
    assert_string_equal(hf_last_error(), "");
    hf_client_close(client);
    hf_client_close(NULL);
}

static void wrong_words_on_tls_are_refused_with_a_reason(void **state)
{
    (void)state;
    hf_tls tls = HF_TLS;
    tls.ca_file = "/does/not/exist";
    assert_null(hf_client_open_tls(NULL, &tls));
    assert_string_equal(hf_last_error(), "/does/not/exist: No such file or directory");
    tls.certificate_file = "/some.crt";
    assert_null(hf_client_open_tls(NULL, &tls));
    assert_string_equal(
        hf_last_error(),
        "the key is missing; a client certificate and its key must be set together");
    tls.size = 1;
    assert_null(hf_client_open_tls(NULL, &tls));
    assert_string_equal(hf_last_error(), "tls.size is 1; initialize it with HF_TLS");
}

static void what_is_no_token_is_refused_with_a_reason(void **state)
{
    struct client_fixture *fixture = *state;
    static const char *const wrong[] = {"", "a b", "a\n", "\"a\"", "\xc3\xa9"};
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
        assert_int_equal(hf_client_set_token(fixture->client, wrong[i]), HF_INVALID_ARGUMENT);
        assert_non_null(strstr(hf_last_error(), "the token has"));
    }
    assert_int_equal(hf_client_set_token(fixture->client, "hf_a-b_c.d~e+f/g="), HF_OK);
    assert_string_equal(hf_last_error(), "");
    assert_int_equal(hf_client_set_token(fixture->client, NULL), HF_OK);
    assert_int_equal(hf_client_set_token(NULL, "token"), HF_CLOSED);
    assert_non_null(strstr(hf_last_error(), "client is NULL"));
}

static void wrong_arguments_never_leave_the_process(void **state)
{
    struct client_fixture *fixture = *state;
    hf_client *client = fixture->client;
    hf_result *result = NULL;
    assert_int_equal(hf_reserve(client, NULL, LINES, 2, 0, &result), HF_INVALID_ARGUMENT);
    assert_string_equal(result->message, "Reserve needs order_id");
    assert_int_equal(result->attempts, 0);
    hf_free(result);
    assert_int_equal(hf_call(client, NULL, NULL, NULL), HF_INVALID_ARGUMENT);
    hf_call_options options = {.timeout_ms = 600001};
    hf_command command = {.kind = HF_DEDUCT, .order_id = "o"};
    assert_int_equal(hf_call(client, &command, &options, NULL), HF_INVALID_ARGUMENT);
    hf_results *results = NULL;
    assert_int_equal(hf_execute(client, &command, 0, NULL, &results), HF_INVALID_ARGUMENT);
    assert_int_equal(results->verdict, HF_INVALID_ARGUMENT);
    assert_int_equal(results->count, 0);
    hf_free(results);
    assert_int_equal(hf_execute(client, &command, 10001, NULL, NULL), HF_INVALID_ARGUMENT);
    assert_string_equal(hf_last_error(), "10001 commands given; expected 1 to 10000");
    assert_int_equal(hf_execute(client, NULL, 1, NULL, NULL), HF_INVALID_ARGUMENT);
    assert_int_equal(hf_get_stocks(client, NULL, 1, NULL, NULL), HF_INVALID_ARGUMENT);
    hf_stock_key key = {"A", 1};
    assert_int_equal(hf_get_stocks(client, &key, 0, NULL, NULL), HF_INVALID_ARGUMENT);
    assert_int_equal(hf_get_stock(client, NULL, 1, NULL, NULL), HF_INVALID_ARGUMENT);
    assert_int_equal(hf_get_order(client, NULL, NULL, NULL), HF_INVALID_ARGUMENT);
    assert_int_equal(hf_submit(client, &command, 1, NULL, NULL, NULL), HF_INVALID_ARGUMENT);
    assert_string_equal(hf_last_error(), "callback is NULL");
    /* How fresh an answer must be is asked of reads. */
    options = (hf_call_options){.consistency = HF_STALE};
    assert_int_equal(hf_call(client, &command, &options, &result), HF_INVALID_ARGUMENT);
    assert_non_null(
        strstr(result->message, "consistency and min_log_index apply only to ledger reads"));
    hf_free(result);
    options = (hf_call_options){.min_log_index = 1};
    assert_int_equal(hf_execute(client, &command, 1, &options, NULL), HF_INVALID_ARGUMENT);
    assert_int_equal(hf_get_status(client, fake_cluster_address(fixture->nodes, 0), &options, NULL),
                     HF_INVALID_ARGUMENT);
    static const int64_t invalid_ages[] = {INT64_MIN, -1, 0, 86400001, INT64_C(1) << 32 | 5};
    for (size_t i = 0; i < sizeof invalid_ages / sizeof *invalid_ages; i++) {
        options = (hf_call_options){.consistency = hf_max_age(invalid_ages[i])};
        assert_int_equal(hf_get_stock(client, "A", 1, &options, NULL), HF_INVALID_ARGUMENT);
        assert_non_null(strstr(hf_last_error(), "hf_max_age must be 1 to 86400000"));
    }
    options = (hf_call_options){.consistency = hf_max_age(1000)};
    assert_int_equal(hf_call(client, &command, &options, NULL), HF_INVALID_ARGUMENT);
    const hf_v1_get_report_request report = {.size = sizeof report, .max_age_ms = 5};
    assert_int_equal(hf_v1_get_report(client, &report, &options, NULL), HF_INVALID_ARGUMENT);
    options = (hf_call_options){.consistency = (hf_consistency)2};
    assert_int_equal(hf_get_stock(client, "A", 1, &options, NULL), HF_INVALID_ARGUMENT);
    assert_int_equal(hf_get_stocks(client, &key, 1, &options, NULL), HF_INVALID_ARGUMENT);
    assert_int_equal(hf_list_stock(client, 1, NULL, &options, NULL), HF_INVALID_ARGUMENT);
    assert_int_equal(hf_check_stock(client, LINES, 2, &options, NULL), HF_INVALID_ARGUMENT);
    assert_int_equal(hf_get_order(client, "o", &options, NULL), HF_INVALID_ARGUMENT);
    assert_int_equal(hf_list_history(client, "A", 1, 1, NULL, &options, NULL), HF_INVALID_ARGUMENT);
    assert_int_equal(fake_cluster_count(fixture->nodes), 0);

    assert_int_equal(hf_reserve(NULL, "o", LINES, 2, 0, &result), HF_CLOSED);
    assert_non_null(strstr(result->message, "client is NULL"));
    hf_free(result);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_verdict_is_the_return_value),
        TEST(a_batch_has_a_verdict_for_each),
        TEST(what_only_requests_can_say_goes_in_batches_too),
        TEST(an_atomic_batch_is_one_request),
        TEST(every_read_has_its_reply),
        TEST(wrong_options_are_refused_with_a_reason),
        TEST(wrong_words_on_tls_are_refused_with_a_reason),
        TEST(what_is_no_token_is_refused_with_a_reason),
        TEST(wrong_arguments_never_leave_the_process),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
