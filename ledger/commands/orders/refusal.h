/* refusal.h - recording in the history that an order was refused for lack of stock. */
#ifndef LEDGER_COMMANDS_ORDERS_REFUSAL_H
#define LEDGER_COMMANDS_ORDERS_REFUSAL_H

#include "state.h"

/* Returns true if the command's refusal must be recorded in the history. That is the case if the
 * setting reserve_failed_events is on, and a Reserve or DeductNow lacked stock. A replayed refusal
 * is not recorded again. */
bool ledger_should_record_refusal(const struct ledger *ledger, const struct ledger_command *command,
                                  const struct ledger_result *result);
/* If the refusal must be recorded, writes a history row for the first line that lacked stock. */
void ledger_record_order_refusal(struct ledger *ledger, const struct ledger_command *command,
                                 const struct ledger_result *result);

#endif
