/*
 * call_trace.h - follows a call that is traced: what it asks for, how long each part of its way
 * takes, and what became of it. At its end the spans go to the collector (trace/tracer.h).
 *
 *     holdfast.v1.Ledger/Reserve      from the handler to the last byte of the answer
 *       wait, commit, apply, reply    for its entry; for a majority; into the state; to the client
 *       forward                       on a node that does not lead: the leader's span is below it
 *       confirm, read, reply          of a read: is this the latest state? what does it say?
 *
 * A call is traced if its caller says so (traceparent), and some of those that say nothing. So is a
 * command whose trace_id is the text of a traceparent: of an Execute that gathers the commands of
 * many callers, each is followed in its own caller's trace.
 *
 * Threads: the loop's. Bounds: LIMIT_TRACED_CALLS; beyond them a call goes untraced, and is
 * counted.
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
    size_t count; /* calls and commands that are being traced */
};

/* The hooks of struct rpc_call_follower. Only the first one uses a context. */
struct call_trace *call_trace_begin(struct call_traces *traces, struct rpc_call *call);
void call_trace_returned(void *context, void *trace);
void call_trace_answered(void *context, void *followed, const struct rpc_call_outcome *outcome);
void call_trace_end(void *context, void *followed);

/* The next part of the call's way begins here, and the one before ends; the same again does
 * nothing. `name` is a literal. */
void call_trace_step(struct call_trace *trace, const char *name);
/* What the next node is to hear as its parent. */
void call_trace_parent(const struct call_trace *trace, char out[TRACE_PARENT_BYTES + 1]);

/* For the admission of a call's commands, while traces are on. Of a traced call, one that names no
 * trace gets the call's, for the history. */
struct command_following {
    struct command_follower follower; /* first */
    struct call_traces *traces;
    struct rpc_call *call;
    bool is_single; /* the call has this command, and no other */
};
struct command_following call_trace_follow(struct call_traces *traces, struct rpc_call *call,
                                           bool is_single);
/* Of the next command, in their order. */
void call_trace_result(struct call_trace *trace, const struct ledger_result *result);

#endif
