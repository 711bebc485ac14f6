/*
 * dial.c - maintains an outgoing connection to each peer that has an address, and reconnects
 * whenever it is lost. The connection carries this node's messages. The only frame received on it
 * is the answer to the hello, the handshake message in which this node identifies itself.
 *
 * A successful attempt passes through these states:
 *   DIAL_WAITING     until the deadline set by dial_begin or by the backoff
 *   DIAL_RESOLVING   only for a host name; ends in on_resolved
 *   DIAL_CONNECTING  ends in dialled_on_connect, which sends the hello
 *   DIAL_AWAITING_ANSWER    ends in dialled_on_frame, which checks the answer
 *   DIAL_CONNECTED   reported through the `connected` callback
 *
 * The addresses of a host name are tried in order. If the lookup or all addresses fail, or the peer
 * refuses the hello, the transport waits with exponential backoff and then starts over with a new
 * lookup. An incoming connection from the peer shows that it is alive, and ends the wait.
 *
 * Invariants: only the transitions in `states` occur. `outgoing` is set in DIAL_CONNECTING,
 * DIAL_AWAITING_ANSWER and DIAL_CONNECTED, and in no other state. The loss of an established
 * connection is always reported. A failed attempt is reported only if its reason differs from the
 * previous one.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "connection_tls.h"
#include "transport_private.h"

static const struct {
    const char *name;
    unsigned next; /* bit mask of the states that may follow */
    bool has_connection;
} states[] = {
    [DIAL_WAITING] = {"waiting", 1u << DIAL_RESOLVING | 1u << DIAL_CONNECTING, false},
    [DIAL_RESOLVING] = {"resolving", 1u << DIAL_CONNECTING | 1u << DIAL_WAITING, false},
    [DIAL_CONNECTING] = {"connecting",
                         1u << DIAL_CONNECTING | 1u << DIAL_AWAITING_ANSWER | 1u << DIAL_WAITING,
                         true},
    [DIAL_AWAITING_ANSWER] = {"greeting",
                              1u << DIAL_CONNECTING | 1u << DIAL_CONNECTED | 1u << DIAL_WAITING,
                              true},
    [DIAL_CONNECTED] = {"connected", 1u << DIAL_WAITING, true},
};

static void enter_state(struct peer *peer, enum dial_state state, uint64_t deadline_ms)
{
    assert((states[peer->state].next & 1u << state) != 0);
    assert(states[state].has_connection == (peer->outgoing != NULL));
    peer->state = state;
    peer->deadline_ms = deadline_ms;
    transport_arm_timer(peer->transport);
}

static uint64_t now_ms(const struct peer *peer)
{
    return uv_now(peer->transport->loop);
}

/* ---- failures and backoff ---- */

/* Returns a random delay between half of max_delay_ms and max_delay_ms. The jitter keeps nodes that
 * lost their connections at the same time from reconnecting at the same time. */
static uint64_t jitter(struct peer *peer, uint64_t max_delay_ms)
{
    return max_delay_ms / 2 + random_next(&peer->transport->random) % (max_delay_ms / 2 + 1);
}

/* Schedules the next attempt with exponential backoff. The delay is measured from the start of the
 * previous attempt, so time spent waiting for a timeout counts toward it. A short minimum delay
 * always applies. */
static void wait_and_retry(struct peer *peer)
{
    uint64_t max_delay_ms = PEER_BACKOFF_FIRST_MS;
    for (unsigned i = 0; i < peer->failures && max_delay_ms < PEER_BACKOFF_LAST_MS; i++) {
        max_delay_ms *= 2;
    }
    if (max_delay_ms > PEER_BACKOFF_LAST_MS) {
        max_delay_ms = PEER_BACKOFF_LAST_MS;
    }
    peer->failures++;
    uint64_t backoff_end_ms = peer->attempt_ms + jitter(peer, max_delay_ms);
    uint64_t soonest_ms = now_ms(peer) + jitter(peer, PEER_BACKOFF_FIRST_MS);
    enter_state(peer, DIAL_WAITING, backoff_end_ms > soonest_ms ? backoff_end_ms : soonest_ms);
}

static void set_last_reason(struct peer *peer, const char *reason)
{
    snprintf(peer->last_reason, sizeof peer->last_reason, "%s", reason);
}

