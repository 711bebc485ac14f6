/*
 * amqp.c - implements broker.h for RabbitMQ (AMQP 0-9-1), using librabbitmq.
 *
 * Consuming and publishing share a single channel, which the broker processes in order. This keeps
 * a dropped connection from publishing after another consumer has taken over. The broker redelivers
 * the connection's messages to another consumer only when the channel has closed, and a closed
 * channel cannot publish.
 *
 * handle_next_frame handles every incoming frame, no matter which operation is waiting. It queues
 * deliveries, counts publisher confirms, and treats any other unsolicited frame as a lost
 * connection.
 */
#include <assert.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <time.h>

#include "amqp_address.h"
#include "amqp_declare.h"
#include "amqp_library.h"
#include "amqp_reply.h"
#include "amqp_socket.h"
#include "base/limits.h"
#include "broker_protocol.h"

#define CHANNEL                 1
#define SHORT_TEXT_BYTES        255         /* AMQP's maximum length for names and routing keys */
#define DEFAULT_EVENTS_EXCHANGE "amq.topic" /* exists on every RabbitMQ broker */

/* A received message, with the properties that must be preserved if it is dead-lettered. */
struct amqp_message {
    struct broker_message message;
    char *content_type;
    char *message_id; /* message.id and message.type may instead come from headers of any length */
    char *type;
    amqp_pool_t pool;
    amqp_table_t headers;
};

struct amqp {
    struct broker broker;
    amqp_connection_state_t connection;
    bool is_connected;
    bool was_idle;       /* the result for broker_queue_was_idle */
    time_t heartbeat_at; /* time of the last heartbeat, on the monotonic clock */
    /* Deliveries that have arrived but that broker_receive has not returned yet */
    struct broker_message *first;
    struct broker_message *last;
    /* One byte for each message published since the last successful broker_confirm. The byte is 1
     * until the broker confirms that message. */
    struct buffer unconfirmed;
    uint64_t confirmed_before; /* delivery tag of the last message before `unconfirmed` */
    size_t unconfirmed_count;
};

/* ---- strings ---- */

static amqp_bytes_t text(const char *string)
{
    return amqp_cstring_bytes(string);
}

static amqp_bytes_t short_text(const char *string)
{
    struct bytes bytes = bytes_of_string(string);
    amqp_bytes_t truncated = text(string);
    truncated.len = (size_t)bytes_shown_len(bytes, SHORT_TEXT_BYTES);
    return truncated;
}

static char *copy_text(amqp_bytes_t bytes)
{
    char *copy = memory_alloc(bytes.len + 1);
    if (bytes.len > 0) {
        memcpy(copy, bytes.bytes, bytes.len);
    }
    copy[bytes.len] = '\0';
    return copy;
}

/* ---- receiving ---- */

static void free_message(struct broker_message *message)
{
    struct amqp_message *amqp_message = (struct amqp_message *)message;
    broker_message_free_fields(message);
    free(amqp_message->content_type);
    free(amqp_message->message_id);
    free(amqp_message->type);
    empty_amqp_pool(&amqp_message->pool);
    free(amqp_message);
}

/* Reads the next frame of a message. Fails unless the frame has the given type, because no other
 * frames may be interleaved. */
static bool read_content_frame(struct amqp *broker, uint8_t type, amqp_frame_t *frame,
                               struct error *error)
{
    int status = amqp_simple_wait_frame(broker->connection, frame);
    if (status != AMQP_STATUS_OK) {
        return amqp_fail(error, "incomplete message", status);
    }
    if (frame->frame_type == type) {
        return true;
    }
    if (frame->frame_type == AMQP_FRAME_METHOD) {
        return amqp_fail_closed(error, "incomplete message", &frame->payload.method);
    }
    return error_set(error, "incomplete message: received frame type %d, expected %d",
                     frame->frame_type, type);
}

