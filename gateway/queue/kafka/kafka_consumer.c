/* kafka_consumer.c - see kafka_consumer.h. */
#include "kafka_consumer.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

#include "base/limits.h"
#include "kafka_losses.h"
#include "kafka_offset_log.h"
#include "kafka_rewind.h"
#include "kafka_topics.h"

/* The location of a message that was received but not yet acknowledged. */
struct pending_offset {
    uint64_t number;
    int64_t offset;
    int32_t partition;
    int topic; /* index into `topics` */
};

/* Prevents a second delivery of unacknowledged messages after a rebalance. Each newly assigned
 * partition resumes after the last such message that this connection has received.
 *
 * Two deliveries of a message would have the same offset. Acknowledging the first would therefore
 * also commit the second, which may not have been processed yet. */
static void seek_past_received(const struct kafka *kafka, rd_kafka_topic_partition_list_t *assigned)
{
    const struct pending_offset *pending_offsets =
        (const struct pending_offset *)(const void *)kafka->pending_offsets.data;
    for (size_t i = 0; i < kafka->pending_offsets.len / sizeof *pending_offsets; i++) {
        rd_kafka_topic_partition_t *found = rd_kafka_topic_partition_list_find(
            assigned, kafka->topics->elems[pending_offsets[i].topic].topic,
            pending_offsets[i].partition);
        if (found != NULL) {
            found->offset = pending_offsets[i].offset + 1;
        }
    }
}

/* Forgets the pending offsets of all partitions but those in `kept`, which may be NULL. Kafka
 * accepts a member's commit for any partition, so it would move the new owner's offset back. */
static void forget_lost_partitions(struct kafka *kafka, rd_kafka_topic_partition_list_t *kept)
{
    struct pending_offset *pending_offsets =
        (struct pending_offset *)(void *)kafka->pending_offsets.data;
    size_t count = 0;
    for (size_t i = 0; i < kafka->pending_offsets.len / sizeof *pending_offsets; i++) {
        const char *topic = kafka->topics->elems[pending_offsets[i].topic].topic;
        if (kept != NULL &&
            rd_kafka_topic_partition_list_find(kept, topic, pending_offsets[i].partition) != NULL) {
            pending_offsets[count++] = pending_offsets[i];
        }
    }
    kafka->pending_offsets.len = count * sizeof *pending_offsets;
}

/* Handles a rebalance. Whenever a member joins or leaves the group, all partitions are revoked and
 * then reassigned. */
void kafka_on_rebalance(rd_kafka_t *consumer, rd_kafka_resp_err_t what,
                        rd_kafka_topic_partition_list_t *partitions, void *opaque)
{
    struct kafka *kafka = opaque;
    bool is_assignment = what == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
    /* The partitions are lost if the new assignment is empty, or if they were revoked
     * involuntarily. */
    bool is_assignment_lost =
        is_assignment ? partitions->cnt == 0 : rd_kafka_assignment_lost(consumer) != 0;
    kafka->is_assigned = is_assignment;
    if (is_assignment || is_assignment_lost) {
        forget_lost_partitions(kafka, is_assignment ? partitions : NULL);
    }
    if (is_assignment) {
        seek_past_received(kafka, partitions);
        kafka_offset_log_add(kafka, partitions);
        if (kafka->expected != NULL) {
            rd_kafka_topic_partition_list_destroy(kafka->expected);
        }
        kafka->expected = rd_kafka_topic_partition_list_copy(partitions);
    }
    rd_kafka_resp_err_t status = rd_kafka_assign(consumer, is_assignment ? partitions : NULL);
    if (status != 0) {
        kafka_mark_lost(kafka, "cannot assign partitions", rd_kafka_err2str(status));
    } else if (kafka->is_exclusive && kafka->received_count > 0 && is_assignment_lost) {
        kafka_mark_lost(kafka, "partition assignment lost", "another gateway may be consuming now");
    }
}

