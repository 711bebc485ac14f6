/* read_value.h - converts a single JSON value to its protobuf encoding. */
#ifndef RPC_JSON_READ_VALUE_H
#define RPC_JSON_READ_VALUE_H

#include "json_input.h"
#include "json_path.h"
#include "message_json.h"

struct decoder {
    struct json_input *input;
    struct buffer *out;
    struct error *error;
    const struct json_rules *rules; /* extra checks (message_json.h); may be NULL */
    /* The message type and the field that are being read. Both are NULL at the top level. */
    const ProtobufCMessageDescriptor *type;
    const ProtobufCFieldDescriptor *field;
    unsigned depth;
    bool is_common_json; /* use the dialect of non-protobuf services (message_json.h) */
};

/* Appends the encoded value, without the field's tag. `value` comes from json_take_value; for an
 * object, this function reads the contents. Returns false and sets the error if the value does not
 * fit the field's type. */
bool read_value(const struct decoder *decoder, const ProtobufCFieldDescriptor *field,
                const struct json_path *location, const struct json_value *value);

/* Sets the error "<location>: expected <expected>, got <value>". Returns false. */
bool read_type_error(const struct decoder *decoder, const struct json_path *location,
                     const char *expected, const struct json_value *value);

/* Sets the error from the parser's syntax error, including its position. Returns false. */
bool read_syntax_error(const struct decoder *decoder, const struct json_path *location);

#endif
