/*
 * grpc_framing.c - gRPC's wire format: messages prefixed with a flag and a length, timeouts, and
 * percent-encoding.
 *
 * The reader allocates nothing until it has checked the announced length against the limit. Its
 * invariant is body.len <= announced_bytes <= the limit. enum grpc_progress lists the possible
 * input errors.
 */
#include "grpc_framing.h"

#include <assert.h>
#include <stdio.h>
#include <strings.h>

#include "base/hex.h"

/* The maximum memory reserved for a message before its data arrives. A peer could announce a large
 * message and never send it. */
#define FIRST_RESERVE_BYTES (16u << 10)
/* A timeout has at most eight digits. */
#define MAX_TIMEOUT_VALUE 99999999

static uint32_t prefix_length(const uint8_t prefix[GRPC_PREFIX_BYTES])
{
    return (uint32_t)prefix[1] << 24 | (uint32_t)prefix[2] << 16 | (uint32_t)prefix[3] << 8 |
           (uint32_t)prefix[4];
}

enum grpc_progress grpc_message_reader_feed(struct grpc_message_reader *reader, struct bytes data,
                                            size_t limit_bytes)
{
    size_t used = 0;
    if (reader->prefix_bytes < GRPC_PREFIX_BYTES) {
        size_t missing = (size_t)(GRPC_PREFIX_BYTES - reader->prefix_bytes);
        used = data.len < missing ? data.len : missing;
        if (used == 0) {
            return GRPC_MESSAGE_INCOMPLETE;
        }
        memcpy(reader->prefix + reader->prefix_bytes, data.data, used);
        reader->prefix_bytes = (uint8_t)(reader->prefix_bytes + used);
        /* The first byte is the compression flag, which must be 0 or 1. */
        if (reader->prefix[0] > 1) {
            return GRPC_MESSAGE_BAD_FLAG;
        }
        if (reader->prefix[0] == 1) {
            return GRPC_MESSAGE_COMPRESSED;
        }
        if (reader->prefix_bytes < GRPC_PREFIX_BYTES) {
            return GRPC_MESSAGE_INCOMPLETE;
        }
        reader->announced_bytes = prefix_length(reader->prefix);
        if (reader->announced_bytes > limit_bytes) {
            return GRPC_MESSAGE_TOO_LARGE;
        }
        size_t first = reader->announced_bytes;
        buffer_reserve(&reader->body, first < FIRST_RESERVE_BYTES ? first : FIRST_RESERVE_BYTES);
    }
    size_t left = data.len - used;
    size_t missing = reader->announced_bytes - reader->body.len;
    if (left > missing) {
        return GRPC_MESSAGE_EXTRA_DATA;
    }
    if (left > 0) {
        buffer_append(&reader->body, data.data + used, left);
    }
    return left == missing ? GRPC_MESSAGE_COMPLETE : GRPC_MESSAGE_INCOMPLETE;
}

void grpc_message_reader_reset(struct grpc_message_reader *reader)
{
    reader->announced_bytes = 0;
    reader->prefix_bytes = 0;
    buffer_clear(&reader->body);
}

bool grpc_begins_with_message(struct bytes data)
{
    /* Also return true if the compression flag (the first byte) is nonzero. The reader rejects such
     * a message without waiting for its body. */
    return data.len >= GRPC_PREFIX_BYTES &&
           (data.data[0] != 0 || data.len - GRPC_PREFIX_BYTES >= prefix_length(data.data));
}

