/* result.h - the result of a report's scan, and the cursors of its pages. Private to reports/. */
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

/* A cursor has enough information for any node to continue the report with a new scan. */
struct report_cursor {
    /* The log index of the result that the cursor came from, or UINT64_MAX if unknown. */
    uint64_t log_index;
    int64_t since_ms;
    int64_t until_ms;
    /* When the first page was computed. Used only with by_occurred, which dates each movement by
     * when it happened instead of when it was booked. A backdated movement could then enter the
     * period between two pages, and change the ranking. Movements booked after this time are
     * therefore left out. */
    int64_t booked_until_ms;
    struct report_key after; /* the last row of the previous page */
};

/* Returns an empty result for this request. */
struct report_result *report_result_new(const struct report_request *request);
/* Parses the request's cursor. Returns false if it is malformed, or comes from a report of another
 * kind or sort order. */
bool report_cursor_read(const struct report_request *request, struct report_cursor *cursor);

#endif
