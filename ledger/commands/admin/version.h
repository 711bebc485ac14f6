/*
 * version.h - checks the ledger version of the stored state and of a log entry. The ledger version
 * selects the rules by which commands are applied.
 */
#ifndef LEDGER_COMMANDS_ADMIN_VERSION_H
#define LEDGER_COMMANDS_ADMIN_VERSION_H

#include "state.h"

/* Returns whether this program supports `version`. If not, sets `error` to a message that begins
 * with `what`. */
[[nodiscard]] bool ledger_version_is_known(const struct ledger *ledger, const char *what,
                                           unsigned version, struct error *error);
/* Call this before applying a log entry. Sets the version of a new ledger to LEDGER_VERSION_FIRST.
 * Returns false and sets `error` if the version in the entry's header is higher than the ledger's,
 * or is not supported by this program. */
[[nodiscard]] bool ledger_check_entry_version(struct ledger *ledger,
                                              const struct ledger_entry_header *header,
                                              struct error *error);

#endif
