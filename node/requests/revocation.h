/*
 * revocation.h - the commands that only take access away. Neither read-only mode nor a low disk
 * refuses them.
 */
#ifndef NODE_REVOCATION_H
#define NODE_REVOCATION_H

#include "ledger/command.h"

/* For a command that has not been decoded yet. */
static inline bool command_may_be_revocation(enum ledger_command_kind kind)
{
    return kind == LEDGER_REMOVE_USER || kind == LEDGER_REMOVE_TOKEN || kind == LEDGER_SET_USER;
}

static inline bool command_is_revocation(const struct ledger_command *command)
{
    return command_may_be_revocation(command->kind) &&
           (command->kind != LEDGER_SET_USER || command->grants.count == 0);
}

#endif
