/*
 * codec.h - writes and reads fixed-width integers and length-prefixed bytes, with bounds checks.
 * All records, log entries and frames are built from these.
 *
 * Values are little-endian. Numbers in keys are big-endian, so that comparing keys byte by byte
 * sorts them numerically. ledger/records/key.c writes the big-endian numbers, and the _be functions
 * read them.
 *
 * Errors: a read past the end of the input sets the reader's `failed` flag, and all later reads
 * return zeros. Check the flag once at the end, or call reader_finished, which also rejects
 * leftover bytes.
 *
 * Everything is inline, because a record has about twenty numbers, and a function call for each
 * would cost more than the rest of the work.
 */
#ifndef BASE_CODEC_H
#define BASE_CODEC_H

#include <assert.h>
#include <endian.h>

#include "base/bytes.h"

/* ---- writing ---- */

/* Appends the low `width` bytes of the value. With a constant width, the copy compiles to one
 * move. */
static inline void write_little(struct buffer *out, uint64_t value, size_t width)
{
    uint64_t little = htole64(value);
    memcpy(buffer_reserve(out, width), &little, width);
    out->len += width;
}

static inline void write_u8(struct buffer *out, uint8_t value)
{
    write_little(out, value, 1);
}

static inline void write_u16(struct buffer *out, uint16_t value)
{
    write_little(out, value, 2);
}

static inline void write_u32(struct buffer *out, uint32_t value)
{
    write_little(out, value, 4);
}

static inline void write_u64(struct buffer *out, uint64_t value)
{
    write_little(out, value, 8);
}

static inline void write_i64(struct buffer *out, int64_t value)
{
    write_little(out, (uint64_t)value, 8);
}

/* These append a 16-bit or 32-bit length, followed by the bytes. They assert that the length
 * fits. */
static inline void write_bytes16(struct buffer *out, struct bytes value)
{
    assert(value.len <= UINT16_MAX);
    write_u16(out, (uint16_t)value.len);
    buffer_append_bytes(out, value);
}

static inline void write_bytes32(struct buffer *out, struct bytes value)
{
    assert(value.len <= UINT32_MAX);
    write_u32(out, (uint32_t)value.len);
    buffer_append_bytes(out, value);
}

/* ---- reading ---- */

struct reader {
    const uint8_t *next;
    const uint8_t *end;
    bool failed;
};

static inline struct reader reader_of(struct bytes input)
{
    return (struct reader){input.data, input.data + input.len, false};
}

static inline size_t reader_left(const struct reader *in)
{
    return in->failed ? 0 : (size_t)(in->end - in->next);
}

/* Returns true if the whole input has been read without a failure. */
static inline bool reader_finished(const struct reader *in)
{
    return !in->failed && in->next == in->end;
}

/* Returns the next `len` bytes as a view into the input. */
static inline struct bytes read_raw(struct reader *in, size_t len)
{
    if (in->failed || (size_t)(in->end - in->next) < len) {
        in->failed = true;
        return (struct bytes){NULL, 0};
    }
    struct bytes value = bytes_of(in->next, len);
    in->next += len;
    return value;
}

static inline uint64_t read_little(struct reader *in, size_t width)
{
    uint64_t value = 0;
    struct bytes raw = read_raw(in, width);
    if (raw.len != 0) {
        memcpy(&value, raw.data, width);
    }
    return le64toh(value);
}

static inline uint8_t read_u8(struct reader *in)
{
    return (uint8_t)read_little(in, 1);
}

static inline uint16_t read_u16(struct reader *in)
{
    return (uint16_t)read_little(in, 2);
}

static inline uint32_t read_u32(struct reader *in)
{
    return (uint32_t)read_little(in, 4);
}

static inline uint64_t read_u64(struct reader *in)
{
    return read_little(in, 8);
}

static inline int64_t read_i64(struct reader *in)
{
    return (int64_t)read_little(in, 8);
}

/* These read big-endian numbers. htole32 restores the bytes to their order in the input, and
 * be32toh then interprets them as big-endian. */
static inline uint32_t read_u32_be(struct reader *in)
{
    return be32toh(htole32(read_u32(in)));
}

static inline uint64_t read_u64_be(struct reader *in)
{
    return be64toh(htole64(read_u64(in)));
}

static inline struct bytes read_bytes16(struct reader *in)
{
    return read_raw(in, read_u16(in));
}

static inline struct bytes read_bytes32(struct reader *in)
{
    return read_raw(in, read_u32(in));
}

#endif
