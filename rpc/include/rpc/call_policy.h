/*
 * call_policy.h - what happens to a command if its caller leaves, or if the server is overloaded.
 *
 * A caller has left if it cancels the call, if its deadline passes, or if it closes an HTTP/1.1
 * connection after waiting for at least RPC_DEPARTURE_MS. An earlier close may be a half-close, by
 * a client that still reads the response.
 *
 * Without a policy, a call ignores such a close. It is cancelled a second or two later, when
 * writing to the connection fails.
 */
#ifndef RPC_CALL_POLICY_H
#define RPC_CALL_POLICY_H

#include "rpc/server.h"

#define RPC_DEPARTURE_MS 200

/* In the order of decreasing importance. */
enum rpc_call_policy {
    /* The call records something that has already happened. It outlives its connection. */
    RPC_POLICY_ESSENTIAL = -1,
    RPC_POLICY_NONE,
    /* The call is harmful once its caller has left, so it is cancelled at that moment. */
    RPC_POLICY_DROPPABLE,
    /* The same. Over HTTP/1.1, an overloaded server may also refuse it (server/shedder.h). */
    RPC_POLICY_SHEDDABLE,
};

/* Sets the policy of a unary call, unless it already has one. Returns false if the call must not be
 * executed, because its caller has left or it is shed. The handler must then fail it with
 * `refusal`. */
bool rpc_call_set_policy(struct rpc_call *call, enum rpc_call_policy policy,
                         struct rpc_denial *refusal);

/* Returns whether the caller is connected over HTTP/1.1. */
bool rpc_call_uses_http1(const struct rpc_call *call);

#endif
