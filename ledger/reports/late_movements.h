/*
 * late_movements.h - finds the movements that a count saw, but that were booked only after the
 * count was posted. They change what the ledger should have expected.
 */
#ifndef LEDGER_REPORTS_LATE_MOVEMENTS_H
#define LEDGER_REPORTS_LATE_MOVEMENTS_H

#include "reports/scan.h"

struct late_query {
    struct stock_key level;
    struct bytes count_id;
    int64_t counted_ms;
    uint64_t version; /* the stock level's version after the line was posted */
    /* A movement up to this time belongs to an earlier observation. */
    int64_t after_ms;
};

struct late_movements {
    int64_t change;      /* of on_hand */
    int64_t earliest_ms; /* the time of the earliest one; 0 if there are none */
    /* The time of the previous observation that has a history row, if it is not before earliest_ms.
     * Otherwise it is some earlier time. */
    int64_t observed_ms;
};

/* On error, marks the scan as failed. */
struct late_movements report_find_late_movements(struct report_scan *scan,
                                                 const struct late_query *query);

#endif
