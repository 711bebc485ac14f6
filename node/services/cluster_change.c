/*
 * cluster_change.c - see cluster_change.h.
 *
 * When the core accepts a membership change, the change is the last entry of the log. The reply is
 * encoded right away, while the membership is exactly the one that results from the change. The
 * reply is sent once this node has applied the entry, provided that the term has not changed. A
 * leadership transfer is complete when this node follows another leader.
 *
 * A call can fail with:
 * - UNAVAILABLE, with the leader's address, if this node is not the leader or has only just been
 *   elected
 * - FAILED_PRECONDITION if the core or cluster_allows_change refuses the change, or if the target
 *   of a transfer does not take over in time
 * - UNKNOWN if leadership is lost after the proposal, or if the node stops
 */
#include "cluster_change.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/shell.h"
#include "config/shared_options.h"
#include "fatal.h"
#include "member_view.h"
#include "requests/reply.h"
#include "requests/requests.h"

/* How long the voters may take to sync the empty entry that precedes a change. */
#define PROBE_MS 5000

enum change_state {
    CHANGE_CONFIRMING, /* waiting for the linearizable read that confirms "unchanged" */
    CHANGE_PROBING,    /* waiting for the resulting voters to sync a new entry */
    CHANGE_PROPOSED,   /* waiting for the entry to be applied */
    CHANGE_TRANSFERRING,
};

struct cluster_change {
    struct state_read confirmation; /* must be first: the callbacks cast it to this struct */
    struct cluster_change *next;
    struct cluster_changes *changes;
    const struct peers *peers;
    struct rpc_call *call;
    enum change_state state;
    struct replica_change requested; /* kind 0 means a leadership transfer to requested.id */
    char *address;                   /* the copy that requested.address points to */
    uint64_t term;                   /* the term in which the change or transfer began */
    uint64_t index;                  /* log index of the probe, then of the proposed change */
    uint64_t members_version;        /* when the probe began */
    uint64_t probe_deadline_ms;
    struct buffer reply;
};

static bool is_leadership_transfer(const struct cluster_change *change)
{
    return change->requested.kind == 0;
}

static void change_free(struct cluster_change *change)
{
    buffer_free(&change->reply);
    free(change->address);
    free(change);
}

static void end_failed(struct cluster_change *change, enum rpc_status status, const char *reason)
{
    rpc_call_fail(change->call, status, "%s", reason);
    change_free(change);
}

/* Fails the call with UNAVAILABLE, because this node is not a leader that can accept a change
 * now. */
static void end_not_leading(struct cluster_change *change)
{
    forwarder_add_hint(change->peers->forwarder, change->call);
    if (core_leads(change->peers->core) && !core_is_fenced(change->peers->core)) {
        rpc_call_fail(
            change->call, RPC_UNAVAILABLE,
            "this node has just become leader or is stepping down; nothing was changed, try again");
    } else {
        peers_refuse_call(change->peers, change->call, "");
    }
    change_free(change);
}

/* ---- replies ---- */

/* Appends the --node-hosts option that a joining node needs with TLS. A node accepts a peer's
 * certificate if the certificate names a member's host. A joining node does not know the members
 * yet, so the option lists their hosts.
 *
 * Appends nothing without TLS, or if this node's certificate was made by `holdfast cert node`.
 * Such certificates do not need the option. */
static void print_node_hosts(const struct peers *peers, struct buffer *out)
{
    const struct tls_context *own = peers->certificates->peers.accept;
    const char *allowed = peers->options->node_hosts;
    if (own != NULL && !tls_context_is_dedicated_node(own)) {
        buffer_printf(out, " --node-hosts %s",
                      shell_word(transport_member_hosts(peers->transport)).text);
        if (allowed != NULL) {
            buffer_printf(out, ",%s", shell_word(allowed).text);
        }
    }
}

static void encode_members_reply(struct cluster_change *change, uint64_t index, bool unchanged)
{
    char cluster_id[CLUSTER_ID_TEXT_BYTES];
    struct cluster_members members;
    cluster_members_fill(change->peers, &members);
    Holdfast__V1__ChangeMembersResponse response = HOLDFAST__V1__CHANGE_MEMBERS_RESPONSE__INIT;
    response.log_index = index;
    response.unchanged = unchanged;
    response.n_members = members.count;
    response.members = members.pointers;
    response.cluster_id = cluster_id_text(cluster_id, core_cluster_id(change->peers->core));
    struct buffer shared = {0};
    shared_options_print(&change->peers->options->raw_options, &shared);
    print_node_hosts(change->peers, &shared);
    buffer_append(&shared, "", 1); /* the terminating NUL */
    response.shared_options = (char *)shared.data;
    reply_pack(&change->reply, &response.base);
    buffer_free(&shared);
}

