/*
 * history_record.c - encodes and decodes history rows (record.c has the general rules).
 *
 *   format 1  op u8, on_hand before and after, reserved before and after, time i64, order_id,
 *             request_id, actor, reason, remark, trace_id, then depending on op:
 *               alarms          low_stock_threshold, safety_stock i64
 *               RESERVE_FAILED  requested, available i64
 *               REJECTED        requested i64, asked_by
 *   format 2  format 1, then backordered before and after i64
 *   format 3  format 2, then approved_by
 *   format 4  op u8, flags u8, the members in `numbers` (encoded as in sparse.h), a u16 mask of
 *             the members in `texts` that are not empty, then those texts. With the flag
 *             ROW_SIGNED_DETAILS, the members in `details` precede those in `numbers`.
 *
 * From ledger version 4 on, every row is written in format 4.
 */
#include "history_record.h"

#include "ledger/lot.h"
#include "lot_facts.h"
#include "record_parts.h"
#include "sparse.h"

#define BACKORDER_FORMAT 2
#define APPROVED_FORMAT  3 /* a history row with an approver */
#define SPARSE_FORMAT    4

/* ---- formats 1 to 3 ---- */

static void write_fixed(struct buffer *out, const struct history_record *row)
{
    bool is_approved = row->approved_by.len != 0;
    /* Format 3 extends format 2, so an approved row has the backorder fields even if they are 0. */
    bool has_backordered = is_approved || (row->backordered_before | row->backordered_after) != 0;
    write_u8(out, is_approved       ? APPROVED_FORMAT
                  : has_backordered ? BACKORDER_FORMAT
                                    : RECORD_FORMAT);
    write_u8(out, (uint8_t)row->op);
    write_i64(out, row->on_hand_before);
    write_i64(out, row->on_hand_after);
    write_i64(out, row->reserved_before);
    write_i64(out, row->reserved_after);
    write_i64(out, row->time_ms);
    write_bytes16(out, row->order_id);
    write_bytes16(out, row->request_id);
    write_bytes16(out, row->actor);
    write_bytes16(out, row->reason);
    write_bytes16(out, row->remark);
    write_bytes16(out, row->trace_id);
    if (history_op_is_alarm(row->op)) {
        write_i64(out, row->low_stock_threshold);
        write_i64(out, row->safety_stock);
    } else if (row->op == HISTORY_RESERVE_FAILED) {
        write_i64(out, row->requested);
        write_i64(out, row->available);
    } else if (row->op == HISTORY_REJECTED) {
        write_i64(out, row->requested);
        write_bytes16(out, row->asked_by);
    }
    if (has_backordered) {
        write_i64(out, row->backordered_before);
        write_i64(out, row->backordered_after);
    }
    if (is_approved) {
        write_bytes16(out, row->approved_by);
    }
}

static void read_fixed(struct reader *in, uint8_t format, struct history_record *row)
{
    row->op = (enum history_op)read_enum(in, HISTORY_SET, HISTORY_REJECTED);
    /* The operations between COVER and LOW_STOCK were added with format 4, so they are invalid
     * here. */
    in->failed |= row->op > HISTORY_COVER && row->op < HISTORY_LOW_STOCK;
    row->on_hand_before = read_quantity(in);
    row->on_hand_after = read_quantity(in);
    row->reserved_before = read_quantity(in);
    row->reserved_after = read_quantity(in);
    row->time_ms = read_time(in);
    row->order_id = read_bytes16(in);
    row->request_id = read_bytes16(in);
    row->actor = read_bytes16(in);
    row->reason = read_bytes16(in);
    row->remark = read_bytes16(in);
    row->trace_id = read_bytes16(in);
    if (history_op_is_alarm(row->op)) {
        row->low_stock_threshold = read_quantity(in);
        row->safety_stock = read_quantity(in);
    } else if (row->op == HISTORY_RESERVE_FAILED) {
        row->requested = read_quantity(in);
        row->available = read_quantity(in);
    } else if (row->op == HISTORY_REJECTED) {
        row->requested = read_i64(in);
        row->asked_by = read_bytes16(in);
        in->failed = in->failed || row->requested == 0 || row->requested > LIMIT_QUANTITY ||
                     row->requested < -LIMIT_QUANTITY || row->asked_by.len == 0;
    }
    if (format >= BACKORDER_FORMAT) {
        row->backordered_before = read_quantity(in);
        row->backordered_after = read_quantity(in);
    }
    if (format == APPROVED_FORMAT) {
        row->approved_by = read_bytes16(in);
        in->failed = in->failed || row->approved_by.len == 0;
    } else if (format == BACKORDER_FORMAT) {
        in->failed = in->failed || (row->backordered_before | row->backordered_after) == 0;
    }
}

