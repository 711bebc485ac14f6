/*
 * lot_movements.h - the lots of a movement. They are first chosen, and stored in posting->lots.
 * stock/movement.c then plans and books them together with the stock level's quantities.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_MOVEMENTS_H
#define LEDGER_COMMANDS_LOTS_LOT_MOVEMENTS_H

#include "commands/lots/named_lots.h"
#include "commands/stock/movement.h"

/* Chooses the lots of units that leave or change their condition, and adds those that leave to
 * posting->line_lots (lot_departures.c). */
void ledger_choose_departing_lots(struct ledger *ledger, struct posting *posting);

/* The units of an order or transfer line that have left and not arrived. */
struct units_away {
    struct stock_key source;
    int64_t units;
    int64_t since_ms;      /* the first departure */
    int64_t off_the_books; /* those whose departure did not reduce the source's stock */
};

/* Chooses the lots of arriving units, and counts them in posting->line_lots (lot_arrivals.c). */
void ledger_choose_arriving_lots(struct ledger *ledger, struct posting *posting,
                                 struct units_away away);

/* ---- lot_booking.c ---- */

/* Chooses the lots of a movement that has no earlier departure, and posts the movement. */
void ledger_post_with_lots(struct ledger *ledger, const struct posting *posting);

/* How much of a lot's late movement the observations already include. */
enum lot_inclusion {
    LOT_NOT_INCLUDED,      /* the movement changes both the lot and the stock level's quantity */
    LOT_INCLUDED_IN_TOTAL, /* it only reassigns units between the lot and `unassigned` */
    LOT_INCLUDED,          /* an observation stated the lot afterwards, so nothing changes */
};
enum lot_inclusion lot_inclusion_of(const struct level_lots *lots, const struct level_lot *lot,
                                    const struct movement_plan *plan);

/* Returns the units of a late arrival that a feed may have omitted because their lot was blocked.
 * Damaged and inspection units are excluded. If the ledger lowered `damaged` or `inspection` to fit
 * that feed's total, the caller restores up to this many units. */
int64_t ledger_overlooked_units(struct ledger *ledger, const struct posting *posting,
                                const struct movement_plan *plan);
/* Plans the lots of a late movement that an observation includes, and returns 0 for any other
 * movement. Sets plan->reassignable, the units that may enter or leave lots without using the
 * allowance (stock/limits.h). Returns the change of the stock level's quantity that is due to
 * blocked lots which the observation left out. `moved` is the stock level after the movement; its
 * omitted_units and overlap_units are updated. */
int64_t ledger_plan_lots(struct ledger *ledger, const struct posting *posting,
                         struct movement_plan *plan, struct signed_stock *moved);
/* Changes the lots' balances, before the movement's history rows are written. Returns the
 * corrections that offset the part of the movement that was not applied. */
struct bytes ledger_book_lots(struct ledger *ledger, const struct posting *posting,
                              const struct movement_plan *plan);

#endif
