/* query_report.h - lets the caller of query_run supply or keep the result of a report's scan. */
#ifndef NODE_QUERY_REPORT_H
#define NODE_QUERY_REPORT_H

#include "holdfast/v1/ledger.pb-c.h"
#include "ledger/report.h"
#include "requests/decode_arena.h"

struct report_source {
    /* The result of an earlier scan that contains the requested page. If it is NULL, the report is
     * computed by a new scan of the ledger. */
    const struct report_result *cached;
    /* row_bytes and work_bytes limit the memory of a new scan (see struct report_request). */
    size_t row_bytes;
    size_t work_bytes;
    /* Set by query_run. */
    struct report_result *computed; /* the result of a scan, which the caller frees; or NULL */
    bool has_next_page;
    bool is_exhausted; /* the result has no next page, although the report may have one */
};

/* Returns true if the request has max_age, and asks for a short first page. */
bool query_report_is_summary(const Holdfast__V1__GetReportRequest *request);
/* Converts a validated request. The result points into `message` and `arena`. */
struct report_request query_report_request(const Holdfast__V1__GetReportRequest *message,
                                           struct arena *arena);
/* Converts a validated duration to milliseconds. Returns 0 if it is NULL. */
int64_t query_duration_ms(const Google__Protobuf__Duration *duration);
/* Returns the log index of the state that the page token continues, or 0 if any state will do. */
uint64_t query_report_min_index(const Holdfast__V1__GetReportRequest *message, struct arena *arena);

#endif
