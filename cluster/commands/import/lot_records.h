/*
 * lot_records.h - imports what a SetStock cannot carry: recalls, and lots without a quantity. This
 * precedes the quantities, so that recalled units are never for sale. A file neither lifts a recall
 * nor changes a date.
 */
#ifndef CLUSTER_LOT_RECORDS_H
#define CLUSTER_LOT_RECORDS_H

#include "stock_list.h"

/* A dry run only announces the recalls. Returns false after reporting a failure, and the quantities
 * must then not be sent. */
bool import_lot_records(const struct import *import, const struct stock_list *list);

#endif
