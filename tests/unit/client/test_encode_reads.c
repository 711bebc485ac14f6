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

#include "background.h"
#include "base/limits.h"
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

static const hf_call_options LINEARIZABLE = {.consistency = HF_LINEARIZABLE};
static const hf_call_options STALE = {.consistency = HF_STALE, .min_log_index = UINT64_MAX};

/* The linker sends the public calls here instead of to a node. They get the fixture as their
 * client. */
bool __wrap_request_begin(struct request *request, hf_client *client, enum request_mode mode,
                          const struct reply_shape *shape, size_t room_bytes);
hf_verdict __wrap_request_wait(struct request *request, const char *path,
                               const hf_call_options *options, void *out);

bool __wrap_request_begin(struct request *request, hf_client *client, enum request_mode mode,
                          const struct reply_shape *shape, size_t room_bytes)
{
    (void)mode;
    *request = (struct request){.client = (void *)client, .refusal = HF_OK};
    request->object = object_new(shape->size, room_bytes);
    request->call = call_new(shape, request->object);
    return true;
}

hf_verdict __wrap_request_wait(struct request *request, const char *path,
                               const hf_call_options *options, void *out)
{
    struct fixture *fixture = (void *)request->client;
    (void)path;
    (void)options;
    (void)out;
    buffer_append_bytes(&fixture->out, buffer_bytes(&request->call->request));
    fixture->error = request->error;
    call_free(request->call);
    object_free(request->object);
    return request->refusal;
}

#define ENCODES(function, ...) (function((void *)fixture, __VA_ARGS__, NULL) == HF_OK)

#define ASSERT_STALE(request)                                                                      \
    do {                                                                                           \
        assert_int_equal((request)->consistency, HOLDFAST__V1__CONSISTENCY__STALE);                \
        assert_true((request)->min_log_index == UINT64_MAX);                                       \
    } while (0)

static void reads_have_every_field(void **state)
{
    struct fixture *fixture = *state;
    struct buffer *out = &fixture->out;
    const hf_stock_key keys[] = {{"A", 2}, {"B", 0}};

    assert_true(ENCODES(hf_get_stock, keys[0].sku, keys[0].warehouse, &LINEARIZABLE));
    Holdfast__V1__GetStockRequest *stock =
        holdfast__v1__get_stock_request__unpack(NULL, out->len, out->data);
    assert_string_equal(stock->sku, "A");
    assert_int_equal(stock->warehouse, 2);
    assert_int_equal(stock->consistency, HOLDFAST__V1__CONSISTENCY__LINEARIZABLE);
    assert_int_equal(stock->min_log_index, 0);
    holdfast__v1__get_stock_request__free_unpacked(stock, NULL);

    buffer_clear(out);
    assert_true(ENCODES(hf_get_stock, keys[0].sku, keys[0].warehouse, &STALE));
    stock = holdfast__v1__get_stock_request__unpack(NULL, out->len, out->data);
    ASSERT_STALE(stock);
    holdfast__v1__get_stock_request__free_unpacked(stock, NULL);

    buffer_clear(out);
    assert_true(ENCODES(hf_get_stocks, keys, 2, &STALE));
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
    assert_true(ENCODES(hf_check_order, &wish, &STALE));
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
    assert_true(ENCODES(hf_sum_stock, skus, 2, 1002, &STALE));
    Holdfast__V1__SumStockRequest *sums =
        holdfast__v1__sum_stock_request__unpack(NULL, out->len, out->data);
    assert_int_equal(sums->n_skus, 2);
    assert_string_equal(sums->skus[1], "B");
    assert_int_equal(sums->promise_by->seconds, 1);
    assert_int_equal(sums->promise_by->nanos, 2000000);
    ASSERT_STALE(sums);
    holdfast__v1__sum_stock_request__free_unpacked(sums, NULL);
    buffer_clear(out);
    assert_true(ENCODES(hf_sum_stock, skus, 1, 0, &STALE));
    sums = holdfast__v1__sum_stock_request__unpack(NULL, out->len, out->data);
    assert_null(sums->promise_by);
    holdfast__v1__sum_stock_request__free_unpacked(sums, NULL);

    buffer_clear(out);
    hf_stock_filter filter = HF_STOCK_FILTER;
    filter.sku_prefix = "TEA";
    filter.warehouse = 7;
    filter.retired_too = true;
    assert_true(ENCODES(hf_find_stock, &filter, 1000, "token", &STALE));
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
    assert_true(ENCODES(hf_get_order, "o", &STALE));
    Holdfast__V1__GetOrderRequest *order =
        holdfast__v1__get_order_request__unpack(NULL, out->len, out->data);
    assert_string_equal(order->order_id, "o");
    ASSERT_STALE(order);
    holdfast__v1__get_order_request__free_unpacked(order, NULL);

    buffer_clear(out);
    assert_true(ENCODES(hf_list_history, keys[0].sku, keys[0].warehouse, 5, NULL, &STALE));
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
    assert_true(ENCODES(hf_sum_history, &filter, 4, "token", &STALE));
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
    assert_false(ENCODES(hf_sum_history, &filter, 4, "token", &STALE));
    assert_string_equal(error->text, "order_id is not supported by hf_sum_history");
    filter.newest_first = true;
    assert_true(ENCODES(hf_find_history, &filter, 4, "token", &STALE));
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
    assert_true(ENCODES(hf_list_past_stock, 12345, keys, 2, 6, "token", &STALE));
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
    assert_false(ENCODES(hf_list_past_stock, 1, keys, 3, 0, "", &STALE));
    assert_string_equal(error->text, "keys[2]: sku is NULL");
    assert_false(ENCODES(hf_list_past_stock, 1, keys, 0, 0, "", &STALE));
    filter.size--;
    assert_false(ENCODES(hf_find_history, &filter, 0, "", &STALE));
    assert_int_equal(out->len, 0);
}

