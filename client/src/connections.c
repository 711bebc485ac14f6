/*
 * connections.c - creates a client's connections and keeps them in its table of endpoints. See
 * connections.h.
 */
#include "connections.h"

#include "base/limits.h"

struct rpc_client *connections_open(struct connections *connections, const char *address,
                                    struct error *error)
{
    struct rpc_client_config config = {.address = address, .tls = connections->tls};
    return rpc_client_open(connections->loop, &config, error);
}

size_t connections_find_or_add(struct connections *connections, const char *address,
                               enum endpoint_origin origin, struct error *error)
{
    uint64_t now_ms = uv_now(connections->loop);
    void *dropped = NULL; /* the connection of an entry that is evicted to make space */
    size_t index = endpoints_lookup(&connections->endpoints, address);
    if (index == ENDPOINT_NONE) {
        /* Create the connection first, so that an invalid address does not evict an entry. */
        struct rpc_client *connection = connections_open(connections, address, error);
        if (connection == NULL) {
            return ENDPOINT_NONE;
        }
        index = endpoints_find_or_add(&connections->endpoints, address, origin, now_ms, &dropped);
        if (index == ENDPOINT_NONE) {
            rpc_client_close(connection, NULL, NULL);
            error_set(error, "cannot connect to %s: calls are in flight to %d other nodes", address,
                      LIMIT_CLIENT_ENDPOINTS);
            return ENDPOINT_NONE;
        }
        connections->endpoints.items[index].connection = connection;
        if (dropped != NULL) {
            rpc_client_close(dropped, NULL, NULL);
        }
        return index;
    }
    /*
     * The address is already known, so endpoints_find_or_add returns the same index. Each entry
     * records its origin, which is how the client learned the address. The call only replaces that
     * origin if `origin` is more trusted.
     */
    return endpoints_find_or_add(&connections->endpoints, address, origin, now_ms, &dropped);
}
