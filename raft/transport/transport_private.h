/*
 * transport_private.h - the private state and functions that the files of the transport share:
 *
 *   transport.c  opening, closing, timers and sending
 *   peer_list.c  the table of peers
 *   accept.c     incoming connections
 *   dial.c       outgoing connections
 *   bulk.c       connections for checkpoint transfers
 *
 * A hello is the message that begins a connection's handshake. A mark records how far a node's data
 * directory has advanced. Peers remember each other's marks, so that a node can detect that its
 * directory was replaced by an older copy (marks.c).
 */
#ifndef RAFT_TRANSPORT_PRIVATE_H
#define RAFT_TRANSPORT_PRIVATE_H

#include <sys/queue.h>
#include <uv.h>

#include "base/address.h"
#include "base/random.h"
#include "connection.h"
#include "node_hosts.h"
#include "raft/peer_session.h"
#include "raft/transport.h"

/* The maximum number of buffers in one vectored write. A write normally has at most
 * LIMIT_PEER_WRITE_PARTS buffers. The first frame of a write is exempt from that limit, and can
 * need one buffer for each entry plus one for its header. */
#define TRANSPORT_PARTS (LIMIT_PEER_WRITE_PARTS + LIMIT_APPEND_ENTRIES + 1)
#define NO_DEADLINE     UINT64_MAX

/* The state of the outgoing connection to a peer. dial.c lists the allowed transitions. */
enum dial_state {
    DIAL_WAITING = 1,     /* waiting until deadline_ms for the next attempt */
    DIAL_RESOLVING,       /* resolving the host name; only the resolver's timeout applies */
    DIAL_CONNECTING,      /* connecting to candidates[candidate_next - 1] */
    DIAL_AWAITING_ANSWER, /* hello sent, waiting for the answer */
    DIAL_CONNECTED,       /* handshake complete; messages may be sent */
};

/* The state of the outgoing bulk connection, over which this node fetches a checkpoint (bulk.c). */
enum bulk_state {
    BULK_NONE,
    BULK_CONNECTING,
    BULK_AWAITING_ANSWER, /* hello sent, waiting for the answer */
    BULK_CONNECTED,
};

/* The size of a bulk connection's queue. */
constexpr size_t LIMIT_PEER_BULK_BYTES =
    (size_t)LIMIT_CHECKPOINT_WINDOW * LIMIT_CHECKPOINT_PART_BYTES + LIMIT_PEER_HEADER_BYTES;

struct bulk {
    enum bulk_state state;
    uint64_t deadline_ms;
    struct connection *outgoing; /* NULL exactly in BULK_NONE */
    struct frame *request_frame; /* request to send once connected, or NULL */

    /* The connection over which the peer fetches a checkpoint from this node. incoming_session and
     * incoming_number are copies of hello.session and hello.connection. */
    struct connection *incoming;
    uint64_t incoming_session;
    uint64_t incoming_number;
    struct peer_message last_part; /* the newest one queued on `incoming`, without its data */
};

/* A host name lookup in progress. It must stay allocated until libuv calls back. */
struct dial_lookup {
    uv_getaddrinfo_t request;
    struct transport *transport;
    struct peer *peer; /* NULL if the lookup was canceled */
};

struct peer {
    struct transport *transport;
    uint64_t id;    /* 0 if the slot is free */
    bool is_member; /* false for an admitted non-member (see peer_list.c) */
    char address_text[LIMIT_ADDRESS_BYTES + 1];
    struct address address;
    bool has_address; /* a peer without an address is not dialed */
    /* Members only: the peer address from the member's hello. It differs from address_text if the
     * member has moved. */
    char advertised_text[LIMIT_ADDRESS_BYTES + 1];
    char reached_text[LIMIT_ADDRESS_BYTES + 1]; /* address of the last established connection */

