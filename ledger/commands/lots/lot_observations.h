/*
 * lot_observations.h - what observations (SetStock and counts), and their undo, do to the lots of a
 * stock level.
 *
 * An observation by lot sets ("states") the quantity of every lot, and an omitted lot becomes 0.
 * The exception is a blocked lot, which many systems leave out. It keeps its units, unless the
 * observation is a count. An observation without lots changes only the units that are in no lot.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_OBSERVATIONS_H
#define LEDGER_COMMANDS_LOTS_LOT_OBSERVATIONS_H

#include "commands/stock/observation.h"
#include "commands/stock/withdrawal.h"

/* Plans the changes of the lots. Adds the blocked units that the observation leaves out to its
 * `found` and `difference`, which must be set. Returns NULL, or a message that explains why the
 * lots at the time of the observation are unknown. */
const char *ledger_measure_lots(struct ledger *ledger, struct stock_slot *level,
                                const struct ledger_command *command,
                                struct observation *observation);
/* Applies that plan to the balances, before the observation's history row is written. */
void ledger_observe_lots(struct ledger *ledger, struct stock_slot *level,
                         const struct observation *observation);
/* For queries: sets *changes to the changes of the lots if a line that was counted by lot is posted
 * now. Returns false if the line cannot be posted. */
bool ledger_preview_counted_lots(struct ledger *ledger, struct stock_slot *level,
                                 const struct count_line *line, struct bytes *changes);
/* Sets the lots of a submitted count line. `earlier` is the line that it adds to, or zeroed. */
void ledger_submit_lots(struct ledger *ledger, const struct ledger_command *command,
                        struct stock_slot *level, const struct count_line *earlier,
                        struct count_line *line);

/* ---- lot_undo.c ---- */

/* Adds the changes of the lots to a withdrawal, the plan for undoing an import in one stock
 * level. */
void ledger_plan_lot_withdrawal(struct ledger *ledger, struct stock_slot *level,
                                struct withdrawal *withdrawal);
void ledger_withdraw_lots(struct ledger *ledger, struct stock_slot *level,
                          const struct withdrawal *withdrawal);

#endif
