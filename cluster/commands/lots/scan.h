/* scan.h - reads a GS1 barcode from the command line, and finds its item. */
#ifndef CLUSTER_SCAN_H
#define CLUSTER_SCAN_H

#include "cli/cli.h"
#include "gs1.h"

#define SCAN_BYTES 1024

struct scan {
    struct gs1_code code;
    /* NULL if the barcode has no GTIN (product number). Valid until the subcommand or batch ends
     * (kept_text.h). */
    const char *sku;
};

/* Reads a barcode that must contain a lot number, and prints what was read to stderr. Returns false
 * after reporting a problem. */
bool scan_lot(struct cli *cli, const char *text, struct scan *scan);

/* Returns the expiry date, or else the best-before date, or else "". */
const char *scan_date(const struct scan *scan);

#endif
