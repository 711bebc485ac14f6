/*
 * node_hosts.h - decides whether a certificate belongs to a node of this cluster.
 *
 * A valid CA signature is not enough, because the same CA may issue certificates with the same key
 * usages to clients. The certificate must also be valid for a node host, as listed below. A peer is
 * "admitted" once it has passed this check and the rest of the handshake. A node host is one of:
 * - the host of a member's peer address, or the host to which an admitted member has moved;
 * - this node's own peer host;
 * - a host in a newer list of members that an admitted peer has announced. Without this rule, a
 *   node that missed a membership change would reject a newly added leader, and so could not
 *   receive the change;
 * - a host that the operator has allowed (transport_set_node_hosts);
 * - while this node is not a member, a host that it was configured to join.
 *
 * node_hosts_admit makes an exception for hosts that cannot be known in advance (see
 * is_accepted_unlisted in node_hosts.c).
 *
 * Only the side that accepts a connection checks the node hosts. The dialing side verifies the host
 * that it dialed.
 */
#ifndef RAFT_TRANSPORT_NODE_HOSTS_H
#define RAFT_TRANSPORT_NODE_HOSTS_H

#include "base/bytes.h"
#include "hello.h"
#include "raft/transport.h"

struct connection;
struct peer;

struct node_hosts {
    struct buffer all;             /* all node hosts, comma-separated and NUL-terminated */
    struct member_hosts latest;    /* from this node's latest configuration; `index` is unused */
    struct member_hosts committed; /* the list that this node announces */
    struct member_hosts announced; /* the newest list that a peer has announced */
    char *allowed;                 /* hosts that the operator has allowed, or NULL */
    char *to_join;                 /* transport_config.join_hosts, or NULL */
    bool is_member;                /* this node is in its own latest configuration */
};

void node_hosts_open(struct transport *transport, const struct transport_config *config);
void node_hosts_free(struct node_hosts *hosts);

/* Updates the node hosts after the list of members has changed. */
void node_hosts_set_members(struct transport *transport, const struct replica_member *members,
                            size_t count);
/* Rebuilds the list of all node hosts. Call it when a member may have advertised a new address. */
void node_hosts_update(struct transport *transport);
/* Sends the hosts of the committed members to a peer, provided that the peer is connected over TLS
 * and supports the message. */
void node_hosts_announce(struct peer *peer);
/* Stores the list that an admitted peer has announced, if it is the newest so far. */
void node_hosts_learn(struct transport *transport, const struct member_hosts *members);

/* Returns true if the peer's certificate entitles the peer to send the handshake message `theirs`.
 * Otherwise stores the reason in `why`. `connection` must be an accepted TLS connection. */
[[nodiscard]] bool node_hosts_admit(const struct connection *connection, const struct hello *theirs,
                                    struct error *why);

#endif
