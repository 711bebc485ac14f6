/*
 * key_cache.c - a sorted in-memory copy of all keys of one record kind, loaded on demand.
 */
#include "records/key_cache.h"

#include <stdlib.h>

#include "records/store_access.h"

static bool add_key(void *context, struct bytes key, struct bytes value)
{
    struct key_cache *cache = context;
    (void)value;
    buffer_append_bytes(&cache->keys, key);
    cache->ends = array_grow(cache->ends, &cache->capacity, cache->count + 1, sizeof *cache->ends);
    cache->ends[cache->count++] = cache->keys.len;
    return true;
}

static struct bytes key_at(const struct key_cache *cache, uint32_t position)
{
    size_t start = position == 0 ? 0 : cache->ends[position - 1];
    return bytes_of(cache->keys.data + start, cache->ends[position] - start);
}

bool key_cache_has_prefix(struct ledger *ledger, struct key_cache *cache, enum ledger_kind kind,
                          struct bytes prefix)
{
    if (!cache->is_valid) {
        buffer_clear(&cache->keys);
        cache->count = 0;
        ledger_scan(ledger, kind, bytes_of(NULL, 0), bytes_of(NULL, 0), add_key, cache);
        cache->is_valid = !ledger_failed(ledger);
    }
    /* Binary search for the first key that is not less than the prefix. If any key has the prefix,
     * that one does. */
    uint32_t low = 0;
    for (uint32_t high = cache->count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (bytes_compare(key_at(cache, middle), prefix) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low < cache->count && bytes_begin_with(key_at(cache, low), prefix);
}

void key_cache_free(struct key_cache *cache)
{
    buffer_free(&cache->keys);
    free(cache->ends);
}