static void free_message(struct broker_message *message)
{
    struct kafka_message *kafka_message = (struct kafka_message *)message;
    broker_message_free_fields(message);
    if (kafka_message->headers != NULL) {
        rd_kafka_headers_destroy(kafka_message->headers);
    }
    free(kafka_message);
}

/* Returns a copy of the first non-empty header among `names`, or of "" if there is none. */
static char *header_text(const rd_kafka_headers_t *headers, const char *const *names)
{
    const void *value = NULL;
    size_t len = 0;
    for (; headers != NULL && *names != NULL && len == 0; names++) {
        if (rd_kafka_header_get_last(headers, *names, &value, &len) != 0) {
            len = 0;
        }
    }
    char *text = memory_alloc(len + 1);
    if (len > 0) {
        memcpy(text, value, len);
    }
    text[len] = '\0';
    return text;
}

/* Returns the index of a subscribed topic in kafka->topics. */
static int topic_index(const struct kafka *kafka, const char *topic)
{
    int index = 0;
    while (strcmp(kafka->topics->elems[index].topic, topic) != 0) {
        index++;
        assert(index < kafka->topics->cnt);
    }
    return index;
}

static struct kafka_progress *progress_of(const struct kafka *kafka,
                                          const rd_kafka_message_t *message)
{
    return kafka_progress_of(kafka->progress, topic_index(kafka, rd_kafka_topic_name(message->rkt)),
                             message->partition);
}

/* The offset is committed when the newest received message is acknowledged. */
static void add_pending_offset(struct kafka *kafka, const rd_kafka_message_t *message,
                               int64_t offset)
{
    const struct pending_offset pending_offset = {
        kafka->received_count, offset, message->partition,
        topic_index(kafka, rd_kafka_topic_name(message->rkt))};
    buffer_append(&kafka->pending_offsets, &pending_offset, sizeof pending_offset);
}

/* Forgets the pending offsets of one partition. */
static void forget_partition(struct kafka *kafka, int topic, int32_t partition)
{
    struct pending_offset *pending_offsets =
        (struct pending_offset *)(void *)kafka->pending_offsets.data;
    size_t count = 0;
    for (size_t i = 0; i < kafka->pending_offsets.len / sizeof *pending_offsets; i++) {
        if (pending_offsets[i].topic != topic || pending_offsets[i].partition != partition) {
            pending_offsets[count++] = pending_offsets[i];
        }
    }
    kafka->pending_offsets.len = count * sizeof *pending_offsets;
}

static struct broker_message *wrap_message(struct kafka *kafka, rd_kafka_message_t *message)
{
    /* The "ce_" headers come from the Kafka binding of CloudEvents. */
    static const char *const types[] = {"ce_type", "type", "event", NULL};
    static const char *const ids[] = {"ce_id", "id", "message_id", "event_id", NULL};
    static const char *const senders[] = {"ce_source", NULL};
    static const char *const fallback_ids[] = {"ce-id", NULL};
    static const char *const fallback_senders[] = {"ce-source", NULL};
    struct kafka_message *kafka_message = memory_zalloc(sizeof *kafka_message);
    const char *topic = rd_kafka_topic_name(message->rkt);
    rd_kafka_message_detach_headers(message, &kafka_message->headers);
    kafka_message->partition = message->partition;
    kafka_message->offset = message->offset;
    kafka_message->message.free = free_message;
    kafka_message->message.number = ++kafka->received_count;
    buffer_printf(&kafka_message->message.position, "%s/%" PRId32 "/%" PRId64, topic,
                  message->partition, message->offset);
    kafka_message->message.key = memory_strdup(topic);
    kafka_message->message.type = header_text(kafka_message->headers, types);
    kafka_message->message.id = header_text(kafka_message->headers, ids);
    kafka_message->message.sender = header_text(kafka_message->headers, senders);
    kafka_message->message.fallback_id = header_text(kafka_message->headers, fallback_ids);
    kafka_message->message.fallback_sender = header_text(kafka_message->headers, fallback_senders);
    buffer_append(&kafka_message->message.body, message->payload, message->len);

