/*
 * test_decode_reads.c - what reads of stocks, orders and history answer, as objects: every field
 * arrives.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "decode_fixture.h"

static void stocks_keep_their_keys(void **state)
{
    (void)state;
    const hf_stock_key keys[] = {{"A", 2}, {"gone", 0}};
    Holdfast__V1__Stock stock = some_stock("A");
    Holdfast__V1__GetStockResponse items[2] = {HOLDFAST__V1__GET_STOCK_RESPONSE__INIT,
                                               HOLDFAST__V1__GET_STOCK_RESPONSE__INIT};
    Holdfast__V1__GetStockResponse *pointers[] = {&items[0], &items[1]};
    items[0].verdict = HOLDFAST__V1__VERDICT__OK;
    items[0].stock = &stock;
    items[0].log_index = 5;
    items[1].verdict = HOLDFAST__V1__VERDICT__SKU_NOT_FOUND;
    items[1].log_index = 5;
    Holdfast__V1__BatchGetStockResponse reply = HOLDFAST__V1__BATCH_GET_STOCK_RESPONSE__INIT;
    reply.n_stocks = 2;
    reply.stocks = pointers;
    reply.log_index = 5;
    Google__Protobuf__Duration age = some_age();
    reply.age = &age;
    hf_stock_list *list = object_new(REPLY_STOCKS.size, 0);
    decode_prepare_stocks(list, keys, 2);
    assert_int_equal(decode(&REPLY_STOCKS, list, &reply.base), HF_OK);
    assert_int_equal(list->log_index, 5);
    assert_int_equal(list->age_ms, SOME_AGE_MS);
    assert_int_equal(list->items[0].verdict, HF_OK);
    assert_some_stock(&list->items[0].stock, "A");
    assert_int_equal(list->items[1].verdict, HF_SKU_NOT_FOUND);
    assert_string_equal(list->items[1].stock.sku, "gone");
    assert_int_equal(list->items[1].stock.warehouse, 1);
    assert_string_equal(list->next_page_token, "");
    hf_free(list);

    list = object_new(REPLY_STOCK.size, 0);
    decode_prepare_stocks(list, &keys[1], 1);
    assert_int_equal(decode(&REPLY_STOCK, list, &items[1].base), HF_SKU_NOT_FOUND);
    assert_int_equal(list->age_ms, 0);
    items[1].age = &age;
    assert_int_equal(decode(&REPLY_STOCKS_OF_ONE, list, &items[1].base), HF_OK);
    assert_int_equal(list->age_ms, SOME_AGE_MS);
    assert_int_equal(list->items[0].verdict, HF_SKU_NOT_FOUND);
    items[0].stock = NULL; /* OK without what was asked for */
    assert_int_equal(decode(&REPLY_STOCK, list, &items[0].base), HF_VERDICT_UNSPECIFIED);
    struct reply_failure failure = {HF_UNREACHABLE, false, 1, "why"};
    decode_failure(&REPLY_STOCKS, list, &failure);
    assert_int_equal(list->verdict, HF_UNREACHABLE);
    assert_int_equal(list->items[0].verdict, HF_UNREACHABLE);
    hf_free(list);
}

static void a_page_has_its_token(void **state)
{
    (void)state;
    Holdfast__V1__Stock stock = some_stock("A");
    Holdfast__V1__Stock *pointers[] = {&stock};
    Holdfast__V1__ListStockResponse reply = HOLDFAST__V1__LIST_STOCK_RESPONSE__INIT;
    reply.n_stocks = 1;
    reply.stocks = pointers;
    reply.next_page_token = "next";
    reply.log_index = 9;
    Google__Protobuf__Duration age = some_age();
    reply.age = &age;
    hf_stock_list *list = object_new(REPLY_STOCK_PAGE.size, 0);
    assert_int_equal(decode(&REPLY_STOCK_PAGE, list, &reply.base), HF_OK);
    assert_int_equal(list->count, 1);
    assert_some_stock(&list->items[0].stock, "A");
    assert_string_equal(list->next_page_token, "next");
    assert_int_equal(list->log_index, 9);
    assert_int_equal(list->age_ms, SOME_AGE_MS);
    hf_free(list);
}

