/*
 * lot_arrivals.c - chooses the lots of units that are received or returned.
 *
 * The lots that the command names come first. The other units belong to the lots that left with
 * the order or transfer. If only a part of them arrives, the ledger assumes blocked lots first,
 * then the lots that expire first, and unassigned units last.
 */
#include "commands/guard.h"
#include "commands/lots/lot_movements.h"
#include "commands/stock/limits.h"
#include "numbers.h"

struct receiving {
    struct ledger *ledger;
    struct level_lots *lots; /* of the destination */
    struct lot_list arriving;
    struct lot_list line; /* the lots that left with the order or transfer line */
    struct lot_list kept; /* units that keep their recorded lot, although another was named */
    bool is_ambiguous;    /* only some units arrive, and their lot is uncertain */
};

/* Counts up to `units` as arrived in the line's item, and returns their number. */
static int64_t count_as_arrived(struct receiving *receiving, struct bytes lot, int64_t units)
{
    struct lot_units *shipped = lot_list_find(&receiving->line, lot);
    if (shipped == NULL) {
        return 0;
    }
    units = smaller(units, shipped->quantity - shipped->arrived);
    shipped->arrived += units;
    shipped->reported = larger(shipped->reported - units, 0);
    return units;
}

/* Counts up to `units` as arrived in the line's blocked lots or in its other lots, and returns
 * their number. They are added to `list`. */
static int64_t take_shipped(struct receiving *receiving, bool blocked, int64_t units,
                            struct lot_list *list)
{
    int64_t total = 0;
    for (struct level_lot *lot = receiving->lots->first; lot != NULL && total < units;
         lot = lot->next) {
        if (lot_is_blocked(receiving->ledger, receiving->lots, lot) != blocked) {
            continue;
        }
        int64_t taken = count_as_arrived(receiving, lot->balance.lot, units - total);
        total += taken;
        if (taken != 0) {
            struct lot_units *item = lot_list_item(list, lot->balance.lot);
            item->quantity += taken;
            item->is_assumed |= receiving->is_ambiguous ||
                                lot_list_item(&receiving->line, item->lot)->is_assumed != 0;
        }
    }
    return total;
}

/* Like take_shipped, but takes only units whose lot was assumed when they left. If keeps_lot is
 * set, they arrive in that assumed lot, and otherwise in the lot that the command names. */
static int64_t take_assumed(struct receiving *receiving, bool blocked, int64_t units,
                            bool keeps_lot)
{
    int64_t total = 0;
    for (const struct level_lot *lot = receiving->lots->first; lot != NULL && total < units;
         lot = lot->next) {
        struct lot_units *shipped = lot_list_find(&receiving->line, lot->balance.lot);
        if (shipped == NULL || lot_is_blocked(receiving->ledger, receiving->lots, lot) != blocked) {
            continue;
        }
        int64_t taken = smaller(units - total,
                                shipped->quantity - shipped->arrived - lot_reported_away(shipped));
        shipped->arrived += taken;
        total += taken;
        if (taken != 0 && keeps_lot) {
            lot_list_item(&receiving->kept, shipped->lot)->quantity += taken;
        } else if (taken != 0) {
            ledger_note_lots(receiving->ledger, LOT_NOTE_REPLACED);
        }
    }
    return total;
}

/* Returns the units that earlier arrivals may have taken from the named lots by a wrong guess. */
static int64_t taken_earlier(struct receiving *receiving)
{
    int64_t units = 0;
    for (uint32_t i = 0; i < receiving->line.count; i++) {
        const struct lot_units *shipped = &receiving->line.items[i];
        if (shipped->is_assumed != 0 || lot_list_find(&receiving->arriving, shipped->lot) != NULL) {
            units += shipped->arrived;
        }
    }
    return units;
}

/* Adds the units in `kept` to `arriving`, and removes as many from the named lots. unmatched[i] is
 * the most that named lot i can lose: its units that did not leave under that name. */
static void move_to_kept_lots(struct receiving *receiving, const int64_t *unmatched,
                              uint32_t named_count)
{
    int64_t units = 0;
    for (uint32_t i = 0; i < receiving->kept.count; i++) {
        const struct lot_units *kept = &receiving->kept.items[i];
        struct lot_units *item = lot_list_item(&receiving->arriving, kept->lot);
        item->quantity += kept->quantity;
        item->is_assumed = 1;
        units += kept->quantity;
        ledger_note_lots(receiving->ledger, LOT_NOTE_KEPT);
    }
    for (uint32_t i = 0; i < named_count; i++) {
        int64_t moved = smaller(units, unmatched[i]);
        receiving->arriving.items[i].quantity -= moved;
        units -= moved;
    }
}

/* Matches the named lots with those that left. If a named lot did not leave, it is matched first
 * with units that left without a lot, and then with units whose lot the ledger assumed. It never
 * replaces a lot that the client named at departure. Returns the number of units that move from a
 * blocked lot to a named one, because those become sellable. */
