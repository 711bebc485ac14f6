/*
 * cover.c - allocates free units to backorders, oldest first. This is called covering them. A
 * backorder may be covered in part. The allocated units become ordinary held units.
 *
 * Units become free in many ways: receipts, releases, expiry, returns, or a lower safety stock.
 * None of these handles backorders itself. Instead, a stock level that is saved with both
 * backorders and free units is marked with an index row of the kind TO_COVER. The row is removed
 * when the level runs out of either. The marked levels are processed after the commands of each log
 * entry. `available` excludes backordered units, so a new order cannot take the free units in the
 * meantime.
 *
 * Each stock level has a queue of backorders. A step loads the order with the oldest backorder, and
 * covers each of its lines that is at the head of a queue. An order with many lines is thus read
 * and written once for the step, instead of once for each line.
 *
 * The work per log entry is limited. If work remains, ledger_next_due_ms returns the current time,
 * which makes the leader propose another entry.
 *
 * Deleted TO_COVER rows and queue entries leave tombstones in the database, which slow down a scan.
 * Three hints avoid scanning over them:
 * - The stock levels that the current log entry marked are listed in memory.
 * - ledger->to_cover_from is the key of the first level that earlier log entries left unprocessed.
 * - Each stock level stores a lower bound for the position of its queue's head.
 *
 * These functions fail on a storage error, or if a row or queue entry contradicts the records. The
 * invariants here and in backorder.c rule out the latter.
 */
#include "commands/orders/cover.h"

#include <assert.h>

#include "base/planted.h"
#include "commands/command_lines.h"
#include "commands/lots/lot_sweep.h"
#include "commands/orders/backorder.h"
#include "commands/orders/order.h"
#include "commands/stock/stock.h"
#include "records/store_access.h"

/* Costs that count against the work limit of a log entry. The unit is the work of touching one
 * order line. Covering a line costs 4, because finding the queue's head searches all queue entries
 * that the current log entry has changed. Reading and writing an order costs 1 for every 16 lines.
 * The limit is ledger->entry_lines. */
enum { COVERED_LINE_COST = 4, ORDER_LINES_PER_COST_UNIT = 16 };

struct covering {
    struct ledger *ledger;
    struct line_set *levels; /* the stock levels that have units for backorders */
    uint32_t lines_covered;  /* number of lines covered */
    uint32_t cost;           /* total cost so far, in lines touched */
};

/* ---- TO_COVER rows ---- */

void ledger_update_to_cover_row(struct ledger *ledger, struct stock_slot *slot)
{
    struct ledger_key row;
    ledger_key_to_cover(&row, slot->key);
    struct ledger_key *from = &ledger->to_cover_from;
    assert(slot->to_cover != stock_is_to_cover(&slot->record));
    slot->to_cover = stock_is_to_cover(&slot->record);
    if (!slot->to_cover) {
        ledger_remove_row(ledger, &row);
        return;
    }
    ledger->has_to_cover = true;
    write_bytes16(&ledger->to_cover, ledger_key_bytes(&row));
    /* If earlier log entries left marked stock levels unprocessed, the next scan starts at `from`.
     * Move `from` back if the scan would otherwise miss this row. */
    if (from->len != 0 && bytes_compare(ledger_key_bytes(&row), ledger_key_bytes(from)) < 0) {
        *from = row;
    }
    ledger_put_row(ledger, &row);
}

/* A scan that collects up to `max_rows` row keys, each prefixed with its length. */
struct stock_rows {
    struct buffer *keys;
    uint32_t count;
    uint32_t max_rows;
};

static bool copy_row(void *context, struct bytes key, struct bytes)
{
    struct stock_rows *rows = context;
    write_bytes16(rows->keys, key);
    return ++rows->count < rows->max_rows;
}

/* Replaces ledger->to_cover with the keys of up to `max_rows` rows, starting at `from`. */
static void find_rows(struct ledger *ledger, struct bytes from, uint32_t max_rows)
{
    struct stock_rows rows = {.keys = &ledger->to_cover, .max_rows = max_rows};
    buffer_clear(rows.keys);
    ledger_scan(ledger, LEDGER_KIND_TO_COVER, from, bytes_of(NULL, 0), copy_row, &rows);
}

