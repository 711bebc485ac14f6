/*
 * rocketmq_message.h - decodes RocketMQ's stored message format, and encodes batches of outgoing
 * messages.
 */
#ifndef GATEWAY_QUEUE_ROCKETMQ_MESSAGE_H
#define GATEWAY_QUEUE_ROCKETMQ_MESSAGE_H

#include "queue/broker.h"

struct rocketmq_stored {
    int64_t offset;
    uint64_t stored_at_ms; /* Unix time, by the broker's clock */
    struct bytes topic;
    struct buffer body;      /* the caller frees it */
    struct bytes properties; /* name \1 value \2 name \1 value ... */
};

/* Decodes the next message in *rest, and advances *rest past it. Returns false if the message is
 * malformed. */
[[nodiscard]] bool rocketmq_message_decode(struct bytes *rest, struct rocketmq_stored *stored,
                                           struct error *error);

/* Returns the value of a property, or empty bytes if there is no such property. */
struct bytes rocketmq_property(struct bytes properties, const char *name);

/* Appends a property. The separator bytes \1 and \2 are removed from the value. */
void rocketmq_property_add(struct buffer *properties, const char *name, struct bytes value);

/* Appends a message to a batch. */
void rocketmq_message_add(struct buffer *batch, struct bytes body, struct bytes properties);

#endif
