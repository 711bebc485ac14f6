/*
 * late_movement.h - movements that are booked after they occurred.
 *
 * An observation that was made in between has already seen such a movement. The movement is booked
 * anyway, and a correction offsets it, so that on_hand does not change twice (observation.h).
 */
#ifndef LEDGER_COMMANDS_STOCK_LATE_MOVEMENT_H
#define LEDGER_COMMANDS_STOCK_LATE_MOVEMENT_H

#include "commands/stock/posting.h"

/* Whether the movements of a command, which may be NULL, occurred before now. */
static inline bool ledger_is_backdated(const struct ledger *ledger,
                                       const struct ledger_command *command)
{
    if (command == NULL || (command->occurred_at_ms | command->pending_since_ms) == 0) {
        return false;
    }
    /* Units that are discarded on arrival never stood on a shelf, so their time does not matter. */
    bool passes_through = command->discard && command->kind != LEDGER_MARK_STOCK;
    return !passes_through &&
           (command->pending_since_ms != 0 || command->occurred_at_ms < ledger_now_ms(ledger));
}

/* Posts the movement with its date, together with its offset. Only ledger_post calls it. */
void ledger_post_late_movement(struct ledger *ledger, struct posting movement);

/* Whether the newest observation already reflects that so many units left at the command's
 * occurred_at. Then on_hand will not change, and the units need not be there. */
bool ledger_departure_is_observed(const struct ledger *ledger, const struct ledger_command *command,
                                  const struct stock_slot *stock, int64_t units);
/* Withdraws the line's refusal for lack of stock if that is so. */
void ledger_excuse_observed(const struct ledger *ledger, const struct ledger_command *command,
                            struct summed_line *line);

#endif
