/*
 * server_talk.c - one connection after another, without sockets and without time.
 */
#include "server_talk.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/hash.h"
#include "grpc/health/v1/health.pb-c.h"
#include "server/call_registry.h"
#include "server/server_stream.h"

/* What came of a connection. What is wrong with a request in two ways may be refused for either. */
struct outcome {
    struct hash128 requests; /* as handlers saw them */
    struct rpc_call *later;  /* NULL: none waits for its answer */
    bool is_answered;
    bool is_cut;
    bool is_miscounted;  /* nghttp2 takes each piece of a CONTINUATION for a further one */
    bool came_after_end; /* what follows a request's end is no fault once that has been answered */
    /* The connection ended with an error, and with it what had come and not begun. An error in
     * what belongs to a request is none once that has been answered. */
    bool is_faulty;
};

static void note(struct outcome *outcome, struct bytes message)
{
    outcome->requests =
        hash128_of_pair(bytes_of(&outcome->requests, sizeof outcome->requests), message);
}

static void on_call(void *context, struct rpc_call *call, struct bytes message)
{
    note(context, message);
    if (message.len % 2 == 0) {
        rpc_call_reply(call, message);
    } else {
        rpc_call_fail(call, RPC_ABORTED, "as odd as its length");
    }
}

static void on_later(void *context, struct rpc_call *call, struct bytes message)
{
    struct outcome *outcome = context;
    if (outcome->later != NULL) {
        on_call(context, call, message);
        return;
    }
    note(outcome, message);
    outcome->later = call;
}

static void on_ready(void *context, struct rpc_call *call)
{
    (void)context;
    (void)call;
}

static void on_watch(void *context, struct rpc_call *call, struct bytes message)
{
    note(context, message);
    if (rpc_call_stream(call, on_ready, context)) {
        rpc_call_send(call, message);
        rpc_call_send(call, message);
        rpc_call_end(call);
    }
}

/* Of many: each is sent back where the method answers with many, too. */
static void on_part(void *context, struct rpc_call *call, struct bytes message)
{
    note(context, message);
    if (strcmp(rpc_call_path(call), "/a/Talk") == 0) {
        rpc_call_send(call, message);
    }
    rpc_call_want(call, 1);
}

static void on_end(void *context, struct rpc_call *call)
{
    (void)context;
    if (strcmp(rpc_call_path(call), "/a/Talk") == 0) {
        rpc_call_end(call);
    } else {
        rpc_call_reply(call, BYTES_LITERAL("\n\1x"));
    }
}

static void on_cancelled(void *context, struct rpc_call *call)
{
    (void)context;
    rpc_call_fail(call, RPC_CANCELLED, "nobody waits");
}

static void on_many(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message; /* none has come yet */
    if (strcmp(rpc_call_path(call), "/a/Talk") == 0 && !rpc_call_stream(call, on_ready, context)) {
        return;
    }
    rpc_call_receive(call, on_part, on_end, context);
    rpc_call_set_cancelled(call, on_cancelled, context);
    rpc_call_want(call, 1);
}

static void wake(void *owner)
{
    (void)owner;
}

#define MESSAGE &grpc__health__v1__health_check_request__descriptor

static struct call_registry *open_registry(struct outcome *outcome)
{
    static const struct rpc_method methods[] = {
        {.path = "/a/Get", .handler = on_call, .input = MESSAGE, .output = MESSAGE, .reads = true},
        {.path = "/a/Set", .handler = on_call, .input = MESSAGE, .output = MESSAGE},
        {.path = "/a/Later", .handler = on_later, .input = MESSAGE, .output = MESSAGE},
        {.path = "/a/Watch",
         .handler = on_watch,
         .input = MESSAGE,
         .output = MESSAGE,
         .reads = true,
         .streams = true},
        {.path = "/a/Join",
         .handler = on_many,
         .input = MESSAGE,
         .output = MESSAGE,
         .client_streaming = true},
        {.path = "/a/Talk",
         .handler = on_many,
         .input = MESSAGE,
         .output = MESSAGE,
         .client_streaming = true,
         .streams = true},
    };
    static const struct rpc_route routes[] = {
        {"GET", "/r/{service}", "/a/Get"},
        {"GET", "/r/{service}/b", "/a/Get"},
        {"PUT", "/r/{service}", "/a/Set"},
        {"POST", "/r", "/a/Later"},
    };
    static const struct rpc_page page = {"/", "text/html", {(const uint8_t *)"hello", 5}};
    const struct rpc_server_config config = {
        .methods = methods,
        .method_count = sizeof methods / sizeof methods[0],
        .routes = routes,
        .route_count = sizeof routes / sizeof routes[0],
        .pages = &page,
        .page_count = 1,
        .context = outcome,
        .limits = {.header_bytes = 500, .message_bytes = 500, .streams_per_connection = 1000}};
    return call_registry_new(&config, 0);
}

