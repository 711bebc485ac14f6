/*
 * peers.c - decides which nodes to connect to and which to admit, and handles the transport's
 * events.
 *
 * peers_sync_members runs periodically. It gives the transport the replica's latest membership,
 * even an uncommitted one. It notifies the transport again when the change commits, because the
 * transport must not refuse a removed node before the removal is committed.
 *
 * The process terminates if the state cannot be read, or if so many voters refuse this node that it
 * cannot be part of a majority. A node that was removed from the cluster logs that fact and stops
 * connecting to peers. It keeps running, so that it can tell clients why it does not serve them.
 *
 * A node is fenced if it has learned that its cluster was replaced by a recovered one, the
 * successor (recovery/fence.h). A fenced node ignores its peers.
 */
#include "peers.h"

#include <inttypes.h>
#include <stdio.h>

#include "core/membership/members.h"
#include "fatal.h"
#include "join/rejection.h"
#include "recovery/ancestry.h"
#include "requests/cluster_guard.h"

/* How long a node waits for an incoming peer connection before it logs an error. Peers retry once a
 * second. */
#define UNREACHED_MS 5000

/* ---- the transport's events ---- */

static void on_peer_message(void *context, uint64_t peer_id, struct peer_message *message)
{
    struct peers *peers = context;
    struct error error;
    if (core_is_abandoned(peers->core) || fence_is_set(&peers->fence)) {
        peer_message_free(message);
        return;
    }
    node_must("replication", core_receive(peers->core, peer_id, message, &error), &error);
}

static void on_connected(void *context, uint64_t peer_id, uint64_t incarnation,
                         const char *client_address)
{
    struct peers *peers = context;
    struct error error;
    refusals_remove(&peers->refusals, peer_id);
    if (!page_keys_peer_connected(&peers->page_keys, peer_id,
                                  transport_page_key(peers->transport, peer_id), &error)) {
        error_wrap(&error, "cannot store the key of this peer's page tokens");
        log_warning("access", LOG_NUMBER("peer", peer_id), LOG_TEXT("message", error.text));
    }
    log_info("peer-connected", LOG_NUMBER("peer", peer_id), LOG_TEXT("client", client_address));
    if (!core_is_abandoned(peers->core)) {
        core_peer_connected(peers->core, peer_id, incarnation);
        peers_sync_leader(peers);
    }
}

static void on_disconnected(void *context, uint64_t peer_id, const char *reason)
{
    struct peers *peers = context;
    page_keys_peer_disconnected(&peers->page_keys, peer_id);
    log_warning("peer-disconnected", LOG_NUMBER("peer", peer_id), LOG_TEXT("reason", reason));
}

static bool on_admit(void *context, uint64_t peer_id, uint64_t incarnation, struct error *why)
{
    const struct peers *peers = context;
    return core_admits(peers->core, peer_id, incarnation, why);
}

static uint64_t on_removed_at(void *context, uint64_t peer_id)
{
    const struct peers *peers = context;
    return core_removed_at(peers->core, peer_id);
}

static void on_refused_as_removed(void *context, uint64_t peer_id, uint64_t removed_index)
{
    struct peers *peers = context;
    (void)peer_id; /* on_refused follows, and logs the peer and its reason */
    if (!core_is_abandoned(peers->core)) {
        core_report_removed(peers->core, removed_index);
    }
}

/* Records that a peer has refused this node. One refusal may be the peer's mistake. But if the
 * remaining voters cannot form a majority, this node can never take part, so the process
 * terminates.
 *
 * The process does not terminate if the node is already stopping (is_abandoned), was removed from
 * the cluster, or is fenced. A fenced node still serves stale reads. */
