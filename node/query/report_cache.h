/*
 * report_cache.h - a cache of report results that evicts the least recently used one.
 *
 * Threads: event loop only. Another thread may read a result while the loop holds a reference on
 * that thread's behalf. All times are on the monotonic clock.
 */
#ifndef NODE_REPORT_CACHE_H
#define NODE_REPORT_CACHE_H

#include "ledger/report.h"

struct cached_report {
    struct report_result *result;
    int64_t state_ms;    /* when the scanned state was last known to be current */
    uint64_t scan_ms;    /* how long the scan took */
    uint64_t scanned_ms; /* when the scan ended, or when a refresh last began */
    bool is_being_paged; /* a client has read beyond the first page, but not all of `result` */
    /* private */
    uint64_t used_ms;
    unsigned references;
    bool is_cached;
    struct cached_report *older;
    struct cached_report *newer;
};

/* To initialize, set max_bytes and kept_ms, and zero the rest. */
struct report_cache {
    size_t max_bytes;
    uint64_t kept_ms; /* how long an unused entry stays */
    size_t bytes;
    struct cached_report *oldest; /* by last use */
    struct cached_report *newest;
};

/* Takes ownership of report.result, and frees it at once if it cannot fit. An entry that is being
 * paged is evicted only for another such entry, because many clients want only the first page. */
void report_cache_add(struct report_cache *cache, struct cached_report report, uint64_t now_ms);
/* Returns a reference to the most recently used entry that has the requested page, or NULL. The
 * entry stays valid until it is released, even if it is evicted. */
struct cached_report *report_cache_find(struct report_cache *cache,
                                        const struct report_request *request, uint64_t now_ms);
void report_cache_release(struct cached_report *entry); /* NULL is allowed */
/* Evicts the entry, if it is in the cache. */
void report_cache_remove(struct report_cache *cache, struct cached_report *entry);
/* Returns the number of entries that were used within the last period_ms. */
size_t report_cache_count_used(const struct report_cache *cache, uint64_t period_ms,
                               uint64_t now_ms);
void report_cache_expire(struct report_cache *cache, uint64_t now_ms);
void report_cache_clear(struct report_cache *cache);

#endif
