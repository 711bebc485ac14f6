/*
 * scan_levels.c - computes the report metrics of each stock level for a period.
 *
 * Stock levels and their history rows have the same key order. The scan copies a batch of levels,
 * then reads their history in one sequential pass, which is much cheaper than a seek for each
 * level. The scan seeks only to skip a run of unneeded rows.
 *
 * Each row records the quantities before its change, so each row closes an interval in which
 * on_hand and available were constant. The last interval is closed by the first row after the
 * period, or by the level's own record if there is no such row. No row from before the period is
 * needed.
 *
 * A change may be booked later than it occurred. If the option by_occurred is set, each row is
 * dated by when its change occurred, so a row booked after the period may still belong to the
 * period. The scan then reads each level's history to its end. It finds the intervals by replaying
 * the changes in the order in which they occurred (occurrence.h). A history that does not fit in
 * memory is read in several passes.
 *
 * For the movement report, signed_history.h takes the rows instead.
 */
#include <stdlib.h>

#include "commands/admin/warehouse.h"
#include "commands/lots/level_lots.h"
#include "commands/stock/signed_stock.h"
#include "numbers.h"
#include "queries/history.h"
#include "queries/level_walk.h"
#include "reports/demand.h"
#include "reports/expiring.h"
#include "reports/history_rewind.h"
#include "reports/occurrence.h"
#include "reports/scan.h"
#include "reports/signed_history.h"

enum {
    BATCH_LEVELS = 1024,
    SEEK_COST_ROWS = 40, /* a seek costs about as many instructions as reading this many rows */
    /* The memory that occurrence.c and demand.c need for one history row, including space for
     * sorting. */
    BYTES_PER_CHANGE = 96,
    HISTORY_KEY_SUFFIX = 8 + 4, /* bytes after the stock level's key: log index and row number */
};

/* With by_occurred, the scan starts this long before the period. The purpose is to find earlier
 * observations, which are stocktakes and SetStock commands.
 *
 * If a movement is reported after an observation that already included it, the ledger cancels the
 * movement out with a correction. The replay dates that correction at the first observation after
 * the movement. That observation may precede the period. */
#define OBSERVATION_LOOKBACK_MS REPORT_WEEK_MS

struct batch_level {
    struct ledger_key key;
    struct bytes sku; /* points into `key` */
    uint32_t warehouse;
    /* An estimate of how many levels the warehouse filter skipped directly before this one. */
    uint64_t unselected_before;
    /* The incoming units that are expected by scan->due_ms. */
    int64_t incoming_due;
    struct buffer due_lots; /* the lots of incoming_due; used only during read_arrivals */
    struct buffer lots;     /* from expiring_read_lots */
    struct stock_record stock;
};

struct level_scan {
    struct report_scan *scan;
    int64_t first_ms;     /* rows that were booked earlier are not needed */
    uint64_t first_index; /* entries before this log index precede first_ms */
    uint64_t level_index; /* first_index, unless levels[at] needs earlier rows */
    int64_t rewind_ms;    /* if not 0, levels[at] needs another pass that begins before this time */
    struct batch_level *levels;
    uint32_t count;
    uint32_t at;       /* the level whose history is being read */
    uint32_t skipped;  /* consecutive rows that were not needed */
    bool wants_seek;   /* the scan of the history stopped to skip or reread rows */
    bool is_rereading; /* this is not the first pass over the history of levels[at] */
    struct level_walk source;
    uint64_t copied_work;    /* source.work when the last level was copied */
    struct scanned current;  /* the result for levels[at] */
    int64_t covered_ms;      /* the end of that level's last closed interval */
    double on_hand_integral; /* the integral of that level's on_hand over time */
    struct occurrence occurrence;
};

/* ---- one stock level ---- */

static void set_level_start(struct level_scan *walk, int64_t start_ms)
{
    walk->covered_ms = start_ms > walk->scan->since_ms ? start_ms : walk->scan->since_ms;
    walk->current.since_ms = walk->covered_ms;
}

