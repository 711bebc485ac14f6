/*
 * command.h - the structure that all commands share. ledger_execute_NAME builds a context on the
 * stack and runs two steps.
 *
 * 1. `check` loads the records that it needs into the context and returns the verdict. It changes
 * nothing, except that loading a stock level brings its lots up to date. It tests for refusals in
 * order of precedence. Its helpers return LEDGER_OK if they find no reason to refuse.
 *
 * 2. `apply` runs if ledger_should_apply returns true. It cannot refuse, and asserts the conditions
 * that `check` established.
 *
 * Two kinds of rules can be tested only during `apply`: the limits on how many units a command
 * creates or destroys, and the rules for lots. If one is broken, `apply` still runs to its end. The
 * command is then rolled back, and its result is replaced (guard.h).
 *
 * Neither step handles storage errors. The ledger remembers the first error, and fails the whole
 * entry (state.h).
 */
#ifndef LEDGER_COMMANDS_COMMAND_H
#define LEDGER_COMMANDS_COMMAND_H

#include "state.h"

#define X(number, NAME, name, ...)                                                                 \
    void ledger_execute_##name(struct ledger *ledger, const struct ledger_command *command,        \
                               struct ledger_result *result);
LEDGER_COMMANDS(X)
#undef X

/* Returns true if the command passed its check, is not a retry of a command that was already
 * applied, and no storage error has occurred. */
static inline bool ledger_should_apply(const struct ledger *ledger,
                                       const struct ledger_result *result)
{
    return result->verdict == LEDGER_OK && !result->replayed && !ledger_failed(ledger);
}

#endif
