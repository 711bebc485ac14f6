/*
 * decode_arena.c - see decode_arena.h. An arena is a list of chunks, newest first. The oldest chunk
 * has a fixed size, and is kept for the next request.
 */
#include "decode_arena.h"

#include <stdlib.h>

#include "base/bytes.h"

#define CHUNK_BYTES ((size_t)64 << 10)

struct arena_chunk {
    struct arena_chunk *older;
    size_t used;
    size_t size;
    alignas(max_align_t) uint8_t data[];
};

static void *allocate(void *context, size_t size)
{
    return arena_alloc(context, size);
}

static void release(void *, void *)
{
}

static struct arena_chunk *chunk_new(struct arena_chunk *older, size_t size)
{
    struct arena_chunk *chunk = memory_alloc(sizeof *chunk + size);
    chunk->older = older;
    chunk->used = 0;
    chunk->size = size;
    return chunk;
}

void arena_init(struct arena *arena, size_t limit_bytes)
{
    arena->allocator =
        (ProtobufCAllocator){.alloc = allocate, .free = release, .allocator_data = arena};
    arena->chunks = chunk_new(NULL, CHUNK_BYTES);
    arena->used = 0;
    arena->limit = limit_bytes;
}

void *arena_alloc(struct arena *arena, size_t size)
{
    const size_t align = alignof(max_align_t);
    /* The limit must leave space for `size` and for its padding. Subtracting avoids overflow. */
    if (size > arena->limit - arena->used || arena->limit - arena->used - size < align) {
        return NULL;
    }
    /* Round up, so that the next allocation is aligned too. */
    size = (size + align - 1) / align * align;
    struct arena_chunk *chunk = arena->chunks;
    if (chunk->size - chunk->used < size) {
        chunk = chunk_new(chunk, size > CHUNK_BYTES ? size : CHUNK_BYTES);
        arena->chunks = chunk;
    }
    void *memory = chunk->data + chunk->used;
    chunk->used += size;
    arena->used += size;
    return memory;
}

void arena_reset(struct arena *arena)
{
    while (arena->chunks->older != NULL) {
        struct arena_chunk *older = arena->chunks->older;
        free(arena->chunks);
        arena->chunks = older;
    }
    arena->chunks->used = 0;
    arena->used = 0;
}

void arena_free(struct arena *arena)
{
    arena_reset(arena);
    free(arena->chunks);
    arena->chunks = NULL;
}
