/*
 * past.c - computes a stock level's quantities at a past time from its history rows. See past.h.
 *
 * A row has the time at which it was booked (time_ms). A "dated row" also has the time at which its
 * change occurred (occurred_ms), and links to the previous dated row. A "movement" is a row for
 * units that arrive or leave. A "correction" is a row that makes on_hand agree with an observation,
 * such as a physical count.
 *
 * Functions that return a string return NULL on success, and otherwise one of the messages below.
 */
#include "commands/stock/past.h"

#include <stdlib.h>

#include "queries/history.h"
#include "records/store_access.h"

static const char PURGED[] = "the movements since that time are unknown because their history has "
                             "been purged; observe the stock level again";
static const char TOO_OLD[] = "the movements since that time are unknown because they predate "
                              "ledger version 4; observe the stock level again";
static const char TOO_MANY[] = "too many backdated movements and corrections were booked since "
                               "that time; observe the stock level again";

static const char TOO_BUSY[] = "the stock level has changed too often since as_of or orders_until; "
                               "observe it again with a more recent time";

/* Most observations are recent, so the newest RECENT_ROWS rows are scanned before a binary search
 * is used. A log entry has a work budget, which is measured in order lines. One search costs
 * SEARCH_LINES of that budget. */
enum { RECENT_ROWS = 16, SEARCH_LINES = 4 };

static bool is_movement(const struct history_record *row)
{
    return !history_op_is_correction(row->op) && row->on_hand_after != row->on_hand_before;
}

/* ---- dated rows ---- */

static void add_dated(struct dated_sums *sums, const struct dated_range *range,
                      const struct history_record *row)
{
    bool is_approved = row->approved_by.len != 0 && range->approved_ms != 0;
    int64_t net = net_quantity(range->net_of, history_change(row));
    if (history_op_is_correction(row->op)) {
        sums->net += net;
        sums->corrections = quantities_add(sums->corrections, history_change(row));
    } else if (row->occurred_ms <= (is_approved ? range->approved_ms : range->time_ms)) {
        sums->net += net;
        sums->movements += net;
    } else if (row->occurred_ms <= range->until_ms && is_movement(row)) {
        sums->has_between = true;
    }
}

/* Returns whether all sums are far from overflowing. The bitwise OR of their magnitudes is at least
 * as large as each of them, so one comparison tests them all. */
static bool is_within_bounds(const struct dated_sums *sums)
{
#define X(name, unused) | llabs(sums->corrections.name)
    return (llabs(sums->net) | llabs(sums->movements) STOCK_QUANTITIES(X, )) < LIMIT_EXPECTED / 2;
#undef X
}

const char *ledger_visit_dated(struct ledger *ledger, const struct stock_slot *level,
                               struct row_link from, row_visit *visit, void *context)
{
    struct row_link at = level->record.last_dated;
    for (uint32_t rows = 0; at.index != 0 && !row_is_before(at, from); rows++) {
        struct history_record row;
        struct ledger_key key;
        struct bytes value;
        if (rows == LIMIT_DATED_ROWS) {
            return TOO_MANY;
        }
        ledger_touch(ledger, 1);
        ledger_key_history(&key, level->key, (uint64_t)at.index, (uint32_t)at.sub);
        if (!ledger_get(ledger, &key, &value) ||
            !stored_history_decode(&ledger->times, value, &row, &ledger->error)) {
            return PURGED;
        }
        row.index = (uint64_t)at.index;
        row.sub = (uint32_t)at.sub;
        if (!visit(context, &row)) {
            return TOO_MANY;
        }
        at = row.previous_dated;
    }
    return NULL;
}

struct summing {
    struct dated_range range;
    struct dated_sums *sums;
};

static bool sum_dated_row(void *context, const struct history_record *row)
{
    struct summing *summing = context;
    add_dated(summing->sums, &summing->range, row);
    return is_within_bounds(summing->sums);
}

const char *ledger_sum_dated(struct ledger *ledger, const struct stock_slot *level,
                             struct dated_range range, struct dated_sums *sums)
{
    struct summing summing = {range, sums};
    *sums = (struct dated_sums){0};
    return ledger_visit_dated(ledger, level, range.from, sum_dated_row, &summing);
}

