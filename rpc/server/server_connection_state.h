/*
 * server_connection_state.h - the private state of a server connection, shared by these files:
 * - protocol_detection.c detects the protocol.
 * - server_connection.c does the socket I/O.
 * - server_tls.c encrypts and decrypts.
 * - server_timeouts.c enforces the timeouts.
 */
#ifndef RPC_SERVER_CONNECTION_STATE_H
#define RPC_SERVER_CONNECTION_STATE_H

#include "server_connection.h"
#include "server_session.h"
#include "wire.h"

enum connection_state {
    CONNECTION_NEW,
    CONNECTION_OPEN,
    CONNECTION_LINGERING,
    CONNECTION_CLOSING,
};

struct server_connection {
    uv_tcp_t tcp;
    struct server_shared *shared;
    struct server_connection *next;
    struct server_connection *previous;
    struct server_session *session; /* NULL until the protocol is detected */
    struct wire wire;
    struct deferred_item item;
    uv_shutdown_t shutdown;
    enum connection_state state;
    struct buffer initial_input; /* in NEW, the plaintext received so far */
    struct server_tls *tls;      /* NULL without TLS */
    struct read_turn read_turn;
    bool reading;
    bool is_half_closed; /* the client has half-closed, and waits for responses */
    bool is_shutting_down;
    /* The start of the timeout for receiving the client's opening bytes (the preface). */
    uint64_t opened_ms;
    uint64_t shutdown_ms; /* when the graceful shutdown started */
    uint64_t linger_ms;   /* when the connection entered LINGERING */
    /* These two detect stalled output. `progress` is the count of output bytes at the last check.
     * progress_ms is the time of the last check that found no stall: the count had changed, or no
     * output was waiting. */
    uint64_t progress;
    uint64_t progress_ms;
    /* The time from which the silence and idle timeouts are measured. It is normally the time of
     * the last input. While the timeout does not apply, each check resets it to the current time
     * (server_timeouts.c). */
    uint64_t last_input_ms;
    uint64_t ping_sent_ms; /* when the unanswered PING was sent; 0 if there is none */
};

static inline uint64_t server_connection_now_ms(const struct server_connection *connection)
{
    return uv_now(connection->shared->loop);
}

/* Closes the connection at once. If `reason` is not NULL, reports it as a notice. */
void server_connection_close(struct server_connection *connection, const char *reason);

/* Counts a dropped connection, and reports the notice "the client at ADDRESS <what><detail>". */
void server_connection_report_drop(struct server_connection *connection, const char *what,
                                   const char *detail);
/* Shuts down the sending side and enters LINGERING, which discards further input. */
void server_connection_linger(struct server_connection *connection);
/* Starts reading, unless the connection is already reading or the client has half-closed. */
void server_connection_start_reading(struct server_connection *connection);
void server_connection_stop_reading(struct server_connection *connection);
/* Schedules a flush. Sessions call this when they may have output or may have finished. */
void server_connection_wake(void *connection);
/* Passes plaintext input to the session of an OPEN connection. */
void server_connection_feed(struct server_connection *connection, struct bytes input);

#endif
