/* kafka_losses.c - see kafka_losses.h. */
#include "kafka_losses.h"

#include "base/limits.h"

rd_kafka_resp_err_t kafka_fetch_committed(rd_kafka_t *consumer, const rd_kafka_message_t *message,
                                          int64_t *offset)
{
    rd_kafka_topic_partition_list_t *query = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(query, rd_kafka_topic_name(message->rkt), message->partition);
    rd_kafka_resp_err_t status = rd_kafka_committed(consumer, query, BROKER_TIMEOUT_MS);
    status = status != 0 ? status : query->elems[0].err;
    *offset = query->elems[0].offset;
    rd_kafka_topic_partition_list_destroy(query);
    return status;
}

rd_kafka_resp_err_t kafka_measure_gap(rd_kafka_t *consumer,
                                      rd_kafka_topic_partition_list_t *expected,
                                      const rd_kafka_message_t *message, struct kafka_gap *gap)
{
    rd_kafka_topic_partition_t *next = rd_kafka_topic_partition_list_find(
        expected, rd_kafka_topic_name(message->rkt), message->partition);
    rd_kafka_resp_err_t status = RD_KAFKA_RESP_ERR_NO_ERROR;
    *gap = (struct kafka_gap){0};
    if (next == NULL) {
        return status;
    }
    if (next->offset < 0) {
        status = kafka_fetch_committed(consumer, message, &next->offset);
        gap->is_first = true;
    }
    if (status == 0 && next->offset >= 0) {
        gap->offsets = message->offset - next->offset;
    }
    if (gap->offsets > 0) {
        /* Each fetch updates the cached watermarks, so this sends no request. */
        int64_t start = 0;
        int64_t end = 0;
        status =
            rd_kafka_get_watermark_offsets(consumer, next->topic, next->partition, &start, &end);
        start = start < message->offset ? start : message->offset;
        gap->deleted = start > next->offset ? start - next->offset : 0;
    }
    next->offset = message->err == 0 ? message->offset + 1 : message->offset;
    return status;
}
