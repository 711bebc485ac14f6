/*
 * lot_arrivals.c - chooses the lots of units that are received or returned.
 *
 * An order or transfer line records the lots of the units that it shipped. Those units "arrive"
 * when the order is returned or the transfer is received. Other terms:
 * - Named lot: a lot that the client specified.
 * - Assumed lot: a lot that the ledger chose, because the client named none.
 * - Blocked lot: a lot that is recalled, expired or past its minimum shelf life.
 * - Unassigned units: units without a lot.
 *
 * Arriving units go first to the lots that the command names. The rest go to the lots that were
 * shipped. If only some of the shipped units arrive, the ledger assumes blocked lots first, then
 * the lots that expire first, and unassigned units last.
 */
#include "commands/guard.h"
#include "commands/lots/lot_guesses.h"
#include "commands/lots/lot_movements.h"
#include "commands/lots/lot_spelling.h"
#include "commands/lots/lot_unblocking.h"
#include "commands/stock/limits.h"
#include "numbers.h"

struct receiving {
    struct ledger *ledger;
    struct level_lots *lots; /* of the destination */
    struct lot_list arriving;
    struct lot_list line;     /* the lots that the order or transfer line shipped */
    struct lot_list kept;     /* units that keep their recorded lot, although another was named */
    struct lot_list replaced; /* units that were assumed to leave, and arrive in a named lot */
    bool is_ambiguous;        /* only some units arrive, and their lot is uncertain */
};

/* Records in the line that up to `units` shipped units of `lot` have arrived. Returns the number
 * recorded, which is limited to the units that had not arrived yet. */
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

/* Records up to `units` shipped units as arrived, adds them to `list`, and returns their number.
 * Uses only blocked lots if `blocked` is true, and only unblocked lots otherwise. */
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

/* Like take_shipped, but takes only units whose lot was assumed when they were shipped. If
 * keeps_lot is set, they arrive in that assumed lot, and otherwise in the lot that the command
 * names. */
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
            lot_list_item(&receiving->replaced, shipped->lot)->quantity += taken;
        }
    }
    return total;
}

/* Returns how many of the line's units have already arrived in an assumed lot, or in a lot that
 * this command names. Those earlier arrivals may have been booked to the wrong lot. match_named
 * therefore tolerates a mismatch of this many units. */
static int64_t possibly_misassigned_units(struct receiving *receiving)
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

/* Units that are reported in a blocked lot always arrive in it, whichever lot has left. */
static bool keeps_its_name(const struct receiving *receiving, struct bytes lot)
{
    struct ledger *ledger = receiving->ledger;
    return ledger_has(ledger, FEATURE_SAFE_LOTS) &&
           lot_is_blocked(ledger, receiving->lots, level_lots_get(ledger, receiving->lots, lot));
}

/* Moves units from the named lots to those in `kept`. `unmatched` has the part of each named lot
 * that matches no shipped units of the same lot. The moved units are taken from it. */
static void move_to_kept_lots(struct receiving *receiving, struct lot_list *unmatched)
{
    int64_t unmoved = 0;
    for (uint32_t i = 0; i < receiving->kept.count; i++) {
        unmoved += receiving->kept.items[i].quantity;
    }
    for (uint32_t i = 0; i < unmatched->count; i++) {
        struct lot_units *item = &unmatched->items[i];
        int64_t moved = keeps_its_name(receiving, item->lot) ? 0 : smaller(unmoved, item->quantity);
        receiving->arriving.items[i].quantity -= moved;
        item->quantity -= moved;
        unmoved -= moved;
    }
    for (uint32_t i = 0; i < receiving->kept.count; i++) {
        const struct lot_units *kept = &receiving->kept.items[i];
        int64_t units = kept->quantity - unmoved;
        unmoved = larger(-units, 0);
        if (units > 0) {
            struct lot_units *item = lot_list_item(&receiving->arriving, kept->lot);
            item->quantity += units;
            item->is_assumed = 1;
        }
        ledger_note_lots(receiving->ledger,
                         units == kept->quantity ? LOT_NOTE_KEPT : LOT_NOTE_REPLACED);
    }
}

