/*
 * test_decode.c - results and a cluster's state as objects: every field arrives, a reply that is
 * none is told from a refusal, and no byte sequence does harm.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "codec/decode_parts.h"
#include "decode_fixture.h"
#include "holdfast/v1/cluster.pb-c.h"

static void a_result_has_every_field(void **state)
{
    (void)state;
    Google__Protobuf__Timestamp at = timestamp(1700000000, 987654321);
    Holdfast__V1__Stock stock = some_stock("A");
    stock.created_at = &at;
    stock.updated_at = &at;
    Holdfast__V1__FailedLine lines[2] = {HOLDFAST__V1__FAILED_LINE__INIT,
                                         HOLDFAST__V1__FAILED_LINE__INIT};
    Holdfast__V1__FailedLine *pointers[] = {&lines[0], &lines[1]};
    lines[0].sku = "A";
    lines[0].warehouse = 3;
    lines[0].requested = 5;
    lines[0].available = 1;
    lines[0].reason = HOLDFAST__V1__VERDICT__INSUFFICIENT_STOCK;
    lines[1].sku = "B";
    lines[1].reason = HOLDFAST__V1__VERDICT__SKU_NOT_FOUND;
    Holdfast__V1__CommandResult reply = HOLDFAST__V1__COMMAND_RESULT__INIT;
    reply.verdict = HOLDFAST__V1__VERDICT__INSUFFICIENT_STOCK;
    reply.replayed = true;
    reply.message = "too little of A";
    reply.log_index = 42;
    reply.log_position = 6;
    reply.order_state = HOLDFAST__V1__ORDER__STATE__ACTIVE;
    reply.existed = true;
    reply.expires_at = &at;
    reply.n_failed_lines = 2;
    reply.failed_lines = pointers;
    reply.stock = &stock;

    hf_result *result = object_new(REPLY_RESULT.size, 0);
    assert_int_equal(decode(&REPLY_RESULT, result, &reply.base), HF_INSUFFICIENT_STOCK);
    assert_int_equal(result->verdict, HF_INSUFFICIENT_STOCK);
    assert_false(result->may_have_executed);
    assert_string_equal(result->message, "too little of A");
    assert_int_equal(result->attempts, 3);
    assert_true(result->replayed);
    assert_int_equal(result->log_index, 42);
    assert_int_equal(result->log_position, 6);
    assert_int_equal(result->order_state, HF_STATE_ACTIVE);
    assert_true(result->existed);
    assert_int_equal(result->expires_at_ms, 1700000000987);
    assert_int_equal(result->failed_line_count, 2);
    assert_string_equal(result->failed_lines[0].sku, "A");
    assert_int_equal(result->failed_lines[0].warehouse, 3);
    assert_int_equal(result->failed_lines[0].requested, 5);
    assert_int_equal(result->failed_lines[0].available, 1);
    assert_int_equal(result->failed_lines[0].reason, HF_INSUFFICIENT_STOCK);
    assert_int_equal(result->failed_lines[1].reason, HF_SKU_NOT_FOUND);
    assert_some_stock(result->stock, "A");
    assert_int_equal(result->stock->created_at_ms, 1700000000987);
    assert_int_equal(hf_result_details(result)->safety_stock, 3);
    assert_int_equal(hf_result_details(result)->backorder_limit, 12);
    assert_int_equal(hf_result_details(result)->backordered, 11);
    hf_free(result);
}

static void assert_lines(const hf_line *lines, size_t count, const char *sku, int64_t quantity)
{
    assert_int_equal(count, 1);
    assert_string_equal(lines[0].sku, sku);
    assert_int_equal(lines[0].quantity, quantity);
}

static void an_order_has_places_and_waits(void **state)
{
    (void)state;
    size_t count;
    Holdfast__V1__Line placed = HOLDFAST__V1__LINE__INIT;
    Holdfast__V1__Line waits = HOLDFAST__V1__LINE__INIT;
    Holdfast__V1__CommandResult reply = HOLDFAST__V1__COMMAND_RESULT__INIT;
    placed.sku = "A";
    placed.quantity = 5;
    waits.sku = "B";
    waits.quantity = 2;
    reply.verdict = HOLDFAST__V1__VERDICT__OK;
    reply.placed_lines = (Holdfast__V1__Line *[]){&placed};
    reply.n_placed_lines = 1;
    reply.backordered_lines = (Holdfast__V1__Line *[]){&waits};
    reply.n_backordered_lines = 1;
    hf_result *result = object_new(REPLY_RESULT.size, 0);
    assert_int_equal(decode(&REPLY_RESULT, result, &reply.base), HF_OK);
    const hf_line *lines = hf_placed_lines(result, &count);
    assert_lines(lines, count, "A", 5);
    lines = hf_backordered_lines(result, &count);
    assert_lines(lines, count, "B", 2);
    hf_free(result);

    hf_results *results = object_new(REPLY_RESULTS_OF_ONE.size, 0);
    decode_prepare_results(results, 1);
    assert_int_equal(decode(&REPLY_RESULTS_OF_ONE, results, &reply.base), HF_OK);
    lines = hf_placed_lines_at(results, 0, &count);
    assert_lines(lines, count, "A", 5);
    lines = hf_backordered_lines_at(results, 0, &count);
    assert_lines(lines, count, "B", 2);
    assert_null(hf_backordered_lines_at(results, 1, &count));
    assert_int_equal(count, 0);
    hf_free(results);
}

static void times_beyond_the_range_are_clamped(void **state)
{
    (void)state;
    static const struct {
        int64_t seconds;
        int32_t nanos;
        int64_t ms;
    } cases[] = {{1, 500000000, 1500},
                 {0, 0, 0},
                 {-1, 500000000, -500},
                 {INT64_MAX, 0, INT64_MAX},
                 {INT64_MIN, 0, INT64_MIN}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        Google__Protobuf__Timestamp at = timestamp(cases[i].seconds, cases[i].nanos);
        Holdfast__V1__CommandResult reply = HOLDFAST__V1__COMMAND_RESULT__INIT;
        reply.verdict = HOLDFAST__V1__VERDICT__OK;
        reply.expires_at = &at;
        hf_result *result = object_new(REPLY_RESULT.size, 0);
        assert_int_equal(decode(&REPLY_RESULT, result, &reply.base), HF_OK);
        assert_true(result->expires_at_ms == cases[i].ms);
        assert_string_equal(result->message, hf_verdict_text(HF_OK)); /* the node sent no words */
        hf_free(result);
    }
}

