/*
 * server_patience.c - closes connections that are stalled, silent or idle. The checks run about
 * once a second.
 *
 * The timeouts are in struct rpc_server_limits. A slow client loses only its own connection, and
 * does not affect others.
 */
#include "server_connection_state.h"
#include "server_tls.h"

/* How long to wait for the shutdown PING's acknowledgement before sending the final GOAWAY, and how
 * long a connection lingers. */
#define GOODBYE_MS 1000
#define LINGER_MS  1000

/* Pings a silent client that has calls in flight, and closes the connection if it does not respond.
 * A client without calls is never pinged, because some clients read only while they have calls. */
static void look_for_life(struct server_connection *connection, uint64_t now)
{
    uint64_t silence_ms = connection->host->registry->limits.silence_ms;
    if (connection->session->calls == NULL) {
        connection->heard_ms = now;
        connection->asked_ms = 0;
    } else if (connection->asked_ms != 0 && now - connection->asked_ms >= silence_ms) {
        server_connection_cut(connection, "stopped responding with calls in flight");
    } else if (connection->asked_ms == 0 && now - connection->heard_ms >= silence_ms) {
        connection->asked_ms = now;
        server_session_ask(connection->session);
    }
}

/* Applies the idle timeout to HTTP/1.1, which has no ping. TCP keepalive detects dead clients
 * (server_opening.c), but cannot tell whether a live client will send another request. */
static void look_for_use(struct server_connection *connection, uint64_t now)
{
    if (connection->is_heard_out) {
        server_session_hear_out(connection->session);
    }
    if (connection->session->calls != NULL) {
        connection->heard_ms = now;
    } else if (now - connection->heard_ms >= connection->host->registry->limits.idle_ms) {
        server_session_say_goodbye(connection->session);
    }
}

static void sweep_open(struct server_connection *connection, uint64_t now)
{
    struct server_session *session = connection->session;
    uint64_t progress = wire_progress(&connection->wire) + session->framed_bytes;
    bool waiting = connection->wire.busy || server_session_waiting_bytes(session) > 0;
    if (!waiting || progress != connection->progress) {
        connection->progress = progress;
        connection->progress_ms = now;
    } else if (now - connection->progress_ms >=
               connection->host->registry->limits.stall_timeout_ms) {
        server_connection_cut(connection, "is not reading its replies");
        return;
    }
    if (connection->saying_goodbye && now - connection->goodbye_ms >= GOODBYE_MS) {
        server_session_say_last(session);
    }
    if (session->type->ask != NULL) {
        look_for_life(connection, now);
    } else {
        look_for_use(connection, now);
    }
}

static bool is_late(const struct server_connection *connection, uint64_t now)
{
    return now - connection->opened_ms >= connection->host->registry->limits.preface_timeout_ms;
}

#define BEGAN_LATE "did not send a request in time"

void server_connection_sweep(struct server_connection *connection)
{
    uint64_t now = server_connection_now_ms(connection);
    switch (connection->state) {
    case CONNECTION_NEW:
        /* Browsers open connections speculatively, so a silent one is closed without a notice. */
        if (is_late(connection, now) && !server_tls_is_waiting(connection)) {
            server_connection_cut(connection, connection->first.len != 0 ? BEGAN_LATE : NULL);
        }
        return;
    case CONNECTION_OPEN:
        if (!connection->session->greeted && is_late(connection, now)) {
            server_connection_cut(connection, BEGAN_LATE);
        } else {
            sweep_open(connection, now);
        }
        return;
    case CONNECTION_LINGERING:
        if (now - connection->linger_ms >= LINGER_MS) {
            server_connection_cut(connection, NULL);
        }
        return;
    case CONNECTION_CLOSING:
        return;
    }
}
