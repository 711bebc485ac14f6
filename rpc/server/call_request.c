/*
 * call_request.c - receives a request incrementally, selects its protocol, runs the admission
 * hooks, and validates gRPC headers. web_request.c validates the other protocols.
 *
 * A valid unary request goes through call_take_header, call_end_headers, call_take_body,
 * call_end_request and call_handle. The error statuses follow the gRPC project's PROTOCOL-HTTP2.md,
 * statuscodes.md and compression.md.
 *
 * Admission decides whether the caller may make the call. A refusal is any error that is sent
 * instead of running the handler. A denial is a refusal that comes from a hook. A page is a path
 * that is served without a handler.
 */
#include "call_request.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "call_intake.h"
#include "call_policy.h"
#include "protocols/grpc_protocol.h"
#include "protocols/web_request.h"
#include "server_stream.h"

bool call_refuse(struct call_refusal *why, enum rpc_status status, const char *format, ...)
{
    *why = (struct call_refusal){.status = status};
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(why->text, sizeof why->text, format, arguments);
    va_end(arguments);
    return false;
}

/* Hides validation errors from a caller that is not authenticated yet. For such a caller, the
 * `admit` hook has stored a denial with rpc_call_set_fallback_denial. If that denial is set and
 * `why` is INVALID_ARGUMENT, copies the denial to `replacement` and returns `replacement`.
 * Otherwise returns `why`. */
static const struct call_refusal *mask_refusal(const struct rpc_call *call,
                                               const struct call_refusal *why,
                                               struct call_refusal *replacement)
{
    const struct call_registry *registry = call->registry;
    if (call->fallback_denial == NULL || call->fallback_denial->status == RPC_OK ||
        why->status != RPC_INVALID_ARGUMENT) {
        return why;
    }
    if (registry->on_fallback_denial != NULL) {
        registry->on_fallback_denial(registry->hook_context, call, call->fallback_denial);
    }
    call_refuse(replacement, call->fallback_denial->status, "%s", call->fallback_denial->why.text);
    return replacement;
}

void call_refuse_request(struct rpc_call *call, const struct call_refusal *why)
{
    struct call_refusal replacement;
    why = mask_refusal(call, why, &replacement);
    if (why->status == RPC_RESOURCE_EXHAUSTED) {
        call->registry->stats.calls_refused++;
        if (!call->is_not_overload && !call->headers.too_large) {
            call->registry->stats.calls_overloaded++;
        }
    }
    if (call->stream != NULL) { /* bidirectional stream whose response has started */
        call_intake_close(call);
        server_stream_abort(call, why->status, why->text);
        return;
    }
    if (why->field != NULL) {
        header_list_add(&call->reply_headers, bytes_of_string(why->field),
                        bytes_of_string(why->value));
    }
    call_answer_failure(call, why->status, why->http_status, why->text, &call->reply_headers);
    call_abandon(call);
}

#define EQUALS_LITERAL(bytes, wanted) bytes_equal(bytes, BYTES_LITERAL(wanted))

/* Looks up the target. Returns true if the path must be stored, because it has a query or is not a
 * known target. */
static bool parse_path(struct rpc_call *call, struct bytes path)
{
    const uint8_t *query = path.len > 0 ? memchr(path.data, '?', path.len) : NULL;
    size_t len = query != NULL ? (size_t)(query - path.data) : path.len;
    call->target = call_registry_find(call->registry, bytes_of(path.data, len));
    return query != NULL || call->target == NULL;
}

static void parse_method(struct rpc_call *call, struct bytes method)
{
    call->headers.is_post = EQUALS_LITERAL(method, "POST");
    call->headers.is_head = EQUALS_LITERAL(method, "HEAD");
    call->headers.is_get = call->headers.is_head || EQUALS_LITERAL(method, "GET");
}

