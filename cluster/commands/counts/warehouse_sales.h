/*
 * warehouse_sales.h - the net sales of each SKU in each warehouse, from one pass over the history.
 * A report for each warehouse would scan all stock levels each time.
 */
#ifndef CLUSTER_WAREHOUSE_SALES_H
#define CLUSTER_WAREHOUSE_SALES_H

#include "commands/reports/abc_ranking.h"

/* Initialize it to zero. */
struct warehouse_sales {
    struct id_table warehouses;
    struct buffer rankings; /* a struct abc_ranking for each of `warehouses` */
};

/* Reads the sales in the period and warehouse of `query`. `any_level` is one that the caller may
 * read. Returns false after reporting an error. */
bool warehouse_sales_read(struct warehouse_sales *sales, struct cli *cli,
                          hf_v1_get_report_request query, hf_stock_key any_level);
/* Returns the warehouse's SKUs with net sales, unclassified. Valid until the next call. */
struct abc_ranking *warehouse_sales_of(struct warehouse_sales *sales, uint32_t warehouse);
void warehouse_sales_free(struct warehouse_sales *sales);

#endif
