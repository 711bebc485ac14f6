/*
 * kafka_topics.c - creates the gateway's Kafka topics and initializes its consumer groups.
 *
 * Each consumer group has a topic of the same name, its "own topic", which always exists. A
 * committed offset for that topic marks the group as initialized.
 */
#include "kafka_topics.h"

#include <time.h>

#include "base/limits.h"
#include "base/manual_page.h"
#include "daemon/log.h"

#define MAX_GATEWAY_TOPICS 4
#define CREATE_POLL_MS     50

/* ---- topic names ---- */

void kafka_stream_name(struct buffer *name, const char *exchange, const char *stream)
{
    buffer_clear(name);
    buffer_printf(name, "%s.%s", exchange, stream);
    buffer_append(name, "", 1);
}

bool kafka_queue_is_topic(const struct broker_topology *topology)
{
    return topology->queue != NULL && topology->binding_count == 0 && topology->queue_count == 0;
}

static void add_topic_once(rd_kafka_topic_partition_list_t *topics, const char *name)
{
    if (rd_kafka_topic_partition_list_find(topics, name, RD_KAFKA_PARTITION_UA) == NULL) {
        rd_kafka_topic_partition_list_add(topics, name, RD_KAFKA_PARTITION_UA);
    }
}

rd_kafka_topic_partition_list_t *kafka_subscribed_topics(const struct broker_topology *topology)
{
    rd_kafka_topic_partition_list_t *topics = rd_kafka_topic_partition_list_new(8);
    add_topic_once(topics, topology->queue);
    for (size_t i = 0; i < topology->binding_count; i++) {
        const struct broker_binding *binding = &topology->bindings[i];
        add_topic_once(topics, binding->exchange != NULL ? binding->exchange : binding->key);
    }
    for (size_t i = 0; i < topology->queue_count; i++) {
        add_topic_once(topics, topology->queues[i]);
    }
    return topics;
}

/* ---- creating the gateway's topics ---- */

struct required_topics {
    struct buffer names[MAX_GATEWAY_TOPICS];
    size_t count;
    size_t compacted; /* index of the compacted topic; MAX_GATEWAY_TOPICS if there is none */
};

static struct buffer *append_name(struct required_topics *required_topics)
{
    return &required_topics->names[required_topics->count++];
}

static void list_required_topics(struct required_topics *required_topics,
                                 const struct broker_topology *topology)
{
    required_topics->compacted = MAX_GATEWAY_TOPICS;
    if (topology->exchange != NULL) {
        kafka_stream_name(append_name(required_topics), topology->exchange, BROKER_ANSWERS);
        kafka_stream_name(append_name(required_topics), topology->exchange, BROKER_CHANGES);
    }
    if (topology->publish_queue != NULL) {
        buffer_append(append_name(required_topics), topology->publish_queue,
                      strlen(topology->publish_queue) + 1);
    }
    if (topology->queue != NULL) {
        required_topics->compacted =
            kafka_queue_is_topic(topology) ? required_topics->count : MAX_GATEWAY_TOPICS;
        buffer_append(append_name(required_topics), topology->queue, strlen(topology->queue) + 1);
    }
}

static bool fail(struct error *error, const char *what, rd_kafka_resp_err_t status)
{
    return error_set(error, "%s: %s", what, rd_kafka_err2str(status));
}

/* Sets missing[i] for each wanted topic that does not exist, and stores their number in *count. */
static bool find_missing(rd_kafka_t *handle, const struct required_topics *required_topics,
                         bool missing[MAX_GATEWAY_TOPICS], size_t *count, struct error *error)
{
    const rd_kafka_metadata_t *cluster_metadata;
    rd_kafka_resp_err_t status =
        rd_kafka_metadata(handle, 1, NULL, &cluster_metadata, BROKER_TIMEOUT_MS);
    if (status != 0) {
        return fail(error, "no response from Kafka", status);
    }
    *count = 0;
    for (size_t i = 0; i < required_topics->count; i++) {
        missing[i] = true;
        for (int k = 0; k < cluster_metadata->topic_cnt; k++) {
            const rd_kafka_metadata_topic_t *topic = &cluster_metadata->topics[k];
            if (topic->partition_cnt != 0 &&
                strcmp(topic->topic, (const char *)required_topics->names[i].data) == 0) {
                missing[i] = false;
            }
        }
        if (missing[i]) {
            (*count)++;
        }
    }
    rd_kafka_metadata_destroy(cluster_metadata);
    return true;
}

