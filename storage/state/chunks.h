/*
 * chunks.h - an arena allocator: memory is allocated in pieces and released all at once.
 *
 * Memory from chunks_alloc is valid until chunks_clear. Cleared chunks are kept for reuse, up to
 * kept_bytes. Threads: one at a time.
 */
#ifndef STORAGE_CHUNKS_H
#define STORAGE_CHUNKS_H

#include <stddef.h>

struct chunk;

struct chunks {
    struct chunk *filled; /* chunks in use, starting with the one being filled */
    struct chunk *spare;
    /* The bytes that chunks_alloc has handed out since the last chunks_clear. */
    size_t bytes;
    size_t spare_bytes;
    size_t kept_bytes; /* upper limit for spare_bytes */
    bool are_large;    /* use huge pages; set before the first allocation */
};

void *chunks_alloc(struct chunks *chunks, size_t size);
void chunks_clear(struct chunks *chunks);
void chunks_free(struct chunks *chunks);

#endif
