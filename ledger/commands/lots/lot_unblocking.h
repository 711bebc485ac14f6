/*
 * lot_unblocking.h - the rule for units that stop being blocked while they stay in their lot.
 *
 * With approvals on, ending a recall, postponing an expiry and lowering a minimum shelf life always
 * need a second person. The units on hand are no measure, because sold ones can be returned later.
 *
 * Units that a move to another warehouse unblocks count against largest_adjustment. Marked units
 * count too, because lifting a mark needs no approval.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_UNBLOCKING_H
#define LEDGER_COMMANDS_LOTS_LOT_UNBLOCKING_H

#include "commands/lots/level_lots.h"
#include "commands/lots/lot_list.h"
#include "commands/stock/posting.h"

/* Call this before `after` replaces the record of the command's lot. */
void ledger_check_lot_change(struct ledger *ledger, const struct ledger_command *command,
                             const struct lot_record *after);
/* Call this after the policies of `level` have changed from those in `before`. */
void ledger_check_shelf_life_change(struct ledger *ledger, const struct ledger_command *command,
                                    struct stock_slot *level, const struct stock_record *before);
/* Checks units that arrive from `source`, which may have a longer minimum shelf life. */
void ledger_check_warehouse_change(struct ledger *ledger, const struct posting *posting,
                                   struct stock_key source, const struct lot_list *arriving);

#endif
