/*
 * unsellable.h - keeps an import from selling units that its file shows as not for sale.
 *
 * Reading records such units in each row. Before anything is sent, they are compared with those
 * that the ledger already withholds. If the file shows more, a stock list stops. A feed reports
 * only that stock level, and refuses its row only if that leaves less on sale (edits/feed_gain.h),
 * because stale quantities oversell too. console/imports/unsellable.js makes the same comparison.
 */
#ifndef CLUSTER_UNSELLABLE_H
#define CLUSTER_UNSELLABLE_H

#include "stock_reader.h"

/* Sets row->unsellable, or applies --zero-unsellable. Call it after the quantities are read.
 * Fails only if the ledger's lots cannot be read. */
[[nodiscard]] bool unsellable_take(struct stock_reader *reader, struct bytes sku,
                                   struct stock_row *row, struct error *error);
void unsellable_merge(struct stock_row *sum, const struct stock_row *row);
/* Flags a stock level whose row without a lot may be a subtotal. Returns true if it did. */
bool unsellable_take_subtotal(const struct stock_reader *reader, struct stock_row *sum);
void unsellable_free(struct unsellable_columns *columns);

/* Returns the units that the ledger keeps off sale, and that this cause can stand for. */
int64_t unsellable_withheld(const hf_v1_stock *stock, enum unsellable_cause cause);
/* Returns true if the row would put such units on sale. `stock` is NULL for a new stock level. */
bool unsellable_would_sell(const struct import *import, const struct stock_list *list,
                           const struct stock_row *row, const hf_v1_stock *stock);
/* Explains the cause, and names the options that settle it, also in `remedies` unless it is NULL.
 */
void unsellable_describe(const struct import *import, const struct stock_list *list,
                         enum unsellable_cause cause, struct error *text,
                         struct remedies *remedies);
/* Adds that explanation for a row. */
void unsellable_add_error(const struct import *import, const struct stock_list *list, size_t row,
                          struct line_errors *line_errors);

#endif
