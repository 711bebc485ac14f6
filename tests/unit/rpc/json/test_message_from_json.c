/*
 * test_message_from_json.c - what is read, what is refused, and in which words.
 */
#include "json_fixture.h"

#include <stdlib.h>

#define EVERYTHING &holdfast__test__everything__descriptor
#define RESERVE    &holdfast__v1__reserve_request__descriptor
#define SET_STOCK  &holdfast__v1__set_stock_request__descriptor
#define GET_STOCK  &holdfast__v1__get_stock_request__descriptor

#define REFUSED(type, json, expected)                                                              \
    assert_not_read(type, NULL, bytes_of(json, sizeof(json) - 1), expected)

/* One key of Everything by its name in the message, and the value that it is read as. */
static void assert_value(const char *key, const char *value, const char *expected)
{
    char json[1000];
    struct buffer wire = {0};
    struct buffer out = {0};
    struct error error;
    snprintf(json, sizeof json, "{\"%s\": %s}", key, value);
    if (!message_from_json(EVERYTHING, bytes_of_string(json), &wire, &error) ||
        !message_to_json(EVERYTHING, buffer_bytes(&wire), &out, &error)) {
        fail_msg("%s: %s", json, error.text);
    }
    buffer_append(&out, "", 1);
    snprintf(json, sizeof json, "\"%s\":%s,\"", key, expected);
    if (strstr((const char *)out.data, json) == NULL) {
        fail_msg("%s of %s is not in %s", json, value, (const char *)out.data);
    }
    buffer_free(&wire);
    buffer_free(&out);
}

static void assert_no_value(const char *key, const char *value, const char *words)
{
    char json[1000];
    char expected[1000];
    snprintf(json, sizeof json, "{\"%s\": %s}", key, value);
    snprintf(expected, sizeof expected, "%s: %s", key, words);
    assert_not_read(EVERYTHING, NULL, bytes_of_string(json), expected);
}

static void keys_are_read_in_both_forms(void **state)
{
    (void)state;
    const char *expected = "{\"sku\":\"TEAPOT\",\"warehouse\":2,\"consistency\":\"STALE\","
                           "\"minLogIndex\":7}";
    assert_read_as(GET_STOCK,
                   "{\"sku\": \"TEAPOT\", \"warehouse\": 2, \"consistency\": \"STALE\", "
                   "\"minLogIndex\": 7}",
                   expected);
    assert_read_as(GET_STOCK,
                   "\n{\"min_log_index\":\"7\",\"consistency\":1,\"warehouse\":2.0,"
                   "\"sku\":\"TEAPOT\"} ",
                   expected);
}

static void unknown_keys_are_refused(void **state)
{
    (void)state;
    REFUSED(GET_STOCK, "{\"SKU\": \"A\"}",
            "SKU: unknown field; valid fields: sku, warehouse, consistency, minLogIndex, maxAge");
    REFUSED(GET_STOCK, "{\"sku\\u0001\": \"A\"}",
            "sku\\u0001: unknown field; valid fields: sku, warehouse, consistency, minLogIndex, "
            "maxAge");
    REFUSED(RESERVE, "{\"lines\": [{}, {\"qty\": 1}]}",
            "lines[1].qty: unknown field; valid fields: sku, warehouse, quantity");
    REFUSED(&holdfast__v1__get_settings_request__descriptor, "{\"\": 1}",
            ": unknown field; valid fields: consistency, minLogIndex, maxAge");
    /* min_logIndex, minLog_index: neither form. */
    REFUSED(GET_STOCK, "{\"min_logIndex\": 1}",
            "min_logIndex: unknown field; valid fields: sku, warehouse, consistency, minLogIndex, "
            "maxAge");
}

