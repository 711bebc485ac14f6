/*
 * peers.c - what a node makes of the other nodes: whom it connects to, who may join, who is
 * connected under which incarnation, who refuses us.
 *
 * The members are the replica's latest ones: the transport follows them (peers_follow, at each
 * upkeep), and is told again when a change commits, for only then is who was removed refused.
 *
 * Possible failures: a state that can't be read ends the process, and so does being refused by so
 * many that no majority is left. A node that was removed goes on, says so, and connects to nobody:
 * whoever asks it shall hear why it does not serve.
 */
#include "peers.h"

#include <inttypes.h>
#include <stdio.h>

#include "core/core.h"
#include "node.h"

/* How long a node that nobody connects to waits before it says so: others look for it each second.
 */
#define UNREACHED_MS 5000

/* ---- the transport's events ---- */

void peers_connected(void *context, uint64_t peer_id, uint64_t incarnation,
                     const char *client_address)
{
    struct node *node = context;
    refusals_forget(&node->refusals, peer_id);
    log_info("peer-connected", LOG_NUMBER("peer", peer_id), LOG_TEXT("client", client_address));
    if (node->closing == 0) {
        core_peer_connected(&node->core, peer_id, incarnation);
        node_follow_leader(node);
    }
}

void peers_disconnected(void *context, uint64_t peer_id, const char *reason)
{
    (void)context;
    log_warning("peer-disconnected", LOG_NUMBER("peer", peer_id), LOG_TEXT("reason", reason));
}

bool peers_admit(void *context, uint64_t peer_id, uint64_t incarnation, struct error *why)
{
    const struct node *node = context;
    return core_admits(&node->core, peer_id, incarnation, why);
}

uint64_t peers_removed_at(void *context, uint64_t peer_id)
{
    const struct node *node = context;
    return core_removed_at(&node->core, peer_id);
}

void peers_told_removed(void *context, uint64_t peer_id, uint64_t removed_index)
{
    struct node *node = context;
    (void)peer_id; /* its words follow (peers_refused) */
    if (node->closing == 0) {
        core_told_removed(&node->core, removed_index);
    }
}

/* A node that so many voters refuse that the rest can't make a majority with it will never take
 * part: it says so and ends. One refusal may be the other's mistake. */
void peers_refused(void *context, uint64_t peer_id, const char *reason)
{
    struct node *node = context;
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(node->core.replica, members, LIMIT_NODES);
    log_error("refused-by-peer", LOG_NUMBER("peer", peer_id), LOG_TEXT("reason", reason));
    refusals_note(&node->refusals, peer_id, members, count);
    bool was_removed = node->core.removed_index != 0 || node->core.told_removed_index != 0;
    if (node->closing == 0 && !was_removed &&
        !refusals_leave_majority(&node->refusals, members, count)) {
        log_fatal("refused", reason);
    }
}

/* Somebody who is not of this cluster, or not the one it says: already limited in rate by the
 * transport. */
void peers_turned_away(void *context, const char *who, const char *reason)
{
    (void)context;
    log_warning("turned-away", LOG_TEXT("who", who), LOG_TEXT("reason", reason));
}

/* ---- whom we connect to ---- */

static void note_removal(struct node *node)
{
    uint64_t index = node->core.removed_index;
    if (index == node->removed_index) {
        return;
    }
    node->removed_index = index;
    if (index != 0) {
        log_error("removed", LOG_NUMBER("index", index),
                  LOG_TEXT("message", "this node was removed from the cluster and no longer serves "
                                      "requests. Stop it; its data directory is no longer needed"));
    }
}

/* It reaches others, and none reaches it: it has moved, or is told a wrong address. Else it would
 * stand for election for ever, and nobody would know why. */
static void note_unreached(struct node *node, const struct replica_member *members, size_t count)
{
    bool reaches_one = false;
    bool is_reached = core_knows_leader(&node->core);
    for (size_t i = 0; i < count; i++) {
        reaches_one |= transport_is_connected(node->transport, members[i].id);
        is_reached |= transport_is_reached_by(node->transport, members[i].id);
    }
    uint64_t now_ms = core_now_ms(&node->core);
    if (!reaches_one || is_reached) {
        node->unreached_ms = 0;
        node->is_unreached = false;
    } else if (node->unreached_ms == 0) {
        node->unreached_ms = now_ms;
    } else if (!node->is_unreached && now_ms - node->unreached_ms >= UNREACHED_MS) {
        node->is_unreached = true;
        log_error("unreached", LOG_TEXT("listed", node->core.address),
                  LOG_TEXT("message",
                           "this node can connect to its peers, but they cannot connect to it. If "
                           "it has moved, restart it with its new address in --peer-address"));
    }
}

bool peers_miss_us(const struct node *node, struct error *why)
{
    if (node->is_unreached) {
        error_set(why, "the other nodes cannot reach this node at %s", node->core.address);
    }
    return node->is_unreached;
}

bool peers_describe_outsider(const struct node *node, char *text, size_t size)
{
    struct error why;
    if (peers_miss_us(node, &why)) {
        snprintf(text, size, "%s; nothing was executed, try another node", why.text);
        return true;
    }
    if (node->core.removed_index != 0) {
        snprintf(text, size,
                 "this node was removed from the cluster at log index %" PRIu64
                 "; nothing was executed, use a current member",
                 node->core.removed_index);
        return true;
    }
    if (replica_members_index(node->core.replica) == 0) {
        snprintf(text, size,
                 "this node is waiting to be added to its cluster (`holdfast cluster add`); "
                 "nothing was executed, use a current member");
        return true;
    }
    return false;
}

void peers_follow(struct node *node)
{
    struct replica_member members[LIMIT_NODES];
    const struct replica *replica = node->core.replica;
    bool was_removed = node->core.removed_index != 0;
    const struct followed now = {
        .version = replica_members_version(replica),
        .committed_index = replica_committed_members_index(replica),
        .nobody = was_removed,
    };
    note_removal(node);
    note_unreached(node, members, replica_members(replica, members, LIMIT_NODES));
    if (node->is_following && now.version == node->followed.version &&
        now.committed_index == node->followed.committed_index &&
        now.nobody == node->followed.nobody) {
        return;
    }
    node->is_following = true;
    node->followed = now;
    size_t count = was_removed ? 0 : replica_members(replica, members, LIMIT_NODES);
    transport_follow(node->transport, members, count);
    if (count > 0 && now.committed_index == replica_members_index(replica)) {
        transport_members_committed(node->transport, now.committed_index);
    }
}

bool peers_is_node(void *context, struct tls_session *session)
{
    const struct node *node = context;
    return transport_is_node(node->transport, session);
}
