/*
 * client_connection.c - name resolution and socket I/O for a client connection.
 *
 *      LOOKING_UP -> CONNECTING -> HANDSHAKING -> READY ---> CLOSING -> freed
 *           |             | ^         |             | GOAWAY    ^
 *           |             +-+ next    |             +-> RETIRED-+ last request ended
 *           +-------------+-----------+---- error or timeout ---> CLOSING
 *
 * The addresses that the server's name resolves to are tried in order, all within one connect
 * timeout. HANDSHAKING ends when the server's SETTINGS frame arrives. Requests are therefore sent
 * only to a peer that speaks HTTP/2. With TLS, the frame also shows that the server is verified and
 * has accepted this client.
 *
 * Every failure goes through `fail_connection`, which notifies the client, ends the requests and
 * closes the handle, in that order.
 */
#include "client_connection.h"

#include <assert.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "tls/session.h"
#include "wire.h"

/* The maximum number of writes per flush, so that one connection cannot monopolize the loop. */
#define WRITES_PER_FLUSH 4

/* The first byte of a TLS record (RFC 8446, section 5.1). */
#define TLS_ALERT     0x15
#define TLS_HANDSHAKE 0x16

enum connection_state {
    CONNECTION_LOOKING_UP,
    CONNECTION_CONNECTING,
    CONNECTION_HANDSHAKING,
    CONNECTION_READY,
    CONNECTION_RETIRED,
    CONNECTION_CLOSING,
};

struct client_connection {
    /* The client that owns this connection. This is not the remote host. */
    struct client_connection_host *host;
    struct client_connection *next;
    struct client_connection *previous;
    enum connection_state state;
    uv_getaddrinfo_t lookup;
    bool looking_up;
    struct addrinfo *addresses;
    struct addrinfo *address; /* the address being tried */
    uv_connect_t connect;
    int connect_error; /* libuv error of the last attempt */
    uv_tcp_t tcp;
    bool tcp_open;    /* the handle is initialized and not yet closed */
    bool tcp_closing; /* uv_close was called */
    struct http2_client_session *session;
    struct tls_session *tls; /* NULL without TLS, or until connected */
    struct wire wire;
    struct deferred_item item;
    uint64_t started_ms;
    uint64_t last_input_ms; /* when input last arrived, or the connection stopped being idle */
    uint64_t ping_sent_ms;  /* when the unanswered PING was sent; 0 if there is none */
    bool awaits_input;      /* nothing has arrived since a request restarted the keepalive period */
};

static uint64_t now_ms(const struct client_connection *connection)
{
    return uv_now(connection->host->loop);
}

/* ---- closing ---- */

static void free_if_closed(struct client_connection *connection)
{
    if (connection->state != CONNECTION_CLOSING || connection->looking_up || connection->tcp_open) {
        return;
    }
    struct client_connection_host *host = connection->host;
    if (connection->previous != NULL) {
        connection->previous->next = connection->next;
    } else {
        host->connections = connection->next;
    }
    if (connection->next != NULL) {
        connection->next->previous = connection->previous;
    }
    http2_client_session_free(connection->session);
    tls_session_free(connection->tls);
    wire_free(&connection->wire);
    uv_freeaddrinfo(connection->addresses);
    free(connection);
    host->on_closed(host);
}

static void on_tcp_closed(uv_handle_t *handle)
{
    struct client_connection *connection = handle->data;
    connection->tcp_open = false;
    connection->tcp_closing = false;
    free_if_closed(connection);
}

static void close_tcp(struct client_connection *connection, uv_close_cb closed)
{
    if (connection->tcp_open && !connection->tcp_closing) {
        connection->tcp_closing = true;
        uv_close((uv_handle_t *)&connection->tcp, closed);
    }
}

/* Starts closing the connection. It is freed later, by the callback of the pending name lookup
 * or of uv_close. If neither callback is pending, the caller must call free_if_closed. */
