/*
 * rpc_cost.c - what a call costs in instructions: client and server of rpc/ on one loop, over
 * loopback. N unary calls, one after the other, in plain, in TLS, or with one in 100 traced, or N
 * messages of one stream, of
 * 100 bytes each.
 *
 *     valgrind --tool=callgrind --callgrind-out-file=/dev/null build/bench/rpc_cost unary 20000
 *     valgrind --tool=callgrind --callgrind-out-file=/dev/null build/bench/rpc_cost tls 20000
 *     valgrind --tool=callgrind --callgrind-out-file=/dev/null build/bench/rpc_cost traces 20000
 *     valgrind --tool=callgrind --callgrind-out-file=/dev/null build/bench/rpc_cost stream 20000
 *
 * The instructions less those of 0, divided by N. Without valgrind it prints the time.
 */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "rpc/client.h"
#include "rpc/server.h"
#include "tls/context.h"
#include "tls/issue.h"
#include "trace/tracer.h"

#define MESSAGE_BYTES 100
#define PATIENCE_MS   600000 /* valgrind takes its time */

struct bench {
    uv_loop_t loop;
    struct rpc_server *server;
    struct rpc_client *client;
    struct tls_context *server_tls; /* NULL: plain */
    struct tls_context *client_tls;
    struct tracer *tracer; /* NULL: no traces */
    long left;             /* calls to make, or messages to send */
    long received;         /* answers, or messages */
    uint8_t message[MESSAGE_BYTES];
};

static void pass_closed(void *)
{
}

static void finish(struct bench *bench)
{
    rpc_client_close(bench->client, NULL, NULL);
    rpc_server_close(bench->server, NULL, NULL);
    if (bench->tracer != NULL) {
        tracer_close(bench->tracer, pass_closed, NULL);
    }
}

/* ---- unary ---- */

static void on_echo(void *, struct rpc_call *call, struct bytes message)
{
    rpc_call_reply(call, message);
}

static void call_next(struct bench *bench);

static void on_reply(void *context, const struct rpc_outcome *outcome)
{
    struct bench *bench = context;
    bench->received += outcome->status == RPC_OK && outcome->body.len == MESSAGE_BYTES;
    call_next(bench);
}

static void call_next(struct bench *bench)
{
    if (bench->left == 0) {
        finish(bench);
        return;
    }
    bench->left--;
    rpc_client_call(bench->client, "/bench.Bench/Echo", bytes_of(bench->message, MESSAGE_BYTES), 0,
                    NULL, 0, on_reply, bench);
}

/* ---- a stream ---- */

static void on_ready(void *context, struct rpc_call *call)
{
    struct bench *bench = context;
    while (bench->left > 0) {
        if (!rpc_call_send(call, bytes_of(bench->message, MESSAGE_BYTES))) {
            return;
        }
        bench->left--;
    }
    rpc_call_end(call);
}

static void on_stream(void *context, struct rpc_call *call, struct bytes)
{
    if (rpc_call_stream(call, on_ready, context)) {
        on_ready(context, call);
    }
}

static void on_message(void *context, struct rpc_request *, struct bytes message)
{
    struct bench *bench = context;
    bench->received += message.len == MESSAGE_BYTES;
}

static void on_end(void *context, const struct rpc_outcome *)
{
    finish(context);
}

/* ---- traces, as a node has them ---- */

struct traced {
    struct trace_context context;
    uint64_t began_ns;
};

static void *begin_trace(void *context, struct rpc_call *call)
{
    const struct bench *bench = context;
    struct traced traced;
    uint8_t above[TRACE_SPAN_BYTES];
    const char *parent = rpc_call_metadata(call, TRACE_PARENT);
    if (!tracer_begin(bench->tracer, bytes_of_string(parent != NULL ? parent : ""), &traced.context,
                      above)) {
        return NULL;
    }
    struct traced *kept = memory_alloc(sizeof *kept);
    *kept = traced;
    kept->began_ns = uv_hrtime();
    return kept;
}

static void pass_trace(void *, void *)
{
}

static void pass_outcome(void *context, void *trace, const struct rpc_call_outcome *)
{
    pass_trace(context, trace);
}

/* The call, and four parts of its way. */
static void end_trace(void *context, void *trace)
{
    const struct bench *bench = context;
    struct traced *traced = trace;
    uint64_t offset_ns = trace_wall_offset_ns();
    for (int i = 0; i < 5; i++) {
        const struct trace_span span = {.context = tracer_span(bench->tracer, &traced->context),
                                        .parent = traced->context.span_id,
                                        .name = "holdfast.v1.Ledger/Reserve",
                                        .kind = TRACE_SERVER,
                                        .began_ns = traced->began_ns + offset_ns,
                                        .ended_ns = uv_hrtime() + offset_ns};
        tracer_add(bench->tracer, &span);
    }
    free(traced);
}

