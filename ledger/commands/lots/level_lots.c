/*
 * level_lots.c - loads, changes and saves the lots of one stock level. See level_lots.h.
 *
 * The terms used here are:
 * - Balance: the quantities of one lot in one stock level. A level's balances are stored together
 *   in its lot table, except that each empty balance has a separate record.
 * - Observation: a count or SetStock. An observation "by lot" reports the quantity of each lot. A
 *   lot's stated_ms is the time of the last observation that set its quantity.
 * - Booked: applied to the ledger, which can be later than the time that a command describes.
 * - Marked units, or marks: units that are damaged or in inspection.
 * - Blocked: recalled, expired or past the minimum shelf life.
 * - Deficit: units that were reported to leave a lot although the lot did not have them.
 */
#include "commands/lots/level_lots.h"

#include <assert.h>

#include "base/planted.h"
#include "commands/guard.h"
#include "commands/lots/lot_sweep.h"
#include "numbers.h"
#include "records/store_access.h"
#include "records/stored_times.h"

/* ---- lot records ---- */

bool ledger_read_lot(struct ledger *ledger, struct bytes sku, struct bytes lot,
                     struct lot_record *record)
{
    struct ledger_key key;
    struct bytes value;
    if (!ledger_get(ledger, ledger_key_lot(&key, sku, lot), &value) ||
        !stored_lot_decode(&ledger->times, value, record, &ledger->error)) {
        *record = (struct lot_record){0};
        return false;
    }
    return true;
}

void ledger_write_lot(struct ledger *ledger, struct bytes sku, struct bytes lot,
                      const struct lot_record *record)
{
    struct ledger_key key;
    struct buffer *value = ledger_encode_buffer(ledger);
    stored_lot_encode(&ledger->times, value, record);
    ledger_overwrite(ledger, ledger_key_lot(&key, sku, lot), buffer_bytes(value));
}

/* ---- loading ---- */

static bool expires_before(const struct level_lot *a, const struct level_lot *b)
{
    int64_t a_ms = a->record.expires_ms != 0 ? a->record.expires_ms : INT64_MAX;
    int64_t b_ms = b->record.expires_ms != 0 ? b->record.expires_ms : INT64_MAX;
    return a_ms != b_ms ? a_ms < b_ms : bytes_compare(a->balance.lot, b->balance.lot) < 0;
}

static void link_in_order(struct level_lots *lots, struct level_lot *lot)
{
    struct level_lot **link = &lots->first;
    while (*link != NULL && expires_before(*link, lot)) {
        link = &(*link)->next;
    }
    lot->next = *link;
    *link = lot;
}

/* Adds a stored balance to the sorted list, together with its lot's record. */
static struct level_lot *insert_lot(struct ledger *ledger, struct level_lots *lots,
                                    struct lot_balance balance)
{
    struct level_lot *lot = record_cache_allocate(&ledger->cache, sizeof *lot);
    balance.deficit_ms = time_from_stored(&ledger->times, balance.deficit_ms);
    balance.unsettled_ms = time_from_stored(&ledger->times, balance.unsettled_ms);
    balance.arrived_ms = time_from_stored(&ledger->times, balance.arrived_ms);
    balance.overruled_ms = time_from_stored(&ledger->times, balance.overruled_ms);
    /* The stored stated_ms may come from an observation that has since been undone. Cap it at the
     * time of the stock level's newest remaining observation by lot. */
    balance.stated_ms = smaller(time_from_stored(&ledger->times, balance.stated_ms),
                                lots->level->record.observed.lots_ms);
    *lot = (struct level_lot){.balance = balance};
    lot->has_record = ledger_read_lot(ledger, lots->level->key.sku, balance.lot, &lot->record);
    ledger_touch(ledger, 1);
    ledger->guard.lots_left--;
    link_in_order(lots, lot);
    return lot;
}

