/*
 * http1_server_state.h - what a server's HTTP/1.1 session keeps, for the two files that it is made
 * of: http1_server_session.c takes in requests, http1_server_answers.c writes what is answered.
 *
 *    nothing -- first byte --> a request comes -- whole --> it is answered -- all read --> nothing
 *                                    |                             ^
 *                                    +-- answered before its end --+
 *
 * After an answer before the request's end, what still comes is thrown away, and the connection
 * ends. A stream of answers to a stream of requests may begin before that end, and goes on beside
 * it.
 */
#ifndef RPC_HTTP1_SERVER_STATE_H
#define RPC_HTTP1_SERVER_STATE_H

#include <llhttp.h>

#include "http1_server_session.h"
#include "server/call.h"

enum http1_answer {
    HTTP1_NO_ANSWER, /* yet */
    HTTP1_HEAD_ONLY, /* it stands in `said` */
    HTTP1_PLAIN,     /* its length is known, or is where the connection ends */
    HTTP1_CHUNKS,
};

struct http1_server_session {
    struct server_session base;
    llhttp_t parser;
    struct rpc_call *call; /* of the present request; NULL: it has none, or its answer needs none */
    enum http1_answer answer;
    bool is_whole;     /* the present request is, or has nothing more to come but its end */
    bool is_paused;    /* the parser waits after a request until that is answered */
    bool is_old;       /* HTTP/1.0: it knows no chunks */
    bool keeps_alive;  /* as the client wants it */
    bool ends;         /* the connection, after the present answer or at once if there is none */
    bool is_deaf;      /* what still comes is thrown away */
    bool is_heard_out; /* the client has shut its end */
    uint8_t hosts;     /* Host fields of the present request */
    unsigned codings;  /* its Transfer-Encodings; one that is not chunked counts twice */
    size_t head_bytes; /* of it, with what chunks have beside their data */
    size_t name_len;
    struct buffer text;    /* of the field that is coming: its name, then its value */
    struct buffer pending; /* what has come before its turn */
    struct buffer said;    /* heads, until they are gathered */
};

static inline struct http1_server_session *http1_server_of(struct server_session *session)
{
    return (struct http1_server_session *)(void *)session;
}

/* server_session_type's functions. */
bool http1_server_gather(struct server_session *session, struct buffer *out, size_t enough_bytes,
                         struct error *error);
void http1_server_answer(struct server_session *session, int32_t stream_id,
                         const struct answer_fields *head, bool has_body);
void http1_server_resume(struct server_session *session, struct rpc_call *call);
void http1_server_break_off(struct server_session *session, int32_t stream_id);

/* Answers a request that got no call, for there are too many. */
void http1_server_refuse_call(struct http1_server_session *session);
/* The client is to send the body that it has announced. */
void http1_server_say_continue(struct http1_server_session *session);

/* For http1_server_answers.c: the present request is done with. */
void http1_server_next(struct http1_server_session *session);

#endif
