/*
 * request_stream.h - the receiving side of a server-streaming call. It delivers as many messages as
 * the receiver has requested, and buffers the rest.
 *
 *      bytes -> request_stream_feed -> on_message, ... -> request_stream_finish -> outcome
 *                       |                  ^
 *        none requested v                  | rpc_client_want
 *                    `waiting`, at most one HTTP/2 window
 */
#ifndef RPC_REQUEST_STREAM_H
#define RPC_REQUEST_STREAM_H

#include "deferred_queue.h"
#include "request.h"

struct request_stream {
    struct rpc_request *request;
    rpc_message_callback on_message;
    size_t wanted;         /* messages that the receiver has requested but not received */
    struct buffer waiting; /* buffered input, starting at a message boundary */
    struct deferred_queue *deferred_work;
    struct deferred_item item;             /* deferred task that delivers buffered messages */
    struct request_list *finished_streams; /* the client's list of finished, undelivered streams */
    bool finished;                         /* the server has ended the stream */
    bool *ended_flag;                      /* set to true if the request ends during on_message */
};

struct request_stream *request_stream_new(struct rpc_request *request,
                                          rpc_message_callback on_message,
                                          struct deferred_queue *deferred_work,
                                          struct request_list *finished_streams);
void request_stream_free(struct request_stream *stream); /* may be NULL */

/* Consumes response data from the session. This function and request_stream_finish may free the
 * request. */
void request_stream_feed(struct rpc_request *request, struct bytes data);
/* Marks the stream as finished, after the request has left its session. The request ends once the
 * last complete message has been delivered. */
void request_stream_finish(struct rpc_request *request);
/* Returns whether no buffered input or partial message remains. */
bool request_stream_is_drained(const struct rpc_request *request);

#endif
