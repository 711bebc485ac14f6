/*
 * read_only.h - the setting read_only: commands are refused before they come to the log, all but
 * those that can end it or that revoke access. The ledger knows nothing of it: what it refuses
 * stays refused under the same request id, and this is no answer to keep.
 *
 * Threads: the loop's.
 */
#ifndef NODE_READ_ONLY_H
#define NODE_READ_ONLY_H

#include "base/error.h"
#include "revocation.h"

struct core;

/* True: it is on, and `why` says since when, who has switched it on, and how it ends. */
bool read_only_is_on(struct core *core, struct error *why);

/* Revoking access must not require an operator to allow sales first. */
static inline bool read_only_allows(const struct ledger_command *command)
{
    return command->kind == LEDGER_CHANGE_SETTINGS || command_is_revocation(command);
}

#endif