struct level_lots *ledger_load_lots(struct ledger *ledger, struct stock_slot *level)
{
    struct ledger_key key;
    struct bytes value;
    struct lot_table table;
    struct lot_balance balance;
    struct cache_entry entry = record_cache_entry(
        &ledger->cache, ledger_key_lot_table(&key, level->key), sizeof(struct level_lots));
    struct level_lots *lots = entry.slot;
    lots->level = level;
    if (entry.is_new && ledger_get_copy(ledger, &key, &value, &lots->hash) &&
        lot_table_decode(value, &table, &ledger->error)) {
        lots->found = true;
        lots->due_ms = table.due_ms;
        for (struct reader in = reader_of(table.balances); lot_balance_next(&in, &balance);) {
            insert_lot(ledger, lots, balance);
        }
    }
    return lots;
}

/* Returns whether one of the last two recalls was in force at any moment of the period. */
static bool was_recalled(const struct lot_record *lot, int64_t from_ms, int64_t to_ms)
{
    bool has_ended_before = !lot_is_recalled(lot) && lot->unblocked_ms <= from_ms;
    return (lot->recalled_ms <= to_ms && !has_ended_before) ||
           (lot->earlier_recalled_ms <= to_ms && lot->earlier_unblocked_ms > from_ms);
}

/* Returns the time of the last observation that set the lot to 0 by omitting it. A count sets every
 * omitted lot to 0. A SetStock skips an omitted lot that was blocked between the command's as_of
 * time and its booking. */
static int64_t stated_by_omission_ms(const struct level_lots *lots, const struct level_lot *lot)
{
    const struct stock_observed *observed = &lots->level->record.observed;
    bool was_blocked = lot_was_blocked_at(lots, lot, observed->lots_booked_ms) ||
                       was_recalled(&lot->record, observed->lots_ms, observed->lots_booked_ms);
    return was_blocked ? observed->lots_counted_ms : observed->lots_ms;
}

/* Brings an empty lot up to date with the stock level's last observation by lot. This is done on
 * loading, because an observation does not rewrite the empty lots that it omits. The observation
 * clears the lot's deficit, unless the deficit was booked after the observation. That order of
 * events is possible after an undo. */
static void apply_omission(const struct level_lots *lots, struct level_lot *lot)
{
    lot->balance = *lot->stored_empty;
    lot->has_lost_deficit = false;
    int64_t stated_ms = stated_by_omission_ms(lots, lot);
    bool is_overruled = lot->balance.overruled_ms > lots->level->record.observed.lots_booked_ms;
    if (stated_ms > lot->balance.stated_ms && !is_overruled) {
        lot->balance.stated_ms = stated_ms;
        lot->has_lost_deficit =
            lot->balance.deficit != 0 &&
            lot->balance.deficit_ms <= lots->level->record.observed.lots_booked_ms;
        lot->balance.deficit = lot->has_lost_deficit ? 0 : lot->balance.deficit;
    }
}

static struct level_lot *load_empty_lot(struct ledger *ledger, struct level_lots *lots,
                                        struct bytes id)
{
    struct ledger_key key;
    struct bytes value;
    struct lot_table table;
    struct lot_balance balance = {0};
    if (ledger_get(ledger, ledger_key_empty_lot(&key, lots->level->key, id), &value) &&
        lot_table_decode(value, &table, &ledger->error)) {
        struct reader in = reader_of(table.balances);
        (void)lot_balance_next(&in, &balance);
    }
    balance.lot = id;
    struct level_lot *lot = insert_lot(ledger, lots, balance);
    lot->stored_empty = record_cache_allocate(&ledger->cache, sizeof *lot->stored_empty);
    *lot->stored_empty = lot->balance;
    apply_omission(lots, lot);
    ledger_check_lot_budget(ledger);
    return lot;
}

struct level_lot *level_lots_get(struct ledger *ledger, struct level_lots *lots, struct bytes id)
{
    for (struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        if (bytes_equal(lot->balance.lot, id)) {
            return lot;
        }
    }
    return load_empty_lot(ledger, lots, id);
}

void level_lots_set_date(struct level_lots *lots, struct level_lot *lot,
                         const struct lot_units *named)
{
    struct level_lot **link = &lots->first;
    lot->record.expires = named->expires;
    lot->record.expires_ms = lot_expiry_ms(named->expires, named->expires_ms);
    lot->is_record_changed = true;
    if (lot->stored_empty != NULL && !lot->is_balance_changed) {
        apply_omission(lots, lot); /* the new date may mean that the lot was blocked */
    }
    while (*link != lot) {
        link = &(*link)->next;
    }
    *link = lot->next;
    link_in_order(lots, lot);
}

