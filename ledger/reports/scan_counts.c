/*
 * scan_counts.c - measures the accuracy of the ledger against counts (stocktakes).
 *
 * A count has one line for each SKU. A line is "posted" once its result has been applied to the
 * stock level. Each posted line is compared with the quantity that the ledger expected. That
 * quantity is first corrected for late movements, which occurred before the count but were booked
 * after the line was posted.
 */
#include <stdlib.h>

#include "commands/stock/signed_stock.h"
#include "reports/late_movements.h"
#include "reports/level_table.h"
#include "state.h"

enum { BATCH_LINES = 256 };

struct posted_line {
    uint8_t sku[LIMIT_ID_BYTES];
    size_t sku_len;
    struct count_line line; /* only its numbers are valid, not its texts */
};

/* Iterates over the counts, and over the posted lines of each count. A scan callback must not
 * call the store, so the lines are copied in batches and processed between scans. */
struct count_walk {
    struct report_scan *scan;
    uint32_t warehouse; /* 0 for all warehouses */
    int64_t since_ms;   /* only lines counted in [since_ms, until_ms) are read */
    int64_t until_ms;
    struct bytes only_sku; /* if not empty, only the lines of this SKU are read */
    struct buffer cursor;
    struct ledger_key id;      /* the key of the current count */
    struct count_record count; /* only its numbers are valid, not its texts */
    bool found;
    struct buffer from; /* the key at which the next batch starts; empty after the last batch */
    struct posted_line *lines;
    uint32_t line_count;
};

/* ---- iteration ---- */

static struct count_walk begin_walk(struct report_scan *scan, int64_t since_ms, int64_t until_ms)
{
    return (struct count_walk){.scan = scan,
                               .warehouse = scan->warehouse,
                               .since_ms = since_ms,
                               .until_ms = until_ms,
                               .lines = memory_alloc(BATCH_LINES * sizeof(struct posted_line))};
}

static void end_walk(struct count_walk *walk)
{
    buffer_free(&walk->cursor);
    buffer_free(&walk->from);
    free(walk->lines);
}

/*
 * A callback for ledger_list_counts. Stops at the first count that can have relevant lines, and
 * makes it the walk's current count.
 */
static bool find_count(void *context, struct bytes count_id, const struct count_record *count,
                       struct bytes cursor)
{
    struct count_walk *walk = context;
    struct report_scan *scan = walk->scan;
    walk->found = count->totals.posted > 0 &&
                  (walk->warehouse == 0 || count->warehouse == walk->warehouse) &&
                  (count->closed_ms == 0 || count->closed_ms >= walk->since_ms);
    if (walk->found) {
        struct ledger_key first;
        walk->count = *count;
        ledger_key_count(&walk->id, count_id);
        buffer_clear(&walk->cursor);
        buffer_append_bytes(&walk->cursor, cursor);
        ledger_key_count_line(&first, count, walk->only_sku);
        buffer_clear(&walk->from);
        buffer_append_bytes(&walk->from, ledger_key_bytes(&first));
    }
    return report_scan_step(scan) && !walk->found;
}

static bool next_count(struct count_walk *walk)
{
    struct report_scan *scan = walk->scan;
    walk->found = false;
    if (!scan->failed) {
        report_scan_check(scan, ledger_list_counts(scan->ledger, buffer_bytes(&walk->cursor),
                                                   find_count, walk, scan->error));
    }
    return !scan->failed && walk->found;
}

static bool copy_line(void *context, struct bytes key, struct bytes value)
{
    struct count_walk *walk = context;
    struct report_scan *scan = walk->scan;
    struct count_line line;
    struct bytes sku;
    if (walk->line_count == BATCH_LINES) {
        buffer_append_bytes(&walk->from, key);
        return false;
    }
    if (!ledger_key_read_count_line(key, &sku) || sku.len > LIMIT_ID_BYTES) {
        return report_scan_check(scan, ledger_contradiction(scan->error, "invalid count line key"));
    }
    if (walk->only_sku.len > 0 && !bytes_equal(sku, walk->only_sku)) {
        return false;
    }
    if (!report_scan_check(
            scan, stored_count_line_decode(&scan->ledger->times, value, &line, scan->error))) {
        return false;
    }
    if (line.is_posted && line.counted_ms >= walk->since_ms && line.counted_ms < walk->until_ms &&
        bytes_begin_with(sku, scan->sku_prefix)) {
        struct posted_line *copy = &walk->lines[walk->line_count++];
        memcpy(copy->sku, sku.data, sku.len);
        copy->sku_len = sku.len;
        copy->line = line;
    }
    return report_scan_step(scan);
}

