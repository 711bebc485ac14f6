/*
 * kafka_losses.h - counts the messages that Kafka's retention deleted before they were consumed.
 *
 * librdkafka silently continues with the oldest message that is left. Transaction markers and
 * compaction also leave gaps between offsets, so only the part of a gap that lies before the start
 * of the log is a loss.
 */
#ifndef GATEWAY_QUEUE_KAFKA_LOSSES_H
#define GATEWAY_QUEUE_KAFKA_LOSSES_H

#include <librdkafka/rdkafka.h>

struct kafka_gap {
    int64_t offsets; /* that were skipped; negative if the consumer has moved back */
    int64_t deleted; /* how many of them lie before the start of the log */
    bool is_first;   /* the committed offset was fetched, as after an assignment */
};

/* Fetches the group's offset for the message's partition. It is negative if there is none. */
rd_kafka_resp_err_t kafka_fetch_committed(rd_kafka_t *consumer, const rd_kafka_message_t *message,
                                          int64_t *offset);

/* Measures the gap before a message or an end-of-partition event, and advances `expected`. That
 * list has the next offset of each assigned partition, or a negative number for the committed
 * offset. */
rd_kafka_resp_err_t kafka_measure_gap(rd_kafka_t *consumer,
                                      rd_kafka_topic_partition_list_t *expected,
                                      const rd_kafka_message_t *message, struct kafka_gap *gap);

#endif
