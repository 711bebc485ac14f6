/*
 * request.h - the client-side state of a call.
 *
 *      WAITING ---- a stream is free ----> SUBMITTED ---- outcome ----> ENDED
 *         +---- deadline, cancellation, connection failure ---------------^
 *
 * No server executes a unary call before it has the whole message. A request therefore counts as
 * sent only once nghttp2 has framed the last byte of its message. A request that ends earlier is
 * reported as `never_sent`.
 */
#ifndef RPC_REQUEST_H
#define RPC_REQUEST_H

#include "deadline_queue.h"
#include "http/header_list.h"
#include "protocols/grpc_framing.h"
#include "rpc/client.h"

struct http2_client_session;
struct request_stream;

enum request_state {
    REQUEST_WAITING,
    REQUEST_SUBMITTED,
    REQUEST_ENDED,
};

/* What is known about a request's execution when it ends. */
enum request_fate {
    REQUEST_NEVER_SENT, /* certainly not executed */
    REQUEST_LOST,       /* may or may not have been executed */
    REQUEST_ANSWERED,   /* the status came from the server itself */
};

struct rpc_request {
    struct rpc_client *client;
    struct http2_client_session *session; /* while SUBMITTED */
    struct rpc_request *next;             /* link in `list` */
    struct rpc_request *previous;
    struct request_list *list;
    enum request_state state;
    int32_t stream_id;
    struct deadline_entry deadline;
    uint64_t deadline_ms; /* UINT64_MAX if there is no deadline */
    rpc_callback callback;
    void *context;
    size_t held_bytes; /* this request's share of the client's memory total */

    struct buffer path;
    struct header_list headers;
    struct buffer message; /* including the length prefix */
    size_t message_sent;

    struct request_stream *stream; /* NULL for a unary call */
    struct grpc_message_reader reply;
    bool reply_complete;
    struct header_list reply_headers;
    size_t reply_header_bytes;
    int http_status;      /* 0 until received */
    long grpc_status;     /* -1 until received */
    bool has_server_mark; /* the latest header block contained RPC_SERVER_MARK (rpc/status.h) */
};

struct request_list {
    struct rpc_request *first;
    struct rpc_request *last;
    size_t count;
};

void request_list_add(struct request_list *list, struct rpc_request *request);
void request_list_remove(struct rpc_request *request);

static inline bool request_is_sent(const struct rpc_request *request)
{
    return request->message.len != 0 && request->message_sent == request->message.len;
}

/* Returns the fate of a request that ends without a status from the server. */
static inline enum request_fate request_fate_without_answer(const struct rpc_request *request)
{
    return request_is_sent(request) ? REQUEST_LOST : REQUEST_NEVER_SENT;
}

/* Charges `bytes` to the request. Returns false if that would exceed the client's memory limit. */
bool request_charge(struct rpc_request *request, size_t bytes);
void request_uncharge(struct rpc_request *request, size_t bytes);
/* Ends the request with the outcome of its response. The response must be complete, and the request
 * already removed from its session. */
void request_conclude(struct rpc_request *request);
/* Runs the callback and frees the request. `message` may be NULL. The caller must first remove the
 * request from its session (http2_client_session_drop). */
void request_end(struct rpc_request *request, enum rpc_status status, enum request_fate fate,
                 const char *message);

#endif
