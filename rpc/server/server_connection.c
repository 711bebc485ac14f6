/*
 * server_connection.c - the socket I/O of a server connection. It passes input to the session, and
 * writes the session's output once per loop iteration. The session implements the protocol, HTTP/2
 * or HTTP/1.1.
 *
 *      NEW -- HTTP --> OPEN -- session finished --> LINGERING -- end of input, timeout --> CLOSING
 *       |                                               ^
 *       +-- TLS error, or TLS mismatch -----------------+
 *
 * An error, a timeout or closing the server moves any state directly to CLOSING.
 *
 * NEW: the first bytes select the protocol, and the connection gets its session
 * (protocol_detection.c).
 *
 * OPEN: requests are served. An HTTP/1.1 client may half-close after its last request, and still
 * gets its responses. For the exception, see rpc/call_policy.h.
 *
 * LINGERING: all output is sent and our side is shut down. Further input is read and discarded.
 * Closing a socket with unread input would reset it, which can destroy data that the client has not
 * read yet.
 *
 * Back-pressure: reading stops in these cases:
 * - A write is blocked, and more than send_bytes_per_connection is queued behind it.
 * - The session has buffered too much input.
 * - The connection waits for its turn (read_budget.h).
 *
 * Output can also pile up because the client's flow-control windows are closed. Reading must then
 * continue, so that the window updates get through. In that case, the server applies back-pressure
 * by refusing new calls (call_request.c).
 *
 * A connection that makes no progress for the stall timeout is closed (server_timeouts.c).
 */
#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/address.h"
#include "base/limits.h"
#include "protocol_detection.h"
#include "server_connection_state.h"
#include "server_stream.h"
#include "server_tls.h"

/* The maximum number of writes per flush, so that one connection cannot monopolize the loop. */
#define WRITES_PER_FLUSH 4
#define TCP_KEEPALIVE_S  60

static void link_connection(struct server_connection *connection)
{
    struct server_shared *shared = connection->shared;
    connection->previous = NULL;
    connection->next = shared->connections;
    if (connection->next != NULL) {
        connection->next->previous = connection;
    }
    shared->connections = connection;
    shared->registry->stats.connections++;
}

static void unlink_connection(struct server_connection *connection)
{
    struct server_shared *shared = connection->shared;
    if (connection->previous != NULL) {
        connection->previous->next = connection->next;
    } else {
        shared->connections = connection->next;
    }
    if (connection->next != NULL) {
        connection->next->previous = connection->previous;
    }
    shared->registry->stats.connections--;
}

/* ---- closing ---- */

static void on_closed(uv_handle_t *handle)
{
    struct server_connection *connection = handle->data;
    struct server_shared *shared = connection->shared;
    unlink_connection(connection);
    if (connection->session != NULL) {
        server_session_free(connection->session);
    }
    wire_free(&connection->wire);
    buffer_free(&connection->initial_input);
    server_tls_free(connection);
    free(connection);
    shared->on_closed(shared);
}

/* Formats the client's address, so that an operator can find a misbehaving client. */
static void format_client(const struct server_connection *connection, char *text, size_t size)
{
    struct sockaddr_storage address;
    int len = sizeof address;
    char ip[INET6_ADDRSTRLEN];
    bool known = uv_tcp_getpeername(&connection->tcp, (struct sockaddr *)&address, &len) == 0 &&
                 uv_ip_name((struct sockaddr *)&address, ip, sizeof ip) == 0;
    snprintf(text, size, "%s", known ? address_plain(ip) : "an unknown address");
}

void server_connection_close(struct server_connection *connection, const char *reason)
{
    if (connection->state == CONNECTION_CLOSING) {
        return;
    }
    connection->state = CONNECTION_CLOSING;
    struct server_shared *shared = connection->shared;
    if (reason != NULL) {
        shared->registry->stats.connections_dropped++;
        char client[64];
        format_client(connection, client, sizeof client);
        call_registry_notice(shared->registry, "connection dropped: the client at %s %s", client,
                             reason);
    }
    deferred_queue_remove(&shared->deferred_work, &connection->item);
    read_budget_remove(&connection->read_turn);
    if (connection->session != NULL) {
        server_session_disconnect(connection->session);
    }
    uv_close((uv_handle_t *)&connection->tcp, on_closed);
}

static void on_shutdown(uv_shutdown_t *request, int status)
{
    struct server_connection *connection = request->data;
    if (status != 0 && status != UV_ECANCELED) {
        server_connection_close(connection, NULL); /* the client has already disconnected */
    }
}

