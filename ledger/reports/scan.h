/*
 * scan.h - the two scans that supply the data for reports. One reads stock levels with their
 * history, and the other reads stocktakes (called "counts" in the code). Private to reports/.
 */
#ifndef LEDGER_REPORTS_SCAN_H
#define LEDGER_REPORTS_SCAN_H

#include <stdckdint.h>

#include "ledger/report.h"

struct demand;
struct signed_history;

/* The maximum size of a set of records that must be in memory all at once. A scan normally saves
 * memory by making several passes, but three sets cannot be divided among passes:
 * - the distinct sales totals of the SKUs
 * - the stocktakes and SetStocks of one stock level
 * - the history rows of one order in one stock level */
#define REPORT_MAX_RECORDS 4000000

/* The result for one stock level or stocktake. */
struct scanned {
    struct bytes id;
    uint32_t warehouse;
    struct report_figures figures;
    /* Set only for a stock level. */
    const struct stock_record *stock;
    /* The later of the level's creation and the start of the report's period. With by_occurred, a
     * change that is dated before the creation takes the place of the creation. */
    int64_t since_ms;
    int64_t incoming_due; /* incoming units that are expected by report_scan.due_ms */
    struct bytes lots;    /* from expiring_read_lots */
};

struct report_scan {
    struct ledger *ledger;
    uint32_t warehouse; /* 0 for all warehouses */
    struct bytes sku_prefix;
    struct stock_key after; /* unless its SKU is empty, only later stock levels are visited */
    int64_t since_ms;
    int64_t until_ms;
    /* If by_occurred is set, a change is dated by when it occurred, instead of when the ledger
     * booked it. Rows booked at or after booked_until_ms are then ignored. */
    bool by_occurred;
    int64_t booked_until_ms;
    /* Optional outputs. The scan adds daily totals to `days`, where days[0] starts at
     * days_since_ms. The scan fills in `demand` for each stock level before calling `visit`.
     * `demand` requires by_occurred. */
    struct report_day *days;
    int64_t days_since_ms;
    struct demand *demand;
    /* If set, this sums each stock level's rows, and `visit` gets no figures. It has its own time
     * basis, so by_occurred must be false. */
    struct signed_history *movements;
    int64_t due_ms;  /* the cutoff for scanned.incoming_due; 0 if that figure is not needed */
    bool reads_lots; /* for days of cover and reorder advice */
    /* Called for each result. It must not call the ledger. */
    void (*visit)(void *context, struct scanned *scanned);
    void *context;
    const struct ledger_yield_hook *yield_hook;
    struct error *error;
    size_t work_bytes; /* memory budget of the scan; see struct report_request */
    uint64_t records;  /* records read so far */
    bool is_stopped;   /* `visit` sets this to end the scan of stock levels */
    bool failed;
};

/* Visits the stock levels, ordered by SKU and then by warehouse. Returns false on error. */
bool report_scan_levels(struct report_scan *scan);
/* Visits each stocktake that has a line that was both counted in the report's period and posted
 * (applied to the stock). Returns false on error. */
bool report_scan_counts(struct report_scan *scan);

/* Adds `value` to *sum. An overflow saturates at plus or minus INT64_MAX, so the sum can be
 * negated. */
static inline void report_add(int64_t *sum, int64_t value)
{
    if (ckd_add(sum, *sum, value)) {
        *sum = value > 0 ? INT64_MAX : -INT64_MAX;
    }
}

/* Marks the scan as failed unless `succeeded` is true. Returns `succeeded`. */
static inline bool report_scan_check(struct report_scan *scan, bool succeeded)
{
    scan->failed = scan->failed || !succeeded;
    return succeeded;
}

/* Fails the scan if `count` exceeds REPORT_MAX_RECORDS. `records` describes the set in the error
 * message. */
static inline void report_scan_limit(struct report_scan *scan, uint32_t count, const char *records)
{
    if (count > REPORT_MAX_RECORDS) {
        report_scan_check(scan, error_refuse(scan->error, ERROR_ARGUMENT,
                                             "the report has more than %d %s; narrow it with a SKU "
                                             "prefix, a warehouse or a later start",
                                             REPORT_MAX_RECORDS, records));
    }
}

/* Increments scan->records, and periodically calls the `yield_hook` callback. Returns false if the
 * report was cancelled. */
static inline bool report_scan_step(struct report_scan *scan)
{
    enum { RECORDS_BETWEEN_YIELDS = 512 };
    scan->records++;
    if (scan->records % RECORDS_BETWEEN_YIELDS != 0 || scan->yield_hook == NULL) {
        return true;
    }
    return scan->yield_hook->call(scan->yield_hook->context) ||
           report_scan_check(scan, error_set(scan->error, "the report was cancelled"));
}

#endif
