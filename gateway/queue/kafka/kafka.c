/*
 * kafka.c - implements broker.h for Kafka, using librdkafka. This file opens and closes the
 * connection; kafka_consumer.c and kafka_producer.c move the messages.
 *
 * A queue in broker.h is a consumer group here, and acknowledging a message commits its offset.
 * Kafka assigns each partition to one member of the group, so several gateways share the shop's
 * events.
 *
 * The position queue stores how far the change feed has been published (feed.c). It must have a
 * single consumer, so it is a topic with one partition. The `range` strategy assigns that partition
 * to the member whose client id sorts first. Client ids contain the connection time, so the oldest
 * member keeps the partition. Sticky assignment would have the same effect, but librdkafka before
 * 2.3 aborts the process if a member leaves between joining and receiving its assignment.
 *
 * librdkafka reconnects automatically. Even so, the connection is reported as lost when no broker
 * is reachable, so that the outage is logged.
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/limits.h"
#include "kafka_address.h"
#include "kafka_consumer.h"
#include "kafka_login.h"
#include "kafka_offset_log.h"
#include "kafka_producer.h"
#include "kafka_topics.h"
#include "queue/broker_protocol.h"

/* Handles librdkafka's errors. The failure of one broker connection is not fatal, because
 * librdkafka reconnects. The connection counts as lost when all brokers are down. */
static void on_error(rd_kafka_t *, int status, const char *why, void *opaque)
{
    struct kafka *kafka = opaque;
    switch ((rd_kafka_resp_err_t)status) {
    case RD_KAFKA_RESP_ERR__TRANSPORT:
    case RD_KAFKA_RESP_ERR__RESOLVE:
    case RD_KAFKA_RESP_ERR__SSL:
        if (!kafka->is_lost) {
            error_set(&kafka->why, "%s", why); /* reported if all brokers turn out to be down */
        }
        break;
    case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN:
        if (kafka->why.text[0] == '\0') {
            error_set(&kafka->why, "cannot reach any broker: %s", why);
        }
        kafka->is_lost = kafka->is_lost || kafka->is_open;
        break;
    /* A failed login is the root cause of the other errors, so its message replaces theirs. */
    case RD_KAFKA_RESP_ERR__AUTHENTICATION:
        error_set(&kafka->why, "%s", why);
        kafka->is_lost = true;
        kafka->is_login_refused = true;
        break;
    case RD_KAFKA_RESP_ERR__FATAL:
        kafka_mark_lost(kafka, rd_kafka_err2str((rd_kafka_resp_err_t)status), why);
        break;
    default:
        break;
    }
}

/* Only polls for errors, because librdkafka's own threads keep the connection alive. */
static bool keep_alive(struct broker *broker, struct error *error)
{
    struct kafka *kafka = (struct kafka *)broker;
    if (kafka->producer != NULL) {
        rd_kafka_poll(kafka->producer, 0);
    }
    return !kafka->is_lost || kafka_fail_lost(kafka, error);
}

static void *leave_group_and_free(void *context)
{
    struct kafka *kafka = context;
    if (kafka->consumer != NULL) {
        rd_kafka_consumer_close(kafka->consumer);
        rd_kafka_destroy(kafka->consumer);
    }
    if (kafka->topics != NULL) {
        rd_kafka_topic_partition_list_destroy(kafka->topics);
    }
    if (kafka->expected != NULL) {
        rd_kafka_topic_partition_list_destroy(kafka->expected);
    }
    if (kafka->logged != NULL) {
        rd_kafka_topic_partition_list_destroy(kafka->logged);
    }
    buffer_free(&kafka->pending_offsets);
    buffer_free(&kafka->name);
    free(kafka);
    return NULL;
}

/* Closes the connection. If the group's broker hangs, librdkafka can take minutes to leave the
 * group, and this cannot be configured. The consumer is therefore closed on a separate thread,
 * which is detached if it takes longer than BROKER_TIMEOUT_MS. */
