/* unusual.c - see unusual.h. */
#include "commands/stock/unusual.h"

#include <assert.h>
#include <stdlib.h>

#include "commands/stock/imports.h"

static int64_t sellable_change(const struct history_record *row)
{
    const struct stock_quantities before = history_before(row);
    const struct stock_quantities after = history_after(row);
    return larger(STOCK_SELLABLE(&after) - row->blocked_after, 0) -
           larger(STOCK_SELLABLE(&before) - row->blocked_before, 0);
}

static void note_import_row(struct ledger *ledger, struct stock_slot *slot,
                            const struct history_record *row)
{
    int64_t loss = -sellable_change(row);
    if (loss <= 0) {
        return;
    }
    struct import_slot import;
    ledger_load_import(ledger, import_tag(row->import_id), &import);
    struct import_losses *losses = &import.record.losses;
    if (!import.found || losses->is_reported) {
        return;
    }
    losses->units = smaller(losses->units + loss, LIMIT_QUANTITY);
    losses->on_hand = smaller(losses->on_hand + row->on_hand_before, LIMIT_QUANTITY);
    losses->is_reported = exceeds_unusual_thresholds(ledger, losses->units, losses->on_hand);
    ledger_save_import(ledger, &import);
    if (losses->is_reported) {
        slot->unusual_change = -losses->units;
    }
}

static bool may_lose_units(const struct ledger_command *command)
{
    return command != NULL && (command->kind == LEDGER_MARK_STOCK ||
                               (command->kind == LEDGER_ADJUST_STOCK && command->quantity < 0));
}

/* Judges a movement together with its corrections. A loss that is reported after a count has found
 * it therefore raises no second alert. */
static void note_movement_row(const struct ledger *ledger, const struct posting *posting,
                              const struct history_record *row)
{
    struct stock_slot *slot = posting->stock;
    slot->unjudged.sellable += sellable_change(row);
    slot->unjudged.on_hand += posting->change.on_hand;
    if (posting->more_follows) {
        return;
    }
    if (exceeds_unusual_thresholds(ledger, -slot->unjudged.sellable,
                                   row->on_hand_after - slot->unjudged.on_hand)) {
        slot->unusual_change = slot->unjudged.sellable;
    }
    slot->unjudged = (struct unjudged_change){0};
}

void ledger_note_unusual(struct ledger *ledger, const struct posting *posting,
                         const struct history_record *row, bool is_new)
{
    assert(ledger->state.settings.unusual_units != 0 && row->op == posting->op);
    if (!ledger_has(ledger, FEATURE_UNUSUAL_LOSSES)) {
        legacy_note_unusual(ledger, posting, row, is_new);
        return;
    }
    bool is_observation = row->op == HISTORY_SET || row->op == HISTORY_COUNT;
    bool is_undo = posting->command != NULL && posting->command->kind == LEDGER_UNDO_IMPORT;
    if (is_observation && row->import_id.len != 0) {
        note_import_row(ledger, posting->stock, row);
    } else if (is_observation || is_undo || row->op == HISTORY_LOT) {
        int64_t change = sellable_change(row);
        if (exceeds_unusual_thresholds(ledger, is_observation && !is_new ? llabs(change) : -change,
                                       row->on_hand_before)) {
            posting->stock->unusual_change = change;
        }
    } else if (may_lose_units(posting->command)) {
        note_movement_row(ledger, posting, row);
    }
}