static void begin_level(struct level_scan *walk)
{
    const struct batch_level *level = &walk->levels[walk->at];
    walk->on_hand_integral = 0;
    walk->is_rereading = false;
    walk->level_index = walk->first_index;
    walk->current = (struct scanned){.id = level->sku,
                                     .warehouse = level->warehouse,
                                     .stock = &level->stock,
                                     .lots = buffer_bytes(&level->lots),
                                     .incoming_due = level->incoming_due};
    set_level_start(walk, level->stock.created_ms);
    if (walk->scan->by_occurred) {
        occurrence_begin(&walk->occurrence, &level->stock);
    }
    if (walk->scan->demand != NULL) {
        demand_begin(walk->scan->demand, walk->occurrence.max_changes);
    }
    if (walk->scan->movements != NULL) {
        signed_history_begin(walk->scan->movements, &level->stock, walk->first_ms);
    }
}

/* Reports the current level to the visitor and moves to the next level. */
static void visit_level(struct level_scan *walk)
{
    const struct report_scan *scan = walk->scan;
    scan->visit(scan->context, &walk->current);
    walk->at = scan->is_stopped ? walk->count : walk->at + 1;
    if (walk->at < walk->count) {
        begin_level(walk);
    }
}

/* Adds the time from walk->covered_ms to end_ms to the metrics. The level had `state` during
 * that time. */
static void close_interval(void *context, int64_t end_ms, struct level_state state)
{
    struct level_scan *walk = context;
    if (end_ms <= walk->covered_ms) {
        return;
    }
    if (walk->scan->demand != NULL && state.is_in_stock) {
        demand_add_availability(walk->scan->demand, walk->covered_ms, end_ms);
    }
    double length_ms = (double)(end_ms - walk->covered_ms);
    walk->covered_ms = end_ms;
    walk->on_hand_integral += length_ms * (double)state.on_hand;
    if (!walk->current.stock->retired) {
        walk->current.figures.on_sale_ms += length_ms;
        walk->current.figures.sold_out_ms += state.is_in_stock ? 0 : length_ms;
    }
}

/* Returns the stock level's state before the row. Rows from before ledger version 4 do not store
 * the available quantity, so it is estimated using the current safety stock. */
static struct level_state state_before(const struct history_record *row,
                                       const struct stock_record *stock)
{
    const struct stock_quantities before = history_before(row);
    return (struct level_state){
        .on_hand = before.on_hand,
        .sellable = larger(STOCK_SELLABLE(&before) - row->blocked_before, 0),
        .is_in_stock = row->has_available ? row->available_before > 0 || row->had_only_quota_units
                                          : before.on_hand - before.reserved - before.backordered >
                                                stock->safety_stock,
    };
}

/* Counts the row's units at time_ms, which is within the period. */
static void add_row(struct level_scan *walk, const struct history_record *row, int64_t time_ms)
{
    const struct report_scan *scan = walk->scan;
    struct report_figures *figures = &walk->current.figures;
    if (row->op != HISTORY_DEDUCT && row->op != HISTORY_RETURN && row->op != HISTORY_RELEASE &&
        row->op != HISTORY_EXPIRE) {
        return;
    }
    int64_t units = history_units(row);
    const struct report_day change = {.sold = row->op == HISTORY_DEDUCT ? units : 0,
                                      .returned = row->op == HISTORY_RETURN ? units : 0,
                                      .expired_units = row->op == HISTORY_EXPIRE ? units : 0};
    report_add(&figures->sold, change.sold);
    report_add(&figures->returned, change.returned);
    report_add(&figures->expired_units, change.expired_units);
    if (row->op != HISTORY_RETURN) {
        report_add(&figures->ended_hold_units, row->reserved_before - row->reserved_after +
                                                   row->backordered_before -
                                                   row->backordered_after);
    }
    if (scan->days != NULL) {
        struct report_day *day = &scan->days[(time_ms - scan->days_since_ms) / SETTING_DAY_MS];
        report_add(&day->sold, change.sold);
        report_add(&day->returned, change.returned);
        report_add(&day->expired_units, change.expired_units);
    }
}