/* ---- format 4 ---- */

#define AT(member)       offsetof(struct history_record, member)
#define QUANTITY(member) {AT(member), 0, LIMIT_QUANTITY}

/* The order of these tables is part of the format: append only. */
static const struct sparse_number numbers[] = {
    {AT(time_ms), 0, LIMIT_DUE_MS},
    QUANTITY(on_hand_before),
    QUANTITY(on_hand_after),
    QUANTITY(reserved_before),
    QUANTITY(reserved_after),
    QUANTITY(available_before),
    QUANTITY(available_after),
    QUANTITY(backordered_before),
    QUANTITY(backordered_after),
    QUANTITY(confirmed_before),
    QUANTITY(confirmed_after),
    QUANTITY(damaged_before),
    QUANTITY(damaged_after),
    QUANTITY(inspection_before),
    QUANTITY(inspection_after),
    QUANTITY(low_stock_threshold_before),
    QUANTITY(low_stock_threshold),
    QUANTITY(safety_stock_before),
    QUANTITY(safety_stock),
    QUANTITY(backorder_limit_before),
    QUANTITY(backorder_limit),
    {AT(requested), -LIMIT_QUANTITY, LIMIT_QUANTITY},
    QUANTITY(available),
    {AT(occurred_ms), 0, LIMIT_TIME_MS},
    {AT(previous_dated.index), 0, INT64_MAX},
    {AT(previous_dated.sub), 0, UINT32_MAX},
    {AT(confirmed_ms), 0, LIMIT_TIME_MS},
    QUANTITY(blocked_before),
    QUANTITY(blocked_after),
    QUANTITY(short_dated_before),
    QUANTITY(short_dated_after),
    {AT(report_ms), 0, LIMIT_DUE_MS},
};

static_assert(STOCK_MARK_COUNT == 2, "append the stated_ms of a new mark to `details`");

static const struct sparse_number details[] = {
    QUANTITY(details.shortfall_before),
    QUANTITY(details.shortfall_after),
    {AT(details.previous_basis_ms), 0, LIMIT_DUE_MS},
    {AT(details.last_count_ms), 0, LIMIT_DUE_MS},
    {AT(details.basis_ms), 0, LIMIT_DUE_MS},
    {AT(details.basis_terms.net_of), 0, NET_OF_ALL},
    {AT(details.basis_terms.orders_until_ms), 0, LIMIT_TIME_MS},
    {AT(details.basis_terms.stated_ms[STOCK_MARK_damaged]), 0, LIMIT_TIME_MS},
    {AT(details.basis_terms.stated_ms[STOCK_MARK_inspection]), 0, LIMIT_TIME_MS},
    {AT(details.basis_terms.guesses), 0, NET_GUESSES_ALL},
    {AT(details.terms.net_of), 0, NET_OF_ALL},
    {AT(details.terms.orders_until_ms), 0, LIMIT_TIME_MS},
    {AT(details.terms.stated_ms[STOCK_MARK_damaged]), 0, LIMIT_TIME_MS},
    {AT(details.terms.stated_ms[STOCK_MARK_inspection]), 0, LIMIT_TIME_MS},
    {AT(details.terms.guesses), 0, NET_GUESSES_ALL},
    {AT(details.revision), -LIMIT_EXPECTED, LIMIT_EXPECTED},
    {AT(details.basis_terms.assumed_units), -LIMIT_EXPECTED, LIMIT_EXPECTED},
    {AT(details.basis_terms.assumed_ms), 0, LIMIT_DUE_MS},
    {AT(details.terms.assumed_units), -LIMIT_EXPECTED, LIMIT_EXPECTED},
    {AT(details.terms.assumed_ms), 0, LIMIT_DUE_MS},
    {AT(details.withdrawn_ms), 0, LIMIT_TIME_MS},
};