/* Returns the text of the first header that has one of the two names, or an empty text. */
static amqp_bytes_t find_header(const amqp_basic_properties_t *properties, const char *name,
                                const char *other_name)
{
    bool has_headers = (properties->_flags & AMQP_BASIC_HEADERS_FLAG) != 0;
    for (int i = 0; has_headers && i < properties->headers.num_entries; i++) {
        const amqp_table_entry_t *entry = &properties->headers.entries[i];
        const struct bytes key = bytes_of(entry->key.bytes, entry->key.len);
        bool is_text =
            entry->value.kind == AMQP_FIELD_KIND_UTF8 || entry->value.kind == AMQP_FIELD_KIND_BYTES;
        if (is_text && (bytes_equal(key, bytes_of_string(name)) ||
                        bytes_equal(key, bytes_of_string(other_name)))) {
            return entry->value.value.bytes;
        }
    }
    return (amqp_bytes_t){0, NULL};
}

static void copy_properties(struct amqp_message *amqp_message,
                            const amqp_basic_properties_t *properties)
{
    const amqp_flags_t flags = properties->_flags;
    const amqp_bytes_t none = {0, NULL};
    /* The event's id comes first, because a library may give each attempt a new message id. */
    amqp_bytes_t id = find_header(properties, "cloudEvents_id", "cloudEvents:id");
    if (id.len == 0 && (flags & AMQP_BASIC_MESSAGE_ID_FLAG) != 0) {
        id = properties->message_id;
    }
    amqp_message->message.id = copy_text(id);
    amqp_message->message.type =
        copy_text((flags & AMQP_BASIC_TYPE_FLAG) != 0
                      ? properties->type
                      : find_header(properties, "cloudEvents_type", "cloudEvents:type"));
    amqp_message->message.sender =
        copy_text(find_header(properties, "cloudEvents_source", "cloudEvents:source"));
    amqp_message->message.fallback_id = copy_text(find_header(properties, "ce-id", "ce_id"));
    amqp_message->message.fallback_sender =
        copy_text(find_header(properties, "ce-source", "ce_source"));
    amqp_message->message_id =
        copy_text((flags & AMQP_BASIC_MESSAGE_ID_FLAG) != 0 ? properties->message_id : none);
    amqp_message->type = copy_text((flags & AMQP_BASIC_TYPE_FLAG) != 0 ? properties->type : none);
    amqp_message->content_type =
        copy_text((flags & AMQP_BASIC_CONTENT_TYPE_FLAG) != 0 ? properties->content_type : none);
    if ((flags & AMQP_BASIC_HEADERS_FLAG) != 0 &&
        amqp_table_clone(&properties->headers, &amqp_message->headers, &amqp_message->pool) !=
            AMQP_STATUS_OK) {
        amqp_message->headers.num_entries = 0;
    }
}

/* Reads the header and body frames that follow basic.deliver. Takes ownership of `key`. Returns
 * NULL if the connection is lost. */
static struct broker_message *read_content(struct amqp *broker, uint64_t number, char *key,
                                           struct error *error)
{
    struct amqp_message *amqp_message = memory_zalloc(sizeof *amqp_message);
    struct broker_message *message = &amqp_message->message;
    amqp_frame_t frame;
    init_amqp_pool(&amqp_message->pool, 1024);
    message->free = free_message;
    message->number = number;
    message->key = key;
    bool ok = read_content_frame(broker, AMQP_FRAME_HEADER, &frame, error);
    uint64_t size = ok ? frame.payload.properties.body_size : 0;
    if (ok) {
        copy_properties(amqp_message, frame.payload.properties.decoded);
    }
    while (ok && message->body.len < size) {
        ok = read_content_frame(broker, AMQP_FRAME_BODY, &frame, error);
        if (ok) {
            buffer_append(&message->body, frame.payload.body_fragment.bytes,
                          frame.payload.body_fragment.len);
        }
    }
    if (!ok) {
        free_message(message);
        return NULL;
    }
    return message;
}

