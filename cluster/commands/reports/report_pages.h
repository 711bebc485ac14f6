/*
 * report_pages.h - what the subcommands that call GetReport share: their options, and fetching and
 * printing the pages.
 */
#ifndef CLUSTER_REPORT_PAGES_H
#define CLUSTER_REPORT_PAGES_H

#include "cli/moment.h"
#include "cli/subcommand.h"
#include "report_output.h"

/* A large ledger takes many seconds for a page. */
#define REPORT_TIMEOUT_MS 300000

extern struct report_options {
    hf_v1_get_report_request request;
    struct period period;
    int64_t limit;
    bool has_limit;
    bool totals_only;
} report_options;

#define REPORT_OPTIONS                                                                             \
    PERIOD_OPTION_TABLE(report_options.period),                                                    \
        WAREHOUSE_OPTION("warehouse", &report_options.request.warehouse,                           \
                         "Only this warehouse (default: all)"),                                    \
        ID_OPTION("sku-prefix", &report_options.request.sku_prefix, "TEXT",                        \
                  "Only SKUs with this prefix"),                                                   \
        NUMBER_OPTION("limit", &report_options.limit, "N", 0, INT32_MAX,                           \
                      "Maximum number of rows; 0 means all. Without it, a table has 20 rows",      \
                      .given = &report_options.has_limit),                                         \
        FLAG_OPTION("ascending", &report_options.request.ascending, "Reverse the ranking"),        \
        FLAG_OPTION("totals", &report_options.totals_only, "Show only the row of totals",          \
                    .excludes = "limit")

struct report_view {
    hf_v1_report_kind kind;
    const struct report_column *columns;
    /* Writes the cells after the first, which is the SKU or the count. */
    void (*write)(struct report_output *output, const hf_v1_report_row *row);
    /* These may be NULL. `explain` prints below a table. `take` receives each row. */
    void (*explain)(const hf_v1_get_report_response *page);
    void (*take)(const hf_v1_report_row *row);
    bool needs_all_rows; /* unless --limit is given */
};

bool report_check_period(struct verb *verb);
/* Returns false after it has reported an error, or if the output took only some of the rows. */
bool report_show(struct verb *verb, const struct report_view *view);

#endif
