/*
 * test_record.c - records and keys to bytes and back: every cut, every byte too many and every
 * other format refused; the bytes themselves pinned, for they stand on disks.
 */
#include "cmocka_with_headers.h"

#include <stdlib.h>

#include "ledger/command.h"
#include "ledger/lot.h"
#include "ledger/record.h"
#include "records/history_record.h"
#include "records/key.h"
#include "records/lot_facts.h"
#include "text.h"

#define STOCK_OF_1                                                                                 \
    .on_hand = 10, .reserved = 4, .low_stock_threshold = 2, .version = 7, .created_ms = 1000,      \
    .updated_ms = 2000, .last_index = 99
static const struct stock_record stock = {STOCK_OF_1};
/* As ledger version 2 writes it. */
static const struct stock_record stock_2 = {STOCK_OF_1,         .safety_stock = 3,
                                            .incoming = 4,      .retired = true,
                                            .counted_ms = 1500, .counted_version = 6};

static const struct stock_record backordered_stock = {
    STOCK_OF_1, .backorder_limit = 5, .backordered = 6, .waits_index = 7, .waits_sub = 8};

static const struct order_line order_lines[] = {
    {.sku = TEXT_INIT("A"),
     .warehouse = 1,
     .reserved = 9,
     .deducted = 1,
     .released = 2,
     .returned = 1},
    {.sku = TEXT_INIT("A"), .warehouse = 2, .reserved = 5, .expired = 5},
};
static const struct order_record order = {
    .state = ORDER_EXPIRED,
    .created_ms = 1,
    .expires_hold_ms = 2,
    .closed_ms = 3,
    .purge_ms = 4,
    .actor = TEXT_INIT("anna"),
    .reason = TEXT_INIT("web"),
    .lines = order_lines,
    .line_count = 2,
};

/* As ledger version 2 writes it. */
static const struct order_record order_2 = {
    .state = ORDER_EXPIRED,
    .created_ms = 1,
    .expires_ms = 2,
    .closed_ms = 3,
    .purge_ms = 4,
    .request = {5, 6},
    .actor = TEXT_INIT("anna"),
    .reason = TEXT_INIT("web"),
    .lines = order_lines,
    .line_count = 2,
};

/* It waits for three of the open units of its first line. */
static const struct order_line waiting_lines[] = {
    {.sku = TEXT_INIT("A"),
     .warehouse = 1,
     .reserved = 9,
     .deducted = 5,
     .backordered = 3,
     .waits_index = 7,
     .waits_sub = 8},
    {.sku = TEXT_INIT("A"), .warehouse = 2, .reserved = 5},
};
static const struct order_record waiting_order = {
    .state = ORDER_ACTIVE,
    .created_ms = 1,
    .expires_hold_ms = 2,
    .lines = waiting_lines,
    .line_count = 2,
};

#define ROW_OF_1                                                                                   \
    .op = HISTORY_DEDUCT, .on_hand_before = 10, .on_hand_after = 9, .reserved_before = 4,          \
    .reserved_after = 3, .time_ms = 1234, .order_id = TEXT_INIT("o"),                              \
    .request_id = TEXT_INIT("r"), .actor = TEXT_INIT("anna"), .reason = TEXT_INIT("w"),            \
    .remark = TEXT_INIT("rm"), .trace_id = TEXT_INIT("tr")

static const struct history_record row = {ROW_OF_1};
/* As ledger version 2 writes it. */
static const struct history_record row_2 = {ROW_OF_1, .backordered_before = 5,
                                            .backordered_after = 3};
static const struct history_record alarm = {.op = HISTORY_OVERCOMMITTED,
                                            .on_hand_before = 1,
                                            .on_hand_after = 1,
                                            .reserved_before = 2,
                                            .reserved_after = 2,
                                            .time_ms = 3,
                                            .low_stock_threshold = 4,
                                            .safety_stock = 5};
static const struct history_record refusal = {
    .op = HISTORY_RESERVE_FAILED, .time_ms = 3, .requested = 6, .available = 5};

static const struct ledger_failed_line failed_lines[] = {
    {TEXT_INIT("A"), 1, 5, 4, LEDGER_INSUFFICIENT_STOCK},
    {TEXT_INIT("B"), 3, 1, 0, LEDGER_SKU_NOT_FOUND},
};
static const struct request_record request = {.fields = {1, 2},
                                              .purge_ms = 77,
                                              .verdict = LEDGER_INSUFFICIENT_STOCK,
                                              .order_state = ORDER_ACTIVE,
                                              .existed = true,
                                              .has_stock = true,
                                              .stock = {STOCK_OF_1},
                                              .failed_lines = failed_lines,
                                              .failed_line_count = 2};

/* It waits for a second person, has waited, and was approved. */
static const struct adjustment_record adjustment = {.is_set = true,
                                                    .sku = TEXT_INIT("A"),
                                                    .warehouse = 2,
                                                    .change = -5,
                                                    .on_hand = 10,
                                                    .version = 7,
                                                    .asked_ms = 1,
                                                    .purge_ms = 2,
                                                    .request_id = TEXT_INIT("r"),
                                                    .actor = TEXT_INIT("tom"),
                                                    .reason = TEXT_INIT("w"),
                                                    .remark = TEXT_INIT("rm"),
                                                    .trace_id = TEXT_INIT("tr")};
static const struct request_record rejected = {.fields = {1, 2},
                                               .purge_ms = 77,
                                               .verdict = LEDGER_NOT_APPROVED,
                                               .has_stock = true,
                                               .stock = {STOCK_OF_1, .incoming = 4},
                                               .adjustment = 3,
                                               .rejected_by = TEXT_INIT("mia"),
                                               .rejected_why = TEXT_INIT("miscounted")};
static const struct history_record approved = {ROW_OF_1, .approved_by = TEXT_INIT("mia")};
static const struct history_record turned_down = {.op = HISTORY_REJECTED,
                                                  .time_ms = 3,
                                                  .actor = TEXT_INIT("mia"),
                                                  .requested = -6,
                                                  .asked_by = TEXT_INIT("tom")};

