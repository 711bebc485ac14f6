/*
 * lot_departures.c - chooses the lots of units that leave a stock level (a departure) or change
 * their condition.
 *
 * The lots that the command names come first. For the other units, the ledger guesses ("assumes")
 * the lots, by trying each lot_source in turn. Within a source, the lot that expires first is taken
 * first.
 *
 * Terms:
 * - Marked units are damaged or in inspection.
 * - Pinned units are held for an order in one particular lot.
 * - Unassigned units belong to no lot.
 * - A blocked lot must not be shipped, for example because it was recalled.
 * - An observation is a report of the quantity on hand: a SetStock or a stocktake.
 * - A late movement is booked after an observation, but happened before it. The observation
 *   "includes" the movement if the reported quantity already reflects it.
 */
#include "base/phrases.h"
#include "base/planted.h"
#include "commands/guard.h"
#include "commands/lots/lot_movements.h"
#include "commands/lots/lot_past.h"
#include "commands/stock/past.h"
#include "numbers.h"

enum lot_source {
    /* These two sources apply only if marked units are taken. They are the lots known to have
     * marked units. Blocked lots come first, so that a wrong guess does not make blocked units
     * sellable. */
    MARKED_AND_BLOCKED,
    MARKED,
    /* The units that this order line has pinned. */
    OWN_PINS,
    /* Unassigned units are taken at this point, because that guess leaves every recall intact. */
    SELLABLE_AT_DEPARTURE, /* unpinned lots that were present and not blocked when the units left */
    /* The sources below are a last resort. */
    UNPINNED,
    NOT_BLOCKED,
    ANY_LOT,
};

struct picking {
    struct ledger *ledger;
    const struct posting *posting;
    struct level_lots *lots;
    struct movement_plan plan;
    bool takes_marked;
    int64_t left;             /* units that have no lot yet */
    struct lot_list picked;   /* with positive quantities */
    struct lot_list line;     /* the lots of the order or transfer line */
    struct lot_list observed; /* the differences that observations found after the movement */
    int64_t previous_ms;      /* the last observation that changed lots before the movement */
};

static int64_t quantity_in(struct lot_list *list, const struct level_lot *lot)
{
    const struct lot_units *item = lot_list_find(list, lot->balance.lot);
    return item != NULL ? item->quantity : 0;
}

static int64_t own_pins(struct picking *picking, const struct level_lot *lot)
{
    const struct lot_units *item = lot_list_find(&picking->line, lot->balance.lot);
    return item != NULL ? item->pinned : 0;
}

/* A history visitor that computes picking->previous_ms. */
static bool find_previous_observation(void *context, const struct history_record *row)
{
    struct picking *picking = context;
    if ((row->op == HISTORY_SET || row->op == HISTORY_COUNT) && row->lots.len != 0 &&
        row->occurred_ms < picking->plan.movement.time_ms) {
        picking->previous_ms = larger(picking->previous_ms, row->occurred_ms);
    }
    return true;
}

/* A history visitor that adds the lot changes of a correction row to picking->observed. If another
 * late movement has already explained some missing units, a further correction offset that
 * movement. Such corrections are added too, so that two movements cannot claim the same units. */
static bool add_correction(void *context, const struct history_record *row)
{
    struct picking *picking = context;
    return !history_op_is_correction(row->op) || row->occurred_ms <= picking->previous_ms ||
           lot_list_add_row(picking->ledger, &picking->observed, row);
}

/* Fills picking->observed, to guess the lots of a late departure. An observation that listed its
 * lots has already found the departed units missing. The lots that were short in that observation
 * are therefore the best guess. If the history does not show those lots, the units stay unassigned.
 */