/* Handles a pseudo-header. Returns true if it must be stored. */
static bool parse_pseudo_header(struct rpc_call *call, struct bytes name, struct bytes value)
{
    if (EQUALS_LITERAL(name, ":path")) {
        return parse_path(call, value);
    }
    if (EQUALS_LITERAL(name, ":method")) {
        parse_method(call, value);
        /* Store any method other than GET and POST, because the lookup of REST routes needs its
         * name. */
        return !call->headers.is_post && !call->headers.is_get;
    }
    return EQUALS_LITERAL(name, ":authority");
}

static void parse_regular_header(struct rpc_call *call, struct bytes name, struct bytes value)
{
    call->headers.count++;
    if (EQUALS_LITERAL(name, "content-type")) {
        call->headers.is_grpc = grpc_content_type_matches(value);
        call->headers.format_unknown = call->headers.is_grpc && !grpc_content_type_is_proto(value);
    } else if (EQUALS_LITERAL(name, "grpc-timeout")) {
        call->headers.timeout_malformed = !grpc_timeout_parse(value, &call->headers.timeout_ms);
    } else if (EQUALS_LITERAL(name, "grpc-encoding")) {
        call->headers.encoding_unknown = !EQUALS_LITERAL(value, "identity");
    }
}

void call_take_header(struct rpc_call *call, struct bytes name, struct bytes value)
{
    const struct rpc_server_limits *limits = &call->registry->limits;
    bool keep = true;
    if (name.len > 0 && name.data[0] == ':') {
        keep = parse_pseudo_header(call, name, value);
    } else {
        parse_regular_header(call, name, value);
    }
    call->headers.bytes += name.len + value.len;
    if (call->headers.count > limits->headers || call->headers.bytes > limits->header_bytes) {
        call->headers.too_large = true;
    } else if (keep) {
        header_list_add(&call->headers.list, name, value);
    }
}

/* ---- gRPC headers ---- */

#define MAX_SHOWN_PATH_BYTES 200

/* Returns the likely reason why `path` is unknown, or NULL. */
static const char *unknown_path_hint(const struct call_registry *registry, struct bytes path)
{
    if (memmem(path.data, path.len, "//", 2) != NULL) {
        return "the path has two slashes in a row. Check whether the base URL ends with a slash";
    }
    if (path.len > 1 && path.data[path.len - 1] == '/') {
        return "the path ends with a slash. Remove the slash, or add what is missing after it";
    }
    if (call_registry_has_service(registry, path)) {
        return "the service has no such method. Check its spelling, and that the server's "
               "release has it";
    }
    return registry->unknown_method_hint;
}

bool call_refuse_unknown(const struct rpc_call *call, struct call_refusal *why)
{
    /* The path is untrusted, so it is truncated and unprintable bytes are replaced. */
    const char *path = header_list_find(&call->headers.list, ":path");
    if (path == NULL) { /* the request has no path, or parse_path did not store it */
        path = call->target != NULL ? call->target->path : "";
    }
    size_t len = strcspn(path, "?");
    int shown_len = len < MAX_SHOWN_PATH_BYTES ? (int)len : MAX_SHOWN_PATH_BYTES;
    const char *hint = unknown_path_hint(call->registry, bytes_of(path, len));
    call_refuse(why, RPC_UNIMPLEMENTED, "unknown method %.*s%s%s", shown_len, path,
                hint != NULL ? ": " : "", hint != NULL ? hint : "");
    for (char *at = why->text; *at != '\0'; at++) {
        if ((unsigned char)*at < 0x20 || (unsigned char)*at > 0x7e) {
            *at = '?';
        }
    }
    return false;
}