/* Matches the lots that the command names with the units that were shipped. Named units are matched
 * in this order:
 * - with shipped units of the same lot
 * - with the `unassigned` units, which were shipped without a lot
 * - with shipped units whose lot the ledger assumed
 *
 * A lot that the client named at shipping is replaced only by a blocked one. Returns the number of
 * units that move from a blocked lot to a named one. The caller counts them against a limit,
 * because they become sellable. */
static int64_t match_named(struct receiving *receiving, const struct posting *posting,
                           struct units_away away, int64_t unassigned)
{
    struct lot_list unmatched;
    lot_list_clear(&unmatched);
    int64_t tolerated = possibly_misassigned_units(receiving);
    /* The named units that have no match yet. The first `unassigned` of them are matched with the
     * units that were shipped without a lot. */
    int64_t still_unmatched = -unassigned;
    for (uint32_t i = 0; i < receiving->arriving.count; i++) {
        const struct lot_units *item = &receiving->arriving.items[i];
        int64_t units = item->quantity - count_as_arrived(receiving, item->lot, item->quantity);
        lot_list_item(&unmatched, item->lot)->quantity = units;
        still_unmatched += units;
        tolerated += keeps_its_name(receiving, item->lot) ? units : 0;
    }
    /* If the ledger assumed the wrong lot at shipping, it reduced the wrong lot at the source.
     * Returning the units to that same lot cancels the error. This no longer holds if a count or a
     * SetStock has stated the source's lots since then, because that has already fixed the
     * error. */
    bool cancels_guess = posting->returns_to_source &&
                         posting->stock->record.observed.lots_ms < larger(away.since_ms, 1);
    bool keeps_blocked = cancels_guess || posting->op == HISTORY_RETURN;
    still_unmatched -= take_assumed(receiving, false, still_unmatched, cancels_guess);
    int64_t blocked = take_assumed(receiving, true, still_unmatched, keeps_blocked);
    still_unmatched -= blocked;
    if (still_unmatched > tolerated) {
        ledger_refuse(receiving->ledger, refusal_of(away.source, LEDGER_LOT_CONFLICT),
                      "other lots of " STOCK_KEY_FORMAT
                      " were reported when the units left; name those or none, and if they were "
                      "wrong, count by lot afterwards",
                      STOCK_KEY_ARGUMENTS(away.source));
    }
    still_unmatched -= take_shipped(receiving, true, still_unmatched, &receiving->kept);
    (void)take_shipped(receiving, false, still_unmatched, &receiving->kept);
    move_to_kept_lots(receiving, &unmatched);
    if (receiving->replaced.count != 0 &&
        !ledger_correct_shipped_lots(receiving->ledger, posting, away, &receiving->replaced,
                                     &unmatched)) {
        ledger_note_lots(receiving->ledger, LOT_NOTE_REPLACED);
    }
    return keeps_blocked ? 0 : blocked;
}

/* Returns how many blocked units this arrival could exchange for sellable ones.
 *
 * Some of a line's units may have been shipped without lowering the source's quantity
 * (away.off_the_books). The line does not record which lots those units had. A command can choose
 * which units are restocked, by naming lots, by backdating, or with `discard`. It could thus
 * restock off-the-books units in place of blocked ones. */
static int64_t exchangeable_units(const struct receiving *receiving, const struct posting *posting,
                                  struct units_away away, int64_t blocked)
{
    bool selects_units = receiving->arriving.count != 0 || posting->command->discard ||
                         ledger_is_backdated(receiving->ledger, posting->command);
    if (!selects_units || posting->command->kind == LEDGER_TRANSFER) {
        return 0;
    }
    int64_t units = smaller(smaller(blocked, away.units - blocked),
                            smaller(away.off_the_books, away.units - away.off_the_books));
    return smaller(units, posting->change.on_hand);
}

