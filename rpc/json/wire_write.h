/* wire_write.h - writes encoded protobuf messages sequentially. */
#ifndef RPC_JSON_WIRE_WRITE_H
#define RPC_JSON_WIRE_WRITE_H

#include "rpc/protobuf_wire.h"

/* Appends a field's tag. */
void wire_put_tag(struct buffer *out, uint32_t id, enum wire_type type);
void wire_put_varint(struct buffer *out, uint64_t value);
/* Appends a number in the wire type for `type`. `bits` is the varint or fixed-width value. */
void wire_put_number(struct buffer *out, ProtobufCType type, uint64_t bits);

/* Begins a length-delimited value whose length is not known yet. Returns its offset, which
 * wire_end_delimited needs to fill in the length. */
size_t wire_begin_delimited(struct buffer *out);
void wire_end_delimited(struct buffer *out, size_t value_offset);

#endif
