/*
 * lot_choices.c - the lots of a movement: first the named ones, and then the assumed ones.
 */
#include "lots.h"

static void require_names(struct model *model, const struct booking *booking, int64_t unnamed)
{
    if (unnamed > 0 && !booking->command->force &&
        state_record(model, booking->sku, booking->warehouse).lots_required != 0) {
        lots_refuse(model, LEVEL_OF(booking), LEDGER_LOT_REQUIRED);
    }
}

/* Gives the chosen units the signs of the movement. */
static struct bytes as_changes(struct model *model, const struct moved *by, struct bytes chosen)
{
    struct bytes changes = NO_LOTS;
    struct lot_units item;
    FOR_EACH_LOT (item, chosen) {
        item.marked = item.quantity * between(-1, by->damaged + by->inspection, 1);
        item.quantity *= between(-1, by->on_hand, 1);
        lots_append(model, &changes, item);
    }
    return lots_without_zeros(model, changes);
}

/* ---- units that leave or change their condition ---- */

enum step { MARKED_BLOCKED, MARKED, OWN_PINS, SELLABLE_THEN, UNPINNED, PINNED, BLOCKED };

struct picker {
    struct model *model;
    struct shelf shelf;
    struct outcome outcome;
    struct bytes line;
    struct bytes corrections; /* by observations since the movement */
    struct bytes named;
    struct bytes picked;
    int64_t missing;
};

static struct bytes corrections_since(struct model *model, const struct stock *stock,
                                      int64_t time_ms)
{
    struct bytes sums = NO_LOTS;
    uint32_t first;
    if (!observations_first_after(model, stock, time_ms - 1, observations_here(model), &first)) {
        return NO_LOTS;
    }
    for (uint32_t i = first; i < stock->changes.count; i++) {
        /* A correction without a time hides the earlier ones. */
        const struct history_record *row = &stock->changes.items[i].row;
        first = observations_corrects(row) && row->occurred_ms == 0 ? i + 1 : first;
    }
    int64_t previous_ms = 0;
    for (uint32_t i = first; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        bool states_lots =
            (row->op == HISTORY_SET || row->op == HISTORY_COUNT) && row->lots.len != 0;
        previous_ms =
            greater(previous_ms, states_lots && row->occurred_ms < time_ms ? row->occurred_ms : 0);
    }
    for (uint32_t i = stock->changes.count; i > first; i--) {
        const struct history_record *row = &stock->changes.items[i - 1].row;
        lots_add_all(model, &sums,
                     observations_corrects(row) && row->occurred_ms > previous_ms ? row->lots
                                                                                  : NO_LOTS);
    }
    return lots_length(sums) <= LIMIT_LISTED_LOTS ? sums : NO_LOTS;
}

/* Returns the most units that may have been picked from the lot when the step ends. */
static int64_t supply(const struct picker *picker, const struct lot *lot, enum step step)
{
    bool is_blocked = lots_is_blocked(&picker->shelf, lot);
    bool was_sellable = lot->balance.arrived_ms <= picker->outcome.time_ms &&
                        !lots_was_blocked_at(&picker->shelf, lot, picker->outcome.time_ms);
    int64_t own = lots_item(picker->line, lot->id).pinned;
    int64_t unpinned = lots_unmarked(lot) - (lot->balance.pinned - own);
    int64_t then = lots_sight(&picker->shelf, lot, &picker->outcome) == SAW_LOT
                       ? -lots_item(picker->corrections, lot->id).quantity
                       : unpinned;
    const int64_t supplies[] = {
        [MARKED_BLOCKED] = is_blocked ? lot->balance.marked : 0,
        [MARKED] = lot->balance.marked,
        [OWN_PINS] = own,
        [SELLABLE_THEN] = was_sellable ? then : 0,
        [UNPINNED] = is_blocked ? 0 : unpinned,
        [PINNED] = is_blocked ? 0 : lot->balance.quantity,
        [BLOCKED] = lot->balance.quantity,
    };
    return supplies[step];
}

