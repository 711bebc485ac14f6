/*
 * record_cache.h - caches the records that the current command has loaded.
 *
 * A slot (slots.h) is the decoded copy of a record. Each record has one slot, however often it is
 * loaded, so every step of a command sees the changes of the steps before it. Slots and other
 * memory of the cache keep their addresses until the cache is cleared. The cache never writes to
 * the store, so a step that changes a slot is responsible for saving it.
 *
 * The ledger clears the cache before each unit of work: a log entry, a command, a sweep step, an
 * allocation of stock to backorders, or a query that loads slots. The limits on a command therefore
 * bound the size of the cache.
 */
#ifndef LEDGER_RECORDS_RECORD_CACHE_H
#define LEDGER_RECORDS_RECORD_CACHE_H

#include "records/key.h"

/* Zero-initialize. */
struct record_cache {
    struct cache_node *root;
    struct cache_block *block; /* the newest memory block */
    size_t used;               /* bytes used in `block` */
};

struct cache_entry {
    void *slot;
    bool is_new;                  /* the slot is zeroed, and the caller must load it */
    const struct ledger_key *key; /* the cache's own copy of the key */
};

/* Finds or adds the slot of a key. All slots of a kind of record have the same type. */
struct cache_entry record_cache_entry(struct record_cache *cache, const struct ledger_key *key,
                                      size_t slot_bytes);
/* Returns uninitialized memory for the parts of a record. */
void *record_cache_allocate(struct record_cache *cache, size_t bytes);
struct bytes record_cache_copy(struct record_cache *cache, struct bytes bytes);
void record_cache_clear(struct record_cache *cache);
void record_cache_free(struct record_cache *cache);

#endif
