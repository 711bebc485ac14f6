/*
 * wire_fields.c - locates fields in one pass over a message. Nested messages are skipped by their
 * length.
 */
#include "wire_fields.h"

#include <endian.h>

bool wire_take_value(struct bytes *in, enum wire_type type, struct wire_record *record)
{
    /* The size of a fixed-width value. For WIRE_BYTES, the encoded length replaces it below. */
    uint64_t len = type == WIRE_FIXED64 ? 8 : 4;
    record->type = type;
    if (type == WIRE_VARINT) {
        return read_varint(in, &record->value);
    }
    if (type != WIRE_BYTES && type != WIRE_FIXED64 && type != WIRE_FIXED32) {
        return false;
    }
    if (type == WIRE_BYTES && !read_varint(in, &len)) {
        return false;
    }
    if (len > in->len) {
        return false;
    }
    record->part = bytes_of(in->data, (size_t)len);
    if (type != WIRE_BYTES) {
        record->value = 0;
        memcpy(&record->value, in->data, (size_t)len);
        record->value = le64toh(record->value);
    }
    *in = bytes_of(in->data + len, in->len - (size_t)len);
    return true;
}

bool wire_take_record(struct bytes *in, struct wire_record *record)
{
    uint64_t tag;
    /* A tag has up to 32 bits: a nonzero field number, then the wire type in the low three. */
    if (!read_varint(in, &tag) || tag >> 3 == 0 || tag >> 32 != 0) {
        return false;
    }
    record->id = (uint32_t)(tag >> 3);
    return wire_take_value(in, (enum wire_type)(tag & 7), record);
}

/* Marks the other members of the field's oneof as absent, because the last member wins. */
static void clear_oneof_siblings(const ProtobufCMessageDescriptor *type, struct wire_field *fields,
                                 const ProtobufCFieldDescriptor *field)
{
    for (unsigned i = 0; i < type->n_fields; i++) {
        const ProtobufCFieldDescriptor *other = &type->fields[i];
        /* Members of the same oneof share their quantifier_offset. */
        if (other != field && (other->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0 &&
            other->quantifier_offset == field->quantifier_offset) {
            fields[i].count = 0;
        }
    }
}

static bool accepts_wire_type(const ProtobufCFieldDescriptor *field, enum wire_type type)
{
    bool may_be_packed = field->label == PROTOBUF_C_LABEL_REPEATED;
    return type == wire_type_of(field->type) || (type == WIRE_BYTES && may_be_packed);
}

bool wire_find_fields(const ProtobufCMessageDescriptor *type, struct bytes message,
                      struct wire_field *fields)
{
    size_t field_index = 0; /* index of the previous field, where the next search starts */
    struct wire_record record;
    memset(fields, 0, type->n_fields * sizeof *fields);
    while (message.len > 0) {
        struct bytes from = message;
        if (!wire_take_record(&message, &record)) {
            return false;
        }
        const ProtobufCFieldDescriptor *field = wire_field_by_id(type, record.id, field_index);
        if (field == NULL) {
            continue; /* an unknown field, perhaps from a later release */
        }
        if (!accepts_wire_type(field, record.type)) {
            return false;
        }
        if ((field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0) {
            clear_oneof_siblings(type, fields, field);
        }
        field_index = (size_t)(field - type->fields);
        struct wire_field *field_state = &fields[field_index];
        bool last_value_wins =
            field->label != PROTOBUF_C_LABEL_REPEATED && field->type != PROTOBUF_C_TYPE_MESSAGE;
        if (field_state->count == 0 || last_value_wins) {
            field_state->from = from;
        }
        field_state->count++;
    }
    return true;
}

void wire_next_record(const ProtobufCFieldDescriptor *field, struct bytes *rest,
                      struct wire_record *record)
{
    /* Skip the records of other fields. */
    while (wire_take_record(rest, record) && record->id != field->id) {
    }
}
