/*
 * workloads.c - the table of workloads.
 */
#include <string.h>

#include "workload.h"

extern const struct workload workload_backorders;
extern const struct workload workload_batches;
extern const struct workload workload_checkout;
extern const struct workload workload_counts;
extern const struct workload workload_events;
extern const struct workload workload_expiry;
extern const struct workload workload_flash;
extern const struct workload workload_fulfilment;
extern const struct workload workload_holds;
extern const struct workload workload_idempotency;
extern const struct workload workload_membership;
extern const struct workload workload_mixed;
extern const struct workload workload_orders;
extern const struct workload workload_policies;
extern const struct workload workload_queries;
extern const struct workload workload_retail;
extern const struct workload workload_sale;
extern const struct workload workload_settings;
extern const struct workload workload_shelf;
extern const struct workload workload_single;
extern const struct workload workload_torn;
extern const struct workload workload_transfers;
extern const struct workload workload_undone;

const struct workload *const workloads[] = {
    &workload_retail,     &workload_orders, &workload_torn,       &workload_idempotency,
    &workload_expiry,     &workload_holds,  &workload_queries,    &workload_single,
    &workload_membership, &workload_flash,  &workload_checkout,   &workload_transfers,
    &workload_batches,    &workload_undone, &workload_fulfilment, &workload_policies,
    &workload_backorders, &workload_counts, &workload_settings,   &workload_events,
    &workload_shelf,      &workload_sale,   &workload_mixed,      NULL,
};

const struct workload *workload_find(const char *name)
{
    for (const struct workload *const *each = workloads; *each != NULL; each++) {
        if (strcmp((*each)->name, name) == 0) {
            return *each;
        }
    }
    return NULL;
}
