/*
 * call_trace_record.h - the data that is collected while a call is traced. call_trace.c fills it
 * in, and call_trace_spans.c converts it to spans.
 */
#ifndef NODE_CALL_TRACE_RECORD_H
#define NODE_CALL_TRACE_RECORD_H

#include "call_trace.h"

/* The maximum number of steps, which are the timed phases of a call. An Execute call carries a
 * batch of commands. If they need several log entries, the steps repeat for each entry. Steps
 * beyond the limit are not recorded, and their time is added to the last recorded step. */
#define MAX_TRACE_STEPS 12

struct trace_step {
    const char *name;
    struct trace_context context;
    uint64_t began_ns; /* from uv_hrtime, like all times in this file */
};

enum traced_role {
    TRACED_IN_CALL_SPAN,  /* the call's only command, which shares the call's span */
    TRACED_IN_CHILD_SPAN, /* part of an Execute, with a child span of the call's span */
    TRACED_IN_OWN_TRACE,  /* has its own span and steps in the trace that its trace_id names */
};

struct traced_command {
    enum traced_role role;
    uint32_t command_index; /* index among the call's commands */
    struct trace_context context;
    uint8_t parent_span[TRACE_SPAN_BYTES];
    const char *operation; /* such as "reserve" */
    char *order_id;        /* this and product_id are NULL if the command has none */
    char *product_id;
    char *channel; /* this and the next two are NULL if the command has none */
    char *pool;
    char *metadata;
    char *statement;  /* in CLI syntax, such as "reserve order-1 TEAPOT=2" */
    int64_t quantity; /* total units of all lines */
    uint32_t lines;
    bool has_result;
    enum ledger_verdict verdict;
    uint64_t log_index;
    int64_t rows; /* number of lines changed, or 1 for a change without lines */
    /* True if the result supplied `available`, from a stock level or from the first refused
     * line. */
    bool has_stock;
    int64_t available;
    int64_t reserved; /* -1 if the result does not report it */
};

struct call_trace {
    struct call_traces *traces;
    struct trace_context context; /* if not sampled, only individual commands are traced */
    uint8_t parent_span[TRACE_SPAN_BYTES];
    char trace_id[TRACE_ID_TEXT_BYTES + 1];
    const char *path;
    uint64_t began_ns;
    struct trace_step steps[MAX_TRACE_STEPS];
    size_t step_count;
    struct traced_command *commands;
    size_t command_count;
    size_t command_capacity;
    uint32_t commands_seen; /* number of commands seen, whether traced or not */
    uint32_t results;       /* number of results seen */
    size_t next;            /* index in `commands` of the first one without a result */
    enum rpc_status status;
};

/* Passes all spans of a finished call to the node's tracer. */
void call_trace_export(const struct call_trace *trace);

#endif
