/*
 * server_patience.c - ends connections that hold the server up: looked at every second or so.
 *
 * Each rule has its limit in struct rpc_server_limits. A client that is slow loses its own
 * connection, and nobody else notices.
 */
#include "server_connection_state.h"
#include "server_tls.h"

/* How long the goodbye's notice works before the real one is said to a client that does not answer
 * PING, and how long a connection lingers. */
#define GOODBYE_MS 1000
#define LINGER_MS  1000

/* Whoever waits for an answer answers a question, too; else it is gone, and its calls with it.
 * Without calls nobody is asked: some clients only read while they have some. */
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

/* Where the protocol has no question, TCP asks (server_connection.c), and it has no other way to
 * tell whether somebody will come back. */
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
        /* Browsers connect ahead of what they may ask for: silence is nobody's mistake. */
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
