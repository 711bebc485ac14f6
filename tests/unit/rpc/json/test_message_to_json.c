/*
 * test_message_to_json.c - what is written of messages as protobuf-c packs them, and of such as
 * others may.
 */
#include "json_fixture.h"

#include <stdlib.h>

#include "base/limits.h"
#include "holdfast/v1/cluster.pb-c.h"

#define EVERYTHING &holdfast__test__everything__descriptor

static void assert_written(const ProtobufCMessageDescriptor *type, struct bytes wire,
                           const char *expected)
{
    struct buffer json = {0};
    struct error error;
    if (!message_to_json(type, wire, &json, &error)) {
        fail_msg("%s", error.text);
    }
    buffer_append(&json, "", 1);
    assert_string_equal((const char *)json.data, expected);
    buffer_free(&json);
}

static void assert_packed_as(const ProtobufCMessage *message, const char *expected)
{
    uint8_t wire[1000];
    assert_true(protobuf_c_message_get_packed_size(message) <= sizeof wire);
    assert_written(message->descriptor, bytes_of(wire, protobuf_c_message_pack(message, wire)),
                   expected);
}

static void each_key_is_written(void **state)
{
    (void)state;
    Holdfast__V1__CommandResult result = HOLDFAST__V1__COMMAND_RESULT__INIT;
    assert_packed_as(&result.base,
                     "{\"verdict\":\"VERDICT_UNSPECIFIED\",\"replayed\":false,\"message\":\"\","
                     "\"logIndex\":0,\"logPosition\":0,\"orderState\":\"STATE_UNSPECIFIED\","
                     "\"existed\":false,\"failedLines\":[],\"placedLines\":[],"
                     "\"backorderedLines\":[],\"adjustment\":0,\"correction\":0,"
                     "\"correctedLines\":[],\"nextSku\":\"\",\"nextWarehouse\":0,\"removedMarks\":"
                     "0,\"lots\":[],\"endedLimits\":[],\"revived\":false}");
    Google__Protobuf__Timestamp expires_at = GOOGLE__PROTOBUF__TIMESTAMP__INIT;
    Holdfast__V1__FailedLine line = HOLDFAST__V1__FAILED_LINE__INIT;
    Holdfast__V1__FailedLine *lines[] = {&line, &line};
    expires_at.seconds = 1798020000;
    expires_at.nanos = 5000000;
    line.sku = "TEA\"POT";
    line.requested = INT64_MAX;
    line.available = -1;
    line.reason = HOLDFAST__V1__VERDICT__INSUFFICIENT_STOCK;
    result.verdict = HOLDFAST__V1__VERDICT__OK;
    result.message = "done";
    result.log_index = 9007199254740991;
    result.expires_at = &expires_at;
    result.failed_lines = lines;
    result.n_failed_lines = 2;
#define LINE                                                                                       \
    "{\"sku\":\"TEA\\\"POT\",\"warehouse\":0,\"requested\":\"9223372036854775807\","               \
    "\"available\":-1,\"reason\":\"INSUFFICIENT_STOCK\"}"
    assert_packed_as(
        &result.base,
        "{\"verdict\":\"OK\",\"replayed\":false,\"message\":\"done\","
        "\"logIndex\":9007199254740991,\"logPosition\":0,"
        "\"orderState\":\"STATE_UNSPECIFIED\",\"existed\":false,"
        "\"expiresAt\":\"2026-12-23T10:00:00.005Z\",\"failedLines\":[" LINE "," LINE
        "],\"placedLines\":[],\"backorderedLines\":[],\"adjustment\":0,\"correction\":0,"
        "\"correctedLines\":[],\"nextSku\":\"\",\"nextWarehouse\":0,\"removedMarks\":0,\"lots\":[],"
        "\"endedLimits\":[],\"revived\":false"
        "}");
}

static void messages_without_fields(void **state)
{
    (void)state;
    assert_written(&holdfast__v1__take_snapshot_request__descriptor, (struct bytes){0}, "{}");
}

/* And some that come again, or that a later release may add. */
static void fields_in_any_order(void **state)
{
    (void)state;
    const ProtobufCMessageDescriptor *line = &holdfast__v1__line__descriptor;
    assert_written(line,
                   BYTES_LITERAL("\x18\x05\x0a\x01"
                                 "A\x10\x02"),
                   "{\"sku\":\"A\",\"warehouse\":2,\"quantity\":5}");
    assert_written(line,
                   BYTES_LITERAL("\x10\x02\x10\x03\x0a\x01"
                                 "A\x0a\x01"
                                 "B"),
                   "{\"sku\":\"B\",\"warehouse\":3,\"quantity\":0}");
    assert_written(line,
                   BYTES_LITERAL("\x20\x05\x2a\x01x\x31"
                                 "12345678\x3d"
                                 "1234\x10\x01"),
                   "{\"sku\":\"\",\"warehouse\":1,\"quantity\":0}");
    /* A message in two records is both of them; a list's elements may have others in between. */
    assert_written(&holdfast__v1__get_order_response__descriptor,
                   BYTES_LITERAL("\x12\x03\x0a\x01"
                                 "A\x08\x01\x12\x02\x10\x01"),
                   "{\"verdict\":\"OK\",\"order\":{\"orderId\":\"A\",\"state\":\"ACTIVE\","
                   "\"lines\":[],\"actor\":\"\",\"reason\":\"\",\"replacedBy\":\"\",\"channel\":"
                   "\"\",\"purchaseLimits\":[]},\"logIndex\":0}");
    assert_written(
        &holdfast__v1__sum_stock_request__descriptor,
        BYTES_LITERAL("\x0a\x01"
                      "A\x18\x01\x0a\x01"
                      "B"),
        "{\"skus\":[\"A\",\"B\"],\"consistency\":\"STALE\",\"minLogIndex\":0,\"pool\":\"\"}");
    /* Of a oneof the last member counts. */
    assert_written(&holdfast__v1__command__descriptor, BYTES_LITERAL("\x1a\x00\x4a\x00\x1a\x00"),
                   "{\"reserve\":{\"orderId\":\"\",\"lines\":[],\"mode\":\"WHOLE\","
                   "\"replaces\":\"\",\"sources\":[],\"split\":false,\"allowBackorder\":false,"
                   "\"confirm\":false,\"splitLines\":false,"
                   "\"requestId\":\"\",\"actor\":\"\",\"reason\":\"\",\"remark\":\"\","
                   "\"traceId\":\"\",\"resent\":false,\"force\":false,\"channel\":\"\","
                   "\"purchaseLimits\":[],\"fill\":\"FILL_ALL\",\"pool\":\"\",\"near\":\"\","
                   "\"metadata\":\"\",\"lots\":[],\"expiresAfter\":\"\"}}");
}

