/*
 * key_cache.h - an in-memory copy of all index rows of one kind, for kinds with few live rows.
 *
 * Some kinds are checked for every stock level that a command touches, but seldom have a matching
 * row. In the store, each such check would search every file, and step over deleted rows. The cache
 * is loaded by the first scan, and store_access.c applies every later change to it.
 */
#ifndef LEDGER_RECORDS_KEY_CACHE_H
#define LEDGER_RECORDS_KEY_CACHE_H

#include "ledger/store.h"

/* Zero-initialize before use. */
struct key_cache {
    bool is_loaded;
    struct buffer *keys; /* sorted */
    uint32_t count;
    uint32_t capacity;
};

/* Reads the keys from the store, unless they are loaded already. */
[[nodiscard]] bool key_cache_load(struct key_cache *cache, struct ledger_store store,
                                  enum ledger_kind kind, struct error *error);
/* Visits the rows of a loaded cache, as a scan of the store would. */
void key_cache_scan(const struct key_cache *cache, struct bytes from, struct bytes to,
                    store_visit visit, void *context);
/* Records that a row was written or removed. Does nothing if the cache is not loaded. */
void key_cache_update(struct key_cache *cache, struct bytes key, bool exists);
void key_cache_free(struct key_cache *cache);

#endif
