/* repair_internal.h - declarations shared by the files that implement repair.h. */
#ifndef NODE_CORE_REPAIR_INTERNAL_H
#define NODE_CORE_REPAIR_INTERNAL_H

#include "core/core.h"

struct repair_reply {
    enum repair_answer answer;
    struct replica_copy copy; /* `copy` and `checkpoint` are set only for REPAIR_OFFER */
    struct hash128 checkpoint;
};

/* ---- repair.c ---- */

void repair_handle_reply(struct core *core, uint64_t peer_id, const struct repair_reply *reply);
/* Returns the member's latest answer during this repair. */
enum repair_answer repair_answer_of(const struct core *core, uint64_t peer_id);

/* ---- repair_protocol.c ---- */

void repair_request_copy(struct core *core, uint64_t peer_id, uint64_t min_index);
/* Asks the leader, which may be this node, to append an empty entry. */
void repair_request_entry(struct core *core);

/* ---- repair_leader.c ---- */

/* If this node is a leader with a damaged state, transfers leadership when necessary. */
void repair_leader_upkeep(struct core *core);

/* ---- repair_log.c ---- */

/* Advances the removal of a damaged log segment, if there is one. */
void repair_log_upkeep(struct core *core);

#endif