/* Each decoder behind one face: does it take these bytes? */
static bool take_stock(struct bytes value, struct error *error)
{
    struct stock_record record;
    return stock_record_decode(value, &record, error);
}

static bool take_order(struct bytes value, struct error *error)
{
    struct order_record record;
    struct order_lines room = {0};
    bool taken = order_record_decode(value, &record, &room, error);
    order_lines_free(&room);
    return taken;
}

static bool take_history(struct bytes value, struct error *error)
{
    struct history_record record;
    return history_record_decode(value, &record, error);
}

static bool take_request(struct bytes value, struct error *error)
{
    struct request_record record;
    struct failed_lines room = {0};
    bool taken = request_record_decode(value, &record, &room, error);
    failed_lines_free(&room);
    return taken;
}

static bool take_clock(struct bytes value, struct error *error)
{
    struct clock_record record;
    return clock_record_decode(value, &record, error);
}

static bool take_node(struct bytes value, struct error *error)
{
    struct node_record record;
    return node_record_decode(value, &record, error);
}

static bool take_digest(struct bytes value, struct error *error)
{
    struct hash128 digest;
    return digest_record_decode(value, &digest, error);
}

static bool take_count(struct bytes value, struct error *error)
{
    struct count_record record;
    return count_record_decode(value, &record, error);
}

static bool take_adjustment(struct bytes value, struct error *error)
{
    struct adjustment_record record;
    return adjustment_record_decode(value, &record, error);
}

static bool take_adjustments(struct bytes value, struct error *error)
{
    struct adjustments_record record;
    return adjustments_record_decode(value, &record, error);
}

static bool take_count_line(struct bytes value, struct error *error)
{
    struct count_line record;
    return count_line_decode(value, &record, error);
}

static bool take_import(struct bytes value, struct error *error)
{
    struct import_record record;
    return import_record_decode(value, &record, error);
}

static bool take_imported(struct bytes value, struct error *error)
{
    struct imported_level record;
    return imported_level_decode(value, &record, error);
}

/* `newest`: the format that is known. */
static void check_every_damage(struct buffer *value, uint8_t newest,
                               bool (*take)(struct bytes, struct error *))
{
    struct error error;
    assert_true(take(buffer_bytes(value), &error));
    for (size_t len = 0; len < value->len; len++) {
        void *cut = memory_copy(value->data, len);
        assert_false(take(bytes_of(cut, len), &error));
        assert_non_null(strstr(error.text, "damaged"));
        free(cut);
    }
    for (size_t at = 0; at < value->len; at++) {
        for (int bit = 0; bit < 8; bit++) { /* taken or refused, but never read outside */
            value->data[at] ^= (uint8_t)(1 << bit);
            (void)take(buffer_bytes(value), &error);
            value->data[at] ^= (uint8_t)(1 << bit);
        }
    }
    uint8_t format = value->data[0];
    value->data[0] = newest + 1;
    assert_false(take(buffer_bytes(value), &error));
    assert_non_null(strstr(error.text, "newer release"));
    value->data[0] = 0;
    assert_false(take(buffer_bytes(value), &error));
    value->data[0] = format;
    buffer_append(value, "", 1);
    assert_false(take(buffer_bytes(value), &error));
    buffer_free(value);
}

static void damage_is_refused(void **state)
{
    (void)state;
    struct buffer value = {0};
    stock_record_encode(&value, &stock);
    check_every_damage(&value, 4, take_stock);
    stock_record_encode(&value, &stock_2);
    check_every_damage(&value, 4, take_stock);
    stock_record_encode(&value, &backordered_stock);
    check_every_damage(&value, 4, take_stock);
    order_record_encode(&value, &waiting_order);
    check_every_damage(&value, 5, take_order);
    order_record_encode(&value, &order);
    check_every_damage(&value, 5, take_order);
    struct order_record confirmed = waiting_order;
    confirmed.confirmed_ms = 7;
    confirmed.expires_hold_ms = ORDER_CONFIRMED_ROWS_MS + 7;
    order_record_encode(&value, &confirmed);
    check_every_damage(&value, 5, take_order);
    order_record_encode(&value, &order_2);
    check_every_damage(&value, 5, take_order);
    history_record_encode(&value, &row);
    check_every_damage(&value, 4, take_history);
    history_record_encode(&value, &row_2);
    check_every_damage(&value, 4, take_history);
    history_record_encode(&value, &alarm);
    check_every_damage(&value, 4, take_history);
    history_record_encode(&value, &refusal);
    check_every_damage(&value, 4, take_history);
    request_record_encode(&value, &request);
    check_every_damage(&value, 5, take_request);
    struct request_record request_2 = request;
    request_2.stock = stock_2;
    request_record_encode(&value, &request_2);
    check_every_damage(&value, 5, take_request);
    request_record_encode(&value, &rejected);
    check_every_damage(&value, 5, take_request);
    request_2.owner = 7;
    request_record_encode(&value, &request_2);
    check_every_damage(&value, 5, take_request);
    history_record_encode(&value, &approved);
    check_every_damage(&value, 4, take_history);
    adjustment_record_encode(&value, &adjustment);
    check_every_damage(&value, 4, take_adjustment);
    struct adjustment_record observing = adjustment;
    observing.from = (struct row_link){7, 1};
    observing.import_id = TEXT("feed");
    adjustment_record_encode(&value, &observing);
    check_every_damage(&value, 4, take_adjustment);
    observing.command = TEXT("command");
    observing.keeps_retirement = true;
    adjustment_record_encode(&value, &observing);
    check_every_damage(&value, 4, take_adjustment);
    count_line_encode(&value,
                      &(struct count_line){.is_counted = true, .expected = -3, .from = {7, 1}});
    check_every_damage(&value, 4, take_count_line);
    import_record_encode(&value, &(struct import_record){.is_undone = true, .next = TEXT("key")});
    check_every_damage(&value, 2, take_import);
    import_record_encode(&value, &(struct import_record){.losses = {120, 500, true}});
    check_every_damage(&value, 2, take_import);
    imported_level_encode(&value,
                          &(struct imported_level){.flags = IMPORTED_STOCK, .from = {7, 1}});
    check_every_damage(&value, 2, take_imported);
    adjustments_record_encode(&value, &(struct adjustments_record){3, 2});
    check_every_damage(&value, 1, take_adjustments);
    clock_record_encode(&value, &(struct clock_record){1, 3, 2, 4, {NULL, 0}});
    check_every_damage(&value, 2, take_clock); /* the changes after it: test_changes.c */
    node_record_encode(&value, &(struct node_record){1, 2});
    check_every_damage(&value, 1, take_node);
    digest_record_encode(&value, (struct hash128){1, 2});
    check_every_damage(&value, 1, take_digest);
}

