/*
 * accept.c - incoming connections. A connection is pending until it has sent an acceptable hello.
 * The hello is the handshake message that identifies the sender. The connection then belongs to a
 * peer, and its messages are delivered.
 *
 * on_connection accepts the socket. pending_on_frame receives the hello and validates it with
 * admit_hello. `establish` sends the answer and closes the peer's previous connection. From then
 * on, established_on_frame passes each message to the `received` callback.
 *
 * Invariants (the rule numbers refer to docs/internals/replication.md):
 * - At most LIMIT_UNIDENTIFIED_PEERS connections are pending. Each has a deadline and a receive
 *   buffer that is only large enough for a hello. If the limit is reached, a new connection evicts
 *   the oldest.
 * - A peer has at most one incoming message connection, its newest. Messages from an older
 *   connection never follow those from a newer one (rule 5).
 * - Each message is attributed to the node that the connection's hello identified (rule 15).
 * - Every admitted node of this cluster becomes a peer, even if it is not a member (peer_list.c).
 *
 * Failures affect only their own connection, and are reported subject to a rate limit. If a pending
 * connection is refused or uses another protocol, this node sends the reason. The connection then
 * stays open until the other end closes it or the deadline passes. A connection that times out or
 * violates the protocol is closed immediately.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/first_bytes.h"
#include "base/listening.h"
#include "transport_private.h"

/* ---- reports ---- */

/* Returns true if `text` may be reported now, and records the report. Duplicates are suppressed for
 * a while and the total rate is limited, so that nobody can flood the log by connecting to the
 * port. */
static bool may_report(struct transport *transport, const char *text)
{
    uint64_t now_ms = uv_now(transport->loop);
    for (size_t i = 0; i < PEER_REPORTS_KEPT; i++) {
        const struct report *report = &transport->reports[i];
        if (strcmp(report->text, text) == 0 &&
            now_ms - report->reported_ms < PEER_REPORT_REPEAT_MS) {
            return false;
        }
    }
    if (now_ms - transport->report_window_ms >= PEER_REPORT_WINDOW_MS) {
        transport->report_window_ms = now_ms;
        transport->reports_in_window = 0;
    }
    if (transport->reports_in_window >= LIMIT_PEER_REPORTS) {
        return false;
    }
    transport->reports_in_window++;
    struct report *report = &transport->reports[transport->report_next++ % PEER_REPORTS_KEPT];
    snprintf(report->text, sizeof report->text, "%s", text);
    report->reported_ms = now_ms;
    return true;
}

void transport_report(struct transport *transport, const char *who, const char *reason)
{
    transport->statistics.connection_rejected++;
    char text[LIMIT_PEER_REASON_BYTES + 1];
    snprintf(text, sizeof text, "%s: %s", who, reason);
    if (may_report(transport, text) && transport->events.connection_rejected != NULL) {
        transport->events.connection_rejected(transport->events.context, who, reason);
    }
}

/* ---- established connections ---- */

static bool established_on_frame(struct connection *connection, struct frame_content *content,
                                 struct error *error)
{
    struct peer *peer = connection->owner;
    peer_session_heard(&peer->incoming_session,
                       content->kind == FRAME_MESSAGE ? &content->message : NULL,
                       uv_now(peer->transport->loop));
    if (content->kind == FRAME_MEMBER_HOSTS) {
        node_hosts_learn(peer->transport, &content->members);
        return true;
    }
    if (content->kind == FRAME_MARK) {
        marks_learn(peer, &content->mark);
        return true;
    }
    if (content->kind == FRAME_LOG_REPORT) {
        const struct transport_events *events = &peer->transport->events;
        if (events->log_reported != NULL) {
            events->log_reported(events->context, peer->id, &content->log_report);
        }
        return true;
    }
    if (content->kind != FRAME_MESSAGE) {
        return error_set(error, "node %" PRIu64 " sent a second handshake", peer->id);
    }
    struct peer_message *message = &content->message;
    if (message->type == PEER_REQUEST_VOTE && message->request_vote.candidate_id != peer->id) {
        return error_set(error, "node %" PRIu64 " requested votes on behalf of node %" PRIu64,
                         peer->id, message->request_vote.candidate_id);
    }
    if (message->type == PEER_CHECKPOINT_ASK || message->type == PEER_CHECKPOINT_PART) {
        peer_message_free(message);
        return error_set(error, "node %" PRIu64 " sent a message on the wrong connection",
                         peer->id);
    }
    struct transport *transport = peer->transport;
    transport->events.received(transport->events.context, peer->id, message);
    return true;
}