static void keys_come_once(void **state)
{
    (void)state;
    REFUSED(GET_STOCK, "{\"sku\": \"A\", \"sku\": \"A\"}", "sku: duplicate field");
    REFUSED(GET_STOCK, "{\"min_log_index\": 1, \"minLogIndex\": 1}",
            "minLogIndex: duplicate field, already given as min_log_index");
    REFUSED(RESERVE, "{\"lines\": [{\"sku\": \"A\"}, {\"sku\": \"B\", \"sku\": \"C\"}]}",
            "lines[1].sku: duplicate field");
    REFUSED(SET_STOCK, "{\"on_hand\": null, \"onHand\": 1}",
            "onHand: duplicate field, already given as on_hand");
}

static void null_is_nothing(void **state)
{
    (void)state;
    assert_read_as(GET_STOCK, "{\"sku\": null, \"consistency\": null}",
                   "{\"sku\":\"\",\"warehouse\":0,\"consistency\":\"LINEARIZABLE\","
                   "\"minLogIndex\":0}");
    REFUSED(EVERYTHING, "{\"strings\": [\"a\", null]}", "strings[1]: expected a string, got null");
}

static void whole_numbers(void **state)
{
    (void)state;
    assert_value("anInt32", "-2147483648", "-2147483648");
    assert_value("anInt32", "\"2147483647\"", "2147483647");
    assert_value("anInt32", "-0", "0");
    assert_value("anInt32", "1.5e3", "1500");
    assert_no_value("anInt32", "2147483648",
                    "expected an integer from -2147483648 to 2147483647, got 2147483648");
    assert_no_value("anInt32", "1.5", "expected an integer, got 1.5");
    assert_value("anInt32", "\"-1.50e1\"", "-15");
    assert_value("anInt32", "2500e-2", "25");
    assert_value("anInt32", "0e99999999999999999999", "0");
    assert_no_value(
        "anInt32", "1e99999999999999999999",
        "expected an integer from -2147483648 to 2147483647, got 1e99999999999999999999");
    assert_no_value("anInt32", "1e-99999999999999999999",
                    "expected an integer, got 1e-99999999999999999999");
    assert_no_value("anInt32", "\"\"", "expected an integer, got \"\"");
    assert_no_value("anInt32", "\"01\"", "expected an integer, got \"01\"");
    assert_no_value("anInt32", "\" 1\"", "expected an integer, got \" 1\"");
    assert_no_value("anInt32", "true", "expected an integer, got true");
    assert_no_value("anInt32", "[1]", "expected an integer, got an array");
    assert_value("aSint32", "-2147483648", "-2147483648");
    assert_value("aSfixed32", "-2147483648", "-2147483648");
    assert_value("aUint32", "4294967295", "4294967295");
    assert_no_value("aUint32", "4294967296",
                    "expected an integer from 0 to 4294967295, got 4294967296");
    assert_no_value("aUint32", "-1", "expected an integer from 0 to 4294967295, got -1");
    assert_value("aFixed32", "4294967295", "4294967295");
}

static void whole_numbers_of_64_bits(void **state)
{
    (void)state;
    assert_value("anInt64", "9007199254740991", "9007199254740991");
    assert_value("anInt64", "-9007199254740991", "-9007199254740991");
    assert_value("anInt64", "9007199254740992", "\"9007199254740992\"");
    assert_value("anInt64", "9223372036854775807", "\"9223372036854775807\"");
    assert_value("anInt64", "\"-9223372036854775808\"", "\"-9223372036854775808\"");
    assert_value("aSint64", "-9223372036854775808", "\"-9223372036854775808\"");
    assert_value("aSfixed64", "-1", "-1");
    assert_value("aUint64", "\"18446744073709551615\"", "\"18446744073709551615\"");
    assert_value("aFixed64", "\"18446744073709551615\"", "\"18446744073709551615\"");
    assert_no_value("anInt64", "\"9223372036854775808\"",
                    "expected an integer from -2^63 to 2^63-1, got \"9223372036854775808\"");
    assert_no_value("aUint64", "-1", "expected an integer from 0 to 2^64-1, got -1");
    assert_no_value("aUint64", "\"18446744073709551616\"",
                    "expected an integer from 0 to 2^64-1, got \"18446744073709551616\"");
    assert_value("aUint64", "18446744073709551615", "\"18446744073709551615\"");
    assert_value("anInt64", "1.2345678901234567e16", "\"12345678901234567\"");
}

