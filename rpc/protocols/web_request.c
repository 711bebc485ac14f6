/*
 * web_request.c - selects the format of a request from its HTTP method and content type, following
 * connectrpc.com's "Connect Protocol Reference". A request that does not identify itself as Connect
 * is plain JSON.
 *
 * The target of a request is an RPC method or a page (a resource without an RPC handler). A route
 * is a REST path that leads to an RPC method.
 *
 * Each error has its own HTTP status, and a message that explains the fix, because it is often read
 * by a person using curl.
 */
#include "web_request.h"

#include <stdlib.h>
#include <strings.h>

#include "connect_query.h"
#include "message_json.h"
#include "server/call_request.h"

#define MAX_TIMEOUT_DIGITS 10

static const char *header_of(const struct rpc_call *call, const char *name)
{
    return header_list_find(&call->headers.list, name);
}

/* Sets a refusal's HTTP status and an optional extra header, whose strings are not copied. Returns
 * false. */
static bool set_http_error(struct call_refusal *why, int http_status, const char *field,
                           const char *value)
{
    why->http_status = http_status;
    why->field = field;
    why->value = value;
    return false;
}

struct bytes web_path_of(const struct rpc_call *call)
{
    const char *path = header_of(call, ":path");
    return path != NULL ? bytes_of(path, strcspn(path, "?")) : bytes_of("", 0);
}

struct bytes web_query_of(const struct rpc_call *call)
{
    const char *path = header_of(call, ":path");
    const char *mark = path != NULL ? strchr(path, '?') : NULL;
    return bytes_of_string(mark != NULL ? mark + 1 : "");
}

/* ---- the target ---- */

/* Returns the HTTP method for the route lookup, in which HEAD counts as GET. */
static const char *verb_of(const struct rpc_call *call)
{
    if (call->headers.is_post) {
        return "POST";
    }
    return call->headers.is_get ? "GET" : header_of(call, ":method");
}

/* Looks for a REST route if the path is not that of an RPC method or a page. */
static void find_route(struct rpc_call *call)
{
    const char *verb = verb_of(call);
    if (call->target == NULL && verb != NULL) {
        call->route = route_find(&call->registry->routes, verb, web_path_of(call));
        call->target = call->route != NULL ? call->route->target : NULL;
    }
}

static bool refuse_path(const struct rpc_call *call, struct call_refusal *why)
{
    const char *allowed = route_allowed_methods(&call->registry->routes, web_path_of(call));
    /* Start with the "unknown path" error. It is replaced below if a route has this path with
     * another HTTP method. */
    (void)call_refuse_unknown(call, why);
    if (allowed == NULL) {
        return set_http_error(why, 404, NULL, NULL);
    }
    call_refuse(why, RPC_UNIMPLEMENTED, "method not allowed; this path supports %s", allowed);
    return set_http_error(why, 405, "allow", allowed);
}

static bool check_target(const struct rpc_call *call, struct call_refusal *why)
{
    const struct call_target *target = call->target;
    if (target == NULL) {
        return refuse_path(call, why);
    }
    if (call->route != NULL) {
        return true;
    }
    bool is_page = target->method.handler == NULL;
    bool may_get = is_page || (target->method.reads && target->method.input != NULL &&
                               !target->method.client_streaming);
    /* POST is allowed for RPC methods but not for pages. GET is allowed for pages, and for
     * read-only methods whose request can be given in the query string. */
    bool is_allowed = call->headers.is_post ? !is_page : call->headers.is_get && may_get;
    if (is_allowed) {
        return true;
    }
    const char *allowed = "POST";
    if (is_page) {
        allowed = "GET, HEAD";
    } else if (may_get) {
        allowed = "GET, HEAD, POST";
    }
    call_refuse(why, RPC_UNIMPLEMENTED, "method not allowed; %s supports %s", target->path,
                allowed);
    return set_http_error(why, 405, "allow", allowed);
}

/* ---- the format ---- */

