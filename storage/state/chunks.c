/*
 * chunks.c - an arena allocator that takes its memory from equally sized chunks. An allocation that
 * exceeds this size gets a chunk of its own, which is never reused.
 *
 * `filled` lists the chunks in use, starting with the one that is being filled. `spare` lists empty
 * chunks for reuse, up to a total of kept_bytes. If are_large is set, the chunks are allocated in
 * large memory pages.
 */
#include "chunks.h"

#include <stdint.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "large_pages.h"

#define CHUNK_BYTES (256u << 10)

struct chunk {
    struct chunk *next;
    size_t size;
    size_t used;
    max_align_t data[];
};

/* Returns the capacity of a regular chunk. */
static size_t regular_chunk_size(const struct chunks *chunks)
{
    return chunks->are_large ? LARGE_PAGE_BYTES - sizeof(struct chunk) : CHUNK_BYTES;
}

static void free_chunk(const struct chunks *chunks, struct chunk *chunk)
{
    if (chunks->are_large) {
        large_pages_free(chunk, sizeof *chunk + chunk->size);
    } else {
        free(chunk);
    }
}

static struct chunk *new_chunk(struct chunks *chunks, size_t min_size)
{
    struct chunk *chunk = chunks->spare;
    if (chunk != NULL && chunk->size >= min_size) {
        chunks->spare = chunk->next;
        chunks->spare_bytes -= chunk->size;
    } else {
        size_t size = min_size > regular_chunk_size(chunks) ? min_size : regular_chunk_size(chunks);
        size_t total_bytes = sizeof *chunk + size;
        chunk = chunks->are_large ? large_pages_alloc(total_bytes) : memory_alloc(total_bytes);
        chunk->size = size;
    }
    chunk->used = 0;
    chunk->next = chunks->filled;
    chunks->filled = chunk;
    return chunk;
}

void *chunks_alloc(struct chunks *chunks, size_t size)
{
    /* Round the size up to a multiple of the pointer size. */
    size_t aligned = (size + sizeof(void *) - 1) & ~(sizeof(void *) - 1);
    struct chunk *chunk = chunks->filled;
    if (chunk == NULL || chunk->size - chunk->used < aligned) {
        chunk = new_chunk(chunks, aligned);
    }
    void *memory = (uint8_t *)chunk->data + chunk->used;
    chunk->used += aligned;
    chunks->bytes += aligned;
    return memory;
}

void chunks_clear(struct chunks *chunks)
{
    while (chunks->filled != NULL) {
        struct chunk *chunk = chunks->filled;
        chunks->filled = chunk->next;
        if (chunk->size == regular_chunk_size(chunks) &&
            chunks->spare_bytes + chunk->size <= chunks->kept_bytes) {
            chunk->next = chunks->spare;
            chunks->spare = chunk;
            chunks->spare_bytes += chunk->size;
        } else {
            free_chunk(chunks, chunk);
        }
    }
    chunks->bytes = 0;
}

void chunks_free(struct chunks *chunks)
{
    chunks->kept_bytes = 0;
    chunks_clear(chunks);
    while (chunks->spare != NULL) {
        struct chunk *next = chunks->spare->next;
        free_chunk(chunks, chunks->spare);
        chunks->spare = next;
    }
    *chunks = (struct chunks){0};
}
