/*
 * record_parts.h - helpers shared by the record codecs: the format byte, range-checked fields, and
 * the end-of-record check.
 *
 * It is safe to keep reading after a failure. The reader remembers the failure, and read_end
 * reports it.
 */
#ifndef LEDGER_RECORD_PARTS_H
#define LEDGER_RECORD_PARTS_H

#include "base/codec.h"
#include "base/error.h"
#include "base/limits.h"
#include "ledger/record.h"

#define RECORD_FORMAT 1 /* the first format of every record type */

/* Reads and returns the format byte. If the format is not between 1 and `newest`, sets `error`
 * and returns 0. `what` names the record type in the message. */
static inline uint8_t read_format_up_to(struct reader *in, const char *what, uint8_t newest,
                                        struct error *error)
{
    uint8_t format = read_u8(in);
    if (in->failed) {
        error_set(error, "damaged %s record: it is empty", what);
        return 0;
    }
    if (format > newest) {
        error_set(error,
                  "%s record was written by a newer release (format %u, supported: %d): upgrade "
                  "this node",
                  what, format, newest);
        return 0;
    }
    if (format == 0) {
        error_set(error, "damaged %s record: invalid format 0", what);
    }
    return format;
}

[[nodiscard]] static inline bool read_format(struct reader *in, const char *what,
                                             struct error *error)
{
    return read_format_up_to(in, what, RECORD_FORMAT, error) != 0;
}

[[nodiscard]] static inline bool read_end(const struct reader *in, const char *what,
                                          struct error *error)
{
    return reader_finished(in) ||
           error_set(error, "damaged %s record: it is truncated, too long or invalid", what);
}

static inline bool read_flag(struct reader *in)
{
    uint8_t value = read_u8(in);
    in->failed = in->failed || value > 1;
    return value == 1;
}

/* Reads a u8, and fails the reader unless it is between `first` and `last` inclusive. */
static inline uint8_t read_enum(struct reader *in, int first, int last)
{
    uint8_t value = read_u8(in);
    if (value < first || value > last) {
        in->failed = true;
        return (uint8_t)first;
    }
    return value;
}

/* Reads an i64, and fails the reader unless it is between 0 and `maximum` inclusive. */
static inline int64_t read_within(struct reader *in, int64_t maximum)
{
    int64_t value = read_i64(in);
    if (value < 0 || value > maximum) {
        in->failed = true;
        return 0;
    }
    return value;
}

static inline int64_t read_quantity(struct reader *in)
{
    return read_within(in, LIMIT_QUANTITY);
}

static inline int64_t read_time(struct reader *in)
{
    return read_within(in, LIMIT_DUE_MS);
}

/* Appends several i64 values with one test of the buffer's capacity. */
static inline void write_i64_array(struct buffer *out, const int64_t *values, size_t count)
{
    uint8_t *next = buffer_reserve(out, count * sizeof *values);
#pragma GCC unroll 8
    for (size_t i = 0; i < count; i++) {
        uint64_t little = htole64((uint64_t)values[i]);
        memcpy(next + i * sizeof little, &little, sizeof little);
    }
    out->len += count * sizeof *values;
}

static inline void write_row_link(struct buffer *out, struct row_link link)
{
    write_i64(out, link.index);
    write_u32(out, (uint32_t)link.sub);
}

/* Reads a link to a history row. A null link (index 0) fails the reader. */
static inline struct row_link read_row_link(struct reader *in)
{
    struct row_link link = {.index = read_within(in, INT64_MAX)};
    link.sub = read_u32(in);
    in->failed = in->failed || link.index == 0;
    return link;
}

#endif
