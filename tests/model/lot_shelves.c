/*
 * lot_shelves.c - the lots of one stock level. The model has one array of all balances, where the
 * ledger has tables and records of empty lots.
 */
#include <stdlib.h>

#include "lots.h"

/* ---- states ---- */

static bool is_too_old(const struct shelf *shelf, const struct lot *lot, int64_t time_ms)
{
    return lot->record.expires != 0 &&
           time_ms + shelf->stock.min_shelf_life_ms >= lot->record.expires_ms;
}

bool lots_is_blocked(const struct shelf *shelf, const struct lot *lot)
{
    return is_too_old(shelf, lot, shelf->now_ms) ||
           (lot->record.recalled_ms != 0 && lot->record.unblocked_ms == 0);
}

bool lots_is_short_dated(const struct shelf *shelf, const struct lot *lot)
{
    return !lots_is_blocked(shelf, lot) &&
           is_too_old(shelf, lot, shelf->now_ms + shelf->stock.shipping_window_ms);
}

bool lots_was_blocked_at(const struct shelf *shelf, const struct lot *lot, int64_t time_ms)
{
    bool had_begun = lot->record.recalled_ms != 0 && lot->record.recalled_ms <= time_ms;
    bool had_ended = lot->record.unblocked_ms != 0 && lot->record.unblocked_ms <= time_ms;
    int64_t policy_change_ms =
        shelf->stock.min_shelf_life_ms - stock_past_shelf_life_ms(&shelf->stock, time_ms);
    return is_too_old(shelf, lot, time_ms - policy_change_ms) || (had_begun && !had_ended) ||
           (lot->record.earlier_recalled_ms <= time_ms &&
            time_ms < lot->record.earlier_unblocked_ms);
}

bool lots_was_blocked_since(const struct shelf *shelf, const struct lot *lot, int64_t time_ms)
{
    return lots_is_blocked(shelf, lot) || time_ms < lot->record.unblocked_ms;
}

/* ---- loading ---- */

struct known_lot *lots_find(const struct model *model, struct bytes sku, struct bytes lot)
{
    for (uint32_t i = 0; i < model->lots.count; i++) {
        struct known_lot *known = &model->lots.items[i];
        if (bytes_equal(known->id, lot) && bytes_equal(known->sku, sku)) {
            return known;
        }
    }
    return NULL;
}

static bool is_in(const struct stocked_lot *stocked, struct level level)
{
    return stocked->warehouse == level.warehouse && bytes_equal(stocked->sku, level.sku);
}

static struct stocked_lot *find_stocked(const struct model *model, struct level level,
                                        struct bytes lot)
{
    for (uint32_t i = 0; i < model->stocked_lots.count; i++) {
        struct stocked_lot *stocked = &model->stocked_lots.items[i];
        if (is_in(stocked, level) && bytes_equal(stocked->balance.lot, lot)) {
            return stocked;
        }
    }
    return NULL;
}

/* `stocked` is NULL if the stock level has never had the lot. */
static void set_balance(const struct shelf *shelf, struct lot *lot,
                        const struct stocked_lot *stocked)
{
    const struct stock_observed *observed = &shelf->stock.observed;
    struct lot_balance *balance = &lot->balance;
    *balance = stocked != NULL ? stocked->balance : (struct lot_balance){.lot = lot->id};
    balance->stated_ms = lesser(balance->stated_ms, observed->lots_ms);
    /* An observation also states the empty lots that it omits. */
    bool was_recalled = (lot->record.recalled_ms <= observed->lots_booked_ms &&
                         observed->lots_ms < lot->record.unblocked_ms) ||
                        (lot->record.earlier_recalled_ms <= observed->lots_booked_ms &&
                         observed->lots_ms < lot->record.earlier_unblocked_ms);
    int64_t omitted_ms = was_recalled || lots_was_blocked_at(shelf, lot, observed->lots_booked_ms)
                             ? observed->lots_counted_ms
                             : observed->lots_ms;
    if (balance->quantity == 0 && balance->pinned == 0 && balance->stated_ms < omitted_ms &&
        balance->overruled_ms <= observed->lots_booked_ms) {
        balance->stated_ms = omitted_ms;
        lot->has_lost_deficit =
            balance->deficit != 0 && balance->deficit_ms <= observed->lots_booked_ms;
        balance->deficit *= !lot->has_lost_deficit;
    }
}

