/*
 * client_connection.h - one connection of an RPC client, from name resolution until it is closed.
 */
#ifndef RPC_CLIENT_CONNECTION_H
#define RPC_CLIENT_CONNECTION_H

#include <uv.h>

#include "base/address.h"
#include "deferred_queue.h"
#include "http/http2_client_session.h"

struct client_connection;

/* The part of the client that hosts its connections: the state that they share, and their callbacks
 * into the client. A variable named `host` refers to this struct, not to a network host. No
 * callback runs from within client_connection_open. */
struct client_connection_host {
    uv_loop_t *loop;
    struct deferred_queue deferred_work;
    struct address address;
    char authority[LIMIT_ADDRESS_BYTES + 1];
    uint64_t connect_timeout_ms;
    uint64_t keepalive_ms;
    char *read_buffer;
    size_t read_buffer_bytes;
    struct tls_target *tls;                /* NULL without TLS */
    struct buffer plain_in;                /* decrypted input; used by one connection at a time */
    struct buffer plain_out;               /* output before encryption; likewise shared */
    struct client_connection *connections; /* head of the list of all connections */
    /* Called when the HTTP/2 handshake is complete and requests may be submitted. Called again if
     * the server changes its settings, which may allow more streams. */
    void (*on_ready)(struct client_connection_host *host, struct client_connection *connection);
    /* Called on GOAWAY. The connection accepts no new requests, but submitted ones may still
     * succeed. */
    void (*on_goaway)(struct client_connection_host *host, struct client_connection *connection);
    /* Called when connecting fails or the connection is lost. The connection's requests end right
     * after this callback. */
    void (*on_lost)(struct client_connection_host *host, struct client_connection *connection,
                    const char *reason);
    /* Called after a connection has been freed. */
    void (*on_closed)(struct client_connection_host *host);
};

struct client_connection *client_connection_open(struct client_connection_host *host);
/* Closes the connection without calling on_lost. Its requests end with UNAVAILABLE and `reason`, or
 * with CANCELLED if `reason` is NULL. */
void client_connection_close(struct client_connection *connection, const char *reason);
/* Returns true if the server allows another concurrent request on the connection. */
bool client_connection_has_free_stream(const struct client_connection *connection);
size_t client_connection_request_count(const struct client_connection *connection);
/* Submits a request; allowed only after on_ready. Returns false if the request has taken the last
 * stream id, so that the connection must be retired. */
bool client_connection_submit(struct client_connection *connection, struct rpc_request *request,
                              uint64_t timeout_ms);
/* Stops accepting requests, and closes the connection when the last one has ended. */
void client_connection_retire(struct client_connection *connection);
/* Returns the time at which client_connection_check_timeouts should next be called, or UINT64_MAX
 * if it is not needed. */
uint64_t client_connection_due_ms(const struct client_connection *connection);
void client_connection_check_timeouts(struct client_connection *connection);
/* Returns the next connection in host->connections, or NULL. */
struct client_connection *client_connection_next(struct client_connection *connection);

#endif
