/*
 * lot_past.h - the units that a lot had at the time of an observation.
 *
 * They are its signed quantity minus the movements that occurred later. A deficit counts as
 * negative units, so the result does not depend on which later movements have been reported.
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

/* Reads them from the history, and loads their lots. `from` is as in ledger_booked_at. Returns
 * NULL, or a message that explains why they are unknown; `later` is then empty. */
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

/* The unsellable units of a stock level at the time of a figure that is net of them. */
struct unsellable_units {
    int64_t blocked;       /* without those that are known to be marked */
    int64_t unknown_marks; /* starts with all marks; each lot subtracts its own */
};

void unsellable_add_lot(struct unsellable_units *sum, struct later_movements *later,
                        const struct lot_balance *balance, bool was_blocked);
/* Returns the most units that can be in both numbers. If they were added twice, the surplus would
 * go on sale once the lot is written off. */
int64_t unsellable_overlap(struct unsellable_units sum);

#endif
