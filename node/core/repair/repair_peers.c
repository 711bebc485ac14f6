/*
 * repair_peers.c - what a damaged node knows about the states of the other members.
 *
 * A member can have wrong records without knowing it. Once its copy has failed the audit, the
 * member is "distrusted": it is not asked for another copy, and is not made the leader. That ends
 * when the member reports the damage itself, because its next offer is then of a repaired state.
 * A member whose scrubber is off may never do that, so distrust also expires.
 */
#include "core/core_private.h"
#include "repair_internal.h"

/* Distrust lasts this factor times config.checkpoint_kept_ms. */
#define DISTRUST_FACTOR 30

static const struct repair_peer *find_peer(const struct core *core, uint64_t peer_id)
{
    static const struct repair_peer unknown;
    for (size_t i = 0; i < LIMIT_NODES; i++) {
        if (core->repair.peers[i].id == peer_id) {
            return &core->repair.peers[i];
        }
    }
    return &unknown;
}

/* Stores `peer` in the slot that matches its position in the current member list. A membership
 * change can move that position, so any other slot with the same id is cleared. */
static void store_peer(struct core *core, uint64_t peer_id, struct repair_peer peer)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    peer.id = peer_id;
    for (size_t i = 0; i < LIMIT_NODES; i++) {
        if (i < count && members[i].id == peer_id) {
            core->repair.peers[i] = peer;
        } else if (core->repair.peers[i].id == peer_id) {
            core->repair.peers[i] = (struct repair_peer){0};
        }
    }
}

enum repair_answer repair_answer_of(const struct core *core, uint64_t peer_id)
{
    return find_peer(core, peer_id)->answer;
}

bool repair_distrusts(const struct core *core, uint64_t peer_id)
{
    return core_now_ms(core) < find_peer(core, peer_id)->distrusted_until_ms;
}

bool repair_knows_mismatch(const struct core *core, uint64_t peer_id)
{
    return fitness_has_mismatch(core, peer_id) || repair_distrusts(core, peer_id);
}

bool repair_seems_sound(const struct core *core, uint64_t peer_id)
{
    return find_peer(core, peer_id)->reports_no_damage && !repair_knows_mismatch(core, peer_id);
}

struct repair_census repair_census_of(const struct core *core)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    struct repair_census census = {0};
    for (size_t i = 0; i < count; i++) {
        if (members[i].id != core->config.id) {
            enum repair_answer answer = repair_answer_of(core, members[i].id);
            census.members++;
            census.damaged += answer == REPAIR_DAMAGED || answer == REPAIR_MISMATCH;
            census.mismatched += answer == REPAIR_MISMATCH;
            census.sound += repair_seems_sound(core, members[i].id);
        }
    }
    return census;
}

void repair_note_answer(struct core *core, uint64_t peer_id, enum repair_answer answer,
                        bool is_probe)
{
    struct repair_peer peer = *find_peer(core, peer_id);
    bool reports_damage = answer == REPAIR_DAMAGED || answer == REPAIR_MISMATCH;
    peer.reports_no_damage =
        answer == REPAIR_OFFER || answer == REPAIR_PREPARING || answer == REPAIR_BEHIND;
    if (reports_damage) {
        peer.distrusted_until_ms = 0;
    }
    if (reports_damage || !is_probe) {
        peer.answer = answer;
    }
    store_peer(core, peer_id, peer);
}

void repair_note_wrong_copy(struct core *core, uint64_t peer_id)
{
    uint64_t until_ms = core_now_ms(core) + DISTRUST_FACTOR * core->config.checkpoint_kept_ms;
    store_peer(core, peer_id,
               (struct repair_peer){.answer = REPAIR_MISMATCH, .distrusted_until_ms = until_ms});
    repair_request_audit(core, peer_id);
}

void repair_probe_peers(struct core *core)
{
    struct repair *repair = &core->repair;
    if (core_now_ms(core) < repair->next_probe_ms) {
        return;
    }
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    bool needs_successor = core_leads(core) && damage_is_mismatch(core);
    bool is_exchanging = repair->is_asking || !fetching_is_idle(core->fetching);
    for (size_t i = 0; i < count; i++) {
        uint64_t id = members[i].id;
        /* The answer to a probe could displace a part of the copy in its sender's queue. */
        bool is_source = is_exchanging && id == repair->asked_id;
        if (id != core->config.id && !is_source &&
            (needs_successor || repair_distrusts(core, id))) {
            repair_probe(core, id);
            repair->next_probe_ms = core_now_ms(core) + core->config.checkpoint_ask_ms;
        }
    }
}
