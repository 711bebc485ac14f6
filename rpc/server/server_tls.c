/*
 * server_tls.c - schedules TLS handshakes and manages the buffers for encryption. tls/session.h
 * implements TLS itself.
 *
 * After a TLS error, the client gets an alert if one applies, and the operator gets a notice.
 */
#include "server_tls.h"

#include <assert.h>
#include <poll.h>
#include <stdlib.h>

#include "base/limits.h"
#include "tls/session.h"

struct server_tls {
    struct tls_session *session;
    struct buffer handshake_input; /* input buffered until the handshake's next step may run */
    bool handshake_started;        /* the server has processed the first handshake step */
    bool has_next_step;            /* input for a later handshake step is waiting */
};

void server_tls_open(struct server_connection *connection)
{
    assert(connection->tls == NULL);
    connection->tls = memory_zalloc(sizeof *connection->tls);
    connection->tls->session = tls_session_accept(connection->shared->tls);
}

void server_tls_free(struct server_connection *connection)
{
    if (connection->tls != NULL) {
        if (connection->tls->has_next_step) {
            connection->shared->tls_shared.pending_handshakes--;
        }
        tls_session_free(connection->tls->session);
        buffer_free(&connection->tls->handshake_input);
        free(connection->tls);
    }
}

/* Decrypts `input` into `plain`. All connections share the buffer behind `plain`, so it is valid
 * only until the next call. Returns false after a TLS error, which ends the connection. */
static bool receive(struct server_connection *connection, struct bytes input, struct bytes *plain)
{
    struct error error;
    struct buffer *plain_in = &connection->shared->tls_shared.plain_in;
    buffer_clear(plain_in);
    if (!tls_session_receive(connection->tls->session, input, plain_in, &connection->wire.gathered,
                             &error)) {
        server_connection_report_drop(connection, "had a TLS error: ", error.text);
        server_connection_linger(connection);
        return false;
    }
    *plain = buffer_bytes(plain_in);
    return true;
}

/* ---- the handshake ---- */

void server_tls_defer(struct server_connection *connection, struct bytes input)
{
    struct server_tls *tls = connection->tls;
    buffer_append_bytes(&tls->handshake_input, input);
    if (tls->handshake_started && !tls->has_next_step) {
        tls->has_next_step = true;
        connection->shared->tls_shared.pending_handshakes++;
    }
    server_connection_stop_reading(connection);
    deferred_queue_add(&connection->shared->deferred_work, &connection->item);
}

/* Returns whether time is left for handshakes. The budget is renewed for each run through the
 * deferred-work queue (a pass). */
static bool has_handshake_budget(struct server_shared *shared)
{
    struct tls_shared *budget = &shared->tls_shared;
    if (budget->pass != shared->deferred_work.pass) {
        budget->pass = shared->deferred_work.pass;
        budget->spent_ns = 0;
    }
    return budget->spent_ns < LOOP_HANDSHAKE_BUDGET_MS * UINT64_C(1000000);
}

/* Returns whether the client disconnected while it waited for its handshake, perhaps to retry on a
 * new connection. The server does not read the socket during that wait, so this function polls the
 * socket. */
static bool client_disconnected(const struct server_connection *connection)
{
    uv_os_fd_t fd;
    int result = uv_fileno((const uv_handle_t *)&connection->tcp, &fd);
    assert(result == 0); /* the socket is open */
    struct pollfd socket = {.fd = fd, .events = POLLRDHUP};
    return poll(&socket, 1, 0) == 1 && (socket.revents & (POLLRDHUP | POLLHUP | POLLERR)) != 0;
}

/* Returns whether the connection may run a handshake step now. If not, the connection is
 * requeued, or closed if its client is gone.
 *
 * Handshakes in progress have priority over new ones. Without that priority, clients would time
 * out between two steps under load, and the work of their first step would be wasted. */
static bool may_run_step(struct server_connection *connection)
{
    struct server_shared *shared = connection->shared;
    struct server_tls *tls = connection->tls;
    /* Wait if the time budget is used up. A new handshake also waits while any handshake in
     * progress has a step pending. */
    if (!has_handshake_budget(shared) ||
        (!tls->handshake_started && shared->tls_shared.pending_handshakes > 0)) {
        deferred_queue_add(&shared->deferred_work, &connection->item);
        return false;
    }
    if (!tls->handshake_started && client_disconnected(connection)) {
        server_connection_close(connection, NULL);
        return false;
    }
    if (!tls->handshake_started) {
        /* Restart the timeout for the client's opening bytes (the preface). The time spent waiting
         * for the server must not count against the client. */
        connection->opened_ms = server_connection_now_ms(connection);
    }
    if (tls->has_next_step) {
        shared->tls_shared.pending_handshakes--;
    }
    tls->has_next_step = false;
    tls->handshake_started = true;
    return true;
}

bool server_tls_is_waiting(const struct server_connection *connection)
{
    return connection->tls != NULL && !connection->tls->handshake_started;
}

void server_tls_write(struct server_connection *connection)
{
    if (!connection->wire.busy && wire_write(&connection->wire) != 0) {
        server_connection_close(connection, NULL); /* the client has disconnected */
    }
}

bool server_tls_resume(struct server_connection *connection, struct bytes *plain)
{
    struct server_shared *shared = connection->shared;
    if (!may_run_step(connection)) {
        return false;
    }
    uint64_t since_ns = uv_hrtime();
    bool ok = receive(connection, buffer_bytes(&connection->tls->handshake_input), plain);
    shared->tls_shared.spent_ns += uv_hrtime() - since_ns;
    buffer_free(&connection->tls->handshake_input);
    if (ok) {
        server_tls_write(connection);
    }
    if (connection->state != CONNECTION_NEW) {
        return false;
    }
    server_connection_start_reading(connection);
    return true;
}

/* ---- application data ---- */

bool server_tls_read(struct server_connection *connection, struct bytes *input)
{
    if (!receive(connection, *input, input)) {
        return false;
    }
    server_connection_wake(connection); /* TLS may have records of its own to send */
    return input->len > 0;
}

bool server_tls_gather(struct server_connection *connection, struct error *error)
{
    struct buffer *plain_out = &connection->shared->tls_shared.plain_out;
    buffer_clear(plain_out);
    return server_session_gather(connection->session, plain_out, LIMIT_WRITE_BYTES, error) &&
           tls_session_send(connection->tls->session, buffer_bytes(plain_out),
                            &connection->wire.gathered, error);
}

void server_tls_end(struct server_connection *connection)
{
    tls_session_end(connection->tls->session, &connection->wire.gathered);
}

const char *server_tls_subject(const struct server_connection *connection)
{
    return connection->tls != NULL ? tls_session_subject(connection->tls->session) : NULL;
}

struct tls_session *server_tls_session(const struct server_connection *connection)
{
    return connection->tls != NULL ? connection->tls->session : NULL;
}
