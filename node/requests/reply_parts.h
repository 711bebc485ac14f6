/*
 * reply_parts.h - of what replies are made. protobuf-c wants NUL-terminated strings and arrays of
 * pointers: both are laid out in an arena that is reset between replies.
 *
 * The arena's limit can't be reached: what a reply holds is bounded by the ledger's limits on lines
 * and pages.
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

/* An empty message, by its name in C: NEW_MESSAGE(arena, order_line). */
#define NEW_MESSAGE(arena, name) new_message((arena), &holdfast__v1__##name##__descriptor)

static inline void *new_message(struct arena *arena, const ProtobufCMessageDescriptor *descriptor)
{
    void *message = must_alloc(arena, descriptor->sizeof_message);
    protobuf_c_message_init(descriptor, message);
    return message;
}

/* NUL-terminated copy in the arena. */
static inline char *copy_text(struct arena *arena, struct bytes text)
{
    char *copy = must_alloc(arena, text.len + 1);
    if (text.len != 0) {
        memcpy(copy, text.data, text.len);
    }
    copy[text.len] = '\0';
    return copy;
}

static inline Google__Protobuf__Timestamp *timestamp(struct arena *arena, int64_t ms)
{
    return proto_time_to(must_alloc(arena, sizeof(Google__Protobuf__Timestamp)), ms);
}

#endif
