/*
 * connection.c - sends and receives frames over a TCP socket, optionally through TLS
 * (connection_tls.c).
 *
 * Output: connection_send queues a frame. At the end of the event-loop iteration, connection_flush
 * writes the queued frames with writev and frees them. Any bytes that the kernel does not accept
 * immediately go into one uv_write, and later frames wait until it completes.
 *
 * Input: bytes accumulate in one buffer. Each complete frame is decoded from that buffer and passed
 * to on_frame.
 *
 * Invariants:
 * - queued_frames and queued_bytes stay within the send limits (LIMIT_PEER_SEND_*). If a new frame
 *   does not fit, it is the one dropped, so a partly written frame is never cut off.
 * - The receive buffer grows only to the size of one frame, at most limit_bytes, plus
 *   PEER_TLS_EXTRA_BYTES with TLS. It shrinks again after a large frame.
 * - No handler callback is invoked after `ended` is set, except for the on_end of connection_fail.
 *
 * A read error, a write error or an invalid frame ends the connection. The kernel detects an
 * unresponsive peer: it fails the connection if data or keepalive probes stay unacknowledged for
 * PEER_SILENCE_MS.
 */
#include "connection.h"

#include <assert.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "connection_tls.h"
#include "transport_private.h"

struct connection *connection_new(struct transport *transport,
                                  const struct connection_handler *handler, void *owner)
{
    struct connection *connection = memory_zalloc(sizeof *connection);
    connection->transport = transport;
    connection->handler = handler;
    connection->owner = owner;
    connection->limit_bytes = LIMIT_PEER_HELLO_BYTES;
    STAILQ_INIT(&connection->queue);
    int status = uv_tcp_init(transport->loop, &connection->tcp);
    assert(status == 0); /* cannot fail, because it does not open a socket yet */
    connection->tcp.data = connection;
    transport_ref(transport);
    return connection;
}

/* ---- closing ---- */

static void release_frames(struct connection *connection, size_t count)
{
    struct transport *transport = connection->transport;
    for (size_t i = 0; i < count; i++) {
        struct frame *frame = STAILQ_FIRST(&connection->queue);
        STAILQ_REMOVE_HEAD(&connection->queue, next);
        connection->queued_frames--;
        connection->queued_bytes -= frame->total_bytes;
        transport->statistics.queued_frames--;
        transport->statistics.queued_bytes -= frame->total_bytes;
        frame_free(frame);
    }
}

static void on_closed(uv_handle_t *handle)
{
    struct connection *connection = handle->data;
    struct transport *transport = connection->transport;
    /* libuv has completed all requests, so no write refers to the frames any longer. */
    release_frames(connection, connection->queued_frames);
    connection_tls_free(connection);
    buffer_free(&connection->received);
    free(connection);
    transport_unref(transport);
}

void connection_close(struct connection *connection)
{
    assert(!connection->ended);
    connection->ended = true;
    if (connection->dirty) {
        TAILQ_REMOVE(&connection->transport->dirty, connection, next_dirty);
        connection->dirty = false;
    }
    connection_tls_leave_queue(connection);
    uv_close((uv_handle_t *)&connection->tcp, on_closed);
}

void connection_fail(struct connection *connection, enum connection_end how, const char *reason)
{
    connection_close(connection);
    connection->handler->on_end(connection, how, reason);
}

/* ---- input ---- */

static size_t min_capacity(const struct connection *connection)
{
    return connection->limit_bytes < PEER_RECEIVE_BYTES ? connection->limit_bytes
                                                        : PEER_RECEIVE_BYTES;
}

static void set_capacity(struct buffer *buffer, size_t capacity)
{
    buffer->data = memory_realloc(buffer->data, capacity);
    buffer->capacity = capacity;
}

static void on_allocate(uv_handle_t *handle, size_t, uv_buf_t *out)
{
    struct connection *connection = handle->data;
    struct buffer *received = &connection->received;
    if (connection->tls != NULL) {
        *out = connection_tls_read_buffer(connection);
        return;
    }
    if (received->data == NULL) {
        set_capacity(received, min_capacity(connection));
    }
    assert(received->len < received->capacity);
    *out = uv_buf_init((char *)received->data + received->len,
                       (unsigned)(received->capacity - received->len));
}