static void add_to_shelf(const struct model *model, struct shelf *shelf, struct bytes id,
                         const struct stocked_lot *stocked)
{
    const struct known_lot *known = lots_find(model, shelf->level.sku, id);
    struct lot *lot = array_add(&shelf->lots);
    *lot = (struct lot){.id = id,
                        .record = known != NULL ? known->record : (struct lot_record){0},
                        .exists = known != NULL};
    set_balance(shelf, lot, stocked);
}

static int by_expiry(const void *left, const void *right)
{
    const struct lot *a = left;
    const struct lot *b = right;
    if (a->record.expires_ms == b->record.expires_ms) {
        return bytes_compare(a->id, b->id);
    }
    if (a->record.expires == 0 || b->record.expires == 0) {
        return a->record.expires == 0 ? 1 : -1;
    }
    return a->record.expires_ms < b->record.expires_ms ? -1 : 1;
}

static uint32_t position_on(const struct shelf *shelf, struct bytes lot)
{
    uint32_t i = 0;
    while (i < shelf->lots.count && !bytes_equal(shelf->lots.items[i].id, lot)) {
        i++;
    }
    return i;
}

struct shelf lots_load(const struct model *model, struct level level, struct bytes others)
{
    struct shelf shelf = {.level = level,
                          .stock = state_record(model, level.sku, level.warehouse),
                          .now_ms = model->time_ms,
                          .version = model_version(model)};
    struct lot_units other;
    for (uint32_t i = 0; i < model->stocked_lots.count; i++) {
        const struct stocked_lot *stocked = &model->stocked_lots.items[i];
        if (stocked->balance.quantity + stocked->balance.pinned != 0 && is_in(stocked, level)) {
            add_to_shelf(model, &shelf, stocked->balance.lot, stocked);
        }
    }
    FOR_EACH_LOT (other, others) {
        if (position_on(&shelf, other.lot) == shelf.lots.count) {
            add_to_shelf(model, &shelf, other.lot, find_stocked(model, level, other.lot));
        }
    }
    if (shelf.lots.count > 1) {
        qsort(shelf.lots.items, shelf.lots.count, sizeof *shelf.lots.items, by_expiry);
    }
    return shelf;
}

void lots_free(struct shelf *shelf)
{
    free(shelf->lots.items);
}

struct lot *lots_on(const struct shelf *shelf, struct bytes lot)
{
    uint32_t position = position_on(shelf, lot);
    if (position == shelf->lots.count) {
        abort();
    }
    return &shelf->lots.items[position];
}

void lots_set_record(const struct model *model, struct shelf *shelf, struct bytes lot,
                     struct lot_record record)
{
    struct lot *changed = lots_on(shelf, lot);
    *changed = (struct lot){.id = lot, .record = record, .exists = true, .has_new_record = true};
    set_balance(shelf, changed, find_stocked(model, shelf->level, lot));
    qsort(shelf->lots.items, shelf->lots.count, sizeof *shelf->lots.items, by_expiry);
}

bool model_lot_in_stock(const struct model *model, struct bytes sku, uint32_t warehouse,
                        uint32_t position, struct lot_balance *balance)
{
    struct shelf shelf =
        lots_load(model, (struct level){sku, ledger_warehouse(warehouse)}, NO_LOTS);
    bool found = position < shelf.lots.count;
    if (found) {
        *balance = shelf.lots.items[position].balance;
    }
    lots_free(&shelf);
    return found;
}

/* ---- storing ---- */

void lots_store_balance(struct model *model, struct level level, const struct lot *lot)
{
    struct stocked_lot *stocked = find_stocked(model, level, lot->id);
    stocked = stocked != NULL ? stocked : array_add(&model->stocked_lots);
    *stocked = (struct stocked_lot){state_text(model, level.sku), level.warehouse, lot->balance};
    stocked->balance.lot = state_text(model, lot->id);
    stocked->balance.deficit_ms *= lot->balance.deficit != 0;
    stocked->balance.unsettled_ms *= (lot->balance.unsettled_marks | lot->balance.owed_marks) != 0;
}

