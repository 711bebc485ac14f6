/*
 * lot_sweep.c - refreshes the totals `blocked` and `short_dated` of stock levels as their lots
 * expire or are recalled. See lot_sweep.h.
 *
 * A LOT_DUE row schedules a refresh. Its key has a time and a stock level. Two special time values,
 * LOT_DUE_REST_OF_SKU and LOT_DUE_REST_OF_LEDGER, are due at once. They schedule a range of stock
 * levels, which begins at the one in the key.
 */
#include "commands/lots/lot_sweep.h"

#include "commands/lots/level_lots.h"
#include "commands/stock/posting.h"
#include "commands/stock/stock.h"
#include "numbers.h"
#include "records/store_access.h"

/* The row of a command on a lot lists that lot without units, so that the lot's trace has it. */
static void write_lot_row(struct ledger *ledger, struct stock_slot *level,
                          const struct ledger_command *command)
{
    struct posting posting = {.stock = level, .op = HISTORY_LOT, .command = command};
    if (command != NULL && command->lot.len != 0 && ledger_has(ledger, FEATURE_TRACED_RECALLS)) {
        struct buffer *list = ledger_encode_buffer(ledger);
        lot_units_write(list, &(struct lot_units){.lot = command->lot});
        posting.lots = record_cache_copy(&ledger->cache, buffer_bytes(list));
    }
    ledger_apply_posting(ledger, &posting);
}

void ledger_refresh_lots(struct ledger *ledger, struct stock_slot *level,
                         const struct ledger_command *command)
{
    struct level_lots *lots = ledger_load_lots(ledger, level);
    struct stock_record current = level->record;
    level_lots_set_totals(lots, ledger_now_ms(ledger), &current);
    if (current.blocked != level->record.blocked ||
        current.short_dated != level->record.short_dated) {
        write_lot_row(ledger, level, command);
    } else {
        ledger_save_lots(ledger, lots); /* the next refresh may be due at another time */
    }
}

/* ---- LOT_DUE rows ---- */

static void put_due_row(struct ledger *ledger, int64_t time_ms, struct stock_key level)
{
    struct ledger_key row;
    ledger_overwrite(ledger, ledger_key_lot_due(&row, time_ms, level),
                     bytes_of(ledger_row_mark, sizeof ledger_row_mark));
    ledger->first_lot_ms = smaller(ledger->first_lot_ms, time_ms);
}

void ledger_move_lot_due(struct ledger *ledger, struct stock_key level, int64_t from_ms,
                         int64_t to_ms)
{
    struct ledger_key row;
    if (from_ms != 0) {
        ledger_remove_row(ledger, ledger_key_lot_due(&row, from_ms, level));
    }
    if (to_ms != 0) {
        put_due_row(ledger, to_ms, level);
    }
}

void ledger_schedule_lot_refresh(struct ledger *ledger, struct bytes sku)
{
    const struct stock_key smallest_level = {BYTES_LITERAL("\x01"), 1};
    if (sku.len != 0) {
        put_due_row(ledger, LOT_DUE_REST_OF_SKU, (struct stock_key){sku, 1});
    } else if (ledger_has_any(ledger, LEDGER_KIND_LOT_TABLE)) {
        put_due_row(ledger, LOT_DUE_REST_OF_LEDGER, smallest_level);
    }
}

/* Finds the earliest LOT_DUE row, and sets ledger->first_lot_ms to its time. `level` points into
 * `row`. */
static bool find_earliest_due_row(struct ledger *ledger, struct ledger_key *row,
                                  struct stock_key *level)
{
    struct ledger_key from;
    int64_t time_ms;
    ledger_key_due_from(&from, LEDGER_KIND_LOT_DUE, ledger->first_lot_ms);
    ledger->first_lot_ms = INT64_MAX;
    if (!ledger_find_first_key(ledger, &from, bytes_of(NULL, 0), row)) {
        return false;
    }
    if (!ledger_key_read_level_due(ledger_key_bytes(row), &time_ms, level)) {
        ledger_inconsistent(ledger, "invalid key in the schedule of lots");
        return false;
    }
    ledger->first_lot_ms = time_ms;
    return true;
}

void ledger_load_lot_due(struct ledger *ledger)
{
    struct ledger_key row;
    struct stock_key level;
    ledger->first_lot_ms = 0;
    (void)find_earliest_due_row(ledger, &row, &level);
}

/* ---- the sweep ---- */

/* The cost of refreshing a stock level, in the ledger's unit of work, which is one order line. Each
 * lot of the level adds 1. ledger_touch adds a cost to ledger->touched. */
enum { LEVEL_WORK = 4 };

struct lot_sweep {
    struct ledger *ledger;
    const struct ledger_command *command;
    uint32_t work_before; /* ledger->touched when the sweep began */
};

