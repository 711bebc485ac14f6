/*
 * call_ending.h - what an answer says at its end beside its status: trailers, and details of a
 * failure for programs. Most answers have neither, and cost nothing for it.
 *
 * gRPC has the details as a google.rpc.Status in a trailer, Connect in its error object. Sources:
 * the gRPC project's "Error handling" guide, "Richer error model"; connectrpc.com, "Connect
 * Protocol Reference", Error-Detail and Unary-Response.
 */
#ifndef RPC_CALL_ENDING_H
#define RPC_CALL_ENDING_H

#include "call.h"

struct call_ending {
    struct header_list trailers;
    struct buffer details; /* as a google.rpc.Status has them on the wire */
};

void call_ending_free(struct call_ending *ending); /* may be NULL */

/* NULL: there are none. */
static inline const struct header_list *call_trailers(const struct rpc_call *call)
{
    return call->ending != NULL ? &call->ending->trailers : NULL;
}

/* For an answer whose end has to be said at its beginning: appends `metadata`, which may be NULL,
 * and the trailers, each with the prefix before its name. */
void call_ending_join(const struct rpc_call *call, const struct header_list *metadata,
                      const char *prefix, struct header_list *out);

/* The value of grpc-status-details-bin, appended; nothing without details. */
void call_ending_append_status(const struct rpc_call *call, enum rpc_status status,
                               const char *words, struct buffer *out);
/* The member `details` of Connect's error object, with a comma in front; nothing without them. */
void call_ending_append_details(const struct rpc_call *call, struct buffer *out);

#endif
