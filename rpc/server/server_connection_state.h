/*
 * server_connection_state.h - what a connection keeps, for the files that it is made of:
 * server_opening.c finds out what is spoken, server_connection.c moves its bytes, server_tls.c
 * stands between the two where they are in TLS, server_patience.c looks at the clock.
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
    struct server_connection_host *host;
    struct server_connection *next;
    struct server_connection *previous;
    struct server_session *session; /* NULL: it is not known yet what is spoken */
    struct wire wire;
    struct turn_item item;
    uv_shutdown_t shutdown;
    enum connection_state state;
    struct buffer first;    /* NEW: what has come, */
    struct server_tls *tls; /* and in what; NULL: plain */
    bool reading;
    bool is_heard_out; /* the client has shut its end, and waits for answers */
    bool saying_goodbye;
    uint64_t opened_ms;
    uint64_t goodbye_ms;
    uint64_t linger_ms;
    uint64_t progress; /* as last seen, and */
    uint64_t progress_ms;
    uint64_t heard_ms; /* when bytes came last, or there was nobody to hear from */
    uint64_t asked_ms; /* for a sign of life; 0: not since then */
};

static inline uint64_t server_connection_now_ms(const struct server_connection *connection)
{
    return uv_now(connection->host->loop);
}

/* Closes it at once. A reason is told as a notice; NULL: nothing to tell. */
void server_connection_cut(struct server_connection *connection, const char *reason);

/* For a notice: "the client at ADDRESS `what``detail`". */
void server_connection_complain(struct server_connection *connection, const char *what,
                                const char *detail);
/* Nothing more is said or heard. */
void server_connection_linger(struct server_connection *connection);
/* Reads on, unless it does or the client has said its end. */
void server_connection_read(struct server_connection *connection);
/* For sessions: there may be something to send or to end. */
void server_connection_wake(void *connection);
/* OPEN: takes what the client says, in plain. */
void server_connection_take(struct server_connection *connection, struct bytes input);

#endif
