/*
 * first_bytes.h - detects a client's protocol from the first bytes that it sends. If a client has
 * connected to the wrong port, this module can build an error in the client's own protocol, so that
 * the client displays it. It does no I/O.
 *
 * Sources: RFC 9113, section 3.4 (the HTTP/2 preface); RFC 9112, section 3 (the HTTP/1.1 request
 * line); RFC 8446, section 5.1 (TLS records).
 */
#ifndef BASE_FIRST_BYTES_H
#define BASE_FIRST_BYTES_H

#include "base/bytes.h"

enum first_bytes {
    FIRST_BYTES_TOO_FEW, /* more bytes are needed to decide */
    FIRST_BYTES_HTTP2,
    FIRST_BYTES_HTTP1,
    FIRST_BYTES_TLS,
    FIRST_BYTES_OTHER,
};

enum first_bytes first_bytes_classify(struct bytes input);

/* Appends a rejection that contains `message`, which is one line of ASCII of at most 1,000 bytes.
 * An HTTP/1.1 client gets status 505, and an HTTP/2 client gets a GOAWAY that accepts no streams.
 * Nothing is appended for other protocols. The caller then closes the connection. */
void first_bytes_refuse(struct buffer *out, struct bytes input, const char *message);

#endif
