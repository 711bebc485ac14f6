/*
 * route.h - paths that mean something: GET /stocks/{sku} is a method, and the sku of its request.
 * For servers that stand in for others, whose clients call by such paths and speak common JSON
 * (json/message_json.h).
 *
 * Of several that fit, the one counts that has a constant where the other has a field.
 */
#ifndef RPC_ROUTE_H
#define RPC_ROUTE_H

#include "base/error.h"
#include "rpc/server.h"

struct call_target;

struct route {
    const char *verb;
    const char *path; /* with fields in braces */
    const struct call_target *target;
    uint32_t fields; /* which parts are fields; the first part is the highest bit */
};

/* The verbs that there are, as an Allow field has them. */
#define ROUTE_ALLOW_BYTES sizeof "GET, HEAD, POST, PUT, PATCH, DELETE"

struct route_table {
    struct route *routes; /* those with a field later on first */
    size_t count;
    char allowed[ROUTE_ALLOW_BYTES]; /* see route_verbs */
};

/* A mistake in them is the caller's: each names a method that takes and gives one message, and
 * fields of it that are there once. */
void route_table_add(struct route_table *table, const struct rpc_route *route,
                     const struct call_target *target);
void route_table_free(struct route_table *table);

/* `path` without its query. NULL: there is none. */
const struct route *route_find(const struct route_table *table, const char *verb,
                               struct bytes path);
/* With which verbs the path could have been asked for; valid until the next question. NULL: with
 * none. */
const char *route_verbs(struct route_table *table, struct bytes path);

/* Appends the fields that stand in the path to the request. */
bool route_add_fields(const struct route *route, struct bytes path, struct buffer *message,
                      struct error *error);

#endif
