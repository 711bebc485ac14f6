/* duplicates.c - describes and reports a second process with a peer's id (raft/peer_session.h). */
#include <inttypes.h>

#include "transport_private.h"

enum duplicate_verdict duplicates_check(struct peer *peer, const struct hello *theirs,
                                        struct error *why)
{
    struct transport *transport = peer->transport;
    uint64_t now_ms = uv_now(transport->loop);
    enum duplicate_verdict verdict =
        peer->incoming != NULL
            ? peer_session_check(&peer->incoming_session, theirs->session, now_ms)
            : DUPLICATE_NO;
    if (verdict == DUPLICATE_NO) {
        return DUPLICATE_NO;
    }
    if (verdict == DUPLICATE_POSSIBLE) {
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