static void durations_beyond_the_range_are_clamped(void **state)
{
    (void)state;
    static const struct {
        int64_t seconds;
        int32_t nanos;
        int64_t ms;
    } cases[] = {{1, 1, 1001},
                 {0, INT32_MAX, 2148},
                 {INT64_MAX / 1000, 999999999, INT64_MAX},
                 {INT64_MAX, 0, INT64_MAX},
                 {INT64_MIN, 0, INT64_MIN}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        Google__Protobuf__Duration duration = GOOGLE__PROTOBUF__DURATION__INIT;
        duration.seconds = cases[i].seconds;
        duration.nanos = cases[i].nanos;
        assert_int_equal(decode_duration_ms(&duration), cases[i].ms);
    }
}

static void an_empty_reply_is_no_success(void **state)
{
    (void)state;
    static const struct reply_shape *const shapes[] = {
        &REPLY_RESULT, &REPLY_AVAILABILITY, &REPLY_ORDER,    &REPLY_HISTORY,
        &REPLY_STATUS, &REPLY_VERIFICATION, &REPLY_SNAPSHOT, &REPLY_FENCE,
    };
    struct bytes nothing = {0};
    for (size_t i = 0; i < sizeof(shapes) / sizeof(shapes[0]); i++) {
        void *object = object_new(shapes[i]->size, 0);
        assert_int_equal(decode_reply(shapes[i], object, nothing, 1, &decode_error),
                         HF_VERDICT_UNSPECIFIED);
        assert_true(strlen(decode_error.text) > 0);
        hf_free(object);
    }
    hf_results *results = object_new(REPLY_RESULTS.size, 0);
    decode_prepare_results(results, 1);
    assert_int_equal(decode_reply(&REPLY_RESULTS, results, nothing, 1, &decode_error), 0);
    assert_int_equal(decode_reply(&REPLY_RESULTS_OF_ONE, results, nothing, 1, &decode_error), 0);
    hf_free(results);
    hf_stock_list *list = object_new(REPLY_STOCKS.size, 0);
    decode_prepare_stocks(list, &(hf_stock_key){"A", 1}, 1);
    assert_int_equal(decode_reply(&REPLY_STOCK, list, nothing, 1, &decode_error), 0);
    assert_int_equal(decode_reply(&REPLY_STOCKS_OF_ONE, list, nothing, 1, &decode_error), 0);
    assert_int_equal(decode_reply(&REPLY_STOCKS, list, nothing, 1, &decode_error), 0);
    hf_free(list);
}

