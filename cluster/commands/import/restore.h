/*
 * restore.h - sends commands that the exported ledger once accepted, but that this ledger would
 * refuse.
 *
 * An exported hold may have been placed before a change that would block the same hold today: a
 * safety stock, a retirement, a lower count, a lower backorder limit or a disabled warehouse. The
 * commands are therefore wrapped in one atomic batch, which first removes these restrictions and
 * finally reinstates them. No other client sees the state in between, an interrupted import leaves
 * every restriction in place, and the ledger needs no way to bypass its rules. The history records
 * each step with the reason IMPORT.
 */
#ifndef CLUSTER_RESTORE_H
#define CLUSTER_RESTORE_H

#include "cli/cli.h"
#include "files/id_table.h"

/* A batch under construction. Must be zero-initialized. */
struct restoration {
    struct id_table keys;   /* the stock levels, in the order of `needs` */
    struct buffer needs;    /* private */
    struct buffer requests; /* hf_request; the caller owns their arrays and strings */
};

/* The units that the commands need from a stock level. If they need none, the only requirement is
 * that the level is not retired. */
struct restore_need {
    int64_t held;
    int64_t backordered;
    int64_t overcommitted; /* the maximum number of units by which the level may be overcommitted */
};

/* Records that the commands need units from a stock level. Repeated calls for the same level add
 * up `held` and `backordered`. */
void restoration_need(struct restoration *restoration, const char *sku, uint32_t warehouse,
                      struct restore_need need);
void restoration_add(struct restoration *restoration, const hf_request *command);

/* Applies all commands or none, and empties the restoration. If the ledger refuses them, `why` has
 * the explanation. A negative verdict is an error that has already been reported. */
hf_verdict restoration_send(struct restoration *restoration, struct cli *cli, struct error *why);

#endif
