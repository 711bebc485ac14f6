/*
 * revocation.h - identifies the commands that only revoke access. They are accepted even in
 * read-only mode and when disk space is low.
 */
#ifndef NODE_REVOCATION_H
#define NODE_REVOCATION_H

#include "ledger/command.h"

/* Returns true if a command of this kind can be a revocation. Use it before the command is
 * decoded. */
static inline bool command_may_be_revocation(enum ledger_command_kind kind)
{
    return kind == LEDGER_REMOVE_USER || kind == LEDGER_REMOVE_TOKEN || kind == LEDGER_SET_USER;
}

/* Returns true if the command removes a user or a token, or sets a user with no grants. */
static inline bool command_is_revocation(const struct ledger_command *command)
{
    return command_may_be_revocation(command->kind) &&
           (command->kind != LEDGER_SET_USER || command->grants.count == 0);
}

#endif
