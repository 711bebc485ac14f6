/*
 * count_scan.h - reads the stored lines of a count (a stocktake). Unlike ledger_list_count_lines,
 * it loads no stock levels and no history.
 */
#ifndef LEDGER_COUNT_SCAN_H
#define LEDGER_COUNT_SCAN_H

#include "ledger/ledger.h"

/* The arguments are valid only during the call, which must not use the ledger. Returns false to
 * stop the scan. */
typedef bool (*ledger_count_line_visit)(void *context, struct bytes sku,
                                        const struct count_line *line);
/* Visits the lines by SKU. The visitor must limit the work. */
[[nodiscard]] bool ledger_scan_count_lines(struct ledger *ledger, const struct count_record *count,
                                           ledger_count_line_visit visit, void *context,
                                           struct error *error);

#endif
