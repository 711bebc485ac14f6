/*
 * lot_records.h - imports the lot data that a SetStock command cannot express: recalls, and lots
 * without a quantity.
 *
 * This data is imported before the quantities, so that recalled units are never for sale. An import
 * never lifts a recall, and never changes a lot's existing expiry date.
 */
#ifndef CLUSTER_LOT_RECORDS_H
#define CLUSTER_LOT_RECORDS_H

#include "commands/import/stock_list.h"

/* Sends the list's recalls and its lots without a quantity to the ledger. A dry run only prints the
 * recalls. Returns false after reporting a failure. The caller must then not send the
 * quantities. */
bool import_lot_records(const struct import *import, const struct stock_list *list);

/* Returns true if import_lot_records creates the lot, so that its name is not checked. */
bool lot_is_created_first(const struct lot_rows *lots, const char *sku, const struct file_lot *lot);
/* Returns a lot that import_lot_records will recall and that `similar` resembles, or nullptr.
 * Call it after lot_records_read_known. */
const char *find_planned_recall(const struct lot_rows *lots, const hf_named_lot *similar);
/* Reads the lots that may need a command, unless they were read before. Returns false after
 * reporting a failed call. */
[[nodiscard]] bool lot_records_read_known(struct cli *cli, const struct lot_rows *lots);

#endif