static void a_negative_verdict_on_the_wire_is_no_reply(void **state)
{
    (void)state;
    Holdfast__V1__CommandResult reply = HOLDFAST__V1__COMMAND_RESULT__INIT;
    reply.verdict = (Holdfast__V1__Verdict)HF_UNREACHABLE; /* would read "surely not executed" */
    hf_result *result = object_new(REPLY_RESULT.size, 0);
    assert_int_equal(decode(&REPLY_RESULT, result, &reply.base), HF_VERDICT_UNSPECIFIED);
    reply.verdict = (Holdfast__V1__Verdict)99; /* from a newer node: a refusal */
    assert_int_equal(decode(&REPLY_RESULT, result, &reply.base), 99);
    hf_free(result);
}

static void a_batch_tells_its_first_refusal(void **state)
{
    (void)state;
    Holdfast__V1__CommandResult items[3] = {HOLDFAST__V1__COMMAND_RESULT__INIT,
                                            HOLDFAST__V1__COMMAND_RESULT__INIT,
                                            HOLDFAST__V1__COMMAND_RESULT__INIT};
    Holdfast__V1__CommandResult *pointers[] = {&items[0], &items[1], &items[2]};
    for (size_t i = 0; i < 3; i++) {
        items[i].verdict = HOLDFAST__V1__VERDICT__OK;
        items[i].log_position = (uint32_t)i;
    }
    Holdfast__V1__ExecuteResponse reply = HOLDFAST__V1__EXECUTE_RESPONSE__INIT;
    reply.n_results = 3;
    reply.results = pointers;
    hf_results *results = object_new(REPLY_RESULTS.size, 0);
    decode_prepare_results(results, 3);
    assert_int_equal(decode(&REPLY_RESULTS, results, &reply.base), HF_OK);
    assert_int_equal(results->count, 3);
    assert_int_equal(results->items[2].log_position, 2);

    items[1].verdict = HOLDFAST__V1__VERDICT__ORDER_CONFLICT;
    items[2].verdict = HOLDFAST__V1__VERDICT__INSUFFICIENT_STOCK;
    assert_int_equal(decode(&REPLY_RESULTS, results, &reply.base), HF_ORDER_CONFLICT);
    assert_int_equal(results->verdict, HF_ORDER_CONFLICT);
    assert_int_equal(results->items[0].verdict, HF_OK);
    assert_int_equal(results->items[2].verdict, HF_INSUFFICIENT_STOCK);

    reply.n_results = 2; /* one is missing */
    assert_int_equal(decode(&REPLY_RESULTS, results, &reply.base), HF_VERDICT_UNSPECIFIED);
    assert_non_null(strstr(decode_error.text, "2 results for 3 commands"));
    reply.n_results = 3;
    items[2].verdict = HOLDFAST__V1__VERDICT__VERDICT_UNSPECIFIED;
    assert_int_equal(decode(&REPLY_RESULTS, results, &reply.base), HF_VERDICT_UNSPECIFIED);
    assert_non_null(strstr(decode_error.text, "results[2]"));

    struct reply_failure failure = {HF_OUTCOME_UNKNOWN, true, 5, "why"};
    decode_failure(&REPLY_RESULTS, results, &failure);
    assert_int_equal(results->verdict, HF_OUTCOME_UNKNOWN);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(results->items[i].verdict, HF_OUTCOME_UNKNOWN);
        assert_true(results->items[i].may_have_executed);
        assert_int_equal(results->items[i].attempts, 5);
        assert_string_equal(results->items[i].message, "why");
    }
    hf_free(results);
}

