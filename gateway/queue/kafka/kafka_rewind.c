/* kafka_rewind.c - see kafka_rewind.h. */
#include "kafka_rewind.h"

#include <sys/param.h>

#include "base/limits.h"
#include "kafka_topics.h"

struct kafka_progress *kafka_progress_of(struct buffer *all, int topic, int32_t partition)
{
    const struct kafka_progress unknown = {.topic = topic, .partition = partition};
    for (size_t at = 0;; at += sizeof unknown) {
        if (at == all->len) {
            buffer_append(all, &unknown, sizeof unknown);
        }
        struct kafka_progress *entry = (struct kafka_progress *)(void *)(all->data + at);
        if (entry->topic == topic && entry->partition == partition) {
            return entry;
        }
    }
}

void kafka_progress_move(struct kafka_progress *progress, int64_t from, int64_t to)
{
    if (from > progress->next) {
        progress->newest_ms = 0;
        progress->received_ms = 0;
    }
    progress->next = to;
}

void kafka_progress_receive(struct kafka_progress *progress, int64_t timestamp_ms, int64_t now_ms)
{
    /* The producer sets the timestamp, and its clock may be ahead. */
    const int64_t time_ms = timestamp_ms < 0 ? now_ms : MIN(timestamp_ms, now_ms);
    progress->newest_ms = MAX(progress->newest_ms, time_ms);
    progress->received_ms = now_ms;
}

int32_t kafka_leader_epoch(const rd_kafka_message_t *message)
{
#if RD_KAFKA_VERSION >= 0x02010000
    return rd_kafka_message_leader_epoch(message);
#else
    (void)message;
    return -1;
#endif
}

bool kafka_is_start_of_new_events(const struct kafka_progress *progress,
                                  const rd_kafka_message_t *message)
{
    /* The offset cannot tell whether librdkafka has moved to the start: after compaction or a
     * transaction marker, the first message lies beyond it. */
    const bool is_end = message->err != 0;
    return is_end ||
           (progress->received_ms != 0 && kafka_leader_epoch(message) > progress->leader_epoch);
}

int64_t kafka_rewind_time(const struct kafka_progress *progress, int64_t duplicate_window_ms,
                          int64_t now_ms)
{
    if (progress->received_ms == 0) {
        return now_ms - BROKER_REREAD_MS;
    }
    /* After a very long outage, the ledger has purged the ids of that hour. An event is then safe
     * only if it is too new to have been received. */
    const int64_t safe_ms = MIN(now_ms - duplicate_window_ms, progress->received_ms + 1);
    return MAX(progress->newest_ms - BROKER_REREAD_MS, safe_ms);
}

/* Returns a list with only the message's partition. The caller destroys it. */
static rd_kafka_topic_partition_list_t *list_of(const rd_kafka_message_t *message, int64_t offset)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(list, rd_kafka_topic_name(message->rkt), message->partition)
        ->offset = offset;
    return list;
}

rd_kafka_resp_err_t kafka_find_time(rd_kafka_t *consumer, const rd_kafka_message_t *message,
                                    int64_t time_ms, int64_t *offset)
{
    rd_kafka_topic_partition_list_t *query = list_of(message, time_ms);
    rd_kafka_resp_err_t status = rd_kafka_offsets_for_times(consumer, query, BROKER_TIMEOUT_MS);
    status = status != 0 ? status : query->elems[0].err;
    if (status == 0 && query->elems[0].offset >= 0) {
        *offset = MIN(*offset, query->elems[0].offset);
    }
    rd_kafka_topic_partition_list_destroy(query);
    return status;
}

/* A producer's clock may be somewhat ahead, so the hour has a counterpart in the future. */
bool kafka_ends_search(const struct kafka_progress *progress, const rd_kafka_message_t *message,
                       int64_t now_ms)
{
    if (message->err != 0 || message->offset >= progress->search_until) {
        return true;
    }
    const int64_t time_ms = rd_kafka_message_timestamp(message, NULL);
    return time_ms >= progress->search_ms && time_ms <= now_ms + BROKER_REREAD_MS;
}

rd_kafka_resp_err_t kafka_commit_rewind(rd_kafka_t *consumer, const rd_kafka_message_t *message,
                                        int64_t offset)
{
    rd_kafka_topic_partition_list_t *place = list_of(message, offset);
    rd_kafka_resp_err_t status = kafka_commit(consumer, place);
    rd_kafka_topic_partition_list_destroy(place);
    return status;
}