static void established_on_end(struct connection *connection, enum connection_end how,
                               const char *reason)
{
    struct peer *peer = connection->owner;
    struct transport *transport = peer->transport;
    uint64_t id = peer->id;
    peer->incoming = NULL;
    peer_release_if_idle(peer);
    /* A lost connection is not reported here, because the outgoing connection reports the same
     * failure. */
    if (how == CONNECTION_PROTOCOL_ERROR) {
        char who[64];
        snprintf(who, sizeof who, "node %" PRIu64, id);
        transport_report(transport, who, reason);
    }
}

static const struct connection_handler established_handler = {
    .on_frame = established_on_frame,
    .on_end = established_on_end,
};

/* ---- pending connections ---- */

static void remove_pending(struct connection *connection)
{
    struct transport *transport = connection->transport;
    TAILQ_REMOVE(&transport->pending, connection, sibling);
    transport->pending_count--;
}

static bool lacks_tls(const struct connection *connection)
{
    return connection->tls == NULL && connection->transport->tls.is_required;
}

/* Builds the answer to a hello. If the connection lacks the required TLS, the answer omits this
 * node's identity. An empty `refusal` accepts the connection. removed_index is 0 unless the node is
 * refused because it was removed. */
static struct frame *build_answer(const struct connection *connection, const struct hello *theirs,
                                  const char *refusal, uint64_t removed_index)
{
    struct hello ours = {.protocol_version = PEER_PROTOCOL_VERSION};
    if (!lacks_tls(connection)) {
        ours = transport_own_hello(connection->transport);
        ours.to_node_id = theirs->node_id;
        ours.succeeds_caller = hello_is_related(&ours, theirs);
    }
    if (refusal[0] == '\0') {
        ours.seen_mark = marks_recall(connection->transport, theirs->node_id);
        ours.page_key = connection->transport->page_key;
    }
    /* frame_of_removal builds an ordinary answer if removed_index is 0. */
    return frame_of_removal(&ours, refusal, removed_index);
}

/* Sends a refusal and leaves it to the other end to close the connection. Closing it here could
 * reset the connection before the refusal has been read. */
static void refuse(struct connection *connection, const struct hello *theirs, const char *reason,
                   uint64_t removed_index)
{
    char who[128];
    snprintf(who, sizeof who, "node %" PRIu64 " from %s", theirs->node_id,
             address_plain(connection->remote_host));
    bool queued =
        connection_send(connection, build_answer(connection, theirs, reason, removed_index));
    assert(queued); /* the queue is still empty */
    connection->refused = true;
    transport_report(connection->transport, who, reason);
}

/* Sends a refusal after which the other end retries, without revealing this node's identity. */
static void refuse_temporarily(struct connection *connection, const char *reason)
{
    static const struct hello anonymous_hello = {.protocol_version = PEER_PROTOCOL_VERSION};
    bool queued = connection_send(connection, frame_of_temporary_refusal(&anonymous_hello, reason));
    assert(queued); /* the queue is still empty */
    connection->refused = true;
}

/* Refuses a connection whose certificate is not for a known node host. The refusal is temporary,
 * because this node's list of members may be out of date. */
static void refuse_certificate(struct connection *connection, const char *reason)
{
    struct transport *transport = connection->transport;
    char who[128];
    snprintf(who, sizeof who, "an unidentified peer from %s",
             address_plain(connection->remote_host));
    refuse_temporarily(connection, reason);
    transport_report(transport, who, reason);
}

/* Sends the answer that accepts a connection, after the connection has been assigned to `peer`. */
static void send_acceptance(struct connection *connection, struct peer *peer,
                            const struct hello *theirs)
{
    connection_allow_full_frames(connection);
    transport_store_hello(peer, theirs);
    bool queued = connection_send(connection, build_answer(connection, theirs, "", 0));
    assert(queued); /* the queue is still empty */
}

