/* batch_member.h - a single command of an atomic batch. */
#ifndef LEDGER_COMMANDS_BATCH_MEMBER_H
#define LEDGER_COMMANDS_BATCH_MEMBER_H

#include "state.h"

/* Gives a command the request id and request time of its batch. */
void ledger_inherit_request_id(const struct ledger_command *batch, struct ledger_command *command);

/* Returns the command that `result` refers to, which is normally `command` itself. If `command` is
 * a batch and one of its commands was refused, returns the refused command, with the batch's
 * request id and time. The refused command's lines are decoded into ledger->command_lines. */
struct ledger_command ledger_command_of_result(struct ledger *ledger,
                                               const struct ledger_command *command,
                                               const struct ledger_result *result);

#endif
