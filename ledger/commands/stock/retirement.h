/* retirement.h - keeps a retired SKU off sale when its units move to another warehouse. */
#ifndef LEDGER_COMMANDS_STOCK_RETIREMENT_H
#define LEDGER_COMMANDS_STOCK_RETIREMENT_H

#include "state.h"

/* Call this before a return or a transfer moves units of `source` to `warehouse`. If that warehouse
 * has no stock level for the SKU, and the SKU is retired in all others, creates a retired one. */
void ledger_inherit_retirement(struct ledger *ledger, const struct ledger_command *command,
                               struct stock_key source, uint32_t warehouse);

#endif