/* Returns the stock levels in ledger->to_cover, sorted. Their SKUs point into that buffer. */
static struct line_set *read_rows(struct ledger *ledger)
{
    struct ledger_command_lines *scratch = &ledger->command_lines;
    struct reader keys = reader_of(buffer_bytes(&ledger->to_cover));
    uint32_t count = 0;
    while (reader_left(&keys) > 0) {
        struct stock_key level;
        if (!ledger_key_read_stock(read_bytes16(&keys), &level)) {
            ledger_inconsistent(ledger, "invalid backorder allocation key");
            break;
        }
        scratch->items =
            array_grow(scratch->items, &scratch->capacity, count + 1, sizeof *scratch->items);
        scratch->items[count++] = (struct ledger_line){level.sku, level.warehouse, 0};
    }
    line_set_sum(&ledger->lines, scratch->items, count);
    return &ledger->lines;
}

/* Defers the stock levels from index `first` onward to the next log entry. */
static void defer_rows(struct ledger *ledger, const struct line_set *levels, uint32_t first)
{
    ledger->has_to_cover = first < levels->count;
    ledger->to_cover_from.len = 0;
    if (ledger->has_to_cover) {
        const struct summed_line *level = &levels->items[first];
        ledger_key_to_cover(&ledger->to_cover_from, STOCK_KEY_OF(level));
    }
    buffer_clear(&ledger->to_cover);
}

void ledger_load_to_cover(struct ledger *ledger)
{
    find_rows(ledger, bytes_of(NULL, 0), 1);
    defer_rows(ledger, read_rows(ledger), 0);
}

/* Loads up to `max_rows` stock levels that have units for backorders. Skips those that were marked
 * but no longer have any. */
static void load_marked_levels(struct covering *covering, uint32_t max_rows)
{
    struct ledger *ledger = covering->ledger;
    const struct ledger_key from = ledger->to_cover_from;
    if (from.len != 0) {
        find_rows(ledger, ledger_key_bytes(&from), max_rows);
    }
    struct line_set *levels = read_rows(ledger);
    uint32_t kept = 0;
    covering->levels = levels;
    for (uint32_t i = 0; i < levels->count && kept < max_rows; i++) {
        struct summed_line line = levels->items[i];
        line.stock = ledger_load_stock(ledger, STOCK_KEY_OF(&line));
        if (line.stock->to_cover) {
            levels->items[kept++] = line;
        }
    }
    levels->count = kept;
}

/* ---- finding the oldest backorder ---- */

/* Returns the position of the level's oldest backorder. Unless is_queue_head_exact is set, this is
 * only a lower bound. */
static struct ledger_position queue_head(const struct stock_slot *stock)
{
    return (struct ledger_position){stock->record.waits_index, stock->record.waits_sub};
}

struct head_search {
    struct ledger_position at;
    bool found;
};

static bool read_queue_head(void *context, struct bytes key, struct bytes)
{
    struct head_search *first = context;
    struct stock_key level;
    first->found = ledger_key_read_history(key, &level, &first->at.index, &first->at.sub);
    return false;
}

/* Finds the exact position of the queue's head, and stores it in place of the stock level's lower
 * bound. */
static void refresh_queue_head(const struct covering *covering, struct stock_slot *stock)
{
    const struct stock_key level = stock->key;
    struct head_search first = {.at = queue_head(stock)};
    if (stock->is_queue_head_exact) {
        return;
    }
    struct ledger_key from;
    ledger_key_backorder(&from, level, first.at.index, first.at.sub);
    struct ledger_key to;
    ledger_key_backorder(&to, level, UINT64_MAX, 0);
    ledger_scan(covering->ledger, LEDGER_KIND_BACKORDER, ledger_key_bytes(&from),
                ledger_key_bytes(&to), read_queue_head, &first);
    stock->is_queue_head_exact = true;
    stock->record.waits_index = first.at.index;
    stock->record.waits_sub = first.at.sub;
    if (!first.found) {
        ledger_inconsistent(covering->ledger,
                            "%.*s is marked for backorder allocation but has no backorders",
                            (int)level.sku.len, (const char *)level.sku.data);
    }
}

static bool is_older(const struct stock_slot *stock, const struct stock_slot *other)
{
    return other == NULL || ledger_position_is_before(queue_head(stock), queue_head(other));
}

/* Returns the level with the oldest backorder among those that still have units, or NULL. */
static struct stock_slot *find_oldest(const struct covering *covering)
{
    struct stock_slot *oldest = NULL;
    for (uint32_t i = 0; i < covering->levels->count; i++) {
        struct stock_slot *stock = covering->levels->items[i].stock;
        /* The stored position may be only a lower bound. If even that bound is not older, the
         * lookup can be skipped. Otherwise find the exact position and compare again. */
        if (stock->to_cover && is_older(stock, oldest)) {
            refresh_queue_head(covering, stock);
            oldest = is_older(stock, oldest) ? stock : oldest;
        }
    }
    return oldest;
}

