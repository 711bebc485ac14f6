/*
 * context.h - which trace a call belongs to, as callers say it in the header `traceparent`:
 *
 *     00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
 *        the trace                        the caller's span 01: it is sampled
 *
 * W3C, "Trace Context". What is no such text counts as none, as the standard has it.
 */
#ifndef TRACE_CONTEXT_H
#define TRACE_CONTEXT_H

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"

#define TRACE_PARENT        "traceparent"
#define TRACE_STATE         "tracestate" /* what others have to say of the trace: handed on as it is */
#define TRACE_PARENT_BYTES  55
#define TRACE_ID_BYTES      16
#define TRACE_SPAN_BYTES    8
#define TRACE_ID_TEXT_BYTES 32

struct trace_context {
    uint8_t trace_id[TRACE_ID_BYTES];
    uint8_t span_id[TRACE_SPAN_BYTES];
    bool is_sampled;
};

bool trace_context_parse(struct bytes text, struct trace_context *context);
void trace_context_format(const struct trace_context *context, char out[TRACE_PARENT_BYTES + 1]);
/* The trace alone, as logs have it. */
void trace_id_format(const struct trace_context *context, char out[TRACE_ID_TEXT_BYTES + 1]);

#endif
