/*
 * web_fixture.c - the methods and pages of web_fixture.h, and carrying text by hand.
 */
#include "cmocka_all.h"

#include <stdio.h>
#include <stdlib.h>

#include "grpc/health/v1/health.pb-c.h"
#include "http/http1_server_session.h"
#include "server/server_stream.h"
#include "web_fixture.h"

/* ---- methods ---- */

/* The text inside of the message. */
static void note(struct web_fixture *fixture, struct bytes message)
{
    Grpc__Health__V1__HealthCheckRequest *request =
        grpc__health__v1__health_check_request__unpack(NULL, message.len, message.data);
    assert_non_null(request);
    fixture->handled++;
    snprintf(fixture->message, sizeof fixture->message, "%s", request->service);
    grpc__health__v1__health_check_request__free_unpacked(request, NULL);
}

static void set_ending(struct rpc_call *call)
{
    if (rpc_call_metadata(call, "x-ending") != NULL) {
        rpc_call_set_trailer(call, "x-last", "a");
        rpc_call_set_trailer(call, "x-last", "b");
        rpc_call_add_detail(call, "test.Detail", BYTES_LITERAL("\xff"));
    }
}

static void on_echo(void *context, struct rpc_call *call, struct bytes message)
{
    note(context, message);
    rpc_call_set_metadata(call, "x-set", "by the handler");
    set_ending(call);
    rpc_call_reply(call, message);
}

static void on_make(void *context, struct rpc_call *call, struct bytes message)
{
    note(context, message);
    rpc_call_set_http_status(call, 201);
    rpc_call_reply(call, message);
}

static void on_fail(void *context, struct rpc_call *call, struct bytes message)
{
    struct web_fixture *fixture = context;
    note(fixture, message);
    rpc_call_set_metadata(call, "holdfast-leader", "10.0.0.7:7070");
    set_ending(call);
    rpc_call_fail(call, RPC_FAILED_PRECONDITION, "%s", fixture->message);
}

static void on_cancelled(void *context, struct rpc_call *call)
{
    struct web_fixture *fixture = context;
    fixture->cancelled++;
    if (fixture->stream == call) {
        fixture->stream = NULL;
        rpc_call_end(call);
    }
}

static void on_hold(void *context, struct rpc_call *call, struct bytes message)
{
    struct web_fixture *fixture = context;
    note(fixture, message);
    assert_null(fixture->held);
    fixture->held = call;
    rpc_call_set_cancelled(call, on_cancelled, fixture);
}

static void on_ready(void *context, struct rpc_call *call)
{
    (void)call;
    struct web_fixture *fixture = context;
    fixture->ready++;
}

static void on_watch(void *context, struct rpc_call *call, struct bytes message)
{
    struct web_fixture *fixture = context;
    note(fixture, message);
    set_ending(call);
    if (rpc_call_stream(call, on_ready, fixture)) {
        fixture->stream = call;
        rpc_call_set_cancelled(call, on_cancelled, fixture);
    }
}

/* ---- methods that take many messages ---- */

static struct bytes pack(const char *service, uint8_t space[200])
{
    Grpc__Health__V1__HealthCheckRequest request = GRPC__HEALTH__V1__HEALTH_CHECK_REQUEST__INIT;
    request.service = (char *)(uintptr_t)service;
    assert_true(grpc__health__v1__health_check_request__get_packed_size(&request) <= 200);
    return bytes_of(space, grpc__health__v1__health_check_request__pack(&request, space));
}

static void listen_to(struct web_fixture *fixture, struct rpc_call *call, rpc_handler on_message,
                      void (*on_end)(void *context, struct rpc_call *call))
{
    fixture->listener = call;
    rpc_call_receive(call, on_message, on_end, fixture);
    rpc_call_want(call, fixture->is_busy ? 0 : 1);
}

static void on_part(void *context, struct rpc_call *call, struct bytes message)
{
    struct web_fixture *fixture = context;
    note(fixture, message);
    size_t len = strlen(fixture->joined);
    snprintf(fixture->joined + len, sizeof fixture->joined - len, "%s+", fixture->message);
    if (strcmp(fixture->message, "enough") == 0) {
        rpc_call_reply(call, message);
        return;
    }
    rpc_call_want(call, 1);
}

