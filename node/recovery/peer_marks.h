/*
 * peer_marks.h - remembers the last log mark (storage/log_mark.h) that each peer has announced. A
 * log mark records a recent end of the peer's Raft log.
 *
 * This node sends the remembered mark back to the peer in the handshake. The peer can then detect
 * that its data directory was replaced by an older copy (rule 16 in docs/internals/replication.md).
 *
 * The marks are stored in the file DIR/peer-marks. An outdated or missing file cannot cause a false
 * alarm, so a failed write is only logged and retried.
 *
 * Threads: event loop only, except that the file is written in the thread pool.
 */
#ifndef NODE_PEER_MARKS_H
#define NODE_PEER_MARKS_H

#include "core/core.h"
#include "raft/peer_mark.h"

struct peer_marks {
    struct pool_work work; /* must be the first member */
    struct core *core;
    struct {
        uint64_t id; /* 0 if the slot is free */
        struct peer_mark mark;
    } peers[LIMIT_PEERS_KNOWN];
    bool is_changed; /* a mark has changed since the last write began */
    uint64_t due_ms; /* monotonic time at which the next write is due */

    /* State of the write that is running in the thread pool. */
    bool is_storing;
    /* The encoded contents of the file. */
    struct buffer note;
    bool ok;
    struct error error;
};

/* Initializes `marks` and loads the stored marks. Fails only on a disk error. */
[[nodiscard]] bool peer_marks_open(struct peer_marks *marks, struct core *core,
                                   struct error *error);
void peer_marks_set(struct peer_marks *marks, uint64_t peer_id, const struct peer_mark *mark);
/* Returns the peer's last mark, or a zeroed mark if the peer has announced none. */
struct peer_mark peer_marks_get(const struct peer_marks *marks, uint64_t peer_id);
/* Starts writing the marks to disk if they have changed and a write is due. */
void peer_marks_upkeep(struct peer_marks *marks);

#endif
