/*
 * http1_server_state.h - the private state of an HTTP/1.1 server session. http1_server_session.c
 * parses requests, and http1_server_response.c writes responses.
 *
 *      idle -- first byte --> receiving -- request complete --> responding -- all sent --> idle
 *                                 |                                 ^
 *                                 +-------- early response ---------+
 *
 * After an early response, further input is discarded and the connection closes. The exception is a
 * bidirectional stream, which keeps receiving while it responds.
 */
#ifndef RPC_HTTP1_SERVER_STATE_H
#define RPC_HTTP1_SERVER_STATE_H

#include <llhttp.h>

#include "http1_server_session.h"
#include "server/call.h"

/* How the current response is framed. */
enum http1_answer {
    HTTP1_NO_ANSWER, /* no response has started */
    HTTP1_HEAD_ONLY, /* the entire response is in `header_out` */
    HTTP1_PLAIN,     /* the body ends after Content-Length, or with the connection */
    HTTP1_CHUNKS,
};

struct http1_server_session {
    struct server_session base;
    llhttp_t parser;
    struct rpc_call *call; /* the current request's call, or NULL */
    enum http1_answer answer;
    bool body_complete;   /* the current request has no more body data to come */
    bool is_paused;       /* the parser is paused until the current request is answered */
    bool is_http10;       /* HTTP/1.0, which has no chunked encoding */
    bool keeps_alive;     /* the client asked for a persistent connection */
    bool will_close;      /* close after the current response, or at once if idle */
    bool discards_input;  /* further input is discarded */
    bool is_half_closed;  /* the client has half-closed the connection */
    uint8_t host_headers; /* number of Host headers in the current request */
    /* The number of Transfer-Encoding headers. An unsupported encoding counts as two, so that
     * one check refuses both unsupported and duplicate encodings. */
    unsigned transfer_encodings;
    size_t head_bytes;     /* size of the request's URL, headers and chunk extensions */
    size_t name_len;       /* length of the header name at the start of `text` */
    struct buffer text;    /* the header being parsed: its name, then its value */
    struct buffer pending; /* pipelined input that is not parsed yet */
    /* Response headers that http1_server_gather has not yet collected for sending. */
    struct buffer header_out;
};

static inline struct http1_server_session *http1_server_of(struct server_session *session)
{
    return (struct http1_server_session *)(void *)session;
}

/* Implementations of the server_session_type operations. */
[[nodiscard]] bool http1_server_gather(struct server_session *session, struct buffer *out,
                                       size_t target_bytes, struct error *error);
void http1_server_answer(struct server_session *session, int32_t stream_id,
                         const struct answer_fields *head, bool has_body);
void http1_server_resume(struct server_session *session, struct rpc_call *call);
void http1_server_abort_response(struct server_session *session, int32_t stream_id);

/* Answers a request that has no call because the call limit is reached. */
void http1_server_refuse_call(struct http1_server_session *session);
/* Sends "100 Continue", which asks the client for the request body. */
void http1_server_send_continue(struct http1_server_session *session);

/* Finishes the current request and moves on to the next. Called by http1_server_response.c. */
void http1_server_next_request(struct http1_server_session *session);

#endif
