/*
 * forwarder.h - forwards calls that a follower cannot answer to the leader, and relays the leader's
 * reply unchanged.
 *
 * The reply's `holdfast-leader` metadata gives the client the leader's address, so that its next
 * call goes there directly. A call is forwarded at most once. A forwarded call carries
 * `holdfast-forwarded`, and a node that is not the leader refuses such a call.
 *
 * A call that could not be sent fails with UNAVAILABLE or RESOURCE_EXHAUSTED. A command fails with
 * UNKNOWN if it was sent and the connection was then lost, if a proxy reported such a loss, or if
 * the leader was replaced and does not answer. The forwarder never retries a command.
 *
 * Ownership: the forwarder answers every call that is passed to forwarder_forward.
 * Threads: event loop only.
 * Limits: LIMIT_FORWARDED_CALLS, and those in rpc/client.h.
 */
#ifndef NODE_FORWARDER_H
#define NODE_FORWARDER_H

#include <uv.h>

#include "base/bytes.h"
#include "rpc/server.h"

#define METADATA_FORWARDED "holdfast-forwarded"

struct forwarder;
struct tls_context;

/* Creates a forwarder. `tls` must outlive it. If `tls` is NULL, calls are forwarded in
 * plaintext. */
struct forwarder *forwarder_new(uv_loop_t *loop, struct tls_context *tls,
                                uint32_t election_timeout_ms);
/* Sets the size of the cluster, which determines this node's share of the leader's calls. */
void forwarder_set_member_count(struct forwarder *forwarder, size_t member_count);
/* Sets the leader's id, address and identity (cluster_guard.h). The id is 0 if no leader is known,
 * and the address is NULL if there is none to forward to. Call this regularly, because it also ends
 * the calls that a replaced leader leaves unanswered. */
void forwarder_set_leader(struct forwarder *forwarder, uint64_t leader_id,
                          const char *client_address, const char *identity);
/* Adds the leader's address and identity to the response metadata, if a leader is known. */
void forwarder_add_hint(const struct forwarder *forwarder, struct rpc_call *call);
const char *forwarder_leader(const struct forwarder *forwarder);
/* Returns the number of calls that have failed for lack of a connection to the leader. */
uint64_t forwarder_connect_failures(const struct forwarder *forwarder);
/* Forwards a call to the leader, which must be known. If `is_read` is true, a lost connection is
 * reported as UNAVAILABLE instead of UNKNOWN, because a read changes nothing. */
void forwarder_forward(struct forwarder *forwarder, struct rpc_call *call, struct bytes message,
                       bool is_read);
/* Fails all calls in flight. Calls `closed` once every connection is closed. */
void forwarder_close(struct forwarder *forwarder, void (*closed)(void *context), void *context);

#endif
