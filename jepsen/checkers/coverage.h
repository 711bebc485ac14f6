/*
 * coverage.h - counts how often a history contains the situations that test idempotency and expiry.
 * The counts have no effect on the verdict.
 */
#ifndef JEPSEN_COVERAGE_H
#define JEPSEN_COVERAGE_H

#include "history.h"

/* A "duplicate" is an answered command that has the same id and contents as an earlier one, its
 * "original", which succeeded. */
struct coverage {
    uint64_t duplicates;
    uint64_t duplicates_in_entry;      /* those in the log entry of their original */
    uint64_t duplicates_after_restart; /* those that a restart of all nodes separates from it */
    uint64_t expiries;                 /* holds whose expiry is in a stock level's history */
    uint64_t expiries_during_faults;
};

struct coverage coverage_count(const struct history *history);

#endif
