/* server_connection.h - an accepted socket and its HTTP session. */
#ifndef RPC_SERVER_CONNECTION_H
#define RPC_SERVER_CONNECTION_H

#include <uv.h>

#include "call.h"
#include "deferred_queue.h"
#include "read_budget.h"

struct server_connection;

/* State shared by all TLS connections of a server. */
struct tls_shared {
    struct buffer plain_in;  /* decrypted input; used by one connection at a time */
    struct buffer plain_out; /* output before encryption; likewise shared */
    /* These limit the time spent on handshakes in one pass over server_shared.deferred_work. `pass`
     * is the number of a pass, and spent_ns is the handshake time used in that pass. */
    uint64_t pass;
    uint64_t spent_ns;
    size_t pending_handshakes; /* number of half-finished handshakes with input pending */
};

/* State shared by all connections of a server, and their callbacks into the server. */
struct server_shared {
    uv_loop_t *loop;
    struct call_registry *registry;
    struct deferred_queue deferred_work;
    char *read_buffer; /* shared, because libuv reads one connection at a time */
    size_t read_buffer_bytes;
    struct read_budget read_budget;
    struct deferred_item queued_reads; /* runs server_connection_read_queued */
    struct tls_context *tls;           /* NULL if TLS is disabled */
    bool tls_only;
    struct tls_shared tls_shared;
    struct server_connection *connections;
    /* Called after input was processed, which may have added deadlines. */
    void (*on_received)(struct server_shared *shared);
    /* Called after a connection has been freed. */
    void (*on_closed)(struct server_shared *shared);
};

/* Accepts the pending connection of `listener`. A connection over the limit is closed at once. */
void server_connection_accept(struct server_shared *shared, uv_stream_t *listener);
/* Lets the connections in the read budget's queue read, while there is time. */
void server_connection_read_queued(struct deferred_item *queued_reads);
/* Writes as much pending output as the socket accepts without blocking, then closes the
 * connection. */
void server_connection_finish(struct server_connection *connection);
/* Starts a graceful shutdown. A connection whose protocol is not detected yet is closed at
 * once. */
void server_connection_begin_shutdown(struct server_connection *connection);
/* Schedules the end of the connection's streams. See server_streams_stop. */
void server_connection_stop_streams(struct server_connection *connection);
/* Enforces the connection's timeouts. The server calls this periodically. */
void server_connection_check_timeouts(struct server_connection *connection);
struct server_connection *server_connection_next(struct server_connection *connection);

#endif