static void on_joined(void *context, struct rpc_call *call)
{
    struct web_fixture *fixture = context;
    uint8_t space[200];
    rpc_call_reply(call, pack(fixture->joined, space));
}

static void on_join_cancelled(void *context, struct rpc_call *call)
{
    struct web_fixture *fixture = context;
    fixture->cancelled++;
    rpc_call_fail(call, RPC_CANCELLED, "nobody waits");
}

static void on_join(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    listen_to(context, call, on_part, on_joined);
    rpc_call_set_cancelled(call, on_join_cancelled, context);
}

static void on_said(void *context, struct rpc_call *call, struct bytes message)
{
    note(context, message);
    assert_true(rpc_call_send(call, message));
    rpc_call_want(call, 1);
}

static void on_all_said(void *context, struct rpc_call *call)
{
    (void)context;
    rpc_call_end(call);
}

static void on_talk(void *context, struct rpc_call *call, struct bytes message)
{
    (void)message;
    assert_true(rpc_call_stream(call, on_ready, context));
    listen_to(context, call, on_said, on_all_said);
    rpc_call_set_cancelled(call, on_join_cancelled, context);
}

static int status_of(struct bytes reply)
{
    return bytes_equal(reply, BYTES_LITERAL("\x0a\2no")) ? 409 : 200;
}

/* ---- the session ---- */

static void wake(void *owner)
{
    (void)owner;
}

#define MESSAGE                     &grpc__health__v1__health_check_request__descriptor
#define METHOD(name, function, ...) {.path = "/test.Web/" name, .handler = function, __VA_ARGS__}

static void make_page(void *context, struct buffer *out)
{
    struct web_fixture *fixture = context;
    buffer_printf(out, "made %u", ++fixture->made);
}

static void note_outcome(void *context, const struct rpc_call_outcome *outcome)
{
    struct web_fixture *fixture = context;
    size_t len = strlen(fixture->outcomes);
    assert_in_range(outcome->received_ms, 1000000, fixture->registry->now_ms);
    snprintf(fixture->outcomes + len, sizeof fixture->outcomes - len, "%zu %s %zu\n",
             outcome->method, rpc_status_name(outcome->status), outcome->reply.len);
}

struct web_fixture *web_open(const struct rpc_server_limits *limits)
{
    static const struct rpc_method methods[] = {
        METHOD("Get", on_echo, .input = MESSAGE, .output = MESSAGE, .reads = true),
        METHOD("Set", on_echo, .input = MESSAGE, .output = MESSAGE, .http_status = status_of),
        METHOD("Make", on_make, .input = MESSAGE, .output = MESSAGE),
        METHOD("Fail", on_fail, .input = MESSAGE, .output = MESSAGE, .reads = true),
        METHOD("Hold", on_hold, .input = MESSAGE, .output = MESSAGE, .reads = true),
        METHOD("Watch", on_watch, .input = MESSAGE, .output = MESSAGE, .reads = true,
               .streams = true),
        METHOD("Raw", on_echo, .reads = true),
        METHOD("Join", on_join, .input = MESSAGE, .output = MESSAGE, .client_streaming = true),
        METHOD("Talk", on_talk, .input = MESSAGE, .output = MESSAGE, .client_streaming = true,
               .streams = true),
    };
    static const struct rpc_route routes[] = {
        {"GET", "/things/{service}", "/test.Web/Get"},
        {"GET", "/things/late", "/test.Web/Hold"},
        {"GET", "/things/{service}/parts", "/test.Web/Fail"},
        {"GET", "/things/late/{service}", "/test.Web/Get"},
        {"PUT", "/things/{service}", "/test.Web/Set"},
        {"DELETE", "/things/{service}", "/test.Web/Make"},
        {"POST", "/things", "/test.Web/Make"},
    };
    static const struct rpc_page pages[] = {
        {"/", "text/html; charset=utf-8", {(const uint8_t *)"<p>hello</p>", 12}, NULL},
        {"/app.js", "text/javascript", {(const uint8_t *)"0", 1}, NULL},
        {"/now", "text/plain", {NULL, 0}, make_page},
    };
    struct web_fixture *fixture = memory_zalloc(sizeof *fixture);
    struct rpc_server_config config = {
        .methods = methods,
        .method_count = sizeof methods / sizeof methods[0],
        .routes = routes,
        .route_count = sizeof routes / sizeof routes[0],
        .pages = pages,
        .page_count = sizeof pages / sizeof pages[0],
        .name = "7",
        .host_names = "stock.example,db1",
        .host_names_option = "--host-names",
        .context = fixture,
        .on_outcome = note_outcome,
    };
    if (limits != NULL) {
        config.limits = *limits;
    }
    fixture->registry = call_registry_new(&config, 0);
    fixture->registry->now_ms = 1000000;
    fixture->session = http1_server_session_new(fixture->registry, wake, NULL);
    fixture->session->is_local = true;
    return fixture;
}

