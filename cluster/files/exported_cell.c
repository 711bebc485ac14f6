/* exported_cell.c - writes and parses the column `exported`. See exported_cell.h. */
#include "exported_cell.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/json_text.h"
#include "base/limits.h"

/* Far above any quantity or time, and low enough that sums cannot overflow. */
#define NUMBER_MAX (INT64_C(1) << 53)

static void append_text(struct buffer *out, const char *prefix, struct bytes text)
{
    if (text.len > 0) {
        buffer_append_bytes(out, bytes_of_string(prefix));
    }
    for (size_t i = 0; i < text.len; i++) {
        uint8_t byte = text.data[i];
        if (byte < 0x80 && (isalnum(byte) || byte == '-' || byte == '_' || byte == '.')) {
            buffer_append(out, &byte, 1);
        } else {
            buffer_printf(out, "%%%02X", byte);
        }
    }
}

void exported_cell_append(struct buffer *out, const struct exported_cell *cell)
{
    append_text(out, "sku=", cell->sku);
    append_text(out, "&lot=", cell->lot);
    append_text(out, "&name=", cell->name);
#define X(key)                                                                                     \
    if (cell->key != 0) {                                                                          \
        buffer_append_bytes(out, BYTES_LITERAL("&" #key "="));                                     \
        json_append_int(out, cell->key);                                                           \
    }
    EXPORTED_NUMBERS(X)
#undef X
    if (cell->has_available) {
        buffer_append_bytes(out, BYTES_LITERAL("&available="));
        json_append_int(out, cell->available);
    }
}

static bool parse_text(struct bytes value, struct buffer *texts, struct bytes *text)
{
    size_t start = texts->len;
    for (size_t i = 0; i < value.len; i++) {
        uint8_t byte = value.data[i];
        if (byte == '%') {
            if (i + 2 >= value.len || !isxdigit(value.data[i + 1]) ||
                !isxdigit(value.data[i + 2])) {
                return false;
            }
            const char digits[] = {(char)value.data[i + 1], (char)value.data[i + 2], '\0'};
            byte = (uint8_t)strtoul(digits, NULL, 16);
            i += 2;
        }
        buffer_append(texts, &byte, 1);
    }
    struct bytes decoded = bytes_of(texts->data + start, texts->len - start);
    if (decoded.len == 0 || decoded.len > LIMIT_ID_BYTES || !bytes_is_text(decoded)) {
        return false;
    }
    *text = decoded;
    return true;
}

static bool parse_number(struct bytes value, int64_t *number)
{
    size_t first = value.len > 0 && value.data[0] == '-' ? 1 : 0;
    int64_t magnitude = 0;
    for (size_t i = first; i < value.len; i++) {
        if (value.data[i] < '0' || value.data[i] > '9' || magnitude > NUMBER_MAX / 10) {
            return false;
        }
        magnitude = magnitude * 10 + (value.data[i] - '0');
    }
    *number = first == 1 ? -magnitude : magnitude;
    return value.len > first;
}

static bool parse_pair(struct bytes key, struct bytes value, struct buffer *texts,
                       struct exported_cell *cell)
{
    if (bytes_equal(key, BYTES_LITERAL("sku"))) {
        return parse_text(value, texts, &cell->sku);
    }
#define X(name)                                                                                    \
    if (bytes_equal(key, BYTES_LITERAL(#name))) {                                                  \
        return parse_number(value, &cell->name);                                                   \
    }
    EXPORTED_NUMBERS(X)
#undef X
    if (bytes_equal(key, BYTES_LITERAL("available"))) {
        cell->has_available = true;
        return parse_number(value, &cell->available);
    }
    if (bytes_equal(key, BYTES_LITERAL("lot"))) {
        return parse_text(value, texts, &cell->lot);
    }
    return !bytes_equal(key, BYTES_LITERAL("name")) || parse_text(value, texts, &cell->name);
}

bool exported_cell_parse(struct bytes text, struct buffer *texts, struct exported_cell *cell)
{
    *cell = (struct exported_cell){.warehouse = 0};
    buffer_clear(texts);
    buffer_reserve(texts, text.len); /* so that the earlier texts do not move */
    for (size_t at = 0; at < text.len;) {
        const uint8_t *pair = text.data + at;
        const uint8_t *end = memchr(pair, '&', text.len - at);
        size_t len = end != NULL ? (size_t)(end - pair) : text.len - at;
        const uint8_t *equals = memchr(pair, '=', len);
        size_t key_len = equals != NULL ? (size_t)(equals - pair) : 0;
        if (key_len == 0 || !parse_pair(bytes_of(pair, key_len),
                                        bytes_of(equals + 1, len - key_len - 1), texts, cell)) {
            return false;
        }
        at += len + 1;
    }
    return cell->sku.len > 0;
}