static void pick(struct picker *picker, enum step step)
{
    for (uint32_t i = 0; i < picker->shelf.lots.count && picker->missing > 0; i++) {
        const struct lot *lot = &picker->shelf.lots.items[i];
        bool reassigns =
            step == SELLABLE_THEN && lots_sight(&picker->shelf, lot, &picker->outcome) == SAW_TOTAL;
        int64_t units =
            lesser(picker->missing, reassigns ? picker->outcome.reassignable : INT64_MAX);
        units =
            lesser(units, supply(picker, lot, step) - lots_item(picker->picked, lot->id).quantity);
        if (units > 0) {
            lots_add(picker->model, &picker->picked,
                     (struct lot_units){.lot = lot->id, .quantity = units, .is_assumed = 1});
            picker->missing -= units;
            picker->outcome.reassignable -= reassigns ? units : 0;
        }
    }
}

static void pick_unnamed(struct picker *picker, const struct moved *by)
{
    const struct stock_record *now = &picker->shelf.stock;
    bool takes_unassigned_first = model_version(picker->model) >= 6;
    int64_t unassigned = greater(now->on_hand - now->in_lots, 0);
    if (by->damaged + by->inspection < 0) {
        pick(picker, MARKED_BLOCKED);
        pick(picker, MARKED);
    }
    if (by->on_hand < 0 && picker->missing > 0) {
        picker->model->considered_lots = picker->corrections;
        pick(picker, OWN_PINS);
        if (takes_unassigned_first && picker->outcome.effect.was_seen) {
            picker->outcome.reassignable =
                lesser(picker->outcome.reassignable, now->in_lots - picker->outcome.shown.on_hand);
        } else if (takes_unassigned_first) {
            picker->missing -= unassigned;
        }
        pick(picker, SELLABLE_THEN);
    }
    if (by->on_hand < 0 && !picker->outcome.effect.was_seen) {
        picker->missing -= takes_unassigned_first ? 0 : unassigned;
        pick(picker, UNPINNED);
        pick(picker, PINNED);
        pick(picker, BLOCKED);
    }
}

/* Records a picked lot in the order or transfer line, whose pins on it are used up. */
static void ship(struct picker *picker, const struct booking *booking, struct lot_units item)
{
    struct lot *lot = lots_on(&picker->shelf, item.lot);
    int64_t own = lots_item(picker->line, item.lot).pinned;
    int64_t of_others = lot->balance.pinned - own;
    int64_t usable = lesser(lots_unmarked(lot), greater(own, lots_unmarked(lot) - of_others));
    bool ignores_pins = booking->command->force || balance_sellable(booking->by) == 0 ||
                        lots_is_blocked(&picker->shelf, lot) ||
                        lots_sight(&picker->shelf, lot, &picker->outcome) == SAW_LOT;
    if (!ignores_pins && item.quantity > usable &&
        (item.is_assumed != 0 ? lot->balance.pinned : of_others) > 0) {
        lots_refuse_units(picker->model, LEVEL_OF(booking), item.quantity, usable,
                          LEDGER_INSUFFICIENT_STOCK);
    }
    const struct lot_units earlier = lots_item(picker->line, item.lot);
    if (earlier.is_assumed != 0 || item.is_assumed != 0) {
        item.reported = lots_item(picker->named, item.lot).quantity +
                        (earlier.is_assumed != 0 ? 0 : earlier.quantity - earlier.arrived);
    }
    item.pinned = -lesser(own, item.quantity);
    lots_add(picker->model, booking->by.line_lots, item);
    lot->balance.pinned += item.pinned;
    if (item.pinned != 0) {
        lots_store_balance(picker->model, LEVEL_OF(booking), lot);
    }
}

static void require_written_off_units(const struct picker *picker)
{
    struct model *model = picker->model;
    struct moved later = {0};
    struct lot_units item;
    if (picker->named.len != 0 && picker->outcome.time_ms < model->time_ms) {
        lots_moved_since(model, picker->shelf.level, picker->outcome.time_ms,
                         observations_here(model), &later);
    }
    FOR_EACH_LOT (item, picker->named) {
        const struct lot *lot = lots_on(&picker->shelf, item.lot);
        int64_t most = greater(lots_units_before(&lot->balance, later.lots), lot->balance.quantity);
        if (lots_sight(&picker->shelf, lot, &picker->outcome) != SAW_LOT && most < item.quantity) {
            lots_refuse_units(model, picker->shelf.level, item.quantity, most,
                              LEDGER_INSUFFICIENT_STOCK);
        }
    }
}

static void protect_marked_units(const struct picker *picker)
{
    struct lot_units item;
    FOR_EACH_LOT (item, picker->picked) {
        const struct lot *lot = lots_on(&picker->shelf, item.lot);
        if (lesser(item.quantity, lot->balance.quantity) > lots_unmarked(lot)) {
            lots_refuse_units(picker->model, picker->shelf.level, item.quantity, lots_unmarked(lot),
                              LEDGER_INSUFFICIENT_STOCK);
        }
    }
}