static bool check_grpc(struct rpc_call *call, struct call_refusal *why)
{
    const struct rpc_server_limits *limits = &call->registry->limits;
    if (call->headers.too_large) {
        return call_refuse(why, RPC_RESOURCE_EXHAUSTED,
                           "the request's headers exceed %zu fields or %zu bytes", limits->headers,
                           limits->header_bytes);
    }
    if (call->target == NULL || call->target->method.handler == NULL) {
        return call_refuse_unknown(call, why);
    }
    if (call->headers.format_unknown) {
        return call_refuse(why, RPC_UNIMPLEMENTED,
                           "unsupported content type; use application/grpc+proto");
    }
    if (call->headers.encoding_unknown) {
        call_refuse(why, RPC_UNIMPLEMENTED,
                    "unsupported grpc-encoding; send messages uncompressed");
        grpc_add_accept_encoding(why);
        return false;
    }
    if (call->headers.timeout_malformed) {
        return call_refuse(why, RPC_INVALID_ARGUMENT,
                           "grpc-timeout must be at most 8 digits followed by H, M, S, m, u or n");
    }
    return true;
}

/* ---- validation ---- */

static bool check_headers(struct rpc_call *call, struct call_refusal *why)
{
    /* gRPC needs trailers, which only an HTTP/2 session can send. */
    bool is_grpc =
        call->headers.is_grpc && call->headers.is_post && call->session->type->send_trailers;
    bool is_valid = is_grpc ? check_grpc(call, why) : web_check_headers(call, why);
    if (!is_valid) {
        return false;
    }
    if (call->session->reply_bytes > call->registry->limits.send_bytes_per_connection) {
        rpc_call_set_not_overload(call);
        return call_refuse(why, RPC_RESOURCE_EXHAUSTED,
                           "too many bytes of earlier replies are unread on this connection");
    }
    return true;
}

/* ---- admission ---- */

/* Describes the call's target for the hooks. A built-in method, such as the health check, has the
 * number SIZE_MAX. */
static struct rpc_request_target request_target_of(const struct rpc_call *call)
{
    const struct call_target *target = call->target;
    bool is_method = target != NULL && target->method.handler != NULL;
    return (struct rpc_request_target){
        .method = is_method ? target->number : SIZE_MAX,
        .page = target != NULL ? target->page : NULL,
        .is_health = is_method && target->number == SIZE_MAX,
    };
}

static void deny(struct rpc_call *call, const struct rpc_denial *denial)
{
    struct call_refusal why;
    if (denial->page != NULL && call->headers.is_get && call->protocol == &web_protocol) {
        struct bytes path = bytes_of_string(denial->page->path);
        web_send_page(call, call_registry_find(call->registry, path),
                      rpc_status_http(denial->status));
        return;
    }
    call_refuse(&why, denial->status, "%s", denial->why.text);
    call_refuse_request(call, &why);
}

/* Suspends the call until the `admit` hook has decided. Meanwhile the hook owns the call, as a
 * handler would. */
static void defer_admission(struct rpc_call *call, const struct rpc_request_target *request_target)
{
    /* Only a request that will not reach a handler can be deferred: a page, an unknown path or
     * an invalid request. */
    assert((request_target->method == SIZE_MAX && !request_target->is_health) ||
           request_target->is_refused);
    /* Position 0 means that the call is not in the deadline queue. */
    if (call->deadline.heap_position == 0) {
        call_start_timeouts(call);
    }
    call->outcome_reported = true; /* report no outcome, because no handler runs */
    call_set_state(call, CALL_HANDLED);
    call_keep_deadline_only(call);
}

void rpc_call_admit(struct rpc_call *call)
{
    struct call_refusal why;
    assert(call->state == CALL_HANDLED && !call->in_handler);
    call->cancelled = NULL; /* the hook is done with the call */
    if (call->session != NULL && !call->session->disconnected) {
        /* Send the saved validation error, if there is one. Otherwise check the headers again. If
         * they are valid, the request must be for a page, because valid method calls are never
         * deferred. */
        if (call->refusal != NULL) {
            call_refuse_request(call, call->refusal);
        } else if (check_headers(call, &why)) {
            web_send_page(call, call->target, 200);
        } else {
            call_refuse_request(call, &why);
        }
    }
    call_end(call);
}

/* Runs the admission hooks. Returns false if the call was denied or deferred. The `admit` hook
 * defers a call by returning false with the status RPC_OK. A denied client gets only the denial,
 * and does not even learn whether the path exists. */
