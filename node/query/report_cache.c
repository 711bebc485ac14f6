/*
 * report_cache.c - an LRU cache of report results. See report_cache.h. The cache holds one
 * reference to each of its entries.
 */
#include "report_cache.h"

#include <assert.h>
#include <stdlib.h>

void report_cache_release(struct cached_report *entry)
{
    if (entry != NULL && --entry->references == 0) {
        report_result_free(entry->result);
        free(entry);
    }
}

static size_t entry_bytes(const struct cached_report *entry)
{
    return sizeof *entry + report_result_bytes(entry->result);
}

/* Passes the cache's reference to the caller. */
static void detach(struct report_cache *cache, struct cached_report *entry)
{
    assert(entry->is_cached);
    *(entry == cache->oldest ? &cache->oldest : &entry->older->newer) = entry->newer;
    *(entry == cache->newest ? &cache->newest : &entry->newer->older) = entry->older;
    entry->is_cached = false;
    cache->bytes -= entry_bytes(entry);
}

static void append(struct report_cache *cache, struct cached_report *entry, uint64_t now_ms)
{
    entry->used_ms = now_ms;
    entry->is_cached = true;
    entry->older = cache->newest;
    entry->newer = NULL;
    *(cache->newest == NULL ? &cache->oldest : &cache->newest->newer) = entry;
    cache->newest = entry;
    cache->bytes += entry_bytes(entry);
    assert(cache->bytes <= cache->max_bytes);
}

/* Returns true if `added` fits beside the entries that it may not evict. */
static bool can_fit(const struct report_cache *cache, const struct cached_report *added)
{
    size_t bytes = cache->bytes + entry_bytes(added);
    for (const struct cached_report *entry = cache->oldest;
         entry != NULL && bytes > cache->max_bytes; entry = entry->newer) {
        if (added->is_being_paged || !entry->is_being_paged) {
            bytes -= entry_bytes(entry);
        }
    }
    return bytes <= cache->max_bytes;
}

/* Evicts the least recently used entries until `bytes` are free. */
static void evict(struct report_cache *cache, size_t bytes, bool spares_paged)
{
    struct cached_report *entry = cache->oldest;
    while (entry != NULL && cache->bytes + bytes > cache->max_bytes) {
        struct cached_report *next = entry->newer;
        if (!spares_paged || !entry->is_being_paged) {
            report_cache_remove(cache, entry);
        }
        entry = next;
    }
}

void report_cache_add(struct report_cache *cache, struct cached_report report, uint64_t now_ms)
{
    if (!can_fit(cache, &report)) {
        report_result_free(report.result);
        return;
    }
    evict(cache, entry_bytes(&report), true);
    evict(cache, entry_bytes(&report), false);
    struct cached_report *entry = memory_alloc(sizeof *entry);
    *entry = report;
    entry->references = 1;
    append(cache, entry, now_ms);
}

struct cached_report *report_cache_find(struct report_cache *cache,
                                        const struct report_request *request, uint64_t now_ms)
{
    for (struct cached_report *entry = cache->newest; entry != NULL; entry = entry->older) {
        if (report_result_has_page(entry->result, request)) {
            detach(cache, entry);
            append(cache, entry, now_ms);
            entry->references++;
            return entry;
        }
    }
    return NULL;
}

void report_cache_remove(struct report_cache *cache, struct cached_report *entry)
{
    if (entry != NULL && entry->is_cached) {
        detach(cache, entry);
        report_cache_release(entry);
    }
}

size_t report_cache_count_used(const struct report_cache *cache, uint64_t period_ms,
                               uint64_t now_ms)
{
    size_t count = 0;
    for (const struct cached_report *entry = cache->newest;
         entry != NULL && now_ms < entry->used_ms + period_ms; entry = entry->older) {
        count++;
    }
    return count;
}

void report_cache_expire(struct report_cache *cache, uint64_t now_ms)
{
    while (cache->oldest != NULL && now_ms >= cache->oldest->used_ms + cache->kept_ms) {
        report_cache_remove(cache, cache->oldest);
    }
}

void report_cache_clear(struct report_cache *cache)
{
    evict(cache, cache->max_bytes, false);
}
