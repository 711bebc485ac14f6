/*
 * lot_movements.c - what a movement does to the balances of its lots.
 */
#include <stdlib.h>

#include "lots.h"

/* Returns whether the newest observation was net of this lot's units because they were blocked. */
static bool was_subtracted(const struct shelf *shelf, const struct lot *lot)
{
    return (shelf->stock.observed.net_of & NET_OF_UNSELLABLE) != 0 &&
           lots_was_blocked_at(shelf, lot, stock_basis_ms(&shelf->stock));
}

enum lot_sight lots_sight(const struct shelf *shelf, const struct lot *lot,
                          const struct outcome *outcome)
{
    if (outcome->effect.was_seen && outcome->time_ms <= lot->balance.stated_ms) {
        return SAW_LOT;
    }
    bool was_omitted = (shelf->stock.observed.net_of & NET_OF_OMITTED_LOTS) != 0;
    return !outcome->effect.was_seen || was_omitted || was_subtracted(shelf, lot) ? SAW_NOTHING
                                                                                  : SAW_TOTAL;
}

/* Returns whether a later observation has stated or removed marks, and so changed the effect. */
static bool were_marks_seen(const struct shelf *shelf, const struct booking *booking,
                            const struct outcome *outcome)
{
    const struct stock_observed *observed = &shelf->stock.observed;
    const int64_t changes[MARKS] = {booking->by.damaged, booking->by.inspection};
    bool were_seen = false;
    for (int i = 0; i < MARKS; i++) {
        were_seen |= changes[i] != 0 && outcome->time_ms <= observed->marks[i].stated_ms;
        were_seen |= observed->marks[i].assumed < 0 && outcome->time_ms <= observed->assumed_ms;
    }
    return were_seen && outcome->effect.was_seen &&
           outcome->effect.marked != changes[DAMAGED] + changes[INSPECTION];
}

static struct lot_balance moved_balance(const struct shelf *shelf, const struct booking *booking,
                                        const struct outcome *outcome, struct lot_units change)
{
    const struct lot *lot = lots_on(shelf, change.lot);
    struct lot_balance balance = lot->balance;
    int64_t units = lots_sight(shelf, lot, outcome) == SAW_LOT ? 0 : change.quantity;
    bool precedes_deficit = outcome->time_ms <= lesser(balance.deficit_ms, shelf->now_ms - 1);
    int64_t overdrawn =
        booking->by.comes_back ? greater(shelf->stock.in_lots - shelf->stock.on_hand, 0) : 0;
    int64_t repayable = precedes_deficit ? INT64_MAX : shelf->stock.observed.shortfall + overdrawn;
    int64_t repaid = between(0, units, lesser(balance.deficit, repayable));
    if (units > 0) {
        balance.arrived_ms =
            lesser(outcome->time_ms, balance.quantity != 0 ? balance.arrived_ms : INT64_MAX);
    }
    balance.deficit -= repaid;
    balance.has_guessed_marks &=
        (balance.marked | balance.unsettled_marks | balance.owed_marks) != 0;
    balance.has_guessed_marks |= change.is_assumed != 0 && change.marked != 0;
    int64_t added = were_marks_seen(shelf, booking, outcome) ? 0 : greater(change.marked, 0);
    if (outcome->time_ms <= lesser(balance.unsettled_ms, shelf->now_ms - 1)) {
        int64_t owed = balance.owed_marks;
        balance.marked += balance.unsettled_marks;
        balance.unsettled_marks = 0;
        balance.owed_marks = greater(owed - added, 0);
        added = greater(added - owed, 0);
    }
    balance.marked += added + lesser(change.marked, 0);
    lots_set_quantity(&balance, balance.quantity + units - repaid, shelf->now_ms);
    if (shelf->version >= 8) {
        balance.owed_marks = within_limit(balance.owed_marks - lesser(balance.unsettled_marks, 0));
        balance.unsettled_marks = greater(balance.unsettled_marks, 0);
    }
    return balance;
}

