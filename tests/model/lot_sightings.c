/*
 * lot_sightings.c - what observations, and their undo, do to lots. A stated lot becomes what was
 * found plus its later movements.
 */
#include "lots.h"

bool lots_moved_since(struct model *model, struct level level, int64_t time_ms,
                      struct row_link from, struct moved *sum)
{
    const struct stock *stock = state_stock(model, level.sku, level.warehouse);
    uint32_t first;
    *sum = (struct moved){0};
    if (!observations_first_after(model, stock, time_ms, from, &first)) {
        return false;
    }
    for (uint32_t i = first; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (!observations_corrects(row) && row->op != HISTORY_BLOCKED_SALE &&
            row->op != HISTORY_LOT && (row->occurred_ms == 0 || row->occurred_ms > time_ms)) {
            sum->damaged += observations_change(row).damaged;
            sum->inspection += observations_change(row).inspection;
            sum->on_hand = within_limit(sum->on_hand + observations_change(row).on_hand -
                                        lots_quantity(row->lots));
            struct lot_units item;
            FOR_EACH_LOT (item, row->lots) {
                item.is_assumed &= item.quantity < 0;
                lots_add(model, &sum->lots, item);
            }
        }
    }
    if (lots_length(sum->lots) > LIMIT_LISTED_LOTS) {
        *sum = (struct moved){0};
        return false;
    }
    return true;
}

static struct shelf load_observed(struct model *model, const struct ledger_command *command,
                                  struct level level, const struct sighting *sighting)
{
    struct lot_units stated;
    struct shelf shelf = lots_load(model, level, sighting->involved_lots);
    FOR_EACH_LOT (stated, sighting->lots) {
        lots_introduce(model, command, &shelf, &stated);
    }
    return shelf;
}

static bool is_stated(const struct shelf *shelf, const struct lot *lot,
                      const struct sighting *sighting)
{
    return sighting->net_of != NET_OF_OMITTED_LOTS ||
           lots_item(sighting->lots, lot->id).lot.len != 0 ||
           !lots_was_blocked_since(shelf, lot, sighting->time_ms);
}

/* The result is negative if more units have left since than were found. */
static int64_t stated_quantity(const struct lot *lot, const struct sighting *sighting)
{
    int64_t quantity = lots_item(sighting->later_lots, lot->id).quantity;
    struct lot_units stated;
    FOR_EACH_LOT (stated, sighting->lots) {
        quantity += bytes_equal(stated.lot, lot->id) ? stated.quantity : 0;
    }
    return within_limit(quantity) + lots_item(sighting->revised_lots, lot->id).quantity;
}

int64_t lots_overlap(const struct shelf *shelf, int64_t time_ms, struct bytes later, int64_t marks)
{
    int64_t blocked = 0;
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        const struct lot *lot = &shelf->lots.items[i];
        int64_t unmarked = lots_unmarked_before(&lot->balance, later);
        marks -= lots_units_before(&lot->balance, later) - unmarked;
        blocked += lots_was_blocked_at(shelf, lot, time_ms) ? unmarked : 0;
    }
    return between(0, marks, within_limit(blocked));
}

bool lots_assume_other_overlap(const struct model *model, const struct stock_observed *before,
                               const struct stock_observed *after)
{
    return model_version(model) >= 8 && (before->net_of & NET_OF_UNSELLABLE) != 0 &&
           (before->marks[DAMAGED].assumed != after->marks[DAMAGED].assumed ||
            before->marks[INSPECTION].assumed != after->marks[INSPECTION].assumed);
}

static int64_t blocked_units_then(struct model *model, struct shelf *shelf,
                                  struct sighting *sighting)
{
    int64_t units = 0;
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        struct lot *lot = &shelf->lots.items[i];
        lots_drop_marks(&lot->balance, sighting->cleared_marks);
        if (sighting->time_ms < lot->record.forgotten_until_ms) {
            lots_refuse(model, shelf->level, LEDGER_TIME_OUT_OF_RANGE);
        }
        if (lots_was_blocked_at(shelf, lot, sighting->time_ms)) {
            units += lots_unmarked_before(&lot->balance, sighting->later_lots);
        }
    }
    sighting->overlap_units =
        lots_overlap(shelf, sighting->time_ms, sighting->later_lots, sighting->reported_marks);
    return units - sighting->overlap_units;
}