void client_connection_close(struct client_connection *connection, const char *reason)
{
    if (connection->state == CONNECTION_CLOSING) {
        return;
    }
    connection->state = CONNECTION_CLOSING;
    deferred_queue_remove(&connection->host->deferred_work, &connection->item);
    if (connection->looking_up) {
        /* If it is too late to cancel, the lookup completes normally. Its callback runs in either
         * case. */
        (void)uv_cancel((uv_req_t *)&connection->lookup);
    }
    close_tcp(connection, on_tcp_closed);
    http2_client_session_disconnect(connection->session, reason);
}

static struct client_connection *connection_of_item(struct deferred_item *item)
{
    return (struct client_connection *)(void *)((char *)item -
                                                offsetof(struct client_connection, item));
}

/* Fails the connection with the message "address: what: detail". `detail` may be NULL. */
static void fail_connection(struct client_connection *connection, const char *what,
                            const char *detail)
{
    if (connection->state == CONNECTION_CLOSING) {
        return;
    }
    struct error reason;
    error_set(&reason, "%s: %s%s%s", connection->host->authority, what, detail != NULL ? ": " : "",
              detail != NULL ? detail : "");
    connection->host->on_lost(connection->host, connection, reason.text);
    client_connection_close(connection, reason.text);
}

/* ---- sending ---- */

/* Appends the session's output to the write buffer. With TLS, it appends nothing until the
 * handshake is complete. */
static bool gather(struct client_connection *connection, struct error *error)
{
    struct buffer *out = &connection->wire.gathered;
    struct buffer *plain = &connection->host->plain_out;
    if (connection->tls == NULL) {
        return http2_client_session_gather(connection->session, out, LIMIT_WRITE_BYTES, error);
    }
    buffer_clear(plain);
    return !tls_session_is_open(connection->tls) ||
           (http2_client_session_gather(connection->session, plain, LIMIT_WRITE_BYTES, error) &&
            tls_session_send(connection->tls, buffer_bytes(plain), out, error));
}

static void flush(struct client_connection *connection)
{
    struct error error;
    for (int i = 0; i < WRITES_PER_FLUSH && !connection->wire.busy; i++) {
        if (!gather(connection, &error)) {
            fail_connection(connection, "the connection failed", error.text);
            return;
        }
        if (connection->state == CONNECTION_CLOSING || connection->wire.gathered.len == 0) {
            break;
        }
        /* gather stops at LIMIT_WRITE_BYTES, so a full buffer means that more output may be
         * waiting. */
        bool more = connection->wire.gathered.len >= LIMIT_WRITE_BYTES;
        int result = wire_write(&connection->wire);
        if (result != 0) {
            fail_connection(connection, "the connection was lost", uv_strerror(result));
            return;
        }
        if (!more) {
            break;
        }
        /* This flush has used all of its writes. Schedule another one for the remaining output. */
        if (i == WRITES_PER_FLUSH - 1) {
            deferred_queue_add(&connection->host->deferred_work, &connection->item);
        }
    }
}

static void close_if_finished(struct client_connection *connection)
{
    if (connection->wire.busy) {
        return;
    }
    if (connection->state == CONNECTION_RETIRED &&
        http2_client_session_request_count(connection->session) == 0) {
        fail_connection(connection, "the server closed the connection (GOAWAY)", NULL);
    } else if (http2_client_session_is_finished(connection->session)) {
        fail_connection(connection,
                        connection->state == CONNECTION_HANDSHAKING
                            ? "the endpoint is not a gRPC server"
                            : "the server violated the protocol",
                        NULL);
    }
}

static void on_deferred(struct deferred_item *item)
{
    struct client_connection *connection = connection_of_item(item);
    assert(connection->state == CONNECTION_HANDSHAKING || connection->state == CONNECTION_READY ||
           connection->state == CONNECTION_RETIRED);
    if (!connection->wire.busy) {
        flush(connection);
    }
    if (connection->state != CONNECTION_CLOSING) {
        close_if_finished(connection);
    }
}

