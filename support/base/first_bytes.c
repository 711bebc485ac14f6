/* first_bytes.c - protocol detection and rejection messages (first_bytes.h). */
#include "base/first_bytes.h"

#include <assert.h>

#define TLS_HANDSHAKE 0x16
/* Longer than any HTTP/1.1 method name. */
#define METHOD_BYTES 20

static bool begins_with(struct bytes input, struct bytes prefix)
{
    return input.len >= prefix.len && memcmp(input.data, prefix.data, prefix.len) == 0;
}

enum first_bytes first_bytes_classify(struct bytes input)
{
    if (input.len > 0 && input.data[0] == TLS_HANDSHAKE) {
        return FIRST_BYTES_TLS;
    }
    /* The HTTP/2 connection preface begins with "PRI * HTTP/2.0". */
    if (begins_with(input, BYTES_LITERAL("PRI "))) {
        return FIRST_BYTES_HTTP2;
    }
    /* An HTTP/1.1 request begins with a method name in capital letters, followed by a space. */
    size_t letters = 0;
    while (letters < input.len && letters < METHOD_BYTES && input.data[letters] >= 'A' &&
           input.data[letters] <= 'Z') {
        letters++;
    }
    if (letters == input.len) {
        return FIRST_BYTES_TOO_FEW;
    }
    return letters > 0 && input.data[letters] == ' ' ? FIRST_BYTES_HTTP1 : FIRST_BYTES_OTHER;
}

/* Appends a 505 response. Its body is the message and a newline. A response to HEAD has no body. */
static void refuse_http1(struct buffer *out, struct bytes input, const char *message)
{
    buffer_printf(out,
                  "HTTP/1.1 505 HTTP Version Not Supported\r\n"
                  "content-type: text/plain\r\n"
                  "content-length: %zu\r\n"
                  "connection: close\r\n\r\n",
                  strlen(message) + 1);
    if (!begins_with(input, BYTES_LITERAL("HEAD "))) {
        buffer_printf(out, "%s\n", message);
    }
}

/* Appends an empty SETTINGS frame, which must come first, and a GOAWAY frame. The GOAWAY has the
 * last stream id 0, the code PROTOCOL_ERROR, and the message as its debug data. */
static void refuse_http2(struct buffer *out, const char *message)
{
    enum { FRAME_SETTINGS = 4, FRAME_GOAWAY = 7, PROTOCOL_ERROR = 1 };
    /* A frame header has the payload length (3 bytes), the type, the flags and the stream id (4
     * bytes). */
    static const uint8_t settings[] = {0, 0, 0, FRAME_SETTINGS, 0, 0, 0, 0, 0};
    /* The payload starts with the last stream id and the error code, 4 bytes each. */
    static const uint8_t payload[] = {0, 0, 0, 0, 0, 0, 0, PROTOCOL_ERROR};
    size_t len = sizeof payload + strlen(message);
    const uint8_t goaway[] = {0, (uint8_t)(len >> 8), (uint8_t)len, FRAME_GOAWAY, 0, 0, 0, 0, 0};
    buffer_append(out, settings, sizeof settings);
    buffer_append(out, goaway, sizeof goaway);
    buffer_append(out, payload, sizeof payload);
    buffer_append(out, message, strlen(message));
}

void first_bytes_refuse(struct buffer *out, struct bytes input, const char *message)
{
    assert(strlen(message) <= 1000);
    switch (first_bytes_classify(input)) {
    case FIRST_BYTES_HTTP1:
        refuse_http1(out, input, message);
        return;
    case FIRST_BYTES_HTTP2:
        refuse_http2(out, message);
        return;
    case FIRST_BYTES_TOO_FEW:
    case FIRST_BYTES_TLS:
    case FIRST_BYTES_OTHER:
        return;
    }
}
