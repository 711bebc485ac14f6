/*
 * condition.h - units that arrive by a return or a receipt, in the condition that the command
 * names.
 */
#ifndef LEDGER_COMMANDS_STOCK_CONDITION_H
#define LEDGER_COMMANDS_STOCK_CONDITION_H

#include "commands/stock/posting.h"

/* Where the command's units go, if `planned` is the default. */
static inline uint32_t ledger_destination(const struct ledger_command *command, uint32_t planned)
{
    return command->has_destination ? ledger_warehouse(command->destination) : planned;
}

/* As ledger_post, for a posting that adds to on_hand. Units that are not sellable are marked
 * in the same row, so they are never available. Discarded units arrive as damaged and are written
 * off in a second row. */
void ledger_post_arrival(struct ledger *ledger, struct posting arrival);

#endif
