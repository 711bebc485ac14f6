/*
 * count_missing.h - finds how many SKUs of a count (stocktake) are still uncounted. The API does
 * not return that number for a stocktake of a whole warehouse, so this module pages through the
 * uncounted lines.
 */
#ifndef CLUSTER_COUNT_MISSING_H
#define CLUSTER_COUNT_MISSING_H

#include "cli/cli.h"
#include "output/readable.h"

struct missing_skus {
    int64_t count;
    bool more; /* true if the scan stopped early, so more SKUs may be uncounted */
};

/* Stores the number of uncounted SKUs in `missing`. The scan normally stops after a fixed number of
 * pages, which may all be empty. If `scan_until_found` is true, the scan continues until it finds
 * an uncounted SKU or reaches the last page. If a call fails, returns its verdict and sets
 * `message`. */
hf_verdict count_missing(struct cli *cli, const char *count_id, bool scan_until_found,
                         struct missing_skus *missing, struct error *message);
/* Formats the result into `out`, such as "1,234" or "100,000 or more", and returns `out`. */
const char *count_missing_text(const struct missing_skus *missing, char out[READABLE_BYTES]);

#endif