static const size_t texts[] = {
    AT(order_id),          AT(request_id), AT(actor),     AT(reason),   AT(remark),  AT(trace_id),
    AT(approved_by),       AT(asked_by),   AT(import_id), AT(metadata), AT(channel), AT(lots),
    AT(details.lot_facts),
};

constexpr unsigned LOT_FACTS_TEXT = 12; /* its position in `texts` */

enum {
    ROW_RETIRED = 1,
    ROW_WAREHOUSE_DISABLED = 2,
    ROW_CROSSED_ZERO = 4,
    ROW_FORCED = 8,
    ROW_ONLY_QUOTA_UNITS = 16,
    ROW_ORIGIN_SHIFT = 5, /* two bits are an enum history_origin */
    ROW_SIGNED_DETAILS = 128,
};

static void write_sparse(struct buffer *out, const struct history_record *row)
{
    write_u8(out, SPARSE_FORMAT);
    write_u8(out, (uint8_t)row->op);
    write_u8(out,
             (uint8_t)((row->retired ? ROW_RETIRED : 0) |
                       (row->warehouse_disabled ? ROW_WAREHOUSE_DISABLED : 0) |
                       (row->crossed_zero ? ROW_CROSSED_ZERO : 0) | (row->forced ? ROW_FORCED : 0) |
                       (row->had_only_quota_units ? ROW_ONLY_QUOTA_UNITS : 0) |
                       row->origin << ROW_ORIGIN_SHIFT |
                       (row->details.is_stored ? ROW_SIGNED_DETAILS : 0)));
    if (row->details.is_stored) {
        sparse_write(out, row, details, SPARSE_COUNT(details));
    }
    sparse_write(out, row, numbers, SPARSE_COUNT(numbers));
    /* Write a placeholder for the mask, and fill it in once the texts have been written. */
    size_t mask_at = out->len;
    unsigned mask = 0;
    write_u16(out, 0);
#pragma GCC unroll 16
    for (size_t i = 0; i < SPARSE_COUNT(texts); i++) {
        const struct bytes *text = (const void *)((const char *)row + texts[i]);
        if (text->len != 0) {
            mask |= 1u << i;
            write_bytes16(out, *text);
        }
    }
    out->data[mask_at] = (uint8_t)mask;
    out->data[mask_at + 1] = (uint8_t)(mask >> 8);
}

static inline void read_header(struct reader *in, struct history_record *row)
{
    row->has_available = true;
    row->op = (enum history_op)read_enum(in, HISTORY_SET, HISTORY_KINDS - 1);
    uint8_t flags = read_u8(in);
    row->retired = (flags & ROW_RETIRED) != 0;
    row->warehouse_disabled = (flags & ROW_WAREHOUSE_DISABLED) != 0;
    row->crossed_zero = (flags & ROW_CROSSED_ZERO) != 0;
    row->forced = (flags & ROW_FORCED) != 0;
    row->had_only_quota_units = (flags & ROW_ONLY_QUOTA_UNITS) != 0;
    row->origin = (flags >> ROW_ORIGIN_SHIFT) & 3;
    if (row->origin != ORIGIN_UNKNOWN) {
        in->failed |= row->origin > ORIGIN_OUTSIDE ||
                      (row->op != HISTORY_TRANSFER_IN && row->op != HISTORY_LOST);
    }
    if ((flags & ROW_SIGNED_DETAILS) != 0) {
        row->details.is_stored = true;
        sparse_read(in, row, details, SPARSE_COUNT(details));
    }
}