static void load_observed_differences(struct picking *picking)
{
    struct ledger *ledger = picking->ledger;
    const struct stock_slot *level = picking->lots->level;
    struct booked_stock booked;
    picking->previous_ms = 0;
    if (ledger_booked_at(ledger, level, picking->plan.movement.time_ms - 1, (struct row_link){0},
                         &booked) != NULL ||
        booked.next_row.index == 0 ||
        ledger_visit_dated(ledger, level, booked.next_row, find_previous_observation, picking) !=
            NULL ||
        ledger_visit_dated(ledger, level, booked.next_row, add_correction, picking) != NULL) {
        lot_list_clear(&picking->observed);
    }
    for (uint32_t i = 0; i < picking->observed.count; i++) {
        (void)level_lots_get(ledger, picking->lots, picking->observed.items[i].lot);
    }
}

/* Returns how many units of the lot qualify for `source`, including units already picked. */
static int64_t units_in_source(struct picking *picking, const struct level_lot *lot,
                               enum lot_source source)
{
    int64_t time_ms = picking->plan.movement.time_ms;
    int64_t unpinned = lot_unmarked(lot) - lot->balance.pinned + own_pins(picking, lot);
    bool is_blocked = lot_is_blocked(picking->ledger, picking->lots, lot);
    switch (source) {
    case MARKED_AND_BLOCKED:
        return is_blocked ? lot->balance.marked : 0;
    case MARKED:
        return lot->balance.marked;
    case OWN_PINS:
        return own_pins(picking, lot);
    case SELLABLE_AT_DEPARTURE:
        if (lot->balance.arrived_ms > time_ms || lot_was_blocked_at(picking->lots, lot, time_ms)) {
            return 0;
        }
        return lot_inclusion_of(picking->lots, lot, &picking->plan) == LOT_INCLUDED
                   ? -quantity_in(&picking->observed, lot)
                   : unpinned;
    case UNPINNED:
        return is_blocked ? 0 : unpinned;
    case NOT_BLOCKED:
        return is_blocked ? 0 : lot->balance.quantity;
    case ANY_LOT:
        break;
    }
    return lot->balance.quantity;
}

static void assume_from(struct picking *picking, enum lot_source source)
{
    for (struct level_lot *lot = picking->lots->first; lot != NULL && picking->left > 0;
         lot = lot->next) {
        int64_t units =
            clamp(units_in_source(picking, lot, source) - quantity_in(&picking->picked, lot), 0,
                  picking->left);
        if (source == SELLABLE_AT_DEPARTURE &&
            lot_inclusion_of(picking->lots, lot, &picking->plan) == LOT_INCLUDED_IN_TOTAL) {
            /* An observation has already corrected the total, but not this lot. Units taken from
             * the lot therefore become unassigned. Take no more than went missing. */
            units = smaller(units, picking->plan.reassignable);
            picking->plan.reassignable -= units;
        }
        if (units > 0) {
            struct lot_units *item = lot_list_item(&picking->picked, lot->balance.lot);
            item->reported = lot_reported_away(item);
            item->quantity += units;
            item->is_assumed = 1;
            picking->left -= units;
        }
    }
}

static void assume_departing(struct picking *picking)
{
    const struct stock_record *stock = &picking->lots->level->record;
    bool is_included = picking->plan.effect.is_included;
    if (is_included && picking->plan.movement.time_ms <= stock->observed.lots_ms) {
        load_observed_differences(picking);
    }
    assume_from(picking, OWN_PINS);
    int64_t unassigned = is_included ? 0 : stock->on_hand - stock->in_lots;
    if (ledger_has(picking->ledger, FEATURE_REVISED_GUESSES) && !PLANTED(UNASSIGNED_LEAVES_LAST)) {
        picking->left -= clamp(unassigned, 0, picking->left);
        unassigned = 0;
        picking->plan.reassignable =
            clamp(stock->in_lots - picking->plan.after.on_hand, 0, picking->plan.reassignable);
    }
    assume_from(picking, SELLABLE_AT_DEPARTURE);
    if (!is_included) {
        picking->left -= clamp(unassigned, 0, picking->left);
        assume_from(picking, UNPINNED);
        assume_from(picking, NOT_BLOCKED);
        assume_from(picking, ANY_LOT);
    }
}

