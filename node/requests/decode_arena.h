/*
 * decode_arena.h - an arena allocator for decoding one request.
 *
 * protobuf-c makes many small allocations. Here each one costs only a pointer increment, and all
 * are freed together. The arena's limit caps the memory that one request can use.
 *
 * Ownership: allocations are valid until arena_reset.
 * Threads: one thread at a time.
 */
#ifndef NODE_DECODE_ARENA_H
#define NODE_DECODE_ARENA_H

#include <protobuf-c/protobuf-c.h>
#include <stddef.h>

struct arena_chunk;

struct arena {
    ProtobufCAllocator allocator; /* for protobuf-c; its free function does nothing */
    struct arena_chunk *chunks;
    size_t used;
    size_t limit;
};

void arena_init(struct arena *arena, size_t limit_bytes);
/* Returns memory that is aligned for any type, or NULL if the limit is reached. */
void *arena_alloc(struct arena *arena, size_t size);
/* Frees all allocations, and keeps the first chunk for reuse. */
void arena_reset(struct arena *arena);
void arena_free(struct arena *arena);

#endif
