/*
 * record_cache.c - an in-memory cache of ledger records, indexed by key. See record_cache.h.
 *
 * The index is a trie on the bits of each key's hash. A trie needs no resizing, and is cleared by
 * dropping its root. Nothing iterates over the trie, so its shape cannot affect a command's result.
 * Memory comes from a list of blocks. Clearing the cache keeps the first block, so an ordinary
 * command allocates nothing.
 */
#include "records/record_cache.h"

#include <assert.h>
#include <stddef.h>
#include <stdlib.h>

enum { BLOCK_BYTES = 64 * 1024, MAX_BLOCK_BYTES = 4 * 1024 * 1024, BRANCH_BITS = 2 };

struct cache_block {
    struct cache_block *previous;
    size_t capacity;
    alignas(max_align_t) uint8_t data[];
};

struct cache_node {
    struct cache_node *children[1 << BRANCH_BITS];
    uint64_t hash;
    size_t slot_bytes;
    struct ledger_key key;
    alignas(max_align_t) uint8_t slot[];
};

static void add_block(struct record_cache *cache, size_t capacity)
{
    struct cache_block *block = memory_realloc(NULL, sizeof *block + capacity);
    block->previous = cache->block;
    block->capacity = capacity;
    cache->block = block;
    cache->used = 0;
}

static void free_block(struct record_cache *cache)
{
    struct cache_block *block = cache->block;
    cache->block = block->previous;
    free(block);
}

static void ensure_capacity(struct record_cache *cache, size_t bytes)
{
    if (cache->block == NULL) {
        add_block(cache, BLOCK_BYTES); /* the first block is kept, so it must not be oversized */
    }
    if (bytes > cache->block->capacity - cache->used) {
        /* Blocks grow, because the allocator returns only large ones to the operating system. Small
         * ones would stay in the arena of each thread that has applied a large command. */
        size_t capacity = 2 * cache->block->capacity;
        capacity = capacity < MAX_BLOCK_BYTES ? capacity : MAX_BLOCK_BYTES;
        add_block(cache, bytes > capacity ? bytes : capacity);
    }
}

static inline void *allocate(struct record_cache *cache, size_t bytes)
{
    /* Round up, so that the next allocation is aligned too. */
    bytes = (bytes + alignof(max_align_t) - 1) & ~(alignof(max_align_t) - 1);
    if (cache->block == NULL || bytes > cache->block->capacity - cache->used) {
        ensure_capacity(cache, bytes);
    }
    void *memory = cache->block->data + cache->used;
    cache->used += bytes;
    return memory;
}

void *record_cache_allocate(struct record_cache *cache, size_t bytes)
{
    return allocate(cache, bytes);
}

struct bytes record_cache_copy(struct record_cache *cache, struct bytes bytes)
{
    uint8_t *copy = allocate(cache, bytes.len);
    if (bytes.len != 0) {
        memcpy(copy, bytes.data, bytes.len);
    }
    return bytes_of(copy, bytes.len);
}

struct cache_entry record_cache_entry(struct record_cache *cache, const struct ledger_key *key,
                                      size_t slot_bytes)
{
    const struct bytes whole_key = bytes_of(key->data, key->len);
    const uint64_t hash = hash64_of(whole_key);
    struct cache_node **link = &cache->root;
    /* Each level of the trie uses the next BRANCH_BITS bits of the hash to choose a child. */
    for (uint64_t path = hash; *link != NULL; path >>= BRANCH_BITS) {
        struct cache_node *node = *link;
        if (node->hash == hash && bytes_equal(bytes_of(node->key.data, node->key.len), whole_key)) {
            assert(node->slot_bytes == slot_bytes);
            return (struct cache_entry){node->slot, false, &node->key};
        }
        link = &node->children[path % (1 << BRANCH_BITS)];
    }
    struct cache_node *node = allocate(cache, sizeof *node + slot_bytes);
    memset(node->children, 0, sizeof node->children);
    memset(node->slot, 0, slot_bytes);
    memcpy(&node->key, key, offsetof(struct ledger_key, data) + key->len);
    node->hash = hash;
    node->slot_bytes = slot_bytes;
    *link = node;
    return (struct cache_entry){node->slot, true, &node->key};
}

void record_cache_clear(struct record_cache *cache)
{
    while (cache->block != NULL && cache->block->previous != NULL) {
        free_block(cache);
    }
    cache->root = NULL;
    cache->used = 0;
}

void record_cache_free(struct record_cache *cache)
{
    while (cache->block != NULL) {
        free_block(cache);
    }
    *cache = (struct record_cache){0};
}