/* Returns how the `left_out` part of the movement changes what was added to the observed figure. */
static int64_t change_of_added_units(struct model *model, const struct booking *booking,
                                     const struct outcome *outcome, struct bytes left_out,
                                     struct balance *balance)
{
    const struct stock_record now = state_record(model, booking->sku, booking->warehouse);
    bool is_net = (now.observed.net_of & NET_OF_UNSELLABLE) != 0;
    struct moved later;
    lots_moved_since(model, LEVEL_OF(booking), stock_basis_ms(&now), observations_here(model),
                     &later);
    lots_add_all(model, &model->considered_lots, later.lots);
    struct shelf shelf = lots_load(model, LEVEL_OF(booking), model->considered_lots);
    struct lot_units change;
    int64_t units = 0;
    FOR_EACH_LOT (change, left_out) {
        const struct lot_balance *before = &lots_on(&shelf, change.lot)->balance;
        const struct lot_balance after = moved_balance(&shelf, booking, outcome, change);
        units +=
            is_net ? lots_unmarked_before(&after, later.lots) -
                         lots_unmarked_before(before, later.lots)
                   : lots_units_before(&after, later.lots) - lots_units_before(before, later.lots);
    }
    if (is_net) {
        int64_t marks = -later.damaged - later.inspection;
        int64_t marks_before = marks;
        int64_t assumed = 0;
        const struct balance unmoved = balance_of(&now);
        for (int i = 0; i < MARKS; i++) {
            marks_before += unmoved.marks[i] - greater(unmoved.observed.marks[i].assumed, 0);
            marks += balance->marks[i];
            if (model_version(model) >= 8) {
                assumed += greater(unmoved.observed.marks[i].assumed, 0);
            } else {
                marks -= greater(balance->observed.marks[i].assumed, 0);
            }
        }
        marks -= outcome->effect.was_seen ? 0 : booking->by.damaged + booking->by.inspection;
        int64_t least = lots_overlap(&shelf, stock_basis_ms(&now), later.lots, marks_before);
        int64_t most =
            lots_overlap(&shelf, stock_basis_ms(&now), later.lots, marks_before + assumed);
        int64_t overlap =
            now.observed.overlap_units - between(least, now.observed.overlap_units, most);
        FOR_EACH_LOT (change, outcome->effect.was_seen ? booking->by.lots : NO_LOTS) {
            lots_on(&shelf, change.lot)->balance = moved_balance(&shelf, booking, outcome, change);
        }
        overlap += lots_overlap(&shelf, stock_basis_ms(&now), later.lots, marks);
        balance->observed.overlap_units = between(0, overlap, LIMIT_QUANTITY);
        units -= balance->observed.overlap_units - now.observed.overlap_units;
    }
    lots_free(&shelf);
    return units;
}

void lots_restore_marks(struct model *model, const struct booking *booking, struct balance *balance,
                        struct outcome *outcome)
{
    if (!outcome->effect.was_seen || booking->by.on_hand <= 0) {
        return;
    }
    struct shelf shelf = lots_load(model, LEVEL_OF(booking), booking->by.lots);
    int64_t until_ms = lesser(shelf.stock.observed.assumed_ms, shelf.stock.observed.lots_ms);
    struct lot_units change;
    int64_t room = 0;
    FOR_EACH_LOT (change, booking->by.lots) {
        if (outcome->time_ms <= until_ms &&
            lots_was_blocked_since(&shelf, lots_on(&shelf, change.lot), outcome->time_ms)) {
            room += change.quantity - change.marked;
        }
    }
    lots_free(&shelf);
    int64_t restored = 0;
    for (int i = MARKS - 1; i >= 0; i--) {
        int64_t units = between(0, -balance->observed.marks[i].assumed, room - restored);
        balance->observed.marks[i].assumed += units;
        balance->marks[i] += units;
        restored += units;
    }
    outcome->effect.marked += restored;
    if ((balance->observed.net_of & NET_OF_UNSELLABLE) != 0) {
        balance->quantity += restored;
        outcome->effect.quantity += restored;
    }
}

int64_t lots_foresee(struct model *model, const struct booking *booking, struct balance *balance,
                     struct outcome *outcome)
{
    if (!outcome->effect.was_seen) {
        const struct stock_record now = state_record(model, booking->sku, booking->warehouse);
        return (now.has_lots != 0 || booking->by.lots.len != 0) &&
                       lots_assume_other_overlap(model, &now.observed, &balance->observed)
                   ? change_of_added_units(model, booking, outcome, NO_LOTS, balance)
                   : 0;
    }
    struct shelf shelf = lots_load(model, LEVEL_OF(booking), booking->by.lots);
    int64_t unassigned = shelf.stock.on_hand - shelf.stock.in_lots;
    int64_t explained =
        limits_explain(&shelf.stock.allowance, booking->by.on_hand, outcome->time_ms);
    struct bytes left_out = NO_LOTS;
    struct lot_units change;
    outcome->reassignable = greater(explained, booking->by.on_hand > 0 ? unassigned : -unassigned);
    lots_add_all(model, &model->considered_lots, booking->by.lots);
    FOR_EACH_LOT (change, booking->by.lots) {
        const struct lot *lot = lots_on(&shelf, change.lot);
        if ((booking->by.on_hand < 0 || booking->op == HISTORY_RETURN) &&
            lots_is_blocked(&shelf, lot)) {
            outcome->reassignable = explained;
        }
        if (was_subtracted(&shelf, lot) || lots_sight(&shelf, lot, outcome) == SAW_NOTHING) {
            lots_append(model, &left_out, change);
        }
    }
    struct stock_observed *observed = &balance->observed;
    bool bears_on_overlap =
        (observed->net_of & NET_OF_UNSELLABLE) != 0 &&
        (shelf.stock.has_lots != 0 || booking->by.lots.len != 0) &&
        (observed->overlap_units | booking->by.damaged | booking->by.inspection) != 0;
    lots_free(&shelf);
    int64_t added = left_out.len != 0 || bears_on_overlap
                        ? change_of_added_units(model, booking, outcome, left_out, balance)
                        : 0;
    if (observed->unnamed_units > 0) { /* only the omitted units beyond these were added */
        int64_t added_before = greater(observed->omitted_units - observed->unnamed_units, 0);
        observed->omitted_units = between(0, observed->omitted_units + added, LIMIT_QUANTITY);
        added = greater(observed->omitted_units - observed->unnamed_units, 0) - added_before;
        outcome->reassignable += greater(added, 0);
    }
    int64_t booked = outcome->effect.quantity;
    outcome->reassignable +=
        booking->by.on_hand > 0 ? greater(booked, 0) : -lesser(booked + added, 0);
    return added;
}

