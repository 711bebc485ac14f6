/*
 * wire.c - writes to a socket. uv_try_write sends as much as possible without allocating, and
 * uv_write sends the rest from a second buffer.
 *
 * Invariant: `in_flight` is non-empty exactly while the writer is busy. After a socket error, the
 * owner must close the connection.
 */
#include "wire.h"

#include <assert.h>
#include <limits.h>

void wire_open(struct wire *wire, uv_stream_t *stream, void (*done)(struct wire *wire, int status))
{
    *wire = (struct wire){.stream = stream, .done = done};
    wire->request.data = wire;
}

static void on_written(uv_write_t *request, int status)
{
    struct wire *wire = request->data;
    wire->busy = false;
    buffer_clear(&wire->in_flight);
    if (status != UV_ECANCELED) {
        wire->done(wire, status);
    }
}

static uv_buf_t uv_buf_from(struct buffer *buffer, size_t from)
{
    assert(buffer->len - from <= UINT_MAX);
    return uv_buf_init((char *)buffer->data + from, (unsigned)(buffer->len - from));
}

int wire_write(struct wire *wire)
{
    assert(!wire->busy);
    if (wire->gathered.len == 0) {
        return 0;
    }
    uv_buf_t all = uv_buf_from(&wire->gathered, 0);
    int written = uv_try_write(wire->stream, &all, 1);
    if (written == UV_EAGAIN) {
        written = 0;
    }
    if (written < 0) {
        return written;
    }
    wire->submitted_bytes += wire->gathered.len;
    if ((size_t)written == wire->gathered.len) {
        buffer_clear(&wire->gathered);
        return 0;
    }
    /* libuv needs the unsent bytes to stay in place, so swap the buffers. The owner continues
     * with the empty one. */
    struct buffer spare = wire->in_flight;
    wire->in_flight = wire->gathered;
    wire->gathered = spare;
    uv_buf_t rest = uv_buf_from(&wire->in_flight, (size_t)written);
    int result = uv_write(&wire->request, wire->stream, &rest, 1, on_written);
    wire->busy = result == 0;
    return result;
}

uint64_t wire_progress(const struct wire *wire)
{
    return wire->submitted_bytes - uv_stream_get_write_queue_size(wire->stream);
}

void wire_release_buffers(struct wire *wire)
{
    assert(!wire->busy && wire->gathered.len == 0);
    buffer_free(&wire->gathered);
    buffer_free(&wire->in_flight);
}

void wire_free(struct wire *wire)
{
    assert(!wire->busy);
    buffer_free(&wire->gathered);
    buffer_free(&wire->in_flight);
}
