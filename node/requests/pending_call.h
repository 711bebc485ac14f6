/*
 * pending_call.h - tracks a client's call while the core (core/core.h) works on it. A command is
 * answered with its result, and a read with the output of query_run.
 *
 * Ownership: once this module has taken a call, it answers the call exactly once.
 * Threads: event loop only.
 */
#ifndef NODE_PENDING_CALL_H
#define NODE_PENDING_CALL_H

#include "admission.h"
#include "query/query.h"
#include "requests.h"

/*
 * PENDING_SINGLE is a call with one command, and PENDING_BATCH is a call of the Execute method,
 * which carries a list of commands.
 */
enum pending_shape { PENDING_SINGLE, PENDING_BATCH };

/* Proposes the admitted commands, and answers the call when their outcome is known. Takes ownership
 * of admitted->encoded and of the contents of `claims`, which are released when the call ends. If
 * the queue is full, the call fails immediately. */
void pending_call_propose(struct requests *requests, struct rpc_call *call,
                          struct admitted *admitted, enum pending_shape shape,
                          struct claims *claims);
/* Defers a command until a newly elected leader has applied all committed entries, and then passes
 * the command to `resume`. Until then, the leader's view of the users' permissions and of read-only
 * mode may be out of date. */
void pending_call_wait_for_catch_up(struct requests *requests, struct rpc_call *call,
                                    struct bytes message, rpc_handler resume, void *context);
void pending_call_read(struct requests *requests, struct rpc_call *call, const struct query *query,
                       const struct query_freshness *freshness, struct bytes request);
/* Fails a call whose command or read the core did not accept. */
void pending_call_refuse_unaccepted(const struct requests *requests, struct rpc_call *call);
/* Fails a call whose commands waited in the queue of reads. */
void pending_call_fail_deferred(const struct requests *requests, struct rpc_call *call,
                                enum read_failure failure);
/* Fails the call and returns true if free disk space is below the reserve. */
bool pending_call_refused_for_disk(struct requests *requests, struct rpc_call *call);
/* These two functions shed load before a request is decoded, so that rejecting it under overload is
 * cheap. Each fails the call and returns true if its queue has no space for `message_bytes`.
 *
 * pending_call_shed_command also rejects the call if the node is low on disk space, or is fenced
 * (its cluster was replaced by a recovered one). Set `may_be_exempt` if the command might revoke a
 * user's access. The disk space check is then skipped. `queue_key` is the caller's fair-queuing
 * key. */
bool pending_call_shed_command(struct requests *requests, struct rpc_call *call,
                               size_t message_bytes, uint32_t queue_key, bool may_be_exempt);
bool pending_call_shed_read(struct requests *requests, struct rpc_call *call, size_t message_bytes);

#endif