/* Refuses a sale or transfer that takes units that other orders have pinned, or that relies on a
 * pinned lot whose units are gone. */
static void check_pins(struct picking *picking, const struct level_lot *lot,
                       const struct lot_units *item)
{
    const struct stock_key level = picking->lots->level->key;
    int64_t own = own_pins(picking, lot);
    int64_t others = lot->balance.pinned - own;
    /* The line may take the units that no other order has pinned. It may always take its own pinned
     * units, as far as they still exist. */
    int64_t allowed = larger(lot_unmarked(lot) - others, smaller(own, lot_unmarked(lot)));
    bool is_limited = others > 0 || (own > 0 && item->is_assumed != 0);
    if (is_limited && item->quantity > allowed && !picking->takes_marked &&
        !picking->posting->command->force && !lot_is_blocked(picking->ledger, picking->lots, lot) &&
        lot_inclusion_of(picking->lots, lot, &picking->plan) != LOT_INCLUDED) {
        ledger_refuse(picking->ledger,
                      (struct ledger_failed_line){level.sku, level.warehouse, item->quantity,
                                                  allowed, LEDGER_INSUFFICIENT_STOCK},
                      LOT_FORMAT " has only %" PRId64 " units %s; name another lot",
                      LOT_ARGUMENTS(level.sku, item->lot), allowed,
                      others > 0 ? "that no other order has pinned" : "left for this order's pin");
    }
}

/* Refuses to take a lot's damaged or inspection units as sellable ones, because the stock level
 * would go on counting them as damaged or in inspection. */
static void check_marks(struct picking *picking, const struct lot_units *item)
{
    const struct posting *posting = picking->posting;
    const struct stock_key level = posting->stock->key;
    const struct level_lot *lot = level_lots_get(picking->ledger, picking->lots, item->lot);
    bool is_checked = STOCK_SELLABLE(&posting->change) < 0 && !posting->command->force &&
                      !picking->plan.effect.is_included;
    if (is_checked && lot->balance.marked != 0 && item->quantity > lot_unmarked(lot)) {
        ledger_refuse(picking->ledger,
                      (struct ledger_failed_line){level.sku, level.warehouse, item->quantity,
                                                  lot_unmarked(lot), LEDGER_INSUFFICIENT_STOCK},
                      LOT_FORMAT " has only %" PRId64
                                 " units that are not damaged or in inspection; %s",
                      LOT_ARGUMENTS(level.sku, item->lot), lot_unmarked(lot),
                      posting->op == HISTORY_DEDUCT
                          ? "name another lot, or set force if the units have already left"
                          : "to mark, discard or transfer the others, name their condition");
    }
}

/* Refuses to write off units that a named lot neither has nor had at occurred_at. The units of
 * other lots would leave the books instead. Sales and transfers are not checked, because a picker
 * has the units in hand. */
static void check_write_off(struct picking *picking)
{
    const struct stock_key level = picking->lots->level->key;
    struct later_movements later;
    later_movements_clear(&later);
    if (picking->plan.movement.is_late) { /* without the history, the current quantities decide */
        (void)ledger_sum_later_movements(picking->ledger, picking->lots->level,
                                         picking->plan.movement.time_ms, (struct row_link){0},
                                         &later);
    }
    for (uint32_t i = 0; i < picking->picked.count; i++) {
        const struct lot_units *item = &picking->picked.items[i];
        const struct level_lot *lot = level_lots_get(picking->ledger, picking->lots, item->lot);
        int64_t units = larger(lot->balance.quantity, lot_units_before(&later, &lot->balance));
        if (item->quantity > units &&
            lot_inclusion_of(picking->lots, lot, &picking->plan) != LOT_INCLUDED) {
            ledger_refuse(picking->ledger,
                          (struct ledger_failed_line){level.sku, level.warehouse, item->quantity,
                                                      units, LEDGER_INSUFFICIENT_STOCK},
                          LOT_FORMAT " has only %" PRId64 " units in warehouse %" PRIu32
                                     "; if more are on the shelf, " PHRASE_COUNT_LOTS_FIRST
                                     ". Otherwise check the lot and the warehouse, or set "
                                     "occurred_at to a time when the units were there",
                          LOT_ARGUMENTS(level.sku, item->lot), units, level.warehouse);
        }
    }
}