static void real_numbers(void **state)
{
    (void)state;
    assert_value("aDouble", "0.1", "0.1");
    assert_value("aDouble", "-2.5e-7", "-2.5e-07");
    assert_value("aDouble", "3", "3");
    assert_value("aDouble", "-0.0", "-0.0");
    assert_value("aDouble", "100000000000000000000", "1e+20");
    assert_value("aDouble", "\"1.5\"", "1.5");
    assert_value("aDouble", "\"-Infinity\"", "\"-Infinity\"");
    assert_value("aDouble", "\"NaN\"", "\"NaN\"");
    assert_value("aFloat", "0.1", "0.1");
    assert_value("aFloat", "\"Infinity\"", "\"Infinity\"");
    assert_no_value("aFloat", "1e39", "expected a number up to 3.4e38, got 1e39");
    assert_no_value("aDouble", "\"1.5 \"", "expected a number, got \"1.5 \"");
    assert_no_value("aDouble", "\"0x10\"", "expected a number, got \"0x10\"");
    assert_no_value("aDouble", "\"infinity\"", "expected a number, got \"infinity\"");
    assert_no_value("aDouble", "false", "expected a number, got false");
    assert_no_value("aDouble", "1e400", "expected a number up to 1.7e308, got 1e400");
}

static void bools_enums_texts(void **state)
{
    (void)state;
    assert_value("aBool", "true", "true");
    assert_no_value("aBool", "1", "expected true or false, got 1");
    assert_no_value("aBool", "\"true\"", "expected true or false, got \"true\"");
    assert_value("colour", "\"DARK_RED\"", "\"DARK_RED\"");
    assert_value("colour", "-3", "\"BELOW_ZERO\"");
    assert_value("colour", "99", "99");
    assert_no_value("colour", "\"RED\"", "expected one of BELOW_ZERO, NONE, DARK_RED, got \"RED\"");
    assert_no_value("colour", "\"NONE\\u0000\"",
                    "expected one of BELOW_ZERO, NONE, DARK_RED, got \"NONE\\u0000\"");
    assert_no_value("colour", "0.5", "expected one of BELOW_ZERO, NONE, DARK_RED, got 0.5");
    assert_value("aString", "\"\\u00e9\\ud83c\\udf4e\\u0000\\/\"",
                 "\"\xc3\xa9\xf0\x9f\x8d\x8e\\u0000/\"");
    assert_no_value("aString", "5", "expected a string, got 5");
    assert_no_value("aString", "{}", "expected a string, got an object");
}

static void bytes_in_base64(void **state)
{
    (void)state;
    assert_value("someBytes", "\"AP+/\"", "\"AP+/\"");
    assert_value("someBytes", "\"AP-_\"", "\"AP+/\"");
    assert_value("someBytes", "\"QQ==\"", "\"QQ==\"");
    assert_value("someBytes", "\"QQ\"", "\"QQ==\"");
    assert_value("someBytes", "\"QUI=\"", "\"QUI=\"");
    assert_value("someBytes", "\"\"", "\"\"");
    assert_no_value("someBytes", "\"Q\"", "expected a base64 string, got \"Q\"");
    assert_no_value("someBytes", "\"Q===\"", "expected a base64 string, got \"Q===\"");
    assert_no_value("someBytes", "\"QQ=\"", "expected a base64 string, got \"QQ=\"");
    assert_no_value("someBytes", "\"QQ Q\"", "expected a base64 string, got \"QQ Q\"");
    assert_no_value("someBytes", "7", "expected a base64 string, got 7");
}