/* ---- the first row after a time ---- */

struct row_search {
    struct ledger *ledger;
    int64_t time_ms;
    uint32_t rows_left;
    struct row_link at;        /* index is 0 if no row was found */
    struct history_record row; /* its strings are invalid after the scan */
};

static bool visit_later_row(void *context, struct bytes key, struct bytes value)
{
    struct row_search *search = context;
    struct history_record row;
    struct stock_key level;
    if (!stored_history_decode(&search->ledger->times, value, &row, &search->ledger->error) ||
        !ledger_key_read_history(key, &level, &row.index, &row.sub)) {
        ledger_inconsistent(search->ledger, "invalid history key");
        return false;
    }
    if (row.time_ms <= search->time_ms) {
        return false;
    }
    search->at = (struct row_link){(int64_t)row.index, row.sub};
    search->row = row;
    return --search->rows_left > 0;
}

static void scan_rows(struct ledger *ledger, const struct stock_slot *level, struct row_link from,
                      bool backward, store_visit visit, void *context)
{
    const struct store_ops *ops = ledger->store.ops;
    struct ledger_key first;
    struct ledger_key end;
    ledger_history_start(ledger, &first, level->key, (uint64_t)from.index, (uint32_t)from.sub);
    ledger_key_history_end(&end, level->key);
    if (!ledger_failed(ledger)) {
        (backward ? ops->scan_back : ops->scan)(ledger->store.store, LEDGER_KIND_HISTORY,
                                                ledger_key_bytes(&first), ledger_key_bytes(&end),
                                                visit, context, &ledger->error);
    }
}

/* Finds the stock level's first row that was booked after time_ms, and stores it in `search`. */
static const char *find_first_after(struct ledger *ledger, const struct stock_slot *level,
                                    int64_t time_ms, struct row_search *search)
{
    const struct stock_record *stock = &level->record;
    int64_t purged_ms = ledger->history_progress.last_ms;
    *search = (struct row_search){.ledger = ledger, .time_ms = time_ms, .rows_left = RECENT_ROWS};
    if (stock->updated_ms <= time_ms) {
        return NULL;
    }
    if (time_ms < purged_ms && stock->created_ms <= purged_ms) {
        return PURGED;
    }
    ledger_touch(ledger, SEARCH_LINES);
    scan_rows(ledger, level, (struct row_link){0}, true, visit_later_row, search);
    /* If all RECENT_ROWS rows are later than time_ms, find the first later row by binary search. */
    if (search->rows_left == 0 && !ledger_failed(ledger)) {
        struct time_bounds place = ledger_time_bounds(ledger, time_ms + 1);
        (void)ledger_narrow_by_stock(ledger, level->key, &place, &ledger->error);
        search->rows_left = 1;
        scan_rows(ledger, level, (struct row_link){(int64_t)place.before + 1, 0}, false,
                  visit_later_row, search);
    }
    /* Rows written before ledger version 4 are recognized by their lack of `available`. */
    return search->at.index != 0 && !search->row.has_available ? TOO_OLD : NULL;
}

const char *ledger_booked_at(struct ledger *ledger, const struct stock_slot *level, int64_t time_ms,
                             struct row_link from, struct booked_stock *booked)
{
    struct row_search first;
    const char *refusal = find_first_after(ledger, level, time_ms, &first);
    bool may_have_rows_from = from.index != 0 && level->record.last_index >= (uint64_t)from.index;
    if (refusal == NULL && may_have_rows_from &&
        (first.at.index == 0 || row_is_before(from, first.at))) {
        first.time_ms = -1; /* accepts any row */
        first.rows_left = 1;
        scan_rows(ledger, level, from, false, visit_later_row, &first);
    }
    booked->next_row = first.at;
    booked->quantities =
        first.at.index != 0 ? history_before(&first.row) : stock_quantities_of(&level->record);
    return refusal;
}

const char *ledger_expected_at(struct ledger *ledger, const struct stock_slot *level,
                               int64_t time_ms, int64_t net_of, int64_t *expected)
{
    struct booked_stock booked;
    struct dated_sums sums = {0};
    const char *refusal = ledger_booked_at(ledger, level, time_ms, (struct row_link){0}, &booked);
    if (refusal == NULL && booked.next_row.index != 0) {
        const struct dated_range range = {
            .from = booked.next_row, .time_ms = time_ms, .net_of = net_of};
        refusal = ledger_sum_dated(ledger, level, range, &sums);
    }
    *expected = sums.net + net_quantity(net_of, booked.quantities);
    return refusal;
}

