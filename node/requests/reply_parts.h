/*
 * reply_parts.h - of what replies are made. protobuf-c wants NUL-terminated strings and arrays of
 * pointers: both are laid out in an arena that is reset between replies. Private to reply*.c.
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

/* A zeroed message of the generated type, initialised as protobuf-c wants it. */
#define NEW_MESSAGE(arena, type, init) message_init(must_alloc((arena), sizeof(type)), (init))

static inline void *message_init(void *memory, void (*init)(void *))
{
    init(memory);
    return memory;
}

#define INIT_FUNCTION(name, type, prefix)                                                          \
    static void name(void *memory)                                                                 \
    {                                                                                              \
        prefix##__init((type *)memory);                                                            \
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
