/*
 * message_check.h - is this request one that every replica would read alike?
 *
 * Walks the bytes of a protobuf message along its descriptor, and refuses what protobuf would let
 * pass: fields that this version does not know (an older replica must not skip what a newer one
 * obeys: docs/internals/decisions.md, 1), enum values without a name, numbers beyond their type,
 * text that is not UTF-8 or hides a NUL, and more nested messages than any request needs.
 * message_read also hands out what it has checked, so that commands need no second reading.
 *
 * Threads: none. Errors: false, and words that name the field.
 */
#ifndef NODE_MESSAGE_CHECK_H
#define NODE_MESSAGE_CHECK_H

#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"
#include "base/error.h"

bool message_check(const ProtobufCMessageDescriptor *descriptor, struct bytes message,
                   struct error *error);

/* One request, with all messages nested in it. */
struct message_reading {
    unsigned parts; /* messages so far */
    struct error *error;
};

/* Gets each field in turn, as often as it stands there: a number's bits in `value`, of all others
 * the bytes in `part`. A nested message has not been looked at: the visitor has it read, or skips
 * it unchecked. False refuses the request; the error has the words. */
typedef bool (*message_visit)(void *context, struct message_reading *reading,
                              const ProtobufCFieldDescriptor *field, uint64_t value,
                              struct bytes part);
bool message_read(struct message_reading *reading, const ProtobufCMessageDescriptor *descriptor,
                  struct bytes message, message_visit visit, void *context);

#endif