/* ---- saving ---- */

static bool belongs_in_table(const struct level_lot *lot)
{
    return lot->balance.quantity != 0 || lot->balance.pinned != 0;
}

static void write_balance(const struct ledger *ledger, struct buffer *out,
                          struct lot_balance balance)
{
    balance.deficit_ms =
        balance.deficit != 0 ? time_to_stored(&ledger->times, balance.deficit_ms) : 0;
    balance.stated_ms = time_to_stored(&ledger->times, balance.stated_ms);
    balance.unsettled_ms = lot_has_unsettled_marks(&balance)
                               ? time_to_stored(&ledger->times, balance.unsettled_ms)
                               : 0;
    balance.arrived_ms = time_to_stored(&ledger->times, balance.arrived_ms);
    balance.overruled_ms = time_to_stored(&ledger->times, balance.overruled_ms);
    lot_balance_write(out, &balance);
}

/* Writes the records of one lot that are stored outside the table. */
static void save_lot(struct ledger *ledger, struct stock_key level, struct level_lot *lot)
{
    struct ledger_key key;
    if (lot->is_record_changed) {
        if (lot->has_record) { /* other warehouses may have the lot */
            ledger_schedule_lot_refresh(ledger, level.sku);
        }
        ledger_write_lot(ledger, level.sku, lot->balance.lot, &lot->record);
        lot->has_record = true;
    }
    if (lot->is_balance_changed && !belongs_in_table(lot)) {
        struct buffer *value = ledger_encode_buffer(ledger);
        lot_table_begin(value, 0);
        write_balance(ledger, value, lot->balance);
        ledger_overwrite(ledger, ledger_key_empty_lot(&key, level, lot->balance.lot),
                         buffer_bytes(value));
    }
    if (lot->is_balance_changed) {
        lot->stored_empty = NULL;
    }
    lot->is_record_changed = false;
    lot->is_balance_changed = false;
}

/* Returns the next time at which a lot becomes blocked or short-dated, or 0 if none will. A lot is
 * short-dated during the last shipping_window_ms in which it may be shipped. */
static int64_t next_due_ms(const struct level_lots *lots, int64_t now_ms)
{
    const struct stock_record *stock = &lots->level->record;
    int64_t due_ms = INT64_MAX;
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        enum lot_state state = lot_state_at(&lot->record, stock, now_ms);
        if (lot->balance.quantity != 0 && lot->record.expires_ms != 0 && state != LOT_BLOCKED) {
            int64_t window_ms = state == LOT_AVAILABLE ? stock->shipping_window_ms : 0;
            due_ms = smaller(due_ms, lot_shipping_ends_ms(&lot->record, stock) - window_ms);
        }
    }
    return due_ms == INT64_MAX ? 0 : larger(due_ms, LOT_DUE_FIRST_TIME_MS);
}

void ledger_refuse_full_table(struct ledger *ledger, struct stock_key level)
{
    ledger_refuse(ledger, refusal_of(level, LEDGER_LIMIT_EXCEEDED),
                  STOCK_KEY_FORMAT " would have more than %d lots; write off old lots, or count "
                                   "the stock level by lot",
                  STOCK_KEY_ARGUMENTS(level), LIMIT_LEVEL_LOTS);
}

/* The decoder checks the ranges of stored balances, so only a faulty rule can fail here. */
static void assert_invariants(const struct level_lot *lot)
{
    const struct lot_balance *balance = &lot->balance;
    assert(balance->quantity >= 0 && balance->quantity <= LIMIT_QUANTITY);
    assert(balance->marked >= 0 && balance->marked <= balance->quantity);
    assert(balance->deficit >= 0 && balance->deficit <= LIMIT_QUANTITY);
    assert(lot->next == NULL || !expires_before(lot->next, lot));
    (void)balance;
}

