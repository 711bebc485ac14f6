/*
 * peers.h - this node's links to the other nodes: the Raft transport, which connects to the current
 * members, and the forwarder, which connects to the leader.
 *
 * Threads: event loop only.
 */
#ifndef NODE_PEERS_H
#define NODE_PEERS_H

#include "access/page_keys.h"
#include "config/certificates.h"
#include "config/options.h"
#include "core/core.h"
#include "raft/transport.h"
#include "recovery/fence.h"
#include "recovery/peer_marks.h"
#include "recovery/recovery_advice.h"
#include "refusals.h"
#include "requests/forwarder.h"

struct peers {
    struct core *core;
    const struct node_options *options;
    struct certificates *certificates;
    struct transport *transport;
    struct forwarder *forwarder;
    struct fence fence;
    struct recovery_advice advice;
    struct page_keys page_keys;

    /* The remaining members are private. */
    struct refusals refusals;
    struct peer_marks marks;
    struct log_comparison logs;
    struct synced_membership { /* the membership that was last passed to the transport */
        uint64_t version;
        uint64_t committed_index;
        bool is_removed;
    } synced_membership;
    bool has_synced;
    struct last_leader {    /* the last known leader */
        uint64_t leader_id; /* 0 if no leader has been known yet */
        uint64_t term;
        uint64_t lost_ms; /* time of that leader's last message; 0 while it still leads */
    } last_leader;
    /* This node is "unreached" while it is connected to a peer but no peer is connected to it.
     * unreached_ms is when that condition began, or 0 if it does not hold. */
    uint64_t unreached_ms;
    bool is_unreached;      /* the condition has lasted so long that an error was logged */
    uint64_t removed_index; /* log index of this node's removal, as last logged; 0 if not removed */
};

/* Opens the transport and the forwarder, which the caller must close. `core`, `options` and
 * `certificates` must be set, and the core must be open. */
[[nodiscard]] bool peers_start(struct peers *peers, uv_loop_t *loop, struct error *error);
/* Connects the transport to the current members. Call it after each core_upkeep. */
void peers_sync_members(struct peers *peers);
/* Compares the members' logs while there is no leader, updates `advice`, and applies
 * --accept-log-loss if that discards nothing. Call it after each core_upkeep. */
void peers_compare_logs(struct peers *peers);
/* Points the forwarder at the current leader. Call it repeatedly, because the leader's client
 * address may become known only after the election. */
void peers_sync_leader(struct peers *peers);
/* Logs a change of leader, with the old leader, the new one, and the time without a leader. */
void peers_log_leader_change(struct peers *peers);

/* Lifts the fence, which keeps a node from serving after its cluster was replaced by a recovered
 * one (recovery/fence.h). Returns false if this node was not fenced. */
bool peers_lift_fence(struct peers *peers);

/* Returns true, and sets `why`, if this node is cut off from its cluster. A node is cut off if it
 * is fenced, or if it has had outgoing peer connections but no incoming ones for several
 * seconds. */
[[nodiscard]] bool peers_is_cut_off(const struct peers *peers, struct error *why);
/* Returns true if this node is not a working member of its cluster, and writes an explanation for
 * clients to `text`. */
bool peers_describe_non_member(const struct peers *peers, char *text, size_t size);
/* Fails a call with UNAVAILABLE. Use it only for a call that was not executed. The message
 * consists of `prefix` and the reason, and names the new leader if leadership has moved. */
void peers_refuse_call(const struct peers *peers, struct rpc_call *call, const char *prefix);

#endif
