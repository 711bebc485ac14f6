/*
 * contacts.h - tracks when each peer last sent a message, to estimate which members are reachable.
 *
 * The main use is to refuse a membership change that would leave no majority of reachable voters.
 * Raft's safety does not need this check. Without the check, however, such a change would never
 * commit, and would block all later entries.
 *
 * All functions run on the event loop. Times are in milliseconds on the core's monotonic clock. The
 * table holds LIMIT_PEERS_KNOWN peers, and evicts the one that has been silent longest.
 */
#ifndef NODE_CORE_CONTACTS_H
#define NODE_CORE_CONTACTS_H

#include "base/limits.h"
#include "raft/replica.h"

/* A follower's disk status. The follower sends it in each AppendEntries result, in a field that is
 * named `capacity` but holds one of these values. */
enum peer_disk {
    PEER_DISK_UNKNOWN = 0,
    PEER_DISK_LOW = 1, /* free space is below the reserve; a leader would refuse commands */
    PEER_DISK_ENOUGH = 2,
};

/* A zero-initialized table is empty. */
struct contacts {
    struct {
        uint64_t peer_id;
        uint64_t heard_ms;
        enum peer_disk disk;
    } items[LIMIT_PEERS_KNOWN];
    size_t count;
};

void contacts_note(struct contacts *contacts, uint64_t peer_id, uint64_t now_ms);
/* Records a peer's disk status. Call contacts_note for the peer first. */
void contacts_note_disk(struct contacts *contacts, uint64_t peer_id, uint32_t reported);
/* Returns the peer's last reported disk status. Only a leader receives these reports. */
enum peer_disk contacts_disk(const struct contacts *contacts, uint64_t peer_id);
/* Gets the time since the peer's last message. Returns false if none is recorded. */
bool contacts_age_ms(const struct contacts *contacts, uint64_t peer_id, uint64_t now_ms,
                     uint64_t *age_ms);

/* A peer counts as unreachable after this many election timeouts of silence. The leader sends at
 * least four heartbeats per election timeout, and a live peer answers each one. */
#define CONTACTS_SILENCE_TIMEOUTS 2

/* The inputs from which the leader decides whether members are reachable. */
struct contacts_view {
    uint64_t self_id;
    uint64_t now_ms;
    uint64_t silence_ms; /* a peer that has been silent for longer is unreachable */
    const struct replica_member *members;
    size_t member_count;
};

/* Returns true if the node has sent a message recently, or is this node. */
bool contacts_is_reachable(const struct contacts *contacts, const struct contacts_view *view,
                           uint64_t id);

/*
 * Checks a membership change. Returns false and sets `why` if the reachable voters would not be a
 * majority afterwards, or if the standby to promote is unreachable or has an empty log.
 *
 * Returns true if the change does not alter the set of voters. Also returns true for an invalid
 * change, such as removing a non-member or the leader, because the Raft replica rejects that change
 * later with its own error. `match_index` is the last entry that the affected node is known to have
 * stored.
 */
[[nodiscard]] bool contacts_allow_change(const struct contacts *contacts,
                                         const struct contacts_view *view,
                                         const struct replica_change *change, uint64_t match_index,
                                         struct error *why);

/* Returns true if the change promotes a standby, or removes a voter other than this node. */
bool contacts_change_alters_voters(const struct contacts_view *view,
                                   const struct replica_change *change);
/* Returns true if a majority of the voters that result from the change has synced the entry at
 * `index`. Otherwise sets `why`. synced[i] is the last index that members[i] has synced. */
[[nodiscard]] bool contacts_quorum_has_synced(const struct contacts_view *view,
                                              const struct replica_change *change,
                                              const uint64_t *synced, uint64_t index,
                                              struct error *why);

#endif
