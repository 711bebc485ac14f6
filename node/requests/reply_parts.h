/*
 * reply_parts.h - allocation helpers for building replies. protobuf-c needs NUL-terminated strings
 * and arrays of pointers. Both are allocated in an arena that is reset between replies.
 *
 * The arena's limit cannot be reached, because the ledger's limits on lines and pages bound the
 * size of a reply.
 */
#ifndef NODE_REPLY_PARTS_H
#define NODE_REPLY_PARTS_H

#include <assert.h>

#include "decode_arena.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "proto_time.h"

static inline void *must_alloc(struct arena *arena, size_t size)
{
    void *memory = arena_alloc(arena, size);
    assert(memory != NULL);
    return memory;
}

/* Allocates an empty message, given its lowercase C name: NEW_MESSAGE(arena, order_line). */
#define NEW_MESSAGE(arena, name) new_message((arena), &holdfast__v1__##name##__descriptor)

static inline void *new_message(struct arena *arena, const ProtobufCMessageDescriptor *descriptor)
{
    void *message = must_alloc(arena, descriptor->sizeof_message);
    protobuf_c_message_init(descriptor, message);
    return message;
}

/* Returns a NUL-terminated copy of `text` in the arena. */
static inline char *copy_text(struct arena *arena, struct bytes text)
{
    char *copy = must_alloc(arena, text.len + 1);
    if (text.len != 0) {
        memcpy(copy, text.data, text.len);
    }
    copy[text.len] = '\0';
    return copy;
}

/* Converts Unix milliseconds. Returns NULL if `ms` is not positive, so that the field is
 * omitted. */
static inline Google__Protobuf__Timestamp *timestamp(struct arena *arena, int64_t ms)
{
    return proto_time_to(must_alloc(arena, sizeof(Google__Protobuf__Timestamp)), ms);
}

#endif