static bool run_admission(struct rpc_call *call)
{
    struct call_registry *registry = call->registry;
    struct rpc_denial denial = {.status = RPC_OK};
    struct rpc_request_target request_target = request_target_of(call);
    /* Headers beyond the size limit were dropped, and may have included the credentials. Skip the
     * hooks in that case. call_end_headers refuses such a request anyway. */
    if (call->headers.too_large) {
        return true;
    }
    if (registry->check_destination != NULL &&
        !registry->check_destination(registry->hook_context, call, &denial)) {
        deny(call, &denial);
        return false;
    }
    if (registry->admit == NULL ||
        registry->admit(registry->hook_context, call, &request_target, &denial)) {
        if (registry->on_admitted != NULL) {
            registry->on_admitted(registry->hook_context, call, &request_target);
        }
        return true;
    }
    if (denial.status == RPC_OK) {
        defer_admission(call, &request_target);
    } else {
        deny(call, &denial);
    }
    return false;
}

void call_readmit_and_refuse(struct rpc_call *call, const struct call_refusal *why)
{
    struct call_registry *registry = call->registry;
    struct rpc_denial denial = {.status = RPC_OK};
    struct rpc_request_target request_target = request_target_of(call);
    /* A fallback denial with the status RPC_OK means that `admit` has not identified the caller
     * yet. Only in that case is the hook called again. */
    if (call->fallback_denial == NULL || call->fallback_denial->status != RPC_OK) {
        call_refuse_request(call, why);
        return;
    }
    free(call->fallback_denial);
    call->fallback_denial = NULL;
    request_target.is_refused = true;
    if (registry->admit(registry->hook_context, call, &request_target, &denial)) {
        call_refuse_request(call, why);
    } else if (denial.status == RPC_OK) {
        call->refusal = memory_copy(why, sizeof *why);
        defer_admission(call, &request_target);
    } else {
        deny(call, &denial);
    }
}

/* Applies the per-caller limit. Returns false if the call was refused. */
static bool check_caller_limit(struct rpc_call *call)
{
    struct call_registry *registry = call->registry;
    struct rpc_denial denial = {.status = RPC_OK};
    size_t method = call->target->number;
    if (registry->acquire_call_slot == NULL || method == SIZE_MAX ||
        registry->acquire_call_slot(registry->hook_context, call, method, &denial)) {
        return true;
    }
    rpc_call_set_not_overload(call);
    deny(call, &denial);
    return false;
}

void call_end_headers(struct rpc_call *call)
{
    struct call_refusal why;
    call->headers.complete = true;
    /* Validate first, because that also selects the protocol in which a denial is sent. A
     * validation error is reported only after the request has been admitted. */
    bool headers_valid = check_headers(call, &why);
    if (!run_admission(call)) {
        return;
    }
    if (!headers_valid) {
        call_readmit_and_refuse(call, &why);
    } else if (call->target->method.handler == NULL) {
        web_send_page(call, call->target, 200);
    } else if (check_caller_limit(call)) {
        call_start_timeouts(call);
        if (call->target->method.client_streaming && !call_intake_open(call, &why)) {
            call_refuse_request(call, &why);
        }
    }
}

bool call_take_body(struct rpc_call *call, struct bytes data)
{
    struct call_refusal why;
    call->received_ms = call->registry->now_ms;
    if (call->protocol->read_body(call, data, &why)) {
        return true;
    }
    call_refuse_request(call, &why);
    return false;
}

void call_end_request(struct rpc_call *call)
{
    struct call_refusal why;
    if (call->target->method.is_sheddable_json != NULL && !call_policy_check_json(call, &why)) {
        call_refuse_request(call, &why);
        return;
    }
    switch (call->protocol->complete(call, &why)) {
    case CALL_STEP_DONE:
        call_handle(call);
        return;
    case CALL_STEP_FAILED:
        call_readmit_and_refuse(call, &why);
        return;
    case CALL_STEP_LATER:
        call_keep_deadline_only(call);
        return;
    }
}
