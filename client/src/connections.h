/*
 * connections.h - a client's connections to the nodes. Calls and streams share these connections
 * with the probes that check a reported leader address (hints.h).
 *
 * Used only on the thread of the client's event loop. There are at most LIMIT_CLIENT_ENDPOINTS
 * connections.
 */
#ifndef CLIENT_CONNECTIONS_H
#define CLIENT_CONNECTIONS_H

#include <uv.h>

#include "endpoints.h"
#include "rpc/client.h"

struct connections {
    uv_loop_t *loop;
    struct tls_context *tls; /* must outlive the loop; NULL: plaintext */
    char *authorization;     /* "Bearer ..."; NULL: no token */
    bool closing;
    struct endpoints endpoints;
};

/* Creates a connection, which connects on its first call. Returns NULL if the address is invalid.
 */
struct rpc_client *connections_open(struct connections *connections, const char *address,
                                    struct error *error);

/* Returns the index of the endpoint with this address, and adds it with a connection if it is new.
 * Returns ENDPOINT_NONE if the address is invalid or all entries are in use. */
size_t connections_find_or_add(struct connections *connections, const char *address,
                               enum endpoint_origin origin, struct error *error);

#endif
