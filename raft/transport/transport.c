/*
 * transport.c - opens and closes the transport, runs its timer, and sends messages.
 *
 * A single uv_timer serves all deadlines, and is set to the earliest one. A uv_prepare handle
 * flushes the send queues just before the loop polls, when all messages of the current iteration
 * have been queued.
 *
 * `ref_count` counts the active libuv handles and requests. After transport_close, the transport is
 * freed when that count reaches 0.
 */
#include "raft/transport.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "connection_tls.h"
#include "transport_private.h"

bool transport_admits(struct transport *transport, const struct hello *theirs,
                      uint64_t *removed_index, struct error *why)
{
    const struct transport_events *events = &transport->events;
    *removed_index = 0;
    if (events->removed_at != NULL) {
        *removed_index = events->removed_at(events->context, theirs->node_id);
    }
    if (*removed_index != 0) {
        return error_set(why,
                         "node %" PRIu64 " was removed at log index %" PRIu64
                         " of cluster %016" PRIx64 "; stop it, because its id cannot be reused",
                         theirs->node_id, *removed_index, transport->self.cluster_id);
    }
    /* Set a default reason in case the `admit` callback refuses without giving one. The reason must
     * not be empty, because the peer takes an empty reason as acceptance. */
    error_set(why, "node %" PRIu64 " is not admitted", theirs->node_id);
    return transport->events.admit(transport->events.context, theirs->node_id, theirs->incarnation,
                                   why);
}

struct hello transport_own_hello(const struct transport *transport)
{
    struct hello hello = transport->self;
    if (transport->events.recall_ancestry != NULL) {
        hello.ancestry = transport->events.recall_ancestry(transport->events.context);
    }
    return hello;
}

void transport_store_hello(struct peer *peer, const struct hello *hello)
{
    memcpy(peer->client_address, hello->client_address, sizeof peer->client_address);
    peer->incarnation = hello->incarnation;
    peer->predecessor_id = hello->predecessor_id;
    peer->checkpoint_window = hello->checkpoint_window;
    /* replaces_predecessor means that this cluster was recovered from another one, whose nodes must
     * stop serving. That is a fact about the whole cluster, so adopt it from any peer. */
    peer->transport->self.replaces_predecessor |= hello->replaces_predecessor;
}

/* ---- flushing and timers ---- */

void transport_flush(struct transport *transport)
{
    while (!TAILQ_EMPTY(&transport->dirty)) {
        struct connection *connection = TAILQ_FIRST(&transport->dirty);
        TAILQ_REMOVE(&transport->dirty, connection, next_dirty);
        connection->dirty = false;
        connection_flush(connection);
    }
    if (!transport->closing) {
        uv_prepare_stop(&transport->prepare);
    }
}

static void on_prepare(uv_prepare_t *handle)
{
    transport_flush(handle->data);
}

void transport_flush_soon(struct transport *transport)
{
    if (!uv_is_active((uv_handle_t *)&transport->prepare)) {
        int status = uv_prepare_start(&transport->prepare, on_prepare);
        assert(status == 0);
    }
}

static void on_timer(uv_timer_t *handle)
{
    struct transport *transport = handle->data;
    uint64_t now_ms = uv_now(transport->loop);
    for (size_t i = 0; i < transport->peer_count && !transport->closing; i++) {
        dial_expire(&transport->peers[i], now_ms);
        if (!transport->closing) {
            bulk_expire(&transport->peers[i], now_ms);
        }
    }
    if (!transport->closing) {
        accept_expire(transport, now_ms);
    }
    connection_tls_run_handshakes(transport);
    if (!transport->closing) {
        transport_arm_timer(transport);
    }
}

static uint64_t earlier_of(uint64_t a_ms, uint64_t b_ms)
{
    return a_ms < b_ms ? a_ms : b_ms;
}

void transport_arm_timer(struct transport *transport)
{
    uint64_t nearest_ms = accept_deadline(transport);
    nearest_ms = earlier_of(nearest_ms, connection_tls_deadline(transport));
    for (size_t i = 0; i < transport->peer_count; i++) {
        nearest_ms = earlier_of(nearest_ms, transport->peers[i].deadline_ms);
        nearest_ms = earlier_of(nearest_ms, transport->peers[i].bulk.deadline_ms);
    }
    if (nearest_ms == NO_DEADLINE) {
        uv_timer_stop(&transport->timer);
        return;
    }
    uint64_t now_ms = uv_now(transport->loop);
    uint64_t delay_ms = nearest_ms > now_ms ? nearest_ms - now_ms : 0;
    int status = uv_timer_start(&transport->timer, on_timer, delay_ms, 0);
    assert(status == 0);
}

