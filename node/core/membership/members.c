/*
 * members.c - decides which peers may take part in the cluster, and which nodes may be added or
 * promoted.
 *
 * The members are those of the replica's latest configuration, whether or not it is committed
 * (dissertation, section 4.1). The initial member list matters only until a configuration is
 * stored.
 *
 * An incarnation identifies a node's data directory (Raft rule 0). A node that returns with a known
 * id but a different incarnation has lost the entries that it acknowledged. Each member announces
 * its incarnation in its hello message, and the leader registers it through the log. These rules
 * follow:
 * - A registered id is never given to another directory. Once removed, it cannot be added again.
 * - A standby is promoted only after its incarnation is registered. The promotion thus follows the
 *   registration in the log, so any node that knows of the promotion can detect a wiped directory.
 * - A joining node knows no registrations until it receives the log, so it may have admitted a
 *   wiped node (one that has lost its data directory). The sender of each message is therefore
 *   checked again until the sender's registration is in the state.
 * - Like a configuration, a registration takes effect as soon as it is in the log. Otherwise a node
 *   could be elected with a wiped node's vote before it learns the commit index.
 * - A node that never connected was never registered. After it is removed, its id can be reused.
 *
 * A node counts as removed if it is registered but is not in the latest committed configuration.
 * This is reliable because a node is added before it is registered, and a registered id is never
 * added again. A removed node receives no more entries, so it usually learns of its removal when
 * its peers refuse its hello.
 */
#include "members.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/address.h"
#include "base/planted.h"
#include "core/core_private.h"

static bool is_member(const struct core *core, uint64_t id)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        if (members[i].id == id) {
            return true;
        }
    }
    return false;
}

/* Returns the incarnation that a peer announced, or NULL if it has never connected. */
static struct known_incarnation *find_known(struct core *core, uint64_t id)
{
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        if (core->known[i].id == id) {
            return &core->known[i];
        }
    }
    return NULL;
}

/* ---- admitting peers ---- */

void core_note_registrations(struct core *core, uint64_t first_index, struct entry *const *entries,
                             size_t count)
{
    registrations_truncate(&core->logged, first_index);
    for (size_t i = 0; i < count; i++) {
        if (entries[i]->type == ENTRY_COMMAND) {
            registrations_note(&core->logged, entries[i]->index, entries[i]->data);
        }
    }
}

/* Returns the node's registered incarnation, from the state or else from the unapplied part of the
 * log. Returns 0 if there is none. */
static uint64_t find_registration(const struct core *core, uint64_t id, bool *is_applied)
{
    uint64_t incarnation = applier_incarnation(&core->applier, id);
    *is_applied = incarnation != 0;
    return *is_applied ? incarnation
                       : registrations_find(&core->logged, id, core_applied_index(core));
}

bool core_admits(const struct core *core, uint64_t peer_id, uint64_t incarnation, struct error *why)
{
    bool is_applied;
    uint64_t registered = find_registration(core, peer_id, &is_applied);
    return registered == 0 || registered == incarnation || PLANTED(WIPED_NODE_ADMITTED) ||
           error_set(why,
                     "node %" PRIu64 PEER_REFUSAL_WIPED "%016" PRIx64 ", not %016" PRIx64
                     ": its data directory was lost or replaced, so it must not vote. Start it "
                     "with its old directory, or remove node %" PRIu64
                     " and add a node with a new id and an empty directory",
                     peer_id, registered, incarnation, peer_id);
}

bool core_has_joined(const struct core *core, uint64_t member_id)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    bool is_applied;
    for (size_t i = 0; i < count; i++) {
        if (members[i].id == member_id && members[i].role == REPLICA_VOTER) {
            return true; /* an initial member may be unregistered */
        }
    }
    return find_registration(core, member_id, &is_applied) != 0;
}

