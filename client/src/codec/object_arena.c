/*
 * object_arena.c - a bump allocator. See object_arena.h. An allocation that does not fit starts a
 * new chunk, and the rest of the previous chunk stays unused.
 */
#include "object_arena.h"

#include <assert.h>
#include <stdlib.h>

#include "holdfast/holdfast.h"

#define ARENA_ALIGNMENT   alignof(max_align_t)
#define ARENA_CHUNK_BYTES 4096

struct arena_chunk {
    struct arena_chunk *next;
    alignas(max_align_t) uint8_t data[];
};

/* The hidden header before every public struct. `state` holds one of these magic numbers, to detect
 * double frees and pointers that the library did not return. */
#define OBJECT_ALIVE UINT64_C(0x686f6c6466617374) /* "holdfast" in ASCII */
#define OBJECT_FREED UINT64_C(0x6465616464656164) /* "deaddead" in ASCII */

struct object {
    uint64_t state;
    struct arena arena;
    const void *messages;                /* see object_set_messages */
    alignas(max_align_t) uint8_t data[]; /* the public struct, then the arena's initial buffer */
};

static size_t round_up(size_t size)
{
    assert(size <= SIZE_MAX - ARENA_ALIGNMENT);
    return (size + ARENA_ALIGNMENT - 1) & ~(ARENA_ALIGNMENT - 1);
}

void arena_init(struct arena *arena, void *initial, size_t arena_bytes)
{
    assert((uintptr_t)initial % ARENA_ALIGNMENT == 0);
    arena->next = initial;
    arena->end = initial == NULL ? NULL : (uint8_t *)initial + arena_bytes;
    arena->chunks = NULL;
}

void arena_free(struct arena *arena)
{
    while (arena->chunks != NULL) {
        struct arena_chunk *chunk = arena->chunks;
        arena->chunks = chunk->next;
        free(chunk);
    }
    arena->next = NULL;
    arena->end = NULL;
}

void *arena_alloc(struct arena *arena, size_t size)
{
    size = round_up(size);
    if (arena->next == NULL || (size_t)(arena->end - arena->next) < size) {
        size_t capacity = size > ARENA_CHUNK_BYTES ? size : ARENA_CHUNK_BYTES;
        struct arena_chunk *chunk = memory_alloc(sizeof(*chunk) + capacity);
        chunk->next = arena->chunks;
        arena->chunks = chunk;
        arena->next = chunk->data;
        arena->end = chunk->data + capacity;
    }
    void *memory = arena->next;
    arena->next += size;
    return memory;
}

void *arena_zalloc_array(struct arena *arena, size_t count, size_t size)
{
    if (count == 0) {
        return NULL;
    }
    assert(count <= SIZE_MAX / 2 / size); /* leaves room for rounding and the chunk header */
    void *memory = arena_alloc(arena, count * size);
    memset(memory, 0, count * size);
    return memory;
}

char *arena_copy_string(struct arena *arena, const char *text)
{
    if (text == NULL) {
        return NULL;
    }
    size_t size = strlen(text) + 1;
    char *copy = arena_alloc(arena, size);
    memcpy(copy, text, size);
    return copy;
}

static void *allocator_alloc(void *arena, size_t size)
{
    return arena_alloc(arena, size);
}

static void allocator_free(void *, void *)
{
}

ProtobufCAllocator arena_allocator(struct arena *arena)
{
    return (ProtobufCAllocator){
        .alloc = allocator_alloc, .free = allocator_free, .allocator_data = arena};
}

/* Returns the hidden header, which lies directly before the public struct at `data`. */
static struct object *object_of(void *data)
{
    struct object *object = (struct object *)(void *)((uint8_t *)data - sizeof(struct object));
    assert(object->state == OBJECT_ALIVE && "not an object of libholdfast, or freed twice");
    return object;
}

void *object_new(size_t size, size_t arena_bytes)
{
    size = round_up(size);
    arena_bytes = round_up(arena_bytes);
    struct object *object = memory_alloc(sizeof(*object) + size + arena_bytes);
    object->state = OBJECT_ALIVE;
    object->messages = NULL;
    memset(object->data, 0, size);
    arena_init(&object->arena, object->data + size, arena_bytes);
    return object->data;
}

struct arena *object_arena(void *data)
{
    return &object_of(data)->arena;
}

void object_set_messages(void *data, const void *messages)
{
    object_of(data)->messages = messages;
}

const void *object_messages(const void *data)
{
    return object_of((void *)data)->messages;
}

void object_free(void *data)
{
    if (data == NULL) {
        return;
    }
    struct object *object = object_of(data);
    object->state = OBJECT_FREED;
    arena_free(&object->arena);
    free(object);
}

void hf_free(void *object)
{
    object_free(object);
}
