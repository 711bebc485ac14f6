/*
 * report.h - reports on sales, turnover, reordering and counts (stocktakes). docs/guides/reports.md
 * defines the metrics.
 *
 * A report is computed from the stock levels, their history and the counts, and stores nothing. It
 * may read millions of records, so it runs on a snapshot, off the thread that applies entries.
 *
 * One scan produces a result, from which any number of pages can be taken.
 *
 * Memory: limited by the request's row_bytes and work_bytes.
 * Errors: ERROR_ARGUMENT for an invalid or too large request. Any other error means that the store
 * failed or the `yield_hook` callback cancelled the read.
 */
#ifndef LEDGER_REPORT_H
#define LEDGER_REPORT_H

#include "ledger/ledger.h"

/* The values match ReportKind in ledger.proto. */
enum report_kind {
    REPORT_BEST_SELLERS = 1,
    REPORT_TURNOVER,
    REPORT_ABC,
    REPORT_REORDER,
    REPORT_ACCURACY,
    REPORT_RATES,
    REPORT_OVERVIEW,
    REPORT_STOCK,
    REPORT_MOVEMENTS, /* only for movement_report.h */
};

#define REPORT_WEEK_MS (7 * SETTING_DAY_MS)

/* If a member is 0 or empty, the default documented for GetReportRequest applies. */
struct report_request {
    enum report_kind kind;
    uint32_t warehouse;
    struct bytes sku_prefix;
    int64_t now_ms;
    int64_t since_ms;
    int64_t until_ms;
    uint32_t max_rows;
    struct bytes cursor;
    bool ascending;
    char abc_class;
    int64_t lead_time_ms;
    double service_level;
    bool keep_safety_stock;
    bool totals_only;
    bool by_occurred;   /* date each change by when it occurred, not when it was recorded */
    int64_t cut_off_ms; /* only for REPORT_MOVEMENTS with by_occurred */
    int64_t state_ms;   /* with cut_off_ms: the snapshot has all that is booked before this time */
    uint64_t log_index; /* the snapshot's log index, which identifies the result in cursors */
    /* Memory for the result's rows. The result always has at least the requested page. */
    size_t row_bytes;
    /* Memory for the records that a scan must remember: lines of counts, or the changes of one
     * stock level (by_occurred). If the records do not fit, the report reads them in several
     * passes. 0 means the maximum, 1 GiB. */
    size_t work_bytes;
};

/* Each metric is additive across stock levels or counts. Sums saturate at INT64_MAX. */
#define REPORT_INTEGERS(X)                                                                         \
    X(sold)                                                                                        \
    X(returned)                                                                                    \
    X(on_hand)                                                                                     \
    X(sellable)                                                                                    \
    X(expiring) /* the part of `sellable` that will expire before it is sold */                    \
    X(ended_hold_units)                                                                            \
    X(expired_units)                                                                               \
    X(available)                                                                                   \
    X(incoming)                                                                                    \
    X(stock_levels)                                                                                \
    X(low_levels)                                                                                  \
    X(sold_out_levels)                                                                             \
    X(shortfall_levels)                                                                            \
    X(safety_stock)                                                                                \
    X(low_stock_threshold)                                                                         \
    X(suggested_safety_stock)                                                                      \
    X(suggested_low_stock_threshold)                                                               \
    X(order_quantity)                                                                              \
    X(incoming_due)                                                                                \
    X(short_history_levels)                                                                        \
    X(counted_lines)                                                                               \
    X(exact_lines)                                                                                 \
    X(units_over)                                                                                  \
    X(units_short)
#define REPORT_REALS(X)                                                                            \
    X(average_on_hand)                                                                             \
    X(daily_sales) /* net, over the part of the period in which the stock level existed */         \
    X(on_sale_ms)                                                                                  \
    X(sold_out_ms)                                                                                 \
    X(weekly_forecast)                                                                             \
    X(forecast_error)                                                                              \
    X(last_week_error)

struct report_figures {
#define X(name) int64_t name;
    REPORT_INTEGERS(X)
#undef X
#define X(name) double name;
    REPORT_REALS(X)
#undef X
};