static void establish(struct connection *connection, struct peer *peer, const struct hello *theirs)
{
    remove_pending(connection);
    if (peer->incoming != NULL) {
        connection_close(peer->incoming);
    }
    peer->incoming = connection;
    peer->incoming_session =
        (struct peer_session){.id = theirs->session, .heard_ms = uv_now(peer->transport->loop)};
    peer->incoming_number = theirs->connection;
    peer->incoming_incarnation = theirs->incarnation;
    memcpy(peer->incoming_address, theirs->peer_address, sizeof peer->incoming_address);
    connection->handler = &established_handler;
    connection->owner = peer;
    send_acceptance(connection, peer, theirs);
    dial_skip_backoff(peer);
    marks_report_remembered(peer, theirs);
    if (peer->state == DIAL_CONNECTED && peer->outgoing_session != theirs->session) {
        connection_fail(peer->outgoing, CONNECTION_LOST, "another process has replaced this peer");
    }
}

static void establish_bulk(struct connection *connection, struct peer *peer,
                           const struct hello *theirs)
{
    remove_pending(connection);
    bulk_accept(peer, connection, theirs);
    send_acceptance(connection, peer, theirs);
}

/* Returns true if the peer has already opened a newer connection for the same purpose as the
 * connection that sent this hello. */
static bool is_older(const struct peer *peer, const struct hello *hello)
{
    return hello->purpose == HELLO_BULK
               ? bulk_is_older(peer, hello)
               : hello_is_older(hello, peer->incoming_session.id, peer->incoming_number);
}

static bool admit_hello(const struct connection *connection, const struct hello *theirs,
                        uint64_t *removed_index, struct error *why)
{
    struct transport *transport = connection->transport;
    *removed_index = 0;
    if (lacks_tls(connection)) {
        error_set(why,
                  "this node requires TLS from its peers (--tls require); start node %" PRIu64
                  " with --tls dial or --tls require",
                  theirs->node_id);
        return false;
    }
    return hello_check(&transport->self, theirs, why) &&
           transport_admits(transport, theirs, removed_index, why) && !transport->closing;
}

/* Refuses the connection, and returns true, if another process has the sender's node id. */
static bool refuse_duplicate(struct connection *connection, const struct hello *theirs)
{
    struct peer *peer = transport_find_peer(connection->transport, theirs->node_id);
    struct error why;
    enum duplicate_verdict verdict =
        peer != NULL ? duplicates_check(peer, theirs, &why) : DUPLICATE_NO;
    if (verdict == DUPLICATE_PROVEN) {
        refuse(connection, theirs, why.text, 0);
    } else if (verdict == DUPLICATE_POSSIBLE) {
        refuse_temporarily(connection, why.text);
    }
    return verdict != DUPLICATE_NO;
}

/* Returns true if the hello names a removed node of this cluster. Such a node would fail the
 * certificate check, because its host is no longer listed. It is exempt from that check, so that it
 * can be told of its removal. */
static bool was_removed(const struct transport *transport, const struct hello *theirs)
{
    const struct transport_events *events = &transport->events;
    return theirs->cluster_id == transport->self.cluster_id && events->removed_at != NULL &&
           events->removed_at(events->context, theirs->node_id) != 0;
}

/* Refuses a node of a related cluster (see hello_is_related), and tells the
 * node which cluster runs at this address. The node's certificate is not checked against the node
 * hosts, because a recovered cluster does not know its ancestors' hosts. Any certificate that
 * passes the TLS handshake can therefore trigger the met_predecessor callback. That is acceptable,
 * because the callback stops no node from serving and the connection is never admitted. */
static void refuse_relative(struct connection *connection, const struct hello *theirs)
{
    struct transport *transport = connection->transport;
    const struct transport_events *events = &transport->events;
    const struct transport_relative node = {
        .cluster_id = theirs->cluster_id,
        .node_id = theirs->node_id,
        .address = address_plain(connection->remote_host),
        .is_fenced = theirs->is_fenced,
    };
    struct error why;
    if (events->met_predecessor != NULL) {
        events->met_predecessor(events->context, &node);
    }
    error_set(&why,
              "node %" PRIu64 " belongs to cluster %016" PRIx64 ", and cluster %016" PRIx64
              " is a recovered copy of the same ledger. Only one of the two may run: stop the "
              "nodes of the other",
              theirs->node_id, theirs->cluster_id, transport->self.cluster_id);
    refuse(connection, theirs, why.text, 0);
}

