/*
 * stock_census.h - counts the stock levels that are in stock, low and sold out, for /metrics.
 *
 * The count runs in the background, so it adds no work to commands. A scrape reports the last count
 * and starts the next one if it is due. A node that is never scraped never counts.
 *
 * Threads: event loop only.
 */
#ifndef NODE_STOCK_CENSUS_H
#define NODE_STOCK_CENSUS_H

#include "base/metrics_text.h"
#include "core/view_reads.h"
#include "ledger/report.h"

/* Must be zero-initialized. It must outlive the core, which waits for a running count when it
 * closes. */
struct stock_census {
    struct view_read read; /* must be the first member */
    bool is_running;
    uint64_t started_ms; /* this and due_ms use the monotonic clock */
    uint64_t due_ms;
    bool pending_ok; /* the pool thread owns this and `pending` while a count runs */
    struct report_figures pending;
    bool has_published;
    struct report_figures published;
};

/* Starts a count if one is due. */
void stock_census_refresh(struct stock_census *census, struct core *core);
void stock_census_write(const struct stock_census *census, struct metrics_text *text);

#endif
