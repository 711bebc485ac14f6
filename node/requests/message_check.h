/*
 * message_check.h - strict validation of protobuf requests, so that every replica interprets a
 * request in the same way.
 *
 * The check walks the encoded message with its descriptor, and rejects some input that a protobuf
 * parser would accept:
 * - unknown fields, because an older replica must not ignore a field that a newer one acts on
 *   (decision 1 in docs/internals/decisions.md)
 * - unknown enum values
 * - numbers that are out of range for their type
 * - text that is not UTF-8 or that contains a NUL
 * - more nested messages than any request needs
 *
 * message_read also passes each checked field to a visitor, so a command is checked and decoded in
 * one pass.
 *
 * On failure, the functions return false and set an error that names the field. The module has no
 * global state.
 */
#ifndef NODE_MESSAGE_CHECK_H
#define NODE_MESSAGE_CHECK_H

#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"
#include "base/error.h"

[[nodiscard]] bool message_check(const ProtobufCMessageDescriptor *descriptor, struct bytes message,
                                 struct error *error);

/* The state that is shared while one request and its nested messages are read. */
struct message_reading {
    unsigned parts; /* number of messages read so far, including nested ones */
    struct error *error;
};

/* Called for each occurrence of a field. A varint is passed in `value`. The bytes of any other
 * field are passed in `part`. A nested message has not been checked yet, and stays unchecked unless
 * the visitor calls message_read on it. To reject the request, the visitor sets reading->error and
 * returns false. */
typedef bool (*message_visit)(void *context, struct message_reading *reading,
                              const ProtobufCFieldDescriptor *field, uint64_t value,
                              struct bytes part);
bool message_read(struct message_reading *reading, const ProtobufCMessageDescriptor *descriptor,
                  struct bytes message, message_visit visit, void *context);

#endif
