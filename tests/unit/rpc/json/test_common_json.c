/*
 * test_common_json.c - messages as services take and give them that know no protobuf: where they
 * are read less strictly than ours, and written in another way.
 */
#include "json_fixture.h"

#include <stdlib.h>

#include "base/limits.h"

#define EVERYTHING &holdfast__test__everything__descriptor
#define LINE       &holdfast__v1__line__descriptor
#define COUNT      &holdfast__v1__submit_count_request__descriptor

static void assert_again(const ProtobufCMessageDescriptor *type, struct buffer *wire,
                         const char *expected)
{
    struct buffer json = {0};
    struct error error;
    assert_true(message_to_common_json(type, buffer_bytes(wire), &json, &error));
    buffer_append(&json, "", 1);
    assert_string_equal((const char *)json.data, expected);
    buffer_free(&json);
    buffer_free(wire);
}

static void assert_read(const char *json, const char *expected)
{
    struct buffer wire = {0};
    struct error error;
    if (!message_from_common_json(LINE, NULL, bytes_of_string(json), &wire, &error)) {
        fail_msg("%s: %s", json, error.text);
    }
    assert_again(LINE, &wire, expected);
}

static void assert_refused(const char *json, const char *words)
{
    struct buffer wire = {0};
    struct error error = {.text = "no error"};
    buffer_append(&wire, "before", 6);
    assert_false(message_from_common_json(LINE, NULL, bytes_of_string(json), &wire, &error));
    assert_string_equal(error.text, words);
    assert_int_equal(wire.len, 6);
    buffer_free(&wire);
}

#define POT "{\"sku\":\"421\",\"warehouse\":0,\"quantity\":2}"

static void texts_and_numbers_stand_for_each_other(void **state)
{
    (void)state;
    assert_read("{\"sku\": \"421\", \"quantity\": 2}", POT);
    assert_read("{\"sku\": 421, \"quantity\": \"2\"}", POT);
    assert_read("{\"sku\": 421.0, \"quantity\": 2}", POT);
    assert_read("{\"sku\": 4.21E2, \"quantity\": 2.0}", POT);
    assert_read("{\"sku\": 123456789012345678901}",
                "{\"sku\":\"123456789012345678901\",\"warehouse\":0,\"quantity\":0}");
    assert_read("{\"sku\": 4.5}", "{\"sku\":\"4.5\",\"warehouse\":0,\"quantity\":0}");
    assert_read("{\"sku\": \"421.0\"}", "{\"sku\":\"421.0\",\"warehouse\":0,\"quantity\":0}");
    assert_read("", "{\"sku\":\"\",\"warehouse\":0,\"quantity\":0}");
    assert_refused("{\"sku\": true}", "sku: expected a string, got true");
    assert_refused("{\"quantity\": \"two\"}", "quantity: expected an integer, got \"two\"");
    assert_refused("{\"quantity\": 2.5}", "quantity: expected an integer, got 2.5");
    assert_refused("[]", "the message: expected an object, got an array");
    assert_refused("{\"sku\": 1, \"sku\": 2}", "sku: duplicate field");
}

static void unknown_keys_are_passed_over(void **state)
{
    (void)state;
    assert_read(
        "{\"a\": 1, \"sku\": 421, \"b\": {\"sku\": [1, {\"c\": []}, \"\\u00e9\"], \"d\": {}},"
        " \"quantity\": 2, \"e\": [[], {}, null, [true, {\"f\": -1.5e3}]]}",
        POT);
    assert_refused("{\"a\": [1, }",
                   "a: invalid JSON at line 1, byte 11: expected a value, got \"}\"");
    assert_refused("{\"a\": {\"b\" 1}}",
                   "a: invalid JSON at line 1, byte 12: expected a colon, got \"1}}\"");
    assert_refused(
        "{\"a\": [[]",
        "a: invalid JSON at line 1, byte 10: expected a comma or ], got the end of the input");
    struct buffer deep = {0};
    struct buffer wire = {0};
    struct error error;
    buffer_printf(&deep, "{\"a\":");
    for (int i = 0; i <= LIMIT_JSON_DEPTH; i++) {
        buffer_printf(&deep, "[");
    }
    assert_false(message_from_common_json(LINE, NULL, buffer_bytes(&deep), &wire, &error));
    assert_non_null(strstr(error.text, "expected fewer levels of nesting"));
    buffer_free(&deep);
    buffer_free(&wire);
}

