/*
 * allocation_record.c - encodes and decodes quota tables, purchase limits and their counters, and
 * pools (record.c has the general rules).
 *
 *   quotas   evaluated i64, count u8, then for each quota: id (index i64, sub u32), channel,
 *            quantity, used, priority, starts, ends i64, cap, borrow u8
 *   limit    key, sku, maximum, until i64; embedded in a command or order, so no format byte
 *   counter  units, purge i64
 *   pool     a u32 for each warehouse
 *
 * The times of quotas and limits are calendar times that a client chose. Unlike other stored times,
 * they are therefore not corrected when ledger time is set back.
 */
#include <inttypes.h>

#include "ledger/allocation.h"
#include "record_parts.h"

/* ---- quotas ---- */

void quota_table_encode(struct buffer *out, const struct quota_table *table)
{
    write_u8(out, RECORD_FORMAT);
    write_i64(out, table->evaluated_ms);
    write_u8(out, (uint8_t)table->count);
    for (uint32_t i = 0; i < table->count; i++) {
        const struct quota *quota = &table->quotas[i];
        const int64_t numbers[] = {quota->quantity, quota->used, quota->priority, quota->starts_ms,
                                   quota->ends_ms};
        write_row_link(out, quota->id);
        write_bytes16(out, quota_channel(quota));
        write_i64_array(out, numbers, sizeof numbers / sizeof *numbers);
        write_u8(out, quota->cap);
        write_u8(out, quota->borrow);
    }
}

static void read_quota(struct reader *in, struct quota *quota)
{
    quota->id = read_row_link(in);
    struct bytes channel = read_bytes16(in);
    if (in->failed || channel.len == 0 || channel.len > sizeof quota->channel) {
        in->failed = true;
        return;
    }
    memcpy(quota->channel, channel.data, channel.len);
    quota->channel_len = (uint8_t)channel.len;
    quota->quantity = read_quantity(in);
    quota->used = read_quantity(in);
    quota->priority = read_quantity(in);
    quota->starts_ms = read_within(in, LIMIT_TIME_MS);
    quota->ends_ms = read_within(in, LIMIT_TIME_MS);
    quota->cap = read_flag(in);
    quota->borrow = read_flag(in);
}

bool quota_table_decode(struct bytes value, struct quota_table *table, struct error *error)
{
    struct reader in = reader_of(value);
    *table = (struct quota_table){0};
    if (!read_format(&in, "quotas", error)) {
        return false;
    }
    table->evaluated_ms = read_within(&in, LIMIT_TIME_MS);
    table->count = read_enum(&in, 1, LIMIT_QUOTAS);
    for (uint32_t i = 0; i < table->count; i++) {
        read_quota(&in, &table->quotas[i]);
        bool is_out_of_order = i > 0 && table->quotas[i].priority > table->quotas[i - 1].priority;
        in.failed = in.failed || is_out_of_order;
    }
    return read_end(&in, "quotas", error);
}

/* ---- purchase limits ---- */

void purchase_limit_write(struct buffer *out, const struct purchase_limit *limit)
{
    write_bytes16(out, limit->key);
    write_bytes16(out, limit->sku);
    write_i64(out, limit->maximum);
    write_i64(out, limit->until_ms);
}

bool purchase_limit_next(struct reader *list, struct purchase_limit *limit)
{
    if (reader_left(list) == 0) {
        return false;
    }
    limit->key = read_bytes16(list);
    limit->sku = read_bytes16(list);
    limit->maximum = read_i64(list);
    limit->until_ms = read_i64(list);
    return !list->failed;
}

bool purchase_limit_check(const struct purchase_limit *limit, struct error *error)
{
    if (limit->key.len == 0 || limit->key.len > LIMIT_PURCHASE_KEY_BYTES ||
        !bytes_is_text(limit->key)) {
        return error_set(error, "key must be 1 to %d bytes of UTF-8 without NUL",
                         LIMIT_PURCHASE_KEY_BYTES);
    }
    if (limit->maximum < 1 || limit->maximum > LIMIT_QUANTITY) {
        return error_set(error, "maximum is %" PRId64 ": it must be 1 to %" PRId64, limit->maximum,
                         LIMIT_QUANTITY);
    }
    if (limit->until_ms < 1 || limit->until_ms > LIMIT_TIME_MS) {
        return error_set(error, "until is missing or outside the years 1970 to 9999: set the time "
                                "at which the limit ends");
    }
    return ledger_text_check("sku", limit->sku, error);
}

/*
 * Returns how many limits of the list apply to the SKU. If `sku` is empty, counts only the limits
 * without a SKU, which apply to every line of an order.
 */
static uint32_t count_limits_of(struct bytes list, struct bytes sku)
{
    struct reader in = reader_of(list);
    struct purchase_limit limit;
    uint32_t count = 0;
    while (purchase_limit_next(&in, &limit)) {
        count += limit.sku.len == 0 || bytes_equal(limit.sku, sku);
    }
    return count;
}

bool purchase_limits_check(struct bytes list, struct error *error)
{
    struct reader in = reader_of(list);
    struct purchase_limit limit;
    for (uint32_t i = 0; purchase_limit_next(&in, &limit); i++) {
        if (i == LIMIT_PURCHASE_LIMITS) {
            return error_set(error, "there are more than %d purchase_limits",
                             LIMIT_PURCHASE_LIMITS);
        }
        if (!purchase_limit_check(&limit, error)) {
            return error_wrap(error, "purchase_limits[%" PRIu32 "]", i);
        }
        if (count_limits_of(list, limit.sku) > LIMIT_PURCHASE_LIMITS_PER_SKU) {
            return error_set(error, "more than %d purchase_limits apply to one SKU",
                             LIMIT_PURCHASE_LIMITS_PER_SKU);
        }
    }
    return !in.failed || error_set(error, "purchase_limits is truncated");
}

void purchase_counter_encode(struct buffer *out, const struct purchase_counter *counter)
{
    write_u8(out, RECORD_FORMAT);
    write_i64(out, counter->units);
    write_i64(out, counter->purge_ms);
}

bool purchase_counter_decode(struct bytes value, struct purchase_counter *counter,
                             struct error *error)
{
    struct reader in = reader_of(value);
    if (!read_format(&in, "purchase counter", error)) {
        return false;
    }
    counter->units = read_quantity(&in);
    counter->purge_ms = read_time(&in);
    return read_end(&in, "purchase counter", error);
}

/* ---- pools ---- */

bool pool_from_list(struct bytes list, struct pool_record *pool, struct error *error)
{
    struct reader in = reader_of(list);
    pool->count = 0;
    if (list.len == 0 || list.len > sizeof pool->warehouses || list.len % sizeof(uint32_t) != 0) {
        return error_set(error, "warehouses must list 1 to %d warehouses", LIMIT_POOL_WAREHOUSES);
    }
    while (reader_left(&in) > 0) {
        uint32_t warehouse = ledger_warehouse(read_u32(&in));
        for (uint32_t i = 0; i < pool->count; i++) {
            if (pool->warehouses[i] == warehouse) {
                return error_set(error, "warehouses lists warehouse %" PRIu32 " twice", warehouse);
            }
        }
        pool->warehouses[pool->count++] = warehouse;
    }
    return true;
}

bool pool_record_decode(struct bytes value, struct pool_record *pool, struct error *error)
{
    struct reader in = reader_of(value);
    if (!read_format(&in, "pool", error)) {
        return false;
    }
    return pool_from_list(read_raw(&in, reader_left(&in)), pool, error) ||
           error_wrap(error, "damaged pool record");
}
