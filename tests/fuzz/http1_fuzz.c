/*
 * http1_fuzz.c - a server's side of HTTP/1.1: server_talk.h says what must hold.
 *
 * The first byte of an input says how large the pieces are.
 */
#include "http/http1_server_session.h"
#include "server_talk.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return -1;
    }
    server_talk(http1_server_session_new, "HTTP/1.1 ", bytes_of(data + 1, size - 1),
                data[0] % 64 + 1u);
    return 0;
}
