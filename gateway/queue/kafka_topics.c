/*
 * kafka_topics.c - creates the gateway's Kafka topics and initializes its consumer groups.
 *
 * Each consumer group has a topic of the same name, its "own topic", which always exists. A
 * committed offset for that topic marks the group as initialized.
 */
#include "kafka_topics.h"

#include <time.h>

#include "base/limits.h"

#define OWN_TOPICS     4
#define CREATE_POLL_MS 50

/* ---- topic names ---- */

void kafka_stream_name(struct buffer *name, const char *exchange, const char *stream)
{
    buffer_clear(name);
    buffer_printf(name, "%s.%s", exchange, stream);
    buffer_append(name, "", 1);
}

bool kafka_queue_is_topic(const struct broker_use *use)
{
    return use->queue != NULL && use->binding_count == 0 && use->queue_count == 0;
}

static void read_topic(rd_kafka_topic_partition_list_t *topics, const char *name)
{
    if (rd_kafka_topic_partition_list_find(topics, name, RD_KAFKA_PARTITION_UA) == NULL) {
        rd_kafka_topic_partition_list_add(topics, name, RD_KAFKA_PARTITION_UA);
    }
}

rd_kafka_topic_partition_list_t *kafka_subscribed_topics(const struct broker_use *use)
{
    rd_kafka_topic_partition_list_t *topics = rd_kafka_topic_partition_list_new(8);
    read_topic(topics, use->queue);
    for (size_t i = 0; i < use->binding_count; i++) {
        const struct broker_binding *binding = &use->bindings[i];
        read_topic(topics, binding->exchange != NULL ? binding->exchange : binding->key);
    }
    for (size_t i = 0; i < use->queue_count; i++) {
        read_topic(topics, use->queues[i]);
    }
    return topics;
}

/* ---- creating the gateway's topics ---- */

struct wanted {
    struct buffer names[OWN_TOPICS];
    size_t count;
    size_t compacted; /* index of the compacted topic; OWN_TOPICS if there is none */
};

static struct buffer *want(struct wanted *wanted)
{
    return &wanted->names[wanted->count++];
}

static void want_all(struct wanted *wanted, const struct broker_use *use)
{
    wanted->compacted = OWN_TOPICS;
    if (use->exchange != NULL) {
        kafka_stream_name(want(wanted), use->exchange, BROKER_ANSWERS);
        kafka_stream_name(want(wanted), use->exchange, BROKER_CHANGES);
    }
    if (use->publish_queue != NULL) {
        buffer_append(want(wanted), use->publish_queue, strlen(use->publish_queue) + 1);
    }
    if (use->queue != NULL) {
        wanted->compacted = kafka_queue_is_topic(use) ? wanted->count : OWN_TOPICS;
        buffer_append(want(wanted), use->queue, strlen(use->queue) + 1);
    }
}

static bool fail(struct error *error, const char *what, rd_kafka_resp_err_t status)
{
    return error_set(error, "%s: %s", what, rd_kafka_err2str(status));
}

/* Sets missing[i] for each wanted topic that does not exist, and stores their number in *count. */
static bool find_missing(rd_kafka_t *handle, const struct wanted *wanted, bool missing[OWN_TOPICS],
                         size_t *count, struct error *error)
{
    const rd_kafka_metadata_t *present;
    rd_kafka_resp_err_t status = rd_kafka_metadata(handle, 1, NULL, &present, BROKER_TIMEOUT_MS);
    if (status != 0) {
        return fail(error, "no response from Kafka", status);
    }
    *count = 0;
    for (size_t i = 0; i < wanted->count; i++) {
        missing[i] = true;
        for (int k = 0; k < present->topic_cnt; k++) {
            const rd_kafka_metadata_topic_t *topic = &present->topics[k];
            missing[i] &= topic->partition_cnt == 0 ||
                          strcmp(topic->topic, (const char *)wanted->names[i].data) != 0;
        }
        *count += missing[i];
    }
    rd_kafka_metadata_destroy(present);
    return true;
}

static rd_kafka_NewTopic_t *describe(const char *name, bool is_compacted)
{
    char why[256];
    rd_kafka_NewTopic_t *topic =
        rd_kafka_NewTopic_new(name, is_compacted ? 1 : -1, -1, why, sizeof why);
    if (is_compacted && topic != NULL) {
        rd_kafka_NewTopic_set_config(topic, "cleanup.policy", "compact");
    }
    return topic;
}

