/*
 * json_text.h - writes JSON strings and integers (RFC 8259, sections 6 and 7).
 *
 * Input is expected to be UTF-8. An invalid byte becomes U+FFFD, so the output is always valid.
 */
#ifndef BASE_JSON_TEXT_H
#define BASE_JSON_TEXT_H

#include "base/bytes.h"

/* Appends the text as a quoted and escaped JSON string. */
void json_append_text(struct buffer *out, struct bytes text);
void json_append_uint(struct buffer *out, uint64_t value);
void json_append_int(struct buffer *out, int64_t value);

/* Writes a JSON string into a fixed buffer, truncating it at a character boundary if necessary.
 * `size` includes the quotes and must be at least 2. No NUL is written. Returns the number of bytes
 * written, and leaves the part that did not fit in *text. */
size_t json_write_text(char *out, size_t size, struct bytes *text);

#endif
