/*
 * movement.h - books the stock movements that may change a stock level by something other than
 * their stated amount. These are:
 * - late movements, which are booked some time after they occurred;
 * - forced movements;
 * - all movements of a stock level that is below zero, or whose damaged and inspection units exceed
 *   on_hand.
 *
 * An "observation" is a stocktake or SetStock that reports the quantity at a given time. on_hand is
 * based on one observation, whose time is stock_basis_ms, plus the later movements. A "posting"
 * describes one movement to book.
 *
 * The history row of a movement always shows its full amount. Correction rows before or after it
 * bring the stock level to the quantities that signed_stock.h computes. For example, if a sale is
 * booked after a stocktake that already reflects it, a correction adds the sold units back.
 */
#ifndef LEDGER_COMMANDS_STOCK_MOVEMENT_H
#define LEDGER_COMMANDS_STOCK_MOVEMENT_H

#include "commands/stock/posting.h"
#include "commands/stock/signed_stock.h"

/* Returns whether the command's movements occurred in the past. `command` may be NULL. */
static inline bool ledger_is_backdated(const struct ledger *ledger,
                                       const struct ledger_command *command)
{
    if (command == NULL || (command->occurred_at_ms | command->pending_since_ms) == 0) {
        return false;
    }
    /* Units that are discarded on arrival never stood on a shelf, so no rule uses their time. */
    bool discarded_on_arrival = command->discard && command->kind != LEDGER_MARK_STOCK;
    return !discarded_on_arrival &&
           (command->pending_since_ms != 0 || command->occurred_at_ms < ledger_now_ms(ledger));
}

/* Returns the effective time of a movement that was booked at booked_ms. If on_hand is based on an
 * observation from the same millisecond, returns booked_ms + 1. Otherwise that observation would
 * seem to include the movement. */
static inline int64_t stock_time_after_observation(const struct stock_record *stock,
                                                   int64_t booked_ms)
{
    return stock_basis_ms(stock) == booked_ms ? booked_ms + 1 : booked_ms;
}

/* Returns when the command's movement in the stock level occurred. */
static inline int64_t ledger_movement_ms(const struct ledger *ledger,
                                         const struct ledger_command *command,
                                         const struct stock_record *stock)
{
    if (!ledger_is_backdated(ledger, command)) {
        return stock_time_after_observation(stock, ledger_now_ms(ledger));
    }
    return command->occurred_at_ms != 0
               ? command->occurred_at_ms
               : stock_time_after_observation(stock, command->pending_since_ms);
}

/* Returns whether on_hand is based on an observation that already includes the command's
 * movement. */
bool ledger_movement_is_included(const struct ledger *ledger, const struct ledger_command *command,
                                 const struct stock_record *stock);
/* Returns whether on_hand is based on an observation that left out an order's units. confirmed_ms
 * is when the order was confirmed. If the units were left out, the observation does not show
 * whether those units have shipped. */
bool ledger_observation_omits_order(const struct ledger *ledger, const struct stock_record *stock,
                                    int64_t confirmed_ms);
/* Returns whether the newest observation already reflects that `units` left the warehouse at the
 * command's occurred_at. If so, on_hand will not change, and the units need not be in stock. */
bool ledger_departure_is_observed(const struct ledger *ledger, const struct ledger_command *command,
                                  const struct stock_slot *stock, int64_t units);
/* Clears the line's INSUFFICIENT_STOCK refusal if ledger_departure_is_observed is true for it. */
void ledger_allow_observed_departure(const struct ledger *ledger,
                                     const struct ledger_command *command,
                                     struct summed_line *line);

/* The result of a movement, before it is written. */
struct movement_plan {
    struct movement movement;
    struct movement_effect effect;
    struct stock_quantities after;
    struct stock_observed observed;
    /* How many units a late movement may shift between its lots and the units that have no lot. For
     * example, a stocktake without lots finds 2 units missing, and corrects only the total. A sale
     * that is booked later then shows which lot those 2 units came from. */
    int64_t reassignable;
    /* The history since the observation is purged or too long, so the result may be inexact. */
    bool lacks_history;
    bool guesses_total; /* see LOT_FACT_GUESSED_TOTAL */
};

/* Computes the result of the posting. The movement's time is posting->occurred_ms if that is set,
 * and the command's time otherwise.
 *
 * May write to the store. A complete feed is an import in which an omitted stock level means 0
 * units (cutoffs.h). If such a feed omitted this stock level after the movement, and the level has
 * no observation yet, an observation of 0 units is recorded first. */
struct movement_plan ledger_plan_movement(struct ledger *ledger, const struct posting *posting);
/* Writes the movement and its corrections. */
void ledger_write_movement(struct ledger *ledger, const struct posting *posting,
                           const struct movement_plan *plan);

/* Only ledger_post calls these two functions. ledger_post_movement plans the movement, counts it
 * against the limits, and writes it. legacy_post_movement implements the rule of ledger version 4
 * (legacy_movement.c). */
void ledger_post_movement(struct ledger *ledger, const struct posting *posting);
void legacy_post_movement(struct ledger *ledger, struct posting movement);

#endif
