/*
 * past_stocks.h - stocks as they were at a time: what --at makes of `stock get` and `stock list`.
 */
#ifndef CLUSTER_PAST_STOCKS_H
#define CLUSTER_PAST_STOCKS_H

#include "cli/moment.h"
#include "cli/reading.h"

#define AT_OPTION(target_)                                                                         \
    {.kind = OPTION_TEXT,                                                                          \
     .name = "at",                                                                                 \
     .target = &(target_),                                                                         \
     .value_name = "TIME",                                                                         \
     .max = LIMIT_TEXT_BYTES,                                                                      \
     .help = "Show stock as of this time, " MOMENT_HELP "; a date means the start of that day"}

/* keys NULL: all that there were; then only those of the filter's warehouse and SKUs. The verb is
 * connected. */
void show_past_stocks(struct verb *verb, int64_t at_ms, const hf_stock_key *keys, size_t count,
                      const hf_stock_filter *filter, struct reading *reading);

#endif
