/*
 * tabulate.h - formats the client library's results as tables. Each kind of table has an array of
 * headings and a function that adds a row.
 */
#ifndef CLUSTER_TABULATE_H
#define CLUSTER_TABULATE_H

#include <holdfast/messages.h>

#include "table.h"

/* In the stock table, the last column has no heading. It holds notes such as "retired" or "low",
 * and is usually empty. */
extern const char *const stock_headings[];
void tabulate_stock(struct table *table, const hf_v1_stock *stock);
/* tabulate_line adds a row to a table with either of these two sets of headings. */
extern const char *const placed_line_headings[];
extern const char *const backordered_line_headings[];
void tabulate_line(struct table *table, const hf_v1_line *line);
extern const char *const failed_line_headings[];
/* For ORDER_CONFLICT, a failed line's `available` is the quantity that the order has. */
extern const char *const conflicting_line_headings[];
void tabulate_failed_line(struct table *table, const hf_v1_failed_line *line);
extern const char *const order_line_headings[];
void tabulate_order_line(struct table *table, const hf_v1_order_line *line);
extern const char *const adjustment_headings[];
void tabulate_adjustment(struct table *table, const hf_v1_waiting_adjustment *adjustment);
extern const char *const transfer_headings[];
void tabulate_transfer(struct table *table, const hf_v1_transfer_on_its_way *transfer);
/* Adds one cell with the condition of the units, which is empty if they are sellable. */
void tabulate_transfer_condition(struct table *table, const hf_v1_transfer_on_its_way *transfer);
extern const char *const transfer_line_headings[];
/* Adds the first two cells of a transfer line: its SKU and its source warehouse. Warehouse 0 means
 * an outside supplier. */
void tabulate_transfer_source(struct table *table, const char *sku, uint32_t warehouse);
void tabulate_transfer_line(struct table *table, const hf_v1_line *line);
extern const char *const warehouse_headings[];
void tabulate_warehouse(struct table *table, const hf_v1_warehouse *warehouse);
/* Use history_headings for the history of one stock level, with `with_stock` false. Use
 * change_headings for several stock levels, with `with_stock` true, which adds the SKU and
 * warehouse to the row. */
extern const char *const history_headings[];
extern const char *const change_headings[];
void tabulate_history_row(struct table *table, bool with_stock, const hf_v1_history_row *row);
/* Adds one cell with the details of a history row that have no column of their own. Usually that is
 * only an order id or a reason. */
void tabulate_history_details(struct table *table, const hf_v1_history_row *row);
/* The table of `stock movements`. A row sums the changes that one kind of operation made to one
 * stock level. */
extern const char *const kind_sum_headings[];
void tabulate_kind_sum(struct table *table, const hf_v1_stock_movements *stock,
                       const hf_v1_kind_sum *kind);
extern const char *const past_stock_headings[];
void tabulate_past_stock(struct table *table, const hf_past_stock *stock);

#endif
