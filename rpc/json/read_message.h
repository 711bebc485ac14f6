/*
 * read_message.h - converts a JSON object to an encoded protobuf message. As in protobuf-c, fields
 * are ordered by number and default values are omitted, so equal messages have equal encodings.
 */
#ifndef RPC_JSON_READ_MESSAGE_H
#define RPC_JSON_READ_MESSAGE_H

#include "field_name.h"
#include "read_value.h"

/* What the input has supplied for one field. */
struct supplied {
    struct bytes key; /* the key as written; `data` is NULL if the field has not appeared */
    bool is_set;      /* the value is not null */
    size_t begin;     /* `begin` and `end` delimit the field's bytes in the output */
    size_t end;
    struct bytes needed_beside; /* an unknown key that makes the field required; may be unset */
};

/* Returns the field that `key` names, and records the key in `supplied`. The search starts at the
 * field index `*next`, which is then advanced past the match. Returns NULL and sets the error if
 * the key is unknown or a duplicate. */
const ProtobufCFieldDescriptor *read_key(const struct decoder *decoder,
                                         const ProtobufCMessageDescriptor *type,
                                         const struct json_path *location,
                                         struct supplied *supplied, struct bytes key,
                                         unsigned *next);

/* Returns true if `key` is unknown and must be ignored. Only the lenient dialect "common JSON"
 * (message_json.h) ignores unknown keys. The search for the key starts at the field index
 * `next`. */
static inline bool read_skips_key(const struct decoder *decoder,
                                  const ProtobufCMessageDescriptor *type, struct bytes key,
                                  unsigned next)
{
    return decoder->is_common_json && field_by_name(type, key, &next) == NULL;
}

/* Encodes `value` as `field`, and appends it to the decoder's output. `value` comes from
 * json_take_value, and `location` is its path in the JSON document. */
bool read_field(const struct decoder *decoder, const ProtobufCFieldDescriptor *field,
                const struct json_path *location, const struct json_value *value);

/* Encodes a JSON object as a message, and appends it to the decoder's output. `value` comes from
 * json_take_value, and must be the start of the object. */
bool read_message(const struct decoder *decoder, const ProtobufCMessageDescriptor *type,
                  const struct json_path *location, const struct json_value *value);

#endif
