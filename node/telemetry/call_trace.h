/*
 * call_trace.h - records a traced call's commands, the duration of each step, and the outcome. When
 * the call ends, its spans are sent to the collector (trace/tracer.h).
 *
 * The call's span is named after the method, such as holdfast.v1.Ledger/Reserve, and lasts from the
 * start of the handler to the last byte of the response. Each step is a child span:
 *
 *   wait      a command waits to be put into a log entry
 *   commit    the entry is replicated to a quorum
 *   apply     the entry is applied to the state
 *   forward   a follower forwards the call; the leader's span is a child of this one
 *   confirm   a read waits for confirmation that the state is current
 *   read      the query runs
 *   reply     the response is sent to the client
 *
 * A call is traced if its traceparent header asks for it. A sample of the calls without that header
 * is traced too. A command is also traced if its trace_id contains a traceparent. An Execute (the
 * batch RPC) can thus carry the commands of many callers, and each command appears in its own
 * caller's trace.
 *
 * Threads: event loop only. Bounds: at most LIMIT_TRACED_CALLS calls are traced at once. Further
 * calls run untraced, and their traces are counted as dropped.
 */
#ifndef NODE_CALL_TRACE_H
#define NODE_CALL_TRACE_H

#include "ledger/ledger.h"
#include "requests/admission.h"
#include "rpc/server.h"
#include "trace/tracer.h"

struct call_trace;

struct call_traces {
    struct tracer *tracer;
    size_t count; /* number of calls and commands that are being traced */
};

/* The hooks of struct rpc_call_tracer. They run before the handler, when the handler returns, when
 * the call is answered, and when the call ends. The last three ignore `context`. */
struct call_trace *call_trace_begin(struct call_traces *traces, struct rpc_call *call);
void call_trace_returned(void *context, void *trace);
void call_trace_answered(void *context, void *trace_data, const struct rpc_call_outcome *outcome);
void call_trace_end(void *context, void *trace_data);

/* Ends the current step and begins the step `name`, which must be a string literal. Does nothing if
 * that step is already the current one. */
void call_trace_step(struct call_trace *trace, const char *name);
/* Formats the traceparent header for forwarding the call to another node. */
void call_trace_parent(const struct call_trace *trace, char out[TRACE_PARENT_BYTES + 1]);

/* While tracing is on, requests/admission.h calls this hook for each incoming command. In a traced
 * call, a command without a trace_id gets the call's trace id, which the history then records. */
struct command_trace_hook {
    struct command_hook hook; /* must be the first member */
    struct call_traces *traces;
    struct rpc_call *call;
    bool is_single; /* the call consists of exactly one command */
};
struct command_trace_hook call_trace_command_hook(struct call_traces *traces, struct rpc_call *call,
                                                  bool is_single);
/* Discards the recorded commands, so that they can be admitted again. Accepts NULL. */
void call_trace_discard_commands(struct call_trace *trace);
/* Records the result of the call's next command. Results must be passed in command order. */
void call_trace_result(struct call_trace *trace, const struct ledger_result *result);

#endif
