/*
 * retirement.h - keeps a retired SKU off sale until a SetStock asks for its reactivation.
 *
 * A SKU is "retired everywhere" if it has stock levels, and all of them are retired.
 */
#ifndef LEDGER_COMMANDS_STOCK_RETIREMENT_H
#define LEDGER_COMMANDS_STOCK_RETIREMENT_H

#include "state.h"

/* Charges the stock levels that it reads to the entry's work. */
bool ledger_is_retired_everywhere(struct ledger *ledger, struct bytes sku);

/* Returns whether the SetStock asks for its stock level to be on sale. */
static inline bool ledger_asks_reactivation(const struct ledger *ledger,
                                            const struct ledger_command *set)
{
    return ledger_has(ledger, FEATURE_EXPLICIT_REACTIVATION) ? set->reactivate
                                                             : !ledger_is_feed_row(set);
}

/* Returns whether the SetStock ends a retirement: that of its stock level or, if it creates one,
 * that of the SKU. */
bool ledger_ends_retirement(struct ledger *ledger, const struct ledger_command *set,
                            const struct stock_slot *level);

/* Returns whether the stock level of `sku` that the command is about to create must be retired.
 * `command` is NULL for a change that the ledger makes by itself. */
bool ledger_starts_retired(struct ledger *ledger, struct bytes sku,
                           const struct ledger_command *command);

/* The rule of ledger version 7 (legacy_retirement.c). Call it before a return or a transfer moves
 * units of `source` to `warehouse`. If that warehouse has no stock level for the SKU, and the SKU
 * is retired in `source` and everywhere else, creates a retired one. */
void legacy_inherit_retirement(struct ledger *ledger, const struct ledger_command *command,
                               struct stock_key source, uint32_t warehouse);

#endif