bool grpc_timeout_parse(struct bytes text, uint64_t *timeout_ms)
{
    /* One to eight digits, and the unit. */
    if (text.len < 2 || text.len > 9) {
        return false;
    }
    uint64_t value = 0;
    for (size_t i = 0; i + 1 < text.len; i++) {
        if (text.data[i] < '0' || text.data[i] > '9') {
            return false;
        }
        value = value * 10 + (uint64_t)(text.data[i] - '0');
    }
    switch (text.data[text.len - 1]) {
    case 'H':
        *timeout_ms = value * 3600000;
        return true;
    case 'M':
        *timeout_ms = value * 60000;
        return true;
    case 'S':
        *timeout_ms = value * 1000;
        return true;
    case 'm':
        *timeout_ms = value;
        return true;
    case 'u':
        *timeout_ms = (value + 999) / 1000;
        return true;
    case 'n':
        *timeout_ms = (value + 999999) / 1000000;
        return true;
    default:
        return false;
    }
}

void grpc_timeout_format(uint64_t timeout_ms, char out[GRPC_TIMEOUT_TEXT_BYTES])
{
    static const struct {
        uint64_t ms;
        char unit;
    } units[] = {{1, 'm'}, {1000, 'S'}, {60000, 'M'}, {3600000, 'H'}};
    size_t at = 0;
    while (timeout_ms / units[at].ms > MAX_TIMEOUT_VALUE &&
           at + 1 < sizeof units / sizeof units[0]) {
        at++;
    }
    uint64_t value = timeout_ms / units[at].ms;
    if (value > MAX_TIMEOUT_VALUE) {
        value = MAX_TIMEOUT_VALUE;
    }
    /* Write the digits by hand, from last to first. This runs for every call, and printf would
     * take longer than building all the other headers. */
    size_t len = 1;
    for (uint64_t rest = value; rest >= 10; rest /= 10) {
        len++;
    }
    out[len + 1] = '\0';
    out[len] = units[at].unit;
    for (; len > 0; value /= 10) {
        out[--len] = (char)('0' + value % 10);
    }
}

void grpc_percent_encode(struct buffer *out, struct bytes text)
{
    static const char digits[] = "0123456789ABCDEF";
    uint8_t *at = buffer_reserve(out, 3 * text.len);
    for (size_t i = 0; i < text.len; i++) {
        uint8_t byte = text.data[i];
        if (byte >= 0x20 && byte <= 0x7e && byte != '%') {
            *at++ = byte;
            out->len += 1;
        } else {
            *at++ = '%';
            *at++ = (uint8_t)digits[byte >> 4];
            *at++ = (uint8_t)digits[byte & 15];
            out->len += 3;
        }
    }
}

void grpc_percent_decode(struct buffer *out, struct bytes text)
{
    uint8_t *at = buffer_reserve(out, text.len);
    for (size_t i = 0; i < text.len; i++) {
        if (text.data[i] == '%' && text.len - i > 2) {
            int high = hex_digit_value(text.data[i + 1]);
            int low = hex_digit_value(text.data[i + 2]);
            if (high >= 0 && low >= 0) {
                *at++ = (uint8_t)(high << 4 | low);
                out->len += 1;
                i += 2;
                continue;
            }
        }
        *at++ = text.data[i];
        out->len += 1;
    }
}

bool grpc_content_type_matches(struct bytes content_type)
{
    struct bytes base = BYTES_LITERAL("application/grpc");
    if (content_type.len < base.len ||
        strncasecmp((const char *)content_type.data, (const char *)base.data, base.len) != 0) {
        return false;
    }
    /* Reject application/grpc-web, which is a different protocol. */
    return content_type.len == base.len || content_type.data[base.len] == '+' ||
           content_type.data[base.len] == ';' || content_type.data[base.len] == ' ';
}

/* Examines the non-empty suffix after "application/grpc". Returns true if the suffix names no
 * format (it does not start with '+'), or is "+proto" with optional parameters. */
bool grpc_format_is_proto(struct bytes content_type)
{
    struct bytes format = BYTES_LITERAL("+proto");
    size_t base = sizeof "application/grpc" - 1;
    const char *at = (const char *)content_type.data + base;
    size_t len = content_type.len - base;
    return at[0] != '+' ||
           (len >= format.len && strncasecmp(at, (const char *)format.data, format.len) == 0 &&
            (len == format.len || strchr("; ", at[format.len]) != NULL));
}
