/*
 * peer_marks.h - remembers the last mark that each peer has announced, so that a peer whose data
 * directory was replaced by an older copy learns of it in the handshake (rule 16 in
 * docs/internals/replication.md).
 *
 * The marks are stored in the note DIR/peer-marks, in the pool. An outdated or missing note raises
 * no false alarm, so a write that fails is logged and tried again.
 *
 * Threads: the loop's.
 */
#ifndef NODE_PEER_MARKS_H
#define NODE_PEER_MARKS_H

#include "core/core.h"
#include "raft/peer_mark.h"

struct peer_marks {
    struct pool_work work; /* first */
    struct core *core;
    struct {
        uint64_t id; /* 0: free */
        struct peer_mark mark;
    } peers[LIMIT_PEERS_KNOWN];
    bool is_changed; /* since the last write began */
    uint64_t due_ms; /* of the next write; monotonic */

    /* Of the write in the pool. */
    bool is_storing;
    struct buffer note;
    bool ok;
    struct error error;
};

/* Fails only if the disk does. */
bool peer_marks_open(struct peer_marks *marks, struct core *core, struct error *error);
void peer_marks_set(struct peer_marks *marks, uint64_t peer_id, const struct peer_mark *mark);
/* Returns zeros if the peer has announced none. */
struct peer_mark peer_marks_get(const struct peer_marks *marks, uint64_t peer_id);
/* Stores the marks when that is due. */
void peer_marks_upkeep(struct peer_marks *marks);

#endif
