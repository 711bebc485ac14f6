/*
 * past_stocks.h - shows stock levels at a past time, for the --at option of `stock get` and `stock
 * list`.
 */
#ifndef CLUSTER_PAST_STOCKS_H
#define CLUSTER_PAST_STOCKS_H

#include "cli/moment.h"

/* Prints the stock levels in `keys` as they were at `at_ms`. If `keys` is NULL, prints all levels
 * that match the warehouse and SKU prefix of `filter`. The client must already be connected. */
void show_past_stocks(struct cli *cli, int64_t at_ms, const hf_stock_key *keys, size_t count,
                      const hf_stock_filter *filter);

#endif