/* Completes the figures of the current level. `last` is its state at the end of the period. */
static void end_level(struct level_scan *walk, struct level_state last)
{
    const struct report_scan *scan = walk->scan;
    const struct stock_record *stock = walk->current.stock;
    struct report_figures *figures = &walk->current.figures;
    close_interval(walk, scan->until_ms, last);
    if (scan->demand != NULL) {
        demand_finish(scan->demand, walk->current.since_ms);
    }
    if (walk->current.since_ms < scan->until_ms) {
        double existed_ms = (double)(scan->until_ms - walk->current.since_ms);
        double days = existed_ms / (double)SETTING_DAY_MS;
        figures->on_hand = last.on_hand;
        figures->sellable = last.sellable;
        figures->average_on_hand = walk->on_hand_integral / existed_ms;
        figures->daily_sales = (double)report_net_sold(figures) / (days > 1 ? days : 1);
    }
    /* The lots are the current ones, so they say nothing about a period before the last change. */
    if (walk->current.lots.len != 0 && stock->updated_ms <= scan->until_ms) {
        const struct expected_sales sales = {scan->until_ms, INT64_MAX, 0, figures->daily_sales};
        figures->expiring = smaller(expiring_units(walk->current.lots, sales), figures->sellable);
    }
    figures->available = stock_available(stock);
    figures->incoming = stock->incoming;
    figures->stock_levels = !stock->retired;
    figures->sold_out_levels = !stock->retired && stock_available_if_enabled(stock) == 0;
    figures->low_levels = stock_is_low(stock) && figures->sold_out_levels == 0;
    figures->shortfall_levels = stock->observed.shortfall > 0;
    visit_level(walk);
}

/* Replays the rows that were read. Then ends the level, or sets wants_seek for another pass. */
static void end_pass(struct level_scan *walk)
{
    struct demand *demand = walk->scan->demand;
    if (!walk->is_rereading) {
        set_level_start(walk, walk->occurrence.first_ms);
    }
    struct level_state last = occurrence_replay(&walk->occurrence, close_interval, walk);
    bool has_more_changes = occurrence_next_pass(&walk->occurrence);
    bool has_more_orders = demand != NULL && demand_next_pass(demand);
    if (has_more_changes || has_more_orders) {
        walk->is_rereading = true;
        walk->wants_seek = true;
    } else {
        end_level(walk, last);
    }
}

/* Ends the level, or sets wants_seek for another pass. */
static void end_movements(struct level_scan *walk)
{
    int64_t wanted_ms;
    if (signed_history_end(walk->scan->movements, &wanted_ms)) {
        visit_level(walk);
    } else {
        walk->rewind_ms = larger(wanted_ms, 1);
        walk->wants_seek = true;
    }
}

/* Prepares another pass over the level. A third pass reads all its rows, so that it is the last. */
static void rewind_movements(struct level_scan *walk)
{
    const struct batch_level *level = &walk->levels[walk->at];
    struct history_start start = {0};
    if (!walk->is_rereading) {
        start = report_rewind_history(walk->scan, STOCK_KEY_OF(level),
                                      (struct history_start){walk->first_index, walk->rewind_ms});
    }
    signed_history_begin(walk->scan->movements, &level->stock, start.time_ms);
    walk->level_index = start.index;
    walk->rewind_ms = 0;
    walk->is_rereading = true;
}

static void end_level_without_later_rows(struct level_scan *walk)
{
    const struct stock_record *stock = walk->current.stock;
    if (walk->scan->movements != NULL) {
        end_movements(walk);
    } else if (walk->scan->by_occurred) {
        end_pass(walk);
    } else {
        end_level(walk, (struct level_state){stock->on_hand, stock_sellable(stock),
                                             stock_available_without_quotas(stock) > 0});
    }
}

static void add_by_booking(struct level_scan *walk, const struct history_record *row)
{
    const struct level_state before = state_before(row, walk->current.stock);
    if (row->time_ms >= walk->scan->until_ms) {
        end_level(walk, before);
    } else {
        close_interval(walk, row->time_ms, before);
        add_row(walk, row, row->time_ms);
    }
}

static void add_by_occurrence(struct level_scan *walk, const struct history_record *row)
{
    struct report_scan *scan = walk->scan;
    int64_t time_ms = history_movement_ms(row);
    if (row->time_ms >= scan->booked_until_ms) {
        occurrence_skip(&walk->occurrence, row);
        return;
    }
    occurrence_add(&walk->occurrence, row);
    report_scan_limit(scan, walk->occurrence.observations.count, "observations of one stock level");
    report_scan_limit(scan, walk->occurrence.observations.lot_count,
                      "observed lots of one stock level");
    if (!walk->is_rereading && time_ms >= scan->since_ms && time_ms < scan->until_ms) {
        add_row(walk, row, time_ms);
    }
    if (scan->demand != NULL) {
        demand_add_row(scan->demand, row);
        report_scan_limit(scan, scan->demand->step_count, "history rows of one order");
    }
}

