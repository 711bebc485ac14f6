/*
 * field_name.h - the JSON names of protobuf fields. As in protoc, a JSON name is the lowerCamelCase
 * form of the name in the .proto file.
 */
#ifndef RPC_JSON_FIELD_NAME_H
#define RPC_JSON_FIELD_NAME_H

#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"

/* Writes the JSON name (on_hand becomes onHand) without a terminating NUL, and returns its end. The
 * result is never longer than `name`. */
char *field_name_write(char *out, const char *name);
void field_name_append(struct buffer *out, const char *name);

/* Returns the field with this JSON name or .proto name, or NULL. The search starts at index
 * `*next`, which is then set to follow the match. Initialize it to 0; fields looked up in order are
 * then found on the first try. */
const ProtobufCFieldDescriptor *field_by_name(const ProtobufCMessageDescriptor *type,
                                              struct bytes name, unsigned *next);

/* Returns whether the field is a map. protobuf-c describes a map only by its wire form, which is a
 * repeated message with a key and a value. */
bool field_is_map(const ProtobufCFieldDescriptor *field);

/* Returns whether the field distinguishes being absent from having its default value. */
static inline bool field_has_presence(const ProtobufCFieldDescriptor *field)
{
    return field->label != PROTOBUF_C_LABEL_REPEATED &&
           (field->type == PROTOBUF_C_TYPE_MESSAGE || field->label == PROTOBUF_C_LABEL_OPTIONAL ||
            (field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0);
}

#endif
