/*
 * grpc_face.h - gRPC as a face of calls. Source: the gRPC project's PROTOCOL-HTTP2.md,
 * statuscodes.md and compression.md.
 */
#ifndef RPC_GRPC_FACE_H
#define RPC_GRPC_FACE_H

#include "server/call.h"

extern const struct call_face grpc_face;

/* The one message of a request, in its envelope: bytes of it; and is it whole? */
bool grpc_take_message(struct rpc_call *call, struct bytes data, struct call_refusal *why);
bool grpc_check_message(struct rpc_call *call, struct call_refusal *why);

/* Those that are taken go with the refusal. */
static inline void grpc_tell_encodings(struct call_refusal *why)
{
    why->field = "grpc-accept-encoding";
    why->value = "identity";
}

/* A failure in one frame ("trailers-only"), also for a stream that has no call. `space` holds what
 * the fields point to: zero-initialise, and free it when they have been handed on. */
void grpc_fill_failure(struct answer_fields *head, const struct call_registry *registry,
                       enum rpc_status status, const char *words,
                       const struct header_list *metadata, struct buffer *space);

#endif