static bool pending_on_frame(struct connection *connection, struct frame_content *content,
                             struct error *error)
{
    if (content->kind != FRAME_HELLO) {
        if (content->kind == FRAME_MESSAGE) {
            peer_message_free(&content->message);
        }
        return error_set(error, "the peer sent data before its handshake");
    }
    if (connection->refused) {
        return error_set(error, "the peer kept sending after it was refused");
    }
    if (connection->transport->is_suspended) {
        refuse_temporarily(connection, "the node at this address does not serve; see its log");
        return true;
    }
    const struct hello ours = transport_own_hello(connection->transport);
    if (!lacks_tls(connection) && hello_is_related(&ours, &content->hello)) {
        refuse_relative(connection, &content->hello);
        return true;
    }
    struct error why;
    if (connection->tls != NULL && !node_hosts_admit(connection, &content->hello, &why) &&
        !was_removed(connection->transport, &content->hello)) {
        refuse_certificate(connection, why.text);
        return true;
    }
    uint64_t removed_index;
    bool accepted = admit_hello(connection, &content->hello, &removed_index, &why);
    if (connection->ended) {
        return true; /* a callback has closed the transport */
    }
    if (accepted && refuse_duplicate(connection, &content->hello)) {
        return true;
    }
    struct peer *peer =
        accepted ? peers_find_or_add(connection->transport, &content->hello, &why) : NULL;
    if (peer == NULL) {
        refuse(connection, &content->hello, why.text, removed_index);
    } else if (is_older(peer, &content->hello)) {
        /* This connection is obsolete. While it waited in the listen backlog, the peer abandoned it
         * and opened a new one. */
        remove_pending(connection);
        connection_close(connection);
        peer_release_if_idle(peer);
    } else if (content->hello.purpose == HELLO_BULK) {
        establish_bulk(connection, peer, &content->hello);
    } else {
        establish(connection, peer, &content->hello);
    }
    return true;
}

static void pending_on_end(struct connection *connection, enum connection_end how,
                           const char *reason)
{
    remove_pending(connection);
    /* A plain disconnect is not reported, because port scanners and health checks cause them. */
    if (how == CONNECTION_PROTOCOL_ERROR && !connection->refused) {
        char who[128];
        snprintf(who, sizeof who, "an unidentified peer from %s",
                 address_plain(connection->remote_host));
        transport_report(connection->transport, who, reason);
    }
}

/* Handles a client that uses HTTP or unexpected TLS, and probably meant to reach the client port.
 * Sends an error in the client's protocol, with an explanation if the protocol allows one. The
 * connection then stays open until the client closes it or the deadline passes. Returns false if
 * the protocol is not recognized. */
static bool pending_on_other_protocol(struct connection *connection, struct bytes input)
{
    static const char *const protocol_names[] = {
        [FIRST_BYTES_HTTP2] = "HTTP/2 (probably a gRPC client)",
        [FIRST_BYTES_HTTP1] = "HTTP/1.1",
        [FIRST_BYTES_TLS] = "TLS (which requires --tls accept on this node)",
    };
    enum first_bytes first = first_bytes_classify(input);
    if (first == FIRST_BYTES_OTHER || first == FIRST_BYTES_TOO_FEW) {
        return false;
    }
    const char *address_for_clients = connection->transport->self.client_address;
    struct error explanation;
    error_set(&explanation, "this is the peer port of a Holdfast node%s%s",
              address_for_clients[0] != '\0' ? "; clients connect to " : "", address_for_clients);
    struct buffer answer = {0};
    first_bytes_refuse(&answer, input, explanation.text);
    connection_send_final(connection, buffer_bytes(&answer));
    buffer_free(&answer);
    connection->refused = true;
    char who[128];
    struct error reason;
    snprintf(who, sizeof who, "an unidentified peer from %s",
             address_plain(connection->remote_host));
    error_set(&reason, "the peer uses %s: %s", protocol_names[first], explanation.text);
    transport_report(connection->transport, who, reason.text);
    return true;
}

/* Reports a TLS failure and returns true. If the connection was already refused, returns false,
 * which closes it without another report. */
