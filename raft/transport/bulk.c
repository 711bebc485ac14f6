/*
 * bulk.c - a separate connection for checkpoint transfers, so that Raft messages do not wait behind
 * megabytes of data. The fetching node opens it and sends requests, and the serving node returns
 * parts over the same connection.
 *
 * Fetching side: bulk_send_request opens the connection (BULK_CONNECTING), and bulk_on_connect
 * sends the hello (BULK_AWAITING_ANSWER). When dialled_on_frame receives the answer
 * (BULK_CONNECTED), the waiting request is sent. The connection is closed after PEER_BULK_IDLE_MS
 * without a request.
 *
 * Serving side: accept.c validates the hello and passes the connection to bulk_accept. Requests go
 * to the `received` callback, and bulk_send_part sends the parts.
 *
 * This file never retries or resolves a name. It connects to the address of the peer's regular
 * connection, and drops a request if that connection is down. The fetching node repeats its request
 * (node/core/snapshot/fetching.c), which starts a new attempt.
 *
 * Invariants: `outgoing` is set in every state except BULK_NONE. A peer has at most one incoming
 * bulk connection, its newest.
 *
 * A failure closes only the bulk connection, and leaves the regular one open. Refusals and protocol
 * violations are reported.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "transport_private.h"

static uint64_t now_ms(const struct peer *peer)
{
    return uv_now(peer->transport->loop);
}

static void enter_state(struct peer *peer, enum bulk_state state, uint64_t timeout_ms)
{
    struct bulk *bulk = &peer->bulk;
    bulk->state = state;
    bulk->deadline_ms = state == BULK_NONE ? NO_DEADLINE : now_ms(peer) + timeout_ms;
    transport_arm_timer(peer->transport);
}

static void report(struct peer *peer, const char *reason)
{
    char who[64];
    snprintf(who, sizeof who, "node %" PRIu64 " (snapshot transfer)", peer->id);
    transport_report(peer->transport, who, reason);
}

/* ---- fetching side ---- */

static void clear_outgoing(struct peer *peer)
{
    struct bulk *bulk = &peer->bulk;
    bulk->outgoing = NULL;
    if (bulk->request_frame != NULL) {
        frame_free(bulk->request_frame);
        bulk->request_frame = NULL;
    }
    enter_state(peer, BULK_NONE, 0);
}

static void bulk_on_connect(struct connection *connection)
{
    struct peer *peer = connection->owner;
    if (dial_send_hello(connection, HELLO_BULK)) {
        enter_state(peer, BULK_AWAITING_ANSWER, dial_hello_timeout_ms(peer->transport));
    }
}

static bool handle_answer(struct peer *peer, const struct frame_content *content,
                          struct error *error)
{
    struct bulk *bulk = &peer->bulk;
    struct connection *connection = bulk->outgoing;
    if (content->refusal[0] != '\0') {
        connection_close(connection);
        clear_outgoing(peer);
        report(peer, content->refusal);
        return true;
    }
    bool accepted = dial_accepts(peer, &content->hello, error);
    /* Stop here in two cases:
     * - The peer is not accepted. Returning false ends the connection with `error`.
     * - A callback that dial_accepts invoked has closed the transport, which ended the
     *   connection. */
    if (connection->ended || !accepted) {
        return accepted;
    }
    struct frame *request_frame = bulk->request_frame;
    bulk->request_frame = NULL;
    connection_allow_full_frames(connection);
    enter_state(peer, BULK_CONNECTED, PEER_BULK_IDLE_MS);
    bool queued = connection_send(connection, request_frame);
    assert(queued); /* only the hello was queued before, and it has been sent */
    return true;
}

static bool dialled_on_frame(struct connection *connection, struct frame_content *content,
                             struct error *error)
{
    struct peer *peer = connection->owner;
    struct transport *transport = peer->transport;
    bool is_message = content->kind == FRAME_MESSAGE;
    if (peer->bulk.state == BULK_AWAITING_ANSWER && content->kind == FRAME_ANSWER) {
        return handle_answer(peer, content, error);
    }
    if (peer->bulk.state == BULK_CONNECTED && is_message &&
        content->message.type == PEER_CHECKPOINT_PART) {
        transport->events.received(transport->events.context, peer->id, &content->message);
        return true;
    }
    if (is_message) {
        peer_message_free(&content->message);
    }
    return error_set(error, "the peer sent data that was not requested");
}

static void dialled_on_end(struct connection *connection, enum connection_end how,
                           const char *reason)
{
    struct peer *peer = connection->owner;
    clear_outgoing(peer);
    /* A lost connection is not reported here. The fetch reports it if it has to give up. */
    if (how == CONNECTION_PROTOCOL_ERROR) {
        report(peer, reason);
    }
}

