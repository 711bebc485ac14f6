/*
 * read_only.h - enforces the read_only setting.
 *
 * While the setting is on, commands are rejected before they reach the log. The exceptions are
 * changes of settings, which can turn it off, and revocations of access. The ledger does not
 * enforce the setting itself, because it would store the refusal under the request id and repeat it
 * to every later retry.
 *
 * Threads: event loop only.
 */
#ifndef NODE_READ_ONLY_H
#define NODE_READ_ONLY_H

#include "base/error.h"
#include "revocation.h"

struct core;

/* Returns true if the ledger is read-only. `why` then says when and by whom the mode was enabled,
 * and how to disable it. */
bool read_only_is_on(struct core *core, struct error *why);

/* Returns true if the command is allowed in read-only mode. Revocations are allowed so that an
 * operator can revoke access without first resuming sales. */
static inline bool read_only_allows(const struct ledger_command *command)
{
    return command->kind == LEDGER_CHANGE_SETTINGS || command_is_revocation(command);
}

#endif
