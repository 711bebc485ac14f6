/*
 * record.c - encodes and decodes order, request, clock, node and digest records.
 *
 * These rules apply to all record types:
 * - A record starts with its format version, a u8.
 * - Fields have a fixed order, so equal records have equal bytes on every node. The digest depends
 *   on this.
 * - A record is written in the oldest format that can hold it. An older release can therefore read
 *   every record written at a ledger version that it supports.
 * - Integers are little-endian. Texts and ids are a u16 length followed by the bytes.
 *
 * In the layouts, "a, b i64" means that both a and b are i64. A line's "departure" records when its
 * sold units left the stock level (struct departure). "Hold time" is the clock by which holds
 * expire: ledger time minus outages. A tombstone is an order that was released before it was
 * reserved. released_last counts the units freed by the Release that closed the order.
 *
 *   order    state u8, tombstone u8, created, expires (hold time), closed, purge i64,
 *            actor, reason, line count u32, then for each line: sku, warehouse u32, reserved,
 *            deducted, released, expired, returned i64
 *   format 2 Like format 1, but `reason` is followed by the request's id and fields, 2 x u64, and
 *            `expires` is in ledger time if the order is closed. The tombstone byte holds flags:
 *               1  the order is a tombstone
 *               2  each line ends with released_last i64
 *               4  the lines are followed by the times of changes: length u16, then an i64 each
 *               8  the order was closed at ledger version 1, so `expires` is in hold time
 *              16  each line ends with backordered i64 and, if that is not 0, waits_index u64
 *                  and waits_sub u32
 *              32  no departures are stored, because each one consists only of the closing time
 *              64  the record ends with released_ms i64 and each line's departure (stock_parts.h)
 *             128  the channel and the purchase limits follow. If there is a channel, each line's
 *                  units drawn from a quota i64 come next, with the quota's id unless they are 0
 *   format 3 Format 2, then confirmed i64, replaced_by. At least one of the two is set. In an
 *            open confirmed order, `expires` is ORDER_CONFIRMED_ROWS_MS + confirmed.
 *   format 4 Format 2, then the list of lots of each line. At least one list is not empty.
 *   format 5 Format 3, then the same lists.
 *
 *   request  hash of the fields 2 x u64, purge i64, verdict u8, order state u8, existed u8,
 *            has_stock u8, the stock level's fields if has_stock is set, failed line count u32,
 *            then for each failed line: sku, warehouse u32, requested, available i64, reason u8
 *   format 2 Like format 1, but the stock level is in format 2.
 *   format 3 Format 1, then refused u32.
 *   format 4 Format 1, then adjustment u64, rejected_by, rejected_why. has_stock is 0 or the
 *            stock level's format. `adjustment` may be 0 only if that format is 3.
 *   format 5 owner u64, then a complete request record of an earlier format.
 *
 *   clock    ledger version u16, time, credits i64, last index u64
 *   format 2 Format 1, then the buffered changes (changes.c) up to the end of the record.
 *
 *   node     incarnation u64, registered i64
 *   digest   2 x u64
 *
 * Decoding fails on truncated input, trailing bytes, an unknown format, or a value that no encoder
 * writes. After a successful decode, quantities, times and id lengths are within their limits, so
 * callers can safely calculate with them and build keys from them. Consistency between records is
 * checked in audit.c.
 */
#include "ledger/record.h"

#include <assert.h>
#include <stdlib.h>

#include "commands/lines.h"
#include "ledger/allocation.h"
#include "record_parts.h"
#include "stock_parts.h"
#include "stock_record.h"

#define ORDER_FORMAT      2
#define CONFIRMED_FORMAT  3 /* an order that was confirmed or replaced */
#define LOT_FORMAT_OFFSET 2 /* added to format 2 or 3 if the order has lots */
#define BATCH_FORMAT      3 /* the request of a refused batch */
#define APPROVAL_FORMAT   4 /* a request that needs or needed approval */
#define OWNED_FORMAT      5 /* the request of an authenticated user */
#define CLOCK_FORMAT      2

enum {
    ORDER_LINE_MIN_BYTES = 2 + 4 + 5 * 8,
    FAILED_LINE_MIN_BYTES = 2 + 4 + 2 * 8 + 1,
};

