/*
 * sparse.h - a compact encoding of a record's int64_t members. Members that are 0 are omitted. A
 * table of struct sparse_number lists the members.
 *
 *   mask u32 (bit i: member i of the table is present), then each present value as a LEB128 varint
 *
 * Appending a member to a table leaves the bytes of existing records unchanged. Each record has
 * exactly one encoding, because the reader rejects a stored 0, a padded varint and an unknown bit.
 */
#ifndef LEDGER_SPARSE_H
#define LEDGER_SPARSE_H

#include <stddef.h>

#include "base/codec.h"

/* One member: its byte offset in the record's struct, and the range that the reader accepts. */
struct sparse_number {
    size_t offset;
    int64_t minimum;
    int64_t maximum;
};

#define SPARSE_COUNT(table) (sizeof(table) / sizeof((table)[0]))

enum { SPARSE_MAX_NUMBERS = 32, VARINT_MAX_BYTES = 10 };

/* Writes the nonzero members. It is inlined and unrolled because it runs for every history row. */
static inline void sparse_write(struct buffer *out, const void *record,
                                const struct sparse_number *table, size_t count)
{
    assert(count <= SPARSE_MAX_NUMBERS);
    uint32_t mask = 0;
    uint8_t *start = buffer_reserve(out, sizeof mask + count * VARINT_MAX_BYTES);
    uint8_t *next = start + sizeof mask;
#pragma GCC unroll 32
    for (size_t i = 0; i < count; i++) {
        uint64_t value;
        memcpy(&value, (const char *)record + table[i].offset, sizeof value);
        if (value != 0) {
            mask |= UINT32_C(1) << i;
            for (; value >= 0x80; value >>= 7) {
                *next++ = (uint8_t)(value | 0x80);
            }
            *next++ = (uint8_t)value;
        }
    }
    mask = htole32(mask);
    memcpy(start, &mask, sizeof mask);
    out->len += (size_t)(next - start);
}

static inline uint64_t read_nonzero_varint(struct reader *in)
{
    uint64_t value = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
        uint8_t byte = read_u8(in);
        value |= (uint64_t)(byte & 0x7f) << shift;
        if (byte < 0x80) {
            /* A last byte of 0 means a zero value or padding. The tenth byte can hold only bit
             * 63. */
            in->failed = in->failed || byte == 0 || (shift == 63 && byte > 1);
            return value;
        }
    }
    in->failed = true;
    return 0;
}

/* Reads the stored members into `record`, and leaves the others unchanged. */
static inline void sparse_read(struct reader *in, void *record, const struct sparse_number *table,
                               size_t count)
{
    uint64_t mask = read_u32(in);
    /* Reject a bit that has no member in the table. */
    in->failed = in->failed || mask >> count != 0;
    /* Visit the set bits from lowest to highest. Each iteration clears the lowest one. */
    for (; mask != 0 && !in->failed; mask &= mask - 1) {
        const struct sparse_number *number = &table[__builtin_ctzll(mask)];
        int64_t value = (int64_t)read_nonzero_varint(in);
        if (value < number->minimum || value > number->maximum) {
            in->failed = true;
            return;
        }
        memcpy((char *)record + number->offset, &value, sizeof value);
    }
}

#endif