/* ---- allocating units ---- */

/* Loads the order that is first in a level's queue. NULL after a storage error. */
static struct order_slot *load_head_order(struct covering *covering, const struct stock_slot *stock)
{
    const struct stock_key level = stock->key;
    struct ledger_position at = queue_head(stock);
    assert(stock->is_queue_head_exact);
    struct ledger_key entry_key;
    ledger_key_backorder(&entry_key, level, at.index, at.sub);
    struct bytes value;
    struct bytes order_id;
    if (!ledger_get(covering->ledger, &entry_key, &value) ||
        !ledger_decode_queue_entry(value, &order_id)) {
        ledger_inconsistent(covering->ledger, "a backorder queue entry has no order id");
        return NULL;
    }
    return ledger_load_order(covering->ledger, order_id);
}

/* Returns whether the level still has units for backorders after its lots are refreshed. A lot may
 * have expired or been recalled since the level was marked. If no units are left, the refresh
 * counts against the work limit like one covered line. */
static bool recheck_free_units(struct covering *covering, struct stock_slot *stock)
{
    if (stock->record.has_lots != 0) {
        ledger_refresh_lots(covering->ledger, stock, NULL);
    }
    covering->cost += stock->to_cover ? 0 : COVERED_LINE_COST;
    return stock->to_cover;
}

/* Allocates free units to the line, if there are any and the line is first in its queue. */
static void cover_line(struct covering *covering, const struct order_slot *order,
                       struct order_line *line)
{
    const struct summed_line *level =
        line->backordered > 0 ? line_set_find(covering->levels, STOCK_KEY_OF(line)) : NULL;
    if (level == NULL || !level->stock->to_cover || !recheck_free_units(covering, level->stock)) {
        return;
    }
    struct stock_slot *stock = level->stock;
    refresh_queue_head(covering, stock);
    if (line->waits_index != stock->record.waits_index ||
        line->waits_sub != stock->record.waits_sub) {
        return;
    }
    covering->lines_covered++;
    covering->cost += COVERED_LINE_COST;
    int64_t units =
        PLANTED(BACKORDER_TAKES_HELD) ? stock->record.on_hand : stock_free(&stock->record);
    units = units < line->backordered ? units : line->backordered;
    const struct line_change change = {.op = HISTORY_COVER, .backordered = -units};
    assert(units > 0);
    /* A line that is covered in full leaves the queue, so the head must be looked up again. */
    stock->is_queue_head_exact = units < line->backordered;
    ledger_touch(covering->ledger, COVERED_LINE_COST);
    ledger_change_line(covering->ledger, order, line, &change);
}

static void cover_order(struct covering *covering, struct order_slot *order)
{
    struct ledger *ledger = covering->ledger;
    uint32_t covered_before = covering->lines_covered;
    covering->cost += order->record.line_count / ORDER_LINES_PER_COST_UNIT;
    for (uint32_t i = 0; i < order->record.line_count; i++) {
        cover_line(covering, order, &order->lines[i]);
        if (covering->lines_covered > covered_before && covering->cost >= ledger->entry_lines) {
            break;
        }
    }
    if (covering->lines_covered == covered_before) {
        ledger_inconsistent(ledger,
                            "order %.*s is in the backorder queue but has no backordered units",
                            (int)order->id.len, (const char *)order->id.data);
        return;
    }
    ledger_save_order(ledger, order);
}

void ledger_cover(struct ledger *ledger)
{
    struct covering covering = {.ledger = ledger};
    record_cache_clear(&ledger->cache);
    /* Each stock level that is processed costs at least COVERED_LINE_COST, so the work limit
     * bounds the number of levels in this log entry. Add 1 to round the quotient up, and 1 more
     * to detect whether any levels remain. */
    load_marked_levels(&covering, ledger->entry_lines / COVERED_LINE_COST + 2);
    while (covering.cost < ledger->entry_lines && !ledger_failed(ledger)) {
        struct stock_slot *oldest = find_oldest(&covering);
        if (oldest != NULL && !recheck_free_units(&covering, oldest)) {
            continue;
        }
        struct order_slot *order = oldest == NULL ? NULL : load_head_order(&covering, oldest);
        if (order == NULL) {
            break;
        }
        cover_order(&covering, order);
    }
    uint32_t first_remaining = 0;
    while (first_remaining < covering.levels->count &&
           !covering.levels->items[first_remaining].stock->to_cover) {
        first_remaining++;
    }
    defer_rows(ledger, covering.levels, first_remaining);
}
