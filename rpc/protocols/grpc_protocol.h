/*
 * grpc_protocol.h - the server side of the gRPC protocol. Sources: the gRPC project's
 * PROTOCOL-HTTP2.md, statuscodes.md and compression.md.
 */
#ifndef RPC_GRPC_PROTOCOL_H
#define RPC_GRPC_PROTOCOL_H

#include "server/call.h"

extern const struct call_protocol grpc_protocol;

/* grpc_take_message consumes bytes of a length-prefixed request message, and grpc_check_message
 * checks that the message is complete. Both return false if the call must be refused. */
bool grpc_take_message(struct rpc_call *call, struct bytes data, struct call_refusal *why);
bool grpc_check_message(struct rpc_call *call, struct call_refusal *why);

/* Adds the list of supported encodings to a refusal. */
static inline void grpc_add_accept_encoding(struct call_refusal *why)
{
    why->field = "grpc-accept-encoding";
    why->value = "identity";
}

/* Fills `head` with a "trailers-only" error response. It also works for a stream that has no call.
 * The header values are kept in `storage`. Zero-initialize that buffer, and free it after passing
 * `head` to the session. */
void grpc_fill_failure(struct answer_fields *head, const struct call_registry *registry,
                       enum rpc_status status, const char *status_message,
                       const struct header_list *metadata, struct buffer *storage);

#endif