/* Grows the receive buffer to hold a frame of `need_bytes`, or shrinks it after a large frame. */
static void fit_buffer(struct connection *connection, size_t need_bytes)
{
    struct buffer *received = &connection->received;
    size_t minimum = min_capacity(connection);
    size_t capacity = need_bytes > minimum ? need_bytes : minimum;
    if (connection->tls != NULL) {
        capacity += PEER_TLS_EXTRA_BYTES; /* a read may extend beyond the frame */
    }
    if (capacity > received->capacity) {
        set_capacity(received, capacity);
    } else if (received->len == 0 && received->capacity > LIMIT_PEER_RECEIVE_KEPT_BYTES) {
        set_capacity(received, minimum);
    }
}

/* Passes each complete frame to on_frame. Stores the number of bytes consumed in *consumed, and the
 * total size of the next frame, if known, in *need_bytes. Returns false if the connection has ended
 * or its input is being discarded. */
static bool dispatch_frames(struct connection *connection, size_t *consumed, size_t *need_bytes)
{
    struct error error;
    struct frame_content content;
    *consumed = 0;
    for (;;) {
        struct bytes rest =
            bytes_of(connection->received.data + *consumed, connection->received.len - *consumed);
        if (!frame_measure(rest, connection->limit_bytes, need_bytes, &error)) {
            if (connection->tls == NULL && connection->handler->on_other_protocol != NULL &&
                connection->handler->on_other_protocol(connection, rest)) {
                return false;
            }
            connection_fail(connection, CONNECTION_PROTOCOL_ERROR, error.text);
            return false;
        }
        /* The next frame is incomplete. A size of 0 means that even its prefix is incomplete. */
        if (*need_bytes == 0 || *need_bytes > rest.len) {
            return true;
        }
        if (!frame_decode(bytes_of(rest.data, *need_bytes), &content, &error)) {
            connection_fail(connection, CONNECTION_PROTOCOL_ERROR, error.text);
            return false;
        }
        *consumed += *need_bytes;
        connection->transport->statistics.bytes_received += *need_bytes;
        bool is_expected = connection->handler->on_frame(connection, &content, &error);
        if (connection->ended) {
            return false;
        }
        if (!is_expected) {
            connection_fail(connection, CONNECTION_PROTOCOL_ERROR, error.text);
            return false;
        }
    }
}

void connection_deliver_frames(struct connection *connection)
{
    struct buffer *received = &connection->received;
    size_t consumed;
    size_t need_bytes;
    if (!dispatch_frames(connection, &consumed, &need_bytes)) {
        return;
    }
    if (consumed > 0) {
        received->len -= consumed;
        memmove(received->data, received->data + consumed, received->len);
    }
    fit_buffer(connection, need_bytes);
}

static void on_read(uv_stream_t *stream, ssize_t count, const uv_buf_t *buffer)
{
    struct connection *connection = stream->data;
    if (connection->ended || count == 0) {
        return; /* a count of 0 means EAGAIN */
    }
    if (count == UV_EOF) {
        const char *reason = connection_tls_is_unanswered(connection)
                                 ? NO_ANSWER_IN_TLS
                                 : "the peer closed the connection";
        connection_fail(connection, CONNECTION_LOST, reason);
        return;
    }
    if (count < 0) {
        connection_fail(connection, CONNECTION_LOST, uv_strerror((int)count));
        return;
    }
    if (connection->discards_input) {
        return;
    }
    bool was_fresh = connection->fresh;
    connection->fresh = false;
    if (connection->tls != NULL) {
        connection_tls_receive(connection, bytes_of(buffer->base, (size_t)count));
        return;
    }
    connection->received.len += (size_t)count;
    /* The first bytes on an accepted connection decide whether it uses TLS. */
    if (was_fresh && connection_tls_accept(connection)) {
        return;
    }
    connection_deliver_frames(connection);
}

/* ---- output ---- */

void connection_send_final(struct connection *connection, struct bytes response)
{
    assert(!connection->ended && connection->queued_frames == 0);
    uv_buf_t part = uv_buf_init((char *)(uintptr_t)response.data, (unsigned)response.len);
    (void)uv_try_write((uv_stream_t *)&connection->tcp, &part, 1);
    connection->discards_input = true;
    buffer_clear(&connection->received);
}

