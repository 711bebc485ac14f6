/*
 * server_timeouts.c - closes connections that are stalled, silent or idle. The checks run about
 * once a second.
 *
 * The timeouts are in struct rpc_server_limits. A slow client loses only its own connection, and
 * does not affect others.
 */
#include "server_connection_state.h"
#include "server_tls.h"

/* SHUTDOWN_NOTICE_MS is the wait for the shutdown PING's acknowledgement, after which the final
 * GOAWAY is sent anyway. LINGER_MS is the maximum time in CONNECTION_LINGERING. */
#define SHUTDOWN_NOTICE_MS 1000
#define LINGER_MS          1000

/* Pings a silent client that has calls in flight, and closes the connection if the client does not
 * respond. A client without calls is never pinged, because some clients read only while they have
 * calls. */
static void check_liveness(struct server_connection *connection, uint64_t now)
{
    uint64_t silence_ms = connection->shared->registry->limits.silence_ms;
    if (connection->session->calls == NULL) {
        connection->last_input_ms = now;
        connection->ping_sent_ms = 0;
    } else if (connection->ping_sent_ms != 0 && now - connection->ping_sent_ms >= silence_ms) {
        server_connection_close(connection, "stopped responding with calls in flight");
    } else if (connection->ping_sent_ms == 0 && now - connection->last_input_ms >= silence_ms) {
        connection->ping_sent_ms = now;
        server_session_ping(connection->session);
    }
}

/* Applies the idle timeout to HTTP/1.1, which has no ping. TCP keepalive detects dead clients
 * (protocol_detection.c), but cannot tell whether a live client will send another request. */
static void check_idle(struct server_connection *connection, uint64_t now)
{
    /*
     * A client that has closed its sending side may since have disconnected completely. Repeating
     * server_session_half_close probes for that, if an HTTP/1.1 request is waiting for its
     * response.
     */
    if (connection->is_half_closed) {
        server_session_half_close(connection->session);
    }
    if (connection->session->calls != NULL) {
        connection->last_input_ms = now;
    } else if (now - connection->last_input_ms >= connection->shared->registry->limits.idle_ms) {
        server_session_begin_shutdown(connection->session);
    }
}

static void check_open_connection(struct server_connection *connection, uint64_t now)
{
    struct server_session *session = connection->session;
    /*
     * `progress` grows whenever the socket accepts bytes or the session encodes more of a response
     * for sending. The value itself has no meaning. The connection is stalled if output is waiting
     * and `progress` has not changed.
     */
    uint64_t progress = wire_progress(&connection->wire) + session->framed_bytes;
    bool waiting = connection->wire.busy || server_session_waiting_bytes(session) > 0;
    if (!waiting || progress != connection->progress) {
        connection->progress = progress;
        connection->progress_ms = now;
    } else if (now - connection->progress_ms >=
               connection->shared->registry->limits.stall_timeout_ms) {
        server_connection_close(connection, "is not reading its replies");
        return;
    }
    if (connection->is_shutting_down && now - connection->shutdown_ms >= SHUTDOWN_NOTICE_MS) {
        server_session_finish_shutdown(session);
    }
    if (session->type->send_ping != NULL) {
        check_liveness(connection, now);
    } else {
        check_idle(connection, now);
    }
}

static bool preface_timed_out(const struct server_connection *connection, uint64_t now)
{
    return now - connection->opened_ms >= connection->shared->registry->limits.preface_timeout_ms;
}

#define PREFACE_TIMED_OUT "did not send a request in time"

void server_connection_check_timeouts(struct server_connection *connection)
{
    uint64_t now = server_connection_now_ms(connection);
    switch (connection->state) {
    case CONNECTION_NEW:
        /*
         * Browsers open connections speculatively, and may never use them. If no byte has arrived,
         * pass NULL as the reason, so that nothing is logged.
         */
        if (preface_timed_out(connection, now) && !server_tls_is_waiting(connection)) {
            server_connection_close(connection,
                                    connection->initial_input.len != 0 ? PREFACE_TIMED_OUT : NULL);
        }
        return;
    case CONNECTION_OPEN:
        if (!connection->session->received_preface && preface_timed_out(connection, now)) {
            server_connection_close(connection, PREFACE_TIMED_OUT);
        } else {
            check_open_connection(connection, now);
        }
        return;
    case CONNECTION_LINGERING:
        if (now - connection->linger_ms >= LINGER_MS) {
            server_connection_close(connection, NULL);
        }
        return;
    case CONNECTION_CLOSING:
        return;
    }
}
