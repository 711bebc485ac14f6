/* lot_pages.h - reads the lots of the stock levels that an export visits, a page at a time. */
#ifndef CLUSTER_LOT_PAGES_H
#define CLUSTER_LOT_PAGES_H

#include "cli/level_reads.h"

/* To initialize, set the first three members and zero the others. */
struct lot_pages {
    struct cli *cli;
    const char *sku_prefix; /* may be NULL */
    uint32_t warehouse;     /* 0 for all */

    hf_v1_list_lot_stock_response *page;
    char *token; /* from which an outdated page is read again; NULL for the first page */
    size_t at;   /* the first item that may still be needed */
};

/* Finds the rows of a stock level, at `min_log_index` or later. Levels must be requested in key
 * order. The rows are valid until the next call. Returns false after reporting a failed call. */
bool lot_pages_find(struct lot_pages *lots, const hf_v1_stock *stock, uint64_t min_log_index,
                    struct level_lot_rows *rows);
void lot_pages_free(struct lot_pages *lots);

#endif