static void close_kafka(struct broker *broker)
{
    struct kafka *kafka = (struct kafka *)broker;
    pthread_t thread;
    struct timespec end;
    kafka_offset_log_end(kafka);
    /* Destroy the producer first, so that it sends nothing after another gateway has taken over. */
    if (kafka->producer != NULL) {
        rd_kafka_purge(kafka->producer, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
        rd_kafka_destroy(kafka->producer);
    }
    if (kafka->consumer == NULL ||
        pthread_create(&thread, NULL, leave_group_and_free, kafka) != 0) {
        leave_group_and_free(kafka);
        return;
    }
    clock_gettime(CLOCK_REALTIME, &end);
    end.tv_sec += BROKER_TIMEOUT_MS / 1000;
    if (pthread_timedjoin_np(thread, NULL, &end) != 0) {
        pthread_detach(thread);
    }
}

struct property {
    const char *name;
    const char *value;
};

/* Creates a producer or a consumer with the given additional properties. Returns NULL on
 * failure. */
static rd_kafka_t *new_handle(struct kafka *kafka, const struct broker_address *address,
                              rd_kafka_type_t type, const struct property *properties,
                              struct error *error)
{
    char why[256];
    rd_kafka_conf_t *conf = kafka_conf(address, error);
    if (conf == NULL) {
        return NULL;
    }
    for (; properties->name != NULL; properties++) {
        if (!kafka_conf_set(conf, properties->name, properties->value, error)) {
            rd_kafka_conf_destroy(conf);
            return NULL;
        }
    }
    rd_kafka_conf_set_opaque(conf, kafka);
    rd_kafka_conf_set_log_cb(conf, NULL);
    rd_kafka_conf_set_error_cb(conf, on_error);
    if (type == RD_KAFKA_PRODUCER) {
        rd_kafka_conf_set_dr_msg_cb(conf, kafka_on_delivery_report);
    } else {
        rd_kafka_conf_set_rebalance_cb(conf, kafka_on_rebalance);
    }
    rd_kafka_t *handle = rd_kafka_new(type, conf, why, sizeof why);
    if (handle == NULL) {
        rd_kafka_conf_destroy(conf);
        error_set(error, "cannot create a Kafka client: %s", why);
    }
    return handle;
}

static bool open_producer(struct kafka *kafka, const struct broker_address *address,
                          const struct broker_topology *topology, struct error *error)
{
    /* Idempotence keeps messages in order and prevents duplicates. The long linger time holds
     * messages back until the producer is flushed. The partitioner maps keys to partitions in the
     * same way as Kafka's Java client. */
    const struct property properties[] = {{"enable.idempotence", "true"},
                                          {"enable.gapless.guarantee", "true"},
                                          {"message.timeout.ms", "0"}, /* no timeout */
                                          {"linger.ms", "60000"},
                                          {"partitioner", "murmur2_random"},
                                          {NULL, NULL}};
    kafka->producer = new_handle(kafka, address, RD_KAFKA_PRODUCER, properties, error);
    return kafka->producer != NULL && kafka_topics_create(kafka->producer, topology, error);
}

/* Checks access to each topic before the group is initialized, to catch missing ACLs at the
 * first start. A denied topic gets no initial offset. If access were granted later, the topic
 * would be read from its beginning, and all of the shop's old orders would be replayed. */
static bool check_access(struct kafka *kafka, struct error *error)
{
    for (int i = 0; i < kafka->topics->cnt; i++) {
        const char *topic = kafka->topics->elems[i].topic;
        bool is_denied = false;
        if (!kafka_topic_is_denied(kafka->consumer, topic, &is_denied, error) ||
            (is_denied && !kafka_record_topic_denial(kafka, topic, error))) {
            return false;
        }
    }
    return true;
}

static bool open_consumer(struct kafka *kafka, const struct broker_address *address,
                          const struct broker_topology *topology, struct error *error)
{
    char name[48];
    snprintf(name, sizeof name, "holdfast-gateway-%lld", (long long)kafka_wall_clock_ms());
    kafka->is_exclusive = kafka_queue_is_topic(topology);
    /* A NULL name ends the list, so client.id is set only for an exclusive queue. */
    const struct property properties[] = {
        {"group.id", topology->queue},
        {"enable.auto.commit", "false"},
        {"auto.offset.reset", "earliest"},
        {"enable.partition.eof", kafka->on_deleted != NULL ? "true" : "false"},
        {"partition.assignment.strategy", "range"},
        {"session.timeout.ms", "6000"},
        {"topic.metadata.refresh.interval.ms", "10000"},
        {kafka->is_exclusive ? "client.id" : NULL, name},
        {NULL, NULL}};
    kafka->consumer = new_handle(kafka, address, RD_KAFKA_CONSUMER, properties, error);
    if (kafka->consumer == NULL) {
        return false;
    }
    rd_kafka_poll_set_consumer(kafka->consumer);
    kafka->topics = kafka_subscribed_topics(topology);
    for (int i = 0; i < kafka->topics->cnt; i++) {
        if (*kafka->topics->elems[i].topic == '^') { /* librdkafka would treat it as a regex */
            return error_set(error,
                             "%s is a pattern, not a topic. List each topic on its own line in the "
                             "--events file",
                             kafka->topics->elems[i].topic);
        }
    }
    if (!kafka_topics_create(kafka->consumer, topology, error) || !check_access(kafka, error) ||
        !kafka_group_init(kafka->consumer, topology, &kafka->was_idle, error) ||
        (topology->results_exchange != NULL && !kafka_offset_log_begin(kafka, error))) {
        return false;
    }
    rd_kafka_resp_err_t status = rd_kafka_subscribe(kafka->consumer, kafka->topics);
    return status == 0 ||
           error_set(error, "cannot subscribe to topics: %s", rd_kafka_err2str(status));
}

/* Adds the underlying cause to `error`. A failed request reports only "Broker transport failure".
 * The cause is delivered to the error callback, so this polls for it. */
static void explain_failure(struct kafka *kafka, struct error *error)
{
    if (kafka->producer != NULL) {
        rd_kafka_poll(kafka->producer, 0);
    }
    rd_kafka_message_t *message =
        kafka->consumer != NULL ? rd_kafka_consumer_poll(kafka->consumer, 0) : NULL;
    if (message != NULL) {
        rd_kafka_message_destroy(message);
    }
    if (kafka->is_login_refused) {
        rd_kafka_t *handle = kafka->producer != NULL ? kafka->producer : kafka->consumer;
        kafka_login_explain(rd_kafka_conf(handle), kafka->why.text, error);
    } else if (kafka->why.text[0] != '\0') {
        const struct error failure = *error;
        error_set(error, "%s (%s)", failure.text, kafka->why.text);
    }
}

static struct broker *open_kafka(const struct broker_address *address,
                                 const struct broker_topology *topology, struct error *error)
{
    struct kafka *kafka = memory_zalloc(sizeof *kafka);
    kafka->broker.protocol = &kafka_protocol;
    kafka->on_denied = topology->on_denied;
    kafka->on_deleted = topology->on_deleted;
    kafka->on_shortened = topology->on_shortened;
    kafka->duplicate_window_ms = topology->duplicate_window_ms;
    kafka->progress = topology->progress;
    kafka->context = topology->context;
    bool publishes = topology->exchange != NULL || topology->publish_queue != NULL;
    if ((!publishes || open_producer(kafka, address, topology, error)) &&
        (topology->queue == NULL || open_consumer(kafka, address, topology, error))) {
        /* If the brokers came back while the producer waited for them, its report that they are all
         * down is still queued. Consume the report now, so that it does not end this connection. */
        if (publishes) {
            rd_kafka_poll(kafka->producer, 0);
        }
        kafka->is_open = true;
        return &kafka->broker;
    }
    explain_failure(kafka, error);
    close_kafka(&kafka->broker);
    return NULL;
}

static bool queue_was_idle(const struct broker *broker)
{
    return ((const struct kafka *)broker)->was_idle;
}

static bool has_published(struct broker *broker, const struct broker_topology *topology,
                          bool *found, struct error *error)
{
    struct kafka *kafka = (struct kafka *)broker;
    kafka_stream_name(&kafka->name, topology->exchange, BROKER_CHANGES);
    /* Use the producer, because on the consumer's connection each request would wait behind a long
     * poll. */
    return kafka_topic_was_written(kafka->producer, (const char *)kafka->name.data, found, error);
}

const struct broker_protocol kafka_protocol = {
    .scheme = "kafka",
    .parse = kafka_address_parse,
    .open = open_kafka,
    .queue_was_idle = queue_was_idle,
    .has_published = has_published,
    .close = close_kafka,
    .receive = kafka_receive,
    .publish = kafka_publish,
    .dead_letter = kafka_dead_letter,
    .confirm = kafka_confirm,
    .acknowledge = kafka_acknowledge,
    .keep_alive = keep_alive,
};
