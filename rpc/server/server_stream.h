/*
 * server_stream.h - a server-streaming response: its buffer, back-pressure on the handler, and its
 * end.
 *
 *      rpc_call_stream -> rpc_call_send, ... -> rpc_call_end or rpc_call_fail -> flush, status
 *                            |         ^
 *         buffer full: false |         | `ready`: the client has read enough
 *                            v         |
 *                         server_stream_read, as flow control and the socket allow
 *
 * The server can also end a stream itself, and then runs the handler's `cancelled` callback. A
 * passed deadline or a client that stops reading ends the stream at once. A shutdown ends it when
 * the buffered messages have been sent, or after a short grace period.
 */
#ifndef RPC_SERVER_STREAM_H
#define RPC_SERVER_STREAM_H

#include "call.h"
#include "stream_task.h"

#define STREAM_STOPPING "the server is shutting down; continue on another node"

struct server_stream {
    struct rpc_call *call;
    struct buffer waiting; /* encoded messages, with their framing */
    size_t sent;           /* bytes of `waiting` already sent */
    size_t wanted_bytes;   /* size of the last refused message; 0 if there is none */
    size_t excess_bytes;   /* bytes over the buffer limit, charged to call->held_bytes */
    uint64_t progress_ms;  /* when data was last sent, or the buffer became non-empty */
    bool deferred;         /* nghttp2 has paused the stream until it is resumed */
    bool ending;           /* the final status is set; no more messages are accepted */
    bool ended;            /* the final status has been sent */
    bool aborted;          /* ended by the server; the client has a short time to read the rest */
    enum rpc_status status;
    char *status_message;
    void (*ready)(void *context, struct rpc_call *call);
    void *context;
    struct stream_task task; /* task that calls `ready` or `cancelled` */
};

static inline size_t server_stream_held_bytes(const struct server_stream *stream)
{
    return stream->waiting.len - stream->sent;
}

/* Implements call_answer_read for a stream. */
size_t server_stream_read(struct rpc_call *call, uint8_t *out, size_t length);
/* Returns whether the final status is set and all data has been read. If so, marks the stream as
 * ended, and the caller must send the status now. */
bool server_stream_check_ended(struct rpc_call *call);

/* Ends the stream on behalf of the handler. The status follows the buffered messages. */
void server_stream_end(struct rpc_call *call, enum rpc_status status, const char *status_message);
/* Ends the stream on behalf of the server. The status follows the buffered messages, and the
 * handler's `cancelled` callback is scheduled. */
void server_stream_abort(struct rpc_call *call, enum rpc_status status, const char *status_message);
/* Returns the time at which a client that has stopped reading times out, or UINT64_MAX if nothing
 * is buffered. */
uint64_t server_stream_stall_deadline_ms(const struct rpc_call *call);
/* Called when the stream's entry in the deadline queue is due. Ends the stream, or reschedules the
 * entry. */
void server_stream_expire(struct rpc_call *call);
void server_stream_free(struct server_stream *stream); /* may be NULL */

/* Schedules the end of every stream in the list `calls`, and refuses new streams. Used at
 * shutdown. */
void server_streams_stop(struct call_registry *registry, struct rpc_call *calls);

#endif
