/* row_pack.h - encodes the rows of list replies, in a single pass. */
#ifndef NODE_ROW_PACK_H
#define NODE_ROW_PACK_H

#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"

/* Appends `row` as a field of an enclosing message, with the same bytes as protobuf-c. Returns
 * false, and appends nothing, if the row has a field of a kind that this encoder lacks. */
bool row_pack(struct buffer *out, uint32_t field_number, const ProtobufCMessage *row);

#endif
