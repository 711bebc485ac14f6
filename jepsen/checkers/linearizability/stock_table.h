/*
 * stock_table.h - a summary of each stock level (one SKU in one warehouse) in a test's history. The
 * summary shows whether backorders, physical counts or backdated commands affect the level.
 *
 * `struct history` is the test's record of its operations. A stock level's "history rows" are
 * something else: the ledger's own record of the changes to that level.
 */
#ifndef JEPSEN_STOCK_TABLE_H
#define JEPSEN_STOCK_TABLE_H

#include "check.h"

struct stock_facts {
    /* The newest linearizable read of this stock level's history rows, as an index into
     * history.operations. NAME_NONE if there is no such read. */
    uint32_t reading;
    /* An order may backorder this stock level, so the units that one order holds depend on other
     * orders. */
    bool may_be_backordered;
    /* A physical count includes this stock level. A count may leave fewer units on hand than are
     * reserved. */
    bool counted;
    /* A backdated command (as_of or occurred_at) names this stock level. The ledger may then have
     * written correction rows that cancel the effect of some stock movements. */
    bool has_late_reports;
};

/* Returns an array with one entry per stock level. The caller frees it. */
struct stock_facts *stock_table(const struct history *history);

/* Returns whether the requests and responses alone determine every change to the stock level. If
 * they do not, check_record.c checks the stock level by replaying its history rows. */
static inline bool stock_is_determined_by_commands(const struct stock_facts *facts)
{
    return !facts->may_be_backordered && !facts->counted;
}

#endif