/* Reads the current count's next batch into walk->lines. Returns false at the end or on error. */
static bool next_lines(struct count_walk *walk)
{
    struct report_scan *scan = walk->scan;
    const struct ledger_store *store = &scan->ledger->store;
    struct buffer from = walk->from;
    struct ledger_key to;
    if (scan->failed || from.len == 0) {
        return false;
    }
    walk->from = (struct buffer){0};
    walk->line_count = 0;
    ledger_key_count_end(&to, &walk->count);
    report_scan_check(scan, store->ops->scan(store->store, LEDGER_KIND_COUNT, buffer_bytes(&from),
                                             ledger_key_bytes(&to), copy_line, walk, scan->error));
    buffer_free(&from);
    return !scan->failed;
}

static struct stock_key level_of(const struct count_walk *walk, const struct posted_line *posted)
{
    return (struct stock_key){bytes_of(posted->sku, posted->sku_len), walk->count.warehouse};
}

/* ---- late movements ---- */

/* Collects when each stock level was counted. The history cannot supply these times, because a
 * count that found no difference writes no row. */
static void load_count_times(struct report_scan *scan, struct level_table *times)
{
    struct count_walk walk = begin_walk(scan, 0, scan->until_ms);
    while (!times->is_incomplete && next_count(&walk)) {
        while (next_lines(&walk)) {
            for (uint32_t i = 0; i < walk.line_count && !scan->failed; i++) {
                level_table_add(times, level_of(&walk, &walk.lines[i]),
                                walk.lines[i].line.counted_ms, scan->work_bytes);
            }
        }
    }
    level_table_sort(times);
    end_walk(&walk);
}

/*
 * Returns the last time before query->counted_ms at which the stock level was counted, or 0.
 * `times` caches these times for all stock levels. If they do not fit in memory, the function
 * searches each count of the level's warehouse instead.
 */
static int64_t previous_count_ms(struct report_scan *scan, struct level_table *times,
                                 const struct late_query *query)
{
    if (times->count == 0 && !times->is_incomplete) {
        load_count_times(scan, times);
    }
    if (!times->is_incomplete) {
        return level_table_largest_below(times, query->level, query->counted_ms);
    }
    int64_t previous_ms = 0;
    struct count_walk walk = begin_walk(scan, 0, query->counted_ms);
    walk.warehouse = query->level.warehouse;
    walk.only_sku = query->level.sku;
    while (next_count(&walk)) {
        if (next_lines(&walk) && walk.line_count > 0) {
            previous_ms = larger(previous_ms, walk.lines[0].line.counted_ms);
        }
    }
    end_walk(&walk);
    return previous_ms;
}

/* Returns the quantity that the count should have found: the expected quantity, plus the movements
 * that occurred before the count but were booked after it. `count_times` is loaded when it is first
 * needed. */
static int64_t expected_units(const struct count_walk *walk, const struct posted_line *posted,
                              struct level_table *count_times)
{
    struct late_query query = {.level = level_of(walk, posted),
                               .count_id = ledger_key_bytes(&walk->id),
                               .counted_ms = posted->line.counted_ms,
                               .version = posted->line.version};
    int64_t expected = posted->line.expected;
    /*
     * `observes` is false for a count from before ledger version 4. Such a count took effect when
     * it was posted, not when the units were counted. Movements that were reported late therefore
     * do not change its expected quantity.
     */
    if (!walk->count.observes) {
        return expected;
    }
    struct late_movements late = report_find_late_movements(walk->scan, &query);
    if (late.earliest_ms == 0) {
        return expected;
    }
    /* A late movement affects only the first count or SetStock after it. Set after_ms to the
     * time of the count or SetStock that preceded this count. If any late movement occurred at
     * or before after_ms, repeat the search, which now ignores those movements. */
    query.after_ms = larger(late.observed_ms, previous_count_ms(walk->scan, count_times, &query));
    if (late.earliest_ms <= query.after_ms && !walk->scan->failed) {
        late = report_find_late_movements(walk->scan, &query);
    }
    report_add(&expected, late.change);
    return late.change != 0 ? clamp(expected, 0, LIMIT_QUANTITY) : expected;
}

/* ---- accuracy ---- */

static void add_difference(struct report_figures *figures, int64_t difference)
{
    figures->counted_lines++;
    if (difference == 0) {
        figures->exact_lines++;
    } else if (difference > 0) {
        report_add(&figures->units_over, difference);
    } else {
        report_add(&figures->units_short, -difference);
    }
}

bool report_scan_counts(struct report_scan *scan)
{
    struct count_walk walk = begin_walk(scan, scan->since_ms, scan->until_ms);
    struct level_table count_times = {0};
    while (next_count(&walk)) {
        struct scanned count = {.id = ledger_key_bytes(&walk.id),
                                .warehouse = walk.count.warehouse};
        while (next_lines(&walk)) {
            for (uint32_t i = 0; i < walk.line_count && !scan->failed; i++) {
                const struct posted_line *posted = &walk.lines[i];
                add_difference(&count.figures,
                               posted->line.counted - expected_units(&walk, posted, &count_times));
            }
        }
        if (!scan->failed && count.figures.counted_lines > 0) {
            scan->visit(scan->context, &count);
        }
    }
    level_table_free(&count_times);
    end_walk(&walk);
    return !scan->failed;
}
