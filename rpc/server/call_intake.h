/*
 * call_intake.h - the request of a call that takes many messages: gives as many as the handler
 * wants, keeps the rest.
 *
 *    headers -> call_intake_open: the handler runs
 *    bytes   -> call_intake_take -> on_message, ... -> on_end
 *                     |                ^
 *         none wanted v                | rpc_call_want, at the end of the turn
 *                  `waiting`, at most one HTTP/2 window
 *
 * It ends with the handler's part of the call: by an answer, or by `cancelled`. What still comes is
 * thrown away.
 */
#ifndef RPC_CALL_INTAKE_H
#define RPC_CALL_INTAKE_H

#include "call.h"
#include "stream_turn.h"

struct call_intake {
    struct rpc_call *call;
    void (*on_message)(void *context, struct rpc_call *call, struct bytes message);
    void (*on_end)(void *context, struct rpc_call *call);
    void *context;
    size_t wanted;           /* messages that the handler still takes */
    struct buffer waiting;   /* begins, after what is taken, with a message that is not wanted */
    size_t taken;            /* bytes of it */
    struct stream_turn turn; /* gives what waits */
    bool has_end;            /* the client has said all */
};

/* ---- for call_request.c ---- */

/* The headers are whole: runs the handler. False: refuse. */
bool call_intake_open(struct rpc_call *call, struct call_refusal *why);

/* ---- for sessions, while call->intake is there; the call may be gone when these return ---- */

void call_intake_take(struct rpc_call *call, struct bytes data);
void call_intake_end(struct rpc_call *call);
/* So much waits that the client should be held up, if its protocol has no windows. */
bool call_intake_is_full(const struct rpc_call *call);

/* ---- for call.c and what belongs to it ---- */

/* A message that was in the pool is in call->message, in protobuf. */
void call_intake_go_on(struct rpc_call *call);
/* Nobody takes the rest; may be called without one. */
void call_intake_close(struct rpc_call *call);
/* When a client that has stopped in the midst of a message is given up; UINT64_MAX: it has not. */
uint64_t call_intake_patience_end_ms(const struct rpc_call *call);
void call_intake_give_up(struct rpc_call *call);
/* The server stops: a request that is not whole is ended, if its answers do not end it. */
void call_intake_stop(struct rpc_call *call);

#endif
