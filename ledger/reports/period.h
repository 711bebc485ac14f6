/* period.h - the period of a report, and the cursors that carry it to later pages. */
#ifndef LEDGER_REPORTS_PERIOD_H
#define LEDGER_REPORTS_PERIOD_H

#include "ledger/report.h"
#include "numbers.h"

/* A cursor has enough information for any node to continue the report with a new scan. */
struct report_cursor {
    /* The log index of the result that the cursor came from, or UINT64_MAX if unknown. For the
     * movement report, it is that of the first page. */
    uint64_t log_index;
    int64_t since_ms;
    int64_t until_ms;
    /* When the first page was computed. Used only with by_occurred, which dates each movement by
     * when it happened instead of when it was booked. A backdated movement could then enter the
     * period between two pages, and change the ranking. Movements booked after this time are
     * therefore left out. */
    int64_t booked_until_ms;
    bool has_cut_off_passed; /* in the state of the first page */
    struct report_key after; /* the last row of the previous page */
};

/*
 * Returns true if the report dates each change by the time when it occurred. Otherwise the report
 * uses the time when the change was booked in the ledger.
 */
static inline bool report_is_by_occurred(const struct report_request *request)
{
    return request->by_occurred || request->kind == REPORT_REORDER ||
           request->kind == REPORT_ACCURACY;
}

static inline uint32_t report_page_rows(const struct report_request *request)
{
    return request->max_rows != 0 ? request->max_rows : DEFAULT_PAGE_ROWS;
}

/*
 * Encodes in one byte what determines the order of the rows: the report's kind, the sort direction,
 * and report_is_by_occurred.
 */
static inline uint8_t report_sort_code(const struct report_request *request)
{
    return (uint8_t)(128 * report_is_by_occurred(request) + 2 * (int)request->kind +
                     request->ascending);
}

/* Returns when the request's cut-off passes. The cursor's period ends now at the latest, but one
 * that was requested to end later goes on growing. */
static inline int64_t report_final_ms(const struct report_request *request,
                                      const struct report_cursor *cursor)
{
    return larger(request->until_ms, cursor->until_ms) + request->cut_off_ms;
}

void report_cursor_write(struct buffer *out, const struct report_request *request,
                         const struct report_cursor *cursor);
/* Parses the request's cursor. Returns false if it is malformed, or comes from a report of another
 * kind, sort order or cut-off. */
bool report_cursor_read(const struct report_request *request, struct report_cursor *cursor);
/* Reads the request's cursor, or makes one for the first page. Refuses an invalid cursor or period.
 */
[[nodiscard]] bool report_resolve_period(const struct report_request *request,
                                         struct report_cursor *cursor, struct error *error);

#endif
