/*
 * broker_protocol.h - the function table that each broker protocol implements. Each member
 * corresponds to the function of the same name in broker.h.
 */
#ifndef GATEWAY_QUEUE_BROKER_PROTOCOL_H
#define GATEWAY_QUEUE_BROKER_PROTOCOL_H

#include <stdlib.h>

#include "broker.h"

struct broker_protocol {
    const char *scheme; /* URL scheme, without the "s" for TLS */
    /* True if the broker revokes a delivery that stays unacknowledged for too long. */
    bool expires_deliveries;
    bool (*parse)(struct broker_address *address, const char *url, struct error *error);
    struct broker *(*open)(const struct broker_address *address,
                           const struct broker_topology *topology, struct error *error);
    bool (*queue_was_idle)(const struct broker *broker);
    bool (*has_published)(struct broker *broker, const struct broker_topology *topology,
                          bool *has_published, struct error *error);
    /* Creates the marker that has_published looks for. NULL if the published messages themselves
     * serve as the marker. */
    bool (*mark_published)(struct broker *broker, const struct broker_topology *topology,
                           struct error *error);
    void (*close)(struct broker *broker);
    enum broker_outcome (*receive)(struct broker *broker, int timeout_ms,
                                   struct broker_message **out, struct error *error);
    bool (*publish)(struct broker *broker, const struct broker_outgoing_message *post,
                    struct error *error);
    bool (*dead_letter)(struct broker *broker, const struct broker_message *message,
                        const char *queue, const char *why, struct error *error);
    enum broker_outcome (*confirm)(struct broker *broker, int timeout_ms, struct error *error);
    bool (*acknowledge)(struct broker *broker, uint64_t number, struct error *error);
    /* NULL if acknowledgements are always cumulative. */
    bool (*acknowledge_one)(struct broker *broker, uint64_t number, struct error *error);
    bool (*keep_alive)(struct broker *broker, struct error *error);
};

/* The first member of each protocol's connection struct. */
struct broker {
    const struct broker_protocol *protocol;
};

/* Headers added to a dead-lettered message: the reason, and the original routing key or topic. */
#define DEAD_LETTER_REASON "x-holdfast-reason"
#define DEAD_LETTER_KEY    "x-holdfast-routing-key"

/* The error message if the broker lets the gateway read none of the shop's topics. %s is the name
 * of one of those topics. */
#define ALL_TOPICS_DENIED                                                                          \
    "the broker denies access to topic %s, and there is no other event topic to read. Grant the "  \
    "gateway's user read access, or check --events-from"

extern const struct broker_protocol amqp_protocol;
extern const struct broker_protocol kafka_protocol;
extern const struct broker_protocol rocketmq_protocol;

/* Frees the fields that all protocols share. For a protocol's broker_message.free. */
static inline void broker_message_free_fields(struct broker_message *message)
{
    buffer_free(&message->body);
    buffer_free(&message->position);
    free(message->key);
    free(message->type);
    free(message->id);
    free(message->sender);
    free(message->fallback_id);
    free(message->fallback_sender);
}

#endif
