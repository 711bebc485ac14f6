/*
 * transfer_record.c - encodes and decodes transfers and expected arrivals (record.c has the general
 * rules).
 *
 *   transfer  to_warehouse u32, from_outside u8, created, expected i64, actor, reason,
 *             line count u32, then for each line: sku, warehouse u32, quantity i64
 *   format 2  Like format 1, but `reason` is followed by closed, purge i64, and each line ends
 *             with shipped, received, lost i64. A line's quantity may be 0.
 *   format 3  Format 2, then condition u8 and each line's departure (stock_parts.h).
 *   format 4  Format 3, then the list of lots of each line. At least one list is not empty.
 *   format 5  The earlier deliveries (length u16, then for each: warehouse u32, purge i64), then a
 *             closed transfer in format 2, 3 or 4, which begins with its own format byte.
 *
 *   arrivals  quantity i64
 */
#include <stdlib.h>

#include "commands/lines.h"
#include "ledger/record.h"
#include "record_parts.h"
#include "stock_parts.h"

#define PROGRESS_FORMAT   2
#define DEPARTURE_FORMAT  3
#define LOTS_FORMAT       4
#define DELIVERIES_FORMAT 5

void transfer_lines_free(struct transfer_lines *lines)
{
    free(lines->items);
    *lines = (struct transfer_lines){0};
}

static uint8_t format_of(const struct transfer_record *transfer)
{
    for (uint32_t i = 0; i < transfer->line_count; i++) {
        if (transfer->lines[i].lots.len != 0) {
            return LOTS_FORMAT;
        }
    }
    /* Format 3 is needed if the lines have departures, which record when the units left the source.
     * All lines leave together, so it is enough to test the first.
     *
     * Format 3 also stores the condition of the units, such as damaged. A delivery from an external
     * supplier has neither departures nor a condition, so it never needs format 3. */
    if (transfer->line_count != 0 && transfer->lines[0].departure.last_ms != 0) {
        return DEPARTURE_FORMAT;
    }
    return transfer->has_progress ? PROGRESS_FORMAT : RECORD_FORMAT;
}

void earlier_delivery_write(struct buffer *out, struct earlier_delivery delivery)
{
    write_u32(out, delivery.warehouse);
    write_i64(out, delivery.purge_ms);
}

bool earlier_delivery_next(struct reader *in, struct earlier_delivery *delivery)
{
    if (in->failed || reader_left(in) == 0) {
        return false;
    }
    delivery->warehouse = read_u32(in);
    delivery->purge_ms = read_time(in);
    return !in->failed;
}

void transfer_record_encode(struct buffer *out, const struct transfer_record *transfer)
{
    uint8_t format = format_of(transfer);
    if (transfer->earlier_deliveries.len != 0) {
        write_u8(out, DELIVERIES_FORMAT);
        write_bytes16(out, transfer->earlier_deliveries);
    }
    write_u8(out, format);
    write_u32(out, transfer->to_warehouse);
    write_u8(out, transfer->from_outside);
    write_i64(out, transfer->created_ms);
    write_i64(out, transfer->expected_ms);
    write_bytes16(out, transfer->actor);
    write_bytes16(out, transfer->reason);
    if (transfer->has_progress) {
        write_i64(out, transfer->closed_ms);
        write_i64(out, transfer->purge_ms);
    }
    write_u32(out, transfer->line_count);
    for (uint32_t i = 0; i < transfer->line_count; i++) {
        write_bytes16(out, transfer->lines[i].sku);
        write_u32(out, transfer->lines[i].warehouse);
        write_i64(out, transfer->lines[i].quantity);
        if (transfer->has_progress) {
            write_i64(out, transfer->lines[i].shipped);
            write_i64(out, transfer->lines[i].received);
            write_i64(out, transfer->lines[i].lost);
        }
    }
    if (format >= DEPARTURE_FORMAT) {
        write_u8(out, transfer->condition);
        for (uint32_t i = 0; i < transfer->line_count; i++) {
            departure_write(out, &transfer->lines[i].departure);
        }
    }
    for (uint32_t i = 0; format == LOTS_FORMAT && i < transfer->line_count; i++) {
        write_bytes16(out, transfer->lines[i].lots);
    }
}

