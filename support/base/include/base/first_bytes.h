/*
 * first_bytes.h - what a client speaks, told from the first bytes that it sends: ports get visitors
 * who mean another one. And the answer to those who speak what is not spoken here, in their own
 * protocol, so that their program shows it. Pure: bytes in, bytes out.
 *
 * Source: RFC 9113, section 3.4 (HTTP/2's preface); RFC 9112, section 3 (HTTP/1.1's request line);
 * RFC 8446, section 5.1 (TLS records).
 */
#ifndef BASE_FIRST_BYTES_H
#define BASE_FIRST_BYTES_H

#include "base/bytes.h"

enum first_bytes {
    FIRST_BYTES_TOO_FEW, /* to tell */
    FIRST_BYTES_HTTP2,
    FIRST_BYTES_HTTP1,
    FIRST_BYTES_TLS,
    FIRST_BYTES_OTHER,
};

enum first_bytes first_bytes_judge(struct bytes input);

/* Appends what tells the client the words (one line of ASCII, at most 1,000 bytes): to HTTP/1.1 a
 * response with status 505, to HTTP/2 a goodbye (GOAWAY) that takes no request. To others nothing:
 * they would not understand it. The connection is to be closed after it. */
void first_bytes_refuse(struct buffer *out, struct bytes input, const char *words);

#endif
