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

/* Writes the W3C traceparent header to send to the cluster. The header names the gateway's span for
 * this call. If the gateway has no such span, it names the caller's span, provided that the
 * caller's trace is sampled. Otherwise the function returns false. */
bool traces_parent(const struct rpc_call *call, char out[TRACE_PARENT_BYTES + 1]);

#endif