/* Records `reason`, and returns true if it differs from the last reason that was reported. */
static bool is_new_reason(struct peer *peer, const char *reason)
{
    bool is_new = strcmp(peer->last_reason, reason) != 0;
    set_last_reason(peer, reason);
    return is_new;
}

static void connect_next(struct peer *peer);

/* Ends an attempt that has no addresses left to try, and schedules the next one. */
static void fail_attempt(struct peer *peer, const char *reason)
{
    wait_and_retry(peer);
    const struct transport_events *events = &peer->transport->events;
    if (is_new_reason(peer, reason)) {
        events->disconnected(events->context, peer->id, reason);
    }
    peer_release_if_idle(peer);
}

/* Tries the next address after a failure, or gives up if there is none. */
static void try_next_address(struct peer *peer, const char *reason)
{
    if (peer->candidate_next < peer->candidate_count) {
        connect_next(peer);
    } else {
        fail_attempt(peer, reason);
    }
}

static void dialled_on_end(struct connection *connection, enum connection_end, const char *reason)
{
    struct peer *peer = connection->owner;
    enum dial_state state = peer->state;
    peer->outgoing = NULL;
    char text[LIMIT_PEER_REASON_BYTES + 1];
    snprintf(text, sizeof text, "%s: %s", peer->dialled_text, reason);
    if (state != DIAL_CONNECTED) {
        try_next_address(peer, text);
        return;
    }
    if (now_ms(peer) - peer->connected_ms >= PEER_STABLE_MS) {
        peer->failures = 0;
    }
    wait_and_retry(peer);
    const struct transport_events *events = &peer->transport->events;
    set_last_reason(peer, text);
    events->disconnected(events->context, peer->id, text);
    peer_release_if_idle(peer);
}

/* ---- handshake ---- */

uint64_t dial_hello_timeout_ms(const struct transport *transport)
{
    return transport->tls.dial != NULL ? PEER_TLS_HELLO_TIMEOUT_MS : PEER_HELLO_TIMEOUT_MS;
}

bool dial_send_hello(struct connection *connection, enum hello_purpose purpose)
{
    struct peer *peer = connection->owner;
    struct transport *transport = peer->transport;
    struct error error;
    if (!connection_start(connection, &error)) {
        connection_fail(connection, CONNECTION_LOST, error.text);
        return false;
    }
    if (transport->tls.dial != NULL) {
        connection_tls_dial(connection, peer->dialled.host);
    }
    struct hello hello = transport_own_hello(transport);
    hello.to_node_id = peer->id;
    hello.connection = ++transport->connections_made;
    hello.purpose = purpose;
    hello.seen_mark = marks_recall(transport, peer->id);
    bool queued = connection_send(connection, frame_of_hello(&hello));
    assert(queued); /* the queue is still empty */
    return true;
}

static void dialled_on_connect(struct connection *connection)
{
    struct peer *peer = connection->owner;
    if (dial_send_hello(connection, HELLO_MESSAGES)) {
        enter_state(peer, DIAL_AWAITING_ANSWER,
                    now_ms(peer) + dial_hello_timeout_ms(peer->transport));
    }
}

/* Handles a refusal from the peer, which an operator has to resolve. The remaining addresses are
 * not tried, because they lead to the same node. */
static void handle_refusal(struct peer *peer, const char *reason, uint64_t removed_index)
{
    struct transport *transport = peer->transport;
    connection_close(peer->outgoing);
    peer->outgoing = NULL;
    wait_and_retry(peer);
    const struct transport_events *events = &transport->events;
    if (removed_index != 0 && events->refused_as_removed != NULL) {
        events->refused_as_removed(events->context, peer->id, removed_index);
    }
    if (!transport->closing && is_new_reason(peer, reason)) {
        events->refused(events->context, peer->id, reason);
    }
    peer_release_if_idle(peer);
}

bool dial_accepts(struct peer *peer, const struct hello *theirs, struct error *why)
{
    struct transport *transport = peer->transport;
    if (!hello_check(&transport->self, theirs, why)) {
        return false;
    }
    if (theirs->node_id != peer->id) {
        return error_set(why, "the address belongs to node %" PRIu64 "; check the peer addresses",
                         theirs->node_id);
    }
    uint64_t removed_index;
    return transport_admits(transport, theirs, &removed_index, why) &&
           duplicates_check(peer, theirs, why) == DUPLICATE_NO;
}