static bool handle_delivery(struct amqp *broker, const amqp_basic_deliver_t *delivery,
                            struct error *error)
{
    struct broker_message *message =
        read_content(broker, delivery->delivery_tag, copy_text(delivery->routing_key), error);
    if (message == NULL) {
        return false;
    }
    message->is_first_delivery = !delivery->redelivered;
    if (broker->first == NULL) {
        broker->first = message;
    } else {
        broker->last->next = message;
    }
    broker->last = message;
    return true;
}

/* Marks the message with this delivery tag as confirmed. If `multiple` is set, also marks all
 * earlier messages. */
static void handle_confirm(struct amqp *broker, const amqp_basic_ack_t *ack)
{
    uint8_t *is_pending = broker->unconfirmed.data;
    /* The broker numbers published messages consecutively. The confirmed message is therefore
     * unconfirmed[end - 1]. */
    uint64_t end = ack->delivery_tag - broker->confirmed_before;
    if (ack->delivery_tag <= broker->confirmed_before || end > broker->unconfirmed.len) {
        return;
    }
    for (uint64_t at = ack->multiple ? 0 : end - 1; at < end; at++) {
        if (is_pending[at] != 0) {
            broker->unconfirmed_count--;
            is_pending[at] = 0;
        }
    }
}

/* Reports a returned message. Only messages sent directly to a queue are published as mandatory, so
 * a return means that the queue is gone. */
static bool fail_returned(const amqp_basic_return_t *returned, struct error *error)
{
    return error_set(error, "queue %.*s no longer exists", (int)returned->routing_key.len,
                     (const char *)returned->routing_key.bytes);
}

/* Waits for one frame from the broker and handles it. */
static enum broker_outcome handle_next_frame(struct amqp *broker, int timeout_ms,
                                             struct error *error)
{
    const struct timeval wait = {timeout_ms / 1000, timeout_ms % 1000 * 1000L};
    amqp_frame_t frame;
    amqp_maybe_release_buffers(broker->connection);
    int status = amqp_simple_wait_frame_noblock(broker->connection, &frame, &wait);
    if (status == AMQP_STATUS_TIMEOUT) {
        return BROKER_TIMED_OUT;
    }
    bool ok = status == AMQP_STATUS_OK || amqp_fail(error, "connection lost", status);
    const amqp_method_t *method = &frame.payload.method;
    if (ok && frame.frame_type != AMQP_FRAME_METHOD) {
        ok = error_set(error, "unexpected frame type %d", frame.frame_type);
    } else if (ok) {
        switch (method->id) {
        case AMQP_BASIC_DELIVER_METHOD:
            ok = handle_delivery(broker, method->decoded, error);
            break;
        case AMQP_BASIC_ACK_METHOD:
            handle_confirm(broker, method->decoded);
            break;
        case AMQP_BASIC_NACK_METHOD:
            ok = error_set(error, "a queue rejected a message. Usually a subscriber's queue is "
                                  "full and has x-overflow=reject-publish: drain, unbind or delete "
                                  "it. Otherwise check the broker's log");
            break;
        case AMQP_BASIC_RETURN_METHOD:
            ok = fail_returned(method->decoded, error);
            break;
        case AMQP_BASIC_CANCEL_METHOD:
            ok = error_set(
                error,
                "the broker cancelled the subscription because a queue was deleted or moved");
            break;
        default:
            ok = amqp_fail_closed(error, "connection lost", method);
        }
    }
    return ok ? BROKER_DONE : BROKER_LOST;
}

static enum broker_outcome receive(struct broker *connection, int timeout_ms,
                                   struct broker_message **out, struct error *error)
{
    struct amqp *broker = (struct amqp *)connection;
    enum broker_outcome outcome = BROKER_DONE;
    while (broker->first == NULL && outcome == BROKER_DONE) {
        outcome = handle_next_frame(broker, timeout_ms, error);
    }
    if (broker->first != NULL) {
        *out = broker->first;
        broker->first = broker->first->next;
        (*out)->next = NULL;
        return BROKER_DONE;
    }
    return outcome;
}

/* ---- publishing ---- */