static void a_sum_has_its_places(void **state)
{
    (void)state;
    Holdfast__V1__Stock stock = some_stock("A");
    Holdfast__V1__StockPlace place = HOLDFAST__V1__STOCK_PLACE__INIT;
    Holdfast__V1__StockPlace *places[] = {&place};
    Holdfast__V1__StockSum sums[] = {HOLDFAST__V1__STOCK_SUM__INIT, HOLDFAST__V1__STOCK_SUM__INIT};
    Holdfast__V1__StockSum *pointers[] = {&sums[0], &sums[1]};
    stock.incoming = 40;
    place = (Holdfast__V1__StockPlace){place.base,   &stock,       .disabled = true, .arriving = 1,
                                       .overdue = 2, .undated = 3, .promisable = 4};
    Google__Protobuf__Timestamp expected = timestamp(2, 0);
    Holdfast__V1__Arrival arrivals[] = {HOLDFAST__V1__ARRIVAL__INIT, HOLDFAST__V1__ARRIVAL__INIT};
    Holdfast__V1__Arrival *coming[] = {&arrivals[0], &arrivals[1]};
    arrivals[0].quantity = 3;
    arrivals[1].quantity = 2;
    arrivals[1].expected_at = &expected;
    place.n_arrivals = 2;
    place.arrivals = coming;
    sums[0] = (Holdfast__V1__StockSum){sums[0].base,     HOLDFAST__V1__VERDICT__OK,
                                       .sku = "A",       .on_hand = 5,
                                       .reserved = 6,    .available = 7,
                                       .incoming = 8,    .arriving = 9,
                                       .overdue = 10,    .undated = 11,
                                       .promisable = 12, .n_places = 1,
                                       .places = places};
    sums[1].verdict = HOLDFAST__V1__VERDICT__SKU_NOT_FOUND;
    sums[1].sku = "gone";
    Google__Protobuf__Duration age = some_age();
    Holdfast__V1__SumStockResponse reply = HOLDFAST__V1__SUM_STOCK_RESPONSE__INIT;
    reply.n_sums = 2;
    reply.sums = pointers;
    reply.log_index = 9;
    reply.age = &age;
    hf_stock_sums *list = object_new(REPLY_SUMS.size, 0);
    assert_int_equal(decode(&REPLY_SUMS, list, &reply.base), HF_OK);
    assert_int_equal(list->count, 2);
    assert_int_equal(list->log_index, 9);
    assert_int_equal(list->age_ms, SOME_AGE_MS);
    assert_int_equal(list->items[1]->verdict, HF_SKU_NOT_FOUND);
    assert_string_equal(list->items[1]->sku, "gone");
    const hf_stock_sum *sum = list->items[0];
    const int64_t all[] = {sum->on_hand,  sum->reserved, sum->available, sum->incoming,
                           sum->arriving, sum->overdue,  sum->undated,   sum->promisable};
    for (int i = 0; i < 8; i++) {
        assert_int_equal(all[i], 5 + i);
    }
    assert_int_equal(sum->place_count, 1);
    const hf_stock_place *first = sum->places[0];
    assert_some_stock(first->stock, "A");
    assert_int_equal(first->details->incoming, 40);
    assert_true(first->disabled);
    assert_int_equal(first->arrival_count, 2);
    assert_int_equal(first->arrivals[0].quantity, 3);
    assert_int_equal(first->arrivals[0].expected_at_ms, 0);
    assert_int_equal(first->arrivals[1].expected_at_ms, 2000);
    const int64_t here[] = {first->arriving, first->overdue, first->undated, first->promisable};
    for (int i = 0; i < 4; i++) {
        assert_int_equal(here[i], 1 + i);
    }
    place.stock = NULL;
    assert_int_equal(decode(&REPLY_SUMS, list, &reply.base), HF_VERDICT_UNSPECIFIED);
    struct reply_failure failure = {HF_UNREACHABLE, false, 1, "why"};
    decode_failure(&REPLY_SUMS, list, &failure);
    assert_int_equal(list->verdict, HF_UNREACHABLE);
    assert_int_equal(list->count, 0);
    hf_free(list);
}

