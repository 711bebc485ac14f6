/*
 * lot_record.c - encodes and decodes the records of lots (record.c has the general rules). Each
 * *_numbers array lists the numeric fields of a struct, with their minimum and maximum. The fields
 * are encoded as in sparse.h, and their order is part of the format. A "table" holds the lot
 * balances of one stock level. The layouts are:
 *
 *   lot        lot_numbers
 *   table      due i64, then for each balance: lot, balance_numbers
 *   list item  lot, sku, units_numbers. A list has no format byte of its own.
 */
#include "ledger/lot.h"
#include "records/record_parts.h"
#include "records/sparse.h"

static const struct sparse_number lot_numbers[] = {
    {offsetof(struct lot_record, expires), 0, LOT_DATE_MAX},
    {offsetof(struct lot_record, expires_ms), 0, LIMIT_TIME_MS},
    {offsetof(struct lot_record, recalled_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct lot_record, unblocked_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct lot_record, is_provisional), 0, 1},
    {offsetof(struct lot_record, earlier_recalled_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct lot_record, earlier_unblocked_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct lot_record, forgotten_until_ms), 0, LIMIT_DUE_MS},
};

static const struct sparse_number balance_numbers[] = {
    {offsetof(struct lot_balance, quantity), 0, LIMIT_QUANTITY},
    {offsetof(struct lot_balance, marked), 0, LIMIT_QUANTITY},
    {offsetof(struct lot_balance, pinned), 0, LIMIT_QUANTITY},
    {offsetof(struct lot_balance, deficit), 0, LIMIT_QUANTITY},
    {offsetof(struct lot_balance, deficit_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct lot_balance, stated_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct lot_balance, arrived_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct lot_balance, unsettled_marks), -LIMIT_QUANTITY, LIMIT_QUANTITY},
    {offsetof(struct lot_balance, unsettled_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct lot_balance, has_guessed_marks), 0, 1},
    {offsetof(struct lot_balance, owed_marks), 0, LIMIT_QUANTITY},
    {offsetof(struct lot_balance, overruled_ms), 0, LIMIT_DUE_MS},
};

static const struct sparse_number units_numbers[] = {
    {offsetof(struct lot_units, warehouse), 0, UINT32_MAX},
    {offsetof(struct lot_units, quantity), -LIMIT_QUANTITY, LIMIT_QUANTITY},
    {offsetof(struct lot_units, marked), -LIMIT_QUANTITY, LIMIT_QUANTITY},
    {offsetof(struct lot_units, pinned), 0, LIMIT_QUANTITY},
    {offsetof(struct lot_units, arrived), 0, LIMIT_QUANTITY},
    {offsetof(struct lot_units, expires), 0, LOT_DATE_MAX},
    {offsetof(struct lot_units, expires_ms), 0, LIMIT_TIME_MS},
    {offsetof(struct lot_units, is_assumed), 0, 1},
    {offsetof(struct lot_units, reported), 0, LIMIT_QUANTITY},
};

static struct bytes read_lot_id(struct reader *in)
{
    struct bytes lot = read_bytes16(in);
    in->failed = in->failed || lot.len == 0 || lot.len > LIMIT_LOT_BYTES;
    return lot;
}

void lot_record_encode(struct buffer *out, const struct lot_record *lot)
{
    write_u8(out, RECORD_FORMAT);
    sparse_write(out, lot, lot_numbers, SPARSE_COUNT(lot_numbers));
}

bool lot_record_decode(struct bytes value, struct lot_record *lot, struct error *error)
{
    struct reader in = reader_of(value);
    *lot = (struct lot_record){0};
    if (!read_format(&in, "lot", error)) {
        return false;
    }
    sparse_read(&in, lot, lot_numbers, SPARSE_COUNT(lot_numbers));
    return read_end(&in, "lot", error);
}

void lot_table_begin(struct buffer *out, int64_t due_ms)
{
    write_u8(out, RECORD_FORMAT);
    write_i64(out, due_ms);
}

void lot_balance_write(struct buffer *out, const struct lot_balance *balance)
{
    write_bytes16(out, balance->lot);
    sparse_write(out, balance, balance_numbers, SPARSE_COUNT(balance_numbers));
}

bool lot_balance_next(struct reader *in, struct lot_balance *balance)
{
    if (in->failed || reader_left(in) == 0) {
        return false;
    }
    *balance = (struct lot_balance){.lot = read_lot_id(in)};
    sparse_read(in, balance, balance_numbers, SPARSE_COUNT(balance_numbers));
    in->failed = in->failed || balance->marked > balance->quantity;
    return !in->failed;
}

bool lot_table_decode(struct bytes value, struct lot_table *table, struct error *error)
{
    struct reader in = reader_of(value);
    struct lot_balance balance;
    uint32_t count = 0;
    if (!read_format(&in, "lot table", error)) {
        return false;
    }
    table->due_ms = read_time(&in);
    table->balances = bytes_of(in.next, reader_left(&in));
    while (lot_balance_next(&in, &balance)) {
        count++;
    }
    in.failed = in.failed || count == 0 || count > LIMIT_LEVEL_LOTS;
    return read_end(&in, "lot table", error);
}

void lot_units_write(struct buffer *out, const struct lot_units *units)
{
    write_bytes16(out, units->lot);
    write_bytes16(out, units->sku);
    sparse_write(out, units, units_numbers, SPARSE_COUNT(units_numbers));
}

bool lot_units_next(struct reader *in, struct lot_units *units)
{
    if (in->failed || reader_left(in) == 0) {
        return false;
    }
    *units = (struct lot_units){.lot = read_lot_id(in)};
    units->sku = read_bytes16(in);
    sparse_read(in, units, units_numbers, SPARSE_COUNT(units_numbers));
    return !in->failed;
}

bool lot_list_is_valid(struct bytes list)
{
    struct reader in = reader_of(list);
    struct lot_units units;
    uint32_t count = 0;
    while (lot_units_next(&in, &units)) {
        count++;
    }
    return !in.failed && count <= LIMIT_LISTED_LOTS;
}