/* Handles a refusal in which the peer claims that this node's data directory was wiped. The claim
 * is reported only if the peer passes this node's own admission check. A peer that fails the check
 * may itself be the node that was wiped. */
static void note_wiped(struct peer *peer, const struct frame_content *answer)
{
    const struct transport_events *events = &peer->transport->events;
    struct error ignored;
    if (events->refused_as_wiped != NULL && strstr(answer->refusal, PEER_REFUSAL_WIPED) != NULL &&
        dial_accepts(peer, &answer->hello, &ignored)) {
        events->refused_as_wiped(events->context, peer->id, answer->refusal);
    }
}

/* Reports a related cluster that answers at a member's address. It can replace this cluster if it
 * descends from it, or if it shares an ancestor and was recovered later. An advertised address may
 * be a mistake, so a cluster there replaces this one only if the member has been reached there. */
static void note_successor(struct peer *peer, const struct hello *theirs)
{
    const struct transport_events *events = &peer->transport->events;
    const struct hello ours = transport_own_hello(peer->transport);
    bool is_descendant = hello_is_successor(theirs, &ours);
    bool is_later =
        is_descendant || (theirs->succeeds_caller && hello_is_recovered_later(&ours, theirs));
    bool is_members_address = strcmp(peer->dialled_text, peer->address_text) == 0 ||
                              strcmp(peer->dialled_text, peer->reached_text) == 0;
    if (events->met_successor != NULL && peer->is_member &&
        (is_later || (theirs->succeeds_caller && !theirs->is_fenced))) {
        const struct transport_relative node = {
            .cluster_id = theirs->cluster_id,
            .node_id = theirs->node_id,
            .address = peer->dialled_text,
            .replaces_predecessor = is_later && theirs->replaces_predecessor && is_members_address,
            .claimed_ms = is_descendant ? 0 : theirs->ancestry.recovered_ms,
        };
        events->met_successor(events->context, peer->id, &node);
    }
}

/* Returns whether the answer came from another node of this cluster than the peer, or from this
 * process itself. That happens while DNS is out of date after nodes have changed addresses, so the
 * refusal says nothing about this node. Another process with this node's id does not count, because
 * it may be a clone. */
static bool is_misdirected(const struct peer *peer, const struct hello *theirs)
{
    const struct hello *self = &peer->transport->self;
    return theirs->cluster_id == self->cluster_id && theirs->node_id != peer->id &&
           (theirs->node_id != self->node_id || theirs->session == self->session);
}

static bool dialled_on_frame(struct connection *connection, struct frame_content *content,
                             struct error *error)
{
    struct peer *peer = connection->owner;
    struct transport *transport = peer->transport;
    /* A message is rejected below, but this callback owns its contents and must free them. */
    if (content->kind == FRAME_MESSAGE) {
        peer_message_free(&content->message);
    }
    if (content->kind != FRAME_ANSWER || peer->state != DIAL_AWAITING_ANSWER) {
        return error_set(error, "the peer sent something other than a handshake response");
    }
    /* A temporary refusal counts as an ordinary connection failure, and is retried. */
    if (content->is_temporary) {
        return error_set(error, "%s", content->refusal);
    }
    if (content->refusal[0] != '\0' && is_misdirected(peer, &content->hello)) {
        return error_set(error,
                         "node %" PRIu64 " dialed node %" PRIu64 " but reached node %" PRIu64
                         "; if this persists, check the peer addresses and DNS",
                         transport->self.node_id, peer->id, content->hello.node_id);
    }
    /* An outdated member's refusal, such as a claim that this node was removed, is not believed.
     * dial_accepts rejects that member below. */
    bool is_outdated_member =
        content->hello.is_outdated && content->hello.cluster_id == transport->self.cluster_id;
    if (content->refusal[0] != '\0' && !is_outdated_member) {
        note_successor(peer, &content->hello);
        note_wiped(peer, content);
        if (!connection->ended) {
            handle_refusal(peer, content->refusal, content->removed_index);
        }
        return true;
    }
    bool acceptable = dial_accepts(peer, &content->hello, error);
    if (connection->ended || !acceptable) {
        return acceptable; /* if the connection has ended, a callback closed the transport */
    }
    peer->outgoing_session = content->hello.session;
    if (peer->incoming != NULL && peer->incoming_session.id != peer->outgoing_session) {
        connection_close(peer->incoming); /* of the silent process that this one replaces */
        peer->incoming = NULL;
    }
    marks_report_remembered(peer, &content->hello);
    enter_state(peer, DIAL_CONNECTED, NO_DEADLINE);
    peer->connected_ms = now_ms(peer);
    snprintf(peer->reached_text, sizeof peer->reached_text, "%s", peer->dialled_text);
    peer->last_reason[0] = '\0';
    node_hosts_announce(peer); /* cannot fail: the queue holds at most the hello */
    peer->page_key = content->hello.page_key;
    marks_announce(peer);
    transport_store_hello(peer, &content->hello);
    transport->events.connected(transport->events.context, peer->id, content->hello.incarnation,
                                peer->client_address);
    return true;
}

