/*
 * trace_cost.c - what traces cost a call in instructions: one that is traced, with the spans and
 * attributes of a Reserve, or one that is not, while traces are on. Nothing is sent.
 *
 *     valgrind --tool=callgrind --callgrind-out-file=/dev/null build/bench/trace_cost traced 1000
 *     valgrind --tool=callgrind --callgrind-out-file=/dev/null build/bench/trace_cost untraced 1000
 *
 * The instructions less those of 0, divided by N.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "trace/tracer.h"

#define SPANS 5 /* the call, wait, commit, apply, reply */

static void on_closed(void *)
{
}

/* As a node does it with each call. */
static unsigned take_call(struct tracer *tracer)
{
    static const struct trace_attribute attributes[] = {{"rpc.system", "grpc", 0},
                                                        {"rpc.grpc.status_code", NULL, 0},
                                                        {"inventory.operation", "reserve", 0},
                                                        {"order.id", "order-0000000001", 0},
                                                        {"inventory.product_id", "SKU-1", 0},
                                                        {"inventory.quantity", NULL, 3},
                                                        {"holdfast.verdict", "OK", 0},
                                                        {"holdfast.log_index", NULL, 1000}};
    struct trace_context call;
    uint8_t above[TRACE_SPAN_BYTES];
    if (!tracer_begin(tracer, bytes_of_string(""), &call, above)) {
        return 0;
    }
    for (unsigned i = 0; i < SPANS; i++) {
        const struct trace_span span = {
            .context = i == 0 ? call : tracer_span(tracer, &call),
            .parent = i == 0 ? NULL : call.span_id,
            .name = i == 0 ? "holdfast.v1.Ledger/Reserve" : "commit",
            .kind = i == 0 ? TRACE_SERVER : TRACE_INTERNAL,
            .began_ns = 1790000000000000000 + i,
            .ended_ns = 1790000000000100000,
            .attributes = attributes,
            .attribute_count = i == 0 ? sizeof attributes / sizeof attributes[0] : 0,
        };
        tracer_add(tracer, &span);
    }
    return 1;
}

int main(int argc, char **argv)
{
    uv_loop_t loop;
    long count = argc == 3 ? strtol(argv[2], NULL, 10) : -1;
    if (count < 0) {
        fprintf(stderr, "usage: trace_cost traced|untraced COUNT\n");
        return 2;
    }
    bool is_traced = strcmp(argv[1], "traced") == 0;
    uv_loop_init(&loop);
    struct tracer *tracer = tracer_open(&loop, "bench", "1");
    tracer_set(tracer, "127.0.0.1:1",
               is_traced ? 1 : 0); /* the loop does not run: nobody connects */
    long traced = 0;
    for (long i = 0; i < count; i++) {
        traced += take_call(tracer);
    }
    tracer_set(tracer, NULL, 0);
    tracer_close(tracer, on_closed, NULL);
    uv_run(&loop, UV_RUN_DEFAULT);
    uv_loop_close(&loop);
    tracer_free(tracer);
    return traced == (is_traced ? count : 0) ? 0 : 1;
}
