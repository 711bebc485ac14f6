/*
 * scan_transfers.c - finds the incoming units that a reorder can count on.
 *
 * The arrivals records would be cheaper to read, but only a transfer has the condition of its
 * units.
 */
#include "reports/level_table.h"
#include "reports/scan.h"

struct transfer_scan {
    struct report_scan *scan;
    int64_t due_ms;
    struct level_table *due;
};

static bool add_transfer(void *context, struct bytes transfer_id,
                         const struct transfer_record *transfer, struct bytes cursor)
{
    struct transfer_scan *walk = context;
    struct report_scan *scan = walk->scan;
    bool is_due = transfer->expected_ms != 0 && transfer->expected_ms <= walk->due_ms;
    (void)transfer_id;
    (void)cursor;
    if (!is_due || transfer->condition != 0 ||
        (scan->warehouse != 0 && transfer->to_warehouse != scan->warehouse)) {
        return report_scan_step(scan);
    }
    for (uint32_t i = 0; i < transfer->line_count && report_scan_step(scan) && !scan->failed; i++) {
        const struct transfer_line *line = &transfer->lines[i];
        const struct stock_key level = {line->sku, transfer->to_warehouse};
        if (line->quantity > 0 && bytes_begin_with(line->sku, scan->sku_prefix)) {
            report_scan_check(scan, level_table_add(walk->due, level, line->quantity,
                                                    "lines of transfers", scan->error));
        }
    }
    return !scan->failed;
}

bool report_scan_transfers(struct report_scan *scan, int64_t due_ms, struct level_table *due)
{
    struct transfer_scan walk = {scan, due_ms, due};
    report_scan_check(scan, ledger_list_transfers(scan->ledger, false, bytes_of(NULL, 0),
                                                  add_transfer, &walk, scan->error));
    level_table_sort(due);
    return !scan->failed;
}
