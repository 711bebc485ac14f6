/*
 * transport.h - connections between members over TCP, on the node's libuv loop.
 *
 * Each member connects to each other one and sends over the connection it made; it receives over
 * those it accepted. The first frame of a connection is a hello {protocol version, cluster id, node
 * id, incarnation, client and peer address}, answered in kind; a stranger (other cluster, other
 * protocol, a removed node, or another incarnation than the log has registered) is refused with a
 * reason that both sides are told. Frames are as raft/transport/frame.h has them.
 *
 * Members come and go (transport_follow). Who is no member by our list and is admitted is heard all
 * the same, and connected to at the address that its hello gives, for as long as it is connected to
 * us: a later list, which it has, may have made it one.
 *
 * Parts of checkpoints have connections of their own (transport_send_bulk), both ways over the one
 * that who asks has made; its hello says so.
 *
 * The same port takes connections in plain and in TLS, told apart by their first byte, while a
 * cluster moves from one to the other.
 *
 * Delivery: in order within a connection, at most once, with gaps: what is queued when a connection
 * ends, or finds the queue full, is dropped. A peer's newer connection to us ends its older one, so
 * that nothing of the older comes after it (rule 5).
 *
 * Threads: the loop's. Callbacks come from the loop, never from within transport_send; they may
 * call anything here, transport_close included. After transport_close none comes but `closed`.
 * Errors: a peer that misbehaves loses its connection, never the process; failing to bind is an
 * error. Writing to a connection that has just ended must not end the process either: opening a
 * transport sets SIGPIPE to be ignored where it still has its default.
 * Bounds: frames, queues and strangers by base/limits.h.
 */
#ifndef RAFT_TRANSPORT_H
#define RAFT_TRANSPORT_H

#include <uv.h>

#include "base/error.h"
#include "raft/message.h"
#include "raft/peer_mark.h"
#include "raft/replica.h"

struct transport;

/* 2: with READ_INDEX and READ_ASK. */
#define PEER_PROTOCOL_VERSION 3

struct tls_context; /* tls/context.h */
struct tls_session; /* tls/session.h */

/* Between nodes (tls_config.is_between_nodes). The contexts outlive the transport; who accepts is
 * looked at for new files by their owner, and who dials here. */
struct transport_tls {
    struct tls_context *accept; /* NULL: others connect in plain alone */
    struct tls_context *dial;   /* NULL: this node does */
    bool is_required;           /* nobody connects in plain */
};

/* Copied by transport_open. */
struct transport_config {
    uint64_t cluster_id;
    uint64_t predecessor_id; /* the cluster that this one was recovered from; 0: none, or unknown */
    bool replaces_predecessor; /* the predecessor's nodes must fence themselves */
    bool is_fenced;
    uint64_t node_id;
    uint64_t incarnation;
    const char *listen_address; /* host:port; IPv4, [IPv6] or a host name, of which every address is
                                   listened on; port 0: any free one */
    const char *client_address; /* advertised to clients; "": none */
    const char *peer_address; /* where nodes connect that do not have this one among their members,
                                 or have it where it is no more; NULL: they can't */
    struct transport_tls tls;
    /* Lists as in tls/hosts.h, or NULL. Certificates for these hosts count as nodes' in addition to
     * the members': the first always, the second until this node is a member. */
    const char *node_hosts;
    const char *join_hosts;
    const struct replica_member *members; /* to begin with; this node may be among them */
    size_t member_count;
    size_t send_bytes; /* that may wait for one peer; 0: LIMIT_PEER_SEND_BYTES */
};

/* A running node of an ancestor of this cluster, or of a cluster that descends from it. */
struct transport_relative {
    uint64_t cluster_id;
    uint64_t node_id;
    const char *address;
    bool is_fenced;
    bool replaces_predecessor; /* it is the direct successor, and declared a replacement */
};

struct transport_events {
    void *context;
    /* A whole, decoded message from a member that said hello. Takes over its entries. */
    void (*received)(void *context, uint64_t peer_id, struct peer_message *message);
    /* Our outgoing connection to the peer is up (again), hello accepted. */
    void (*connected)(void *context, uint64_t peer_id, uint64_t incarnation,
                      const char *client_address);
    /* The connection is lost, or could not be made for a reason that was not told yet. */
    void (*disconnected)(void *context, uint64_t peer_id, const char *reason);
    /* May a peer with this id and incarnation join? False: refused, and `why` says so to both
     * sides. */
    bool (*admit)(void *context, uint64_t peer_id, uint64_t incarnation, struct error *why);
    /* Was this node removed, by the log's entry at this index or one before? 0: no. A removed one
     * is not admitted, and told so. May be NULL: none was. */
    uint64_t (*removed_at)(void *context, uint64_t peer_id);
    /* A peer refuses us because we were removed; `refused` is called too. May be NULL. */
    void (*told_removed)(void *context, uint64_t peer_id, uint64_t removed_index);
    /* A peer that we admit refuses us because it has registered another incarnation under our id;
     * `refused` is called too. May be NULL. */
    void (*told_wiped)(void *context, uint64_t peer_id, const char *reason);
    /* Another member refuses us, in its words. Told when the words change. */
    void (*refused)(void *context, uint64_t peer_id, const char *reason);
    /* We ended a connection that somebody made to us: a stranger that was refused, was silent or
     * talked rubbish, or a member that talked rubbish. For the log; repetitions are left out. May
     * be NULL. */
    void (*turned_away)(void *context, const char *who, const char *reason);
    /* A peer has announced its mark, which recall_mark returns for later handshakes. These two and
     * `reminded` may be NULL, and must not close the transport. */
    void (*mark_announced)(void *context, uint64_t peer_id, const struct peer_mark *mark);
    struct peer_mark (*recall_mark)(void *context, uint64_t peer_id);
    /* A peer remembers this mark from an earlier run of this node. It is called before any message
     * of that peer is received. */
    void (*reminded)(void *context, uint64_t peer_id, const struct peer_mark *mark);
    /* Does this cluster descend from that one, through any number of recoveries? May be NULL: only
     * the predecessor is known. */
    bool (*is_ancestor)(void *context, uint64_t cluster_id);
    /* A node of an ancestor has connected, and is refused. May be NULL. */
    void (*met_predecessor)(void *context, const struct transport_relative *node);
    /* A node of a successor has answered at a member's address. Only a connection that this node
     * made counts, so with TLS the other end has proved that it is the member's host. `refused` is
     * called too. May be NULL. Neither of these two may close the transport. */
    void (*met_successor)(void *context, const struct transport_relative *node);
};

