/*
 * arrival.h - booking the units of an order or a transfer that arrive at a stock level. They may be
 * sellable, damaged or in inspection, or be discarded on arrival.
 *
 * Each arrival is compared with the departure of the same units. If only one of the two steps
 * changed the recorded quantity ("the books"), the units are unmatched (limits.h). A step is
 * "offset" if an observation already includes it, so that it does not change the books.
 */
#ifndef LEDGER_COMMANDS_STOCK_ARRIVAL_H
#define LEDGER_COMMANDS_STOCK_ARRIVAL_H

#include "commands/stock/posting.h"

struct arrival {
    struct posting posting; /* adds the units to on_hand, without marks */
    enum ledger_condition condition;
    /* The members below are unset for a delivery from outside. */
    struct departure *departure;
    struct stock_key source;
    /* The units of the order or transfer line that have left the source and not yet arrived. This
     * includes the units of this arrival. */
    int64_t away;
};

/* Returns the warehouse that receives the units: the command's destination, or else `planned`. */
static inline uint32_t ledger_destination(const struct ledger_command *command, uint32_t planned)
{
    return command->has_destination ? ledger_warehouse(command->destination) : planned;
}

/* Adds units to the counter for `condition`. Sellable units have no counter, because they are the
 * remainder of on_hand. */
static inline void condition_add_units(struct stock_quantities *change,
                                       enum ledger_condition condition, int64_t units)
{
    change->damaged += condition == LEDGER_DAMAGED ? units : 0;
    change->inspection += condition == LEDGER_INSPECTION ? units : 0;
}

static inline int64_t condition_units(const struct stock_record *stock,
                                      enum ledger_condition condition)
{
    return condition == LEDGER_DAMAGED      ? stock->damaged
           : condition == LEDGER_INSPECTION ? stock->inspection
                                            : stock_sellable(stock);
}

/* Posts an arrival. Units that are not sellable are marked in the same history row, so they are
 * never available. Discarded units arrive as damaged and are written off in a second row. */
void ledger_post_arrival(struct ledger *ledger, struct arrival arrival);

/* Counts discarded or lost units against the adjustment limit of `source`. Units whose departure
 * did not lower the recorded quantity are taken first, and are exempt. */
void ledger_count_destroyed(struct ledger *ledger, const struct ledger_command *command,
                            struct departure *departure, struct stock_key source, int64_t units);

#endif
