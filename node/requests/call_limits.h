/*
 * call_limits.h - how much each caller may ask of this node: calls a second, and calls under way;
 * in all, and of a method. A user's own limits stand in the ledger (ledger/user.h); others have
 * those of this node's options, by the address that they call from.
 *
 *   headers that are good ─► call_limits_count_in    is there room for one more?
 *   an Execute's commands ─► call_limits_count       each is a call, too
 *   the call is gone      ─► call_limits_count_out
 *
 * Only methods of the Ledger count: whoever looks after the cluster must get through. What a node
 * hands on counts at the leader again for a user, whose limits so hold for commands in all; but not
 * for an address.
 *
 * Threads: the loop's. A refusal is RESOURCE_EXHAUSTED: nothing was executed.
 */
#ifndef NODE_CALL_LIMITS_H
#define NODE_CALL_LIMITS_H

#include "ledger/command.h"
#include "rpc/server.h"

struct call_limits;
struct peers;
struct service;

/* NULL: nobody has limits here, nor can have any. */
struct call_limits *call_limits_new(const struct peers *peers, const struct service *service,
                                    uv_loop_t *loop);
void call_limits_free(struct call_limits *limits); /* NULL is fine */

/* rpc_server_config.count_in and .count_out. */
bool call_limits_count_in(struct call_limits *limits, struct rpc_call *call, size_t method,
                          struct rpc_denial *denial);
void call_limits_count_out(void *account, size_t method);

/* The commands of an Execute. They are taken off when all of them are found good. */
struct call_batch {
    const struct call_limits *limits;
    void *account;
    uint32_t counts[LIMIT_CALL_LIMITS];
    uint64_t wait_ms; /* not 0: it is refused, and may be taken after so long */
};
struct call_batch call_batch_of(const struct call_limits *limits, const struct rpc_call *call);
/* Is there room for it? It may be more than there is, and the next one waits for longer then. */
bool call_batch_count(void *batch, enum ledger_command_kind kind, struct error *error);
void call_batch_take(const struct call_batch *batch);

/* Whose turn a command takes (core/proposal.h). */
uint32_t call_turn_of(const struct peers *peers, const struct rpc_call *call);

#endif
