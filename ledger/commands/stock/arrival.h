/*
 * arrival.h - records an arrival, in which units enter a stock level because an order is returned
 * or a transfer is received. The units may be sellable, damaged or in inspection, or be discarded
 * on arrival.
 *
 * The "departure" is the earlier sale or shipment in which the same units left their source.
 * Normally the departure lowers the recorded quantity, and the arrival raises it. But either step
 * leaves the quantity unchanged if a stock count or a similar report already reflects that step.
 * Each arrival is therefore compared with its departure. If only one of the two changed the
 * recorded quantity, the units are "unmatched". limits.h limits the number of such units.
 */
#ifndef LEDGER_COMMANDS_STOCK_ARRIVAL_H
#define LEDGER_COMMANDS_STOCK_ARRIVAL_H

#include "commands/stock/posting.h"

struct arrival {
    struct posting posting; /* adds the units to on_hand, but not to damaged or inspection */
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

/* Records an arrival. Unsellable units get their condition in the same history row that adds them
 * to on_hand, so they are never available for sale. Discarded units arrive as damaged and are
 * written off in a second row. */
void ledger_post_arrival(struct ledger *ledger, struct arrival arrival);

/* Returns the report_ms of units that the command discards on arrival, or reports as lost. Like any
 * other time at their source, it is raised to left_ms, when they left it. */
int64_t ledger_destroyed_ms(const struct ledger *ledger, const struct ledger_command *command,
                            int64_t left_ms);

/* Charges discarded or lost units to the adjustment limit of `source`. Units whose departure did
 * not lower the recorded quantity are exempt. If the departure has both exempt and other units, the
 * exempt ones are assumed to be destroyed first. */
void ledger_count_destroyed(struct ledger *ledger, const struct ledger_command *command,
                            struct departure *departure, struct stock_key source, int64_t units);

#endif