/* Returns the units of omitted lots, less those that may have been reported as unassigned. */
static int64_t omitted_units(const struct shelf *shelf, struct sighting *sighting)
{
    int64_t omitted = 0;
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        const struct lot *lot = &shelf->lots.items[i];
        int64_t then = lots_units_before(&lot->balance, sighting->later_lots);
        omitted += is_stated(shelf, lot, sighting) ? 0 : then;
    }
    if (sighting->net_of == NET_OF_OMITTED_LOTS) {
        sighting->unnamed_units = greater(sighting->found - lots_quantity(sighting->lots), 0);
        sighting->omitted_units = sighting->unnamed_units > 0 ? within_limit(omitted) : 0;
    }
    return omitted - lesser(omitted, sighting->unnamed_units);
}

static void list_changes(struct model *model, const struct shelf *shelf, struct sighting *sighting)
{
    uint32_t remaining = 0;
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        const struct lot *lot = &shelf->lots.items[i];
        int64_t after = is_stated(shelf, lot, sighting) ? greater(stated_quantity(lot, sighting), 0)
                                                        : lot->balance.quantity;
        const struct lot_units change = {.lot = lot->id, .quantity = after - lot->balance.quantity};
        remaining += after + lot->balance.pinned != 0;
        if (change.quantity != 0) {
            lots_append(model, &sighting->lot_changes, change);
        }
        if (lots_is_blocked(shelf, lot)) {
            sighting->more_blocked += greater(after - lot->balance.marked, 0) - lots_unmarked(lot);
        }
        sighting->largest_lot_change =
            farther_from_zero(sighting->largest_lot_change, change.quantity);
    }
    if (remaining > LIMIT_LEVEL_LOTS) {
        lots_refuse(model, shelf->level, LEDGER_LIMIT_EXCEEDED);
    }
}

static struct bytes lost_marks(struct model *model, const struct shelf *shelf,
                               const struct sighting *sighting)
{
    struct bytes later = sighting->later_lots;
    struct bytes lost = NO_LOTS;
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        const struct lot *lot = &shelf->lots.items[i];
        int64_t gone = lots_units_before(&lot->balance, later) +
                       lots_item(later, lot->id).quantity - stated_quantity(lot, sighting);
        int64_t units =
            lesser(gone - lots_unmarked_before(&lot->balance, later), lot->balance.marked);
        if (units > 0 && lot->balance.has_guessed_marks == 0 && is_stated(shelf, lot, sighting)) {
            lots_append(model, &lost, (struct lot_units){.lot = lot->id, .quantity = units});
        }
    }
    return lost;
}

/* `unassigned` is the later change of the units without a lot. */
static void revise_guesses(struct model *model, const struct shelf *shelf,
                           struct sighting *sighting, int64_t unassigned)
{
    int64_t found = sighting->found - lots_quantity(sighting->lots);
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        const struct lot *lot = &shelf->lots.items[i];
        int64_t quantity = stated_quantity(lot, sighting);
        if (lot->balance.deficit_ms >= sighting->time_ms) {
            quantity += lot->balance.deficit;
        }
        if (!is_stated(shelf, lot, sighting)) {
            found -= lots_units_before(&lot->balance, sighting->later_lots);
        } else if (quantity < 0 && lots_item(sighting->later_lots, lot->id).is_assumed != 0) {
            lots_add(model, &sighting->revised_lots,
                     (struct lot_units){.lot = lot->id, .quantity = -quantity});
        }
    }
    unassigned += greater(found, 0);
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        const struct lot *lot = &shelf->lots.items[i];
        int64_t units = lesser(lots_quantity(sighting->revised_lots) - unassigned,
                               stated_quantity(lot, sighting) - lot->balance.marked -
                                   greater(lots_item(sighting->later_lots, lot->id).quantity, 0));
        if (units > 0 && is_stated(shelf, lot, sighting) && !lots_is_blocked(shelf, lot)) {
            lots_add(model, &sighting->revised_lots,
                     (struct lot_units){.lot = lot->id, .quantity = -units});
        }
    }
}

