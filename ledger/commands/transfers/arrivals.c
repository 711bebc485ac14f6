/*
 * arrivals.c - the expected arrival times of incoming units.
 *
 * A stock level has one record for each time at which units are expected. The record holds the
 * total over all transfers. The units due by a given date can thus be read with one range scan,
 * without reading any transfers. Only shipment.c changes these records. A stock level's records add
 * up to its `incoming` quantity.
 *
 * If a transfer has an expected time, there is also a record for each lot that it carries. The
 * available-to-promise query uses these records to exclude the lots that will not be sellable.
 */
#include <assert.h>

#include "commands/transfers/transfer.h"
#include "ledger/lot.h"
#include "records/store_access.h"

/* Adds `change` to the units that are expected at expected_ms. An empty `lot` selects the record of
 * the total. */
static void change_record(struct ledger *ledger, struct stock_key level, int64_t expected_ms,
                          struct bytes lot, int64_t change)
{
    struct ledger_key key;
    struct bytes value;
    int64_t quantity = 0;
    assert(change >= -LIMIT_QUANTITY && change <= LIMIT_QUANTITY);
    ledger_key_lot_arrivals(&key, level, expected_ms, lot);
    bool found = ledger_get(ledger, &key, &value) &&
                 arrivals_record_decode(value, &quantity, &ledger->error);
    struct hash128 before = found ? ledger_record_hash(&key, value) : (struct hash128){0};
    quantity += change;
    if (quantity < 0) {
        ledger_inconsistent(ledger,
                            "the incoming quantity of %.*s is less than a transfer's quantity",
                            (int)level.sku.len, (const char *)level.sku.data);
    } else if (quantity == 0) {
        ledger_remove(ledger, &key, before);
    } else {
        struct buffer *encoded = ledger_encode_buffer(ledger);
        arrivals_record_encode(encoded, quantity);
        ledger_put(ledger, &key, found ? &before : NULL, buffer_bytes(encoded), NULL);
    }
}

void ledger_change_arrivals(struct ledger *ledger, struct stock_key level, int64_t expected_ms,
                            int64_t change)
{
    change_record(ledger, level, expected_ms, BYTES_LITERAL(""), change);
}

void ledger_change_lot_arrivals(struct ledger *ledger, const struct transfer_record *transfer,
                                const struct transfer_line *line, int64_t sign)
{
    struct lot_units item;
    if (transfer->expected_ms == 0 || line->quantity == 0) {
        return;
    }
    for (struct reader in = reader_of(line->lots); lot_units_next(&in, &item);) {
        if (item.quantity > item.arrived) {
            change_record(ledger, (struct stock_key){line->sku, transfer->to_warehouse},
                          transfer->expected_ms, item.lot, sign * (item.quantity - item.arrived));
        }
    }
}
