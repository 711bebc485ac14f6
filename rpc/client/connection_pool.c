/* connection_pool.c - see connection_pool.h. */
#include "connection_pool.h"

#include <assert.h>

/* After losing a connection, a pool that still has another waits this long before it grows. Calls
 * would otherwise reconnect without pause to a server that is at its limit of connections. */
#define GROW_PAUSE_MS 1000

/* Counts retired connections too, because the server is still working on their calls. */
static size_t streams_in_use(const struct client_connection_host *host)
{
    size_t count = 0;
    for (struct client_connection *at = host->connections; at != NULL;
         at = client_connection_next(at)) {
        count += client_connection_request_count(at);
    }
    return count;
}

struct client_connection *connection_pool_choose(struct connection_pool *pool,
                                                 const struct client_connection_host *host)
{
    if (pool->max_streams != 0 && streams_in_use(host) >= pool->max_streams) {
        return NULL;
    }
    for (size_t i = 0; i < pool->ready_count; i++) {
        struct client_connection *connection = pool->ready[i];
        if (client_connection_has_free_stream(connection)) {
            pool->ready[i] = pool->ready[0];
            pool->ready[0] = connection;
            return connection;
        }
    }
    return NULL;
}

bool connection_pool_should_grow(const struct connection_pool *pool,
                                 const struct client_connection_host *host)
{
    if (pool->connecting != NULL || pool->ready_count == LIMIT_CLIENT_CONNECTIONS) {
        return false;
    }
    return pool->ready_count == 0 ||
           (streams_in_use(host) < pool->max_streams && uv_now(host->loop) >= pool->grow_after_ms);
}

void connection_pool_mark_ready(struct connection_pool *pool)
{
    assert(pool->connecting != NULL && pool->ready_count < LIMIT_CLIENT_CONNECTIONS);
    pool->ready[pool->ready_count++] = pool->connecting;
    pool->connecting = NULL;
}

/* Returns ready_count if the connection is not among the ready ones. */
static size_t ready_index(const struct connection_pool *pool,
                          const struct client_connection *connection)
{
    size_t i = 0;
    while (i < pool->ready_count && pool->ready[i] != connection) {
        i++;
    }
    return i;
}

bool connection_pool_is_ready(const struct connection_pool *pool,
                              const struct client_connection *connection)
{
    return ready_index(pool, connection) < pool->ready_count;
}

bool connection_pool_remove(struct connection_pool *pool,
                            const struct client_connection *connection, uint64_t now_ms)
{
    size_t index = ready_index(pool, connection);
    if (connection == pool->connecting) {
        pool->connecting = NULL;
    } else if (index < pool->ready_count) {
        pool->ready[index] = pool->ready[--pool->ready_count];
    } else {
        return false;
    }
    pool->grow_after_ms = now_ms + GROW_PAUSE_MS;
    return true;
}