static void judge_relabelling(struct model *model, const struct shelf *shelf,
                              struct sighting *sighting)
{
    int64_t after =
        shelf->stock.on_hand + sighting->difference - lots_quantity(sighting->lot_changes);
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        after -= shelf->lots.items[i].balance.quantity;
    }
    int64_t gained = greater(after - greater(shelf->stock.on_hand - shelf->stock.in_lots, 0), 0);
    int64_t lost = 0;
    bool is_declared = true;
    struct lot_units change;
    FOR_EACH_LOT (change, sighting->lot_changes) {
        bool is_blocked = lots_is_blocked(shelf, lots_on(shelf, change.lot));
        gained += is_blocked ? 0 : greater(change.quantity, 0);
        if (is_blocked && change.quantity < 0) {
            lost -= change.quantity;
            is_declared &= lots_item(sighting->lots, change.lot).lot.len != 0;
        }
    }
    sighting->largest_lot_change =
        farther_from_zero(sighting->largest_lot_change, lesser(lost, gained));
    if (gained > 0 && !is_declared) {
        lots_refuse(model, shelf->level, LEDGER_LOT_BLOCKED);
    }
}

/* Sums the forced sales of blocked lots since the previous observation, the newest first. */
static struct bytes blocked_sales(struct model *model, const struct stock *stock, int64_t time_ms)
{
    const struct stock_record *now = state_stock_now(stock);
    int64_t since_ms = stock_newest_observed_ms(now) < time_ms ? stock_newest_observed_ms(now)
                                                               : stock_observed_ms(now);
    struct bytes sold = NO_LOTS;
    for (uint32_t i = stock->changes.count; i > 0; i--) {
        const struct change *change = &stock->changes.items[i - 1];
        const struct history_record *row = &change->row;
        if (observations_corrects(row) && row->occurred_ms == 0) {
            break;
        }
        if (row->op == HISTORY_BLOCKED_SALE && !change->is_gone && since_ms <= row->occurred_ms &&
            row->occurred_ms <= time_ms) {
            lots_add_all(model, &sold, row->lots);
        }
    }
    return sold;
}

/* A surplus without lots is first taken for blocked units that were not really sold. */
static void doubt_blocked_sales(struct model *model, struct level level, struct sighting *sighting)
{
    const struct stock_record now = state_record(model, level.sku, level.warehouse);
    int64_t surplus =
        lesser(sighting->difference + now.observed.shortfall, LIMIT_QUANTITY - now.in_lots);
    if (model_version(model) < 6 || now.has_lots == 0 || surplus <= 0) {
        return;
    }
    sighting->involved_lots =
        blocked_sales(model, state_stock(model, level.sku, level.warehouse), sighting->time_ms);
    struct shelf shelf = lots_load(model, level, sighting->involved_lots);
    struct lot_units sold;
    FOR_EACH_LOT (sold, sighting->involved_lots) {
        const struct lot *lot = lots_on(&shelf, sold.lot);
        int64_t units =
            lesser(-sold.quantity - lot->balance.deficit, surplus - sighting->more_blocked);
        struct bytes changes = NO_LOTS;
        lots_add_all(model, &changes, sighting->lot_changes);
        lots_append(model, &changes, (struct lot_units){.lot = sold.lot, .quantity = units});
        struct shelf after = lots_load(model, level, changes);
        if (units > 0 && lots_is_blocked(&shelf, lot) && after.lots.count <= LIMIT_LEVEL_LOTS) {
            sighting->lot_changes = changes;
            sighting->more_blocked += units;
        }
        lots_free(&after);
    }
    lots_free(&shelf);
}

