/*
 * peer_list.c - the table of peers, which holds the cluster's members and the non-members that are
 * admitted (allowed to connect).
 *
 * transport_set_members supplies the list of members. A member is dialed for as long as it is on
 * the list. A member that is taken off the list stays as a non-member if it has an incoming
 * connection and is still admitted.
 *
 * A non-member is added by peers_find_or_add after accept.c has validated its hello. It is dialed
 * back at the address in the hello, and removed when its last connection ends. This node must be
 * able to reply to a non-member, because the non-member may belong to a newer configuration, or
 * even be the leader in that configuration (Raft dissertation, section 4.1). A joining node has
 * only non-member peers.
 *
 * A member that has moved advertises its new address in its hello. If the configured address fails,
 * dial.c tries the two addresses alternately. The node that answers is identified by its id and
 * incarnation.
 *
 * Invariants:
 * - The table has LIMIT_PEERS_KNOWN slots. A member always gets one, if necessary by evicting a
 *   non-member.
 * - A non-member has an incoming connection, or an outgoing one that is established or in progress.
 *   Otherwise peer_release_if_idle removes it.
 * - A free slot (id 0) has no connection, no DNS lookup and no deadline.
 *
 * If a member's address is invalid, the `disconnected` callback reports it and the member is not
 * dialed.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "transport_private.h"

struct peer *transport_find_peer(const struct transport *transport, uint64_t id)
{
    if (id == 0) {
        return NULL; /* 0 would match a free slot */
    }
    for (size_t i = 0; i < transport->peer_count; i++) {
        if (transport->peers[i].id == id) {
            return &transport->peers[i];
        }
    }
    return NULL;
}

static void reset_slot(struct peer *peer, struct transport *transport)
{
    *peer = (struct peer){.transport = transport, .deadline_ms = NO_DEADLINE};
    bulk_begin(peer);
}

void peers_open(struct transport *transport)
{
    transport->peer_count = LIMIT_PEERS_KNOWN;
    transport->peers = memory_zalloc(transport->peer_count * sizeof *transport->peers);
    for (size_t i = 0; i < transport->peer_count; i++) {
        reset_slot(&transport->peers[i], transport);
    }
}

static void release(struct peer *peer)
{
    dial_close(peer);
    bulk_close(peer);
    if (peer->incoming != NULL) {
        connection_close(peer->incoming);
    }
    reset_slot(peer, peer->transport);
    transport_arm_timer(peer->transport);
}

static bool is_idle_non_member(const struct peer *peer)
{
    return peer->id != 0 && !peer->is_member && peer->incoming == NULL &&
           peer->bulk.incoming == NULL && peer->state == DIAL_WAITING;
}

void peer_release_if_idle(struct peer *peer)
{
    if (!peer->transport->closing && is_idle_non_member(peer)) {
        release(peer);
    }
}

/* Returns a free slot, or else the slot of a non-member, preferably one without an outgoing
 * connection. Returns NULL if all slots hold members. */
static struct peer *find_slot(struct transport *transport)
{
    struct peer *slot = NULL;
    for (size_t i = 0; i < transport->peer_count; i++) {
        struct peer *peer = &transport->peers[i];
        if (peer->id == 0) {
            return peer;
        }
        if (!peer->is_member && (slot == NULL || peer->state != DIAL_CONNECTED)) {
            slot = peer;
        }
    }
    return slot;
}

static struct peer *peer_new(struct transport *transport, uint64_t id)
{
    struct peer *peer = find_slot(transport);
    assert(peer != NULL);
    if (peer->id != 0) {
        release(peer);
    }
    peer->id = id;
    peer->state = DIAL_WAITING;
    return peer;
}

/* Sets the address for future connection attempts. An established connection is kept, because it
 * already leads to the right node. Sets `why` only if the address is invalid. */
static void set_address(struct peer *peer, const char *text, struct error *why)
{
    bool same = peer->has_address && strcmp(peer->address_text, text) == 0;
    if (same) {
        return;
    }
    snprintf(peer->address_text, sizeof peer->address_text, "%s", text);
    peer->has_address = address_parse(text, ADDRESS_TO_CONNECT, &peer->address, why);
    if (peer->has_address && peer->state == DIAL_WAITING) {
        dial_begin(peer);
    }
}

/* ---- members ---- */

static bool is_among(uint64_t id, const struct replica_member *members, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (members[i].id == id) {
            return true;
        }
    }
    return false;
}

/* Handles a peer that is not in the list of members. It stays as a non-member if it has an incoming
 * connection and is still admitted. Otherwise its slot is freed. */
static void drop_membership(struct peer *peer)
{
    const struct hello theirs = {.node_id = peer->id, .incarnation = peer->incoming_incarnation};
    uint64_t removed_index;
    struct error why;
    peer->is_member = false;
    bool stays =
        peer->incoming != NULL && transport_admits(peer->transport, &theirs, &removed_index, &why);
    if (!stays && !peer->transport->closing) {
        release(peer);
    }
}

void transport_set_members(struct transport *transport, const struct replica_member *members,
                           size_t count)
{
    assert(count <= LIMIT_NODES);
    for (size_t i = 0; i < transport->peer_count && !transport->closing; i++) {
        struct peer *peer = &transport->peers[i];
        if (peer->id != 0 && !is_among(peer->id, members, count)) {
            drop_membership(peer);
        }
    }
    for (size_t i = 0; i < count && !transport->closing; i++) {
        if (members[i].id == transport->self.node_id) {
            continue;
        }
        struct error why = {0};
        struct peer *peer = transport_find_peer(transport, members[i].id);
        if (peer == NULL) {
            peer = peer_new(transport, members[i].id);
        }
        peer->is_member = true;
        set_address(peer, members[i].address, &why);
        if (why.text[0] != '\0') {
            transport->events.disconnected(transport->events.context, members[i].id, why.text);
        }
    }
    node_hosts_set_members(transport, members, count);
}

/* ---- non-members ---- */

struct peer *peers_find_or_add(struct transport *transport, const struct hello *theirs,
                               struct error *why)
{
    struct peer *peer = transport_find_peer(transport, theirs->node_id);
    struct error ignored; /* hello_check has validated the address */
    if (peer == NULL && find_slot(transport) == NULL) {
        error_set(why, "node %" PRIu64 " already has the maximum of %zu peers",
                  transport->self.node_id, transport->peer_count);
        return NULL;
    }
    if (peer == NULL) {
        peer = peer_new(transport, theirs->node_id);
    }
    /* A non-member is dialed at the address in its hello. A member keeps its configured address,
     * and the one in its hello becomes the alternative. */
    if (!peer->is_member && theirs->peer_address[0] != '\0') {
        set_address(peer, theirs->peer_address, &ignored);
    } else if (peer->is_member) {
        snprintf(peer->advertised_text, sizeof peer->advertised_text, "%s", theirs->peer_address);
        node_hosts_update(transport);
    }
    return peer;
}
