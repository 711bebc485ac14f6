/*
 * route.h - REST-style routes. For example, GET /stocks/{sku} selects an RPC method and sets the
 * `sku` field of its request. Routes let a server replace an existing service whose clients use
 * such paths and common JSON (json/message_json.h).
 *
 * If several routes match, the first path segment in which they differ decides: a literal wins over
 * a field.
 */
#ifndef RPC_ROUTE_H
#define RPC_ROUTE_H

#include "base/error.h"
#include "rpc/server.h"

struct call_target;

struct route {
    /* The HTTP method, such as "GET". */
    const char *verb;
    const char *path; /* pattern with field names in braces */
    const struct call_target *target;
    /* One bit per path segment, starting at the highest bit. A bit is set if its segment is a
     * field. */
    uint32_t fields;
};

/* The size of the longest Allow header value. */
#define ROUTE_ALLOW_BYTES sizeof "GET, HEAD, POST, PUT, PATCH, DELETE"

struct route_table {
    /* Sorted by `fields`, so that the first match is the most specific one. */
    struct route *routes;
    size_t count;
    char allowed[ROUTE_ALLOW_BYTES]; /* storage for the result of route_allowed_methods */
};

/* Adds a route. The target's RPC method must be unary, and each field in the path must be a
 * singular scalar field of the request (both asserted). */
void route_table_add(struct route_table *table, const struct rpc_route *route,
                     const struct call_target *target);
void route_table_free(struct route_table *table);

/* Returns the matching route, or NULL. `path` must not include the query. */
const struct route *route_find(const struct route_table *table, const char *verb,
                               struct bytes path);
/* Returns the HTTP methods that the path supports as an Allow header value, or NULL if there are
 * none. The string is valid until the next call. */
const char *route_allowed_methods(struct route_table *table, struct bytes path);

/* Appends the field values from `path` to the request message. Returns false if one is invalid. */
[[nodiscard]] bool route_add_fields(const struct route *route, struct bytes path,
                                    struct buffer *message, struct error *error);

#endif