static void lists_may_be_packed_or_not(void **state)
{
    (void)state;
    const ProtobufCMessageDescriptor *watch = &holdfast__v1__watch_request__descriptor;
    struct buffer json = {0};
    struct error error;
    /* warehouses, field 5: 1 and 300 packed, nothing packed, 7 */
    assert_true(message_to_json(watch, BYTES_LITERAL("\x2a\x03\x01\xac\x02\x2a\x00\x28\x07"), &json,
                                &error));
    buffer_append(&json, "", 1);
    assert_non_null(strstr((const char *)json.data, "\"warehouses\":[1,300,7],"));
    buffer_free(&json);
}

static void assert_no_order(struct bytes wire, const char *expected)
{
    struct buffer json = {0};
    struct error error = {.text = "no error"};
    buffer_append(&json, "before", 6);
    bool good = message_to_json(&holdfast__v1__order__descriptor, wire, &json, &error);
    assert_string_equal(error.text, expected);
    assert_false(good);
    assert_int_equal(json.len, 6);
    buffer_free(&json);
}

static void what_is_no_message(void **state)
{
    (void)state;
    const char *no_order = "the data is not a valid holdfast.v1.Order";
    assert_no_order(BYTES_LITERAL("\x0a"), no_order);
    assert_no_order(BYTES_LITERAL("\x0a\x05"
                                  "A"),
                    no_order);
    assert_no_order(BYTES_LITERAL("\x08\x01"), no_order); /* order_id, as a number */
    assert_no_order(BYTES_LITERAL("\x00\x01"), no_order);
    assert_no_order(BYTES_LITERAL("\x0b\x0c"), no_order); /* a group */
    assert_no_order(BYTES_LITERAL("\x10\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"), no_order);
    assert_no_order(BYTES_LITERAL("\x1a\x01\x08"), "the data is not a valid holdfast.v1.OrderLine");
    assert_no_order(BYTES_LITERAL("\x22\x02\x10\xff"),
                    "the data is not a valid google.protobuf.Timestamp");
    assert_no_order(BYTES_LITERAL("\x22\x06\x10\xff\xff\xff\xff\x0f"),
                    "a google.protobuf.Timestamp is out of range");
}

/* Two bytes on the wire are 250 in JSON: a reply within all limits may be too much. */
static void output_is_bounded(void **state)
{
    (void)state;
    const ProtobufCMessageDescriptor *list = &holdfast__v1__list_stock_response__descriptor;
    struct buffer wire = {0};
    struct buffer json = {0};
    struct error error;
    for (size_t i = 0; i < (1u << 20); i++) {
        buffer_append(&wire, "\x0a\x00", 2);
    }
    assert_false(message_to_json(list, buffer_bytes(&wire), &json, &error));
    assert_string_equal(error.text, "the response exceeds 64 MiB as JSON; request less data");
    assert_int_equal(json.len, 0);
    assert_true(json.capacity < 2 * LIMIT_JSON_BYTES);
    buffer_free(&wire);

    /* nested, in itself */
    for (int i = 0; i < 120; i++) {
        struct buffer outer = {0};
        buffer_append(&outer, "\x8a\x01", 2);
        for (size_t len = wire.len;; len >>= 7) {
            buffer_append(&outer, &(uint8_t){(uint8_t)(len < 0x80 ? len : len | 0x80)}, 1);
            if (len < 0x80) {
                break;
            }
        }
        buffer_append_bytes(&outer, buffer_bytes(&wire));
        buffer_free(&wire);
        wire = outer;
    }
    assert_false(message_to_json(EVERYTHING, buffer_bytes(&wire), &json, &error));
    assert_string_equal(error.text, "messages are nested more than 100 levels deep");
    buffer_free(&wire);
    buffer_free(&json);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_key_is_written), cmocka_unit_test(messages_without_fields),
        cmocka_unit_test(fields_in_any_order), cmocka_unit_test(lists_may_be_packed_or_not),
        cmocka_unit_test(what_is_no_message),  cmocka_unit_test(output_is_bounded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
