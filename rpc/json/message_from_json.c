/*
 * message_from_json.c - the entry points for converting JSON to protobuf. The input must be a
 * single object, which read_message.c converts.
 */
#include "read_message.h"

static bool read_document(const struct decoder *decoder, const ProtobufCMessageDescriptor *type)
{
    const struct json_path root = {.up = NULL};
    struct json_value value;
    if (json_is_at_end(decoder->input)) {
        return json_path_error(&root, decoder->error,
                               "empty; send {} for an object without fields");
    }
    if (!json_take_value(decoder->input, &value)) {
        return read_syntax_error(decoder, &root);
    }
    return read_message(decoder, type, &root, &value) &&
           (json_take_end(decoder->input) || read_syntax_error(decoder, &root));
}

static bool read_text(struct decoder decoder, const ProtobufCMessageDescriptor *type,
                      struct bytes json)
{
    struct json_input input = json_input_of(json);
    size_t original_len = decoder.out->len;
    decoder.input = &input;
    bool ok = read_document(&decoder, type);
    if (!ok) {
        decoder.out->len = original_len;
    }
    json_input_close(&input);
    return ok;
}

bool message_from_json_checked(const ProtobufCMessageDescriptor *type,
                               const struct json_rules *rules, struct bytes json,
                               struct buffer *out, struct error *error)
{
    return read_text((struct decoder){.out = out, .error = error, .rules = rules}, type, json);
}

/* "Common JSON" is the lenient dialect of services that do not use protobuf (message_json.h). */
bool message_from_common_json(const ProtobufCMessageDescriptor *type,
                              const struct json_rules *rules, struct bytes json, struct buffer *out,
                              struct error *error)
{
    const struct decoder decoder = {
        .out = out, .error = error, .rules = rules, .is_common_json = true};
    return read_text(decoder, type, json.len > 0 ? json : BYTES_LITERAL("{}"));
}

bool message_from_json(const ProtobufCMessageDescriptor *type, struct bytes json,
                       struct buffer *out, struct error *error)
{
    return message_from_json_checked(type, NULL, json, out, error);
}
