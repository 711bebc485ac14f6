/*
 * stock_sums.h - prints the stock of SKUs across all warehouses.
 */
#ifndef CLUSTER_STOCK_SUMS_H
#define CLUSTER_STOCK_SUMS_H

#include "cli/cli.h"

/* Prints the stock of each SKU operand, per warehouse and in total. If promise_by_ms is 0, prints
 * the current quantities. Otherwise prints the units that can be promised by that time. */
void show_stock_sums(struct cli *cli, int64_t promise_by_ms);

#endif