static bool take_transfer_of_version_5(struct bytes value, struct error *error)
{
    struct transfer_record record;
    struct transfer_lines lines = {0};
    bool taken = transfer_record_decode(value, &record, &lines, error);
    transfer_lines_free(&lines);
    return taken;
}

static void records_of_version_5_refuse_damage(void **state)
{
    (void)state;
    const struct departure departure = {.first_ms = 5,
                                        .last_ms = 6,
                                        .unmatched = 2,
                                        .owed = 1,
                                        .owed_ms = 6,
                                        .owed_last = 1,
                                        .marked = 1};
    const struct stock_observed observed = {
        .time_ms = 3, .stale_ms = 2, .marks = {{.hidden = 4, .assumed = -1, .stated_ms = 3}}};
    struct buffer value = {0};
    struct stock_record signed_stock = stock_2;
    signed_stock.observed = observed;
    signed_stock.allowance = (struct stock_allowance){9, -3, 3, 2, 1};
    stock_record_encode(&value, &signed_stock);
    check_every_damage(&value, 4, take_stock);

    const struct order_line sold = {
        .sku = TEXT("A"), .warehouse = 1, .reserved = 3, .deducted = 3, .departure = departure};
    order_record_encode(&value, &(struct order_record){.state = ORDER_DEDUCTED,
                                                       .created_ms = 7,
                                                       .closed_ms = 7,
                                                       .purge_ms = 9,
                                                       .lines = &sold,
                                                       .line_count = 1});
    check_every_damage(&value, 5, take_order);

    const struct transfer_line shipped = {
        .sku = TEXT("A"), .warehouse = 1, .quantity = 3, .shipped = 3, .departure = departure};
    transfer_record_encode(&value, &(struct transfer_record){.to_warehouse = 2,
                                                             .has_progress = true,
                                                             .condition = LEDGER_DAMAGED,
                                                             .lines = &shipped,
                                                             .line_count = 1});
    check_every_damage(&value, 5, take_transfer_of_version_5);

    struct adjustment_record waiting = adjustment;
    waiting.from = (struct row_link){7, 1};
    waiting.command = TEXT("command");
    adjustment_record_encode(&value, &waiting);
    check_every_damage(&value, 4, take_adjustment);
    count_line_encode(
        &value,
        &(struct count_line){.is_counted = true, .from = {7, 1}, .contributors = TEXT("\0\0")});
    check_every_damage(&value, 4, take_count_line);
    imported_level_encode(
        &value, &(struct imported_level){.flags = IMPORTED_STOCK | IMPORTED_REPLACED_RECORD,
                                         .from = {7, 1},
                                         .before = observed,
                                         .replaced = {{5, 0}, observed}});
    check_every_damage(&value, 2, take_imported);
}

static void impossible_values_are_refused(void **state)
{
    (void)state;
    struct buffer value = {0};
    struct error error;
    order_record_encode(&value, &order);
    value.data[1] = 0; /* no state */
    assert_false(take_order(buffer_bytes(&value), &error));
    value.data[1] = ORDER_RETURNED; /* what became of it, and no act that closes */
    assert_false(take_order(buffer_bytes(&value), &error));
    value.data[1] = ORDER_ACTIVE;
    value.data[2] = 2; /* a flag that is neither */
    assert_false(take_order(buffer_bytes(&value), &error));
    struct order_line line = order_lines[0];
    struct order_record changed = order;
    changed.lines = &line;
    changed.line_count = 1;
    int64_t *const quantities[] = {&line.reserved, &line.deducted, &line.released, &line.expired,
                                   &line.returned};
    for (size_t i = 0; i < 5; i++) {
        const int64_t impossible[] = {-1, 10, INT64_MAX, INT64_MIN}; /* 9 were reserved */
        for (size_t k = 0; k < 4; k++) {
            if (quantities[i] == &line.reserved && impossible[k] == 10) {
                continue;
            }
            line = order_lines[0];
            *quantities[i] = impossible[k];
            buffer_clear(&value);
            order_record_encode(&value, &changed);
            assert_false(take_order(buffer_bytes(&value), &error));
        }
    }
    line = order_lines[0];
    line.warehouse = 0;
    buffer_clear(&value);
    order_record_encode(&value, &changed);
    assert_false(take_order(buffer_bytes(&value), &error));
    line = order_lines[0];
    line.sku.len = 0;
    buffer_clear(&value);
    order_record_encode(&value, &changed);
    assert_false(take_order(buffer_bytes(&value), &error));
    changed = order;
    changed.expires_hold_ms = -1;
    buffer_clear(&value);
    order_record_encode(&value, &changed);
    assert_false(take_order(buffer_bytes(&value), &error));
    buffer_clear(&value);
    clock_record_encode(&value,
                        &(struct clock_record){1, 5, 6, 1, {NULL, 0}}); /* credits beyond time */
    assert_false(take_clock(buffer_bytes(&value), &error));
    buffer_clear(&value);
    history_record_encode(&value, &row);
    value.data[1] = 0;
    assert_false(take_history(buffer_bytes(&value), &error));
    value.data[1] = HISTORY_COVER + 1;
    assert_false(take_history(buffer_bytes(&value), &error));
    buffer_clear(&value);
    history_record_encode(&value, &refusal);
    value.data[1] = HISTORY_REJECTED + 1;
    assert_false(take_history(buffer_bytes(&value), &error));
    struct history_record nothing = turned_down;
    nothing.requested = 0;
    buffer_clear(&value);
    history_record_encode(&value, &nothing);
    assert_false(take_history(buffer_bytes(&value), &error));
    buffer_free(&value);
}