void server_connection_report_drop(struct server_connection *connection, const char *what,
                                   const char *detail)
{
    char client[64];
    format_client(connection, client, sizeof client);
    connection->shared->registry->stats.connections_dropped++;
    call_registry_notice(connection->shared->registry, "connection ended: the client at %s %s%s",
                         client, what, detail);
}

/* Writes the remaining output, such as an error or the TLS close alert. Does nothing while an
 * earlier write is blocked. Returns false on a socket error. */
static bool write_final_output(struct server_connection *connection)
{
    if (connection->wire.busy) {
        return true;
    }
    if (connection->tls != NULL) {
        server_tls_end(connection);
    }
    return wire_write(&connection->wire) == 0;
}

void server_connection_linger(struct server_connection *connection)
{
    struct server_session *session = connection->session;
    if (session != NULL && session->has_protocol_error) {
        server_connection_report_drop(connection,
                                      "violated the protocol: ", session->protocol_error);
    }
    connection->state = CONNECTION_LINGERING;
    connection->linger_ms = server_connection_now_ms(connection);
    deferred_queue_remove(&connection->shared->deferred_work, &connection->item);
    if (session != NULL) {
        server_session_disconnect(session);
    }
    connection->shutdown.data = connection;
    if (!write_final_output(connection) ||
        uv_shutdown(&connection->shutdown, (uv_stream_t *)&connection->tcp, on_shutdown) != 0) {
        server_connection_close(connection, NULL);
        return;
    }
    server_connection_start_reading(connection);
}

/* ---- sending ---- */

/* Queues the connection if it may not read now. uv_now identifies the iteration, because it does
 * not advance while events are handled. */
static bool may_read(struct server_connection *connection)
{
    struct server_shared *shared = connection->shared;
    if (read_budget_allows(&shared->read_budget, &connection->read_turn, uv_now(shared->loop),
                           uv_hrtime() / 1000000)) {
        return true;
    }
    deferred_queue_add(&shared->deferred_work, &shared->queued_reads);
    return false;
}

/* Returns whether the connection may keep reading. It may not if the session has buffered too
 * much input, or if a write is blocked and too much output is waiting behind it. */
static bool has_buffer_space(const struct server_connection *connection)
{
    const struct server_session *session = connection->session;
    size_t waiting = server_session_waiting_bytes(session) +
                     connection->wire.gathered.len; /* includes TLS control records */
    return !session->is_full &&
           (!connection->wire.busy ||
            waiting <= connection->shared->registry->limits.send_bytes_per_connection);
}

/* Appends the session's output to the write buffer, encrypted if the connection uses TLS. */
static bool gather(struct server_connection *connection, struct error *error)
{
    struct wire *wire = &connection->wire;
    if (connection->tls != NULL) {
        return server_tls_gather(connection, error);
    }
    return server_session_gather(connection->session, &wire->gathered, LIMIT_WRITE_BYTES, error);
}

static void flush(struct server_connection *connection)
{
    struct error error;
    for (int i = 0; i < WRITES_PER_FLUSH && !connection->wire.busy; i++) {
        if (!gather(connection, &error)) {
            server_connection_close(connection, error.text);
            return;
        }
        if (connection->wire.gathered.len == 0) {
            break;
        }
        /* gather stops at LIMIT_WRITE_BYTES, so a full buffer means that more output may be
         * waiting. */
        bool more = connection->wire.gathered.len >= LIMIT_WRITE_BYTES;
        if (wire_write(&connection->wire) != 0) {
            server_connection_close(connection, NULL); /* the client has disconnected */
            return;
        }
        if (!more) {
            break;
        }
        /* This flush has used all of its writes. Schedule another one for the remaining output. */
        if (i == WRITES_PER_FLUSH - 1) {
            deferred_queue_add(&connection->shared->deferred_work, &connection->item);
        }
    }
    server_session_end_flush(connection->session);
    if (connection->wire.busy) {
        return;
    }
    if (server_session_is_finished(connection->session)) {
        server_connection_linger(connection);
    } else if (connection->session->frees_buffers) {
        wire_release_buffers(&connection->wire);
    }
}

/* Processes input that the session buffered earlier. */
static void process_buffered_input(struct server_connection *connection)
{
    connection->shared->registry->now_ms = server_connection_now_ms(connection);
    server_connection_feed(connection, (struct bytes){NULL, 0});
    if (connection->state == CONNECTION_OPEN && has_buffer_space(connection)) {
        server_connection_start_reading(connection);
    }
}