static void availability_is_the_first_failing_reason(void **state)
{
    (void)state;
    Holdfast__V1__CheckStockResponse reply = HOLDFAST__V1__CHECK_STOCK_RESPONSE__INIT;
    reply.available = true;
    reply.log_index = 3;
    Google__Protobuf__Duration age = some_age();
    reply.age = &age;
    hf_availability *availability = object_new(REPLY_AVAILABILITY.size, 0);
    assert_int_equal(decode(&REPLY_AVAILABILITY, availability, &reply.base), HF_OK);
    assert_int_equal(availability->log_index, 3);
    assert_int_equal(availability->age_ms, SOME_AGE_MS);

    Holdfast__V1__FailedLine line = HOLDFAST__V1__FAILED_LINE__INIT;
    Holdfast__V1__FailedLine *pointers[] = {&line};
    line.sku = "A";
    line.reason = HOLDFAST__V1__VERDICT__SKU_NOT_FOUND;
    reply.n_failed_lines = 1;
    reply.failed_lines = pointers;
    assert_int_equal(decode(&REPLY_AVAILABILITY, availability, &reply.base), 0); /* contradiction */
    reply.available = false;
    assert_int_equal(decode(&REPLY_AVAILABILITY, availability, &reply.base), HF_SKU_NOT_FOUND);
    assert_int_equal(availability->verdict, HF_SKU_NOT_FOUND);
    assert_string_equal(availability->failed_lines[0].sku, "A");
    line.reason = HOLDFAST__V1__VERDICT__OK; /* a failure must not read as success */
    assert_int_equal(decode(&REPLY_AVAILABILITY, availability, &reply.base), 0);
    hf_free(availability);
}

static void an_order_has_every_field(void **state)
{
    (void)state;
    Google__Protobuf__Timestamp created = timestamp(1, 0);
    Google__Protobuf__Timestamp expires = timestamp(2, 0);
    Google__Protobuf__Timestamp closed = timestamp(3, 0);
    Holdfast__V1__OrderLine line = HOLDFAST__V1__ORDER_LINE__INIT;
    Holdfast__V1__OrderLine *lines[] = {&line};
    line.sku = "A";
    line.warehouse = 1;
    line.reserved = 10;
    line.deducted = 4;
    line.released = 3;
    line.expired = 2;
    line.returned = 1;
    line.open = 5;
    line.backordered = 3;
    Holdfast__V1__Order order = HOLDFAST__V1__ORDER__INIT;
    order.order_id = "o";
    order.state = HOLDFAST__V1__ORDER__STATE__DEDUCTED;
    order.n_lines = 1;
    order.lines = lines;
    order.created_at = &created;
    order.expires_at = &expires;
    order.closed_at = &closed;
    order.actor = "shop";
    Holdfast__V1__GetOrderResponse reply = HOLDFAST__V1__GET_ORDER_RESPONSE__INIT;
    reply.verdict = HOLDFAST__V1__VERDICT__OK;
    reply.order = &order;
    reply.log_index = 12;
    Google__Protobuf__Duration age = some_age();
    reply.age = &age;
    hf_order *out = object_new(REPLY_ORDER.size, 0);
    assert_int_equal(decode(&REPLY_ORDER, out, &reply.base), HF_OK);
    assert_string_equal(out->order_id, "o");
    assert_int_equal(out->state, HF_STATE_DEDUCTED);
    assert_int_equal(out->line_count, 1);
    assert_int_equal(out->lines[0].reserved, 10);
    assert_int_equal(out->lines[0].deducted, 4);
    assert_int_equal(out->lines[0].released, 3);
    assert_int_equal(out->lines[0].expired, 2);
    assert_int_equal(out->lines[0].returned, 1);
    assert_int_equal(out->lines[0].open, 5);
    assert_int_equal(out->backordered[0], 3);
    assert_int_equal(out->created_at_ms, 1000);
    assert_int_equal(out->expires_at_ms, 2000);
    assert_int_equal(out->closed_at_ms, 3000);
    assert_string_equal(out->actor, "shop");
    assert_string_equal(out->reason, "");
    assert_int_equal(out->log_index, 12);
    assert_int_equal(out->age_ms, SOME_AGE_MS);
    reply.order = NULL;
    assert_int_equal(decode(&REPLY_ORDER, out, &reply.base), HF_VERDICT_UNSPECIFIED);
    reply.verdict = HOLDFAST__V1__VERDICT__ORDER_NOT_FOUND;
    assert_int_equal(decode(&REPLY_ORDER, out, &reply.base), HF_ORDER_NOT_FOUND);
    hf_free(out);
}

