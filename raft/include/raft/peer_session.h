/*
 * peer_session.h - decides which process may use a peer's node id. A copy of a data directory has
 * the original's id and incarnation, so only the session in its hello differs.
 *
 * A connected process keeps its place until it falls silent. Until then, another process is refused
 * temporarily, because it may be the same node after a power failure or a move. If the first
 * process answers a ping that was sent after the second one's hello, both are running, and the
 * second is refused permanently. Other frames prove nothing: a slow link can deliver them long
 * after their sender has exited.
 *
 * This file does no I/O, so that the transport and the simulator can share it.
 */
#ifndef RAFT_PEER_SESSION_H
#define RAFT_PEER_SESSION_H

#include <stdint.h>

#include "raft/message.h"

/* A process that is silent for this long can be replaced. Members send a ping every second. */
#define DUPLICATE_SILENCE_MS 3000

/* The process that has a peer's incoming connection. For each new connection, the owner sets `id`
 * and `heard_ms`, and zeroes the rest. */
struct peer_session {
    uint64_t id;       /* hello.session */
    uint64_t heard_ms; /* when its last frame arrived */
    uint64_t alive_ms; /* when the last ping that it answered was sent */
    /* The last other process that sent a hello, and the time of its first one; 0 if none did. */
    uint64_t rival_id;
    uint64_t contested_ms;
};

enum duplicate_verdict { DUPLICATE_NO, DUPLICATE_POSSIBLE, DUPLICATE_PROVEN };

/* Records a frame from the connected process. `message` is NULL if the frame has none. `now_ms`
 * must come from the clock that this node's pings carry. */
void peer_session_heard(struct peer_session *current, const struct peer_message *message,
                        uint64_t now_ms);
/* Records and judges a hello that arrives while the connection of `current` is open. */
enum duplicate_verdict peer_session_check(struct peer_session *current, uint64_t session_id,
                                          uint64_t now_ms);

#endif