/* Reads a line's SKU and warehouse, and returns the SKU. */
static struct bytes read_line_stock(struct reader *in, uint32_t *warehouse)
{
    struct bytes sku = read_bytes16(in);
    *warehouse = read_u32(in);
    in->failed = in->failed || sku.len == 0 || sku.len > LIMIT_ID_BYTES || *warehouse == 0;
    return sku;
}

static enum ledger_verdict read_verdict(struct reader *in)
{
    return (enum ledger_verdict)read_enum(in, LEDGER_OK, LEDGER_VERDICTS - 1);
}

/* ---- order ---- */

void order_lines_free(struct order_lines *lines)
{
    free(lines->items);
    *lines = (struct order_lines){0};
}

static bool has_request(const struct order_record *order)
{
    return (order->request.id | order->request.fields) != 0;
}

/* Flags in the third byte of an order record. The byte holds either ORDER_TOMBSTONE alone, or flags
 * for the record's optional parts (see the layout above). ORDER_RELEASED_LAST and ORDER_BACKORDERED
 * are never set together, because only a closed order has released_last, and only an open order has
 * backorders. */
enum {
    ORDER_TOMBSTONE = 1,
    ORDER_RELEASED_LAST = 2,
    ORDER_CHANGED = 4,
    ORDER_CLOSED_AT_VERSION_1 = 8,
    ORDER_BACKORDERED = 16,
    ORDER_LEFT_AT_CLOSING = 32,
    ORDER_DEPARTURES = 64,
    ORDER_TERMS = 128,
    ORDER_PARTS = ORDER_RELEASED_LAST | ORDER_CHANGED | ORDER_CLOSED_AT_VERSION_1 |
                  ORDER_BACKORDERED | ORDER_LEFT_AT_CLOSING | ORDER_DEPARTURES | ORDER_TERMS
};

static uint8_t optional_line_parts(const struct order_record *order)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if ((order->lines[i].released_last | order->lines[i].backordered) != 0) {
            return order->lines[i].released_last != 0 ? ORDER_RELEASED_LAST : ORDER_BACKORDERED;
        }
    }
    return 0;
}

/* Returns the flag that says how the order's departures (when its sold units left) are stored, or 0
 * if it has none. Usually all units leave when the order closes. In that case, the flag is
 * ORDER_LEFT_AT_CLOSING, and the decoder rebuilds the departures from the closing time. */
static uint8_t departure_part(const struct order_record *order)
{
    bool has_any = false;
    bool left_at_closing = true;
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        if (line->deducted == 0) {
            continue;
        }
        has_any = has_any || line->departure.last_ms != 0;
        if (line->departure.first_ms != order->closed_ms ||
            line->departure.last_ms != order->closed_ms ||
            (line->departure.unmatched | line->departure.marked |
             line->departure.has_unlisted_lots) != 0) {
            left_at_closing = false;
        }
    }
    if (order->released_ms != 0 || (has_any && !left_at_closing)) {
        return ORDER_DEPARTURES;
    }
    return has_any ? ORDER_LEFT_AT_CLOSING : 0;
}

static void write_backordered(struct buffer *out, const struct order_line *line)
{
    write_i64(out, line->backordered);
    if (line->backordered != 0) {
        write_u64(out, line->waits_index);
        write_u32(out, line->waits_sub);
    }
}

static bool has_terms(const struct order_record *order)
{
    return (order->terms.channel.len | order->terms.limits.len) != 0;
}

static void write_terms(struct buffer *out, const struct order_record *order)
{
    write_bytes16(out, order->terms.channel);
    write_bytes16(out, order->terms.limits);
    for (uint32_t i = 0; i < order->line_count && order->terms.channel.len != 0; i++) {
        const struct quota_draw *draw = &order->lines[i].draw;
        write_i64(out, draw->units);
        if (draw->units != 0) {
            write_row_link(out, draw->quota);
        }
    }
}

static bool has_lots(const struct order_record *order)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (order->lines[i].lots.len != 0) {
            return true;
        }
    }
    return false;
}

