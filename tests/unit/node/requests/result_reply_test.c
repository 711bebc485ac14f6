/*
 * A command's result is written field by field: protobuf-c reads all of it, and would write the
 * same bytes.
 */
#include "cmocka_test.h"

#include <string.h>

#include "holdfast/v1/ledger.pb-c.h"
#include "ledger/allocation.h"
#include "ledger/lot.h"
#include "requests/result_reply.h"

#define START_MS 1790000000123

static void assert_sku(const char *sku, struct bytes wanted)
{
    assert_true(bytes_equal(bytes_of_string(sku), wanted));
}

static void assert_lines(Holdfast__V1__Line *const *found, size_t count,
                         const struct ledger_line *wanted, uint32_t wanted_count)
{
    assert_int_equal(count, wanted_count);
    for (size_t i = 0; i < count; i++) {
        assert_sku(found[i]->sku, wanted[i].sku);
        assert_int_equal(found[i]->warehouse, wanted[i].warehouse);
        assert_int_equal(found[i]->quantity, wanted[i].quantity);
    }
}

static void assert_failed_lines(const Holdfast__V1__CommandResult *message,
                                const struct ledger_result *result)
{
    assert_int_equal(message->n_failed_lines, result->failed_line_count);
    for (size_t i = 0; i < message->n_failed_lines; i++) {
        const Holdfast__V1__FailedLine *line = message->failed_lines[i];
        assert_sku(line->sku, result->failed_lines[i].sku);
        assert_int_equal(line->warehouse, result->failed_lines[i].warehouse);
        assert_int_equal(line->requested, result->failed_lines[i].requested);
        assert_int_equal(line->available, result->failed_lines[i].available);
        assert_int_equal(line->reason, result->failed_lines[i].reason);
    }
}

static void assert_lots(const Holdfast__V1__CommandResult *message, struct bytes wanted)
{
    struct reader in = reader_of(wanted);
    struct lot_units units;
    for (size_t i = 0; i < message->n_lots; i++) {
        assert_true(lot_units_next(&in, &units));
        assert_true(bytes_equal(bytes_of_string(message->lots[i]->lot), units.lot));
        assert_sku(message->lots[i]->sku, units.sku);
        assert_int_equal(message->lots[i]->warehouse, units.warehouse);
        assert_int_equal(message->lots[i]->quantity, units.quantity);
    }
    assert_int_equal(reader_left(&in), 0);
}

static void assert_result(const Holdfast__V1__CommandResult *message,
                          const struct ledger_result *result)
{
    assert_int_equal(message->verdict, result->verdict);
    assert_string_equal(message->message, result->message != NULL
                                              ? result->message
                                              : ledger_verdict_text(result->verdict));
    assert_int_equal(message->replayed, result->replayed);
    assert_int_equal(message->log_index, result->log_index);
    assert_int_equal(message->log_position, result->log_position);
    assert_int_equal(message->order_state, result->order_state);
    assert_int_equal(message->existed, result->existed);
    assert_int_equal(message->revived, result->revived);
    assert_int_equal(message->expires_at != NULL, result->expires_at_ms != 0);
    if (message->expires_at != NULL) {
        assert_int_equal(message->expires_at->seconds, result->expires_at_ms / 1000);
        assert_int_equal(message->expires_at->nanos, result->expires_at_ms % 1000 * 1000000);
    }
    assert_failed_lines(message, result);
    assert_lots(message, result->lots);
    assert_int_equal(message->n_ended_limits, result->ended_limits.len != 0);
    assert_lines(message->placed_lines, message->n_placed_lines, result->placed_lines,
                 result->has_undo ? 0 : result->placed_line_count);
    assert_lines(message->corrected_lines, message->n_corrected_lines, result->placed_lines,
                 result->has_undo ? result->placed_line_count : 0);
    assert_int_equal(message->removed_marks, result->removed_marks);
    assert_lines(message->backordered_lines, message->n_backordered_lines,
                 result->backordered_lines, result->backordered_line_count);
    assert_int_equal(message->count != NULL, result->has_count);
    if (message->count != NULL) {
        assert_int_equal(message->count->lines, result->count.lines);
        assert_int_equal(message->count->counted, result->count.counted);
        assert_int_equal(message->count->posted, result->count.posted);
    }
    assert_true(message->adjustment == result->adjustment);
    assert_int_equal(message->correction, result->correction);
    assert_int_equal(message->undo != NULL, result->has_undo);
    if (message->undo != NULL) {
        assert_int_equal(message->undo->restored, result->undo.restored);
        assert_int_equal(message->undo->skipped, result->undo.skipped);
        assert_int_equal(message->undo->done, result->undo.done);
        assert_sku(message->next_sku, result->stock_sku);
        assert_int_equal(message->next_warehouse, result->stock_warehouse);
    }
    assert_int_equal(message->stock != NULL, result->has_stock);
    if (message->stock != NULL) {
        assert_sku(message->stock->sku, result->stock_sku);
        assert_int_equal(message->stock->on_hand, result->stock.on_hand);
    }
}

