/* peer_session.c - see raft/peer_session.h. */
#include "raft/peer_session.h"

#include "base/planted.h"

void peer_session_heard(struct peer_session *current, const struct peer_message *message,
                        uint64_t now_ms)
{
    current->heard_ms = now_ms;
    /* An echo from the future marks a pong that no ping asked for. */
    if (message != NULL && message->type == PEER_PONG && message->pong.echo_ms <= now_ms &&
        message->pong.echo_ms > current->alive_ms) {
        current->alive_ms = message->pong.echo_ms;
    }
}

enum duplicate_verdict peer_session_check(struct peer_session *current, uint64_t session_id,
                                          uint64_t now_ms)
{
    if (current->id == session_id || now_ms - current->heard_ms >= DUPLICATE_SILENCE_MS ||
        PLANTED(CLONE_ADMITTED)) {
        return DUPLICATE_NO;
    }
    /* The evidence against one process says nothing about the next, which may be a restart. */
    if (current->contested_ms == 0 || current->rival_id != session_id) {
        current->rival_id = session_id;
        current->contested_ms = now_ms;
    }
    bool is_proven = current->alive_ms > current->contested_ms;
    return is_proven || PLANTED(RESTART_REFUSED) ? DUPLICATE_PROVEN : DUPLICATE_POSSIBLE;
}
