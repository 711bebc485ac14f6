/*
 * test_message_from_query.c - query strings: how they are encoded, and what each type's value is.
 */
#include "json_fixture.h"

#define EVERYTHING &holdfast__test__everything__descriptor
#define GET_STOCK  &holdfast__v1__get_stock_request__descriptor

/* Read as the message that the JSON stands for. */
static void assert_same(const ProtobufCMessageDescriptor *type, const char *query, const char *json)
{
    struct buffer wire = {0};
    struct buffer read = {0};
    struct buffer expected = {0};
    struct error error;
    if (!message_from_query(type, bytes_of_string(query), &wire, &error)) {
        fail_msg("%s: %s", query, error.text);
    }
    assert_true(message_to_json(type, buffer_bytes(&wire), &read, &error));
    buffer_clear(&wire);
    assert_true(message_from_json(type, bytes_of_string(json), &wire, &error));
    assert_true(message_to_json(type, buffer_bytes(&wire), &expected, &error));
    buffer_append(&read, "", 1);
    buffer_append(&expected, "", 1);
    assert_string_equal((const char *)read.data, (const char *)expected.data);
    buffer_free(&wire);
    buffer_free(&read);
    buffer_free(&expected);
}

static void assert_refused(const ProtobufCMessageDescriptor *type, const char *query,
                           const char *expected)
{
    struct buffer wire = {0};
    struct error error = {.text = "no error"};
    buffer_append(&wire, "before", 6);
    bool good = message_from_query(type, bytes_of_string(query), &wire, &error);
    assert_string_equal(error.text, expected);
    assert_false(good);
    assert_int_equal(wire.len, 6);
    buffer_free(&wire);
}

static void pairs_are_decoded(void **state)
{
    (void)state;
    assert_same(GET_STOCK, "", "{}");
    assert_same(GET_STOCK, "sku=TEAPOT&warehouse=1", "{\"sku\": \"TEAPOT\", \"warehouse\": 1}");
    assert_same(GET_STOCK, "&min%5Flog_index=7&&sku=a+%2b%20%C3%a9%3D=%26&",
                "{\"minLogIndex\": 7, \"sku\": \"a + \xc3\xa9==&\"}");
    assert_same(GET_STOCK, "sku", "{\"sku\": \"\"}");
    assert_refused(GET_STOCK, "sku=50%", "the message: invalid percent-encoding in the query");
    assert_refused(GET_STOCK, "sku=%4g", "the message: invalid percent-encoding in the query");
    assert_refused(GET_STOCK, "sku=%ff", "sku: not valid UTF-8");
    assert_refused(GET_STOCK, "sku%00=A",
                   "sku\\u0000: unknown field; valid fields: sku, warehouse, consistency, "
                   "minLogIndex, maxAge");
    assert_refused(GET_STOCK, "sku=A&sku=B", "sku: duplicate field");
    assert_refused(GET_STOCK, "minLogIndex=1&min_log_index=1",
                   "min_log_index: duplicate field, already given as minLogIndex");
    assert_refused(GET_STOCK, "warehouse=one", "warehouse: expected an integer, got \"one\"");
}

static void values_of_all_types(void **state)
{
    (void)state;
    assert_same(GET_STOCK, "consistency=STALE", "{\"consistency\": 1}");
    assert_same(GET_STOCK, "consistency=1", "{\"consistency\": 1}");
    assert_same(EVERYTHING, "aBool=true&aDouble=-1.5&someBytes=QUI%3D&colour=-3",
                "{\"aBool\": true, \"aDouble\": -1.5, \"someBytes\": \"QUI=\", \"colour\": -3}");
    assert_same(EVERYTHING, "aBool=false", "{}");
    assert_same(EVERYTHING, "aString=null&strings=true&strings=1",
                "{\"aString\": \"null\", \"strings\": [\"true\", \"1\"]}");
    assert_same(EVERYTHING, "time=2026-12-23T10:00:00%2B01:00&span=1.5s",
                "{\"time\": \"2026-12-23T09:00:00Z\", \"span\": \"1.5s\"}");
    assert_same(EVERYTHING,
                "times=2026-12-23T10:00:00Z&int32s=2&times=2026-12-24T10:00:00Z&int32s=1",
                "{\"times\": [\"2026-12-23T10:00:00Z\", \"2026-12-24T10:00:00Z\"], "
                "\"int32s\": [2, 1]}");
    assert_refused(EVERYTHING, "aBool=1", "aBool: expected true or false, got \"1\"");
    assert_refused(EVERYTHING, "int32s=1&int32s=x", "int32s: expected an integer, got \"x\"");
    assert_refused(
        EVERYTHING, "time=%221%22",
        "time: expected a timestamp such as \"2026-12-23T10:00:00Z\", got \"\\\"1\\\"\"");
}

static void messages_are_json(void **state)
{
    (void)state;
    const ProtobufCMessageDescriptor *batch = &holdfast__v1__batch_get_stock_request__descriptor;
    const char *keys = "{\"keys\": [{\"sku\": \"A\"}, {\"sku\": \"B\", \"warehouse\": 2}]}";
    assert_same(batch, "keys={\"sku\":\"A\"}&keys={\"sku\":\"B\",\"warehouse\":2}", keys);
    assert_same(batch, "keys=[{\"sku\":\"A\"},{\"sku\":\"B\",\"warehouse\":2}]", keys);
    assert_same(EVERYTHING, "nested={\"aBool\":true}&by_text={\"a\":1}",
                "{\"nested\": {\"aBool\": true}, \"byText\": {\"a\": 1}}");
    assert_same(EVERYTHING, "nested=null", "{}");
    assert_refused(batch, "keys={\"sku\":\"A\"}&keys={\"SKU\":\"B\"}",
                   "keys.SKU: unknown field; valid fields: sku, warehouse");
    assert_refused(batch, "keys=A",
                   "keys: invalid JSON at line 1, byte 1: expected a value, got \"A\"");
    assert_refused(EVERYTHING, "byText={}&byText={}", "byText: duplicate field");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(pairs_are_decoded),
        cmocka_unit_test(values_of_all_types),
        cmocka_unit_test(messages_are_json),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