/* Logs that a peer's messages are ignored, once per connection. */
static void warn_ignored(struct core *core, struct known_incarnation *known, uint64_t registered)
{
    struct error message;
    if (known->is_refused) {
        return;
    }
    known->is_refused = true;
    error_set(&message,
              "node %" PRIu64 " connected with incarnation %016" PRIx64
              ", but is registered with %016" PRIx64
              ": its data directory was lost or replaced, so its messages are ignored. To fix "
              "this, remove node %" PRIu64 " and add a node with a new id and an empty directory",
              known->id, known->incarnation, registered, known->id);
    core->env.warn(core->env.context, "members", message.text);
}

bool core_accepts_messages(struct core *core, uint64_t peer_id)
{
    bool is_applied;
    struct known_incarnation *known = find_known(core, peer_id);
    if (known == NULL || known->is_registered) {
        return true;
    }
    uint64_t registered = find_registration(core, peer_id, &is_applied);
    known->is_registered = is_applied && registered == known->incarnation;
    if (registered == 0 || registered == known->incarnation || PLANTED(WIPED_NODE_ADMITTED) ||
        PLANTED(WIPED_NODE_HEARD)) {
        return true;
    }
    warn_ignored(core, known, registered);
    return false;
}

static bool is_registered(const struct core *core, uint64_t id)
{
    return applier_incarnation(&core->applier, id) != 0;
}

uint64_t core_removed_at(const struct core *core, uint64_t id)
{
    return is_registered(core, id) && !replica_is_committed_member(core->replica, id)
               ? replica_committed_members_index(core->replica)
               : 0;
}

void core_report_removed(struct core *core, uint64_t removed_index)
{
    if (removed_index > core->reported_removed_index) {
        core->reported_removed_index = removed_index;
    }
}

/*
 * Updates core->removed_index, the log index at which this node was removed, or 0.
 *
 * A peer's report of the removal may be outdated, because a node that was never registered can be
 * added again. The report therefore counts only while this node's own configuration is older than
 * the reported index.
 */
void core_note_removal(struct core *core)
{
    core->removed_index = core_removed_at(core, core->config.id);
    if (core->removed_index == 0 &&
        core->reported_removed_index > replica_members_index(core->replica)) {
        core->removed_index = core->reported_removed_index;
    }
}

/* ---- incarnations ---- */

/* Returns the peer's slot, a free slot, or else the slot of a non-member. One always exists,
 * because there are more slots than members. */
static struct known_incarnation *known_slot(struct core *core, uint64_t id)
{
    struct known_incarnation *vacant = NULL;
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        struct known_incarnation *known = &core->known[i];
        if (known->id == id) {
            return known;
        }
        /* Prefer a free slot. Otherwise use the first slot that belongs to a non-member. */
        bool is_better = vacant == NULL || (vacant->id != 0 && known->id == 0);
        if (is_better && (known->id == 0 || !is_member(core, known->id))) {
            vacant = known;
        }
    }
    return vacant;
}

void core_peer_connected(struct core *core, uint64_t peer_id, uint64_t incarnation)
{
    struct known_incarnation *known = known_slot(core, peer_id);
    *known = (struct known_incarnation){.id = peer_id, .incarnation = incarnation};
    digests_peer_connected(core->digests, peer_id);
    wall_clocks_connected(&core->wall_clocks, peer_id);
    replica_peer_connected(core->replica, peer_id);
}

static uint64_t known_incarnation_of(struct core *core, uint64_t id)
{
    if (id == core->config.id) {
        return data_directory_incarnation(core->directory);
    }
    const struct known_incarnation *known = find_known(core, id);
    return known != NULL ? known->incarnation : 0;
}

static bool is_registration_proposed(const struct core *core, uint64_t id)
{
    for (size_t i = 0; i < core->registered_count; i++) {
        if (core->registered[i] == id) {
            return true;
        }
    }
    return false;
}

