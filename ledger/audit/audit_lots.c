/*
 * audit_lots.c - audits the records of lots:
 * - A lot table lists the units of each lot in one stock level.
 * - A schedule row says when an expiry date next affects a stock level.
 * - A pin holds units of a particular lot for an order.
 *
 * A stock level's totals `blocked` and `short_dated` may be out of date, because a sweep updates
 * them gradually (lot_sweep.h). The audit therefore checks only their range.
 */
#include "audit/audit_run.h"
#include "commands/lots/lot_sweep.h"
#include "ledger/lot.h"
#include "numbers.h"

/* Returns the checksum of a lot's pinned units. The audit adds it up over all orders and subtracts
 * it over all lot tables, so the sum is 0 if they agree. ledger_key_empty_lot is used only because
 * it encodes the stock level and the lot uniquely. */
static uint64_t pin_checksum(struct stock_key level, struct bytes lot, int64_t pinned)
{
    struct ledger_key key;
    return (hash64_of(ledger_key_bytes(ledger_key_empty_lot(&key, level, lot))) | 1) *
           (uint64_t)pinned;
}

void audit_order_lots(struct audit_run *run, struct bytes id, const struct order_record *order)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        struct lot_units item;
        struct lot_units sum = {0};
        for (struct reader in = reader_of(line->lots); lot_units_next(&in, &item);) {
            run->lots.pin_checksum += pin_checksum(STOCK_KEY_OF(line), item.lot, item.pinned);
            sum.pinned += item.pinned;
            sum.quantity += item.quantity;
            sum.arrived += item.arrived;
        }
        if (sum.pinned > order_line_held(line) || sum.arrived > line->returned ||
            sum.quantity - sum.arrived > line->deducted - line->returned) {
            audit_violation(run, "order %.*s: the lots of a line exceed its units", (int)id.len,
                            (const char *)id.data);
        }
    }
}

bool audit_lot(struct audit_run *run, struct bytes key, struct bytes value, struct error *)
{
    struct lot_record record;
    struct bytes sku;
    struct bytes lot;
    struct error why;
    if (!ledger_key_read_lot(key, &sku, &lot) || !lot_record_decode(value, &record, &why) ||
        !lot_expiry_check(record.expires, record.expires_ms, &why)) {
        audit_violation(run, "a lot has an invalid key or record");
    }
    return true;
}

static enum store_result get(const struct audit_run *run, const struct ledger_key *key,
                             struct bytes *value, struct error *error)
{
    return run->store.ops->get(run->store.store, ledger_key_kind(key), ledger_key_bytes(key), value,
                               error);
}

/* Checks the stock level's record against `in_lots`, the total units in its lot table. */
static bool check_totals(struct audit_run *run, struct stock_key level, int64_t in_lots,
                         struct error *error)
{
    struct stock_record stock;
    struct ledger_key key;
    struct bytes value;
    struct error why;
    enum store_result result = get(run, ledger_key_stock(&key, level), &value, error);
    if (result == STORE_ERROR) {
        return false;
    }
    run->lots.tables_with_units += in_lots != 0;
    if (result == STORE_ABSENT || !stock_record_decode(value, &stock, &why) ||
        stock.has_lots == 0 || stock.in_lots != smaller(in_lots, LIMIT_QUANTITY) ||
        stock.blocked + stock.short_dated > in_lots) {
        audit_violation(run, "the lots of " STOCK_KEY_FORMAT " do not match the stock level",
                        STOCK_KEY_ARGUMENTS(level));
    }
    return true;
}

bool audit_lot_table(struct audit_run *run, struct bytes key, struct bytes value,
                     struct error *error)
{
    struct lot_table table;
    struct lot_balance balance;
    struct stock_key level;
    struct ledger_key related_key;
    struct error why;
    int64_t in_lots = 0;
    if (!ledger_key_read_stock(key, &level) || !lot_table_decode(value, &table, &why)) {
        audit_violation(run, "a lot table has an invalid key or record");
        return true;
    }
    for (struct reader in = reader_of(table.balances); lot_balance_next(&in, &balance);) {
        struct bytes record;
        enum store_result result =
            get(run, ledger_key_lot(&related_key, level.sku, balance.lot), &record, error);
        if (result == STORE_ERROR) {
            return false;
        }
        if (result == STORE_ABSENT) {
            audit_violation(run, "stock " STOCK_KEY_FORMAT " has the unknown lot %.*s",
                            STOCK_KEY_ARGUMENTS(level), (int)balance.lot.len,
                            (const char *)balance.lot.data);
        }
        in_lots += balance.quantity;
        run->lots.pin_checksum -= pin_checksum(level, balance.lot, balance.pinned);
    }
    run->lots.tables_due += table.due_ms != 0;
    return check_totals(run, level, in_lots, error) &&
           (table.due_ms == 0 ||
            audit_row(run, ledger_key_lot_due(&related_key, table.due_ms, level),
                      "the lot schedule row", level.sku, error));
}

bool audit_empty_lot(struct audit_run *run, struct bytes, struct bytes value, struct error *)
{
    struct lot_table table = {0};
    struct lot_balance balance;
    struct error why;
    bool is_valid = lot_table_decode(value, &table, &why);
    struct reader in = reader_of(table.balances);
    if (!is_valid || !lot_balance_next(&in, &balance) || balance.quantity != 0 ||
        balance.pinned != 0) {
        audit_violation(run, "the record of an empty lot is invalid or has units");
    }
    return true;
}

bool audit_lot_due(struct audit_run *run, struct bytes key, struct bytes, struct error *)
{
    struct stock_key level;
    int64_t time_ms;
    if (!ledger_key_read_level_due(key, &time_ms, &level)) {
        audit_violation(run, "a lot schedule row has an invalid key");
    } else if (time_ms >= LOT_DUE_FIRST_TIME_MS) {
        run->lots.due_rows++;
    }
    return true;
}

void audit_lot_sums(struct audit_run *run)
{
    if (run->lots.tables_with_units != run->lots.levels_with_units) {
        audit_violation(run, "%" PRIu64 " lot tables for %" PRIu64 " stock levels with lots",
                        run->lots.tables_with_units, run->lots.levels_with_units);
    }
    if (run->lots.due_rows != run->lots.tables_due) {
        audit_violation(run, "%" PRIu64 " lot schedule rows for %" PRIu64 " lot tables with dates",
                        run->lots.due_rows, run->lots.tables_due);
    }
    if (run->lots.pin_checksum != 0) {
        audit_violation(run, "the pinned units of lots differ from the pins of the orders");
    }
}
