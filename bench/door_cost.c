/*
 * door_cost.c - what a call costs in instructions whose caller shows a token that a gateway's door
 * knows: client and server of rpc/ on one loop, over loopback, as `rpc_cost unary` without a door.
 *
 *     valgrind --tool=callgrind --callgrind-out-file=/dev/null build/bench/door_cost 1000
 *
 * The instructions less those of 0, divided by the number. The server is its own cluster, too: it
 * says who the caller is, before the first call.
 */
#include <stdio.h>
#include <stdlib.h>

#include "authenticator.h"
#include "caller_cache.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "rpc/client.h"

#define MESSAGE_BYTES 100
#define PATIENCE_MS   600000 /* valgrind takes its time */

struct bench {
    uv_loop_t loop;
    struct rpc_server *server;
    struct rpc_client *client;
    hf_client *cluster;
    struct authenticator *authenticator;
    long left;
    long received;
    uint8_t message[MESSAGE_BYTES];
};

/* ---- the server ---- */

static void on_identify(void *, struct rpc_call *call, struct bytes)
{
    rpc_call_reply(call, BYTES_LITERAL("\x0a\x05"
                                       "bench"));
}

static void on_echo(void *context, struct rpc_call *call, struct bytes message)
{
    const struct bench *bench = context;
    authenticator_dispatch(bench->authenticator, call, message);
}

static void enter(void *, struct rpc_call *call, hf_client *, struct bytes message)
{
    rpc_call_reply(call, message);
}

static void pass_change(void *)
{
}

static bool admit(void *context, struct rpc_call *call, const struct rpc_request_target *errand,
                  struct rpc_denial *denial)
{
    const struct bench *bench = context;
    return errand->method == 0 || authenticator_admit(bench->authenticator, call, errand, denial);
}

/* ---- calls ---- */

static void on_server_closed(void *context)
{
    const struct bench *bench = context;
    authenticator_close(bench->authenticator, pass_change, NULL);
    hf_client_close(bench->cluster);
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
    static const struct rpc_metadata token = {
        "authorization", "Bearer hf_0123456789abcdefghijklmnopqrstuvwxyzABCDEFG"};
    if (bench->left == 0) {
        rpc_client_close(bench->client, NULL, NULL);
        rpc_server_close(bench->server, on_server_closed, bench);
        return;
    }
    bench->left--;
    rpc_client_call(bench->client, "/bench.Bench/Echo", bytes_of(bench->message, MESSAGE_BYTES), 0,
                    &token, 1, on_reply, bench);
}

static void must(const void *made, const char *why)
{
    if (made == NULL) {
        fprintf(stderr, "door_cost: %s\n", why);
        exit(1);
    }
}

int main(int argc, char **argv)
{
    static const struct rpc_method methods[] = {
        {.path = "/holdfast.v1.Ledger/Identify", .handler = on_identify},
        {.path = "/bench.Bench/Echo", .handler = on_echo}};
    struct bench bench = {.left = argc == 2 ? strtol(argv[1], NULL, 10) : -1};
    const long count = bench.left + 1; /* the first one's caller is asked about */
    char address[32];
    struct error error;
    if (bench.left++ < 0) {
        fprintf(stderr, "usage: door_cost COUNT\n");
        return 2;
    }
    uv_loop_init(&bench.loop);
    bench.server =
        rpc_server_open(&bench.loop,
                        &(struct rpc_server_config){.address = "127.0.0.1:0",
                                                    .methods = methods,
                                                    .method_count = 2,
                                                    .context = &bench,
                                                    .admit = admit,
                                                    .release_caller = cached_caller_release},
                        &error);
    must(bench.server, error.text);
    snprintf(address, sizeof address, "127.0.0.1:%u", rpc_server_port(bench.server));
    hf_options options;
    hf_options_init(&options);
    options.endpoints = address;
    bench.cluster = hf_client_open(&options);
    must(bench.cluster, hf_last_error());
    bench.authenticator =
        authenticator_open(&(struct authenticator_config){.loop = &bench.loop,
                                                          .client = bench.cluster,
                                                          .on_authenticated = enter,
                                                          .changed = pass_change});
    bench.client = rpc_client_open(
        &bench.loop,
        &(struct rpc_client_config){.address = address, .connect_timeout_ms = PATIENCE_MS}, &error);
    must(bench.client, error.text);
    call_next(&bench);
    uv_run(&bench.loop, UV_RUN_DEFAULT);
    uv_loop_close(&bench.loop);
    printf("%ld of %ld\n", bench.received, count);
    return bench.received == count ? 0 : 1;
}