static void on_refused(void *context, uint64_t peer_id, const char *reason)
{
    struct peers *peers = context;
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(peers->core), members, LIMIT_NODES);
    log_error("refused-by-peer", LOG_NUMBER("peer", peer_id), LOG_TEXT("reason", reason));
    refusals_add(&peers->refusals, peer_id, members, count);
    bool was_removed = core_may_be_removed(peers->core);
    if (!core_is_abandoned(peers->core) && !was_removed && !fence_is_set(&peers->fence) &&
        !refusals_majority_remains(&peers->refusals, members, count)) {
        log_fatal("refused", reason);
    }
}

/* Logs a rejected connection from a node of another cluster, or from one with a false identity. The
 * transport already limits the rate of these events. */
static void on_connection_rejected(void *, const char *who, const char *reason)
{
    log_warning("turned-away", LOG_TEXT("who", who), LOG_TEXT("reason", reason));
}

/* Called when a peer refuses this node because a different data directory is registered under
 * this node's id, for example because the directory was wiped. */
static void on_refused_as_wiped(void *context, uint64_t peer_id, const char *reason)
{
    const struct peers *peers = context;
    rejection_received(peers->core, peer_id, reason);
}

static void on_mark_announced(void *context, uint64_t peer_id, const struct peer_mark *mark)
{
    struct peers *peers = context;
    peer_marks_set(&peers->marks, peer_id, mark);
}

static struct peer_mark on_recall_mark(void *context, uint64_t peer_id)
{
    const struct peers *peers = context;
    return peer_marks_get(&peers->marks, peer_id);
}

/* Called when a peer sends back the last mark that this node announced to it. A mark records how
 * far a data directory has advanced. The returned mark therefore reveals whether this node's data
 * directory was replaced by an older copy (recovery/peer_marks.h). */
static void on_reminded(void *context, uint64_t peer_id, const struct peer_mark *mark)
{
    struct core *core = ((struct peers *)context)->core;
    struct error error;
    if (!core_is_abandoned(core)) {
        node_must("replication",
                  log_tail_check_peer_mark(core, peer_id, mark->sequence, mark->term, &error),
                  &error);
    }
}

static void on_log_reported(void *context, uint64_t peer_id, const struct log_report *report)
{
    struct peers *peers = context;
    log_comparison_receive(&peers->logs, peers->core, peer_id, report);
}

/* Describes a contact with a node of a related cluster: a successor of this cluster, or a
 * predecessor (recovery/fence.h). */
static struct fence_sighting sighting_of(const struct peers *peers,
                                         const struct transport_relative *node)
{
    struct fence_sighting sighting = {.cluster_id = node->cluster_id,
                                      .node_id = node->node_id,
                                      .seen_ms = core_now_ms(peers->core)};
    snprintf(sighting.address, sizeof sighting.address, "%s", node->address);
    return sighting;
}

/* The state's timeline lists the ancestors. It is ignored if it still describes another cluster, or
 * if it comes from a trial restore, which replaces no cluster. */
static struct ancestry on_recall_ancestry(void *context)
{
    return ancestry_of(((const struct peers *)context)->core);
}

static void on_met_predecessor(void *context, const struct transport_relative *node)
{
    struct peers *peers = context;
    const struct fence_sighting sighting = sighting_of(peers, node);
    fence_saw_predecessor(&peers->fence, &sighting, node->is_fenced);
}

static void propagate_fence(struct peers *peers)
{
    transport_set_fenced(peers->transport, fence_is_set(&peers->fence));
    core_set_fenced(peers->core, fence_is_set(&peers->fence));
}

/* A successor at the address of a member that never joined has not taken that member's place. It is
 * a copy that ran there before `cluster add`, so it must not fence this cluster. Neither must a
 * recovery that is dated in the future, because a wrong clock cannot show that it is the later. */
static void on_met_successor(void *context, uint64_t member_id,
                             const struct transport_relative *node)
{
    struct peers *peers = context;
    const struct fence_sighting sighting = sighting_of(peers, node);
    int64_t wall_ms = core_wall_ms(peers->core);
    bool is_replacement = node->replaces_predecessor && node->claimed_ms <= wall_ms &&
                          core_has_joined(peers->core, member_id);
    fence_saw_successor(&peers->fence, &sighting, is_replacement, wall_ms);
    propagate_fence(peers);
}

