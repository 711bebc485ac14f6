/*
 * http2_server_state.h - the private state of an HTTP/2 server session. http2_server_session.c
 * handles input, and http2_server_response.c sends responses.
 */
#ifndef RPC_HTTP2_SERVER_STATE_H
#define RPC_HTTP2_SERVER_STATE_H

#include "http2_common.h"
#include "http2_server_session.h"

struct http2_server_session {
    struct server_session base;
    nghttp2_session *h2;
    struct rpc_call *latest; /* the call that received the latest headers or data */
    bool is_shutting_down;
    bool sent_shutdown_ping; /* the shutdown PING has been submitted */
    bool sent_final_goaway;
    /*
     * A request that arrives when the call limit or the memory limit is reached gets no struct
     * rpc_call. These flags record whether that request is gRPC and whether its method is HEAD.
     * They select the format of the error response.
     */
    bool refused_is_grpc;
    bool refused_is_head;
};

/* Downcasts a session, which must be an HTTP/2 session. */
static inline struct http2_server_session *http2_server_of(struct server_session *session)
{
    return (struct http2_server_session *)(void *)session;
}

/* Implementations of the server_session_type operations for calls. */
void http2_server_answer(struct server_session *session, int32_t stream_id,
                         const struct answer_fields *head, bool has_body);
void http2_server_resume(struct server_session *session, struct rpc_call *call);
void http2_server_send_trailers(struct server_session *session, int32_t stream_id,
                                const struct answer_fields *trailers);
void http2_server_abort_response(struct server_session *session, int32_t stream_id);

/* Answers a stream that has no call because the call limit is reached. */
void http2_server_refuse_call(struct http2_server_session *session, int32_t stream_id);

#endif