static void save_table(struct ledger *ledger, struct level_lots *lots)
{
    struct ledger_key key;
    struct buffer *value = ledger_encode_buffer(ledger);
    uint32_t count = 0;
    lot_table_begin(value, lots->due_ms);
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        assert_invariants(lot);
        if (belongs_in_table(lot)) {
            write_balance(ledger, value, lot->balance);
            count++;
        }
    }
    ledger_key_lot_table(&key, lots->level->key);
    if (count > LIMIT_LEVEL_LOTS) {
        ledger_refuse_full_table(ledger, lots->level->key);
    } else if (count != 0) {
        ledger_put(ledger, &key, lots->found ? &lots->hash : NULL, buffer_bytes(value),
                   &lots->hash);
        lots->found = true;
    } else if (lots->found) {
        ledger_remove(ledger, &key, lots->hash);
        lots->found = false;
    }
}

void ledger_save_lots(struct ledger *ledger, struct level_lots *lots)
{
    int64_t due_ms = next_due_ms(lots, ledger_now_ms(ledger));
    bool is_changed = due_ms != lots->due_ms;
    if (is_changed) {
        ledger_move_lot_due(ledger, lots->level->key, lots->due_ms, due_ms);
        lots->due_ms = due_ms;
    }
    for (struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        is_changed = is_changed || lot->is_balance_changed;
        if (lot->is_balance_changed && lot->has_lost_deficit) {
            lots->level->record.observed.lossy_lot_observations++;
            lot->has_lost_deficit = false;
        }
        save_lot(ledger, lots->level->key, lot);
    }
    if (is_changed) {
        save_table(ledger, lots);
    }
}

/* ---- quantities ---- */

void level_lots_set_totals(const struct level_lots *lots, int64_t time_ms,
                           struct stock_record *stock)
{
    int64_t marks_left = stock_unsellable(stock);
    stock->in_lots = 0;
    stock->blocked = 0;
    stock->short_dated = 0;
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        enum lot_state state = lot_state_at(&lot->record, stock, time_ms);
        stock->in_lots = smaller(stock->in_lots + lot->balance.quantity, LIMIT_QUANTITY);
        if (state == LOT_BLOCKED || (state == LOT_SHORT_DATED && !PLANTED(WINDOW_IGNORED))) {
            /* Leave marked units out of these totals. They already count as unsellable, and would
             * otherwise be subtracted from the available stock twice. */
            int64_t marked = smaller(lot->balance.marked, marks_left);
            int64_t *total = state == LOT_BLOCKED ? &stock->blocked : &stock->short_dated;
            *total = smaller(*total + lot->balance.quantity - marked, LIMIT_QUANTITY);
            marks_left -= marked;
        }
    }
}

bool lot_was_blocked_at(const struct level_lots *lots, const struct level_lot *lot, int64_t time_ms)
{
    const struct lot_record *record = &lot->record;
    int64_t shelf_life_ms = stock_past_shelf_life_ms(&lots->level->record, time_ms);
    return was_recalled(record, time_ms, time_ms) ||
           (record->expires_ms != 0 && record->expires_ms - shelf_life_ms <= time_ms);
}

void lot_balance_add(struct lot_balance *balance, int64_t change, int64_t now_ms)
{
    int64_t quantity = balance->quantity + change;
    if (quantity < 0) {
        balance->deficit = smaller(balance->deficit - quantity, LIMIT_QUANTITY);
        balance->deficit_ms = now_ms;
    }
    balance->quantity = clamp(quantity, 0, LIMIT_QUANTITY);
    int64_t excess = balance->marked - clamp(balance->marked, 0, balance->quantity);
    if (excess != 0) {
        balance->marked -= excess;
        balance->unsettled_marks =
            clamp(balance->unsettled_marks + excess, -LIMIT_QUANTITY, LIMIT_QUANTITY);
        balance->unsettled_ms = now_ms;
    }
}

void lot_balance_forget_marks(struct lot_balance *balance, int64_t units)
{
    if (units > 0) {
        balance->unsettled_marks = smaller(balance->unsettled_marks, 0);
        balance->marked = larger(balance->marked - units, 0);
    }
}

void level_lots_forget_marks(struct level_lots *lots, int64_t units)
{
    for (struct level_lot *lot = lots->first; lot != NULL && units > 0; lot = lot->next) {
        if (lot->balance.marked != 0 || lot->balance.unsettled_marks > 0) {
            lot_balance_forget_marks(&lot->balance, units);
            lot->is_balance_changed = true;
        }
    }
}
