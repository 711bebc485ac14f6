/*
 * kafka_offset_log.h - logs the committed offsets of the shop's topics, so that an operator can set
 * them again after Kafka has let them expire.
 *
 * The offsets are fetched from Kafka, so they include the partitions of other gateways. They have
 * the format of `kafka-consumer-groups --from-file`, with spaces instead of line ends.
 */
#ifndef GATEWAY_QUEUE_KAFKA_OFFSET_LOG_H
#define GATEWAY_QUEUE_KAFKA_OFFSET_LOG_H

#include "kafka_connection.h"

/* Logs the first entry, so that an exact one from an earlier run is no longer the last. Call it
 * before subscribing. Without this call, the other functions do nothing. */
[[nodiscard]] bool kafka_offset_log_begin(struct kafka *kafka, struct error *error);
/* Adds the partitions that were created since. */
void kafka_offset_log_add(struct kafka *kafka, const rd_kafka_topic_partition_list_t *partitions);
/* Logs the offsets once a minute. */
void kafka_offset_log_poll(struct kafka *kafka);
/* Logs the offsets of a connection that receives no further message. */
void kafka_offset_log_end(struct kafka *kafka);

#endif
