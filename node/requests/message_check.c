/*
 * message_check.c - parses the protobuf wire format (protobuf.dev, "Encoding") as far as validation
 * requires.
 *
 * Holdfast's requests have no recursive messages and no groups, so the descriptors bound the
 * nesting depth. Repeated varint fields are accepted both packed and unpacked, as protobuf
 * requires. No request has packed fields of another type.
 */
#include "message_check.h"

#include "base/limits.h"
#include "rpc/protobuf_wire.h"

/* ---- one field ---- */

static bool check_text(const char *message, const char *field, struct bytes text,
                       struct error *error)
{
    return bytes_is_text(text) ||
           error_set(error, "%s.%s %s", message, field,
                     memchr(text.data, 0, text.len) != NULL ? "contains a NUL byte"
                                                            : "is not valid UTF-8");
}

static bool check_number(const char *message, const ProtobufCFieldDescriptor *field, uint64_t value,
                         struct error *error)
{
    if (field->type == PROTOBUF_C_TYPE_ENUM) {
        return (value <= INT32_MAX &&
                protobuf_c_enum_descriptor_get_value(field->descriptor, (int)value) != NULL) ||
               error_set(error, "%s.%s has an unknown value", message, field->name);
    }
    bool fits = true;
    if (field->type == PROTOBUF_C_TYPE_UINT32) {
        fits = value <= UINT32_MAX;
    } else if (field->type == PROTOBUF_C_TYPE_INT32) {
        /* Protobuf sends a negative int32 sign-extended to 64 bits. The value fits if cutting it to
         * 32 bits does not change it. */
        fits = (int64_t)value == (int32_t)value;
    }
    return fits || error_set(error, "%s.%s is out of range", message, field->name);
}

/* The context for reading one message. */
struct walk {
    struct message_reading *reading;
    const ProtobufCMessageDescriptor *descriptor;
    message_visit visit; /* if NULL, the message and its nested messages are only checked */
    void *context;
};

static inline bool visit_number(const struct walk *walk, const ProtobufCFieldDescriptor *field,
                                uint64_t value)
{
    return check_number(walk->descriptor->short_name, field, value, walk->reading->error) &&
           (walk->visit == NULL ||
            walk->visit(walk->context, walk->reading, field, value, (struct bytes){0}));
}

static bool visit_bytes(const struct walk *walk, const ProtobufCFieldDescriptor *field,
                        struct bytes part)
{
    if (field->type == PROTOBUF_C_TYPE_STRING &&
        !check_text(walk->descriptor->short_name, field->name, part, walk->reading->error)) {
        return false;
    }
    if (walk->visit != NULL) {
        return walk->visit(walk->context, walk->reading, field, 0, part);
    }
    return field->type != PROTOBUF_C_TYPE_MESSAGE ||
           message_read(walk->reading, field->descriptor, part, NULL, NULL);
}

static bool visit_packed(const struct walk *walk, const ProtobufCFieldDescriptor *field,
                         struct bytes part)
{
    while (part.len > 0) {
        uint64_t value;
        if (!read_varint(&part, &value)) {
            return error_set(walk->reading->error, "%s.%s is truncated",
                             walk->descriptor->short_name, field->name);
        }
        if (!visit_number(walk, field, value)) {
            return false;
        }
    }
    return true;
}

static bool read_field(const struct walk *walk, const ProtobufCFieldDescriptor *field,
                       enum wire_type type, struct bytes *in)
{
    const char *name = walk->descriptor->short_name;
    struct error *error = walk->reading->error;
    bool is_packed = type == WIRE_BYTES && field->label == PROTOBUF_C_LABEL_REPEATED &&
                     wire_type_of(field->type) == WIRE_VARINT;
    if (type != wire_type_of(field->type) && !is_packed) {
        return error_set(error, "%s.%s has the wrong wire type", name, field->name);
    }
    if (type == WIRE_VARINT) {
        uint64_t value;
        if (!read_varint(in, &value)) {
            return error_set(error, "%s.%s is truncated", name, field->name);
        }
        return visit_number(walk, field, value);
    }
    /* A fixed-width field has 8 or 4 bytes. A WIRE_BYTES field begins with its length. */
    uint64_t len = type == WIRE_FIXED64 ? 8 : 4;
    if ((type == WIRE_BYTES && !read_varint(in, &len)) || len > in->len) {
        return error_set(error, "%s.%s is truncated", name, field->name);
    }
    struct bytes part = bytes_of(in->data, (size_t)len);
    in->data += part.len;
    in->len -= part.len;
    return is_packed ? visit_packed(walk, field, part) : visit_bytes(walk, field, part);
}

/* ---- messages ---- */

bool message_read(struct message_reading *reading, const ProtobufCMessageDescriptor *descriptor,
                  struct bytes message, message_visit visit, void *context)
{
    const struct walk walk = {reading, descriptor, visit, context};
    const char *name = descriptor->short_name;
    /* The position of the previous field in the descriptor. Fields usually arrive in order, so the
     * next lookup starts there. */
    size_t field_hint = 0;
    if (++reading->parts > LIMIT_MESSAGE_PARTS) {
        return error_set(reading->error, "more than %d nested messages in one request",
                         LIMIT_MESSAGE_PARTS);
    }
    while (message.len > 0) {
        /* A tag has at most 32 bits: the wire type in the lowest three, and above them the field
         * number, which is never 0. */
        uint64_t tag;
        if (!read_varint(&message, &tag) || tag >> 3 == 0 || tag >> 32 != 0) {
            return error_set(reading->error, "%s: not a protobuf message", name);
        }
        const ProtobufCFieldDescriptor *field =
            wire_field_by_id(descriptor, (uint32_t)(tag >> 3), field_hint);
        if (field == NULL) {
            return error_set(reading->error,
                             "%s has an unknown field, number %u: this node is older than the "
                             "client, or the message is of another type",
                             name, (unsigned)(tag >> 3));
        }
        field_hint = (size_t)(field - descriptor->fields);
        if (!read_field(&walk, field, (enum wire_type)(tag & 7), &message)) {
            return false;
        }
    }
    return true;
}

bool message_check(const ProtobufCMessageDescriptor *descriptor, struct bytes message,
                   struct error *error)
{
    struct message_reading reading = {.error = error};
    return message_read(&reading, descriptor, message, NULL, NULL);
}