void order_record_encode(struct buffer *out, const struct order_record *order)
{
    uint8_t line_parts = optional_line_parts(order);
    uint8_t parts =
        (uint8_t)((order->tombstone ? ORDER_TOMBSTONE : 0) | line_parts | departure_part(order) |
                  (order->changed.len != 0 ? ORDER_CHANGED : 0) |
                  (has_terms(order) ? ORDER_TERMS : 0));
    bool is_third_format = order->confirmed_ms != 0 || order->replaced_by.len != 0;
    bool with_lots = has_lots(order);
    /* Format 1 has no optional parts. Its only flag is ORDER_TOMBSTONE. */
    bool is_first_format = !is_third_format && !with_lots && order->expires_ms == 0 &&
                           !has_request(order) && parts <= ORDER_TOMBSTONE;
    if (!is_first_format && order->state != ORDER_ACTIVE && order->expires_hold_ms != 0) {
        parts |= ORDER_CLOSED_AT_VERSION_1;
    }
    int format = is_first_format ? 1 : is_third_format ? CONFIRMED_FORMAT : ORDER_FORMAT;
    write_u8(out, (uint8_t)(with_lots ? format + LOT_FORMAT_OFFSET : format));
    write_u8(out, (uint8_t)order->state);
    write_u8(out, parts);
    int64_t expires_ms = order->expires_ms != 0 ? order->expires_ms : order->expires_hold_ms;
    const int64_t times[] = {order->created_ms, expires_ms, order->closed_ms, order->purge_ms};
    write_i64_array(out, times, sizeof times / sizeof *times);
    write_bytes16(out, order->actor);
    write_bytes16(out, order->reason);
    if (!is_first_format) {
        write_u64(out, order->request.id);
        write_u64(out, order->request.fields);
    }
    write_u32(out, order->line_count);
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        write_bytes16(out, line->sku);
        write_u32(out, line->warehouse);
        const int64_t units[] = {line->reserved, line->deducted, line->released, line->expired,
                                 line->returned};
        write_i64_array(out, units, sizeof units / sizeof *units);
        if ((parts & ORDER_RELEASED_LAST) != 0) {
            write_i64(out, line->released_last);
        } else if ((parts & ORDER_BACKORDERED) != 0) {
            write_backordered(out, line);
        }
    }
    if (order->changed.len != 0) {
        write_bytes16(out, order->changed);
    }
    if (is_third_format) {
        write_i64(out, order->confirmed_ms);
        write_bytes16(out, order->replaced_by);
    }
    if ((parts & ORDER_DEPARTURES) != 0) {
        write_i64(out, order->released_ms);
        for (uint32_t i = 0; i < order->line_count; i++) {
            departure_write(out, &order->lines[i].departure);
        }
    }
    if ((parts & ORDER_TERMS) != 0) {
        write_terms(out, order);
    }
    for (uint32_t i = 0; with_lots && i < order->line_count; i++) {
        write_bytes16(out, order->lines[i].lots);
    }
}

static void read_backordered(struct reader *in, struct order_line *line)
{
    line->backordered = read_quantity(in);
    if (line->backordered != 0) {
        line->waits_index = read_u64(in);
        line->waits_sub = read_u32(in);
    }
}

static void read_order_lines(struct reader *in, struct order_record *order, uint8_t parts,
                             struct order_lines *line_buffer)
{
    uint32_t count = read_u32(in);
    if (count > reader_left(in) / ORDER_LINE_MIN_BYTES) {
        in->failed = true;
        return;
    }
    line_buffer->items =
        array_grow(line_buffer->items, &line_buffer->capacity, count, sizeof *line_buffer->items);
    for (uint32_t i = 0; i < count; i++) {
        struct order_line *line = &line_buffer->items[i];
        line->sku = read_line_stock(in, &line->warehouse);
        line->reserved = read_quantity(in);
        line->deducted = read_quantity(in);
        line->released = read_quantity(in);
        line->expired = read_quantity(in);
        line->returned = read_quantity(in);
        line->released_last = (parts & ORDER_RELEASED_LAST) != 0 ? read_quantity(in) : 0;
        int64_t left_ms =
            (parts & ORDER_LEFT_AT_CLOSING) != 0 && line->deducted != 0 ? order->closed_ms : 0;
        line->departure = (struct departure){.first_ms = left_ms, .last_ms = left_ms};
        line->draw = (struct quota_draw){0};
        line->lots = bytes_of(NULL, 0);
        line->backordered = 0;
        if ((parts & ORDER_BACKORDERED) != 0) {
            read_backordered(in, line);
        }
        in->failed = in->failed || line->reserved == 0 || order_line_held(line) < 0 ||
                     line->returned > line->deducted || line->released_last > line->released;
    }
    order->lines = line_buffer->items;
    order->line_count = count;
}