/* Carries the shipped lots over to the arriving units. `unnamed` is the number of arriving units
 * for which the command names no lot. Returns how many of them still have no lot. */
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

/* The two cancellations have no way to name lots, and discarded units enter none. */
static bool must_identify_lots(const struct ledger_command *command)
{
    return command->kind != LEDGER_CANCEL && command->kind != LEDGER_CANCEL_TRANSFER &&
           !command->discard;
}

/* A forced departure is recorded under any name, so check that name when its units arrive. */
static void check_provisional_lots(struct receiving *receiving, struct stock_key level)
{
    for (const struct level_lot *lot = receiving->lots->first; lot != nullptr; lot = lot->next) {
        if (lot->record.is_provisional == 0) {
            continue;
        }
        const struct lot_units *item = lot_list_find(&receiving->arriving, lot->balance.lot);
        if (item != nullptr && item->quantity > 0) {
            ledger_check_recalled_spelling(receiving->ledger, level, lot);
        }
    }
}

void ledger_choose_arriving_lots(struct ledger *ledger, struct posting *posting,
                                 struct units_away away)
{
    const struct stock_key source = away.source;
    const struct ledger_command *command = posting->command;
    int64_t unassigned = posting->change.on_hand;
    int64_t unnamed = unassigned;
    bool carries_lots = posting->line_lots != NULL && posting->line_lots->len != 0;
    /* A Transfer ships and receives in one command. Its named lots have already been used to choose
     * the shipped units. */
    bool names_lots = command->kind != LEDGER_TRANSFER && ledger_names_lots(ledger, source);
    if (carries_lots || names_lots) {
        struct receiving receiving; /* too large to be zeroed for every line */
        receiving.ledger = ledger;
        receiving.lots = ledger_load_lots(ledger, posting->stock);
        lot_list_clear(&receiving.arriving);
        lot_list_clear(&receiving.kept);
        lot_list_clear(&receiving.replaced);
        if (names_lots) {
            unassigned = ledger_take_named_lots(ledger, command, receiving.lots, source, unassigned,
                                                &receiving.arriving);
        }
        unnamed = unassigned;
        if (carries_lots) {
            const struct bytes line_before = *posting->line_lots;
            unassigned = carry_lots(&receiving, posting, away, unassigned);
            ledger_check_warehouse_change(ledger, posting, source, &receiving.arriving,
                                          line_before);
        }
        for (uint32_t i = 0; i < receiving.arriving.count; i++) {
            struct lot_units *item = &receiving.arriving.items[i];
            /* Units are "marked" if they arrive as damaged or for inspection. */
            item->marked = quantities_have_marks(posting->change) ? item->quantity : 0;
        }
        ledger_check_lot_list(ledger, source, &receiving.arriving);
        if (must_identify_lots(command)) {
            check_provisional_lots(&receiving, posting->stock->key);
        }
        posting->lots = lot_list_encode(ledger, &receiving.arriving);
    }
    if (away.has_unlisted_lots && unnamed > 0 && !command->discard &&
        !quantities_have_marks(posting->change)) {
        ledger_refuse(ledger, refusal_of(source, LEDGER_LOT_REQUIRED),
                      "the order had too many lots to store those of " STOCK_KEY_FORMAT
                      "; return the units with their lots, or for inspection",
                      STOCK_KEY_ARGUMENTS(source));
    }
    bool is_receipt = posting->op == HISTORY_ADJUST || posting->op == HISTORY_TRANSFER_IN;
    bool may_be_blocked =
        posting->stock->record.blocked != 0 || (is_receipt && posting->stock->record.has_lots != 0);
    if (unassigned > 0 && may_be_blocked && !command->discard &&
        ledger_has(ledger, FEATURE_SAFE_LOTS)) {
        ledger_note_lots(ledger, LOT_NOTE_UNASSIGNED);
    }
    if (unassigned > 0 && must_identify_lots(command)) {
        ledger_check_lots_optional(ledger, command, posting->stock);
    }
}