static void answer_later(struct outcome *outcome)
{
    struct rpc_call *call = outcome->later;
    outcome->later = NULL;
    if (call != NULL) {
        rpc_call_reply(call, BYTES_LITERAL("\n\1x"));
    }
}

/* False: the connection is cut. */
static bool take(struct server_session *session, struct outcome *outcome, struct bytes data,
                 struct buffer *heard)
{
    struct error error;
    do {
        bool good = server_session_receive(session, data, &error);
        while (good && stream_task_run_next(session->registry)) {
        }
        if (!good || !server_session_gather(session, heard, SIZE_MAX, &error)) {
            outcome->is_miscounted = strstr(error.text, "CONTINUATION") != NULL;
            return false;
        }
        data = (struct bytes){NULL, 0};
    } while (session->has_input);
    return true;
}

/* Until the server ends it, or the client has said all; which it tells where the protocol knows it,
 * and then nothing is left to wait for. */
static bool talk_all(struct server_session *session, struct outcome *outcome, struct bytes said,
                     size_t piece, struct buffer *heard)
{
    while (said.len > 0 && !server_session_is_finished(session)) {
        size_t len = said.len < piece ? said.len : piece;
        if (!take(session, outcome, bytes_of(said.data, len), heard)) {
            return false;
        }
        answer_later(outcome);
        said = bytes_of(said.data + len, said.len - len);
    }
    bool may_end = session->type->half_close != NULL;
    if (may_end) {
        server_session_half_close(session);
    }
    do {
        answer_later(outcome);
        if (!server_session_is_finished(session) &&
            !take(session, outcome, (struct bytes){NULL, 0}, heard)) {
            return false;
        }
    } while (outcome->later != NULL);
    if (may_end && !server_session_is_finished(session)) {
        abort();
    }
    return true;
}

static struct outcome talk(session_open open, const char *greeting, struct bytes said, size_t piece)
{
    struct outcome outcome = {0};
    struct call_registry *registry = open_registry(&outcome);
    struct server_session *session = open(registry, wake, NULL);
    struct buffer heard = {0};
    outcome.is_cut = !talk_all(session, &outcome, said, piece, &heard);
    outcome.is_answered = heard.len != 0;
    outcome.came_after_end =
        session->has_protocol_error && strstr(session->protocol_error, "STREAM_CLOSED") != NULL;
    outcome.is_faulty = session->has_protocol_error;
    size_t len = strlen(greeting);
    if (heard.len > 0 && (heard.len < len || memcmp(heard.data, greeting, len) != 0)) {
        abort();
    }
    buffer_free(&heard);
    server_session_free(session);
    answer_later(&outcome);
    const struct rpc_server_stats *left = &registry->stats;
    if (left->calls != 0 || left->call_bytes != 0 || left->streams != 0 ||
        left->stream_bytes != 0 || registry->references != 1) {
        abort();
    }
    call_registry_unref(registry);
    return outcome;
}

void server_talk(session_open open, const char *greeting, struct bytes said, size_t piece)
{
    struct outcome whole = talk(open, greeting, said, SIZE_MAX);
    struct outcome cut = talk(open, greeting, said, piece);
    if (whole.is_miscounted || cut.is_miscounted || whole.came_after_end || cut.came_after_end) {
        return;
    }
    bool heard_same =
        whole.is_faulty || cut.is_faulty || hash128_equal(whole.requests, cut.requests);
    if (!heard_same || whole.is_answered != cut.is_answered || whole.is_cut != cut.is_cut) {
        fprintf(stderr, "in pieces of %zu it means something else%s%s%s\n", piece,
                heard_same ? "" : ": other requests",
                whole.is_answered == cut.is_answered ? "" : ": another answer",
                whole.is_cut == cut.is_cut ? "" : ": another end");
        abort();
    }
}
