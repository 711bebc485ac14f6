/*
 * scan.h - the two scans that reports are made of: of stock levels with their history, and of
 * counts. Private to reports/.
 */
#ifndef LEDGER_REPORTS_SCAN_H
#define LEDGER_REPORTS_SCAN_H

#include "ledger/report.h"

/* The result for one stock level or count. */
struct scanned {
    struct bytes id;
    uint32_t warehouse;
    struct report_figures figures;
    /* Of a stock level: */
    const struct stock_record *stock;
    int64_t since_ms; /* the later of its creation and the beginning of the period */
};

struct report_scan {
    struct ledger *ledger;
    uint32_t warehouse; /* 0: all */
    struct bytes sku_prefix;
    int64_t since_ms;
    int64_t until_ms;
    /* Optional. The scan adds to `days`, which count from days_since_ms. It fills `weeks` with the
     * net sales of each stock level before it visits that level; weeks[0] ends at until_ms. */
    struct report_day *days;
    int64_t days_since_ms;
    int64_t *weeks;
    uint32_t week_count;
    /* Must not call the ledger. */
    void (*visit)(void *context, struct scanned *scanned);
    void *context;
    const struct ledger_breaks *breaks;
    struct error *error;
    uint64_t records; /* read so far */
    bool failed;
};

/* By SKU, then warehouse. */
bool report_scan_levels(struct report_scan *scan);
/* The counts that have a posted line that was counted in the period. */
bool report_scan_counts(struct report_scan *scan);

static inline void report_add(int64_t *sum, int64_t value)
{
    if (__builtin_add_overflow(*sum, value, sum)) {
        *sum = value > 0 ? INT64_MAX : -INT64_MAX;
    }
}

/* Notes a failure, and returns `succeeded`. */
static inline bool report_scan_check(struct report_scan *scan, bool succeeded)
{
    scan->failed = scan->failed || !succeeded;
    return succeeded;
}

/* Counts a record, and takes a break now and then. False: the scan must end. */
static inline bool report_scan_step(struct report_scan *scan)
{
    enum { RECORDS_BETWEEN_BREAKS = 4096 };
    return ++scan->records % RECORDS_BETWEEN_BREAKS != 0 || scan->breaks == NULL ||
           scan->breaks->take(scan->breaks->context) ||
           report_scan_check(scan, error_set(scan->error, "the report was cancelled"));
}

#endif
