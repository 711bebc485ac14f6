/*
 * stock_census.h - counts the stock levels that are in stock, low and sold out, for /metrics.
 *
 * This census runs in the background, so it adds no work to commands. A scrape reports the result
 * of the last census, and starts the next census if it is due. A node that is never scraped never
 * runs one.
 *
 * Threads: event loop only.
 */
#ifndef NODE_STOCK_CENSUS_H
#define NODE_STOCK_CENSUS_H

#include "base/metrics_text.h"
#include "core/view_reads.h"
#include "ledger/report.h"

/* Must be zero-initialized. It must outlive the core, because closing the core waits for a running
 * census. */
struct stock_census {
    struct view_read read; /* must be the first member */
    bool is_running;
    uint64_t started_ms; /* this and due_ms use the monotonic clock */
    uint64_t due_ms;
    /* The result of the running census. The pool thread owns these two members until it
     * finishes. */
    bool pending_ok;
    struct report_figures pending;
    bool has_published;
    struct report_figures published;
};

/* Starts a census if one is due. */
void stock_census_refresh(struct stock_census *census, struct core *core);
void stock_census_write(const struct stock_census *census, struct metrics_text *text);

#endif
