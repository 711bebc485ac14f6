/*
 * message_json_fuzz.c - whatever comes as JSON, as a query or as a protobuf message is refused, or
 * means the same in both forms. What is JSON, jansson judges as well.
 *
 * The first byte of an input says which message it is, the second one in which form it comes.
 */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "json_input.h"
#include "message_json.h"
#include "message_types.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const ProtobufCMessageDescriptor *choose_type(unsigned number)
{
    unsigned count = 0;
    while (message_type(count) != NULL) {
        count++;
    }
    return message_type(number % count);
}

/* protobuf lets a map's key come twice; JSON does not. */
static bool is_known(const struct error *error)
{
    return strstr(error->text, "duplicate field") != NULL;
}

static void fail(const char *what, const struct error *error, const struct buffer *json)
{
    fprintf(stderr, "%s: %s\n%.*s\n", what, error->text, (int)json->len, (const char *)json->data);
    abort();
}

/* From a good message on, both directions lead to the same bytes. */
static void go_round(const ProtobufCMessageDescriptor *type, struct bytes message)
{
    struct buffer json = {0};
    struct buffer wire = {0};
    struct buffer again = {0};
    struct error error = {.text = "nothing"};
    if (message_to_json(type, message, &json, &error)) {
        if (message_from_json(type, buffer_bytes(&json), &wire, &error)) {
            if (!message_to_json(type, buffer_bytes(&wire), &again, &error) ||
                !bytes_equal(buffer_bytes(&json), buffer_bytes(&again))) {
                fail("another message", &error, &json);
            }
        } else if (!is_known(&error)) {
            fail("our own JSON", &error, &json);
        }
    }
    buffer_free(&json);
    buffer_free(&wire);
    buffer_free(&again);
}

/* What was read can be written. */
static void take_read(const ProtobufCMessageDescriptor *type, const struct buffer *wire)
{
    struct buffer json = {0};
    struct error error;
    if (!message_to_json(type, buffer_bytes(wire), &json, &error)) {
        fail("can't be written", &error, &json);
    }
    buffer_free(&json);
    go_round(type, buffer_bytes(wire));
}

/* Deeper than any message. */
#define MOST_LEVELS 500

/* Is it JSON, whatever it says? */
static bool skip_value(struct json_input *input, unsigned levels)
{
    struct json_value value;
    struct bytes key;
    if (levels == 0 || !json_take_value(input, &value)) {
        return false;
    }
    for (size_t count = 0; value.kind == VALUE_LIST && json_take_element(input, count); count++) {
        if (!skip_value(input, levels - 1)) {
            return false;
        }
    }
    for (size_t count = 0; value.kind == VALUE_OBJECT && json_take_key(input, count, &key);
         count++) {
        if (!skip_value(input, levels - 1)) {
            return false;
        }
    }
    return input->expected == NULL;
}

/* jansson alone has bounds for numbers, and no keys with a NUL; and a NUL ends its input. */
static void hold_against_jansson(struct bytes json)
{
    if (json.len == 0 || memchr(json.data, 0, json.len) != NULL) {
        return;
    }
    struct json_input input = json_input_of(json);
    bool good = skip_value(&input, MOST_LEVELS) && json_take_end(&input);
    json_error_t why;
    json_t *value =
        json_loadb((const char *)json.data, json.len, JSON_ALLOW_NUL | JSON_DECODE_ANY, &why);
    bool is_beyond = value == NULL && (json_error_code(&why) == json_error_numeric_overflow ||
                                       json_error_code(&why) == json_error_null_byte_in_key);
    if (good != (value != NULL) && !is_beyond && (good || input.expected != NULL)) {
        fprintf(stderr, "jansson: %s; we: %s\n", value != NULL ? "good" : why.text,
                good ? "good" : input.expected);
        abort();
    }
    json_decref(value);
    json_input_close(&input);
}

/* Common JSON takes whatever ours takes, and has the same messages. */
static void take_common(const ProtobufCMessageDescriptor *type, struct bytes json, bool is_good)
{
    struct buffer wire = {0};
    struct buffer written = {0};
    struct buffer again = {0};
    struct error error = {.text = "nothing"};
    if (message_from_common_json(type, NULL, json, &wire, &error)) {
        if (!message_to_common_json(type, buffer_bytes(&wire), &written, &error) ||
                    !message_from_common_json(type, NULL, buffer_bytes(&written), &again, &error)
                ? !is_known(&error)
                : !bytes_equal(buffer_bytes(&wire), buffer_bytes(&again))) {
            fail("another message in common JSON", &error, &written);
        }
    } else if (is_good) {
        fail("common JSON is stricter", &error, &written);
    }
    buffer_free(&wire);
    buffer_free(&written);
    buffer_free(&again);
}

static void take_json(const ProtobufCMessageDescriptor *type, struct bytes json)
{
    struct buffer wire = {0};
    struct error error;
    hold_against_jansson(json);
    bool is_good = message_from_json(type, json, &wire, &error);
    if (is_good) {
        take_read(type, &wire);
    }
    take_common(type, json, is_good);
    buffer_free(&wire);
}

static void take_query(const ProtobufCMessageDescriptor *type, struct bytes query)
{
    struct buffer wire = {0};
    struct error error;
    if (message_from_query(type, query, &wire, &error)) {
        take_read(type, &wire);
    }
    buffer_free(&wire);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return -1;
    }
    const ProtobufCMessageDescriptor *type = choose_type(data[0]);
    /* A copy that ends where it ends: what is read beyond it is seen. */
    struct bytes input = bytes_of(memory_copy(data + 2, size - 2), size - 2);
    if (data[1] % 4 == 0) {
        go_round(type, input);
    } else if (data[1] % 4 == 1) {
        take_query(type, input);
    } else {
        take_json(type, input);
    }
    free((void *)input.data);
    return 0;
}
