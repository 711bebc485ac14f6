/*
 * arrivals.c - when the units come that are on their way to a stock.
 *
 * A stock has a record for each time at which something is expected, and in it how many units that
 * is, whatever transfers bring them. So what is to come until Friday is read in one go, and nobody
 * looks through all transfers. Only they write here: shipment.c. The sum of a stock's records is
 * its `incoming`.
 */
#include <assert.h>

#include "commands/transfers/transfer.h"
#include "records/store_access.h"

void ledger_expect(struct ledger *ledger, struct stock_key level, int64_t expected_ms,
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
        struct buffer *encoded = ledger_value(ledger);
        arrivals_record_encode(encoded, quantity);
        ledger_put(ledger, &key, found ? &before : NULL, buffer_bytes(encoded), NULL);
    }
}