static void add_movement(struct level_scan *walk, const struct history_record *row)
{
    struct report_scan *scan = walk->scan;
    report_scan_limit(scan, scan->movements->observations.count, "observations of one stock level");
    report_scan_limit(scan, scan->movements->rowless.count, "observations of one stock level");
    report_scan_limit(scan, scan->movements->observations.lot_count,
                      "observed lots of one stock level");
    if (!signed_history_add(scan->movements, row)) {
        end_movements(walk);
    }
}

/* ---- the history of a batch ---- */

/* Decodes the row's texts only if they are needed. The demand needs the order id. */
static bool decode_row(const struct report_scan *scan, struct bytes value,
                       struct history_record *row)
{
    const struct time_record *times = &scan->ledger->times;
    if (scan->demand == NULL) {
        if (!stored_history_decode_numbers(times, value, row, scan->error)) {
            return false;
        }
        bool needs_texts = scan->movements != nullptr
                               ? signed_history_needs_texts(scan->movements, row)
                               : scan->by_occurred && observation_times_need_texts(row);
        if (!needs_texts) {
            return true;
        }
    }
    return stored_history_decode(times, value, row, scan->error);
}

/* Returns how many unneeded rows to read before seeking to this level's rows instead. The scan
 * seeks sooner if it expects many unneeded rows. The level's version counts its changes of on_hand,
 * so it approximates the level's number of rows. Each skipped level is assumed to have as many. A
 * wrong estimate affects only the speed. */
static uint32_t rows_before_seek(const struct batch_level *level)
{
    bool is_long_run = level->stock.version > SEEK_COST_ROWS / (level->unselected_before + 1);
    return is_long_run ? SEEK_COST_ROWS / 4 : SEEK_COST_ROWS * 3 / 2;
}

static bool refuse_history_key(struct report_scan *scan)
{
    return report_scan_check(scan, ledger_contradiction(scan->error, "invalid history key"));
}

static bool visit_row(void *context, struct bytes key, struct bytes value)
{
    struct level_scan *walk = context;
    struct report_scan *scan = walk->scan;
    struct history_record row;
    if (key.len < HISTORY_KEY_SUFFIX) {
        return refuse_history_key(scan);
    }
    const struct bytes level_key = bytes_of(key.data, key.len - HISTORY_KEY_SUFFIX);
    struct reader suffix = reader_of(bytes_of(key.data + level_key.len, HISTORY_KEY_SUFFIX));
    uint64_t index = read_u64_be(&suffix);
    /* Finish the levels that sort before this row. Afterwards `order` is 0 if the row belongs to
     * the current level, and positive if it belongs to an earlier level that is not needed. */
    int order = 0;
    while (walk->at < walk->count && !walk->wants_seek) {
        order = bytes_compare(ledger_key_bytes(&walk->levels[walk->at].key), level_key);
        if (order >= 0) {
            break;
        }
        end_level_without_later_rows(walk);
    }
    /* A key that equals a level's key is valid, so only the others need to be parsed. */
    struct stock_key level;
    if (order != 0 && !ledger_key_read_stock(level_key, &level)) {
        return refuse_history_key(scan);
    }
    if (walk->at == walk->count || walk->wants_seek || !report_scan_step(scan)) {
        return false;
    }
    if (order > 0 || index < walk->level_index) {
        /* The row is not needed. After a run of such rows, stop the scan, so that the next one
         * seeks past the rest. */
        walk->wants_seek = ++walk->skipped >= rows_before_seek(&walk->levels[walk->at]);
        return !walk->wants_seek;
    }
    walk->skipped = 0;
    if (!report_scan_check(scan, decode_row(scan, value, &row))) {
        return false;
    }
    if (scan->movements != NULL) {
        row.index = index;
        add_movement(walk, &row);
    } else if (row.time_ms >= walk->first_ms) {
        (scan->by_occurred ? add_by_occurrence : add_by_booking)(walk, &row);
    }
    return !scan->failed;
}

