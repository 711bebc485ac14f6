/*
 * repair.h - repairs what damage.h has recorded (docs/internals/repair.md).
 *
 *   repair.c           asks the members in turn for a copy of the state, which fetching.h installs
 *   repair_protocol.c  the messages for that, and the answers of a sound member
 *   repair_leader.c    moves the leadership away from a damaged node
 *   repair_log.c       trims damaged log segments
 *
 * Threads: the loop's. Errors: core_fail.
 */
#ifndef NODE_CORE_REPAIR_H
#define NODE_CORE_REPAIR_H

#include "raft/replica.h"

struct core;

/* A member's answer to a request for a copy. The numbers from 1 on are sent: do not renumber. */
enum repair_answer {
    REPAIR_NO_ANSWER = 0,
    REPAIR_OFFER = 1,
    REPAIR_PREPARING = 2, /* it is making a checkpoint */
    REPAIR_DAMAGED = 3,
    REPAIR_BEHIND = 4,      /* it has not applied enough */
    REPAIR_UNSUPPORTED = 5, /* it runs an earlier release */
};

struct repair_peer {
    uint64_t id; /* 0: free */
    enum repair_answer answer;
};

/* Part of struct core; zero-initialized. */
struct repair {
    /* The search for a copy. Members are asked one at a time, in the order of their ids. */
    bool is_active;
    uint64_t asked_id; /* the member that is being asked, or was last; 0: a round begins */
    bool is_asking;
    unsigned unanswered; /* requests to it */
    uint64_t next_ask_ms;
    bool round_had_offer;
    struct repair_peer peers[LIMIT_NODES]; /* the latest answers */
    uint64_t staged_ms;                    /* since when the copy waits for the switch; 0: not */
    uint64_t needed_bytes; /* it pauses until so much disk space is free; 0: it does not */

    /* The leadership. */
    uint64_t refused_snapshot_ms; /* when a follower last needed a snapshot; 0: never */
    uint64_t next_transfer_ms;
    uint64_t tried_term;
    uint64_t tried[LIMIT_NODES]; /* voters that were offered the leadership in that term */
    size_t tried_count;

    /* The log. */
    bool is_trimming;
    uint64_t next_entry_request_ms;
};

/* Called by core_upkeep, before snapshots_upkeep. */
void repair_upkeep(struct core *core);
/* Takes a PEER_CHECKPOINT_ASK or _PART that belongs to a repair. Returns false for any other. */
bool repair_receive(struct core *core, uint64_t peer_id, const struct peer_message *message);

/* False if the state is known to be damaged. */
bool repair_may_offer_state(const struct core *core);
/* A follower needs a snapshot, and this leader's state is damaged. */
void repair_note_refused_snapshot(struct core *core);
/* A copy does not fit on the disk, which has `free_bytes` and lacks `missing_bytes`. */
void repair_note_full_disk(struct core *core, uint64_t free_bytes, uint64_t missing_bytes);
/* A copy is staged. True while the leader first tries to transfer its leadership. */
bool repair_postpones_switch(struct core *core);

#endif
