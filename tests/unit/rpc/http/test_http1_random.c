/*
 * test_http1_random.c - HTTP/1.1 connections under random clients, handlers, clocks, pools and
 * ends, from seeds, with room for few: whatever is said and answered, nothing is held for ever, and
 * a connection whose requests are answered is read from.
 */
#include "cmocka_all.h"

#include <stdio.h>

#include "base/limits.h"
#include "base/random.h"
#include "grpc/health/v1/health.pb-c.h"
#include "http/http1_server_session.h"
#include "last_seed.h"
#include "server/call.h"
#include "server/server_stream.h"

enum { CONNECTIONS = 4, CALLS = 64, WORKS = 64, STALL_MS = 500 };

struct held {
    struct rpc_call *call; /* NULL: the place is free */
    bool is_stream;
};

struct world {
    struct call_registry *registry;
    struct random random;
    struct server_session *sessions[CONNECTIONS];
    bool is_shut[CONNECTIONS]; /* the client's end */
    struct held calls[CALLS];
    struct pool_work *works[WORKS];
    size_t handled;
    size_t heard;
    size_t ends;
    size_t cancelled;
    size_t refused;
    size_t done;
};

static uint64_t below(struct world *world, uint64_t bound)
{
    return random_next(&world->random) % bound;
}

/* ---- handlers ---- */

static struct held *find(struct world *world, const struct rpc_call *call)
{
    for (size_t i = 0; i < CALLS; i++) {
        if (world->calls[i].call == call) {
            return &world->calls[i];
        }
    }
    return NULL;
}

static const char *large(void)
{
    static char text[2 * LIMIT_LOOP_JSON_BYTES + 1];
    memset(text, 'x', sizeof text - 1);
    return text;
}

static struct buffer some_message(struct world *world)
{
    Grpc__Health__V1__HealthCheckRequest request = GRPC__HEALTH__V1__HEALTH_CHECK_REQUEST__INIT;
    struct buffer out = {0};
    request.service = (char *)(uintptr_t)(below(world, 8) == 0 ? large() : "a");
    size_t len = grpc__health__v1__health_check_request__get_packed_size(&request);
    out.len = grpc__health__v1__health_check_request__pack(&request, buffer_reserve(&out, len));
    return out;
}

static void answer(struct world *world, struct held *held)
{
    struct rpc_call *call = held->call;
    bool is_stream = held->is_stream;
    *held = (struct held){0};
    if (below(world, 4) == 0) {
        rpc_call_add_detail(call, "test.Detail", BYTES_LITERAL("x"));
        rpc_call_fail(call, RPC_ABORTED, "enough");
    } else if (is_stream) {
        rpc_call_end(call);
    } else {
        struct buffer message = some_message(world);
        if (below(world, 10) == 0) {
            message.data[0] = 0xff; /* it is none */
        }
        rpc_call_set_trailer(call, "x-last", "a");
        rpc_call_reply_take(call, &message);
        buffer_free(&message);
    }
}

static void on_cancelled(void *context, struct rpc_call *call)
{
    struct world *world = context;
    struct held *held = find(world, call);
    assert_non_null(held);
    world->cancelled++;
    if (below(world, 2) == 0) {
        answer(world, held);
    }
}

static void send_some(struct world *world, const struct held *held)
{
    for (uint64_t i = below(world, 10); i > 0; i--) {
        struct buffer message = some_message(world);
        (void)rpc_call_send(held->call, buffer_bytes(&message));
        buffer_free(&message);
    }
}

static void on_ready(void *context, struct rpc_call *call)
{
    struct world *world = context;
    struct held *held = find(world, call);
    assert_non_null(held);
    send_some(world, held);
}

static struct held *keep(struct world *world, struct rpc_call *call, bool is_stream)
{
    struct held *held = find(world, NULL);
    assert_non_null(held);
    world->handled++;
    *held = (struct held){.call = call, .is_stream = is_stream};
    rpc_call_set_cancelled(call, on_cancelled, world);
    return held;
}

