/* Where a broker is, as people write it; and no error has the password. */
#include "cmocka_test.h"

#include <librdkafka/rdkafka.h>

#include "queue/broker.h"
#include "queue/kafka/kafka_address.h"

static struct broker_address *parse(const char *url)
{
    struct error error;
    struct broker_address *address = broker_address_parse(url, &error);
    if (address == NULL) {
        fail_msg("%s: %s", url, error.text);
    }
    return address;
}

static void assert_property(const struct broker_address *address, const char *name,
                            const char *expected)
{
    struct error error;
    char value[200] = "";
    size_t len = sizeof value;
    rd_kafka_conf_t *conf = kafka_conf(address, &error);
    assert_non_null(conf);
    rd_kafka_conf_get(conf, name, value, &len);
    rd_kafka_conf_destroy(conf);
    assert_string_equal(value, expected);
}

static void kafka_has_several_hosts(void **state)
{
    (void)state;
    struct broker_address *address = parse("kafka://one,two:9093,[::1],[::1]:9094");
    assert_string_equal(address->text, "one:9092,two:9093,[::1]:9092,[::1]:9094");
    assert_false(address->has_tls);
    assert_property(address, "security.protocol", "plaintext");
    broker_address_free(address);
}

static void kafka_has_a_login_and_properties(void **state)
{
    (void)state;
    struct broker_address *address =
        parse("kafkas://sh%40p:p%2Fw%3a@host/?sasl.mechanism=SCRAM-SHA-512&client.rack=a%26b");
    assert_string_equal(address->text, "host:9092");
    assert_property(address, "security.protocol", "sasl_ssl");
    assert_property(address, "sasl.username", "sh@p");
    assert_property(address, "sasl.password", "p/w:");
    assert_property(address, "sasl.mechanism", "SCRAM-SHA-512");
    assert_property(address, "client.rack", "a&b");
    broker_address_free(address);
}

static void rocketmq_has_name_servers(void **state)
{
    (void)state;
    struct broker_address *address = parse("rocketmq://key:secret@one,two:9877");
    assert_string_equal(address->text, "one:9876,two:9877");
    assert_string_equal(address->password, "secret");
    broker_address_free(address);
}

static void rabbitmq_has_a_vhost(void **state)
{
    (void)state;
    struct broker_address *address = parse("amqps://shop:s%40@rabbit/orders");
    assert_string_equal(address->text, "rabbit:5671/orders");
    assert_string_equal(address->password, "s@");
    assert_true(address->has_tls);
    broker_address_free(address);
}

static void what_is_none_is_refused_without_its_password(void **state)
{
    static const char *const wrong[][2] = {
        {"http://ann:secret@host", "amqp://"},
        {"kafka//ann:secret@host", "amqp://"},
        {"kafkax://ann:secret@host", "amqp://"},
        {"amqp://ann:secret@host:port", "amqp://user:password@host:5672/vhost"},
        {"rocket://ann:secret@host", "rocketmq://"},
        {"kafka://ann:secret?tail@host", "%3F"},
        {"kafka://ann:1234?secret@host", "%3F"},
        {"rocketmq://ann:secret?tail@host", "%3F"},
        {"kafka://", "kafka://user:password@host"},
        {"kafka://ann:secret@", "kafka://user:password@host"},
        {"kafka://ann:secret@tail@host:x", "x"},
        {"kafka://ann:secret%4@host", "kafka://user:password@host"},
        {"kafka://ann:secret%00@host", "kafka://user:password@host"},
        {"kafka://ann:secret@host/topic", "kafka://user:password@host"},
        {"kafka://ann:secret@host:99999", "99999"},
        {"rocketmqs://ann:secret@host", "TLS"},
        {"kafka://ann:secret@host/?no.such=1", "no.such"},
        {"kafka://ann:secret@host/?linger.ms=soon", "linger.ms"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        struct error error;
        if (broker_address_parse(wrong[i][0], &error) != NULL) {
            fail_msg("%s is taken", wrong[i][0]);
        }
        if (strstr(error.text, wrong[i][1]) == NULL || strstr(error.text, "secret") != NULL) {
            fail_msg("%s: %s", wrong[i][0], error.text);
        }
    }
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(kafka_has_several_hosts),
        cmocka_unit_test(kafka_has_a_login_and_properties),
        cmocka_unit_test(rocketmq_has_name_servers),
        cmocka_unit_test(rabbitmq_has_a_vhost),
        cmocka_unit_test(what_is_none_is_refused_without_its_password),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