static void wake(void *owner)
{
    struct client_connection *connection = owner;
    switch (connection->state) {
    case CONNECTION_HANDSHAKING:
    case CONNECTION_READY:
    case CONNECTION_RETIRED:
        deferred_queue_add(&connection->host->deferred_work, &connection->item);
        return;
    case CONNECTION_LOOKING_UP:
    case CONNECTION_CONNECTING: /* on_connect triggers the first flush */
    case CONNECTION_CLOSING:
        return;
    }
}

static void on_wire_done(struct wire *wire, int status)
{
    struct client_connection *connection =
        (struct client_connection *)(void *)((char *)wire -
                                             offsetof(struct client_connection, wire));
    if (status != 0) {
        fail_connection(connection, "the connection was lost", uv_strerror(status));
        return;
    }
    wake(connection);
}

/* ---- receiving ---- */

static void on_alloc(uv_handle_t *handle, size_t, uv_buf_t *out)
{
    struct client_connection *connection = handle->data;
    *out =
        uv_buf_init(connection->host->read_buffer, (unsigned)connection->host->read_buffer_bytes);
}

/* Returns an error message if the first bytes show an HTTP/1.1 server or unexpected TLS. Returns
 * NULL if the peer may be a gRPC server. */
static const char *describe_wrong_protocol(struct bytes input)
{
    static const char http1[] = "HTTP/1.";
    if (input.len >= sizeof http1 - 1 && memcmp(input.data, http1, sizeof http1 - 1) == 0) {
        return "the endpoint is an HTTP/1.1 server, not a gRPC server";
    }
    if (input.len > 0 && (input.data[0] == TLS_ALERT || input.data[0] == TLS_HANDSHAKE)) {
        return "the server uses TLS, but this client is not configured for TLS";
    }
    return NULL;
}

/* Replaces `input` with its plaintext, which is valid until any connection next reads. Returns
 * false after a TLS error, which closes the connection. */
static bool read_tls(struct client_connection *connection, struct bytes *input)
{
    struct error error;
    struct buffer *plain_in = &connection->host->plain_in;
    buffer_clear(plain_in);
    if (tls_session_receive(connection->tls, *input, plain_in, &connection->wire.gathered,
                            &error)) {
        *input = buffer_bytes(plain_in);
        return true;
    }
    if (!connection->wire.busy) {
        (void)wire_write(&connection->wire); /* try to send the TLS alert */
    }
    fail_connection(connection, "TLS connection failed", error.text);
    return false;
}

static void on_eof(struct client_connection *connection)
{
    bool in_handshake = connection->tls != NULL && !tls_session_is_open(connection->tls);
    fail_connection(
        connection,
        in_handshake
            ? "the server closed the connection during the TLS handshake and may not support TLS"
            : "the server closed the connection",
        NULL);
}

static void on_read(uv_stream_t *stream, ssize_t len, const uv_buf_t *buffer)
{
    struct client_connection *connection = stream->data;
    if (len == UV_EOF) {
        on_eof(connection);
        return;
    }
    if (len < 0) {
        fail_connection(connection, "the connection was lost", uv_strerror((int)len));
        return;
    }
    if (len == 0 || connection->state == CONNECTION_CLOSING) {
        return;
    }
    connection->last_input_ms = now_ms(connection);
    connection->ping_sent_ms = 0;
    connection->awaits_input = false;
    struct error error;
    struct bytes input = bytes_of(buffer->base, (size_t)len);
    if (connection->tls != NULL && !read_tls(connection, &input)) {
        return;
    }
    const char *mismatch =
        connection->state == CONNECTION_HANDSHAKING ? describe_wrong_protocol(input) : NULL;
    if (mismatch != NULL) {
        fail_connection(connection, mismatch, NULL);
        return;
    }
    if (!http2_client_session_receive(connection->session, input, &error)) {
        fail_connection(connection, "the server violated the protocol", error.text);
        return;
    }
    wake(connection);
}

