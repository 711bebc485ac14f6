/*
 * Where the gateway continues in a Kafka partition that has lost its end.
 *
 * The broker is librdkafka's mock, which can neither lose messages nor search by time. The tests
 * therefore commit an offset beyond the end or inject the broker's error, and answer the search
 * themselves. tests/gateway/test_kafka_rewind.py truncates the log of a real Kafka.
 */
#include "cmocka_test.h"

#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>
#include <stdio.h>
#include <time.h>

#include "queue/broker.h"
#include "queue/kafka/kafka_rewind.h"
#include "queue/kafka/kafka_topics.h"

#define HOUR_MS       INT64_C(3600000)
#define WINDOW_MS     (23 * HOUR_MS)
#define NOW_MS        (1000 * HOUR_MS) /* in the tests without a broker */
#define GROUP         "shop.events"
#define TOPIC         "orders"
#define TOPIC_BROKER  2
#define FETCH_REQUEST 1
#define MAX_POLLS     300

static struct fixture {
    rd_kafka_t *producer;
    rd_kafka_t *admin;    /* reads and sets the group's offsets, without joining the group */
    rd_kafka_t *consumer; /* the gateway's */
    rd_kafka_mock_cluster_t *cluster;
    struct broker_address *address;
    struct broker *broker;
    struct buffer progress;
    int64_t timestamps[16];
    int64_t count;
    int shortened;
    int searches;
} fixture;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's name */
typeof(rd_kafka_offsets_for_times) __wrap_rd_kafka_offsets_for_times;
typeof(rd_kafka_subscribe) __wrap_rd_kafka_subscribe, __real_rd_kafka_subscribe;

rd_kafka_resp_err_t __wrap_rd_kafka_subscribe(rd_kafka_t *consumer,
                                              const rd_kafka_topic_partition_list_t *topics)
{
    fixture.consumer = consumer;
    return __real_rd_kafka_subscribe(consumer, topics);
}