static const struct connection_handler dialled_handler = {
    .on_connect = bulk_on_connect,
    .on_frame = dialled_on_frame,
    .on_end = dialled_on_end,
};

bool bulk_send_request(struct peer *peer, struct frame *request_frame)
{
    struct bulk *bulk = &peer->bulk;
    const struct sockaddr *address = dial_connected_address(peer);
    if (bulk->state == BULK_CONNECTED) {
        bulk->deadline_ms = now_ms(peer) + PEER_BULK_IDLE_MS;
        return connection_send(bulk->outgoing, request_frame);
    }
    /* While the connection is being opened, the new request replaces the waiting one. */
    if (bulk->state != BULK_NONE) {
        frame_free(bulk->request_frame);
        bulk->request_frame = request_frame;
        peer->transport->statistics.frames_dropped++;
        return true;
    }
    if (address == NULL) {
        frame_free(request_frame);
        return false;
    }
    bulk->request_frame = request_frame;
    bulk->outgoing = connection_new(peer->transport, &dialled_handler, peer);
    enter_state(peer, BULK_CONNECTING, PEER_CONNECT_TIMEOUT_MS);
    if (connection_connect(bulk->outgoing, address) < 0) {
        /* Drop the request silently, because a send must not invoke callbacks. */
        connection_close(bulk->outgoing);
        bulk->request_frame = NULL;
        clear_outgoing(peer);
        frame_free(request_frame);
        return false;
    }
    return true;
}

void bulk_expire(struct peer *peer, uint64_t now)
{
    struct bulk *bulk = &peer->bulk;
    if (bulk->deadline_ms <= now) {
        connection_fail(bulk->outgoing, CONNECTION_LOST,
                        "the snapshot connection was idle or timed out");
    }
}

/* ---- serving side ---- */

static bool accepted_on_frame(struct connection *connection, struct frame_content *content,
                              struct error *error)
{
    struct peer *peer = connection->owner;
    struct transport *transport = peer->transport;
    bool is_message = content->kind == FRAME_MESSAGE;
    if (is_message && content->message.type == PEER_CHECKPOINT_ASK) {
        transport->events.received(transport->events.context, peer->id, &content->message);
        return true;
    }
    if (is_message) {
        peer_message_free(&content->message);
    }
    return error_set(error, "the peer sent something other than a snapshot request");
}

static void accepted_on_end(struct connection *connection, enum connection_end how,
                            const char *reason)
{
    struct peer *peer = connection->owner;
    peer->bulk.incoming = NULL;
    if (how == CONNECTION_PROTOCOL_ERROR) {
        report(peer, reason);
    }
    peer_release_if_idle(peer);
}

static const struct connection_handler accepted_handler = {
    .on_frame = accepted_on_frame,
    .on_end = accepted_on_end,
};

bool bulk_is_older(const struct peer *peer, const struct hello *hello)
{
    return hello_is_older(hello, peer->bulk.incoming_session, peer->bulk.incoming_number);
}

void bulk_accept(struct peer *peer, struct connection *connection, const struct hello *hello)
{
    struct bulk *bulk = &peer->bulk;
    if (bulk->incoming != NULL) {
        connection_close(bulk->incoming);
    }
    bulk->incoming = connection;
    bulk->last_part = (struct peer_message){};
    bulk->incoming_session = hello->session;
    bulk->incoming_number = hello->connection;
    connection->handler = &accepted_handler;
    connection->owner = peer;
}

bool bulk_send_part(struct peer *peer, const struct peer_message *part)
{
    struct bulk *bulk = &peer->bulk;
    struct connection *connection = bulk->incoming;
    /* On a slow link, a request is repeated while its reply is still queued. */
    if (connection == NULL ||
        (connection->queued_bytes > 0 && peer_message_is_same_part(part, &bulk->last_part))) {
        return false;
    }
    struct frame *frame = frame_of_message(part);
    if (frame->total_bytes + connection->queued_bytes > LIMIT_PEER_BULK_BYTES) {
        frame_free(frame);
        return false;
    }
    bulk->last_part = *part;
    bulk->last_part.checkpoint_part.data = nullptr;
    return connection_send(connection, frame);
}

/* ---- both sides ---- */

void bulk_begin(struct peer *peer)
{
    peer->bulk = (struct bulk){.state = BULK_NONE, .deadline_ms = NO_DEADLINE};
}

void bulk_close(struct peer *peer)
{
    struct bulk *bulk = &peer->bulk;
    if (bulk->outgoing != NULL) {
        connection_close(bulk->outgoing);
        clear_outgoing(peer);
    }
    if (bulk->incoming != NULL) {
        connection_close(bulk->incoming);
        bulk->incoming = NULL;
    }
}
