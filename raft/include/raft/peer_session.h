/*
 * peer_session.h - decides which process may use a peer's node id. A copy of a data directory has
 * the original's id and incarnation, so only the session in its hello differs.
 *
 * A connected process keeps its place until it falls silent. Until then, another process is refused
 * temporarily, because it may be the same node after a power failure or a move. If the first
 * process keeps sending, both are running, and the second is refused permanently.
 *
 * This file does no I/O, so that the transport and the simulator can share it.
 */
#ifndef RAFT_PEER_SESSION_H
#define RAFT_PEER_SESSION_H

#include <stdint.h>

/* A process that is silent for this long can be replaced. Members send a ping every second. */
#define DUPLICATE_SILENCE_MS 3000
/* A frame that arrives this long after another process's hello was not merely in transit. */
#define DUPLICATE_PROOF_MS 1000

/* The process that has a peer's incoming connection. The owner maintains `id` and `heard_ms`, and
 * zeroes the rest for each new connection. */
struct peer_session {
    uint64_t id;       /* hello.session */
    uint64_t heard_ms; /* when its last frame arrived */
    /* The last other process that sent a hello, and the time of its first one; 0 if none did. */
    uint64_t rival_id;
    uint64_t contested_ms;
};

enum duplicate_verdict { DUPLICATE_NO, DUPLICATE_POSSIBLE, DUPLICATE_PROVEN };

/* Records and judges a hello that arrives while the connection of `current` is open. */
enum duplicate_verdict peer_session_check(struct peer_session *current, uint64_t session_id,
                                          uint64_t now_ms);

#endif
