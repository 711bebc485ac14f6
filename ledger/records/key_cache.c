/* key_cache.c - see key_cache.h. */
#include "records/key_cache.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "commands/lines.h"
#include "records/key.h"

static void insert_at(struct key_cache *cache, uint32_t at, struct bytes key)
{
    cache->keys = array_grow(cache->keys, &cache->capacity, cache->count + 1, sizeof *cache->keys);
    memmove(&cache->keys[at + 1], &cache->keys[at], (cache->count - at) * sizeof *cache->keys);
    cache->count++;
    cache->keys[at] = (struct buffer){0};
    buffer_append_bytes(&cache->keys[at], key);
}

static bool append_key(void *context, struct bytes key, struct bytes)
{
    struct key_cache *cache = context;
    insert_at(cache, cache->count, key);
    return true;
}

bool key_cache_load(struct key_cache *cache, struct ledger_store store, enum ledger_kind kind,
                    struct error *error)
{
    const struct bytes none = {NULL, 0};
    if (!cache->is_loaded) {
        key_cache_free(cache); /* an earlier attempt may have failed halfway */
        cache->is_loaded = store.ops->scan(store.store, kind, none, none, append_key, cache, error);
    }
    return cache->is_loaded;
}

/* Returns the position of the first key that is not less than `key`. */
static uint32_t position_of(const struct key_cache *cache, struct bytes key)
{
    uint32_t low = 0;
    for (uint32_t high = cache->count; low < high;) {
        uint32_t middle = low + ((high - low) / 2);
        if (bytes_compare(buffer_bytes(&cache->keys[middle]), key) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

void key_cache_scan(const struct key_cache *cache, struct bytes from, struct bytes to,
                    store_visit visit, void *context)
{
    assert(cache->is_loaded);
    const struct bytes value = bytes_of(ledger_row_mark, sizeof ledger_row_mark);
    for (uint32_t at = position_of(cache, from); at < cache->count; at++) {
        struct bytes key = buffer_bytes(&cache->keys[at]);
        if ((to.len != 0 && bytes_compare(key, to) >= 0) || !visit(context, key, value)) {
            return;
        }
    }
}

void key_cache_update(struct key_cache *cache, struct bytes key, bool exists)
{
    if (!cache->is_loaded) {
        return;
    }
    uint32_t at = position_of(cache, key);
    bool is_cached = at < cache->count && bytes_equal(buffer_bytes(&cache->keys[at]), key);
    if (exists && !is_cached) {
        insert_at(cache, at, key);
    } else if (!exists && is_cached) {
        buffer_free(&cache->keys[at]);
        cache->count--;
        memmove(&cache->keys[at], &cache->keys[at + 1], (cache->count - at) * sizeof *cache->keys);
    }
}

void key_cache_free(struct key_cache *cache)
{
    for (uint32_t i = 0; i < cache->count; i++) {
        buffer_free(&cache->keys[i]);
    }
    free(cache->keys);
    *cache = (struct key_cache){0};
}