void lots_take_back(struct model *model, struct level level, struct bytes unsold,
                    struct stock_record *stock)
{
    struct shelf shelf = lots_load(model, level, unsold);
    struct lot_units item;
    FOR_EACH_LOT (item, unsold) {
        struct lot *lot = lots_on(&shelf, item.lot);
        lots_set_quantity(&lot->balance, lot->balance.quantity + item.quantity, model->time_ms);
        lots_store_balance(model, level, lot);
        stock->observed.lossy_lot_observations += lot->has_lost_deficit;
    }
    lots_settle(model, level);
    lots_report(model, level, unsold);
    lots_free(&shelf);
}

bool lots_measure(struct model *model, const struct ledger_command *command, struct level level,
                  struct sighting *sighting)
{
    if (!sighting->is_by_lot && (sighting->net_of & NET_OF_UNSELLABLE) == 0) {
        doubt_blocked_sales(model, level, sighting);
        return true;
    }
    struct moved later = {0};
    if (state_record(model, level.sku, level.warehouse).has_lots != 0 &&
        !lots_moved_since(model, level, sighting->time_ms, sighting->from, &later)) {
        return false;
    }
    sighting->later_lots = sighting->involved_lots = later.lots;
    lots_add_all(model, &sighting->involved_lots, sighting->lots);
    struct shelf shelf = load_observed(model, command, level, sighting);
    int64_t left_out = sighting->is_by_lot ? omitted_units(&shelf, sighting)
                                           : blocked_units_then(model, &shelf, sighting);
    sighting->found += left_out;
    sighting->difference += left_out;
    if (sighting->is_by_lot) {
        sighting->lost_marks = command->has_damaged || command->has_inspection
                                   ? NO_LOTS
                                   : lost_marks(model, &shelf, sighting);
        if (model_version(model) >= 6) {
            revise_guesses(model, &shelf, sighting, later.on_hand);
        }
        list_changes(model, &shelf, sighting);
        if (model_version(model) >= 6) {
            judge_relabelling(model, &shelf, sighting);
        }
    }
    lots_free(&shelf);
    return true;
}

void lots_observe(struct model *model, const struct ledger_command *command, struct level level,
                  const struct sighting *sighting, bool overrules, struct stock_record *stock)
{
    struct shelf shelf = load_observed(model, command, level, sighting);
    struct stock_observed *observed = &stock->observed;
    bool is_lossy = false;
    for (uint32_t i = 0; i < shelf.lots.count; i++) {
        struct lot *lot = &shelf.lots.items[i];
        const struct lot_balance before = lot->balance;
        if (is_stated(&shelf, lot, sighting)) {
            lot->balance.stated_ms = greater(sighting->time_ms, overrules ? 0 : before.stated_ms);
            lot->balance.deficit = 0;
            lot->balance.marked -=
                lesser(before.marked, lots_item(sighting->lost_marks, lot->id).quantity);
            lots_set_quantity(&lot->balance, stated_quantity(lot, sighting), model->time_ms);
            if (lot->balance.unsettled_marks > 0) {
                int64_t net = lot->balance.unsettled_marks - lot->balance.owed_marks;
                lot->balance.unsettled_marks = greater(net, 0);
                lot->balance.owed_marks = greater(-net, 0);
            }
            lots_store_balance(model, level, lot);
            observed->lossy_lot_observations += lot->has_lost_deficit;
            is_lossy = is_lossy || before.stated_ms < observed->lots_ms ||
                       before.deficit != lot->balance.deficit ||
                       before.marked != lot->balance.marked;
        }
    }
    stock->has_lots = 1;
    observed->lossy_lot_observations += is_lossy;
    if (overrules || observed->lots_ms <= sighting->time_ms) {
        observed->lots_ms = sighting->time_ms;
        observed->lots_booked_ms = model->time_ms;
    }
    if (command->kind == LEDGER_POST_COUNT) {
        observed->lots_counted_ms = sighting->time_ms;
    }
    lots_store_records(model, &shelf);
    lots_settle(model, level);
    lots_report(model, level, sighting->lot_changes);
    lots_free(&shelf);
}

