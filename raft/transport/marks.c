/*
 * marks.c - exchanges marks (raft/peer_mark.h), which record how far a node's data directory has
 * advanced. Each node announces its mark to its peers. In every later handshake, a peer sends back
 * the last mark that it received from that node (rule 16 in docs/internals/replication.md). A node
 * can thus detect that its data directory was replaced by an older copy.
 *
 * Two nodes have one connection in each direction, and both connections begin with a handshake.
 * This node therefore receives the mark that a peer remembers:
 * - on the incoming connection, before any message from the peer;
 * - on the outgoing connection, before this node's next announcement overwrites that mark.
 */
#include "transport_private.h"

struct peer_mark marks_recall(const struct transport *transport, uint64_t peer_id)
{
    const struct transport_events *events = &transport->events;
    return events->recall_mark != NULL ? events->recall_mark(events->context, peer_id)
                                       : (struct peer_mark){0};
}

void marks_report_remembered(const struct peer *peer, const struct hello *theirs)
{
    const struct transport *transport = peer->transport;
    const struct peer_mark *seen = &theirs->seen_mark;
    /* The mark matters only if it exists, describes this data directory (the same incarnation), and
     * was announced by an earlier run of the process (another session). */
    bool is_from_earlier_run = seen->sequence != 0 &&
                               seen->incarnation == transport->self.incarnation &&
                               seen->session != transport->self.session;
    if (transport->events.reminded != NULL && is_from_earlier_run) {
        transport->events.reminded(transport->events.context, peer->id, seen);
    }
}

void marks_learn(const struct peer *peer, const struct peer_mark *mark)
{
    const struct transport_events *events = &peer->transport->events;
    if (events->mark_announced != NULL) {
        events->mark_announced(events->context, peer->id, mark);
    }
}

/* Sends this node's mark to a peer that is connected. If the send queue is full, the announcement
 * is dropped. That is harmless: the peer then remembers an earlier mark, which cannot make this
 * node's directory look outdated. */
void marks_announce(struct peer *peer)
{
    struct transport *transport = peer->transport;
    if (peer->state != DIAL_CONNECTED || transport->mark.sequence == 0) {
        return;
    }
    if (!connection_send(peer->outgoing, frame_of_mark(&transport->mark))) {
        transport->statistics.frames_dropped++;
    }
}

void transport_announce_mark(struct transport *transport, uint64_t sequence, uint64_t term)
{
    if (sequence == transport->mark.sequence && term == transport->mark.term) {
        return;
    }
    transport->mark = (struct peer_mark){.incarnation = transport->self.incarnation,
                                         .session = transport->self.session,
                                         .sequence = sequence,
                                         .term = term};
    for (size_t i = 0; i < transport->peer_count; i++) {
        marks_announce(&transport->peers[i]);
    }
}