static rd_kafka_NewTopic_t *new_topic_spec(const char *name, bool is_compacted)
{
    char why[256];
    /* The numbers are the partition count and the replication factor. -1 selects the broker's
     * default. */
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
    const rd_kafka_topic_result_t **topic_results =
        rd_kafka_event_error(event) == 0
            ? rd_kafka_CreateTopics_result_topics(rd_kafka_event_CreateTopics_result(event), &count)
            : NULL;
    if (topic_results == NULL) {
        return error_set(error, "cannot create topics: %s", rd_kafka_event_error_string(event));
    }
    for (size_t i = 0; i < count; i++) {
        rd_kafka_resp_err_t status = rd_kafka_topic_result_error(topic_results[i]);
        if (status != 0 && status != RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS) {
            const char *reason = rd_kafka_topic_result_error_string(topic_results[i]);
            return error_set(error, "topic %s does not exist and cannot be created: %s",
                             rd_kafka_topic_result_name(topic_results[i]),
                             reason != NULL ? reason : rd_kafka_err2str(status));
        }
    }
    return true;
}

static bool create(rd_kafka_t *handle, rd_kafka_NewTopic_t **topics, size_t count,
                   struct error *error)
{
    char why[256];
    rd_kafka_queue_t *result_queue = rd_kafka_queue_new(handle);
    rd_kafka_AdminOptions_t *options = rd_kafka_AdminOptions_new(handle, RD_KAFKA_ADMIN_OP_ANY);
    rd_kafka_AdminOptions_set_operation_timeout(options, BROKER_TIMEOUT_MS, why, sizeof why);
    rd_kafka_CreateTopics(handle, topics, count, options, result_queue);
    rd_kafka_event_t *event = rd_kafka_queue_poll(result_queue, 2 * BROKER_TIMEOUT_MS);
    bool ok = check_created(event, error);
    if (event != NULL) {
        rd_kafka_event_destroy(event);
    }
    rd_kafka_AdminOptions_destroy(options);
    rd_kafka_queue_destroy(result_queue);
    return ok;
}

static bool create_missing(rd_kafka_t *handle, const struct required_topics *required_topics,
                           const bool missing[MAX_GATEWAY_TOPICS], struct error *error)
{
    rd_kafka_NewTopic_t *topics[MAX_GATEWAY_TOPICS];
    size_t count = 0;
    for (size_t i = 0; i < required_topics->count; i++) {
        if (missing[i]) {
            topics[count] = new_topic_spec((const char *)required_topics->names[i].data,
                                           i == required_topics->compacted);
            if (topics[count] != NULL) {
                count++;
            }
        }
    }
    bool ok = create(handle, topics, count, error);
    rd_kafka_NewTopic_destroy_array(topics, count);
    return ok;
}