static const struct connection_handler dialled_handler = {
    .on_connect = dialled_on_connect,
    .on_frame = dialled_on_frame,
    .on_end = dialled_on_end,
};

/* ---- addresses ---- */

static void connect_next(struct peer *peer)
{
    assert(peer->candidate_next < peer->candidate_count);
    const struct sockaddr_storage *address = &peer->candidates[peer->candidate_next++];
    peer->outgoing = connection_new(peer->transport, &dialled_handler, peer);
    enter_state(peer, DIAL_CONNECTING, now_ms(peer) + PEER_CONNECT_TIMEOUT_MS);
    int status = connection_connect(peer->outgoing, (const struct sockaddr *)address);
    if (status < 0) {
        connection_fail(peer->outgoing, CONNECTION_LOST, uv_strerror(status));
    }
}

static void set_port(struct sockaddr_storage *address, uint16_t port)
{
    if (address->ss_family == AF_INET) {
        ((struct sockaddr_in *)address)->sin_port = htons(port);
    } else {
        ((struct sockaddr_in6 *)address)->sin6_port = htons(port);
    }
}

/* Stores the IPv4 and IPv6 addresses of a lookup as the addresses to try, as many as fit. */
static void store_candidates(struct peer *peer, const struct addrinfo *found)
{
    peer->candidate_count = 0;
    peer->candidate_next = 0;
    for (const struct addrinfo *at = found;
         at != NULL && peer->candidate_count < LIMIT_PEER_CANDIDATES; at = at->ai_next) {
        if (at->ai_family == AF_INET || at->ai_family == AF_INET6) {
            struct sockaddr_storage *candidate = &peer->candidates[peer->candidate_count++];
            memcpy(candidate, at->ai_addr, at->ai_addrlen);
            set_port(candidate, peer->dialled.port);
        }
    }
}

static void on_resolved(uv_getaddrinfo_t *request, int status, struct addrinfo *found)
{
    struct dial_lookup *lookup = request->data;
    struct peer *peer = lookup->peer;
    struct transport *transport = lookup->transport;
    free(lookup);
    if (peer == NULL || transport->closing) { /* the lookup was canceled */
        uv_freeaddrinfo(found);
        transport_unref(transport);
        return;
    }
    peer->lookup = NULL;
    if (status == 0) {
        store_candidates(peer, found);
    }
    uv_freeaddrinfo(found);
    char text[LIMIT_PEER_REASON_BYTES + 1];
    if (status < 0) {
        snprintf(text, sizeof text, "cannot resolve %s: %s", peer->dialled_text,
                 uv_strerror(status));
        fail_attempt(peer, text);
    } else {
        /* This reason is reported only if there is no address to try. */
        snprintf(text, sizeof text, "cannot resolve %s: no address found", peer->dialled_text);
        try_next_address(peer, text);
    }
    transport_unref(transport);
}

/* Resolves the host name. Every attempt does so again, because the addresses change when nodes are
 * replaced. */
