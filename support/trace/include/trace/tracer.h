/*
 * tracer.h - decides which calls are traced, and takes their spans to a collector, by OTLP over
 * gRPC.
 *
 * It is never in the way: what it keeps is bounded, and where the collector is slow, or gone, spans
 * are dropped and counted, and the log says so once. Nothing is sent twice.
 *
 * Threads: the loop's. Times: nanoseconds of Unix time.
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
    const char *text; /* NULL: the number counts */
    int64_t number;
};

enum trace_kind { TRACE_INTERNAL = 1, TRACE_SERVER = 2, TRACE_CLIENT = 3 };

struct trace_span {
    struct trace_context context;
    const uint8_t *parent; /* TRACE_SPAN_BYTES of them; NULL: the trace begins here */
    const char *name;
    enum trace_kind kind;
    uint64_t began_ns;
    uint64_t ended_ns;
    const struct trace_attribute *attributes;
    size_t attribute_count; /* TRACE_ATTRIBUTES_MOST at most */
    const char *failure;    /* NULL: it has not failed */
};

#define TRACE_ATTRIBUTES_MOST 16

/* Off: nothing is sampled until tracer_set. `service` and `instance` say whose spans they are,
 * "holdfastd" and which of them; copied. */
struct tracer *tracer_open(uv_loop_t *loop, const char *service, const char *instance);
/* `collector` is host:port, checked by the caller, and copied; NULL: off. `share` of the calls
 * whose caller does not say whether they are sampled: 0 to 1. */
void tracer_set(struct tracer *tracer, const char *collector, double share);
bool tracer_is_on(const struct tracer *tracer);
/* What waits has a second to leave; `closed` when the loop has nothing of it any more. Spans that
 * still come are dropped. */
void tracer_close(struct tracer *tracer, void (*closed)(void *context), void *context);
void tracer_free(struct tracer *tracer);

/* Is this call traced? `parent` is what its caller says, "" or NULL: nothing. Then `context` is a
 * span of its own, and `above` its parent's id, all 0 where it has none. */
bool tracer_begin(struct tracer *tracer, struct bytes parent, struct trace_context *context,
                  uint8_t above[TRACE_SPAN_BYTES]);
/* Another span of the same trace. */
struct trace_context tracer_span(struct tracer *tracer, const struct trace_context *within);

/* What is to be added to uv_hrtime for a span's times: the same for all of one call, so that none
 * lies outside of the one above it. */
uint64_t trace_wall_offset_ns(void);

void tracer_add(struct tracer *tracer, const struct trace_span *span);
/* A span that could not even be made, for want of room. */
void tracer_drop(struct tracer *tracer);

/* For Prometheus. */
void tracer_tell(const struct tracer *tracer, struct metrics_text *text);

#endif
