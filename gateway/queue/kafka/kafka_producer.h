/*
 * kafka_producer.h - publishes messages to Kafka, and waits for their delivery reports.
 *
 * Kafka orders messages only within a partition. A message that is sent directly to a queue, such
 * as the feed position, therefore waits until all earlier messages are confirmed.
 *
 * If a message fails, no later message may be stored. Otherwise the failed message would be
 * republished after a newer one, and consumers would skip it as a duplicate. To prevent that,
 * librdkafka is configured never to time out a message, and to stop the producer at the first
 * failure. Messages are also held back until broker_confirm, so that those of one partition are
 * sent together.
 */
#ifndef GATEWAY_QUEUE_KAFKA_PRODUCER_H
#define GATEWAY_QUEUE_KAFKA_PRODUCER_H

#include "kafka_connection.h"

/* librdkafka's delivery report callback. `opaque` is the struct kafka. */
void kafka_on_delivery_report(rd_kafka_t *handle, const rd_kafka_message_t *message, void *opaque);

/* These implement struct broker_protocol. */
[[nodiscard]] bool kafka_publish(struct broker *broker,
                                 const struct broker_outgoing_message *outgoing,
                                 struct error *error);
[[nodiscard]] bool kafka_dead_letter(struct broker *broker, const struct broker_message *message,
                                     const char *queue, const char *why, struct error *error);
enum broker_outcome kafka_confirm(struct broker *broker, int timeout_ms, struct error *error);

#endif
