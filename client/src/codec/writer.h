/*
 * writer.h - writes protobuf fields (protobuf.dev, "Encoding"), up to the size limit of a request.
 * In every function, the parameter `number` is the protobuf field number.
 */
#ifndef CLIENT_WRITER_H
#define CLIENT_WRITER_H

#include "base/error.h"
#include "base/limits.h"
#include "holdfast/holdfast.h"
#include "holdfast/requests.h"
#include "rpc/protobuf_wire.h"

/* The maximum size of a request. A retry may append the 3-byte field `resent`, and must then still
 * fit in LIMIT_MESSAGE_BYTES. */
#define ENCODE_MAX_BYTES (LIMIT_MESSAGE_BYTES - 3)

/* A message being encoded. Input strings may have any length, so bytes beyond the size limit are
 * counted in `size` but not written. */
struct message {
    struct buffer *out;
    size_t size;
};

static inline void put(struct message *message, const void *data, size_t len)
{
    message->size += len;
    if (message->size <= ENCODE_MAX_BYTES) {
        buffer_append(message->out, data, len);
    }
}

/* Writes a field's tag, followed by a varint that is either the field's value or its length. */
static inline void put_head(struct message *message, uint32_t number, uint32_t type, uint64_t value)
{
    uint8_t head[2 * VARINT_BYTES];
    size_t len = write_varint(head, number << 3 | type);
    put(message, head, len + write_varint(head + len, value));
}

/* Writes an integer field, unless it has the default value 0. put_text likewise omits an empty
 * string, whereas put_any_text writes it. */
static inline void put_number(struct message *message, uint32_t number, uint64_t value)
{
    if (value != 0) {
        put_head(message, number, WIRE_VARINT, value);
    }
}

static inline void put_any_text(struct message *message, uint32_t number, const char *text)
{
    size_t len = strlen(text);
    put_head(message, number, WIRE_BYTES, len);
    put(message, text, len);
}

static inline void put_text(struct message *message, uint32_t number, const char *text)
{
    if (text != NULL && *text != '\0') {
        put_any_text(message, number, text);
    }
}

/* Begins a nested message (a "part"), and returns the offset to pass to end_part. Reserves one byte
 * for the length, which is usually enough. end_part moves the contents if the length needs more. */
static inline size_t begin_part(struct message *message, uint32_t number)
{
    put_head(message, number, WIRE_BYTES, 0);
    return message->size;
}

/* Ends a nested message by writing its length before its contents. The length is a varint, which
 * holds 7 bits per byte. begin_part reserved one byte for it, so contents of 128 bytes or more are
 * first moved to make space. */
static inline void end_part(struct message *message, size_t start_offset)
{
    size_t len = message->size - start_offset;
    size_t extra_bytes = 0;
    for (size_t rest = len >> 7; rest != 0; rest >>= 7) {
        extra_bytes++;
    }
    message->size += extra_bytes;
    if (message->size > ENCODE_MAX_BYTES) {
        return;
    }
    buffer_reserve(message->out, extra_bytes);
    uint8_t *at = message->out->data + message->out->len - len; /* the start of the contents */
    memmove(at + extra_bytes, at, len);
    message->out->len += extra_bytes;
    uint8_t *varint = at - 1; /* the byte that begin_part reserved */
    for (size_t i = 0; i < extra_bytes; i++) {
        /* The low 7 bits come first. The high bit means that another byte follows. */
        varint[i] = (uint8_t)(len | 0x80);
        len >>= 7;
    }
    varint[extra_bytes] = (uint8_t)len;
}

/* Writes a Timestamp or a Duration. Both have the fields seconds (1) and nanos (2). The seconds are
 * rounded down, so that nanos is never negative: -1 ms becomes -1 s plus 999,000,000 ns. */
static inline void put_time(struct message *message, uint32_t number, int64_t ms)
{
    int64_t seconds = ms / 1000;
    if (ms % 1000 < 0) {
        seconds--;
    }
    size_t start_offset = begin_part(message, number);
    put_number(message, 1, (uint64_t)seconds);
    put_number(message, 2, (uint64_t)((ms - seconds * 1000) * 1000000));
    end_part(message, start_offset);
}

static inline void put_lines(struct message *message, uint32_t number, const hf_line *lines,
                             size_t count)
{
    for (size_t i = 0; i < count && message->size <= ENCODE_MAX_BYTES; i++) {
        size_t start_offset = begin_part(message, number);
        put_text(message, 1, lines[i].sku);
        put_number(message, 2, lines[i].warehouse);
        put_number(message, 3, (uint64_t)lines[i].quantity);
        end_part(message, start_offset);
    }
}

/* Writes a repeated field with one tag for each value, which protobuf calls "unpacked". Unlike
 * put_number, it also writes zeros. */
static inline void put_u32s(struct message *message, uint32_t number, const uint32_t *values,
                            size_t count)
{
    for (size_t i = 0; i < count; i++) {
        put_head(message, number, WIRE_VARINT, values[i]);
    }
}

static inline void put_purchase_limits(struct message *message, uint32_t number,
                                       const hf_purchase_limit *limits, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        size_t start_offset = begin_part(message, number);
        put_text(message, 1, limits[i].key);
        put_number(message, 2, (uint64_t)limits[i].maximum);
        if (limits[i].until_ms != 0) {
            put_time(message, 3, limits[i].until_ms);
        }
        put_text(message, 4, limits[i].sku);
        end_part(message, start_offset);
    }
}

static inline void put_named_lots(struct message *message, uint32_t number,
                                  const hf_named_lot *lots, size_t count)
{
    for (size_t i = 0; i < count && message->size <= ENCODE_MAX_BYTES; i++) {
        size_t start_offset = begin_part(message, number);
        put_text(message, 1, lots[i].lot);
        put_number(message, 2, (uint64_t)lots[i].quantity);
        put_text(message, 3, lots[i].sku);
        put_number(message, 4, lots[i].warehouse);
        put_text(message, 5, lots[i].expires);
        if (lots[i].expires_at_ms != 0) {
            put_time(message, 6, lots[i].expires_at_ms);
        }
        end_part(message, start_offset);
    }
}

/* Returns true if the message is within the size limit. Otherwise clears the buffer, sets `error`
 * and returns false. */
[[nodiscard]] static inline bool message_fits(struct message *message, struct error *error)
{
    if (message->size <= ENCODE_MAX_BYTES) {
        return true;
    }
    buffer_clear(message->out);
    return error_set(error,
                     "the request has %zu bytes; the maximum is %u. Split it into smaller requests",
                     message->size, ENCODE_MAX_BYTES);
}

#endif
