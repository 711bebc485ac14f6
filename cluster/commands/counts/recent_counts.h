/*
 * recent_counts.h - finds when each stock level was last counted, and whether it is in an open
 * count. The source is the counts (stocktakes) that the ledger still retains.
 *
 * A stock level's own counted_at field is not enough to plan counts, because SetStock sets it too,
 * for example when another system sends its quantities.
 */
#ifndef CLUSTER_RECENT_COUNTS_H
#define CLUSTER_RECENT_COUNTS_H

#include "base/id_table.h"
#include "cli/cli.h"

struct counted_level {
    /* When the level was last counted, or 0 if no count is known. Only count lines that were posted
     * (applied to the stock level) are considered. */
    int64_t counted_at_ms;
    /* True if an open count has a line for the level that is not posted yet. */
    bool is_in_open_count;
};

/* Initialize it to zero. */
struct recent_counts {
    struct id_table ids;  /* the count ids */
    struct id_table keys; /* see stock_keys.h */
    struct buffer levels; /* a struct counted_level for each key */
};

/* Reads the counts of one warehouse, or of all warehouses if `warehouse` is 0. Returns false after
 * reporting an error. */
bool recent_counts_read(struct recent_counts *counts, struct cli *cli, uint32_t warehouse);
struct counted_level recent_counts_of(const struct recent_counts *counts, const char *sku,
                                      uint32_t warehouse);
bool recent_counts_have_id(const struct recent_counts *counts, const char *count_id);
void recent_counts_free(struct recent_counts *counts);

#endif
