/*
 * command.h - the frame of a command. ledger_execute_NAME builds a context on the stack and runs
 * two steps.
 *
 * `check` loads what it needs into the context and returns the verdict. It writes nothing, and
 * lists its refusals in order of precedence. A helper of it returns LEDGER_OK if it has no
 * objection.
 *
 * `apply` runs if ledger_should_apply. It cannot refuse, and asserts what `check` established.
 *
 * Neither step handles storage errors, which are sticky (state.h).
 */
#ifndef LEDGER_COMMANDS_COMMAND_H
#define LEDGER_COMMANDS_COMMAND_H

#include "state.h"

#define X(number, NAME, name, ...)                                                                 \
    void ledger_execute_##name(struct ledger *ledger, const struct ledger_command *command,        \
                               struct ledger_result *result);
LEDGER_COMMANDS(X)
#undef X

static inline bool ledger_should_apply(const struct ledger *ledger,
                                       const struct ledger_result *result)
{
    return result->verdict == LEDGER_OK && !result->replayed && !ledger_failed(ledger);
}

/* Validates a command and executes it. The caller has handled retries. */
void ledger_execute(struct ledger *ledger, const struct ledger_command *command,
                    struct ledger_result *result);

#endif
