/*
 * lot_undo.c - reverses what an import's observations did to the lots of a stock level. The lots'
 * dates and recalls stay as they are.
 *
 * Terms:
 * - An observation reports the units on hand at some time, as a SetStock does. An observation "by
 *   lot" also reports the quantities of the lots.
 * - A correction is the change that makes the ledger agree with an observation.
 * - A withdrawal is the undo of an import in one stock level. It restores the observation that was
 *   in effect before the import.
 * - A late movement, such as a backdated sale, is recorded after it occurred. An observation
 *   "includes" the movements that occurred before it.
 * - Marked units are damaged or in inspection. A blocked lot is recalled or too old to sell.
 */
#include "commands/lots/lot_observations.h"
#include "commands/lots/named_lots.h"
#include "commands/stock/past.h"
#include "numbers.h"

struct lot_undo {
    struct ledger *ledger;
    const struct stock_observed *restored; /* the observation that the undo restores */
    struct lot_list corrections;           /* the corrections to reverse, summed per lot */
    struct lot_list included; /* late movements that precede the restored observation */
    bool changes_overlap;     /* may_change_overlap was true for some late movement */
};

/* Returns the time of the observation on which on_hand is based. */
static int64_t basis_ms(const struct stock_observed *observed)
{
    return larger(observed->basis_ms, observed->time_ms);
}

/* Returns whether the late movement in `row` may make restored->overlap_units wrong. If an
 * observation excludes unsellable units, the ledger adds back both the marked units and the units
 * of blocked lots. overlap_units is the number of units assumed to be in both groups. */
static bool may_change_overlap(const struct stock_observed *restored,
                               const struct history_record *row)
{
    const struct stock_quantities change = history_change(row);
    struct lot_units item;
    int64_t marks_without_lot = STOCK_UNSELLABLE(&change);
    for (struct reader in = reader_of(row->lots); lot_units_next(&in, &item);) {
        marks_without_lot -= item.marked;
    }
    return (restored->net_of & NET_OF_UNSELLABLE) != 0 && row->occurred_ms <= basis_ms(restored) &&
           (restored->overlap_units != 0 || marks_without_lot != 0);
}

/* Adds a history row to undo->included or undo->corrections, if it belongs in either. Returns false
 * if a sum has become too large. */
static bool add_dated_row(void *context, const struct history_record *row)
{
    struct lot_undo *undo = context;
    if (!history_op_is_correction(row->op)) {
        undo->changes_overlap = undo->changes_overlap || may_change_overlap(undo->restored, row);
        return row->occurred_ms > basis_ms(undo->restored) ||
               lot_list_add_row(undo->ledger, &undo->included, row);
    }
    /* A correction without an import id was written to cancel a late movement, because an
     * observation already included that movement. Keep the correction if the restored observation
     * by lot (at lots_ms) includes the movement too. Reverse all other corrections. */
    bool keeps_correction = row->import_id.len == 0 && row->occurred_ms <= undo->restored->lots_ms;
    return keeps_correction || lot_list_add_row(undo->ledger, &undo->corrections, row);
}

/* Returns whether a late movement changed a lot that the restored observation may have left out
 * because the lot was blocked. The undo is then inexact: it assumes that the observation includes
 * all earlier movements, which is not true for an omitted lot. */
static bool moved_omitted_lot(const struct lot_undo *undo, struct level_lots *lots)
{
    if ((undo->restored->net_of & (NET_OF_UNSELLABLE | NET_OF_OMITTED_LOTS)) == 0) {
        return false;
    }
    for (uint32_t i = 0; i < undo->included.count; i++) {
        const struct level_lot *lot =
            level_lots_get(undo->ledger, lots, undo->included.items[i].lot);
        if (lot_was_blocked_since(undo->ledger, lots, lot, basis_ms(undo->restored))) {
            return true;
        }
    }
    return false;
}

/* Returns whether the undo restores damaged or inspection units that the import had set or removed.
 * The undo restores their number, but not their lots. */
static bool restores_marks(const struct stock_record *stock, const struct withdrawal *withdrawal)
{
    bool were_observed = false;
    for (int i = 0; i < STOCK_MARK_COUNT; i++) {
        const struct mark_state *now = &stock->observed.marks[i];
        const struct mark_state *restored = &withdrawal->observed.marks[i];
        were_observed = were_observed || now->stated_ms != restored->stated_ms ||
                        now->assumed != restored->assumed;
    }
    return were_observed && stock_unsellable(stock) + STOCK_UNSELLABLE(&withdrawal->change) != 0;
}

