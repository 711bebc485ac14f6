/*
 * digests.h - detects members whose state has diverged.
 *
 * Every member records the digest of its state at regular log indexes and reports it to the leader.
 * The leader compares the reports. A member that differs from a majority of the voters stops, even
 * if it is the leader (docs/internals/replication.md, "State digests").
 *
 * A state that was received as a snapshot is a copy, and shares any error of its source. The copy's
 * "lineage" (base/lineage.h) lists its sources: the node that sent the snapshot, and every node in
 * that sender's lineage. The lineage is stored on disk and is sent with snapshots and reports. Two
 * states are independent if neither is a copy of the other and they have no common source.
 *
 * Invariants:
 * - A digest is accepted as correct only if a majority of the voters report it from independent
 *   states, or if all voters report it. The voters are those of the leader's latest configuration.
 * - A node stops only if the digest that it recorded differs from the accepted digest for the same
 *   index. This holds for voters and standbys alike.
 * - A lineage is cleared only when the state's digest matches an accepted one. The copy is then
 *   called confirmed.
 * - The leader sends its findings as notices (see below). A follower acts on a notice only if it
 *   comes from the current leader in the current term, and quotes the digest that the follower
 *   recorded. A late or spurious message therefore stops no node.
 *
 * If the digests differ and none is accepted, the leader raises an alarm (env.warn and
 * digests_status) until a later index has an accepted digest. Lost reports are harmless, because
 * later ones follow. After a change of leader, each member reports all of its recorded digests
 * again.
 *
 *   digests_applied records a digest, and digests_upkeep reports it to the leader
 *   the leader sends DIGEST_DIFFERS to a member that differs  -> digests_receive -> env.stop
 *   the leader sends DIGEST_BORNE_OUT to a correct copy       -> digests_receive -> env.confirmed
 *
 * This module does not protect against malicious nodes. It finds errors of memory, disk or software
 * within DIGEST_INTERVAL_ENTRIES entries after they affect the digest. Until then, the node may
 * return wrong results.
 *
 * All functions run on the event loop. Memory use is fixed. Timeouts are counted in calls of
 * digests_upkeep.
 */
#ifndef NODE_CORE_DIGESTS_H
#define NODE_CORE_DIGESTS_H

#include "base/hash.h"
#include "base/limits.h"
#include "base/lineage.h"
#include "raft/replica.h"

struct digests_env {
    void *context;
    void (*send)(void *context, uint64_t peer_id, const struct peer_message *message);
    /* Lists the members of the latest configuration, like replica_members. */
    size_t (*members)(void *context, struct replica_member *members, size_t capacity);
    void (*warn)(void *context, const char *message);
    /* Called when this node's state is wrong. The node must acknowledge nothing more, and exit. */
    void (*stop)(void *context, const struct error *why);
    /* Called when this node's state is confirmed, so that its lineage can be cleared. */
    void (*confirmed)(void *context);
};

struct digests_status {
    uint64_t compared_index; /* last index compared by this leader; 0 if none, or on a follower */
    bool agree;              /* all reports at compared_index have the same digest */
    const char *alarm;       /* "" if there is no alarm; valid until the next call */
};

struct digests;

/* `interval` is the number of log entries between two digests, and must be at least 1. */
struct digests *digests_new(uint64_t own_id, uint64_t interval, const struct digests_env *env);
void digests_free(struct digests *digests); /* NULL is allowed */

/* Returns true if the digest at this index must be recorded. Cheap enough to call for every
 * entry. */
bool digests_wants(const struct digests *digests, uint64_t index);
/* Records the state's digest at an index for which digests_wants is true. */
void digests_applied(struct digests *digests, uint64_t index, struct hash128 digest);
/* Discards the recorded digests, after the state was replaced by another node's. */
void digests_clear(struct digests *digests);
/* Sets the state's lineage. Called at startup and after the state was replaced. */
void digests_set_lineage(struct digests *digests, const struct lineage *lineage);

/* Sets the current leader and term. `leader_id` is 0 if no leader is known. */
void digests_role(struct digests *digests, uint64_t leader_id, uint64_t term);
/* Discards the reports of a peer that has reconnected, because it may have restarted from an older
 * state. */
void digests_peer_connected(struct digests *digests, uint64_t peer_id);
/*
 * Handles a DIGEST_REPORT, DIGEST_DIFFERS or DIGEST_BORNE_OUT message. `last_index` is the end of
 * this node's log. The leader ignores a report for a higher index, because no member can have
 * applied such an entry.
 */
void digests_receive(struct digests *digests, uint64_t peer_id, const struct peer_message *message,
                     uint64_t last_index);
/* Reports new digests to the leader. On the leader, also evaluates earlier reports again. Called by
 * core_upkeep. */
void digests_upkeep(struct digests *digests);

void digests_status_get(const struct digests *digests, struct digests_status *status);

#endif