void connection_schedule_flush(struct connection *connection)
{
    struct transport *transport = connection->transport;
    if (!connection->dirty) {
        TAILQ_INSERT_TAIL(&transport->dirty, connection, next_dirty);
        connection->dirty = true;
        transport_flush_soon(transport);
    }
}

bool connection_send(struct connection *connection, struct frame *frame)
{
    assert(!connection->ended);
    struct transport *transport = connection->transport;
    if (connection->queued_frames >= LIMIT_PEER_SEND_FRAMES ||
        frame->total_bytes > transport->send_bytes - connection->queued_bytes) {
        frame_free(frame);
        return false;
    }
    STAILQ_INSERT_TAIL(&connection->queue, frame, next);
    connection->queued_frames++;
    connection->queued_bytes += frame->total_bytes;
    transport->statistics.queued_frames++;
    transport->statistics.queued_bytes += frame->total_bytes;
    connection_schedule_flush(connection);
    return true;
}

/* The amount of output in one write. */
struct gathered {
    size_t frames;
    size_t parts;
    size_t bytes;
};

/* Fills `parts` with the buffers of the first queued frames, up to the limits for one write. The
 * first frame is always included, even if it exceeds those limits. */
static struct gathered gather(const struct connection *connection, uv_buf_t *parts)
{
    struct gathered gathered = {0};
    const struct frame *frame;
    STAILQ_FOREACH(frame, &connection->queue, next)
    {
        if (gathered.frames > 0 &&
            (gathered.bytes + frame->total_bytes > LIMIT_PEER_WRITE_BYTES ||
             gathered.parts + frame_part_count(frame) > LIMIT_PEER_WRITE_PARTS)) {
            break;
        }
        for (size_t i = 0; i < frame_part_count(frame); i++) {
            struct bytes part = frame_part(frame, i);
            if (part.len > 0) {
                parts[gathered.parts++] =
                    uv_buf_init((char *)(uintptr_t)part.data, (unsigned)part.len);
            }
        }
        gathered.frames++;
        gathered.bytes += frame->total_bytes;
    }
    assert(gathered.parts <= TRANSPORT_PARTS);
    return gathered;
}

static void count_sent(struct connection *connection, size_t count)
{
    struct transport_statistics *statistics = &connection->transport->statistics;
    const struct frame *frame = STAILQ_FIRST(&connection->queue);
    for (size_t i = 0; i < count; i++, frame = STAILQ_NEXT(frame, next)) {
        statistics->frames_sent++;
        statistics->bytes_sent += frame->total_bytes;
    }
}

static void on_written(uv_write_t *request, int status)
{
    struct connection *connection = request->data;
    if (connection->ended) {
        return; /* on_closed frees the frames */
    }
    if (status < 0) {
        connection_fail(connection, CONNECTION_LOST, uv_strerror(status));
        return;
    }
    count_sent(connection, connection->writing_count);
    release_frames(connection, connection->writing_count);
    connection->writing_count = 0;
    connection->writing = false;
    connection_flush(connection);
}

/* Queues an asynchronous write of the rest of `parts`. The socket has already accepted the first
 * `written` bytes. */
static void write_rest(struct connection *connection, uv_buf_t *parts, struct gathered gathered,
                       size_t written)
{
    size_t first = 0;
    /* Skip the buffers that were written completely. Then trim the written bytes from the front
     * of the partly written buffer. */
    while (written >= parts[first].len) {
        written -= parts[first].len;
        first++;
    }
    parts[first].base += written;
    parts[first].len -= written;
    connection->writing_count = gathered.frames;
    connection->writing = true;
    connection->write.data = connection;
    int status = uv_write(&connection->write, (uv_stream_t *)&connection->tcp, parts + first,
                          (unsigned)(gathered.parts - first), on_written);
    if (status < 0) {
        connection->writing_count = 0;
        connection_fail(connection, CONNECTION_LOST, uv_strerror(status));
    }
}

/* Like `gather`, but encrypts the frames into a single buffer. Until the TLS handshake is complete,
 * that buffer contains only handshake data and no frames. */
static struct gathered gather_encrypted(struct connection *connection, uv_buf_t *parts)
{
    struct gathered gathered = {0};
    if (connection_tls_is_open(connection)) {
        gathered = gather(connection, parts);
    }
    parts[0] = connection_tls_encrypt(connection, parts, gathered.parts);
    gathered.parts = 1;
    gathered.bytes = parts[0].len;
    return gathered;
}

