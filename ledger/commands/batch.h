/*
 * batch.h - the results of an atomic Execute.
 */
#ifndef LEDGER_COMMANDS_BATCH_H
#define LEDGER_COMMANDS_BATCH_H

#include "state.h"

/* Gives the visitor a result for each of the batch's commands; returns how many. `whole` is the
 * batch's own. */
uint32_t ledger_visit_batch(struct ledger *ledger, const struct ledger_command *command,
                            const struct ledger_result *whole, uint32_t position,
                            ledger_result_visit visit, void *context);

/* The command that the result is about: of a batch the one that was refused, as it was executed.
 * Its lines stand where those of the entry's commands do. */
struct ledger_command ledger_judged_command(struct ledger *ledger,
                                            const struct ledger_command *command,
                                            const struct ledger_result *result);

#endif