    add_pending_offset(kafka, message, message->offset);
    return &kafka_message->message;
}

bool kafka_record_topic_denial(struct kafka *kafka, const char *topic, struct error *error)
{
    int readable = 0;
    if (strcmp(kafka->topics->elems[0].topic, topic) == 0) {
        return error_set(error, "Kafka denies access to topic %s. Grant the gateway's user Read",
                         topic);
    }
    for (int i = 1; i < kafka->topics->cnt; i++) {
        rd_kafka_topic_partition_t *entry = &kafka->topics->elems[i];
        if (strcmp(entry->topic, topic) == 0) {
            entry->err = RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED;
        }
        if (entry->err == 0) {
            readable++;
        }
    }
    if (kafka->on_denied != NULL) {
        kafka->on_denied(kafka->context, topic);
    }
    return readable > 0 || error_set(error, ALL_TOPICS_DENIED, topic);
}

/* Returns true if a consumer error is harmless. A missing topic may be created later, and a
 * consumer that exceeded the poll interval rejoins the group. */
static bool is_harmless(rd_kafka_resp_err_t status)
{
    return status == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART ||
           status == RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC ||
           status == RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED;
}

static bool commit_acknowledged(struct kafka *kafka, struct error *error);

static bool fail_rewind(const rd_kafka_message_t *message, rd_kafka_resp_err_t status,
                        struct error *error)
{
    return error_set(error, "cannot continue in the shortened topic %s: %s",
                     rd_kafka_topic_name(message->rkt), rd_kafka_err2str(status));
}

/* Commits the offset from which the partition is read again. */
static rd_kafka_resp_err_t end_search(struct kafka *kafka, const rd_kafka_message_t *message,
                                      int64_t place)
{
    struct kafka_progress *progress = progress_of(kafka, message);
    rd_kafka_resp_err_t status = kafka_commit_rewind(kafka->consumer, message, place);
    if (status == 0) {
        progress->is_searching = false;
        progress->next = place;
    }
    return status;
}

/* Sets *place to the offset at which the search for the last hour begins. */
static rd_kafka_resp_err_t begin_search(struct kafka *kafka, const rd_kafka_message_t *message,
                                        int64_t committed, int64_t *place)
{
    struct kafka_progress *progress = progress_of(kafka, message);
    const int64_t window_ms = kafka->duplicate_window_ms(kafka->context);
    progress->search_ms = kafka_rewind_time(progress, window_ms, kafka_wall_clock_ms());
    /* The end is fetched first, so that no event that arrives during the search is skipped. */
    int64_t start = 0;
    int64_t end = 0;
    rd_kafka_resp_err_t status =
        rd_kafka_query_watermark_offsets(kafka->consumer, rd_kafka_topic_name(message->rkt),
                                         message->partition, &start, &end, BROKER_TIMEOUT_MS);
    progress->search_until = MIN(end, committed);
    *place = progress->search_until;
    status = status != 0 ? status
                         : kafka_find_time(kafka->consumer, message, progress->search_ms, place);
    progress->is_searching = status == 0 && *place < progress->search_until;
    return status;
}

/* Handles a partition that ends before the offset `expected`. librdkafka has moved back, and
 * `message` is the first message or end-of-partition event since then. See kafka_rewind.h. */
