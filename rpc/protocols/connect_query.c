/*
 * connect_query.c - parses the query string of a Connect GET request. Unknown parameters are
 * ignored, as the protocol requires.
 */
#include "connect_query.h"

#include "base64.h"
#include "grpc_framing.h"

/* Returns the text before the next `end`, or all of it, and advances `text` past the delimiter. */
static struct bytes split_at(struct bytes *text, uint8_t end)
{
    size_t len = 0;
    while (len < text->len && text->data[len] != end) {
        len++;
    }
    struct bytes part = bytes_of(text->data, len);
    size_t taken = len < text->len ? len + 1 : len;
    *text = bytes_of(text->data + taken, text->len - taken);
    return part;
}

void connect_query_read(struct bytes query, struct connect_query *out)
{
    *out = (struct connect_query){0};
    while (query.len > 0) {
        /* Take one "key=value" pair. Splitting off the key leaves only the value. */
        struct bytes value = split_at(&query, '&');
        struct bytes key = split_at(&value, '=');
        if (bytes_equal(key, BYTES_LITERAL("connect"))) {
            out->is_connect = bytes_equal(value, BYTES_LITERAL("v1"));
        } else if (bytes_equal(key, BYTES_LITERAL("base64"))) {
            out->is_base64 = bytes_equal(value, BYTES_LITERAL("1"));
        } else if (bytes_equal(key, BYTES_LITERAL("encoding"))) {
            out->encoding = value;
        } else if (bytes_equal(key, BYTES_LITERAL("compression"))) {
            out->compression = value;
        } else if (bytes_equal(key, BYTES_LITERAL("message"))) {
            out->message = value;
        }
    }
}

bool connect_query_message(const struct connect_query *query, struct buffer *out)
{
    struct buffer with_spaces = {0};
    struct buffer decoded = {0};
    buffer_append_bytes(&with_spaces, query->message);
    for (size_t i = 0; i < with_spaces.len; i++) {
        if (with_spaces.data[i] == '+') {
            with_spaces.data[i] = ' '; /* in a query string, '+' stands for a space */
        }
    }
    /* Plain text is percent-decoded straight into `out`. Base64 text goes into `decoded` first,
     * and is then base64-decoded into `out`. */
    grpc_percent_decode(query->is_base64 ? &decoded : out, buffer_bytes(&with_spaces));
    bool ok = !query->is_base64 || base64_decode(out, buffer_bytes(&decoded));
    buffer_free(&with_spaces);
    buffer_free(&decoded);
    return ok;
}
