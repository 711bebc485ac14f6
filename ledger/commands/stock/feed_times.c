/* feed_times.c - see feed_times.h. */
#include "commands/stock/feed_times.h"

#include "commands/stock/withdrawal.h"

static bool changed_nothing(const struct imported_level *imported)
{
    return (imported->flags & (IMPORTED_STOCK | IMPORTED_CHANGE)) == IMPORTED_STOCK;
}

static void save_flags(struct ledger *ledger, int64_t tag, const struct stock_slot *level,
                       struct imported_level_slot *slot, int64_t flags)
{
    if (flags != slot->record.flags) {
        slot->record.flags = flags;
        ledger_save_imported(ledger, tag, level, slot);
    }
}

void ledger_note_next_observation(struct ledger *ledger, const struct stock_slot *level,
                                  const struct observation *observation)
{
    const struct stock_observed *observed = &level->record.observed;
    bool confirms = observation->time_ms == stock_basis_ms(&level->record);
    /* A correction names its predecessor. So does a late movement that revises an unchanged feed
     * row, which clears basis_ms. */
    bool is_named = observation_changes(observation) || observed->basis_ms == 0;
    if (!ledger_has(ledger, FEATURE_REPORT_TIMES) || observed->import == 0 ||
        observed->import == observation->import || !(confirms || is_named)) {
        return;
    }
    struct imported_level_slot slot = ledger_load_imported(ledger, observed->import, level);
    if ((slot.record.flags & IMPORTED_STOCK) != 0) {
        save_flags(ledger, observed->import, level, &slot,
                   slot.record.flags | (confirms ? IMPORTED_CONFIRMED : 0) |
                       (is_named && changed_nothing(&slot.record) ? IMPORTED_NAMED : 0));
    }
}

void ledger_note_undo_row(struct ledger *ledger, int64_t tag, const struct stock_slot *level)
{
    int64_t named = level->record.observed.import;
    if (!ledger_has(ledger, FEATURE_REPORT_TIMES) || named == 0 || named == tag) {
        return;
    }
    struct imported_level_slot slot = ledger_load_imported(ledger, named, level);
    if (changed_nothing(&slot.record)) {
        save_flags(ledger, named, level, &slot, slot.record.flags | IMPORTED_NAMED);
    }
}

int64_t ledger_release_feed_time(struct ledger *ledger, int64_t tag, const struct stock_slot *level,
                                 const struct imported_level *imported)
{
    int64_t time_ms = imported_feed_ms(imported);
    if (!ledger_has(ledger, FEATURE_REPORT_TIMES) || time_ms == 0 ||
        (imported->flags & IMPORTED_CONFIRMED) != 0) {
        return 0;
    }
    /* Go back through the undone imports with the same time. */
    struct imported_level_slot slot = {.record = *imported};
    int64_t named = imported->flags & IMPORTED_NAMED;
    for (int depth = 0; imported_repeats_time(&slot.record); depth++) {
        int64_t earlier = slot.record.before.import;
        struct import_slot import;
        if (earlier == 0 || earlier == tag || depth == MAX_UNDO_CHAIN) {
            return 0;
        }
        slot = ledger_load_imported(ledger, earlier, level);
        if ((slot.record.flags & IMPORTED_STOCK) == 0 ||
            imported_feed_ms(&slot.record) != time_ms) {
            return 0;
        }
        ledger_load_import(ledger, earlier, &import);
        if (!import.record.is_undone) { /* it is now the last observation with this time */
            save_flags(ledger, earlier, level, &slot,
                       (slot.record.flags & ~IMPORTED_CONFIRMED) | named);
            return 0;
        }
        named |= slot.record.flags & IMPORTED_NAMED;
    }
    return named != 0 ? time_ms : 0;
}
