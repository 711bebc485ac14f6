/*
 * late_movement.h - movements that are booked after they occurred.
 *
 * An observation that was made between the movement and its booking already includes the movement.
 * The movement is booked anyway, and a correction offsets it, so that on_hand does not change twice
 * (observation.h).
 */
#ifndef LEDGER_COMMANDS_STOCK_LATE_MOVEMENT_H
#define LEDGER_COMMANDS_STOCK_LATE_MOVEMENT_H

#include "commands/stock/posting.h"

/* Returns whether the command's movements occurred in the past. `command` may be NULL. */
static inline bool ledger_is_backdated(const struct ledger *ledger,
                                       const struct ledger_command *command)
{
    if (command == NULL || (command->occurred_at_ms | command->pending_since_ms) == 0) {
        return false;
    }
    /* Units that are discarded on arrival never stood on a shelf, so their time does not matter. */
    bool discarded_on_arrival = command->discard && command->kind != LEDGER_MARK_STOCK;
    return !discarded_on_arrival &&
           (command->pending_since_ms != 0 || command->occurred_at_ms < ledger_now_ms(ledger));
}

/* Posts the movement with the time when it occurred, and an offsetting correction if one is needed.
 * Only ledger_post calls this function. */
void ledger_post_late_movement(struct ledger *ledger, struct posting movement);

/* Returns whether the newest observation already reflects the departure of `units` at the command's
 * occurred_at. If so, on_hand will not change, and the units need not be in stock. */
bool ledger_departure_is_observed(const struct ledger *ledger, const struct ledger_command *command,
                                  const struct stock_slot *stock, int64_t units);
/* Clears the line's INSUFFICIENT_STOCK refusal if ledger_departure_is_observed is true for it. */
void ledger_allow_observed_departure(const struct ledger *ledger,
                                     const struct ledger_command *command,
                                     struct summed_line *line);

#endif
