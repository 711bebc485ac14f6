/*
 * report_reuse.c - answers GetReport from the result of an earlier scan. There are two caches.
 * `pages` holds results whose later pages may still be requested. `summaries` holds the results of
 * requests with max_age, which accept an answer up to that age.
 */
#include "report_reuse.h"

#include <assert.h>
#include <stdlib.h>

#include "report_cache.h"

enum {
    PAGES_KEPT_MS = 120000,
    /* Summaries have their own quarter of the memory, so that a large export cannot evict them. */
    SUMMARY_DIVISOR = 4,
    /*
     * The minimum pause between two refreshes of a summary is MIN_REST_MS plus REST_FACTOR times
     * the duration of the last scan. Refreshes thus run less than 5 % of the time, however many
     * clients poll the summary.
     */
    REST_FACTOR = 20,
    MIN_REST_MS = 1000,
    /* If many summaries are polled, the factor is this much for each of them. All refreshes
     * together then run about a quarter of the time, and every summary gets its turn. */
    REST_FACTOR_PER_SUMMARY = 4,
    POLLED_WITHIN_MS = 60000,
    MAX_SHARED_REST_MS = 600000, /* so that one slow scan does not freeze a summary for hours */
};

struct report_reuse {
    struct report_cache pages;
    struct report_cache summaries;
    /* The memory limits of one scan: for the rows of its result, and for its working data. */
    size_t row_bytes;
    size_t work_bytes;
    /* Identifies the state from which all cached results were computed. */
    uint64_t state_generation;
};

struct report_reuse *report_reuse_new(const struct memory_plan *memory)
{
    struct report_reuse *reuse = memory_alloc(sizeof *reuse);
    size_t summary_bytes = memory->report_cache / SUMMARY_DIVISOR;
    *reuse = (struct report_reuse){
        .pages = {.max_bytes = memory->report_cache - summary_bytes, .kept_ms = PAGES_KEPT_MS},
        .summaries = {.max_bytes = summary_bytes, .kept_ms = LIMIT_SUMMARY_AGE_MS},
        .row_bytes = memory->report_rows,
        .work_bytes = memory->report_work,
    };
    return reuse;
}

static void clear(struct report_reuse *reuse)
{
    report_cache_clear(&reuse->pages);
    report_cache_clear(&reuse->summaries);
}

void report_reuse_free(struct report_reuse *reuse)
{
    clear(reuse);
    free(reuse);
}

void report_reuse_upkeep(struct report_reuse *reuse, uint64_t now_ms)
{
    report_cache_expire(&reuse->pages, now_ms);
    report_cache_expire(&reuse->summaries, now_ms);
}

static struct report_cache *cache_of(const struct report_use *use)
{
    return use->is_summary ? &use->reuse->summaries : &use->reuse->pages;
}

struct report_use report_use_begin(struct report_reuse *reuse, const ProtobufCMessage *message,
                                   struct arena *arena, struct report_moment now)
{
    struct report_use use = {.age_ms = now.state_age_ms, .reuse = reuse, .began = now};
    if (message->descriptor != &holdfast__v1__get_report_request__descriptor) {
        return use;
    }
    if (reuse->state_generation != now.state_generation) {
        reuse->state_generation = now.state_generation;
        /*
         * A snapshot or a repair has replaced the state. Drop the cached results, because the old
         * state may have been damaged.
         */
        clear(reuse);
    }
    const Holdfast__V1__GetReportRequest *asked = (const void *)message;
    const struct report_request request = query_report_request(asked, arena);
    use.is_summary = query_report_is_summary(asked);
    use.is_later_page = request.cursor.len > 0;
    use.source.row_bytes = use.is_summary ? 0 : reuse->row_bytes;
    use.source.work_bytes = reuse->work_bytes;
    if (use.is_summary || use.is_later_page) {
        use.entry = report_cache_find(cache_of(&use), &request, now.now_ms);
    }
    if (use.entry == NULL) {
        return use;
    }
    int64_t age_ms = (int64_t)now.now_ms - use.entry->state_ms;
    if (report_result_log_index(use.entry->result) >= asked->min_log_index &&
        (!use.is_summary || age_ms <= query_duration_ms(asked->max_age))) {
        use.source.cached = use.entry->result;
        use.age_ms = (uint64_t)age_ms;
    } else if (!use.is_summary) {
        /* Holding the old rows during the new scan could exceed the memory budget. */
        use.entry->is_being_paged = false;
        report_cache_release(use.entry);
        use.entry = NULL;
    }
    return use;
}

static uint64_t rest_ms(const struct report_use *use)
{
    size_t polled = report_cache_count_used(cache_of(use), POLLED_WITHIN_MS, use->began.now_ms);
    uint64_t own_ms = REST_FACTOR * use->entry->scan_ms;
    uint64_t shared_ms = REST_FACTOR_PER_SUMMARY * polled * use->entry->scan_ms;
    if (shared_ms > MAX_SHARED_REST_MS) {
        shared_ms = MAX_SHARED_REST_MS;
    }
    return MIN_REST_MS + (own_ms > shared_ms ? own_ms : shared_ms);
}

bool report_use_begin_refresh(struct report_use *use)
{
    assert(use->is_summary && use->source.cached != NULL);
    struct cached_report *entry = use->entry;
    if (use->began.now_ms < entry->scanned_ms + rest_ms(use)) {
        return false;
    }
    entry->scanned_ms = use->began.now_ms; /* so that a failed refresh is not retried at once */
    use->source.cached = NULL;
    return true;
}

void report_use_end(struct report_use *use, uint64_t now_ms)
{
    struct report_result *computed = use->source.computed;
    bool is_being_paged = use->is_later_page && !use->source.is_exhausted;
    if (use->entry != NULL) {
        use->entry->is_being_paged = is_being_paged;
    }
    if (computed != NULL && (use->is_summary || use->source.has_next_page)) {
        const struct cached_report report = {
            .result = computed,
            .state_ms = (int64_t)use->began.now_ms - (int64_t)use->began.state_age_ms,
            .scan_ms = now_ms - use->began.now_ms,
            .scanned_ms = now_ms,
            .is_being_paged = is_being_paged,
        };
        report_cache_remove(cache_of(use), use->entry);
        report_cache_add(cache_of(use), report, now_ms);
    } else {
        report_result_free(computed);
    }
    report_cache_release(use->entry);
    *use = (struct report_use){0};
}