/* ---- opening ---- */

static bool check_members(const struct transport_config *config, struct error *error)
{
    struct address address;
    for (size_t i = 0; i < config->member_count; i++) {
        const struct replica_member *member = &config->members[i];
        if (member->id == config->node_id) {
            continue;
        }
        for (size_t k = 0; k < i; k++) {
            if (config->members[k].id == member->id) {
                return error_set(error, "node %" PRIu64 " is listed twice among the members",
                                 member->id);
            }
        }
        if (!address_parse(member->address, ADDRESS_TO_CONNECT, &address, error)) {
            return error_wrap(error, "node %" PRIu64, member->id);
        }
    }
    return true;
}

static bool copy_identity(struct transport *transport, const struct transport_config *config,
                          struct error *error)
{
    transport->self = (struct hello){
        .protocol_version = PEER_PROTOCOL_VERSION,
        .cluster_id = config->cluster_id,
        .predecessor_id = config->predecessor_id,
        .replaces_predecessor = config->replaces_predecessor,
        .is_fenced = config->is_fenced,
        .node_id = config->node_id,
        .incarnation = config->incarnation,
        .checkpoint_window = LIMIT_CHECKPOINT_WINDOW,
    };
    transport->page_key = config->page_key;
    struct address address;
    if (config->client_address[0] != '\0' &&
        !address_parse(config->client_address, ADDRESS_TO_CONNECT, &address, error)) {
        return error_wrap(error, "advertised client address");
    }
    snprintf(transport->self.client_address, sizeof transport->self.client_address, "%s",
             config->client_address);
    if (config->peer_address != NULL) {
        if (!address_parse(config->peer_address, ADDRESS_TO_CONNECT, &address, error)) {
            return error_wrap(error, "advertised peer address");
        }
        snprintf(transport->self.peer_address, sizeof transport->self.peer_address, "%s",
                 config->peer_address);
    }
    uint64_t seeds[2];
    int status = uv_random(NULL, NULL, seeds, sizeof seeds, 0, NULL);
    if (status < 0) {
        return error_set(error, "cannot get random numbers from the system: %s",
                         uv_strerror(status));
    }
    transport->self.session = seeds[0];
    transport->random.state = seeds[1];
    return true;
}

/* Keeps a write to a closed socket from killing the process. An existing handler is left in place.
 */
static void ignore_sigpipe(void)
{
    struct sigaction action;
    int status = sigaction(SIGPIPE, NULL, &action);
    assert(status == 0);
    if (action.sa_handler == SIG_DFL) {
        action.sa_handler = SIG_IGN;
        status = sigaction(SIGPIPE, &action, NULL);
        assert(status == 0);
    }
}

struct transport *transport_open(uv_loop_t *loop, const struct transport_config *config,
                                 const struct transport_events *events, struct error *error)
{
    ignore_sigpipe();
    struct transport *transport = memory_zalloc(sizeof *transport);
    transport->loop = loop;
    peers_open(transport);
    transport->events = *events;
    TAILQ_INIT(&transport->dirty);
    TAILQ_INIT(&transport->pending);
    TAILQ_INIT(&transport->handshakes);
    transport->tls = config->tls;
    transport->send_bytes = config->send_bytes != 0 ? config->send_bytes : LIMIT_PEER_SEND_BYTES;
    uv_timer_init(loop, &transport->timer);
    uv_prepare_init(loop, &transport->prepare);
    transport->timer.data = transport;
    transport->prepare.data = transport;
    transport->ref_count = 2; /* the timer and the prepare handle */
    if (!copy_identity(transport, config, error) || !check_members(config, error) ||
        !accept_begin(transport, config->listen_address, error)) {
        transport_close(transport, NULL, NULL);
        return NULL;
    }
    node_hosts_open(transport, config);
    uv_update_time(loop);
    transport_set_members(transport, config->members, config->member_count);
    return transport;
}

/* ---- sending and status ---- */

void transport_send(struct transport *transport, uint64_t peer_id,
                    const struct peer_message *message)
{
    struct peer *peer = transport_find_peer(transport, peer_id);
    assert(!transport->closing);
    if (peer == NULL || peer->state != DIAL_CONNECTED ||
        !connection_send(peer->outgoing, frame_of_message(message))) {
        transport->statistics.frames_dropped++;
    }
}

void transport_send_bulk(struct transport *transport, uint64_t peer_id,
                         const struct peer_message *message)
{
    struct peer *peer = transport_find_peer(transport, peer_id);
    assert(!transport->closing);
    assert(message->type == PEER_CHECKPOINT_ASK || message->type == PEER_CHECKPOINT_PART);
    if (peer == NULL) {
        transport->statistics.frames_dropped++;
        return;
    }
    bool is_queued = message->type == PEER_CHECKPOINT_ASK
                         ? bulk_send_request(peer, frame_of_message(message))
                         : bulk_send_part(peer, message);
    if (!is_queued) {
        transport->statistics.frames_dropped++;
    }
}

