/*
 * request_outcome.c - derives a call's outcome from its complete response. The status comes from
 * grpc-status, or else from the HTTP status. The outcome also says whether that status came from
 * the server or possibly from a proxy.
 */
#include <stdio.h>

#include "request_stream.h"

/* Maps an HTTP status as in the gRPC project's http-grpc-status-mapping.md. */
static enum rpc_status status_of_http(int http_status)
{
    switch (http_status) {
    case 400:
        return RPC_INTERNAL;
    case 401:
        return RPC_UNAUTHENTICATED;
    case 403:
        return RPC_PERMISSION_DENIED;
    case 404:
        return RPC_UNIMPLEMENTED;
    case 429:
    case 502:
    case 503:
    case 504:
        return RPC_UNAVAILABLE;
    default:
        return RPC_UNKNOWN;
    }
}

/* Returns whether the status counts as the server's own, rather than a proxy's. From the server,
 * UNAVAILABLE and RESOURCE_EXHAUSTED guarantee that nothing was executed. From a proxy they do not,
 * so these two need proof of their origin. Any other status counts as the server's without
 * proof. */
static bool is_from_server(const struct rpc_request *request, enum rpc_status status)
{
    bool implies_not_executed = status == RPC_UNAVAILABLE || status == RPC_RESOURCE_EXHAUSTED;
    return !implies_not_executed || request->has_server_mark;
}

/* Returns whether a unary reply is complete, or a stream ended at a message boundary. */
static bool is_reply_complete(const struct rpc_request *request)
{
    return request->stream != NULL ? request_stream_is_drained(request) : request->reply_complete;
}

void request_conclude(struct rpc_request *request)
{
    char text[96];
    /* The response had no grpc-status. An http_status of 0 means that it had no HTTP status
     * either. */
    if (request->grpc_status < 0) {
        if (request->http_status == 200 || request->http_status == 0) {
            request_end(request, RPC_UNKNOWN, REQUEST_LOST,
                        "the server ended the call without a status");
            return;
        }
        snprintf(text, sizeof text, "the server answered with HTTP status %d",
                 request->http_status);
        request_end(request, status_of_http(request->http_status), REQUEST_LOST, text);
        return;
    }
    enum rpc_status status = rpc_status_of_number(request->grpc_status);
    if (status == RPC_OK && !is_reply_complete(request)) {
        request_end(request, RPC_INTERNAL, REQUEST_LOST,
                    "the server returned OK without a complete reply");
        return;
    }
    const char *encoded = header_list_find(&request->reply_headers, "grpc-message");
    struct buffer message = {0};
    grpc_percent_decode(&message, bytes_of_string(encoded));
    buffer_append(&message, "", 1);
    const char *status_message = (const char *)message.data;
    enum request_fate fate =
        is_from_server(request, status) ? REQUEST_ANSWERED : request_fate_without_answer(request);
    request_end(request, status, fate, status_message);
    buffer_free(&message);
}
