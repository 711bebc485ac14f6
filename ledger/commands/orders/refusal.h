/*
 * refusal.h - recording in the history that an order lacked stock.
 */
#ifndef LEDGER_COMMANDS_ORDERS_REFUSAL_H
#define LEDGER_COMMANDS_ORDERS_REFUSAL_H

#include "state.h"

/* Is the command's refusal to be told in the history? */
bool ledger_refusal_is_told(const struct ledger *ledger, const struct ledger_command *command,
                            const struct ledger_result *result);
/* Tells it, if so: a row of the first line that lacked stock. */
void ledger_tell_refusal(struct ledger *ledger, const struct ledger_command *command,
                         const struct ledger_result *result);

#endif