/* Reads history rows, starting at the current level, until the batch ends or a seek becomes
 * worthwhile. */
static void read_history(struct level_scan *walk)
{
    struct report_scan *scan = walk->scan;
    const struct ledger_store *store = &scan->ledger->store;
    const struct batch_level *first = &walk->levels[walk->at];
    const struct batch_level *last = &walk->levels[walk->count - 1];
    struct ledger_key from;
    struct ledger_key to;
    ledger_history_start(scan->ledger, &from, STOCK_KEY_OF(first), walk->level_index, 0);
    ledger_key_history_end(&to, STOCK_KEY_OF(last));
    walk->skipped = 0;
    walk->wants_seek = false;
    report_scan_check(scan,
                      store->ops->scan(store->store, LEDGER_KIND_HISTORY, ledger_key_bytes(&from),
                                       ledger_key_bytes(&to), visit_row, walk, scan->error));
    /* Unless the scan stopped in order to seek, the remaining levels have no more rows. */
    while (!scan->failed && !walk->wants_seek && walk->at < walk->count) {
        end_level_without_later_rows(walk);
    }
}

/* ---- the expected arrivals of a batch ---- */

/* Adds incoming units to their level's incoming_due, if they are expected by scan->due_ms. Damaged
 * and inspection units are never added, because their transfers have no expected time. */
static bool visit_arrival(void *context, struct bytes key, struct bytes value)
{
    struct level_scan *walk = context;
    struct report_scan *scan = walk->scan;
    struct stock_key destination;
    int64_t expected_ms;
    int64_t units;
    struct bytes lot;
    if (!ledger_key_read_arrivals(key, &destination, &expected_ms, &lot)) {
        return report_scan_check(scan, ledger_contradiction(scan->error, "invalid arrivals key"));
    }
    if (!report_scan_check(scan, arrivals_record_decode(value, &units, scan->error))) {
        return false;
    }
    struct bytes level_key = bytes_of(key.data, key.len - lot.len - sizeof expected_ms);
    while (walk->at + 1 < walk->count &&
           bytes_compare(ledger_key_bytes(&walk->levels[walk->at].key), level_key) < 0) {
        walk->at++;
    }
    struct batch_level *level = &walk->levels[walk->at];
    if (expected_ms != 0 && expected_ms <= scan->due_ms &&
        bytes_equal(ledger_key_bytes(&level->key), level_key)) {
        if (lot.len == 0) {
            report_add(&level->incoming_due, units);
        } else { /* already counted: a record with no lot holds the total */
            lot_units_write(&level->due_lots, &(struct lot_units){.lot = lot, .quantity = units});
        }
    }
    return report_scan_step(scan);
}

/* Takes the lots that will be blocked or short-dated at scan->due_ms out of incoming_due. */
static void subtract_unsellable_lots(struct report_scan *scan, struct batch_level *level)
{
    struct lot_units item;
    for (struct reader in = reader_of(buffer_bytes(&level->due_lots));
         !scan->failed && lot_units_next(&in, &item);) {
        struct lot_record lot;
        (void)ledger_read_lot(scan->ledger, level->sku, item.lot, &lot);
        report_scan_check(scan, ledger_take_error(scan->ledger, scan->error));
        if (lot_state_at(&lot, &level->stock, scan->due_ms) != LOT_AVAILABLE) {
            level->incoming_due -= item.quantity;
        }
    }
}

static void read_arrivals(struct level_scan *walk)
{
    struct report_scan *scan = walk->scan;
    const struct ledger_store *store = &scan->ledger->store;
    struct ledger_key from;
    struct ledger_key to;
    ledger_key_arrivals(&from, STOCK_KEY_OF(&walk->levels[0]), 0);
    ledger_key_arrivals(&to, STOCK_KEY_OF(&walk->levels[walk->count - 1]), INT64_MAX);
    walk->at = 0;
    report_scan_check(scan,
                      store->ops->scan(store->store, LEDGER_KIND_ARRIVALS, ledger_key_bytes(&from),
                                       ledger_key_bytes(&to), visit_arrival, walk, scan->error));
    for (uint32_t i = 0; i < walk->count; i++) {
        subtract_unsellable_lots(scan, &walk->levels[i]);
        buffer_free(&walk->levels[i].due_lots);
    }
}

/* ---- batches ---- */

