/* result.h - the result of a report's scan. Private to reports/. */
#ifndef LEDGER_REPORTS_RESULT_H
#define LEDGER_REPORTS_RESULT_H

#include "reports/abc.h"
#include "reports/ranking.h"

struct report_result {
    struct buffer selection; /* the encoded members of the request that determine the rows */
    uint32_t warehouse;      /* also in `selection`; rules out most cached results cheaply */
    /* The period as requested, where 0 stands for a default. */
    int64_t requested_since_ms;
    int64_t requested_until_ms;
    int64_t booked_until_ms;
    /* True if cursors include this result's log index, so that a request for a later page can be
     * served from this result without a new scan. */
    bool is_named_in_cursors;
    struct report summary; /* the parts that all pages share */
    struct ranking rows;
    struct ranking low_stock;
    struct abc abc;
};

/* Returns an empty result for this request. */
struct report_result *report_result_new(const struct report_request *request);

#endif