void lots_submit(struct model *model, const struct ledger_command *command, const struct want *want,
                 const struct count_line *other, struct count_line *line)
{
    const struct level level = LEVEL_OF(want);
    line->is_by_lot = command->by_lot || lots_named_for(model, level).len != 0;
    if (other != NULL && other->is_by_lot != line->is_by_lot) {
        lots_refuse(model, level, LEDGER_LOT_CONFLICT);
    }
    if (!line->is_by_lot) {
        return;
    }
    if (line->from.index == 0) { /* the count is from before ledger version 4 */
        lots_refuse(model, level, LEDGER_COUNT_STALE);
    }
    struct bytes counted = lots_take_named(model, command, level, level, want->quantity);
    lots_add_all(model, &counted, other != NULL ? other->lots : NO_LOTS);
    if (lots_length(counted) > LIMIT_LEVEL_LOTS) {
        lots_refuse(model, level, LEDGER_LIMIT_EXCEEDED);
    }
    line->lots = model_version(model) >= 6 ? counted : lots_without_zeros(model, counted);
    lots_settle(model, level);
}

/* ---- undo ---- */

static bool marks_without_lot(const struct history_record *row)
{
    struct lot_units item;
    int64_t in_lots = 0;
    FOR_EACH_LOT (item, row->lots) {
        in_lots += item.marked;
    }
    return in_lots != observations_change(row).damaged + observations_change(row).inspection;
}

/* Sums the corrections to reverse, and the late movements that the restored observation saw.
 * Returns whether one of those may change the overlap of a net figure. */
static bool sum_rows_since(struct model *model, const struct stock *stock,
                           const struct imported_level *did, struct bytes *corrections,
                           struct bytes *seen)
{
    bool changes_overlap = false;
    for (uint32_t i = stock->changes.count; i > 0; i--) {
        const struct history_record *row = &stock->changes.items[i - 1].row;
        if (row->occurred_ms == 0 || !observations_is_from(row, did->from)) {
            continue;
        }
        if (!observations_corrects(row)) {
            bool was_seen = row->occurred_ms <= greater(did->before.time_ms, did->before.basis_ms);
            changes_overlap |=
                was_seen && (did->before.overlap_units > 0 || marks_without_lot(row));
            lots_add_all(model, seen, was_seen ? row->lots : NO_LOTS);
        } else if (row->import_id.len != 0 || row->occurred_ms > did->before.lots_ms) {
            lots_add_all(model, corrections, row->lots);
        }
    }
    return changes_overlap && (did->before.net_of & NET_OF_UNSELLABLE) != 0;
}

/* Returns whether the restored observation may have left out one of these lots. */
static bool may_have_omitted(struct model *model, struct level level, struct bytes moved,
                             struct withdrawn *withdrawn)
{
    const struct stock_observed *restored = &withdrawn->oldest.before;
    struct shelf shelf = lots_load(model, level, moved);
    struct lot_units item;
    bool found = false;
    FOR_EACH_LOT (item, moved) {
        if (!found && (restored->net_of & (NET_OF_UNSELLABLE | NET_OF_OMITTED_LOTS)) != 0) {
            lots_append(model, &withdrawn->involved_lots, item);
            found = lots_was_blocked_since(&shelf, lots_on(&shelf, item.lot),
                                           greater(restored->time_ms, restored->basis_ms));
        }
    }
    lots_free(&shelf);
    return found;
}

/* The undo restores the number of marks that the import stated or removed, but not their lots. */
static bool has_marks_of_unknown_lots(const struct stock_record *now,
                                      const struct withdrawn *withdrawn)
{
    const struct moved after = balance_add(balance_visible(now), 1, withdrawn->by);
    bool differ = false;
    for (int i = 0; i < MARKS; i++) {
        differ |= now->observed.marks[i].stated_ms != withdrawn->stock.observed.marks[i].stated_ms;
        differ |= now->observed.marks[i].assumed != withdrawn->stock.observed.marks[i].assumed;
    }
    return differ && after.damaged + after.inspection > 0;
}

