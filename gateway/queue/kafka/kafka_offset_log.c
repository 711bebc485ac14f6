/* kafka_offset_log.c - see kafka_offset_log.h. */
#include "kafka_offset_log.h"

#include <inttypes.h>
#include <sys/param.h>
#include <uv.h>

#include "base/limits.h"
#include "daemon/log.h"
#include "kafka_rewind.h"
#include "kafka_topics.h"

#define INTERVAL_NS UINT64_C(60000000000)
/* The intake waits for the fetch. */
#define POLL_TIMEOUT_MS 2000
/* Kafka answers only after a rebalance, which takes six seconds if a member has crashed. */
#define END_TIMEOUT_MS 7000
/* An entry ends beyond this size. With one more offset, it still fits into a line of the log. */
#define ENTRY_BYTES 1200

void kafka_offset_log_add(struct kafka *kafka, const rd_kafka_topic_partition_list_t *partitions)
{
    for (int i = 0; kafka->logged != NULL && i < partitions->cnt; i++) {
        const rd_kafka_topic_partition_t *each = &partitions->elems[i];
        /* The group's own topic is left out. With its offset, an incomplete file would count as
         * complete, and the missing partitions would be read from their beginning. */
        if (strcmp(each->topic, kafka->topics->elems[0].topic) != 0 &&
            rd_kafka_topic_partition_list_find(kafka->logged, each->topic, each->partition) ==
                NULL) {
            rd_kafka_topic_partition_list_add(kafka->logged, each->topic, each->partition);
        }
    }
}

/* Returns true if this process has received a message that is not committed. That happens if an
 * event waits for its order, or if a rebalance has prevented a commit. */
static bool has_uncommitted(const struct kafka *kafka, rd_kafka_topic_partition_list_t *committed)
{
    const struct kafka_progress *all = (const void *)kafka->progress->data;
    for (size_t i = 0; i < kafka->progress->len / sizeof *all; i++) {
        const rd_kafka_topic_partition_t *found = rd_kafka_topic_partition_list_find(
            committed, kafka->topics->elems[all[i].topic].topic, all[i].partition);
        if (found != NULL && all[i].received_ms != 0 && all[i].next > found->offset) {
            return true;
        }
    }
    return false;
}

static void write_entries(const rd_kafka_topic_partition_list_t *committed, const char *group,
                          bool is_exact)
{
    struct buffer text = {0};
    for (int i = 0; i < committed->cnt; i++) {
        const rd_kafka_topic_partition_t *each = &committed->elems[i];
        if (each->err == 0) { /* a partition without an offset is read from its beginning */
            buffer_printf(&text, "%s%s,%" PRId32 ",%" PRId64, text.len > 0 ? " " : "", each->topic,
                          each->partition, MAX(each->offset, 0));
        }
        if (text.len > ENTRY_BYTES || (text.len > 0 && i == committed->cnt - 1)) {
            buffer_append(&text, "", 1);
            log_always("Kafka offsets", LOG_TEXT("group", group),
                       LOG_TEXT("exact", is_exact ? "yes" : "no"),
                       LOG_TEXT("offsets", (const char *)text.data));
            buffer_clear(&text);
        }
    }
    buffer_free(&text);
}

static bool log_offsets(struct kafka *kafka, bool is_last, int timeout_ms, struct error *error)
{
    kafka->offset_log_due_ns = uv_hrtime() + INTERVAL_NS;
    if (kafka->logged->cnt == 0) {
        return true;
    }
    rd_kafka_topic_partition_list_t *committed = rd_kafka_topic_partition_list_copy(kafka->logged);
    rd_kafka_resp_err_t status = rd_kafka_committed(kafka->consumer, committed, timeout_ms);
    if (status == 0) {
        write_entries(committed, kafka->topics->elems[0].topic,
                      is_last && !has_uncommitted(kafka, committed));
    }
    rd_kafka_topic_partition_list_destroy(committed);
    return status == 0 || error_set(error, "cannot fetch committed offsets from Kafka: %s",
                                    rd_kafka_err2str(status));
}

static void log_offsets_or_warn(struct kafka *kafka, bool is_last, int timeout_ms)
{
    struct error error;
    if (kafka->logged != NULL && !kafka->is_lost &&
        !log_offsets(kafka, is_last, timeout_ms, &error)) {
        log_warning("offsets are not logged", LOG_TEXT("message", error.text));
    }
}

bool kafka_offset_log_begin(struct kafka *kafka, struct error *error)
{
    rd_kafka_topic_partition_list_t *partitions =
        kafka_list_partitions(kafka->consumer, kafka->topics, error);
    if (partitions == NULL) {
        return false;
    }
    kafka->logged = rd_kafka_topic_partition_list_new(partitions->cnt);
    kafka_offset_log_add(kafka, partitions);
    rd_kafka_topic_partition_list_destroy(partitions);
    return log_offsets(kafka, false, BROKER_TIMEOUT_MS, error);
}

void kafka_offset_log_poll(struct kafka *kafka)
{
    if (kafka->is_assigned && uv_hrtime() >= kafka->offset_log_due_ns) {
        log_offsets_or_warn(kafka, false, POLL_TIMEOUT_MS);
    }
}

void kafka_offset_log_end(struct kafka *kafka)
{
    if (kafka->is_open) {
        log_offsets_or_warn(kafka, true, END_TIMEOUT_MS);
    }
}