/* Returns whether `type` is the media type `wanted`, ignoring parameters. */
static bool is_type(const char *type, const char *wanted)
{
    size_t len = strlen(wanted);
    /* The media type must be followed by a separator or by the end of the string. strchr covers
     * both, because it also matches the terminating NUL. */
    return strncasecmp(type, wanted, len) == 0 && strchr("; \t", type[len]) != NULL;
}

/* Returns the format for a content type, or NULL if it is unsupported. Connect has separate content
 * types for streams, whose errors are sent in the body of a 200 response. */
static const struct web_form *form_of(const char *type, bool is_connect, bool streams)
{
    if (is_type(type, "application/json") && !is_connect) {
        return streams ? &web_plain_stream : &web_plain;
    }
    if (streams) {
        if (is_type(type, "application/connect+json")) {
            return &web_connect_json_stream;
        }
        return is_type(type, "application/connect+proto") ? &web_connect_proto_stream : NULL;
    }
    if (is_type(type, "application/json")) {
        return &web_connect_json;
    }
    return is_type(type, "application/proto") ? &web_connect_proto : NULL;
}

static bool refuse_type(const struct rpc_call *call, const char *type, struct call_refusal *why)
{
    const char *path = call->route != NULL ? call->route->path : call->target->path;
    if (call->headers.is_grpc) {
        call_refuse(why, RPC_UNIMPLEMENTED, "gRPC requires HTTP/2, but the request uses HTTP/1.1");
        return set_http_error(why, 505, NULL, NULL);
    }
    if (call->target->method.client_streaming) {
        call_refuse(why, RPC_INVALID_ARGUMENT,
                    "%s is a client-streaming method and does not support the content type "
                    "'%.100s'; use gRPC or Connect",
                    path, type);
        return set_http_error(why, 415, "accept-post", "application/connect+proto");
    }
    call_refuse(why, RPC_INVALID_ARGUMENT,
                "%s does not support the content type '%.100s'; send JSON (curl -H 'Content-Type: "
                "application/json')",
                path, type);
    return set_http_error(why, 415, "accept-post",
                          call->route != NULL ? "application/json"
                                              : "application/json, application/proto");
}

/* Selects the format for a REST route. It is always "common JSON", the dialect of services that do
 * not use protobuf (message_json.h). A client other than a browser may omit the content type. A
 * browser must send one, because a web page could otherwise omit it to avoid the CORS preflight. */
static bool choose_route_format(struct rpc_call *call, struct call_refusal *why)
{
    const char *type = header_of(call, "content-type");
    bool is_browser =
        header_of(call, "origin") != NULL || header_of(call, "sec-fetch-site") != NULL;
    call->form = &web_common;
    if (call->headers.is_get) {
        return true;
    }
    if (type == NULL) {
        return !is_browser || refuse_type(call, "", why);
    }
    return is_type(type, "application/json") || refuse_type(call, type, why);
}

static bool choose_post_format(struct rpc_call *call, struct call_refusal *why)
{
    const struct rpc_method *method = &call->target->method;
    const char *type = header_of(call, "content-type");
    const char *version = header_of(call, "connect-protocol-version");
    if (version != NULL && strcmp(version, "1") != 0) {
        return call_refuse(why, RPC_INVALID_ARGUMENT,
                           "unsupported connect-protocol-version '%.20s'; use 1", version);
    }
    if (type == NULL) {
        type = "";
    }
    const struct web_form *form =
        form_of(type, version != NULL, method->streams || method->client_streaming);
    bool lacks_envelopes =
        method->client_streaming && form != NULL && form->framing != WEB_ENVELOPES;
    /* Refuse an unsupported content type, a client stream without envelopes to delimit its
     * messages, and JSON for a method that supports only protobuf. */
    if (form == NULL || lacks_envelopes || (form->is_json && method->input == NULL)) {
        return refuse_type(call, type, why);
    }
    call->form = form;
    return true;
}

