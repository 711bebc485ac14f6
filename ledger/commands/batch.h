/*
 * batch.h - reporting the results of an atomic batch of commands.
 */
#ifndef LEDGER_COMMANDS_BATCH_H
#define LEDGER_COMMANDS_BATCH_H

#include "state.h"

/* Calls the visitor with a result for each command of the batch, and returns the number of
 * commands. `command` is the batch itself, and `batch_result` is its overall result. `position` is
 * passed unchanged to each call of `visit`. */
uint32_t ledger_visit_batch(struct ledger *ledger, const struct ledger_command *command,
                            const struct ledger_result *batch_result, uint32_t position,
                            ledger_result_visit visit, void *context);

#endif