static void history_has_every_field(void **state)
{
    (void)state;
    Google__Protobuf__Timestamp at = timestamp(4, 0);
    Holdfast__V1__HistoryRow row = HOLDFAST__V1__HISTORY_ROW__INIT;
    Holdfast__V1__HistoryRow *rows[] = {&row};
    row.log_index = 1;
    row.sub = 2;
    row.op = HOLDFAST__V1__HISTORY_ROW__OP__DEDUCT;
    row.on_hand_change = -3;
    row.on_hand_before = 4;
    row.on_hand_after = 1;
    row.reserved_change = -5;
    row.reserved_before = 6;
    row.reserved_after = 7;
    row.order_id = "o";
    row.request_id = "r";
    row.time = &at;
    row.trace_id = "t";
    row.sku = "A";
    row.warehouse = 8;
    row.backordered_before = 9;
    row.backordered_after = 10;
    row.available = 11;
    row.low_stock_threshold = 12;
    row.safety_stock = 15;
    row.requested = 13;
    row.overcommitted = 14;
    row.other_warehouse = 16;
    row.approved_by = "mia";
    row.asked_by = "tom";
    Holdfast__V1__ListHistoryResponse reply = HOLDFAST__V1__LIST_HISTORY_RESPONSE__INIT;
    reply.verdict = HOLDFAST__V1__VERDICT__OK;
    reply.n_rows = 1;
    reply.rows = rows;
    reply.next_page_token = "n";
    reply.incomplete_until = &at;
    Google__Protobuf__Duration age = some_age();
    reply.age = &age;
    hf_history *history = object_new(REPLY_HISTORY.size, 0);
    assert_int_equal(decode(&REPLY_HISTORY, history, &reply.base), HF_OK);
    assert_int_equal(history->count, 1);
    assert_int_equal(history->age_ms, SOME_AGE_MS);
    const hf_history_row *out = &history->rows[0];
    assert_int_equal(out->log_index, 1);
    assert_int_equal(out->sub, 2);
    assert_int_equal(out->op, HF_OP_DEDUCT);
    assert_int_equal(out->on_hand_change, -3);
    assert_int_equal(out->on_hand_before, 4);
    assert_int_equal(out->on_hand_after, 1);
    assert_int_equal(out->reserved_change, -5);
    assert_int_equal(out->reserved_before, 6);
    assert_int_equal(out->reserved_after, 7);
    assert_string_equal(out->order_id, "o");
    assert_string_equal(out->request_id, "r");
    assert_int_equal(out->time_ms, 4000);
    assert_string_equal(out->actor, "");
    assert_string_equal(out->trace_id, "t");
    assert_string_equal(history->next_page_token, "n");
    assert_string_equal(history->stocks[0].sku, "A");
    assert_int_equal(history->stocks[0].warehouse, 8);
    const hf_history_details *details = &history->details[0];
    assert_int_equal(details->backordered_before, 9);
    assert_int_equal(details->backordered_after, 10);
    assert_int_equal(details->available, 11);
    assert_int_equal(details->low_stock_threshold, 12);
    assert_int_equal(details->requested, 13);
    assert_int_equal(details->overcommitted, 14);
    assert_int_equal(details->safety_stock, 15);
    assert_int_equal(details->other_warehouse, 16);
    assert_string_equal(details->approved_by, "mia");
    assert_string_equal(details->asked_by, "tom");
    assert_int_equal(history->incomplete_until_ms, 4000);
    hf_free(history);
}

