/*
 * purge_row.h - the value stored in an order's purge row, which is the index record that schedules
 * the order's deletion. This format is used if the order was last saved at ledger version 4 or
 * later.
 *
 * The value summarizes the order, so that the order can be purged without being read. Reading an
 * order months after its last write would take a random disk read.
 *
 *   format u8 (2), hash of the order 2 x u64, size of the order record u32
 *
 * All other purge rows have a constant placeholder value, ledger_row_mark.
 */
#ifndef LEDGER_RECORDS_PURGE_ROW_H
#define LEDGER_RECORDS_PURGE_ROW_H

#include "base/codec.h"
#include "base/hash.h"

#define ORDER_SUMMARY_FORMAT 2

struct order_summary {
    struct hash128 hash;
    uint32_t bytes;
};

static inline void order_summary_encode(struct buffer *out, struct order_summary summary)
{
    write_u8(out, ORDER_SUMMARY_FORMAT);
    write_u64(out, summary.hash.low);
    write_u64(out, summary.hash.high);
    write_u32(out, summary.bytes);
}

/* Returns false if the value is not a summary. */
static inline bool order_summary_decode(struct bytes value, struct order_summary *summary)
{
    struct reader in = reader_of(value);
    uint8_t format = read_u8(&in);
    summary->hash.low = read_u64(&in);
    summary->hash.high = read_u64(&in);
    summary->bytes = read_u32(&in);
    return format == ORDER_SUMMARY_FORMAT && reader_finished(&in);
}

#endif
