/*
 * test_decode_lists.c - the public header's lists: warehouses, users, transfers, counts and their
 * lines.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "decode_fixture.h"

static void a_warehouse_has_every_field(void **state)
{
    (void)state;
    Google__Protobuf__Timestamp at = timestamp(4, 0);
    Google__Protobuf__Duration age = some_age();
    Holdfast__V1__Warehouse warehouse = HOLDFAST__V1__WAREHOUSE__INIT;
    Holdfast__V1__Warehouse *warehouses[] = {&warehouse};
    warehouse.warehouse = 7;
    warehouse.name = "n";
    warehouse.address = "a";
    warehouse.contact = "c";
    warehouse.kind = "k";
    warehouse.enabled = true;
    warehouse.created_at = &at;
    warehouse.updated_at = &at;
    warehouse.last_index = 9;
    Holdfast__V1__ListWarehousesResponse reply = HOLDFAST__V1__LIST_WAREHOUSES_RESPONSE__INIT;
    reply.n_warehouses = 1;
    reply.warehouses = warehouses;
    reply.next_page_token = "t";
    reply.log_index = 11;
    reply.age = &age;
    hf_warehouse_list *list = object_new(REPLY_WAREHOUSE_PAGE.size, 0);
    assert_int_equal(decode(&REPLY_WAREHOUSE_PAGE, list, &reply.base), HF_OK);
    assert_int_equal(list->count, 1);
    assert_string_equal(list->next_page_token, "t");
    assert_int_equal(list->log_index, 11);
    assert_int_equal(list->age_ms, SOME_AGE_MS);
    const hf_warehouse *out = &list->items[0];
    assert_int_equal(out->warehouse, 7);
    assert_string_equal(out->name, "n");
    assert_string_equal(out->address, "a");
    assert_string_equal(out->contact, "c");
    assert_string_equal(out->kind, "k");
    assert_true(out->enabled);
    assert_int_equal(out->created_at_ms, 4000);
    assert_int_equal(out->updated_at_ms, 4000);
    assert_int_equal(out->last_index, 9);
    hf_free(list);

    Holdfast__V1__GetWarehouseResponse none = HOLDFAST__V1__GET_WAREHOUSE_RESPONSE__INIT;
    none.verdict = HOLDFAST__V1__VERDICT__WAREHOUSE_NOT_FOUND;
    list = object_new(REPLY_WAREHOUSE.size, 0);
    assert_int_equal(decode(&REPLY_WAREHOUSE, list, &none.base), HF_WAREHOUSE_NOT_FOUND);
    assert_int_equal(list->count, 0);
    hf_free(list);
}

static void a_user_has_every_field(void **state)
{
    (void)state;
    Google__Protobuf__Timestamp at = timestamp(4, 0);
    Google__Protobuf__Timestamp end = timestamp(5, 0);
    Holdfast__V1__Grant grant = HOLDFAST__V1__GRANT__INIT;
    Holdfast__V1__Grant *grants[] = {&grant};
    grant.role = HOLDFAST__V1__GRANT__ROLE__STOCK;
    grant.sku_prefix = "TEA";
    grant.warehouse = 2;
    Holdfast__V1__User__Token token = HOLDFAST__V1__USER__TOKEN__INIT;
    Holdfast__V1__User__Token *tokens[] = {&token};
    token.id = "9f86d081";
    token.added_at = &at;
    token.expires_at = &end;
    Holdfast__V1__User user = HOLDFAST__V1__USER__INIT;
    Holdfast__V1__User *users[] = {&user};
    user.user = "ann";
    user.n_grants = 1;
    user.grants = grants;
    user.n_tokens = 1;
    user.tokens = tokens;
    user.remark = "the shop";
    user.created_at = &at;
    user.updated_at = &end;
    user.actor = "kim";
    Holdfast__V1__ListUsersResponse reply = HOLDFAST__V1__LIST_USERS_RESPONSE__INIT;
    reply.n_users = 1;
    reply.users = users;
    reply.next_page_token = "t";
    hf_user_list *list = object_new(REPLY_USERS.size, 0);
    assert_int_equal(decode(&REPLY_USERS, list, &reply.base), HF_OK);
    assert_int_equal(list->count, 1);
    assert_string_equal(list->next_page_token, "t");
    const hf_user *out = &list->items[0];
    assert_string_equal(out->name, "ann");
    assert_int_equal(out->grant_count, 1);
    assert_int_equal(out->grants[0].role, HF_GRANT_STOCK);
    assert_string_equal(out->grants[0].sku_prefix, "TEA");
    assert_int_equal(out->grants[0].warehouse, 2);
    assert_int_equal(out->token_count, 1);
    assert_string_equal(out->tokens[0].id, "9f86d081");
    assert_int_equal(out->tokens[0].added_at_ms, 4000);
    assert_int_equal(out->tokens[0].expires_at_ms, 5000);
    assert_string_equal(out->remark, "the shop");
    assert_int_equal(out->created_at_ms, 4000);
    assert_int_equal(out->updated_at_ms, 5000);
    assert_string_equal(out->actor, "kim");
    hf_free(list);
}

static void a_transfer_has_every_field(void **state)
{
    (void)state;
    Google__Protobuf__Timestamp at = timestamp(1700000000, 987000000);
    Google__Protobuf__Duration age = some_age();
    Holdfast__V1__Line line = HOLDFAST__V1__LINE__INIT;
    line.sku = "A";
    line.warehouse = 2;
    line.quantity = 5;
    Holdfast__V1__Line *lines[] = {&line};
    Holdfast__V1__TransferOnItsWay transfer = HOLDFAST__V1__TRANSFER_ON_ITS_WAY__INIT;
    transfer.transfer_id = "t1";
    transfer.to_warehouse = 3;
    transfer.from_outside = true;
    transfer.created_at = &at;
    transfer.expected_at = &at;
    transfer.actor = "kim";
    transfer.reason = "spring";
    transfer.line_count = 4;
    transfer.n_lines = 1;
    transfer.lines = lines;
    Holdfast__V1__TransferOnItsWay *transfers[] = {&transfer, &transfer};
    Holdfast__V1__ListTransfersResponse reply = HOLDFAST__V1__LIST_TRANSFERS_RESPONSE__INIT;
    reply.n_transfers = 2;
    reply.transfers = transfers;
    reply.next_page_token = "more";
    reply.log_index = 9;
    reply.age = &age;

    hf_transfer_list *list = object_new(REPLY_TRANSFER_PAGE.size, 0);
    assert_int_equal(decode(&REPLY_TRANSFER_PAGE, list, &reply.base), HF_OK);
    assert_int_equal(list->verdict, HF_OK);
    assert_int_equal(list->attempts, 3);
    assert_int_equal(list->log_index, 9);
    assert_int_equal(list->age_ms, SOME_AGE_MS);
    assert_string_equal(list->next_page_token, "more");
    assert_int_equal(list->count, 2);
    const hf_transfer *item = &list->items[1];
    assert_string_equal(item->transfer_id, "t1");
    assert_int_equal(item->to_warehouse, 3);
    assert_true(item->from_outside);
    assert_int_equal(item->created_at_ms, 1700000000987);
    assert_int_equal(item->expected_at_ms, 1700000000987);
    assert_string_equal(item->actor, "kim");
    assert_string_equal(item->reason, "spring");
    assert_int_equal(item->line_count, 4);
    assert_string_equal(item->lines[0].sku, "A");
    assert_int_equal(item->lines[0].warehouse, 2);
    assert_int_equal(item->lines[0].quantity, 5);
    hf_free(list);
}

static void what_awaits_approval_has_every_field(void **state)
{
    (void)state;
    Google__Protobuf__Timestamp at = timestamp(1700000000, 987000000);
    Holdfast__V1__WaitingAdjustment adjustment = HOLDFAST__V1__WAITING_ADJUSTMENT__INIT;
    adjustment.adjustment = 17;
    adjustment.sku = "A";
    adjustment.warehouse = 2;
    adjustment.set = true;
    adjustment.change = -5;
    adjustment.on_hand = 9;
    adjustment.actor = "tom";
    adjustment.reason = "COUNT";
    adjustment.remark = "shelf 3";
    adjustment.asked_at = &at;
    adjustment.ends_at = &at;
    adjustment.request_id = "r";
    adjustment.force = true;
    Holdfast__V1__WaitingAdjustment *adjustments[] = {&adjustment};
    Holdfast__V1__ListWaitingAdjustmentsResponse reply =
        HOLDFAST__V1__LIST_WAITING_ADJUSTMENTS_RESPONSE__INIT;
    reply.n_adjustments = 1;
    reply.adjustments = adjustments;
    reply.log_index = 9;
    hf_adjustment_list *list = object_new(REPLY_ADJUSTMENT_PAGE.size, 0);
    assert_int_equal(decode(&REPLY_ADJUSTMENT_PAGE, list, &reply.base), HF_OK);
    assert_int_equal(list->count, 1);
    const hf_adjustment *item = &list->items[0];
    assert_int_equal(item->adjustment, 17);
    assert_string_equal(item->sku, "A");
    assert_int_equal(item->warehouse, 2);
    assert_true(item->set && item->force);
    assert_int_equal(item->change, -5);
    assert_int_equal(item->on_hand, 9);
    assert_string_equal(item->actor, "tom");
    assert_string_equal(item->reason, "COUNT");
    assert_string_equal(item->remark, "shelf 3");
    assert_int_equal(item->asked_at_ms, 1700000000987);
    assert_int_equal(item->ends_at_ms, 1700000000987);
    assert_string_equal(item->request_id, "r");
    hf_free(list);
}

static void a_count_has_every_field(void **state)
{
    (void)state;
    Google__Protobuf__Timestamp at = timestamp(1700000000, 987000000);
    Holdfast__V1__CountTotals totals = HOLDFAST__V1__COUNT_TOTALS__INIT;
    totals.lines = 7;
    totals.counted = 6;
    totals.posted = 5;
    Holdfast__V1__Count count = HOLDFAST__V1__COUNT__INIT;
    count.count_id = "c1";
    count.warehouse = 2;
    count.state = HOLDFAST__V1__COUNT__STATE__POSTED;
    count.strict = true;
    count.whole = true;
    count.opened_at = &at;
    count.closed_at = &at;
    count.actor = "kim";
    count.reason = "year's end";
    count.totals = &totals;
    Holdfast__V1__GetCountResponse reply = HOLDFAST__V1__GET_COUNT_RESPONSE__INIT;
    reply.verdict = HOLDFAST__V1__VERDICT__OK;
    reply.count = &count;

    hf_count_list *list = object_new(REPLY_COUNT.size, 0);
    assert_int_equal(decode(&REPLY_COUNT, list, &reply.base), HF_OK);
    assert_int_equal(list->count, 1);
    assert_string_equal(list->next_page_token, "");
    const hf_count *item = list->items;
    assert_string_equal(item->count_id, "c1");
    assert_int_equal(item->warehouse, 2);
    assert_int_equal(item->state, HF_COUNT_POSTED);
    assert_true(item->strict);
    assert_true(item->whole);
    assert_int_equal(item->opened_at_ms, 1700000000987);
    assert_int_equal(item->closed_at_ms, 1700000000987);
    assert_string_equal(item->actor, "kim");
    assert_string_equal(item->reason, "year's end");
    assert_int_equal(item->totals.lines, 7);
    assert_int_equal(item->totals.counted, 6);
    assert_int_equal(item->totals.posted, 5);
    hf_free(list);
}

static void a_counted_line_has_every_field(void **state)
{
    (void)state;
    Google__Protobuf__Timestamp at = timestamp(1700000000, 987000000);
    Holdfast__V1__CountedLine line = HOLDFAST__V1__COUNTED_LINE__INIT;
    line.sku = "A";
    line.expected = 10;
    line.counted = 8;
    line.difference = -2;
    line.counted_at = &at;
    line.actor = "kim";
    line.posted = true;
    line.stale = true;
    line.on_hand = 7;
    line.reserved = 3;
    Holdfast__V1__CountedLine *lines[] = {&line};
    Holdfast__V1__ListCountLinesResponse reply = HOLDFAST__V1__LIST_COUNT_LINES_RESPONSE__INIT;
    reply.verdict = HOLDFAST__V1__VERDICT__OK;
    reply.n_lines = 1;
    reply.lines = lines;

    hf_counted_list *list = object_new(REPLY_COUNT_LINES.size, 0);
    assert_int_equal(decode(&REPLY_COUNT_LINES, list, &reply.base), HF_OK);
    assert_int_equal(list->count, 1);
    const hf_counted_line *item = list->items;
    assert_string_equal(item->sku, "A");
    assert_int_equal(item->expected, 10);
    assert_int_equal(item->counted, 8);
    assert_int_equal(item->difference, -2);
    assert_int_equal(item->counted_at_ms, 1700000000987);
    assert_string_equal(item->actor, "kim");
    assert_true(item->posted);
    assert_true(item->stale);
    assert_int_equal(item->on_hand, 7);
    assert_int_equal(item->reserved, 3);
    hf_free(list);
}

static void an_answer_without_its_item_is_none(void **state)
{
    (void)state;
    Holdfast__V1__GetCountResponse reply = HOLDFAST__V1__GET_COUNT_RESPONSE__INIT;
    reply.verdict = HOLDFAST__V1__VERDICT__OK;
    hf_count_list *list = object_new(REPLY_COUNT.size, 0);
    assert_int_equal(decode(&REPLY_COUNT, list, &reply.base), HF_VERDICT_UNSPECIFIED);
    assert_string_equal(decode_error.text, "the reply is OK but has no count");
    /* A refusal needs none. */
    reply.verdict = HOLDFAST__V1__VERDICT__COUNT_CLOSED;
    assert_int_equal(decode(&REPLY_COUNT, list, &reply.base), HF_COUNT_CLOSED);
    assert_int_equal(list->count, 0);
    hf_free(list);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_warehouse_has_every_field),
        cmocka_unit_test(a_user_has_every_field),
        cmocka_unit_test(a_transfer_has_every_field),
        cmocka_unit_test(what_awaits_approval_has_every_field),
        cmocka_unit_test(a_count_has_every_field),
        cmocka_unit_test(a_counted_line_has_every_field),
        cmocka_unit_test(an_answer_without_its_item_is_none),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