static int64_t match_named(struct receiving *receiving, const struct posting *posting,
                           struct units_away away, int64_t unassigned)
{
    int64_t unmatched[LIMIT_LISTED_LOTS];
    uint32_t named_count = receiving->arriving.count;
    int64_t excused = taken_earlier(receiving);
    int64_t left = -unassigned;
    for (uint32_t i = 0; i < named_count; i++) {
        const struct lot_units *item = &receiving->arriving.items[i];
        unmatched[i] = item->quantity - count_as_arrived(receiving, item->lot, item->quantity);
        left += unmatched[i];
    }
    /* If the wrong lot was assumed at departure, returning the units to that lot cancels the error,
     * unless an observation by lot has already corrected the source. */
    bool cancels_guess = posting->returns_to_source &&
                         posting->stock->record.observed.lots_ms < larger(away.since_ms, 1);
    bool keeps_blocked = cancels_guess || posting->op == HISTORY_RETURN;
    left -= take_assumed(receiving, false, left, cancels_guess);
    int64_t blocked = take_assumed(receiving, true, left, keeps_blocked);
    left -= blocked;
    if (left > excused) {
        ledger_refuse(receiving->ledger, refusal_of(away.source, LEDGER_LOT_CONFLICT),
                      "other lots of " STOCK_KEY_FORMAT
                      " were reported when the units left; name those or none, and if they were "
                      "wrong, count by lot afterwards",
                      STOCK_KEY_ARGUMENTS(away.source));
    }
    left -= take_shipped(receiving, true, left, &receiving->kept);
    (void)take_shipped(receiving, false, left, &receiving->kept);
    move_to_kept_lots(receiving, unmatched, named_count);
    return keeps_blocked ? 0 : blocked;
}

/* Returns how many blocked units this arrival could exchange for sellable ones. Some units of a
 * line may have left without lowering the source's quantity (off_the_books), and the line does not
 * record their lots. A command that selects units by lot, time or `discard` could restock those in
 * place of blocked ones. */
static int64_t exchangeable_units(const struct receiving *receiving, const struct posting *posting,
                                  struct units_away away, int64_t blocked)
{
    bool chooses = receiving->arriving.count != 0 || posting->command->discard ||
                   ledger_is_backdated(receiving->ledger, posting->command);
    if (!chooses || posting->command->kind == LEDGER_TRANSFER) {
        return 0;
    }
    int64_t units = smaller(smaller(blocked, away.units - blocked),
                            smaller(away.off_the_books, away.units - away.off_the_books));
    return smaller(units, posting->change.on_hand);
}

/* Gives the `unnamed` units the lots that left, and returns the units that stay unassigned. */
static int64_t carry_lots(struct receiving *receiving, const struct posting *posting,
                          struct units_away away, int64_t unnamed)
{
    int64_t unassigned = away.units;
    int64_t blocked = 0;
    bool is_one_lot = false;
    lot_list_decode(&receiving->line, *posting->line_lots);
    for (uint32_t i = 0; i < receiving->line.count; i++) {
        const struct lot_units *shipped = &receiving->line.items[i];
        const struct level_lot *lot =
            level_lots_get(receiving->ledger, receiving->lots, shipped->lot);
        int64_t units = shipped->quantity - shipped->arrived;
        unassigned -= units;
        blocked += lot_is_blocked(receiving->ledger, receiving->lots, lot) ? units : 0;
        is_one_lot = is_one_lot || units == away.units;
    }
    receiving->is_ambiguous = !is_one_lot && posting->change.on_hand < away.units;
    int64_t relabelled = match_named(receiving, posting, away, unassigned);
    limits_count_unmatched(receiving->ledger, posting->command, posting->stock,
                           larger(posting->command->discard ? 0 : relabelled,
                                  exchangeable_units(receiving, posting, away, blocked)));
    unnamed -= take_shipped(receiving, true, unnamed, &receiving->arriving);
    unnamed -= take_shipped(receiving, false, unnamed, &receiving->arriving);
    *posting->line_lots = lot_list_encode(receiving->ledger, &receiving->line);
    return unnamed;
}

void ledger_choose_arriving_lots(struct ledger *ledger, struct posting *posting,
                                 struct units_away away)
{
    const struct stock_key source = away.source;
    const struct ledger_command *command = posting->command;
    int64_t unassigned = posting->change.on_hand;
    bool carries_lots = posting->line_lots != NULL && posting->line_lots->len != 0;
    /* The lots that a Transfer names were used for its departure. */
    bool names_lots = command->kind != LEDGER_TRANSFER && ledger_names_lots(ledger, source);
    if (carries_lots || names_lots) {
        struct receiving receiving; /* too large to be zeroed for every line */
        receiving.ledger = ledger;
        receiving.lots = ledger_load_lots(ledger, posting->stock);
        lot_list_clear(&receiving.arriving);
        lot_list_clear(&receiving.kept);
        if (names_lots) {
            unassigned = ledger_take_named_lots(ledger, command, receiving.lots, source, unassigned,
                                                &receiving.arriving);
        }
        if (carries_lots) {
            unassigned = carry_lots(&receiving, posting, away, unassigned);
        }
        for (uint32_t i = 0; i < receiving.arriving.count; i++) {
            struct lot_units *item = &receiving.arriving.items[i];
            item->marked = quantities_have_marks(posting->change) ? item->quantity : 0;
        }
        ledger_check_lot_list(ledger, source, &receiving.arriving);
        posting->lots = lot_list_encode(ledger, &receiving.arriving);
    }
    /* The two cancellations have no way to name lots. */
    bool is_cancellation =
        command->kind == LEDGER_CANCEL || command->kind == LEDGER_CANCEL_TRANSFER;
    if (unassigned > 0 && !is_cancellation && !command->discard) {
        ledger_check_lots_optional(ledger, command, posting->stock);
    }
}