static bool publish(struct amqp *broker, const struct broker_outgoing_message *outgoing,
                    amqp_basic_properties_t *properties, struct error *error)
{
    properties->_flags |= AMQP_BASIC_DELIVERY_MODE_FLAG;
    properties->delivery_mode = AMQP_DELIVERY_PERSISTENT;
    /* The exchange "" sends the message directly to the queue named by the key. With the mandatory
     * flag, the broker returns the message if that queue is missing. */
    bool is_mandatory = *outgoing->exchange == '\0';
    amqp_bytes_t body = {outgoing->body.len, (void *)(uintptr_t)outgoing->body.data};
    int status =
        amqp_basic_publish(broker->connection, CHANNEL, text(outgoing->exchange),
                           short_text(outgoing->key), is_mandatory, false, properties, body);
    buffer_append(&broker->unconfirmed, "\1", 1);
    broker->unconfirmed_count++;
    return status == AMQP_STATUS_OK || amqp_fail(error, "cannot publish a message", status);
}

static bool publish_outgoing(struct broker *connection,
                             const struct broker_outgoing_message *outgoing, struct error *error)
{
    struct amqp *broker = (struct amqp *)connection;
    amqp_basic_properties_t properties = {
        ._flags = AMQP_BASIC_CONTENT_TYPE_FLAG | AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_TYPE_FLAG,
        .content_type = text(outgoing->content_type),
        .message_id = short_text(outgoing->id),
        .type = short_text(outgoing->type),
    };
    return publish(broker, outgoing, &properties, error);
}

static amqp_table_entry_t header(const char *name, const char *value)
{
    return (amqp_table_entry_t){
        .key = text(name), .value = {.kind = AMQP_FIELD_KIND_UTF8, .value.bytes = text(value)}};
}

static bool is_header(const amqp_table_entry_t *entry, const char *name)
{
    return bytes_equal(bytes_of(entry->key.bytes, entry->key.len), bytes_of_string(name));
}

/* Returns true if the properties fit in a single header frame, which has 20 bytes of overhead. */
static bool fits_frame(amqp_basic_properties_t *properties)
{
    amqp_bytes_t scratch = amqp_bytes_malloc(AMQP_DEFAULT_FRAME_SIZE - 20);
    bool fits = amqp_encode_properties(AMQP_BASIC_CLASS, properties, scratch) >= 0;
    amqp_bytes_free(scratch);
    return fits;
}

/* Dead-letters a message. Its original headers are kept, unless they would not fit in a frame
 * together with the reason. */
static bool dead_letter(struct broker *connection, const struct broker_message *message,
                        const char *queue, const char *why, struct error *error)
{
    struct amqp *broker = (struct amqp *)connection;
    const struct amqp_message *amqp_message = (const struct amqp_message *)message;
    const struct broker_outgoing_message outgoing = {
        .exchange = "", .key = queue, .body = buffer_bytes(&message->body)};
    /* Space for the original headers and the two that are added. */
    amqp_table_entry_t *entries =
        memory_alloc(((size_t)amqp_message->headers.num_entries + 2) * sizeof *entries);
    int count = 0;
    entries[count++] = header(DEAD_LETTER_REASON, why);
    entries[count++] = header(DEAD_LETTER_KEY, message->key);
    const int added_count = count;
    for (int i = 0; i < amqp_message->headers.num_entries; i++) {
        const amqp_table_entry_t *entry = &amqp_message->headers.entries[i];
        if (!is_header(entry, DEAD_LETTER_REASON) && !is_header(entry, DEAD_LETTER_KEY)) {
            entries[count++] = *entry;
        }
    }
    amqp_basic_properties_t properties = {
        ._flags = AMQP_BASIC_HEADERS_FLAG | AMQP_BASIC_CONTENT_TYPE_FLAG |
                  AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_TYPE_FLAG,
        .headers = {count, entries},
        .content_type = text(amqp_message->content_type),
        .message_id = text(amqp_message->message_id),
        .type = text(amqp_message->type),
    };
    if (!fits_frame(&properties)) {
        properties.headers.num_entries = added_count;
    }
    bool published = publish(broker, &outgoing, &properties, error);
    free(entries);
    return published;
}

