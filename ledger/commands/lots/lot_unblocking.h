/*
 * lot_unblocking.h - the rule for units that stop being blocked while they stay in their lot.
 *
 * With approvals on, these always need a second person: ending a recall, postponing an expiry,
 * lowering a minimum shelf life, and moving units to a warehouse in which they are not blocked.
 * The quantity is no measure, because sold units can be returned later, and a move can be split.
 * Marked units count too, because lifting a mark needs no approval.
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
/* Checks units that arrive from `source`, which may have a longer minimum shelf life.
 * line_before is *posting->line_lots as it was before this arrival. */
void ledger_check_warehouse_change(struct ledger *ledger, const struct posting *posting,
                                   struct stock_key source, const struct lot_list *arriving,
                                   struct bytes line_before);

#endif
