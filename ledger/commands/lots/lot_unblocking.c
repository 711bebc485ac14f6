/*
 * lot_unblocking.c - approvals and warnings for unblocked units. See lot_unblocking.h.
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

static void warn(struct ledger *ledger)
{
    if (!ledger_is_refused(ledger)) {
        ledger->result->message =
            "units that were expired or past a minimum shelf life may now be sold; if that is a "
            "mistake, correct the lot's date or the warehouse's minimum shelf life";
    }
}

/* `units` only informs the approver. */
static void require_approval(struct ledger *ledger, const struct ledger_command *command,
                             struct stock_key level, int64_t units)
{
    if (ledger_limits_effects(ledger) && command->approved_by.len == 0) {
        limits_note_excess(ledger, EXCESS_UNBLOCKING, level, units, 0);
    }
}

static bool relaxes_lot(const struct lot_record *before, const struct lot_record *after)
{
    bool expires_later = before->expires_ms != 0 &&
                         (after->expires_ms == 0 || after->expires_ms > before->expires_ms);
    return expires_later || (lot_is_recalled(before) && !lot_is_recalled(after));
}

void ledger_check_lot_change(struct ledger *ledger, const struct ledger_command *command,
                             const struct lot_record *after)
{
    struct stock_key key = {command->sku, 0};
    struct stock_slot level;
    struct lot_record before;
    if (!ledger_has(ledger, FEATURE_SAFE_LOTS) ||
        !ledger_read_lot(ledger, command->sku, command->lot, &before) ||
        !relaxes_lot(&before, after)) {
        return;
    }
    int64_t in_transit = units_in_transit(ledger, command->sku);
    for (int i = 0; i < LIMIT_PAGE_RECORDS && ledger_next_level_of_sku(ledger, &key); i++) {
        require_approval(ledger, command, key,
                         stored_quantity(ledger, key, command->lot) + in_transit);
        ledger_read_stock(ledger, key, &level);
        if (command->kind == LEDGER_PUT_LOT && is_blocked(ledger, &before, &level.record) &&
            !is_blocked(ledger, after, &level.record)) {
            warn(ledger);
        }
    }
    /* The SKU may have no stock level yet. Otherwise one of the calls above takes precedence. */
    require_approval(ledger, command, (struct stock_key){command->sku, ledger_warehouse(0)}, 0);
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
    require_approval(ledger, command, level->key, units);
    warn(ledger);
}

static bool is_blocked_only_at(struct ledger *ledger, const struct stock_record *source,
                               struct level_lots *destination, struct bytes id)
{
    const struct level_lot *lot = level_lots_get(ledger, destination, id);
    return is_blocked(ledger, &lot->record, source) && !lot_is_blocked(ledger, destination, lot);
}

/* Returns the line's units that are still away, and that arriving would unblock. */
static int64_t units_to_unblock(struct ledger *ledger, const struct stock_record *source,
                                struct level_lots *destination, struct bytes line)
{
    struct lot_units shipped;
    int64_t units = 0;
    for (struct reader in = reader_of(line); lot_units_next(&in, &shipped);) {
        if (is_blocked_only_at(ledger, source, destination, shipped.lot)) {
            units += shipped.quantity - shipped.arrived;
        }
    }
    return units;
}

void ledger_check_warehouse_change(struct ledger *ledger, const struct posting *posting,
                                   struct stock_key source, const struct lot_list *arriving,
                                   struct bytes line_before)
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
        if (is_blocked_only_at(ledger, &origin.record, lots, arriving->items[i].lot)) {
            units += arriving->items[i].quantity;
        }
    }
    /* Units of an assumed lot can arrive under another name. */
    units = larger(units, units_to_unblock(ledger, &origin.record, lots, line_before) -
                              units_to_unblock(ledger, &origin.record, lots, *posting->line_lots));
    if (units != 0) {
        require_approval(ledger, posting->command, posting->stock->key, units);
        warn(ledger);
    }
}