static enum broker_outcome confirm(struct broker *connection, int timeout_ms, struct error *error)
{
    struct amqp *broker = (struct amqp *)connection;
    enum broker_outcome outcome = BROKER_DONE;
    while (broker->unconfirmed_count > 0 && outcome == BROKER_DONE) {
        outcome = handle_next_frame(broker, timeout_ms, error);
    }
    if (outcome == BROKER_DONE) {
        broker->confirmed_before += broker->unconfirmed.len;
        buffer_clear(&broker->unconfirmed);
    }
    return outcome;
}

static bool acknowledge(struct broker *connection, uint64_t number, struct error *error)
{
    struct amqp *broker = (struct amqp *)connection;
    int status = amqp_basic_ack(broker->connection, CHANNEL, number, true);
    return status == AMQP_STATUS_OK || amqp_fail(error, "cannot acknowledge messages", status);
}

static bool acknowledge_one(struct broker *connection, uint64_t number, struct error *error)
{
    struct amqp *broker = (struct amqp *)connection;
    int status = amqp_basic_ack(broker->connection, CHANNEL, number, false);
    return status == AMQP_STATUS_OK || amqp_fail(error, "cannot acknowledge a message", status);
}

static bool keep_alive(struct broker *connection, struct error *error)
{
    struct amqp *broker = (struct amqp *)connection;
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    if (now.tv_sec - broker->heartbeat_at < BROKER_HEARTBEAT_S / 3) {
        return true;
    }
    broker->heartbeat_at = now.tv_sec;
    const amqp_frame_t heartbeat = {.frame_type = AMQP_FRAME_HEARTBEAT, .channel = 0};
    int status = amqp_send_frame(broker->connection, &heartbeat);
    return status == AMQP_STATUS_OK || amqp_fail(error, "connection lost", status);
}

/* ---- open and close ---- */

static bool connect_to(struct amqp *broker, const struct broker_address *address,
                       struct error *error)
{
    const struct timeval timeout = {BROKER_TIMEOUT_MS / 1000, 0};
    if (!amqp_socket_connect(broker->connection, address, error)) {
        return false;
    }
    /* AMQP heartbeats detect a dead broker only while the gateway waits for a frame.
     * TCP_USER_TIMEOUT covers the rest of the time. */
    const unsigned dead_peer_timeout_ms = 2 * 1000 * BROKER_HEARTBEAT_S;
    setsockopt(amqp_get_sockfd(broker->connection), IPPROTO_TCP, TCP_USER_TIMEOUT,
               &dead_peer_timeout_ms, sizeof dead_peer_timeout_ms);
    broker->is_connected = true;
    amqp_set_rpc_timeout(broker->connection, &timeout);
    amqp_rpc_reply_t login =
        amqp_login(broker->connection, address->vhost, 0, AMQP_DEFAULT_FRAME_SIZE,
                   BROKER_HEARTBEAT_S, AMQP_SASL_METHOD_PLAIN, address->user, address->password);
    if (!amqp_check_reply(error, "the broker refused the login", login)) {
        return false;
    }
    amqp_channel_open(broker->connection, CHANNEL);
    if (!amqp_check_reply(error, "cannot open a channel", amqp_get_rpc_reply(broker->connection))) {
        return false;
    }
    amqp_confirm_select(broker->connection, CHANNEL);
    return amqp_check_reply(error, "cannot enable publisher confirms",
                            amqp_get_rpc_reply(broker->connection));
}

static bool consume(struct amqp *broker, const char *queue, struct error *error)
{
    /* The three flags are no_local, no_ack and exclusive. */
    amqp_basic_consume(broker->connection, CHANNEL, text(queue), amqp_empty_bytes, false, false,
                       false, amqp_empty_table);
    return amqp_check_last(broker->connection, "queue", queue, error);
}