static void read_order_times(struct reader *in, struct order_record *order)
{
    order->changed = read_bytes16(in);
    struct reader times = reader_of(order->changed);
    int64_t before_ms = 0;
    while (reader_left(&times) > 0) {
        int64_t time_ms = read_time(&times);
        in->failed = in->failed || time_ms <= before_ms;
        before_ms = time_ms;
    }
    in->failed = in->failed || times.failed || before_ms == 0 ||
                 order->changed.len > LIMIT_ORDER_TIMES * sizeof(int64_t);
}

static void read_confirmation(struct reader *in, struct order_record *order)
{
    order->confirmed_ms = read_within(in, LIMIT_TIME_MS);
    order->replaced_by = read_bytes16(in);
    bool is_replaced = order->replaced_by.len != 0;
    in->failed =
        in->failed || order->replaced_by.len > LIMIT_ID_BYTES ||
        (order->confirmed_ms == 0 && !is_replaced) ||
        (order->state == ORDER_ACTIVE &&
         (is_replaced || order->expires_hold_ms != ORDER_CONFIRMED_ROWS_MS + order->confirmed_ms));
}

static void read_departures(struct reader *in, struct order_record *order, struct order_line *lines)
{
    order->released_ms = read_time(in);
    for (uint32_t i = 0; i < order->line_count; i++) {
        lines[i].departure = departure_read(in);
        in->failed =
            in->failed || lines[i].departure.unmatched > lines[i].deducted - lines[i].returned;
    }
}

static void read_terms(struct reader *in, struct order_record *order, struct order_line *lines)
{
    struct error why;
    order->terms.channel = read_bytes16(in);
    order->terms.limits = read_bytes16(in);
    for (uint32_t i = 0; i < order->line_count && order->terms.channel.len != 0; i++) {
        struct quota_draw *draw = &lines[i].draw;
        draw->units = read_within(in, order_line_kept(&lines[i]));
        if (draw->units != 0) {
            draw->quota = read_row_link(in);
        }
    }
    in->failed = in->failed || !has_terms(order) ||
                 order->terms.channel.len > LIMIT_CHANNEL_BYTES ||
                 !purchase_limits_check(order->terms.limits, &why);
}

bool order_record_decode(struct bytes value, struct order_record *order,
                         struct order_lines *line_buffer, struct error *error)
{
    struct reader in = reader_of(value);
    *order = (struct order_record){0};
    uint8_t format = read_format_up_to(&in, "order", CONFIRMED_FORMAT + LOT_FORMAT_OFFSET, error);
    if (format == 0) {
        return false;
    }
    bool with_lots = format > CONFIRMED_FORMAT;
    if (with_lots) {
        format -= LOT_FORMAT_OFFSET;
    }
    order->state = (enum order_state)read_enum(&in, ORDER_ACTIVE, ORDER_EXPIRED);
    uint8_t parts = read_enum(&in, 0, format == 1 ? ORDER_TOMBSTONE : ORDER_PARTS);
    order->tombstone = parts == ORDER_TOMBSTONE;
    in.failed = in.failed || ((parts & ORDER_TOMBSTONE) != 0 && !order->tombstone);
    order->created_ms = read_time(&in);
    bool expires_in_ledger_time = format >= ORDER_FORMAT && order->state != ORDER_ACTIVE &&
                                  (parts & ORDER_CLOSED_AT_VERSION_1) == 0;
    bool never_expires = format == CONFIRMED_FORMAT && order->state == ORDER_ACTIVE;
    /* The stored `expires` goes into expires_ms if it is in ledger time, and otherwise into
     * expires_hold_ms. An open confirmed order stores a special value that read_time would reject.
     * read_confirmation validates that value instead. */
    *(expires_in_ledger_time ? &order->expires_ms : &order->expires_hold_ms) =
        never_expires ? read_i64(&in) : read_time(&in);
    order->closed_ms = read_time(&in);
    order->purge_ms = read_time(&in);
    order->actor = read_bytes16(&in);
    order->reason = read_bytes16(&in);
    if (format >= ORDER_FORMAT) {
        order->request.id = read_u64(&in);
        order->request.fields = read_u64(&in);
    }
    read_order_lines(&in, order, parts, line_buffer);
    if ((parts & ORDER_CHANGED) != 0) {
        read_order_times(&in, order);
    }
    if (format == CONFIRMED_FORMAT) {
        read_confirmation(&in, order);
    }
    if ((parts & ORDER_DEPARTURES) != 0) {
        read_departures(&in, order, line_buffer->items);
    }
    if ((parts & ORDER_TERMS) != 0) {
        read_terms(&in, order, line_buffer->items);
    }
    for (uint32_t i = 0; with_lots && i < order->line_count; i++) {
        line_buffer->items[i].lots = read_lot_list(&in);
    }
    in.failed = in.failed || (with_lots && !has_lots(order));
    return read_end(&in, "order", error);
}