bool peers_lift_fence(struct peers *peers)
{
    bool was_fenced = fence_lift(&peers->fence);
    propagate_fence(peers);
    return was_fenced;
}

bool peers_start(struct peers *peers, uv_loop_t *loop, struct error *error)
{
    if (!fence_open(&peers->fence, core_directory(peers->core), error) ||
        !peer_marks_open(&peers->marks, peers->core, error) ||
        !page_keys_open(&peers->page_keys, core_directory(peers->core), peers->options->access,
                        error)) {
        return false;
    }
    const char *peer_address = peers->options->advertise_peer != NULL
                                   ? peers->options->advertise_peer
                                   : core_address(peers->core);
    certificates_set_peer_address(peers->certificates, peer_address);
    const struct transport_config transport = {
        .cluster_id = core_cluster_id(peers->core),
        .predecessor_id = data_directory_predecessor(core_directory(peers->core)),
        .replaces_predecessor = peers->fence.is_replacement,
        .is_fenced = fence_is_set(&peers->fence),
        .node_id = peers->options->id,
        .incarnation = data_directory_incarnation(core_directory(peers->core)),
        .listen_address = peers->options->peer_address != NULL ? peers->options->peer_address
                                                               : core_address(peers->core),
        .client_address = peers->options->advertise_client,
        .peer_address = peer_address,
        .page_key = peers->page_keys.own,
        .send_bytes = peers->options->memory.peer_queue,
        .tls = peers->certificates->peers,
        .node_hosts = peers->options->node_hosts,
        .join_hosts = (const char *)peers->options->join_hosts.data,
        /* peers_sync_members sets the members once the replica has started. */
    };
    const struct transport_events events = {
        .context = peers,
        .received = on_peer_message,
        .connected = on_connected,
        .disconnected = on_disconnected,
        .admit = on_admit,
        .removed_at = on_removed_at,
        .refused_as_removed = on_refused_as_removed,
        .refused_as_wiped = on_refused_as_wiped,
        .refused = on_refused,
        .connection_rejected = on_connection_rejected,
        .mark_announced = on_mark_announced,
        .recall_mark = on_recall_mark,
        .reminded = on_reminded,
        .log_reported = on_log_reported,
        .recall_ancestry = on_recall_ancestry,
        .met_predecessor = on_met_predecessor,
        .met_successor = on_met_successor,
    };
    peers->transport = transport_open(loop, &transport, &events, error);
    if (peers->transport == NULL) {
        return false;
    }
    propagate_fence(peers);
    peers->forwarder =
        forwarder_new(loop, peers->certificates->client, peers->options->election_timeout_ms);
    return true;
}

/* ---- the leader ---- */

void peers_sync_leader(struct peers *peers)
{
    const char *address = NULL;
    uint64_t leader_id = core_leader_id(peers->core);
    if (leader_id != 0 && leader_id != peers->options->id && core_removed_index(peers->core) == 0) {
        address = transport_client_address(peers->transport, leader_id);
    }
    char identity[GUARD_IDENTITY_BYTES];
    cluster_guard_format_identity(identity, core_cluster_id(peers->core),
                                  transport_incarnation(peers->transport, leader_id));
    forwarder_set_leader(peers->forwarder, leader_id, address, identity);
}