/* From version 6 on, an order ships even if its line cannot list any more lots. */
static void limit_line(struct model *model, const struct booking *booking)
{
    const struct bytes all = *booking->by.line_lots;
    struct lot_units item;
    if (model_version(model) < 6 || booking->op != HISTORY_DEDUCT) {
        lots_limit_list(model, LEVEL_OF(booking), all);
    } else if (lots_length(all) > LIMIT_LISTED_LOTS) {
        struct reader in = reader_of(all);
        for (int i = 0; i < LIMIT_LISTED_LOTS && lot_units_next(&in, &item); i++) {
            booking->by.line_lots->len = all.len - reader_left(&in);
        }
        booking->by.departure->has_unlisted_lots = 1;
    }
}

struct bytes lots_choose_leaving(struct model *model, const struct booking *booking)
{
    const struct level level = LEVEL_OF(booking);
    const struct moved *by = &booking->by;
    int64_t units = by->on_hand != 0 ? -by->on_hand : booking->command->quantity;
    struct picker picker = {.model = model,
                            .outcome = movements_foresee(model, booking),
                            .line = by->line_lots != NULL ? *by->line_lots : NO_LOTS};
    struct lot_units item;
    model->considered_lots = NO_LOTS;
    picker.picked = picker.named = lots_take_named(model, booking->command, level, level, units);
    picker.missing = units - lots_quantity(picker.picked);
    require_names(model, booking, picker.missing);
    if (picker.outcome.effect.was_seen &&
        picker.outcome.time_ms <= picker.outcome.observed.lots_ms) {
        picker.corrections = corrections_since(
            model, state_stock(model, level.sku, level.warehouse), picker.outcome.time_ms);
    }
    struct bytes involved = picker.corrections;
    lots_add_all(model, &involved, picker.picked);
    picker.shelf = lots_load(model, level, involved);
    if (model_version(model) >= 6 && !booking->command->force &&
        (booking->op == HISTORY_ADJUST || booking->op == HISTORY_WRITE_OFF)) {
        require_written_off_units(&picker);
    }
    pick_unnamed(&picker, by);
    lots_limit_list(model, level, picker.picked);
    if (by->line_lots != NULL) {
        FOR_EACH_LOT (item, picker.picked) {
            ship(&picker, booking, item);
        }
        limit_line(model, booking);
    }
    if (balance_sellable(*by) < 0 && !booking->command->force && !picker.outcome.effect.was_seen) {
        protect_marked_units(&picker);
    }
    lots_free(&picker.shelf);
    return as_changes(model, by, picker.picked);
}

/* ---- units that arrive ---- */

enum away_units { ALL_UNITS, ASSUMED_UNITS };

/* Counts up to *units of the lot as arrived, subtracts them, and returns their number. */
static int64_t tick_off(struct model *model, struct bytes *line, struct bytes lot,
                        enum away_units which, int64_t *units)
{
    const struct lot_units shipped = lots_item(*line, lot);
    int64_t away = shipped.quantity - shipped.arrived;
    int64_t arrived = between(
        0, *units, which == ALL_UNITS ? away : shipped.is_assumed * (away - shipped.reported));
    int64_t reported = which == ALL_UNITS ? lesser(arrived, shipped.reported) : 0;
    if (arrived != 0) {
        lots_add(model, line,
                 (struct lot_units){.lot = lot, .arrived = arrived, .reported = -reported});
    }
    *units -= arrived;
    return arrived;
}

/* Does the same for the line's blocked lots, or for its other ones, and returns them as a list. */
static struct bytes tick_off_all(struct model *model, const struct booking *booking, bool blocked,
                                 enum away_units which, int64_t *units)
{
    struct bytes *line = booking->by.line_lots;
    struct shelf shelf = lots_load(model, LEVEL_OF(booking), *line);
    struct bytes arrived = NO_LOTS;
    for (uint32_t i = 0; i < shelf.lots.count; i++) {
        const struct lot *lot = &shelf.lots.items[i];
        int64_t quantity = lots_is_blocked(&shelf, lot) == blocked
                               ? tick_off(model, line, lot->id, which, units)
                               : 0;
        if (quantity != 0) {
            lots_append(model, &arrived, (struct lot_units){.lot = lot->id, .quantity = quantity});
        }
    }
    lots_free(&shelf);
    return arrived;
}

