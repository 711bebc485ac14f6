/*
 * restore.h - sends commands that the exported ledger once granted, but that this one would refuse.
 *
 * A hold may be older than the safety stock, the retirement, the lower count, the lower backorder
 * limit or the disabled warehouse that now stands in its way. So the commands are wrapped in one
 * atomic batch that first lifts these obstacles and then puts them back. No other client sees the
 * state in between, an interrupted import leaves nothing lifted, and the ledger needs no way to
 * bypass its rules. The history records each step with the reason IMPORT.
 */
#ifndef CLUSTER_RESTORE_H
#define CLUSTER_RESTORE_H

#include "cli/verb.h"
#include "files/id_table.h"

/* Starts zeroed. */
struct restoration {
    struct id_table keys;   /* of the stock levels in `needs` */
    struct buffer needs;    /* private */
    struct buffer requests; /* hf_request; their arrays and strings stay the caller's */
};

/* What the commands take of a stock level. With no units, the level only must not be retired. */
struct restore_need {
    int64_t held;
    int64_t backordered;
    int64_t overcommitted; /* the level may be left with at most so many units missing */
};

void restoration_need(struct restoration *restoration, const char *sku, uint32_t warehouse,
                      struct restore_need need);
void restoration_add(struct restoration *restoration, const hf_request *command);

/* Applies all commands or none, and empties the restoration. A refusal is explained in `why`. An
 * error (a negative verdict) has been reported. */
hf_verdict restoration_send(struct restoration *restoration, struct verb *verb, struct error *why);

#endif
