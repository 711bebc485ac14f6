/* wire_fields.h - locates the fields in an encoded protobuf message. */
#ifndef RPC_JSON_WIRE_FIELDS_H
#define RPC_JSON_WIRE_FIELDS_H

#include "rpc/protobuf_wire.h"

/* One encoded record: a field number, a wire type and a value. */
struct wire_record {
    uint32_t id;
    enum wire_type type;
    uint64_t value;    /* the bits of a numeric value */
    struct bytes part; /* the payload of a WIRE_BYTES record */
};

/* Consumes the next record from `in`. Returns false if `in` is empty or malformed. */
bool wire_take_record(struct bytes *in, struct wire_record *record);
/* Like wire_take_record, for a value without a tag, such as an element of a packed field. Does not
 * set `id`. */
bool wire_take_value(struct bytes *in, enum wire_type type, struct wire_record *record);

struct wire_field {
    /* The bytes from the field's first record to the end of the message. For a singular scalar
     * field, they start at the field's last record instead, because in protobuf the last value
     * wins. */
    struct bytes from;
    size_t count; /* number of records; 0 if the field is absent */
};

/* Fills `fields`, which has one element per field of `type`. Unknown fields are skipped. Returns
 * false if the message is malformed or does not match the type. */
bool wire_find_fields(const ProtobufCMessageDescriptor *type, struct bytes message,
                      struct wire_field *fields);

/* Reads the next record of `field` from `rest`, and advances `rest` past it. The record must
 * exist. */
void wire_next_record(const ProtobufCFieldDescriptor *field, struct bytes *rest,
                      struct wire_record *record);

#endif
