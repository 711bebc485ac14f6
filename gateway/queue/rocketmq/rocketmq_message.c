/*
 * rocketmq_message.c - RocketMQ's binary message formats. All integers are big-endian.
 *
 * A stored message has these fields, with sizes in bytes: size (4), magic (4), checksum (4), queue
 * id (4), flag (4), queue offset (8), physical offset (8), system flags (4), creation time (8),
 * producer address (8 or 20), storage time (8), broker address (8 or 20), redelivery count (4),
 * transaction offset (8), body (4 + n), topic (1 + n), properties (2 + n).
 */
#include "rocketmq_message.h"

#include <zlib.h>

/* Bits in a message's system flags. A compression kind of 0 also means zlib. */
#define COMPRESSED       0x1
#define BORN_HOST_IPV6   0x10
#define STORE_HOST_IPV6  0x20
#define COMPRESSION_KIND 0x700
#define KIND_ZLIB        0x300
#define MAX_BODY_BYTES   (4u << 20) /* maximum size of a decompressed body */

struct reader {
    struct bytes rest;
    bool is_truncated;
};

/* Consumes `len` bytes. If fewer are left, sets is_truncated and returns empty bytes. */
static struct bytes take(struct reader *reader, size_t len)
{
    static const uint8_t none[8] = {0};
    if (reader->rest.len < len) {
        reader->is_truncated = true;
        return bytes_of(none, 0);
    }
    struct bytes taken = bytes_of(reader->rest.data, len);
    reader->rest = bytes_of(reader->rest.data + len, reader->rest.len - len);
    return taken;
}

static uint64_t take_number(struct reader *reader, size_t len)
{
    struct bytes bytes = take(reader, len);
    uint64_t value = 0;
    for (size_t i = 0; i < bytes.len; i++) {
        value = value << 8 | bytes.data[i];
    }
    return value;
}

/* Appends the body to `body`, and decompresses it if it uses zlib. Any other body is copied
 * unchanged. A body with another kind of compression is therefore rejected later as unreadable. */
static void decompress_body(struct bytes packed, uint32_t flags, struct buffer *body)
{
    uint32_t kind = flags & COMPRESSION_KIND;
    struct buffer scratch = {0};
    uLongf len = MAX_BODY_BYTES;
    if ((flags & COMPRESSED) != 0 && (kind == 0 || kind == KIND_ZLIB) &&
        uncompress(buffer_reserve(&scratch, len), &len, packed.data, packed.len) == Z_OK) {
        buffer_append(body, scratch.data, len);
    } else {
        buffer_append_bytes(body, packed);
    }
    buffer_free(&scratch);
}

bool rocketmq_message_decode(struct bytes *rest, struct rocketmq_stored *stored,
                             struct error *error)
{
    struct reader outer = {.rest = *rest};
    uint64_t size = take_number(&outer, 4);
    /* `size` includes the 4 bytes of the size field, so a value below 4 is invalid. In that case,
     * request SIZE_MAX bytes to make `take` fail. */
    struct reader reader = {.rest = take(&outer, size >= 4 ? size - 4 : SIZE_MAX)};
    take(&reader, 4 + 4 + 4 + 4); /* magic, checksum, queue id, flag */
    int64_t offset = (int64_t)take_number(&reader, 8);
    take(&reader, 8); /* physical offset */
    uint32_t flags = (uint32_t)take_number(&reader, 4);
    take(&reader, 8 + ((flags & BORN_HOST_IPV6) != 0 ? 20 : 8)); /* creation time, producer */
    uint64_t stored_at_ms = take_number(&reader, 8);
    take(&reader, (flags & STORE_HOST_IPV6) != 0 ? 20 : 8); /* broker address */
    take(&reader, 4 + 8); /* redelivery count, transaction offset */
    struct bytes body = take(&reader, take_number(&reader, 4));
    struct bytes topic = take(&reader, take_number(&reader, 1));
    struct bytes properties = take(&reader, take_number(&reader, 2));
    /* An offset of INT64_MAX is refused because callers add 1 to it. */
    if (outer.is_truncated || reader.is_truncated || offset < 0 || offset == INT64_MAX) {
        return error_set(error, "received a malformed message from RocketMQ");
    }
    *stored = (struct rocketmq_stored){
        .offset = offset, .stored_at_ms = stored_at_ms, .topic = topic, .properties = properties};
    decompress_body(body, flags, &stored->body);
    *rest = outer.rest;
    return true;
}

/* ---- properties ---- */

/* The bytes that follow a property's name and its value. */
#define NAME_END  "\1"
#define VALUE_END "\2"

struct bytes rocketmq_property(struct bytes properties, const char *name)
{
    struct bytes wanted = bytes_of_string(name);
    while (properties.len > 0) {
        const uint8_t *end = memchr(properties.data, VALUE_END[0], properties.len);
        size_t len = end != NULL ? (size_t)(end - properties.data) : properties.len;
        const uint8_t *separator = memchr(properties.data, NAME_END[0], len);
        size_t name_len = separator != NULL ? (size_t)(separator - properties.data) : len;
        if (separator != NULL && bytes_equal(bytes_of(properties.data, name_len), wanted)) {
            return bytes_of(separator + 1, len - name_len - 1);
        }
        size_t skip_len = end != NULL ? len + 1 : len;
        properties = bytes_of(properties.data + skip_len, properties.len - skip_len);
    }
    return (struct bytes){0};
}

void rocketmq_property_add(struct buffer *properties, const char *name, struct bytes value)
{
    buffer_append(properties, name, strlen(name));
    buffer_append(properties, NAME_END, 1);
    for (size_t i = 0; i < value.len; i++) {
        if (value.data[i] != NAME_END[0] && value.data[i] != VALUE_END[0]) {
            buffer_append(properties, &value.data[i], 1);
        }
    }
    buffer_append(properties, VALUE_END, 1);
}

/* ---- batches ---- */

static void put_number(struct buffer *buffer, uint64_t value, int len)
{
    for (int i = len - 1; i >= 0; i--) {
        uint8_t byte = (uint8_t)(value >> (8 * i));
        buffer_append(buffer, &byte, 1);
    }
}

/* A message in a batch has these fields: size (4), magic (4), checksum (4), flag (4), body (4 + n),
 * properties (2 + n). */
void rocketmq_message_add(struct buffer *batch, struct bytes body, struct bytes properties)
{
    put_number(batch, 4 + 4 + 4 + 4 + 4 + body.len + 2 + properties.len, 4);
    put_number(batch, 0, 4); /* the broker sets magic, checksum and flag */
    put_number(batch, 0, 4);
    put_number(batch, 0, 4);
    put_number(batch, body.len, 4);
    buffer_append_bytes(batch, body);
    put_number(batch, properties.len, 2);
    buffer_append_bytes(batch, properties);
}