void lots_plan_undo(struct model *model, const struct stock *stock, struct withdrawn *withdrawn)
{
    struct bytes corrections = NO_LOTS;
    struct bytes seen = NO_LOTS;
    uint32_t remaining = 0;
    int64_t freed = lesser(withdrawn->by.on_hand, 0);
    bool changes_overlap = sum_rows_since(model, stock, &withdrawn->oldest, &corrections, &seen);
    if (lots_length(corrections) > LIMIT_LISTED_LOTS || lots_length(seen) > LIMIT_LISTED_LOTS) {
        withdrawn->verdict = LEDGER_TIME_OUT_OF_RANGE;
        return;
    }
    withdrawn->involved_lots = corrections;
    withdrawn->by.lots = lots_without_zeros(model, lots_negated(model, corrections));
    changes_overlap |=
        lots_assume_other_overlap(model, &withdrawn->oldest.before, &withdrawn->stock.observed);
    withdrawn->is_incomplete = may_have_omitted(model, LEVEL_OF(stock), seen, withdrawn) ||
                               changes_overlap ||
                               has_marks_of_unknown_lots(state_stock_now(stock), withdrawn) ||
                               state_stock_now(stock)->observed.lossy_lot_observations !=
                                   withdrawn->oldest.before.lossy_lot_observations;
    struct shelf shelf = lots_load(model, LEVEL_OF(stock), withdrawn->involved_lots);
    for (uint32_t i = 0; i < shelf.lots.count; i++) {
        const struct lot_balance *balance = &shelf.lots.items[i].balance;
        int64_t change = lots_item(withdrawn->by.lots, balance->lot).quantity;
        remaining += balance->quantity + change > 0 || balance->pinned > 0;
        withdrawn->is_incomplete |= change > 0 ? balance->deficit > 0 : -change > balance->quantity;
        withdrawn->is_incomplete |= shelf.lots.items[i].has_lost_deficit;
        withdrawn->size = farther_from_zero(withdrawn->size, change);
        if (lots_is_blocked(&shelf, &shelf.lots.items[i])) {
            freed += balance->quantity - greater(balance->quantity + change, 0);
        }
    }
    if (model_version(model) >= 6 && freed > 0) {
        withdrawn->size = farther_from_zero(withdrawn->size, freed);
    }
    withdrawn->verdict = remaining > LIMIT_LEVEL_LOTS ? LEDGER_LIMIT_EXCEEDED : LEDGER_OK;
    lots_free(&shelf);
}

void lots_undo(struct model *model, struct level level, const struct withdrawn *withdrawn)
{
    struct shelf shelf = lots_load(model, level, withdrawn->involved_lots);
    int64_t fewer_marks = -withdrawn->by.damaged - withdrawn->by.inspection;
    for (int i = 0; i < MARKS; i++) {
        fewer_marks +=
            shelf.stock.observed.marks[i].hidden - withdrawn->stock.observed.marks[i].hidden;
    }
    for (uint32_t i = 0; i < shelf.lots.count; i++) {
        struct lot_balance *balance = &shelf.lots.items[i].balance;
        int64_t change = lots_item(withdrawn->by.lots, balance->lot).quantity;
        int64_t repaid = between(0, change, balance->deficit);
        balance->deficit -= repaid;
        if (change != 0 && balance->unsettled_ms >= stock_basis_ms(&shelf.stock)) {
            balance->marked += balance->unsettled_marks;
            balance->unsettled_marks = 0;
        }
        balance->stated_ms = lesser(balance->stated_ms, withdrawn->stock.observed.lots_ms);
        lots_set_quantity(balance, balance->quantity + change - repaid, model->time_ms);
        lots_drop_marks(balance, fewer_marks);
        lots_store_balance(model, level, &shelf.lots.items[i]);
    }
    lots_report(model, level, withdrawn->by.lots);
    lots_free(&shelf);
}
