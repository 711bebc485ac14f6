/*
 * key_cache.h - an in-memory copy of all keys of one record kind, for kinds with few records.
 *
 * Some kinds are checked for every stock level that a command touches, but seldom have a matching
 * record. In the store, each such miss would search every file. The cache loads the keys on the
 * first lookup, and again after key_cache_invalidate. A store error is kept in ledger->error.
 */
#ifndef LEDGER_RECORDS_KEY_CACHE_H
#define LEDGER_RECORDS_KEY_CACHE_H

#include "ledger/store.h"

struct ledger;

/* Zero-initialize before use. */
struct key_cache {
    bool is_valid;
    struct buffer keys; /* the keys, sorted and concatenated */
    size_t *ends;       /* the end offset of each key in `keys` */
    uint32_t count;
    uint32_t capacity;
};

/* Returns whether any key of `kind` starts with `prefix`. A cache must always be used with the same
 * kind. */
bool key_cache_has_prefix(struct ledger *ledger, struct key_cache *cache, enum ledger_kind kind,
                          struct bytes prefix);
void key_cache_free(struct key_cache *cache);

static inline void key_cache_invalidate(struct key_cache *cache)
{
    cache->is_valid = false;
}

#endif
