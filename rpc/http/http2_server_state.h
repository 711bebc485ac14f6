/*
 * http2_server_state.h - what a server's HTTP/2 session keeps, for the two files that it is made
 * of: http2_server_session.c takes in what comes, http2_server_answers.c says what is answered.
 */
#ifndef RPC_HTTP2_SERVER_STATE_H
#define RPC_HTTP2_SERVER_STATE_H

#include "http2_common.h"
#include "http2_server_session.h"

struct http2_server_session {
    struct server_session base;
    nghttp2_session *h2;
    struct rpc_call *latest; /* for which something came last, its headers as a whole */
    bool saying_goodbye;
    bool asked; /* the goodbye's PING is on its way */
    bool said_last;
    bool refused_is_grpc; /* these two of the stream whose headers come and find no call */
    bool refused_is_head;
};

/* Of a session that speaks HTTP/2. */
static inline struct http2_server_session *http2_server_of(struct server_session *session)
{
    return (struct http2_server_session *)(void *)session;
}

/* server_session_type's functions for calls. */
void http2_server_answer(struct server_session *session, int32_t stream_id,
                         const struct answer_fields *head, bool has_body);
void http2_server_resume(struct server_session *session, struct rpc_call *call);
void http2_server_trail(struct server_session *session, int32_t stream_id,
                        const struct answer_fields *trailers);
void http2_server_break_off(struct server_session *session, int32_t stream_id);

/* Answers a stream that got no call, for there are too many. */
void http2_server_refuse_call(struct http2_server_session *session, int32_t stream_id);

#endif