static bool has_pending_output(const struct connection *connection)
{
    return connection->tls != NULL ? connection_tls_has_output(connection)
                                   : connection->queued_frames > 0;
}

void connection_flush(struct connection *connection)
{
    struct transport *transport = connection->transport;
    while (!connection->ended && !connection->writing && has_pending_output(connection)) {
        uv_buf_t *parts = transport->parts;
        struct gathered gathered = connection->tls != NULL ? gather_encrypted(connection, parts)
                                                           : gather(connection, parts);
        int status = uv_try_write((uv_stream_t *)&connection->tcp, parts, (unsigned)gathered.parts);
        if (status < 0 && status != UV_EAGAIN) {
            connection_fail(connection, CONNECTION_LOST, uv_strerror(status));
            return;
        }
        size_t written = status > 0 ? (size_t)status : 0;
        transport->statistics.writes++;
        if (written < gathered.bytes) {
            write_rest(connection, parts, gathered, written);
            return;
        }
        count_sent(connection, gathered.frames);
        release_frames(connection, gathered.frames);
    }
}

/* ---- opening ---- */

static void on_connected(uv_connect_t *request, int status)
{
    struct connection *connection = request->data;
    if (connection->ended) {
        return;
    }
    if (status < 0) {
        connection_fail(connection, CONNECTION_LOST, uv_strerror(status));
        return;
    }
    connection->handler->on_connect(connection);
}

int connection_connect(struct connection *connection, const struct sockaddr *address)
{
    connection->connect.data = connection;
    return uv_tcp_connect(&connection->connect, &connection->tcp, address, on_connected);
}

int connection_accept(struct connection *connection, uv_stream_t *listener)
{
    connection->fresh = true;
    int status = uv_accept(listener, (uv_stream_t *)&connection->tcp);
    if (status < 0) {
        return status;
    }
    /* Get the remote address now, because it is unavailable once the connection has ended. */
    struct sockaddr_storage address;
    int len = sizeof address;
    status = uv_tcp_getpeername(&connection->tcp, (struct sockaddr *)&address, &len);
    return status < 0 ? status
                      : uv_ip_name((struct sockaddr *)&address, connection->remote_host,
                                   sizeof connection->remote_host);
}

static bool set_option(uv_os_fd_t fd, int level, int option, int value, const char *name,
                       struct error *error)
{
    if (setsockopt(fd, level, option, &value, sizeof value) != 0) {
        return error_set(error, "setsockopt %s: %s", name,
                         uv_strerror(uv_translate_sys_error(errno)));
    }
    return true;
}

/* Sets the socket options. TCP_NODELAY turns off the kernel's batching, which would only add
 * latency because connection_flush already batches frames. The other options make the kernel detect
 * a peer that vanishes silently (RFC 5482), for example after a power failure, a pulled cable or an
 * expired firewall entry. */
static bool set_socket_options(struct connection *connection, struct error *error)
{
    uv_os_fd_t fd;
    int status = uv_fileno((uv_handle_t *)&connection->tcp, &fd);
    if (status < 0) {
        return error_set(error, "the socket is closed: %s", uv_strerror(status));
    }
    /* Send a keepalive probe after 1 idle second and then every second, with a limit of 2 probes.
     */
    return set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1, "TCP_NODELAY", error) &&
           set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1, "SO_KEEPALIVE", error) &&
           set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, 1, "TCP_KEEPIDLE", error) &&
           set_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, 1, "TCP_KEEPINTVL", error) &&
           set_option(fd, IPPROTO_TCP, TCP_KEEPCNT, 2, "TCP_KEEPCNT", error) &&
           set_option(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, PEER_SILENCE_MS, "TCP_USER_TIMEOUT",
                      error);
}

int connection_read(struct connection *connection)
{
    return uv_read_start((uv_stream_t *)&connection->tcp, on_allocate, on_read);
}

bool connection_start(struct connection *connection, struct error *error)
{
    if (!set_socket_options(connection, error)) {
        return false;
    }
    int status = connection_read(connection);
    return status == 0 || error_set(error, "cannot start reading: %s", uv_strerror(status));
}

void connection_allow_full_frames(struct connection *connection)
{
    connection->limit_bytes = LIMIT_PEER_FRAME_BYTES;
}
