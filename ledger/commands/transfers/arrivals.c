/*
 * arrivals.c - when the units come that are on their way to a stock.
 *
 * A stock has a record for each time at which something is expected, and in it how many units that
 * is, whatever transfers bring them. So what is to come until Friday is read in one go, and nobody
 * looks through all transfers. Only they write here: shipment.c. The sum of a stock's records is
 * its `incoming`.
 */
#include "machine.h"

bool ledger_expect(struct ledger *ledger, struct bytes sku, uint32_t warehouse, int64_t expected_ms,
                   int64_t change, struct error *error)
{
    struct ledger_key key;
    ledger_key_arrivals(&key, sku, warehouse, expected_ms);
    struct hash128 before = {0};
    struct bytes value;
    int64_t quantity = 0;
    bool found;
    if (!ledger_load(ledger, &key, &value, &found, error)) {
        return false;
    }
    if (found) {
        before = ledger_record_hash(&key, value);
        if (!arrivals_record_decode(value, &quantity, error)) {
            return false;
        }
    }
    quantity += change;
    if (quantity < 0) {
        return ledger_contradiction(
            error, "the incoming quantity of %.*s is less than a transfer's quantity", (int)sku.len,
            (const char *)sku.data);
    }
    if (quantity == 0) {
        return ledger_remove(ledger, &key, before, error);
    }
    struct buffer *encoded = ledger_value(ledger);
    arrivals_record_encode(encoded, quantity);
    return ledger_put(ledger, &key, found ? &before : NULL, buffer_bytes(encoded), NULL, error);
}
