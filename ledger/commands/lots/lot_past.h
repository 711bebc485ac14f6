/*
 * lot_past.h - computes how many units a lot had at a past time, such as the time of a stock count.
 *
 * The past quantity is the lot's current quantity, minus its deficit, minus the net change from
 * later movements (such as sales and deliveries). A lot has a deficit if more units were reported
 * to leave it than it had. For example, shipping 5 from a lot of 3 leaves a quantity of 0 and a
 * deficit of 2. The past quantity is 0 - 2 - (-5) = 3, the same as before the shipment was
 * reported.
 *
 * "Marks", or marked units, are units that are damaged or in inspection. A lot is "blocked" if it
 * is recalled, expired or past its minimum shelf life.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_PAST_H
#define LEDGER_COMMANDS_LOTS_LOT_PAST_H

#include "commands/lots/level_lots.h"
#include "commands/lots/lot_list.h"

/* The sum of the movements that occurred after some time. */
struct later_movements {
    /* The net change in the stock level's marked units. */
    int64_t marked;
    /* The net change in the units without a lot. */
    int64_t unassigned;
    /* The net change in each lot. is_assumed is set if the lot was assumed for any departure. */
    struct lot_list lots;
};

static inline void later_movements_clear(struct later_movements *later)
{
    later->marked = 0;
    later->unassigned = 0;
    lot_list_clear(&later->lots);
}

/* Sums the movements after time_ms from the history, and loads their lots. If `from` is set, the
 * history rows from that position on count as later than time_ms, even if they were written in the
 * same millisecond. Returns NULL, or a message that explains why the movements are unknown; `later`
 * is then empty. */
const char *ledger_load_later_movements(struct ledger *ledger, struct level_lots *lots,
                                        int64_t time_ms, struct row_link from,
                                        struct later_movements *later);
/* The same, but loads no lots. */
const char *ledger_sum_later_movements(struct ledger *ledger, const struct stock_slot *level,
                                       int64_t time_ms, struct row_link from,
                                       struct later_movements *later);
/* Returns the net change in one lot. The result is zeroed if the lot has not moved. */
struct lot_units later_change_of(struct later_movements *later, struct bytes lot);

/* Returns whether a movement removes marks without naming their lots. */
bool removes_unnamed_marks(struct stock_quantities change, struct bytes lots);
/* Returns true if a movement that removes marks without naming their lots was booked after time_ms.
 * Also returns true if the history for that period is unavailable. */
bool ledger_removed_unnamed_marks_since(struct ledger *ledger, const struct stock_slot *level,
                                        int64_t time_ms);

/* lot_units_before returns the lot's units before the later movements. lot_unmarked_before returns
 * how many of those units were not marked. Neither result is negative. */
int64_t lot_units_before(struct later_movements *later, const struct lot_balance *balance);
int64_t lot_unmarked_before(struct later_movements *later, const struct lot_balance *balance);

/* The unsellable units of a stock level at the time of a SetStock with net_of_unsellable. Such a
 * command reports only sellable units, so the ledger adds the unsellable ones to get on_hand.
 * Initialize unknown_marks with all marked units, then call unsellable_add_lot for each lot. */
struct unsellable_units {
    int64_t blocked;       /* units in blocked lots, except those known to be marked */
    int64_t unknown_marks; /* marked units whose lot is unknown */
};

void unsellable_add_lot(struct unsellable_units *sum, struct later_movements *later,
                        const struct lot_balance *balance, bool was_blocked);
/* Returns the maximum number of units that can be in both `blocked` and unknown_marks. These units
 * must be added to on_hand only once. Otherwise on_hand would include units that do not exist, and
 * those would go on sale once the blocked lot is written off. */
int64_t unsellable_overlap(struct unsellable_units sum);

#endif
