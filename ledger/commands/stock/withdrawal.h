/*
 * withdrawal.h - computes what a stock level would be if an import had never observed it.
 * undo_import.c writes the result. A "level record" (struct imported_level) stores what an import
 * did to one stock level.
 */
#ifndef LEDGER_COMMANDS_STOCK_WITHDRAWAL_H
#define LEDGER_COMMANDS_STOCK_WITHDRAWAL_H

#include "commands/stock/imports.h"

/* Suppose that import B overwrote the values of import A, and A is undone first. Undoing B must
 * then withdraw the values of A as well. This constant limits the length of such a chain. */
enum { MAX_UNDO_CHAIN = 16 };

struct withdrawal {
    /* LEDGER_OK, or why the stock level cannot be restored. The other members are then zero. */
    enum ledger_verdict verdict;
    /* True if the stock level is restored but may be inexact, for example because another report
     * was refused as stale while the import was in effect. */
    bool is_incomplete;
    bool retires; /* a withdrawn observation had revived the SKU */
    struct stock_quantities change;
    int64_t signed_change;
    struct bytes lot_changes;
    int64_t largest_lot_change; /* with its sign */
    struct stock_observed observed;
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

/* Loads the level record of the import with this tag. Returns true if that import was undone and
 * the record has `flag`. */
bool ledger_load_undone(struct ledger *ledger, int64_t tag, const struct stock_slot *level,
                        int64_t flag, struct imported_level *imported);

/* If the restored observation is a feed row whose level record was removed (imports.c), writes that
 * record again, so that its import can be undone next. */
void ledger_restore_removed_record(struct ledger *ledger, const struct stock_slot *level,
                                   const struct withdrawal *withdrawal);

#endif
