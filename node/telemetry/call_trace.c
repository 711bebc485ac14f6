/*
 * call_trace.c - collects the data of a traced call.
 *
 * For a command, call_trace_begin decides whether to trace the call, trace_command records the
 * command, call_trace_step records its progress, call_trace_result records its result, and
 * call_trace_end exports the spans. If LIMIT_TRACED_CALLS is reached, the call is served without a
 * trace.
 */
#include "call_trace.h"

#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "call_trace_record.h"
#include "daemon/log.h"
#include "ledger/command_table.h"
#include "requests/forwarder.h"

/* ---- creating a trace ---- */

static struct call_trace *new_trace(struct call_traces *traces, const struct rpc_call *call)
{
    if (traces->count == LIMIT_TRACED_CALLS) {
        tracer_drop(traces->tracer);
        return NULL;
    }
    traces->count++;
    struct call_trace *trace = memory_zalloc(sizeof *trace);
    trace->traces = traces;
    trace->path = rpc_call_path(call);
    trace->began_ns = uv_hrtime();
    return trace;
}

/* ---- RPC server hooks ---- */

struct call_trace *call_trace_begin(struct call_traces *traces, struct rpc_call *call)
{
    struct trace_context span_context;
    uint8_t parent_span[TRACE_SPAN_BYTES];
    const char *parent = rpc_call_metadata(call, TRACE_PARENT);
    if (!tracer_begin(traces->tracer, bytes_of_string(parent != NULL ? parent : ""), &span_context,
                      parent_span)) {
        return NULL;
    }
    if (parent == NULL && rpc_call_metadata(call, METADATA_FORWARDED) != NULL) {
        return NULL; /* the forwarding node has already decided not to trace the call */
    }
    struct call_trace *trace = new_trace(traces, call);
    if (trace != NULL) {
        trace->context = span_context;
        memcpy(trace->parent_span, parent_span, sizeof parent_span);
        trace_id_format(&span_context, trace->trace_id);
        log_set_trace(trace->trace_id);
    }
    return trace;
}

void call_trace_returned(void *, void *)
{
    log_set_trace(NULL);
}

void call_trace_answered(void *, void *trace_data, const struct rpc_call_outcome *outcome)
{
    struct call_trace *trace = trace_data;
    trace->status = outcome->status;
    if (outcome->status != RPC_CANCELLED && outcome->status != RPC_DEADLINE_EXCEEDED) {
        /* The client is still waiting, so a reply will be sent. */
        call_trace_step(trace, "reply");
    }
}

void call_trace_discard_commands(struct call_trace *trace)
{
    if (trace == NULL) {
        return;
    }
    for (size_t i = 0; i < trace->command_count; i++) {
        free(trace->commands[i].order_id);
        free(trace->commands[i].product_id);
        free(trace->commands[i].channel);
        free(trace->commands[i].pool);
        free(trace->commands[i].metadata);
        free(trace->commands[i].statement);
    }
    trace->traces->count -= trace->command_count;
    trace->command_count = 0;
}

void call_trace_end(void *, void *trace_data)
{
    struct call_trace *trace = trace_data;
    call_trace_export(trace);
    call_trace_discard_commands(trace);
    trace->traces->count--;
    free(trace->commands);
    free(trace);
}

/* ---- steps ---- */

void call_trace_step(struct call_trace *trace, const char *name)
{
    size_t count = trace->step_count;
    if (count == MAX_TRACE_STEPS ||
        (count > 0 && strcmp(trace->steps[count - 1].name, name) == 0)) {
        return;
    }
    trace->steps[trace->step_count++] = (struct trace_step){
        .name = name,
        .context = tracer_span(trace->traces->tracer, &trace->context),
        .began_ns = uv_hrtime(),
    };
}

void call_trace_parent(const struct call_trace *trace, char out[TRACE_PARENT_BYTES + 1])
{
    const struct trace_context *context =
        trace->step_count > 0 ? &trace->steps[trace->step_count - 1].context : &trace->context;
    trace_context_format(context, out);
}

/* ---- commands ---- */

static char *text_of(struct bytes text)
{
    return text.len > 0 ? strndup((const char *)text.data, text.len) : NULL;
}

static char *format_statement(const char *operation, const struct ledger_command *command)
{
    struct buffer text = {0};
    buffer_printf(&text, "%s", operation);
    if (command->order_id.len > 0) {
        buffer_printf(&text, " %.*s", (int)command->order_id.len,
                      (const char *)command->order_id.data);
    }
    for (uint32_t i = 0; i < command->line_count && text.len < LIMIT_STATEMENT_BYTES; i++) {
        const struct ledger_line *line = &command->lines[i];
        buffer_printf(&text, " %.*s=%lld", (int)line->sku.len, (const char *)line->sku.data,
                      (long long)line->quantity);
        if (line->warehouse > 1) { /* the default warehouse, 1, is omitted */
            buffer_printf(&text, "@%u", line->warehouse);
        }
    }
    if (command->sku.len > 0) {
        buffer_printf(&text, " %.*s", (int)command->sku.len, (const char *)command->sku.data);
    }
    buffer_append(&text, "", 1); /* the terminating NUL */
    return (char *)text.data;
}

