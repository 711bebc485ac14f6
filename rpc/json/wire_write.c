/*
 * wire_write.c - writes the protobuf wire format.
 *
 * The length of a length-delimited value precedes the value, but is known only after the value is
 * written. One byte is reserved for the length, which is enough for up to 127 bytes. A longer value
 * is moved to make space.
 */
#include "wire_write.h"

#include "base/codec.h"

void wire_put_varint(struct buffer *out, uint64_t value)
{
    uint8_t *at = buffer_reserve(out, VARINT_BYTES);
    out->len += write_varint(at, value);
}

void wire_put_tag(struct buffer *out, uint32_t id, enum wire_type type)
{
    wire_put_varint(out, (uint64_t)id << 3 | type);
}

void wire_put_number(struct buffer *out, ProtobufCType type, uint64_t bits)
{
    switch (wire_type_of(type)) {
    case WIRE_FIXED64:
        write_u64(out, bits);
        break;
    case WIRE_FIXED32:
        write_u32(out, (uint32_t)bits);
        break;
    default:
        wire_put_varint(out, bits);
    }
}

size_t wire_begin_delimited(struct buffer *out)
{
    write_u8(out, 0);
    return out->len;
}

void wire_end_delimited(struct buffer *out, size_t value_offset)
{
    uint8_t length[VARINT_BYTES];
    size_t len = out->len - value_offset;
    /* wire_begin_delimited reserved one byte, just before value_offset. The length needs `more`
     * bytes in addition. */
    size_t more = write_varint(length, len) - 1;
    if (more > 0) {
        buffer_reserve(out, more);
        memmove(out->data + value_offset + more, out->data + value_offset, len);
        out->len += more;
    }
    memcpy(out->data + value_offset - 1, length, more + 1);
}
