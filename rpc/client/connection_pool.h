/*
 * connection_pool.h - chooses the connection for a client's next request, and decides when the
 * client needs another one.
 *
 * Requests stay on one connection until it has no free stream, because only a single connection
 * delivers them in order.
 */
#ifndef RPC_CONNECTION_POOL_H
#define RPC_CONNECTION_POOL_H

#include "base/limits.h"
#include "client_connection.h"

/* A zeroed struct is an empty pool. Retired connections are not in it. */
struct connection_pool {
    struct client_connection *ready[LIMIT_CLIENT_CONNECTIONS]; /* the last choice is first */
    size_t ready_count;
    struct client_connection *connecting; /* NULL if none is being opened */
    size_t max_streams;                   /* see rpc_client_set_max_streams */
    uint64_t grow_after_ms;
};

/* Returns the connection for the next request, or NULL if the request must wait. */
struct client_connection *connection_pool_choose(struct connection_pool *pool,
                                                 const struct client_connection_host *host);
/* Returns true if a connection should be opened for requests that must wait. */
bool connection_pool_should_grow(const struct connection_pool *pool,
                                 const struct client_connection_host *host);
/* Makes the `connecting` connection available for requests. */
void connection_pool_mark_ready(struct connection_pool *pool);
bool connection_pool_is_ready(const struct connection_pool *pool,
                              const struct client_connection *connection);
/* Removes a connection that was lost or retired. Returns false if it was not in the pool. */
bool connection_pool_remove(struct connection_pool *pool,
                            const struct client_connection *connection, uint64_t now_ms);

#endif
