/*
 * repair.h - repairs the damage that damage.h has recorded (docs/internals/repair.md).
 *
 *   repair.c           asks each member for a copy of the state, which fetching.h installs
 *   repair_peers.c     tracks which members are sound
 *   repair_protocol.c  encodes those requests, and answers them on a healthy member
 *   repair_leader.c    transfers leadership away from a damaged node
 *   repair_log.c       trims damaged log segments
 *
 * All functions run on the event loop. Fatal errors go to core_fail.
 */
#ifndef NODE_CORE_REPAIR_H
#define NODE_CORE_REPAIR_H

#include "raft/replica.h"

struct core;

/* A member's answer to a request for a copy. Values from 1 to 5 are sent to peers, so do not
 * renumber them. */
enum repair_answer {
    REPAIR_NO_ANSWER = 0,
    REPAIR_OFFER = 1,
    REPAIR_PREPARING = 2, /* the member is creating a checkpoint */
    REPAIR_DAMAGED = 3,
    REPAIR_BEHIND = 4,  /* the member has not applied the required index */
    REPAIR_INVALID = 5, /* the member's answer cannot be decoded */
    REPAIR_MISMATCH,    /* its records do not match their digest; sent as REPAIR_DAMAGED */
};

struct repair_peer {
    uint64_t id; /* 0 if the slot is free */
    enum repair_answer answer;
    bool reports_no_damage;
    uint64_t distrusted_until_ms;
};

/* Part of struct core; zero-initialized. */
struct repair {
    /* The search for a copy. Members are asked one at a time, in the order of their ids. A round is
     * one pass over all members. */
    bool is_active;
    uint64_t asked_id;   /* member asked most recently, or 0 at the start of a round */
    bool is_asking;      /* the exchange with asked_id is still in progress */
    unsigned unanswered; /* consecutive unanswered requests to that member */
    uint64_t next_ask_ms;
    bool round_had_offer;                  /* some member has offered a copy in this round */
    struct repair_peer peers[LIMIT_NODES]; /* the latest answers */
    uint64_t staged_ms;                    /* when the copy became ready to install, or 0 */
    uint64_t needed_bytes; /* free disk space that a paused repair waits for, or 0 */
    bool is_last_resort;   /* the last round without an offer found only copies with a mismatch */
    uint64_t next_probe_ms;

    /* Leadership transfer. */
    uint64_t refused_snapshot_ms; /* when a follower was last refused a snapshot, or 0 */
    uint64_t next_transfer_ms;
    uint64_t transfer_term; /* the term of the last transfer */
    uint64_t tried_term;
    uint64_t tried[LIMIT_NODES]; /* voters that were offered leadership in tried_term */
    size_t tried_count;

    /* Trimming a damaged log segment. */
    bool is_trimming;
    uint64_t next_entry_request_ms; /* earliest time to ask again for a new log entry */
};

/* Called by core_upkeep, before snapshots_upkeep. */
void repair_upkeep(struct core *core);
/* Handles a PEER_CHECKPOINT_ASK or PEER_CHECKPOINT_PART message if it belongs to the repair
 * protocol. Returns false if it does not. */
bool repair_receive(struct core *core, uint64_t peer_id, const struct peer_message *message);

/* Returns false if the state's files are known to be damaged. A mismatch does not count: it may be
 * a fault of the digest that all members share, which must not stop the cluster. */
bool repair_may_offer_state(const struct core *core);
/* Returns true if this leader has a mismatch, and a sound voter can take over. */
bool repair_has_sound_successor(const struct core *core);
/* Returns true if the state is damaged, unless that is a mismatch and all other members are known
 * to be damaged too. Such a node carries on like a healthy one. Until then it holds its log, so
 * that a sound member that is absent can catch up without a snapshot of the wrong state. */
bool repair_awaits_copy(const struct core *core);
/* Returns true if even a copy with a mismatch is welcome, because this node is halted and has found
 * no sound one. */
bool repair_accepts_mismatch(const struct core *core);
/* Returns the member's latest answer during this repair. */
enum repair_answer repair_answer_of(const struct core *core, uint64_t peer_id);
/* Records that the member's copy has a mismatch, and asks the member to audit its own state. */
void repair_note_wrong_copy(struct core *core, uint64_t peer_id);
/* Records that a follower needs a snapshot, which this leader cannot send because its state is
 * damaged. */
void repair_note_refused_snapshot(struct core *core);
/* Pauses the repair because the copy does not fit on the disk. The disk has `free_bytes` free, and
 * the copy needs `missing_bytes` more than that. */
void repair_note_full_disk(struct core *core, uint64_t free_bytes, uint64_t missing_bytes);
/* Returns true if a fetched copy must not be installed yet, because this node is the leader and is
 * still trying to transfer leadership. */
bool repair_postpones_switch(struct core *core);

#endif
