/* stock_totals.h - adds up the rows of each stock level. read_stock.c defines the terms. */
#ifndef CLUSTER_STOCK_TOTALS_H
#define CLUSTER_STOCK_TOTALS_H

#include "stock_reader.h"

/* Handles a row whose stock level already has the row `first`. On failure, `why` is the rest of a
 * sentence that the caller begins with the SKU. */
[[nodiscard]] bool stock_totals_add(struct stock_reader *reader, struct stock_row *first,
                                    const struct stock_row *duplicate, struct error *why);
/* Applies the rules that need all rows of a stock level. Call it once, after the last row. */
void stock_totals_finish(struct stock_reader *reader);
/* Prints what became of the negative rows, if there were any. */
void stock_totals_report_negative(const struct stock_reader *reader);

#endif
