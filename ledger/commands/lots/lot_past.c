/*
 * lot_past.c - computes the units that a lot had at a past time, by subtracting the later stock
 * movements from its current balance. See lot_past.h.
 *
 * Terms:
 * - Marks, or marked units: units that are damaged or in inspection.
 * - Unnamed marks: marks whose lot the client did not specify. The ledger may have assumed a lot.
 * - Deficit: the units that were reported to leave a lot beyond its recorded quantity.
 * - Blocked lot: a lot that is recalled, expired or past its minimum shelf life.
 */
#include "commands/lots/lot_past.h"

#include "commands/stock/past.h"
#include "numbers.h"

struct summing {
    struct ledger *ledger;
    int64_t time_ms;
    struct later_movements *later;
};

static void add_guesses(struct later_movements *later, const struct history_record *row)
{
    struct lot_units item;
    int64_t unassigned = history_change(row).on_hand;
    for (struct reader in = reader_of(row->lots); lot_units_next(&in, &item);) {
        unassigned -= item.quantity;
        if (item.is_assumed != 0 && item.quantity < 0) {
            lot_list_item(&later->lots, item.lot)->is_assumed = 1;
        }
    }
    later->unassigned = clamp(later->unassigned + unassigned, -LIMIT_QUANTITY, LIMIT_QUANTITY);
}

/* Adds a history row to the sum if it is a movement that occurred after time_ms. Only rows that
 * were written after time_ms are visited, but a row with occurred_ms may describe an earlier
 * movement. Returns false if the sum becomes too large. */
static bool add_if_later(void *context, const struct history_record *row)
{
    struct summing *summing = context;
    bool is_movement = history_op_moves_units(row->op) && !history_op_is_correction(row->op);
    if (!is_movement || (row->occurred_ms != 0 && row->occurred_ms <= summing->time_ms)) {
        return true;
    }
    const struct stock_quantities change = history_change(row);
    summing->later->marked += STOCK_UNSELLABLE(&change);
    if (!is_within_expected(summing->later->marked) ||
        !lot_list_add_row(summing->ledger, &summing->later->lots, row)) {
        return false;
    }
    add_guesses(summing->later, row);
    return true;
}

const char *ledger_sum_later_movements(struct ledger *ledger, const struct stock_slot *level,
                                       int64_t time_ms, struct row_link from,
                                       struct later_movements *later)
{
    struct summing summing = {ledger, time_ms, later};
    struct booked_stock booked;
    later_movements_clear(later);
    const char *refusal = ledger_booked_at(ledger, level, time_ms, from, &booked);
    if (refusal == NULL && booked.next_row.index != 0) {
        refusal =
            ledger_visit_rows(ledger, level, booked.next_row, INT64_MAX, add_if_later, &summing);
    }
    if (refusal != NULL) {
        later_movements_clear(later);
    }
    return refusal;
}

const char *ledger_load_later_movements(struct ledger *ledger, struct level_lots *lots,
                                        int64_t time_ms, struct row_link from,
                                        struct later_movements *later)
{
    const char *refusal = ledger_sum_later_movements(ledger, lots->level, time_ms, from, later);
    /* Load every lot that has moved, including those that are empty now. */
    for (uint32_t i = 0; i < later->lots.count; i++) {
        (void)level_lots_get(ledger, lots, later->lots.items[i].lot);
    }
    return refusal;
}

struct lot_units later_change_of(struct later_movements *later, struct bytes lot)
{
    const struct lot_units *item = lot_list_find(&later->lots, lot);
    return item != NULL ? *item : (struct lot_units){0};
}

bool removes_unnamed_marks(struct stock_quantities change, struct bytes lots)
{
    struct lot_units item;
    int64_t unnamed = STOCK_UNSELLABLE(&change);
    for (struct reader in = reader_of(lots); lot_units_next(&in, &item);) {
        unnamed -= item.is_assumed == 0 ? item.marked : 0;
    }
    return unnamed < 0;
}

/* Returns false, which ends the visit, if the row is a movement that removes unnamed marks. */
static bool stop_at_unnamed_removal(void *, const struct history_record *row)
{
    return !history_op_moves_units(row->op) || history_op_is_correction(row->op) ||
           !removes_unnamed_marks(history_change(row), row->lots);
}

bool ledger_removed_unnamed_marks_since(struct ledger *ledger, const struct stock_slot *level,
                                        int64_t time_ms)
{
    struct booked_stock booked;
    /* Both calls return a message if the history is unavailable. ledger_visit_rows also returns one
     * if its visitor returns false. The answer is true in all of these cases. */
    return ledger_booked_at(ledger, level, time_ms, (struct row_link){0}, &booked) != NULL ||
           (booked.next_row.index != 0 &&
            ledger_visit_rows(ledger, level, booked.next_row, INT64_MAX, stop_at_unnamed_removal,
                              NULL) != NULL);
}

int64_t lot_units_before(struct later_movements *later, const struct lot_balance *balance)
{
    return clamp(balance->quantity - balance->deficit -
                     later_change_of(later, balance->lot).quantity,
                 0, LIMIT_QUANTITY);
}

int64_t lot_unmarked_before(struct later_movements *later, const struct lot_balance *balance)
{
    int64_t units = lot_units_before(later, balance);
    int64_t marked = balance->marked + balance->unsettled_marks - balance->owed_marks -
                     later_change_of(later, balance->lot).marked;
    return units - clamp(marked, 0, units);
}

void unsellable_add_lot(struct unsellable_units *sum, struct later_movements *later,
                        const struct lot_balance *balance, bool was_blocked)
{
    int64_t unmarked = lot_unmarked_before(later, balance);
    sum->blocked = smaller(sum->blocked + (was_blocked ? unmarked : 0), LIMIT_EXPECTED);
    /* The lot's marked units (all of its units minus `unmarked`) have a known lot, so subtract
     * them. */
    sum->unknown_marks =
        larger(sum->unknown_marks - lot_units_before(later, balance) + unmarked, 0);
}

int64_t unsellable_overlap(struct unsellable_units sum)
{
    return clamp(sum.unknown_marks, 0, smaller(sum.blocked, LIMIT_QUANTITY));
}
