/*
 * call_limits.h - per-caller limits on calls per second and on calls in flight. A limit applies
 * either to one method or to all methods together.
 *
 * A user's limits are stored in the ledger (ledger/user.h). Other callers are limited by their
 * address, according to this node's options.
 *
 *   call_limits_begin_call    checks and counts a call once its headers are accepted
 *   call_batch_count          counts each command of an Execute as a call
 *   call_limits_end_call      records that a call has ended
 *
 * Only methods of the Ledger service are limited, so that cluster administration always gets
 * through. Followers forward commands to the leader, which counts them against the user's limits
 * too. Every command reaches the leader, so a user's limits on commands apply across the cluster.
 * Limits by address are not applied to forwarded calls.
 *
 * A call that exceeds a limit fails with RESOURCE_EXHAUSTED and is not executed.
 *
 * Threads: event loop only.
 */
#ifndef NODE_CALL_LIMITS_H
#define NODE_CALL_LIMITS_H

#include "ledger/command.h"
#include "rpc/server.h"

struct call_limits;
struct peers;
struct service;

/* Returns NULL if no caller can have limits, because access control is off and the options set no
 * limit. */
struct call_limits *call_limits_new(const struct peers *peers, const struct service *service,
                                    uv_loop_t *loop);
void call_limits_free(struct call_limits *limits); /* accepts NULL */

/* The hooks rpc_server_config.acquire_call_slot and rpc_server_config.release_call_slot. */
bool call_limits_begin_call(struct call_limits *limits, struct rpc_call *call, size_t method,
                            struct rpc_denial *denial);
void call_limits_end_call(void *account, size_t method);
/* Counts a read as one call for each LIMIT_LOOKUPS_PER_CALL lookups, rounded up. That may exceed
 * the remaining allowance, in which case the caller's next call waits longer. */
void call_limits_charge_lookups(const struct rpc_call *call, uint32_t lookups);

/*
 * Counts the commands of one Execute call, which carries a batch of commands. call_batch_charge
 * charges them to the caller once all of them have been admitted.
 */
struct call_batch {
    const struct call_limits *limits;
    void *account;
    /* For each of the caller's limits, the number of commands to which that limit applies. */
    uint32_t counts[LIMIT_CALL_LIMITS];
    uint64_t wait_ms; /* if the batch was rejected, the delay before a retry; otherwise 0 */
};
struct call_batch call_batch_of(const struct call_limits *limits, const struct rpc_call *call);
/* Counts one command. Returns false if the caller has already used up its rate for that method. A
 * batch may exceed the remaining allowance, in which case the caller's next call waits longer. */
[[nodiscard]] bool call_batch_count(void *batch, enum ledger_command_kind kind,
                                    struct error *error);
void call_batch_charge(const struct call_batch *batch);

/* Returns the key that identifies the caller for fair queuing (core/proposal.h). */
uint32_t call_queue_key(const struct peers *peers, const struct rpc_call *call);

#endif
