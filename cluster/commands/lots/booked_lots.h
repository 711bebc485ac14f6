/*
 * booked_lots.h - notes on the recalled and expired units that the ledger knows of. Nothing stops
 * a till from selling those, so staff must still take them off the shelf.
 *
 * If a read fails, these functions print a warning and leave the exit code alone.
 */
#ifndef CLUSTER_BOOKED_LOTS_H
#define CLUSTER_BOOKED_LOTS_H

#include "cli/cli.h"

/* Lists the warehouses that have units of the lot on hand. Warehouse 0 means all. */
void note_warehouses_with_lot(struct cli *cli, const char *sku, const char *lot,
                              uint32_t warehouse);

/* Warns after a date check if units of an expired lot are on hand. sku_prefix may be NULL. */
void note_expired_lots(struct cli *cli, const char *sku_prefix, uint32_t warehouse);

#endif
