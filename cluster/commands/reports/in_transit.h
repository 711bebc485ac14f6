/*
 * in_transit.h - finds the units that are in transit between two warehouses, now or at a past time.
 * Deliveries from outside are left out, because their units have never been in the stock.
 */
#ifndef CLUSTER_IN_TRANSIT_H
#define CLUSTER_IN_TRANSIT_H

#include "base/id_table.h"
#include "cli/cli.h"

struct transit_filter {
    int64_t at_ms; /* inclusive; 0 for now */
    /* If true, at_ms is compared with the time when a movement occurred, instead of the time when
     * it was booked. */
    bool by_occurred;
    int64_t cut_off_ms;     /* as in GetReportRequest */
    uint32_t warehouse;     /* the destination; 0 for all */
    const char *sku_prefix; /* may be NULL */
};

/* The units in transit to each stock level. Initialize it to zero. */
struct in_transit {
    struct id_table levels; /* see files/stock_keys.h */
    struct buffer units;    /* an int64_t for each entry of `levels`; may be negative */
    /* False if the caller may not read the transfers, or the cluster does not keep them. */
    bool is_known;
    /* A transfer of the filter's time may have lost its record, or has arrivals that the caller may
     * not read. */
    bool is_incomplete;
};

/* Fills `transit` with the units in transit that match the filter. Returns false after reporting an
 * error. */
bool in_transit_read(struct in_transit *transit, struct cli *cli,
                     const struct transit_filter *filter);
/* Returns the units in transit to entry number `level` of `levels`. Resets them to 0, so that they
 * are counted only once. */
int64_t in_transit_take(struct in_transit *transit, uint32_t level);
void in_transit_free(struct in_transit *transit);

#endif