static const struct rpc_call_tracer call_tracer = {begin_trace, pass_trace, pass_outcome,
                                                   end_trace};

/* ---- TLS ---- */

static void must(bool done, const struct error *error)
{
    if (!done) {
        fprintf(stderr, "rpc_cost: %s\n", error->text);
        exit(1);
    }
}

static void write_file(const char *path, const struct buffer *text)
{
    FILE *file = fopen(path, "w");
    bool done = file != NULL && fwrite(text->data, 1, text->len, file) == text->len;
    must(file != NULL && fclose(file) == 0 && done, &(struct error){.text = "a file in /tmp"});
}

/* One certificate that has signed itself will do: a node's, and its own CA. */
static void use_tls(struct bench *bench)
{
    static const char *const hosts[] = {"127.0.0.1"};
    const struct tls_certificate_spec wish = {
        .holder = TLS_NODE, .name = "bench", .hosts = hosts, .host_count = 1, .days = 1};
    char directory[] = "/tmp/rpc_cost-XXXXXX";
    char certificate[64];
    char key[64];
    struct error error = {.text = "no directory in /tmp"};
    struct tls_pair pair = {0};
    must(mkdtemp(directory) != NULL && tls_issue(&wish, NULL, &pair, &error), &error);
    snprintf(certificate, sizeof certificate, "%s/crt", directory);
    snprintf(key, sizeof key, "%s/key", directory);
    write_file(certificate, &pair.certificate);
    write_file(key, &pair.key);
    tls_pair_free(&pair);
    const struct tls_config server = {.is_server = true, .certificate = certificate, .key = key};
    const struct tls_config client = {.authorities = certificate};
    bench->server_tls = tls_context_open(&server, &error);
    must(bench->server_tls != NULL, &error);
    bench->client_tls = tls_context_open(&client, &error);
    must(bench->client_tls != NULL, &error);
    unlink(certificate);
    unlink(key);
    rmdir(directory);
}

int main(int argc, char **argv)
{
    static const struct rpc_method methods[] = {
        {.path = "/bench.Bench/Echo", .handler = on_echo},
        {.path = "/bench.Bench/Stream", .handler = on_stream}};
    struct bench bench = {.left = argc == 3 ? strtol(argv[2], NULL, 10) : -1};
    long count = bench.left;
    char address[32];
    struct error error;
    if (count < 0) {
        fprintf(stderr, "usage: rpc_cost unary|tls|traces|stream COUNT\n");
        return 2;
    }
    if (strcmp(argv[1], "tls") == 0) {
        use_tls(&bench);
        count = ++bench.left; /* also with COUNT 0 there is a handshake, which is no call's cost */
    }
    uv_loop_init(&bench.loop);
    bench.server = rpc_server_open(&bench.loop,
                                   &(struct rpc_server_config){.address = "127.0.0.1:0",
                                                               .methods = methods,
                                                               .method_count = 2,
                                                               .context = &bench,
                                                               .call_tracer = &call_tracer,
                                                               .tls = bench.server_tls},
                                   &error);
    must(bench.server != NULL, &error);
    if (strcmp(argv[1], "traces") == 0) { /* to nobody, who refuses them */
        bench.tracer = tracer_open(&bench.loop, "bench", "1");
        tracer_set(bench.tracer, "127.0.0.1:1", 0.01);
        rpc_server_set_tracing(bench.server, true);
    }
    snprintf(address, sizeof address, "127.0.0.1:%u", rpc_server_port(bench.server));
    bench.client = rpc_client_open(&bench.loop,
                                   &(struct rpc_client_config){.address = address,
                                                               .tls = bench.client_tls,
                                                               .connect_timeout_ms = PATIENCE_MS},
                                   &error);
    must(bench.client != NULL, &error);
    uint64_t began_ns = uv_hrtime();
    if (strcmp(argv[1], "stream") == 0) {
        struct bytes nothing = {NULL, 0};
        rpc_client_want(rpc_client_call_stream(bench.client, "/bench.Bench/Stream", nothing,
                                               UINT64_MAX, NULL, 0, on_message, on_end, &bench),
                        SIZE_MAX);
    } else {
        call_next(&bench);
    }
    uv_run(&bench.loop, UV_RUN_DEFAULT);
    uv_loop_close(&bench.loop);
    if (bench.tracer != NULL) {
        tracer_free(bench.tracer);
    }
    tls_context_free(bench.server_tls);
    tls_context_free(bench.client_tls);
    printf("%ld of %ld in %.3f s\n", bench.received, count, (double)(uv_hrtime() - began_ns) / 1e9);
    return bench.received == count ? 0 : 1;
}
