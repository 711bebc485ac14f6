/* kafka_producer.c - see kafka_producer.h. */
#include "kafka_producer.h"

#include <uv.h>

#include "base/limits.h"
#include "kafka_topics.h"

/* Size limits for a dead-lettered message, chosen so that every broker accepts it. A longer body is
 * truncated, and larger headers are dropped. */
#define DEAD_LETTER_BYTES        900000
#define DEAD_LETTER_HEADER_BYTES 50000
#define DEAD_LETTER_FROM         "x-holdfast-from"

void kafka_on_delivery_report(rd_kafka_t *, const rd_kafka_message_t *message, void *opaque)
{
    struct kafka *kafka = opaque;
    kafka->unconfirmed--;
    kafka->wait_started_ms = 0;
    if (message->err != 0) {
        kafka_mark_lost(kafka, "Kafka could not store a message", rd_kafka_err2str(message->err));
    }
}

enum broker_outcome kafka_confirm(struct broker *broker, int timeout_ms, struct error *error)
{
    struct kafka *kafka = (struct kafka *)broker;
    if (kafka->unconfirmed > 0 && !kafka->is_lost) {
        uint64_t now_ms = uv_hrtime() / 1000000;
        if (kafka->wait_started_ms == 0) {
            kafka->wait_started_ms = now_ms;
        }
        rd_kafka_flush(kafka->producer, timeout_ms);
        /* A delivery report during the flush resets wait_started_ms to 0. */
        if (kafka->wait_started_ms != 0 && now_ms - kafka->wait_started_ms > BROKER_TIMEOUT_MS) {
            kafka_mark_lost(
                kafka, "timed out waiting for Kafka to acknowledge messages",
                "check that the gateway's topics have leaders and enough in-sync replicas");
        }
    }
    if (kafka->is_lost) {
        kafka_fail_lost(kafka, error);
        return BROKER_LOST;
    }
    return kafka->unconfirmed == 0 ? BROKER_DONE : BROKER_TIMED_OUT;
}

/* Waits until all published messages are confirmed. The loop terminates, because the connection
 * counts as lost after BROKER_TIMEOUT_MS without a delivery report. */
static bool confirm_all(struct broker *broker, struct error *error)
{
    enum broker_outcome outcome;
    do {
        outcome = kafka_confirm(broker, BROKER_POLL_MS, error);
    } while (outcome == BROKER_TIMED_OUT);
    return outcome == BROKER_DONE;
}

/* Queues a message in the producer. Takes ownership of `headers`. */
static bool produce(struct kafka *kafka, const char *topic, struct bytes key, struct bytes body,
                    rd_kafka_headers_t *headers, struct error *error)
{
    rd_kafka_resp_err_t status = rd_kafka_producev(
        kafka->producer, RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_KEY(key.data, key.len),
        RD_KAFKA_V_VALUE((void *)(uintptr_t)body.data, body.len), RD_KAFKA_V_HEADERS(headers),
        RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END);
    if (status != 0) {
        rd_kafka_headers_destroy(headers);
        return error_set(error, "cannot publish a message: %s", rd_kafka_err2str(status));
    }
    kafka->unconfirmed++;
    return true;
}

static void add_header(rd_kafka_headers_t *headers, const char *name, const char *value)
{
    rd_kafka_header_add(headers, name, -1, value, -1);
}

bool kafka_publish(struct broker *broker, const struct broker_outgoing_message *outgoing,
                   struct error *error)
{
    struct kafka *kafka = (struct kafka *)broker;
    bool is_to_queue = *outgoing->exchange == '\0';
    if (is_to_queue && !confirm_all(broker, error)) {
        return false;
    }
    const char *topic = outgoing->key;
    const char *subject = outgoing->key;
    if (!is_to_queue) {
        kafka_stream_name(&kafka->name, outgoing->exchange, outgoing->stream);
        topic = (const char *)kafka->name.data;
        subject = outgoing->subject;
    }
    rd_kafka_headers_t *headers = rd_kafka_headers_new(3);
    add_header(headers, "type", outgoing->type);
    add_header(headers, "id", outgoing->id);
    add_header(headers, "content-type", outgoing->content_type);
    return produce(kafka, topic, bytes_of_string(subject), outgoing->body, headers, error);
}

static size_t headers_size(const rd_kafka_headers_t *headers)
{
    const char *name;
    const void *value;
    size_t len;
    size_t sum = 0;
    for (size_t i = 0; rd_kafka_header_get_all(headers, i, &name, &value, &len) == 0; i++) {
        sum += strlen(name) + len;
    }
    return sum;
}

/* Dead-letters a message, with its body truncated to DEAD_LETTER_BYTES. The DEAD_LETTER_FROM header
 * gives the topic, partition and offset of the original. */
bool kafka_dead_letter(struct broker *broker, const struct broker_message *message,
                       const char *queue, const char *why, struct error *error)
{
    const struct kafka_message *kafka_message = (const struct kafka_message *)message;
    bool has_headers = kafka_message->headers != NULL &&
                       headers_size(kafka_message->headers) <= DEAD_LETTER_HEADER_BYTES;
    rd_kafka_headers_t *headers =
        has_headers ? rd_kafka_headers_copy(kafka_message->headers) : rd_kafka_headers_new(3);
    struct bytes body = buffer_bytes(&message->body);
    struct buffer from = {0};
    buffer_printf(&from, "%s/%d/%lld", message->key, (int)kafka_message->partition,
                  (long long)kafka_message->offset);
    buffer_append(&from, "", 1);
    rd_kafka_header_remove(headers, DEAD_LETTER_REASON);
    rd_kafka_header_remove(headers, DEAD_LETTER_KEY);
    rd_kafka_header_remove(headers, DEAD_LETTER_FROM);
    add_header(headers, DEAD_LETTER_REASON, why);
    add_header(headers, DEAD_LETTER_KEY, message->key);
    add_header(headers, DEAD_LETTER_FROM, (const char *)from.data);
    buffer_free(&from);
    if (body.len > DEAD_LETTER_BYTES) {
        body.len = DEAD_LETTER_BYTES;
    }
    return produce((struct kafka *)broker, queue, bytes_of_string(message->key), body, headers,
                   error);
}