/* Spends the allowance on a change of a lot that leaves on_hand as it is. If may_ignore is set,
 * returns the part that exceeds the allowance. */
static int64_t reassign(struct model *model, const struct booking *booking, struct outcome *outcome,
                        int64_t change, bool may_ignore)
{
    int64_t exempt = between(-outcome->reassignable, change, outcome->reassignable);
    int64_t most =
        may_ignore ? limits_left(model, booking->command, &outcome->allowance) : INT64_MAX;
    int64_t spent = between(-most, change - exempt, most);
    outcome->reassignable -= llabs(exempt);
    limits_spend(model, booking->command, booking->sku, booking->warehouse, &outcome->allowance,
                 spent);
    return change - exempt - spent;
}

static bool unmarks_without_name(struct moved by, struct bytes lots)
{
    int64_t removed = -by.damaged - by.inspection;
    struct lot_units change;
    FOR_EACH_LOT (change, lots) {
        removed += change.is_assumed != 0 ? 0 : change.marked;
    }
    return removed > 0;
}

/* Marks that are removed without a name may have been those of any lot. */
static void doubt_marks(struct model *model, const struct booking *booking, int64_t time_ms,
                        struct shelf *shelf)
{
    const struct stock *stock = state_stock(model, booking->sku, booking->warehouse);
    const struct moved by = booking->by;
    bool doubts = unmarks_without_name(by, by.lots);
    if (stock != NULL && time_ms < model->time_ms && by.damaged + by.inspection > 0 &&
        by.lots.len != 0) {
        uint32_t first = 0;
        doubts = !observations_first_after(model, stock, time_ms, observations_here(model), &first);
        for (uint32_t i = first; i < stock->changes.count && !doubts; i++) {
            const struct history_record *row = &stock->changes.items[i].row;
            doubts = !observations_corrects(row) &&
                     unmarks_without_name(observations_change(row), row->lots);
        }
    }
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        struct lot *lot = &shelf->lots.items[i];
        if (doubts && lot->balance.marked > 0) {
            lot->balance.has_guessed_marks = 1;
            lots_store_balance(model, shelf->level, lot);
        }
    }
}

