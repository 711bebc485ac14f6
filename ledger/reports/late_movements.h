/*
 * late_movements.h - finds the movements that occurred before a count, but were booked after the
 * count was posted. A movement is a change such as a sale or a receipt. The count's expected
 * quantity would have included these movements if they had been reported on time.
 */
#ifndef LEDGER_REPORTS_LATE_MOVEMENTS_H
#define LEDGER_REPORTS_LATE_MOVEMENTS_H

#include "reports/scan.h"

struct late_query {
    struct stock_key level;
    struct bytes count_id;
    int64_t counted_ms;
    uint64_t version; /* the stock level's version just after the count was posted to it */
    /* Movements up to this time are ignored, because an earlier observation (a count or SetStock)
     * already includes them. */
    int64_t after_ms;
};

struct late_movements {
    int64_t change;      /* the movements' total change of on_hand */
    int64_t earliest_ms; /* when the earliest movement occurred; 0 if there are none */
    /* The time of the last observation before the count, among those that have a history row; 0 if
     * none was found. The search stops at earliest_ms, so it may miss an older observation. */
    int64_t observed_ms;
};

/* On error, marks the scan as failed. */
struct late_movements report_find_late_movements(struct report_scan *scan,
                                                 const struct late_query *query);

#endif
