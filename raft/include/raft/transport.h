/*
 * transport.h - TCP connections between the nodes of a cluster, on the node's libuv loop.
 *
 * Each member dials every other member. A node sends messages over the connections that it dialed,
 * and receives them over the connections that it accepted. Checkpoints use separate connections
 * (transport_send_bulk). raft/transport/frame.h describes the frames.
 *
 * Handshake: the first frame of a connection is a hello with the sender's protocol version, cluster
 * id, node id, incarnation, client address and peer address. The answer contains the other node's
 * hello. A node is refused if it has another cluster id or protocol version, has been removed, or
 * has an incarnation other than the one registered in the log. Both sides learn the reason.
 *
 * Terms: a node's incarnation is a random id of its data directory. After a restore or a forced
 * recovery, the old cluster is the predecessor and the new one its successor. A fenced node has
 * stopped serving because a successor has replaced its cluster. A node is admitted if the `admit`
 * callback accepts it. A node's mark records how far its data directory has advanced. Peers send
 * the mark back after a restart, so that the node can detect an outdated copy of its directory.
 *
 * Membership: transport_set_members sets the list of members. An admitted node that is not on the
 * list may connect too, because it may have a newer configuration in which it is a member. While
 * that node stays connected, the transport dials it back at the address in its hello.
 *
 * TLS: one port accepts both plaintext and TLS, so that a cluster can migrate between them. The
 * first byte of a connection selects the protocol.
 *
 * Delivery: messages on a connection arrive in order and at most once, but some may be lost. A
 * message is dropped if the queue is full, or if the connection ends while it is queued. A new
 * connection from a peer closes that peer's previous one, so old messages never arrive after newer
 * ones (rule 5 in docs/internals/replication.md).
 *
 * Threads: everything runs on the loop's thread. Callbacks are never invoked from within
 * transport_send. They may call any function in this header, including transport_close. After
 * transport_close, only the `closed` callback is invoked.
 *
 * Errors: a misbehaving peer loses its connection, but never stops the process. transport_open
 * ignores SIGPIPE if the signal still has its default action, so that a write to a closed
 * connection cannot kill the process.
 *
 * Limits: base/limits.h limits frames, queues and connections that have not completed the
 * handshake.
 */
#ifndef RAFT_TRANSPORT_H
#define RAFT_TRANSPORT_H

#include <uv.h>

#include "base/error.h"
#include "raft/ancestry.h"
#include "raft/log_report.h"
#include "raft/message.h"
#include "raft/page_key.h"
#include "raft/peer_mark.h"
#include "raft/replica.h"

struct transport;

/* Nodes refuse peers that use a different version. See peer.proto for when to raise it. */
#define PEER_PROTOCOL_VERSION 3

struct tls_context; /* tls/context.h */
struct tls_session; /* tls/session.h */

/* TLS settings for connections between nodes (see tls_config.is_between_nodes). The contexts must
 * outlive the transport. The caller reloads changed certificate files for `accept`, and the
 * transport does so for `dial`. */
struct transport_tls {
    struct tls_context *accept; /* NULL to accept only plaintext */
    struct tls_context *dial;   /* NULL to dial in plaintext */
    bool is_required;           /* refuse incoming plaintext connections */
};

/* Copied by transport_open. */
struct transport_config {
    uint64_t cluster_id;
    /* The cluster that this one was recovered from; 0 if there is none or it is unknown. */
    uint64_t predecessor_id;
    bool replaces_predecessor; /* the predecessor's nodes must fence themselves */
    bool is_fenced;
    uint64_t node_id;
    uint64_t incarnation;
    /* HOST:PORT, where HOST is an IPv4 address, an [IPv6] address or a name. The transport listens
     * on every address of a name. Port 0 selects any free port. */
    const char *listen_address;
    const char *client_address; /* advertised to clients; empty if there is none */
    /* The address that is advertised to peers whose configuration omits this node or has an
     * outdated address for it. If it is NULL, those peers cannot dial this node. */
    const char *peer_address;
    struct peer_page_key page_key; /* sent only to peers that this node has admitted */
    struct transport_tls tls;
    /* Host lists in the format of tls/hosts.h, or NULL. Certificates for these hosts are accepted
     * as node certificates, in addition to those for the members' hosts. join_hosts applies only
     * until this node is a member. */
    const char *node_hosts;
    const char *join_hosts;
    const struct replica_member *members; /* initial list; may include this node */
    size_t member_count;
    size_t send_bytes; /* send queue limit per connection; 0 for LIMIT_PEER_SEND_BYTES */
};

