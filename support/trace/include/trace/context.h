/*
 * context.h - parses and formats the `traceparent` header of W3C Trace Context, which identifies
 * the trace that a call belongs to.
 *
 *     00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
 *        trace id                         caller's span id flags (01: sampled)
 *
 * A malformed header is treated as absent, as the standard requires.
 */
#ifndef TRACE_CONTEXT_H
#define TRACE_CONTEXT_H

#include <stdint.h>

#include "base/bytes.h"

#define TRACE_PARENT        "traceparent"
#define TRACE_STATE         "tracestate" /* vendor data, forwarded unchanged */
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
/* Formats only the trace id, as it appears in logs. */
void trace_id_format(const struct trace_context *context, char out[TRACE_ID_TEXT_BYTES + 1]);

#endif