/* Returns the units that the undo takes out of blocked lots, but leaves on hand. */
static int64_t unblocked_units(struct ledger *ledger, struct level_lots *lots,
                               const struct withdrawal *withdrawal)
{
    struct lot_units change;
    int64_t removed = 0;
    if (!ledger_has(ledger, FEATURE_SAFE_LOTS)) {
        return 0;
    }
    for (struct reader in = reader_of(withdrawal->lot_changes); lot_units_next(&in, &change);) {
        const struct level_lot *lot = level_lots_get(ledger, lots, change.lot);
        if (lot_is_blocked(ledger, lots, lot)) {
            removed += smaller(-change.quantity, lot->balance.quantity);
        }
    }
    return larger(removed + smaller(withdrawal->change.on_hand, 0), 0);
}

void ledger_plan_lot_withdrawal(struct ledger *ledger, struct stock_slot *level,
                                struct withdrawal *withdrawal)
{
    struct level_lots *lots = ledger_load_lots(ledger, level);
    struct lot_undo undo = {.ledger = ledger, .restored = &withdrawal->oldest.before};
    uint32_t table_size = 0;
    if (ledger_visit_dated(ledger, level, withdrawal->oldest.from, add_dated_row, &undo) != NULL) {
        withdrawal->verdict = LEDGER_TIME_OUT_OF_RANGE;
        return;
    }
    bool assumes_overlap = (undo.restored->net_of & NET_OF_UNSELLABLE) != 0 &&
                           observed_assumptions_differ(undo.restored, &withdrawal->observed) &&
                           ledger_has(ledger, FEATURE_ASSUMED_OVERLAP);
    bool is_inexact =
        moved_omitted_lot(&undo, lots) || undo.changes_overlap || assumes_overlap ||
        restores_marks(&level->record, withdrawal) ||
        level->record.observed.lossy_lot_observations != undo.restored->lossy_lot_observations;
    /* Load each corrected lot into `lots`, so that the next loop visits it. */
    for (uint32_t i = 0; i < undo.corrections.count; i++) {
        (void)level_lots_get(ledger, lots, undo.corrections.items[i].lot);
    }
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        const struct lot_units *correction = lot_list_find(&undo.corrections, lot->balance.lot);
        int64_t change = correction != NULL ? -correction->quantity : 0;
        table_size += lot->balance.quantity + change > 0 || lot->balance.pinned != 0;
        withdrawal->largest_lot_change = larger_magnitude(withdrawal->largest_lot_change, change);
        /* The undo is also inexact if the lot has a deficit, either with the import or without it.
         * A deficit means that more units left the lot than it had. */
        is_inexact = is_inexact || lot->has_lost_deficit || lot->balance.quantity + change < 0 ||
                     (change > 0 && lot->balance.deficit != 0);
    }
    if (table_size > LIMIT_LEVEL_LOTS) {
        withdrawal->verdict = LEDGER_LIMIT_EXCEEDED;
    }
    withdrawal->is_incomplete = is_inexact;
    withdrawal->lot_changes = lot_list_negate(ledger, lot_list_encode(ledger, &undo.corrections));
    withdrawal->largest_lot_change =
        larger_magnitude(withdrawal->largest_lot_change, unblocked_units(ledger, lots, withdrawal));
}

void ledger_withdraw_lots(struct ledger *ledger, struct stock_slot *level,
                          const struct withdrawal *withdrawal)
{
    struct level_lots *lots = ledger_load_lots(ledger, level);
    struct lot_units change;
    if (unblocked_units(ledger, lots, withdrawal) != 0) {
        ledger_note_lots(ledger, LOT_NOTE_RELABELLED);
    }
    for (struct reader in = reader_of(withdrawal->lot_changes); lot_units_next(&in, &change);) {
        struct level_lot *lot = level_lots_get(ledger, lots, change.lot);
        /* Units that return to the lot reduce its deficit first. */
        int64_t repaid = clamp(change.quantity, 0, lot->balance.deficit);
        lot->balance.deficit -= repaid;
        if (lot->balance.unsettled_ms >= stock_basis_ms(&level->record)) {
            lot_balance_settle_marks(&lot->balance);
        }
        lot_balance_add(&lot->balance, change.quantity - repaid, ledger_now_ms(ledger));
    }
    for (struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        lot->balance.stated_ms = smaller(lot->balance.stated_ms, withdrawal->observed.lots_ms);
        lot->is_balance_changed = true;
    }
    /* The second argument is the number of units that the undo unmarks. Their lots are unknown, so
     * the marked quantity of every lot is lowered. */
    level_lots_forget_marks(lots, observed_hidden_marks(&level->record.observed) -
                                      observed_hidden_marks(&withdrawal->observed) -
                                      STOCK_UNSELLABLE(&withdrawal->change));
    ledger_save_lots(ledger, lots);
    ledger_report_lots(ledger, level->key, withdrawal->lot_changes);
}
