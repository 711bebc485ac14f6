/*
 * call_intake.h - the receiving side of a client stream. It delivers as many messages as the
 * handler has requested, and buffers the rest.
 *
 *      headers -> call_intake_open: the handler runs
 *      bytes   -> call_intake_feed -> on_message, ... -> on_end
 *                       |                ^
 *        none requested v                | rpc_call_want, at the end of the loop iteration
 *                    `waiting`, at most one HTTP/2 window
 *
 * Receiving stops when the call is answered or cancelled. Later input is discarded.
 */
#ifndef RPC_CALL_INTAKE_H
#define RPC_CALL_INTAKE_H

#include "call.h"
#include "stream_task.h"

struct call_intake {
    struct rpc_call *call;
    void (*on_message)(void *context, struct rpc_call *call, struct bytes message);
    void (*on_end)(void *context, struct rpc_call *call);
    void *context;
    size_t wanted;           /* messages that the handler has requested but not received */
    struct buffer waiting;   /* buffered input; a message starts at offset `consumed` */
    size_t consumed;         /* bytes of `waiting` already consumed */
    struct stream_task task; /* task that delivers buffered messages */
    bool input_ended;        /* the client has finished sending */
};

/* ---- for call_request.c ---- */

/* Starts the stream and runs the handler, once the headers are complete. Returns false if the call
 * must be refused. */
bool call_intake_open(struct rpc_call *call, struct call_refusal *why);

/* ---- for sessions, while call->intake is set; the call may be freed on return ---- */

void call_intake_feed(struct rpc_call *call, struct bytes data);
void call_intake_end(struct rpc_call *call);
/* Returns whether the buffered input has reached LIMIT_STREAM_BYTES. A session without flow-control
 * windows should then stop reading. */
bool call_intake_is_full(const struct rpc_call *call);

/* ---- internal to the call modules ---- */

/* Delivers the message in call->message after the thread pool has converted it to protobuf. */
void call_intake_resume(struct rpc_call *call);
/* Stops receiving and discards buffered input. Does nothing if the call has no client stream. */
void call_intake_close(struct rpc_call *call);
/* Returns the deadline by which the client must send more of a partly received message. Returns
 * UINT64_MAX if there is no such message. */
uint64_t call_intake_stall_deadline_ms(const struct rpc_call *call);
/* Fails the call with RPC_ABORTED. Call it when that deadline has passed. */
void call_intake_time_out(struct rpc_call *call);
/* Schedules the end of an unfinished client stream at shutdown. If the response is a stream too,
 * server_stream.c ends the call instead. */
void call_intake_stop(struct rpc_call *call);

#endif
