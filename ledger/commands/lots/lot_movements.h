/*
 * lot_movements.h - decides which lots a stock movement affects, and updates their balances.
 *
 * A movement, such as a sale or a delivery, is described by a struct posting. Its lots are first
 * chosen and stored in posting->lots. stock/movement.c then plans and books the changes of these
 * lots, together with the stock level's quantities.
 *
 * Terms:
 * - Departure, arrival: a movement that takes units out of a stock level, or adds units to one.
 * - Observation: a SetStock or a physical count. It "includes" a movement that occurred earlier but
 *   is reported late. For example, a count at 10:00 includes a 9:00 sale reported at 11:00.
 * - Blocked lot: a lot that is recalled, expired or past its minimum shelf life.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_MOVEMENTS_H
#define LEDGER_COMMANDS_LOTS_LOT_MOVEMENTS_H

#include "commands/lots/named_lots.h"
#include "commands/stock/movement.h"

/* Chooses the lots for a departure, or for a change of condition such as sellable to damaged. Also
 * records departing units in posting->line_lots, the lots of the order line or transfer line.
 * Defined in lot_departures.c. */
void ledger_choose_departing_lots(struct ledger *ledger, struct posting *posting);

/* The units of an order line or transfer line that have left `source`, and have not yet been
 * returned or received. */
struct units_away {
    struct stock_key source;
    int64_t units;
    int64_t since_ms;       /* when the first units left */
    int64_t off_the_books;  /* the units that left without reducing the source's quantity */
    bool has_unlisted_lots; /* as in struct departure */
};

/* Chooses the lots for an arrival, and records the arriving units in posting->line_lots. Defined in
 * lot_arrivals.c. */
void ledger_choose_arriving_lots(struct ledger *ledger, struct posting *posting,
                                 struct units_away away);

/* ---- lot_booking.c ---- */

/* Chooses the lots of a movement, and posts the movement. Do not use it for the arrival of units
 * that departed earlier, such as a return. */
void ledger_post_with_lots(struct ledger *ledger, const struct posting *posting);

/* Whether observations already include the part of a late movement that affects one lot. */
enum lot_inclusion {
    LOT_NOT_INCLUDED, /* the movement changes both the lot and the stock level's quantity */
    /* Only the stock level's quantity includes the movement. The lot changes, and the number of
     * units without a lot changes by the opposite amount. */
    LOT_INCLUDED_IN_TOTAL,
    LOT_INCLUDED, /* a later observation set the lot's quantity, so nothing changes */
};
enum lot_inclusion lot_inclusion_of(const struct level_lots *lots, const struct level_lot *lot,
                                    const struct movement_plan *plan);

/* Returns how many units of a late arrival an observation may have overlooked. Many systems leave
 * blocked lots out of their reports, so these are the arriving units in blocked lots, other than
 * units that are damaged or in inspection.
 *
 * The ledger may have lowered `damaged` or `inspection` to fit the reported total. In that case the
 * caller raises them again, by at most the returned number. */
int64_t ledger_overlooked_units(struct ledger *ledger, const struct posting *posting,
                                const struct movement_plan *plan);
/* Plans the lot changes of a late movement. Returns 0 and plans nothing unless an observation
 * includes the movement, or the movement changes the assumed marks that were added to a net figure.
 *
 * The observation may have left out blocked lots. Units that move in those lots still change the
 * stock level's quantity, and the function returns that change.
 *
 * It also sets plan->reassignable: how many units may enter or leave lots without counting against
 * the limit on unexplained changes (stock/limits.h). Finally, it updates omitted_units and
 * overlap_units in `moved`, which is the stock level after the movement. */
int64_t ledger_plan_lots(struct ledger *ledger, const struct posting *posting,
                         struct movement_plan *plan, struct signed_stock *moved);
/* Applies the movement to the lots' balances. Call it before writing the movement's history rows.
 * Some units may not be applied, for example because an observation already includes them. Returns
 * an encoded list of lot corrections that cancel those units out. */
struct bytes ledger_book_lots(struct ledger *ledger, const struct posting *posting,
                              const struct movement_plan *plan);

#endif
