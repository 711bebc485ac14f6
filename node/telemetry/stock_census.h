/*
 * stock_census.h - the numbers of stock levels that are in stock, low and sold out, for /metrics.
 *
 * They are counted in the background rather than on the order path. A scrape reports the last
 * count, and starts the next one if it is due, so a node that nobody monitors never counts.
 * Threads: the loop's.
 */
#ifndef NODE_STOCK_CENSUS_H
#define NODE_STOCK_CENSUS_H

#include "base/metrics_text.h"
#include "core/view_reads.h"
#include "ledger/report.h"

/* Starts as 0. It must outlive the core, which waits for a count that is running. */
struct stock_census {
    struct view_read read; /* first */
    bool is_running;
    uint64_t started_ms; /* these two: monotonic */
    uint64_t due_ms;
    bool has_counted; /* these two: the pool's while it is running */
    struct report_figures counted;
    bool is_known;
    struct report_figures known;
};

/* Starts a count if one is due. */
void stock_census_refresh(struct stock_census *census, struct core *core);
void stock_census_write(const struct stock_census *census, struct metrics_text *text);

#endif
