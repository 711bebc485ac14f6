/* kafka_consumer.h - receives messages from Kafka, and commits the offsets of acknowledged ones. */
#ifndef GATEWAY_QUEUE_KAFKA_CONSUMER_H
#define GATEWAY_QUEUE_KAFKA_CONSUMER_H

#include "kafka_connection.h"

/* librdkafka's rebalance callback. `opaque` is the struct kafka. */
void kafka_on_rebalance(rd_kafka_t *consumer, rd_kafka_resp_err_t what,
                        rd_kafka_topic_partition_list_t *partitions, void *opaque);

/* Records that access to a topic was denied. A denial is usually tolerated: with ACLs, Kafka
 * also reports it for a topic that does not exist, and most shops have only some of the default
 * event topics. Returns false in two cases:
 * - The denied topic is the first in kafka->topics, which is named after the consumer group.
 * - None of the shop's topics remains readable. */
[[nodiscard]] bool kafka_record_topic_denial(struct kafka *kafka, const char *topic,
                                             struct error *error);

/* These implement struct broker_protocol. */
enum broker_outcome kafka_receive(struct broker *broker, int timeout_ms,
                                  struct broker_message **out, struct error *error);
[[nodiscard]] bool kafka_acknowledge(struct broker *broker, uint64_t number, struct error *error);

#endif
