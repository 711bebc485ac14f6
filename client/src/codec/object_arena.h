/*
 * object_arena.h - an arena allocator, and the objects that the library returns to applications.
 *
 * An arena serves one encoding or decoding, and is freed as a whole. It starts with a buffer that
 * its owner provides, often on the stack, so that a typical call needs no malloc. When that buffer
 * is full, the arena allocates chunks. arena_free frees the chunks, but not the initial buffer.
 *
 * An object is a public struct with a hidden header. The header holds the arena for the struct's
 * strings and arrays, so hf_free needs only the pointer to the struct.
 *
 * Arenas and objects are not thread-safe. Running out of memory aborts the process. The size of an
 * arena is bounded by the size of a message, which is checked beforehand.
 */
#ifndef CLIENT_OBJECT_ARENA_H
#define CLIENT_OBJECT_ARENA_H

#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"

struct arena_chunk;

struct arena {
    uint8_t *next;
    uint8_t *end;
    struct arena_chunk *chunks;
};

/* Initializes an arena with an initial buffer. `initial` may be NULL if arena_bytes is 0. */
void arena_init(struct arena *arena, void *initial, size_t arena_bytes);
void arena_free(struct arena *arena);

/* Returns uninitialized memory that is aligned for any type. */
void *arena_alloc(struct arena *arena, size_t size);
/* Returns a zeroed array, or NULL if `count` is 0. */
void *arena_zalloc_array(struct arena *arena, size_t count, size_t size);
/* Returns a copy of the string, or NULL if `text` is NULL. */
char *arena_copy_string(struct arena *arena, const char *text);

/* Returns a protobuf-c allocator that is valid as long as the arena. Its free function does
 * nothing. */
ProtobufCAllocator arena_allocator(struct arena *arena);

/* Allocates a zeroed public struct of `size` bytes. The same block holds an initial arena buffer of
 * about arena_bytes. */
void *object_new(size_t size, size_t arena_bytes);
/* Returns the arena that holds the object's strings and arrays. */
struct arena *object_arena(void *object);
/* An object can keep a pointer to the decoded protobuf messages (hf_v1_* structs) from which it was
 * filled. Accessors such as hf_order_message return them to the application. These functions set
 * and get that pointer, which is initially NULL. */
void object_set_messages(void *object, const void *messages);
const void *object_messages(const void *object);
void object_free(void *object); /* accepts NULL */

#endif