/* A running node that belongs to another cluster with this one's history. */
struct transport_relative {
    uint64_t cluster_id;
    uint64_t node_id;
    const char *address;
    bool is_fenced;
    /* True if the node's cluster is later than this one, and was declared a replacement. */
    bool replaces_predecessor;
    /* The time of that cluster's recovery, if nothing else shows that it is later. Otherwise 0. */
    int64_t claimed_ms;
};

struct transport_events {
    void *context;
    /* Delivers a decoded message from a peer that has completed the handshake. The callback takes
     * ownership of the message's contents. */
    void (*received)(void *context, uint64_t peer_id, struct peer_message *message);
    /* Called each time the outgoing connection to the peer completes its handshake. */
    void (*connected)(void *context, uint64_t peer_id, uint64_t incarnation,
                      const char *client_address);
    /* Called when the outgoing connection is lost, or when a connection attempt fails for a
     * different reason than the one last reported. */
    void (*disconnected)(void *context, uint64_t peer_id, const char *reason);
    /* Returns true if a peer with this id and incarnation may connect. Otherwise stores the reason
     * in `why`, which is reported on both nodes. */
    bool (*admit)(void *context, uint64_t peer_id, uint64_t incarnation, struct error *why);
    /* Returns 0 if the node has not been removed from the cluster. Otherwise returns a log index at
     * or before which it was removed. A removed node is refused and is sent that index. May be NULL
     * if no node has been removed. */
    uint64_t (*removed_at)(void *context, uint64_t peer_id);
    /* Called, in addition to `refused`, when a peer refuses this node because it was removed. May
     * be NULL. */
    void (*refused_as_removed)(void *context, uint64_t peer_id, uint64_t removed_index);
    /* Called, in addition to `refused`, when an admitted peer refuses this node because another
     * incarnation is registered under its id. May be NULL. */
    void (*refused_as_wiped)(void *context, uint64_t peer_id, const char *reason);
    /* Called when a peer refuses this node, with the peer's reason. An unchanged reason is not
     * reported again. */
    void (*refused)(void *context, uint64_t peer_id, const char *reason);
    /* Reports, for logging, that this node rejected an incoming connection: the handshake was
     * refused or timed out, or the other end violated the protocol. Reports are deduplicated and
     * rate-limited. May be NULL. */
    void (*connection_rejected)(void *context, const char *who, const char *reason);
    /* Called when a peer announces its mark (raft/peer_mark.h). The owner stores the mark, and
     * returns it from recall_mark during later handshakes. mark_announced, recall_mark and
     * `reminded` may be NULL, and must not close the transport. */
    void (*mark_announced)(void *context, uint64_t peer_id, const struct peer_mark *mark);
    struct peer_mark (*recall_mark)(void *context, uint64_t peer_id);
    /* Called when a peer's handshake contains a mark that this node announced in an earlier run.
     * The call precedes all messages from that peer. */
    void (*reminded)(void *context, uint64_t peer_id, const struct peer_mark *mark);
    /* Delivers a report from transport_send_log_report. May be NULL. */
    void (*log_reported)(void *context, uint64_t peer_id, const struct log_report *report);
    /* Returns this cluster's ancestry. May be NULL if only the predecessor is known. */
    struct ancestry (*recall_ancestry)(void *context);
    /* Called when a node of an ancestor cluster, or of one that was recovered from an ancestor,
     * connects, before it is refused. May be NULL. Must not close the transport. */
    void (*met_predecessor)(void *context, const struct transport_relative *node);
    /* Called, in addition to `refused`, when a node of a related cluster answers at a member's
     * address. Only outgoing connections trigger it, so with TLS the other end has proved that it
     * is the member's host. May be NULL. Must not close the transport. */
    void (*met_successor)(void *context, uint64_t member_id, const struct transport_relative *node);
};

/* Starts listening and begins to dial the members. Blocks while it resolves a host name in the
 * listen address. Returns NULL and sets `error` if the address cannot be bound or a configured
 * address is invalid. Even then, the caller must run the loop until it is idle, and only then close
 * the loop. */
struct transport *transport_open(uv_loop_t *loop, const struct transport_config *config,
                                 const struct transport_events *events, struct error *error);
/* Replaces the list of members, which the transport keeps dialing. The list has at most LIMIT_NODES
 * members and may include this node. This function also calls `admit` again for each connected
 * non-member. Call it whenever the result of `admit` may have changed, even if the list has not. */
void transport_set_members(struct transport *transport, const struct replica_member *members,
                           size_t count);
/* Reports that the members last given to transport_set_members were committed by the entry at
 * `index`. The members' hosts are then announced to the peers. */
