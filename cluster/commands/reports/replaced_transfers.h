/*
 * replaced_transfers.h - finds the units in transit of transfers that no longer have a record.
 *
 * A closed transfer's record is purged, or replaced when its id is reused. Its history rows remain,
 * but do not name its destination. That is known only if exactly one warehouse other than its
 * sources has received units from it.
 */
#ifndef CLUSTER_REPLACED_TRANSFERS_H
#define CLUSTER_REPLACED_TRANSFERS_H

#include "transit_history.h"

struct replaced_search {
    uint64_t log_index;  /* the records were read at this index or later */
    int64_t earliest_ms; /* shipments that were booked earlier are not searched */
    /* Receives the units that were in transit at history->at_ms. */
    void (*add)(void *context, const char *sku, uint32_t to_warehouse, int64_t units);
    void *context;
};

/* Sets *is_missing if further units were in transit, whose destination is unknown. Returns a
 * verdict like transit_history_read. */
[[nodiscard]] hf_verdict replaced_transfers_read(struct transit_history *history,
                                                 const struct replaced_search *search,
                                                 bool *is_missing);

#endif