/* Returns how many units that are off the books could be restocked in place of blocked ones. */
static int64_t exchangeable(const struct model *model, const struct booking *booking,
                            const struct origin *origin, bool names_lots)
{
    const struct ledger_command *command = booking->command;
    if (command->kind == LEDGER_TRANSFER ||
        !(names_lots || command->discard || movements_is_backdated(model, command))) {
        return 0;
    }
    struct shelf shelf = lots_load(model, LEVEL_OF(booking), *origin->lots);
    int64_t unbooked =
        booking->warehouse == origin->warehouse
            ? arrivals_off_the_books(model, booking->sku, origin->warehouse, origin->departure)
            : origin->departure->unmatched + origin->departure->marked;
    int64_t blocked = 0;
    struct lot_units item;
    FOR_EACH_LOT (item, *origin->lots) {
        blocked +=
            lots_is_blocked(&shelf, lots_on(&shelf, item.lot)) ? item.quantity - item.arrived : 0;
    }
    lots_free(&shelf);
    return lesser(booking->by.on_hand,
                  lesser(lesser(blocked, unbooked), origin->away - greater(blocked, unbooked)));
}

static void spend_allowance(struct model *model, const struct booking *booking, int64_t units)
{
    struct stock *stock = state_stock(model, booking->sku, booking->warehouse);
    struct stock_record now = state_record(model, booking->sku, booking->warehouse);
    if (units == 0) {
        return;
    }
    limits_spend(model, booking->command, booking->sku, booking->warehouse, &now.allowance, units);
    if (stock != NULL) {
        state_note_quietly(model, stock, &now);
    } else {
        model->first_allowance = now.allowance;
    }
}

/* Ticks off the named units. Moves some of them to the lots that were recorded, and
 * returns the blocked units that were renamed. */
static int64_t tick_off_named(struct model *model, const struct booking *booking,
                              const struct origin *origin, struct bytes *chosen)
{
    struct bytes *line = booking->by.line_lots;
    struct bytes strangers = NO_LOTS;
    /* The named units that left neither in their own lot nor as unassigned units. */
    int64_t renamed = -origin->away;
    int64_t maybe_guessed = 0;
    struct lot_units item;
    FOR_EACH_LOT (item, *line) {
        renamed += item.quantity - item.arrived;
        maybe_guessed +=
            item.is_assumed + lots_item(*chosen, item.lot).quantity != 0 ? item.arrived : 0;
    }
    struct shelf shelf = lots_load(model, LEVEL_OF(booking), *chosen);
    struct bytes scanned = NO_LOTS;
    FOR_EACH_LOT (item, *chosen) {
        tick_off(model, line, item.lot, ALL_UNITS, &item.quantity);
        lots_append(model, &scanned, item);
        if (model_version(model) >= 6 && lots_is_blocked(&shelf, lots_on(&shelf, item.lot))) {
            maybe_guessed += item.quantity; /* a blocked name is always believed */
        } else {
            lots_append(model, &strangers, item);
        }
        renamed += item.quantity;
    }
    lots_free(&shelf);
    int64_t stated_ms = state_record(model, booking->sku, origin->warehouse).observed.lots_ms;
    bool keeps_all =
        booking->by.comes_back && (stated_ms == 0 || stated_ms < origin->departure->first_ms);
    bool keeps_blocked = keeps_all || booking->op == HISTORY_RETURN;
    struct bytes good = tick_off_all(model, booking, false, ASSUMED_UNITS, &renamed);
    struct bytes blocked = tick_off_all(model, booking, true, ASSUMED_UNITS, &renamed);
    if (renamed > maybe_guessed) {
        lots_refuse(model, (struct level){booking->sku, origin->warehouse}, LEDGER_LOT_CONFLICT);
    }
    struct bytes kept = keeps_all ? good : NO_LOTS;
    lots_add_all(model, &kept, keeps_blocked ? blocked : NO_LOTS);
    lots_add_all(model, &kept, tick_off_all(model, booking, true, ALL_UNITS, &renamed));
    lots_add_all(model, &kept, tick_off_all(model, booking, false, ALL_UNITS, &renamed));
    lots_split(model, &strangers, lots_quantity(kept));
    lots_add_all(model, chosen, lots_negated(model, strangers));
    lots_add_all(model, &scanned, lots_negated(model, strangers));
    kept = lots_split(model, &kept, lots_quantity(kept) - lots_quantity(strangers));
    if (!keeps_blocked) {
        lots_add_all(model, &good, blocked);
        lots_amend_shipment(model, booking, origin, good, scanned);
    }
    FOR_EACH_LOT (item, kept) {
        item.is_assumed = 1;
        lots_add(model, chosen, item);
    }
    return keeps_blocked ? 0 : lots_quantity(blocked);
}