/* Waits until the new topics appear in the metadata, which takes a moment to reach all brokers. */
static bool wait_for_topics(rd_kafka_t *handle, const struct required_topics *required_topics,
                            struct error *error)
{
    const struct timespec pause = {.tv_nsec = CREATE_POLL_MS * 1000000L};
    bool missing[MAX_GATEWAY_TOPICS];
    size_t count = 1;
    for (int waited_ms = 0; count > 0; waited_ms += CREATE_POLL_MS) {
        if (!find_missing(handle, required_topics, missing, &count, error)) {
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

bool kafka_topics_create(rd_kafka_t *handle, const struct broker_topology *topology,
                         struct error *error)
{
    struct required_topics required_topics = {0};
    bool missing[MAX_GATEWAY_TOPICS];
    size_t count = 0;
    list_required_topics(&required_topics, topology);
    bool ok = find_missing(handle, &required_topics, missing, &count, error) &&
              (count == 0 || (create_missing(handle, &required_topics, missing, error) &&
                              wait_for_topics(handle, &required_topics, error)));
    for (size_t i = 0; i < required_topics.count; i++) {
        buffer_free(&required_topics.names[i]);
    }
    return ok;
}

/* ---- initializing a consumer group ---- */

rd_kafka_topic_partition_list_t *
kafka_list_partitions(rd_kafka_t *consumer, const rd_kafka_topic_partition_list_t *topics,
                      struct error *error)
{
    const rd_kafka_metadata_t *cluster_metadata;
    rd_kafka_resp_err_t status =
        rd_kafka_metadata(consumer, 1, NULL, &cluster_metadata, BROKER_TIMEOUT_MS);
    if (status != 0) {
        fail(error, "no response from Kafka", status);
        return NULL;
    }
    rd_kafka_topic_partition_list_t *all_partitions = rd_kafka_topic_partition_list_new(16);
    for (int i = 0; i < cluster_metadata->topic_cnt; i++) {
        const rd_kafka_metadata_topic_t *topic = &cluster_metadata->topics[i];
        if (rd_kafka_topic_partition_list_find((rd_kafka_topic_partition_list_t *)topics,
                                               topic->topic, RD_KAFKA_PARTITION_UA) != NULL) {
            for (int k = 0; k < topic->partition_cnt; k++) {
                rd_kafka_topic_partition_list_add(all_partitions, topic->topic,
                                                  topic->partitions[k].id);
            }
        }
    }
    rd_kafka_metadata_destroy(cluster_metadata);
    return all_partitions;
}

rd_kafka_resp_err_t kafka_commit(rd_kafka_t *consumer,
                                 const rd_kafka_topic_partition_list_t *offsets)
{
    rd_kafka_queue_t *result_queue = rd_kafka_queue_new(consumer);
    rd_kafka_resp_err_t status = rd_kafka_commit_queue(consumer, offsets, result_queue, NULL, NULL);
    if (status == 0) {
        rd_kafka_event_t *event = rd_kafka_queue_poll(result_queue, BROKER_TIMEOUT_MS);
        status = event != NULL ? rd_kafka_event_error(event) : RD_KAFKA_RESP_ERR__TIMED_OUT;
        if (event != NULL) {
            rd_kafka_event_destroy(event);
        }
    }
    rd_kafka_queue_destroy(result_queue);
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

/* Sets *is_initialized if the group has a committed offset for its own topic. A failed query is an
 * error and never counts as "not initialized", because initializing a group again would skip all of
 * its pending events. */
static bool check_initialized(rd_kafka_t *consumer, const char *group_topic, bool *is_initialized,
                              struct error *error)
{
    rd_kafka_topic_partition_list_t *query = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(query, group_topic, 0);
    rd_kafka_resp_err_t status = rd_kafka_committed(consumer, query, BROKER_TIMEOUT_MS);
    if (status == 0) {
        status = query->elems[0].err;
    }
    *is_initialized = query->elems[0].offset >= 0;
    rd_kafka_topic_partition_list_destroy(query);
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

/* Sets each partition's offset to its end. The exception is the position topic, whose last message
 * stores the gateway's position in the change feed. That message must still be consumed, so its
 * offset is used instead. */
static bool fetch_start_offsets(rd_kafka_t *consumer,
                                rd_kafka_topic_partition_list_t *all_partitions,
                                bool is_position_topic, struct error *error)
{
    rd_kafka_resp_err_t status = 0;
    for (int i = 0; i < all_partitions->cnt && status == 0; i++) {
        int64_t first = 0;
        int64_t end = 0;
        status = fetch_watermarks(consumer, all_partitions->elems[i].topic,
                                  all_partitions->elems[i].partition, &first, &end);
        all_partitions->elems[i].offset = is_position_topic && end > first ? end - 1 : end;
    }
    return status == 0 || fail(error, "cannot fetch start offsets from Kafka", status);
}

/* Commits the initial offsets. The group's own topic is committed last, because its offset marks
 * the group as initialized. So if the commit for the other topics is denied, the group stays
 * uninitialized. */
static bool commit_start_offsets(rd_kafka_t *consumer,
                                 const rd_kafka_topic_partition_list_t *all_partitions,
                                 const char *group_topic, struct error *error)
{
    rd_kafka_resp_err_t status = 0;
    for (int pass = 0; pass < 2 && status == 0; pass++) {
        const bool wants_group_topic = pass == 1;
        rd_kafka_topic_partition_list_t *subset =
            rd_kafka_topic_partition_list_new(all_partitions->cnt);
        for (int i = 0; i < all_partitions->cnt; i++) {
            const rd_kafka_topic_partition_t *entry = &all_partitions->elems[i];
            const bool is_group_topic = strcmp(entry->topic, group_topic) == 0;
            if (is_group_topic == wants_group_topic) {
                rd_kafka_topic_partition_list_add(subset, entry->topic, entry->partition)->offset =
                    entry->offset;
            }
        }
        status = subset->cnt > 0 ? kafka_commit(consumer, subset) : 0;
        if (status != 0) {
            error_set(error, "cannot commit the first offset of topic %s: %s",
                      subset->elems[0].topic, rd_kafka_err2str(status));
        }
        rd_kafka_topic_partition_list_destroy(subset);
    }
    return status == 0 || has_other_member(status);
}

/* Leaves only the group's own topic in `partitions` if an operator has set all other offsets. */
static bool keep_chosen_offsets(rd_kafka_t *consumer, rd_kafka_topic_partition_list_t *partitions,
                                const char *group, struct error *error)
{
    rd_kafka_topic_partition_list_t *stored = rd_kafka_topic_partition_list_copy(partitions);
    rd_kafka_resp_err_t status = rd_kafka_committed(consumer, stored, BROKER_TIMEOUT_MS);
    bool ok = status == 0 || fail(error, "cannot fetch committed offsets from Kafka", status);
    for (int i = 0; ok && i < stored->cnt; i++) {
        const rd_kafka_topic_partition_t *entry = &stored->elems[i];
        if (strcmp(entry->topic, group) == 0) {
            continue;
        }
        ok = (entry->err == 0 && entry->offset >= 0) ||
             error_refuse(
                 error, ERROR_PRECONDITION,
                 "Kafka has lost the offset of partition %d of topic %s. Write the last logged "
                 "`Kafka offsets` to FILE, one per line, and run: kafka-consumer-groups "
                 "--bootstrap-server BROKER --group %s --reset-offsets --from-file FILE --execute. "
                 "If they are not exact, as after a crash, reconcile the events after them "
                 "(%s)",
                 (int)entry->partition, entry->topic, group,
                 manual_page("docs/reference/brokers.md").text);
        rd_kafka_topic_partition_list_del(partitions, entry->topic, entry->partition);
    }
    rd_kafka_topic_partition_list_destroy(stored);
    return ok;
}

/* Sets *exists if the topic that marks a group as started exists. Unlike the group's offsets, it
 * never expires. With `creates`, a missing one is created. */
static bool find_start_marker(rd_kafka_t *handle, const char *group, bool creates, bool *exists,
                              struct error *error)
{
    struct required_topics marker = {.compacted = 0}; /* so that it has one partition */
    bool missing[MAX_GATEWAY_TOPICS];
    size_t count = 0;
    kafka_stream_name(append_name(&marker), group, "started");
    bool ok = find_missing(handle, &marker, missing, &count, error) &&
              (count == 0 || !creates || create_missing(handle, &marker, missing, error));
    *exists = ok && count == 0;
    buffer_free(&marker.names[0]);
    return ok;
}

/* The marker is optional, because the gateway's user may not be allowed to create topics. */
static void mark_started(rd_kafka_t *handle, const char *group)
{
    bool existed;
    struct error why;
    if (!find_start_marker(handle, group, true, &existed, &why)) {
        error_wrap(&why, "until the first result is published, lost offsets would look like a "
                         "first start, unless you create this topic");
        log_warning("broker has no marker", LOG_TEXT("message", why.text));
    }
}

/* A group without offsets is not new if it has a marker, or a gateway has published results. */
static bool check_has_run(rd_kafka_t *consumer, const struct broker_topology *topology,
                          bool *has_run, struct error *error)
{
    *has_run = false;
    if (topology->results_exchange == NULL) {
        return true;
    }
    struct buffer name = {0};
    kafka_stream_name(&name, topology->results_exchange, BROKER_ANSWERS);
    bool ok = kafka_topic_was_written(consumer, (const char *)name.data, has_run, error);
    buffer_free(&name);
    return ok && (*has_run || find_start_marker(consumer, topology->queue, false, has_run, error));
}

static void log_first_start(const rd_kafka_topic_partition_list_t *partitions, const char *group)
{
    uint64_t skipped = 0;
    for (int i = 0; i < partitions->cnt; i++) {
        skipped += (uint64_t)partitions->elems[i].offset;
    }
    log_info("first start on Kafka", LOG_TEXT("group", group), LOG_NUMBER("skipped", skipped),
             LOG_TEXT("message", "the events that are already in the topics are not executed"));
}

/* Initializes the group at the current end of its topics. Meanwhile, another gateway may
 * initialize the group and start accepting events. The end offsets fetched here could then lie
 * beyond events that are not processed yet. So this commits the offsets only if the group is
 * still uninitialized after they were fetched. */
static bool init_at_end(rd_kafka_t *consumer, const struct broker_topology *topology,
                        struct error *error)
{
    rd_kafka_topic_partition_list_t *topics = kafka_subscribed_topics(topology);
    rd_kafka_topic_partition_list_t *all_partitions =
        kafka_list_partitions(consumer, topics, error);
    rd_kafka_topic_partition_list_destroy(topics);
    if (all_partitions == NULL) {
        return false;
    }
    bool is_initialized = false;
    bool has_run = false;
    bool ok =
        (rd_kafka_topic_partition_list_find(all_partitions, topology->queue, 0) != NULL ||
         error_set(error, "topic %s has not propagated to all brokers yet", topology->queue)) &&
        fetch_start_offsets(consumer, all_partitions, kafka_queue_is_topic(topology), error) &&
        check_has_run(consumer, topology, &has_run, error) &&
        check_initialized(consumer, topology->queue, &is_initialized, error);
    if (ok && !is_initialized) {
        ok = (!has_run || keep_chosen_offsets(consumer, all_partitions, topology->queue, error)) &&
             commit_start_offsets(consumer, all_partitions, topology->queue, error);
        if (ok && !has_run && topology->results_exchange != NULL) {
            log_first_start(all_partitions, topology->queue);
            mark_started(consumer, topology->queue);
        }
    }
    rd_kafka_topic_partition_list_destroy(all_partitions);
    return ok;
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

bool kafka_group_init(rd_kafka_t *consumer, const struct broker_topology *topology, bool *is_empty,
                      struct error *error)
{
    bool is_initialized = false;
    return check_initialized(consumer, topology->queue, &is_initialized, error) &&
           (is_initialized || init_at_end(consumer, topology, error)) &&
           (!kafka_queue_is_topic(topology) ||
            check_empty(consumer, topology->queue, is_empty, error));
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