static void assert_same(struct bytes a, struct bytes b)
{
    assert_true(bytes_equal(a, b));
}

static void orders_come_back(void **state)
{
    (void)state;
    struct buffer value = {0};
    struct order_record back;
    struct order_lines room = {0};
    struct error error;
    order_record_encode(&value, &order);
    assert_true(order_record_decode(buffer_bytes(&value), &back, &room, &error));
    assert_int_equal(back.state, order.state);
    assert_false(back.tombstone);
    assert_int_equal(back.created_ms, 1);
    assert_int_equal(back.expires_hold_ms, 2);
    assert_int_equal(back.closed_ms, 3);
    assert_int_equal(back.purge_ms, 4);
    assert_same(back.actor, order.actor);
    assert_same(back.reason, order.reason);
    assert_int_equal(back.line_count, 2);
    for (size_t i = 0; i < 2; i++) {
        assert_same(back.lines[i].sku, order_lines[i].sku);
        assert_int_equal(back.lines[i].warehouse, order_lines[i].warehouse);
        assert_int_equal(back.lines[i].reserved, order_lines[i].reserved);
        assert_int_equal(back.lines[i].deducted, order_lines[i].deducted);
        assert_int_equal(back.lines[i].released, order_lines[i].released);
        assert_int_equal(back.lines[i].expired, order_lines[i].expired);
        assert_int_equal(back.lines[i].returned, order_lines[i].returned);
    }
    assert_int_equal(order_line_open(&back.lines[0]), 6);
    order_lines_free(&room);
    buffer_free(&value);
}

static void orders_are_written_in_the_oldest_format(void **state)
{
    (void)state;
    struct buffer value = {0};
    struct order_record back;
    struct order_lines room = {0};
    struct error error;
    order_record_encode(&value, &order);
    assert_int_equal(value.data[0], 1);
    size_t length = value.len;
    buffer_clear(&value);
    order_record_encode(&value, &order_2);
    assert_int_equal(value.data[0], 2);
    assert_int_equal(value.len, length + 16);
    assert_true(order_record_decode(buffer_bytes(&value), &back, &room, &error));
    assert_int_equal(back.expires_hold_ms, 0);
    assert_int_equal(back.expires_ms, 2);
    assert_int_equal(back.request.id, 5);
    assert_int_equal(back.request.fields, 6);
    assert_same(back.reason, order.reason);
    assert_int_equal(back.line_count, 2);
    /* While it is open its end stands in hold time. */
    back.state = ORDER_ACTIVE;
    back.closed_ms = 0;
    back.expires_ms = 0;
    back.expires_hold_ms = 9;
    struct buffer open = {0};
    order_record_encode(&open, &back);
    assert_int_equal(open.data[0], 2);
    assert_true(order_record_decode(buffer_bytes(&open), &back, &room, &error));
    assert_int_equal(back.expires_hold_ms, 9);
    assert_int_equal(back.expires_ms, 0);
    order_lines_free(&room);
    buffer_free(&open);
    buffer_free(&value);
}

static void stocks_are_written_in_the_oldest_format(void **state)
{
    (void)state;
    struct buffer value = {0};
    struct stock_record back;
    struct request_record answer = request;
    struct request_record answer_back;
    struct failed_lines room = {0};
    struct error error;
    stock_record_encode(&value, &stock);
    assert_int_equal(value.data[0], 1);
    buffer_clear(&value);
    stock_record_encode(&value, &stock_2);
    assert_int_equal(value.data[0], 2);
    assert_true(stock_record_decode(buffer_bytes(&value), &back, &error));
    assert_memory_equal(&back, &stock_2, sizeof back);
    buffer_clear(&value);
    stock_record_encode(&value, &backordered_stock);
    assert_true(stock_record_decode(buffer_bytes(&value), &back, &error));
    assert_memory_equal(&back, &backordered_stock, sizeof back);
    /* An answer has a stock, too. */
    buffer_clear(&value);
    request_record_encode(&value, &answer);
    assert_int_equal(value.data[0], 1);
    answer.stock = stock_2;
    buffer_clear(&value);
    request_record_encode(&value, &answer);
    assert_int_equal(value.data[0], 2);
    assert_true(request_record_decode(buffer_bytes(&value), &answer_back, &room, &error));
    assert_memory_equal(&answer_back.stock, &stock_2, sizeof stock_2);
    assert_int_equal(answer_back.failed_line_count, 2);
    answer.has_stock = false; /* then it does not count */
    buffer_clear(&value);
    request_record_encode(&value, &answer);
    assert_int_equal(value.data[0], 1);
    failed_lines_free(&room);
    buffer_free(&value);
}

static void stocks_of_version_4_store_only_what_they_use(void **state)
{
    (void)state;
    static const struct stock_record full = {
        STOCK_OF_1,
        .confirmed = 1,
        .damaged = 2,
        .inspection = 3,
        .observed = {.time_ms = 1100,
                     .newest_ms = 1300,
                     .basis_ms = 1200,
                     .net_of = NET_OF_ALL,
                     .import = INT64_MAX,
                     .shortfall = 5,
                     .shortfall_ms = 1400},
        .last_dated = {98, UINT32_MAX},
        .policy_import = {11, 12, 13},
    };
    struct buffer value = {0};
    struct stock_record back;
    struct request_record answer = request;
    struct request_record answer_back;
    struct failed_lines room = {0};
    struct error error;
    stock_record_encode(&value, &(struct stock_record){STOCK_OF_1, .damaged = 2});
    assert_int_equal(value.data[0], 3);
    assert_int_equal(value.len, 1 + 9 * 8 + 1 + 4 + 1);
    assert_memory_equal(value.data + value.len - 5, "\x02\0\0\0\x02", 5);
    value.data[value.len - 1] = 11; /* more than is on hand */
    assert_false(take_stock(buffer_bytes(&value), &error));
    buffer_clear(&value);
    stock_record_encode(&value, &full);
    assert_true(stock_record_decode(buffer_bytes(&value), &back, &error));
    assert_memory_equal(&back, &full, sizeof back);
    assert_int_equal(stock_sellable(&back), 5);
    assert_int_equal(stock_available(&back), 1);
    check_every_damage(&value, 4, take_stock);
    answer.stock = full;
    request_record_encode(&value, &answer);
    assert_true(request_record_decode(buffer_bytes(&value), &answer_back, &room, &error));
    assert_memory_equal(&answer_back.stock, &full, sizeof full);
    assert_int_equal(answer_back.failed_line_count, 2);
    check_every_damage(&value, 5, take_request);
    failed_lines_free(&room);
}