static void sums_have_every_field(void **state)
{
    (void)state;
    Google__Protobuf__Timestamp at = timestamp(4, 0);
    Google__Protobuf__Duration age = some_age();
    Holdfast__V1__KindSum kind = HOLDFAST__V1__KIND_SUM__INIT;
    Holdfast__V1__KindSum *kinds[] = {&kind};
    Holdfast__V1__StockMovements stock = HOLDFAST__V1__STOCK_MOVEMENTS__INIT;
    Holdfast__V1__StockMovements *stocks[] = {&stock};
    Holdfast__V1__SumHistoryResponse reply = HOLDFAST__V1__SUM_HISTORY_RESPONSE__INIT;
    kind.op = HOLDFAST__V1__HISTORY_ROW__OP__DEDUCT;
    kind.count = 2;
    kind.units = 3;
    kind.smallest = 1;
    kind.largest = 5;
    kind.mean = 1.5;
    kind.on_hand_change = -3;
    kind.reserved_change = -4;
    stock.sku = "A";
    stock.warehouse = 8;
    stock.n_kinds = 1;
    stock.kinds = kinds;
    reply.verdict = HOLDFAST__V1__VERDICT__OK;
    reply.n_stocks = 1;
    reply.stocks = stocks;
    reply.next_page_token = "n";
    reply.log_index = 9;
    reply.incomplete_until = &at;
    reply.age = &age;
    hf_history_sums *sums = object_new(REPLY_HISTORY_SUMS.size, 0);
    assert_int_equal(decode(&REPLY_HISTORY_SUMS, sums, &reply.base), HF_OK);
    assert_int_equal(sums->count, 1);
    assert_int_equal(sums->log_index, 9);
    assert_int_equal(sums->age_ms, SOME_AGE_MS);
    assert_int_equal(sums->incomplete_until_ms, 4000);
    assert_string_equal(sums->next_page_token, "n");
    assert_string_equal(sums->items[0].sku, "A");
    assert_int_equal(sums->items[0].warehouse, 8);
    assert_int_equal(sums->items[0].kind_count, 1);
    const hf_kind_sum *out = &sums->items[0].kinds[0];
    assert_int_equal(out->op, HF_OP_DEDUCT);
    assert_int_equal(out->count, 2);
    assert_int_equal(out->units, 3);
    assert_int_equal(out->smallest, 1);
    assert_int_equal(out->largest, 5);
    assert_true(out->mean > 1.49 && out->mean < 1.51);
    assert_int_equal(out->on_hand_change, -3);
    assert_int_equal(out->reserved_change, -4);
    hf_free(sums);
}

static void past_stocks_have_every_field(void **state)
{
    (void)state;
    Google__Protobuf__Duration age = some_age();
    Google__Protobuf__Timestamp at = timestamp(4, 0);
    Holdfast__V1__PastStock stock = HOLDFAST__V1__PAST_STOCK__INIT;
    Holdfast__V1__PastStock *stocks[] = {&stock};
    Holdfast__V1__ListPastStockResponse reply = HOLDFAST__V1__LIST_PAST_STOCK_RESPONSE__INIT;
    stock.sku = "A";
    stock.warehouse = 8;
    stock.on_hand = 7;
    stock.reserved = 6;
    stock.created_at = &at;
    reply.n_stocks = 1;
    reply.stocks = stocks;
    reply.next_page_token = "n";
    reply.log_index = 9;
    reply.age = &age;
    hf_past_stock_list *list = object_new(REPLY_PAST_STOCK.size, 0);
    /* One without a verdict must not be taken for one that was there. */
    assert_int_equal(decode(&REPLY_PAST_STOCK, list, &reply.base), HF_VERDICT_UNSPECIFIED);
    stock.verdict = HOLDFAST__V1__VERDICT__OK;
    assert_int_equal(decode(&REPLY_PAST_STOCK, list, &reply.base), HF_OK);
    assert_int_equal(list->count, 1);
    assert_int_equal(list->log_index, 9);
    assert_int_equal(list->age_ms, SOME_AGE_MS);
    assert_string_equal(list->next_page_token, "n");
    assert_int_equal(list->items[0].verdict, HF_OK);
    assert_string_equal(list->items[0].sku, "A");
    assert_int_equal(list->items[0].warehouse, 8);
    assert_int_equal(list->items[0].on_hand, 7);
    assert_int_equal(list->items[0].reserved, 6);
    assert_int_equal(list->items[0].created_at_ms, 4000);
    hf_free(list);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(stocks_keep_their_keys),
        cmocka_unit_test(a_page_has_its_token),
        cmocka_unit_test(a_sum_has_its_places),
        cmocka_unit_test(availability_is_the_first_failing_reason),
        cmocka_unit_test(an_order_has_every_field),
        cmocka_unit_test(history_has_every_field),
        cmocka_unit_test(sums_have_every_field),
        cmocka_unit_test(past_stocks_have_every_field),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