static void add_shipped_lots(struct model *model, const struct booking *booking,
                             const struct origin *origin, struct bytes *chosen)
{
    int64_t exchanged = exchangeable(model, booking, origin, chosen->len != 0);
    struct bytes *line = booking->by.line_lots;
    int64_t unnamed = booking->by.on_hand - lots_quantity(*chosen);
    bool is_certain = booking->by.on_hand == origin->away;
    struct lot_units item;
    FOR_EACH_LOT (item, *line) {
        is_certain = is_certain || item.quantity - item.arrived == origin->away;
    }
    int64_t unblocked = tick_off_named(model, booking, origin, chosen);
    spend_allowance(model, booking, greater(exchanged, booking->command->discard ? 0 : unblocked));

    struct bytes carried = tick_off_all(model, booking, true, ALL_UNITS, &unnamed);
    lots_add_all(model, &carried, tick_off_all(model, booking, false, ALL_UNITS, &unnamed));
    FOR_EACH_LOT (item, carried) {
        item.is_assumed = is_certain ? lots_item(*line, item.lot).is_assumed : 1;
        lots_add(model, chosen, item);
    }
}

/* Counts the units that are blocked in their source, but not where they arrive. */
static int64_t unblocked_units(struct model *model, const struct booking *booking,
                               struct level source, struct bytes chosen)
{
    struct shelf here = lots_load(model, LEVEL_OF(booking), chosen);
    struct shelf there = here;
    struct lot_units item;
    int64_t units = 0;
    there.stock = state_record(model, source.sku, source.warehouse);
    FOR_EACH_LOT (item, chosen) {
        const struct lot *lot = lots_on(&here, item.lot);
        units += lots_is_blocked(&there, lot) && !lots_is_blocked(&here, lot)
                     ? item.quantity - item.arrived
                     : 0;
    }
    lots_free(&here);
    return units;
}

struct bytes lots_choose_arriving(struct model *model, const struct booking *booking,
                                  const struct origin *origin)
{
    const struct ledger_command *command = booking->command;
    const struct level line = {booking->sku,
                               origin != NULL ? origin->warehouse : booking->warehouse};
    struct bytes chosen = NO_LOTS;
    model->considered_lots = origin != NULL ? *origin->lots : NO_LOTS;
    if (command->kind != LEDGER_TRANSFER) {
        chosen = lots_take_named(model, command, line, LEVEL_OF(booking), booking->by.on_hand);
    }
    bool needs_names = origin != NULL && origin->departure->has_unlisted_lots != 0 &&
                       !command->discard && lots_quantity(chosen) < balance_sellable(booking->by);
    if (origin != NULL && booking->by.line_lots->len != 0) {
        int64_t freed = unblocked_units(model, booking, line, *booking->by.line_lots);
        add_shipped_lots(model, booking, origin, &chosen);
        freed = greater(freed - unblocked_units(model, booking, line, *booking->by.line_lots),
                        unblocked_units(model, booking, line, chosen));
        if (model_version(model) >= 6 && !command->discard && freed != 0 &&
            limits_need_approval(model) && command->approved_by.len == 0) {
            limits_exceed(model, (struct ledger_failed_line){booking->sku, booking->warehouse,
                                                             freed, 0, LEDGER_LIMIT_EXCEEDED});
        }
    }
    lots_limit_list(model, line, chosen);
    bool is_checked = command->kind != LEDGER_CANCEL && command->kind != LEDGER_CANCEL_TRANSFER &&
                      !command->discard;
    if (is_checked) {
        lots_check_arriving_names(model, LEVEL_OF(booking), chosen);
    }
    if (needs_names) {
        lots_refuse(model, line, LEDGER_LOT_REQUIRED);
    }
    if (is_checked) {
        require_names(model, booking, booking->by.on_hand - lots_quantity(chosen));
    }
    return as_changes(model, &booking->by, chosen);
}