/* Records the picked lots in the order or transfer line, and uses up the line's pins on them. */
static void add_to_line(struct picking *picking)
{
    for (uint32_t i = 0; i < picking->picked.count; i++) {
        const struct lot_units *item = &picking->picked.items[i];
        struct level_lot *lot = level_lots_get(picking->ledger, picking->lots, item->lot);
        check_pins(picking, lot, item);
        struct lot_units *shipped = lot_list_item(&picking->line, item->lot);
        int64_t used_pins = smaller(shipped->pinned, item->quantity);
        int64_t reported = lot_reported_away(shipped) + lot_reported_away(item);
        shipped->quantity += item->quantity;
        shipped->is_assumed |= item->is_assumed;
        shipped->reported = shipped->is_assumed != 0 ? reported : 0;
        shipped->pinned -= used_pins;
        lot->balance.pinned -= used_pins;
    }
    if (picking->posting->op == HISTORY_DEDUCT &&
        ledger_has(picking->ledger, FEATURE_BOUNDED_LOTS)) {
        picking->posting->departure->has_unlisted_lots |= picking->line.has_overflowed;
    } else {
        ledger_check_lot_list(picking->ledger, picking->lots->level->key, &picking->line);
    }
    *picking->posting->line_lots = lot_list_encode(picking->ledger, &picking->line);
}

void ledger_choose_departing_lots(struct ledger *ledger, struct posting *posting)
{
    struct stock_slot *level = posting->stock;
    int64_t marked_change = STOCK_UNSELLABLE(&posting->change);
    bool leaves = posting->change.on_hand < 0;
    struct picking picking; /* too large to be zeroed for every line */
    picking.ledger = ledger;
    picking.posting = posting;
    picking.plan = ledger_plan_movement(ledger, posting);
    picking.lots = ledger_load_lots(ledger, level);
    picking.takes_marked = marked_change < 0;
    lot_list_clear(&picking.observed);
    lot_list_decode(&picking.line,
                    posting->line_lots != NULL ? *posting->line_lots : bytes_of(NULL, 0));
    picking.left = ledger_take_named_lots(
        ledger, posting->command, picking.lots, level->key,
        leaves ? -posting->change.on_hand : posting->command->quantity, &picking.picked);
    if (picking.left > 0) {
        ledger_check_lots_optional(ledger, posting->command, level);
    }
    if (leaves && posting->line_lots == NULL && picking.picked.count != 0 &&
        !posting->command->force && ledger_has(ledger, FEATURE_SAFE_LOTS)) {
        check_write_off(&picking);
    }
    if (picking.takes_marked) {
        assume_from(&picking, MARKED_AND_BLOCKED);
        assume_from(&picking, MARKED);
    }
    if (leaves && picking.left > 0) {
        assume_departing(&picking);
    }
    ledger_check_lot_list(ledger, level->key, &picking.picked);
    if (posting->line_lots != NULL) {
        add_to_line(&picking);
    }
    for (uint32_t i = 0; i < picking.picked.count; i++) {
        struct lot_units *item = &picking.picked.items[i];
        check_marks(&picking, item);
        item->reported = 0;
        item->marked = clamp(marked_change, -item->quantity, item->quantity);
        item->quantity = leaves ? -item->quantity : 0;
    }
    posting->lots = lot_list_encode(ledger, &picking.picked);
}