static bool check_created(rd_kafka_event_t *event, struct error *error)
{
    if (event == NULL) {
        return error_set(error, "no response from Kafka");
    }
    size_t count = 0;
    const rd_kafka_topic_result_t **made =
        rd_kafka_event_error(event) == 0
            ? rd_kafka_CreateTopics_result_topics(rd_kafka_event_CreateTopics_result(event), &count)
            : NULL;
    if (made == NULL) {
        return error_set(error, "cannot create topics: %s", rd_kafka_event_error_string(event));
    }
    for (size_t i = 0; i < count; i++) {
        rd_kafka_resp_err_t status = rd_kafka_topic_result_error(made[i]);
        if (status != 0 && status != RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS) {
            const char *reason = rd_kafka_topic_result_error_string(made[i]);
            return error_set(error, "topic %s does not exist and cannot be created: %s",
                             rd_kafka_topic_result_name(made[i]),
                             reason != NULL ? reason : rd_kafka_err2str(status));
        }
    }
    return true;
}

static bool create(rd_kafka_t *handle, rd_kafka_NewTopic_t **topics, size_t count,
                   struct error *error)
{
    char why[256];
    rd_kafka_queue_t *answers = rd_kafka_queue_new(handle);
    rd_kafka_AdminOptions_t *options = rd_kafka_AdminOptions_new(handle, RD_KAFKA_ADMIN_OP_ANY);
    rd_kafka_AdminOptions_set_operation_timeout(options, BROKER_TIMEOUT_MS, why, sizeof why);
    rd_kafka_CreateTopics(handle, topics, count, options, answers);
    rd_kafka_event_t *event = rd_kafka_queue_poll(answers, 2 * BROKER_TIMEOUT_MS);
    bool is_good = check_created(event, error);
    if (event != NULL) {
        rd_kafka_event_destroy(event);
    }
    rd_kafka_AdminOptions_destroy(options);
    rd_kafka_queue_destroy(answers);
    return is_good;
}

static bool create_missing(rd_kafka_t *handle, const struct wanted *wanted,
                           const bool missing[OWN_TOPICS], struct error *error)
{
    rd_kafka_NewTopic_t *topics[OWN_TOPICS];
    size_t count = 0;
    for (size_t i = 0; i < wanted->count; i++) {
        if (missing[i]) {
            topics[count] = describe((const char *)wanted->names[i].data, i == wanted->compacted);
            count += topics[count] != NULL;
        }
    }
    bool is_good = create(handle, topics, count, error);
    rd_kafka_NewTopic_destroy_array(topics, count);
    return is_good;
}

/* Waits until the new topics appear in the metadata, which takes a moment to reach all brokers. */
static bool wait_for_all(rd_kafka_t *handle, const struct wanted *wanted, struct error *error)
{
    const struct timespec pause = {.tv_nsec = CREATE_POLL_MS * 1000000L};
    bool missing[OWN_TOPICS];
    size_t count = 1;
    for (int waited_ms = 0; count > 0; waited_ms += CREATE_POLL_MS) {
        if (!find_missing(handle, wanted, missing, &count, error)) {
            return false;
        }
        if (count > 0 && waited_ms >= BROKER_TIMEOUT_MS) {
            return error_set(error,
                             "timed out waiting for new topics to appear in Kafka's metadata");
        }
        if (count > 0) {
            nanosleep(&pause, NULL);
        }
    }
    return true;
}

bool kafka_topics_create(rd_kafka_t *handle, const struct broker_use *use, struct error *error)
{
    struct wanted wanted = {0};
    bool missing[OWN_TOPICS];
    size_t count = 0;
    want_all(&wanted, use);
    bool is_good = find_missing(handle, &wanted, missing, &count, error) &&
                   (count == 0 || (create_missing(handle, &wanted, missing, error) &&
                                   wait_for_all(handle, &wanted, error)));
    for (size_t i = 0; i < wanted.count; i++) {
        buffer_free(&wanted.names[i]);
    }
    return is_good;
}

/* ---- initializing a consumer group ---- */

/* Returns all partitions of `topics` that exist according to the metadata. */
static rd_kafka_topic_partition_list_t *partitions_of(const rd_kafka_topic_partition_list_t *topics,
                                                      const rd_kafka_metadata_t *present)
{
    rd_kafka_topic_partition_list_t *all = rd_kafka_topic_partition_list_new(16);
    for (int i = 0; i < present->topic_cnt; i++) {
        const rd_kafka_metadata_topic_t *topic = &present->topics[i];
        if (rd_kafka_topic_partition_list_find((rd_kafka_topic_partition_list_t *)topics,
                                               topic->topic, RD_KAFKA_PARTITION_UA) != NULL) {
            for (int k = 0; k < topic->partition_cnt; k++) {
                rd_kafka_topic_partition_list_add(all, topic->topic, topic->partitions[k].id);
            }
        }
    }
    return all;
}

