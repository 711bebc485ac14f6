/*
 * call_ending.h - the trailers and error details of a response. Most responses have neither, so
 * this state is allocated on demand.
 *
 * gRPC sends the details as a google.rpc.Status in a trailer, and Connect sends them in its error
 * object. Sources: the gRPC project's "Error handling" guide, "Richer error model"; connectrpc.com,
 * "Connect Protocol Reference", Error-Detail and Unary-Response.
 */
#ifndef RPC_CALL_ENDING_H
#define RPC_CALL_ENDING_H

#include "call.h"

struct call_ending {
    struct header_list trailers;
    struct buffer details; /* encoded as the `details` field of a google.rpc.Status */
};

void call_ending_free(struct call_ending *ending); /* may be NULL */

/* Returns the call's trailers, or NULL if it has none. */
static inline const struct header_list *call_trailers(const struct rpc_call *call)
{
    return call->ending != NULL ? &call->ending->trailers : NULL;
}

/* Merges headers and trailers for a response that must send both at the start. Appends `metadata`
 * (may be NULL) to `out`, and then each trailer with `prefix` before its name. */
void call_ending_merge_headers(const struct rpc_call *call, const struct header_list *metadata,
                               const char *prefix, struct header_list *out);

/* Appends the value of grpc-status-details-bin, or nothing if the call has no details. */
void call_ending_append_status(const struct rpc_call *call, enum rpc_status status,
                               const char *status_message, struct buffer *out);
/* Appends a comma and the `details` member of Connect's error object, or nothing if the call has no
 * details. */
void call_ending_append_details(const struct rpc_call *call, struct buffer *out);

#endif