static void encode_leader_reply(struct cluster_change *change, bool unchanged)
{
    const struct core *core = change->peers->core;
    Holdfast__V1__TransferLeadershipResponse response =
        HOLDFAST__V1__TRANSFER_LEADERSHIP_RESPONSE__INIT;
    response.leader_id = core_leader_id(core);
    response.term = core_term(core);
    response.leader_client_address =
        (char *)(uintptr_t)cluster_client_address(change->peers, core_leader_id(core));
    response.unchanged = unchanged;
    reply_pack(&change->reply, &response.base);
}

static void end_with_reply(struct cluster_change *change)
{
    rpc_call_reply_take(change->call, &change->reply);
    change_free(change);
}

/* ---- requests that are already in effect ---- */

static bool change_is_pending(const struct cluster_changes *changes, const struct core *core)
{
    return changes->proposed_term == core_term(core) &&
           core_applied_index(core) < changes->proposed_index;
}

/* Returns true if the membership already is what the change would make it. */
static bool members_match(const struct peers *peers, const struct replica_change *requested)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(peers->core), members, LIMIT_NODES);
    size_t i = 0;
    while (i < count && members[i].id != requested->id) {
        i++;
    }
    /* `i` is the node's position among the members, or `count` if it is not a member. */
    switch (requested->kind) {
    case REPLICA_ADD_STANDBY:
        return i < count && strcmp(members[i].address, requested->address) == 0;
    case REPLICA_PROMOTE:
        return i < count && members[i].role == REPLICA_VOTER;
    case REPLICA_REMOVE:
        break;
    }
    return i == count;
}

static bool is_in_effect(const struct cluster_change *change)
{
    const struct peers *peers = change->peers;
    if (is_leadership_transfer(change)) {
        return core_leads(peers->core) && change->requested.id == core_node_id(peers->core);
    }
    return core_leads(peers->core) && !change_is_pending(change->changes, peers->core) &&
           members_match(peers, &change->requested);
}

static bool on_confirmed(struct state_read *read, struct error *)
{
    struct cluster_change *change = (struct cluster_change *)read;
    if (!is_in_effect(change)) {
        end_failed(
            change, RPC_UNAVAILABLE,
            "the membership or the leader changed concurrently; nothing was changed, try again");
        return true;
    }
    if (is_leadership_transfer(change)) {
        encode_leader_reply(change, true);
    } else {
        encode_members_reply(change, core_applied_index(change->peers->core), true);
    }
    end_with_reply(change);
    return true;
}

static void on_not_confirmed(struct state_read *read, enum read_failure failure)
{
    struct cluster_change *change = (struct cluster_change *)read;
    if (failure == READ_CANCELLED) {
        end_failed(change, RPC_CANCELLED, "cancelled; nothing was changed");
    } else {
        end_not_leading(change);
    }
}

/* Prepares to answer "unchanged". A linearizable read first confirms that this node is still the
 * leader, because a deposed leader may have an outdated membership. */
static void confirm(struct cluster_change *change)
{
    static const struct state_read_ops ops = {.answer = on_confirmed, .failed = on_not_confirmed};
    change->state = CHANGE_CONFIRMING;
    change->confirmation.ops = &ops;
    change->confirmation.consistency = READ_LINEARIZABLE;
    if (!core_read(change->peers->core, &change->confirmation)) {
        end_failed(change, RPC_RESOURCE_EXHAUSTED,
                   "too many pending requests; nothing was changed, try again later");
        return;
    }
    requests_flag_on_cancel(change->call, &change->confirmation.cancelled);
}

/* ---- waiting for the outcome ---- */

static void unlink_change(struct cluster_change *change)
{
    struct cluster_change **link = &change->changes->first;
    while (*link != change) {
        link = &(*link)->next;
    }
    *link = change->next;
}

/* Ends a cancelled call. The change itself continues. */
static void on_waiting_cancelled(void *context, struct rpc_call *)
{
    struct cluster_change *change = context;
    unlink_change(change);
    end_failed(change, RPC_CANCELLED, "cancelled; the change may still take effect");
}

static void wait_for_outcome(struct cluster_change *change, enum change_state state)
{
    struct cluster_changes *changes = change->changes;
    change->state = state;
    change->term = core_term(change->peers->core);
    change->next = changes->first;
    changes->first = change;
    rpc_call_set_cancelled(change->call, on_waiting_cancelled, change);
}