static void scan_batch(struct level_scan *walk)
{
    struct report_scan *scan = walk->scan;
    struct ledger *ledger = scan->ledger;
    for (uint32_t i = 0; i < walk->count && ledger->state.has_disabled_warehouse; i++) {
        walk->levels[i].stock.disabled = ledger_is_disabled(ledger, walk->levels[i].warehouse);
    }
    for (struct batch_level *level = walk->levels;
         scan->reads_lots && level < walk->levels + walk->count; level++) {
        if (level->stock.in_lots != 0) {
            expiring_read_lots(ledger, STOCK_KEY_OF(level), &level->stock, &level->lots);
        }
    }
    report_scan_check(scan, ledger_take_error(ledger, scan->error));
    if (scan->due_ms != 0 && !scan->failed) {
        read_arrivals(walk);
    }
    walk->at = 0;
    begin_level(walk);
    while (!scan->failed && walk->at < walk->count) {
        if (walk->rewind_ms != 0) {
            rewind_movements(walk);
        } else if (walk->current.stock->updated_ms < scan->since_ms && !walk->is_rereading) {
            /* The level last changed before the period, so its history is not needed. */
            end_level_without_later_rows(walk);
        } else {
            read_history(walk);
        }
    }
    for (uint32_t i = 0; i < walk->count; i++) {
        if (walk->levels[i].lots.data != NULL) {
            buffer_free(&walk->levels[i].lots);
        }
    }
}

static bool copy_level(void *context, struct stock_key key, struct bytes value, struct bytes cursor)
{
    struct level_scan *walk = context;
    struct report_scan *scan = walk->scan;
    struct batch_level *level = &walk->levels[walk->count];
    if (!report_scan_step(scan)) {
        return false;
    }
    ledger_key_of(&level->key, LEDGER_KIND_STOCK, bytes_of(cursor.data + 1, cursor.len - 1));
    level->sku = bytes_of(ledger_key_bytes(&level->key).data, key.sku.len);
    level->warehouse = key.warehouse;
    level->unselected_before = walk->source.work - walk->copied_work - 1;
    level->incoming_due = 0;
    level->due_lots = (struct buffer){0};
    level->lots = (struct buffer){0};
    walk->copied_work = walk->source.work;
    if (!report_scan_check(
            scan, stored_stock_decode(&scan->ledger->times, value, &level->stock, scan->error))) {
        return false;
    }
    walk->count++;
    return walk->count < BATCH_LEVELS;
}

bool report_scan_levels(struct report_scan *scan)
{
    int64_t lookback_ms = scan->by_occurred ? OBSERVATION_LOOKBACK_MS : 0;
    int64_t first_ms = scan->since_ms > lookback_ms ? scan->since_ms - lookback_ms : 0;
    struct time_bounds bounds = ledger_time_bounds(scan->ledger, first_ms);
    if (!ledger_narrow_by_changes(scan->ledger, &bounds, scan->error)) {
        return false;
    }
    struct level_scan walk = {.scan = scan,
                              .first_ms = first_ms,
                              .first_index = bounds.before + 1,
                              .levels = memory_alloc(BATCH_LEVELS * sizeof *walk.levels)};
    walk.occurrence.until_ms = scan->until_ms;
    walk.occurrence.max_changes =
        (uint32_t)clamp((int64_t)(scan->work_bytes / BYTES_PER_CHANGE), 2, REPORT_MAX_RECORDS);
    walk.source = (struct level_walk){.ledger = scan->ledger,
                                      .kind = LEDGER_KIND_STOCK,
                                      .prefix = scan->sku_prefix,
                                      .warehouse = scan->warehouse,
                                      .max_work = UINT64_MAX,
                                      .yield_hook = scan->yield_hook,
                                      .error = scan->error};
    if (scan->after.sku.len != 0) {
        ledger_key_stock(&walk.source.last, scan->after);
    }
    do {
        walk.count = 0;
        report_scan_check(scan, level_walk_run(&walk.source, copy_level, &walk));
        if (!scan->failed && walk.count > 0) {
            scan_batch(&walk);
        }
    } while (!scan->failed && !scan->is_stopped && walk.count == BATCH_LEVELS);
    free(walk.levels);
    occurrence_free(&walk.occurrence);
    return !scan->failed;
}
