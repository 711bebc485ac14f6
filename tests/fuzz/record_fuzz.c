/*
 * record_fuzz.c - the ledger records that hold quotas, purchase limits, pools and lots. A damaged
 * one is refused. One that is accepted can be used, and is accepted again after it has been
 * encoded.
 *
 * The first byte of an input selects the kind of record.
 */
#include <stdio.h>
#include <stdlib.h>

#include "ledger/allocation.h"
#include "ledger/lot.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Each function decodes a record. If that succeeds, it encodes the record into `out`. */
typedef bool (*recoder)(struct bytes value, struct buffer *out, struct error *error);

static bool recode_quotas(struct bytes value, struct buffer *out, struct error *error)
{
    const int64_t units = 1000;
    struct quota_table table;
    if (!quota_table_decode(value, &table, error)) {
        return false;
    }
    const struct quota_shares divided = quota_table_divide(&table, units, table.evaluated_ms);
    int64_t sum = divided.public_units;
    for (uint32_t i = 0; i < table.count; i++) {
        sum += divided.shares[i];
    }
    if (sum != units) {
        fprintf(stderr, "the shares and the public units do not add up\n");
        abort();
    }
    quota_table_encode(out, &table);
    return true;
}

static bool recode_counter(struct bytes value, struct buffer *out, struct error *error)
{
    struct purchase_counter counter;
    if (!purchase_counter_decode(value, &counter, error)) {
        return false;
    }
    purchase_counter_encode(out, &counter);
    return true;
}

static bool recode_pool(struct bytes value, struct buffer *out, struct error *error)
{
    struct pool_record pool;
    if (!pool_record_decode(value, &pool, error)) {
        return false;
    }
    write_u8(out, value.data[0]);
    for (uint32_t i = 0; i < pool.count; i++) {
        write_u32(out, pool.warehouses[i]);
    }
    return true;
}

static bool recode_order(struct bytes value, struct buffer *out, struct error *error)
{
    struct order_record order;
    struct order_lines lines = {0};
    bool is_valid = order_record_decode(value, &order, &lines, error);
    if (is_valid) {
        order_record_encode(out, &order);
    }
    order_lines_free(&lines);
    return is_valid;
}

static bool recode_stock(struct bytes value, struct buffer *out, struct error *error)
{
    struct stock_record stock;
    if (!stock_record_decode(value, &stock, error)) {
        return false;
    }
    stock_record_encode(out, &stock);
    return true;
}

static bool recode_history(struct bytes value, struct buffer *out, struct error *error)
{
    struct history_record row;
    if (!history_record_decode(value, &row, error)) {
        return false;
    }
    history_record_encode(out, &row);
    return true;
}

static bool recode_warehouse(struct bytes value, struct buffer *out, struct error *error)
{
    struct warehouse_record warehouse;
    if (!warehouse_record_decode(value, &warehouse, error)) {
        return false;
    }
    warehouse_record_encode(out, &warehouse);
    return true;
}

static bool recode_lot(struct bytes value, struct buffer *out, struct error *error)
{
    struct lot_record lot;
    if (!lot_record_decode(value, &lot, error) ||
        !lot_expiry_check(lot.expires, lot.expires_ms, error)) {
        return false;
    }
    lot_record_encode(out, &lot);
    return true;
}

static bool recode_lot_table(struct bytes value, struct buffer *out, struct error *error)
{
    struct lot_table table;
    struct lot_balance balance;
    if (!lot_table_decode(value, &table, error)) {
        return false;
    }
    lot_table_begin(out, table.due_ms);
    for (struct reader in = reader_of(table.balances); lot_balance_next(&in, &balance);) {
        lot_balance_write(out, &balance);
    }
    return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    /* record_seeds.c has the same order. */
    static const recoder recoders[] = {recode_quotas,    recode_counter, recode_pool,
                                       recode_order,     recode_stock,   recode_history,
                                       recode_warehouse, recode_lot,     recode_lot_table};
    if (size < 2) {
        return -1;
    }
    recoder recode = recoders[data[0] % (sizeof recoders / sizeof recoders[0])];
    struct buffer once = {0};
    struct buffer twice = {0};
    struct error error = {.text = "it changes when it is encoded again"};
    if (recode(bytes_of(data + 1, size - 1), &once, &error) &&
        !(recode(buffer_bytes(&once), &twice, &error) &&
          bytes_equal(buffer_bytes(&once), buffer_bytes(&twice)))) {
        fprintf(stderr, "an accepted record: %s\n", error.text);
        abort();
    }
    buffer_free(&once);
    buffer_free(&twice);
    return 0;
}