static void on_hold(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    struct world *world = context;
    struct held *held = keep(world, call, false);
    if (below(world, 2) == 0) {
        answer(world, held);
    }
}

static void on_watch(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    struct world *world = context;
    if (rpc_call_stream(call, on_ready, world)) {
        struct held *held = keep(world, call, true);
        send_some(world, held);
    }
}

static void on_message(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    struct world *world = context;
    struct held *held = find(world, call);
    assert_non_null(held);
    world->heard++;
    if (held->is_stream && below(world, 2) == 0) {
        send_some(world, held);
    }
    uint64_t what = below(world, 20);
    if (what == 0) {
        answer(world, held);
    } else if (what < 15) {
        rpc_call_want(call, 1 + below(world, 3));
    }
}

static void on_end(void *context, struct rpc_call *call)
{
    struct world *world = context;
    struct held *held = find(world, call);
    assert_non_null(held);
    world->ends++;
    if (below(world, 2) == 0) {
        answer(world, held);
    }
}

static void listen_to(struct world *world, struct rpc_call *call, bool is_stream)
{
    struct held *held = keep(world, call, is_stream);
    if (below(world, 10) == 0) {
        answer(world, held);
        return;
    }
    rpc_call_receive(call, on_message, on_end, world);
    rpc_call_want(call, below(world, 3));
}

static void on_join(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    listen_to(context, call, false);
}

static void on_talk(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    if (rpc_call_stream(call, on_ready, context)) {
        listen_to(context, call, true);
    }
}

/* ---- the pool ---- */

static void keep_work(void *context, struct pool_work *work)
{
    struct world *world = context;
    size_t i = 0;
    while (world->works[i] != NULL) {
        i++;
        assert_true(i < WORKS);
    }
    world->works[i] = work;
}

static void do_work(struct world *world, size_t i)
{
    struct pool_work *work = world->works[i];
    if (work != NULL) {
        world->works[i] = NULL;
        world->done++;
        if (!work->is_cancelled) {
            work->run(work);
        }
        work->done(work);
    }
}

/* ---- clients ---- */

static void wake(void *owner)
{
    (void)owner;
}

#define HOST      "Host: localhost\r\n"
#define JSON      HOST "Content-Type: application/json\r\n"
#define ENVELOPES HOST "Connect-Protocol-Version: 1\r\nContent-Type: application/connect+json\r\n"
#define CHUNKED   "Transfer-Encoding: chunked\r\n"

static void append_chunk(struct world *world, struct buffer *out)
{
    struct buffer message = {0};
    buffer_printf(&message, "%*s{\"service\":\"%s\"}", GRPC_PREFIX_BYTES, "",
                  below(world, 10) == 0 ? large() : "a");
    grpc_prefix_write(message.data, message.len - GRPC_PREFIX_BYTES);
    message.data[0] = below(world, 100) == 0;
    buffer_printf(out, "%zx\r\n", message.len);
    buffer_append_bytes(out, buffer_bytes(&message));
    buffer_printf(out, "\r\n");
    buffer_free(&message);
}

