/*
 * kafka_topics.h - what has to be there before a connection is of use: the gateway's own topics,
 * and where its group begins to read.
 */
#ifndef GATEWAY_QUEUE_KAFKA_TOPICS_H
#define GATEWAY_QUEUE_KAFKA_TOPICS_H

#include <librdkafka/rdkafka.h>

#include "broker.h"

/* How an exchange's two streams are called. */
void kafka_stream_name(struct buffer *name, const char *exchange, const char *stream);

/* Of the use's queue. A queue that nothing is bound to is one topic of one partition, which keeps
 * its last message; one of events is a group that reads several topics. */
bool kafka_queue_is_topic(const struct broker_use *use);

/* Makes those of ours that are missing. */
bool kafka_topics_make(rd_kafka_t *handle, const struct broker_use *use, struct error *error);

/* The topics that the group reads, its own among them. */
rd_kafka_topic_partition_list_t *kafka_topics_read(const struct broker_use *use);

/* *is_denied: the user may not even describe the topic, whether or not it exists. */
bool kafka_topic_is_denied(rd_kafka_t *consumer, const char *topic, bool *is_denied,
                           struct error *error);
/* *was_written: the topic has, or once had, a message. */
bool kafka_topic_was_written(rd_kafka_t *handle, const char *topic, bool *was_written,
                             struct error *error);

/* Waits BROKER_PATIENCE_MS at most for the answer. */
rd_kafka_resp_err_t kafka_commit(rd_kafka_t *consumer,
                                 const rd_kafka_topic_partition_list_t *offsets);

/* A group that has never been begins where the topics end now: the shop's old orders are not done a
 * second time. Topics that come later are read from their beginning. *is_empty: the group's own
 * topic has no message. */
bool kafka_group_begin(rd_kafka_t *consumer, const struct broker_use *use, bool *is_empty,
                       struct error *error);

#endif
