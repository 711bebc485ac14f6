/*
 * hot_index.h - the hash table of the stock cache (hot_records.h). It maps a key's hash to the
 * positions of the records that may have that key. Position 0 means none.
 *
 * The table starts small, and grows one shard at a time so that it never stalls the caller.
 */
#ifndef STORAGE_HOT_INDEX_H
#define STORAGE_HOT_INDEX_H

#include <stddef.h>
#include <stdint.h>

#define HOT_POSITION_BITS 36

struct hot_index *hot_index_new(size_t max_bytes);
void hot_index_free(struct hot_index *index);
size_t hot_index_bytes(const struct hot_index *index);

/* A search for one hash. Adding or removing a position invalidates it. */
struct hot_search {
    struct hot_shard *shard;
    uint32_t tag;
    uint32_t next_slot;
};

/* Also prefetches the first slot into the CPU cache. */
struct hot_search hot_index_search(struct hot_index *index, uint64_t hash);
/* Returns the next candidate, or 0. */
uint64_t hot_search_next(struct hot_search *search);

/* Adds a position. If the table is full, removes another position first and returns it. */
uint64_t hot_index_add(struct hot_index *index, uint64_t hash, uint64_t position);
/* The position must be in the table. */
void hot_index_remove(struct hot_index *index, uint64_t hash, uint64_t position);

#endif
