/*
 * lot_unblocking.c - counts the units that a command unblocks. See lot_unblocking.h.
 */
#include "commands/lots/lot_unblocking.h"

#include "commands/guard.h"
#include "commands/lots/lot_sweep.h"
#include "commands/stock/limits.h"
#include "commands/stock/stock.h"
#include "records/store_access.h"

/* Reads one quantity without loading the stock level's other lots. */
static int64_t stored_quantity(struct ledger *ledger, struct stock_key level, struct bytes lot)
{
    struct ledger_key key;
    struct bytes value;
    struct lot_table table;
    struct lot_balance balance;
    if (ledger_get(ledger, ledger_key_lot_table(&key, level), &value) &&
        lot_table_decode(value, &table, &ledger->error)) {
        for (struct reader in = reader_of(table.balances); lot_balance_next(&in, &balance);) {
            if (bytes_equal(balance.lot, lot)) {
                return balance.quantity;
            }
        }
    }
    return 0;
}

static bool is_blocked(const struct ledger *ledger, const struct lot_record *lot,
                       const struct stock_record *stock)
{
    return lot_state_at(lot, stock, ledger_now_ms(ledger)) == LOT_BLOCKED;
}

/* Assumes the worst if the SKU has too many stock levels. */
static int64_t units_in_transit(struct ledger *ledger, struct bytes sku)
{
    struct stock_key key = {sku, 0};
    struct stock_slot level;
    int64_t units = 0;
    for (int i = 0; ledger_next_level_of_sku(ledger, &key); i++) {
        ledger_read_stock(ledger, key, &level);
        units += level.record.incoming;
        if (i == LIMIT_PAGE_RECORDS || units > LIMIT_QUANTITY) {
            return LIMIT_QUANTITY;
        }
    }
    return units;
}

static void warn_of_units(struct ledger *ledger, int64_t units)
{
    if (units != 0 && !ledger_is_refused(ledger)) {
        ledger->result->message =
            "units that were expired or past a minimum shelf life may now be sold; if that is a "
            "mistake, correct the lot's date or the warehouse's minimum shelf life";
    }
}

void ledger_check_lot_change(struct ledger *ledger, const struct ledger_command *command,
                             const struct lot_record *after)
{
    struct stock_key key = {command->sku, 0};
    struct stock_slot level;
    struct lot_record before;
    if (!ledger_has(ledger, FEATURE_SAFE_LOTS) || lot_is_recalled(after)) {
        return;
    }
    int64_t in_transit = units_in_transit(ledger, command->sku);
    (void)ledger_read_lot(ledger, command->sku, command->lot, &before);
    for (int i = 0; ledger_next_level_of_sku(ledger, &key); i++) {
        if (i == LIMIT_PAGE_RECORDS) {
            limits_count_adjustment(ledger, command, key, LIMIT_QUANTITY);
            return;
        }
        ledger_read_stock(ledger, key, &level);
        if (is_blocked(ledger, &before, &level.record) &&
            !is_blocked(ledger, after, &level.record)) {
            int64_t units = stored_quantity(ledger, key, command->lot) + in_transit;
            limits_count_adjustment(ledger, command, key, units);
            if (command->kind != LEDGER_UNBLOCK_LOT) {
                warn_of_units(ledger, units);
            }
        }
    }
}

void ledger_check_shelf_life_change(struct ledger *ledger, const struct ledger_command *command,
                                    struct stock_slot *level, const struct stock_record *before)
{
    if (!ledger_has(ledger, FEATURE_SAFE_LOTS) ||
        level->record.min_shelf_life_ms >= before->min_shelf_life_ms) {
        return;
    }
    const struct level_lots *lots = ledger_load_lots(ledger, level);
    int64_t units = units_in_transit(ledger, level->key.sku);
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        if (is_blocked(ledger, &lot->record, before) && !lot_is_blocked(ledger, lots, lot)) {
            units += lot->balance.quantity;
        }
    }
    limits_count_adjustment(ledger, command, level->key, units);
    warn_of_units(ledger, units);
}

void ledger_check_warehouse_change(struct ledger *ledger, const struct posting *posting,
                                   struct stock_key source, const struct lot_list *arriving)
{
    struct stock_slot origin;
    int64_t units = 0;
    if (!ledger_has(ledger, FEATURE_SAFE_LOTS) || posting->command->discard ||
        source.warehouse == posting->stock->key.warehouse) {
        return;
    }
    struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    ledger_read_stock(ledger, source, &origin);
    for (uint32_t i = 0; i < arriving->count; i++) {
        const struct level_lot *lot = level_lots_get(ledger, lots, arriving->items[i].lot);
        if (is_blocked(ledger, &lot->record, &origin.record) &&
            !lot_is_blocked(ledger, lots, lot)) {
            units += arriving->items[i].quantity;
        }
    }
    if (posting->op != HISTORY_RETURN) { /* a return cannot wait for approval */
        limits_count_adjustment(ledger, posting->command, posting->stock->key, units);
    }
    warn_of_units(ledger, units);
}