static void rows_of_version_4_store_only_what_they_use(void **state)
{
    (void)state;
    struct history_record sparse = {.op = HISTORY_RESERVE,
                                    .has_available = true,
                                    .time_ms = 300,
                                    .reserved_after = 2,
                                    .crossed_zero = true,
                                    .order_id = TEXT_INIT("o")};
    static const uint8_t expected[] = {
        4, HISTORY_RESERVE, 4, 0x11, 0, 0, 0, 0xac, 2, 2, 1, 0, 1, 0, 'o'};
    struct buffer value = {0};
    struct history_record back;
    struct error error;
    history_record_encode(&value, &sparse);
    assert_same(buffer_bytes(&value), bytes_of(expected, sizeof expected));
    value.data[9] = 0; /* a stored 0 would be a second encoding of the same row */
    assert_false(take_history(buffer_bytes(&value), &error));
    buffer_clear(&value);
    sparse.requested = -LIMIT_QUANTITY;
    sparse.damaged_after = LIMIT_QUANTITY;
    sparse.previous_dated = (struct row_link){7, 8};
    sparse.import_id = TEXT("feed");
    history_record_encode(&value, &sparse);
    assert_true(history_record_decode(buffer_bytes(&value), &back, &error));
    assert_true(back.has_available && back.crossed_zero && !back.retired);
    assert_int_equal(back.requested, -LIMIT_QUANTITY);
    assert_int_equal(back.damaged_after, LIMIT_QUANTITY);
    assert_int_equal(back.previous_dated.sub, 8);
    assert_same(back.import_id, sparse.import_id);
    check_every_damage(&value, 4, take_history);
}

/* Numbers of every length, with and without enough text after them for a load of eight bytes. */
static void the_partial_history_decoder_reads_the_same_numbers(void **state)
{
    (void)state;
    struct buffer value = {0};
    struct buffer again = {0};
    struct history_record back;
    struct error error;
    for (int i = 0; i < 2 * 63; i++) {
        int64_t number = INT64_C(0x5a3c96e17b2d48f3) >> (i / 2);
        const struct history_record written = {.has_available = true,
                                               .op = HISTORY_DEDUCT,
                                               .forced = true,
                                               .time_ms = 1000,
                                               .on_hand_before = number & LIMIT_QUANTITY,
                                               .requested = i % 10 == 0 ? -1 : 0,
                                               .previous_dated = {number, 1},
                                               .order_id = i % 2 ? TEXT("an order") : TEXT("")};
        buffer_clear(&value);
        buffer_clear(&again);
        history_record_encode(&value, &written);
        assert_true(history_record_decode_numbers(buffer_bytes(&value), &back, &error));
        back.order_id = written.order_id;
        history_record_encode(&again, &back);
        assert_same(buffer_bytes(&again), buffer_bytes(&value));
    }
    assert_false(history_record_decode_numbers(bytes_of(value.data, 9), &back, &error));
    buffer_clear(&value);
    history_record_encode(&value, &(struct history_record){.has_available = true,
                                                           .op = HISTORY_SET,
                                                           .on_hand_after = LIMIT_QUANTITY + 1,
                                                           .order_id = TEXT("an order")});
    assert_false(history_record_decode_numbers(buffer_bytes(&value), &back, &error));
    assert_non_null(strstr(error.text, "damaged history record"));
    buffer_free(&value);
    buffer_free(&again);
}

static void the_partial_history_decoder_reads_facts_about_lots(void **)
{
    const struct lot_fact written = {
        LOT_FACT_BLOCKED, lot_fact_tag(TEXT("L1")), -2, -1, 5, 9, 7, 1};
    struct history_record sale = {.has_available = true, .op = HISTORY_DEDUCT, .time_ms = 1000};
    struct buffer facts = {};
    struct buffer value = {};
    struct history_record back;
    struct lot_fact fact;
    struct error error;
    lot_fact_write(&facts, &written);
    sale.details.lot_facts = buffer_bytes(&facts);
    history_record_encode(&value, &sale);
    assert_true(history_record_decode_numbers(buffer_bytes(&value), &back, &error));
    struct reader in = reader_of(back.details.lot_facts);
    assert_true(lot_fact_next(&in, &fact));
    assert_memory_equal(&fact, &written, sizeof fact);
    for (size_t len = 1; len < facts.len; len++) {
        sale.details.lot_facts.len = len;
        buffer_clear(&value);
        history_record_encode(&value, &sale);
        assert_false(history_record_decode_numbers(buffer_bytes(&value), &back, &error));
    }
    buffer_free(&facts);
    buffer_free(&value);
}

static void settings_are_written_in_the_oldest_format(void **state)
{
    (void)state;
    struct buffer value = {0};
    struct settings_record back;
    struct settings_record record = {
        .settings = ledger_settings_default(), .changed_ms = 5, .actor = TEXT_INIT("anna")};
    struct error error;
    settings_record_encode(&value, &record);
    assert_int_equal(value.data[0], 1);
    assert_int_equal(value.len, 1 + (11 + 3) * 8 + 2 + 4); /* as it was with eleven settings */
    assert_true(settings_record_decode(buffer_bytes(&value), &back, &error));
    assert_memory_equal(&back.settings, &record.settings, sizeof back.settings);
    record.settings.larger_adjustments_wait = 1;
    record.settings.read_only = 1;
    record.read_only.since_ms = 6;
    record.read_only.reason = record.actor;
    buffer_clear(&value);
    settings_record_encode(&value, &record);
    assert_int_equal(value.data[0], 2);
    assert_true(settings_record_decode(buffer_bytes(&value), &back, &error));
    assert_memory_equal(&back.settings, &record.settings, sizeof back.settings);
    assert_int_equal(back.read_only.since_ms, 6);
    assert_same(back.read_only.reason, record.actor);
    buffer_free(&value);
}

