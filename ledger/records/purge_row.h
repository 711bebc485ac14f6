/*
 * purge_row.h - the purge row of an order that was last saved at ledger version 4. It summarizes
 * the order, so that purging does not read it: months later, that would be a random read from disk.
 *
 *   2 u8, the order's hash 2 x u64, the size of its record u32
 *
 * All other purge rows have the value ledger_row_mark.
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

/* False if the value is not a summary. */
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
