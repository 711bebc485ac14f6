/*
 * scan_counts.c - compares the posted lines of each count with what the ledger expected.
 */
#include "reports/scan.h"
#include "state.h"

struct count_scan {
    struct report_scan *scan;
    struct buffer cursor;
    struct ledger_key id;      /* the key of the current count */
    struct count_record count; /* only its numbers are valid, not its texts */
    bool found;
    struct report_figures figures;
};

static bool find_count(void *context, struct bytes count_id, const struct count_record *count,
                       struct bytes cursor)
{
    struct count_scan *walk = context;
    struct report_scan *scan = walk->scan;
    walk->found = count->totals.posted > 0 &&
                  (scan->warehouse == 0 || count->warehouse == scan->warehouse) &&
                  (count->closed_ms == 0 || count->closed_ms >= scan->since_ms);
    if (walk->found) {
        walk->count = *count;
        ledger_key_count(&walk->id, count_id);
        buffer_clear(&walk->cursor);
        buffer_append_bytes(&walk->cursor, cursor);
    }
    return report_scan_step(scan) && !walk->found;
}

static bool add_line(void *context, struct bytes key, struct bytes value)
{
    struct count_scan *walk = context;
    struct report_scan *scan = walk->scan;
    struct count_line line;
    struct bytes sku;
    if (!ledger_key_read_count_line(key, &sku)) {
        return report_scan_check(scan, ledger_contradiction(scan->error, "invalid count line key"));
    }
    if (!report_scan_check(
            scan, stored_count_line_decode(&scan->ledger->times, value, &line, scan->error))) {
        return false;
    }
    if (line.is_posted && line.counted_ms >= scan->since_ms && line.counted_ms < scan->until_ms &&
        bytes_begin_with(sku, scan->sku_prefix)) {
        int64_t difference = line.counted - line.expected;
        walk->figures.counted_lines++;
        if (difference == 0) {
            walk->figures.exact_lines++;
        } else if (difference > 0) {
            report_add(&walk->figures.units_over, difference);
        } else {
            report_add(&walk->figures.units_short, -difference);
        }
    }
    return report_scan_step(scan);
}

static void scan_lines(struct count_scan *walk)
{
    struct report_scan *scan = walk->scan;
    const struct ledger_store *store = &scan->ledger->store;
    struct ledger_key from;
    struct ledger_key to;
    ledger_key_count_line(&from, &walk->count, bytes_of(NULL, 0));
    ledger_key_count_end(&to, &walk->count);
    walk->figures = (struct report_figures){0};
    report_scan_check(scan,
                      store->ops->scan(store->store, LEDGER_KIND_COUNT, ledger_key_bytes(&from),
                                       ledger_key_bytes(&to), add_line, walk, scan->error));
    if (!scan->failed && walk->figures.counted_lines > 0) {
        scan->visit(scan->context, &(struct scanned){.id = ledger_key_bytes(&walk->id),
                                                     .warehouse = walk->count.warehouse,
                                                     .figures = walk->figures});
    }
}

bool report_scan_counts(struct report_scan *scan)
{
    struct count_scan walk = {.scan = scan};
    do {
        walk.found = false;
        report_scan_check(scan, ledger_list_counts(scan->ledger, buffer_bytes(&walk.cursor),
                                                   find_count, &walk, scan->error));
        if (!scan->failed && walk.found) {
            scan_lines(&walk);
        }
    } while (!scan->failed && walk.found);
    buffer_free(&walk.cursor);
    return !scan->failed;
}