static bool choose_get_format(struct rpc_call *call, struct call_refusal *why)
{
    struct connect_query query;
    connect_query_read(web_query_of(call), &query);
    bool streams = call->target->method.streams;
    if (streams && (query.is_connect || call->headers.is_head)) {
        call_refuse(why, RPC_UNIMPLEMENTED,
                    "%s is a streaming method; it does not support HEAD or a Connect GET. Use POST",
                    call->target->path);
        return set_http_error(why, 405, "allow", "GET, POST");
    }
    if (!query.is_connect) {
        call->form = streams ? &web_plain_stream : &web_plain;
        return true;
    }
    if (query.compression.len != 0 && !bytes_equal(query.compression, BYTES_LITERAL("identity"))) {
        return call_refuse(why, RPC_UNIMPLEMENTED, "unsupported compression; use identity");
    }
    bool is_json = bytes_equal(query.encoding, BYTES_LITERAL("json"));
    if (!is_json && !bytes_equal(query.encoding, BYTES_LITERAL("proto"))) {
        call_refuse(why, RPC_INVALID_ARGUMENT, "with connect=v1, encoding must be json or proto");
        return set_http_error(why, 415, NULL, NULL);
    }
    call->form = is_json ? &web_connect_json : &web_connect_proto;
    return true;
}

static bool choose_format(struct rpc_call *call, struct call_refusal *why)
{
    if (call->route != NULL) {
        return choose_route_format(call, why);
    }
    return call->headers.is_post ? choose_post_format(call, why) : choose_get_format(call, why);
}

/* Only a GET is read from its query string. Other parameters, such as a cache buster, are harmless,
 * but a field would be dropped. */
static bool check_query(const struct rpc_call *call, struct call_refusal *why)
{
    const ProtobufCMessageDescriptor *type = call->target->method.input;
    if (call->headers.is_get || type == NULL) {
        return true;
    }
    const ProtobufCFieldDescriptor *field = query_find_field(type, web_query_of(call));
    return field == NULL ||
           call_refuse(why, RPC_INVALID_ARGUMENT,
                       "%s is in the query string, which a %s does not read; put it in the body",
                       field->name, verb_of(call));
}

/* ---- other headers ---- */

static bool check_encoding(const struct rpc_call *call, struct call_refusal *why)
{
    bool is_enveloped = call->form->framing == WEB_ENVELOPES;
    const char *name = is_enveloped ? "connect-content-encoding" : "content-encoding";
    const char *encoding = header_of(call, name);
    if (encoding == NULL || strcasecmp(encoding, "identity") == 0) {
        return true;
    }
    call_refuse(why, RPC_UNIMPLEMENTED, "unsupported %s '%.20s'; use identity", name, encoding);
    why->field = is_enveloped ? "connect-accept-encoding" : "accept-encoding";
    why->value = "identity";
    return false;
}

static bool parse_timeout(struct rpc_call *call, struct call_refusal *why)
{
    const char *timeout = header_of(call, "connect-timeout-ms");
    call->headers.timeout_ms = UINT64_MAX; /* ignore any grpc-timeout */
    if (timeout == NULL) {
        return true;
    }
    size_t digits = strspn(timeout, "0123456789");
    if (digits == 0 || digits > MAX_TIMEOUT_DIGITS || timeout[digits] != '\0') {
        return call_refuse(why, RPC_INVALID_ARGUMENT,
                           "connect-timeout-ms must be a number of at most %d digits",
                           MAX_TIMEOUT_DIGITS);
    }
    call->headers.timeout_ms = strtoull(timeout, NULL, 10);
    return true;
}

bool web_check_headers(struct rpc_call *call, struct call_refusal *why)
{
    const struct rpc_server_limits *limits = &call->registry->limits;
    call->protocol = &web_protocol;
    call->form = &web_plain; /* for errors raised before the format is known */
    if (call->headers.too_large) {
        call_refuse(why, RPC_RESOURCE_EXHAUSTED,
                    "the request's headers exceed %zu fields or %zu bytes", limits->headers,
                    limits->header_bytes);
        return set_http_error(why, 431, NULL, NULL);
    }
    find_route(call);
    if (!web_guard(call, why) || !check_target(call, why)) {
        return false;
    }
    /* A page has no message format, encoding or timeout to check. */
    if (call->target->method.handler == NULL) {
        return true;
    }
    return choose_format(call, why) && check_query(call, why) && check_encoding(call, why) &&
           parse_timeout(call, why);
}
