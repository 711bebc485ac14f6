/*
 * kafka_rewind.h - decides where to continue in a partition that has lost its end.
 *
 * If the consumer's offset is beyond the end of a partition, librdkafka continues at the start.
 * That would execute events from before the gateway's first start, and events whose request ids the
 * ledger has purged. The offset at which the new events begin is unknown, so the gateway reads the
 * last hour again, and relies on the ledger to recognize the duplicates.
 *
 * Kafka's search by time stops at any later timestamp, even that of an old message from a producer
 * whose clock was wrong. So the gateway reads on from there, up to a message within the hour.
 *
 * Since 2.1, librdkafka may instead learn that offset from the partition's new leader, and continue
 * there. A search by time could then only skip new events.
 */
#ifndef GATEWAY_QUEUE_KAFKA_REWIND_H
#define GATEWAY_QUEUE_KAFKA_REWIND_H

#include <librdkafka/rdkafka.h>

#include "base/bytes.h"

/* How far this process has read a partition. Both times are 0 if they are unknown. */
struct kafka_progress {
    int topic; /* index into the subscribed topics */
    int32_t partition;
    int64_t next;         /* the offset up to which the times are valid */
    int64_t newest_ms;    /* the highest timestamp of a received message */
    int64_t received_ms;  /* when the last message was received */
    int32_t leader_epoch; /* of that message; valid only if received_ms is known */
    bool is_searching;    /* messages are skipped until one is from search_ms or later */
    int64_t search_ms;
    int64_t search_until; /* no message from this offset on is skipped */
};

/* Returns a partition's entry in `all`, an array of struct kafka_progress. Adds it if necessary. */
struct kafka_progress *kafka_progress_of(struct buffer *all, int topic, int32_t partition);

/* Moves the progress from the offset `from` to `to`. Forgets the times if another gateway has read
 * the messages before `from`. */
void kafka_progress_move(struct kafka_progress *progress, int64_t from, int64_t to);

/* Records the times of a received message. `timestamp_ms` is negative if it has none. */
void kafka_progress_receive(struct kafka_progress *progress, int64_t timestamp_ms, int64_t now_ms);

/* Returns the leader epoch in which a message was stored, or -1 if it is unknown. */
int32_t kafka_leader_epoch(const rd_kafka_message_t *message);

/* Returns true if no event from `message` on can have been received before. `message` is the first
 * message or end-of-partition event since librdkafka has moved back. */
bool kafka_is_start_of_new_events(const struct kafka_progress *progress,
                                  const rd_kafka_message_t *message);

/* Returns the timestamp from which a shortened partition is read again. The ledger recognizes the
 * duplicates of events that it executed within the last `duplicate_window_ms`. */
int64_t kafka_rewind_time(const struct kafka_progress *progress, int64_t duplicate_window_ms,
                          int64_t now_ms);

/* Lowers *offset to the first offset of the message's partition whose timestamp is at least
 * `time_ms`, if there is one. */
rd_kafka_resp_err_t kafka_find_time(rd_kafka_t *consumer, const rd_kafka_message_t *message,
                                    int64_t time_ms, int64_t *offset);

/* Returns true if the search ends at this message or end-of-partition event. */
bool kafka_ends_search(const struct kafka_progress *progress, const rd_kafka_message_t *message,
                       int64_t now_ms);

/* Commits the offset at which the message's partition is read again. Otherwise the next consumer
 * would skip new events once the partition has grown to the old offset. */
rd_kafka_resp_err_t kafka_commit_rewind(rd_kafka_t *consumer, const rd_kafka_message_t *message,
                                        int64_t offset);

#endif
