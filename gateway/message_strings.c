/*
 * message_strings.c - detects NUL characters in string fields. Few messages contain any zero byte,
 * so a quick scan for one usually makes parsing unnecessary.
 */
#include "message_strings.h"

#include "wire_fields.h"

static bool has_nul(struct bytes bytes)
{
    return bytes.len > 0 && memchr(bytes.data, 0, bytes.len) != NULL;
}

const ProtobufCFieldDescriptor *message_find_nul_string(const ProtobufCMessageDescriptor *type,
                                                        struct bytes message)
{
    struct wire_record record;
    const ProtobufCFieldDescriptor *found = NULL;
    if (!has_nul(message)) {
        return NULL;
    }
    while (found == NULL && message.len > 0 && wire_take_record(&message, &record)) {
        const ProtobufCFieldDescriptor *field =
            protobuf_c_message_descriptor_get_field(type, record.id);
        if (field == NULL || record.type != WIRE_BYTES) {
            continue;
        }
        if (field->type == PROTOBUF_C_TYPE_STRING && has_nul(record.part)) {
            found = field;
        } else if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
            found = message_find_nul_string(field->descriptor, record.part);
        }
    }
    return found;
}