void lots_store_records(struct model *model, const struct shelf *shelf)
{
    struct bytes sku = state_text(model, shelf->level.sku);
    for (uint32_t i = 0; i < shelf->lots.count; i++) {
        const struct lot *lot = &shelf->lots.items[i];
        if (!lot->has_new_record) {
            continue;
        }
        struct known_lot *known = lots_find(model, sku, lot->id);
        if (known != NULL) {
            lots_refresh_later(model, sku);
        } else {
            known = array_add(&model->lots);
        }
        *known = (struct known_lot){sku, state_text(model, lot->id), lot->record};
    }
}

/* ---- quantities ---- */

int64_t lots_unmarked(const struct lot *lot)
{
    return lot->balance.quantity - lot->balance.marked;
}

void lots_set_quantity(struct lot_balance *balance, int64_t quantity, int64_t now_ms)
{
    balance->deficit = within_limit(balance->deficit + greater(-quantity, 0));
    balance->deficit_ms = quantity < 0 ? now_ms : balance->deficit_ms;
    balance->quantity = between(0, quantity, LIMIT_QUANTITY);
    int64_t fitting = between(0, balance->marked, balance->quantity);
    balance->unsettled_marks = within_limit(balance->unsettled_marks + balance->marked - fitting);
    balance->unsettled_ms = balance->marked != fitting ? now_ms : balance->unsettled_ms;
    balance->marked = fitting;
}

int64_t lots_units_before(const struct lot_balance *balance, struct bytes later)
{
    int64_t units = balance->quantity - balance->deficit - lots_item(later, balance->lot).quantity;
    return between(0, units, LIMIT_QUANTITY);
}

int64_t lots_unmarked_before(const struct lot_balance *balance, struct bytes later)
{
    int64_t marks = balance->marked + balance->unsettled_marks - balance->owed_marks -
                    lots_item(later, balance->lot).marked;
    return greater(lots_units_before(balance, later) - greater(marks, 0), 0);
}

void lots_drop_marks(struct lot_balance *balance, int64_t units)
{
    if (units > 0) {
        balance->marked -= lesser(units, balance->marked);
        balance->unsettled_marks = lesser(balance->unsettled_marks, 0);
    }
}

int64_t lots_forget_marks(struct model *model, struct level level, struct bytes others,
                          int64_t units)
{
    struct shelf shelf = lots_load(model, level, others);
    int64_t lost = 0;
    for (uint32_t i = 0; units > 0 && i < shelf.lots.count; i++) {
        struct lot *lot = &shelf.lots.items[i];
        if (lot->balance.marked > 0 || lot->balance.unsettled_marks > 0) {
            lots_drop_marks(&lot->balance, units);
            lots_store_balance(model, level, lot);
            lost += lot->has_lost_deficit;
        }
    }
    lots_free(&shelf);
    return lost;
}

void lots_sum(const struct model *model, struct level level, int64_t time_ms,
              struct stock_record *stock)
{
    struct shelf shelf = lots_load(model, level, NO_LOTS);
    int64_t marks = stock->damaged + stock->inspection;
    shelf.now_ms = time_ms;
    stock->in_lots = stock->blocked = stock->short_dated = 0;
    for (uint32_t i = 0; i < shelf.lots.count; i++) {
        const struct lot *lot = &shelf.lots.items[i];
        int64_t marked = lesser(lot->balance.marked, marks);
        stock->in_lots = within_limit(stock->in_lots + lot->balance.quantity);
        if (lots_is_blocked(&shelf, lot)) {
            stock->blocked = within_limit(stock->blocked + lot->balance.quantity - marked);
            marks -= marked;
        } else if (lots_is_short_dated(&shelf, lot)) {
            stock->short_dated = within_limit(stock->short_dated + lot->balance.quantity - marked);
            marks -= marked;
        }
    }
    lots_free(&shelf);
}
