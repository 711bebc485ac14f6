/*
 * condition.h - booking units that arrive by a return or a receipt. The command specifies their
 * condition: sellable, damaged or in inspection.
 */
#ifndef LEDGER_COMMANDS_STOCK_CONDITION_H
#define LEDGER_COMMANDS_STOCK_CONDITION_H

#include "commands/stock/posting.h"

/* Returns the warehouse that receives the units: the command's destination, or else `planned`. */
static inline uint32_t ledger_destination(const struct ledger_command *command, uint32_t planned)
{
    return command->has_destination ? ledger_warehouse(command->destination) : planned;
}

/* Applies a posting that adds to on_hand, like ledger_post. Units that are not sellable are marked
 * in the same history row, so they are never available. Discarded units arrive as damaged and are
 * written off in a second row. */
void ledger_post_arrival(struct ledger *ledger, struct posting arrival);

#endif
