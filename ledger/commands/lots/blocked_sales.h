/*
 * blocked_sales.h - keeps blocked units blocked if their forced sale turns out to be false.
 *
 * A forced sale is believed until the next observation. If that has no lots and finds a surplus,
 * the sold units may still be on the shelf. They return to their lot instead of becoming
 * unassigned.
 */
#ifndef LEDGER_COMMANDS_LOTS_BLOCKED_SALES_H
#define LEDGER_COMMANDS_LOTS_BLOCKED_SALES_H

#include "commands/lots/level_lots.h"
#include "commands/stock/observation.h"

/* Sets lot_changes and blocked_change of an observation whose quantity includes blocked units, but
 * names no lots. */
void ledger_plan_unsold_units(struct ledger *ledger, struct stock_slot *level,
                              struct observation *observation);
/* Applies that plan. The caller saves the lots. */
void ledger_restore_unsold_units(struct ledger *ledger, struct level_lots *lots,
                                 const struct observation *observation);

#endif
