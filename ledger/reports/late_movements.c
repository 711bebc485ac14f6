/*
 * late_movements.c - finds the movements that occurred before a count, but were booked only after
 * the count was posted.
 *
 * The scan reads the stock level's history, newest row first, and must recognize the point at which
 * the count was posted. A count line does not store that time. It stores only the version that the
 * stock level had after the posting. Each row that changes on_hand raised the version by one. The
 * scan therefore starts with the current version, and subtracts one for each such row. It has
 * reached the posting when the result equals the count line's version.
 */
#include "reports/late_movements.h"

#include "commands/stock/signed_stock.h"
#include "reports/occurrence.h"
#include "state.h"

struct late_search {
    struct report_scan *scan;
    const struct late_query *query;
    /* The stock level's version as of the next row to visit, including that row's change. */
    uint64_t version;
    struct late_movements found;
};

/* Handles a row that was booked after the posting. Adds it to the result if it is a movement that
 * is dated after query->after_ms, and no later than the count. */
static void visit_after_posting(struct late_search *search, const struct history_record *row)
{
    struct late_movements *found = &search->found;
    int64_t change = row->on_hand_after - row->on_hand_before;
    int64_t time_ms = row->occurred_ms;
    if (change == 0) {
        return;
    }
    search->version--;
    if (!history_op_is_correction(row->op) && row->time_ms < search->scan->booked_until_ms &&
        time_ms > search->query->after_ms && time_ms <= search->query->counted_ms) {
        report_add(&found->change, change);
        found->earliest_ms =
            found->earliest_ms != 0 ? smaller(found->earliest_ms, time_ms) : time_ms;
    }
}

/* Handles a row that was booked no later than the posting. Looks for the previous observation (a
 * SetStock or another count), which may already include some of the late movements. Returns false
 * to stop the scan: when that observation is found, or when the rows are older than all late
 * movements. */
static bool visit_up_to_posting(struct late_search *search, const struct history_record *row)
{
    const struct late_query *query = search->query;
    struct late_movements *found = &search->found;
    bool is_other_count = row->op == HISTORY_COUNT && !bytes_equal(row->order_id, query->count_id);
    if ((row->op == HISTORY_SET || is_other_count) &&
        history_occurred_ms(row) <= query->counted_ms) {
        found->observed_ms = history_occurred_ms(row);
        return false;
    }
    return found->earliest_ms != 0 && row->time_ms >= found->earliest_ms;
}

static bool visit_row(void *context, struct bytes, struct bytes value)
{
    struct late_search *search = context;
    struct report_scan *scan = search->scan;
    struct history_record row;
    if (!report_scan_step(scan) ||
        !report_scan_check(scan,
                           stored_history_decode(&scan->ledger->times, value, &row, scan->error))) {
        return false;
    }
    if (search->version <= search->query->version) {
        return visit_up_to_posting(search, &row);
    }
    visit_after_posting(search, &row);
    return true;
}

struct late_movements report_find_late_movements(struct report_scan *scan,
                                                 const struct late_query *query)
{
    const struct ledger_store *store = &scan->ledger->store;
    struct late_search search = {.scan = scan, .query = query};
    struct stock_record stock;
    struct ledger_key from;
    struct ledger_key to;
    bool found;
    if (!report_scan_check(scan,
                           ledger_get_stock(scan->ledger, query->level.sku, query->level.warehouse,
                                            &stock, &found, scan->error)) ||
        !found || stock.version <= query->version) {
        return search.found;
    }
    search.version = stock.version;
    ledger_history_start(scan->ledger, &from, query->level, 0, 0);
    ledger_key_history_end(&to, query->level);
    report_scan_check(scan, store->ops->scan_back(store->store, LEDGER_KIND_HISTORY,
                                                  ledger_key_bytes(&from), ledger_key_bytes(&to),
                                                  visit_row, &search, scan->error));
    return search.found;
}