rd_kafka_resp_err_t __wrap_rd_kafka_offsets_for_times(rd_kafka_t *consumer,
                                                      rd_kafka_topic_partition_list_t *query,
                                                      int timeout_ms)
{
    (void)consumer;
    (void)timeout_ms;
    fixture.searches++;
    int64_t found = 0;
    while (found < fixture.count && fixture.timestamps[found] < query->elems[0].offset) {
        found++;
    }
    query->elems[0].offset = found < fixture.count ? found : RD_KAFKA_OFFSET_END;
    return RD_KAFKA_RESP_ERR_NO_ERROR;
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static rd_kafka_t *new_client(rd_kafka_type_t type, const char *name, const char *value)
{
    char why[256];
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    rd_kafka_conf_set_log_cb(conf, NULL);
    assert_int_equal(rd_kafka_conf_set(conf, name, value, why, sizeof why), RD_KAFKA_CONF_OK);
    return rd_kafka_new(type, conf, why, sizeof why);
}

static int set_up(void **state)
{
    (void)state;
    char url[256];
    struct error error;
    fixture = (struct fixture){0};
    fixture.producer = new_client(RD_KAFKA_PRODUCER, "test.mock.num.brokers", "2");
    fixture.cluster = rd_kafka_handle_mock_cluster(fixture.producer);
    assert_int_equal(rd_kafka_mock_topic_create(fixture.cluster, GROUP, 1, 1), 0);
    assert_int_equal(rd_kafka_mock_topic_create(fixture.cluster, TOPIC, 1, 1), 0);
    /* With a broker of its own, the topic is in every fetch that gets an injected error. */
    assert_int_equal(rd_kafka_mock_partition_set_leader(fixture.cluster, GROUP, 0, 1), 0);
    assert_int_equal(rd_kafka_mock_partition_set_leader(fixture.cluster, TOPIC, 0, TOPIC_BROKER),
                     0);
    const char *servers = rd_kafka_mock_cluster_bootstraps(fixture.cluster);
    fixture.admin = new_client(RD_KAFKA_CONSUMER, "group.id", GROUP);
    assert_int_equal(rd_kafka_brokers_add(fixture.admin, servers), 2);
    snprintf(url, sizeof url, "kafka://%s/?fetch.wait.max.ms=20", servers);
    fixture.address = broker_address_parse(url, &error);
    assert_non_null(fixture.address);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    broker_close(fixture.broker);
    broker_address_free(fixture.address);
    buffer_free(&fixture.progress);
    rd_kafka_destroy(fixture.admin);
    rd_kafka_destroy(fixture.producer);
    return 0;
}

/* Appends an event whose body is its offset. */
static void send_event(int64_t age_minutes)
{
    int64_t offset = fixture.count++;
    fixture.timestamps[offset] = (time(NULL) - 60 * age_minutes) * 1000;
    const rd_kafka_vu_t fields[] = {
        {.vtype = RD_KAFKA_VTYPE_TOPIC, .u.cstr = TOPIC},
        {.vtype = RD_KAFKA_VTYPE_VALUE, .u.mem = {&offset, sizeof offset}},
        {.vtype = RD_KAFKA_VTYPE_TIMESTAMP, .u.i64 = fixture.timestamps[offset]},
        {.vtype = RD_KAFKA_VTYPE_MSGFLAGS, .u.i = RD_KAFKA_MSG_F_COPY}};
    assert_null(rd_kafka_produceva(fixture.producer, fields, sizeof fields / sizeof fields[0]));
    assert_int_equal(rd_kafka_flush(fixture.producer, 60000), 0);
}

static void on_deleted(void *context, const char *topic, uint64_t count)
{
    (void)context;
    fail_msg("%d events of %s are reported as deleted", (int)count, topic);
}

static void on_shortened(void *context, const char *topic)
{
    (void)context;
    assert_string_equal(topic, TOPIC);
    fixture.shortened++;
}

static int64_t duplicate_window_ms(void *context)
{
    (void)context;
    return WINDOW_MS;
}

static void connect_gateway(void)
{
    static const char *const queues[] = {TOPIC};
    const struct broker_topology topology = {.queue = GROUP,
                                             .queues = queues,
                                             .queue_count = 1,
                                             .on_deleted = on_deleted,
                                             .on_shortened = on_shortened,
                                             .duplicate_window_ms = duplicate_window_ms,
                                             .progress = &fixture.progress};
    struct error error;
    fixture.broker = broker_open(fixture.address, &topology, &error);
    assert_non_null(fixture.broker);
}

/* Connects as a member of an initialized group. A negative `offset` means that it has none. */
static void open_at(int64_t offset)
{
    rd_kafka_topic_partition_list_t *offsets = rd_kafka_topic_partition_list_new(2);
    rd_kafka_topic_partition_list_add(offsets, GROUP, 0)->offset = 0;
    if (offset >= 0) {
        rd_kafka_topic_partition_list_add(offsets, TOPIC, 0)->offset = offset;
    }
    assert_int_equal(kafka_commit(fixture.admin, offsets), 0);
    rd_kafka_topic_partition_list_destroy(offsets);
    connect_gateway();
}

static int64_t committed_offset(void)
{
    rd_kafka_topic_partition_list_t *query = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(query, TOPIC, 0);
    assert_int_equal(rd_kafka_committed(fixture.admin, query, 60000), 0);
    const int64_t offset = query->elems[0].offset;
    rd_kafka_topic_partition_list_destroy(query);
    return offset;
}

/* Receives the next event, and returns its number for acknowledge. */
static uint64_t expect_event(int64_t offset)
{
    struct broker_message *message = NULL;
    struct error error;
    enum broker_outcome outcome = BROKER_TIMED_OUT;
    for (int polls = 0; outcome == BROKER_TIMED_OUT && polls < MAX_POLLS; polls++) {
        outcome = broker_receive(fixture.broker, 200, &message, &error);
    }
    assert_int_equal(outcome, BROKER_DONE);
    assert_memory_equal(message->body.data, &offset, sizeof offset);
    const uint64_t number = message->number;
    broker_message_free(message);
    return number;
}

static void acknowledge(uint64_t number)
{
    struct error error;
    assert_true(broker_acknowledge(fixture.broker, number, &error));
}

/* Injects the error twice, because librdkafka turns it into an end-of-partition event if it is the
 * first response at the end. Otherwise the second error only repeats the move to the start. */
static void refuse_next_fetch(void)
{
    for (int i = 0; i < 2; i++) {
        assert_int_equal(rd_kafka_mock_broker_push_request_error_rtts(
                             fixture.cluster, TOPIC_BROKER, FETCH_REQUEST, 1,
                             RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE, 0),
                         0);
    }
}

static void a_new_gateway_skips_nothing_from_the_last_hour_on(void **state)
{
    (void)state;
    send_event(70);
    send_event(50);
    send_event(500);
    open_at(10);
    expect_event(1);
    assert_int_equal(committed_offset(), 1); /* a restart would continue here too */
    acknowledge(expect_event(2));
    assert_int_equal(committed_offset(), 3);
    assert_int_equal(fixture.shortened, 1);
}

static void an_event_from_the_future_does_not_begin_the_hour(void **state)
{
    (void)state;
    send_event(INT64_C(-30) * 24 * 60);
    send_event(180);
    send_event(-5);
    send_event(500);
    open_at(10);
    expect_event(2);
    assert_int_equal(committed_offset(), 2);
    expect_event(3);
}

static void a_running_gateway_counts_from_its_last_event(void **state)
{
    (void)state;
    send_event(370);
    send_event(350);
    send_event(300);
    open_at(2);
    acknowledge(expect_event(2));
    assert_int_equal(fixture.shortened, 0);
    refuse_next_fetch();
    expect_event(1);
    assert_int_equal(fixture.shortened, 1);
}

static void unacknowledged_events_are_not_skipped(void **state)
{
    (void)state;
    send_event(500);
    send_event(500);
    send_event(0);
    open_at(1);
    expect_event(1);
    const uint64_t before = expect_event(2);
    refuse_next_fetch();
    expect_event(1);
    acknowledge(before); /* its offset may now belong to another event */
    assert_int_equal(committed_offset(), 1);
}

/* Moves the gateway's consumer without the gateway's knowledge. Since 2.1, librdkafka then asks the
 * leader where `leader_epoch` ended, unless it is -1. */
static void move_consumer(int64_t offset, int32_t leader_epoch)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(list, TOPIC, 0)->offset = offset;
#if RD_KAFKA_VERSION >= 0x02010000
    rd_kafka_topic_partition_set_leader_epoch(&list->elems[0], leader_epoch);
#else
    assert_int_equal(leader_epoch, -1);
#endif
    assert_null(rd_kafka_seek_partitions(fixture.consumer, list, 60000));
    assert_int_equal(list->elems[0].err, 0);
    rd_kafka_topic_partition_list_destroy(list);
}