static void record_command(struct traced_command *traced, const struct ledger_command *command)
{
    bool has_lines = command->line_count > 0;
    traced->operation = ledger_command_row(command->kind)->name;
    traced->order_id = text_of(command->order_id);
    traced->product_id = text_of(has_lines ? command->lines[0].sku : command->sku);
    traced->channel = text_of(command->channel);
    traced->pool = text_of(command->pool);
    traced->metadata = text_of(command->metadata);
    traced->statement = format_statement(traced->operation, command);
    traced->lines = command->line_count;
    traced->quantity = has_lines ? 0 : command->quantity;
    for (uint32_t i = 0; i < command->line_count; i++) {
        if (ckd_add(&traced->quantity, traced->quantity, command->lines[i].quantity)) {
            traced->quantity = INT64_MAX; /* the ledger will refuse the command */
            break;
        }
    }
}

static struct traced_command *add_command(struct call_trace *trace)
{
    struct call_traces *traces = trace->traces;
    if (traces->count == LIMIT_TRACED_CALLS) {
        tracer_drop(traces->tracer);
        return NULL;
    }
    traces->count++;
    if (trace->command_count == trace->command_capacity) {
        trace->command_capacity = trace->command_capacity * 2 + 1;
        trace->commands =
            memory_realloc(trace->commands, trace->command_capacity * sizeof *trace->commands);
    }
    struct traced_command *traced = &trace->commands[trace->command_count++];
    *traced = (struct traced_command){.command_index = trace->commands_seen - 1};
    return traced;
}

/* Returns true if the command belongs in a trace other than the call's. `parent` is the
 * command's trace_id. Both of these must hold:
 * - `parent` is a sampled W3C traceparent. It is parsed into *caller.
 * - The call is not sampled, or has a different trace id. */
static bool has_own_trace(const struct call_trace *trace, struct bytes parent,
                          struct trace_context *caller)
{
    return parent.len == TRACE_PARENT_BYTES && trace_context_parse(parent, caller) &&
           caller->is_sampled &&
           (trace == NULL || !trace->context.is_sampled ||
            memcmp(trace->context.trace_id, caller->trace_id, TRACE_ID_BYTES) != 0);
}

static void trace_command(const struct command_hook *hook, uint32_t command_index,
                          struct ledger_command *command)
{
    const struct command_trace_hook *trace_hook = (const struct command_trace_hook *)hook;
    struct call_traces *traces = trace_hook->traces;
    struct rpc_call *call = trace_hook->call;
    struct call_trace *trace = rpc_call_trace(call);
    struct trace_context caller;
    bool is_separate_trace = has_own_trace(trace, command->trace_id, &caller);
    /* If this command is traced but its call is not, create an unsampled record for the call.
     * The record holds the command and the steps. */
    if (trace == NULL && is_separate_trace) {
        trace = new_trace(traces, call);
        if (trace != NULL) {
            rpc_call_set_trace(call, trace);
        }
    }
    if (trace == NULL) {
        return;
    }
    trace->commands_seen = command_index + 1;
    if (!is_separate_trace && !trace->context.is_sampled) {
        return;
    }
    struct traced_command *traced = add_command(trace);
    if (traced == NULL) {
        return;
    }
    record_command(traced, command);
    if (is_separate_trace) {
        traced->role = TRACED_IN_OWN_TRACE;
    } else {
        traced->role = trace_hook->is_single ? TRACED_IN_CALL_SPAN : TRACED_IN_CHILD_SPAN;
    }
    const struct trace_context *parent_span = is_separate_trace ? &caller : &trace->context;
    traced->context = tracer_span(traces->tracer, parent_span);
    memcpy(traced->parent_span, parent_span->span_id, TRACE_SPAN_BYTES);
    if (command->trace_id.len == 0) {
        command->trace_id = bytes_of_string(trace->trace_id);
    }
}

struct command_trace_hook call_trace_command_hook(struct call_traces *traces, struct rpc_call *call,
                                                  bool is_single)
{
    return (struct command_trace_hook){{trace_command}, traces, call, is_single};
}

void call_trace_result(struct call_trace *trace, const struct ledger_result *result)
{
    /* This function is called for every command, in order, but trace->commands holds only the
     * traced commands. trace->next is the index of the first one without a result. */
    uint32_t command_index = trace->results++;
    if (trace->next == trace->command_count ||
        trace->commands[trace->next].command_index != command_index) {
        return; /* this command is not traced */
    }
    struct traced_command *traced = &trace->commands[trace->next++];
    bool has_changed = result->verdict == LEDGER_OK && !result->replayed;
    traced->has_result = true;
    traced->verdict = result->verdict;
    traced->log_index = result->log_index;
    uint32_t rows_if_changed = traced->lines > 0 ? traced->lines : 1;
    traced->rows = has_changed ? rows_if_changed : 0;
    traced->reserved = -1; /* unknown, unless the result has a stock level */
    if (result->has_stock) {
        traced->has_stock = true;
        traced->available = stock_available(&result->stock);
        traced->reserved = result->stock.reserved;
    } else if (result->failed_line_count > 0) {
        traced->has_stock = true;
        traced->available = result->failed_lines[0].available;
    }
}
