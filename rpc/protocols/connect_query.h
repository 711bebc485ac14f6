/*
 * connect_query.h - parses the query string of a Connect unary GET, which contains the request
 * message. Source: connectrpc.com, "Connect Protocol Reference", Unary-Get-Request.
 */
#ifndef RPC_CONNECT_QUERY_H
#define RPC_CONNECT_QUERY_H

#include "base/bytes.h"

/* The Connect parameters. The byte strings point into the query and are still percent-encoded. */
struct connect_query {
    bool is_connect; /* connect=v1 */
    bool is_base64;
    struct bytes encoding;
    struct bytes compression;
    struct bytes message;
};

void connect_query_read(struct bytes query, struct connect_query *out);
/* Decodes the `message` parameter and appends it to `out`. Returns false if its base64 is
 * invalid. */
bool connect_query_message(const struct connect_query *query, struct buffer *out);

#endif