static void unacknowledged_events_before_the_lost_ones_are_not_committed(void **state)
{
    (void)state;
    send_event(0);
    send_event(0);
    open_at(0);
    expect_event(0);
    expect_event(1);
    move_consumer(1, -1);
    expect_event(0);
    assert_int_equal(committed_offset(), 0);
}

/* A search would skip the late events that arrive meanwhile. */
static void the_end_of_a_partition_needs_no_search(void **state)
{
    (void)state;
    struct broker_message *message = NULL;
    struct error error;
    open_at(10);
    for (int polls = 0; fixture.shortened == 0 && polls < MAX_POLLS; polls++) {
        assert_int_equal(broker_receive(fixture.broker, 200, &message, &error), BROKER_TIMED_OUT);
    }
    assert_int_equal(committed_offset(), 0);
    assert_int_equal(fixture.searches, 0);
    send_event(500);
    expect_event(0);
}

#if RD_KAFKA_VERSION >= 0x02010000
static void late_events_after_an_unclean_election_are_not_skipped(void **state)
{
    (void)state;
    send_event(600);
    open_at(0);
    expect_event(0);
    const int32_t old_epoch = kafka_progress_of(&fixture.progress, 1, 0)->leader_epoch;
    assert_int_equal(rd_kafka_mock_partition_set_leader(fixture.cluster, TOPIC, 0, TOPIC_BROKER),
                     0);
    send_event(500);
    send_event(0);
    expect_event(1);
    acknowledge(expect_event(2));
    /* Pretend that these two offsets were read from the old leader, and held other events. */
    kafka_progress_of(&fixture.progress, 1, 0)->leader_epoch = old_epoch;
    move_consumer(3, old_epoch);
    expect_event(1);
    assert_int_equal(committed_offset(), 1);
    assert_int_equal(fixture.shortened, 1);
}
#endif