static void append_request(struct world *world, struct buffer *out)
{
    static const char *const methods[] = {"Join", "Talk"};
    static const char *const others[] = {
        "GET /test/Hold?service=a HTTP/1.1\r\n" HOST "\r\n",
        "HEAD /test/Hold?service=a HTTP/1.1\r\n" HOST "\r\n",
        "GET /test/Watch?service=a HTTP/1.1\r\n" HOST "\r\n",
        "GET /nowhere HTTP/1.1\r\n" HOST "\r\n",
        "GET /test/Hold?service=a HTTP/1.0\r\n\r\n",
        "POST /nowhere HTTP/1.1\r\n" JSON "Content-Length: 2\r\n\r\n{}",
        "POST /test/Hold HTTP/1.1\r\n" JSON "Content-Length: 2\r\n\r\n{}",
        "POST /test/Hold HTTP/1.1\r\n" JSON
        "Connect-Timeout-Ms: 100\r\nContent-Length: 2\r\n\r\n{}",
        "POST /test/Hold HTTP/1.1\r\n" JSON "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n{}",
        "POST /test/Join HTTP/1.1\r\n" ENVELOPES "Content-Length: 0\r\n\r\n",
        "POST /test/Talk HTTP/1.1\r\n" ENVELOPES "Content-Length: 0\r\n\r\n",
    };
    uint64_t what = below(world, 30);
    if (what < 11) {
        buffer_printf(out, "%s", others[what]);
    } else if (what == 11) {
        buffer_printf(out, "no HTTP\r\n\r\n");
    } else if (what < 15) {
        buffer_printf(out,
                      "POST /test/Hold HTTP/1.1\r\n" JSON "Content-Length: %zu\r\n\r\n"
                      "{\"service\":\"%s\"}",
                      strlen(large()) + 14, large());
    } else {
        buffer_printf(out, "POST /test/%s HTTP/1.1\r\n" ENVELOPES CHUNKED "%s\r\n",
                      methods[below(world, 2)],
                      below(world, 4) == 0 ? "Connect-Timeout-Ms: 300\r\n" : "");
        for (uint64_t i = below(world, 10); i > 0; i--) {
            append_chunk(world, out);
        }
        if (below(world, 4) != 0) {
            buffer_printf(out, "0\r\n\r\n");
        }
    }
}

static void open_connection(struct world *world, size_t i)
{
    world->sessions[i] = http1_server_session_new(world->registry, wake, NULL);
    world->is_shut[i] = false;
}

static void renew(struct world *world, size_t i)
{
    server_session_free(world->sessions[i]);
    open_connection(world, i);
}

/* As server_connection.c does. */
static void pump(struct world *world, size_t i, struct bytes input, size_t room)
{
    struct server_session *session = world->sessions[i];
    struct buffer out = {0};
    struct error error;
    bool good = true;
    if (input.len != 0 || session->has_input) {
        good = server_session_receive(session, input, &error);
    }
    good = good && server_session_gather(session, &out, room, &error);
    server_session_end_flush(session);
    buffer_free(&out);
    if (!good || server_session_is_finished(session)) {
        renew(world, i);
    }
}

static void run_turns(struct world *world)
{
    while (stream_task_run_next(world->registry)) {
    }
}

/* In pieces, while it is listened to; the rest is left out. */
static void ask(struct world *world, size_t i)
{
    struct buffer text = {0};
    append_request(world, &text);
    size_t at = 0;
    while (at < text.len && !world->sessions[i]->is_full && !world->is_shut[i]) {
        size_t part = 1 + (size_t)below(world, LIMIT_STREAM_BYTES);
        part = part < text.len - at ? part : text.len - at;
        pump(world, i, bytes_of(text.data + at, part), (size_t)below(world, 100000));
        at += part;
    }
    buffer_free(&text);
}

/* The handlers' side. */
static void go_on(struct world *world)
{
    for (size_t i = 0; i < CALLS; i++) {
        struct held *held = &world->calls[i];
        if (held->call != NULL && below(world, 4) == 0) {
            answer(world, held);
        } else if (held->call != NULL && held->is_stream) {
            send_some(world, held);
        }
    }
}

static void act(struct world *world)
{
    size_t i = (size_t)below(world, CONNECTIONS);
    uint64_t what = below(world, 100);
    if (what < 30) {
        ask(world, i);
    } else if (what < 32 && !world->is_shut[i]) {
        world->is_shut[i] = true;
        server_session_half_close(world->sessions[i]);
    } else if (what == 32) {
        renew(world, i);
    } else if (what < 36) {
        world->registry->now_ms += below(world, STALL_MS / 4);
        call_registry_expire(world->registry);
    } else if (what < 60) {
        go_on(world);
    } else if (what < 75) {
        do_work(world, (size_t)below(world, 4));
    } else if (what < 85) {
        stream_task_run_next(world->registry);
    } else {
        pump(world, i, (struct bytes){NULL, 0}, (size_t)below(world, 1000000));
    }
}