static void a_status_has_every_field(void **state)
{
    (void)state;
    Holdfast__V1__Member member = HOLDFAST__V1__MEMBER__INIT;
    Holdfast__V1__Member *members[] = {&member};
    member.node_id = 2;
    member.role = HOLDFAST__V1__MEMBER__ROLE__VOTER;
    member.peer_address = "p:1";
    member.client_address = "c:1";
    member.connected = true;
    member.match_index = 9;
    Holdfast__V1__StatusResponse reply = HOLDFAST__V1__STATUS_RESPONSE__INIT;
    reply.cluster_id = "cluster";
    reply.node_id = 1;
    reply.version = "0.1.0";
    reply.state = HOLDFAST__V1__STATUS_RESPONSE__STATE__LEADER;
    reply.term = 3;
    reply.leader_id = 1;
    reply.leader_client_address = "l:1";
    reply.commit_index = 4;
    reply.applied_index = 5;
    reply.last_index = 6;
    reply.digest = "d";
    reply.n_members = 1;
    reply.members = members;
    reply.incarnation = "i";
    reply.disk_free_bytes = 3;
    reply.disk_reserve_bytes = 4;
    reply.refuses = "full";
    reply.log_first_index = 7;
    reply.log_bytes = 8;
    reply.snapshot_index = 9;
    reply.transferring_to = 2;
    Holdfast__V1__Fetching fetching = HOLDFAST__V1__FETCHING__INIT;
    fetching.from_node_id = 3;
    fetching.bytes_done = 10;
    fetching.bytes_total = 11;
    reply.fetching = &fetching;
    member.heard = true;
    member.last_contact_ms = 12;
    reply.digest_compared_index = 7;
    reply.digests_agree = true;
    reply.digest_alarm = "alarm";
    hf_status *status = object_new(REPLY_STATUS.size, 0);
    assert_int_equal(decode(&REPLY_STATUS, status, &reply.base), HF_OK);
    assert_string_equal(status->cluster_id, "cluster");
    assert_int_equal(status->node_id, 1);
    assert_string_equal(status->version, "0.1.0");
    assert_int_equal(status->state, HF_SERVER_LEADER);
    assert_int_equal(status->term, 3);
    assert_int_equal(status->leader_id, 1);
    assert_string_equal(status->leader_client_address, "l:1");
    assert_int_equal(status->commit_index, 4);
    assert_int_equal(status->applied_index, 5);
    assert_int_equal(status->last_index, 6);
    assert_string_equal(status->digest, "d");
    assert_string_equal(status->incarnation, "i");
    assert_int_equal(status->disk_free_bytes, 3);
    assert_int_equal(status->disk_reserve_bytes, 4);
    assert_string_equal(status->refuses, "full");
    assert_int_equal(status->log_first_index, 7);
    assert_int_equal(status->log_bytes, 8);
    assert_int_equal(status->snapshot_index, 9);
    assert_int_equal(status->transferring_to, 2);
    assert_non_null(status->fetching);
    assert_int_equal(status->fetching->from_node_id, 3);
    assert_int_equal(status->fetching->bytes_done, 10);
    assert_int_equal(status->fetching->bytes_total, 11);
    assert_true(status->members[0].heard);
    assert_int_equal(status->members[0].last_contact_ms, 12);
    assert_int_equal(status->digest_compared_index, 7);
    assert_true(status->digests_agree);
    assert_string_equal(status->digest_alarm, "alarm");
    assert_int_equal(status->member_count, 1);
    assert_int_equal(status->members[0].role, HF_ROLE_VOTER);
    assert_string_equal(status->members[0].client_address, "c:1");
    assert_true(status->members[0].connected);
    assert_int_equal(status->members[0].match_index, 9);
    hf_free(status);
}

