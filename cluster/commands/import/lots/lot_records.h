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

#endif