static void read_departures(struct reader *in, struct transfer_record *transfer,
                            struct transfer_line *lines)
{
    transfer->condition = read_enum(in, 0, LEDGER_INSPECTION);
    for (uint32_t i = 0; i < transfer->line_count; i++) {
        lines[i].departure = departure_read(in);
        in->failed = in->failed || lines[i].departure.last_ms == 0;
    }
}

static struct bytes read_earlier_deliveries(struct reader *in)
{
    const struct bytes list = read_bytes16(in);
    struct reader items = reader_of(list);
    struct earlier_delivery delivery;
    while (earlier_delivery_next(&items, &delivery)) {
        items.failed = delivery.warehouse == 0;
    }
    in->failed =
        in->failed || items.failed || list.len == 0 || list.len > EARLIER_DELIVERIES_MAX_BYTES;
    return list;
}

bool transfer_record_decode(struct bytes value, struct transfer_record *transfer,
                            struct transfer_lines *line_buffer, struct error *error)
{
    struct reader in = reader_of(value);
    *transfer = (struct transfer_record){0};
    uint8_t format = read_format_up_to(&in, "transfer", DELIVERIES_FORMAT, error);
    if (format == 0) {
        return false;
    }
    if (format == DELIVERIES_FORMAT) {
        transfer->earlier_deliveries = read_earlier_deliveries(&in);
        format = read_enum(&in, PROGRESS_FORMAT, LOTS_FORMAT);
    }
    transfer->has_progress = format >= PROGRESS_FORMAT;
    transfer->to_warehouse = read_u32(&in);
    transfer->from_outside = read_flag(&in);
    transfer->created_ms = read_time(&in);
    transfer->expected_ms = read_time(&in);
    transfer->actor = read_bytes16(&in);
    transfer->reason = read_bytes16(&in);
    transfer->closed_ms = transfer->has_progress ? read_time(&in) : 0;
    transfer->purge_ms = transfer->has_progress ? read_time(&in) : 0;
    uint32_t count = read_u32(&in);
    /* A transfer needs a destination and at least one line, and the lines must fit in the
     * remaining bytes. */
    if (count == 0 || count > reader_left(&in) / LEDGER_LINE_MIN_BYTES ||
        transfer->to_warehouse == 0) {
        in.failed = true;
        count = 0; /* do not allocate memory for an invalid count */
    }
    line_buffer->items =
        array_grow(line_buffer->items, &line_buffer->capacity, count, sizeof *line_buffer->items);
    for (uint32_t i = 0; i < count; i++) {
        struct transfer_line *line = &line_buffer->items[i];
        line->sku = read_bytes16(&in);
        line->warehouse = read_u32(&in);
        line->quantity = read_quantity(&in);
        line->shipped = transfer->has_progress ? read_quantity(&in) : line->quantity;
        line->received = transfer->has_progress ? read_quantity(&in) : 0;
        line->lost = transfer->has_progress ? read_quantity(&in) : 0;
        line->departure = (struct departure){0};
        in.failed = in.failed || line->sku.len == 0 || line->sku.len > LIMIT_ID_BYTES ||
                    line->warehouse == 0 || line->shipped == 0 ||
                    line->quantity + line->received + line->lost > line->shipped;
    }
    transfer->lines = line_buffer->items;
    transfer->line_count = count;
    if (format >= DEPARTURE_FORMAT) {
        read_departures(&in, transfer, line_buffer->items);
    }
    for (uint32_t i = 0; i < count; i++) {
        line_buffer->items[i].lots = format == LOTS_FORMAT ? read_lot_list(&in) : bytes_of(NULL, 0);
    }
    in.failed = in.failed || (format == LOTS_FORMAT && format_of(transfer) != format);
    return read_end(&in, "transfer", error);
}

void arrivals_record_encode(struct buffer *out, int64_t quantity)
{
    write_u8(out, RECORD_FORMAT);
    write_i64(out, quantity);
}

bool arrivals_record_decode(struct bytes value, int64_t *quantity, struct error *error)
{
    struct reader in = reader_of(value);
    *quantity = 0;
    if (!read_format(&in, "arrivals", error)) {
        return false;
    }
    *quantity = read_quantity(&in);
    in.failed = in.failed || *quantity == 0;
    return read_end(&in, "arrivals", error);
}
