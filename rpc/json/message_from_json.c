/*
 * message_from_json.c - the entry points for converting JSON to protobuf. The input must be a
 * single object, which read_message.c converts.
 */
#include "read_message.h"

static bool read_whole(const struct reading *reading, const ProtobufCMessageDescriptor *type)
{
    const struct json_path whole = {.up = NULL};
    struct json_value value;
    if (json_is_at_end(reading->input)) {
        return json_path_error(&whole, reading->error,
                               "empty; send {} for an object without fields");
    }
    if (!json_take_value(reading->input, &value)) {
        return read_refuse_input(reading, &whole);
    }
    return read_message(reading, type, &whole, &value) &&
           (json_take_end(reading->input) || read_refuse_input(reading, &whole));
}

static bool read_text(struct reading reading, const ProtobufCMessageDescriptor *type,
                      struct bytes json)
{
    struct json_input input = json_input_of(json);
    size_t before = reading.out->len;
    reading.input = &input;
    bool good = read_whole(&reading, type);
    reading.out->len = good ? reading.out->len : before;
    json_input_close(&input);
    return good;
}

bool message_from_json_needing(const ProtobufCMessageDescriptor *type,
                               const struct message_need *needs, struct bytes json,
                               struct buffer *out, struct error *error)
{
    return read_text((struct reading){.out = out, .error = error, .needs = needs}, type, json);
}

bool message_from_common_json(const ProtobufCMessageDescriptor *type,
                              const struct message_need *needs, struct bytes json,
                              struct buffer *out, struct error *error)
{
    const struct reading reading = {.out = out, .error = error, .needs = needs, .is_common = true};
    return read_text(reading, type, json.len > 0 ? json : BYTES_LITERAL("{}"));
}

bool message_from_json(const ProtobufCMessageDescriptor *type, struct bytes json,
                       struct buffer *out, struct error *error)
{
    return message_from_json_needing(type, NULL, json, out, error);
}