static void answer_all(struct world *world)
{
    for (size_t i = 0; i < CALLS; i++) {
        if (world->calls[i].call != NULL) {
            answer(world, &world->calls[i]);
        }
    }
    for (size_t i = 0; i < WORKS; i++) {
        do_work(world, i);
    }
}

/* All that is under way is answered, and everybody reads. */
static void settle(struct world *world)
{
    for (int round = 0; round < 30; round++) {
        answer_all(world);
        run_turns(world);
        for (size_t i = 0; i < CONNECTIONS; i++) {
            pump(world, i, (struct bytes){NULL, 0}, SIZE_MAX);
        }
    }
}

#define MESSAGE &grpc__health__v1__health_check_request__descriptor

static void open_world(struct world *world, uint64_t seed)
{
    static const struct rpc_method methods[] = {
        {"/test/Hold", on_hold, MESSAGE, MESSAGE, .reads = true},
        {"/test/Watch", on_watch, MESSAGE, MESSAGE, .reads = true, .streams = true},
        {"/test/Join", on_join, MESSAGE, MESSAGE, .client_streaming = true},
        {"/test/Talk", on_talk, MESSAGE, MESSAGE, .client_streaming = true, .streams = true},
    };
    const struct rpc_server_config config = {
        .methods = methods,
        .method_count = sizeof methods / sizeof methods[0],
        .name = "7",
        .context = world,
        .limits = {.stall_timeout_ms = STALL_MS,
                   .preface_timeout_ms = STALL_MS,
                   .calls = 3,
                   .streams = 3,
                   .call_bytes = 1u << 20},
    };
    world->registry = call_registry_new(&config, 0);
    world->registry->now_ms = 1000000;
    world->registry->run_in_pool = keep_work;
    world->registry->pool_context = world;
    world->random = random_sequence(seed, 0);
    for (size_t i = 0; i < CONNECTIONS; i++) {
        open_connection(world, i);
    }
}

/* Whatever was held is given back. */
static void close_world(struct world *world)
{
    const struct rpc_server_stats *stats = &world->registry->stats;
    world->refused += stats->calls_refused;
    for (size_t i = 0; i < CONNECTIONS; i++) {
        server_session_free(world->sessions[i]);
    }
    answer_all(world);
    assert_int_equal(stats->calls, 0);
    assert_int_equal(stats->call_bytes, 0);
    assert_int_equal(stats->streams, 0);
    assert_int_equal(stats->stream_bytes, 0);
    assert_int_equal(world->registry->references, 1);
    call_registry_unref(world->registry);
}

static void run_seed(uint64_t seed, struct world *world)
{
    open_world(world, seed);
    for (int step = 0; step < 500; step++) {
        act(world);
    }
    if (seed % 2 == 0) {
        settle(world);
    }
    for (size_t i = 0; i < CONNECTIONS; i++) {
        assert_false(seed % 2 == 0 && world->sessions[i]->is_full);
        server_streams_stop(world->registry, world->sessions[i]->calls);
    }
    run_turns(world);
    close_world(world);
}

static void anything_may_happen_in_any_order(void **state)
{
    (void)state;
    struct world world = {0};
    for (last_seed = 1; last_seed <= 40; last_seed++) {
        run_seed(last_seed, &world);
    }
    /* It has been a fair mixture. */
    assert_true(world.handled > 1000 && world.heard > 1000 && world.ends > 200);
    assert_true(world.cancelled > 100 && world.refused > 40 && world.done > 200);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(anything_may_happen_in_any_order, tell_last_seed)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
