/*
 * read_only.h - enforces the read_only setting.
 *
 * While the setting is on, commands are rejected before they reach the log. Changes of settings are
 * exempt (so that the mode can be turned off), and so are revocations of access and dry runs.
 * The check is not made in the ledger, because the ledger would store the refusal under the request
 * id and return the same refusal to every later retry.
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
[[nodiscard]] bool read_only_is_on(struct core *core, struct error *why);

/* Returns true if the command is allowed in read-only mode. Revocations are allowed so that an
 * operator can revoke access without first resuming sales. */
static inline bool read_only_allows(const struct ledger_command *command)
{
    return command->kind == LEDGER_CHANGE_SETTINGS || command->dry_run ||
           command_is_revocation(command);
}

#endif