void transport_send_log_report(struct transport *transport, uint64_t peer_id,
                               const struct log_report *report)
{
    const struct peer *peer = transport_find_peer(transport, peer_id);
    if (transport_is_connected(transport, peer_id) &&
        !connection_send(peer->outgoing, frame_of_log_report(report))) {
        transport->statistics.frames_dropped++;
    }
}

bool transport_is_connected(const struct transport *transport, uint64_t peer_id)
{
    const struct peer *peer = transport_find_peer(transport, peer_id);
    return peer != NULL && peer->state == DIAL_CONNECTED;
}

bool transport_has_incoming(const struct transport *transport, uint64_t peer_id)
{
    const struct peer *peer = transport_find_peer(transport, peer_id);
    return peer != NULL && peer->incoming != NULL;
}

bool transport_has_incoming_from_host(const struct transport *transport, const char *host)
{
    for (size_t i = 0; i < transport->peer_count; i++) {
        const struct connection *incoming = transport->peers[i].incoming;
        if (incoming != NULL &&
            strcmp(address_plain(incoming->remote_host), address_plain(host)) == 0) {
            return true;
        }
    }
    return false;
}

const char *transport_client_address(const struct transport *transport, uint64_t peer_id)
{
    const struct peer *peer = transport_find_peer(transport, peer_id);
    return peer != NULL && peer->client_address[0] != '\0' ? peer->client_address : NULL;
}

uint64_t transport_incarnation(const struct transport *transport, uint64_t peer_id)
{
    const struct peer *peer = transport_find_peer(transport, peer_id);
    return peer != NULL ? peer->incarnation : 0;
}

uint32_t transport_checkpoint_window(const struct transport *transport, uint64_t peer_id)
{
    const struct peer *peer = transport_find_peer(transport, peer_id);
    return peer != nullptr ? peer->checkpoint_window : 0;
}

struct peer_page_key transport_page_key(const struct transport *transport, uint64_t peer_id)
{
    const struct peer *peer = transport_find_peer(transport, peer_id);
    return peer != NULL ? peer->page_key : (struct peer_page_key){0};
}

bool transport_replaces_predecessor(const struct transport *transport)
{
    return transport->self.replaces_predecessor;
}

void transport_set_fenced(struct transport *transport, bool is_fenced)
{
    transport->self.is_fenced = is_fenced;
}

void transport_set_suspended(struct transport *transport, bool is_suspended)
{
    transport->is_suspended = is_suspended;
}

uint64_t transport_learn_predecessor(struct transport *transport)
{
    /* The predecessor is the cluster from which this node's cluster was recovered. If this node
     * does not know the predecessor's id, take it from the first peer that has reported one. */
    for (size_t i = 0; i < transport->peer_count && transport->self.predecessor_id == 0; i++) {
        transport->self.predecessor_id = transport->peers[i].predecessor_id;
    }
    return transport->self.predecessor_id;
}

uint16_t transport_port(const struct transport *transport)
{
    return transport->port;
}

void transport_statistics_get(const struct transport *transport,
                              struct transport_statistics *statistics)
{
    *statistics = transport->statistics;
}

/* ---- closing ---- */

void transport_ref(struct transport *transport)
{
    transport->ref_count++;
}

void transport_unref(struct transport *transport)
{
    assert(transport->ref_count > 0);
    if (--transport->ref_count == 0) {
        assert(transport->closing);
        void (*closed)(void *context) = transport->closed;
        void *context = transport->closed_context;
        free(transport->peers);
        node_hosts_free(&transport->node_hosts);
        buffer_free(&transport->plaintext);
        free(transport);
        if (closed != NULL) {
            closed(context);
        }
    }
}

void transport_on_handle_closed(uv_handle_t *handle)
{
    transport_unref(handle->data);
}

void transport_close(struct transport *transport, void (*closed)(void *context), void *context)
{
    assert(!transport->closing);
    transport->closing = true;
    transport->closed = closed;
    transport->closed_context = context;
    for (size_t i = 0; i < transport->peer_count; i++) {
        dial_close(&transport->peers[i]);
        bulk_close(&transport->peers[i]);
    }
    accept_close(transport);
    uv_close((uv_handle_t *)&transport->timer, transport_on_handle_closed);
    uv_close((uv_handle_t *)&transport->prepare, transport_on_handle_closed);
}
