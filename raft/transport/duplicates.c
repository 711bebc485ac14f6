/*
 * duplicates.c - keeps the connections of a peer with one process. A copy of a data directory has
 * the original's id and incarnation, so only the session in its hello differs.
 *
 * The process that has the incoming connection keeps its place until that connection ends or falls
 * silent. Until then, another process is refused temporarily, because it may be the same node after
 * a power failure or a move. If the first process keeps sending, both are running. The second one
 * is then refused permanently, and reported.
 */
#include <inttypes.h>

#include "transport_private.h"

enum duplicate_verdict duplicates_check(struct peer *peer, const struct hello *theirs,
                                        struct error *why)
{
    struct transport *transport = peer->transport;
    uint64_t now_ms = uv_now(transport->loop);
    if (peer->incoming == NULL || peer->incoming_session == theirs->session ||
        now_ms - peer->heard_ms >= DUPLICATE_SILENCE_MS) {
        return DUPLICATE_NO;
    }
    if (peer->contested_ms == 0 || now_ms - peer->last_contested_ms >= DUPLICATE_SILENCE_MS) {
        peer->contested_ms = now_ms;
    }
    peer->last_contested_ms = now_ms;
    if (peer->heard_ms < peer->contested_ms + DUPLICATE_PROOF_MS) {
        error_set(why, "another process is still connected as node %" PRIu64 ", at %s", peer->id,
                  peer->incoming_address);
        return DUPLICATE_POSSIBLE;
    }
    error_set(why,
              "node %" PRIu64 " runs twice, at %s and at %s. The second is refused; stop the one "
              "that runs on a copy of the data directory",
              peer->id, peer->incoming_address, theirs->peer_address);
    transport->duplicate = *why;
    transport->duplicate_until_ms = now_ms + DUPLICATE_REPORT_MS;
    return DUPLICATE_PROVEN;
}

const char *transport_duplicate(const struct transport *transport)
{
    return uv_now(transport->loop) < transport->duplicate_until_ms ? transport->duplicate.text : "";
}
