/*
 * chunks.h - memory that is taken piece by piece and given back all at once.
 *
 * Ownership: what chunks_take returns is valid until chunks_clear. Memory: cleared chunks are kept
 * for the next time, up to a bound that the owner sets. Threads: one at a time.
 */
#ifndef STORAGE_CHUNKS_H
#define STORAGE_CHUNKS_H

#include <stdbool.h>
#include <stddef.h>

struct chunk;

struct chunks {
    struct chunk *filled; /* the first is the one being filled */
    struct chunk *spare;
    size_t bytes; /* that are taken */
    size_t spare_bytes;
    size_t kept_bytes; /* this much is kept at most */
    bool are_large;    /* they stand in large pages; set before the first is taken */
};

void *chunks_take(struct chunks *chunks, size_t size);
void chunks_clear(struct chunks *chunks);
void chunks_free(struct chunks *chunks);

#endif
