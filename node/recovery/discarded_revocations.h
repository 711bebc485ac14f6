/*
 * discarded_revocations.h - finds the access that a restore gives back.
 *
 * A restore to an earlier point discards the rest of its timeline, and all later timelines. If that
 * log revokes a token, a user or a role that the restored ledger has, the access is valid again.
 */
#ifndef NODE_DISCARDED_REVOCATIONS_H
#define NODE_DISCARDED_REVOCATIONS_H

#include "restore_source.h"

/* Prints a "revoked" line for each such command. `ledger` is the restored one, and `index` its last
 * entry. Logs a warning for a part of the log that cannot be read.
 *
 * Fails if there is such a command and --drop-tokens is not set. Does nothing for a plain backup or
 * a rehearsal. */
[[nodiscard]] bool discarded_revocations_check(const struct restore_source *source,
                                               const struct node_options *options,
                                               struct ledger *ledger, uint64_t index,
                                               struct error *error);

#endif
