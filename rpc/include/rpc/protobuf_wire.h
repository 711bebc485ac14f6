/*
 * protobuf_wire.h - primitives of the protobuf wire format (protobuf.dev, "Encoding"), for code
 * that reads or writes messages by their descriptors, without protobuf-c's structs.
 */
#ifndef RPC_PROTOBUF_WIRE_H
#define RPC_PROTOBUF_WIRE_H

#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"

enum wire_type { WIRE_VARINT = 0, WIRE_FIXED64 = 1, WIRE_BYTES = 2, WIRE_FIXED32 = 5 };

/* Returns the wire type of a single value. Repeated numbers may instead be packed into one
 * WIRE_BYTES record. */
static inline enum wire_type wire_type_of(ProtobufCType type)
{
    switch (type) {
    case PROTOBUF_C_TYPE_STRING:
    case PROTOBUF_C_TYPE_BYTES:
    case PROTOBUF_C_TYPE_MESSAGE:
        return WIRE_BYTES;
    case PROTOBUF_C_TYPE_FIXED64:
    case PROTOBUF_C_TYPE_SFIXED64:
    case PROTOBUF_C_TYPE_DOUBLE:
        return WIRE_FIXED64;
    case PROTOBUF_C_TYPE_FIXED32:
    case PROTOBUF_C_TYPE_SFIXED32:
    case PROTOBUF_C_TYPE_FLOAT:
        return WIRE_FIXED32;
    default:
        return WIRE_VARINT;
    }
}

/* Returns the field with number `id`, or NULL if the type has none. `last` is the index of the
 * previous field. The search starts there, because fields usually arrive in descriptor order. */
static inline const ProtobufCFieldDescriptor *
wire_field_by_id(const ProtobufCMessageDescriptor *type, uint32_t id, size_t last)
{
    while (last < type->n_fields && type->fields[last].id < id) {
        last++;
    }
    return last < type->n_fields && type->fields[last].id == id
               ? &type->fields[last]
               : protobuf_c_message_descriptor_get_field(type, id);
}

/* Consumes a varint from the front of `in`. Returns false if it is truncated or longer than 10
 * bytes. */
static inline bool read_varint(struct bytes *in, uint64_t *value)
{
    *value = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
        if (in->len == 0) {
            return false;
        }
        uint8_t byte = in->data[0];
        in->data++;
        in->len--;
        *value |= (uint64_t)(byte & 0x7f) << shift;
        if ((byte & 0x80) == 0) {
            return true;
        }
    }
    return false;
}

/* The maximum size of a varint. */
#define VARINT_BYTES 10

/* Writes a varint, and returns the number of bytes written. */
static inline size_t write_varint(uint8_t out[VARINT_BYTES], uint64_t value)
{
    size_t len = 0;
    while (value >= 0x80) {
        out[len++] = (uint8_t)(value | 0x80);
        value >>= 7;
    }
    out[len++] = (uint8_t)value;
    return len;
}

#endif
