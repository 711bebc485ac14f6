/*
 * kafka_topics.h - prepares Kafka for a connection: creates the gateway's own topics, and sets the
 * consumer group's initial offsets.
 */
#ifndef GATEWAY_QUEUE_KAFKA_TOPICS_H
#define GATEWAY_QUEUE_KAFKA_TOPICS_H

#include <librdkafka/rdkafka.h>

#include "queue/broker.h"

/* Writes the name of the topic for one stream of an exchange, such as "holdfast.changes". */
void kafka_stream_name(struct buffer *name, const char *exchange, const char *stream);

/* Returns true if topology->queue is implemented as a compacted topic with one partition. That is
 * the case if the topology has no bindings and no additional queues. Otherwise the queue is
 * implemented as a consumer group that reads several topics. */
bool kafka_queue_is_topic(const struct broker_topology *topology);

/* Creates those of the gateway's own topics that are missing. */
[[nodiscard]] bool kafka_topics_create(rd_kafka_t *handle, const struct broker_topology *topology,
                                       struct error *error);

/* Returns the topics that the consumer group subscribes to. The first is the group's own topic,
 * which has the same name as the `queue` of `topology`. */
rd_kafka_topic_partition_list_t *kafka_subscribed_topics(const struct broker_topology *topology);

/* Returns the existing partitions of `topics`, or NULL on failure. The caller destroys the list. */
rd_kafka_topic_partition_list_t *
kafka_list_partitions(rd_kafka_t *consumer, const rd_kafka_topic_partition_list_t *topics,
                      struct error *error);

/* Sets *is_denied if the user may not describe the topic, whether or not the topic exists. */
[[nodiscard]] bool kafka_topic_is_denied(rd_kafka_t *consumer, const char *topic, bool *is_denied,
                                         struct error *error);
/* Sets *was_written if the topic has ever contained a message. */
[[nodiscard]] bool kafka_topic_was_written(rd_kafka_t *handle, const char *topic, bool *was_written,
                                           struct error *error);

/* Commits the offsets, and waits at most BROKER_TIMEOUT_MS for the response. */
rd_kafka_resp_err_t kafka_commit(rd_kafka_t *consumer,
                                 const rd_kafka_topic_partition_list_t *offsets);

/* Initializes the offsets of a new consumer group to the current end of each topic, so that the
 * shop's old orders are not executed again. Topics that appear later are read from their beginning.
 * Fails if the group has lost its offsets, until an operator has set those of the shop's topics.
 * If kafka_queue_is_topic is true, also sets *is_empty to whether the queue's topic is empty. */
[[nodiscard]] bool kafka_group_init(rd_kafka_t *consumer, const struct broker_topology *topology,
                                    bool *is_empty, struct error *error);

#endif
