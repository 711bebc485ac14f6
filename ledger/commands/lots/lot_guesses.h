/*
 * lot_guesses.h - revises the lots that the ledger assumed, when a later report contradicts them.
 * No revision makes a blocked unit sellable. Before FEATURE_REVISED_GUESSES, these functions change
 * nothing.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_GUESSES_H
#define LEDGER_COMMANDS_LOTS_LOT_GUESSES_H

#include "commands/lots/lot_movements.h"
#include "commands/lots/lot_past.h"

/* Adjusts the `planned` quantities of an observation by lot, which found `unassigned` units without
 * a lot. Later departures that were assumed to take units which it did not find take others. */
void ledger_revise_later_guesses(struct ledger *ledger, struct level_lots *lots,
                                 struct later_movements *later, int64_t observed_ms,
                                 int64_t unassigned);

/* If a late receipt repays the shortfall of later sales that had no lot, takes those units from the
 * lots, and adds that to `corrections`. The receipt must already be in the balances. */
void ledger_assign_sales_to_receipt(struct ledger *ledger, const struct posting *posting,
                                    const struct movement_plan *plan, struct lot_list *corrections);

/* Corrects the source of a transfer that was shipped as `assumed` and arrives as `scanned`. Uses up
 * both lists. Returns false if some assumed units could not be corrected. */
bool ledger_correct_shipped_lots(struct ledger *ledger, const struct posting *arrival,
                                 struct units_away away, struct lot_list *assumed,
                                 struct lot_list *scanned);

#endif
