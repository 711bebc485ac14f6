/* kafka_connection.h - the state that kafka.c shares with the consumer and the producer. */
#ifndef GATEWAY_QUEUE_KAFKA_CONNECTION_H
#define GATEWAY_QUEUE_KAFKA_CONNECTION_H

#include <librdkafka/rdkafka.h>
#include <time.h>

#include "queue/broker_protocol.h"

struct kafka_message {
    struct broker_message message;
    rd_kafka_headers_t *headers; /* may be NULL */
    int32_t partition;
    int64_t offset;
};

struct kafka {
    struct broker broker;
    rd_kafka_t *producer;                    /* NULL if the connection does not publish */
    rd_kafka_t *consumer;                    /* NULL if the connection does not consume */
    rd_kafka_topic_partition_list_t *topics; /* the subscribed topics */
    struct buffer pending_offsets; /* array of struct pending_offset, in order of receipt */
    rd_kafka_topic_partition_list_t *expected; /* for kafka_measure_gap; NULL until an assignment */
    rd_kafka_topic_partition_list_t *logged;   /* for kafka_offset_log.h; NULL if none are */
    uint64_t offset_log_due_ns;                /* on uv_hrtime's clock */
    uint64_t received_count;
    uint64_t acknowledged;    /* the highest number that was acknowledged */
    bool is_assigned;         /* false during a rebalance, when no offset may be committed */
    size_t unconfirmed;       /* published messages that have no delivery report yet */
    uint64_t wait_started_ms; /* start of the current wait for a delivery report, or 0 */
    bool is_exclusive;        /* the queue must have only one consumer */
    bool was_idle;            /* the result for broker_queue_was_idle */
    bool is_open;             /* open_kafka has succeeded */
    bool is_lost;
    bool is_login_refused;
    void (*on_denied)(void *context, const char *topic);
    void (*on_deleted)(void *context, const char *topic, uint64_t count);
    void (*on_shortened)(void *context, const char *topic);
    int64_t (*duplicate_window_ms)(void *context);
    struct buffer *progress; /* array of struct kafka_progress; outlives the connection */
    void *context;
    struct error why;   /* the reason for is_lost, or the last connection error */
    struct buffer name; /* scratch space for a topic name */
};

static inline int64_t kafka_wall_clock_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static inline bool kafka_mark_lost(struct kafka *kafka, const char *what, const char *why)
{
    if (!kafka->is_lost) {
        error_set(&kafka->why, "%s: %s", what, why);
    }
    kafka->is_lost = true;
    return false;
}

static inline bool kafka_fail_lost(const struct kafka *kafka, struct error *error)
{
    return error_set(error, "%s", kafka->why.text);
}

#endif
