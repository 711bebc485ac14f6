/*
 * test_encode_reads.c - reads as bytes: every field arrives, and what can't be asked is refused
 * with a reason.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "codec/encode.h"
#include "holdfast/v1/ledger.pb-c.h"

static const hf_line LINES[] = {{"A", 1, 2}, {"b\xc3\xa9", 0, 9007199254740991}};

struct fixture {
    struct buffer out;
    struct error error;
};

static int setup(void **state)
{
    *state = calloc(1, sizeof(struct fixture));
    return *state != NULL ? 0 : -1;
}

static int teardown(void **state)
{
    struct fixture *fixture = *state;
    buffer_free(&fixture->out);
    free(fixture);
    return 0;
}

static const struct encode_freshness LINEARIZABLE = {.consistency = HF_LINEARIZABLE};
static const struct encode_freshness STALE = {HF_STALE, UINT64_MAX};

#define ASSERT_STALE(request)                                                                      \
    do {                                                                                           \
        assert_int_equal((request)->consistency, HOLDFAST__V1__CONSISTENCY__STALE);                \
        assert_true((request)->min_log_index == UINT64_MAX);                                       \
    } while (0)

static void reads_have_every_field(void **state)
{
    struct fixture *fixture = *state;
    struct buffer *out = &fixture->out;
    struct error *error = &fixture->error;
    const hf_stock_key keys[] = {{"A", 2}, {"B", 0}};

    assert_true(encode_get_stock(out, &keys[0], &LINEARIZABLE, error));
    Holdfast__V1__GetStockRequest *stock =
        holdfast__v1__get_stock_request__unpack(NULL, out->len, out->data);
    assert_string_equal(stock->sku, "A");
    assert_int_equal(stock->warehouse, 2);
    assert_int_equal(stock->consistency, HOLDFAST__V1__CONSISTENCY__LINEARIZABLE);
    assert_int_equal(stock->min_log_index, 0);
    holdfast__v1__get_stock_request__free_unpacked(stock, NULL);

    buffer_clear(out);
    assert_true(encode_get_stock(out, &keys[0], &STALE, error));
    stock = holdfast__v1__get_stock_request__unpack(NULL, out->len, out->data);
    ASSERT_STALE(stock);
    holdfast__v1__get_stock_request__free_unpacked(stock, NULL);

    buffer_clear(out);
    assert_true(encode_get_stocks(out, keys, 2, &STALE, error));
    Holdfast__V1__BatchGetStockRequest *stocks =
        holdfast__v1__batch_get_stock_request__unpack(NULL, out->len, out->data);
    assert_int_equal(stocks->n_keys, 2);
    assert_string_equal(stocks->keys[1]->sku, "B");
    ASSERT_STALE(stocks);
    holdfast__v1__batch_get_stock_request__free_unpacked(stocks, NULL);

    buffer_clear(out);
    hf_order_check wish = HF_ORDER_CHECK;
    wish.lines = LINES;
    wish.line_count = 2;
    wish.replaces = "cart";
    wish.allow_backorder = true;
    assert_true(encode_check_stock(out, &wish, &STALE, error));
    Holdfast__V1__CheckStockRequest *check =
        holdfast__v1__check_stock_request__unpack(NULL, out->len, out->data);
    assert_int_equal(check->n_lines, 2);
    assert_int_equal(check->lines[0]->quantity, 2);
    assert_string_equal(check->replaces, "cart");
    assert_true(check->allow_backorder);
    ASSERT_STALE(check);
    holdfast__v1__check_stock_request__free_unpacked(check, NULL);

    buffer_clear(out);
    const char *const skus[] = {"A", "B"};
    assert_true(encode_sum_stock(out, skus, 2, 1002, &STALE, error));
    Holdfast__V1__SumStockRequest *sums =
        holdfast__v1__sum_stock_request__unpack(NULL, out->len, out->data);
    assert_int_equal(sums->n_skus, 2);
    assert_string_equal(sums->skus[1], "B");
    assert_int_equal(sums->promise_by->seconds, 1);
    assert_int_equal(sums->promise_by->nanos, 2000000);
    ASSERT_STALE(sums);
    holdfast__v1__sum_stock_request__free_unpacked(sums, NULL);
    buffer_clear(out);
    assert_true(encode_sum_stock(out, skus, 1, 0, &STALE, error));
    sums = holdfast__v1__sum_stock_request__unpack(NULL, out->len, out->data);
    assert_null(sums->promise_by);
    holdfast__v1__sum_stock_request__free_unpacked(sums, NULL);

    buffer_clear(out);
    hf_stock_filter filter = HF_STOCK_FILTER;
    filter.sku_prefix = "TEA";
    filter.warehouse = 7;
    filter.retired_too = true;
    assert_true(encode_list_stock(out, &filter, 1000, "token", &STALE, error));
    Holdfast__V1__ListStockRequest *list =
        holdfast__v1__list_stock_request__unpack(NULL, out->len, out->data);
    assert_int_equal(list->page_size, 1000);
    assert_string_equal(list->page_token, "token");
    assert_string_equal(list->sku_prefix, "TEA");
    assert_int_equal(list->warehouse, 7);
    assert_true(list->retired_too && !list->low_stock_only && !list->overcommitted_only);
    ASSERT_STALE(list);
    holdfast__v1__list_stock_request__free_unpacked(list, NULL);

    buffer_clear(out);
    assert_true(encode_get_order(out, "o", &STALE, error));
    Holdfast__V1__GetOrderRequest *order =
        holdfast__v1__get_order_request__unpack(NULL, out->len, out->data);
    assert_string_equal(order->order_id, "o");
    ASSERT_STALE(order);
    holdfast__v1__get_order_request__free_unpacked(order, NULL);

    buffer_clear(out);
    assert_true(encode_list_history(out, &keys[0], 5, NULL, &STALE, error));
    Holdfast__V1__ListHistoryRequest *history =
        holdfast__v1__list_history_request__unpack(NULL, out->len, out->data);
    assert_string_equal(history->sku, "A");
    assert_int_equal(history->warehouse, 2);
    assert_int_equal(history->page_size, 5);
    assert_string_equal(history->page_token, "");
    ASSERT_STALE(history);
    holdfast__v1__list_history_request__free_unpacked(history, NULL);
}

static void questions_about_the_past_have_every_field(void **state)
{
    struct fixture *fixture = *state;
    struct buffer *out = &fixture->out;
    struct error *error = &fixture->error;
    const hf_stock_key keys[] = {{"A", 2}, {"B", 0}, {NULL, 0}};
    hf_history_filter filter = HF_HISTORY_FILTER;
    filter.sku = "A";
    filter.warehouse = 3;
    filter.actor = "ann";
    filter.since_ms = 1500;
    filter.until_ms = 7000;
    assert_true(encode_sum_history(out, &filter, 4, "token", &STALE, error));
    Holdfast__V1__SumHistoryRequest *sums =
        holdfast__v1__sum_history_request__unpack(NULL, out->len, out->data);
    assert_string_equal(sums->sku, "A");
    assert_int_equal(sums->warehouse, 3);
    assert_string_equal(sums->actor, "ann");
    assert_int_equal(sums->since->seconds * 1000 + sums->since->nanos / 1000000, 1500);
    assert_int_equal(sums->until->seconds, 7);
    assert_int_equal(sums->page_size, 4);
    assert_string_equal(sums->page_token, "token");
    ASSERT_STALE(sums);
    holdfast__v1__sum_history_request__free_unpacked(sums, NULL);

    buffer_clear(out);
    filter.order_id = "o";
    assert_false(encode_sum_history(out, &filter, 4, "token", &STALE, error));
    assert_string_equal(error->text, "order_id is not supported by hf_sum_history");
    filter.newest_first = true;
    assert_true(encode_find_history(out, &filter, 4, "token", &STALE, error));
    Holdfast__V1__ListHistoryRequest *history =
        holdfast__v1__list_history_request__unpack(NULL, out->len, out->data);
    assert_string_equal(history->sku, "A");
    assert_int_equal(history->warehouse, 3);
    assert_string_equal(history->order_id, "o");
    assert_string_equal(history->actor, "ann");
    assert_int_equal(history->since->nanos, 500000000);
    assert_int_equal(history->until->seconds, 7);
    assert_true(history->newest_first);
    assert_int_equal(history->page_size, 4);
    assert_string_equal(history->page_token, "token");
    ASSERT_STALE(history);
    holdfast__v1__list_history_request__free_unpacked(history, NULL);

    buffer_clear(out);
    const struct past_question question = {12345, keys, 2, 6, "token"};
    assert_true(encode_list_past_stock(out, &question, &STALE, error));
    Holdfast__V1__ListPastStockRequest *past =
        holdfast__v1__list_past_stock_request__unpack(NULL, out->len, out->data);
    assert_int_equal(past->at->seconds, 12);
    assert_int_equal(past->at->nanos, 345000000);
    assert_int_equal(past->n_keys, 2);
    assert_string_equal(past->keys[0]->sku, "A");
    assert_int_equal(past->keys[0]->warehouse, 2);
    assert_int_equal(past->page_size, 6);
    assert_string_equal(past->page_token, "token");
    ASSERT_STALE(past);
    holdfast__v1__list_past_stock_request__free_unpacked(past, NULL);

    buffer_clear(out);
    assert_false(
        encode_list_past_stock(out, &(struct past_question){1, keys, 3, 0, ""}, &STALE, error));
    assert_string_equal(error->text, "keys[2]: sku is NULL");
    assert_false(
        encode_list_past_stock(out, &(struct past_question){1, keys, 0, 0, ""}, &STALE, error));
    filter.size--;
    assert_false(encode_find_history(out, &filter, 0, "", &STALE, error));
    assert_int_equal(out->len, 0);
}

static void reads_without_what_they_need_are_refused(void **state)
{
    struct fixture *fixture = *state;
    struct buffer *out = &fixture->out;
    struct error *error = &fixture->error;
    const hf_stock_key keys[] = {{"A", 2}, {NULL, 0}};
    assert_false(encode_get_stock(out, &keys[1], &STALE, error));
    assert_false(encode_get_stocks(out, keys, 2, &STALE, error));
    assert_string_equal(error->text, "keys[1]: sku is NULL");
    hf_order_check check = HF_ORDER_CHECK;
    check.lines = LINES;
    assert_false(encode_check_stock(out, &check, &STALE, error));
    assert_string_equal(error->text, "no lines");
    check.lines = NULL;
    check.line_count = 1;
    assert_false(encode_check_stock(out, &check, &STALE, error));
    assert_false(encode_check_stock(out, NULL, &STALE, error));
    check.size++; /* from a later release, with a field that nobody here knows */
    assert_false(encode_check_stock(out, &check, &STALE, error));
    assert_non_null(strstr(error->text, "initialize it with HF_ORDER_CHECK"));
    const char *const no_sku[] = {"A", NULL};
    assert_false(encode_sum_stock(out, no_sku, 2, 0, &STALE, error));
    assert_string_equal(error->text, "skus[1] is NULL");
    assert_false(encode_sum_stock(out, no_sku, 0, 0, &STALE, error));
    assert_false(encode_sum_stock(out, no_sku, LIMIT_SUMMED_SKUS + 1, 0, &STALE, error));
    assert_false(encode_sum_stock(out, NULL, 1, 0, &STALE, error));
    assert_false(encode_list_stock(out, NULL, LIMIT_PAGE_ROWS + 1, NULL, &STALE, error));
    hf_stock_filter filter = HF_STOCK_FILTER;
    filter.size++;
    assert_false(encode_list_stock(out, &filter, 1, NULL, &STALE, error));
    assert_non_null(strstr(error->text, "initialize it with HF_STOCK_FILTER"));
    assert_false(encode_get_order(out, NULL, &STALE, error));
    assert_false(encode_list_history(out, &keys[1], 0, NULL, &STALE, error));
    assert_false(encode_list_history(out, &keys[0], LIMIT_PAGE_ROWS + 1, NULL, &STALE, error));
    assert_int_equal(out->len, 0);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(reads_have_every_field),
        TEST(questions_about_the_past_have_every_field),
        TEST(reads_without_what_they_need_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