static void lists_and_maps(void **state)
{
    (void)state;
    assert_value("int32s", "[1, \"2\", 0]", "[1,2,0]");
    assert_value("packedSint64s", "[-1, 0, 300]", "[-1,0,300]");
    assert_value("packedFixed32s", "[]", "[]");
    assert_value("colours", "[\"NONE\", 1]", "[\"NONE\",\"DARK_RED\"]");
    assert_value("strings", "[\"\", \"a\"]", "[\"\",\"a\"]");
    assert_value("byText", "{\"a\": 1, \"\": \"0\"}", "{\"a\":1,\"\":0}");
    assert_value("byNumber", "{\"-9223372036854775808\": \"x\", \"0\": \"\"}",
                 "{\"-9223372036854775808\":\"x\",\"0\":\"\"}");
    assert_no_value("int32s", "1", "expected an array, got 1");
    assert_no_value("byText", "[]", "expected an object, got an array");
    REFUSED(EVERYTHING, "{\"int32s\": [1, null]}", "int32s[1]: expected an integer, got null");
    REFUSED(EVERYTHING, "{\"byText\": {\"a\": \"x\"}}", "byText.a: expected an integer, got \"x\"");
    REFUSED(EVERYTHING, "{\"byFlag\": {\"yes\": {}}}",
            "byFlag.yes: expected true or false, got \"yes\"");
}

static void times(void **state)
{
    (void)state;
    assert_value("time", "\"2026-12-23T10:00:00Z\"", "\"2026-12-23T10:00:00Z\"");
    assert_value("time", "\"2026-12-23T10:00:00.5+01:30\"", "\"2026-12-23T08:30:00.500Z\"");
    assert_value("time", "\"2024-02-29T23:59:59.000001-08:00\"", "\"2024-03-01T07:59:59.000001Z\"");
    assert_value("time", "\"1969-12-31T23:59:59.999999999Z\"",
                 "\"1969-12-31T23:59:59.999999999Z\"");
    assert_value("time", "\"0001-01-01T00:00:00Z\"", "\"0001-01-01T00:00:00Z\"");
    assert_value("time", "\"9999-12-31T23:59:59Z\"", "\"9999-12-31T23:59:59Z\"");
    static const char *const bad[] = {"2026-02-29T00:00:00Z",
                                      "2026-13-01T00:00:00Z",
                                      "2026-00-01T00:00:00Z",
                                      "2026-01-00T00:00:00Z",
                                      "2026-01-01T24:00:00Z",
                                      "2026-01-01T00:00:60Z",
                                      "2026-01-01T00:00:00",
                                      "2026-01-01 00:00:00Z",
                                      "2026-01-01T00:00:00z",
                                      "2026-01-01T00:00:00.Z",
                                      "2026-1-01T00:00:00Z",
                                      "0000-12-31T00:00:00Z",
                                      "12026-01-01T00:00:00Z",
                                      "2026-01-01T00:00:00Zx",
                                      "2026-01-01T00:00:00+1:00",
                                      "",
                                      "today"};
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        char value[64];
        char words[128];
        snprintf(value, sizeof value, "\"%s\"", bad[i]);
        snprintf(words, sizeof words,
                 "expected a timestamp such as \"2026-12-23T10:00:00Z\", got %s", value);
        assert_no_value("time", value, words);
    }
    assert_no_value(
        "time", "\"0001-01-01T00:00:00+00:01\"",
        "expected a timestamp such as \"2026-12-23T10:00:00Z\", got \"0001-01-01T00:00:00+00:01\"");
    assert_no_value("time", "1766484000",
                    "expected a timestamp such as \"2026-12-23T10:00:00Z\", got 1766484000");
}

static void durations(void **state)
{
    (void)state;
    assert_value("span", "\"1800s\"", "\"1800s\"");
    assert_value("span", "\"-0.5s\"", "\"-0.500s\"");
    assert_value("span", "\"1.000001s\"", "\"1.000001s\"");
    assert_value("span", "\"-315576000000s\"", "\"-315576000000s\"");
    static const char *const bad[] = {"1800",          "30m",           "s",   ".5s", "1.s",
                                      "1.1234567890s", "315576000001s", "+1s", "1 s", "--1s"};
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        char value[64];
        char words[128];
        snprintf(value, sizeof value, "\"%s\"", bad[i]);
        snprintf(words, sizeof words, "expected a duration such as \"1800s\", got %s", value);
        assert_no_value("span", value, words);
    }
}

