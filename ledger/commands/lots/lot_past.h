/*
 * lot_past.h - the units that a lot had at the time of an observation.
 *
 * They are the lot's quantity, minus its deficit (level_lots.h), minus the movements that occurred
 * later. Subtracting the deficit makes the result independent of which later movements have been
 * reported. "Marks" are the units that are damaged or in inspection.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_PAST_H
#define LEDGER_COMMANDS_LOTS_LOT_PAST_H

#include "commands/lots/level_lots.h"
#include "commands/lots/lot_list.h"

/* The sum of the movements that occurred after some time. */
struct later_movements {
    int64_t marked;
    struct lot_list lots;
};

static inline void later_movements_clear(struct later_movements *later)
{
    later->marked = 0;
    lot_list_clear(&later->lots);
}

/* Sums the movements after time_ms from the history, and loads their lots. `from` is as in
 * ledger_booked_at. Returns NULL, or a message that explains why the movements are unknown; `later`
 * is then empty. */
const char *ledger_load_later_movements(struct ledger *ledger, struct level_lots *lots,
                                        int64_t time_ms, struct row_link from,
                                        struct later_movements *later);
struct lot_units later_change_of(struct later_movements *later, struct bytes lot);

/* Returns whether a movement removes marks without naming their lots. */
bool removes_unnamed_marks(struct stock_quantities change, struct bytes lots);
/* Returns whether such a movement was booked after time_ms, or the history cannot rule it out. */
bool ledger_removed_unnamed_marks_since(struct ledger *ledger, const struct stock_slot *level,
                                        int64_t time_ms);

/* These two return the units before the later movements, and at least 0. */
int64_t lot_units_before(struct later_movements *later, const struct lot_balance *balance);
int64_t lot_unmarked_before(struct later_movements *later, const struct lot_balance *balance);

/* The unsellable units of a stock level at the time of a SetStock with net_of_unsellable.
 * Initialize unknown_marks with all marked units, then call unsellable_add_lot for each lot. */
struct unsellable_units {
    int64_t blocked;       /* units in blocked lots, except those known to be marked */
    int64_t unknown_marks; /* marked units whose lot is unknown */
};

void unsellable_add_lot(struct unsellable_units *sum, struct later_movements *later,
                        const struct lot_balance *balance, bool was_blocked);
/* Returns the maximum number of units that can be in both `blocked` and unknown_marks. If they were
 * added to on_hand twice, the surplus would go on sale once the lot is written off. */
int64_t unsellable_overlap(struct unsellable_units sum);

#endif
