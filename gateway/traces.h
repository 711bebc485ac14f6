/*
 * traces.h - distributed tracing of the gateway's calls. Each traced call gets a span in its
 * caller's trace, and the spans of the cluster's nodes become children of that span. See also
 * trace/tracer.h.
 */
#ifndef GATEWAY_TRACES_H
#define GATEWAY_TRACES_H

#include "rpc/server.h"
#include "trace/tracer.h"

/* Hooks for the RPC server. traces_begin starts a span, or returns NULL if the call is not traced.
 * traces_answered records the status. traces_end exports the span and frees it. */
void *traces_begin(struct tracer *tracer, const struct rpc_call *call);
void traces_answered(void *trace, enum rpc_status status);
void traces_end(struct tracer *tracer, void *trace);

/* Writes the traceparent to send to the cluster. It names the gateway's span if the call has one,
 * and otherwise the caller's span if that is sampled. Returns false if there is neither. */
bool traces_parent(const struct rpc_call *call, char out[TRACE_PARENT_BYTES + 1]);

#endif
