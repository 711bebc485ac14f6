/*
 * contacts.h - when this node last heard from each peer, and what follows from it: would a change
 * of members leave a majority of voters that are heard from?
 *
 * Raft needs no answer to that: a change without a majority behind it just never commits, and
 * nothing does any more. An operator needs it before the change is made.
 *
 * Threads: the loop's. Units: milliseconds of the core's monotonic clock. Bounds:
 * LIMIT_PEERS_KNOWN; the one that has been silent longest makes room.
 */
#ifndef NODE_CORE_CONTACTS_H
#define NODE_CORE_CONTACTS_H

#include "base/limits.h"
#include "raft/replica.h"

/* What a follower reports about its disk, in the `capacity` field of each AppendEntries result.
 * Earlier releases send 0 and ignore the field. */
enum peer_disk {
    PEER_DISK_UNKNOWN = 0,
    PEER_DISK_LOW = 1, /* below its reserve: as the leader it would refuse commands */
    PEER_DISK_ENOUGH = 2,
};

/* Zero-initialise. */
struct contacts {
    struct {
        uint64_t peer_id;
        uint64_t heard_ms;
        enum peer_disk disk;
    } items[LIMIT_PEERS_KNOWN];
    size_t count;
};

void contacts_note(struct contacts *contacts, uint64_t peer_id, uint64_t now_ms);
/* Records a report from a peer that has just been noted. */
void contacts_note_disk(struct contacts *contacts, uint64_t peer_id, uint32_t reported);
/* The peer's latest report. Only a leader receives them. */
enum peer_disk contacts_disk(const struct contacts *contacts, uint64_t peer_id);
/* Since the peer was last heard from. False: never. */
bool contacts_age_ms(const struct contacts *contacts, uint64_t peer_id, uint64_t now_ms,
                     uint64_t *age_ms);

/* A peer that was silent for so many election timeouts does not count: it answers heartbeats, four
 * in each. */
#define CONTACTS_SILENCE_TIMEOUTS 2

/* What members and changes are judged by, on the leader. */
struct contacts_view {
    uint64_t self_id;
    uint64_t now_ms;
    uint64_t silence_ms; /* who was not heard from for longer does not count */
    const struct replica_member *members;
    size_t member_count;
};

/* Lately; this node itself always is. */
bool contacts_is_heard(const struct contacts *contacts, const struct contacts_view *view,
                       uint64_t id);

/* False, and why: after this change the voters that are heard from would be no majority, or the
 * standby that is to be promoted is not heard from or has an empty log. A change that leaves the
 * voters as they are passes, and so does one that the replica will refuse (of who is no member, or
 * leads). match_index: the last entry that the node in the change is known to have stored. */
bool contacts_allow_change(const struct contacts *contacts, const struct contacts_view *view,
                           const struct replica_change *change, uint64_t match_index,
                           struct error *why);

/* The best to lead next: of the other voters that are heard from the one that has most of the
 * log, preferring those whose disk is not low. matches[i]: how much members[i] has. 0: none is
 * heard from. */
uint64_t contacts_successor(const struct contacts *contacts, const struct contacts_view *view,
                            const uint64_t *matches);

#endif