rd_kafka_resp_err_t kafka_commit(rd_kafka_t *consumer,
                                 const rd_kafka_topic_partition_list_t *offsets)
{
    rd_kafka_queue_t *answers = rd_kafka_queue_new(consumer);
    rd_kafka_resp_err_t status = rd_kafka_commit_queue(consumer, offsets, answers, NULL, NULL);
    if (status == 0) {
        rd_kafka_event_t *event = rd_kafka_queue_poll(answers, BROKER_TIMEOUT_MS);
        status = event != NULL ? rd_kafka_event_error(event) : RD_KAFKA_RESP_ERR__TIMED_OUT;
        if (event != NULL) {
            rd_kafka_event_destroy(event);
        }
    }
    rd_kafka_queue_destroy(answers);
    return status;
}

/* Returns true if a commit failed because the group has another member, which must already have
 * initialized it. */
static bool has_other_member(rd_kafka_resp_err_t status)
{
    return status == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID ||
           status == RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION ||
           status == RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS;
}

/* Sets *has_begun if the group has a committed offset for its own topic. A failed query is an error
 * and never counts as "not initialized", because initializing a group again would skip all of its
 * pending events. */
static bool check_initialized(rd_kafka_t *consumer, const char *own, bool *has_begun,
                              struct error *error)
{
    rd_kafka_topic_partition_list_t *asked = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(asked, own, 0);
    rd_kafka_resp_err_t status = rd_kafka_committed(consumer, asked, BROKER_TIMEOUT_MS);
    status = status != 0 ? status : asked->elems[0].err;
    *has_begun = asked->elems[0].offset >= 0;
    rd_kafka_topic_partition_list_destroy(asked);
    return status == 0 || fail(error, "cannot fetch committed offsets from Kafka", status);
}

/* Fetches a partition's low and high watermarks. Retries for a while, because a new partition
 * appears in the metadata shortly before its leader serves it. */
static rd_kafka_resp_err_t fetch_watermarks(rd_kafka_t *consumer, const char *topic,
                                            int32_t partition, int64_t *first, int64_t *end)
{
    const struct timespec pause = {.tv_nsec = CREATE_POLL_MS * 1000000L};
    for (int waited_ms = 0;; waited_ms += CREATE_POLL_MS) {
        rd_kafka_resp_err_t status = rd_kafka_query_watermark_offsets(
            consumer, topic, partition, first, end, BROKER_TIMEOUT_MS);
        if (status != RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION ||
            waited_ms >= BROKER_TIMEOUT_MS) {
            return status;
        }
        nanosleep(&pause, NULL);
    }
}

/* Sets each partition's offset to its end. For the position topic (`is_topic`), uses the offset of
 * the last message instead, because that message must still be consumed. */
static bool find_ends(rd_kafka_t *consumer, rd_kafka_topic_partition_list_t *all, bool is_topic,
                      struct error *error)
{
    rd_kafka_resp_err_t status = 0;
    for (int i = 0; i < all->cnt && status == 0; i++) {
        int64_t first = 0;
        int64_t end = 0;
        status =
            fetch_watermarks(consumer, all->elems[i].topic, all->elems[i].partition, &first, &end);
        all->elems[i].offset = is_topic && end > first ? end - 1 : end;
    }
    return status == 0 || fail(error, "cannot fetch start offsets from Kafka", status);
}

/* Commits the initial offsets. The group's own topic is committed last, because its offset marks
 * the group as initialized. So if the commit for the shop's topics is denied, the group stays
 * uninitialized. */
static bool commit_start(rd_kafka_t *consumer, const rd_kafka_topic_partition_list_t *all,
                         const char *own, struct error *error)
{
    rd_kafka_resp_err_t status = 0;
    for (int is_own = 0; is_own <= 1 && status == 0; is_own++) {
        rd_kafka_topic_partition_list_t *part = rd_kafka_topic_partition_list_new(all->cnt);
        for (int i = 0; i < all->cnt; i++) {
            const rd_kafka_topic_partition_t *each = &all->elems[i];
            if ((strcmp(each->topic, own) == 0) == is_own) {
                rd_kafka_topic_partition_list_add(part, each->topic, each->partition)->offset =
                    each->offset;
            }
        }
        status = part->cnt > 0 ? kafka_commit(consumer, part) : 0;
        if (status != 0) {
            error_set(error, "cannot commit the first offset of topic %s: %s", part->elems[0].topic,
                      rd_kafka_err2str(status));
        }
        rd_kafka_topic_partition_list_destroy(part);
    }
    return status == 0 || has_other_member(status);
}