static void read_sparse(struct reader *in, struct history_record *row)
{
    read_header(in, row);
    sparse_read(in, row, numbers, SPARSE_COUNT(numbers));
    unsigned mask = read_u16(in);
    in->failed = in->failed || mask >> SPARSE_COUNT(texts) != 0;
    for (; mask != 0 && !in->failed; mask &= mask - 1) { /* each step clears the lowest set bit */
        size_t offset = texts[__builtin_ctz(mask)];
        struct bytes *text = (void *)((char *)row + offset);
        *text = read_bytes16(in);
        in->failed = in->failed || text->len == 0;
    }
    in->failed = in->failed || (row->lots.len != 0 && !lot_list_is_valid(row->lots)) ||
                 (row->details.lot_facts.len != 0 && !lot_facts_are_valid(row->details.lot_facts));
}

/* Like sparse_read, but takes each varint from one load of eight bytes. Returns false if a number
 * is invalid, longer than that, or too near the end of the row. Reports always need lot_facts, so
 * it also returns false if the row has them. */
static inline bool read_numbers_by_words(struct reader *in, struct history_record *row)
{
    const uint64_t high_bits = UINT64_C(0x8080808080808080);
    uint64_t mask = read_u32(in);
    if (in->failed || mask >> SPARSE_COUNT(numbers) != 0) {
        return false;
    }
    const uint8_t *next = in->next;
    for (; mask != 0; mask &= mask - 1) {
        uint64_t word;
        if (in->end - next < (ptrdiff_t)sizeof word) {
            return false;
        }
        memcpy(&word, next, sizeof word);
        word = le64toh(word);
        uint64_t last_bytes = ~word & high_bits;
        if (last_bytes == 0) {
            return false;
        }
        next += __builtin_ctzll(last_bytes) / 8 + 1;
        word &= last_bytes ^ (last_bytes - 1); /* drops the bytes after the varint */
        /* Join the groups of 7 bits into groups of 14, 28 and 56. */
        word = (word & 0x007f007f007f007f) | (word & 0x7f007f007f007f00) >> 1;
        word = (word & 0x00003fff00003fff) | (word & 0x3fff00003fff0000) >> 2;
        word = (word & 0x000000000fffffff) | (word & 0x0fffffff00000000) >> 4;
        const struct sparse_number *number = &numbers[__builtin_ctzll(mask)];
        if ((int64_t)word > number->maximum) {
            return false;
        }
        memcpy((char *)row + number->offset, &word, sizeof word);
    }
    return in->end - next >= 2 && (next[1] >> (LOT_FACTS_TEXT - 8) & 1) == 0;
}

/* ---- any format ---- */

void history_record_encode(struct buffer *out, const struct history_record *row)
{
    /* Rows store the available quantity from ledger version 4 on. has_available therefore
     * identifies the rows that use format 4. */
    if (row->has_available) {
        write_sparse(out, row);
    } else {
        write_fixed(out, row);
    }
}

bool history_record_decode(struct bytes value, struct history_record *row, struct error *error)
{
    struct reader in = reader_of(value);
    *row = (struct history_record){0};
    uint8_t format = read_format_up_to(&in, "history", SPARSE_FORMAT, error);
    if (format == 0) {
        return false;
    }
    if (format == SPARSE_FORMAT) {
        read_sparse(&in, row);
    } else {
        read_fixed(&in, format, row);
    }
    return read_end(&in, "history", error);
}

bool history_record_decode_numbers(struct bytes value, struct history_record *row,
                                   struct error *error)
{
    struct reader in = reader_of(value);
    if (read_u8(&in) == SPARSE_FORMAT) {
        *row = (struct history_record){0};
        read_header(&in, row);
        if (read_numbers_by_words(&in, row)) {
            return true;
        }
    }
    return history_record_decode(value, row, error); /* the rare cases, and every error */
}
