/* legacy_unusual.c - the rule for UNUSUAL rows in ledger version 5. */
#include <stdlib.h>

#include "commands/stock/unusual.h"

/* Returns whether the posting is an adjustment, which creates or destroys units instead of selling
 * or moving them. A CORRECTION is an adjustment only if it undoes an import. Other corrections
 * merely compensate for a movement, such as one that was booked late. */
static bool is_adjustment(const struct posting *posting)
{
    switch (posting->op) {
    case HISTORY_SET:
    case HISTORY_COUNT:
    case HISTORY_ADJUST:
    case HISTORY_WRITE_OFF:
        return true;
    case HISTORY_CORRECTION:
        return posting->command != NULL && posting->command->kind == LEDGER_UNDO_IMPORT;
    default:
        return false;
    }
}

void legacy_note_unusual(const struct ledger *ledger, const struct posting *posting,
                         const struct history_record *row, bool is_new)
{
    if (!is_new && is_adjustment(posting) &&
        exceeds_unusual_thresholds(ledger, llabs(posting->change.on_hand), row->on_hand_before)) {
        posting->stock->unusual_change = posting->change.on_hand;
    }
}
