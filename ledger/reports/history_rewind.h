/* history_rewind.h - finds where a second pass over a stock level's history can begin. */
#ifndef LEDGER_REPORTS_HISTORY_REWIND_H
#define LEDGER_REPORTS_HISTORY_REWIND_H

#include "reports/scan.h"

/* A position between two log entries. */
struct history_start {
    uint64_t index;  /* of the first entry after it */
    int64_t time_ms; /* all rows that were booked from this time on are after it */
};

/* Returns the position after the level's last entry that precedes `before` in both respects, and
 * left on_hand positive. Returns zeros if there is none. On error, marks the scan as failed. */
struct history_start report_rewind_history(struct report_scan *scan, struct stock_key level,
                                           struct history_start before);

#endif
