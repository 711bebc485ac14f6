/*
 * contacts.c - the table of peer contacts, and the quorum check for membership changes. See
 * contacts.h.
 */
#include "contacts.h"

#include <inttypes.h>

void contacts_note(struct contacts *contacts, uint64_t peer_id, uint64_t now_ms)
{
    size_t oldest = 0;
    for (size_t i = 0; i < contacts->count; i++) {
        if (contacts->items[i].peer_id == peer_id) {
            contacts->items[i].heard_ms = now_ms;
            return;
        }
        if (contacts->items[i].heard_ms < contacts->items[oldest].heard_ms) {
            oldest = i;
        }
    }
    /* A new peer gets a free slot, or else replaces the peer that has been silent longest. */
    size_t slot = oldest;
    if (contacts->count < LIMIT_PEERS_KNOWN) {
        slot = contacts->count++;
    }
    contacts->items[slot].peer_id = peer_id;
    contacts->items[slot].heard_ms = now_ms;
    contacts->items[slot].disk = PEER_DISK_UNKNOWN;
}

void contacts_note_disk(struct contacts *contacts, uint64_t peer_id, uint32_t reported)
{
    for (size_t i = 0; i < contacts->count; i++) {
        if (contacts->items[i].peer_id == peer_id) {
            contacts->items[i].disk =
                reported <= PEER_DISK_ENOUGH ? (enum peer_disk)reported : PEER_DISK_UNKNOWN;
        }
    }
}

enum peer_disk contacts_disk(const struct contacts *contacts, uint64_t peer_id)
{
    for (size_t i = 0; i < contacts->count; i++) {
        if (contacts->items[i].peer_id == peer_id) {
            return contacts->items[i].disk;
        }
    }
    return PEER_DISK_UNKNOWN;
}

bool contacts_age_ms(const struct contacts *contacts, uint64_t peer_id, uint64_t now_ms,
                     uint64_t *age_ms)
{
    for (size_t i = 0; i < contacts->count; i++) {
        if (contacts->items[i].peer_id == peer_id) {
            uint64_t heard_ms = contacts->items[i].heard_ms;
            *age_ms = now_ms > heard_ms ? now_ms - heard_ms : 0;
            return true;
        }
    }
    return false;
}

bool contacts_is_reachable(const struct contacts *contacts, const struct contacts_view *view,
                           uint64_t id)
{
    uint64_t age_ms;
    return id == view->self_id ||
           (contacts_age_ms(contacts, id, view->now_ms, &age_ms) && age_ms <= view->silence_ms);
}

/* Returns true if the member is a voter after the change. Adding an existing member as a standby
 * does not change its role. */
static bool votes_after_change(const struct replica_member *member,
                               const struct replica_change *change)
{
    if (member->id == change->id) {
        return change->kind == REPLICA_PROMOTE ||
               (change->kind == REPLICA_ADD_STANDBY && member->role == REPLICA_VOTER);
    }
    return member->role == REPLICA_VOTER;
}

bool contacts_change_alters_voters(const struct contacts_view *view,
                                   const struct replica_change *change)
{
    for (size_t i = 0; i < view->member_count; i++) {
        const struct replica_member *member = &view->members[i];
        if (member->id != view->self_id &&
            votes_after_change(member, change) != (member->role == REPLICA_VOTER)) {
            return true;
        }
    }
    return false;
}

bool contacts_quorum_has_synced(const struct contacts_view *view,
                                const struct replica_change *change, const uint64_t *synced,
                                uint64_t index, struct error *why)
{
    size_t voters = 0;
    size_t working = 0;
    uint64_t late_id = 0;
    for (size_t i = 0; i < view->member_count; i++) {
        if (!votes_after_change(&view->members[i], change)) {
            continue;
        }
        voters++;
        if (synced[i] >= index) {
            working++;
        } else {
            late_id = view->members[i].id;
        }
    }
    return working * 2 > voters ||
           error_set(why,
                     "node %" PRIu64 " did not sync a new log entry in time, so after this change "
                     "the cluster would lose its quorum (%zu of %zu voters). Check that node and "
                     "its disk, or remove it instead",
                     late_id, working, voters);
}

bool contacts_allow_change(const struct contacts *contacts, const struct contacts_view *view,
                           const struct replica_change *change, uint64_t match_index,
                           struct error *why)
{
    size_t voters = 0;
    size_t reachable = 0;
    uint64_t silent_id = 0;
    for (size_t i = 0; i < view->member_count; i++) {
        const struct replica_member *member = &view->members[i];
        if (!votes_after_change(member, change)) {
            continue;
        }
        voters++;
        if (contacts_is_reachable(contacts, view, member->id)) {
            reachable++;
        } else {
            silent_id = member->id;
        }
    }
    /* A change that leaves the voters as they are needs no check. A removal of this node, the
     * leader, also passes here, because the replica refuses it later. */
    if (!contacts_change_alters_voters(view, change)) {
        return true;
    }
    if (change->kind == REPLICA_PROMOTE && !contacts_is_reachable(contacts, view, change->id)) {
        return error_set(
            why, "node %" PRIu64 " is unreachable: start it, and promote it when it has caught up",
            change->id);
    }
    /* A match_index of 0 means that the node's log is empty. Such a node has no member list, so it
     * could not contact any peer after a restart. */
    if (change->kind == REPLICA_PROMOTE && match_index == 0) {
        return error_set(why,
                         "node %" PRIu64 " has not stored any log entry yet: try again when it has "
                         "caught up",
                         change->id);
    }
    if (reachable * 2 > voters) {
        return true;
    }
    return error_set(why,
                     "after this change only %zu of %zu voters would be reachable, so the cluster "
                     "would lose its quorum. Bring node %" PRIu64
                     " back first, or remove it instead",
                     reachable, voters, silent_id);
}
