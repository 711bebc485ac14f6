/* hints.h - lets a read announce its lookups, which in a large ledger mostly wait for memory. */
#ifndef LEDGER_HINTS_H
#define LEDGER_HINTS_H

#include "base/bytes.h"

struct ledger;

/* Tells the store that this stock level will be read soon. Ignores an invalid SKU. */
void ledger_prefetch_stock(const struct ledger *ledger, struct bytes sku, uint32_t warehouse);

#endif