static bool rewind_partition(struct kafka *kafka, const rd_kafka_message_t *message,
                             int64_t expected, struct error *error)
{
    const char *topic = rd_kafka_topic_name(message->rkt);
    struct kafka_progress *progress = progress_of(kafka, message);
    int64_t place = message->offset;
    int64_t committed = 0;
    /* `next` keeps its value until the new offset is committed, because a failure repeats this. */
    kafka_progress_move(progress, expected, progress->next);
    progress->is_searching = false;
    rd_kafka_resp_err_t status = kafka_fetch_committed(kafka->consumer, message, &committed);
    /* Kafka deletes the group's offsets with a topic, and all events of a recreated one are new. */
    if (status == 0 && committed >= 0) {
        if (!kafka_is_start_of_new_events(progress, message)) {
            status = begin_search(kafka, message, committed, &place);
        }
        /* Events that were never acknowledged are not skipped, however old they are. */
        place = MIN(place, committed);
        kafka->on_shortened(kafka->context, topic);
    }
    if (status == 0 && !progress->is_searching) {
        status = end_search(kafka, message, place);
    }
    if (status == 0) {
        status = rd_kafka_seek(message->rkt, message->partition, place, BROKER_TIMEOUT_MS);
    }
    if (status != 0) {
        return fail_rewind(message, status, error);
    }
    forget_partition(kafka, progress->topic, progress->partition);
    rd_kafka_topic_partition_list_find(kafka->expected, topic, message->partition)->offset = place;
    return true;
}

/* Records a message or the end of a partition, and reports the deleted messages before it. A gap at
 * the end is committed, so that the next consumer does not report it. */
static bool advance_partition(struct kafka *kafka, const rd_kafka_message_t *message,
                              const struct kafka_gap *gap, struct error *error)
{
    const bool is_end = message->err != 0;
    struct kafka_progress *progress = progress_of(kafka, message);
    kafka_progress_move(progress, message->offset - gap->offsets,
                        is_end ? message->offset : message->offset + 1);
    if (!is_end) {
        kafka_progress_receive(progress, rd_kafka_message_timestamp(message, NULL),
                               kafka_wall_clock_ms());
        progress->leader_epoch = kafka_leader_epoch(message);
    }
    if (gap->deleted > 0) {
        kafka->on_deleted(kafka->context, rd_kafka_topic_name(message->rkt),
                          (uint64_t)gap->deleted);
    }
    if (gap->offsets == 0 || !is_end) {
        return true;
    }
    add_pending_offset(kafka, message, message->offset - 1);
    return commit_acknowledged(kafka, error);
}

/* Compares a message or the end of a partition with the expected offset. Sets *is_discarded if the
 * partition continues elsewhere. */
static bool check_gap(struct kafka *kafka, const rd_kafka_message_t *message, bool *is_discarded,
                      struct error *error)
{
    struct kafka_gap gap;
    if (kafka->on_deleted == NULL || kafka->expected == NULL) {
        return true;
    }
    rd_kafka_resp_err_t status = kafka_measure_gap(kafka->consumer, kafka->expected, message, &gap);
    if (status != 0) {
        return error_set(error, "cannot fetch offsets from Kafka: %s", rd_kafka_err2str(status));
    }
    if (gap.offsets < 0) {
        *is_discarded = true;
        return rewind_partition(kafka, message, message->offset - gap.offsets, error);
    }
    struct kafka_progress *progress = progress_of(kafka, message);
    if (gap.is_first) { /* another gateway may have had the partition meanwhile */
        progress->is_searching = false;
    }
    if (progress->is_searching) {
        *is_discarded = !kafka_ends_search(progress, message, kafka_wall_clock_ms());
        if (*is_discarded) {
            return true;
        }
        status = end_search(kafka, message, message->offset);
        if (status != 0) {
            return fail_rewind(message, status, error);
        }
        gap = (struct kafka_gap){0};
    }
    return advance_partition(kafka, message, &gap, error);
}

/* Sets *out to the next message or consumer error, or to NULL. */
static bool poll_consumer(struct kafka *kafka, int timeout_ms, rd_kafka_message_t **out,
                          struct error *error)
{
    while ((*out = rd_kafka_consumer_poll(kafka->consumer, timeout_ms)) != NULL) {
        bool is_end = (*out)->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
        bool is_discarded = false;
        if ((is_end || (*out)->err == 0) && !check_gap(kafka, *out, &is_discarded, error)) {
            rd_kafka_message_destroy(*out);
            return false;
        }
        if (!is_end && !is_discarded) {
            break;
        }
        rd_kafka_message_destroy(*out);
        timeout_ms = 0;
    }
    return true;
}