/* Answers the call if the outcome of its proposal is known. As long as this node leads in the same
 * term, the entry at change->index is still the proposed change. */
static void poll_proposal(struct cluster_change *change)
{
    const struct core *core = change->peers->core;
    if (!core_leads(core) || core_term(core) != change->term) {
        unlink_change(change);
        end_failed(change, RPC_UNKNOWN,
                   "leadership was lost after the proposal, and the outcome is unknown: check the "
                   "member list, or retry");
        return;
    }
    if (core_applied_index(core) < change->index) {
        return;
    }
    unlink_change(change);
    end_with_reply(change);
}

static void poll_transfer(struct cluster_change *change)
{
    const struct core *core = change->peers->core;
    char reason[160];
    struct replica_status status;
    replica_status_get(core_replica(core), &status);
    bool still_leads = core_leads(core) && status.transferring_to == 0;
    bool is_transferring = core_leads(core) && status.transferring_to != 0;
    bool is_electing = !core_leads(core) && core_leader_id(core) == 0;
    if (is_transferring || is_electing) {
        return;
    }
    unlink_change(change);
    if (still_leads) {
        snprintf(reason, sizeof reason,
                 "the leadership transfer timed out, and node %" PRIu64
                 " is still the leader: try again",
                 core_node_id(core));
        end_failed(change, RPC_FAILED_PRECONDITION, reason);
    } else if (change->requested.id != 0 && core_leader_id(core) != change->requested.id) {
        snprintf(reason, sizeof reason,
                 "node %" PRIu64 " was elected instead of node %" PRIu64 ": retry the transfer",
                 core_leader_id(core), change->requested.id);
        end_failed(change, RPC_FAILED_PRECONDITION, reason);
    } else {
        encode_leader_reply(change, false);
        end_with_reply(change);
    }
}

static void poll_probe(struct cluster_change *change);

void cluster_changes_poll(struct cluster_changes *changes)
{
    struct cluster_change *next;
    for (struct cluster_change *change = changes->first; change != NULL; change = next) {
        next = change->next;
        assert(change->state != CHANGE_CONFIRMING);
        if (change->state == CHANGE_PROBING) {
            poll_probe(change);
        } else if (change->state == CHANGE_PROPOSED) {
            poll_proposal(change);
        } else {
            poll_transfer(change);
        }
    }
}

void cluster_changes_abandon(struct cluster_changes *changes)
{
    while (changes->first != NULL) {
        struct cluster_change *change = changes->first;
        changes->first = change->next;
        end_failed(
            change, RPC_UNKNOWN,
            "this node stopped, and the outcome is unknown: check the member list, or retry");
    }
}

/* ---- starting a change ---- */

static struct cluster_change *change_new(struct cluster_changes *changes, struct rpc_call *call)
{
    struct cluster_change *change = memory_zalloc(sizeof *change);
    change->changes = changes;
    change->peers = changes->requests->peers;
    change->call = call;
    return change;
}

/* Returns true if this node can accept a change. It must be the leader, and must have applied the
 * first entry of its term. It must not be transferring leadership or be fenced. A node is fenced if
 * another cluster has replaced its cluster. */
static bool can_accept_change(const struct peers *peers)
{
    struct replica_status status;
    replica_status_get(core_replica(peers->core), &status);
    return core_leads(peers->core) && !core_is_fenced(peers->core) && status.barrier_applied &&
           status.transferring_to == 0;
}

static const char *change_name(const struct replica_change *requested)
{
    if (requested->kind == REPLICA_ADD_STANDBY) {
        return "add";
    }
    return requested->kind == REPLICA_PROMOTE ? "promote" : "remove";
}

static void propose(struct cluster_change *change)
{
    const struct peers *peers = change->peers;
    struct error why;
    struct error error;
    bool accepted;
    node_must("replication",
              core_change_members(peers->core, &change->requested, &accepted, &why, &error),
              &error);
    if (!accepted) {
        end_failed(change, RPC_FAILED_PRECONDITION, why.text);
        return;
    }
    /* The change is the last entry, because nothing else has been submitted since. */
    struct replica_status status;
    replica_status_get(core_replica(peers->core), &status);
    change->index = status.last_index;
    change->changes->proposed_index = change->index;
    change->changes->proposed_term = core_term(peers->core);
    log_info("members", LOG_TEXT("change", change_name(&change->requested)),
             LOG_NUMBER("peer", change->requested.id), LOG_NUMBER("index", change->index));
    encode_members_reply(change, change->index, false);
    wait_for_outcome(change, CHANGE_PROPOSED);
}