static bool has_budget(const struct lot_sweep *sweep)
{
    return sweep->ledger->touched - sweep->work_before < LIMIT_LOT_SWEEP_LINES &&
           !ledger_failed(sweep->ledger);
}

static void refresh_level(const struct lot_sweep *sweep, struct stock_key key)
{
    struct ledger *ledger = sweep->ledger;
    if (sweep->command == NULL) { /* an approved command lives in the cache */
        record_cache_clear(&ledger->cache);
    }
    ledger_touch(ledger, LEVEL_WORK);
    struct stock_slot *level = ledger_load_stock_as_stored(ledger, key);
    if (level->record.has_lots == 0) {
        ledger_inconsistent(ledger, "lots are stored for " STOCK_KEY_FORMAT ", which has none",
                            STOCK_KEY_ARGUMENTS(key));
        return;
    }
    ledger_refresh_lots(ledger, level, sweep->command);
}

/* Refreshes the stock levels from `first` on. If the work budget runs out, schedules the remaining
 * levels for a later sweep. `range` is LOT_DUE_REST_OF_SKU or LOT_DUE_REST_OF_LEDGER. */
static void refresh_range(const struct lot_sweep *sweep, int64_t range, struct stock_key first)
{
    struct ledger *ledger = sweep->ledger;
    struct ledger_key from;
    struct ledger_key sku_end;
    struct ledger_key found;
    struct stock_key level;
    ledger_key_lot_table(&from, first);
    ledger_key_sku_end(&sku_end, LEDGER_KIND_LOT_TABLE, first.sku);
    struct bytes end =
        range == LOT_DUE_REST_OF_SKU ? ledger_key_bytes(&sku_end) : bytes_of(NULL, 0);
    ledger_touch(ledger, 1);
    while (ledger_find_first_key(ledger, &from, end, &found)) {
        if (!ledger_key_read_stock(ledger_key_bytes(&found), &level)) {
            ledger_inconsistent(ledger, "invalid key of a lot table");
            return;
        }
        if (!has_budget(sweep)) {
            put_due_row(ledger, range, level);
            return;
        }
        refresh_level(sweep, level);
        from = found;
        from.data[from.len++] = 0; /* the smallest key after `found` */
    }
}

bool ledger_next_level_of_sku(struct ledger *ledger, struct stock_key *level)
{
    struct ledger_key from;
    struct ledger_key end;
    struct ledger_key found;
    struct stock_key next;
    if (level->warehouse == UINT32_MAX) {
        return false;
    }
    ledger_touch(ledger, 1);
    ledger_key_stock(&from, (struct stock_key){level->sku, level->warehouse + 1});
    ledger_key_sku_end(&end, LEDGER_KIND_STOCK, level->sku);
    if (!ledger_find_first_key(ledger, &from, ledger_key_bytes(&end), &found)) {
        return false;
    }
    if (!ledger_key_read_stock(ledger_key_bytes(&found), &next)) {
        ledger_inconsistent(ledger, "invalid stock level key");
        return false;
    }
    level->warehouse = next.warehouse;
    return true;
}

/* Records a command that changed no total in the SKU's first stock level that has lots. */
static void record_in_first_level(struct ledger *ledger, const struct ledger_command *command)
{
    struct stock_key key = {command->sku, 0};
    struct stock_slot level;
    for (int i = 0; i < LIMIT_PAGE_RECORDS && ledger_next_level_of_sku(ledger, &key); i++) {
        ledger_read_stock(ledger, key, &level);
        if (level.record.has_lots != 0) {
            write_lot_row(ledger, ledger_load_stock_as_stored(ledger, key), command);
            return;
        }
    }
}

void ledger_refresh_sku(struct ledger *ledger, const struct ledger_command *command)
{
    const struct lot_sweep sweep = {ledger, command, ledger->touched};
    uint32_t first_row = ledger->state.sub;
    refresh_range(&sweep, LOT_DUE_REST_OF_SKU, (struct stock_key){command->sku, 1});
    if (ledger->state.sub == first_row && ledger_has(ledger, FEATURE_TRACED_RECALLS)) {
        record_in_first_level(ledger, command);
    }
}

void ledger_sweep_lots(struct ledger *ledger)
{
    const struct lot_sweep sweep = {ledger, NULL, ledger->touched};
    struct ledger_key row;
    struct stock_key level;
    while (has_budget(&sweep) && find_earliest_due_row(ledger, &row, &level) &&
           ledger->first_lot_ms <= ledger_now_ms(ledger)) {
        if (ledger->first_lot_ms >= LOT_DUE_FIRST_TIME_MS) {
            refresh_level(&sweep, level); /* also reschedules the level's LOT_DUE row */
        } else {
            ledger_remove_row(ledger, &row);
            refresh_range(&sweep, ledger->first_lot_ms, level);
        }
    }
}
