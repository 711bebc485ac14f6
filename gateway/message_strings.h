/*
 * message_strings.h - detects NUL characters in the string fields of a request. A NUL would
 * truncate the C string, and the truncated id could name a different product or order.
 */
#ifndef GATEWAY_MESSAGE_STRINGS_H
#define GATEWAY_MESSAGE_STRINGS_H

#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"

/* Returns the first string field that contains a NUL, or NULL if there is none. Nested messages are
 * searched too. `message` must be a valid encoding of `type`. */
const ProtobufCFieldDescriptor *message_find_nul_string(const ProtobufCMessageDescriptor *type,
                                                        struct bytes message);

#endif
