/*
 * withdrawal.h - plans the undo of an import in one stock level. undo_import.c applies the plan.
 *
 * An "observation" is a report that sets a stock level's quantity, such as a row of an import. To
 * "withdraw" an observation is to compute the stock level as if the report had never been made. A
 * "level record" (struct imported_level) stores what one import did to one stock level.
 */
#ifndef LEDGER_COMMANDS_STOCK_WITHDRAWAL_H
#define LEDGER_COMMANDS_STOCK_WITHDRAWAL_H

#include "commands/stock/imports.h"

/* Suppose that import B overwrote the values of import A, and A is undone first. Undoing B must
 * then withdraw the values of A as well. A may in turn have overwritten another undone import. This
 * constant limits the length of such a chain. */
enum { MAX_UNDO_CHAIN = 16 };

struct withdrawal {
    /* LEDGER_OK, or why the stock level cannot be restored. The other members are then zero. */
    enum ledger_verdict verdict;
    /* True if the stock level is restored but may be inexact, for example because another report
     * was refused as stale while the import was in effect. */
    bool is_incomplete;
    /* True if the undo retires the SKU again, because a withdrawn observation had reactivated
     * it. */
    bool retires;
    struct stock_quantities change;
    /* Like change.on_hand, but includes changes below zero. */
    int64_t signed_change;
    struct bytes lot_changes;
    int64_t largest_lot_change; /* the lot change of the greatest magnitude; may be negative */
    /* The value of stock_record.observed after the undo. */
    struct stock_observed observed;
    int64_t report_ms;            /* for the undo's history row */
    struct imported_level oldest; /* the level record of the oldest withdrawn observation */
};

/* Returns whether the withdrawal needs a history row. */
static inline bool withdrawal_corrects(const struct withdrawal *withdrawal)
{
    return !quantities_are_zero(withdrawal->change) || withdrawal->lot_changes.len != 0;
}

/* Computes the changes that undo the import in this stock level, without writing anything.
 * `imported` is the level record of `import`, and must have the flag IMPORTED_STOCK. */
struct withdrawal ledger_plan_withdrawal(struct ledger *ledger, const struct import_slot *import,
                                         struct stock_slot *level,
                                         const struct imported_level *imported);

/* Loads the level record of the import with this tag (the hash of its id). Returns true if that
 * import was undone and the record has `flag`. */
bool ledger_load_undone(struct ledger *ledger, int64_t tag, const struct stock_slot *level,
                        int64_t flag, struct imported_level *imported);

/* Makes it possible to undo the previous import next. A withdrawal puts the previous observation
 * back into effect. If that observation came from a feed (an import with observation times),
 * imports.c may have removed its level record. This function then writes the record again. */
void ledger_restore_removed_record(struct ledger *ledger, const struct stock_slot *level,
                                   const struct withdrawal *withdrawal);

#endif