static void the_outcome_is_what_was_sold(void **state)
{
    (void)state;
    struct order_line lines[2] = {{.reserved = 3, .deducted = 2, .released = 1}, {.reserved = 1}};
    struct order_record one = {.state = ORDER_ACTIVE, .lines = lines, .line_count = 2};
    assert_int_equal(order_outcome(&one), ORDER_ACTIVE);
    one.state = ORDER_EXPIRED;
    lines[1].expired = 1;
    assert_int_equal(order_outcome(&one), ORDER_DEDUCTED);
    lines[0].returned = 1;
    assert_int_equal(order_outcome(&one), ORDER_DEDUCTED);
    lines[0].returned = 2;
    assert_int_equal(order_outcome(&one), ORDER_RETURNED);
    lines[1] = (struct order_line){.reserved = 1, .deducted = 1};
    assert_int_equal(order_outcome(&one), ORDER_DEDUCTED);
    lines[0] = (struct order_line){.reserved = 3, .expired = 3};
    lines[1] = lines[0];
    assert_int_equal(order_outcome(&one), ORDER_EXPIRED);
}

static void stocks_and_history_come_back(void **state)
{
    (void)state;
    struct buffer value = {0};
    struct stock_record stock_back;
    struct history_record row_back;
    struct error error;
    stock_record_encode(&value, &stock);
    assert_true(stock_record_decode(buffer_bytes(&value), &stock_back, &error));
    assert_memory_equal(&stock_back, &stock, sizeof stock);
    buffer_clear(&value);
    history_record_encode(&value, &row);
    assert_true(history_record_decode(buffer_bytes(&value), &row_back, &error));
    assert_int_equal(row_back.op, row.op);
    assert_int_equal(row_back.on_hand_before, 10);
    assert_int_equal(row_back.on_hand_after, 9);
    assert_int_equal(row_back.reserved_before, 4);
    assert_int_equal(row_back.reserved_after, 3);
    assert_int_equal(row_back.time_ms, 1234);
    assert_same(row_back.order_id, row.order_id);
    assert_same(row_back.request_id, row.request_id);
    assert_same(row_back.actor, row.actor);
    assert_same(row_back.reason, row.reason);
    assert_same(row_back.remark, row.remark);
    assert_same(row_back.trace_id, row.trace_id);
    buffer_clear(&value);
    history_record_encode(&value, &alarm);
    assert_true(history_record_decode(buffer_bytes(&value), &row_back, &error));
    assert_int_equal(row_back.low_stock_threshold, 4);
    assert_int_equal(row_back.safety_stock, 5);
    buffer_clear(&value);
    history_record_encode(&value, &refusal);
    assert_true(history_record_decode(buffer_bytes(&value), &row_back, &error));
    assert_int_equal(row_back.requested, 6);
    assert_int_equal(row_back.available, 5);
    buffer_free(&value);
}

static void requests_come_back(void **state)
{
    (void)state;
    struct buffer value = {0};
    struct request_record back;
    struct failed_lines room = {0};
    struct error error;
    request_record_encode(&value, &request);
    assert_true(request_record_decode(buffer_bytes(&value), &back, &room, &error));
    assert_true(hash128_equal(back.fields, request.fields));
    assert_int_equal(back.purge_ms, 77);
    assert_int_equal(back.verdict, LEDGER_INSUFFICIENT_STOCK);
    assert_int_equal(back.order_state, ORDER_ACTIVE);
    assert_true(back.existed);
    assert_true(back.has_stock);
    assert_memory_equal(&back.stock, &stock, sizeof stock);
    assert_int_equal(back.failed_line_count, 2);
    for (size_t i = 0; i < 2; i++) {
        assert_same(back.failed_lines[i].sku, failed_lines[i].sku);
        assert_int_equal(back.failed_lines[i].warehouse, failed_lines[i].warehouse);
        assert_int_equal(back.failed_lines[i].requested, failed_lines[i].requested);
        assert_int_equal(back.failed_lines[i].available, failed_lines[i].available);
        assert_int_equal(back.failed_lines[i].reason, failed_lines[i].reason);
    }
    failed_lines_free(&room);
    buffer_free(&value);
}

static void what_waits_comes_back(void **state)
{
    (void)state;
    struct buffer value = {0};
    struct adjustment_record back;
    struct request_record answer;
    struct history_record row_back;
    struct failed_lines room = {0};
    struct error error;
    adjustment_record_encode(&value, &adjustment);
    assert_true(adjustment_record_decode(buffer_bytes(&value), &back, &error));
    assert_true(back.is_set && !back.force);
    assert_same(back.sku, adjustment.sku);
    assert_int_equal(back.warehouse, 2);
    assert_int_equal(back.change, -5);
    assert_int_equal(back.on_hand, 10);
    assert_int_equal(back.version, 7);
    assert_int_equal(back.asked_ms, 1);
    assert_int_equal(back.purge_ms, 2);
    assert_same(back.request_id, adjustment.request_id);
    assert_same(back.actor, adjustment.actor);
    assert_same(back.trace_id, adjustment.trace_id);
    buffer_clear(&value);
    request_record_encode(&value, &rejected);
    assert_int_equal(value.data[0], 4);
    assert_true(request_record_decode(buffer_bytes(&value), &answer, &room, &error));
    assert_int_equal(answer.verdict, LEDGER_NOT_APPROVED);
    assert_int_equal(answer.adjustment, 3);
    assert_int_equal(answer.stock.incoming, 4);
    assert_same(answer.rejected_by, rejected.rejected_by);
    assert_same(answer.rejected_why, rejected.rejected_why);
    buffer_clear(&value);
    history_record_encode(&value, &approved);
    assert_int_equal(value.data[0], 3);
    assert_true(history_record_decode(buffer_bytes(&value), &row_back, &error));
    assert_same(row_back.approved_by, approved.approved_by);
    assert_same(row_back.actor, approved.actor);
    buffer_clear(&value);
    history_record_encode(&value, &turned_down);
    assert_true(history_record_decode(buffer_bytes(&value), &row_back, &error));
    assert_int_equal(row_back.requested, -6);
    assert_same(row_back.asked_by, turned_down.asked_by);
    failed_lines_free(&room);
    buffer_free(&value);
}

