/*
 * json_text.c - JSON string escaping. Most strings need none and are copied in one piece.
 *
 * Invisible characters (character_is_hidden) are escaped even if JSON allows them. The output goes
 * to terminals and line-based logs, where such characters could move the cursor, end a line or
 * reverse its direction. A JSON parser still gets the original text.
 */
#include "base/json_text.h"

#include <assert.h>
#include <stdio.h>

#define ESCAPE_BYTES 6 /* \u001f */

/* Returns the length of the first character if it needs no escaping, and 0 otherwise. */
static size_t plain_character_len(struct bytes text)
{
    uint8_t c = text.data[0];
    if (c < 0x80) {
        bool is_control = c < 0x20 || c == 0x7f;
        return is_control || c == '"' || c == '\\' ? 0 : 1;
    }
    size_t len;
    uint32_t character = bytes_character(text, &len);
    return len > 1 && !character_is_hidden(character) ? len : 0;
}

/* Returns the length of the longest prefix that needs no escaping. */
static size_t plain_len(struct bytes text)
{
    size_t len = 0;
    while (len < text.len) {
        size_t character = plain_character_len(bytes_of(text.data + len, text.len - len));
        if (character == 0) {
            break;
        }
        len += character;
    }
    return len;
}

/* Returns the escape sequence for the first character, and stores that character's length in
 * *len. */
static struct bytes escape_of(struct bytes text, size_t *len, char scratch[ESCAPE_BYTES + 1])
{
    /* The character after the backslash, for the characters that have a short escape sequence. */
    static const char short_escapes[0x80] = {['\b'] = 'b', ['\f'] = 'f', ['\n'] = 'n', ['\r'] = 'r',
                                             ['\t'] = 't', ['"'] = '"',  ['\\'] = '\\'};
    uint32_t character = bytes_character(text, len);
    char short_escape = character < 0x80 ? short_escapes[character] : 0;
    if (*len == 1 && text.data[0] >= 0x80) {
        return BYTES_LITERAL("\xef\xbf\xbd"); /* U+FFFD replaces invalid UTF-8 */
    }
    if (short_escape == 0) {
        return bytes_of(scratch, (size_t)snprintf(scratch, ESCAPE_BYTES + 1, "\\u%04x",
                                                  (unsigned)character & 0xffff));
    }
    scratch[0] = '\\';
    scratch[1] = short_escape;
    return bytes_of(scratch, 2);
}

/* Consumes and returns the next piece of output: either a run of plain characters or one escape
 * sequence. */
static struct bytes take_piece(struct bytes *text, char scratch[ESCAPE_BYTES + 1])
{
    size_t taken = plain_len(*text);
    struct bytes piece = bytes_of(text->data, taken);
    if (taken == 0) {
        piece = escape_of(*text, &taken, scratch);
    }
    *text = bytes_of(text->data + taken, text->len - taken);
    return piece;
}

void json_append_text(struct buffer *out, struct bytes text)
{
    char scratch[ESCAPE_BYTES + 1];
    buffer_reserve(out, text.len + 2); /* enough unless something must be escaped */
    out->data[out->len++] = '"';
    while (text.len > 0) {
        buffer_append_bytes(out, take_piece(&text, scratch));
    }
    buffer_append(out, "\"", 1);
}

size_t json_write_text(char *out, size_t size, struct bytes *text)
{
    char scratch[ESCAPE_BYTES + 1];
    assert(size >= 2);
    size_t len = 1;
    out[0] = '"';
    while (text->len > 0) {
        struct bytes rest = *text;
        struct bytes piece = take_piece(&rest, scratch);
        /* One byte is kept for the closing quote. */
        size_t left = size - 1 - len;
        if (piece.len > left) {
            /* Only part of this piece fits. Plain text, which points into the input, is cut at a
             * character boundary. An escape sequence cannot be cut, so it is left out. */
            bool is_plain = piece.data == text->data;
            size_t fits = is_plain ? (size_t)bytes_shown_len(piece, left) : 0;
            memcpy(out + len, piece.data, fits);
            len += fits;
            *text = bytes_of(text->data + fits, text->len - fits);
            break;
        }
        memcpy(out + len, piece.data, piece.len);
        len += piece.len;
        *text = rest;
    }
    out[len] = '"';
    return len + 1;
}

void json_append_uint(struct buffer *out, uint64_t value)
{
    size_t len = 1;
    for (uint64_t rest = value; rest >= 10; rest /= 10) {
        len++;
    }
    uint8_t *at = buffer_reserve(out, len) + len;
    out->len += len;
    for (; value >= 10; value /= 10) {
        *--at = (uint8_t)('0' + value % 10);
    }
    at[-1] = (uint8_t)('0' + value);
}

void json_append_int(struct buffer *out, int64_t value)
{
    if (value < 0) {
        buffer_append(out, "-", 1);
    }
    json_append_uint(out, value < 0 ? 0 - (uint64_t)value : (uint64_t)value);
}