/* A needed number is missed by the name that a shop's people know. */
static void needs_are_held_against_it(void **state)
{
    (void)state;
    static const struct json_requirement needs[] = {{LINE, NULL, "quantity", NULL}, {0}};
    struct buffer wire = {0};
    struct error error;
    assert_false(message_from_common_json(LINE, &(struct json_rules){.needs = needs},
                                          BYTES_LITERAL("{\"stock\": 5}"), &wire, &error));
    assert_string_equal(error.text,
                        "quantity: this field is required; set it even if its value is 0");
    assert_false(message_from_common_json(LINE, &(struct json_rules){.needs = needs},
                                          BYTES_LITERAL(""), &wire, &error));
    assert_true(message_from_common_json(LINE, &(struct json_rules){.needs = needs},
                                         BYTES_LITERAL("{\"quantity\": 0}"), &wire, &error));
    buffer_free(&wire);
}

static void queries(void **state)
{
    (void)state;
    struct buffer wire = {0};
    struct error error;
    assert_true(message_from_common_query(LINE, BYTES_LITERAL("sku=421&_=17&warehouse=&quantity=2"),
                                          &wire, &error));
    assert_again(LINE, &wire, POT);
    assert_false(message_from_common_query(LINE, BYTES_LITERAL("quantity=x"), &wire, &error));
    assert_string_equal(error.text, "quantity: expected an integer, got \"x\"");
    assert_int_equal(wire.len, 0);
    buffer_free(&wire);
}

static const ProtobufCFieldDescriptor *field_of(const char *name)
{
    return protobuf_c_message_descriptor_get_field_by_name(LINE, name);
}

/* It counts, also where it is 0 and the message has something else. */
static void parts_of_a_path(void **state)
{
    (void)state;
    struct buffer wire = {0};
    struct error error;
    assert_true(message_from_common_json(
        LINE, NULL, BYTES_LITERAL("{\"sku\":\"x\",\"quantity\":7}"), &wire, &error));
    assert_true(
        message_add_path_segment(field_of("sku"), BYTES_LITERAL("a+b%2Fc%20d"), &wire, &error));
    assert_true(message_add_path_segment(field_of("quantity"), BYTES_LITERAL("0"), &wire, &error));
    size_t len = wire.len;
    assert_false(message_add_path_segment(field_of("sku"), BYTES_LITERAL("50%"), &wire, &error));
    assert_string_equal(error.text, "sku: invalid percent-encoding");
    assert_false(message_add_path_segment(field_of("sku"), BYTES_LITERAL("%ff"), &wire, &error));
    assert_string_equal(error.text, "sku: not valid UTF-8");
    assert_false(message_add_path_segment(field_of("quantity"), BYTES_LITERAL("x"), &wire, &error));
    assert_string_equal(error.text, "quantity: expected an integer, got \"x\"");
    assert_int_equal(wire.len, len);
    assert_again(LINE, &wire, "{\"sku\":\"a+b/c d\",\"warehouse\":0,\"quantity\":0}");
}

/* Keys as in the .proto file, all of them; and numbers are numbers. */
static void what_is_written(void **state)
{
    (void)state;
    struct buffer wire = {0};
    struct error error;
    assert_true(message_from_json(COUNT, BYTES_LITERAL("{\"countId\": \"c\"}"), &wire, &error));
    struct buffer json = {0};
    assert_true(message_to_common_json(COUNT, buffer_bytes(&wire), &json, &error));
    buffer_append(&json, "", 1);
    assert_non_null(strstr((const char *)json.data, "\"count_id\":\"c\""));
    assert_non_null(strstr((const char *)json.data, "\"counted_at\":null"));
    buffer_clear(&json);
    buffer_clear(&wire);
    assert_true(message_from_json(
        EVERYTHING,
        BYTES_LITERAL(
            "{\"anInt64\": \"-9223372036854775808\", \"packedSint64s\": [9007199254740993]}"),
        &wire, &error));
    assert_true(message_to_common_json(EVERYTHING, buffer_bytes(&wire), &json, &error));
    buffer_append(&json, "", 1);
    assert_non_null(strstr((const char *)json.data, "\"an_int64\":-9223372036854775808,"));
    assert_non_null(strstr((const char *)json.data, "\"packed_sint64s\":[9007199254740993],"));
    assert_non_null(strstr((const char *)json.data, "\"nested\":null,"));
    buffer_free(&json);
    buffer_free(&wire);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(texts_and_numbers_stand_for_each_other),
        cmocka_unit_test(unknown_keys_are_passed_over),
        cmocka_unit_test(needs_are_held_against_it),
        cmocka_unit_test(queries),
        cmocka_unit_test(parts_of_a_path),
        cmocka_unit_test(what_is_written),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
