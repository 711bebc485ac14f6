/*
 * traces.c - records a span for each traced call, from the start of its handler to the last byte of
 * the reply.
 */
#include "traces.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/log.h"

struct traced_call {
    struct trace_context context;
    uint8_t parent_span[TRACE_SPAN_BYTES];
    char trace_id[TRACE_ID_TEXT_BYTES + 1];
    const char *path;
    uint64_t began_ns;
    enum rpc_status status;
};

void *traces_begin(struct tracer *tracer, const struct rpc_call *call)
{
    struct traced_call initial;
    const char *parent = rpc_call_metadata(call, TRACE_PARENT);
    if (!tracer_begin(tracer, bytes_of_string(parent != NULL ? parent : ""), &initial.context,
                      initial.parent_span)) {
        return NULL;
    }
    struct traced_call *trace = memory_alloc(sizeof *trace);
    *trace = initial;
    trace->path = rpc_call_path(call);
    trace->began_ns = uv_hrtime();
    trace->status = RPC_OK;
    trace_id_format(&trace->context, trace->trace_id);
    log_set_trace(trace->trace_id);
    return trace;
}

void traces_answered(void *trace, enum rpc_status status)
{
    struct traced_call *traced = trace;
    traced->status = status;
}

void traces_end(struct tracer *tracer, void *trace)
{
    static const uint8_t no_parent[TRACE_SPAN_BYTES];
    struct traced_call *traced = trace;
    /* Adding this offset converts a uv_hrtime value to Unix time. */
    uint64_t offset_ns = trace_wall_offset_ns();
    const struct trace_attribute attributes[] = {{"rpc.system", "grpc", 0},
                                                 {"rpc.grpc.status_code", NULL, traced->status}};
    const struct trace_span span = {
        .context = traced->context,
        .parent = memcmp(traced->parent_span, no_parent, sizeof no_parent) != 0
                      ? traced->parent_span
                      : NULL,
        .name = traced->path + 1, /* without the leading slash */
        .kind = TRACE_SERVER,
        .began_ns = traced->began_ns + offset_ns,
        .ended_ns = uv_hrtime() + offset_ns,
        .attributes = attributes,
        .attribute_count = sizeof attributes / sizeof attributes[0],
        .failure = traced->status != RPC_OK ? rpc_status_name(traced->status) : NULL,
    };
    tracer_add(tracer, &span);
    free(traced);
}

bool traces_parent(const struct rpc_call *call, char out[TRACE_PARENT_BYTES + 1])
{
    const struct traced_call *traced = rpc_call_trace(call);
    const char *caller_header = traced == NULL ? rpc_call_metadata(call, TRACE_PARENT) : NULL;
    struct trace_context context;
    if (traced != NULL) {
        context = traced->context;
    } else if (caller_header == NULL ||
               !trace_context_parse(bytes_of_string(caller_header), &context) ||
               !context.is_sampled) {
        return false;
    }
    trace_context_format(&context, out);
    return true;
}