static inline int64_t report_net_sold(const struct report_figures *figures)
{
    return figures->sold - figures->returned;
}

/* Returns part / whole, or 0 unless both are positive. */
static inline double report_ratio(double part, double whole)
{
    return part > 0 && whole > 0 ? part / whole : 0;
}

static inline double report_turnover(const struct report_figures *figures)
{
    return report_ratio((double)report_net_sold(figures), figures->average_on_hand);
}

/* The result is meaningful only if the net sales are positive. */
static inline double report_days_of_cover(const struct report_figures *figures)
{
    return report_ratio((double)(figures->sellable - figures->expiring), figures->daily_sales);
}

static inline double report_stock_out_rate(const struct report_figures *figures)
{
    return report_ratio(figures->sold_out_ms, figures->on_sale_ms);
}

/* The sort key of a row. Rows are sorted by descending rank, then by id and warehouse. */
struct report_key {
    double rank;
    uint32_t warehouse;
    uint8_t id_len;
    uint8_t id[LIMIT_ID_BYTES]; /* a SKU or a count id */
};

static inline struct bytes report_key_id(const struct report_key *key)
{
    return bytes_of(key->id, key->id_len);
}

struct report_row {
    struct report_key key;
    char abc_class; /* 0 except in an ABC report */
    struct report_figures figures;
};

struct report_rows {
    struct report_row *items;
    uint32_t count;
};

struct report_day {
    int64_t sold;
    int64_t returned;
    int64_t expired_units;
};

struct report_class {
    uint64_t skus;
    int64_t net_sold;
};

struct report_warehouse {
    uint32_t warehouse;
    struct report_figures totals;
};

struct report_warehouses {
    struct report_warehouse *items; /* by number */
    uint32_t count;
};

enum { REPORT_CLASSES = 3 };

struct report {
    uint64_t log_index;
    int64_t since_ms;
    int64_t until_ms;
    int64_t incomplete_until_ms; /* 0 if the history covers the whole period */
    bool by_occurred;
    struct report_rows page;
    struct buffer next_cursor; /* empty on the last page */
    uint64_t row_count;
    struct report_figures totals;
    struct report_day *days;
    uint32_t day_count;
    struct report_class classes[REPORT_CLASSES];
    struct report_rows low_stock;
    struct report_warehouses warehouses; /* see GetReportResponse.warehouse_totals */
};

/* The totals and the sorted rows from one scan. It is immutable, so threads may share it, and it
 * does not refer to the ledger. */
struct report_result;

/* Scans for the rows that follow the request's cursor. `yield_hook` may be NULL. Returns NULL on
 * error. */
struct report_result *report_compute(struct ledger *ledger, const struct report_request *request,
                                     const struct ledger_yield_hook *yield_hook,
                                     struct error *error);
/* Returns true if the result has the whole requested page, and was computed with the same selection
 * and options. If the request has a cursor, the cursor must come from the same snapshot as the
 * result. */
bool report_result_has_page(const struct report_result *result,
                            const struct report_request *request);
/* Copies the requested page into `report`, which the caller frees. Requires
 * report_result_has_page. */
void report_result_page(const struct report_result *result, const struct report_request *request,
                        struct report *report);
uint64_t report_result_log_index(const struct report_result *result);
size_t report_result_bytes(const struct report_result *result);
void report_result_free(struct report_result *result); /* NULL is allowed */

/* Computes one page. `yield_hook` may be NULL. Free the report whether or not the call succeeds. */
[[nodiscard]] bool ledger_report(struct ledger *ledger, const struct report_request *request,
                                 const struct ledger_yield_hook *yield_hook, struct report *report,
                                 struct error *error);
void report_free(struct report *report);

/* Sums the current metrics of all stock levels. It reads no history. */
[[nodiscard]] bool ledger_sum_current_levels(struct ledger *ledger,
                                             const struct ledger_yield_hook *yield_hook,
                                             struct report_figures *totals, struct error *error);

#endif
