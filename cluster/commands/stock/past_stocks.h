/*
 * past_stocks.h - stocks as they were at a time: what --at makes of `stock get` and `stock list`.
 */
#ifndef CLUSTER_PAST_STOCKS_H
#define CLUSTER_PAST_STOCKS_H

#include "cli/moment.h"

/* keys NULL: all that there were; then only those of the filter's warehouse and SKUs. The verb is
 * connected. */
void show_past_stocks(struct verb *verb, int64_t at_ms, const hf_stock_key *keys, size_t count,
                      const hf_stock_filter *filter);

#endif
