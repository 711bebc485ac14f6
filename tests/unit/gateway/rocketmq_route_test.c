/* rocketmq_route_test.c - tests the parser for a name server's dialect of JSON. */
#include "cmocka_test.h"

#include "queue/rocketmq/rocketmq_route.h"

/* Parses a route in which an unquoted numeric key follows the broker's name. */
static void assert_broker_name(const char *escaped, const char *expected)
{
    struct buffer response = {0};
    struct rocketmq_route route;
    buffer_printf(&response,
                  "{\"brokerDatas\":[{\"brokerName\":\"%s\",\"brokerAddrs\":{0:\"master:1\"}}],"
                  "\"queueDatas\":[{\"brokerName\":\"%s\"}]}",
                  escaped, escaped);
    assert_true(rocketmq_route_read(buffer_bytes(&response), &route));
    assert_int_equal(route.count, 1);
    assert_string_equal(route.items[0].broker, expected);
    assert_string_equal(route.items[0].server, "master:1");
    rocketmq_route_free(&route);
    buffer_free(&response);
}

static void only_an_unescaped_quote_ends_a_string(void **state)
{
    (void)state;
    assert_broker_name("a\\\",1:", "a\",1:");
    assert_broker_name("a\\\\\\\",1:", "a\\\",1:");
    assert_broker_name("a\\\\", "a\\");
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_an_unescaped_quote_ends_a_string),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