/* Resolves the listen address (this blocks, where it is a host name), binds, listens, begins to
 * connect. NULL and a reason if the address can't be bound or a member's address is none; the loop
 * must then still run until it has nothing left, before it is closed. */
struct transport *transport_open(uv_loop_t *loop, const struct transport_config *config,
                                 const struct transport_events *events, struct error *error);
/* These are the members from now on, at most LIMIT_NODES, this node may be among them: they are
 * dialled for as long as they are. Of all others who are connected to us it is asked again whether
 * they are admitted; call it also when that may have changed. */
void transport_follow(struct transport *transport, const struct replica_member *members,
                      size_t count);
/* The members last given to transport_follow are committed, by the entry at this index. Their hosts
 * are announced to the peers. */
void transport_members_committed(struct transport *transport, uint64_t index);
/* Replaces transport_config.node_hosts. */
void transport_set_node_hosts(struct transport *transport, const char *list);
/* Returns whether the other end's certificate belongs to a node of this cluster now; the rule is in
 * raft/transport/node_hosts.h. */
bool transport_is_node(const struct transport *transport, struct tls_session *session);
/* The hosts of the members, separated by commas. */
const char *transport_member_hosts(const struct transport *transport);
/* Queues, or drops when there is no connection or the queue is full. Frames queued in one turn of
 * the loop leave in one write. The message stays the caller's; its entries are referenced until
 * they are written. To somebody who is no peer (any more): dropped. */
void transport_send(struct transport *transport, uint64_t peer_id,
                    const struct peer_message *message);
/* The same for a question for a part of a checkpoint, or a part, over a connection of its own: so
 * that what is large keeps no other message waiting. A question makes that connection, to where the
 * peer is connected already; it is closed when nothing has used it for PEER_BULK_IDLE_MS. A part
 * leaves over the connection that its question came by. Dropped are a question that comes while
 * another one waits for the connection (that one), and a part behind LIMIT_PEER_BULK_BYTES; whoever
 * asked asks again. */
void transport_send_bulk(struct transport *transport, uint64_t peer_id,
                         const struct peer_message *message);
/* What is queued leaves now, and not when the turn is over. Events may come of it, so it is not for
 * their handlers, nor for those of a replica. */
void transport_flush(struct transport *transport);
bool transport_is_connected(const struct transport *transport, uint64_t peer_id);
/* Has the peer a connection to us? */
bool transport_is_reached_by(const struct transport *transport, uint64_t peer_id);
/* Has any peer a connection to us from this host, an IP address? */
bool transport_is_reached_from(const struct transport *transport, const char *host);
/* The peer's client address as it said in its hello; NULL if not heard of yet. Valid until the loop
 * runs again. */
const char *transport_client_address(const struct transport *transport, uint64_t peer_id);
/* The incarnation in the same hello; 0 if there was none yet. */
uint64_t transport_incarnation(const struct transport *transport, uint64_t peer_id);
/* Returns the predecessor cluster: the configured one, or else one that an admitted peer has
 * reported, which is then passed on in this node's hellos. 0: none is known. */
uint64_t transport_learn_predecessor(struct transport *transport);
/* Returns whether the configuration or an admitted peer says that the cluster is a replacement. */
bool transport_replaces_predecessor(const struct transport *transport);
/* Replaces transport_config.is_fenced. */
void transport_set_fenced(struct transport *transport, bool is_fenced);
/* Sends this node's mark to the peers if it has changed, and to those that connect later. */
void transport_announce_mark(struct transport *transport, uint64_t sequence, uint64_t term);
/* The port that is listened on. */
uint16_t transport_port(const struct transport *transport);

struct transport_statistics {
    uint64_t frames_sent;
    uint64_t bytes_sent;
    uint64_t writes; /* gathered writes that carried them */
    uint64_t bytes_received;
    uint64_t frames_dropped; /* no connection, or its queue full */
    uint64_t turned_away;    /* all, told or not */
    uint64_t queued_frames;  /* now, for all peers */
    uint64_t queued_bytes;
};
void transport_statistics_get(const struct transport *transport,
                              struct transport_statistics *statistics);

/* Closes everything; `closed` (may be NULL) is called when no handle is left and the transport is
 * freed. */
void transport_close(struct transport *transport, void (*closed)(void *context), void *context);

#endif
