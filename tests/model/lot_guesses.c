/*
 * lot_guesses.c - from version 6 on, receipts revise the lots that were assumed. See lots.h.
 */
#include "lots.h"

static void add_units(struct model *model, const struct shelf *shelf, struct lot_units change,
                      struct bytes *changes)
{
    struct lot *lot = lots_on(shelf, change.lot);
    lots_set_quantity(&lot->balance, lot->balance.quantity + change.quantity, model->time_ms);
    lots_store_balance(model, shelf->level, lot);
    lots_add(model, changes, change);
}

void lots_serve_earlier_sales(struct model *model, const struct booking *booking,
                              const struct outcome *outcome, const struct shelf *shelf,
                              struct bytes *corrections)
{
    int64_t units = shelf->stock.observed.shortfall - outcome->observed.shortfall;
    if (model_version(model) < 6 || units <= 0 || booking->op == HISTORY_RETURN ||
        booking->by.lots.len == 0 || outcome->time_ms == model->time_ms ||
        outcome->effect.was_seen) {
        return;
    }
    struct stock_record after = shelf->stock;
    struct moved later;
    lots_sum(model, shelf->level, model->time_ms, &after);
    lots_moved_since(model, shelf->level, outcome->time_ms, observations_here(model), &later);
    units = lesser(units, -later.on_hand);
    units = lesser(units, (shelf->stock.on_hand - shelf->stock.in_lots) -
                              (outcome->shown.on_hand - after.in_lots));
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        const struct lot *lot = &shelf->lots.items[i];
        int64_t taken = lesser(lesser(units, lots_unmarked(lot)),
                               lots_item(booking->by.lots, lot->id).quantity);
        if (taken > 0 && !lots_is_blocked(shelf, lot)) {
            add_units(model, shelf,
                      (struct lot_units){.lot = lot->id, .quantity = -taken, .is_assumed = 1},
                      corrections);
            units -= taken;
        }
    }
}

static bool may_exchange(const struct shelf *shelf, const struct lot *gone,
                         const struct lot *present)
{
    uint32_t stocked = 0;
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        const struct lot *lot = &shelf->lots.items[i];
        stocked += lot == present || lot->balance.quantity + lot->balance.pinned > 0;
    }
    bool frees_units = !lots_is_blocked(shelf, present) &&
                       (lots_is_blocked(shelf, gone) ||
                        (lots_is_short_dated(shelf, gone) && !lots_is_short_dated(shelf, present)));
    return stocked <= LIMIT_LEVEL_LOTS && present->balance.deficit == 0 && !frees_units;
}

void lots_amend_shipment(struct model *model, const struct booking *booking,
                         const struct origin *origin, struct bytes assumed, struct bytes scanned)
{
    const struct level source = {booking->sku, origin->warehouse};
    struct stock_observed observed = state_record(model, source.sku, source.warehouse).observed;
    if (model_version(model) < 6 || booking->op == HISTORY_RETURN ||
        observed.lots_ms >= origin->departure->first_ms) {
        return;
    }
    struct bytes involved = assumed;
    struct moved by = {.occurred_ms = lesser(origin->departure->first_ms, model->time_ms),
                       .observed = &observed};
    struct lot_units guess;
    struct lot_units scan;
    lots_add_all(model, &involved, scanned);
    struct shelf shelf = lots_load(model, source, involved);
    FOR_EACH_LOT (guess, assumed) {
        FOR_EACH_LOT (scan, scanned) {
            const struct lot *gone = lots_on(&shelf, scan.lot);
            int64_t units =
                lesser(guess.quantity - lots_item(by.lots, guess.lot).quantity,
                       scan.quantity + lesser(lots_item(by.lots, scan.lot).quantity, 0));
            units = lesser(units, lots_unmarked(gone));
            if (units > 0 && may_exchange(&shelf, gone, lots_on(&shelf, guess.lot))) {
                add_units(model, &shelf, (struct lot_units){.lot = guess.lot, .quantity = units},
                          &by.lots);
                add_units(model, &shelf, (struct lot_units){.lot = scan.lot, .quantity = -units},
                          &by.lots);
            }
        }
    }
    FOR_EACH_LOT (guess, by.lots) {
        observed.lossy_lot_observations += lots_on(&shelf, guess.lot)->has_lost_deficit;
    }
    lots_free(&shelf);
    if (by.lots.len != 0) {
        state_write_row(model, source.sku, source.warehouse, HISTORY_TRANSFER_OUT, by, booking->id,
                        booking->command);
    }
}