static void note_registration_proposed(struct core *core, uint64_t id)
{
    if (core->registered_count == LIMIT_PEERS_KNOWN) {
        /* The list is full, so empty it. This is safe: core_register_members also checks the state
         * before it proposes, and a duplicate registration is harmless. */
        core->registered_count = 0;
    }
    core->registered[core->registered_count++] = id;
}

/* ---- registration proposals, for which no client waits ---- */

static void registration_result(struct proposal *, const struct ledger_result *result)
{
    (void)result; /* refused if the node is already registered; the first registration stays */
}

static void registration_applied(struct proposal *proposal)
{
    free(proposal);
}

static void registration_failed(struct proposal *proposal, enum proposal_failure failure)
{
    (void)failure; /* the next leader proposes it again */
    free(proposal);
}

static bool propose_registration(struct core *core, uint64_t id, uint64_t incarnation)
{
    static const struct proposal_ops ops = {
        .result = registration_result,
        .applied = registration_applied,
        .failed = registration_failed,
    };
    struct ledger_command command = {
        .kind = LEDGER_REGISTER_NODE, .node_id = id, .incarnation = incarnation};
    struct proposal *proposal = memory_zalloc(sizeof *proposal);
    proposal->ops = &ops;
    proposal->command_count = 1;
    proposal->line_count = 1;
    ledger_command_encode(&proposal->data, &command);
    if (proposer_add(core->proposer, proposal)) {
        return true;
    }
    buffer_free(&proposal->data);
    free(proposal);
    return false;
}

void core_register_members(struct core *core)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        uint64_t id = members[i].id;
        uint64_t incarnation = known_incarnation_of(core, id);
        if (incarnation == 0 || is_registration_proposed(core, id)) {
            continue;
        }
        if (!is_registered(core, id) && !propose_registration(core, id, incarnation)) {
            core->registrations_postponed++;
            return; /* the proposer is full; retry at the next upkeep */
        }
        note_registration_proposed(core, id);
    }
}

/* ---- checking membership changes ---- */

/*
 * Checks whether a node may be added. Its id must never have been registered. The leader must
 * already have applied the first entry of its term. All registrations of earlier terms are then in
 * the state, and core->registered lists those proposed in this term.
 */
static bool may_be_added(const struct core *core, const struct replica_change *change,
                         struct error *why)
{
    struct address address;
    if (is_member(core, change->id)) {
        return true; /* the replica refuses this with a better message */
    }
    if (change->id == 0 || change->id > UINT32_MAX) {
        return error_set(why, "a node id must be from 1 to %u", UINT32_MAX);
    }
    if ((is_registered(core, change->id) || is_registration_proposed(core, change->id)) &&
        !PLANTED(ID_GIVEN_AGAIN)) {
        return error_set(why,
                         "id %" PRIu64 " was used before, and reusing it could lose acknowledged "
                         "writes. Use a new id and an empty directory",
                         change->id);
    }
    if (change->address == NULL) {
        return error_set(why, "a new member needs an address");
    }
    return address_parse(change->address, ADDRESS_TO_CONNECT, &address, why);
}

/* Checks that a standby is registered before it is promoted. An id that is not a member passes this
 * check, because the replica refuses to promote it. */
static bool may_be_promoted(const struct core *core, const struct replica_change *change,
                            struct error *why)
{
    return is_registered(core, change->id) || !is_member(core, change->id) ||
           PLANTED(UNREGISTERED_PROMOTED) ||
           error_set(why,
                     "node %" PRIu64 " has not been connected for long enough to register its data "
                     "directory: check that it runs and can be reached, and try again",
                     change->id);
}

bool core_allows_change(const struct core *core, const struct replica_change *change,
                        struct error *why)
{
    if (!core_leads(core)) {
        return true; /* the replica refuses the change */
    }
    switch (change->kind) {
    case REPLICA_ADD_STANDBY:
        return may_be_added(core, change, why);
    case REPLICA_PROMOTE:
        return may_be_promoted(core, change, why);
    case REPLICA_REMOVE:
        break;
    }
    return true;
}