enum broker_outcome kafka_receive(struct broker *broker, int timeout_ms,
                                  struct broker_message **out, struct error *error)
{
    struct kafka *kafka = (struct kafka *)broker;
    enum broker_outcome outcome = BROKER_TIMED_OUT;
    rd_kafka_message_t *message;
    /* Commit what was acknowledged during a rebalance. */
    if (!commit_acknowledged(kafka, error) || !poll_consumer(kafka, timeout_ms, &message, error)) {
        return BROKER_LOST;
    }
    kafka_offset_log_poll(kafka);
    if (kafka->producer != NULL) {
        rd_kafka_poll(kafka->producer, 0); /* also detect producer errors */
    }
    if (message != NULL && message->err == 0) {
        *out = wrap_message(kafka, message);
        outcome = BROKER_DONE;
    } else if (message != NULL && message->rkt != NULL &&
               message->err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED) {
        if (!kafka_record_topic_denial(kafka, rd_kafka_topic_name(message->rkt), &kafka->why)) {
            kafka->is_lost = true;
        }
    } else if (message != NULL && !is_harmless(message->err)) {
        kafka_mark_lost(kafka, "cannot read messages", rd_kafka_message_errstr(message));
    }
    if (message != NULL) {
        rd_kafka_message_destroy(message);
    }
    if (outcome == BROKER_TIMED_OUT && kafka->is_lost) {
        kafka_fail_lost(kafka, error);
        outcome = BROKER_LOST;
    }
    return outcome;
}

/* Returns true if a commit failed because the partitions are being, or have been, reassigned. This
 * is harmless: their new owner receives the messages again, and the ledger recognizes them as
 * duplicates. */
static bool is_reassigned(rd_kafka_resp_err_t status)
{
    return status == RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION ||
           status == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID ||
           status == RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS ||
           status == RD_KAFKA_RESP_ERR__NO_OFFSET;
}

static bool commit_acknowledged(struct kafka *kafka, struct error *error)
{
    const uint64_t number = kafka->acknowledged;
    const struct pending_offset *pending_offsets =
        (const struct pending_offset *)(const void *)kafka->pending_offsets.data;
    const size_t count = kafka->pending_offsets.len / sizeof *pending_offsets;
    if (!kafka->is_assigned || count == 0 || pending_offsets[0].number > number) {
        return true;
    }
    size_t done = 0;
    rd_kafka_topic_partition_list_t *commit_offsets = rd_kafka_topic_partition_list_new(8);
    for (; done < count && pending_offsets[done].number <= number; done++) {
        const struct pending_offset *pending_offset = &pending_offsets[done];
        const char *topic = kafka->topics->elems[pending_offset->topic].topic;
        rd_kafka_topic_partition_t *found =
            rd_kafka_topic_partition_list_find(commit_offsets, topic, pending_offset->partition);
        if (found == NULL) {
            found =
                rd_kafka_topic_partition_list_add(commit_offsets, topic, pending_offset->partition);
        }
        /* A committed offset is the offset of the next message to read. */
        found->offset = pending_offset->offset + 1;
    }
    rd_kafka_resp_err_t status = kafka_commit(kafka->consumer, commit_offsets);
    rd_kafka_topic_partition_list_destroy(commit_offsets);
    kafka->pending_offsets.len = (count - done) * sizeof *pending_offsets;
    memmove(kafka->pending_offsets.data, &pending_offsets[done], kafka->pending_offsets.len);
    return status == 0 || is_reassigned(status) ||
           error_set(error, "cannot acknowledge messages: %s", rd_kafka_err2str(status));
}

bool kafka_acknowledge(struct broker *broker, uint64_t number, struct error *error)
{
    struct kafka *kafka = (struct kafka *)broker;
    kafka->acknowledged = number > kafka->acknowledged ? number : kafka->acknowledged;
    return commit_acknowledged(kafka, error);
}
