/*
 * rocketmq_publish.c - publishes messages to RocketMQ, with at most one batch in flight per queue.
 */
#include <stdlib.h>

#include "base/hash.h"
#include "base/limits.h"
#include "rocketmq_parts.h"

#define BATCH_BYTES      (1u << 20)
#define DEAD_LETTER_FROM "x-holdfast-from"
/* Size limits for a dead-lettered message, which leave space for the data that the broker adds. A
 * longer body is truncated, and larger properties are dropped. */
#define DEAD_LETTER_BYTES          900000
#define DEAD_LETTER_PROPERTY_BYTES 28000

static bool send_batch(struct rocketmq *mq, struct send_queue *send_queue, struct error *error)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    /* The protocol abbreviates the field names: a = producer group, b = topic, c = default topic
     * (RocketMQ's template TBW102), d = default queue count, e = queue id, f = system flags, g =
     * creation time, h = flag, i = properties, j = redelivery count, k = unit mode, m = batch. */
    json_t *fields = json_pack("{s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s}", "a",
                               "holdfast", "b", mq->topics[send_queue->topic].name, "c", "TBW102",
                               "d", "4", "e", rocketmq_format_number(send_queue->queue), "f", "0",
                               "g", rocketmq_format_number(now.tv_sec * 1000), "h", "0", "i", "",
                               "j", "0", "k", "false", "m", "true");
    bool is_sent =
        rocketmq_link_send(mq->servers[send_queue->server].data_link, ROCKETMQ_SEND_BATCH, fields,
                           buffer_bytes(&send_queue->batch), &send_queue->sent, error);
    send_queue->in_flight = send_queue->waiting;
    send_queue->waiting = 0;
    buffer_clear(&send_queue->batch);
    return is_sent;
}

bool rocketmq_handle_send_response(struct rocketmq *mq, size_t server,
                                   const struct rocketmq_frame *frame, struct error *error)
{
    for (size_t i = 0; i < mq->send_queue_count; i++) {
        struct send_queue *send_queue = &mq->send_queues[i];
        if (send_queue->server == server && send_queue->in_flight > 0 &&
            send_queue->sent == frame->number) {
            send_queue->in_flight = 0;
            /* NO_REPLICA means that the broker has stored the messages, but has no replica. */
            return frame->code == ROCKETMQ_DONE || frame->code == ROCKETMQ_NO_REPLICA ||
                   error_set(error, "RocketMQ could not store messages in topic %s: %s",
                             mq->topics[send_queue->topic].name, frame->remark);
        }
    }
    return true;
}

enum broker_outcome rocketmq_confirm(struct broker *broker, int timeout_ms, struct error *error)
{
    struct rocketmq *mq = (struct rocketmq *)broker;
    size_t unconfirmed = 0;
    /* The first pass sends the waiting batches and polls for responses. The second sends the
     * batches that those responses have unblocked, and counts what is still unconfirmed. */
    for (int pass = 0; pass < 2; pass++) {
        unconfirmed = 0;
        for (size_t i = 0; i < mq->send_queue_count; i++) {
            struct send_queue *send_queue = &mq->send_queues[i];
            if (send_queue->in_flight == 0 && send_queue->waiting > 0 &&
                !send_batch(mq, send_queue, error)) {
                return BROKER_LOST;
            }
            unconfirmed += send_queue->in_flight;
        }
        if (unconfirmed > 0 && pass == 0 && !rocketmq_poll(mq, timeout_ms, error)) {
            return BROKER_LOST;
        }
    }
    return unconfirmed == 0 ? BROKER_DONE : BROKER_TIMED_OUT;
}

bool rocketmq_confirm_all(struct broker *broker, struct error *error)
{
    enum broker_outcome outcome = BROKER_TIMED_OUT;
    const time_t end = rocketmq_now_s() + BROKER_TIMEOUT_MS / 1000;
    while (outcome == BROKER_TIMED_OUT) {
        outcome = rocketmq_confirm(broker, BROKER_POLL_MS, error);
        if (outcome == BROKER_TIMED_OUT && rocketmq_now_s() > end) {
            return error_set(error, "timed out waiting for RocketMQ to acknowledge messages");
        }
    }
    return outcome == BROKER_DONE;
}

/* Picks one of the topic's queues by the hash of `subject`, so that messages with the same subject
 * stay in order. Returns NULL if the topic has no queue. The queues of a topic are adjacent in
 * mq->send_queues. */