static void on_deferred(struct deferred_item *item)
{
    struct server_connection *connection =
        (struct server_connection *)(void *)((char *)item -
                                             offsetof(struct server_connection, item));
    if (connection->state == CONNECTION_NEW) {
        protocol_detection_resume(connection);
        return;
    }
    assert(connection->state == CONNECTION_OPEN);
    if (connection->session->is_dropped) {
        server_connection_close(connection, NULL);
        return;
    }
    if (connection->session->has_input && may_read(connection)) {
        process_buffered_input(connection);
    }
    if (connection->state == CONNECTION_OPEN && !connection->wire.busy) {
        flush(connection);
    }
}

void server_connection_wake(void *owner)
{
    struct server_connection *connection = owner;
    if (connection->state == CONNECTION_OPEN) {
        deferred_queue_add(&connection->shared->deferred_work, &connection->item);
    }
}

static void on_wire_done(struct wire *wire, int status)
{
    struct server_connection *connection =
        (struct server_connection *)(void *)((char *)wire -
                                             offsetof(struct server_connection, wire));
    if (connection->state != CONNECTION_OPEN && connection->state != CONNECTION_NEW) {
        return;
    }
    if (status != 0) {
        server_connection_close(connection, NULL); /* the client has disconnected */
        return;
    }
    if (connection->state == CONNECTION_NEW) {
        server_tls_write(connection);
        return;
    }
    if (has_buffer_space(connection)) {
        server_connection_start_reading(connection);
    }
    server_connection_wake(connection);
}

/* ---- receiving ---- */

static void on_alloc(uv_handle_t *handle, size_t, uv_buf_t *out)
{
    struct server_connection *connection = handle->data;
    struct server_shared *shared = connection->shared;
    if (!may_read(connection)) {
        *out = uv_buf_init(NULL, 0); /* leave the input in the socket until the connection's turn */
        return;
    }
    *out = uv_buf_init(shared->read_buffer, (unsigned)shared->read_buffer_bytes);
}

void server_connection_feed(struct server_connection *connection, struct bytes input)
{
    struct error error;
    struct server_shared *shared = connection->shared;
    if (!server_session_receive(connection->session, input, &error)) {
        server_connection_close(connection, error.text);
        return;
    }
    if (!has_buffer_space(connection)) {
        server_connection_stop_reading(connection);
    }
    server_connection_wake(connection);
    shared->on_received(shared);
}

/* Handles the end of input. A half-close and a full close look the same here. */
static void on_eof(struct server_connection *connection)
{
    struct server_session *session = connection->session;
    if (connection->state != CONNECTION_OPEN || session->type->half_close == NULL) {
        server_connection_close(connection, NULL);
        return;
    }
    server_connection_stop_reading(connection);
    connection->is_half_closed = true;
    connection->shared->registry->now_ms = server_connection_now_ms(connection);
    server_session_half_close(session);
}

static void on_read(uv_stream_t *stream, ssize_t len, const uv_buf_t *buffer)
{
    struct server_connection *connection = stream->data;
    if (len == UV_ENOBUFS) {
        server_connection_stop_reading(connection); /* on_alloc has queued it */
        return;
    }
    if (len == UV_EOF) {
        on_eof(connection);
        return;
    }
    if (len < 0) {
        server_connection_close(connection, NULL); /* the client disconnected or is unreachable */
        return;
    }
    if (len == 0) {
        return;
    }
    connection->shared->registry->now_ms = server_connection_now_ms(connection);
    connection->last_input_ms = server_connection_now_ms(connection);
    connection->ping_sent_ms = 0;
    struct bytes input = bytes_of(buffer->base, (size_t)len);
    switch (connection->state) {
    case CONNECTION_NEW:
        protocol_detection_receive(connection, input);
        return;
    case CONNECTION_OPEN:
        if (connection->tls == NULL || server_tls_read(connection, &input)) {
            server_connection_feed(connection, input);
        }
        return;
    case CONNECTION_LINGERING:
    case CONNECTION_CLOSING:
        return;
    }
}

void server_connection_start_reading(struct server_connection *connection)
{
    /* After a half-close there is nothing to read while OPEN. In LINGERING, reading starts
     * again, so that the end of input is reported once more and closes the connection. */
    bool input_ended = connection->is_half_closed && connection->state == CONNECTION_OPEN;
    if (connection->reading || input_ended) {
        return;
    }
    int result = uv_read_start((uv_stream_t *)&connection->tcp, on_alloc, on_read);
    assert(result == 0); /* the socket is open and not being read */
    connection->reading = true;
}

void server_connection_stop_reading(struct server_connection *connection)
{
    uv_read_stop((uv_stream_t *)&connection->tcp);
    connection->reading = false;
}