    /* The outgoing connection (dial.c). */
    enum dial_state state;
    uint64_t deadline_ms;
    struct connection *outgoing; /* NULL while waiting or resolving */
    struct dial_lookup *lookup;  /* set in RESOLVING */
    struct address dialled;      /* address of the current attempt or connection */
    char dialled_text[LIMIT_ADDRESS_BYTES + 1];
    struct sockaddr_storage candidates[LIMIT_PEER_CANDIDATES];
    size_t candidate_count;
    size_t candidate_next;
    uint64_t attempt_ms; /* when the last attempt began */
    /* The number of recent failed attempts, which determines the delay before the next one. */
    unsigned failures;
    uint64_t connected_ms;
    uint64_t outgoing_session;                     /* of the process that answered */
    char last_reason[LIMIT_PEER_REASON_BYTES + 1]; /* last reported reason for a failure */

    /* The incoming connection (accept.c). The next three members come from hello.session,
     * hello.connection and hello.incarnation. */
    struct connection *incoming;
    struct peer_session incoming_session;
    uint64_t incoming_number;
    uint64_t incoming_incarnation;
    char incoming_address[LIMIT_ADDRESS_BYTES + 1]; /* hello.peer_address */

    struct bulk bulk;

    char client_address[LIMIT_ADDRESS_BYTES + 1]; /* from the peer's last hello, or empty */
    /* The random id of the peer's data directory, from the peer's last hello. */
    uint64_t incarnation;
    /* The cluster from which the peer's cluster was recovered, or 0. Also from the last hello. */
    uint64_t predecessor_id;
    uint32_t checkpoint_window;    /* from the peer's last hello */
    struct peer_page_key page_key; /* from the peer's last answer */
};

TAILQ_HEAD(connection_list, connection);

/* A recent report of a rejected connection, kept to suppress duplicates (accept.c). */
struct report {
    char text[LIMIT_PEER_REASON_BYTES + 1]; /* empty if the slot is unused */
    uint64_t reported_ms;
};

struct transport {
    uv_loop_t *loop;
    struct transport_events events;
    struct hello self;             /* this node's hello, without the per-connection fields */
    struct peer_page_key page_key; /* not in `self`, which refused peers see too */
    struct peer_mark mark;         /* this node's last announced mark */
    size_t send_bytes;             /* maximum size of one connection's send queue */

    uv_tcp_t listeners[LIMIT_LISTEN_ADDRESSES];
    size_t listener_count;
    uint16_t port;
    uv_timer_t timer;     /* set to the earliest deadline */
    uv_prepare_t prepare; /* flushes the `dirty` connections before the loop polls */
    struct connection_list dirty;
    uv_buf_t parts[TRANSPORT_PARTS];

    struct transport_tls tls;
    struct node_hosts node_hosts;
    struct connection_list handshakes;      /* connections queued for a TLS handshake step */
    uint8_t ciphertext[PEER_RECEIVE_BYTES]; /* shared buffer for the ciphertext of one read */
    struct buffer plaintext;                /* shared buffer for the plaintext of one write */

    /* Accepted connections that have not completed the handshake, ordered by deadline. */
    struct connection_list pending;
    size_t pending_count;
    uint64_t report_window_ms; /* start of the current rate-limit window for reports */
    unsigned reports_in_window;
    struct report reports[PEER_REPORTS_KEPT]; /* ring buffer of recent reports */
    size_t report_next;
    struct error duplicate; /* describes the last node that ran twice */
    uint64_t duplicate_until_ms;

    struct random random; /* jitter for reconnection delays */
    uint64_t connections_made;
    struct transport_statistics statistics;

    bool is_suspended;
    bool closing;
    size_t ref_count; /* libuv handles and requests that are still active */
    void (*closed)(void *context);
    void *closed_context;

    size_t peer_count;
    struct peer *peers;
};

/* peer_list.c */
void peers_open(struct transport *transport);
/* Returns the peer with this id, or NULL if there is none. */
struct peer *transport_find_peer(const struct transport *transport, uint64_t id);
/* Returns the peer that sent a valid hello, and adds it as a non-member if it is unknown. Returns
 * NULL and sets `why` if the peer table is full. */
struct peer *peers_find_or_add(struct transport *transport, const struct hello *theirs,
                               struct error *why);
/* Frees the peer's slot if the peer is a non-member without connections. Call it after one of the
 * peer's connections has ended. */
void peer_release_if_idle(struct peer *peer);

