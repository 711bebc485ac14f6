/*
 * arrivals.c - the expected arrival times of incoming units.
 *
 * A stock level has one record for each time at which units are expected. The record holds the
 * total over all transfers. The units due by a given date can thus be read with one range scan,
 * without reading any transfers. Only shipment.c changes these records. Their sum is the stock
 * level's `incoming`.
 */
#include <assert.h>

#include "commands/transfers/transfer.h"
#include "records/store_access.h"

void ledger_change_arrivals(struct ledger *ledger, struct stock_key level, int64_t expected_ms,
                            int64_t change)
{
    struct ledger_key key;
    struct bytes value;
    int64_t quantity = 0;
    assert(change >= -LIMIT_QUANTITY && change <= LIMIT_QUANTITY);
    ledger_key_arrivals(&key, level, expected_ms);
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
