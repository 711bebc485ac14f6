/*
 * peers.h - this node's links to the other nodes: the Raft transport, which connects to the current
 * members, and the forwarder, which connects to the leader.
 *
 * Threads: the loop's.
 */
#ifndef NODE_PEERS_H
#define NODE_PEERS_H

#include "config/certificates.h"
#include "config/options.h"
#include "core/core.h"
#include "raft/transport.h"
#include "recovery/fence.h"
#include "recovery/peer_marks.h"
#include "refusals.h"
#include "requests/forwarder.h"

struct peers {
    struct core *core;
    const struct node_options *options;
    struct certificates *certificates;
    struct transport *transport;
    struct forwarder *forwarder;
    struct fence fence;

    /* The rest is private. */
    struct refusals refusals;
    struct peer_marks marks;
    struct followed { /* the members that the transport was last given */
        uint64_t version;
        uint64_t committed_index;
        bool nobody;
    } followed;
    bool is_following;
    struct led {            /* the last known leader */
        uint64_t leader_id; /* 0: none yet */
        uint64_t term;
        uint64_t lost_ms; /* its last message; 0: it still leads */
    } led;
    uint64_t unreached_ms;  /* since when no other node connects to this one; 0: one does */
    bool is_unreached;      /* for so long that it was logged */
    uint64_t removed_index; /* as last logged; 0: this node was not removed */
};

/* Opens the transport and the forwarder, which the caller closes. The first three members must be
 * set, and the core open. */
bool peers_start(struct peers *peers, uv_loop_t *loop, struct error *error);
/* Connects the transport to the current members. Call it after each upkeep of the core. */
void peers_follow(struct peers *peers);
/* Points the forwarder at the leader, whose client address may become known only later. */
void peers_follow_leader(struct peers *peers);
/* Logs a change of the leader: who led, who leads, and how long there was none. */
void peers_note_leader(struct peers *peers);

/* Returns false if this node was not fenced. */
bool peers_lift_fence(struct peers *peers);

/* True, with the reason, if this node is fenced, or if it has reached others for some seconds and
 * none reaches it. */
bool peers_exclude_us(const struct peers *peers, struct error *why);
/* True, with a message for clients, if this node is not a working member of its cluster. */
bool peers_describe_outsider(const struct peers *peers, char *text, size_t size);
/* Fails a call that was not executed with UNAVAILABLE: `prefix`, the reason, and who leads. */
void peers_refuse_call(const struct peers *peers, struct rpc_call *call, const char *prefix);

#endif
