/*
 * result_reply.c - see result_reply.h. The field numbers are those in ledger.proto, and fields are
 * written in that order. Zero and empty values are omitted, as in proto3.
 */
#include "result_reply.h"

#include "ledger/allocation.h"
#include "reply.h"
#include "wire_write.h"

static void put_number(struct buffer *out, uint32_t field, uint64_t value)
{
    if (value != 0) {
        uint8_t *at = buffer_reserve(out, (size_t)2 * VARINT_BYTES);
        size_t len = write_varint(at, (uint64_t)field << 3 | WIRE_VARINT);
        out->len += len + write_varint(at + len, value);
    }
}

static void put_text(struct buffer *out, uint32_t field, struct bytes text)
{
    if (text.len != 0) {
        wire_put_tag(out, field, WIRE_BYTES);
        wire_put_varint(out, text.len);
        buffer_append_bytes(out, text);
    }
}

/* Begins a nested message. Returns its offset, which the caller passes to wire_end_delimited. */
static size_t begin_message(struct buffer *out, uint32_t field)
{
    wire_put_tag(out, field, WIRE_BYTES);
    return wire_begin_delimited(out);
}

/* Writes a Timestamp, whose field 1 is the seconds and field 2 the nanoseconds. */
static void put_time(struct buffer *out, uint32_t field, int64_t ms)
{
    if (ms > 0) {
        size_t start_offset = begin_message(out, field);
        put_number(out, 1, (uint64_t)ms / 1000);
        put_number(out, 2, (uint64_t)ms % 1000 * 1000000);
        wire_end_delimited(out, start_offset);
    }
}

static void put_failed_lines(struct buffer *out, uint32_t field,
                             const struct ledger_failed_line *lines, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        size_t start_offset = begin_message(out, field);
        put_text(out, 1, lines[i].sku);
        put_number(out, 2, lines[i].warehouse);
        put_number(out, 3, (uint64_t)lines[i].requested);
        put_number(out, 4, (uint64_t)lines[i].available);
        put_number(out, 5, lines[i].reason);
        wire_end_delimited(out, start_offset);
    }
}

static void put_lines(struct buffer *out, uint32_t field, const struct ledger_line *lines,
                      uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        size_t start_offset = begin_message(out, field);
        put_text(out, 1, lines[i].sku);
        put_number(out, 2, lines[i].warehouse);
        put_number(out, 3, (uint64_t)lines[i].quantity);
        wire_end_delimited(out, start_offset);
    }
}

static void put_count(struct buffer *out, uint32_t field, const struct count_totals *totals)
{
    size_t start_offset = begin_message(out, field);
    put_number(out, 1, totals->lines);
    put_number(out, 2, totals->counted);
    put_number(out, 3, totals->posted);
    wire_end_delimited(out, start_offset);
}

static void put_lots(struct buffer *out, uint32_t field, struct arena *arena, struct bytes list)
{
    size_t count;
    Holdfast__V1__LotUnits **lots = reply_lots(arena, list, &count);
    for (size_t i = 0; i < count; i++) {
        reply_pack_field(out, field, &lots[i]->base);
    }
}

void result_reply_pack_limit_keys(struct buffer *out, uint32_t field, struct bytes limits)
{
    struct purchase_limit limit;
    for (struct reader in = reader_of(limits); purchase_limit_next(&in, &limit);) {
        put_text(out, field, limit.key);
    }
}

void result_reply_pack(struct buffer *out, struct arena *arena, const struct ledger_result *result)
{
    const char *message =
        result->message != NULL ? result->message : ledger_verdict_text(result->verdict);
    put_number(out, 1, result->verdict);
    put_number(out, 2, result->replayed);
    put_text(out, 3, bytes_of_string(message));
    put_number(out, 4, result->log_index);
    put_number(out, 5, result->log_position);
    put_number(out, 6, result->order_state);
    put_number(out, 7, result->existed);
    put_time(out, 8, result->expires_at_ms);
    put_failed_lines(out, 9, result->failed_lines, result->failed_line_count);
    if (result->has_stock) {
        reply_pack_field(
            out, 10,
            &reply_stock(arena, result->stock_sku, result->stock_warehouse, &result->stock)->base);
    }
    /* The result of an import undo uses placed_lines for a different purpose. Its lines are
     * written to field 22 below, not to field 11. */
    if (!result->has_undo) {
        put_lines(out, 11, result->placed_lines, result->placed_line_count);
    }
    put_lines(out, 12, result->backordered_lines, result->backordered_line_count);
    if (result->has_count) {
        put_count(out, 13, &result->count);
    }
    put_number(out, 14, result->adjustment);
    put_number(out, 20, (uint64_t)result->correction);
    if (result->has_undo) {
        size_t start_offset = begin_message(out, 21);
        put_number(out, 1, result->undo.restored);
        put_number(out, 2, result->undo.skipped);
        put_number(out, 3, result->undo.done);
        wire_end_delimited(out, start_offset);
        put_lines(out, 22, result->placed_lines, result->placed_line_count);
        put_text(out, 23, result->stock_sku);
        put_number(out, 24, result->stock_warehouse);
    }
    if (result->removed_marks != 0) {
        put_number(out, 25, (uint64_t)result->removed_marks);
    }
    if (result->lots.len != 0) {
        put_lots(out, 26, arena, result->lots);
    }
    if (result->ended_limits.len != 0) {
        result_reply_pack_limit_keys(out, 27, result->ended_limits);
    }
    put_number(out, 28, result->revived);
}

void result_reply_pack_item(struct buffer *out, struct arena *arena,
                            const struct ledger_result *result)
{
    size_t start_offset = begin_message(out, 1);
    result_reply_pack(out, arena, result);
    wire_end_delimited(out, start_offset);
}
