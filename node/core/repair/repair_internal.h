/* repair_internal.h - declarations shared by the files that implement repair.h. */
#ifndef NODE_CORE_REPAIR_INTERNAL_H
#define NODE_CORE_REPAIR_INTERNAL_H

#include "core/core.h"
#include "repair.h"

struct repair_reply {
    enum repair_answer answer;
    bool is_probe;
    struct replica_copy copy; /* `copy` and `checkpoint` are set only for REPAIR_OFFER */
    struct hash128 checkpoint;
};

/* ---- repair.c ---- */

void repair_handle_reply(struct core *core, uint64_t peer_id, const struct repair_reply *reply);

/* ---- repair_peers.c ---- */

void repair_note_answer(struct core *core, uint64_t peer_id, enum repair_answer answer,
                        bool is_probe);
bool repair_distrusts(const struct core *core, uint64_t peer_id);
/* Returns true if the member reports a mismatch, or is distrusted. */
bool repair_knows_mismatch(const struct core *core, uint64_t peer_id);
/* Returns true if the member has answered that it knows of no damage, and nothing contradicts it.
 */
bool repair_seems_sound(const struct core *core, uint64_t peer_id);
/* Counts the other members by what is known about them. */
struct repair_census {
    size_t members;
    size_t damaged; /* including those with a mismatch */
    size_t mismatched;
    size_t sound;
};
struct repair_census repair_census_of(const struct core *core);
/* Regularly probes the distrusted members, and the possible successors of a leader with a
 * mismatch. */
void repair_probe_peers(struct core *core);

/* ---- repair_protocol.c ---- */

void repair_request_copy(struct core *core, uint64_t peer_id, uint64_t min_index);
/* Asks whether a member is damaged, without making it prepare a copy. */
void repair_probe(struct core *core, uint64_t peer_id);
void repair_request_audit(struct core *core, uint64_t peer_id);
/* Asks the leader, which may be this node, to append an empty entry. */
void repair_request_entry(struct core *core);

/* ---- repair_leader.c ---- */

/* If this node is a leader with a damaged state, transfers leadership when necessary. */
void repair_leader_upkeep(struct core *core);

/* ---- repair_log.c ---- */

/* Advances the removal of a damaged log segment, if there is one. */
void repair_log_upkeep(struct core *core);

#endif