/* transport.c */
void transport_ref(struct transport *transport);
void transport_unref(struct transport *transport);
void transport_on_handle_closed(uv_handle_t *handle); /* handle->data is the transport */
void transport_flush_soon(struct transport *transport);
/* Sets the timer to the earliest deadline. Call it after any deadline has changed. */
void transport_arm_timer(struct transport *transport);
/* Asks the removed_at and `admit` callbacks whether the sender of an otherwise valid hello may
 * connect. Sets *removed_index to a value other than 0 if the sender was removed from the
 * cluster. */
[[nodiscard]] bool transport_admits(struct transport *transport, const struct hello *theirs,
                                    uint64_t *removed_index, struct error *why);
void transport_store_hello(struct peer *peer, const struct hello *hello);
/* Returns `self` with the current ancestry, which a node learns only when it receives a state. */
struct hello transport_own_hello(const struct transport *transport);

/* Counts a rejected connection and reports it for logging, subject to a rate limit. Defined in
 * accept.c. */
void transport_report(struct transport *transport, const char *who, const char *reason);

/* accept.c */
/* Listens on every address that `text` resolves to. */
[[nodiscard]] bool accept_begin(struct transport *transport, const char *text, struct error *error);
/* Fails the accepted connections whose handshake has timed out. */
void accept_expire(struct transport *transport, uint64_t now_ms);
uint64_t accept_deadline(const struct transport *transport);
void accept_close(struct transport *transport);

/* dial.c */
void dial_begin(struct peer *peer);
/* If the peer's deadline has passed, starts the next attempt or times out the current one. */
void dial_expire(struct peer *peer, uint64_t now_ms);
void dial_skip_backoff(struct peer *peer);
void dial_close(struct peer *peer);
/* Returns how long a peer may take to answer the hello. */
uint64_t dial_hello_timeout_ms(const struct transport *transport);
/* Starts reading from a newly established outgoing connection and sends the hello. Returns false if
 * the connection has failed. */
bool dial_send_hello(struct connection *connection, enum hello_purpose purpose);
/* Returns true if the hello in an answer is valid, comes from the expected peer, and that peer is
 * admitted. */
[[nodiscard]] bool dial_accepts(struct peer *peer, const struct hello *theirs, struct error *why);
/* Returns the socket address of the outgoing connection, or NULL if the peer is not connected. */
const struct sockaddr *dial_connected_address(const struct peer *peer);

/* duplicates.c */
/* A refused process exits, so the report must outlast it. */
#define DUPLICATE_REPORT_MS 300000
/* Checks whether a valid hello or answer comes from a second process with the peer's id. Sets `why`
 * unless the result is DUPLICATE_NO. */
enum duplicate_verdict duplicates_check(struct peer *peer, const struct hello *theirs,
                                        struct error *why);

/* marks.c */
/* Returns the last mark that this node received from the peer. */
struct peer_mark marks_recall(const struct transport *transport, uint64_t peer_id);
/* Reports the mark that the peer remembers for this node (theirs->seen_mark) to the `reminded`
 * callback. Does so only if an earlier run of this node announced that mark. Call it after
 * accepting a hello or an answer. */
void marks_report_remembered(const struct peer *peer, const struct hello *theirs);
/* Passes a mark that the peer has announced to the mark_announced callback. */
void marks_learn(const struct peer *peer, const struct peer_mark *mark);
/* Sends this node's mark to the peer. */
void marks_announce(struct peer *peer);

/* bulk.c */
void bulk_begin(struct peer *peer);
/* bulk_send_request queues a checkpoint request, and takes ownership of the frame. bulk_send_part
 * queues a checkpoint part. Both return false if it was dropped. */
bool bulk_send_request(struct peer *peer, struct frame *request_frame);
bool bulk_send_part(struct peer *peer, const struct peer_message *part);
/* Returns true if the hello's connection is no newer than the last bulk connection that was
 * accepted from the peer. */
bool bulk_is_older(const struct peer *peer, const struct hello *hello);
/* Takes over an accepted bulk connection after its handshake. */
void bulk_accept(struct peer *peer, struct connection *connection, const struct hello *hello);
void bulk_expire(struct peer *peer, uint64_t now_ms);
void bulk_close(struct peer *peer);

#endif
