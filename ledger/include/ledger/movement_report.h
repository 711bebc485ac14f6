/*
 * movement_report.h - the stock movement report: for each stock level, the opening quantity, the
 * changes by cause, and the closing quantity. MovementSummary in ledger.proto defines the figures.
 *
 * Unlike the reports in report.h, it has no ranking and keeps no result. Each page scans only its
 * own stock levels, and leaves out what was booked after the first page.
 */
#ifndef LEDGER_MOVEMENT_REPORT_H
#define LEDGER_MOVEMENT_REPORT_H

#include "ledger/report.h"

#define MOVEMENT_CAUSES(X)                                                                         \
    X(deliveries)                                                                                  \
    X(transfers_in)                                                                                \
    X(unknown_receipts)                                                                            \
    X(transfers_out)                                                                               \
    X(sales)                                                                                       \
    X(returns)                                                                                     \
    X(write_offs)                                                                                  \
    X(adjustments)                                                                                 \
    X(counts)                                                                                      \
    X(sets)                                                                                        \
    X(offsets)

enum movement_cause {
#define X(name) CAUSE_##name,
    MOVEMENT_CAUSES(X)
#undef X
        CAUSE_COUNT
};

#define REPORT_MAX_REASONS 100

struct reason_units {
    struct buffer reason; /* empty for the reasons beyond the first REPORT_MAX_REASONS */
    int64_t added;
    int64_t removed;
};

/* Sums saturate at plus or minus INT64_MAX. */
struct movement_summary {
    int64_t opening;
    int64_t changes[CAUSE_COUNT];
    int64_t closing;
    int64_t lost_in_transit;
    int64_t late_added;
    int64_t late_removed;
    uint64_t estimated_levels;
    uint64_t provisional_levels;
    struct reason_units *reasons; /* sorted */
    uint32_t reason_count;
};

struct movement_row {
    struct report_key key;
    struct movement_summary summary;
};

struct movement_report {
    int64_t since_ms;
    int64_t until_ms;
    uint64_t log_index; /* of the first page */
    /* With a cut-off; see GetReportResponse. */
    bool is_final;
    int64_t final_ms;
    /* If the report failed because the period begins in purged history: the end of that history. */
    int64_t purged_until_ms;
    struct movement_row *rows;
    uint32_t count;
    struct buffer next_cursor; /* empty on the last page */
    /* Only with report_request.totals_only: */
    struct movement_summary totals;
    uint64_t row_count;
};

/* Computes one page. Errors are as in report.h. `yield_hook` may be NULL. Free the report whether
 * or not the call succeeds. */
[[nodiscard]] bool ledger_report_movements(struct ledger *ledger,
                                           const struct report_request *request,
                                           const struct ledger_yield_hook *yield_hook,
                                           struct movement_report *report, struct error *error);
/* Returns the log index that a state must have reached to serve the request's cursor, or 0. */
uint64_t movement_report_min_index(const struct report_request *request);
void movement_report_free(struct movement_report *report);

#endif
