/*
 * request_stream.h - the receiving end of a call that is answered with many messages: gives as many
 * as the receiver wants, keeps the rest.
 *
 *    bytes come -> request_stream_take -> on_message, ... -> request_stream_finish -> the outcome
 *                          |                  ^
 *              none wanted v                  | rpc_client_want
 *                       `waiting`, at most one HTTP/2 window
 */
#ifndef RPC_REQUEST_STREAM_H
#define RPC_REQUEST_STREAM_H

#include "loop_turn.h"
#include "request.h"

struct request_stream {
    struct rpc_request *request;
    rpc_message_callback on_message;
    size_t wanted;         /* messages that the receiver still takes */
    struct buffer waiting; /* begins with a message that is not wanted yet */
    struct loop_turn *turn;
    struct turn_item item;         /* gives what waits */
    struct request_list *answered; /* where a request waits that only its receiver holds up */
    bool finished;                 /* the server has said all */
    bool *gone;                    /* set when the request ends while on_message runs */
};

struct request_stream *request_stream_new(struct rpc_request *request,
                                          rpc_message_callback on_message, struct loop_turn *turn,
                                          struct request_list *answered);
void request_stream_free(struct request_stream *stream); /* may be NULL */

/* From the session. The request may be gone when either returns. */
void request_stream_take(struct rpc_request *request, struct bytes data);
/* The request is out of its session: it ends when the last whole message has been taken. */
void request_stream_finish(struct rpc_request *request);
/* Is no message half there? */
bool request_stream_is_whole(const struct rpc_request *request);

#endif