/* Whichever way the keys come, the bytes are the same. */
static void fields_are_put_in_order(void **state)
{
    (void)state;
    struct buffer wire = {0};
    struct buffer ordered = {0};
    struct error error;
    assert_true(message_from_json(RESERVE,
                                  BYTES_LITERAL("{\"resent\": true, \"lines\": [{\"quantity\": 2, "
                                                "\"sku\": \"A\"}, {}], \"orderId\": \"o\", "
                                                "\"actor\": null, \"mode\": 1}"),
                                  &wire, &error));
    assert_true(message_from_json(RESERVE,
                                  BYTES_LITERAL("{\"orderId\": \"o\", \"lines\": [{\"sku\": \"A\", "
                                                "\"quantity\": 2}, {}], \"mode\": 1, "
                                                "\"resent\": true}"),
                                  &ordered, &error));
    assert_true(bytes_equal(buffer_bytes(&wire), buffer_bytes(&ordered)));
    buffer_free(&wire);
    buffer_free(&ordered);
}

static void one_of_a_oneof(void **state)
{
    (void)state;
    REFUSED(EVERYTHING, "{\"aText\": \"\", \"aNumber\": 0}",
            "aNumber: cannot be combined with aText");
    REFUSED(&holdfast__v1__execute_request__descriptor,
            "{\"commands\": [{\"reserve\": {}, \"setStock\": {}}]}",
            "commands[0].setStock: cannot be combined with reserve");
    /* 0 says something there. */
    assert_read_as(&holdfast__v1__command__descriptor,
                   "{\"set_policy\": {\"safety_stock\": 0, \"backorder_limit\": null}}",
                   "{\"setPolicy\":{\"sku\":\"\",\"warehouse\":0,\"safetyStock\":0,"
                   "\"requestId\":\"\",\"actor\":\"\",\"reason\":\"\",\"remark\":\"\","
                   "\"traceId\":\"\",\"resent\":false,\"importId\":\"\",\"metadata\":\"\"}}");
}

static void needed_numbers(void **state)
{
    (void)state;
    static const struct json_requirement needs[] = {
        {SET_STOCK, NULL, "on_hand", NULL},
        {&holdfast__v1__submit_count_request__descriptor, "lines", "quantity", NULL},
        {0},
    };
    const ProtobufCMessageDescriptor *execute = &holdfast__v1__execute_request__descriptor;
    struct buffer wire = {0};
    struct error error;
    assert_not_read(SET_STOCK, needs, BYTES_LITERAL("{}"),
                    "onHand: this field is required; set it even if its value is 0");
    assert_not_read(SET_STOCK, needs, BYTES_LITERAL("{\"on_hand\": null}"),
                    "onHand: this field is required; set it even if its value is 0");
    assert_not_read(
        execute, needs,
        BYTES_LITERAL("{\"commands\": [{\"submitCount\": {\"lines\": [{\"sku\": \"A\"}]}}]}"),
        "commands[0].submitCount.lines[0].quantity: this field is required; set it even if its "
        "value is 0");
    assert_true(message_from_json_checked(SET_STOCK, &(struct json_rules){.needs = needs},
                                          BYTES_LITERAL("{\"onHand\": 0}"), &wire, &error));
    /* Lines of others need none. */
    assert_true(message_from_json_checked(RESERVE, &(struct json_rules){.needs = needs},
                                          BYTES_LITERAL("{\"lines\": [{\"sku\": \"A\"}]}"), &wire,
                                          &error));
    assert_true(message_from_json(SET_STOCK, BYTES_LITERAL("{}"), &wire, &error));
    buffer_free(&wire);
}

