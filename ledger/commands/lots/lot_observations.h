/*
 * lot_observations.h - updates the lots (production batches) of a stock level when an observation
 * is applied or undone. An observation is a report of the units on hand: a SetStock or a count
 * (stocktake).
 *
 * If an observation lists lots, it sets the quantity of every lot, and omitted lots become 0. There
 * is one exception: a lot that is blocked from sale keeps its units if a SetStock omits it, because
 * many systems do not report such lots.
 *
 * If an observation lists no lots, it changes only the units that are in no lot.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_OBSERVATIONS_H
#define LEDGER_COMMANDS_LOTS_LOT_OBSERVATIONS_H

#include "commands/stock/observation.h"
#include "commands/stock/withdrawal.h"

/* Plans how the observation changes each lot. The caller must have set observation->found and
 * observation->difference. This function adds the omitted blocked units to both. Returns NULL on
 * success. If the lots' quantities at the time of the observation are unknown, returns a message
 * that explains why. */
const char *ledger_measure_lots(struct ledger *ledger, struct stock_slot *level,
                                const struct ledger_command *command,
                                struct observation *observation);
/* Applies the plan from ledger_measure_lots to the lots' quantities. Call it before the
 * observation's history row is written. */
void ledger_observe_lots(struct ledger *ledger, struct stock_slot *level,
                         const struct observation *observation);
/* Sets *changes to how each lot would change if the count line were posted (applied) now. The line
 * must have been counted by lot. This function is for queries. Returns false if the line cannot be
 * posted. */
bool ledger_preview_counted_lots(struct ledger *ledger, struct stock_slot *level,
                                 const struct count_line *line, struct bytes *changes);
/* Sets the lots of a submitted count line. If the submission adds to a previously submitted line,
 * `earlier` is that line. Otherwise *earlier is zeroed. */
void ledger_submit_lots(struct ledger *ledger, const struct ledger_command *command,
                        struct stock_slot *level, const struct count_line *earlier,
                        struct count_line *line);

/* ---- lot_undo.c ---- */

/* Adds the changes of the lots to `withdrawal`, which is the plan for undoing an import in one
 * stock level. */
void ledger_plan_lot_withdrawal(struct ledger *ledger, struct stock_slot *level,
                                struct withdrawal *withdrawal);
/* Applies the changes that ledger_plan_lot_withdrawal planned. */
void ledger_withdraw_lots(struct ledger *ledger, struct stock_slot *level,
                          const struct withdrawal *withdrawal);

#endif