struct past_quantities {
    int64_t time_ms;
    struct stock_quantities *quantities;
};

static bool add_if_not_later(void *context, const struct history_record *row)
{
    struct past_quantities *past = context;
    if (history_op_is_correction(row->op) || row->occurred_ms <= past->time_ms) {
        *past->quantities = quantities_add(*past->quantities, history_change(row));
    }
    return quantities_are_within_expected(*past->quantities);
}

const char *ledger_quantities_at(struct ledger *ledger, const struct stock_slot *level,
                                 int64_t time_ms, struct row_link from,
                                 struct stock_quantities *quantities)
{
    struct booked_stock booked;
    struct past_quantities past = {time_ms, quantities};
    const char *refusal = ledger_booked_at(ledger, level, time_ms, from, &booked);
    *quantities = booked.quantities;
    if (refusal != NULL || booked.next_row.index == 0) {
        return refusal;
    }
    return ledger_visit_dated(ledger, level, booked.next_row, add_if_not_later, &past);
}

/* ---- all rows since a position ---- */

struct row_walk {
    struct ledger *ledger;
    int64_t last_ms;
    row_visit *visit;
    void *context;
    uint32_t rows;
    bool has_failed;
};

static bool walk_row(void *context, struct bytes key, struct bytes value)
{
    struct row_walk *walk = context;
    struct history_record row;
    struct stock_key level;
    if (!stored_history_decode(&walk->ledger->times, value, &row, &walk->ledger->error) ||
        !ledger_key_read_history(key, &level, &row.index, &row.sub)) {
        ledger_inconsistent(walk->ledger, "invalid history key");
        return false;
    }
    if (row.time_ms > walk->last_ms) {
        return false;
    }
    walk->has_failed = ++walk->rows > LIMIT_DATED_ROWS || !walk->visit(walk->context, &row);
    return !walk->has_failed;
}

const char *ledger_visit_rows(struct ledger *ledger, const struct stock_slot *level,
                              struct row_link from, int64_t last_ms, row_visit *visit,
                              void *context)
{
    struct row_walk walk = {
        .ledger = ledger, .last_ms = last_ms, .visit = visit, .context = context};
    scan_rows(ledger, level, from, false, walk_row, &walk);
    ledger_touch(ledger, walk.rows);
    return walk.has_failed ? TOO_BUSY : NULL;
}

/* ---- movements between two times ---- */

struct movement_search {
    struct ledger *ledger;
    int64_t until_ms;
    uint32_t rows;
    bool found;
};

static bool find_undated_movement(void *context, struct bytes, struct bytes value)
{
    struct movement_search *search = context;
    struct history_record row;
    if (!stored_history_decode(&search->ledger->times, value, &row, &search->ledger->error) ||
        row.time_ms > search->until_ms) {
        return false;
    }
    search->rows++;
    search->found = is_movement(&row) && row.occurred_ms == 0;
    return !search->found && search->rows < LIMIT_DATED_ROWS;
}

const char *ledger_moved_between(struct ledger *ledger, const struct stock_slot *level,
                                 int64_t time_ms, struct row_link from, int64_t until_ms,
                                 bool *moved)
{
    struct movement_search search = {.ledger = ledger, .until_ms = until_ms};
    struct row_search first;
    struct dated_sums sums;
    const char *refusal = find_first_after(ledger, level, time_ms, &first);
    if (refusal != NULL) {
        return refusal;
    }
    if (first.at.index != 0 && row_is_before(first.at, from)) {
        from = first.at;
    }
    scan_rows(ledger, level, from, false, find_undated_movement, &search);
    ledger_touch(ledger, search.rows);
    const struct dated_range range = {.from = from, .time_ms = time_ms, .until_ms = until_ms};
    refusal = ledger_sum_dated(ledger, level, range, &sums);
    *moved = search.found || sums.has_between || search.rows == LIMIT_DATED_ROWS;
    return refusal;
}