void web_close(struct web_fixture *fixture)
{
    server_session_free(fixture->session);
    if (fixture->held != NULL) {
        rpc_call_reply(fixture->held, BYTES_LITERAL(""));
    }
    assert_int_equal(fixture->registry->stats.calls, 0);
    assert_int_equal(fixture->registry->stats.call_bytes, 0);
    assert_int_equal(fixture->registry->stats.streams, 0);
    assert_int_equal(fixture->registry->stats.stream_bytes, 0);
    assert_int_equal(fixture->registry->references, 1);
    call_registry_unref(fixture->registry);
    buffer_free(&fixture->heard);
    free(fixture);
}

const char *web_talk_bytes(struct web_fixture *fixture, const char *said, size_t len)
{
    struct error error;
    struct bytes input = bytes_of(said, len);
    buffer_clear(&fixture->heard);
    do {
        if (!server_session_receive(fixture->session, input, &error)) {
            return NULL;
        }
        while (stream_task_run_next(fixture->registry)) {
        }
        if (!server_session_gather(fixture->session, &fixture->heard, SIZE_MAX, &error)) {
            return NULL;
        }
        input = (struct bytes){NULL, 0};
    } while (fixture->session->has_input || fixture->registry->first_task != NULL);
    server_session_end_flush(fixture->session);
    buffer_append(&fixture->heard, "", 1);
    return (const char *)fixture->heard.data;
}

const char *web_talk(struct web_fixture *fixture, const char *said)
{
    return web_talk_bytes(fixture, said, strlen(said));
}

const char *web_ask(struct web_fixture *fixture, const char *line, const char *headers,
                    const char *body)
{
    struct buffer text = {0};
    bool has_host = strstr(headers, "Host:") != NULL;
    buffer_printf(&text, "%s HTTP/1.1\r\n%s%s", line, has_host ? "" : "Host: 127.0.0.1:7070\r\n",
                  headers);
    if (*body != '\0') {
        buffer_printf(&text, "Content-Length: %zu\r\n", strlen(body));
    }
    buffer_printf(&text, "\r\n%s", body);
    const char *answer = web_talk_bytes(fixture, (const char *)text.data, text.len);
    buffer_free(&text);
    return answer;
}

bool web_send(struct web_fixture *fixture, const char *service)
{
    uint8_t space[200];
    return rpc_call_send(fixture->stream, pack(service, space));
}

/* ---- what is heard ---- */

void assert_answer(const char *answer, const char *status, const char *body)
{
    char line[100];
    snprintf(line, sizeof line, "HTTP/1.1 %s\r\n", status);
    assert_non_null(answer);
    const char *end = strstr(answer, "\r\n\r\n");
    if (strncmp(answer, line, strlen(line)) != 0 || end == NULL || strcmp(end + 4, body) != 0) {
        fail_msg("not %s with this body: %s\n%s", status, body, answer);
    }
}

/* Does a line of the head begin with the text, and go on with `next`? */
static bool has_line(const char *answer, const char *text, char next)
{
    const char *end = strstr(answer, "\r\n\r\n");
    size_t len = strlen(text);
    for (const char *at = strstr(answer, "\r\n"); at != end; at = strstr(at + 2, "\r\n")) {
        if (strncmp(at + 2, text, len) == 0 && at[2 + len] == next) {
            return true;
        }
    }
    return false;
}

void assert_field(const char *answer, const char *field)
{
    if (!has_line(answer, field, '\r')) {
        fail_msg("%s is missing: %s", field, answer);
    }
}

void assert_no_field(const char *answer, const char *name)
{
    if (has_line(answer, name, ':')) {
        fail_msg("%s stands there: %s", name, answer);
    }
}
