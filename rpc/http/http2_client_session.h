/*
 * http2_client_session.h - the HTTP/2 layer of one client connection, without the socket. It turns
 * requests into output bytes, and input bytes into outcomes.
 *
 * http2_client_session_disconnect is safe to call from anywhere. The session must not be freed
 * inside its own callbacks.
 */
#ifndef RPC_HTTP2_CLIENT_SESSION_H
#define RPC_HTTP2_CLIENT_SESSION_H

#include "base/bytes.h"
#include "base/error.h"
#include "client/request.h"

struct http2_client_session;

struct http2_client_session_events {
    void *owner;
    void (*wake)(void *owner);     /* the session may have output, or may have finished */
    void (*settings)(void *owner); /* a SETTINGS frame of the server has arrived */
    void (*goaway)(void *owner);   /* the server sent GOAWAY and accepts no new calls */
};

/* `authority` must outlive the session. */
struct http2_client_session *
http2_client_session_new(const char *authority, const struct http2_client_session_events *events);
/* Ends all requests with UNAVAILABLE and `reason`, or with CANCELLED if `reason` is NULL. Their
 * callbacks run before this function returns. */
void http2_client_session_disconnect(struct http2_client_session *session, const char *reason);
/* Frees a session, which must be disconnected. */
void http2_client_session_free(struct http2_client_session *session);

/* Returns true if the server's limit on concurrent streams allows another request. */
bool http2_client_session_has_free_stream(const struct http2_client_session *session);
/* Queues the request for sending. Returns false if it has taken the last stream id. */
bool http2_client_session_submit(struct http2_client_session *session, struct rpc_request *request,
                                 uint64_t timeout_ms);
/* Removes a request from its session, and cancels its stream with RST_STREAM. */
void http2_client_session_drop(struct rpc_request *request);
/* Reports that `bytes` bytes of a response stream have been consumed, so that flow control lets the
 * server send more. */
void http2_client_session_consume(struct rpc_request *request, size_t bytes);
/* Pings the server. */
void http2_client_session_ping(struct http2_client_session *session);

/* Processes bytes that were read from the socket. */
[[nodiscard]] bool http2_client_session_receive(struct http2_client_session *session,
                                                struct bytes data, struct error *error);
/* Appends pending output to `out`, until none is left or `out` has at least target_bytes. */
[[nodiscard]] bool http2_client_session_gather(struct http2_client_session *session,
                                               struct buffer *out, size_t target_bytes,
                                               struct error *error);
/* Returns whether the session has nothing left to read or send. */
bool http2_client_session_is_finished(const struct http2_client_session *session);
size_t http2_client_session_request_count(const struct http2_client_session *session);

#endif