static void lists_that_must_not_be_empty(void **state)
{
    (void)state;
    static const struct json_requirement needs[] = {{RESERVE, NULL, "lines", NULL}, {0}};
    struct buffer wire = {0};
    struct error error;
    assert_not_read(RESERVE, needs, BYTES_LITERAL("{\"lines\": []}"),
                    "lines: must not be empty; to select all, omit it (a return sets all instead), "
                    "or skip the request to select none");
    assert_true(message_from_json_checked(RESERVE, &(struct json_rules){.needs = needs},
                                          BYTES_LITERAL("{}"), &wire, &error));
    assert_true(message_from_json_checked(RESERVE, &(struct json_rules){.needs = needs},
                                          BYTES_LITERAL("{\"lines\": null}"), &wire, &error));
    assert_true(message_from_json_checked(RESERVE, &(struct json_rules){.needs = needs},
                                          BYTES_LITERAL("{\"lines\": [{}]}"), &wire, &error));
    assert_true(message_from_json(RESERVE, BYTES_LITERAL("{\"lines\": []}"), &wire, &error));
    buffer_free(&wire);
}

static void what_is_no_json(void **state)
{
    (void)state;
    REFUSED(RESERVE, " ", "the message: empty; send {} for an object without fields");
#define BROKEN(json, place, words) REFUSED(RESERVE, json, place ": invalid JSON at " words)
    BROKEN("{", "the message",
           "line 1, byte 2: expected a quoted key or }, got the end of the input");
    BROKEN("{}\0", "the message", "line 1, byte 3: expected the end of the input, got \"\\u0000\"");
    BROKEN("{} {}", "the message", "line 1, byte 4: expected the end of the input, got \"{}\"");
    BROKEN("{\"lines\": [{\"sku\": \"A\"},\n {\"sku\": \"B\" \"quantity\": 1}]}", "lines[1]",
           "line 2, byte 14: expected a comma or }, got \"\\\"quantity\\\": 1}]}\"");
    BROKEN("{\"lines\": [], }", "the message", "line 1, byte 15: expected a quoted key, got \"}\"");
    BROKEN("{\"lines\": [{}, ]}", "lines[1]", "line 1, byte 16: expected a value, got \"]}\"");
    BROKEN("{\"lines\": [{} {}]}", "lines[1]",
           "line 1, byte 15: expected a comma or ], got \"{}]}\"");
    BROKEN("{'lines': []}", "the message",
           "line 1, byte 2: expected a quoted key or }, got \"'lines': []}\"");
    BROKEN("{\"lines\" []}", "the message", "line 1, byte 10: expected a colon, got \"[]}\"");
    BROKEN("{\"actor\": \"\xff\"}", "actor",
           "line 1, byte 12: expected UTF-8, got \"\xef\xbf\xbd\\\"}\"");
    BROKEN("{\"actor\": \"a\nb\"}", "actor",
           "line 1, byte 13: expected a closing quote, got \"\\nb\\\"}\"");
    BROKEN("{\"actor\": \"a", "actor",
           "line 1, byte 13: expected a closing quote, got the end of the input");
    BROKEN("{\"actor\": NaN}", "actor", "line 1, byte 11: expected a value, got \"NaN}\"");
    static const char *const escapes[] = {
        "\\x41", "\\u12g4", "\\u123", "\\ud800", "\\ud800\\n", "\\ud800\\u0041", "\\udc00\\udc00"};
    for (size_t i = 0; i < sizeof escapes / sizeof *escapes; i++) {
        struct buffer wire = {0};
        struct error error;
        char json[64];
        snprintf(json, sizeof json, "{\"actor\": \"%s\"}", escapes[i]);
        assert_false(message_from_json(RESERVE, bytes_of_string(json), &wire, &error));
        assert_non_null(strstr(error.text, "byte 12: expected a valid escape sequence"));
        buffer_free(&wire);
    }
    static const char *const numbers[] = {"01", "-", "+1", ".5", "1.", "1e", "1e+", "0x10", "--1"};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        struct buffer wire = {0};
        struct error error;
        char json[64];
        snprintf(json, sizeof json, "{\"aDouble\": %s}", numbers[i]);
        assert_false(message_from_json(EVERYTHING, bytes_of_string(json), &wire, &error));
        assert_non_null(strstr(error.text, "invalid JSON at line 1, byte 1"));
        buffer_free(&wire);
    }
    REFUSED(RESERVE, "[]", "the message: expected an object, got an array");
    REFUSED(RESERVE, "\"x\"", "the message: expected an object, got \"x\"");
    REFUSED(RESERVE, "{\"lines\": [5]}", "lines[0]: expected an object, got 5");
}