struct bytes lots_move(struct model *model, const struct booking *booking, struct outcome *outcome)
{
    struct shelf shelf = lots_load(model, LEVEL_OF(booking), booking->by.lots);
    bool is_unseen_return = booking->op == HISTORY_RETURN && !outcome->effect.was_seen;
    struct bytes corrections = NO_LOTS;
    struct lot_units change;
    int64_t fall = greater(-outcome->effect.quantity, 0);
    bool is_seen_departure = outcome->effect.was_seen && booking->by.on_hand < 0;
    bool saw_unnamed = outcome->effect.was_seen && shelf.stock.observed.unnamed_units > 0;
    /* A net figure is assumed to have left out some of the marked units that depart. */
    bool falls_less = !outcome->effect.was_seen && fall < -booking->by.on_hand;
    if (falls_less) {
        outcome->reassignable = fall;
    } else if (is_unseen_return) {
        outcome->reassignable = greater(outcome->shown.on_hand - shelf.stock.on_hand, 0);
    }
    FOR_EACH_LOT (change, booking->by.lots) {
        struct lot *lot = lots_on(&shelf, change.lot);
        enum lot_sight sight = lots_sight(&shelf, lot, outcome);
        const struct lot_balance before = lot->balance;
        bool is_blocked = lots_is_blocked(&shelf, lot);
        bool may_ignore = booking->command->order_id.len != 0 && !(is_unseen_return && is_blocked);
        int64_t ignored = sight == SAW_LOT ? change.quantity : 0;
        lot->balance = moved_balance(&shelf, booking, outcome, change);
        if (sight == SAW_TOTAL || is_unseen_return || falls_less ||
            ((is_seen_departure || saw_unnamed) && sight != SAW_LOT)) {
            ignored = reassign(model, booking, outcome, lot->balance.quantity - before.quantity,
                               may_ignore);
            lots_set_quantity(&lot->balance, lot->balance.quantity - ignored, model->time_ms);
        }
        if (is_seen_departure && is_blocked) {
            int64_t excess = reassign(model, booking, outcome,
                                      before.deficit - lot->balance.deficit, may_ignore);
            lot->balance.deficit += excess;
            ignored += excess;
        }
        if (shelf.version >= 8 && change.quantity != 0 && !outcome->effect.was_seen &&
            shelf.stock.in_lots == shelf.stock.on_hand &&
            outcome->time_ms <= lesser(before.stated_ms, model->time_ms - 1)) {
            int64_t basis_ms = outcome->observed.basis_ms != 0 ? outcome->observed.basis_ms
                                                               : stock_observed_ms(&shelf.stock);
            lot->balance.stated_ms = lesser(before.stated_ms, basis_ms);
            lot->balance.overruled_ms = model->time_ms;
        }
        lots_store_balance(model, shelf.level, lot);
        outcome->observed.lossy_lot_observations += lot->has_lost_deficit;
        lots_append(model, &corrections, (struct lot_units){.lot = lot->id, .quantity = -ignored});
    }
    lots_serve_earlier_sales(model, booking, outcome, &shelf, &corrections);
    doubt_marks(model, booking, outcome->time_ms, &shelf);
    if (were_marks_seen(&shelf, booking, outcome)) {
        outcome->observed.lossy_lot_observations +=
            lots_forget_marks(model, shelf.level, model->considered_lots, -outcome->effect.marked);
    }
    lots_report(model, shelf.level, booking->by.lots);
    lots_free(&shelf);
    return lots_without_zeros(model, corrections);
}

static void write_blocked_sale(struct model *model, const struct booking *booking,
                               struct bytes lots)
{
    int64_t occurred_ms =
        model_version(model) >= 6
            ? movements_time(model, booking->command, booking->sku, booking->warehouse)
            : 0;
    state_write_row(model, booking->sku, booking->warehouse, HISTORY_BLOCKED_SALE,
                    (struct moved){.lots = lots,
                                   .occurred_ms = lesser(occurred_ms, model->time_ms),
                                   .more_follows = true},
                    booking->id, booking->command);
    struct stock *stock = state_stock(model, booking->sku, booking->warehouse);
    stock->changes.items[stock->changes.count - 1].row.requested = -lots_quantity(lots);
}

static int64_t overcommitted(const struct stock_record *stock)
{
    return greater(stock->reserved - conditions_sellable(stock), 0);
}

static int64_t overblocked(const struct stock_record *stock)
{
    return greater(stock->blocked - conditions_unmarked(stock), 0);
}

void lots_check_departure(struct model *model, const struct booking *booking,
                          const struct stock_record *before)
{
    const struct ledger_command *command = booking->command;
    struct shelf shelf = lots_load(model, LEVEL_OF(booking), booking->by.lots);
    bool is_sale = booking->op == HISTORY_DEDUCT;
    struct bytes forced = NO_LOTS;
    struct lot_units change;
    FOR_EACH_LOT (change, booking->by.lots) {
        if (!lots_is_blocked(&shelf, lots_on(&shelf, change.lot))) {
            continue;
        }
        if (is_sale && command->force) {
            lots_append(model, &forced, change);
        } else if (is_sale || command->expected_at_ms != 0) {
            lots_refuse_units(model, shelf.level, -change.quantity, 0, LEDGER_LOT_BLOCKED);
        }
    }
    if (booking->by.departure != NULL) { /* units that have left their block behind */
        booking->by.departure->marked +=
            greater(overblocked(&shelf.stock) - overblocked(before), 0);
    }
    if (forced.len != 0) {
        write_blocked_sale(model, booking, forced);
    }
    if (!command->force && observations_saw(model, before, command) &&
        overcommitted(&shelf.stock) > overcommitted(before)) {
        lots_refuse_units(model, shelf.level, -booking->by.on_hand, 0, LEDGER_INSUFFICIENT_STOCK);
    }
    lots_free(&shelf);
}