/* Reads once without polling, and then leaves the socket to libuv again. */
static void read_socket(struct server_connection *connection)
{
    uv_os_fd_t fd;
    int result = uv_fileno((uv_handle_t *)&connection->tcp, &fd);
    assert(result == 0); /* a closed connection is not queued */
    server_connection_start_reading(connection);
    struct server_shared *shared = connection->shared;
    uv_buf_t buffer = uv_buf_init(shared->read_buffer, (unsigned)shared->read_buffer_bytes);
    ssize_t len = read(fd, buffer.base, buffer.len);
    if (len >= 0) {
        on_read((uv_stream_t *)&connection->tcp, len > 0 ? len : UV_EOF, &buffer);
    } else if (errno != EAGAIN && errno != EINTR) {
        server_connection_close(connection, NULL); /* the client disconnected or is unreachable */
    }
}

/* Returns false if no connection is queued, or no time is left. */
static bool read_next(struct server_shared *shared)
{
    uint64_t now_ms = uv_now(shared->loop);
    bool newest_first = now_ms < shared->registry->newest_first_until_ms;
    struct read_turn *turn =
        read_budget_next(&shared->read_budget, newest_first, now_ms, uv_hrtime() / 1000000);
    if (turn == NULL) {
        return false;
    }
    struct server_connection *connection =
        (struct server_connection *)(void *)((char *)turn -
                                             offsetof(struct server_connection, read_turn));
    shared->registry->read_delay_ms = read_budget_delay_ms(&shared->read_budget, now_ms);
    if (connection->state == CONNECTION_OPEN && connection->session->has_input) {
        process_buffered_input(connection);
    } else {
        read_socket(connection);
    }
    shared->registry->read_delay_ms = 0;
    return true;
}

void server_connection_read_queued(struct deferred_item *queued_reads)
{
    struct server_shared *shared =
        (struct server_shared *)(void *)((char *)queued_reads -
                                         offsetof(struct server_shared, queued_reads));
    /* The pass before polling has another uv_now, and would get a second budget. */
    while (shared->deferred_work.is_after_io && read_next(shared)) {
    }
    if (read_budget_has_queued(&shared->read_budget)) {
        deferred_queue_add(&shared->deferred_work, queued_reads);
    }
}

/* ---- for server.c ---- */

void server_connection_finish(struct server_connection *connection)
{
    if (connection->state == CONNECTION_OPEN && !connection->wire.busy &&
        !connection->session->in_callback) {
        flush(connection);
    }
    server_connection_close(connection, NULL);
}

void server_connection_begin_shutdown(struct server_connection *connection)
{
    if (connection->state == CONNECTION_NEW) {
        server_connection_close(connection, NULL); /* it has sent no request yet */
    } else if (connection->state == CONNECTION_OPEN && !connection->is_shutting_down) {
        connection->is_shutting_down = true;
        connection->shutdown_ms = server_connection_now_ms(connection);
        server_session_begin_shutdown(connection->session);
    }
}

void server_connection_stop_streams(struct server_connection *connection)
{
    struct server_session *session = connection->session;
    server_streams_stop(connection->shared->registry, session != NULL ? session->calls : NULL);
}

struct server_connection *server_connection_next(struct server_connection *connection)
{
    return connection->next;
}

void server_connection_accept(struct server_shared *shared, uv_stream_t *listener)
{
    struct call_registry *registry = shared->registry;
    struct server_connection *connection = memory_zalloc(sizeof *connection);
    connection->shared = shared;
    connection->opened_ms = uv_now(shared->loop);
    connection->progress_ms = connection->opened_ms;
    connection->last_input_ms = connection->opened_ms;
    connection->item.run = on_deferred;
    int result = uv_tcp_init(shared->loop, &connection->tcp);
    assert(result == 0); /* cannot fail, because no socket is created yet */
    connection->tcp.data = connection;
    wire_open(&connection->wire, (uv_stream_t *)&connection->tcp, on_wire_done);
    link_connection(connection);
    registry->stats.connections_total++;
    result = uv_accept(listener, (uv_stream_t *)&connection->tcp);
    if (result != 0) {
        call_registry_notice(registry, "cannot accept a connection: %s", uv_strerror(result));
        server_connection_close(connection, NULL);
        return;
    }
    if (registry->stats.connections > registry->limits.connections) {
        registry->stats.connections_refused++;
        call_registry_notice(registry,
                             "connection refused: the limit of %zu connections is reached",
                             registry->limits.connections);
        server_connection_close(connection, NULL);
        return;
    }
    /* Errors are ignored: these are only tuning, and a socket that rejects them will soon fail
     * anyway. */
    (void)uv_tcp_nodelay(&connection->tcp, 1);
    (void)uv_tcp_keepalive(&connection->tcp, 1, TCP_KEEPALIVE_S);
    server_connection_start_reading(connection);
}