void order_record_read_times(struct bytes value, int64_t *created_ms, int64_t *closed_ms)
{
    struct reader in = reader_of(value);
    (void)read_raw(&in, 3); /* format, state, parts */
    *created_ms = read_i64(&in);
    (void)read_i64(&in); /* expires */
    *closed_ms = read_i64(&in);
}

enum order_state order_outcome(const struct order_record *order)
{
    bool sold = false;
    bool kept = false;
    if (order->state == ORDER_ACTIVE) {
        return ORDER_ACTIVE;
    }
    for (uint32_t i = 0; i < order->line_count; i++) {
        sold = sold || order->lines[i].deducted > 0;
        kept = kept || order->lines[i].deducted > order->lines[i].returned;
    }
    return kept ? ORDER_DEDUCTED : sold ? ORDER_RETURNED : order->state;
}

/* ---- request ---- */

void failed_lines_free(struct failed_lines *lines)
{
    free(lines->items);
    *lines = (struct failed_lines){0};
}

void request_record_encode(struct buffer *out, const struct request_record *request)
{
    assert(request->failed_line_count <= LIMIT_STORED_FAILED_LINES);
    uint8_t stock_format = request->has_stock ? stock_fields_format(&request->stock) : 0;
    /* Only request format 4 (APPROVAL_FORMAT) stores the stock level's format separately. Request
     * formats 1 and 2 imply the stock format with the same number. A stock level in stock format 3
     * therefore needs request format 4, even if there is no approval. */
    bool stores_stock_format =
        request->adjustment != 0 || stock_format == STOCK_FORMAT_OBSERVATIONS;
    if (request->owner != 0) {
        write_u8(out, OWNED_FORMAT);
        write_u64(out, request->owner);
    }
    write_u8(out, request->refused != 0 ? BATCH_FORMAT
                  : stores_stock_format ? APPROVAL_FORMAT
                  : request->has_stock  ? stock_format
                                        : RECORD_FORMAT);
    write_u64(out, request->fields.low);
    write_u64(out, request->fields.high);
    write_i64(out, request->purge_ms);
    write_u8(out, (uint8_t)request->verdict);
    write_u8(out, (uint8_t)request->order_state);
    write_u8(out, request->existed);
    write_u8(out, stores_stock_format ? stock_format : request->has_stock);
    if (request->has_stock) {
        stock_fields_write(out, stock_format, &request->stock);
    }
    write_u32(out, request->failed_line_count);
    for (uint32_t i = 0; i < request->failed_line_count; i++) {
        const struct ledger_failed_line *line = &request->failed_lines[i];
        write_bytes16(out, line->sku);
        write_u32(out, line->warehouse);
        write_i64(out, line->requested);
        write_i64(out, line->available);
        write_u8(out, (uint8_t)line->reason);
    }
    if (request->refused != 0) {
        write_u32(out, request->refused);
    } else if (stores_stock_format) {
        write_u64(out, request->adjustment);
        write_bytes16(out, request->rejected_by);
        write_bytes16(out, request->rejected_why);
    }
}

static void read_failed_lines(struct reader *in, struct request_record *request,
                              struct failed_lines *line_buffer)
{
    uint32_t count = read_u32(in);
    if (count > LIMIT_STORED_FAILED_LINES || count > reader_left(in) / FAILED_LINE_MIN_BYTES) {
        in->failed = true;
        return;
    }
    line_buffer->items =
        array_grow(line_buffer->items, &line_buffer->capacity, count, sizeof *line_buffer->items);
    for (uint32_t i = 0; i < count; i++) {
        struct ledger_failed_line *line = &line_buffer->items[i];
        line->sku = read_line_stock(in, &line->warehouse);
        line->requested = read_quantity(in);
        line->available = read_quantity(in);
        line->reason = read_verdict(in);
    }
    request->failed_lines = line_buffer->items;
    request->failed_line_count = count;
}

