/* unpack.h - decodes ordinary replies into protobuf-c's structs, in a single pass. */
#ifndef CLIENT_UNPACK_H
#define CLIENT_UNPACK_H

#include "base/bytes.h"
#include "object_arena.h"

/* Returns what protobuf_c_message_unpack would, or NULL if the message is not ordinary. It may
 * still be valid then, so the caller must let protobuf-c decide. */
void *unpack_ordinary(struct arena *arena, const ProtobufCMessageDescriptor *type, struct bytes in);

#endif