void peers_log_leader_change(struct peers *peers)
{
    const struct core *core = peers->core;
    struct last_leader *last_leader = &peers->last_leader;
    uint64_t now_ms = core_now_ms(core);
    /* No leader is known. Date the loss from the old leader's last message, unless the loss is
     * already recorded. */
    if (core_leader_id(core) == 0) {
        uint64_t silent_ms = 0; /* stays 0 if this node was the leader */
        if (last_leader->leader_id != 0 && last_leader->lost_ms == 0) {
            (void)contacts_age_ms(core_contacts(core), last_leader->leader_id, now_ms, &silent_ms);
            last_leader->lost_ms = now_ms - silent_ms;
        }
        return;
    }
    /* Log a failover only if the leader or the term has changed. Both can be unchanged after a
     * failed leadership transfer or a brief loss of contact. */
    bool has_changed =
        last_leader->leader_id != core_leader_id(core) || last_leader->term != core_term(core);
    if (last_leader->leader_id != 0 && has_changed) {
        log_info("failover", LOG_NUMBER("from", last_leader->leader_id),
                 LOG_NUMBER("to", core_leader_id(core)), LOG_NUMBER("term", core_term(core)),
                 LOG_NUMBER("leaderless_ms",
                            last_leader->lost_ms != 0 ? now_ms - last_leader->lost_ms : 0));
    }
    *last_leader = (struct last_leader){.leader_id = core_leader_id(core), .term = core_term(core)};
}

void peers_compare_logs(struct peers *peers)
{
    struct core *core = peers->core;
    const struct damage *loss = damage_find(core, DAMAGE_LOG_TAIL);
    bool is_accepted = log_tail_is_loss_accepted(core);
    struct recovery_advice advice;
    log_comparison_upkeep(&peers->logs, core, peers->transport);
    recovery_advise(&peers->logs, loss != NULL ? loss->number : 0, is_accepted, &advice);
    if (!is_accepted || advice.successor == NULL) {
        replica_vote_only_for(core_replica(core), 0, 0);
    } else if (peers->logs.own.report.is_complete) {
        log_tail_apply_override(core);
        advice.text[0] = '\0';
    } else {
        const struct log_report *log = &advice.successor->report;
        replica_vote_only_for(core_replica(core), log->last_index, log->last_term);
    }
    /* Without a majority, the node may only be cut off from a working cluster. `cluster status` can
     * tell, so the advice is left to it. */
    if (advice.has_majority && advice.text[0] != '\0' &&
        strcmp(advice.text, peers->advice.text) != 0) {
        log_warning("recovery", LOG_TEXT("message", advice.text));
    }
    peers->advice = advice;
}

/* ---- membership ---- */

static void log_removal(struct peers *peers)
{
    uint64_t index = core_removed_index(peers->core);
    if (index == peers->removed_index) {
        return;
    }
    peers->removed_index = index;
    if (index != 0) {
        log_error("removed", LOG_NUMBER("index", index),
                  LOG_TEXT("message",
                           "this node was removed from the cluster and serves at most "
                           "stale reads. Stop it; its data directory is no longer needed"));
    }
}

/* Logs an error if this node can connect to its peers, but none of them connects to it. The node
 * has then moved, or is configured with a wrong address. Without the message, it would keep
 * starting elections for no visible reason. */
static void check_reachability(struct peers *peers, const struct replica_member *members,
                               size_t count)
{
    bool reaches_a_peer = false;
    bool is_reached = core_knows_leader(peers->core);
    for (size_t i = 0; i < count; i++) {
        reaches_a_peer |= transport_is_connected(peers->transport, members[i].id);
        is_reached |= transport_has_incoming(peers->transport, members[i].id);
    }
    uint64_t now_ms = core_now_ms(peers->core);
    if (!reaches_a_peer || is_reached) {
        peers->unreached_ms = 0;
        peers->is_unreached = false;
    } else if (peers->unreached_ms == 0) {
        peers->unreached_ms = now_ms;
    } else if (!peers->is_unreached && now_ms - peers->unreached_ms >= UNREACHED_MS) {
        peers->is_unreached = true;
        log_error("unreached", LOG_TEXT("listed", core_address(peers->core)),
                  LOG_TEXT("message",
                           "this node can connect to its peers, but they cannot connect to it. If "
                           "its host name has a new IP address, wait for their DNS caches to "
                           "expire. If the listed address is no longer right, restart it with its "
                           "new address in --peer-address"));
    }
}

