/*
 * report_cache.c - an LRU cache of report results. See report_cache.h. entries[0] is the least
 * recently used entry. The cache holds one reference to each of its entries.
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

/* Removes the entry at index `at`, and passes the cache's reference to the caller. */
static struct cached_report *detach_entry(struct report_cache *cache, size_t at)
{
    assert(at < cache->count);
    struct cached_report *entry = cache->entries[at];
    cache->bytes -= report_result_bytes(entry->result);
    cache->count--;
    for (size_t i = at; i < cache->count; i++) {
        cache->entries[i] = cache->entries[i + 1];
    }
    return entry;
}

static void append(struct report_cache *cache, struct cached_report *entry, uint64_t now_ms)
{
    entry->used_ms = now_ms;
    cache->entries[cache->count++] = entry;
    cache->bytes += report_result_bytes(entry->result);
    assert(cache->bytes <= cache->max_bytes);
}

static bool may_evict(const struct cached_report *added, const struct cached_report *entry)
{
    return added->is_being_paged || !entry->is_being_paged;
}

/* Returns true if `added` fits beside the entries that it may not evict. */
static bool can_fit(const struct report_cache *cache, const struct cached_report *added)
{
    size_t count = 1;
    size_t bytes = report_result_bytes(added->result);
    for (size_t i = 0; i < cache->count; i++) {
        if (!may_evict(added, cache->entries[i])) {
            count++;
            bytes += report_result_bytes(cache->entries[i]->result);
        }
    }
    return count <= REPORT_CACHE_ENTRIES && bytes <= cache->max_bytes;
}

/* Returns the index of the least recently used entry, preferring one that is not being paged. */
static size_t next_victim(const struct report_cache *cache)
{
    for (size_t i = 0; i < cache->count; i++) {
        if (!cache->entries[i]->is_being_paged) {
            return i;
        }
    }
    return 0;
}

void report_cache_add(struct report_cache *cache, struct cached_report report, uint64_t now_ms)
{
    size_t bytes = report_result_bytes(report.result);
    if (!can_fit(cache, &report)) {
        report_result_free(report.result);
        return;
    }
    while (cache->count == REPORT_CACHE_ENTRIES || cache->bytes + bytes > cache->max_bytes) {
        report_cache_release(detach_entry(cache, next_victim(cache)));
    }
    struct cached_report *entry = memory_alloc(sizeof *entry);
    *entry = report;
    entry->references = 1;
    append(cache, entry, now_ms);
}

struct cached_report *report_cache_find(struct report_cache *cache,
                                        const struct report_request *request, uint64_t now_ms)
{
    for (size_t i = cache->count; i > 0; i--) {
        if (report_result_has_page(cache->entries[i - 1]->result, request)) {
            struct cached_report *entry = detach_entry(cache, i - 1);
            append(cache, entry, now_ms);
            entry->references++;
            return entry;
        }
    }
    return NULL;
}

void report_cache_remove(struct report_cache *cache, const struct cached_report *entry)
{
    for (size_t i = 0; i < cache->count; i++) {
        if (cache->entries[i] == entry) {
            report_cache_release(detach_entry(cache, i));
            return;
        }
    }
}

void report_cache_expire(struct report_cache *cache, uint64_t now_ms)
{
    while (cache->count > 0 && now_ms >= cache->entries[0]->used_ms + cache->kept_ms) {
        report_cache_release(detach_entry(cache, 0));
    }
}

void report_cache_clear(struct report_cache *cache)
{
    while (cache->count > 0) {
        report_cache_release(detach_entry(cache, cache->count - 1));
    }
}
