/*
 * context.c - the hexadecimal codec for `traceparent`. Headers of later versions may have
 * additional fields, which are ignored. Version ff is invalid.
 */
#include "trace/context.h"

#include <ctype.h>
#include <string.h>

#include "base/hex.h"

/* Decodes `count` bytes. Returns false unless all digits are lowercase hexadecimal. */
static bool read_hex(const uint8_t *text, uint8_t *out, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        int high = hex_digit_value(text[2 * i]);
        int low = hex_digit_value(text[2 * i + 1]);
        if (high < 0 || low < 0 || isupper(text[2 * i]) || isupper(text[2 * i + 1])) {
            return false;
        }
        out[i] = (uint8_t)(high << 4 | low);
    }
    return true;
}

static void write_hex(const uint8_t *bytes, size_t count, char *out)
{
    static const char digits[] = "0123456789abcdef";
    for (size_t i = 0; i < count; i++) {
        out[2 * i] = digits[bytes[i] >> 4];
        out[2 * i + 1] = digits[bytes[i] & 15];
    }
}

static bool is_zero(const uint8_t *bytes, size_t count)
{
    static const uint8_t zeros[TRACE_ID_BYTES];
    return memcmp(bytes, zeros, count) == 0;
}

/* Offsets of the header's fields. */
enum { VERSION_AT = 0, TRACE_AT = 3, SPAN_AT = 36, FLAGS_AT = 53 };

bool trace_context_parse(struct bytes text, struct trace_context *context)
{
    uint8_t version;
    uint8_t flags;
    const uint8_t *at = text.data;
    if (text.len < TRACE_PARENT_BYTES || at[TRACE_AT - 1] != '-' || at[SPAN_AT - 1] != '-' ||
        at[FLAGS_AT - 1] != '-' || !read_hex(at + VERSION_AT, &version, 1) ||
        !read_hex(at + TRACE_AT, context->trace_id, TRACE_ID_BYTES) ||
        !read_hex(at + SPAN_AT, context->span_id, TRACE_SPAN_BYTES) ||
        !read_hex(at + FLAGS_AT, &flags, 1)) {
        return false;
    }
    context->is_sampled = (flags & 1) != 0;
    /* Only versions after 0 may have further fields. */
    bool has_valid_end =
        text.len == TRACE_PARENT_BYTES || (version > 0 && at[TRACE_PARENT_BYTES] == '-');
    return has_valid_end && version != 0xff && !is_zero(context->trace_id, TRACE_ID_BYTES) &&
           !is_zero(context->span_id, TRACE_SPAN_BYTES);
}

void trace_context_format(const struct trace_context *context, char out[TRACE_PARENT_BYTES + 1])
{
    static const uint8_t version = 0;
    write_hex(&version, 1, out + VERSION_AT);
    out[TRACE_AT - 1] = '-';
    write_hex(context->trace_id, TRACE_ID_BYTES, out + TRACE_AT);
    out[SPAN_AT - 1] = '-';
    write_hex(context->span_id, TRACE_SPAN_BYTES, out + SPAN_AT);
    out[FLAGS_AT - 1] = '-';
    memcpy(out + FLAGS_AT, context->is_sampled ? "01" : "00", 3);
}

void trace_id_format(const struct trace_context *context, char out[TRACE_ID_TEXT_BYTES + 1])
{
    write_hex(context->trace_id, TRACE_ID_BYTES, out);
    out[TRACE_ID_TEXT_BYTES] = '\0';
}