static bool declare_gateway_resources(struct amqp *broker, const struct broker_topology *topology,
                                      struct error *error)
{
    amqp_connection_state_t connection = broker->connection;
    bool is_idle;
    return amqp_declare_begin(connection, error) &&
           (topology->exchange == NULL ||
            amqp_ensure_exchange(connection, topology->exchange, error)) &&
           (topology->publish_queue == NULL ||
            amqp_ensure_queue(connection, topology->publish_queue, false, &is_idle, error)) &&
           (topology->queue == NULL ||
            amqp_ensure_queue(connection, topology->queue, true, &broker->was_idle, error));
}

static bool declare_and_consume(struct amqp *broker, const struct broker_topology *topology,
                                struct error *error)
{
    bool ok = declare_gateway_resources(broker, topology, error);
    for (size_t i = 0; ok && i < topology->binding_count; i++) {
        const struct broker_binding *binding = &topology->bindings[i];
        const char *exchange =
            binding->exchange != NULL ? binding->exchange : DEFAULT_EVENTS_EXCHANGE;
        amqp_queue_bind(broker->connection, CHANNEL, text(topology->queue), text(exchange),
                        text(binding->key), amqp_empty_table);
        ok = amqp_check_last(broker->connection, "exchange", exchange, error);
    }
    if (ok && topology->prefetch > 0) {
        amqp_basic_qos(broker->connection, CHANNEL, 0, topology->prefetch, false);
        ok = amqp_check_last(broker->connection, "channel", "1", error);
    }
    ok = ok && (topology->queue == NULL || consume(broker, topology->queue, error));
    for (size_t i = 0; ok && i < topology->queue_count; i++) {
        ok = consume(broker, topology->queues[i], error);
    }
    return ok;
}

static void close_amqp(struct broker *connection)
{
    struct amqp *broker = (struct amqp *)connection;
    if (broker->is_connected) {
        amqp_connection_close(broker->connection, AMQP_REPLY_SUCCESS);
    }
    amqp_destroy_connection(broker->connection);
    while (broker->first != NULL) {
        struct broker_message *message = broker->first;
        broker->first = message->next;
        free_message(message);
    }
    buffer_free(&broker->unconfirmed);
    free(broker);
}

static struct broker *open_amqp(const struct broker_address *address,
                                const struct broker_topology *topology, struct error *error)
{
    struct amqp *broker = memory_zalloc(sizeof *broker);
    broker->broker.protocol = &amqp_protocol;
    broker->connection = amqp_new_connection();
    assert(broker->connection != NULL);
    if (connect_to(broker, address, error) && declare_and_consume(broker, topology, error)) {
        return &broker->broker;
    }
    close_amqp(&broker->broker);
    return NULL;
}

static bool queue_was_idle(const struct broker *connection)
{
    const struct amqp *broker = (const struct amqp *)connection;
    return broker->was_idle;
}

/* Looks for the marker that shows that a gateway has published before (see broker_has_published).
 * RabbitMQ keeps no record of published messages, so the marker is an exchange without bindings.
 * The exchange is named after the queue, so that the same permissions cover both. */
static bool has_published(struct broker *connection, const struct broker_topology *topology,
                          bool *found, struct error *error)
{
    return amqp_find_exchange(((struct amqp *)connection)->connection, topology->queue, found,
                              error);
}

static bool mark_published(struct broker *connection, const struct broker_topology *topology,
                           struct error *error)
{
    return amqp_ensure_exchange(((struct amqp *)connection)->connection, topology->queue, error);
}

const struct broker_protocol amqp_protocol = {
    .scheme = "amqp",
    .expires_deliveries = true,
    .parse = amqp_address_parse,
    .open = open_amqp,
    .queue_was_idle = queue_was_idle,
    .has_published = has_published,
    .mark_published = mark_published,
    .close = close_amqp,
    .receive = receive,
    .publish = publish_outgoing,
    .dead_letter = dead_letter,
    .confirm = confirm,
    .acknowledge = acknowledge,
    .acknowledge_one = acknowledge_one,
    .keep_alive = keep_alive,
};