/* The layout is on disks: a change here needs a new format version. */
static void counts_come_back(void **state)
{
    (void)state;
    struct count_record count = {.warehouse = 2,
                                 .state = COUNT_POSTED,
                                 .strict = true,
                                 .opened_ms = 5,
                                 .opened_index = 6,
                                 .opened_sub = 1,
                                 .closed_ms = 7,
                                 .purge_ms = 8,
                                 .totals = {4, 3, 2},
                                 .actor = TEXT("anna"),
                                 .reason = TEXT("yearly"),
                                 .waiting_from = TEXT("B")};
    struct count_line line = {.is_counted = true,
                              .counted = 0,
                              .expected = 9,
                              .version = 3,
                              .counted_ms = 4,
                              .actor = TEXT("bob")};
    struct count_record count_back;
    struct count_line line_back;
    struct buffer value = {0};
    struct error error;
    count_record_encode(&value, &count);
    check_every_damage(&value, 1, take_count);
    count_record_encode(&value, &count);
    assert_true(count_record_decode(buffer_bytes(&value), &count_back, &error));
    assert_int_equal(count_back.warehouse, 2);
    assert_int_equal(count_back.state, COUNT_POSTED);
    assert_true(count_back.strict && !count_back.whole);
    assert_int_equal(count_back.opened_index, 6);
    assert_int_equal(count_back.totals.counted, 3);
    assert_same(count_back.waiting_from, count.waiting_from);
    count.totals.posted = 4; /* more than were counted */
    buffer_clear(&value);
    count_record_encode(&value, &count);
    assert_false(take_count(buffer_bytes(&value), &error));
    buffer_clear(&value);
    count_line_encode(&value, &line);
    check_every_damage(&value, 4, take_count_line);
    count_line_encode(&value, &line);
    assert_true(count_line_decode(buffer_bytes(&value), &line_back, &error));
    assert_true(line_back.is_counted && !line_back.is_posted);
    assert_int_equal(line_back.expected, 9);
    assert_int_equal(line_back.version, 3);
    assert_same(line_back.actor, line.actor);
    line.expected = -1;
    buffer_clear(&value);
    count_line_encode(&value, &line);
    assert_false(take_count_line(buffer_bytes(&value), &error));
    buffer_free(&value);
}

static void the_bytes_of_a_stock_are_pinned(void **state)
{
    (void)state;
    static const uint8_t expected[] = {
        1,                         /* format */
        10,   0, 0, 0, 0, 0, 0, 0, /* on_hand */
        4,    0, 0, 0, 0, 0, 0, 0, /* reserved */
        2,    0, 0, 0, 0, 0, 0, 0, /* low_stock_threshold */
        7,    0, 0, 0, 0, 0, 0, 0, /* version */
        0xe8, 3, 0, 0, 0, 0, 0, 0, /* created */
        0xd0, 7, 0, 0, 0, 0, 0, 0, /* updated */
        99,   0, 0, 0, 0, 0, 0, 0, /* last index */
    };
    struct buffer value = {0};
    stock_record_encode(&value, &stock);
    assert_int_equal(value.len, sizeof expected);
    assert_memory_equal(value.data, expected, sizeof expected);
    buffer_free(&value);
}

static void keys_come_apart_again(void **state)
{
    (void)state;
    uint8_t longest[255];
    memset(longest, 'z', sizeof longest);
    struct stock_key level;
    uint64_t index;
    uint32_t sub;
    struct ledger_key key = KEY(history, LEVEL(bytes_of(longest, 255), UINT32_MAX), 5, 6);
    assert_true(ledger_key_read_history(ledger_key_bytes(&key), &level, &index, &sub));
    assert_int_equal(level.sku.len, 255);
    assert_true(level.warehouse == UINT32_MAX && index == 5 && sub == 6);
    key = KEY(stock, LEVEL(TEXT("A"), 7));
    assert_true(ledger_key_read_stock(ledger_key_bytes(&key), &level));
    assert_true(bytes_equal(level.sku, TEXT("A")) && level.warehouse == 7);

    int64_t when;
    struct bytes id;
    enum ledger_kind kind;
    key = KEY(expiry, 1234, TEXT("o"));
    assert_true(ledger_key_read_expiry(ledger_key_bytes(&key), &when, &id));
    assert_true(when == 1234 && bytes_equal(id, TEXT("o")));
    key = KEY(purge, 99, LEDGER_KIND_REQUEST, TEXT("r"));
    assert_true(ledger_key_read_purge(ledger_key_bytes(&key), &when, &kind, &id));
    assert_true(when == 99 && kind == LEDGER_KIND_REQUEST && bytes_equal(id, TEXT("r")));

    /* Warehouse 0 is no warehouse, and a NUL is in no SKU. */
    assert_false(ledger_key_read_stock(TEXT("A\0\0\0\0\0"), &level));
    assert_false(ledger_key_read_stock(TEXT("A\0B\0\0\0\0\1"), &level));
    assert_true(ledger_key_read_stock(TEXT("A\0\0\0\0\1"), &level));

    /* No cut of a key is one of its kind with an empty id, and none reads outside. */
    for (size_t len = 0; len < 9; len++) {
        void *cut = memory_copy(key.data + 1, len);
        assert_false(ledger_key_read_purge(bytes_of(cut, len), &when, &kind, &id));
        assert_false(len <= 8 && ledger_key_read_expiry(bytes_of(cut, len), &when, &id));
        assert_false(len < 6 && ledger_key_read_stock(bytes_of(cut, len), &level));
        assert_false(ledger_key_read_history(bytes_of(cut, len), &level, &index, &sub));
        free(cut);
    }
}

