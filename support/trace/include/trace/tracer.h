/*
 * tracer.h - samples calls for tracing, and exports their spans to a collector with OTLP over gRPC.
 *
 * The tracer never blocks, and its memory is bounded. If the collector is slow or unreachable,
 * spans are dropped and counted. An outage is logged once. Exports are not retried.
 *
 * Threads: the event loop only. Times are in nanoseconds of Unix time.
 */
#ifndef TRACE_TRACER_H
#define TRACE_TRACER_H

#include <uv.h>

#include "base/error.h"
#include "trace/context.h"

struct metrics_text;
struct tracer;

struct trace_attribute {
    const char *name;
    const char *text; /* NULL if the value is `number` */
    int64_t number;
};

enum trace_kind { TRACE_INTERNAL = 1, TRACE_SERVER = 2, TRACE_CLIENT = 3 };

struct trace_span {
    struct trace_context context;
    const uint8_t *parent; /* the parent's id (TRACE_SPAN_BYTES); NULL for a root span */
    const char *name;
    enum trace_kind kind;
    uint64_t began_ns;
    uint64_t ended_ns;
    const struct trace_attribute *attributes;
    size_t attribute_count; /* at most MAX_TRACE_ATTRIBUTES */
    const char *failure;    /* error message; NULL on success */
};

#define MAX_TRACE_ATTRIBUTES 16

/* Creates a tracer, which is disabled until tracer_set. `service` (such as "holdfastd") and
 * `instance` identify the process in its spans. Both are copied. */
struct tracer *tracer_open(uv_loop_t *loop, const char *service, const char *instance);
/* Configures the tracer. `collector` is a host:port that the caller has validated, or NULL to
 * disable tracing. The string is copied. `sample_fraction`, from 0 to 1, is the probability that a
 * call is sampled if its caller has made no sampling decision. */
void tracer_set(struct tracer *tracer, const char *collector, double sample_fraction);
bool tracer_is_on(const struct tracer *tracer);
/* Tries for up to a second to export the queued spans, and drops any that are added later. Calls
 * `closed` once the event loop no longer refers to the tracer. */
void tracer_close(struct tracer *tracer, void (*closed)(void *context), void *context);
void tracer_free(struct tracer *tracer);

/* Decides whether to trace a call. `parent` is its traceparent header, which may be empty. If this
 * returns true, `context` identifies a new span for the call. `parent_span_id_out` then holds the
 * id of the parent span, or zeros for a root span. */
bool tracer_begin(struct tracer *tracer, struct bytes parent, struct trace_context *context,
                  uint8_t parent_span_id_out[TRACE_SPAN_BYTES]);
/* Returns the context for a new span in the same trace. */
struct trace_context tracer_span(struct tracer *tracer, const struct trace_context *trace);

/* Returns the offset that converts uv_hrtime to Unix time. Use one offset for all spans of a call,
 * so that child spans stay within their parents. */
uint64_t trace_wall_offset_ns(void);

void tracer_add(struct tracer *tracer, const struct trace_span *span);
/* Counts a span that the caller had to drop because of a limit. */
void tracer_drop(struct tracer *tracer);

/* Writes the tracer's Prometheus metrics. */
void tracer_write_metrics(const struct tracer *tracer, struct metrics_text *text);

#endif
