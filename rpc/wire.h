/*
 * wire.h - buffered output to a socket. The owner collects bytes in `gathered`, and wire_write
 * sends them with one write. If the socket does not accept them all at once, the rest is written
 * asynchronously. `busy` is true until that write completes.
 */
#ifndef RPC_WIRE_H
#define RPC_WIRE_H

#include <stdint.h>
#include <uv.h>

#include "base/bytes.h"

struct wire {
    uv_stream_t *stream;
    struct buffer gathered;  /* the owner appends here, then calls wire_write */
    struct buffer in_flight; /* the buffer of the asynchronous write */
    uv_write_t request;
    bool busy;
    uint64_t submitted_bytes; /* total bytes passed to libuv */
    /* Called when an asynchronous write succeeds (status 0) or fails. Not called if closing the
     * handle cancelled the write. */
    void (*done)(struct wire *wire, int status);
};

void wire_open(struct wire *wire, uv_stream_t *stream, void (*done)(struct wire *wire, int status));
/* Writes the gathered bytes. Returns 0 or a libuv error code. Must not be called while busy. */
int wire_write(struct wire *wire);
/* Frees the buffers of an idle connection. Must not be called while busy. */
void wire_release_buffers(struct wire *wire);
/* Returns the total number of bytes that the socket has accepted, for detecting stalls. */
uint64_t wire_progress(const struct wire *wire);
/* Frees the buffers. Call it after the handle has been closed. */
void wire_free(struct wire *wire);

#endif
