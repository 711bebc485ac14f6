/*
 * call_trace_record.h - what is noted of a traced call until its end: call_trace.c fills it in,
 * call_trace_spans.c makes spans of it.
 */
#ifndef NODE_CALL_TRACE_RECORD_H
#define NODE_CALL_TRACE_RECORD_H

#include "call_trace.h"

/* An Execute may have its commands left over again and again: what comes later belongs to the last.
 */
#define TRACE_STEPS_MOST 12

struct trace_step {
    const char *name;
    struct trace_context context;
    uint64_t began_ns; /* uv_hrtime, as all times here */
};

enum traced_role {
    TRACED_CALL,   /* it is all that the call does, and belongs to its span */
    TRACED_PART,   /* of an Execute: a span within that of the call */
    TRACED_CALLER, /* its own caller's: a span in another trace, with steps of its own */
};

struct traced_command {
    enum traced_role role;
    uint32_t place; /* among the commands of the call */
    struct trace_context context;
    uint8_t above[TRACE_SPAN_BYTES];
    const char *operation; /* "reserve" */
    char *order_id;        /* NULL: it has none, as the next */
    char *product_id;
    char *statement;  /* as the command line has it, "reserve order-1 TEAPOT=2" */
    int64_t quantity; /* units of all lines */
    uint32_t lines;
    bool has_result;
    enum ledger_verdict verdict;
    uint64_t log_index;
    int64_t rows; /* stocks and orders that it has changed */
    bool has_stock;
    int64_t available;
    int64_t reserved; /* -1: not told */
};

struct call_trace {
    struct call_traces *traces;
    struct trace_context context; /* not sampled: some of its commands are followed alone */
    uint8_t above[TRACE_SPAN_BYTES];
    char trace_id[TRACE_ID_TEXT_BYTES + 1];
    const char *path;
    uint64_t began_ns;
    struct trace_step steps[TRACE_STEPS_MOST];
    size_t step_count;
    struct traced_command *commands;
    size_t command_count;
    size_t command_capacity;
    uint32_t seen;    /* commands, followed or not */
    uint32_t results; /* of them */
    size_t next;      /* of `commands`: whose result comes next, or later */
    enum rpc_status status;
};

/* Ends with the answer: hands all spans to the node's tracer. */
void call_trace_tell(const struct call_trace *trace);

#endif
