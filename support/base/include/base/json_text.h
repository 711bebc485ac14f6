/*
 * json_text.h - texts and whole numbers in the form that JSON has for them (RFC 8259, sections 6
 * and 7): for everybody who writes some.
 *
 * Texts are UTF-8. A byte that is not becomes U+FFFD, so that what is written is always valid.
 */
#ifndef BASE_JSON_TEXT_H
#define BASE_JSON_TEXT_H

#include "base/bytes.h"

/* Appends the text, in its quotes. */
void json_append_text(struct buffer *out, struct bytes text);
void json_append_uint(struct buffer *out, uint64_t value);
void json_append_int(struct buffer *out, int64_t value);

/* The same where room is short: as many whole characters as `size` bytes hold, quotes included, and
 * no NUL. Returns how many bytes that were; `text` is what did not fit. `size` is 2 at least. */
size_t json_write_text(char *out, size_t size, struct bytes *text);

#endif