bool peers_is_cut_off(const struct peers *peers, struct error *why)
{
    if (fence_refuses(&peers->fence, why)) {
        return true;
    }
    if (peers->is_unreached) {
        error_set(why, "the other nodes cannot reach this node at %s", core_address(peers->core));
    }
    return peers->is_unreached;
}

bool peers_describe_non_member(const struct peers *peers, char *text, size_t size)
{
    struct error why;
    if (peers_is_cut_off(peers, &why)) {
        snprintf(text, size, "%s; nothing was executed, try another node", why.text);
        return true;
    }
    if (core_removed_index(peers->core) != 0) {
        snprintf(text, size,
                 "this node was removed from the cluster at log index %" PRIu64
                 "; nothing was executed, use a current member",
                 core_removed_index(peers->core));
        return true;
    }
    /* Index 0 means that this node has not received any membership yet. */
    if (replica_members_index(core_replica(peers->core)) == 0) {
        snprintf(text, size,
                 "this node is waiting to be added to its cluster (`holdfast cluster add`); "
                 "nothing was executed, use a current member");
        return true;
    }
    return false;
}

void peers_refuse_call(const struct peers *peers, struct rpc_call *call, const char *prefix)
{
    const char *address = forwarder_leader(peers->forwarder);
    char reason_text[256];
    if (core_is_abandoned(peers->core)) {
        rpc_call_fail(call, RPC_UNAVAILABLE, "%sthis node is stopping; nothing was executed",
                      prefix);
    } else if (peers_describe_non_member(peers, reason_text, sizeof reason_text)) {
        rpc_call_fail(call, RPC_UNAVAILABLE, "%s%s", prefix, reason_text);
    } else if (!core_has_usable_state(peers->core)) {
        rpc_call_fail(
            call, RPC_UNAVAILABLE,
            "%sthe state of this node is being repaired; nothing was executed, try another node",
            prefix);
    } else if (address != NULL) {
        rpc_call_fail(call, RPC_UNAVAILABLE,
                      "%sleadership has moved to %s; nothing was executed, try again", prefix,
                      address);
    } else {
        rpc_call_fail(
            call, RPC_UNAVAILABLE,
            "%sleadership was lost and no new leader is known; nothing was executed, try again",
            prefix);
    }
}

void peers_sync_members(struct peers *peers)
{
    struct replica_member members[LIMIT_NODES];
    const struct replica *replica = core_replica(peers->core);
    bool was_removed = core_removed_index(peers->core) != 0;
    const struct synced_membership now = {
        .version = replica_members_version(replica),
        .committed_index = replica_committed_members_index(replica),
        .is_removed = was_removed,
    };
    /* A node that joined after a recovery learns from a peer that this cluster replaces its
     * predecessor. */
    if (transport_replaces_predecessor(peers->transport)) {
        fence_learn_replacement(&peers->fence);
    }
    transport_announce_mark(peers->transport, core_log_tail(peers->core)->stored_sequence,
                            core_term(peers->core));
    peer_marks_upkeep(&peers->marks);
    log_removal(peers);
    size_t member_count = replica_members(replica, members, LIMIT_NODES);
    check_reachability(peers, members, member_count);
    forwarder_set_member_count(peers->forwarder, member_count);
    /* The rest is needed only on the first call, or if the membership has changed or committed. */
    if (peers->has_synced && now.version == peers->synced_membership.version &&
        now.committed_index == peers->synced_membership.committed_index &&
        now.is_removed == peers->synced_membership.is_removed) {
        return;
    }
    peers->has_synced = true;
    peers->synced_membership = now;
    /* A removed node passes an empty list, so that it stops connecting to peers. */
    size_t count = was_removed ? 0 : replica_members(replica, members, LIMIT_NODES);
    transport_set_members(peers->transport, members, count);
    /* The latest membership is committed if its log index is that of the last committed
     * membership. */
    if (count > 0 && now.committed_index == replica_members_index(replica)) {
        transport_members_committed(peers->transport, now.committed_index);
    }
}