static void a_verification_is_sound_only_without_any_finding(void **state)
{
    (void)state;
    Holdfast__V1__VerifyResponse reply = HOLDFAST__V1__VERIFY_RESPONSE__INIT;
    reply.digest = "d";
    reply.recomputed_digest = "d";
    reply.stocks = 1;
    reply.orders = 2;
    reply.history_rows = 3;
    hf_verification *verification = object_new(REPLY_VERIFICATION.size, 0);
    assert_int_equal(decode(&REPLY_VERIFICATION, verification, &reply.base), HF_OK);
    assert_true(verification->sound);
    assert_int_equal(verification->history_rows, 3);
    reply.recomputed_digest = "e";
    assert_int_equal(decode(&REPLY_VERIFICATION, verification, &reply.base), HF_OK);
    assert_false(verification->sound);
    reply.recomputed_digest = "d";
    reply.violation_count = 1;
    char *violations[] = {"on_hand below 0"};
    reply.n_violations = 1;
    reply.violations = violations;
    assert_int_equal(decode(&REPLY_VERIFICATION, verification, &reply.base), HF_OK);
    assert_false(verification->sound);
    assert_string_equal(verification->violations[0], "on_hand below 0");
    hf_free(verification);
}

/* Every prefix of a reply, and the reply with every byte flipped: whatever comes out, it comes out.
 */
static void damaged_replies_do_no_harm(void **state)
{
    (void)state;
    Holdfast__V1__Stock stock = some_stock("A-rather-long-sku");
    Holdfast__V1__FailedLine line = HOLDFAST__V1__FAILED_LINE__INIT;
    line.sku = "B";
    Holdfast__V1__FailedLine *lines[] = {&line, &line};
    Holdfast__V1__CommandResult item = HOLDFAST__V1__COMMAND_RESULT__INIT;
    item.verdict = HOLDFAST__V1__VERDICT__OK;
    item.n_failed_lines = 2;
    item.failed_lines = lines;
    item.stock = &stock;
    Holdfast__V1__CommandResult *items[] = {&item, &item};
    Holdfast__V1__ExecuteResponse reply = HOLDFAST__V1__EXECUTE_RESPONSE__INIT;
    reply.n_results = 2;
    reply.results = items;
    struct buffer bytes = packed(&reply.base);
    int refused = 0;
    for (size_t i = 0; i < bytes.len; i++) {
        for (unsigned flip = 0; flip < 256; flip += 17) {
            bytes.data[i] ^= (uint8_t)flip;
            hf_results *results = object_new(REPLY_RESULTS.size, 0);
            decode_prepare_results(results, 2);
            struct bytes whole = bytes_of(bytes.data, bytes.len);
            refused += decode_reply(&REPLY_RESULTS, results, whole, 1, &decode_error) == 0;
            decode_reply(&REPLY_RESULTS, results, bytes_of(bytes.data, i), 1, &decode_error);
            hf_free(results);
            bytes.data[i] ^= (uint8_t)flip;
        }
    }
    assert_in_range(refused, 1, (int)bytes.len * 16);
    buffer_free(&bytes);
}

/* A node that has more to look at says nothing of how old its news are. */
static void a_place_without_an_age_is_not_up_to_date(void **state)
{
    Google__Protobuf__Duration age = GOOGLE__PROTOBUF__DURATION__INIT;
    (void)state;
    for (int told = 0; told < 2; told++) {
        Holdfast__V1__WatchEvent message = HOLDFAST__V1__WATCH_EVENT__INIT;
        message.position = (char *)"7";
        message.age = told != 0 ? &age : NULL;
        struct buffer bytes = packed(&message.base);
        hf_event *event = object_new(sizeof *event, 0);
        assert_true(decode_event(event, buffer_bytes(&bytes), &decode_error));
        assert_int_equal(event->op, 0);
        assert_int_equal(event->age_ms, told != 0 ? 0 : -1);
        hf_free(event);
        buffer_free(&bytes);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_result_has_every_field),
        cmocka_unit_test(an_order_has_places_and_waits),
        cmocka_unit_test(times_beyond_the_range_are_clamped),
        cmocka_unit_test(durations_beyond_the_range_are_clamped),
        cmocka_unit_test(an_empty_reply_is_no_success),
        cmocka_unit_test(a_negative_verdict_on_the_wire_is_no_reply),
        cmocka_unit_test(a_batch_tells_its_first_refusal),
        cmocka_unit_test(a_status_has_every_field),
        cmocka_unit_test(a_verification_is_sound_only_without_any_finding),
        cmocka_unit_test(a_place_without_an_age_is_not_up_to_date),
        cmocka_unit_test(damaged_replies_do_no_harm),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
