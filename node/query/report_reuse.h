/*
 * report_reuse.h - decides when GetReport is answered from an earlier scan. There are two cases:
 * - A later page comes from the scan that produced its page token.
 * - A summary (query_report_is_summary) is answered from the last scan for the same report.
 *   The two requests may differ in max_rows and max_age.
 *
 * If that scan's result is gone, the request scans again, so eviction never fails a call.
 *
 * Scopes: every call is authorized for its SKU prefix and warehouse before it gets here. A result
 * does not depend on the caller, and is reused only for the same prefix and warehouse. Another
 * caller's page token therefore grants no additional access.
 *
 * Threads: event loop only. All times are on the monotonic clock.
 */
#ifndef NODE_REPORT_REUSE_H
#define NODE_REPORT_REUSE_H

#include "config/memory_plan.h"
#include "query_report.h"

struct report_reuse *report_reuse_new(const struct memory_plan *memory);
void report_reuse_free(struct report_reuse *reuse);
/* Frees the results that have not been used recently. */
void report_reuse_upkeep(struct report_reuse *reuse, uint64_t now_ms);

/* The time of a request, and the age and generation of the state that it reads. */
struct report_moment {
    uint64_t now_ms;
    uint64_t state_age_ms;     /* 0 for a linearizable read */
    uint64_t state_generation; /* changes when a snapshot or a repair replaces the state */
};

/* One request's use of the caches. The struct may be moved to another address. */
struct report_use {
    struct report_source source; /* for query_run */
    uint64_t age_ms;             /* of the state that the reply will show */
    bool is_summary;
    /* private */
    bool is_later_page;
    struct report_reuse *reuse;
    struct cached_report *entry; /* the result that is being reused or replaced */
    struct report_moment began;
};

/* Looks for a result that answers a validated request. Any read may be passed, but only GetReport
 * can find one. `arena` is scratch memory. */
struct report_use report_use_begin(struct report_reuse *reuse, const ProtobufCMessage *message,
                                   struct arena *arena, struct report_moment now);
/* Call this after answering from a cached summary. If a refresh is due, prepares `use` for a scan
 * and returns true. The caller then runs the request again. */
bool report_use_begin_refresh(struct report_use *use);
/* Releases the cached result that `use` held. If the request ran a new scan, caches its result if a
 * later request may need it. */
void report_use_end(struct report_use *use, uint64_t now_ms);

#endif
