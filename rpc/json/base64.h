/* base64.h - base64 encoding and decoding (RFC 4648, sections 4 and 5). */
#ifndef RPC_JSON_BASE64_H
#define RPC_JSON_BASE64_H

#include "base/bytes.h"

/* Appends the encoding of `data`, in the standard alphabet and with padding. */
void base64_append(struct buffer *out, struct bytes data);

/* Appends the decoded bytes. Accepts the standard and URL-safe alphabets, with or without padding.
 * Returns false if the text is invalid. */
bool base64_decode(struct buffer *out, struct bytes text);

#endif