bool request_record_decode(struct bytes value, struct request_record *request,
                           struct failed_lines *line_buffer, struct error *error)
{
    struct reader in = reader_of(value);
    *request = (struct request_record){0};
    uint8_t format = read_format_up_to(&in, "request", OWNED_FORMAT, error);
    if (format == 0) {
        return false;
    }
    if (format == OWNED_FORMAT) {
        request->owner = read_u64(&in);
        format = read_enum(&in, RECORD_FORMAT, APPROVAL_FORMAT);
        in.failed = in.failed || request->owner == 0;
    }
    request->fields.low = read_u64(&in);
    request->fields.high = read_u64(&in);
    request->purge_ms = read_time(&in);
    request->verdict = read_verdict(&in);
    request->order_state = (enum order_state)read_enum(&in, ORDER_STATE_NONE, ORDER_RETURNED);
    request->existed = read_flag(&in);
    uint8_t stock_format =
        read_enum(&in, 0, format == APPROVAL_FORMAT ? STOCK_FORMAT_OBSERVATIONS : 1);
    request->has_stock = stock_format != 0;
    in.failed = in.failed || (request->has_stock && format == BATCH_FORMAT);
    if (request->has_stock) {
        stock_fields_read(&in, format == APPROVAL_FORMAT ? stock_format : format, &request->stock);
    }
    read_failed_lines(&in, request, line_buffer);
    if (format == BATCH_FORMAT) {
        request->refused = read_u32(&in);
        in.failed = in.failed || request->refused == 0;
    } else if (format == APPROVAL_FORMAT) {
        request->adjustment = read_u64(&in);
        request->rejected_by = read_bytes16(&in);
        request->rejected_why = read_bytes16(&in);
        in.failed =
            in.failed || (request->adjustment == 0 && stock_format != STOCK_FORMAT_OBSERVATIONS);
    }
    return read_end(&in, "request", error);
}

/* ---- clock, node, digest ---- */

void clock_record_encode(struct buffer *out, const struct clock_record *clock)
{
    write_u8(out, clock->changes.len != 0 ? CLOCK_FORMAT : RECORD_FORMAT);
    write_u16(out, clock->ledger_version);
    write_i64(out, clock->time_ms);
    write_i64(out, clock->credits_ms);
    write_u64(out, clock->last_index);
    buffer_append_bytes(out, clock->changes);
}

bool clock_record_decode(struct bytes value, struct clock_record *clock, struct error *error)
{
    struct reader in = reader_of(value);
    uint8_t format = read_format_up_to(&in, "clock", CLOCK_FORMAT, error);
    if (format == 0) {
        return false;
    }
    clock->ledger_version = read_u16(&in);
    clock->time_ms = read_within(&in, LIMIT_TIME_MS);
    clock->credits_ms = read_within(&in, clock->time_ms);
    clock->last_index = read_u64(&in);
    clock->changes = (struct bytes){NULL, 0};
    if (format == CLOCK_FORMAT) {
        in.failed = in.failed || reader_left(&in) == 0;
        clock->changes = read_raw(&in, reader_left(&in));
    }
    return read_end(&in, "clock", error);
}

void node_record_encode(struct buffer *out, const struct node_record *node)
{
    write_u8(out, RECORD_FORMAT);
    write_u64(out, node->incarnation);
    write_i64(out, node->registered_ms);
}

bool node_record_decode(struct bytes value, struct node_record *node, struct error *error)
{
    struct reader in = reader_of(value);
    if (!read_format(&in, "node", error)) {
        return false;
    }
    node->incarnation = read_u64(&in);
    node->registered_ms = read_time(&in);
    return read_end(&in, "node", error);
}

void digest_record_encode(struct buffer *out, struct hash128 digest)
{
    write_u8(out, RECORD_FORMAT);
    write_u64(out, digest.low);
    write_u64(out, digest.high);
}

bool digest_record_decode(struct bytes value, struct hash128 *digest, struct error *error)
{
    struct reader in = reader_of(value);
    if (!read_format(&in, "digest", error)) {
        return false;
    }
    digest->low = read_u64(&in);
    digest->high = read_u64(&in);
    return read_end(&in, "digest", error);
}
