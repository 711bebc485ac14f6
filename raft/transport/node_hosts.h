/*
 * node_hosts.h - decides whether a certificate belongs to a node of this cluster.
 *
 * A CA's signature does not show that: the same CA may issue certificates with the same key usages
 * to clients. So the certificate must also be valid for a node host, which is one of:
 * - the host of a member's peer address, or the host to which an admitted member has moved;
 * - this node's own peer host;
 * - a host in a newer list of members that an admitted peer has announced. A node that missed a
 *   membership change needs this to accept the leader that will send it the change;
 * - a host that the operator has allowed (transport_set_node_hosts);
 * - while this node is not a member, a host that it was told to join.
 *
 * Only the accepting side checks this. The dialling side verifies the host that it dialled.
 */
#ifndef RAFT_TRANSPORT_NODE_HOSTS_H
#define RAFT_TRANSPORT_NODE_HOSTS_H

#include "base/bytes.h"
#include "hello.h"
#include "raft/transport.h"

struct connection;
struct peer;

struct node_hosts {
    struct buffer all;             /* every node host, with a closing NUL */
    struct member_hosts latest;    /* of this node's own list; its index is not used */
    struct member_hosts committed; /* what this node announces */
    struct member_hosts announced; /* the newest list that a peer has announced */
    char *allowed;                 /* by the operator; NULL: none */
    char *to_join;                 /* NULL: none */
    bool is_member;                /* this node is in its own list */
};

void node_hosts_open(struct transport *transport, const struct transport_config *config);
void node_hosts_free(struct node_hosts *hosts);

/* Call when the list of members has changed. */
void node_hosts_follow(struct transport *transport, const struct replica_member *members,
                       size_t count);
/* Call when a member may have given a new address. */
void node_hosts_update(struct transport *transport);
/* Sends the committed hosts to a peer, if it is connected and understands them. */
void node_hosts_announce(struct peer *peer);
/* Takes the list that an admitted peer has announced. */
void node_hosts_learn(struct transport *transport, const struct member_hosts *members);

/* Returns whether the certificate of an accepted TLS connection may send this hello. */
bool node_hosts_admit(const struct connection *connection, const struct hello *theirs,
                      struct error *why);

#endif