/* Every field that the type has is there, so that none is forgotten when one is added. */
static void assert_all_are_there(const ProtobufCMessage *message)
{
    for (unsigned i = 0; i < message->descriptor->n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &message->descriptor->fields[i];
        static const char nothing[4];
        if (strcmp(field->name, "placed_lines") == 0) {
            continue; /* an undo sends these lines as corrected_lines */
        }
        assert_memory_not_equal((const char *)message + field->offset, nothing, sizeof nothing);
    }
}

static void check(const struct ledger_result *result, bool is_full)
{
    struct arena arena;
    struct buffer packed = {0};
    struct buffer again = {0};
    arena_init(&arena, 1u << 20);
    result_reply_pack(&packed, &arena, result);
    Holdfast__V1__CommandResult *message =
        holdfast__v1__command_result__unpack(NULL, packed.len, packed.data);
    assert_non_null(message);
    assert_result(message, result);
    if (is_full) {
        assert_all_are_there(&message->base);
    }
    again.len = holdfast__v1__command_result__pack(message, buffer_reserve(&again, packed.len));
    assert_true(bytes_equal(buffer_bytes(&packed), buffer_bytes(&again)));
    holdfast__v1__command_result__free_unpacked(message, NULL);

    buffer_clear(&packed);
    result_reply_pack_item(&packed, &arena, result);
    result_reply_pack_item(&packed, &arena, result);
    Holdfast__V1__ExecuteResponse *response =
        holdfast__v1__execute_response__unpack(NULL, packed.len, packed.data);
    assert_non_null(response);
    assert_int_equal(response->n_results, 2);
    assert_result(response->results[1], result);
    holdfast__v1__execute_response__free_unpacked(response, NULL);
    buffer_free(&packed);
    buffer_free(&again);
    arena_free(&arena);
}

/* Every field says something. */
static void a_full_result_is_read_as_it_was(void **state)
{
    (void)state;
    const struct ledger_line lines[] = {{BYTES_LITERAL("B"), 3, 4}, {BYTES_LITERAL("C"), 1, 1}};
    const struct ledger_failed_line failed[] = {
        {BYTES_LITERAL("A"), 2, 5, 0, LEDGER_INSUFFICIENT_STOCK},
        {BYTES_LITERAL("D"), 1, INT64_C(1) << 52, 7, LEDGER_SKU_NOT_FOUND}};
    struct ledger_result result = {
        .verdict = LEDGER_INSUFFICIENT_STOCK,
        .message = "not enough",
        .replayed = true,
        .log_index = UINT64_MAX,
        .log_position = 300,
        .order_state = ORDER_RELEASED,
        .existed = true,
        .revived = true,
        .expires_at_ms = START_MS,
        .failed_lines = failed,
        .failed_line_count = 2,
        .placed_lines = lines,
        .placed_line_count = 2,
        .backordered_lines = lines + 1,
        .backordered_line_count = 1,
        .has_count = true,
        .count = {.lines = 3, .counted = 2, .posted = 1},
        .adjustment = UINT64_MAX,
        .correction = -3,
        .removed_marks = 6,
        .has_undo = true,
        .undo = {.restored = 5, .skipped = 1, .done = true},
        .has_stock = true,
        .stock_sku = BYTES_LITERAL("A"),
        .stock_warehouse = 2,
        .stock = {.on_hand = 9, .reserved = 4, .version = 2, .created_ms = START_MS},
    };
    const struct lot_units units = {
        .lot = BYTES_LITERAL("L1"), .sku = BYTES_LITERAL("A"), .warehouse = 2, .quantity = -3};
    struct buffer lots = {0};
    lot_units_write(&lots, &units);
    result.lots = buffer_bytes(&lots);
    struct buffer limits = {0};
    purchase_limit_write(
        &limits,
        &(struct purchase_limit){.key = BYTES_LITERAL("ann"), .maximum = 2, .until_ms = START_MS});
    result.ended_limits = buffer_bytes(&limits);
    check(&result, true);
    result.has_undo = false;
    check(&result, false);
    buffer_free(&lots);
    buffer_free(&limits);
}

static void what_is_nothing_is_left_out(void **state)
{
    (void)state;
    const struct ledger_result result = {.verdict = LEDGER_OK};
    check(&result, false);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_full_result_is_read_as_it_was),
        cmocka_unit_test(what_is_nothing_is_left_out),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
