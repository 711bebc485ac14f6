/*
 * message_json.h - converts between protobuf and JSON. The conversion is driven by descriptors,
 * with no code for specific messages. It follows proto3's JSON mapping (protobuf.dev, "ProtoJSON
 * Format").
 *
 * Output: keys are in lowerCamelCase. Zeros, empty strings and empty lists are written, but absent
 * messages and unset oneof members are omitted. Integers beyond 2^53-1 are strings, because JSON
 * parsers would round them. Enums are written by name, bytes as base64, Timestamps as
 * "2026-12-23T10:00:00.123456Z", and Durations as "1800s".
 *
 * Input: the parser also accepts .proto field names, numbers in strings, enum numbers, and
 * timestamps with any UTC offset. null means that the field is absent. Unknown keys, duplicate keys
 * and out-of-range numbers are errors. An error includes the path: `lines[2].quantity: expected an
 * integer, got "x"`.
 *
 * Ownership: results are appended to `out`, which is unchanged after an error. No input is
 * retained.
 *
 * Threads: safe on any thread.
 *
 * Limits: the caller limits the input (LIMIT_MESSAGE_BYTES). Protobuf output is at most four times
 * as large as its JSON input. JSON output is limited to LIMIT_JSON_BYTES.
 */
#ifndef RPC_JSON_MESSAGE_JSON_H
#define RPC_JSON_MESSAGE_JSON_H

#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"
#include "base/error.h"

/* Converts JSON to an encoded protobuf message. Returns false and sets `error` if the JSON is
 * invalid. */
[[nodiscard]] bool message_from_json(const ProtobufCMessageDescriptor *type, struct bytes json,
                                     struct buffer *out, struct error *error);

/* A field that needs an extra check in hand-written JSON. The check depends on the field:
 * - A number must be present, because an omitted number would silently become 0, which is a
 *   meaningful value.
 * - A list must not be empty. It may be omitted, which means "all". Protobuf cannot distinguish
 *   an empty list from an omitted one, so [] would silently mean "all" too.
 *
 * If `list` is NULL, `field` names a field of `type`. Otherwise `list` names a repeated field of
 * `type`, and `field` names a field of its elements, as in lines[].quantity. */
struct json_requirement {
    const ProtobufCMessageDescriptor *type;
    const char *list; /* may be NULL */
    const char *field;
    /* For common JSON, which ignores unknown keys. If this is set, the top-level `field` is instead
     * required only beside an unknown key for which this returns true, unless its value is null. */
    bool (*is_needed_beside)(struct bytes key);
};

/* The extra checks of a request. */
struct json_rules {
    /* Enforced at every level of nesting. The array ends with an entry whose type is NULL. May be
     * NULL. */
    const struct json_requirement *needs;
    /* The sender may be a generated client, which cannot distinguish an absent field from 0 or an
     * empty list. It never writes null for a number, so `needs` then refuses only that. */
    bool allows_defaults;
    /* A top-level field that may be omitted, but must not be null. May be NULL. */
    const char *not_null;
};

/* Like message_from_json, but also enforces `rules`, which may be NULL. */
[[nodiscard]] bool message_from_json_checked(const ProtobufCMessageDescriptor *type,
                                             const struct json_rules *rules, struct bytes json,
                                             struct buffer *out, struct error *error);

/* Like message_from_json, but reads a percent-encoded query string such as
 * `sku=TEAPOT&warehouse=1`. A repeated field appears once per value. Nested messages are written as
 * JSON, but Timestamps and Durations are not quoted. */
[[nodiscard]] bool message_from_query(const ProtobufCMessageDescriptor *type, struct bytes query,
                                      struct buffer *out, struct error *error);

/* Returns the first field of `type` that a key of the query string names, or NULL. */
const ProtobufCFieldDescriptor *query_find_field(const ProtobufCMessageDescriptor *type,
                                                 struct bytes query);

/* Converts an encoded protobuf message to one line of JSON. Unknown fields are omitted. Returns
 * false and sets `error` if the message is invalid or the JSON is too large. */
[[nodiscard]] bool message_to_json(const ProtobufCMessageDescriptor *type, struct bytes message,
                                   struct buffer *out, struct error *error);

/*
 * ---- common JSON ----
 *
 * "Common JSON" is the dialect of typical Go, Java or Node.js services that do not use protobuf. On
 * input, unknown keys are ignored, a number is accepted for a string field, and an empty body means
 * {}. On output, keys are the .proto field names, absent fields are written as null, and integers
 * are never quoted.
 */

[[nodiscard]] bool message_from_common_json(const ProtobufCMessageDescriptor *type,
                                            const struct json_rules *rules, struct bytes json,
                                            struct buffer *out, struct error *error);
/* Like message_from_query, but ignores unknown keys and parameters with an empty value. */
[[nodiscard]] bool message_from_common_query(const ProtobufCMessageDescriptor *type,
                                             struct bytes query, struct buffer *out,
                                             struct error *error);
/* Appends a singular field whose value is a percent-encoded URL path segment. It overrides any
 * earlier value of that field in the message. */
[[nodiscard]] bool message_add_path_segment(const ProtobufCFieldDescriptor *field,
                                            struct bytes part, struct buffer *out,
                                            struct error *error);
[[nodiscard]] bool message_to_common_json(const ProtobufCMessageDescriptor *type,
                                          struct bytes message, struct buffer *out,
                                          struct error *error);

#endif