static void resolve(struct peer *peer)
{
    struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
    struct dial_lookup *lookup = memory_zalloc(sizeof *lookup);
    lookup->request.data = lookup;
    lookup->transport = peer->transport;
    lookup->peer = peer;
    enter_state(peer, DIAL_RESOLVING, NO_DEADLINE);
    int status = uv_getaddrinfo(peer->transport->loop, &lookup->request, on_resolved,
                                peer->dialled.host, NULL, &hints);
    if (status < 0) {
        free(lookup);
        char text[LIMIT_PEER_REASON_BYTES + 1];
        snprintf(text, sizeof text, "cannot resolve %s: %s", peer->dialled_text,
                 uv_strerror(status));
        fail_attempt(peer, text);
        return;
    }
    peer->lookup = lookup;
    transport_ref(peer->transport);
}

/* Selects the address for this attempt. A member that has moved advertises its new address in
 * its hello. Attempts therefore alternate between the configured address and the advertised
 * address, if there is one. */
static void choose_address(struct peer *peer)
{
    struct error ignored; /* hello_check has validated the address */
    /* Use the advertised address after every odd number of failures. */
    bool may_have_moved = peer->advertised_text[0] != '\0' && peer->failures % 2 == 1;
    const char *text = may_have_moved ? peer->advertised_text : peer->address_text;
    peer->dialled = peer->address;
    if (may_have_moved) {
        (void)address_parse(text, ADDRESS_TO_CONNECT, &peer->dialled, &ignored);
    }
    snprintf(peer->dialled_text, sizeof peer->dialled_text, "%s", text);
}

static void dial(struct peer *peer)
{
    peer->attempt_ms = now_ms(peer);
    choose_address(peer);
    if (peer->dialled.kind == ADDRESS_NAME) {
        resolve(peer);
        return;
    }
    struct sockaddr_storage *literal_address = &peer->candidates[0];
    int status = peer->dialled.kind == ADDRESS_IPV4
                     ? uv_ip4_addr(peer->dialled.host, peer->dialled.port,
                                   (struct sockaddr_in *)literal_address)
                     : uv_ip6_addr(peer->dialled.host, peer->dialled.port,
                                   (struct sockaddr_in6 *)literal_address);
    assert(status == 0); /* address_parse has checked the literal */
    peer->candidate_count = 1;
    peer->candidate_next = 0;
    connect_next(peer);
}

/* ---- called by the transport ---- */

const struct sockaddr *dial_connected_address(const struct peer *peer)
{
    return peer->state == DIAL_CONNECTED
               ? (const struct sockaddr *)&peer->candidates[peer->candidate_next - 1]
               : NULL;
}

void dial_begin(struct peer *peer)
{
    peer->state = DIAL_WAITING;
    peer->deadline_ms = now_ms(peer);
    transport_arm_timer(peer->transport);
}

void dial_expire(struct peer *peer, uint64_t now)
{
    if (peer->deadline_ms > now) {
        return;
    }
    switch (peer->state) {
    case DIAL_WAITING:
        dial(peer);
        break;
    case DIAL_CONNECTING:
        connection_fail(peer->outgoing, CONNECTION_LOST, "connection timed out");
        break;
    case DIAL_AWAITING_ANSWER:
        if (connection_tls_is_unanswered(peer->outgoing)) {
            connection_fail(peer->outgoing, CONNECTION_LOST, NO_ANSWER_IN_TLS);
        } else {
            connection_fail(peer->outgoing, CONNECTION_LOST,
                            "timed out waiting for the handshake response");
        }
        break;
    case DIAL_RESOLVING:
    case DIAL_CONNECTED:
        assert(false && "unexpected timeout in a dial state without a deadline");
    }
}

void dial_skip_backoff(struct peer *peer)
{
    if (peer->state == DIAL_WAITING && peer->has_address) {
        peer->deadline_ms = now_ms(peer);
        transport_arm_timer(peer->transport);
    }
}

void dial_close(struct peer *peer)
{
    if (peer->outgoing != NULL) {
        connection_close(peer->outgoing);
        peer->outgoing = NULL;
    } else if (peer->state == DIAL_RESOLVING && peer->lookup != NULL) {
        peer->lookup->peer = NULL;
        /* It may be too late to cancel, so on_resolved also checks lookup->peer. */
        uv_cancel((uv_req_t *)&peer->lookup->request);
        peer->lookup = NULL;
    }
}
