/*
 * dispatch.h - executes one command of any kind. ledger.c calls it for each command of an entry. A
 * batch and an approval contain other commands, so batch.c and approval.c call it recursively.
 */
#ifndef LEDGER_COMMANDS_DISPATCH_H
#define LEDGER_COMMANDS_DISPATCH_H

#include "state.h"

/* Calls the ledger_execute_NAME of a valid command. */
void ledger_execute_kind(struct ledger *ledger, const struct ledger_command *command,
                         struct ledger_result *result);
/* Validates a command and executes it. The caller has handled retries. */
void ledger_execute(struct ledger *ledger, const struct ledger_command *command,
                    struct ledger_result *result);
/* Validates a command and executes it, unless it is a retry of a request whose result is stored. */
void ledger_execute_once(struct ledger *ledger, const struct ledger_command *command,
                         struct ledger_result *result);

#endif