static void a_topic_without_an_offset_is_read_from_its_start(void **state)
{
    (void)state;
    send_event(500);
    send_event(0);
    open_at(-1);
    expect_event(0);
    expect_event(1);
    refuse_next_fetch(); /* as after the topic was recreated */
    expect_event(0);
    assert_int_equal(fixture.shortened, 0);
}

static void a_wrong_timestamp_does_not_move_the_hour(void **state)
{
    (void)state;
    const int64_t received_ms = NOW_MS - 5 * HOUR_MS;
    const int64_t timestamps[] = {0, -1, NOW_MS + HOUR_MS};
    for (size_t i = 0; i < sizeof timestamps / sizeof timestamps[0]; i++) {
        struct kafka_progress progress = {0};
        kafka_progress_receive(&progress, received_ms, received_ms);
        kafka_progress_receive(&progress, timestamps[i], received_ms);
        assert_int_equal(kafka_rewind_time(&progress, WINDOW_MS, NOW_MS), received_ms - HOUR_MS);
    }
}

static void events_whose_ids_may_be_purged_are_not_read_again(void **state)
{
    (void)state;
    const int64_t old_ms = NOW_MS - 72 * HOUR_MS;
    struct kafka_progress progress = {0};
    kafka_progress_receive(&progress, old_ms, old_ms); /* before a long outage */
    assert_int_equal(kafka_rewind_time(&progress, WINDOW_MS, NOW_MS), old_ms + 1);
    kafka_progress_receive(&progress, old_ms, NOW_MS); /* a late event */
    assert_int_equal(kafka_rewind_time(&progress, WINDOW_MS, NOW_MS), NOW_MS - WINDOW_MS);
}

static void progress_is_forgotten_once_another_gateway_has_read_on(void **state)
{
    (void)state;
    struct buffer all = {0};
    for (int32_t partition = 0; partition < 2; partition++) {
        struct kafka_progress *progress = kafka_progress_of(&all, 1, partition);
        kafka_progress_move(progress, 7, 8);
        kafka_progress_receive(progress, NOW_MS - 5 * HOUR_MS, NOW_MS - 5 * HOUR_MS);
        kafka_progress_move(progress, 8 + partition, 10);
    }
    assert_int_equal(kafka_rewind_time(kafka_progress_of(&all, 1, 0), WINDOW_MS, NOW_MS),
                     NOW_MS - 6 * HOUR_MS);
    assert_int_equal(kafka_rewind_time(kafka_progress_of(&all, 1, 1), WINDOW_MS, NOW_MS),
                     NOW_MS - HOUR_MS);
    assert_int_equal(kafka_rewind_time(kafka_progress_of(&all, 2, 0), WINDOW_MS, NOW_MS),
                     NOW_MS - HOUR_MS);
    buffer_free(&all);
}

#define WITH_BROKER(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void)
{
    static const struct CMUnitTest tests[] = {
        WITH_BROKER(a_new_gateway_skips_nothing_from_the_last_hour_on),
        WITH_BROKER(an_event_from_the_future_does_not_begin_the_hour),
        WITH_BROKER(a_running_gateway_counts_from_its_last_event),
        WITH_BROKER(unacknowledged_events_are_not_skipped),
        WITH_BROKER(unacknowledged_events_before_the_lost_ones_are_not_committed),
        WITH_BROKER(the_end_of_a_partition_needs_no_search),
#if RD_KAFKA_VERSION >= 0x02010000
        WITH_BROKER(late_events_after_an_unclean_election_are_not_skipped),
#endif
        WITH_BROKER(a_topic_without_an_offset_is_read_from_its_start),
        cmocka_unit_test(a_wrong_timestamp_does_not_move_the_hour),
        cmocka_unit_test(events_whose_ids_may_be_purged_are_not_read_again),
        cmocka_unit_test(progress_is_forgotten_once_another_gateway_has_read_on),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
