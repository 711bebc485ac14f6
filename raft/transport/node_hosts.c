/*
 * node_hosts.c - maintains the list of hosts on which this cluster's nodes may run. A peer's TLS
 * certificate must be valid for one of these hosts. See node_hosts.h.
 */
#include "node_hosts.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "connection_tls.h"
#include "tls/hosts.h"
#include "tls/session.h"
#include "transport_private.h"

/* An error message shows at most this much of a certificate's host names. */
#define MAX_SHOWN_NAMES_BYTES 200

/* ---- the list ---- */

static void append_hosts(struct buffer *list, const char *hosts)
{
    if (hosts != NULL && hosts[0] != '\0') {
        buffer_printf(list, "%s%s", list->len > 0 ? "," : "", hosts);
    }
}

/* Appends the host of an address. An empty or invalid address is skipped; the code that dials it
 * reports the problem. */
static void append_host_of(struct buffer *list, const char *text)
{
    struct address address;
    struct error ignored;
    if (address_parse(text, ADDRESS_TO_CONNECT, &address, &ignored)) {
        append_hosts(list, address.host);
    }
}

void node_hosts_update(struct transport *transport)
{
    struct node_hosts *hosts = &transport->node_hosts;
    struct buffer *all = &hosts->all;
    buffer_clear(all);
    append_hosts(all, hosts->latest.hosts);
    append_hosts(all, hosts->committed.hosts); /* an uncommitted removal may be undone */
    append_host_of(all, transport->self.peer_address);
    for (size_t i = 0; i < transport->peer_count; i++) {
        if (transport->peers[i].is_member) {
            append_host_of(all, transport->peers[i].advertised_text);
        }
    }
    /* A peer has announced a newer membership than this node knows. Accept its hosts too, because
     * the current leader may be among them. */
    if (hosts->announced.index > hosts->committed.index) {
        append_hosts(all, hosts->announced.hosts);
    }
    append_hosts(all, hosts->allowed);
    if (!hosts->is_member) {
        append_hosts(all, hosts->to_join);
    }
    /* Terminate the list with a NUL. */
    buffer_append(all, "", 1);
}

static char *copy_list(const char *list)
{
    return list != NULL && list[0] != '\0' ? memory_strdup(list) : NULL;
}

void node_hosts_open(struct transport *transport, const struct transport_config *config)
{
    transport->node_hosts.to_join = copy_list(config->join_hosts);
    transport_set_node_hosts(transport, config->node_hosts);
}

void node_hosts_free(struct node_hosts *hosts)
{
    buffer_free(&hosts->all);
    free(hosts->allowed);
    free(hosts->to_join);
}

void transport_set_node_hosts(struct transport *transport, const char *list)
{
    free(transport->node_hosts.allowed);
    transport->node_hosts.allowed = copy_list(list);
    node_hosts_update(transport);
}

void node_hosts_set_members(struct transport *transport, const struct replica_member *members,
                            size_t count)
{
    struct node_hosts *hosts = &transport->node_hosts;
    struct buffer list = {0};
    hosts->is_member = false;
    for (size_t i = 0; i < count; i++) {
        append_host_of(&list, members[i].address);
        hosts->is_member |= members[i].id == transport->self.node_id;
    }
    buffer_append(&list, "", 1);
    snprintf(hosts->latest.hosts, sizeof hosts->latest.hosts, "%s", (const char *)list.data);
    buffer_free(&list);
    node_hosts_update(transport);
}

const char *transport_member_hosts(const struct transport *transport)
{
    return transport->node_hosts.latest.hosts;
}

/* ---- announcements ---- */

void node_hosts_announce(struct peer *peer)
{
    const struct member_hosts *committed = &peer->transport->node_hosts.committed;
    bool can_receive = peer->state == DIAL_CONNECTED && peer->outgoing->tls != NULL;
    if (!can_receive || committed->index == 0) {
        return;
    }
    if (!connection_send(peer->outgoing, frame_of_member_hosts(committed))) {
        /* The announcement could not be queued. Force a reconnect, because the announcement is sent
         * again on every new connection. */
        connection_fail(peer->outgoing, CONNECTION_LOST, "the send queue is full");
    }
}

void transport_members_committed(struct transport *transport, uint64_t index)
{
    struct node_hosts *hosts = &transport->node_hosts;
    if (index <= hosts->committed.index) {
        return;
    }
    hosts->committed = hosts->latest;
    hosts->committed.index = index;
    node_hosts_update(transport);
    for (size_t i = 0; i < transport->peer_count && !transport->closing; i++) {
        node_hosts_announce(&transport->peers[i]);
    }
}

void node_hosts_learn(struct transport *transport, const struct member_hosts *members)
{
    if (members->index > transport->node_hosts.announced.index) {
        transport->node_hosts.announced = *members;
        node_hosts_update(transport);
    }
}

/* ---- certificates ---- */

bool transport_is_node(const struct transport *transport, struct tls_session *session)
{
    return tls_session_is_node_at(session, (const char *)transport->node_hosts.all.data);
}

/* Returns true if the peer is a member that seems to have moved to another host. This node must
 * have no outgoing connection to the member. The certificate must also be valid for the address in
 * `theirs`, the peer's handshake message. */
static bool has_moved(const struct transport *transport, struct tls_session *session,
                      const struct hello *theirs)
{
    const struct peer *peer = transport_find_peer(transport, theirs->node_id);
    struct address address;
    struct error ignored;
    return peer != NULL && peer->is_member && peer->state != DIAL_CONNECTED &&
           address_parse(theirs->peer_address, ADDRESS_TO_CONNECT, &address, &ignored) &&
           tls_session_is_node_at(session, address.host);
}

/* Returns true if a certificate is accepted although its host is not listed. All of these must
 * hold:
 * - The operator has not listed the allowed hosts.
 * - The CA issued the certificate specifically for a node.
 * - The host could not be known in advance. Either this node is joining and was given no hosts
 *   to join, or the peer is a member that has moved. */
static bool is_accepted_unlisted(const struct transport *transport, struct tls_session *session,
                                 const struct hello *theirs)
{
    const struct node_hosts *hosts = &transport->node_hosts;
    bool is_joining_unknown_hosts = !hosts->is_member && hosts->to_join == NULL;
    return hosts->allowed == NULL && tls_session_is_dedicated_node(session) &&
           (is_joining_unknown_hosts || has_moved(transport, session, theirs));
}

bool node_hosts_admit(const struct connection *connection, const struct hello *theirs,
                      struct error *why)
{
    const struct transport *transport = connection->transport;
    struct tls_session *session = connection_tls_session(connection);
    if (transport_is_node(transport, session) || is_accepted_unlisted(transport, session, theirs)) {
        return true;
    }
    struct buffer names = {0};
    tls_session_describe_hosts(session, &names);
    error_set(why,
              "the certificate of node %" PRIu64 " is for %.*s, which is not the host of a known "
              "member. If that node belongs to the cluster, add its host to --node-hosts on the "
              "node that refuses it",
              theirs->node_id, bytes_shown_len(buffer_bytes(&names), MAX_SHOWN_NAMES_BYTES),
              (const char *)names.data);
    buffer_free(&names);
    return false;
}