static void texts_of_users_are_cut(void **state)
{
    (void)state;
    char json[3000];
    struct buffer wire = {0};
    struct error error;
    snprintf(json, sizeof json, "{\"warehouse\": \"\\n%02000d\"}", 0);
    assert_not_read(
        GET_STOCK, NULL, bytes_of_string(json),
        "warehouse: expected an integer, got \"\\n0000000000000000000000000000000000000000\"...");
    snprintf(json, sizeof json, "{\"%02000d\": 1}", 0);
    assert_false(message_from_json(GET_STOCK, bytes_of_string(json), &wire, &error));
    assert_true(strlen(error.text) < 200);
    assert_non_null(strstr(error.text, "0: unknown field; valid fields: sku"));
    buffer_free(&wire);
}

/* A text of so many copies of a piece, with something before and after them. */
static struct buffer repeat(const char *before, const char *piece, size_t count, const char *after)
{
    struct buffer text = {0};
    buffer_append_bytes(&text, bytes_of_string(before));
    for (size_t i = 0; i < count; i++) {
        buffer_append_bytes(&text, bytes_of_string(piece));
    }
    buffer_append_bytes(&text, bytes_of_string(after));
    return text;
}

static void everything_is_bounded(void **state)
{
    (void)state;
    struct buffer wire = {0};
    struct error error;
    struct buffer deep = repeat("", "{\"nested\":", 99, "{}");
    buffer_append_bytes(&deep, bytes_of_string("}"));
    for (int i = 0; i < 98; i++) {
        buffer_append(&deep, "}", 1);
    }
    assert_true(message_from_json(EVERYTHING, buffer_bytes(&deep), &wire, &error));
    buffer_free(&deep);

    deep = repeat("", "{\"nested\":", 100, "{}");
    for (int i = 0; i < 100; i++) {
        buffer_append(&deep, "}", 1);
    }
    assert_false(message_from_json(EVERYTHING, buffer_bytes(&deep), &wire, &error));
    assert_non_null(strstr(error.text, "nested: messages are nested more than 100 levels deep"));
    assert_true(memcmp(error.text, "...", 3) == 0);
    buffer_free(&deep);

    deep = repeat("", "[", 1000000, "");
    assert_false(message_from_json(EVERYTHING, buffer_bytes(&deep), &wire, &error));
    buffer_free(&deep);

    buffer_free(&wire);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(keys_are_read_in_both_forms),
        cmocka_unit_test(unknown_keys_are_refused),
        cmocka_unit_test(keys_come_once),
        cmocka_unit_test(null_is_nothing),
        cmocka_unit_test(whole_numbers),
        cmocka_unit_test(whole_numbers_of_64_bits),
        cmocka_unit_test(real_numbers),
        cmocka_unit_test(bools_enums_texts),
        cmocka_unit_test(bytes_in_base64),
        cmocka_unit_test(lists_and_maps),
        cmocka_unit_test(times),
        cmocka_unit_test(durations),
        cmocka_unit_test(fields_are_put_in_order),
        cmocka_unit_test(one_of_a_oneof),
        cmocka_unit_test(needed_numbers),
        cmocka_unit_test(lists_that_must_not_be_empty),
        cmocka_unit_test(what_is_no_json),
        cmocka_unit_test(texts_of_users_are_cut),
        cmocka_unit_test(everything_is_bounded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
