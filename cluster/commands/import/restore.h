/*
 * restore.h - recreates data from an export, such as holds, even if the current state of the stock
 * levels would make the ledger refuse the commands.
 *
 * An exported hold may have been placed before a change that would block the same hold today: a
 * safety stock, a retired stock level, fewer units on hand, a lower backorder limit or a disabled
 * warehouse. The commands are therefore wrapped in one atomic batch, which first removes these
 * restrictions and finally reinstates them. No other client sees the state in between, an
 * interrupted import leaves every restriction in place, and the ledger needs no way to bypass its
 * rules. The history records each step with the reason IMPORT.
 */
#ifndef CLUSTER_RESTORE_H
#define CLUSTER_RESTORE_H

#include "base/id_table.h"
#include "cli/cli.h"

/* The maximum numbers of orders or transfers, and of their lines, in a batch. A batch of one may
 * have more lines. */
constexpr size_t RESTORE_BATCH_ITEMS = 100;
constexpr size_t RESTORE_BATCH_LINES = 1000;

/* A batch under construction. Must be zero-initialized. */
struct restoration {
    /* Set it if the caller bisects a refused batch of independent commands. The batch then counts
     * as refused if it is denied, so that the permitted commands before that one are applied. So
     * does one that needs a retired stock level: reactivating it first would make a stock level
     * active that an earlier command creates. */
    bool is_divisible;
    struct id_table keys;   /* the stock levels, in the order of `needs` */
    struct buffer needs;    /* private; what the commands need from each stock level */
    struct buffer requests; /* hf_request; the caller owns their arrays and strings */
};

/* The units that the commands need from a stock level. If they need none, the only requirement is
 * that the level is not retired. */
struct restore_need {
    int64_t held;
    int64_t backordered;
    /*
     * How far the level's reserved units may exceed its sellable units, according to the export.
     * Holds that would go further are refused.
     */
    int64_t overcommitted;
};

/* Records that the commands need units from a stock level. Repeated calls for the same level add
 * up `held` and `backordered`. */
void restoration_need(struct restoration *restoration, const char *sku, uint32_t warehouse,
                      struct restore_need need);
/* Appends a command to the batch. */
void restoration_add(struct restoration *restoration, const hf_request *command);

/* Applies all commands or none, and empties the restoration. If the ledger refuses them, `why` has
 * the explanation. A negative verdict is an error that has already been reported. */
hf_verdict restoration_send(struct restoration *restoration, struct cli *cli, struct error *why);

#endif
