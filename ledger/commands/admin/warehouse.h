/*
 * warehouse.h - tracks which warehouses are disabled.
 */
#ifndef LEDGER_COMMANDS_ADMIN_WAREHOUSE_H
#define LEDGER_COMMANDS_ADMIN_WAREHOUSE_H

#include "state.h"

/* Reads ledger->state.has_disabled_warehouse from the store. */
[[nodiscard]] bool ledger_load_disabled(struct ledger *ledger, struct error *error);
/* Returns whether the warehouse is disabled. Reads the store only if some warehouse is disabled. */
bool ledger_is_disabled(struct ledger *ledger, uint32_t warehouse);

#endif
