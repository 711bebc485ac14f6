/*
 * report_pages.h - code shared by the subcommands that call GetReport. It defines their common
 * options, and fetches and prints the pages of a report.
 */
#ifndef CLUSTER_REPORT_PAGES_H
#define CLUSTER_REPORT_PAGES_H

#include "cli/moment.h"
#include "cli/subcommand.h"
#include "report_output.h"

/* On a large ledger, computing one page can take many seconds. */
#define REPORT_TIMEOUT_MS 300000

/* The values of --by, which selects the time of a change: when it was booked in the ledger, or when
 * it occurred. This choice is called the time basis. report_time_bases has the name of each
 * value. */
enum { REPORT_BY_BOOKED, REPORT_BY_OCCURRED };
extern const char *const report_time_bases[];

extern struct report_options {
    hf_v1_get_report_request request;
    struct period period;
    int64_t limit;
    bool has_limit;
    bool totals_only;
    int time_basis;
} report_options;

#define REPORT_SELECTION_OPTIONS                                                                   \
    WAREHOUSE_OPTION("warehouse", &report_options.request.warehouse,                               \
                     "Only this warehouse (default: all)"),                                        \
        ID_OPTION("sku-prefix", &report_options.request.sku_prefix, "TEXT",                        \
                  "Only SKUs with this prefix")

#define REPORT_UNRANKED_OPTIONS                                                                    \
    PERIOD_OPTION_TABLE(report_options.period), REPORT_SELECTION_OPTIONS,                          \
        NUMBER_OPTION("limit", &report_options.limit, "N", 0, INT32_MAX,                           \
                      "Maximum number of rows; 0 means all. Without it, a table has 20 rows",      \
                      .given = &report_options.has_limit),                                         \
        FLAG_OPTION("totals", &report_options.totals_only, "Show only the row of totals",          \
                    .excludes = "limit")

#define REPORT_OPTIONS                                                                             \
    REPORT_UNRANKED_OPTIONS,                                                                       \
        FLAG_OPTION("ascending", &report_options.request.ascending, "Reverse the ranking")

#define REPORT_BY_OPTION                                                                           \
    CHOICE_OPTION("by", &report_options.time_basis, "BASIS", report_time_bases,                    \
                  "Count each change when it was booked, or when it occurred")

struct report_view {
    hf_v1_report_kind kind;
    const struct report_column *columns;
    /* Writes all cells of a row except the first, which holds the SKU or the id of a stocktake. */
    void (*write)(struct report_output *output, const hf_v1_report_row *row);
    /* Optional callbacks. `explain` prints notes below a table. `take` is called with each row that
     * is written. */
    void (*explain)(const hf_v1_get_report_response *page);
    void (*take)(const hf_v1_report_row *row);
    /* If true, a table shows all rows instead of the first 20, unless --limit is given. */
    bool needs_all_rows;
};

/* Copies --since, --until and --by into report_options.request. Returns false after reporting a
 * usage error. */
bool report_check_period(struct cli *cli);
/* Returns the maximum number of rows to write, or UINT64_MAX for all rows. See report_view for
 * `needs_all_rows`. */
uint64_t report_wanted_rows(const struct report_output *output, bool needs_all_rows);
/* Prints a line below a table if it shows fewer than all rows. */
void report_explain_limit(uint64_t shown, uint64_t rows);
/* Prints a sentence about the figures: below a table, which must have been flushed, and otherwise
 * as a note. */
[[gnu::format(printf, 2, 3)]] void report_remark(struct report_output *output, const char *format,
                                                 ...);
/* Fetches and writes the report. Returns false after reporting an error, or if the output was
 * closed before all rows were written. */
bool report_show(struct cli *cli, const struct report_view *view);

#endif
