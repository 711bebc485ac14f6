/*
 * rocketmq_message.h - messages as RocketMQ stores them, and as it takes several at once.
 */
#ifndef GATEWAY_QUEUE_ROCKETMQ_MESSAGE_H
#define GATEWAY_QUEUE_ROCKETMQ_MESSAGE_H

#include "queue/broker.h"

struct rocketmq_stored {
    int64_t offset;
    struct bytes topic;
    struct buffer body;      /* for the caller to free */
    struct bytes properties; /* name \1 value \2 name \1 value ... */
};

/* Takes the next one from `rest`. False: the broker has sent nonsense. */
bool rocketmq_message_take(struct bytes *rest, struct rocketmq_stored *stored, struct error *error);

/* Empty: there is none. */
struct bytes rocketmq_property(struct bytes properties, const char *name);

/* What a name or value must not have is left out of it. */
void rocketmq_property_add(struct buffer *properties, const char *name, struct bytes value);

/* To the end of a batch. */
void rocketmq_message_add(struct buffer *batch, struct bytes body, struct bytes properties);

#endif