static void on_settings(void *owner)
{
    struct client_connection *connection = owner;
    if (connection->state == CONNECTION_HANDSHAKING || connection->state == CONNECTION_READY) {
        connection->state = CONNECTION_READY;
        connection->host->on_ready(connection->host, connection);
    }
}

static void on_goaway(void *owner)
{
    struct client_connection *connection = owner;
    if (connection->state == CONNECTION_READY) {
        connection->host->on_goaway(connection->host, connection);
    } else if (connection->state == CONNECTION_HANDSHAKING) {
        fail_connection(connection, "the server is not accepting calls", NULL);
    }
}

/* ---- connecting ---- */

static void start_attempt(struct client_connection *connection);

static void on_attempt_closed(uv_handle_t *handle)
{
    struct client_connection *connection = handle->data;
    connection->tcp_open = false;
    connection->tcp_closing = false;
    if (connection->state != CONNECTION_CLOSING) {
        if (connection->address->ai_next != NULL) {
            connection->address = connection->address->ai_next;
            start_attempt(connection);
            return;
        }
        fail_connection(connection, "cannot connect", uv_strerror(connection->connect_error));
    }
    free_if_closed(connection);
}

/* Closes the socket of a failed attempt. The close callback tries the next address or reports the
 * failure, so the client is never called back from within one of its own calls. */
static void fail_attempt(struct client_connection *connection, int why)
{
    connection->connect_error = why;
    close_tcp(connection, on_attempt_closed);
}

static void on_connect(uv_connect_t *request, int status)
{
    struct client_connection *connection = request->data;
    if (connection->state != CONNECTION_CONNECTING) {
        return; /* the connection is closing */
    }
    if (status != 0) {
        fail_attempt(connection, status);
        return;
    }
    (void)uv_tcp_nodelay(&connection->tcp, 1); /* only tuning, so errors are ignored */
    int result = uv_read_start((uv_stream_t *)&connection->tcp, on_alloc, on_read);
    assert(result == 0); /* the socket is connected and not being read */
    connection->state = CONNECTION_HANDSHAKING;
    if (connection->host->tls != NULL) {
        connection->tls = tls_session_connect(connection->host->tls, &connection->wire.gathered);
    }
    wake(connection);
}

static void start_attempt(struct client_connection *connection)
{
    connection->state = CONNECTION_CONNECTING;
    int result = uv_tcp_init(connection->host->loop, &connection->tcp);
    assert(result == 0); /* cannot fail, because no socket is created yet */
    connection->tcp.data = connection;
    connection->tcp_open = true;
    wire_open(&connection->wire, (uv_stream_t *)&connection->tcp, on_wire_done);
    connection->connect.data = connection;
    result = uv_tcp_connect(&connection->connect, &connection->tcp, connection->address->ai_addr,
                            on_connect);
    if (result != 0) {
        fail_attempt(connection, result);
    }
}

static void on_lookup(uv_getaddrinfo_t *request, int status, struct addrinfo *found)
{
    struct client_connection *connection = request->data;
    connection->looking_up = false;
    connection->addresses = found;
    if (connection->state != CONNECTION_CLOSING) {
        if (status == 0) {
            connection->address = found;
            start_attempt(connection);
            return;
        }
        struct error why;
        address_describe_lookup_failure(connection->host->address.host, status == UV_EAI_NONAME,
                                        uv_strerror(status), &why);
        fail_connection(connection, "not found", why.text);
    }
    free_if_closed(connection);
}

static void resolve_address(struct client_connection *connection)
{
    struct client_connection_host *host = connection->host;
    bool numeric = host->address.kind != ADDRESS_NAME;
    char port[8];
    snprintf(port, sizeof port, "%u", host->address.port);
    const struct addrinfo hints = {
        .ai_socktype = SOCK_STREAM,
        .ai_flags = AI_NUMERICSERV | (numeric ? AI_NUMERICHOST : 0),
    };
    connection->lookup.data = connection;
    /* A numeric address is resolved synchronously, by passing no callback. That cannot block,
     * and it avoids the thread pool, which may be busy with disk I/O. */
    int result = uv_getaddrinfo(host->loop, &connection->lookup, numeric ? NULL : on_lookup,
                                host->address.host, port, &hints);
    assert(result == 0); /* the address is valid, and other errors go to on_lookup */
    if (numeric) {
        /* The lookup has already completed. */
        connection->addresses = connection->lookup.addrinfo;
        connection->address = connection->addresses;
        start_attempt(connection);
    } else {
        connection->looking_up = true;
    }
}

