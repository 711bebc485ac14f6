/*
 * stock_sums.h - prints the stock of SKUs across all warehouses.
 */
#ifndef CLUSTER_STOCK_SUMS_H
#define CLUSTER_STOCK_SUMS_H

#include "cli/verb.h"

/* The SKUs of the operands, each in all warehouses, and in all of them together. promise_by_ms 0:
 * as they are now; else how many can be promised for then. */
void show_stock_sums(struct verb *verb, int64_t promise_by_ms);

#endif
