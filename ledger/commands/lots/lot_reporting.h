/*
 * lot_reporting.h - lists the facts about lots that a history row stores for reports
 * (records/lot_facts.h). The record cache owns the lists, which are empty below ledger version 8.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_REPORTING_H
#define LEDGER_COMMANDS_LOTS_LOT_REPORTING_H

#include "commands/stock/movement.h"
#include "commands/stock/observation.h"

/* Call it after ledger_book_lots. */
struct bytes ledger_list_moved_lot_facts(struct ledger *ledger, const struct posting *posting,
                                         const struct movement_plan *plan);
/* Call it after ledger_observe_lots. */
struct bytes ledger_list_observed_lot_facts(struct ledger *ledger, struct stock_slot *level,
                                            const struct observation *observation);

#endif