struct client_connection *client_connection_open(struct client_connection_host *host)
{
    struct client_connection *connection = memory_zalloc(sizeof *connection);
    connection->host = host;
    connection->state = CONNECTION_LOOKING_UP;
    connection->started_ms = uv_now(host->loop);
    connection->item.run = on_deferred;
    connection->next = host->connections;
    if (connection->next != NULL) {
        connection->next->previous = connection;
    }
    host->connections = connection;
    const struct http2_client_session_events events = {
        .owner = connection, .wake = wake, .settings = on_settings, .goaway = on_goaway};
    connection->session = http2_client_session_new(host->authority, &events);
    resolve_address(connection);
    return connection;
}

/* ---- for client.c ---- */

bool client_connection_has_free_stream(const struct client_connection *connection)
{
    return http2_client_session_has_free_stream(connection->session);
}

size_t client_connection_request_count(const struct client_connection *connection)
{
    return http2_client_session_request_count(connection->session);
}

bool client_connection_submit(struct client_connection *connection, struct rpc_request *request,
                              uint64_t timeout_ms)
{
    assert(connection->state == CONNECTION_READY);
    /* Idle time is not silence, so the keepalive period starts now. It must not restart after an
     * unanswered request, or calls with short deadlines would postpone the PING forever. */
    if (http2_client_session_request_count(connection->session) == 0 && !connection->awaits_input) {
        connection->last_input_ms = now_ms(connection);
        connection->awaits_input = true;
    }
    return http2_client_session_submit(connection->session, request, timeout_ms);
}

void client_connection_retire(struct client_connection *connection)
{
    assert(connection->state == CONNECTION_READY);
    connection->state = CONNECTION_RETIRED;
    wake(connection);
}

uint64_t client_connection_due_ms(const struct client_connection *connection)
{
    const struct client_connection_host *host = connection->host;
    switch (connection->state) {
    case CONNECTION_LOOKING_UP:
    case CONNECTION_CONNECTING:
    case CONNECTION_HANDSHAKING:
        return connection->started_ms + host->connect_timeout_ms;
    case CONNECTION_READY:
    case CONNECTION_RETIRED:
        if (connection->ping_sent_ms != 0) {
            return connection->ping_sent_ms + host->keepalive_ms;
        }
        return http2_client_session_request_count(connection->session) != 0
                   ? connection->last_input_ms + host->keepalive_ms
                   : UINT64_MAX;
    case CONNECTION_CLOSING:
        return UINT64_MAX;
    }
    return UINT64_MAX;
}

void client_connection_check_timeouts(struct client_connection *connection)
{
    if (client_connection_due_ms(connection) > now_ms(connection)) {
        return;
    }
    switch (connection->state) {
    case CONNECTION_LOOKING_UP:
        fail_connection(connection, "name resolution timed out", NULL);
        return;
    case CONNECTION_CONNECTING:
        fail_connection(connection, "cannot connect: timed out", NULL);
        return;
    case CONNECTION_HANDSHAKING:
        fail_connection(connection, "connected, but no HTTP/2 server answered in time", NULL);
        return;
    case CONNECTION_READY:
    case CONNECTION_RETIRED:
        if (connection->ping_sent_ms != 0) {
            fail_connection(connection, "the server stopped responding", NULL);
            return;
        }
        connection->ping_sent_ms = now_ms(connection);
        http2_client_session_ping(connection->session);
        return;
    case CONNECTION_CLOSING:
        return;
    }
}

struct client_connection *client_connection_next(struct client_connection *connection)
{
    return connection->next;
}
