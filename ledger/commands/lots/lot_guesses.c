/*
 * lot_guesses.c - revises assumed lots. See lot_guesses.h.
 */
#include "commands/lots/lot_guesses.h"

#include <assert.h>

#include "base/planted.h"
#include "commands/stock/stock.h"
#include "numbers.h"

void ledger_revise_later_guesses(struct ledger *ledger, struct level_lots *lots,
                                 struct later_movements *later, int64_t observed_ms,
                                 int64_t unassigned)
{
    if (!ledger_has(ledger, FEATURE_REVISED_GUESSES) || PLANTED(COUNT_KEEPS_GUESSES)) {
        return;
    }
    assert(unassigned >= 0);
    int64_t without_lot = -later->unassigned - unassigned;
    for (struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        /* A deficit since the observation comes from named units, and stays. */
        int64_t named = lot->balance.deficit_ms >= observed_ms ? lot->balance.deficit : 0;
        int64_t missing = -lot->planned - named;
        if (missing > 0 && later_change_of(later, lot->balance.lot).is_assumed != 0) {
            without_lot += missing;
            lot->planned += missing;
        }
    }
    for (struct level_lot *lot = lots->first; lot != NULL && without_lot > 0; lot = lot->next) {
        if (lot->is_stated && !lot_is_blocked(ledger, lots, lot)) {
            /* Units that arrived after the observation may also have arrived after the sales. */
            int64_t arrived = larger(later_change_of(later, lot->balance.lot).quantity, 0);
            int64_t units = clamp(lot->planned - arrived - lot->balance.marked, 0, without_lot);
            lot->planned -= units;
            without_lot -= units;
        }
    }
}

static void change_quantity(const struct ledger *ledger, struct level_lot *lot, int64_t change,
                            struct lot_list *changes)
{
    assert(change != 0 && lot_unmarked(lot) + change >= 0);
    lot_balance_add(&lot->balance, change, ledger_now_ms(ledger));
    lot->is_balance_changed = true;
    lot_list_item(changes, lot->balance.lot)->quantity += change;
}

void ledger_assign_sales_to_receipt(struct ledger *ledger, const struct posting *posting,
                                    const struct movement_plan *plan, struct lot_list *corrections)
{
    const struct stock_record *stock = &posting->stock->record;
    int64_t repaid = stock->observed.shortfall - plan->observed.shortfall;
    if (repaid <= 0 || posting->lots.len == 0 || !plan->movement.is_late ||
        plan->effect.is_included || posting->op == HISTORY_RETURN ||
        !ledger_has(ledger, FEATURE_REVISED_GUESSES)) {
        return;
    }
    struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    struct stock_record after = *stock;
    struct later_movements later; /* empty if the history is unavailable */
    struct lot_list received;
    level_lots_set_totals(lots, ledger_now_ms(ledger), &after);
    lot_list_decode(&received, posting->lots);
    (void)ledger_sum_later_movements(ledger, posting->stock, plan->movement.time_ms,
                                     (struct row_link){0}, &later);
    int64_t excess = after.in_lots - stock->in_lots - (plan->after.on_hand - stock->on_hand);
    int64_t without_lot = smaller(smaller(repaid, excess), -later.unassigned);
    for (struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        const struct lot_units *item = lot_list_find(&received, lot->balance.lot);
        int64_t units =
            item != NULL ? smaller(without_lot, smaller(item->quantity, lot_unmarked(lot))) : 0;
        if (units > 0 && !lot_is_blocked(ledger, lots, lot)) {
            change_quantity(ledger, lot, -units, corrections);
            lot_list_item(corrections, lot->balance.lot)->is_assumed = 1;
            without_lot -= units;
        }
    }
}

/* Returns how many units the source can move from the lot that left to the one that stayed. */
static int64_t correctable_units(const struct ledger *ledger, const struct level_lots *lots,
                                 const struct level_lot *left, const struct level_lot *stayed)
{
    const struct stock_record *stock = &lots->level->record;
    int64_t now_ms = ledger_now_ms(ledger);
    uint32_t others = 0;
    if (lot_state_at(&left->record, stock, now_ms) > lot_state_at(&stayed->record, stock, now_ms) ||
        stayed->balance.deficit != 0) {
        return 0;
    }
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        others += lot != stayed && (lot->balance.quantity != 0 || lot->balance.pinned != 0);
    }
    return others < LIMIT_LEVEL_LOTS ? lot_unmarked(left) : 0;
}

bool ledger_correct_shipped_lots(struct ledger *ledger, const struct posting *arrival,
                                 struct units_away away, struct lot_list *assumed,
                                 struct lot_list *scanned)
{
    if (!ledger_has(ledger, FEATURE_REVISED_GUESSES) || arrival->op != HISTORY_TRANSFER_IN) {
        return false;
    }
    struct stock_slot *source = ledger_load_stock(ledger, away.source);
    if (source->record.observed.lots_ms >= away.since_ms) {
        return false;
    }
    struct level_lots *lots = ledger_load_lots(ledger, source);
    struct lot_list changes;
    bool is_complete = true;
    lot_list_clear(&changes);
    for (struct lot_units *guess = assumed->items; guess < assumed->items + assumed->count;
         guess++) {
        struct level_lot *stayed = level_lots_get(ledger, lots, guess->lot);
        for (struct lot_units *scan = scanned->items;
             scan < scanned->items + scanned->count && guess->quantity > 0; scan++) {
            struct level_lot *left = level_lots_get(ledger, lots, scan->lot);
            int64_t units = smaller(smaller(guess->quantity, scan->quantity),
                                    correctable_units(ledger, lots, left, stayed));
            if (units > 0) {
                change_quantity(ledger, stayed, units, &changes);
                change_quantity(ledger, left, -units, &changes);
                guess->quantity -= units;
                scan->quantity -= units;
            }
        }
        is_complete = is_complete && guess->quantity == 0;
    }
    assert(!changes.has_overflowed); /* each lot is in the table before or after */
    if (changes.count != 0) {
        /* The row amends the shipment, and has its time. Earlier counts that are posted later would
         * ignore a CORRECTION, and an undo would reverse it. */
        ledger_apply_posting(ledger, &(struct posting){.stock = source,
                                                       .op = HISTORY_TRANSFER_OUT,
                                                       .lots = lot_list_encode(ledger, &changes),
                                                       .document = arrival->document,
                                                       .command = arrival->command,
                                                       .occurred_ms = smaller(
                                                           away.since_ms, ledger_now_ms(ledger))});
    }
    return is_complete;
}