/* Initializes the group at the current end of its topics. Another gateway may initialize the group
 * concurrently and start accepting events. Committing end offsets that were fetched after that
 * moment would skip those events. So this checks again that the group is uninitialized before it
 * commits the offsets. */
static bool init_at_end(rd_kafka_t *consumer, const struct broker_use *use, struct error *error)
{
    const rd_kafka_metadata_t *present;
    rd_kafka_resp_err_t status = rd_kafka_metadata(consumer, 1, NULL, &present, BROKER_TIMEOUT_MS);
    if (status != 0) {
        return fail(error, "no response from Kafka", status);
    }
    rd_kafka_topic_partition_list_t *topics = kafka_subscribed_topics(use);
    rd_kafka_topic_partition_list_t *all = partitions_of(topics, present);
    bool has_begun = false;
    bool is_good =
        (rd_kafka_topic_partition_list_find(all, use->queue, 0) != NULL ||
         error_set(error, "topic %s has not propagated to all brokers yet", use->queue)) &&
        find_ends(consumer, all, kafka_queue_is_topic(use), error) &&
        check_initialized(consumer, use->queue, &has_begun, error);
    is_good = is_good && (has_begun || commit_start(consumer, all, use->queue, error));
    rd_kafka_topic_partition_list_destroy(all);
    rd_kafka_topic_partition_list_destroy(topics);
    rd_kafka_metadata_destroy(present);
    return is_good;
}

static bool check_empty(rd_kafka_t *consumer, const char *topic, bool *is_empty,
                        struct error *error)
{
    int64_t first = 0;
    int64_t end = 0;
    rd_kafka_resp_err_t status = fetch_watermarks(consumer, topic, 0, &first, &end);
    *is_empty = end == first;
    return status == 0 || fail(error, topic, status);
}

bool kafka_group_init(rd_kafka_t *consumer, const struct broker_use *use, bool *is_empty,
                      struct error *error)
{
    bool has_begun = false;
    return check_initialized(consumer, use->queue, &has_begun, error) &&
           (has_begun || init_at_end(consumer, use, error)) &&
           (!kafka_queue_is_topic(use) || check_empty(consumer, use->queue, is_empty, error));
}

/* ---- querying a single topic ---- */

/* Returns the metadata of exactly one topic, or NULL on failure. The caller destroys it. */
static const rd_kafka_metadata_t *fetch_metadata(rd_kafka_t *handle, const char *name,
                                                 struct error *error)
{
    const rd_kafka_metadata_t *metadata = NULL;
    rd_kafka_topic_t *topic = rd_kafka_topic_new(handle, name, NULL);
    rd_kafka_resp_err_t status =
        topic != NULL ? rd_kafka_metadata(handle, 0, topic, &metadata, BROKER_TIMEOUT_MS)
                      : rd_kafka_last_error();
    if (topic != NULL) {
        rd_kafka_topic_destroy(topic);
    }
    if (metadata != NULL && metadata->topic_cnt == 1) {
        return metadata;
    }
    if (metadata != NULL) {
        rd_kafka_metadata_destroy(metadata);
        status = RD_KAFKA_RESP_ERR__BAD_MSG;
    }
    error_set(error, "cannot fetch the metadata of topic %s: %s", name, rd_kafka_err2str(status));
    return NULL;
}

bool kafka_topic_is_denied(rd_kafka_t *consumer, const char *topic, bool *is_denied,
                           struct error *error)
{
    const rd_kafka_metadata_t *metadata = fetch_metadata(consumer, topic, error);
    if (metadata == NULL) {
        return false;
    }
    *is_denied = metadata->topics[0].err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED;
    rd_kafka_metadata_destroy(metadata);
    return true;
}

bool kafka_topic_was_written(rd_kafka_t *handle, const char *topic, bool *was_written,
                             struct error *error)
{
    const rd_kafka_metadata_t *metadata = fetch_metadata(handle, topic, error);
    if (metadata == NULL) {
        return false;
    }
    const rd_kafka_metadata_topic_t *found = &metadata->topics[0];
    rd_kafka_resp_err_t status = found->err;
    int64_t first = 0;
    int64_t end = 0;
    for (int i = 0; i < found->partition_cnt && status == 0 && end == 0; i++) {
        status = fetch_watermarks(handle, topic, found->partitions[i].id, &first, &end);
    }
    *was_written = end > 0;
    rd_kafka_metadata_destroy(metadata);
    return status == 0 || fail(error, topic, status);
}
