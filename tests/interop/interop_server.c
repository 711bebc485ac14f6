/*
 * interop_server.c - a server on rpc/ for other projects' test clients, on a loopback port of its
 * own, until SIGTERM.
 *
 *     interop_server grpc                  prints its port; serves grpc.testing.TestService
 *     interop_server conformance [TYPES]   as connectconformance starts servers: takes a
 *                                          ServerCompatRequest from standard input, and says where
 *                                          it is in a ServerCompatResponse
 */
#include <endian.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>

#include "services.h"
#include "wire.h"

enum { REQUEST_MESSAGE_BYTES = 6, RESPONSE_HOST = 1, RESPONSE_PORT = 2 };

struct interop {
    uv_loop_t loop;
    uv_signal_t end;
    struct rpc_server *server;
};

static void on_end(uv_signal_t *handle, int number)
{
    struct interop *interop = handle->data;
    (void)number;
    uv_close((uv_handle_t *)handle, NULL);
    rpc_server_close(interop->server, NULL, NULL);
}

[[noreturn]] static void die(const char *what)
{
    fprintf(stderr, "interop_server: %s\n", what);
    exit(1);
}

/* Its message limit; the rest is what this server does anyway. */
static size_t take_request(void)
{
    uint32_t len;
    uint8_t request[65536];
    if (fread(&len, sizeof len, 1, stdin) != 1 || be32toh(len) > sizeof request ||
        (len != 0 && fread(request, be32toh(len), 1, stdin) != 1)) {
        die("no ServerCompatRequest on standard input");
    }
    return (size_t)number_of(bytes_of(request, be32toh(len)), REQUEST_MESSAGE_BYTES);
}

static void say_response(uint16_t port)
{
    struct buffer response = {0};
    put_bytes(&response, RESPONSE_HOST, BYTES_LITERAL("127.0.0.1"));
    put_number(&response, RESPONSE_PORT, port);
    uint32_t len = htobe32((uint32_t)response.len);
    fwrite(&len, sizeof len, 1, stdout);
    fwrite(response.data, response.len, 1, stdout);
    buffer_free(&response);
}

int main(int argc, char **argv)
{
    struct interop interop;
    struct error error;
    bool is_grpc = argc == 2 && strcmp(argv[1], "grpc") == 0;
    if (!is_grpc && (argc < 2 || argc > 3 || strcmp(argv[1], "conformance") != 0)) {
        die("usage: interop_server grpc | conformance [TYPES]");
    }
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    signal(SIGPIPE, SIG_IGN); /* as a node does: some clients go before they are answered */
    struct service_table table =
        is_grpc ? grpc_testing_service() : conformance_service(argc == 3 ? argv[2] : NULL);
    struct rpc_server_config config = {
        .address = "127.0.0.1:0",
        .methods = table.methods,
        .method_count = table.count,
        .context = &interop.loop,
        .limits.message_bytes = is_grpc ? 0 : take_request(),
    };
    uv_loop_init(&interop.loop);
    uv_signal_init(&interop.loop, &interop.end);
    interop.end.data = &interop;
    uv_signal_start(&interop.end, on_end, SIGTERM);
    interop.server = rpc_server_open(&interop.loop, &config, &error);
    if (interop.server == NULL) {
        die(error.text);
    }
    if (is_grpc) {
        printf("%u\n", rpc_server_port(interop.server));
    } else {
        say_response(rpc_server_port(interop.server));
    }
    fflush(stdout);
    uv_run(&interop.loop, UV_RUN_DEFAULT);
    return uv_loop_close(&interop.loop) == 0 ? 0 : 1;
}
