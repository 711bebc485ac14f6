/*
 * pending_call.h - a client's call while it is with the core (core/core.h): commands are
 * answered with their results, a read with what query_run says.
 *
 * Ownership: a call that is taken ends by itself, with exactly one answer. Threads: the loop's.
 */
#ifndef NODE_PENDING_CALL_H
#define NODE_PENDING_CALL_H

#include "admission.h"
#include "query/query.h"
#include "requests.h"

/* SINGLE: one command, answered with its result; BATCH: an Execute. */
enum pending_shape { PENDING_SINGLE, PENDING_BATCH };

/* Take the call, and leave `admitted` empty; or answer it at once, as a full queue does. */
void pending_call_propose(struct requests *requests, struct rpc_call *call,
                          struct admitted *admitted, enum pending_shape shape);
/* A leader that has just begun has an old state, and does not know yet who may do what, nor whether
 * the ledger is read-only. The command waits until it does, and `go_on` handles it then. */
void pending_call_wait_for_latest(struct requests *requests, struct rpc_call *call,
                                  struct bytes message, rpc_handler go_on, void *context);
void pending_call_read(struct requests *requests, struct rpc_call *call, const struct query *query,
                       const struct query_freshness *freshness, struct bytes request);
/* True, and the call is answered: free disk space is below the reserve. */
bool pending_call_refused_for_disk(struct requests *requests, struct rpc_call *call);
/* True, and the call is answered: the queue would not take so many bytes, or, of a command, the
 * node is fenced or the disk is low. Before anything is decoded: under overload most requests come
 * this far only. `turn` as in struct admitted. With `may_revoke`, the disk is not checked. */
bool pending_call_refused_unread(struct requests *requests, struct rpc_call *call,
                                 size_t message_bytes, uint32_t turn, bool may_revoke);
bool pending_call_read_refused_unread(struct requests *requests, struct rpc_call *call,
                                      size_t message_bytes);

#endif
