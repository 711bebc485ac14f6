/*
 * call_trace_spans.c - converts the record of a traced call to spans.
 *
 * Times are recorded on the monotonic clock. All spans of a call use the same offset to convert
 * them to wall-clock time, so that a span never extends beyond its parent. The attribute names are
 * those that shop monitoring tools expect (docs/reference/traces.md).
 */
#include <inttypes.h>
#include <string.h>

#include "call_trace_record.h"
#include "daemon/log.h"

struct attributes {
    struct trace_attribute items[MAX_TRACE_ATTRIBUTES];
    size_t count;
};

static void add_text(struct attributes *attributes, const char *name, const char *text)
{
    if (text != NULL) {
        attributes->items[attributes->count++] = (struct trace_attribute){name, text, 0};
    }
}

static void add_number(struct attributes *attributes, const char *name, int64_t number)
{
    attributes->items[attributes->count++] = (struct trace_attribute){name, NULL, number};
}

static void add_command(struct attributes *attributes, const struct traced_command *command)
{
    add_text(attributes, "inventory.operation", command->operation);
    add_text(attributes, "order.id", command->order_id);
    add_text(attributes, "holdfast.channel", command->channel);
    add_text(attributes, "holdfast.pool", command->pool);
    add_text(attributes, "holdfast.metadata", command->metadata);
    if (command->product_id != NULL) {
        add_text(attributes, "inventory.product_id", command->product_id);
        add_number(attributes, "inventory.quantity", command->quantity);
    }
    if (command->has_stock) {
        add_number(attributes, "inventory.available", command->available);
    }
    if (command->has_stock && command->reserved >= 0) {
        add_number(attributes, "inventory.reserved", command->reserved);
    }
    if (command->has_result) {
        add_text(attributes, "holdfast.verdict", ledger_verdict_name(command->verdict));
        add_number(attributes, "holdfast.log_index", (int64_t)command->log_index);
    }
}

/* Adds the standard db.* attributes, which describe the command as a database statement. */
static void add_statement(struct attributes *attributes, const struct traced_command *command)
{
    add_text(attributes, "db.system", "holdfast");
    add_text(attributes, "db.statement", command->statement);
    if (command->has_result) {
        add_number(attributes, "db.rows_affected", command->rows);
    }
}

/* The data that all spans of one call share. */
struct span_batch {
    const struct call_trace *trace;
    uint64_t offset_ns; /* added to a monotonic time to get wall-clock time */
    uint64_t ended_ns;
    const char *failure; /* name of the error status; NULL if the call succeeded */
};

static void export_span(const struct span_batch *span_batch, struct trace_span *span,
                        const struct attributes *attributes)
{
    span->began_ns += span_batch->offset_ns;
    span->ended_ns += span_batch->offset_ns;
    span->attributes = attributes->items;
    span->attribute_count = attributes->count;
    tracer_add(span_batch->trace->traces->tracer, span);
}

/* Exports the call's steps as children of the span `parent_span`. If `command` is not NULL, the
 * "apply" step gets its db.* attributes. */
static void export_steps(const struct span_batch *span_batch,
                         const struct trace_context *parent_span,
                         const struct traced_command *command)
{
    const struct call_trace *trace = span_batch->trace;
    for (size_t i = 0; i < trace->step_count; i++) {
        const struct trace_step *step = &trace->steps[i];
        /* Under the call's own span, a step keeps its recorded span id. Under a command that has a
         * separate trace, the step is a copy, and needs a new id. */
        bool is_under_call_span = parent_span == &trace->context;
        bool is_last = i + 1 == trace->step_count;
        struct attributes attributes = {.count = 0};
        if (command != NULL && strcmp(step->name, "apply") == 0) {
            add_statement(&attributes, command);
        }
        struct trace_span span = {
            .context = is_under_call_span ? step->context
                                          : tracer_span(trace->traces->tracer, parent_span),
            .parent = parent_span->span_id,
            .name = step->name,
            .kind = strcmp(step->name, "forward") == 0 ? TRACE_CLIENT : TRACE_INTERNAL,
            .began_ns = step->began_ns,
            .ended_ns = is_last ? span_batch->ended_ns : trace->steps[i + 1].began_ns,
        };
        export_span(span_batch, &span, &attributes);
    }
}

/* Returns NULL for an all-zero id, which means that the span has no parent. */
static const uint8_t *parent_of(const uint8_t parent_span[TRACE_SPAN_BYTES])
{
    static const uint8_t none[TRACE_SPAN_BYTES];
    return memcmp(parent_span, none, sizeof none) != 0 ? parent_span : NULL;
}

static void export_call(const struct span_batch *span_batch)
{
    const struct call_trace *trace = span_batch->trace;
    const struct traced_command *command =
        trace->command_count == 1 && trace->commands[0].role == TRACED_IN_CALL_SPAN
            ? trace->commands
            : NULL;
    struct attributes attributes = {.count = 0};
    add_text(&attributes, "rpc.system", "grpc");
    add_number(&attributes, "rpc.grpc.status_code", trace->status);
    if (command != NULL) {
        add_command(&attributes, command);
    } else if (trace->commands_seen > 0) {
        add_number(&attributes, "holdfast.commands", trace->commands_seen);
    }
    struct trace_span span = {
        .context = trace->context,
        .parent = parent_of(trace->parent_span),
        .name = trace->path + 1, /* without the leading slash, as in gRPC's own tracing */
        .kind = TRACE_SERVER,
        .began_ns = trace->began_ns,
        .ended_ns = span_batch->ended_ns,
        .failure = span_batch->failure,
    };
    export_span(span_batch, &span, &attributes);
    export_steps(span_batch, &trace->context, command);
}

static void export_command(const struct span_batch *span_batch,
                           const struct traced_command *command)
{
    bool has_own_trace = command->role == TRACED_IN_OWN_TRACE;
    struct attributes attributes = {.count = 0};
    add_command(&attributes, command);
    if (!has_own_trace) {
        add_statement(&attributes, command);
    }
    struct trace_span span = {
        .context = command->context,
        .parent = command->parent_span,
        .name = command->operation,
        .kind = has_own_trace ? TRACE_SERVER : TRACE_INTERNAL,
        .began_ns = span_batch->trace->began_ns,
        .ended_ns = span_batch->ended_ns,
        .failure = span_batch->failure,
    };
    export_span(span_batch, &span, &attributes);
    if (has_own_trace) {
        export_steps(span_batch, &command->context, command);
    }
}

static void log_call(const struct span_batch *span_batch)
{
    const struct call_trace *trace = span_batch->trace;
    uint64_t us = (span_batch->ended_ns - trace->began_ns) / 1000;
    log_set_trace(trace->trace_id);
    log_debug("call", LOG_TEXT("method", trace->path),
              LOG_TEXT("status", rpc_status_name(trace->status)), LOG_NUMBER("us", us));
    log_set_trace(NULL);
}

void call_trace_export(const struct call_trace *trace)
{
    uint64_t now_ns = uv_hrtime();
    const struct span_batch span_batch = {
        .trace = trace,
        .offset_ns = trace_wall_offset_ns(),
        .ended_ns = now_ns,
        .failure = trace->status != RPC_OK ? rpc_status_name(trace->status) : NULL,
    };
    if (trace->context.is_sampled) {
        export_call(&span_batch);
        log_call(&span_batch);
    }
    for (size_t i = 0; i < trace->command_count; i++) {
        if (trace->commands[i].role != TRACED_IN_CALL_SPAN) {
            export_command(&span_batch, &trace->commands[i]);
        }
    }
}
