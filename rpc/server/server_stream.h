/*
 * server_stream.h - a call that is answered with many messages: what waits for its reader, when its
 * handler may send more, and how it ends.
 *
 *    rpc_call_stream -> rpc_call_send, ... -> rpc_call_end, rpc_call_fail -> the rest, the status
 *                          |         ^
 *                    no room: false  | ready: the reader has taken enough
 *                          v         |
 *                       server_stream_read, as the client's windows and the socket allow
 *
 * Three things end it over the handler's head, which is told as of any call (`cancelled`): its
 * deadline and a reader that takes nothing, both at once; and a server that stops, when what waits
 * has been taken or a moment has passed.
 */
#ifndef RPC_SERVER_STREAM_H
#define RPC_SERVER_STREAM_H

#include "call.h"
#include "stream_turn.h"

#define STREAM_STOPPING "the server is shutting down; continue on another node"

struct server_stream {
    struct rpc_call *call;
    struct buffer waiting; /* messages with their prefixes */
    size_t sent;           /* of `waiting`; the rest is what the stream holds */
    size_t wanted_bytes;   /* of a message that found no room; 0: none has */
    size_t excess_bytes;   /* of one that is larger than all the room, and among call->held_bytes */
    uint64_t progress_ms;  /* when something was taken last, or began to wait */
    bool deferred;         /* nghttp2 reads on when it is told to */
    bool ending;           /* status and words stand: no further message is taken */
    bool ended;            /* they have been said */
    bool overruled;        /* over the handler's head: the reader has little time left */
    enum rpc_status status;
    char *words;
    void (*ready)(void *context, struct rpc_call *call);
    void *context;
    struct stream_turn turn; /* to go on, or to hear of the end */
};

static inline size_t server_stream_held_bytes(const struct server_stream *stream)
{
    return stream->waiting.len - stream->sent;
}

/* For call_answer.c: the next bytes, at most so many; 0: none now, or none any more. */
size_t server_stream_read(struct rpc_call *call, uint8_t *out, size_t length);
/* Everything has been read and the end stands: it is said now. */
bool server_stream_is_over(struct rpc_call *call);

/* For call.c and call_request.c. */
void server_stream_end(struct rpc_call *call, enum rpc_status status, const char *words);
/* The end comes over the handler's head, after what waits; the handler hears of it in its turn. */
void server_stream_overrule(struct rpc_call *call, enum rpc_status status, const char *words);
/* When a reader that takes nothing more is given up; UINT64_MAX: nothing waits for one. */
uint64_t server_stream_patience_end_ms(const struct rpc_call *call);
/* Its entry in the queue of deadlines is due. */
void server_stream_expire(struct rpc_call *call);
void server_stream_free(struct server_stream *stream); /* may be NULL */

/* The server stops: every stream's end is next, and no new one begins. */
void server_streams_stop(struct call_registry *registry, struct rpc_call *calls);

#endif