static struct send_queue *choose_send_queue(const struct rocketmq *mq, const char *topic,
                                            const char *subject)
{
    size_t first = 0;
    while (first < mq->send_queue_count &&
           strcmp(mq->topics[mq->send_queues[first].topic].key, topic) != 0) {
        first++;
    }
    size_t end = first;
    while (end < mq->send_queue_count &&
           mq->send_queues[end].topic == mq->send_queues[first].topic) {
        end++;
    }
    if (first == end) {
        return NULL;
    }
    uint64_t hash = hash128_of(bytes_of_string(subject)).low;
    return &mq->send_queues[first + hash % (end - first)];
}

bool rocketmq_add_to_batch(struct rocketmq *mq, struct send_queue *send_queue, struct bytes body,
                           struct bytes properties, struct error *error)
{
    if (send_queue->batch.len + body.len > BATCH_BYTES &&
        !rocketmq_confirm_all(&mq->broker, error)) {
        return false;
    }
    rocketmq_message_add(&send_queue->batch, body, properties);
    send_queue->waiting++;
    return true;
}

static bool enqueue_for_topic(struct rocketmq *mq, const char *topic, const char *subject,
                              struct bytes body, struct bytes properties, struct error *error)
{
    struct send_queue *send_queue = choose_send_queue(mq, topic, subject);
    return send_queue != NULL ? rocketmq_add_to_batch(mq, send_queue, body, properties, error)
                              : error_set(error, "topic %s does not exist", topic);
}

char *rocketmq_stream_key(const char *exchange, const char *stream)
{
    struct buffer name = {0};
    buffer_printf(&name, "%s.%s", exchange, stream);
    buffer_append(&name, "", 1);
    return (char *)name.data;
}

bool rocketmq_publish(struct broker *broker, const struct broker_outgoing_message *post,
                      struct error *error)
{
    struct rocketmq *mq = (struct rocketmq *)broker;
    /* An empty exchange addresses the queue named by `key`. Such a message must not overtake
     * earlier messages, so those are confirmed first. */
    bool is_to_queue = *post->exchange == '\0';
    if (is_to_queue && !rocketmq_confirm_all(broker, error)) {
        return false;
    }
    char *topic =
        is_to_queue ? memory_strdup(post->key) : rocketmq_stream_key(post->exchange, post->stream);
    const char *subject = is_to_queue ? post->key : post->subject;
    struct buffer properties = {0};
    rocketmq_property_add(&properties, "TAGS", bytes_of_string(post->type));
    rocketmq_property_add(&properties, "KEYS", bytes_of_string(subject));
    rocketmq_property_add(&properties, "id", bytes_of_string(post->id));
    bool ok = enqueue_for_topic(mq, topic, subject, post->body, buffer_bytes(&properties), error);
    buffer_free(&properties);
    free(topic);
    return ok;
}

/* Dead-letters a message, with its body truncated to DEAD_LETTER_BYTES. The gateway's properties
 * are appended after the original ones, because the last property of a given name wins. The
 * original properties include some that a broker has set. Copying those is harmless, because the
 * broker overwrites them. */
bool rocketmq_dead_letter(struct broker *broker, const struct broker_message *message,
                          const char *queue, const char *why, struct error *error)
{
    const struct rocketmq_message *rocketmq_message = (const struct rocketmq_message *)message;
    const struct bytes original_properties = buffer_bytes(&rocketmq_message->properties);
    struct bytes body = buffer_bytes(&message->body);
    struct buffer properties = {0};
    if (original_properties.len > 0 && original_properties.len <= DEAD_LETTER_PROPERTY_BYTES) {
        buffer_append_bytes(&properties, original_properties);
        /* The last property may lack its terminator, the byte \2. */
        if (original_properties.data[original_properties.len - 1] != '\2') {
            buffer_append(&properties, "\2", 1);
        }
    }
    rocketmq_property_add(&properties, DEAD_LETTER_REASON, bytes_of_string(why));
    rocketmq_property_add(&properties, DEAD_LETTER_KEY, bytes_of_string(message->key));
    rocketmq_property_add(&properties, DEAD_LETTER_FROM, buffer_bytes(&message->position));
    if (body.len > DEAD_LETTER_BYTES) {
        body.len = DEAD_LETTER_BYTES;
    }
    bool ok = enqueue_for_topic((struct rocketmq *)broker, queue, message->key, body,
                                buffer_bytes(&properties), error);
    buffer_free(&properties);
    return ok;
}
