/*
 * reflection.h - what grpc.reflection.v1 answers, and v1alpha with the same bytes: tools ask it for
 * the .proto files of a node, to call it without having them. Source: the gRPC project's
 * server-reflection.md.
 *
 * Pure: a message in, a message out. One object serves all calls.
 */
#ifndef API_REFLECTION_H
#define API_REFLECTION_H

#include "base/bytes.h"
#include "base/error.h"

struct reflection;

/* Over a descriptor set of protoc's, which has all that it imports. One that is none is our own
 * mistake (asserted). */
struct reflection *reflection_open(struct bytes descriptor_set);
void reflection_close(struct reflection *reflection);

/* The ServerReflectionResponse to a ServerReflectionRequest, appended. What can't be had is told
 * within it. False: the message is no such request, or is too large for one, and its call ends
 * with INVALID_ARGUMENT. */
[[nodiscard]] bool reflection_answer(const struct reflection *reflection, struct bytes request,
                                     struct buffer *response, struct error *error);

#endif
