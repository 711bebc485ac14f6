/*
 * connect_query.h - Connect's unary GET: a message inside of a query string. Source:
 * connectrpc.com, "Connect Protocol Reference", Unary-Get-Request. Pure.
 */
#ifndef RPC_CONNECT_QUERY_H
#define RPC_CONNECT_QUERY_H

#include "base/bytes.h"

/* Views of the query, as it came. */
struct connect_query {
    bool is_connect; /* connect=v1 */
    bool is_base64;
    struct bytes encoding;
    struct bytes compression;
    struct bytes message;
};

void connect_query_read(struct bytes query, struct connect_query *out);
/* Appends the message as it was before it was put there. False: it is no base64. */
bool connect_query_message(const struct connect_query *query, struct buffer *out);

#endif
