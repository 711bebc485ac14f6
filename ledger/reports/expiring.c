/*
 * expiring.c - see expiring.h.
 */
#include "reports/expiring.h"

#include "commands/lots/level_lots.h"

void expiring_read_lots(struct ledger *ledger, struct stock_key key,
                        const struct stock_record *stock, struct buffer *lots)
{
    struct stock_slot level = {.key = key, .record = *stock};
    record_cache_clear(&ledger->cache);
    for (const struct level_lot *lot = ledger_load_lots(ledger, &level)->first; lot != NULL;
         lot = lot->next) {
        if (lot->record.expires_ms != 0 &&
            lot_state_at(&lot->record, stock, ledger_now_ms(ledger)) != LOT_BLOCKED) {
            lot_units_write(
                lots, &(struct lot_units){.lot = lot->balance.lot,
                                          .quantity = lot_unmarked(lot),
                                          .expires_ms = lot_shipping_ends_ms(&lot->record, stock)});
        }
    }
    record_cache_clear(&ledger->cache); /* it points to `level` */
}

int64_t expiring_units(struct bytes lots, struct expected_sales sales)
{
    struct lot_units lot;
    int64_t supply = -sales.at_once;
    int64_t unsold = 0;
    for (struct reader in = reader_of(lots);
         lot_units_next(&in, &lot) && lot.expires_ms <= sales.until_ms;) {
        if (lot.expires_ms > sales.from_ms) {
            double days = (double)(lot.expires_ms - sales.from_ms) / (double)SETTING_DAY_MS;
            supply += lot.quantity;
            double left = (double)supply - (sales.per_day > 0 ? sales.per_day * days : 0);
            unsold = left > (double)unsold ? (int64_t)left : unsold;
        }
    }
    return unsold;
}