static void reads_without_what_they_need_are_refused(void **state)
{
    struct fixture *fixture = *state;
    struct buffer *out = &fixture->out;
    struct error *error = &fixture->error;
    const hf_stock_key keys[] = {{"A", 2}, {NULL, 0}};
    assert_false(ENCODES(hf_get_stock, keys[1].sku, keys[1].warehouse, &STALE));
    assert_false(ENCODES(hf_get_stocks, keys, 2, &STALE));
    assert_string_equal(error->text, "keys[1]: sku is NULL");
    hf_order_check check = HF_ORDER_CHECK;
    check.lines = LINES;
    assert_false(ENCODES(hf_check_order, &check, &STALE));
    assert_string_equal(error->text, "no lines");
    check.lines = NULL;
    check.line_count = 1;
    assert_false(ENCODES(hf_check_order, &check, &STALE));
    assert_false(ENCODES(hf_check_order, NULL, &STALE));
    check.size++; /* from a later release, with a field that nobody here knows */
    assert_false(ENCODES(hf_check_order, &check, &STALE));
    assert_non_null(strstr(error->text, "initialize it with HF_ORDER_CHECK"));
    const char *const no_sku[] = {"A", NULL};
    assert_false(ENCODES(hf_sum_stock, no_sku, 2, 0, &STALE));
    assert_string_equal(error->text, "skus[1] is NULL");
    assert_false(ENCODES(hf_sum_stock, no_sku, 0, 0, &STALE));
    assert_false(ENCODES(hf_sum_stock, no_sku, LIMIT_SUMMED_SKUS + 1, 0, &STALE));
    assert_false(ENCODES(hf_sum_stock, NULL, 1, 0, &STALE));
    assert_false(ENCODES(hf_find_stock, NULL, LIMIT_PAGE_ROWS + 1, NULL, &STALE));
    hf_stock_filter filter = HF_STOCK_FILTER;
    filter.size++;
    assert_false(ENCODES(hf_find_stock, &filter, 1, NULL, &STALE));
    assert_non_null(strstr(error->text, "initialize it with HF_STOCK_FILTER"));
    assert_false(ENCODES(hf_get_order, NULL, &STALE));
    assert_false(ENCODES(hf_list_history, keys[1].sku, keys[1].warehouse, 0, NULL, &STALE));
    assert_false(ENCODES(hf_list_history, keys[0].sku, keys[0].warehouse, LIMIT_PAGE_ROWS + 1, NULL,
                         &STALE));
    assert_int_equal(out->len, 0);
}

static void a_request_of_another_release_is_read_by_its_size(void **state)
{
    struct fixture *fixture = *state;
    struct {
        hf_v1_list_stock_request known;
        int64_t newer;
    } request = {.known = {.size = sizeof request, .page_size = 5, .sku_prefix = "TEA"}};
    assert_true(ENCODES(hf_v1_list_stock, &request.known, &STALE));
    Holdfast__V1__ListStockRequest *list =
        holdfast__v1__list_stock_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_string_equal(list->sku_prefix, "TEA");
    ASSERT_STALE(list);
    holdfast__v1__list_stock_request__free_unpacked(list, NULL);

    request.newer = 1;
    assert_false(ENCODES(hf_v1_list_stock, &request.known, &STALE));
    assert_non_null(strstr(fixture->error.text, "built for a newer version"));

    buffer_clear(&fixture->out);
    request.known.size = offsetof(hf_v1_list_stock_request, sku_prefix);
    assert_true(ENCODES(hf_v1_list_stock, &request.known, &STALE));
    list = holdfast__v1__list_stock_request__unpack(NULL, fixture->out.len, fixture->out.data);
    assert_int_equal(list->page_size, 5);
    assert_string_equal(list->sku_prefix, "");
    holdfast__v1__list_stock_request__free_unpacked(list, NULL);

    request.known.size = 0;
    assert_false(ENCODES(hf_v1_list_stock, &request.known, &STALE));
    assert_false(ENCODES(hf_v1_list_stock, NULL, &STALE));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(reads_have_every_field),
        TEST(questions_about_the_past_have_every_field),
        TEST(a_request_of_another_release_is_read_by_its_size),
        TEST(reads_without_what_they_need_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
