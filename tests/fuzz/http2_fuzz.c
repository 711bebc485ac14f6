/*
 * http2_fuzz.c - a server's side of HTTP/2, with gRPC and JSON: server_talk.h says what must hold.
 *
 * The first byte of an input says how large the pieces are; what a client begins with in any case
 * is left out.
 */
#include "http/http2_server_session.h"
#include "server_talk.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return -1;
    }
    struct buffer said = {0};
    buffer_append_bytes(&said, BYTES_LITERAL("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
    buffer_append(&said, data + 1, size - 1);
    server_talk(http2_server_session_new, "", buffer_bytes(&said), data[0] % 64 + 1u);
    buffer_free(&said);
    return 0;
}
