/* What is published to a Kafka that fails, which is librdkafka's own stand-in here. */
#include "cmocka_test.h"

#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>
#include <stdio.h>
#include <stdlib.h>

#include "queue/broker.h"

/* The protocol's numbers of requests. */
#define PRODUCE    0
#define SYNC_GROUP 14

struct fixture {
    rd_kafka_t *host;
    rd_kafka_mock_cluster_t *cluster;
    struct broker_address *address;
    struct broker *broker;
};

static const struct broker_outgoing_message change = {.exchange = "shop",
                                                      .key = "change",
                                                      .stream = BROKER_CHANGES,
                                                      .subject = "MUG",
                                                      .type = "StockChanged",
                                                      .id = "1",
                                                      .content_type = "application/json"};

/* Each message leaves by itself, as those of a batch do that is too long for one request. */
static int set_up(void **state)
{
    struct fixture *fixture = memory_zalloc(sizeof *fixture);
    const struct broker_topology use = {.exchange = "shop"};
    struct error error;
    char text[256];
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    rd_kafka_conf_set_log_cb(conf, NULL);
    fixture->host = rd_kafka_new(RD_KAFKA_PRODUCER, conf, text, sizeof text);
    fixture->cluster = rd_kafka_mock_cluster_new(fixture->host, 1);
    assert_int_equal(rd_kafka_mock_topic_create(fixture->cluster, "shop.answers", 1, 1), 0);
    assert_int_equal(rd_kafka_mock_topic_create(fixture->cluster, "shop.changes", 1, 1), 0);
    snprintf(text, sizeof text, "kafka://%s/?batch.num.messages=1",
             rd_kafka_mock_cluster_bootstraps(fixture->cluster));
    fixture->address = broker_address_parse(text, &error);
    assert_non_null(fixture->address);
    fixture->broker = broker_open(fixture->address, &use, &error);
    assert_non_null(fixture->broker);
    *state = fixture;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    broker_close(fixture->broker);
    broker_address_free(fixture->address);
    rd_kafka_mock_cluster_destroy(fixture->cluster);
    rd_kafka_destroy(fixture->host);
    free(fixture);
    return 0;
}

static enum broker_outcome confirm(struct broker *broker, struct error *error)
{
    enum broker_outcome outcome;
    do {
        outcome = broker_confirm(broker, 200, error);
    } while (outcome == BROKER_TIMED_OUT);
    return outcome;
}

/* Else a later change of an SKU would be there before an earlier one. */
static void nothing_follows_a_message_that_was_refused(void **state)
{
    struct fixture *fixture = *state;
    struct error error;
    assert_true(broker_publish(fixture->broker, &change, &error));
    assert_int_equal(confirm(fixture->broker, &error), BROKER_DONE);
    rd_kafka_mock_push_request_errors(fixture->cluster, PRODUCE, 1,
                                      RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE);
    assert_true(broker_publish(fixture->broker, &change, &error));
    assert_int_equal(confirm(fixture->broker, &error), BROKER_LOST);
    assert_non_null(strstr(error.text, "too large"));
    assert_false(broker_publish(fixture->broker, &change, &error));
}

static void a_partition_without_a_leader_is_given_up(void **state)
{
    struct fixture *fixture = *state;
    struct error error;
    assert_int_equal(rd_kafka_mock_partition_set_leader(fixture->cluster, "shop.changes", 0, -1),
                     0);
    assert_true(broker_publish(fixture->broker, &change, &error));
    assert_int_equal(confirm(fixture->broker, &error), BROKER_LOST);
    assert_non_null(strstr(error.text, "have leaders"));
}

static void a_pattern_is_no_topic(void **state)
{
    struct fixture *fixture = *state;
    static const char *const queues[] = {"^orders.*"};
    const struct broker_topology use = {.queue = "shop.events", .queues = queues, .queue_count = 1};
    struct error error;
    assert_null(broker_open(fixture->address, &use, &error));
    assert_non_null(strstr(error.text, "^orders.* is a pattern"));
}

/* With the sticky way to share partitions, librdkafka before 2.3 ends the process here. */
static void a_group_is_left_before_it_has_shared_its_partitions(void **state)
{
    struct fixture *fixture = *state;
    const struct broker_topology use = {.queue = "shop.position"};
    struct broker_message *message;
    struct error error;
    assert_int_equal(rd_kafka_mock_topic_create(fixture->cluster, use.queue, 1, 1), 0);
    rd_kafka_mock_push_request_errors(fixture->cluster, SYNC_GROUP, 1,
                                      RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED);
    struct broker *member = broker_open(fixture->address, &use, &error);
    assert_non_null(member);
    for (int looks = 0; looks < 20; looks++) { /* the stand-in lets it join after three seconds */
        assert_int_not_equal(broker_receive(member, 200, &message, &error), BROKER_DONE);
    }
    broker_close(member);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(nothing_follows_a_message_that_was_refused, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(a_partition_without_a_leader_is_given_up, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(a_group_is_left_before_it_has_shared_its_partitions, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(a_pattern_is_no_topic, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