static bool pending_on_tls_failure(struct connection *connection, const char *reason)
{
    char who[128];
    struct error explanation;
    if (connection->refused) {
        return false;
    }
    connection->refused = true;
    snprintf(who, sizeof who, "an unidentified peer from %s",
             address_plain(connection->remote_host));
    error_set(&explanation, "TLS connection failed: %s", reason);
    transport_report(connection->transport, who, explanation.text);
    return true;
}

static const struct connection_handler pending_handler = {
    .on_frame = pending_on_frame,
    .on_end = pending_on_end,
    .on_other_protocol = pending_on_other_protocol,
    .on_tls_failure = pending_on_tls_failure,
};

static void on_connection(uv_stream_t *listener, int status)
{
    struct transport *transport = listener->data;
    if (transport->closing) {
        return;
    }
    if (status < 0) {
        transport_report(transport, "an incoming connection", uv_strerror(status));
        return;
    }
    struct connection *connection = connection_new(transport, &pending_handler, NULL);
    struct error error;
    status = connection_accept(connection, listener);
    if (status < 0 || !connection_start(connection, &error)) {
        if (status < 0) {
            error_set(&error, "cannot accept the connection: %s", uv_strerror(status));
        }
        connection_close(connection);
        transport_report(transport, "an incoming connection", error.text);
        return;
    }
    if (transport->pending_count == LIMIT_UNIDENTIFIED_PEERS) {
        struct connection *oldest = TAILQ_FIRST(&transport->pending);
        connection_fail(oldest, CONNECTION_PROTOCOL_ERROR,
                        "too many connections are waiting for a handshake");
        /* Reporting the eviction ran a callback, which may have closed the transport. */
        if (transport->closing) {
            connection_close(connection);
            return;
        }
    }
    /* If this node accepts TLS, plaintext connections get the TLS timeout too. With one timeout for
     * all connections, the list stays ordered by deadline. */
    connection->deadline_ms =
        uv_now(transport->loop) +
        (transport->tls.accept != NULL ? PEER_TLS_HELLO_TIMEOUT_MS : PEER_HELLO_TIMEOUT_MS);
    TAILQ_INSERT_TAIL(&transport->pending, connection, sibling);
    transport->pending_count++;
    transport_arm_timer(transport);
}

uint64_t accept_deadline(const struct transport *transport)
{
    const struct connection *first = TAILQ_FIRST(&transport->pending);
    return first != NULL ? first->deadline_ms : NO_DEADLINE;
}

void accept_expire(struct transport *transport, uint64_t now_ms)
{
    while (accept_deadline(transport) <= now_ms) {
        connection_fail(TAILQ_FIRST(&transport->pending), CONNECTION_PROTOCOL_ERROR,
                        "timed out waiting for the peer's handshake");
    }
}

bool accept_begin(struct transport *transport, const char *text, struct error *error)
{
    struct listening listening;
    if (!listening_open(&listening, text, error)) {
        return error_wrap(error, "peer address");
    }
    for (size_t i = 0; i < listening.count; i++) {
        uv_tcp_t *listener = &transport->listeners[i];
        int status = uv_tcp_init(transport->loop, listener);
        assert(status == 0);
        listener->data = transport;
        transport_ref(transport);
        status = uv_tcp_open(listener, listening.sockets[i]);
        assert(status == 0); /* cannot fail for a listening socket that is new to the loop */
        status = uv_listen((uv_stream_t *)listener, LISTENING_BACKLOG, on_connection);
        assert(status == 0);
    }
    transport->listener_count = listening.count;
    transport->port = listening.port;
    return true;
}

void accept_close(struct transport *transport)
{
    for (size_t i = 0; i < transport->listener_count; i++) {
        uv_close((uv_handle_t *)&transport->listeners[i], transport_on_handle_closed);
    }
    while (!TAILQ_EMPTY(&transport->pending)) {
        struct connection *connection = TAILQ_FIRST(&transport->pending);
        remove_pending(connection);
        connection_close(connection);
    }
    for (size_t i = 0; i < transport->peer_count; i++) {
        struct peer *peer = &transport->peers[i];
        if (peer->incoming != NULL) {
            connection_close(peer->incoming);
            peer->incoming = NULL;
        }
    }
}
