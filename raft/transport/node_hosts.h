/*
 * node_hosts.h - decides whether a certificate belongs to a node of this cluster.
 *
 * A valid CA signature is not enough, because the same CA may issue certificates with the same key
 * usages to clients. The certificate must also be valid for a node host, which is one of:
 * - the host of a member's peer address, or the host to which an admitted member has moved;
 * - this node's own peer host;
 * - a host in a newer list of members that an admitted peer has announced. A node that missed a
 *   membership change needs this to accept the leader that will send it the change;
 * - a host that the operator has allowed (transport_set_node_hosts);
 * - while this node is not a member, a host that it was configured to join.
 *
 * node_hosts_admit makes an exception for hosts that cannot be known in advance (see
 * is_accepted_unlisted in node_hosts.c).
 *
 * Only the accepting side checks this. The dialing side verifies the host that it dialed.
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
/* Sends the committed hosts to a peer, if it is connected over TLS and supports the message. */
void node_hosts_announce(struct peer *peer);
/* Stores the list that an admitted peer has announced, if it is the newest so far. */
void node_hosts_learn(struct transport *transport, const struct member_hosts *members);

/* Returns true if the certificate of an accepted TLS connection entitles it to send this hello.
 * Otherwise stores the reason in `why`. */
bool node_hosts_admit(const struct connection *connection, const struct hello *theirs,
                      struct error *why);

#endif