static int key_order(struct ledger_key a, struct ledger_key b)
{
    return bytes_compare(ledger_key_bytes(&a), ledger_key_bytes(&b));
}

static void keys_sort_as_lists_and_sweeps_need_them(void **state)
{
    (void)state;
    assert_true(key_order(KEY(stock, LEVEL(TEXT("A"), 300)), KEY(stock, LEVEL(TEXT("AA"), 1))) < 0);
    assert_true(key_order(KEY(stock, LEVEL(TEXT("A"), 2)), KEY(stock, LEVEL(TEXT("A"), 300))) < 0);
    assert_true(key_order(KEY(stock, LEVEL(TEXT("A"), 1)), KEY(stock, LEVEL(TEXT("a"), 1))) < 0);
    assert_true(key_order(KEY(history, LEVEL(TEXT("A"), 1), 2, 9),
                          KEY(history, LEVEL(TEXT("A"), 1), 256, 0)) < 0);
    assert_true(key_order(KEY(history_begin, LEVEL(TEXT("A"), 1)),
                          KEY(history, LEVEL(TEXT("A"), 1), 0, 0)) < 0);
    assert_true(key_order(KEY(history, LEVEL(TEXT("A"), 1), UINT64_MAX - 1, UINT32_MAX),
                          KEY(history_end, LEVEL(TEXT("A"), 1))) < 0);
    assert_true(key_order(KEY(history_end, LEVEL(TEXT("A"), 1)),
                          KEY(history_begin, LEVEL(TEXT("A"), 2))) < 0);
    assert_true(key_order(KEY(expiry, 255, TEXT("z")), KEY(expiry, 256, TEXT("a"))) < 0);
    assert_true(key_order(KEY(expiry, 256, TEXT("a")), KEY(expiry, 256, TEXT("b"))) < 0);
}

static bool take_lot(struct bytes value, struct error *error)
{
    struct lot_record record;
    return lot_record_decode(value, &record, error);
}

static bool take_lot_table(struct bytes value, struct error *error)
{
    struct lot_table table;
    return lot_table_decode(value, &table, error);
}

static void records_with_lots_refuse_damage(void **state)
{
    (void)state;
    struct buffer list = {0};
    struct buffer value = {0};
    lot_record_encode(&value, &(struct lot_record){.expires = 20270331, .recalled_ms = 5});
    check_every_damage(&value, 1, take_lot);
    lot_table_begin(&value, 9);
    lot_balance_write(&value, &(struct lot_balance){.lot = TEXT("L"), .quantity = 300});
    check_every_damage(&value, 1, take_lot_table);

    lot_units_write(&list, &(struct lot_units){.lot = TEXT("L"), .quantity = 3});
    const struct bytes lots = buffer_bytes(&list);
    const struct order_line sold = {
        .sku = TEXT("A"), .warehouse = 1, .reserved = 3, .deducted = 3, .lots = lots};
    struct order_record sale = {
        .state = ORDER_DEDUCTED, .closed_ms = 7, .purge_ms = 9, .lines = &sold, .line_count = 1};
    for (sale.confirmed_ms = 0; sale.confirmed_ms <= 1; sale.confirmed_ms++) {
        order_record_encode(&value, &sale);
        check_every_damage(&value, 5, take_order);
    }
    const struct transfer_line shipped = {.sku = TEXT("A"),
                                          .warehouse = 1,
                                          .quantity = 3,
                                          .shipped = 3,
                                          .departure = {.first_ms = 5, .last_ms = 5},
                                          .lots = lots};
    struct transfer_record transfer = {
        .to_warehouse = 2, .has_progress = true, .lines = &shipped, .line_count = 1};
    transfer_record_encode(&value, &transfer);
    check_every_damage(&value, 5, take_transfer_of_version_5);
    struct buffer deliveries = {0};
    earlier_delivery_write(&deliveries, (struct earlier_delivery){.warehouse = 1, .purge_ms = 9});
    transfer.earlier_deliveries = buffer_bytes(&deliveries);
    transfer_record_encode(&value, &transfer);
    check_every_damage(&value, 5, take_transfer_of_version_5);
    buffer_free(&deliveries);
    const struct count_line counted = {
        .is_counted = true, .from = {7, 1}, .is_by_lot = true, .lots = lots};
    count_line_encode(&value, &counted);
    check_every_damage(&value, 4, take_count_line);
    const struct history_record adjusted = {
        .op = HISTORY_ADJUST, .has_available = true, .blocked_after = 3, .lots = lots};
    history_record_encode(&value, &adjusted);
    check_every_damage(&value, 4, take_history);
    buffer_free(&list);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(damage_is_refused),
        cmocka_unit_test(records_of_version_5_refuse_damage),
        cmocka_unit_test(impossible_values_are_refused),
        cmocka_unit_test(orders_come_back),
        cmocka_unit_test(orders_are_written_in_the_oldest_format),
        cmocka_unit_test(stocks_are_written_in_the_oldest_format),
        cmocka_unit_test(stocks_of_version_4_store_only_what_they_use),
        cmocka_unit_test(rows_of_version_4_store_only_what_they_use),
        cmocka_unit_test(the_partial_history_decoder_reads_the_same_numbers),
        cmocka_unit_test(the_partial_history_decoder_reads_facts_about_lots),
        cmocka_unit_test(settings_are_written_in_the_oldest_format),
        cmocka_unit_test(the_outcome_is_what_was_sold),
        cmocka_unit_test(stocks_and_history_come_back),
        cmocka_unit_test(requests_come_back),
        cmocka_unit_test(what_waits_comes_back),
        cmocka_unit_test(records_with_lots_refuse_damage),
        cmocka_unit_test(counts_come_back),
        cmocka_unit_test(the_bytes_of_a_stock_are_pinned),
        cmocka_unit_test(keys_come_apart_again),
        cmocka_unit_test(keys_sort_as_lists_and_sweeps_need_them),
    };
    return cmocka_run_group_tests_name("ledger/record", tests, NULL, NULL);
}