void transport_members_committed(struct transport *transport, uint64_t index);
/* Replaces transport_config.node_hosts. */
void transport_set_node_hosts(struct transport *transport, const char *list);
/* Returns true if the certificate of the session's other end currently belongs to a node of this
 * cluster. raft/transport/node_hosts.h describes the rule. */
bool transport_is_node(const struct transport *transport, struct tls_session *session);
/* Returns the members' hosts as a comma-separated list. */
const char *transport_member_hosts(const struct transport *transport);
/* Queues a message, or drops it if the peer is unknown, is not connected or has a full queue. The
 * frames queued during one event-loop iteration are sent together. The caller keeps ownership of
 * the message. The transport holds references to its entries until they are written. */
void transport_send(struct transport *transport, uint64_t peer_id,
                    const struct peer_message *message);
/*
 * Like transport_send, but for PEER_CHECKPOINT_ASK and PEER_CHECKPOINT_PART. They use a separate
 * connection, so that large transfers do not delay other messages.
 *
 * A request (ASK) opens that connection, to the same address as the peer's main connection. The
 * replies (PART) return over the new connection, which is closed after PEER_BULK_IDLE_MS without a
 * request. While the connection is being opened, only the newest request is kept. A part is dropped
 * if the queue already holds a window of parts. The requesting node must retry in both cases. A
 * repetition of the newest part in the queue is dropped too.
 */
void transport_send_bulk(struct transport *transport, uint64_t peer_id,
                         const struct peer_message *message);
/* Like transport_send. The report is also dropped if the peer's release does not understand it. */
void transport_send_log_report(struct transport *transport, uint64_t peer_id,
                               const struct log_report *report);
/* Writes the queued frames now instead of at the end of the event-loop iteration. This may invoke
 * callbacks, so do not call it from a callback of the transport or of a replica. */
void transport_flush(struct transport *transport);
bool transport_is_connected(const struct transport *transport, uint64_t peer_id);
/* Returns true if the peer has an incoming connection to this node. */
bool transport_has_incoming(const struct transport *transport, uint64_t peer_id);
/* Returns true if any peer has an incoming connection from `host`, which is an IP address. */
bool transport_has_incoming_from_host(const struct transport *transport, const char *host);
/* Returns the client address from the peer's last hello, or NULL if none is known. The string is
 * valid until the loop runs again. */
const char *transport_client_address(const struct transport *transport, uint64_t peer_id);
/* Returns the incarnation from the peer's last hello, or 0 if none has been received. */
uint64_t transport_incarnation(const struct transport *transport, uint64_t peer_id);
/* Returns how many checkpoint requests the peer queues, or 0 if it has announced no number. */
uint32_t transport_checkpoint_window(const struct transport *transport, uint64_t peer_id);
/* Returns the key from the peer's last answer. It is not set if there was none. */
struct peer_page_key transport_page_key(const struct transport *transport, uint64_t peer_id);
/* Returns the id of the predecessor cluster, or 0 if none is known. If no predecessor is
 * configured, adopts the id that an admitted peer has reported, and includes that id in this node's
 * hellos from then on. */
uint64_t transport_learn_predecessor(struct transport *transport);
/* Returns true if, according to the configuration or an admitted peer, this cluster replaces its
 * predecessor. */
bool transport_replaces_predecessor(const struct transport *transport);
/* Replaces transport_config.is_fenced. */
void transport_set_fenced(struct transport *transport, bool is_fenced);
/* While it is suspended, the transport refuses every hello temporarily, without identifying this
 * node. Existing connections are not affected. */
void transport_set_suspended(struct transport *transport, bool is_suspended);
/* Sets this node's mark (raft/peer_mark.h). If the mark has changed, sends it to the connected
 * peers. Peers that connect later receive it too. */
void transport_announce_mark(struct transport *transport, uint64_t sequence, uint64_t term);
/* Describes a node that has recently run twice, or returns "". */
const char *transport_duplicate(const struct transport *transport);
/* Returns the port that the transport listens on. */
uint16_t transport_port(const struct transport *transport);

struct transport_statistics {
    uint64_t frames_sent;
    uint64_t bytes_sent;
    uint64_t writes; /* vectored writes to sockets */
    uint64_t bytes_received;
    uint64_t frames_dropped;      /* dropped for lack of a connection or of queue space */
    uint64_t connection_rejected; /* rejected connections, including those not reported */
    uint64_t queued_frames;       /* currently queued, for all peers */
    uint64_t queued_bytes;
};
void transport_statistics_get(const struct transport *transport,
                              struct transport_statistics *statistics);

/* Closes all connections and listeners. Calls `closed`, unless it is NULL, once all libuv handles
 * are closed and the transport is freed. */
void transport_close(struct transport *transport, void (*closed)(void *context), void *context);

#endif