/* A voter that seems reachable may have just died, or have a stalled disk. A change that depends on
 * it would never commit, so the resulting voters must first sync a new entry, the probe. */
static void probe_or_propose(struct cluster_change *change)
{
    struct core *core = change->peers->core;
    struct replica_member members[LIMIT_NODES];
    const struct contacts_view view = core_contacts_view(core, members);
    /* The replica refuses a change while another one is uncommitted. */
    if (!contacts_change_alters_voters(&view, &change->requested) ||
        replica_members_index(core_replica(core)) >
            replica_committed_members_index(core_replica(core))) {
        propose(change);
        return;
    }
    struct replica_status status;
    replica_status_get(core_replica(core), &status);
    change->index = status.last_index + 1;
    change->members_version = replica_members_version(core_replica(core));
    change->probe_deadline_ms = view.now_ms + PROBE_MS;
    proposer_want_tick(core_proposer(core));
    wait_for_outcome(change, CHANGE_PROBING);
}

static bool is_probe_synced(const struct cluster_change *change, struct error *why)
{
    const struct core *core = change->peers->core;
    struct replica_member members[LIMIT_NODES];
    uint64_t synced[LIMIT_NODES];
    struct replica_status status;
    const struct contacts_view view = core_contacts_view(core, members);
    replica_status_get(core_replica(core), &status);
    for (size_t i = 0; i < view.member_count; i++) {
        synced[i] = members[i].id == view.self_id
                        ? status.durable_index
                        : replica_match_index(core_replica(core), members[i].id);
    }
    /* If the log is stuck, the probe may not fit in flight. The change can be the remedy, as when
     * the stalled one of two voters is removed, so the last entry then serves as the probe. */
    bool is_stuck = status.commit_index < status.last_index && status.last_index < change->index &&
                    view.now_ms >= change->probe_deadline_ms;
    return contacts_quorum_has_synced(&view, &change->requested, synced,
                                      is_stuck ? status.last_index : change->index, why) &&
           cluster_allows_change(change->peers, &change->requested, why);
}

static void poll_probe(struct cluster_change *change)
{
    const struct core *core = change->peers->core;
    struct error why;
    if (!can_accept_change(change->peers) || core_term(core) != change->term) {
        unlink_change(change);
        end_not_leading(change);
    } else if (replica_members_version(core_replica(core)) != change->members_version) {
        unlink_change(change);
        end_failed(change, RPC_FAILED_PRECONDITION,
                   "another membership change is in progress; wait for it to finish");
    } else if (is_probe_synced(change, &why)) {
        unlink_change(change);
        propose(change);
    } else if (core_now_ms(core) >= change->probe_deadline_ms) {
        unlink_change(change);
        end_failed(change, RPC_FAILED_PRECONDITION, why.text);
    }
}

void cluster_change_members(struct cluster_changes *changes, struct rpc_call *call,
                            const struct replica_change *requested)
{
    struct cluster_change *change = change_new(changes, call);
    struct error why;
    change->requested = *requested;
    if (requested->address != NULL) {
        change->address = memory_strdup(requested->address);
        change->requested.address = change->address;
    }
    if (!can_accept_change(change->peers)) {
        end_not_leading(change);
    } else if (is_in_effect(change)) {
        confirm(change);
    } else if (!cluster_allows_change(change->peers, &change->requested, &why)) {
        end_failed(change, RPC_FAILED_PRECONDITION, why.text);
    } else {
        probe_or_propose(change);
    }
}

void cluster_change_leader(struct cluster_changes *changes, struct rpc_call *call, uint64_t to)
{
    struct cluster_change *change = change_new(changes, call);
    struct error why;
    struct error error;
    bool accepted;
    change->requested.id = to;
    if (!can_accept_change(change->peers)) {
        end_not_leading(change);
        return;
    }
    if (is_in_effect(change)) {
        confirm(change);
        return;
    }
    if (!core_successor_has_space(change->peers->core, to, &why)) {
        end_failed(change, RPC_FAILED_PRECONDITION, why.text);
        return;
    }
    node_must("replication",
              core_transfer_leadership(change->peers->core, to, &accepted, &why, &error), &error);
    if (!accepted) {
        end_failed(change, RPC_FAILED_PRECONDITION, why.text);
        return;
    }
    wait_for_outcome(change, CHANGE_TRANSFERRING);
}
